//! The check for `StopCondition::ViewsAgree`: all processes have the same copy of the ring.

use std::sync::Arc;

use ringside_engine::base::text::plural_without_separators;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::kv::DescView;
use ringside_engine::sim::{Pod, Simulation};

use super::{INGESTER_RING, watching_process};

/// Checks whether all copies of the ring agree, without comparing all of them after every event. As long as
/// two copies are known to differ, no others have to be compared.
#[derive(Debug, Clone, Default)]
pub(super) struct AgreementCheck {
    difference: Option<ViewDifference>,
}

/// Two processes whose copies differ.
#[derive(Debug, Clone)]
struct ViewDifference {
    pods: [u32; 2],
    /// The instance that differs; `None` if one of the processes has no ring at all.
    id: Option<Arc<str>>,
}

impl AgreementCheck {
    /// If all copies agree, returns a description. `has_changes` says whether processes may have started,
    /// stopped or learnt about an instance since the last call.
    pub(super) fn check(&mut self, simulation: &Simulation, has_changes: bool) -> Option<String> {
        let resume_pod_index = match &self.difference {
            Some(difference) if !difference.persists(simulation) => difference.pods[1],
            None if has_changes => 0,
            _ => return None,
        };
        let copies = simulation
            .pods
            .iter()
            .filter_map(|pod| Some((pod, watching_process(pod)?.ring_view(INGESTER_RING))));
        let copies: Vec<_> = copies.collect();
        let (&(reference_pod, reference), others) = copies.split_first()?;
        // Start with the pod that differed last, because it is likely to differ again.
        let (before, after) =
            others.split_at(others.partition_point(|(pod, _)| pod.index < resume_pod_index));
        self.difference = after.iter().chain(before).find_map(|(pod, copy)| {
            Some(ViewDifference {
                pods: [reference_pod.index, pod.index],
                id: first_difference(reference, *copy)?,
            })
        });
        if self.difference.is_some() || simulation.pods.iter().any(|pod| is_yet_to_start(pod, simulation)) {
            return None;
        }
        let instance_count = reference.map(DescView::len).filter(|count| *count > 0)?;
        let instances = plural_without_separators(instance_count, "instance");
        Some(match copies.len() {
            1 => format!("{} has the only copy, with {instances}", reference_pod.name),
            count => format!("all {count} copies show the same {instances}"),
        })
    }
}

impl ViewDifference {
    fn persists(&self, simulation: &Simulation) -> bool {
        let processes = self.pods.map(|pod| simulation.pods.get(pod as usize).and_then(watching_process));
        let [Some(a), Some(b)] = processes else { return false };
        match (&self.id, a.ring_view(INGESTER_RING), b.ring_view(INGESTER_RING)) {
            (None, a, b) => a.is_some() != b.is_some(),
            (Some(id), Some(a), Some(b)) => !a.agrees_on(b, id),
            (Some(_), ..) => false,
        }
    }
}

/// Whether a pod is one of its group's initial pods but has not started yet. The check waits for such pods,
/// because otherwise the first pod of a starting cluster would trivially agree with itself.
fn is_yet_to_start(pod: &Pod, simulation: &Simulation) -> bool {
    let group = &simulation.world.options.groups[pod.group as usize];
    let group_start = Instant::START + group.start_at.0;
    let initial_count = group.started.unwrap_or(group.count);
    pod.epoch == 0 && !pod.foreign && pod.ordinal < initial_count && simulation.now() >= group_start
}

/// The first instance in which two copies differ: `Some(None)` if only one copy exists, `None` if they agree.
fn first_difference(a: Option<DescView<'_>>, b: Option<DescView<'_>>) -> Option<Option<Arc<str>>> {
    match (a, b) {
        (Some(a), Some(b)) => a.first_difference(b).map(|id| Some(Arc::clone(id))),
        (None, None) => None,
        _ => Some(None),
    }
}
