//! Finds the scheduler's reason for pending pods, in their events or pasted below a list.

use std::collections::{BTreeMap, BTreeSet};

use super::pod::ListedPod;
use super::status::with_detail;

/// Parts of the scheduler's messages. A message has a reason for each group of nodes, and some nodes are
/// meant to be ruled out, so the reasons that are most often the obstacle come first.
const REASONS: [&str; 5] = [
    "unbound immediate PersistentVolumeClaims",
    "volume node affinity conflict",
    "Insufficient memory",
    "Insufficient cpu",
    "pod anti-affinity",
];

fn is_pending(pod: &ListedPod) -> bool {
    pod.is_down.as_deref() == Some("Pending")
}

/// Adds the reason in the pod's own `messages` to its status, as in `Pending (Insufficient cpu)`.
pub(super) fn add_reason(pod: &mut ListedPod, messages: &[&str]) {
    let reason = REASONS.into_iter().find(|reason| messages.iter().any(|message| message.contains(reason)));
    if is_pending(pod) {
        pod.is_down = Some(with_detail("Pending", reason));
    }
}

/// Gives each pending pod the reason in those lines of `text` that are about it.
pub(super) fn add_pasted_reasons(pods: &mut [ListedPod], text: &str) {
    // Each description has its own events, which needn't hold for the other pods.
    if pods.iter().filter(|pod| pod.is_described).count() > 1 || !pods.iter().any(is_pending) {
        return;
    }
    let names: BTreeSet<_> = pods.iter().map(|pod| pod.name.as_str()).collect();
    let mut lines_by_pod = BTreeMap::<_, Vec<_>>::new();
    for line in text.lines().filter(|line| REASONS.iter().any(|reason| line.contains(reason))) {
        let mut words = line.split_whitespace();
        let name = words.find_map(|word| word.strip_prefix("pod/").or(names.contains(word).then_some(word)));
        lines_by_pod.entry(name).or_default().push(line);
    }

    // A line that names no pod could be about any of them. Only pods of one workload have the same needs.
    let pending = pods.iter().filter(|pod| is_pending(pod));
    let workloads: BTreeSet<_> =
        pending.map(|pod| pod.name.rsplit_once('-').map_or(&*pod.name, |(workload, _)| workload)).collect();
    let shared = lines_by_pod.get(&None).filter(|_| workloads.len() == 1);
    for pod in pods {
        if let Some(lines) = lines_by_pod.get(&Some(&*pod.name)).or(shared).cloned() {
            add_reason(pod, &lines);
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::pod_list::parse;

    const NO_VOLUME: &str = "0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.";
    const WITHOUT_VOLUME: &str = "Pending (unbound immediate PersistentVolumeClaims)";

    fn statuses(text: &str) -> Vec<String> {
        parse(text).unwrap().into_iter().filter_map(|pod| pod.is_down).collect()
    }

    #[test]
    fn each_pod_in_json_gets_the_reason_of_its_own_condition_or_event() {
        let pod = |name: &str, messages: &[&str]| {
            let conditions: Vec<_> = messages
                .iter()
                .map(|message| json!({ "type": "PodScheduled", "message": message }))
                .collect();
            json!({ "kind": "Pod", "metadata": { "name": name }, "status": { "phase": "Pending", "conditions": conditions } })
        };
        let event =
            |name: &str| json!({ "kind": "Event", "involvedObject": { "name": name }, "message": NO_VOLUME });
        let items = [
            pod("loki-0", &[NO_VOLUME]),
            pod("loki-1", &[]),
            pod("loki-2", &["0/1 nodes are available: 1 Insufficient cpu."]),
            pod("loki-read-5c9f7-x2kbc", &[]),
            event("loki-1"),
            event("loki-2"),
        ];

        assert_eq!(
            statuses(&json!({ "apiVersion": "v1", "items": items }).to_string()),
            [WITHOUT_VOLUME, WITHOUT_VOLUME, "Pending (Insufficient cpu)", "Pending"]
        );
    }

    #[test]
    fn a_pasted_reason_only_holds_for_the_pod_that_it_names_or_for_a_single_workload() {
        for (second_pod, object, expected) in [
            ("loki-read-5c9f7-x2kbc", "pod/loki-0", [WITHOUT_VOLUME, "Pending"]),
            ("loki-read-5c9f7-x2kbc", "", ["Pending", "Pending"]),
            ("loki-1", "pod/grafana-0", ["Pending", "Pending"]),
            ("loki-1", "", [WITHOUT_VOLUME, WITHOUT_VOLUME]),
        ] {
            let text = format!(
                "NAME READY STATUS RESTARTS AGE\nloki-0 0/1 Pending 0 5m\n{second_pod} 0/1 Pending 0 5m\n\n\
                 Warning FailedScheduling {object} {NO_VOLUME}\n"
            );
            assert_eq!(statuses(&text), expected, "{text}");
        }
    }
}
