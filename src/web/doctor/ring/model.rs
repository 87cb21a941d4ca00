//! The ring shown: its picture and the rows of its table.

use std::sync::Arc;

use crate::base::time::WallTime;
use crate::cluster::endpoints::ring::RingPage;
use crate::draw::table::Row;
use crate::draw::{Focus, Picture};
use crate::dskit::ring::{Ring, RingConfig};
use crate::loki::tally::{self, Share};

pub(crate) struct RingShown {
    /// The source that it is from.
    pub(crate) source: u32,
    /// Its picture, which contains the ring itself.
    pub(crate) picture: Picture,
    pub(crate) rows: Vec<Row>,
    /// The time it was evaluated at.
    pub(crate) now: WallTime,
    /// The origin of that time.
    pub(crate) now_source: &'static str,
}

impl RingShown {
    /// Reads a page at an instant, and finds in it what was selected. What was shown before saves work if little has changed.
    pub(crate) fn new(
        source: u32,
        page: &RingPage,
        config: RingConfig,
        (now, now_source): (WallTime, &'static str),
        last: Option<Self>,
        focus: Focus,
    ) -> (Self, Focus) {
        let ring = match last.as_ref().map(Self::ring).filter(|ring| *ring.config() == config) {
            None => Ring::new(&page.desc, config),
            Some(ring) => {
                let mut ring = ring.clone();
                ring.update(&page.desc);
                ring
            }
        };
        let rows = tally::shares(&ring, now).iter().map(|share| row(&ring, share)).collect();
        let (picture, focus) = match last {
            Some(last) => {
                let focus = refocus(focus, last.ring(), &ring);
                (last.picture.renewed(ring, now), focus)
            }
            None => (Picture::new(ring, now), focus),
        };
        (Self { source, picture, rows, now, now_source }, focus)
    }

    pub(crate) fn ring(&self) -> &Ring {
        self.picture.ring()
    }
}

/// The same selection after indices have changed.
fn refocus(focus: Focus, before: &Ring, now: &Ring) -> Focus {
    if Arc::ptr_eq(before.topology(), now.topology()) {
        return focus;
    }
    let instance = focus.instance.filter(|&instance| (instance as usize) < before.instances().len());
    let instance = instance.and_then(|instance| now.index_of(before.id(instance)));
    Focus { instance, ..Focus::default() }
}

fn row(ring: &Ring, share: &Share) -> Row {
    let instance = ring.instance(share.index);
    Row {
        index: share.index,
        id: ring.id(share.index).to_string(),
        zone: instance.zone.to_string(),
        address: instance.addr.to_string(),
        state: share.shown_state,
        heartbeat_age: share.heartbeat_age,
        tokens: share.tokens,
        percent: share.percent,
        expected_percent: share.expected_percent,
        read_only: instance.read_only,
        registered: instance.registered_timestamp,
    }
}
