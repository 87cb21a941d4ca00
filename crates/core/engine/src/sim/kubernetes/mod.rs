//! Models Kubernetes: pods, and how they are started, probed, restarted and rolled out.

mod disk;
mod orchestrator;
pub(super) mod pod;
pub(super) mod pod_names;
mod rollout;
pub(crate) mod supervision;
mod supervisor;
