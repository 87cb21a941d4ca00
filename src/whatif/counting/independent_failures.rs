//! What fails while ingesters are down independently of each other: the mean over all rings with random tokens.

use super::multi_stream_pushes::any_of;
use crate::dskit::ring::{push_quorum, query_quorum, query_spare_zones};
use crate::loki::odds::streams_refused_of;

/// Combinations that are rarer than this change no number that is shown.
const RARE: f64 = 1e-11;

/// A cluster whose ingesters are down now and then.
#[derive(Debug)]
pub(crate) struct Unsteady<'a> {
    pub(crate) ingesters: usize,
    /// The number of ingesters in each zone; empty without zone awareness.
    pub(crate) zones: &'a [usize],
    pub(crate) replication_factor: usize,
    /// The chance that an ingester is down, below 1.
    pub(crate) down: f64,
}

impl Unsteady<'_> {
    /// The number of copies that a stream has.
    pub(crate) fn held(&self) -> usize {
        let places = if self.zones.is_empty() { self.ingesters } else { self.zones.len() };
        places.min(self.replication_factor)
    }

    /// How many copies of a stream may be down before its pushes fail; nothing if even all of them are too few.
    pub(crate) fn pushes_may_lose(&self) -> Option<usize> {
        self.held().checked_sub(push_quorum(self.replication_factor))
    }

    /// How many ingesters may be down before queries fail; with zone awareness, in how many zones.
    pub(crate) fn queries_may_lose(&self) -> Option<usize> {
        match self.zones.len() {
            0 => self.ingesters.checked_sub(query_quorum(self.ingesters, self.replication_factor)),
            zones => Some(query_spare_zones(zones, self.replication_factor)),
        }
    }

    /// The chance that a query of recent logs fails.
    pub(crate) fn query_fails(&self) -> f64 {
        let parts = match self.zones {
            [] => vec![self.down; self.ingesters],
            zones => zones.iter().map(|size| any_of(*size, self.down)).collect(),
        };
        self.queries_may_lose().map_or(1.0, |may| more_than(&parts, may))
    }

    /// The chance that a push with so many streams fails.
    pub(crate) fn push_fails(&self, streams: usize) -> f64 {
        let Some(may) = self.pushes_may_lose() else { return 1.0 };
        if streams == 1 {
            return more_than(&vec![self.down; self.held()], may);
        }
        if self.zones.is_empty() {
            let refused =
                |lost| streams_refused_of(self.ingesters, lost, self.held(), self.replication_factor);
            let chances = counts(self.ingesters, self.down).into_iter().enumerate();
            return chances.map(|(lost, chance)| chance * any_of(streams, refused(lost))).sum();
        }
        let sets = sets(self.zones, self.held());
        let each = Vec::from_iter(self.zones.iter().map(|size| counts(*size, self.down)));
        let mut fails = 0.0;
        combine(&each, 1.0, &mut Vec::new(), &mut |chance, lost| {
            let share = |zone: usize| lost[zone] as f64 / self.zones[zone] as f64;
            let refused = sets.iter().map(|(set, likely)| {
                let shares = (0..lost.len()).filter(|zone| set >> zone & 1 == 1).map(share);
                likely * more_than(&Vec::from_iter(shares), may)
            });
            fails += chance * any_of(streams, refused.sum());
        });
        fails
    }
}

/// The chance that more than `may` of some parts are down, given the chance of each.
fn more_than(parts: &[f64], may: usize) -> f64 {
    // The chances that none is down, that one is, and so on. The last one stands for all that are too many.
    let mut chances = vec![0.0; may + 2];
    chances[0] = 1.0;
    for down in parts {
        chances[may + 1] += chances[may] * down;
        for count in (1..=may).rev() {
            chances[count] = chances[count] * (1.0 - down) + chances[count - 1] * down;
        }
        chances[0] *= 1.0 - down;
    }
    chances[may + 1]
}

/// The chance that none of so many ingesters is down, that one is, and so on.
fn counts(all: usize, down: f64) -> Vec<f64> {
    let none = (0..all).fold(1.0, |chance, _| chance * (1.0 - down));
    let next =
        |chance: &f64, lost: usize| chance * (all - lost) as f64 / (lost + 1) as f64 * down / (1.0 - down);
    let mut counts = vec![none];
    for lost in 0..all {
        counts.push(next(&counts[lost], lost));
    }
    counts
}

/// The sets of zones in which a stream may have its copies, as bits, with their chances. From the stream's key on, a token belongs
/// to a zone as often as the zone has ingesters, and zones that have a copy are skipped.
fn sets(zones: &[usize], copies: usize) -> Vec<(usize, f64)> {
    let mut chances = vec![0.0; 1 << zones.len()];
    chances[0] = 1.0;
    for set in 0..chances.len() {
        if set.count_ones() as usize >= copies {
            continue;
        }
        let open = || (0..zones.len()).filter(|zone| set >> zone & 1 == 0);
        let left = open().map(|zone| zones[zone]).sum::<usize>() as f64;
        for zone in open() {
            chances[set | 1 << zone] += chances[set] * zones[zone] as f64 / left;
        }
    }
    let full = |(set, _): &(usize, f64)| set.count_ones() as usize == copies;
    chances.into_iter().enumerate().filter(full).collect()
}

/// Calls `see` with the number of lost ingesters in each zone and the chance of that, for all combinations that aren't too rare.
/// Zones of the same size have to follow each other.
fn combine(zones: &[Vec<f64>], chance: f64, lost: &mut Vec<usize>, see: &mut dyn FnMut(f64, &[usize])) {
    let Some(zone) = zones.get(lost.len()) else { return see(chance, lost) };
    // Which of them loses how many makes no difference. So only rising numbers are tried, each time for all orders.
    let same = (0..lost.len()).rev().take_while(|other| zones[*other].len() == zone.len());
    let same = Vec::from_iter(same.map(|other| lost[other]));
    for (count, likely) in zone.iter().enumerate().skip(same.first().copied().unwrap_or(0)) {
        let alike = 1 + same.iter().filter(|other| **other == count).count();
        let chance = chance * likely * (same.len() + 1) as f64 / alike as f64;
        if chance > RARE {
            lost.push(count);
            combine(zones, chance, lost, see);
            lost.pop();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::whatif::counting::zone_sizes::dealt;

    /// All orders in which a stream's key may meet the ingesters.
    fn orders(left: &[usize]) -> Vec<Vec<usize>> {
        if left.is_empty() {
            return vec![Vec::new()];
        }
        let first = |one: usize| {
            let others = Vec::from_iter(left.iter().copied().filter(|other| *other != one));
            orders(&others).into_iter().map(move |rest| [vec![one], rest].concat())
        };
        left.iter().copied().flat_map(first).collect()
    }

    #[test]
    fn chances_are_what_counting_every_loss_and_every_stream_gives() {
        const DOWN: f64 = 0.2;

        for (ingesters, zones, copies) in [
            (5, &[][..], 3),
            (4, &[], 5),
            (5, &[], 2),
            (6, &[2, 2, 2], 3),
            (6, &[3, 2, 1], 3),
            (6, &[4, 2], 3),
            (6, &[2, 2, 1, 1], 3),
            (6, &[3, 1, 1, 1], 2),
        ] {
            let cluster = Unsteady { ingesters, zones, replication_factor: copies, down: DOWN };
            let zone_of = dealt(zones);
            let orders = orders(&Vec::from_iter(0..ingesters));
            let needed = copies / 2 + 1;
            let [mut queries, mut one, mut many] = [0.0; 3];
            for lost in 0_usize..1 << ingesters {
                let is_lost = |one: usize| lost >> one & 1 == 1;
                let chance: f64 =
                    (0..ingesters).map(|one| if is_lost(one) { DOWN } else { 1.0 - DOWN }).product();
                let refused = orders.iter().filter(|order| {
                    let mut taken = Vec::new();
                    for next in order.iter().copied() {
                        let is_open = taken
                            .iter()
                            .all(|one: &usize| zones.is_empty() || zone_of[*one] != zone_of[next]);
                        if is_open && taken.len() < copies {
                            taken.push(next);
                        }
                    }
                    taken.iter().filter(|one| !is_lost(**one)).count() < needed
                });
                let refused = refused.count() as f64 / orders.len() as f64;
                one += chance * refused;
                many += chance * (1.0 - (0..20).fold(1.0, |fine, _| fine * (1.0 - refused)));
                let hit = |zone: &usize| (0..ingesters).any(|one| zone_of[one] == *zone && is_lost(one));
                let fails = match zones.len() {
                    0 => ingesters - (lost.count_ones() as usize) < ingesters.max(copies) - copies / 2,
                    count => (0..count).filter(hit).count() > count.min(copies) / 2,
                };
                queries += if fails { chance } else { 0.0 };
            }
            let said = [cluster.query_fails(), cluster.push_fails(1), cluster.push_fails(20)];
            for (said, counted) in said.into_iter().zip([queries, one, many]) {
                assert!((said - counted).abs() < 1e-8, "{cluster:?}: {said}, counted {counted}");
            }
        }
    }
}
