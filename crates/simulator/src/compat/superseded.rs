//! Released entry points to code that Ringside itself calls in other ways.

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, Ring};
use ringside_engine::loki::trace::trace_stream;
use ringside_engine::loki::{Labels, service};
use ringside_engine::sim::{GoDuration, Options};

use crate::actions::menu::MenuItem;
use crate::health::verdicts::{
    PushOutcomeCache, Verdicts, push_verdict, query_verdict, ready_verdict, verdicts_without_ring,
};
use crate::setup::from_ring::{FromRingError, ScenarioAt, list_ingesters, scenario_from_ingesters};

/// The verdicts for a ring at `now`, by the observer's clock. A `ring` of `None` means that the ring's key
/// doesn't exist in the KV store. Labels are hashed as given. `responds` says whether an instance's process
/// accepts requests, regardless of its ring entry. Reuse `cache` between calls.
pub fn compute_verdicts(
    ring: Option<&Ring>,
    now: WallTime,
    tenant: &str,
    labels: &Labels,
    responds: impl Fn(u32) -> bool,
    cache: &mut PushOutcomeCache,
) -> Verdicts {
    let Some(ring) = ring else { return verdicts_without_ring() };
    let trace = trace_stream(ring, tenant, labels, now);
    let stats = cache.write_stats(ring, now, &responds);
    Verdicts {
        write: push_verdict(ring, now, trace.key, stats, &responds),
        read: query_verdict(ring, now, &service::predict_query(ring, now, &responds), &responds),
        ready: ready_verdict(ring, now, Unit::Pod),
        trace: Some(trace),
    }
}

/// Builds the cluster for `ring` as seen at `now`. What a ring doesn't show gets Loki's defaults.
pub fn scenario_from_ring(ring: &Ring, now: WallTime) -> Result<ScenarioAt, FromRingError> {
    let (config, health) = (ring.config(), ring.health_at(now));
    let ingesters =
        list_ingesters(ring, |_, instance| DisplayedState::from_instance(instance, health).into())?;
    let mut options = Options {
        replication_factor: config.replication_factor,
        zone_awareness_enabled: config.zone_awareness_enabled,
        ..Options::default()
    };
    options.lifecycler.heartbeat_timeout = GoDuration(config.heartbeat_timeout);
    Ok(scenario_from_ingesters(&ingesters, options))
}

/// The indices in `items` of the two most likely actions for a pod in its current state.
pub fn primary_actions(items: &[MenuItem]) -> Vec<usize> {
    // In order of priority: Start, Resume, Kill, Shut down, Forget. Pause shares the key `p` with Resume and
    // is excluded.
    let index_of = |key: char| {
        let is_enabled = |item: &MenuItem| item.key == key && item.disabled_reason.is_none();
        items.iter().position(is_enabled).filter(|index| key != 'p' || !items[*index].danger)
    };
    ['s', 'p', 'k', 't', 'f'].into_iter().filter_map(index_of).take(2).collect()
}
