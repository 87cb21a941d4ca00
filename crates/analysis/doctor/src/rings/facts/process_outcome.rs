//! Works out whether pushes and queries through one process succeed, given its view of the ring, its clock,
//! and which ingesters really respond.

use ringside_engine::base::prng::Prng;
use ringside_engine::dskit::ring::{Desc, InstanceState, Ring, RingConfig, Tokens};
use ringside_engine::loki::service;
use ringside_engine::loki::service::Availability;
use ringside_engine::loki::tally::{KEY_SPACE_SIZE, estimate_write_stats};

use super::instances::{InstanceEvidence, find_instance};
use super::view::ProcessView;

/// Whether requests through one process work.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct RequestOutcome {
    /// The worst outcome of any stream.
    pub(crate) push: Availability,
    /// The share of keys whose pushes fail, from 0 to 1. With many streams, this is also the share of
    /// streams.
    pub(crate) failing_share: f64,
    /// Without tokens, `failing_share` only tells none, some and all apart.
    pub(crate) is_share_known: bool,
    pub(crate) query: Availability,
}

impl RequestOutcome {
    pub(crate) fn worst(&self) -> Availability {
        self.push.min(self.query)
    }
}

/// The maximum number of ring lookups per estimate. That is enough for all tokens of 128 ingesters. In a
/// larger ring, the result of each lookup is also used for the neighbouring tokens.
const MAX_LOOKUPS: usize = 1 << 14;

/// The outcome of requests through `view` if the instances that match `is_down` are down, and the
/// entries that match `is_forgotten` have been removed from the ring.
pub(crate) fn outcome_if(
    view: &ProcessView<'_>,
    config: &RingConfig,
    instances: &[InstanceEvidence],
    is_down: impl Fn(&InstanceEvidence) -> bool,
    is_forgotten: impl Fn(&InstanceEvidence) -> bool,
) -> RequestOutcome {
    let outcome_for = |desc: &Desc| {
        let ring = ring_as_seen_by(view, config, desc);
        let mask_where = |predicate: &dyn Fn(&InstanceEvidence) -> bool| {
            let matches_index = |index: u32| find_instance(instances, ring.id(index)).is_some_and(predicate);
            (0..ring.instances().len() as u32).map(matches_index).collect::<Vec<_>>()
        };
        let (down_mask, flushing_mask) = (mask_where(&is_down), mask_where(&InstanceEvidence::is_stopping));
        let current_outcome = evaluate(&ring, view, |index| !down_mask[index as usize]);
        if !flushing_mask.contains(&true) {
            return current_outcome;
        }
        let responds = |index: u32| !down_mask[index as usize] || flushing_mask[index as usize];
        let while_flushing = service::predict_query(&ring, view.now, responds).service;
        RequestOutcome {
            query: current_outcome.query.max(while_flushing.min(Availability::NoSpare)),
            ..current_outcome
        }
    };
    let mut desc = view.page.desc.clone();
    desc.ingesters.retain(|id, _| !find_instance(instances, id).is_some_and(&is_forgotten));
    let current_outcome = outcome_for(&desc);
    if current_outcome.worst() != Availability::Fails || !apply_pending_joins(&mut desc, instances) {
        return current_outcome;
    }
    let after_joins = outcome_for(&desc);
    RequestOutcome {
        push: after_joins.push.min(Availability::NoSpare),
        query: after_joins.query.min(Availability::NoSpare),
        ..after_joins
    }
}

/// The outcome of requests on `ring` if exactly the instances that match `responds` respond.
fn evaluate(ring: &Ring, view: &ProcessView<'_>, responds: impl Fn(u32) -> bool + Copy) -> RequestOutcome {
    let writes = estimate_write_stats(ring, view.now, MAX_LOOKUPS, responds);
    let push = match (writes.failing_keys, writes.keys_without_slack) {
        (0, 0) => Availability::Works,
        (0, _) => Availability::NoSpare,
        _ => Availability::Fails,
    };
    RequestOutcome {
        push,
        failing_share: writes.failing_keys as f64 / KEY_SPACE_SIZE as f64,
        is_share_known: !view.page.lacks_tokens(),
        query: service::predict_query(ring, view.now, responds).service,
    }
}

/// Marks as ACTIVE the entries that other views already show as ACTIVE, because this view is about to catch
/// up. Returns whether there were any.
fn apply_pending_joins(desc: &mut Desc, instances: &[InstanceEvidence]) -> bool {
    const MAX_GOSSIP_LAG_SECS: i64 = 10;

    let mut has_changed = false;
    for instance in instances.iter().filter(|instance| instance.state == InstanceState::Active) {
        if let Some(entry) = desc.ingesters.get_mut(&instance.id)
            && matches!(entry.state, InstanceState::Pending | InstanceState::Joining)
            && instance.heartbeat_at - entry.timestamp < MAX_GOSSIP_LAG_SECS
        {
            entry.state = InstanceState::Active;
            has_changed = true;
        }
    }
    has_changed
}

/// The ring as the viewing process sees it: with the health that its `/ring` response shows, whatever its
/// timeout is, and with its own replication factor.
fn ring_as_seen_by(view: &ProcessView<'_>, config: &RingConfig, original: &Desc) -> Ring {
    let mut desc = original.clone();
    for (id, entry) in original.ingesters.keys().zip(desc.ingesters.values_mut()) {
        entry.timestamp = if view.unhealthy_after_secs(id).is_some() { 0 } else { view.now.unix_secs() };
    }
    if view.page.lacks_tokens() {
        assign_typical_tokens(&mut desc);
    }
    let replication_factor = view.replication_factor().unwrap_or(config.replication_factor);
    Ring::new(&desc, RingConfig { replication_factor, ..config.clone() })
}

/// Gives each entry random tokens, as Loki does. Whether any pushes fail hardly depends on their values.
fn assign_typical_tokens(desc: &mut Desc) {
    const TOKEN_COUNT: usize = 128;

    let mut prng = Prng::stream(0, "tokens", 0);
    for entry in desc.ingesters.values_mut().filter(|entry| entry.state != InstanceState::Pending) {
        entry.tokens = Tokens::from((0..TOKEN_COUNT).map(|_| prng.next_u64() as u32).collect::<Vec<_>>());
    }
}
