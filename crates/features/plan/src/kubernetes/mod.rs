//! Plans from rendered manifests: the comparison of two installations by Kubernetes' rules.
//!
//! `transition` is the comparison. `cluster` hands an installation to the simulation, and `wording` turns the
//! comparison's hazards into sentences. `chart` reads what Helm needs to render manifests.

mod addresses;
mod changes;
pub(super) mod chart;
pub(super) mod cluster;
mod estimate;
mod handover;
mod hazard;
pub mod launch;
pub(crate) mod observation;
mod refusals;
mod storage;
#[cfg(test)]
mod tests;
pub(super) mod transition;
mod validation;
mod wording;
