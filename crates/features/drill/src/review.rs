//! Compares the user's action with every other possible action.

use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::plural;

use super::{Action, TrialOutcome};

/// Differences in failure time up to this many seconds are ignored, because requests may already be in flight
/// when an action takes effect.
const TOLERANCE_SECS: usize = 10;

/// The user's assessment of an incident.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Assessment {
    /// Nothing has to be done, and nothing is wrong.
    Harmless,
    /// The incident resolves by itself.
    Wait,
    /// The incident needs an intervention.
    Act,
}

/// The outcomes of all actions in a drill. The first is the outcome of doing nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrillReview {
    outcomes: Vec<TrialOutcome>,
    /// Whether everything worked at the time of the alert.
    was_healthy_at_alert: bool,
}

impl Assessment {
    pub const ALL: [Self; 3] = [Self::Harmless, Self::Wait, Self::Act];

    pub const fn label(self) -> &'static str {
        match self {
            Self::Harmless => "Harmless",
            Self::Wait => "Wait",
            Self::Act => "Act",
        }
    }
}

impl DrillReview {
    pub fn new(outcomes: Vec<TrialOutcome>, was_healthy_at_alert: bool) -> Self {
        Self { outcomes, was_healthy_at_alert }
    }

    pub fn line_levels(&self, action: &Action) -> &[LineLevel] {
        self.outcome_of(action).map_or(&[], |outcome| &outcome.line_levels)
    }

    pub fn worst_line_level(&self, action: &Action) -> LineLevel {
        self.line_levels(action).iter().copied().max().unwrap_or(LineLevel::Unknown)
    }

    pub(super) fn outcomes(&self) -> &[TrialOutcome] {
        &self.outcomes
    }

    pub fn outcome_of(&self, action: &Action) -> Option<&TrialOutcome> {
        self.outcomes.iter().find(|outcome| outcome.deed == *action)
    }

    /// The outcome of the best first action. If several kinds of action are equally good, the least invasive
    /// kind wins.
    pub(crate) fn best_outcome(&self) -> Option<&TrialOutcome> {
        let kind = self.outcomes.iter().find(|outcome| self.is_as_good_as_best(&outcome.deed))?.deed.kind();
        let same_kind = self.outcomes.iter().filter(|outcome| outcome.deed.kind() == kind);
        same_kind.min_by_key(|outcome| outcome.failed_seconds())
    }

    pub(crate) fn correct_assessment(&self) -> Assessment {
        match self.best_outcome().map(|best| &best.deed) {
            Some(Action::Leave) | None if self.was_healthy_at_alert => Assessment::Harmless,
            Some(Action::Leave) | None => Assessment::Wait,
            Some(_) => Assessment::Act,
        }
    }

    /// Whether `assessment` is correct. If nothing fails and no action is needed, both `Harmless` and `Wait`
    /// are accepted.
    pub fn is_correct(&self, assessment: Assessment) -> bool {
        let nothing_fails =
            self.outcome_of(&Action::Leave).is_some_and(|baseline| baseline.failed_seconds() == 0);
        let correct = self.correct_assessment();
        assessment == correct || nothing_fails && assessment != Assessment::Act && correct != Assessment::Act
    }

    /// Whether the assessment was correct and the action was as good as the best one.
    pub fn is_handled_well(&self, assessment: Assessment, action: &Action) -> bool {
        self.is_correct(assessment) && self.is_as_good_as_best(action)
    }

    /// Feedback on the user's action.
    pub fn advice(&self, assessment: Assessment, action: &Action) -> String {
        match (self.is_as_good_as_best(action), self.best_outcome()) {
            (false, Some(best)) => format!("The best first step was: {}.", best.deed.label()),
            _ if assessment == Assessment::Act && !self.is_correct(assessment) => {
                "Your step did no harm, but none was needed.".into()
            }
            _ => "No other first step would have been better.".into(),
        }
    }

    /// Whether `action` is as good as the best one, to within `TOLERANCE_SECS` of failed requests.
    pub(crate) fn is_as_good_as_best(&self, action: &Action) -> bool {
        // A pod that is short of CPU time fails no request while it restarts, but that is no cure.
        let comes_and_goes = self.outcome_of(&Action::Leave).is_some_and(TrialOutcome::fails_now_and_then);
        let only_pauses = |outcome: &&TrialOutcome| {
            comes_and_goes && matches!(outcome.deed, Action::Restart(_)) && outcome.fails_now_and_then()
        };
        let rivals = self.outcomes.iter().filter(|outcome| !only_pauses(outcome));
        let min_seconds = rivals.map(TrialOutcome::failed_seconds).min().unwrap_or_default();
        self.outcome_of(action)
            .is_some_and(|outcome| outcome.failed_seconds() <= min_seconds + TOLERANCE_SECS)
    }
}

/// What an action does, compared with doing nothing. Of several actions, the greatest effect is the one to
/// tell.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    ChangesLittle,
    Harms,
    Helps,
}

impl TrialOutcome {
    pub(super) fn effect(&self, baseline: &Self) -> Effect {
        match (self.failed_seconds(), baseline.failed_seconds()) {
            (with, without) if with > without + TOLERANCE_SECS => Effect::Harms,
            (with, without) if with + TOLERANCE_SECS < without => Effect::Helps,
            _ => Effect::ChangesLittle,
        }
    }

    /// Whether one bar can stand for both outcomes, so that all that is said of one is true of the other.
    pub(super) fn resembles(&self, other: &Self, baseline: &Self) -> bool {
        let facts = |it: &Self| {
            (it.deed.kind(), it.effect(baseline), it.failed_seconds() == 0, it.is_still_failing())
        };
        facts(self) == facts(other) && self.effect(other) == Effect::ChangesLittle
    }
}

/// A sentence on what the chosen action cost or saved, compared with the `baseline` of doing nothing.
pub(crate) fn describe_outcome(chosen: &TrialOutcome, baseline: &TrialOutcome) -> String {
    let format_seconds = |count: usize| plural(count as u64, "second");
    let failed_secs = chosen.failed_seconds();
    if chosen.deed == Action::Leave {
        return match failed_secs {
            0 => "Nothing failed in the next 5 minutes".into(),
            _ if chosen.fails_now_and_then() => {
                format!("Requests failed now and then, for {} in all", format_seconds(failed_secs))
            }
            _ if chosen.is_still_failing() => "Requests still fail after 5 minutes".into(),
            _ => format!("Requests failed for {}, and then worked again", format_seconds(failed_secs)),
        };
    }
    let difference = format_seconds(failed_secs.abs_diff(baseline.failed_seconds()));
    match chosen.effect(baseline) {
        Effect::Harms => format!("Your step cost {difference} of failed requests"),
        Effect::Helps => format!("Your step saved {difference} of failed requests"),
        _ if failed_secs + baseline.failed_seconds() == 0 => {
            "Nothing failed in the next 5 minutes, with or without your step".into()
        }
        _ if chosen.is_still_failing() => "Your step changed nothing: requests still fail".into(),
        Effect::ChangesLittle => "Your step made no difference".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(action: Action, failed_secs: usize, still_failing: bool) -> TrialOutcome {
        let fails =
            |second: usize| if still_failing { second >= 300 - failed_secs } else { second < failed_secs };
        TrialOutcome {
            deed: action,
            failing: (0..300).map(fails).collect(),
            line_levels: Vec::new(),
            commands: Vec::new(),
        }
    }

    /// Describes an action, given the seconds of failed requests with it and without it.
    fn describe(action: Action, (chosen_failed_secs, baseline_failed_secs): (usize, usize)) -> String {
        describe_outcome(
            &outcome(action, chosen_failed_secs, chosen_failed_secs > 200),
            &outcome(Action::Leave, baseline_failed_secs, baseline_failed_secs > 200),
        )
    }

    #[test]
    fn an_action_is_compared_with_doing_nothing() {
        assert_eq!(
            describe(Action::Heal, (0, 0)),
            "Nothing failed in the next 5 minutes, with or without your step"
        );
        assert_eq!(describe(Action::Heal, (4, 300)), "Your step saved 296 seconds of failed requests");
        assert_eq!(describe(Action::RestartAll, (60, 0)), "Your step cost 60 seconds of failed requests");
        assert_eq!(describe(Action::Heal, (300, 300)), "Your step changed nothing: requests still fail");
        assert_eq!(describe(Action::Heal, (75, 75)), "Your step made no difference");
        assert_eq!(describe(Action::Leave, (0, 0)), "Nothing failed in the next 5 minutes");
        assert_eq!(
            describe(Action::Leave, (75, 75)),
            "Requests failed for 75 seconds, and then worked again"
        );
        assert_eq!(describe(Action::Leave, (300, 300)), "Requests still fail after 5 minutes");
    }

    #[test]
    fn unnecessary_action_is_not_handled_well() {
        let outcomes = vec![outcome(Action::Leave, 0, false), outcome(Action::Heal, 0, false)];
        let review = DrillReview::new(outcomes, true);
        assert!(review.is_handled_well(Assessment::Harmless, &Action::Leave));
        assert!(!review.is_handled_well(Assessment::Act, &Action::Heal));
        assert_eq!(
            review.advice(Assessment::Act, &Action::Heal),
            "Your step did no harm, but none was needed."
        );
    }

    #[test]
    fn least_invasive_of_equally_good_actions_is_best() {
        let review_with = |baseline_failed_secs: usize, is_healthy: bool| {
            let heal = outcome(Action::Heal, 12, false);
            let restart_all = outcome(Action::RestartAll, 9, false);
            DrillReview::new(
                vec![
                    outcome(Action::Leave, baseline_failed_secs, baseline_failed_secs > 200),
                    heal,
                    restart_all,
                ],
                is_healthy,
            )
        };
        let needs_action = review_with(300, false);
        assert_eq!(
            (&needs_action.best_outcome().unwrap().deed, needs_action.correct_assessment()),
            (&Action::Heal, Assessment::Act)
        );
        assert!(
            needs_action.is_as_good_as_best(&Action::RestartAll)
                && !needs_action.is_as_good_as_best(&Action::Leave)
        );
        assert_eq!(review_with(15, false).correct_assessment(), Assessment::Wait);
        assert_eq!(review_with(0, true).correct_assessment(), Assessment::Harmless);
        let no_failures = review_with(0, false);
        assert!(Assessment::ALL.map(|assessment| no_failures.is_correct(assessment)) == [true, true, false]);
    }
}
