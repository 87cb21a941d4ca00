//! The partition ring of Loki with Kafka: which partition a key is written to, and which partitions a tenant
//! has.
//!
//! Models dskit ring/partition_ring.go and ring/partition_ring_model.go, without their caches.

use std::fmt;
use std::time::Duration;

use super::spread_minimizing::tokens_of_all_instances;
use super::{Tokens, shuffle_shard_seed, token_distance};
use crate::base::go::rand::GoRand;
use crate::base::time::WallTime;

/// The state of a partition (dskit ring/partition_ring_desc.proto). The discriminant is the number on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum PartitionState {
    /// Only appears in the response of `/partition-ring`, when an owner refers to a partition that does not
    /// exist.
    #[default]
    Unknown = 0,
    /// Waits for an owner, and is neither written nor read.
    Pending = 1,
    Active = 2,
    /// Gets no new logs. It is read for as long as ingesters are queried for its logs, and is deleted later.
    Inactive = 3,
    /// A tombstone; ring clients never see it.
    Deleted = 4,
}

impl PartitionState {
    /// All states, in the order of their numbers.
    pub const ALL: [Self; 5] = [Self::Unknown, Self::Pending, Self::Active, Self::Inactive, Self::Deleted];

    /// The state's name as `/partition-ring` shows it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "Corrupt",
            Self::Pending => "Pending",
            Self::Active => "Active",
            Self::Inactive => "Inactive",
            Self::Deleted => "Deleted",
        }
    }
}

impl fmt::Display for PartitionState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// A Kafka partition's entry in the partition ring.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Partition {
    pub id: i32,
    pub state: PartitionState,
    /// Unix seconds of the last change of `state`; 0 if unknown.
    pub state_timestamp: i64,
    /// Whether `state` can't change until it is unlocked.
    pub state_change_locked: bool,
    /// The IDs of the ingesters that consume the partition, or `None` if there is no list.
    pub owner_ids: Option<Vec<String>>,
    pub tokens: Tokens,
}

impl Partition {
    /// Whether logs are written to the partition.
    pub fn is_active(&self) -> bool {
        self.state == PartitionState::Active
    }

    /// The ingesters that consume the partition.
    pub fn owners(&self) -> &[String] {
        self.owner_ids.as_deref().unwrap_or_default()
    }

    /// Whether the partition is in the ring, rather than deleted or only referred to by an owner.
    pub fn exists(&self) -> bool {
        !matches!(self.state, PartitionState::Unknown | PartitionState::Deleted)
    }
}

/// Fills in the tokens, which `/partition-ring` omits before Loki 3.5. They are derived from each partition's
/// ID.
pub fn add_missing_tokens(partitions: &mut [Partition]) {
    /// How far an ID may exceed four times the number of partitions. Real IDs have few gaps, so a larger ID
    /// is a mistake, and computing its tokens would take too long.
    const MAX_ID_GAP: usize = 1_000;

    let id_limit = partitions.len() * 4 + MAX_ID_GAP;
    let valid_id = |partition: &Partition| usize::try_from(partition.id).ok().filter(|id| *id < id_limit);
    let lacks_tokens = |partition: &Partition| partition.exists() && partition.tokens.is_empty();
    let max_id = partitions.iter().filter(|partition| lacks_tokens(partition)).filter_map(valid_id).max();
    let Some(mut tokens_by_id) = max_id.and_then(|max_id| tokens_of_all_instances(max_id, 0).ok()) else {
        return;
    };
    for partition in partitions.iter_mut().filter(|partition| lacks_tokens(partition)) {
        if let Some(tokens) = valid_id(partition).and_then(|id| tokens_by_id.get_mut(id)) {
            partition.tokens = std::mem::take(tokens).into();
        }
    }
}

/// The partitions that exist, prepared for lookups.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PartitionRing {
    partitions: Vec<Partition>,
    /// Every token with the index of its partition, in ascending order.
    tokens: Vec<(u32, u32)>,
}

/// The error for a write to a ring without an active partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("no active partition found")]
pub struct NoActivePartition;

impl PartitionRing {
    /// Builds the ring from `partitions`, leaving out those that don't exist.
    pub fn new(partitions: impl IntoIterator<Item = Partition>) -> Self {
        let mut partitions: Vec<_> = partitions.into_iter().filter(Partition::exists).collect();
        partitions.sort_by_key(|partition| partition.id);
        let claims = partitions
            .iter()
            .zip(0..)
            .flat_map(|(partition, index)| partition.tokens.iter().map(move |token| (*token, index)));
        let mut tokens: Vec<_> = claims.into_iter().collect();
        tokens.sort_unstable();
        tokens.dedup_by_key(|(token, _)| *token);
        Self { partitions, tokens }
    }

    /// All partitions, sorted by ID.
    pub fn partitions(&self) -> &[Partition] {
        &self.partitions
    }

    /// The partitions clockwise from a key, one for each token.
    pub fn walk(&self, key: u32) -> impl Iterator<Item = &Partition> {
        self.indices_from(key).map(|index| &self.partitions[index])
    }

    fn indices_from(&self, key: u32) -> impl Iterator<Item = usize> {
        let start = self.tokens.partition_point(|(token, _)| *token <= key);
        let (before, after) = self.tokens.split_at(start);
        after.iter().chain(before).map(|(_, index)| *index as usize)
    }

    /// The only partition that gets logs with this key (`ActivePartitionForKey`).
    pub fn active_partition_for_key(&self, key: u32) -> Result<&Partition, NoActivePartition> {
        self.walk(key).find(|partition| partition.is_active()).ok_or(NoActivePartition)
    }

    /// How many keys each partition owns, whatever its state.
    pub fn owned_key_counts(&self) -> Vec<u64> {
        let mut key_counts = vec![0; self.partitions.len()];
        let mut previous_token = self.tokens.last().map_or(0, |(token, _)| *token);
        for (token, index) in &self.tokens {
            key_counts[*index as usize] += token_distance(previous_token, *token);
            previous_token = *token;
        }
        key_counts
    }

    /// The active partitions that a tenant writes to (`ShuffleShard`); a `size` of 0 selects all of them.
    #[must_use]
    pub fn shuffle_shard(&self, identifier: &str, size: usize) -> Self {
        self.shuffle_shard_with_lookback(identifier, size, Duration::ZERO, WallTime::from_unix_secs(0))
    }

    /// The partitions that a tenant's queries read (`ShuffleShardWithLookback`), including those that
    /// received its logs in the `lookback` before `now`.
    #[must_use]
    pub fn shuffle_shard_with_lookback(
        &self,
        identifier: &str,
        size: usize,
        lookback: Duration,
        now: WallTime,
    ) -> Self {
        let lookback_start =
            WallTime::from_unix_nanos(now.unix_nanos() - lookback.as_nanos() as i128).unix_secs();
        let changed_in_lookback =
            |partition: &Partition| !lookback.is_zero() && partition.state_timestamp >= lookback_start;
        let partition_count = self.partitions.len();
        let mut target_size = if size == 0 { partition_count } else { size.min(partition_count) };
        let mut rand = GoRand::new(shuffle_shard_seed(identifier, ""));
        let mut visited = vec![false; partition_count];
        let mut shard = Vec::new();
        while shard.len() < target_size {
            let is_found = self.indices_from(rand.uint32()).any(|index| {
                let partition = &self.partitions[index];
                if std::mem::replace(&mut visited[index], true) || partition.state == PartitionState::Pending
                {
                    return false;
                }
                // If the state changed within the lookback, another partition may have served this range, so
                // the walk continues.
                let changed_in_lookback = changed_in_lookback(partition);
                target_size += usize::from(changed_in_lookback);
                if partition.is_active() || changed_in_lookback {
                    shard.push(partition.clone());
                }
                partition.is_active() && !changed_in_lookback
            });
            if !is_found {
                break;
            }
        }
        Self::new(shard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Partitions 0, 1, … with these states (`A`, `I`, `P`) and state timestamps.
    fn ring_with_states(states: &str, state_timestamps: &[i64]) -> PartitionRing {
        let state = |letter| match letter {
            'A' => PartitionState::Active,
            'I' => PartitionState::Inactive,
            _ => PartitionState::Pending,
        };
        let partition = |(id, letter): (i32, char)| Partition {
            id,
            state: state(letter),
            state_timestamp: state_timestamps.get(id as usize).copied().unwrap_or(100),
            ..Partition::default()
        };
        let mut partitions: Vec<_> = (0..).zip(states.chars()).map(partition).collect();
        add_missing_tokens(&mut partitions);
        PartitionRing::new(partitions)
    }

    fn ids(ring: &PartitionRing) -> Vec<i32> {
        ring.partitions().iter().map(|partition| partition.id).collect()
    }

    // The expected values in these tests were computed by a separate implementation of dskit's rules. The Go
    // code itself was only run for tokens and random numbers, whose results are in tests/fixtures/vectors.

    #[test]
    fn tokens_are_derived_from_the_partition_id() {
        let ring = ring_with_states("AAAAAA", &[]);
        let samples = ring
            .partitions()
            .iter()
            .map(|partition| (partition.tokens.len(), partition.tokens[1], partition.tokens[511]));
        assert_eq!(
            samples.into_iter().collect::<Vec<_>>(),
            [
                (512, 8_388_608, 4_286_578_688),
                (512, 12_582_912, 4_290_772_992),
                (512, 2_150_279_856, 4_289_374_888),
                (512, 715_128_832, 2_854_223_872),
                (512, 5_872_024, 4_292_450_712),
                (512, 7_270_128, 4_293_848_816),
            ]
        );
        assert_eq!(
            ring.owned_key_counts(),
            [715_967_704, 715_688_072, 716_107_496, 714_989_024, 716_387_120, 715_827_880]
        );
    }

    #[test]
    fn a_key_goes_to_the_first_active_partition_after_it() {
        let all_active = ring_with_states("AAAAAA", &[]);
        let mixed = ring_with_states("AAIAPA", &[]);
        for (key, expected_all_active, expected_mixed) in
            [(0, 4, 5), (8_388_607, 0, 0), (2_146_085_551, 2, 0), (2_146_085_552, 0, 0), (u32::MAX, 0, 0)]
        {
            let actual = [&all_active, &mixed].map(|ring| ring.active_partition_for_key(key).unwrap().id);
            assert_eq!(actual, [expected_all_active, expected_mixed], "{key}");
        }
        for states in ["", "P", "IIPI"] {
            let error = ring_with_states(states, &[]).active_partition_for_key(7).unwrap_err();
            assert_eq!(error.to_string(), "no active partition found", "{states}");
        }
    }

    #[test]
    fn a_tenants_shard_is_derived_from_its_name() {
        let state_timestamps = [100, 100, 900, 100, 900, 950];
        let (all_active, mixed) =
            (ring_with_states("AAAAAA", &state_timestamps), ring_with_states("AAIAPA", &state_timestamps));
        let now = WallTime::from_unix_secs(1_000);
        let lookback = Duration::from_secs(200);
        for (tenant, size, expected_all_active, expected_mixed, expected_with_lookback) in [
            ("tenant-1", 1, &[4][..], &[5][..], &[0, 5][..]),
            ("tenant-1", 2, &[1, 4], &[1, 5], &[0, 1, 5]),
            ("tenant-1", 3, &[1, 4, 5], &[1, 3, 5], &[0, 1, 3, 5]),
            ("fake", 1, &[4], &[0], &[0, 2]),
            ("fake", 2, &[4, 5], &[0, 5], &[0, 2, 3, 5]),
            ("fake", 3, &[2, 4, 5], &[0, 1, 5], &[0, 1, 2, 3, 5]),
            ("fake", 0, &[0, 1, 2, 3, 4, 5], &[0, 1, 3, 5], &[0, 1, 2, 3, 5]),
        ] {
            assert_eq!(ids(&all_active.shuffle_shard(tenant, size)), expected_all_active, "{tenant}, {size}");
            assert_eq!(ids(&mixed.shuffle_shard(tenant, size)), expected_mixed, "{tenant}, {size}");
            let with_lookback = mixed.shuffle_shard_with_lookback(tenant, size, lookback, now);
            assert_eq!(ids(&with_lookback), expected_with_lookback, "{tenant}, {size}, with those of before");
        }
    }

    #[test]
    fn unknown_partitions_are_dropped_and_huge_ids_get_no_tokens() {
        let partition = |id, state| Partition { id, state, ..Partition::default() };
        let mut partitions = [
            partition(7, PartitionState::Unknown),
            partition(i32::MAX, PartitionState::Active),
            partition(-1, PartitionState::Active),
            partition(0, PartitionState::Active),
        ];
        add_missing_tokens(&mut partitions);
        let ring = PartitionRing::new(partitions);
        assert_eq!(ids(&ring), [-1, 0, i32::MAX]);
        assert_eq!(ring.active_partition_for_key(5).unwrap().id, 0);
    }
}
