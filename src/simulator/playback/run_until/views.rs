use std::sync::Arc;

use super::RING;
use crate::base::text::plain_plural;
use crate::base::time::Instant;
use crate::dskit::kv::View;
use crate::sim::{Pod, Process, Simulation, StoreKind};

/// Checks whether all copies of the ring agree, without comparing all of them after every event. As long as two are
/// known to differ, nothing else has to be compared.
#[derive(Debug, Clone, Default)]
pub(super) struct Agreement {
    difference: Option<Difference>,
}

/// Two processes whose copies differ.
#[derive(Debug, Clone)]
struct Difference {
    /// Their pods, and the versions that were compared.
    pods: [(u32, Stamp); 2],
    /// The instance that differs; `None` if one has no ring at all.
    id: Option<Arc<str>>,
}

/// Changes whenever a process or its copy of the ring changes.
type Stamp = (u32, u64, usize);

impl Agreement {
    /// Why all copies agree, if they do. `news`: since the last call, processes may have started, stopped or learnt
    /// about an instance.
    pub(super) fn check(&mut self, simulation: &Simulation, news: bool) -> Option<String> {
        let mut from = 0;
        if let Some(difference) = &mut self.difference {
            let still = difference.pods.map(|(pod, known)| Some(known) == stamp_of(simulation, pod));
            if still == [true; 2] || difference.holds(simulation) {
                return None;
            }
            from = difference.pods[1].0;
        } else if !news && simulation.world.options.store == StoreKind::Memberlist {
            // Updates from a central store are not in the journal.
            return None;
        }
        let observers = Vec::from_iter(simulation.pods.iter().filter_map(observer));
        let (first, reference) = *observers.first()?;
        // The pair that differed last is likely to differ again.
        let start = observers.partition_point(|(pod, _)| pod.index < from);
        let others = observers[start..].iter().chain(&observers[..start]);
        self.difference = others.filter(|(pod, _)| pod.index != first.index).find_map(|(pod, process)| {
            let id = first_difference(reference.view(RING), process.view(RING))?;
            let stamped = |pod: &Pod| stamp_of(simulation, pod.index).map(|stamp| (pod.index, stamp));
            Some(Difference { pods: [stamped(first)?, stamped(pod)?], id })
        });
        if self.difference.is_some() {
            return None;
        }
        if simulation.pods.iter().any(|pod| is_yet_to_start(pod, simulation)) {
            return None;
        }
        let instances = reference.view(RING).map_or(0, View::len);
        let views = observers.len();
        match (views, instances) {
            (_, 0) => None,
            (1, _) => Some(format!(
                "{} has the only copy, with {}",
                first.name,
                plain_plural(instances, "instance")
            )),
            _ => Some(format!("all {views} copies show the same {}", plain_plural(instances, "instance"))),
        }
    }
}

impl Difference {
    /// Whether they still differ. Remembers the versions compared.
    fn holds(&mut self, simulation: &Simulation) -> bool {
        let [one, other] = self.pods.map(|(pod, _)| simulation.pods.get(pod as usize).and_then(observer));
        let (Some((one, mine)), Some((other, theirs))) = (one, other) else { return false };
        let differs = match (&self.id, mine.view(RING), theirs.view(RING)) {
            (None, mine, theirs) => mine.is_some() != theirs.is_some(),
            (Some(id), Some(mine), Some(theirs)) => !mine.agrees_on(theirs, id),
            (Some(_), ..) => false,
        };
        for (place, pod) in [one, other].into_iter().enumerate() {
            if let Some(stamp) = stamp_of(simulation, pod.index) {
                self.pods[place] = (pod.index, stamp);
            }
        }
        differs
    }
}

/// A pod whose process watches the ring.
fn observer(pod: &Pod) -> Option<(&Pod, &Process)> {
    let process = pod.process.as_deref().filter(|_| !pod.paused && !pod.foreign)?;
    process.slot(RING).map(|_| (pod, process))
}

/// Whether a pod belongs to the initial ones of its group but has not started yet. Otherwise the first pod of a
/// starting cluster would agree with itself.
fn is_yet_to_start(pod: &Pod, simulation: &Simulation) -> bool {
    let group = &simulation.world.options.groups[pod.group as usize];
    let begins = Instant::START + group.start_at.0;
    let started = group.started.unwrap_or(group.count);
    pod.epoch == 0 && !pod.foreign && pod.ordinal < started && simulation.now() >= begins
}

fn stamp_of(simulation: &Simulation, pod: u32) -> Option<Stamp> {
    let (_, process) = observer(simulation.pods.get(pod as usize)?)?;
    let slot = process.slot(RING)?;
    let version = process.kv.store.get(slot.key).map_or(0, |value| value.version + 1);
    Some((process.epoch, version, slot.watched.as_ref().map_or(0, |desc| Arc::as_ptr(desc).addr())))
}

/// An instance in which two copies differ: `Some(None)` when one of them is none at all, `None` when they agree.
fn first_difference(mine: Option<View<'_>>, theirs: Option<View<'_>>) -> Option<Option<Arc<str>>> {
    match (mine, theirs) {
        (Some(mine), Some(theirs)) => mine.first_difference(theirs).map(|id| Some(Arc::clone(id))),
        (None, None) => None,
        _ => Some(None),
    }
}
