//! Finds out whether Kubernetes is replacing Loki's pods. A Deployment shows in its pods, so it needs no further right.

use std::collections::BTreeMap;

use ringside_cluster::upgrade::Upgrade;
use ringside_engine::base::time::WallTime;

use super::objects::{Pod, StatefulSet};
use super::server::find_container;

/// After as long, Kubernetes itself says that a Deployment makes no progress.
const MAX_START_SECS: i64 = 600;
/// An autoscaler may have to add a node first.
const MAX_UNSCHEDULED_SECS: i64 = 120;
/// The kubelet and the copies of the ring catch up within this time.
const SETTLE_SECS: i64 = 30;

pub(super) fn find(pods: &[Pod], sets: &[StatefulSet], now: WallTime) -> Upgrade {
    let mut upgrade = Upgrade::default();
    let of_sets = sets.iter().flat_map(|set| sort_stateful_set(set, pods, now));
    for (pod, is_new) in of_sets.chain(sort_deployments(pods, now)) {
        let names = if is_new { &mut upgrade.new } else { &mut upgrade.old };
        names.insert(pod.metadata.name.clone());
        upgrade.is_progressing |= is_leaving(pod, now) || is_new && pod.age_secs(now) < MAX_START_SECS;
    }
    if upgrade == Upgrade::default() {
        return upgrade;
    }

    for pod in pods {
        let name = pod.metadata.name.clone();
        if is_leaving(pod, now) {
            upgrade.leaving.insert(name);
        } else if is_starting(pod, now) && !upgrade.old.contains(&name) {
            upgrade.starting.insert(name);
        }
    }
    upgrade
}

fn is_leaving(pod: &Pod, now: WallTime) -> bool {
    pod.overdue_secs(now).is_some_and(|secs| secs < SETTLE_SECS)
}

fn is_starting(pod: &Pod, now: WallTime) -> bool {
    pod.age_secs(now) < MAX_START_SECS
        && pod.secs_with("PodScheduled", "False", now) < Some(MAX_UNSCHEDULED_SECS)
        && (!pod.is_ready() || pod.secs_with("Ready", "True", now).is_some_and(|secs| secs < SETTLE_SECS))
}

/// If it is being updated: its pods, and whether each is new.
fn sort_stateful_set<'p>(set: &StatefulSet, pods: &'p [Pod], now: WallTime) -> Vec<(&'p Pod, bool)> {
    let own = || pods.iter().filter(|pod| pod.owner("StatefulSet") == Some(&set.metadata.name));
    let is_unfinished = if set.replaces_all_pods() {
        // After a rollback, there is one revision again.
        set.has_two_revisions() || own().any(|pod| set.is_outdated(pod))
    } else {
        set.has_two_revisions() && own().any(|pod| !pod.is_ready() && is_starting(pod, now))
    };
    if !is_unfinished && !set.is_updating() {
        return Vec::new();
    }
    own().map(|pod| (pod, !set.is_outdated(pod))).collect()
}

/// The same for each Deployment that has pods of several ReplicaSets. That of its youngest pod is the new one.
fn sort_deployments(pods: &[Pod], now: WallTime) -> Vec<(&Pod, bool)> {
    let mut deployments = BTreeMap::<_, Vec<_>>::new();
    // An evicted pod outlasts its ReplicaSet's turn.
    for pod in pods.iter().filter(|pod| pod.status.phase != "Failed" && find_container(pod).is_some()) {
        if let Some((deployment, template)) = pod.owner("ReplicaSet").and_then(|name| name.rsplit_once('-')) {
            deployments.entry(deployment).or_default().push((pod, template));
        }
    }

    let mut sorted = Vec::new();
    for pods in deployments.values() {
        let youngest =
            pods.iter().min_by_key(|(pod, _)| (is_leaving(pod, now), pod.age_secs(now), pod.is_ready()));
        if let Some((_, newest)) = youngest
            && pods.iter().any(|(_, template)| template != newest)
        {
            sorted.extend(pods.iter().map(|(pod, template)| (*pod, template == newest)));
        }
    }
    sorted
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    const NOW: i64 = 1_800_000_000;

    /// The only pod of a StatefulSet has its new revision, and isn't Ready.
    fn last_turn(strategy: &str, age_secs: i64) -> Upgrade {
        let pod = json!({ "metadata": {
            "name": "loki-0", "labels": { "controller-revision-hash": "b" },
            "creationTimestamp": WallTime::from_unix_secs(NOW - age_secs).to_rfc3339(),
            "ownerReferences": [{ "kind": "StatefulSet", "name": "loki" }],
        }});
        let set = json!({
            "metadata": { "name": "loki" },
            "spec": { "replicas": 1, "updateStrategy": { "type": strategy } },
            "status": { "updatedReplicas": 1, "currentRevision": "a", "updateRevision": "b" },
        });
        find(&[from_value(pod).unwrap()], &[from_value(set).unwrap()], WallTime::from_unix_secs(NOW))
    }

    #[test]
    fn a_rollout_progresses_until_its_last_pod_is_overdue() {
        let [fresh, overdue] = [20, 700].map(|age_secs| last_turn("RollingUpdate", age_secs));

        assert!(fresh.is_progressing && fresh.starting.contains("loki-0"));
        assert!(!overdue.is_progressing && overdue.new.contains("loki-0"));
    }

    #[test]
    fn the_revisions_that_on_delete_leaves_behind_are_no_rollout() {
        assert!(last_turn("OnDelete", 20).is_progressing);
        assert_eq!(last_turn("OnDelete", 700), Upgrade::default());
    }
}
