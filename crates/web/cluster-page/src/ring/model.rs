//! The displayed ring: its diagram and the rows of its table.

use std::sync::Arc;

use ringside_cluster::endpoints::ring::RingPage;
use ringside_draw::table::InstanceRow;
use ringside_draw::{RealRingDiagram, RealRingFocus};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Ring, RingConfig};
use ringside_engine::loki::tally;
use ringside_engine::loki::tally::InstanceStats;

pub(crate) struct DisplayedRing {
    /// The ID of the source that the ring is from.
    pub(crate) source_id: u32,
    /// The diagram, which owns the ring itself.
    pub(crate) diagram: RealRingDiagram,
    pub(crate) rows: Vec<InstanceRow>,
    /// The time at which the ring was evaluated.
    pub(crate) now: WallTime,
    /// Where `now` comes from, as text for the user.
    pub(crate) now_source: &'static str,
}

impl DisplayedRing {
    /// Evaluates a `/ring` response at `now`. Also returns `focus`, translated to the new ring's indices.
    /// `previous` is reused to save work if little has changed.
    pub(crate) fn new(
        source_id: u32,
        page: &RingPage,
        config: RingConfig,
        (now, now_source): (WallTime, &'static str),
        previous: Option<Self>,
        focus: RealRingFocus,
    ) -> (Self, RealRingFocus) {
        let ring = match previous.as_ref().map(Self::ring).filter(|ring| *ring.config() == config) {
            None => Ring::new(&page.desc, config),
            Some(ring) => {
                let mut ring = ring.clone();
                ring.update(&page.desc);
                ring
            }
        };
        let rows = tally::instance_stats(&ring, now).iter().map(|stats| table_row(&ring, stats)).collect();
        let (diagram, focus) = match previous {
            Some(previous) => {
                let focus = remap_focus(focus, previous.ring(), &ring);
                (previous.diagram.with_ring(ring, now), focus)
            }
            None => (RealRingDiagram::new(ring, now), focus),
        };
        (Self { source_id, diagram, rows, now, now_source }, focus)
    }

    pub(crate) fn ring(&self) -> &Ring {
        self.diagram.ring()
    }
}

/// Translates a selection to a ring whose indices may have changed.
fn remap_focus(focus: RealRingFocus, old_ring: &Ring, new_ring: &Ring) -> RealRingFocus {
    if Arc::ptr_eq(old_ring.topology(), new_ring.topology()) {
        return focus;
    }
    let instance = focus.instance.filter(|&instance| (instance as usize) < old_ring.instances().len());
    let instance = instance.and_then(|instance| new_ring.index_of(old_ring.id(instance)));
    RealRingFocus { instance, ..RealRingFocus::default() }
}

fn table_row(ring: &Ring, stats: &InstanceStats) -> InstanceRow {
    let instance = ring.instance(stats.index);
    InstanceRow {
        index: stats.index,
        id: ring.id(stats.index).to_string(),
        zone: instance.zone.to_string(),
        address: instance.addr.to_string(),
        state: stats.shown_state,
        heartbeat_age: stats.heartbeat_age,
        tokens: stats.tokens,
        percent: stats.percent,
        expected_percent: stats.expected_percent,
        read_only: instance.read_only,
        registered: instance.registered_timestamp,
    }
}
