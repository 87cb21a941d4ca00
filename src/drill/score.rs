//! Which drills a reader has done. It stays in the browser.

use std::collections::BTreeMap;

use super::link::{Invitation, Level};

/// How many of the drills of a link were handled well.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Score {
    pub well: usize,
    pub of: usize,
}

/// The drills done, and whether they were handled well.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Progress(BTreeMap<(Level, u64), bool>);

impl Progress {
    /// Reads what [`Self::to_text`] wrote. Anything else is skipped.
    pub fn from_text(text: &str) -> Self {
        let one = |part: &str| {
            let is_good = part.ends_with('+');
            let (level, seed) = part.strip_suffix(['+', '-'])?.split_once('/')?;
            let level = Level::ALL.into_iter().find(|known| known.to_string() == level)?;
            Some(((level, seed.parse().ok()?), is_good))
        };
        Self(text.split(' ').filter_map(one).collect())
    }

    /// `1/3+ 1/4- 2/1+`: level 1, drill 3 was done well.
    pub fn to_text(&self) -> String {
        let one = |((level, seed), is_good): (&(Level, u64), &bool)| {
            format!("{level}/{seed}{}", if *is_good { '+' } else { '-' })
        };
        Vec::from_iter(self.0.iter().map(one)).join(" ")
    }

    /// Whether a drill was done well; `None` if it wasn't done.
    pub fn of(&self, level: Level, seed: u64) -> Option<bool> {
        self.0.get(&(level, seed)).copied()
    }

    /// The score of several drills, when all of them are done.
    pub fn score(&self, drills: &Invitation) -> Option<Score> {
        let done =
            drills.seeds.iter().map(|seed| self.of(drills.level, *seed)).collect::<Option<Vec<bool>>>()?;
        let score = Score { well: done.iter().filter(|is_good| **is_good).count(), of: done.len() };
        (score.of > 1).then_some(score)
    }

    /// The first answer counts: afterwards the reader knows.
    pub fn done(&mut self, level: Level, seed: u64, is_good: bool) {
        self.0.entry((level, seed)).or_insert(is_good);
    }
}

impl Score {
    /// In a few words.
    pub fn words(self) -> String {
        format!("You handled {} of {} well", self.well, self.of)
    }

    /// What it means.
    pub fn advice(self) -> &'static str {
        match self.of - self.well {
            0 => "No other answer would have been better in any of them.",
            1 => "In one of them, another answer would have been better.",
            _ => "In the others, another answer would have been better.",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_is_kept_and_the_first_answer_counts() {
        let mut progress = Progress::default();
        progress.done(Level::One, 3, false);
        progress.done(Level::One, 3, true);
        progress.done(Level::Three, u64::MAX, true);
        assert_eq!(Progress::from_text(&progress.to_text()), progress);
        assert_eq!(progress.of(Level::One, 3), Some(false));
        assert_eq!(progress.of(Level::Two, 3), None);
    }

    #[test]
    fn there_is_a_score_when_all_drills_of_a_link_are_done() {
        let drills = Invitation::of(Level::One);
        let mut progress = Progress::default();
        for seed in &drills.seeds {
            assert_eq!(progress.score(&drills), None);
            progress.done(Level::One, *seed, *seed != 2);
        }
        assert_eq!(progress.score(&drills).unwrap().words(), "You handled 4 of 5 well");
        assert_eq!(progress.score(&drills.next()), None);
    }

    #[test]
    fn what_others_wrote_there_is_skipped() {
        assert_eq!(Progress::from_text("{} 4/1+ 1/x+ 1/2 2/5-").to_text(), "2/5-");
    }
}
