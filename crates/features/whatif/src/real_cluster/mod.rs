//! A real cluster from its ring: its copy in the simulator, and what the loss of a pod or a zone would do.

mod cluster;
mod effects;
mod fault;
mod pod_loss;
mod settings;
#[cfg(test)]
pub(super) mod tests;

pub use cluster::{Doubt, LossQuestion, RealCluster};
pub use effects::Effect;
pub use fault::Fault;
pub use pod_loss::{LossModel, StateAfterLoss, Victim};
pub use settings::KnownSettings;
