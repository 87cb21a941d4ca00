//! Derives why a pod isn't running from the state of its containers.

use super::pod::ListedPod;

/// A container of a pod, as far as the output reports its state.
#[derive(Debug, Clone, Default)]
pub(super) struct ContainerInfo {
    pub(super) name: String,
    pub(super) is_down: bool,
    pub(super) is_ready: bool,
    /// The reason for the current state.
    pub(super) reason: Option<String>,
    /// The reason for the previous termination, and its exit code.
    pub(super) last_reason: Option<String>,
    pub(super) exit_code: Option<String>,
    pub(super) is_killed_by_probe: bool,
}

/// The reason for a container that ran out of memory. It is more informative than the exit code.
const OUT_OF_MEMORY: &str = "OOMKilled";

impl ContainerInfo {
    /// Why the container terminated. That is more informative than the reason it is waiting for its next
    /// start.
    fn termination_reason(&self) -> Option<String> {
        let current = self.reason.as_ref().filter(|_| self.is_down);
        let reason = self.last_reason.as_ref().or(current)?;
        Some(match self.exit_code.as_deref().filter(|_| reason != OUT_OF_MEMORY) {
            Some(code) => format!("{reason} with exit code {code}"),
            None => reason.clone(),
        })
    }

    /// Whether the container is only waiting for another container or for the pod's setup.
    fn is_waiting(&self) -> bool {
        matches!(self.reason.as_deref(), None | Some("PodInitializing" | "ContainerCreating"))
    }
}

/// Records on `pod` why it is down or, if it is running, why it last terminated.
pub(super) fn apply_container_states(pod: &mut ListedPod, containers: &[ContainerInfo]) {
    let down = || containers.iter().filter(|container| container.is_down);
    let culprit = down().find(|container| !container.is_waiting()).or_else(|| down().next());
    let has_restarted = |container: &&ContainerInfo| !container.is_down && container.last_reason.is_some();
    let (container, reason) =
        match culprit.and_then(|container| Some((container, container.termination_reason()?))) {
            Some((container, reason)) => {
                pod.is_down = Some(reason.clone());
                (container, reason)
            }
            None if pod.is_down.is_some() => return,
            None => {
                pod.is_unready = containers.iter().any(|container| !container.is_ready);
                let restarted = containers
                    .iter()
                    .find(has_restarted)
                    .and_then(|container| Some((container, container.termination_reason()?)));
                let Some((container, reason)) = restarted else { return };
                pod.ended = Some(reason.clone());
                (container, reason)
            }
        };
    pod.is_killed_by_probe = container.is_killed_by_probe && reason != OUT_OF_MEMORY;
    pod.container = Some(container.name.clone()).filter(|name| containers.len() > 1 && !name.is_empty());
}
