//! Finds the scheduler's reason for pending pods, in their events or pasted below a list.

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

/// Adds the reason in `text` to the status of the pending pods, as in `Pending (Insufficient cpu)`.
pub(super) fn add_reason(pods: &mut [ListedPod], text: &str) {
    let is_pending = |pod: &ListedPod| pod.is_down.as_deref() == Some("Pending");
    // Each description has its own events, which needn't hold for the other pods.
    if pods.iter().filter(|pod| pod.is_described).count() > 1 || !pods.iter().any(is_pending) {
        return;
    }
    let Some(reason) = REASONS.iter().find(|reason| text.contains(**reason)) else { return };
    for pod in pods.iter_mut().filter(|pod| is_pending(pod)) {
        pod.is_down = Some(with_detail("Pending", Some(reason)));
    }
}
