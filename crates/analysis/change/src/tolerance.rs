//! Computes how many losses a ring tolerates and how its load is spread, by applying dskit's rules across the
//! ring's tokens.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig, Tokens,
};
use ringside_engine::loki::load::{LoadChange, key_shares, sample_keys};
use ringside_engine::loki::tally::{KEY_SPACE_SIZE, estimate_write_stats};

/// The maximum number of ring lookups per calculation. In a ring with more tokens, each lookup represents all
/// keys up to the next sampled key.
const MAX_LOOKUPS: usize = 16_000;
/// On how many random rings the load is measured, and how many ingesters they have together at most.
pub const TYPICAL_RING_COUNT: u32 = 20;
const MAX_MEASURED_INGESTERS: usize = 2_500;
/// The timestamp of all healthy heartbeats.
const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

/// The description of one ingester, as input for `Rings::new`.
#[derive(Debug, Clone, PartialEq)]
pub struct RingMember {
    pub name: String,
    pub zone: String,
    /// If empty, tokens are generated at random.
    pub tokens: Tokens,
    /// The seed for the random tokens.
    token_seed: u64,
    /// Whether the ingester is ACTIVE and has a recent heartbeat.
    pub is_healthy: bool,
}

impl RingMember {
    pub fn new(name: String, zone: String) -> Self {
        Self { name, zone, tokens: Tokens::default(), token_seed: 1, is_healthy: true }
    }

    /// An ingester from a real ring, with its own tokens.
    pub fn with_tokens(name: String, zone: String, tokens: Tokens, is_healthy: bool) -> Self {
        Self { name, zone, tokens, token_seed: 1, is_healthy }
    }

    /// Gives the ingester new tokens, as a restart without a tokens file does.
    pub fn regenerate_tokens(&mut self) {
        (self.tokens, self.token_seed) = (Tokens::default(), self.token_seed + 1);
    }
}

#[derive(Debug)]
pub struct Rings {
    /// The ingesters' ring as distributors see it.
    ring: Ring,
    /// The same as queriers see it, if that differs.
    querier_ring: Option<Ring>,
    members: Vec<RingMember>,
    token_count: usize,
}

/// One set of random tokens. An ingester has the same ones in every ring that is built from it.
struct TokenDraw<'a> {
    index: u64,
    /// By name, seed and count.
    drawn: BTreeMap<(&'a str, u64, usize), Tokens>,
}

impl<'a> TokenDraw<'a> {
    const fn new(index: u64) -> Self {
        Self { index, drawn: BTreeMap::new() }
    }

    fn tokens_of(&mut self, member: &'a RingMember, count: usize) -> Tokens {
        if !member.tokens.is_empty() {
            return member.tokens.clone();
        }
        let generate = || {
            let mut prng = Prng::stream(member.token_seed, &member.name, self.index);
            (0..count).map(|_| prng.next_u64() as u32).collect()
        };
        self.drawn.entry((&member.name, member.token_seed, count)).or_insert_with(generate).clone()
    }
}

/// What fails while some ingesters are down.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LossImpact {
    /// The share of streams that can't be written.
    pub unwritable_share: f64,
    /// Whether queries for recent logs fail.
    pub queries_fail: bool,
}

impl Rings {
    pub fn new(members: &[RingMember], config: RingConfig, token_count: usize) -> Self {
        let mut rings = Self {
            ring: Ring::new(&Desc::default(), config),
            querier_ring: None,
            members: members.to_vec(),
            token_count,
        };
        rings.ring = rings.draw_ring(&mut TokenDraw::new(0));
        rings
    }

    /// The ring with the random tokens of this `draw`.
    fn draw_ring<'a>(&'a self, draw: &mut TokenDraw<'a>) -> Ring {
        let to_ring_entry = |member: &'a RingMember| {
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: if member.is_healthy { NOW.unix_secs() } else { 0 },
                zone: member.zone.as_str().into(),
                tokens: draw.tokens_of(member, self.token_count),
                ..InstanceDesc::default()
            };
            (member.name.clone(), desc)
        };
        Ring::new(&self.members.iter().map(to_ring_entry).collect::<Desc>(), self.ring.config().clone())
    }

    /// Adds a separate view for queriers, whose zone awareness differs from that of distributors.
    pub fn with_querier_view(self, zone_awareness_enabled: bool) -> Self {
        let config = RingConfig { zone_awareness_enabled, ..self.ring.config().clone() };
        let read_ring = Ring::new(&self.ring.instances().iter().cloned().collect(), config);
        Self { querier_ring: Some(read_ring), ..self }
    }

    fn read_ring(&self) -> &Ring {
        self.querier_ring.as_ref().unwrap_or(&self.ring)
    }

    /// How many ingesters (or zones, with zone awareness) may be lost before a push fails. `None` if pushes
    /// already fail.
    pub fn push_tolerance(&self) -> Option<usize> {
        let (health, mut buffer) = (self.ring.health_at(NOW), LookupBuffer::default());
        let mut max_errors = |key: &u32| {
            self.ring.get(*key, Operation::WRITE_NO_EXTEND, health, &mut buffer).map(|set| set.max_errors)
        };
        let tolerances =
            boundary_keys(&self.ring).iter().map(&mut max_errors).collect::<Result<Vec<_>, _>>().ok()?;
        tolerances.into_iter().min()
    }

    /// How many ingesters (or zones) may be lost before queries of recent logs fail. `None` if they already
    /// fail.
    pub fn query_tolerance(&self) -> Option<usize> {
        self.query_spare(|_| false)
    }

    /// The impact on requests while the ingesters that match `is_lost(name, zone)` don't respond.
    pub fn impact_of_losing(&self, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        self.impact_with_lookups(MAX_LOOKUPS, is_lost)
    }

    /// Like `impact_of_losing`, but looks up every token, so that it misses no stream of a large ring.
    pub fn exact_impact_of_losing(&self, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        self.impact_with_lookups(usize::MAX, is_lost)
    }

    fn impact_with_lookups(&self, max_lookups: usize, is_lost: impl Fn(&str, &str) -> bool) -> LossImpact {
        let is_down = |index: u32| is_lost(self.ring.id(index), &self.ring.instance(index).zone);
        let failing_key_count =
            estimate_write_stats(&self.ring, NOW, max_lookups, |index| !is_down(index)).failing_keys;
        let queries_fail = self.query_spare(is_down).is_none();
        LossImpact { unwritable_share: failing_key_count as f64 / KEY_SPACE_SIZE as f64, queries_fail }
    }

    /// How many more ingesters (or zones) queries can do without. `None` if they fail.
    pub fn query_spare(&self, is_down: impl Fn(u32) -> bool) -> Option<usize> {
        let mut buffer = LookupBuffer::default();
        let health = self.ring.health_at(NOW);
        let set =
            self.read_ring().replication_set_for_operation(Operation::READ, health, &mut buffer).ok()?;
        let lost = set.instances.iter().copied().filter(|index| is_down(*index));
        if set.zone_awareness_enabled {
            let zones: BTreeSet<_> = lost.map(|index| &self.ring.instance(index).zone).collect_tree();
            set.max_unavailable_zones.checked_sub(zones.len())
        } else {
            set.max_errors.checked_sub(lost.count())
        }
    }

    pub const fn ring(&self) -> &Ring {
        &self.ring
    }

    /// Calls `visit` with the replicas of every range between two tokens, and with its share of all streams.
    pub fn for_each_range(&self, mut visit: impl FnMut(&[u32], f64)) {
        let mut buffer = LookupBuffer::default();
        for (key, share) in key_shares(self.ring.topology().tokens()) {
            visit(self.ring.push_replicas(key, &mut buffer), share);
        }
    }

    /// The ingesters of a stream that has the most replicas on those that match `is_lost`.
    pub fn weakest_replica_set(&self, is_lost: impl Fn(&str) -> bool) -> Vec<&str> {
        let mut buffer = LookupBuffer::default();
        let replica_sets = boundary_keys(&self.ring).into_iter().map(|key| {
            let replicas = self.ring.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
            replicas.into_iter().map(|index| &**self.ring.id(index)).collect::<Vec<_>>()
        });
        replica_sets.max_by_key(|names| names.iter().filter(|name| is_lost(name)).count()).unwrap_or_default()
    }

    /// The share of streams whose replicas are all on ingesters that match `is_selected`.
    pub fn share_stored_only_on(&self, is_selected: impl Fn(&str) -> bool) -> f64 {
        let (sample_keys, mut buffer) = (boundary_keys(&self.ring), LookupBuffer::default());
        let ranges_only_on_selected = key_shares(&sample_keys).filter(|(key, _)| {
            self.ring.push_replicas(*key, &mut buffer).iter().all(|index| is_selected(self.ring.id(*index)))
        });
        ranges_only_on_selected.fold(0.0, |sum, (_, share)| sum + share)
    }

    /// Which of `count` evenly spaced keys each ingester gets, by their index.
    pub fn sample_keys(&self, count: usize) -> BTreeMap<String, Vec<usize>> {
        let names = self.ring.instances().iter().map(|(id, _)| id.to_string());
        names.zip(sample_keys(&self.ring, count)).collect_tree()
    }

    /// The median over rings with random tokens, because a single one can be off by a tenth.
    pub fn typical_load_change(&self, before: &Self) -> LoadChange {
        let size = self.members.len().max(before.members.len()).max(1);
        let draws = (MAX_MEASURED_INGESTERS / size).clamp(1, TYPICAL_RING_COUNT as usize) as u64;
        let changes: Vec<_> = (0..draws).map(|draw| self.load_change(before, draw)).collect();
        let median = |measure: fn(&LoadChange) -> f64| {
            let mut values: Vec<_> = changes.iter().map(measure).collect();
            *values.select_nth_unstable_by(changes.len() / 2, f64::total_cmp).1
        };
        LoadChange {
            busiest: [median(|change| change.busiest[0]), median(|change| change.busiest[1])],
            moved_streams: median(|change| change.moved_streams),
            moved_copies: median(|change| change.moved_copies),
        }
    }

    /// The change on one pair of rings. An ingester that stays keeps its tokens.
    pub fn load_change(&self, before: &Self, draw: u64) -> LoadChange {
        let mut draw = TokenDraw::new(draw);
        let old = before.draw_ring(&mut draw);
        let new = self.draw_ring(&mut draw);
        LoadChange::between(&old, &new, [boundary_keys(&old), boundary_keys(&new)].concat())
    }
}

/// The keys at which the replica set changes, sampled down to at most `MAX_LOOKUPS`.
fn boundary_keys(ring: &Ring) -> Vec<u32> {
    let tokens = ring.topology().tokens();
    match tokens.len().div_ceil(MAX_LOOKUPS) {
        0 | 1 => tokens.to_vec(),
        step => tokens.iter().copied().step_by(step).collect(),
    }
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
        let change = six.typical_load_change(&three);
        assert!((change.moved_copies - 0.5).abs() < 0.05);
        assert_eq!(three.typical_load_change(&three).moved_streams, 0.0);
        assert!((change.busiest[0] - 1.0).abs() < 1e-9, "each of 3 gets everything");
        assert!((0.5..0.75).contains(&change.busiest[1]));
    }
}
