//! The check for `StopCondition::ViewsAgree`: all processes have the same copy of the ring.

use std::sync::Arc;

use super::INGESTER_RING;
use crate::base::text::plural_without_separators;
use crate::base::time::Instant;
use crate::dskit::kv::DescView;
use crate::sim::{Pod, Process, Simulation, StoreKind};

/// Checks whether all copies of the ring agree, without comparing all of them after every event. As long as
/// two copies are known to differ, no others have to be compared.
#[derive(Debug, Clone, Default)]
pub(super) struct AgreementCheck {
    difference: Option<ViewDifference>,
}

/// Two processes whose copies differ.
#[derive(Debug, Clone)]
struct ViewDifference {
    /// The two pods, each with the version of its copy that was compared.
    pods: [(u32, ViewVersion); 2],
    /// The instance that differs; `None` if one of the processes has no ring at all.
    id: Option<Arc<str>>,
}

/// A value that changes whenever a process restarts or its copy of the ring changes: the process's epoch, the
/// version in its KV store, and the address of the watched `Desc`.
type ViewVersion = (u32, u64, usize);

impl AgreementCheck {
    /// If all copies agree, returns a description. `has_changes` says whether processes may have started,
    /// stopped or learnt about an instance since the last call.
    pub(super) fn check(&mut self, simulation: &Simulation, has_changes: bool) -> Option<String> {
        let mut resume_pod_index = 0;
        if let Some(difference) = &mut self.difference {
            let unchanged =
                difference.pods.map(|(pod, version)| Some(version) == view_version(simulation, pod));
            if unchanged == [true; 2] || difference.still_differs(simulation) {
                return None;
            }
            resume_pod_index = difference.pods[1].0;
        } else if !has_changes && simulation.world.options.store == StoreKind::Memberlist {
            // With memberlist, the journal records every change. Updates from a central store aren't in the
            // journal, so they can't take this shortcut.
            return None;
        }
        let observers: Vec<_> = simulation.pods.iter().filter_map(as_observer).collect();
        let (reference_pod, reference_process) = *observers.first()?;
        // Start with the pod that differed last, because it is likely to differ again.
        let start = observers.partition_point(|(pod, _)| pod.index < resume_pod_index);
        let others = observers[start..].iter().chain(&observers[..start]);
        self.difference =
            others.filter(|(pod, _)| pod.index != reference_pod.index).find_map(|(pod, process)| {
                let id = first_difference(
                    reference_process.ring_view(INGESTER_RING),
                    process.ring_view(INGESTER_RING),
                )?;
                let with_version =
                    |pod: &Pod| view_version(simulation, pod.index).map(|version| (pod.index, version));
                Some(ViewDifference { pods: [with_version(reference_pod)?, with_version(pod)?], id })
            });
        if self.difference.is_some() {
            return None;
        }
        if simulation.pods.iter().any(|pod| is_yet_to_start(pod, simulation)) {
            return None;
        }
        let instance_count = reference_process.ring_view(INGESTER_RING).map_or(0, DescView::len);
        let view_count = observers.len();
        match (view_count, instance_count) {
            (_, 0) => None,
            (1, _) => Some(format!(
                "{} has the only copy, with {}",
                reference_pod.name,
                plural_without_separators(instance_count, "instance")
            )),
            _ => Some(format!(
                "all {view_count} copies show the same {}",
                plural_without_separators(instance_count, "instance")
            )),
        }
    }
}

impl ViewDifference {
    /// Whether the two copies still differ. Stores the versions that were compared.
    fn still_differs(&mut self, simulation: &Simulation) -> bool {
        let [a, b] = self.pods.map(|(pod, _)| simulation.pods.get(pod as usize).and_then(as_observer));
        let (Some((pod_a, process_a)), Some((pod_b, process_b))) = (a, b) else { return false };
        let differs = match (&self.id, process_a.ring_view(INGESTER_RING), process_b.ring_view(INGESTER_RING))
        {
            (None, view_a, view_b) => view_a.is_some() != view_b.is_some(),
            (Some(id), Some(view_a), Some(view_b)) => !view_a.agrees_on(view_b, id),
            (Some(_), ..) => false,
        };
        for (index, pod) in [pod_a, pod_b].into_iter().enumerate() {
            if let Some(version) = view_version(simulation, pod.index) {
                self.pods[index] = (pod.index, version);
            }
        }
        differs
    }
}

/// The pod and its process, if the process is running in this cluster and watches the ring.
fn as_observer(pod: &Pod) -> Option<(&Pod, &Process)> {
    let process = pod.process.as_deref().filter(|_| !pod.paused && !pod.foreign)?;
    process.ring_slot(INGESTER_RING).map(|_| (pod, process))
}

/// Whether a pod is one of its group's initial pods but has not started yet. The check waits for such pods,
/// because otherwise the first pod of a starting cluster would trivially agree with itself.
fn is_yet_to_start(pod: &Pod, simulation: &Simulation) -> bool {
    let group = &simulation.world.options.groups[pod.group as usize];
    let group_start = Instant::START + group.start_at.0;
    let initial_count = group.started.unwrap_or(group.count);
    pod.epoch == 0 && !pod.foreign && pod.ordinal < initial_count && simulation.now() >= group_start
}

fn view_version(simulation: &Simulation, pod: u32) -> Option<ViewVersion> {
    let (_, process) = as_observer(simulation.pods.get(pod as usize)?)?;
    let slot = process.ring_slot(INGESTER_RING)?;
    let version = process.kv.store.get(slot.key).map_or(0, |value| value.version + 1);
    Some((process.epoch, version, slot.watched.as_ref().map_or(0, |desc| Arc::as_ptr(desc).addr())))
}

/// The first instance in which two copies differ: `Some(None)` if only one copy exists, `None` if they agree.
fn first_difference(a: Option<DescView<'_>>, b: Option<DescView<'_>>) -> Option<Option<Arc<str>>> {
    match (a, b) {
        (Some(a), Some(b)) => a.first_difference(b).map(|id| Some(Arc::clone(id))),
        (None, None) => None,
        _ => Some(None),
    }
}
