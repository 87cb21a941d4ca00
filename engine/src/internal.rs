//! What the crate `ringside` needs of the engine besides its released items. Nothing here is released, so it
//! may change at any time.

use std::time::Duration;

pub use crate::base::go::json::{OptionalTime, OrNull, UnixSeconds, parse_go_time};
pub use crate::base::numbers::{format_short_number, format_whole_percent, parse_number};
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::StoredRing;
pub use crate::dskit::ring::partition_json::{PartitionStateJson, parse_partition_state};
use crate::dskit::ring::{LookupBuffer, Ring};
pub use crate::loki::query_retry::DEFAULT_TRIES;
use crate::loki::trace::{self, StreamTrace};
pub use crate::sim::experiment::convergence::spread::{Arrival, trace_update};
use crate::sim::experiment::rolling_update::RolloutOutcome;
pub use crate::sim::network::dns::DnsAnswer;
pub use crate::sim::trace::{
    LogTopic, MessageContent, Peer, ProcessChange, Trace, TraceEvent, TraceKind, TracedMessage,
};
use crate::sim::{PodGroup, Process, Simulation, Timeline};

pub mod sort {
    pub use crate::base::sort::{by, by_key};
}

/// Capitalizes the first letter if it is ASCII. Unicode case tables would add 6 kB to a figure's WASM module.
pub fn capitalize_ascii(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// See [`trace::trace_position`].
pub fn trace_position(ring: &Ring, key: u32, now: WallTime) -> StreamTrace {
    trace::trace_position(ring, key, now)
}

/// See [`Ring::push_replicas`].
pub fn push_replicas<'b>(ring: &Ring, key: u32, buffer: &'b mut LookupBuffer) -> &'b [u32] {
    ring.push_replicas(key, buffer)
}

/// See [`StoredRing::shares_entries`].
pub fn shares_entries(ring: &StoredRing, other: &StoredRing) -> bool {
    ring.shares_entries(other)
}

/// See [`RolloutOutcome::apply_query_retries`].
pub fn apply_query_retries(outcome: &mut RolloutOutcome, tries: u8) -> Duration {
    outcome.apply_query_retries(tries)
}

/// See [`Process::serves_http`].
pub fn serves_http(process: &Process) -> bool {
    process.serves_http()
}

/// See [`Timeline::checkpoint_before`].
#[inline]
pub fn checkpoint_before(timeline: &Timeline, at: Instant) -> Simulation {
    timeline.checkpoint_before(at)
}

/// See [`PodGroup::pod_name`].
pub fn pod_name(group: &PodGroup, ordinal: usize) -> String {
    group.pod_name(ordinal)
}
