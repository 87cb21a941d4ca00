//! The probability that requests fail when ingesters are down independently of each other, averaged over all
//! rings with random tokens.

use ringside_engine::dskit::ring::{push_quorum, query_quorum, query_spare_zones};
use ringside_engine::loki::odds::failed_fraction_with_replicas;

use super::multi_stream_pushes::probability_of_any;

/// Combinations of down ingesters that are less likely than this are skipped, because they don't change any
/// displayed number.
const MIN_PROBABILITY: f64 = 1e-11;

/// A cluster in which each ingester is down with a fixed probability.
#[derive(Debug)]
pub(crate) struct DowntimeModel<'a> {
    pub(crate) ingester_count: usize,
    /// The number of ingesters in each zone; empty without zone awareness.
    pub(crate) zone_sizes: &'a [usize],
    pub(crate) replication_factor: usize,
    /// The probability that a given ingester is down. Must be below 1.
    pub(crate) down_probability: f64,
}

impl DowntimeModel<'_> {
    pub(crate) fn replicas_per_stream(&self) -> usize {
        let failure_domains =
            if self.zone_sizes.is_empty() { self.ingester_count } else { self.zone_sizes.len() };
        failure_domains.min(self.replication_factor)
    }

    /// How many replicas of a stream may be down before its pushes fail. `None` if there are fewer replicas
    /// than the quorum needs.
    pub(crate) fn push_tolerance(&self) -> Option<usize> {
        self.replicas_per_stream().checked_sub(push_quorum(self.replication_factor))
    }

    /// How many ingesters may be down before queries fail. With zone awareness, this counts zones instead.
    pub(crate) fn query_tolerance(&self) -> Option<usize> {
        match self.zone_sizes.len() {
            0 => self.ingester_count.checked_sub(query_quorum(self.ingester_count, self.replication_factor)),
            zone_count => Some(query_spare_zones(zone_count, self.replication_factor)),
        }
    }

    /// The probability that a query of recent logs fails.
    pub(crate) fn query_failure_rate(&self) -> f64 {
        let down_probabilities = match self.zone_sizes {
            [] => vec![self.down_probability; self.ingester_count],
            zones => zones.iter().map(|size| probability_of_any(*size, self.down_probability)).collect(),
        };
        self.query_tolerance()
            .map_or(1.0, |tolerated| probability_of_more_than(&down_probabilities, tolerated))
    }

    /// The probability that a push with `stream_count` streams fails.
    pub(crate) fn push_failure_rate(&self, stream_count: usize) -> f64 {
        let Some(tolerated) = self.push_tolerance() else { return 1.0 };
        let Self { ingester_count, replication_factor, down_probability, .. } = *self;
        let replicas = self.replicas_per_stream();
        if stream_count == 1 {
            return probability_of_more_than(&vec![down_probability; replicas], tolerated);
        }
        if self.zone_sizes.is_empty() {
            let failure_rate_with = |(lost, probability): (usize, f64)| {
                let unwritable =
                    failed_fraction_with_replicas(ingester_count, lost, replicas, replication_factor);
                probability * probability_of_any(stream_count, unwritable)
            };
            let probabilities = down_count_distribution(ingester_count, down_probability);
            return probabilities.into_iter().enumerate().map(failure_rate_with).sum();
        }
        let zone_sets = replica_zone_sets(self.zone_sizes, replicas);
        let distributions: Vec<_> =
            self.zone_sizes.iter().map(|size| down_count_distribution(*size, down_probability)).collect();
        let mut failure_rate = 0.0;
        for_each_combination(&distributions, 1.0, &mut Vec::new(), &mut |probability, lost_per_zone| {
            let lost_share = |zone: usize| lost_per_zone[zone] as f64 / self.zone_sizes[zone] as f64;
            let unwritable_shares = zone_sets.iter().map(|(set, set_probability)| {
                let shares = (0..lost_per_zone.len()).filter(|zone| set >> zone & 1 == 1).map(lost_share);
                set_probability * probability_of_more_than(&shares.into_iter().collect::<Vec<_>>(), tolerated)
            });
            failure_rate += probability * probability_of_any(stream_count, unwritable_shares.sum());
        });
        failure_rate
    }
}

/// The probability that more than `tolerated` independent components are down, given each component's
/// probability of being down.
fn probability_of_more_than(down_probabilities: &[f64], tolerated: usize) -> f64 {
    // Entry `n` is the probability that exactly `n` components are down. The last entry covers all counts
    // above `tolerated`.
    let mut probabilities = vec![0.0; tolerated + 2];
    probabilities[0] = 1.0;
    for down_probability in down_probabilities {
        probabilities[tolerated + 1] += probabilities[tolerated] * down_probability;
        for count in (1..=tolerated).rev() {
            probabilities[count] =
                probabilities[count] * (1.0 - down_probability) + probabilities[count - 1] * down_probability;
        }
        probabilities[0] *= 1.0 - down_probability;
    }
    probabilities[tolerated + 1]
}

/// The binomial distribution: entry `n` is the probability that exactly `n` of the ingesters are down.
fn down_count_distribution(ingester_count: usize, down_probability: f64) -> Vec<f64> {
    let none_down = (0..ingester_count).fold(1.0, |probability, _| probability * (1.0 - down_probability));
    let next_probability = |probability: &f64, down_count: usize| {
        probability * (ingester_count - down_count) as f64 / (down_count + 1) as f64 * down_probability
            / (1.0 - down_probability)
    };
    let mut distribution = vec![none_down];
    for down_count in 0..ingester_count {
        distribution.push(next_probability(&distribution[down_count], down_count));
    }
    distribution
}

/// The sets of zones that may hold a stream's replicas, as bit sets, each with its probability. The model
/// follows the ring walk from the stream's key: the chance that the next token belongs to a zone is
/// proportional to the zone's size, and zones that already have a replica are skipped.
fn replica_zone_sets(zone_sizes: &[usize], replica_count: usize) -> Vec<(usize, f64)> {
    let mut probabilities = vec![0.0; 1 << zone_sizes.len()];
    probabilities[0] = 1.0;
    for set in 0..probabilities.len() {
        if set.count_ones() as usize >= replica_count {
            continue;
        }
        let unused_zones = || (0..zone_sizes.len()).filter(|zone| set >> zone & 1 == 0);
        let unused_ingesters = unused_zones().map(|zone| zone_sizes[zone]).sum::<usize>() as f64;
        for zone in unused_zones() {
            probabilities[set | 1 << zone] += probabilities[set] * zone_sizes[zone] as f64 / unused_ingesters;
        }
    }
    let has_all_replicas = |(set, _): &(usize, f64)| set.count_ones() as usize == replica_count;
    probabilities.into_iter().enumerate().filter(has_all_replicas).collect()
}

/// Calls `visit` with the probability and the number of lost ingesters per zone, for every combination that
/// is more likely than `MIN_PROBABILITY`. `distributions` holds each zone's distribution of down counts;
/// zones of equal size must be adjacent. `probability` and `lost_per_zone` describe the zones that the
/// recursion has already fixed.
fn for_each_combination(
    distributions: &[Vec<f64>],
    probability: f64,
    lost_per_zone: &mut Vec<usize>,
    visit: &mut dyn FnMut(f64, &[usize]),
) {
    let Some(distribution) = distributions.get(lost_per_zone.len()) else {
        return visit(probability, lost_per_zone);
    };
    // Zones of equal size are interchangeable, so only non-decreasing counts are tried, each weighted by its
    // number of permutations.
    let same_size_zones =
        (0..lost_per_zone.len()).rev().take_while(|other| distributions[*other].len() == distribution.len());
    let same_size_counts: Vec<_> = same_size_zones.map(|other| lost_per_zone[other]).collect();
    for (count, count_probability) in
        distribution.iter().enumerate().skip(same_size_counts.first().copied().unwrap_or(0))
    {
        let multiplicity = 1 + same_size_counts.iter().filter(|other| **other == count).count();
        let probability =
            probability * count_probability * (same_size_counts.len() + 1) as f64 / multiplicity as f64;
        if probability > MIN_PROBABILITY {
            lost_per_zone.push(count);
            for_each_combination(distributions, probability, lost_per_zone, visit);
            lost_per_zone.pop();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::counting::zone_sizes::assign_zones;

    /// All orders in which a walk around the ring can encounter the ingesters.
    fn permutations(ingesters: &[usize]) -> Vec<Vec<usize>> {
        if ingesters.is_empty() {
            return vec![Vec::new()];
        }
        let starting_with = |first: usize| {
            let others: Vec<_> = ingesters.iter().copied().filter(|other| *other != first).collect();
            permutations(&others).into_iter().map(move |rest| [vec![first], rest].concat())
        };
        ingesters.iter().copied().flat_map(starting_with).collect()
    }

    #[test]
    fn probabilities_match_exhaustive_enumeration() {
        const DOWN_PROBABILITY: f64 = 0.2;

        for (ingester_count, zone_sizes, replication_factor) in [
            (5, &[][..], 3),
            (4, &[], 5),
            (5, &[], 2),
            (6, &[2, 2, 2], 3),
            (6, &[3, 2, 1], 3),
            (6, &[4, 2], 3),
            (6, &[2, 2, 1, 1], 3),
            (6, &[3, 1, 1, 1], 2),
        ] {
            let model = DowntimeModel {
                ingester_count,
                zone_sizes,
                replication_factor,
                down_probability: DOWN_PROBABILITY,
            };
            let zone_of = assign_zones(zone_sizes);
            let orders = permutations(&(0..ingester_count).collect::<Vec<_>>());
            let quorum = replication_factor / 2 + 1;
            let [mut query_failure_rate, mut one_stream_rate, mut many_streams_rate] = [0.0; 3];
            for lost in 0_usize..1 << ingester_count {
                let is_lost = |ingester: usize| lost >> ingester & 1 == 1;
                let probability: f64 = (0..ingester_count)
                    .map(|ingester| if is_lost(ingester) { DOWN_PROBABILITY } else { 1.0 - DOWN_PROBABILITY })
                    .product();
                let failing_orders = orders.iter().filter(|order| {
                    let mut replicas = Vec::new();
                    for next in order.iter().copied() {
                        let is_zone_unused = replicas.iter().all(|ingester: &usize| {
                            zone_sizes.is_empty() || zone_of[*ingester] != zone_of[next]
                        });
                        if is_zone_unused && replicas.len() < replication_factor {
                            replicas.push(next);
                        }
                    }
                    replicas.iter().filter(|ingester| !is_lost(**ingester)).count() < quorum
                });
                let failed_share = failing_orders.count() as f64 / orders.len() as f64;
                one_stream_rate += probability * failed_share;
                many_streams_rate +=
                    probability * (1.0 - (0..20).fold(1.0, |success, _| success * (1.0 - failed_share)));
                let is_hit = |zone: &usize| {
                    (0..ingester_count).any(|ingester| zone_of[ingester] == *zone && is_lost(ingester))
                };
                let queries_fail = match zone_sizes.len() {
                    0 => {
                        ingester_count - (lost.count_ones() as usize)
                            < ingester_count.max(replication_factor) - replication_factor / 2
                    }
                    count => (0..count).filter(is_hit).count() > count.min(replication_factor) / 2,
                };
                query_failure_rate += if queries_fail { probability } else { 0.0 };
            }
            let computed =
                [model.query_failure_rate(), model.push_failure_rate(1), model.push_failure_rate(20)];
            for (computed, enumerated) in
                computed.into_iter().zip([query_failure_rate, one_stream_rate, many_streams_rate])
            {
                assert!((computed - enumerated).abs() < 1e-8, "{model:?}: {computed}, counted {enumerated}");
            }
        }
    }
}
