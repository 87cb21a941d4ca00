//! Compares what a reader did with every other step.

use super::{Deed, Outcome};
use crate::base::text::plural;

/// Seconds that make no difference: requests may be under way when something happens.
const SAME: usize = 10;

/// What a reader says of an incident.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Call {
    /// Nothing has to be done, and nothing is wrong.
    Harmless,
    /// It ends by itself.
    Wait,
    Act,
}

/// All steps with their outcomes. The first one is to leave it alone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Review {
    outcomes: Vec<Outcome>,
    is_well: bool,
}

impl Call {
    pub const ALL: [Self; 3] = [Self::Harmless, Self::Wait, Self::Act];

    pub const fn word(self) -> &'static str {
        match self {
            Self::Harmless => "Harmless",
            Self::Wait => "Wait",
            Self::Act => "Act",
        }
    }
}

impl Review {
    /// `is_well`: whether everything worked when the reader was asked.
    pub fn new(outcomes: Vec<Outcome>, is_well: bool) -> Self {
        Self { outcomes, is_well }
    }

    pub fn of(&self, deed: &Deed) -> Option<&Outcome> {
        self.outcomes.iter().find(|outcome| outcome.deed == *deed)
    }

    /// The best first step. Of several kinds that are as good, the smallest.
    pub fn best(&self) -> Option<&Outcome> {
        let kind = |outcome: &Outcome| std::mem::discriminant(&outcome.deed);
        let smallest = self.outcomes.iter().find(|outcome| self.is_good(&outcome.deed)).map(kind)?;
        let alike = self.outcomes.iter().filter(|outcome| kind(outcome) == smallest);
        alike.min_by_key(|outcome| outcome.seconds())
    }

    /// What would have been right to say.
    pub fn call(&self) -> Call {
        match self.best().map(|best| &best.deed) {
            Some(Deed::Leave) | None if self.is_well => Call::Harmless,
            Some(Deed::Leave) | None => Call::Wait,
            Some(_) => Call::Act,
        }
    }

    /// Whether that was right to say. Where nothing fails and nothing has to be done, "harmless" and "wait" both are.
    pub fn is_right(&self, call: Call) -> bool {
        let is_calm = self.of(&Deed::Leave).is_some_and(|alone| alone.seconds() == 0);
        let right = self.call();
        call == right || is_calm && call != Call::Act && right != Call::Act
    }

    /// Whether what the reader said was right, and the step as good as the best one.
    pub fn is_handled_well(&self, call: Call, deed: &Deed) -> bool {
        self.is_right(call) && self.is_good(deed)
    }

    /// What to learn from the step.
    pub fn advice(&self, call: Call, deed: &Deed) -> String {
        match (self.is_good(deed), self.best()) {
            (false, Some(best)) => format!("The best first step was: {}.", best.deed.words()),
            _ if call == Call::Act && !self.is_right(call) => {
                "Your step did no harm, but none was needed.".into()
            }
            _ => "No other first step would have been better.".into(),
        }
    }

    /// Whether a step is as good as the best one.
    pub fn is_good(&self, deed: &Deed) -> bool {
        let least = self.outcomes.iter().map(Outcome::seconds).min().unwrap_or_default();
        self.of(deed).is_some_and(|outcome| outcome.seconds() <= least + SAME)
    }
}

/// What a deed has cost or saved, in a sentence.
pub fn told(yours: &Outcome, alone: &Outcome) -> String {
    let seconds = |count: usize| plural(count as u64, "second");
    let (cost, alone_cost) = (yours.seconds(), alone.seconds());
    if yours.deed == Deed::Leave {
        return match cost {
            0 => "Nothing failed in the next 5 minutes".into(),
            _ if yours.goes_on() => "Requests still fail after 5 minutes".into(),
            _ => format!("Requests failed for {}, and then worked again", seconds(cost)),
        };
    }
    match (cost, alone_cost) {
        (0, 0) => "Nothing failed in the next 5 minutes, with or without your step".into(),
        _ if cost > alone_cost + SAME => {
            format!("Your step cost {} of failed requests", seconds(cost - alone_cost))
        }
        _ if cost + SAME < alone_cost => {
            format!("Your step saved {} of failed requests", seconds(alone_cost - cost))
        }
        _ if yours.goes_on() => "Your step changed nothing: requests still fail".into(),
        _ => "Your step made no difference".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(deed: Deed, seconds: usize, goes_on: bool) -> Outcome {
        let fails = |second: usize| if goes_on { second >= 300 - seconds } else { second < seconds };
        Outcome { deed, failing: (0..300).map(fails).collect(), commands: Vec::new() }
    }

    /// What is said of a deed, beside leaving it alone.
    fn said(deed: Deed, (yours, alone): (usize, usize)) -> String {
        told(&outcome(deed, yours, yours > 200), &outcome(Deed::Leave, alone, alone > 200))
    }

    #[test]
    fn a_deed_is_measured_by_what_would_have_happened_without_it() {
        assert_eq!(
            said(Deed::Heal, (0, 0)),
            "Nothing failed in the next 5 minutes, with or without your step"
        );
        assert_eq!(said(Deed::Heal, (4, 300)), "Your step saved 296 seconds of failed requests");
        assert_eq!(said(Deed::RestartAll, (60, 0)), "Your step cost 60 seconds of failed requests");
        assert_eq!(said(Deed::Heal, (300, 300)), "Your step changed nothing: requests still fail");
        assert_eq!(said(Deed::Heal, (75, 75)), "Your step made no difference");
        assert_eq!(said(Deed::Leave, (0, 0)), "Nothing failed in the next 5 minutes");
        assert_eq!(said(Deed::Leave, (75, 75)), "Requests failed for 75 seconds, and then worked again");
        assert_eq!(said(Deed::Leave, (300, 300)), "Requests still fail after 5 minutes");
    }

    #[test]
    fn a_step_that_was_not_needed_is_not_handled_well() {
        let outcomes = vec![outcome(Deed::Leave, 0, false), outcome(Deed::Heal, 0, false)];
        let review = Review::new(outcomes, true);
        assert!(review.is_handled_well(Call::Harmless, &Deed::Leave));
        assert!(!review.is_handled_well(Call::Act, &Deed::Heal));
        assert_eq!(review.advice(Call::Act, &Deed::Heal), "Your step did no harm, but none was needed.");
    }

    #[test]
    fn of_steps_that_are_as_good_the_smallest_is_the_best() {
        let review = |alone: usize, is_well: bool| {
            let heal = outcome(Deed::Heal, 12, false);
            let all = outcome(Deed::RestartAll, 9, false);
            Review::new(vec![outcome(Deed::Leave, alone, alone > 200), heal, all], is_well)
        };
        let acts = review(300, false);
        assert_eq!((&acts.best().unwrap().deed, acts.call()), (&Deed::Heal, Call::Act));
        assert!(acts.is_good(&Deed::RestartAll) && !acts.is_good(&Deed::Leave));
        assert_eq!(review(15, false).call(), Call::Wait);
        assert_eq!(review(0, true).call(), Call::Harmless);
        let replay = review(0, false);
        assert!(Call::ALL.map(|call| replay.is_right(call)) == [true, true, false]);
    }
}
