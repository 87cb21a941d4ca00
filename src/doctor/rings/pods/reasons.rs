//! The words of Kubernetes and Docker for why a pod isn't running, from `reasons.json`, which can be extended without Rust: what each
//! means, and what to look at first.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::cluster::pod_list::ListedPod;

const EMBEDDED: &str = include_str!("reasons.json");

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    /// The first one that fits counts.
    reasons: Vec<Reason>,
    /// For a pod that its liveness probe keeps killing.
    killed_by_probe: Reason,
    /// For a restart of which a list gives no reason.
    restarted: Reason,
    other: Reason,
}

/// What is known about a word.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Reason {
    /// How such words begin.
    #[serde(default)]
    words: Vec<String>,
    pub(crate) at: At,
    /// What it means for the pod, `{}`, in a sentence or two.
    means: String,
    /// The first step; `{}` is the pod.
    pub(crate) look: String,
}

/// Where the answer is.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum At {
    /// In what it logged before it exited.
    Log,
    /// In that log, and in its limits.
    LogAndLimits,
    /// In its events: no container has run.
    #[default]
    Events,
    /// Also in its events, but it may pass by itself.
    Start,
    /// At its node.
    Node,
    /// Nowhere: the name is wrong.
    List,
}

static FILE: LazyLock<File> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

impl Reason {
    /// What it means for a pod.
    pub(crate) fn of(&self, pod: &str) -> String {
        self.means.replace("{}", pod)
    }
}

/// What Kubernetes puts before the reason of a container that prepares the pod.
pub(crate) const PREPARING: &str = "Init:";

/// What is known about why a pod isn't running, or wasn't before.
pub(crate) fn of(pod: &ListedPod) -> &'static Reason {
    if pod.is_killed_by_probe {
        return &FILE.killed_by_probe;
    }
    let Some(why) = pod.is_down.as_ref().or(pod.ended.as_ref()) else { return &FILE.restarted };
    let why = why.strip_prefix(PREPARING).unwrap_or(why);
    let fits = |reason: &&Reason| reason.words.iter().any(|word| why.starts_with(word));
    FILE.reasons.iter().find(fits).unwrap_or(&FILE.other)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_reasons_are_each_reached() {
        let File { reasons, .. } = serde_json::from_str(EMBEDDED).unwrap();
        let words = Vec::from_iter(reasons.iter().flat_map(|reason| &reason.words));
        for (place, word) in words.iter().enumerate() {
            let hides = words[..place].iter().find(|before| word.starts_with(before.as_str()));
            assert_eq!(hides, None, "{word} is never reached");
        }
    }
}
