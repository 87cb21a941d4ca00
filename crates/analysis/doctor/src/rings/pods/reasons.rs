//! The statuses that Kubernetes and Docker give to a pod that isn't running, each with its meaning and a
//! first step. They are in `reasons.json`, so that they can be extended without touching Rust.

use std::sync::LazyLock;

use ringside_cluster::pod_list::{ListedPod, describe_status};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ReasonTable {
    /// The first match wins.
    reasons: Vec<PodReason>,
    /// For a pod that its liveness probe keeps killing.
    killed_by_probe: PodReason,
    /// For a pod that has restarted, if the pod list doesn't say why.
    restarted: PodReason,
    /// For any other status.
    other: PodReason,
}

/// The meaning of a group of pod statuses, and what to do about them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PodReason {
    /// The prefixes of the statuses that this entry matches.
    #[serde(default)]
    words: Vec<String>,
    /// Where to look for the cause.
    pub(crate) at: CauseLocation,
    /// An explanation in one or two sentences. `{}` is a placeholder for the pod's name.
    means: String,
    /// The description of the first step. `{}` is a placeholder for the pod's name.
    pub(crate) look: String,
}

/// Where to look for the cause.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum CauseLocation {
    /// In the container's log from before it exited.
    Log,
    /// In the container's log and in its resource limits.
    LogAndLimits,
    /// In the pod's events, because no container has run.
    Events,
    /// In the pod's events. There may be no fault, because the pod may just be starting.
    Start,
    /// In the events of the StatefulSet, because there is no pod.
    Owner,
    /// On the pod's node.
    Node,
    /// In the list of pods, because no pod has this name.
    List,
    /// Nowhere, because the input gives the cause.
    Known,
}

static REASONS: LazyLock<ReasonTable> =
    LazyLock::new(|| serde_json::from_str(include_str!("reasons.json")).expect("reasons.json is valid"));

pub(super) const NO_POD_RUNS_NOTE: &str = "If no other Loki pod is running, pushes and queries fail.";

pub(super) const NEEDS_RING_PAGES_NOTE: &str = "Only ring pages show whether pushes and queries work.";

/// The prefix that Kubernetes adds to the status of an init container.
const INIT_PREFIX: &str = "Init:";

/// The entry that explains why a pod isn't running, or why it restarted.
pub(crate) fn lookup(pod: &ListedPod) -> &'static PodReason {
    if pod.is_killed_by_probe {
        return &REASONS.killed_by_probe;
    }
    let Some(status) = pod.is_down.as_ref().or(pod.ended.as_ref()) else { return &REASONS.restarted };
    let status = status.strip_prefix(INIT_PREFIX).unwrap_or(status);
    let is_match = |reason: &&PodReason| reason.words.iter().any(|prefix| status.starts_with(prefix));
    REASONS.reasons.iter().find(is_match).unwrap_or(&REASONS.other)
}

pub(crate) fn ran_out_of_memory(pod: &ListedPod) -> bool {
    lookup(pod).at == CauseLocation::LogAndLimits
}

/// Whether a pod keeps exiting. Between two crashes, it is running.
pub(crate) fn is_crashing(pod: &ListedPod) -> bool {
    match pod.is_down {
        Some(_) => matches!(lookup(pod).at, CauseLocation::Log | CauseLocation::LogAndLimits),
        None => pod.is_unready && pod.has_restarted(),
    }
}

/// The reason why a pod is down, as a short phrase.
pub(crate) fn down_reason(pod: &ListedPod) -> String {
    if pod.is_killed_by_probe {
        return "killed by its liveness probe".to_owned();
    }
    pod.is_down.as_deref().map(describe_status).unwrap_or_default()
}

/// What the status of a pod that isn't running means.
pub(crate) fn explain_status(pod: &ListedPod) -> String {
    lookup(pod).means.replace("{}", &pod.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_built_in_reason_is_shadowed() {
        let ReasonTable { reasons, .. } = serde_json::from_str(include_str!("reasons.json")).unwrap();
        let prefixes: Vec<_> = reasons.iter().flat_map(|reason| &reason.words).collect();
        for (index, prefix) in prefixes.iter().enumerate() {
            let shadowed_by = prefixes[..index].iter().find(|earlier| prefix.starts_with(earlier.as_str()));
            assert_eq!(shadowed_by, None, "{prefix} is never reached");
        }
    }
}
