//! Loki with Kafka: the partition that a stream is written to, and the ingesters that answer queries for it.
//!
//! Models loki pkg/distributor/distributor.go:1000-1012, pkg/querier/ingester_querier.go:169-195,
//! pkg/kafka/partitionring and dskit ring/partition_instance_ring.go. If several partitions can't be read,
//! this module reports all of them, while dskit reports an arbitrary one.

use std::fmt;
use std::time::Duration;

use super::trace::{UnhealthyReason, check_health};
use super::{Labels, token_for};
use crate::base::time::WallTime;
use crate::dskit::ring::{NoActivePartition, Operation, Partition, PartitionRing, PartitionState, Ring};

/// The default of `querier.query_ingesters_within`. Queries also read partitions that became inactive within
/// this time.
pub const QUERY_INGESTERS_WITHIN: Duration = Duration::from_secs(3 * 3_600);

/// The ingester ring, and the time at which it is evaluated.
pub type IngesterRingAt<'r> = (&'r Ring, WallTime);

/// An ingester that reads a partition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionReader {
    pub id: String,
    /// Whether queriers use this ingester, or `None` if the ingester ring is not available.
    pub health: Option<Result<(), OwnerSkipReason>>,
}

impl PartitionReader {
    /// Whether the ingester is healthy or its health is unknown.
    pub fn may_respond(&self) -> bool {
        !matches!(self.health, Some(Err(_)))
    }
}

/// Formats as, for example, `ingester-0 (last heartbeat 1m30s ago, limit 1m0s)`.
impl fmt::Display for PartitionReader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.health {
            Some(Err(reason)) => write!(f, "{} ({reason})", self.id),
            _ => f.write_str(&self.id),
        }
    }
}

/// Why a querier skips an owner of a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OwnerSkipReason {
    /// The owner is not in the ingester ring.
    Missing,
    Unhealthy(UnhealthyReason),
}

impl fmt::Display for OwnerSkipReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("not in the ring of the ingesters"),
            Self::Unhealthy(reason) => reason.fmt(f),
        }
    }
}

/// A stream's route through Kafka.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionTrace {
    /// The canonical label string, from which Loki computes the key.
    pub canonical: String,
    pub key: u32,
    /// The IDs of the skipped partitions: those that the walk reached first, but that are not active, in
    /// order.
    pub passed: Vec<i32>,
    /// The ID of the only partition that gets the stream, or dskit's error.
    pub partition: Result<i32, NoActivePartition>,
    /// The owners of that partition. One of them is enough for a query.
    pub readers: Vec<PartitionReader>,
}

/// Traces the stream `labels` of `tenant`, which uses `shard_size` of the partitions
/// (`limits_config.ingestion_partitions_tenant_shard_size`). A `shard_size` of 0 means all partitions.
pub fn trace_partition(
    partitions: &PartitionRing,
    ingester_ring: Option<IngesterRingAt<'_>>,
    tenant: &str,
    labels: &Labels,
    shard_size: usize,
) -> PartitionTrace {
    let canonical = labels.to_string();
    let key = token_for(tenant, &canonical);
    let shard = (shard_size > 0).then(|| partitions.shuffle_shard(tenant, shard_size));
    let tenant_ring = shard.as_ref().unwrap_or(partitions);
    let mut skipped_ids = Vec::new();
    for partition in tenant_ring.walk(key).take_while(|partition| !partition.is_active()) {
        if !skipped_ids.contains(&partition.id) {
            skipped_ids.push(partition.id);
        }
    }
    let partition = tenant_ring.active_partition_for_key(key);
    PartitionTrace {
        canonical,
        key,
        passed: skipped_ids,
        readers: partition
            .map_or_else(|_| Vec::new(), |partition| partition_readers(partition, ingester_ring)),
        partition: partition.map(|partition| partition.id),
    }
}

/// The owners of a partition, and whether queriers use them.
pub fn partition_readers(
    partition: &Partition,
    ingester_ring: Option<IngesterRingAt<'_>>,
) -> Vec<PartitionReader> {
    let to_reader = |id: &String| PartitionReader {
        id: id.clone(),
        health: ingester_ring.map(|(ring, now)| {
            let instance = ring.index_of(owner_instance_id(id)).ok_or(OwnerSkipReason::Missing)?;
            check_health(ring, instance, Operation::READ, ring.health_at(now), now)
                .map_err(OwnerSkipReason::Unhealthy)
        }),
    };
    partition.owners().iter().map(to_reader).collect()
}

/// Whether queries read this partition, for a tenant that uses all partitions.
pub fn is_queried(partition: &Partition, now: WallTime) -> bool {
    let cutoff = now.unix_secs() - QUERY_INGESTERS_WITHIN.as_secs() as i64;
    match partition.state {
        PartitionState::Active => true,
        PartitionState::Inactive => partition.state_timestamp >= cutoff,
        PartitionState::Unknown | PartitionState::Pending | PartitionState::Deleted => false,
    }
}

/// The IDs of the partitions that queries need but that have no healthy owner. A single such partition makes
/// a query fail.
pub fn unreadable_partitions(partitions: &[Partition], (ring, now): IngesterRingAt<'_>) -> Vec<i32> {
    let is_unreadable = |partition: &&Partition| {
        !partition_readers(partition, Some((ring, now))).iter().any(|reader| reader.may_respond())
    };
    let queried = partitions.iter().filter(|partition| is_queried(partition, now));
    queried.filter(is_unreadable).map(|partition| partition.id).collect()
}

/// The instance ID in an owner ID. If an instance may own several partitions, its owner ID is the instance ID
/// followed by a slash and the partition ID.
pub fn owner_instance_id(owner_id: &str) -> &str {
    owner_id.split('/').next().unwrap_or_default()
}

/// The ID of the partition that an ingester reads, which is the number at the end of its name
/// (`ExtractPartitionID`).
pub fn extract_partition_id(instance_name: &str) -> Option<i32> {
    if instance_name.contains("local") || instance_name.ends_with(".lan") {
        return Some(0);
    }
    let (_, number) = instance_name.rsplit_once('-')?;
    number.parse().ok().filter(|_| number.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{InstanceDesc, RingConfig, add_missing_tokens};

    const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

    /// Partitions 0, 1, … with two owners each.
    fn partition_ring(states: &[PartitionState]) -> PartitionRing {
        let partition = |(id, state): (i32, &PartitionState)| Partition {
            id,
            state: *state,
            state_timestamp: 5,
            owner_ids: Some(vec![format!("a-{id}"), format!("b-{id}")]),
            ..Partition::default()
        };
        let mut partitions: Vec<_> = (0..).zip(states).map(partition).collect();
        add_missing_tokens(&mut partitions);
        PartitionRing::new(partitions)
    }

    /// Builds an ingester ring from `(ID, heartbeat age in seconds)` pairs.
    fn ingester_ring(ages: &[(&str, i64)]) -> Ring {
        let entry = |(id, age): &(&str, i64)| {
            let timestamp = NOW.unix_secs() - age;
            ((*id).to_owned(), InstanceDesc { timestamp, ..InstanceDesc::default() })
        };
        Ring::new(&ages.iter().map(entry).collect(), RingConfig::default())
    }

    #[test]
    fn a_trace_finds_the_partition_of_a_stream_and_its_readers() {
        use PartitionState::{Active, Inactive};

        let labels = Labels::parse(r#"{app="api", namespace="prod"}"#).unwrap();
        let ring = ingester_ring(&[("a-0", 3), ("b-1", 90), ("a-1", 3)]);
        let trace_with = |states: &[PartitionState]| {
            trace_partition(&partition_ring(states), Some((&ring, NOW)), "t", &labels, 0)
        };
        let trace = trace_with(&[Active, Active]);
        assert_eq!((trace.key, trace.partition, &trace.passed[..]), (820_850_960, Ok(0), &[][..]));
        let health: Vec<_> = trace.readers.iter().map(|reader| (&*reader.id, reader.health)).collect();
        assert_eq!(health, [("a-0", Some(Ok(()))), ("b-0", Some(Err(OwnerSkipReason::Missing)))]);

        let trace = trace_with(&[Inactive, Active]);
        assert_eq!((trace.partition, &trace.passed[..]), (Ok(1), &[0][..]));
        assert!(trace.readers[0].may_respond() && !trace.readers[1].may_respond());
        let all_inactive = trace_with(&[Inactive, Inactive]);
        assert_eq!((all_inactive.partition, all_inactive.readers), (Err(NoActivePartition), vec![]));

        let sharded = trace_partition(&partition_ring(&[Active; 6]), None, "tenant-1", &labels, 1);
        assert_eq!(sharded.partition, Ok(4), "the only one that this tenant has");
        assert!(sharded.readers.iter().all(|reader| reader.health.is_none()));
    }

    #[test]
    fn a_query_needs_one_owner_of_each_partition_that_has_recent_logs() {
        use PartitionState::{Active, Inactive, Pending};

        let ring = partition_ring(&[Active, Active, Inactive, Pending]);
        let unreadable =
            |ages: &[(&str, i64)]| unreadable_partitions(ring.partitions(), (&ingester_ring(ages), NOW));
        assert_eq!(unreadable(&[("a-0", 3), ("b-1", 3)]), [0; 0]);
        assert_eq!(unreadable(&[("a-0", 3), ("a-1", 61), ("b-1", 90)]), [1]);
        assert_eq!(unreadable(&[]), [0, 1]);
        for now in [5, 5 + 3 * 3_600, 6 + 3 * 3_600].map(WallTime::from_unix_secs) {
            let queried = ring.partitions().iter().filter(|partition| is_queried(partition, now)).cloned();
            let shard = ring.shuffle_shard_with_lookback("t", 0, QUERY_INGESTERS_WITHIN, now);
            assert_eq!(PartitionRing::new(queried), shard, "as dskit chooses them at {now:?}");
        }
    }

    #[test]
    fn the_partition_id_is_parsed_from_the_instance_name() {
        let cases = [
            ("ingester-zone-a-3", Some(3)),
            ("loki-12", Some(12)),
            ("localhost", Some(0)),
            ("mac.lan", Some(0)),
            ("loki", None),
            ("loki-+1", None),
            ("loki-99999999999", None),
        ];
        for (name, expected) in cases {
            assert_eq!(extract_partition_id(name), expected, "{name}");
        }
        assert_eq!([owner_instance_id("a-1/7"), owner_instance_id("a-1")], ["a-1"; 2]);
    }
}
