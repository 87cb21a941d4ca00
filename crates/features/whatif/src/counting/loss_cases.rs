//! Groups losses of ingesters by their outcome, and describes each group. If the outcome depends on the zones
//! of the lost ingesters, each case is reported separately, because no real cluster would see their average.

use std::collections::BTreeMap;

use ringside_engine::base::text::capitalize;

use super::replica_sets::ReplicaMap;
use crate::unit::{describe_share, one_in};
use crate::{ChartUnit, Estimate};

/// A group of losses that have the same consequences.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct LossCase {
    /// The share of all losses that fall into this case, from 0 to 1.
    pub(crate) probability: f64,
    /// The minimum and maximum number of zones in which ingesters are missing.
    pub(crate) zones_hit: (usize, usize),
    /// Whether queries of recent logs fail.
    pub(crate) queries_fail: bool,
    /// The share of pushes that fail: the mean, with the minimum and maximum over the ways in which the lost
    /// ingesters are distributed among zones.
    pub(crate) failed_pushes: Estimate,
    /// Whether `failed_pushes` is a mean over losses with different outcomes, in which case the description
    /// says "on average".
    pub(crate) is_mean: bool,
}

/// Groups losses into cases, mildest first. Each loss is a bit set of ingesters, paired with the share of
/// pushes that then fail.
pub(crate) fn group_into_cases(
    replica_map: &ReplicaMap,
    losses: impl IntoIterator<Item = (u128, f64)>,
) -> Vec<LossCase> {
    // Losses that take the same number of ingesters from each zone differ only because tokens are random.
    let mut by_zone_counts = BTreeMap::<(bool, Vec<u32>), (f64, usize)>::new();
    for (lost, failed_share) in losses {
        let missing = lost | replica_map.already_down | replica_map.query_only;
        let missing_per_zone = replica_map.zones.iter().map(|zone| (zone & missing).count_ones()).collect();
        let (sum, count) =
            by_zone_counts.entry((replica_map.queries_fail(lost), missing_per_zone)).or_default();
        *sum += failed_share;
        *count += 1;
    }
    let loss_count = by_zone_counts.values().map(|(_, count)| count).sum::<usize>() as f64;
    let mut cases = BTreeMap::<(bool, bool), LossCase>::new();
    for ((queries_fail, missing_per_zone), (sum, count)) in by_zone_counts {
        let (probability, failed_share) = (count as f64 / loss_count, sum / count as f64);
        let zone_count = missing_per_zone.iter().filter(|missing| **missing > 0).count();
        let initial_estimate = Estimate::exact(failed_share);
        let empty_case = LossCase {
            probability: 0.0,
            zones_hit: (zone_count, zone_count),
            queries_fail,
            failed_pushes: initial_estimate,
            is_mean: false,
        };
        let case = cases.entry((queries_fail, failed_share > 0.0)).or_insert(empty_case);
        let failed_pushes = &mut case.failed_pushes;
        failed_pushes.value = (failed_pushes.value * case.probability + failed_share * probability)
            / (case.probability + probability);
        (failed_pushes.low, failed_pushes.high) =
            (failed_pushes.low.min(failed_share), failed_pushes.high.max(failed_share));
        case.probability += probability;
        case.zones_hit = (case.zones_hit.0.min(zone_count), case.zones_hit.1.max(zone_count));
    }
    cases.into_values().collect()
}

impl LossCase {
    pub(crate) fn is_harmless(&self) -> bool {
        !self.queries_fail && self.failed_pushes.value == 0.0
    }

    /// Returns a clause about what fails, and an optional second clause about the other kind of request.
    fn clauses(&self, stream_count: usize) -> (String, Option<String>) {
        let on_average = if self.is_mean && self.failed_pushes.value < 0.995 { " on average" } else { "" };
        let push_clause =
            || format!("{}{on_average}", describe_push_failures(self.failed_pushes, stream_count));
        match (self.failed_pushes.value > 0.0, self.queries_fail) {
            (false, false) => ("nothing fails".to_owned(), None),
            (false, true) => ("every query for recent logs fails".to_owned(), None),
            (true, false) => (push_clause(), Some("queries work".to_owned())),
            (true, true) => ("every query for recent logs fails".to_owned(), Some(push_clause())),
        }
    }

    /// Describes what fails, as the end of a sentence. A second sentence may follow.
    pub(crate) fn describe(&self, stream_count: usize) -> String {
        match self.clauses(stream_count) {
            (first_clause, None) => format!("{first_clause}."),
            (first_clause, Some(second_clause)) => format!("{first_clause}. {}.", capitalize(&second_clause)),
        }
    }

    fn describe_in_one_clause(&self, stream_count: usize) -> String {
        match self.clauses(stream_count) {
            (first_clause, None) => first_clause,
            (first_clause, Some(second_clause)) => format!("{first_clause}, and {second_clause}"),
        }
    }
}

/// Describes the outcome of losing `lost_count` ingesters. The first text starts with `opening`, and has the
/// worst case. The second is a sentence about the others, such as `If they’re in the same zone, nothing fails.`
pub(crate) fn describe_cases(
    opening: &str,
    cases: &[LossCase],
    lost_count: usize,
    stream_count: usize,
) -> (String, String) {
    let Some((worst, milder)) = cases.split_last() else { return Default::default() };
    let outcome = worst.describe(stream_count);
    let headline = match case_scope(cases, milder.len(), lost_count) {
        None => return (format!("{opening}, and {outcome}"), String::new()),
        Some(scope) if differ_by_zone_count(cases) => format!("{opening} {scope}, and {outcome}"),
        Some(scope) => format!("{opening}, and {scope} {outcome}"),
    };
    let condition = match lost_count {
        _ if !differ_by_zone_count(cases) => "",
        1 => "if it’s ",
        _ => "if they’re ",
    };
    let describe_case = |(index, case): (usize, &LossCase)| {
        let scope = case_scope(cases, index, lost_count).unwrap_or_default();
        format!("{condition}{scope}, {}", case.describe_in_one_clause(stream_count))
    };
    (headline, capitalize(&milder.iter().enumerate().map(describe_case).collect::<Vec<_>>().join("; ")) + ".")
}

/// Whether the number of affected zones is enough to tell the cases apart.
fn differ_by_zone_count(cases: &[LossCase]) -> bool {
    cases.windows(2).all(|pair| pair[0].zones_hit.1 < pair[1].zones_hit.0)
}

/// A phrase that says which losses a case covers: `in different zones`. `None` if there is only one case.
fn case_scope(cases: &[LossCase], index: usize, lost_count: usize) -> Option<String> {
    let case = cases.get(index).filter(|_| cases.len() > 1)?;
    Some(match case.zones_hit {
        _ if !differ_by_zone_count(cases) => {
            format!("in {} of the cases", ChartUnit::Share.format(case.probability))
        }
        (1, 1) => "in the same zone".to_owned(),
        // A single loss can affect several zones only if other ingesters are already down.
        _ if lost_count == 1 && index == 0 => "in one of the same zones".to_owned(),
        _ if lost_count == 1 => "in another zone".to_owned(),
        (2, _) if index == 1 && cases.len() == 2 => "in different zones".to_owned(),
        (min, max) if min == max => format!("in {max} zones"),
        (min, max) if max == min + 1 => format!("in {min} or {max} zones"),
        (min, max) => format!("in {min} to {max} zones"),
    })
}

/// Describes a share of failed pushes: `pushes fail for 1 stream in 15`, `73.5 % of all pushes fail`.
pub(crate) fn describe_push_failures(share: Estimate, stream_count: usize) -> String {
    let (singular, plural) = if stream_count == 1 { ("stream", "streams") } else { ("push", "pushes") };
    let is_wide_range = share.high > share.low * 1.5;
    let portion = if is_wide_range {
        let [low, high] = [share.low, share.high].map(|bound| ChartUnit::Share.format(bound));
        format!("{low} to {high} of all {plural}")
    } else {
        describe_share(share.value, singular, plural)
    };
    match stream_count {
        _ if share.value >= 0.995 => "every push fails".to_owned(),
        1 => format!("pushes fail for {portion}"),
        _ if !is_wide_range && one_in(share.value).is_some() => format!("{portion} fails"),
        _ => format!("{portion} fail"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::counting::combinations::loss_combinations;
    use crate::counting::zone_sizes::even_zone_sizes;

    #[test]
    fn every_loss_has_the_outcome_of_its_case() {
        for (ingester_count, zone_count, replication_factor) in
            [(6, 3, 3), (7, 2, 3), (8, 4, 4), (10, 5, 5), (5, 0, 3), (9, 3, 1)]
        {
            let replica_map = ReplicaMap::random(
                ingester_count,
                replication_factor,
                &even_zone_sizes(ingester_count, zone_count),
                zone_count > 1,
                3,
            );
            for lost_count in 0..=ingester_count {
                let (combinations, _) =
                    loss_combinations(&(0..ingester_count).collect::<Vec<_>>(), lost_count, usize::MAX, 0, 1);
                let losses = combinations.iter().map(|lost| (*lost, replica_map.unwritable_share(*lost)));
                let cases = group_into_cases(&replica_map, losses);
                assert!((cases.iter().map(|case| case.probability).sum::<f64>() - 1.0).abs() < 1e-9);
                let mean = combinations.iter().map(|lost| replica_map.unwritable_share(*lost)).sum::<f64>()
                    / combinations.len() as f64;
                let weighted_mean =
                    cases.iter().map(|case| case.probability * case.failed_pushes.value).sum::<f64>();
                assert!((mean - weighted_mean).abs() < 1e-9);
                for lost in combinations {
                    let zones_hit = replica_map.zones.iter().filter(|zone| *zone & lost != 0).count();
                    let matches_loss = |case: &LossCase| {
                        case.queries_fail == replica_map.queries_fail(lost)
                            && (case.zones_hit.0..=case.zones_hit.1).contains(&zones_hit)
                            && (case.failed_pushes.value > 0.0 || replica_map.unwritable_share(lost) == 0.0)
                    };
                    assert!(
                        cases.iter().any(matches_loss),
                        "{ingester_count} {zone_count} {replication_factor} {lost:b}"
                    );
                }
            }
        }
    }
}
