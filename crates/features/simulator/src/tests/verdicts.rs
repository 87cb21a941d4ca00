//! All three verdicts for a bare ring, without a simulation around it.

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::trace::trace_stream;
use ringside_engine::loki::{Labels, service};

use crate::health::verdicts::{
    PushOutcomeCache, Verdicts, push_verdict, query_verdict, ready_verdict, verdicts_without_ring,
};

/// The verdicts for a ring at `now`, by the observer's clock. A `ring` of `None` means that the ring's key
/// doesn't exist in the KV store. Labels are hashed as given. `responds` says whether an instance's process
/// accepts requests, regardless of its ring entry. Reuse `cache` between calls.
pub(crate) fn compute_verdicts(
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
