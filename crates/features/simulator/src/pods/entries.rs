//! A pod's copy of the ingester ring, judged by its own clock.

use std::sync::Arc;

use ringside_engine::dskit::kv::Key;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState};
use ringside_engine::sim::{Pod, Simulation};

use crate::view::snapshot::{RingCopy, sample_copies};

/// In the order of the IDs.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Entries(pub(super) Vec<(Arc<str>, DisplayedState)>);

impl Entries {
    /// The copy that most of the cluster's responding pods have.
    pub(super) fn of_majority(simulation: &Simulation) -> Self {
        let own = || simulation.pods.iter().filter(|pod| !pod.foreign);
        let responding: Vec<_> = own().filter(|pod| pod.is_responsive()).collect();
        let sample = sample_copies(&responding, own().filter(|pod| pod.is_ingester()).count());
        let copies: Vec<_> = sample.filter_map(|pod| Self::of(pod, simulation)).collect();

        let most_common =
            copies.iter().max_by_key(|copy| copies.iter().filter(|other| other == copy).count());
        most_common.cloned().or_else(|| own().find_map(|pod| Self::of(pod, simulation))).unwrap_or_default()
    }

    /// `None` if the pod isn't running, or neither uses the ring nor gossips.
    pub(super) fn of(pod: &Pod, simulation: &Simulation) -> Option<Self> {
        let mut entries = Vec::new();
        for_each_entry(pod, simulation, |id, state, _| entries.push((Arc::clone(id), state)))?;
        Some(Self(entries))
    }

    pub(super) fn state(&self, id: &str) -> Option<DisplayedState> {
        let index = self.0.binary_search_by(|(other, _)| (**other).cmp(id)).ok()?;
        Some(self.0[index].1)
    }
}

/// Visits each entry with its heartbeat, in Unix seconds. `None` as for [`Entries::of`].
pub(super) fn for_each_entry(
    pod: &Pod,
    simulation: &Simulation,
    mut visit: impl FnMut(&Arc<str>, DisplayedState, i64),
) -> Option<()> {
    let process = pod.process.as_deref()?;
    let copy = if process.ring_slot(RingKind::Ingester).is_some() {
        RingCopy::from_process(process)
    } else {
        process.swim.as_ref()?;
        let key = simulation.world.rings.iter().position(|kind| *kind == RingKind::Ingester)?;
        process.kv.store.get(Key(key as u8)).map(RingCopy::Gossiped)
    };
    let health = process.heartbeat_health(&simulation.world);
    if let Some(copy) = copy {
        copy.for_each_entry(|id, state, heartbeat| match state {
            InstanceState::Left => {}
            _ if health.is_recent(heartbeat) => visit(id, DisplayedState::Stated(state), heartbeat),
            _ => visit(id, DisplayedState::Unhealthy, heartbeat),
        });
    }
    Some(())
}
