//! Why a pod does not run, by the state of its containers.

use super::pod::ListedPod;

/// A container of a pod, as far as its state was told.
#[derive(Debug, Clone, Default)]
pub(super) struct Container {
    pub(super) name: String,
    pub(super) is_down: bool,
    pub(super) is_ready: bool,
    /// Why it is in this state.
    pub(super) reason: Option<String>,
    /// What ended it before, and with which code.
    pub(super) last_reason: Option<String>,
    pub(super) exit_code: Option<String>,
    /// Whether its liveness probe has killed it.
    pub(super) is_killed_by_probe: bool,
}

/// The reason of a container that used too much memory. It says more than an exit code.
const OUT_OF_MEMORY: &str = "OOMKilled";

impl Container {
    /// What ended it. That says more than that it waits for its next start.
    fn why(&self) -> Option<String> {
        let own = self.reason.as_ref().filter(|_| self.is_down);
        let reason = self.last_reason.as_ref().or(own)?;
        Some(match self.exit_code.as_deref().filter(|_| reason != OUT_OF_MEMORY) {
            Some(code) => format!("{reason} with exit code {code}"),
            None => reason.clone(),
        })
    }

    /// Whether it only waits for another one.
    fn waits(&self) -> bool {
        matches!(self.reason.as_deref(), None | Some("PodInitializing" | "ContainerCreating"))
    }
}

/// Adds to a pod what its containers tell: why it is down, else what ended it before.
pub(super) fn explain(pod: &mut ListedPod, containers: &[Container]) {
    let down = || containers.iter().filter(|one| one.is_down);
    let first = down().find(|one| !one.waits()).or_else(|| down().next());
    let is_back = |one: &&Container| !one.is_down && one.last_reason.is_some();
    let (one, why) = match first.and_then(|one| Some((one, one.why()?))) {
        Some((one, why)) => {
            pod.is_down = Some(why.clone());
            (one, why)
        }
        None if pod.is_down.is_some() => return,
        None => {
            pod.is_unready = containers.iter().any(|one| !one.is_ready);
            let back = containers.iter().find(is_back).and_then(|one| Some((one, one.why()?)));
            let Some((one, why)) = back else { return };
            pod.ended = Some(why.clone());
            (one, why)
        }
    };
    pod.is_killed_by_probe = one.is_killed_by_probe && why != OUT_OF_MEMORY;
    pod.container = Some(one.name.clone()).filter(|name| containers.len() > 1 && !name.is_empty());
}
