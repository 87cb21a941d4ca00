//! Computes the ring keys of a pushed stream, including `service_name` discovery and stream sharding.
//!
//! Models loki pkg/util/ring/ring.go, pkg/loghttp/push/push.go:493-526 (`service_name`) and pkg/distributor
//! (distributor.go:1348-1447,1682-1718, shard_tracker.go, ratestore.go:139-211). Time sharding, which is off
//! by default, is not modelled, and log entries are only counted, not stored.

use litemap::LiteMap;

use super::labels::Labels;

/// Default of `shard_streams.desired_rate`: 1536KB, in bytes per second.
pub const DEFAULT_DESIRED_RATE: u64 = 1536 * 1024;

/// Default of `discover_service_name`: labels whose value can become the `service_name`, in order of preference.
pub const SERVICE_NAME_LABELS: [&str; 13] = [
    "service",
    "app",
    "application",
    "app_name",
    "name",
    "app_kubernetes_io_name",
    "container",
    "container_name",
    "k8s_container_name",
    "component",
    "workload",
    "job",
    "k8s_job_name",
];

const SERVICE_NAME: &str = "service_name";
const SERVICE_UNKNOWN: &[u8] = b"unknown_service";
/// Streams with one of these labels are Loki's own: aggregated metrics and patterns.
const INTERNAL_STREAM_LABELS: [&str; 2] = ["__aggregated_metric__", "__pattern__"];

const SHARD_LABEL: &str = "__stream_shard__";
const SHARD_PLACEHOLDER: &str = "__placeholder__";
/// Streams of a tenant share a shard counter if their hashes are equal modulo this number.
const SHARD_TRACKER_STRIPES: u64 = 1 << 10;

/// The ring key of a stream: 32-bit FNV-1 over the tenant, directly followed by its label string.
///
/// The string must be the canonical one ([`Labels`]' `to_string`).
pub fn token_for(tenant: impl AsRef<[u8]>, labels: impl AsRef<[u8]>) -> u32 {
    const OFFSET_BASIS: u32 = 2_166_136_261;
    const PRIME: u32 = 16_777_619;

    let bytes = tenant.as_ref().iter().chain(labels.as_ref());
    bytes.fold(OFFSET_BASIS, |hash, &byte| hash.wrapping_mul(PRIME) ^ u32::from(byte))
}

/// The labels after Loki's push API has added a `service_name`, unless the stream has one or is internal.
pub fn with_service_name(labels: &Labels) -> Labels {
    let is_internal = INTERNAL_STREAM_LABELS.iter().any(|name| labels.get(name).is_some());
    if is_internal || labels.get(SERVICE_NAME).is_some() {
        return labels.clone();
    }
    let discovered =
        SERVICE_NAME_LABELS.iter().filter_map(|name| labels.get(name)).find(|value| !value.is_empty());
    labels.with_label(SERVICE_NAME, discovered.unwrap_or(SERVICE_UNKNOWN))
}

/// A stream as the distributor sends it, or one of its shards.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyedStream {
    /// The canonical label string.
    pub labels: String,
    /// `StableHash` of these labels.
    pub hash: u64,
    /// The ring key, from `token_for`.
    pub hash_key: u32,
    /// `StableHash` of the labels before sharding. Rates are stored under it.
    pub hash_key_no_shard: u64,
    /// The number of log entries in this stream or shard.
    pub entries: usize,
}

impl KeyedStream {
    /// The whole stream, without sharding.
    pub fn new(tenant: &str, labels: &Labels, entry_count: usize) -> Self {
        let hash = labels.stable_hash();
        let labels = labels.to_string();
        Self {
            hash_key: token_for(tenant, &labels),
            labels,
            hash,
            hash_key_no_shard: hash,
            entries: entry_count,
        }
    }
}

/// Splits a stream of `entry_count` log entries into up to `shard_count` streams (see
/// [`StreamRate::shard_count`]), but never more than there are entries. Entries are distributed round robin.
///
/// Each shard has the extra label `__stream_shard__`, and therefore its own key and replicas.
pub fn shard_stream(
    tenant: &str,
    labels: &Labels,
    shard_count: u64,
    entry_count: usize,
    tracker: &mut ShardTracker,
) -> Vec<KeyedStream> {
    if shard_count <= 1 {
        return vec![KeyedStream::new(tenant, labels, entry_count)];
    }
    let hash_key_no_shard = labels.stable_hash();
    let template = labels.with_label(SHARD_LABEL, SHARD_PLACEHOLDER.as_bytes()).to_string();
    let used_shard_count = usize::try_from(shard_count).unwrap_or(usize::MAX).min(entry_count);
    let first_shard = tracker.advance(tenant, hash_key_no_shard, used_shard_count as u64);
    (0..used_shard_count)
        .map(|i| {
            let shard = (first_shard.wrapping_add(i as u64) % shard_count).to_string();
            let hash = labels.with_label(SHARD_LABEL, shard.as_bytes()).stable_hash();
            // Replaces the first placeholder, even if it is part of another label's value. Loki does the same.
            let labels = template.replacen(SHARD_PLACEHOLDER, &shard, 1);
            let shard_entry_count =
                entry_count / used_shard_count + usize::from(i < entry_count % used_shard_count);
            KeyedStream {
                hash_key: token_for(tenant, &labels),
                labels,
                hash,
                hash_key_no_shard,
                entries: shard_entry_count,
            }
        })
        .collect()
}

/// Remembers the next shard number of each stream, so that small pushes also reach all shards over time.
#[derive(Debug, Clone, Default)]
pub struct ShardTracker {
    /// The next shard number, keyed by stripe (the stream's hash modulo `SHARD_TRACKER_STRIPES`) and tenant.
    next_shard: LiteMap<(u64, Box<str>), u64>,
}

impl ShardTracker {
    /// Returns the next shard number, before the modulo by the shard count, and advances the counter by
    /// `count`.
    fn advance(&mut self, tenant: &str, stream_hash: u64, count: u64) -> u64 {
        let next = self.next_shard.entry((stream_hash % SHARD_TRACKER_STRIPES, tenant.into())).or_default();
        let start = *next;
        *next = start.wrapping_add(count);
        start
    }
}

/// The data of a stream in a distributor's rate store, summed over its shards; all zeros for an unknown stream.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct StreamRate {
    /// Bytes per second.
    pub rate: u64,
    /// Pushes per second.
    pub pushes: f64,
}

impl StreamRate {
    /// Returns the moving average of this sample and the `previous` average: 0.4 of the new value plus 0.6 of
    /// the old one, if there is one. The sample for a stream that ingesters have stopped reporting is zero.
    #[must_use]
    pub fn smoothed(self, previous: Option<Self>) -> Self {
        let average = |new: f64, old: f64| 0.4 * new + 0.6 * old;
        match previous {
            None => self,
            Some(previous) => Self {
                rate: average(self.rate as f64, previous.rate as f64) as u64,
                pushes: average(self.pushes, previous.pushes),
            },
        }
    }

    /// How many shards a push of `push_size` bytes should use to keep each below `desired_rate` bytes per
    /// second. Returns at least 1, even for an unknown stream or a desired rate of 0.
    pub fn shard_count(self, push_size: u64, desired_rate: u64) -> u64 {
        if self.pushes == 0.0 || desired_rate == 0 {
            return 1;
        }
        let amortized_push_size = (push_size as f64 * self.pushes.min(1.0)) as u64;
        self.rate.saturating_add(amortized_push_size).div_ceil(desired_rate).max(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_labels(text: &str) -> Labels {
        Labels::parse(text).unwrap()
    }

    #[test]
    fn keys_are_fnv_1_without_a_separator() {
        assert_eq!(token_for("", ""), 2_166_136_261);
        assert_eq!(token_for("userID", "labels"), 2_908_432_762);
        assert_eq!(token_for("user", "IDlabels"), 2_908_432_762);
        assert_eq!(token_for(b"fake", r#"{app="nginx", env="prod"}"#), 3_643_267_475);
    }

    #[test]
    fn the_service_name_is_the_first_label_of_the_list_that_has_a_value() {
        for (pushed, stored) in [
            (r#"{job="j", app="a"}"#, r#"{app="a", job="j", service_name="a"}"#),
            (r#"{env="prod"}"#, r#"{env="prod", service_name="unknown_service"}"#),
            (r#"{service="", job="j"}"#, r#"{job="j", service_name="j"}"#),
            (r#"{service_name="s", app="a"}"#, r#"{app="a", service_name="s"}"#),
            (r#"{service_name="", app="a"}"#, r#"{app="a", service_name="a"}"#),
            (r#"{__pattern__="p", app="a"}"#, r#"{__pattern__="p", app="a"}"#),
            (r#"{__aggregated_metric__="m"}"#, r#"{__aggregated_metric__="m"}"#),
            ("{}", r#"{service_name="unknown_service"}"#),
        ] {
            assert_eq!(with_service_name(&parse_labels(pushed)).to_string(), stored);
        }
    }

    #[test]
    fn shards_have_their_own_strings_keys_and_share_of_the_entries() {
        let stream = parse_labels(r#"{app="nginx", env="prod"}"#);
        let shards = shard_stream("fake", &stream, 2, 5, &mut ShardTracker::default());
        assert_eq!(shards[0].labels, r#"{__stream_shard__="0", app="nginx", env="prod"}"#);
        assert_eq!(
            shards.iter().map(|shard| shard.hash_key).collect::<Vec<_>>(),
            [2_945_098_301, 1_094_542_294]
        );
        assert_eq!(shards.iter().map(|shard| shard.entries).collect::<Vec<_>>(), [3, 2]);
        for shard in &shards {
            assert_eq!(shard.hash, parse_labels(&shard.labels).stable_hash());
            assert_eq!(shard.hash_key_no_shard, 1_107_709_313_790_682_850);
        }
    }

    #[test]
    fn a_stream_that_needs_one_shard_keeps_its_labels() {
        let stream = parse_labels(r#"{app="a"}"#);
        let mut tracker = ShardTracker::default();
        for shard_count in [0, 1] {
            let streams = shard_stream("fake", &stream, shard_count, 7, &mut tracker);
            assert_eq!(streams, [KeyedStream::new("fake", &stream, 7)]);
            assert_eq!((streams[0].hash_key, streams[0].entries), (3_175_417_015, 7));
        }
        assert!(tracker.next_shard.is_empty());
    }

    #[test]
    fn small_pushes_rotate_through_shards_per_tenant() {
        let stream = parse_labels(r#"{app="a"}"#);
        let mut tracker = ShardTracker::default();
        let mut push = |tenant: &str, shard_count, entry_count| {
            let streams = shard_stream(tenant, &stream, shard_count, entry_count, &mut tracker);
            let shard_number = |stream: &KeyedStream| stream.labels[19..20].to_owned();
            streams.iter().map(shard_number).collect::<String>()
        };
        assert_eq!(push("fake", 4, 3), "012");
        assert_eq!(push("fake", 4, 3), "301");
        assert_eq!(push("fake", 5, 9), "12340");
        assert_eq!(push("fake", 4, 1), "3");
        assert_eq!(push("other", 4, 1), "0");
        assert_eq!(push("fake", 4, 0), "");
    }

    #[test]
    fn streams_with_equal_low_hash_bits_share_a_shard_counter() {
        let mut tracker = ShardTracker::default();
        assert_eq!(tracker.advance("fake", 5, 2), 0);
        assert_eq!(tracker.advance("fake", 5 + 1024, 2), 2);
        assert_eq!(tracker.advance("fake", 6, 2), 0);
    }

    #[test]
    fn the_shard_number_replaces_the_first_placeholder_in_the_string() {
        let stream = parse_labels(r#"{A="__placeholder__"}"#);
        let shards = shard_stream("fake", &stream, 2, 1, &mut ShardTracker::default());
        assert_eq!(shards[0].labels, r#"{A="0", __stream_shard__="__placeholder__"}"#);
        assert_eq!(shards[0].hash, stream.with_label(SHARD_LABEL, b"0").stable_hash());
    }

    #[test]
    fn shard_count_keeps_each_shard_below_the_desired_rate() {
        let with_rate = |rate| StreamRate { rate, pushes: 3.0 };
        assert_eq!(with_rate(100).shard_count(0, 100), 1);
        assert_eq!(with_rate(100).shard_count(1, 100), 2);
        assert_eq!(with_rate(299).shard_count(1, 100), 3);
        assert_eq!(with_rate(0).shard_count(0, 100), 1);
        assert_eq!(with_rate(1000).shard_count(1000, 0), 1);
        assert_eq!(StreamRate::default().shard_count(1_000_000, 100), 1);
        // Less than one push per second counts proportionally, rounded down.
        assert_eq!(StreamRate { rate: 99, pushes: 0.4 }.shard_count(4, 100), 1);
        assert_eq!(StreamRate { rate: 99, pushes: 0.4 }.shard_count(5, 100), 2);
        assert_eq!(with_rate(3 * DEFAULT_DESIRED_RATE).shard_count(1, DEFAULT_DESIRED_RATE), 4);
    }

    #[test]
    fn smoothing_weights_the_new_sample_by_four_tenths() {
        let sample = StreamRate { rate: 1000, pushes: 2.0 };
        let first_average = sample.smoothed(None);
        assert_eq!(first_average, sample);
        let idle = StreamRate::default().smoothed(Some(first_average));
        assert_eq!(idle, StreamRate { rate: 600, pushes: 1.2 });
        assert_eq!(StreamRate { rate: 1, pushes: 2.0 }.smoothed(Some(idle)).rate, 360);
    }
}
