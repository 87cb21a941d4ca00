//! What comes of a loss, and how that is said. Where it depends on the zones of the lost ingesters, each outcome is told: their
//! average is true of no cluster.

use std::collections::BTreeMap;

use super::replica_sets::Holders;
use crate::base::text::capital;
use crate::whatif::unit::part;
use crate::whatif::{Estimate, Unit};

/// Losses with the same consequences.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Case {
    /// How many of all losses are like this, from 0 to 1.
    pub(crate) chance: f64,
    /// The fewest and the most zones in which ingesters are missing.
    pub(crate) zones: (usize, usize),
    /// Whether queries of recent logs fail.
    pub(crate) queries_fail: bool,
    /// The share of pushes that fail: the mean, and the range over the zones that are hit.
    pub(crate) pushes: Estimate,
    /// Whether that is a mean of unequal losses, which is said then.
    pub(crate) is_mean: bool,
}

/// The cases among these losses, the mildest first. Each loss comes with the share of pushes that it makes fail.
pub(crate) fn cases(holders: &Holders, losses: impl IntoIterator<Item = (u128, f64)>) -> Vec<Case> {
    // Losses that hit each zone alike differ only by chance, as tokens do.
    let mut alike = BTreeMap::<(bool, Vec<u32>), (f64, usize)>::new();
    for (lost, failed) in losses {
        let missing = lost | holders.down | holders.closed;
        let places = holders.zones.iter().map(|zone| (zone & missing).count_ones()).collect();
        let (sum, count) = alike.entry((holders.queries_fail(lost), places)).or_default();
        *sum += failed;
        *count += 1;
    }
    let all = alike.values().map(|(_, count)| count).sum::<usize>() as f64;
    let mut cases = BTreeMap::<(bool, bool), Case>::new();
    for ((queries_fail, places), (sum, count)) in alike {
        let (chance, failed) = (count as f64 / all, sum / count as f64);
        let zones = places.iter().filter(|missing| **missing > 0).count();
        let pushes = Estimate::exact(failed);
        let new = Case { chance: 0.0, zones: (zones, zones), queries_fail, pushes, is_mean: false };
        let case = cases.entry((queries_fail, failed > 0.0)).or_insert(new);
        let pushes = &mut case.pushes;
        pushes.value = (pushes.value * case.chance + failed * chance) / (case.chance + chance);
        (pushes.low, pushes.high) = (pushes.low.min(failed), pushes.high.max(failed));
        case.chance += chance;
        case.zones = (case.zones.0.min(zones), case.zones.1.max(zones));
    }
    cases.into_values().collect()
}

impl Case {
    /// Whether nothing fails.
    pub(crate) fn is_fine(&self) -> bool {
        !self.queries_fail && self.pushes.value == 0.0
    }

    /// What fails, and what else is to be said of requests.
    fn clauses(&self, streams: usize) -> (String, Option<String>) {
        let on_average = if self.is_mean && self.pushes.value < 0.995 { " on average" } else { "" };
        let refused = || format!("{}{on_average}", refused(self.pushes, streams));
        match (self.pushes.value > 0.0, self.queries_fail) {
            (false, false) => ("nothing fails".to_owned(), None),
            (false, true) => ("every query for recent logs fails".to_owned(), None),
            (true, false) => (refused(), Some("queries work".to_owned())),
            (true, true) => ("every query for recent logs fails".to_owned(), Some(refused())),
        }
    }

    /// What fails, as the end of a sentence. Another sentence may follow.
    pub(crate) fn says(&self, streams: usize) -> String {
        match self.clauses(streams) {
            (fails, None) => format!("{fails}."),
            (fails, Some(more)) => format!("{fails}. {}.", capital(&more)),
        }
    }

    /// The same in one sentence, where another case follows.
    fn says_at_once(&self, streams: usize) -> String {
        match self.clauses(streams) {
            (fails, None) => format!("{fails}."),
            (fails, Some(more)) if self.queries_fail => format!("{fails}, and {more}."),
            (fails, Some(more)) => format!("{fails}, but {more}."),
        }
    }
}

/// What comes of losing `lost` ingesters: `Lose 2 of 6 ingesters in the same zone, and nothing fails. If they’re in different zones, …`
pub(crate) fn told(lose: &str, cases: &[Case], lost: usize, streams: usize) -> String {
    if let [case] = cases {
        return format!("{lose}, and {}", case.says(streams));
    }
    let they_are = if lost == 1 { "it\u{2019}s" } else { "they\u{2019}re" };
    let told = |(number, case): (usize, &Case)| {
        let (place, says) = (place(cases, number, lost).unwrap_or_default(), case.says_at_once(streams));
        match number {
            0 if are_by_zone(cases) => format!("{lose} {place}, and {says}"),
            0 => format!("{lose}, and {place} {says}"),
            _ => format!("{}, {says}", capital(&when(cases, number, lost, they_are).unwrap_or_default())),
        }
    };
    Vec::from_iter(cases.iter().enumerate().map(told)).join(" ")
}

/// Whether the number of zones tells which case it is.
fn are_by_zone(cases: &[Case]) -> bool {
    cases.windows(2).all(|two| two[0].zones.1 < two[1].zones.0)
}

/// Which losses a case is about, as the start of a sentence: `if they’re in different zones`. Nothing if there is no other case.
pub(crate) fn when(cases: &[Case], number: usize, lost: usize, they_are: &str) -> Option<String> {
    let place = place(cases, number, lost)?;
    Some(if are_by_zone(cases) { format!("if {they_are} {place}") } else { place })
}

/// The same after the loss: `in different zones`.
fn place(cases: &[Case], number: usize, lost: usize) -> Option<String> {
    let case = cases.get(number).filter(|_| cases.len() > 1)?;
    Some(match case.zones {
        _ if !are_by_zone(cases) => format!("in {} of the cases", Unit::Share.text(case.chance)),
        (1, 1) => "in the same zone".to_owned(),
        // The others are down already.
        _ if lost == 1 && number == 0 => "in one of the same zones".to_owned(),
        _ if lost == 1 => "in another zone".to_owned(),
        (2, _) if number == 1 && cases.len() == 2 => "in different zones".to_owned(),
        (least, most) if least == most => format!("in {most} zones"),
        (least, most) if most == least + 1 => format!("in {least} or {most} zones"),
        (least, most) => format!("in {least} to {most} zones"),
    })
}

/// `pushes fail for 1 stream in 15`, `73.5 % of all pushes fail`.
pub(crate) fn refused(share: Estimate, streams: usize) -> String {
    let (one, many) = if streams == 1 { ("stream", "streams") } else { ("push", "pushes") };
    let differs = share.high > share.low * 1.5;
    let part = match differs {
        true => format!("{} to {} of all {many}", Unit::Share.text(share.low), Unit::Share.text(share.high)),
        false => part(share.value, one, many),
    };
    match streams {
        _ if share.value >= 0.995 => "every push fails".to_owned(),
        1 => format!("pushes fail for {part}"),
        _ if !differs && part.starts_with("1 ") => format!("{part} fails"),
        _ => format!("{part} fail"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::whatif::counting::combinations::ways;
    use crate::whatif::counting::zone_sizes::even;

    #[test]
    fn every_loss_has_the_outcome_of_its_case() {
        for (ingesters, zones, copies) in [(6, 3, 3), (7, 2, 3), (8, 4, 4), (10, 5, 5), (5, 0, 3), (9, 3, 1)]
        {
            let holders = Holders::drawn(ingesters, copies, &even(ingesters, zones), zones > 1, 3);
            for lost in 0..=ingesters {
                let (ways, _) = ways(&Vec::from_iter(0..ingesters), lost, usize::MAX, 0, 1);
                let losses = ways.iter().map(|lost| (*lost, holders.refused(*lost)));
                let cases = cases(&holders, losses);
                assert!((cases.iter().map(|case| case.chance).sum::<f64>() - 1.0).abs() < 1e-9);
                let mean = ways.iter().map(|lost| holders.refused(*lost)).sum::<f64>() / ways.len() as f64;
                let told = cases.iter().map(|case| case.chance * case.pushes.value).sum::<f64>();
                assert!((mean - told).abs() < 1e-9);
                for lost in ways {
                    let hit = holders.zones.iter().filter(|zone| *zone & lost != 0).count();
                    let is_its = |case: &Case| {
                        case.queries_fail == holders.queries_fail(lost)
                            && (case.zones.0..=case.zones.1).contains(&hit)
                            && (case.pushes.value > 0.0 || holders.refused(lost) == 0.0)
                    };
                    assert!(cases.iter().any(is_its), "{ingesters} {zones} {copies} {lost:b}");
                }
            }
        }
    }
}
