//! Computes how many losses a ring tolerates and how its load is spread, by applying dskit's rules across the
//! ring's tokens.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::prng::Prng;
use crate::base::time::WallTime;
use crate::dskit::ring::{
    Desc, HeartbeatHealth, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig, Tokens,
    token_distance,
};
use crate::loki::tally::{KEY_SPACE_SIZE, estimate_write_stats};

/// The maximum number of ring lookups per calculation. In a ring with more tokens, each lookup represents all
/// keys up to the next sampled key.
const MAX_LOOKUPS: usize = 8_000;
/// The timestamp of all healthy heartbeats.
const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

/// The description of one ingester, as input for `Rings::new`.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RingMember {
    pub(super) name: String,
    pub(super) zone: String,
    /// If empty, tokens are generated at random.
    pub(super) tokens: Tokens,
    /// The seed for the random tokens.
    token_seed: u64,
    /// Whether the ingester is ACTIVE and has a recent heartbeat.
    pub(super) is_healthy: bool,
}

impl RingMember {
    pub(super) fn new(name: String, zone: String) -> Self {
        Self { name, zone, tokens: Tokens::default(), token_seed: 1, is_healthy: true }
    }

    /// An ingester from a real ring, with its own tokens.
    pub(crate) fn with_tokens(name: String, zone: String, tokens: Tokens, is_healthy: bool) -> Self {
        Self { name, zone, tokens, token_seed: 1, is_healthy }
    }

    /// Gives the ingester new tokens, as a restart without a tokens file does.
    pub(super) fn regenerate_tokens(&mut self) {
        (self.tokens, self.token_seed) = (Tokens::default(), self.token_seed + 1);
    }
}

/// The ingesters' ring as distributors see it and, if that differs, as queriers see it.
#[derive(Debug)]
pub(crate) struct Rings(Ring, Option<Ring>);

/// What fails while some ingesters are down.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct LossImpact {
    /// The share of streams that can't be written.
    pub(crate) unwritable_share: f64,
    /// Whether queries for recent logs fail.
    pub(crate) queries_fail: bool,
}

impl Rings {
    pub(crate) fn new(members: &[RingMember], config: RingConfig, token_count: usize) -> Self {
        let to_ring_entry = |member: &RingMember| {
            let random_tokens = || {
                let mut prng = Prng::stream(member.token_seed, &member.name, 0);
                (0..token_count).map(|_| prng.next_u64() as u32).collect()
            };
            let tokens = if member.tokens.is_empty() { random_tokens() } else { member.tokens.clone() };
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: if member.is_healthy { NOW.unix_secs() } else { 0 },
                zone: member.zone.as_str().into(),
                tokens,
                ..InstanceDesc::default()
            };
            (member.name.clone(), desc)
        };
        Self(Ring::new(&members.iter().map(to_ring_entry).collect::<Desc>(), config), None)
    }

    /// Adds a separate view for queriers, whose zone awareness differs from that of distributors.
    pub(super) fn with_querier_view(self, zone_awareness_enabled: bool) -> Self {
        let config = RingConfig { zone_awareness_enabled, ..self.0.config().clone() };
        let read_ring = Ring::new(&self.0.instances().iter().cloned().collect(), config);
        Self(self.0, Some(read_ring))
    }

    fn read_ring(&self) -> &Ring {
        self.1.as_ref().unwrap_or(&self.0)
    }

    fn heartbeat_health(&self) -> HeartbeatHealth {
        self.0.health_at(NOW)
    }

    /// The keys at which the replica set changes, sampled down to at most `MAX_LOOKUPS`.
    fn boundary_keys(&self) -> Vec<u32> {
        let tokens = self.0.topology().tokens();
        tokens.iter().copied().step_by(tokens.len().div_ceil(MAX_LOOKUPS).max(1)).collect()
    }

    /// How many ingesters (or zones, with zone awareness) may be lost before a push fails. `None` if pushes
    /// already fail.
    pub(super) fn push_tolerance(&self) -> Option<usize> {
        let (health, mut buffer) = (self.heartbeat_health(), LookupBuffer::default());
        let mut max_errors = |key: &u32| {
            self.0.get(*key, Operation::WRITE_NO_EXTEND, health, &mut buffer).map(|set| set.max_errors)
        };
        let tolerances =
            self.boundary_keys().iter().map(&mut max_errors).collect::<Result<Vec<_>, _>>().ok()?;
        tolerances.into_iter().min()
    }

    /// How many ingesters (or zones) may be lost before queries of recent logs fail. `None` if they already
    /// fail.
    pub(super) fn query_tolerance(&self) -> Option<usize> {
        let mut buffer = LookupBuffer::default();
        let set = self
            .read_ring()
            .replication_set_for_operation(Operation::READ, self.heartbeat_health(), &mut buffer)
            .ok()?;
        Some(if set.zone_awareness_enabled { set.max_unavailable_zones } else { set.max_errors })
    }

    /// The impact on requests while the ingesters that match `is_lost(name, zone)` don't respond.
    pub(crate) fn impact_of_losing(&self, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        self.impact_with_lookups(MAX_LOOKUPS, is_lost)
    }

    /// Like `impact_of_losing`, but looks up every token, so that it misses no stream of a large ring.
    pub(crate) fn exact_impact_of_losing(&self, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        self.impact_with_lookups(usize::MAX, is_lost)
    }

    fn impact_with_lookups(&self, max_lookups: usize, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        let is_down = |index: u32| is_lost(self.0.id(index), &self.0.instance(index).zone);
        let failing_key_count =
            estimate_write_stats(&self.0, NOW, max_lookups, |index| !is_down(index)).failing_keys;
        let mut buffer = LookupBuffer::default();
        let set = self.read_ring().replication_set_for_operation(
            Operation::READ,
            self.heartbeat_health(),
            &mut buffer,
        );
        let queries_fail = set.map_or(true, |set| {
            let lost = set.instances.iter().copied().filter(|index| is_down(*index));
            if set.zone_awareness_enabled {
                lost.map(|index| &self.0.instance(index).zone).collect::<BTreeSet<_>>().len()
                    > set.max_unavailable_zones
            } else {
                lost.count() > set.max_errors
            }
        });
        LossImpact { unwritable_share: failing_key_count as f64 / KEY_SPACE_SIZE as f64, queries_fail }
    }

    /// The ingesters of a stream that has the most replicas on those that match `is_lost`.
    pub(crate) fn weakest_replica_set(&self, is_lost: impl Fn(&str) -> bool) -> Vec<&str> {
        let mut buffer = LookupBuffer::default();
        let replica_sets = self.boundary_keys().into_iter().map(|key| {
            let replicas = self.0.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
            replicas.into_iter().map(|index| &**self.0.id(index)).collect::<Vec<_>>()
        });
        replica_sets.max_by_key(|names| names.iter().filter(|name| is_lost(name)).count()).unwrap_or_default()
    }

    /// The share of streams whose replicas are all on ingesters that match `is_selected`.
    pub(crate) fn share_stored_only_on(&self, is_selected: impl Fn(&str) -> bool) -> f64 {
        let (sample_keys, mut buffer) = (self.boundary_keys(), LookupBuffer::default());
        let ranges_only_on_selected = key_shares(&sample_keys).filter(|(key, _)| {
            let replicas = self.0.trace(*key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
            replicas.into_iter().all(|index| is_selected(self.0.id(index)))
        });
        ranges_only_on_selected.fold(0.0, |sum, (_, share)| sum + share)
    }

    /// The share of all pushed logs that the busiest ingester gets.
    pub(super) fn busiest_ingester_share(&self) -> f64 {
        let mut load_shares = vec![0.0; self.0.instances().len()];
        let (sample_keys, mut buffer) = (self.boundary_keys(), LookupBuffer::default());
        for (key, share) in key_shares(&sample_keys) {
            for index in self.0.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken {
                load_shares[index as usize] += share;
            }
        }
        load_shares.into_iter().fold(0.0, f64::max)
    }

    /// The share of new logs that goes to different ingesters than in the ring `before`.
    pub(super) fn moved_share(&self, before: &Self) -> f64 {
        let sample_keys: BTreeSet<_> =
            self.boundary_keys().into_iter().chain(before.boundary_keys()).collect();
        let (sample_keys, mut buffer) =
            (sample_keys.into_iter().collect::<Vec<_>>(), LookupBuffer::default());
        let mut moved = 0.0;
        for (key, share) in key_shares(&sample_keys) {
            let mut replica_ids = |ring: &Ring| {
                let replicas = ring.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
                replicas.into_iter().map(|index| Arc::clone(ring.id(index))).collect::<Vec<_>>()
            };
            let (old, new) = (replica_ids(&before.0), replica_ids(&self.0));
            let added_count = new.iter().filter(|id| !old.contains(id)).count();
            moved += share * added_count as f64 / new.len().max(1) as f64;
        }
        moved
    }
}

/// Pairs each key with the share of the key space between it and the next key.
fn key_shares(sample_keys: &[u32]) -> impl Iterator<Item = (u32, f64)> {
    let next_keys = sample_keys.iter().cycle().skip(1);
    let with_share = |(key, next): (&u32, &u32)| {
        let range_size = if sample_keys.len() == 1 { KEY_SPACE_SIZE } else { token_distance(*key, *next) };
        (*key, range_size as f64 / KEY_SPACE_SIZE as f64)
    };
    sample_keys.iter().zip(next_keys).map(with_share)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_rings(ingester_count: usize, zone_count: usize, replication_factor: usize) -> Rings {
        let zone = |index: usize| {
            if zone_count == 0 { String::new() } else { format!("zone-{}", index % zone_count) }
        };
        let members: Vec<_> =
            (0..ingester_count).map(|index| RingMember::new(format!("loki-{index}"), zone(index))).collect();
        let config = RingConfig {
            replication_factor,
            zone_awareness_enabled: zone_count > 0,
            ..RingConfig::default()
        };
        Rings::new(&members, config, 16)
    }

    /// Tries every way to lose `lost_count` of `unit_count` ingesters (or zones, if `units_are_zones`).
    /// Returns whether any of them fails pushes, and whether any fails queries.
    fn any_loss_fails(
        rings: &Rings,
        unit_count: usize,
        lost_count: usize,
        units_are_zones: bool,
    ) -> (bool, bool) {
        let loss_masks = (0_u32..1 << unit_count).filter(|mask| mask.count_ones() as usize == lost_count);
        loss_masks.fold((false, false), |(pushes_fail, queries_fail), mask| {
            let is_lost = |name: &str, zone: &str| {
                let unit = if units_are_zones { zone } else { name };
                let number = unit.rsplit('-').next().and_then(|number| number.parse::<u32>().ok());
                mask >> number.unwrap() & 1 == 1
            };
            let loss = rings.impact_of_losing(is_lost);
            (pushes_fail || loss.unwritable_share > 0.0, queries_fail || loss.queries_fail)
        })
    }

    #[test]
    fn tolerance_matches_exhaustive_search() {
        for (ingester_count, zone_count, replication_factor) in [
            (1, 0, 1),
            (1, 0, 3),
            (2, 0, 3),
            (3, 0, 3),
            (6, 0, 3),
            (6, 0, 1),
            (5, 0, 5),
            (4, 0, 2),
            (3, 3, 3),
            (6, 3, 3),
            (6, 3, 1),
            (6, 2, 3),
            (10, 5, 5),
        ] {
            let rings = build_rings(ingester_count, zone_count, replication_factor);
            let unit_count = if zone_count == 0 { ingester_count } else { zone_count };
            let max_tolerated = |select: fn((bool, bool)) -> bool| {
                let tolerated = (0..=unit_count).take_while(|lost_count| {
                    !select(any_loss_fails(&rings, unit_count, *lost_count, zone_count > 0))
                });
                tolerated.last()
            };
            let computed = (rings.push_tolerance(), rings.query_tolerance());
            assert_eq!(
                computed,
                (max_tolerated(|fails| fails.0), max_tolerated(|fails| fails.1)),
                "{ingester_count} {zone_count} {replication_factor}"
            );
        }
    }

    #[test]
    fn doubling_the_ingesters_moves_half_of_the_load() {
        let (three, six) = (build_rings(3, 0, 3), build_rings(6, 0, 3));
        assert!((six.moved_share(&three) - 0.5).abs() < 0.05);
        assert!(three.moved_share(&three) < 1e-9);
        assert!((three.busiest_ingester_share() - 1.0).abs() < 1e-9, "each of 3 gets everything");
        assert!((0.5..0.75).contains(&six.busiest_ingester_share()));
    }
}
