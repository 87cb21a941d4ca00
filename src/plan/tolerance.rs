//! What a ring can bear, and who gets how much, counted over all its tokens with dskit's rules.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::prng::Prng;
use crate::base::time::WallTime;
use crate::dskit::ring::{
    Desc, HeartbeatHealth, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig, Tokens,
    token_distance,
};
use crate::loki::tally::{ALL_KEYS, estimated_writes};

/// Lookups for one number. In a ring with more tokens, each one stands for all keys up to the next.
const LOOKUPS: usize = 8_000;
/// The time of all heartbeats.
const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

/// An ingester of a ring to count.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Member {
    pub(super) name: String,
    pub(super) zone: String,
    /// Drawn at random if there are none.
    pub(super) tokens: Tokens,
    /// Decides which ones.
    seed: u64,
    /// Whether it is ACTIVE, with a recent heartbeat.
    pub(super) is_healthy: bool,
}

impl Member {
    pub(super) fn new(name: String, zone: String) -> Self {
        Self { name, zone, tokens: Tokens::default(), seed: 1, is_healthy: true }
    }

    /// One that a ring page shows.
    pub(super) fn known(name: String, zone: String, tokens: Tokens, is_healthy: bool) -> Self {
        Self { name, zone, tokens, seed: 1, is_healthy }
    }

    /// Gives it new tokens, as a restart does without a file that keeps them.
    pub(super) fn draw_again(&mut self) {
        (self.tokens, self.seed) = (Tokens::default(), self.seed + 1);
    }
}

/// The ingesters' ring, and how queriers see it if that differs.
#[derive(Debug)]
pub(super) struct Exact(Ring, Option<Ring>);

/// What fails while some ingesters are away.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Loss {
    /// The share of streams that can't be written.
    pub(super) streams: f64,
    /// Whether queries for recent logs fail.
    pub(super) queries: bool,
}

impl Exact {
    pub(super) fn new(members: &[Member], config: RingConfig, tokens: usize) -> Self {
        let instance = |member: &Member| {
            let drawn = || {
                let mut prng = Prng::stream(member.seed, &member.name, 0);
                (0..tokens).map(|_| prng.next_u64() as u32).collect()
            };
            let tokens = if member.tokens.is_empty() { drawn() } else { member.tokens.clone() };
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: if member.is_healthy { NOW.unix_secs() } else { 0 },
                zone: member.zone.as_str().into(),
                tokens,
                ..InstanceDesc::default()
            };
            (member.name.clone(), desc)
        };
        Self(Ring::new(&members.iter().map(instance).collect::<Desc>(), config), None)
    }

    /// The same for queriers that know of zones, or don't, unlike distributors.
    pub(super) fn queried(self, zone_awareness_enabled: bool) -> Self {
        let config = RingConfig { zone_awareness_enabled, ..self.0.config().clone() };
        let queried = Ring::new(&self.0.instances().iter().cloned().collect(), config);
        Self(self.0, Some(queried))
    }

    fn queriers(&self) -> &Ring {
        self.1.as_ref().unwrap_or(&self.0)
    }

    fn health(&self) -> HeartbeatHealth {
        self.0.health_at(NOW)
    }

    /// Where replicas change: each key with the share of all keys from there on.
    fn parts(&self) -> Vec<u32> {
        let tokens = self.0.topology().tokens();
        tokens.iter().copied().step_by(tokens.len().div_ceil(LOOKUPS).max(1)).collect()
    }

    /// How many ingesters, or zones where they count, may go away before a push fails. Nothing if pushes fail already.
    pub(super) fn spare_of_pushes(&self) -> Option<usize> {
        let (health, mut buffer) = (self.health(), LookupBuffer::default());
        let mut errors = |key: &u32| {
            self.0.get(*key, Operation::WRITE_NO_EXTEND, health, &mut buffer).map(|set| set.max_errors)
        };
        let spare = self.parts().iter().map(&mut errors).collect::<Result<Vec<_>, _>>().ok()?;
        spare.into_iter().min()
    }

    /// The same for queries of recent logs.
    pub(super) fn spare_of_queries(&self) -> Option<usize> {
        let mut buffer = LookupBuffer::default();
        let set = self
            .queriers()
            .replication_set_for_operation(Operation::READ, self.health(), &mut buffer)
            .ok()?;
        Some(if set.zone_awareness_enabled { set.max_unavailable_zones } else { set.max_errors })
    }

    /// What fails while these don't answer.
    pub(super) fn without(&self, is_lost: impl Fn(&str, &str) -> bool) -> Loss {
        let lost = |one: u32| is_lost(self.0.id(one), &self.0.instance(one).zone);
        let failing = estimated_writes(&self.0, NOW, LOOKUPS, |one| !lost(one)).failing_keys;
        let mut buffer = LookupBuffer::default();
        let set = self.queriers().replication_set_for_operation(Operation::READ, self.health(), &mut buffer);
        let queries = set.map_or(true, |set| {
            let lost = set.instances.iter().copied().filter(|one| lost(*one));
            if set.zone_awareness_enabled {
                BTreeSet::from_iter(lost.map(|one| &self.0.instance(one).zone)).len()
                    > set.max_unavailable_zones
            } else {
                lost.count() > set.max_errors
            }
        });
        Loss { streams: failing as f64 / ALL_KEYS as f64, queries }
    }

    /// The share of streams whose copies are all on these ingesters.
    pub(super) fn only_on(&self, is_one: impl Fn(&str) -> bool) -> f64 {
        let (parts, mut buffer) = (self.parts(), LookupBuffer::default());
        let own = shares(&parts).filter(|(key, _)| {
            let holders = self.0.trace(*key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
            holders.into_iter().all(|one| is_one(self.0.id(one)))
        });
        own.fold(0.0, |sum, (_, share)| sum + share)
    }

    /// The part of all pushed logs that the busiest ingester gets.
    pub(super) fn busiest(&self) -> f64 {
        let mut load = vec![0.0; self.0.instances().len()];
        let (parts, mut buffer) = (self.parts(), LookupBuffer::default());
        for (key, share) in shares(&parts) {
            for one in self.0.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken {
                load[one as usize] += share;
            }
        }
        load.into_iter().fold(0.0, f64::max)
    }

    /// The part of new logs that goes to other ingesters than in the ring before.
    pub(super) fn moved_from(&self, before: &Self) -> f64 {
        let parts = BTreeSet::from_iter(self.parts().into_iter().chain(before.parts()));
        let (parts, mut buffer) = (Vec::from_iter(parts), LookupBuffer::default());
        let mut moved = 0.0;
        for (key, share) in shares(&parts) {
            let mut holders = |ring: &Ring| {
                let taken = ring.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
                Vec::from_iter(taken.into_iter().map(|one| Arc::clone(ring.id(one))))
            };
            let (old, new) = (holders(&before.0), holders(&self.0));
            let others = new.iter().filter(|one| !old.contains(one)).count();
            moved += share * others as f64 / new.len().max(1) as f64;
        }
        moved
    }
}

/// Keys at which something changes, each with its share of all keys.
fn shares(parts: &[u32]) -> impl Iterator<Item = (u32, f64)> {
    let next = parts.iter().cycle().skip(1);
    let share = |(key, next): (&u32, &u32)| {
        let keys = if parts.len() == 1 { ALL_KEYS } else { token_distance(*key, *next) };
        (*key, keys as f64 / ALL_KEYS as f64)
    };
    parts.iter().zip(next).map(share)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ring(ingesters: usize, zones: usize, replication_factor: usize) -> Exact {
        let zone = |one: usize| if zones == 0 { String::new() } else { format!("zone-{}", one % zones) };
        let members = Vec::from_iter((0..ingesters).map(|one| Member::new(format!("loki-{one}"), zone(one))));
        let config =
            RingConfig { replication_factor, zone_awareness_enabled: zones > 0, ..RingConfig::default() };
        Exact::new(&members, config, 16)
    }

    /// Whether some way to lose so many ingesters or zones makes requests fail: pushes, queries.
    fn fails(ring: &Exact, units: usize, lost: usize, is_zone: bool) -> (bool, bool) {
        let ways = (0_u32..1 << units).filter(|set| set.count_ones() as usize == lost);
        ways.fold((false, false), |(pushes, queries), set| {
            let is_lost = |name: &str, zone: &str| {
                let unit = if is_zone { zone } else { name };
                let number = unit.rsplit('-').next().and_then(|number| number.parse::<u32>().ok());
                set >> number.unwrap() & 1 == 1
            };
            let loss = ring.without(is_lost);
            (pushes || loss.streams > 0.0, queries || loss.queries)
        })
    }

    #[test]
    fn the_spare_is_what_trying_every_loss_finds() {
        for (ingesters, zones, factor) in [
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
            let ring = ring(ingesters, zones, factor);
            let units = if zones == 0 { ingesters } else { zones };
            let most = |which: fn((bool, bool)) -> bool| {
                let fine = (0..=units).take_while(|lost| !which(fails(&ring, units, *lost, zones > 0)));
                fine.last()
            };
            let found = (ring.spare_of_pushes(), ring.spare_of_queries());
            assert_eq!(found, (most(|fails| fails.0), most(|fails| fails.1)), "{ingesters} {zones} {factor}");
        }
    }

    #[test]
    fn new_ingesters_take_their_share_and_the_others_keep_theirs() {
        let (three, six) = (ring(3, 0, 3), ring(6, 0, 3));
        assert!((six.moved_from(&three) - 0.5).abs() < 0.05);
        assert!(three.moved_from(&three) < 1e-9);
        assert!((three.busiest() - 1.0).abs() < 1e-9, "each of 3 gets everything");
        assert!((0.5..0.75).contains(&six.busiest()));
    }
}
