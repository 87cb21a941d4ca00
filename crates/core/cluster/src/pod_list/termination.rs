//! Derives why a pod isn't running from the state of its containers.

use super::pod::ListedPod;
use super::status::with_detail;

/// The state of one of a pod's containers.
#[derive(Debug, Clone, Default)]
pub(super) struct ContainerInfo {
    pub(super) name: String,
    pub(super) is_down: bool,
    pub(super) is_ready: bool,
    /// The reason for the current state, such as `CrashLoopBackOff`.
    pub(super) reason: Option<String>,
    /// The reason for the last termination, such as `OOMKilled`.
    pub(super) last_termination_reason: Option<String>,
    pub(super) exit_code: Option<String>,
    pub(super) is_killed_by_probe: bool,
}

/// The termination reason of a container that ran out of memory. It needs no exit code to explain it.
const OUT_OF_MEMORY: &str = "OOMKilled";

impl ContainerInfo {
    /// Why the container terminated, with the exit code if that helps. The last termination reason
    /// (`OOMKilled`) is preferred to the current one (`CrashLoopBackOff`), which is less informative.
    fn termination_reason(&self) -> Option<String> {
        let current_reason = self.reason.as_ref().filter(|_| self.is_down);
        let reason = self.last_termination_reason.as_ref().or(current_reason)?;
        Some(with_detail(reason, self.exit_code.as_deref().filter(|_| reason != OUT_OF_MEMORY)))
    }

    /// Whether the container is only waiting for another container or for the pod's setup.
    fn is_waiting_for_setup(&self) -> bool {
        matches!(self.reason.as_deref(), None | Some("PodInitializing" | "ContainerCreating"))
    }
}

/// Records on `pod` why it is down or, if it is running, why it last terminated.
pub(super) fn apply_container_states(pod: &mut ListedPod, containers: &[ContainerInfo]) {
    let down_containers = || containers.iter().filter(|container| container.is_down);
    let failed_container = down_containers()
        .find(|container| !container.is_waiting_for_setup())
        .or_else(|| down_containers().next());
    let has_restarted =
        |container: &&ContainerInfo| !container.is_down && container.last_termination_reason.is_some();
    let (container, reason) =
        match failed_container.and_then(|container| Some((container, container.termination_reason()?))) {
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
