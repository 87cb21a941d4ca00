//! Shuffle sharding: a stable subset of the ring for each tenant.
//!
//! Models dskit ring/ring.go:946-1203 and ring/shard/shard.go, without their caches. Loki uses shuffle
//! sharding for index gateways, rulers and limits, never for the classic ingester ring.

use std::sync::Arc;
use std::time::Duration;

use md5::{Digest, Md5};

use super::{InstanceDesc, Ring, Topology};
use crate::base::go::rand::GoRand;
use crate::base::time::WallTime;

/// The subset of a ring for one tenant.
#[derive(Debug, Clone)]
pub enum Subring {
    /// The shard is the whole parent ring.
    Same,
    /// A smaller ring.
    Part(Ring),
}

/// The random seed for a tenant's shard in one zone: the first eight bytes of the MD5 sum of `identifier` and
/// `zone`, big-endian.
pub fn shuffle_shard_seed(identifier: &str, zone: &str) -> i64 {
    let mut md5 = Md5::new().chain_update(identifier);
    if !zone.is_empty() {
        md5 = md5.chain_update([0]).chain_update(zone);
    }
    let digest: [u8; 16] = md5.finalize().into();
    (u128::from_be_bytes(digest) >> 64) as i64
}

/// How many instances a shard takes from each zone, rounded up. A `size` of `usize::MAX` is returned
/// unchanged.
pub const fn shuffle_shard_expected_instances_per_zone(size: usize, zone_count: usize) -> usize {
    if size == usize::MAX { size } else { size.div_ceil(if zone_count == 0 { 1 } else { zone_count }) }
}

/// Size of a shard if every zone has enough instances.
pub const fn shuffle_shard_expected_instances(size: usize, zone_count: usize) -> usize {
    shuffle_shard_expected_instances_per_zone(size, zone_count).wrapping_mul(zone_count)
}

/// The start of the lookback period in Unix seconds, or `None` if there is no lookback.
#[derive(Clone, Copy)]
struct Lookback(Option<i64>);

impl Lookback {
    fn new(period: Duration, now: WallTime) -> Self {
        let period_start = now.unix_nanos() - period.as_nanos() as i128;
        Self((!period.is_zero()).then(|| WallTime::from_unix_nanos(period_start).unix_secs()))
    }

    /// Whether `instance` may be in a shard. A read-only instance is only allowed if it could have been
    /// writable during the lookback period.
    fn includes(self, instance: &InstanceDesc) -> bool {
        let read_only_since = instance.read_only_updated_timestamp;
        match self.0 {
            _ if !instance.read_only => true,
            None => false,
            Some(period_start) => read_only_since <= 0 || read_only_since >= period_start,
        }
    }

    /// Whether another instance may have served the range of `instance` within the period, in which case the
    /// walk continues.
    fn extends_shard(self, instance: &InstanceDesc) -> bool {
        self.0.is_some_and(|period_start| {
            instance.registered_timestamp >= period_start
                || instance.read_only
                || instance.read_only_updated_timestamp >= period_start
        })
    }
}

impl Ring {
    /// The `size` instances for `identifier` (`ShuffleShard`); a `size` of 0 selects all of them. Ignores
    /// read-only instances; states and heartbeats do not matter.
    pub fn shuffle_shard(&self, identifier: &str, size: usize) -> Subring {
        self.shuffle_shard_with_lookback(identifier, size, Duration::ZERO, WallTime::from_unix_secs(0))
    }

    /// Like [`Self::shuffle_shard`], including instances that served `identifier` in the `lookback` before `now`
    /// (`ShuffleShardWithLookback`). For reads only.
    pub fn shuffle_shard_with_lookback(
        &self,
        identifier: &str,
        size: usize,
        lookback: Duration,
        now: WallTime,
    ) -> Subring {
        let lookback = Lookback::new(lookback, now);
        if size == 0 {
            return self.without_read_only(lookback);
        }
        // If every instance registered within the period, all of them are in the shard.
        let registration_times = self.instances.iter().map(|(_, instance)| instance.registered_timestamp);
        let oldest_registered =
            if self.instances.iter().any(|(_, instance)| instance.registered_timestamp == 0) {
                0
            } else {
                registration_times.min().unwrap_or(0)
            };
        if lookback.0.is_some_and(|period_start| oldest_registered > 0 && oldest_registered >= period_start) {
            return Subring::Same;
        }

        let mut is_in_shard = vec![false; self.instances.len()];
        if !self.config.zone_awareness_enabled {
            let token_count = self.topology.tokens().len();
            let find_start = |key| self.topology.search(key);
            self.pick_instances(
                &mut is_in_shard,
                shuffle_shard_seed(identifier, ""),
                size,
                lookback,
                token_count,
                find_start,
                |i| i,
            );
            return self.subring(&is_in_shard);
        }
        let zones = self.topology.zones();
        let instances_per_zone = shuffle_shard_expected_instances_per_zone(size, zones.len());
        for (zone, zone_name) in zones.iter().enumerate() {
            if instances_per_zone >= self.topology.instances_per_zone()[zone] as usize {
                for (index, (_, instance)) in self.instances.iter().enumerate() {
                    is_in_shard[index] |=
                        self.topology.zone_of(index as u32) == zone && lookback.includes(instance);
                }
                continue;
            }
            let token_count = self.topology.positions_in_zone(zone).len();
            let find_start = |key| self.topology.search_in_zone(zone, key);
            let ring_position = |i| self.topology.zone_position(zone, i);
            self.pick_instances(
                &mut is_in_shard,
                shuffle_shard_seed(identifier, zone_name),
                instances_per_zone,
                lookback,
                token_count,
                find_start,
                ring_position,
            );
        }
        self.subring(&is_in_shard)
    }

    /// Marks up to `count` instances in `is_in_shard`. Each is found by walking clockwise from a random start
    /// through the `token_count` tokens of a zone or of the whole ring. `ring_position` maps an index among
    /// those tokens to a position in the ring.
    #[expect(clippy::too_many_arguments, reason = "one loop for zones and for the whole ring")]
    fn pick_instances(
        &self,
        is_in_shard: &mut [bool],
        seed: i64,
        count: usize,
        lookback: Lookback,
        token_count: usize,
        find_start: impl Fn(u32) -> usize,
        ring_position: impl Fn(usize) -> usize,
    ) {
        let mut rand = GoRand::new(seed);
        for _ in 0..count {
            let start = find_start(rand.uint32());
            let found = (start..token_count).chain(0..start.min(token_count)).any(|i| {
                let index = self.topology.owners()[ring_position(i)];
                let instance = self.instance(index);
                if is_in_shard[index as usize] || !lookback.includes(instance) {
                    return false;
                }
                is_in_shard[index as usize] = true;
                !lookback.extends_shard(instance)
            });
            if !found {
                break;
            }
        }
    }

    fn without_read_only(&self, lookback: Lookback) -> Subring {
        let read_only = self.instances.iter().filter(|(_, instance)| instance.read_only);
        let oldest_read_only_change =
            read_only.map(|(_, instance)| instance.read_only_updated_timestamp).min();
        match (oldest_read_only_change, lookback.0) {
            // dskit only counts read-only instances once a ring has had instances.
            (None, _) if !self.instances.is_empty() => return Subring::Same,
            (Some(oldest), Some(period_start)) if oldest >= period_start => return Subring::Same,
            _ => {}
        }
        let included = self.instances.iter().map(|(_, instance)| lookback.includes(instance));
        self.subring(&included.collect::<Vec<bool>>())
    }

    fn subring(&self, is_included: &[bool]) -> Subring {
        let mut instances = Vec::new();
        let mut new_indices = Vec::with_capacity(is_included.len());
        for (instance, &is_included) in self.instances.iter().zip(is_included) {
            new_indices.push(is_included.then_some(instances.len() as u32));
            if is_included {
                instances.push(instance.clone());
            }
        }
        let topology = Topology::restricted(&self.topology, &instances, |owner| new_indices[owner as usize]);
        Subring::Part(Ring { config: self.config.clone(), instances, topology: Arc::new(topology) })
    }
}

impl Subring {
    /// The ring for lookups. `parent` is the ring that the shard was taken from.
    pub fn ring<'a>(&'a self, parent: &'a Ring) -> &'a Ring {
        match self {
            Self::Same => parent,
            Self::Part(ring) => ring,
        }
    }
}
