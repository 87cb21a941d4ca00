//! Tracks which drills the user has completed. This data stays in the browser.

use std::collections::BTreeMap;

use super::link::{Difficulty, DrillSet};

/// The user's score for a set of drills.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DrillScore {
    /// The number of drills that were handled well.
    pub well: usize,
    /// The total number of drills.
    pub of: usize,
}

/// The completed drills, and whether each was handled well.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DrillProgress(BTreeMap<(Difficulty, u64), bool>);

impl DrillProgress {
    /// Parses the output of [`Self::to_text`], and skips invalid entries.
    pub fn from_text(text: &str) -> Self {
        let parse_entry = |part: &str| {
            let handled_well = part.ends_with('+');
            let (level, seed) = part.strip_suffix(['+', '-'])?.split_once('/')?;
            let level = Difficulty::ALL.into_iter().find(|candidate| candidate.to_string() == level)?;
            Some(((level, seed.parse().ok()?), handled_well))
        };
        Self(text.split(' ').filter_map(parse_entry).collect())
    }

    /// Serializes the progress, for example as `1/3+ 1/4- 2/1+`, where `1/3+` means that drill 3 of level 1
    /// was handled well.
    pub fn to_text(&self) -> String {
        let format_entry = |((level, seed), handled_well): (&(Difficulty, u64), &bool)| {
            format!("{level}/{seed}{}", if *handled_well { '+' } else { '-' })
        };
        self.0.iter().map(format_entry).collect::<Vec<_>>().join(" ")
    }

    /// Whether a drill was handled well; `None` if it hasn't been completed.
    pub fn was_handled_well(&self, level: Difficulty, seed: u64) -> Option<bool> {
        self.0.get(&(level, seed)).copied()
    }

    /// The score for a set of drills; `None` until all are completed, or if the set has only one drill.
    pub fn score(&self, drills: &DrillSet) -> Option<DrillScore> {
        let mut score = DrillScore { well: 0, of: drills.seeds.len() };
        for seed in &drills.seeds {
            score.well += usize::from(self.was_handled_well(drills.level, *seed)?);
        }
        (score.of > 1).then_some(score)
    }

    /// Records the result of a drill. Only the first attempt counts, because after that the user knows the
    /// solution.
    pub fn record(&mut self, level: Difficulty, seed: u64, handled_well: bool) {
        self.0.entry((level, seed)).or_insert(handled_well);
    }
}

impl DrillScore {
    pub fn summary(self) -> String {
        format!("You handled {} of {} well", self.well, self.of)
    }

    /// A sentence that explains the score.
    pub fn explanation(self) -> &'static str {
        match self.of - self.well {
            0 => "No other answer would have been better in any of them.",
            1 => "Open the drill with a cross to try another answer.",
            _ => "Open a drill with a cross to try another answer.",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_round_trips_and_keeps_the_first_result() {
        let mut progress = DrillProgress::default();
        progress.record(Difficulty::One, 3, false);
        progress.record(Difficulty::One, 3, true);
        progress.record(Difficulty::Three, u64::MAX, true);
        assert_eq!(DrillProgress::from_text(&progress.to_text()), progress);
        assert_eq!(progress.was_handled_well(Difficulty::One, 3), Some(false));
        assert_eq!(progress.was_handled_well(Difficulty::Two, 3), None);
    }

    #[test]
    fn score_is_available_once_all_drills_are_completed() {
        let drills = DrillSet::first(Difficulty::One);
        let mut progress = DrillProgress::default();
        for seed in &drills.seeds {
            assert_eq!(progress.score(&drills), None);
            progress.record(Difficulty::One, *seed, *seed != 2);
        }
        assert_eq!(progress.score(&drills).unwrap().summary(), "You handled 4 of 5 well");
        assert_eq!(progress.score(&drills.next()), None);
    }

    #[test]
    fn invalid_entries_are_skipped() {
        assert_eq!(DrillProgress::from_text("{} 4/1+ 1/x+ 1/2 2/5-").to_text(), "2/5-");
    }
}
