//! Tells a real difference between two clusters from luck.
//!
//! One pair of runs misleads: a change that can't matter still shifts every later random choice. So a side only counts
//! as worse if several of its runs are worse than every run of the other side.

use super::Side;
use super::run::RunSummary;
use crate::outcome::{Column, LineOutcome, RequestLevel, RequestOutcome};

/// Each side runs at least this often, and this many runs make a difference.
pub const FEW_SEEDS: usize = 5;
/// For sides whose runs differ by chance.
pub const MANY_SEEDS: usize = 20;
/// Tokens are random, so the share of streams that some pods hold varies by about this much.
const SHARE_MARGIN: f64 = 0.1;

/// The most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    LostLines,
    MoreLostLines,
    Failures,
    LongerOutage,
    MoreFailures,
    HiddenLines,
    LongerHidden,
    Retries,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Difference {
    pub kind: Kind,
    pub column: Column,
    pub better: Side,
    /// How many runs of the other side show it, and how many there are.
    pub runs: usize,
    pub of: usize,
    /// Whether only some of the requests fail in those runs.
    pub is_partial: bool,
}

fn requests(run: &RunSummary, column: Column) -> RequestOutcome {
    if column == Column::Pushes { run.outcome.pushes } else { run.outcome.queries }
}

/// Lines that clients drop are part of an outage, which the requests already show.
fn line_level(run: &RunSummary) -> LineOutcome {
    match run.outcome.lines {
        LineOutcome::Dropped if run.hidden_secs > 0 => LineOutcome::Hidden,
        LineOutcome::Dropped => LineOutcome::Safe,
        lines => lines,
    }
}

/// With the same margin as for outages.
fn is_longer(secs: u64, other: u64) -> bool {
    secs > other + (other / 10).max(5)
}

/// In what way `run` is worse than `other`. What a run couldn't tell is neither better nor worse.
pub fn find_harm(column: Column, run: &RunSummary, other: &RunSummary) -> Option<Kind> {
    if column == Column::Lines {
        return find_harm_to_lines(run, other);
    }
    let (own, others) = (requests(run, column), requests(other, column));
    if !own.has_failures() && [own.level, others.level].contains(&RequestLevel::Unknown) {
        return None;
    }
    if !own.is_worse_than(others) {
        let is_wider =
            column == Column::Pushes && run.unwritable_share > other.unwritable_share + SHARE_MARGIN;
        return (own.has_failures() && is_wider && !others.is_worse_than(own)).then_some(Kind::MoreFailures);
    }
    Some(match own.level {
        RequestLevel::Retried => Kind::Retries,
        RequestLevel::Incomplete => Kind::HiddenLines,
        _ if !others.has_failures() => Kind::Failures,
        _ if is_longer(own.nominal_seconds(), others.nominal_seconds()) => Kind::LongerOutage,
        _ => Kind::MoreFailures,
    })
}

fn find_harm_to_lines(run: &RunSummary, other: &RunSummary) -> Option<Kind> {
    use LineOutcome::{Hidden, NewHidden, Safe, SomeLost, Unknown};

    match (line_level(run), line_level(other)) {
        (own, others) if own >= SomeLost && others >= SomeLost => {
            (own > others).then_some(Kind::MoreLostLines)
        }
        (own, _) if own >= SomeLost => Some(Kind::LostLines),
        (Unknown, _) => None,
        (Hidden | NewHidden, Safe) => Some(Kind::HiddenLines),
        (Hidden | NewHidden, Hidden | NewHidden) => {
            let is_worse =
                !other.stay_hidden && (run.stay_hidden || is_longer(run.hidden_secs, other.hidden_secs));
            is_worse.then_some(Kind::LongerHidden)
        }
        _ => None,
    }
}

/// Whether no run is worse than another in any column.
pub fn do_all_agree(runs: &[&RunSummary]) -> bool {
    let is_worse = |run: &&RunSummary| {
        runs.iter().any(|other| Column::ALL.into_iter().any(|column| find_harm(column, run, other).is_some()))
    };
    !runs.iter().any(is_worse)
}

/// `sides` has the runs of today's cluster and of the changed one. The most important difference comes first.
pub fn find_differences(sides: [&[&RunSummary]; 2]) -> Vec<Difference> {
    let mut differences = Vec::new();
    for better in Side::BOTH {
        let (runs, others) = (sides[better.other() as usize], sides[better as usize]);
        for column in Column::ALL {
            // A run only counts with the mildest way in which it is worse than all the others.
            let harm = |run: &&RunSummary| {
                let kinds = others.iter().map(|other| find_harm(column, run, other));
                let mildest = kinds.collect::<Option<Vec<_>>>()?.into_iter().max()?;
                Some((
                    mildest,
                    column != Column::Lines && requests(run, column).level == RequestLevel::SomeFail,
                ))
            };
            let worse: Vec<_> = runs.iter().filter_map(harm).collect();
            if let Some(kind) = worse.iter().map(|(kind, _)| *kind).max()
                && worse.len() >= FEW_SEEDS.min(runs.len())
            {
                let is_partial = worse.iter().all(|(_, is_partial)| *is_partial);
                differences.push(Difference {
                    kind,
                    column,
                    better,
                    runs: worse.len(),
                    of: runs.len(),
                    is_partial,
                });
            }
        }
    }
    ringside_engine::base::sort::by_key(&mut differences, |difference| difference.kind);
    differences
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outcome::EventOutcome;

    fn failing_for(failing_seconds: u64) -> RunSummary {
        let pushes = RequestOutcome { level: RequestLevel::SomeFail, failing_seconds, until: None };
        RunSummary { outcome: EventOutcome { pushes, ..EventOutcome::default() }, ..RunSummary::default() }
    }

    fn differences_with_long_outages(count: usize) -> Vec<(Kind, Side, usize)> {
        let (short, long) = (failing_for(180), failing_for(480));
        let today = [vec![&long; count], vec![&short; MANY_SEEDS - count]].concat();
        let found = find_differences([&today, &[&short; MANY_SEEDS]]);
        found.into_iter().map(|it| (it.kind, it.better, it.runs)).collect()
    }

    #[test]
    fn four_unlucky_runs_make_no_difference_but_five_do() {
        assert_eq!(differences_with_long_outages(4), []);
        assert_eq!(differences_with_long_outages(5), [(Kind::LongerOutage, Side::Changed, 5)]);
    }

    #[test]
    fn one_unlucky_run_of_the_other_side_shows_that_it_can_fare_as_badly() {
        let (short, long) = (failing_for(180), failing_for(480));
        let changed = [vec![&long], vec![&short; MANY_SEEDS - 1]].concat();

        assert_eq!(find_differences([&[&long; MANY_SEEDS], &changed]), []);
    }
}
