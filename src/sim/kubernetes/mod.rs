//! Pods, and what Kubernetes does with them: start, probe, restart and roll out.

mod orchestrator;
pub(super) mod pod;
pub(super) mod pod_names;
mod rollout;
