//! Whether a process's pushes and queries work, with its view of the ring, its clock, and the ingesters that really answer.

use super::instances::Known;
use super::view::View;
use crate::dskit::ring::{Desc, InstanceState, Ring, RingConfig};
use crate::loki::service::{self, Service};
use crate::loki::tally::{ALL_KEYS, estimated_writes};

/// Whether requests through one process work.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Outcome {
    /// The worst outcome of any stream.
    pub(crate) push: Service,
    /// The share of keys whose pushes fail, from 0 to 1: as many of the streams, if there are many.
    pub(crate) refused: f64,
    pub(crate) query: Service,
}

impl Outcome {
    pub(crate) fn worst(&self) -> Service {
        self.push.min(self.query)
    }
}

/// Enough for all tokens of 128 ingesters. In a larger ring, each lookup also stands for its neighbours.
const LOOKUPS: usize = 1 << 14;

/// What comes of requests through this witness if the instances that `is_gone` says are gone.
pub(crate) fn if_gone(
    view: &View<'_>,
    config: &RingConfig,
    known: &[Known],
    is_gone: impl Fn(&Known) -> bool,
) -> Outcome {
    after_forgetting(view, config, known, is_gone, |_| false)
}

/// The same after the entries that `is_forgotten` says have been forgotten.
pub(crate) fn after_forgetting(
    view: &View<'_>,
    config: &RingConfig,
    known: &[Known],
    is_gone: impl Fn(&Known) -> bool,
    is_forgotten: impl Fn(&Known) -> bool,
) -> Outcome {
    let with_ring = |desc: &Desc| {
        let ring = as_read(view, config, desc);
        let which = |is_so: &dyn Fn(&Known) -> bool| {
            let is_so = |one: u32| known.iter().any(|known| known.id == *ring.id(one) && is_so(known));
            Vec::from_iter((0..ring.instances().len() as u32).map(is_so))
        };
        let (gone, flushing) = (which(&is_gone), which(&Known::is_stopping));
        let now = met(&ring, view, |one| !gone[one as usize]);
        if !flushing.contains(&true) {
            return now;
        }
        let answers = |one: u32| !gone[one as usize] || flushing[one as usize];
        let meanwhile = service::query(&ring, view.now, answers).service;
        Outcome { query: now.query.max(meanwhile.min(Service::NoSpare)), ..now }
    };
    let mut desc = view.page.desc.clone();
    desc.ingesters.retain(|id, _| !known.iter().any(|known| *known.id == *id && is_forgotten(known)));
    let now = with_ring(&desc);
    if now.worst() != Service::Fails || !arrive(&mut desc, known) {
        return now;
    }
    let soon = with_ring(&desc);
    Outcome { push: soon.push.min(Service::NoSpare), query: soon.query.min(Service::NoSpare), ..soon }
}

/// What comes of requests with a ring, if these instances answer.
fn met(ring: &Ring, view: &View<'_>, answers: impl Fn(u32) -> bool + Copy) -> Outcome {
    let writes = estimated_writes(ring, view.now, LOOKUPS, answers);
    let push = match (writes.failing_keys, writes.keys_without_slack) {
        (0, 0) => Service::Works,
        (0, _) => Service::NoSpare,
        _ => Service::Fails,
    };
    Outcome {
        push,
        refused: writes.failing_keys as f64 / ALL_KEYS as f64,
        query: service::query(ring, view.now, answers).service,
    }
}

/// Tells a reader which ingesters have just become ACTIVE, as others know already: in a second it will. Returns whether there are any.
fn arrive(desc: &mut Desc, known: &[Known]) -> bool {
    const NEWS: i64 = 10;

    let arrives = desc.ingesters.iter().map(|(id, entry)| {
        let is_on_its_way = matches!(entry.state, InstanceState::Pending | InstanceState::Joining);
        let has_arrived = |known: &Known| {
            known.id == *id
                && known.state == InstanceState::Active
                && known.heartbeat - entry.timestamp < NEWS
        };
        is_on_its_way && known.iter().any(has_arrived)
    });
    let arrives = Vec::from_iter(arrives);
    for (entry, _) in desc.ingesters.values_mut().zip(&arrives).filter(|(_, arrives)| **arrives) {
        entry.state = InstanceState::Active;
    }
    arrives.contains(&true)
}

/// The ring with the states that the reader shows, whatever its timeout is, and with its own replication factor.
fn as_read(view: &View<'_>, config: &RingConfig, desc: &Desc) -> Ring {
    let mut desc = desc.clone();
    let given_up =
        desc.ingesters.keys().map(|id| view.gives_up_after(id, config.heartbeat_timeout).is_some());
    let given_up = Vec::from_iter(given_up);
    for (entry, is_given_up) in desc.ingesters.values_mut().zip(given_up) {
        entry.timestamp = if is_given_up { 0 } else { view.now.unix_secs() };
    }
    let replication_factor = view.factor().unwrap_or(config.replication_factor);
    Ring::new(&desc, RingConfig { replication_factor, ..config.clone() })
}
