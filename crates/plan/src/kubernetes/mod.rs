//! Plans from rendered manifests: a model of a Loki installation as Kubernetes gets it, and the comparison of
//! two installations by Kubernetes' rules.
//!
//! `installation` is the model and `transition` the comparison. `cluster` hands an installation to the
//! simulation, and `wording` turns the comparison's hazards into sentences. `chart` reads what Helm needs to
//! render manifests.

mod changes;
pub(super) mod chart;
pub(super) mod cluster;
pub mod description;
mod estimate;
mod hazard;
pub(super) mod installation;
pub mod launch;
pub(super) mod object;
pub(super) mod observation;
mod refusals;
pub(super) mod settings;
mod storage;
#[cfg(test)]
mod tests;
pub(super) mod transition;
mod validation;
mod wording;
mod workload;
mod yaml;
