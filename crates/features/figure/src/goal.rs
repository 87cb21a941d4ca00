//! Goals that users try to reach in a figure. A goal is reached when its condition on the simulation becomes
//! true. A condition that already holds when the goal is set must first become false.

use std::str::FromStr;

use ringside_engine::base::text::{format_list, plural_without_separators};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::Command;

use super::probe::{FigureProbe, FigureProbeError, ProbeValue};
use super::{Figure, claim};

/// A condition on the simulation: `queries fail`, `state loki-1 UNHEALTHY`, or `queries work in 2 steps`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Goal {
    /// The goal as its author wrote it.
    pub text: String,
    /// `text` without its step limit.
    condition: String,
    probe: FigureProbe,
    expected_value: ProbeValue,
    max_steps: Option<u32>,
}

/// Why a goal is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GoalError {
    /// The goal names an invalid probe.
    #[error(transparent)]
    Question(#[from] FigureProbeError),
    /// The goal has no expected value.
    #[error("\"{0}\" has no answer to wait for, as \"queries fail\" and \"state loki-1 UNHEALTHY\" have")]
    NoAnswer(String),
    #[error("the cluster has no pod \"{0}\"")]
    NoPod(String),
}

/// The user's progress towards a goal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GoalProgress {
    pub goal: Goal,
    /// The number of actions that the user has taken since the goal was set.
    pub steps: u32,
    /// When and how the goal was reached; `None` until it is.
    pub reached: Option<GoalReached>,
    /// Whether the condition has been false since the goal was set.
    was_unmet: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GoalReached {
    /// When the goal was first met.
    pub at: Instant,
    /// The number of actions that the user needed.
    pub steps: u32,
}

/// Splits a goal at the last ` in `, into its condition and its step limit. This avoids `rsplit_once`, which
/// would add reverse-search code to the figure's WASM module.
fn split_step_limit(text: &str) -> Option<(&str, &str)> {
    let (offset, separator) = text.match_indices(" in ").last()?;
    Some((&text[..offset], &text[offset + separator.len()..]))
}

impl FromStr for Goal {
    type Err = GoalError;

    fn from_str(text: &str) -> Result<Self, GoalError> {
        let limit = split_step_limit(text.trim()).and_then(|(condition, limit)| {
            let (count, unit) = limit.split_once(' ')?;
            Some((condition, count.parse().ok().filter(|_| matches!(unit, "step" | "steps"))?))
        });
        let (condition, max_steps) =
            limit.map_or((text.trim(), None), |(condition, max_steps)| (condition, Some(max_steps)));
        let missing_value_error = || GoalError::NoAnswer(text.trim().to_owned());
        let (keyword, rest) = condition.split_once(' ').ok_or_else(missing_value_error)?;
        let (probe_text, expected) = match keyword {
            "state" | "owns" | "ready" => {
                let (name, expected) = rest.trim_start().split_once(' ').ok_or_else(missing_value_error)?;
                (format!("{keyword} {name}"), expected)
            }
            _ => (keyword.to_owned(), rest),
        };
        let probe: FigureProbe = probe_text.parse()?;
        Ok(Self {
            text: text.trim().to_owned(),
            condition: condition.to_owned(),
            expected_value: probe.parse_value(expected.trim()),
            probe,
            max_steps,
        })
    }
}

impl Goal {
    /// Whether the probe's `value` meets the goal: it is the expected one, or a number within a range such as
    /// `5..25`.
    fn is_met_by(&self, value: &ProbeValue) -> bool {
        match (&self.expected_value, value) {
            // Requests that work without a spare still work.
            (ProbeValue::Availability(Availability::Works), ProbeValue::Availability(actual)) => {
                *actual != Availability::Fails
            }
            (ProbeValue::Text(expected), ProbeValue::Text(actual)) => claim::holds(expected, actual),
            // A goal may give only the start of a list, up to one of its commas.
            (ProbeValue::Text(expected), ProbeValue::Names(names)) => {
                let mut starts = (1..names.len().saturating_sub(1)).map(|count| names[..count].join(", "));
                *expected == format_list(names) || starts.any(|start| start == *expected)
            }
            (expected, actual) => expected == actual,
        }
    }

    /// The condition in words; `None` if the author's own have to do.
    fn describe_condition(&self) -> Option<String> {
        use Availability::{Fails, Works};
        Some(match (&self.probe, &self.expected_value) {
            (FigureProbe::Pushes, ProbeValue::Availability(Works)) => "pushes work again".to_owned(),
            (FigureProbe::Pushes, ProbeValue::Availability(Fails)) => "pushes fail".to_owned(),
            (FigureProbe::Queries, ProbeValue::Availability(Works)) => "queries work again".to_owned(),
            (FigureProbe::Queries, ProbeValue::Availability(Fails)) => "queries fail".to_owned(),
            (FigureProbe::State(name), ProbeValue::State(None)) => {
                format!("the ring has no entry for {name}")
            }
            (FigureProbe::State(name), state) => format!("the ring shows {name} as {state}"),
            (FigureProbe::Ready(name), ProbeValue::Ready(true)) => format!("{name} is ready"),
            (FigureProbe::Ready(name), ProbeValue::Ready(false)) => format!("{name} isn’t ready"),
            _ => return None,
        })
    }

    fn description(&self) -> String {
        match (self.describe_condition(), self.max_steps) {
            (None, _) => self.text.clone(),
            (Some(condition), None) => condition,
            (Some(condition), Some(max_steps)) => {
                format!("{condition} in {}", plural_without_separators(max_steps as usize, "step"))
            }
        }
    }
}

impl GoalProgress {
    pub(super) const fn new(goal: Goal) -> Self {
        Self { goal, steps: 0, reached: None, was_unmet: false }
    }

    /// Whether the user has exceeded the step limit and has to start again.
    pub fn is_over_step_limit(&self) -> bool {
        self.reached.is_none() && self.goal.max_steps.is_some_and(|max_steps| self.steps > max_steps)
    }

    /// A sentence that describes the goal and the user's progress.
    pub fn summary(&self) -> String {
        let description = self.goal.description();
        let steps_text = plural_without_separators(self.steps as usize, "step");
        match (&self.reached, self.goal.max_steps) {
            (Some(GoalReached { steps: 0, .. }), _) => format!("Goal reached: {description}."),
            // Drop the limit from the description, because the sentence already gives the number of steps.
            (Some(GoalReached { steps, .. }), _) => {
                let goal = self.goal.describe_condition().unwrap_or_else(|| self.goal.condition.clone());
                format!("Goal reached in {}: {goal}.", plural_without_separators(*steps as usize, "step"))
            }
            (None, Some(_)) if self.steps > 0 => format!("Goal: {description}. {steps_text} taken."),
            (None, _) => format!("Goal: {description}."),
        }
    }

    fn update(&mut self, now: Instant, probe_value: Option<&ProbeValue>) {
        let is_met = probe_value.is_some_and(|value| self.goal.is_met_by(value));
        if is_met && self.was_unmet && !self.is_over_step_limit() {
            self.reached = Some(GoalReached { at: now, steps: self.steps });
        }
        self.was_unmet |= !is_met;
    }
}

impl Figure {
    /// Sets or clears the goal. Earlier actions don't count towards it.
    pub fn set_goal(&mut self, goal: Option<Goal>) {
        self.goal_progress = goal.map(GoalProgress::new);
        self.update_goal_progress();
    }

    /// Parses a goal and checks it against this cluster.
    pub fn parse_goal(&self, text: &str) -> Result<Goal, GoalError> {
        let goal: Goal = text.parse()?;
        let may_add_pods =
            self.branch().steps().iter().any(|step| matches!(step.command, Command::Scale { .. }));
        match &goal.probe {
            FigureProbe::State(name) | FigureProbe::Owns(name) | FigureProbe::Ready(name)
                if self.simulation().pod(name).is_none() && !may_add_pods =>
            {
                Err(GoalError::NoPod(name.clone()))
            }
            _ => Ok(goal),
        }
    }

    pub fn goal_progress(&self) -> Option<&GoalProgress> {
        self.goal_progress.as_ref()
    }

    /// Checks whether the goal is met. Intermediate states are ignored while the simulator is seeking to a
    /// time or searching for an event.
    pub(super) fn update_goal_progress(&mut self) {
        if self.is_busy() {
            return;
        }
        if let Some(mut progress) = self.goal_progress.take() {
            if progress.reached.is_none() {
                progress.update(self.now(), self.probe_value(&progress.goal.probe).as_ref());
            }
            self.goal_progress = Some(progress);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::FigureSpec;

    fn figure_with_goal(scenario: &str, goal: &str) -> Figure {
        let attribute = |name: &str| match name {
            "scenario" => Some(scenario.to_owned()),
            "t" => Some("1m".to_owned()),
            _ => None,
        };
        let mut figure = Figure::new(FigureSpec::from_attributes(attribute).unwrap()).unwrap();
        figure.finish_pending_work();
        figure.set_goal(Some(goal.parse().unwrap()));
        figure
    }

    fn goal_summary(figure: &Figure) -> String {
        figure.goal_progress().unwrap().summary()
    }

    #[test]
    fn a_goal_is_reached_when_its_condition_holds_and_steps_are_counted() {
        let mut figure = figure_with_goal("healthy-3", "queries fail");
        assert_eq!(goal_summary(&figure), "Goal: queries fail.");
        figure.kill_or_start("loki-0").unwrap();
        assert_eq!(figure.goal_progress().unwrap().reached, None);
        figure.kill_or_start("loki-1").unwrap();
        assert_eq!(goal_summary(&figure), "Goal reached in 2 steps: queries fail.");
        let reached = figure.goal_progress().unwrap().reached.unwrap();
        assert_eq!((reached.steps, reached.at), (2, figure.now()));
        figure.kill_or_start("loki-1").unwrap();
        assert_eq!(figure.goal_progress().unwrap().reached, Some(reached), "it stays reached");
        figure.restart().unwrap();
        figure.finish_pending_work();
        assert_eq!(goal_summary(&figure), "Goal: queries fail.");
    }

    #[test]
    fn a_condition_that_already_holds_must_first_become_false() {
        let mut figure = figure_with_goal("healthy-3", "queries work");
        assert_eq!(figure.goal_progress().unwrap().reached, None);
        figure.kill_or_start("loki-0").unwrap();
        figure.kill_or_start("loki-1").unwrap();
        assert_eq!(goal_summary(&figure), "Goal: queries work again.");
        figure.kill_or_start("loki-1").unwrap();
        figure.seek(figure.now() + Duration::from_secs(60));
        figure.finish_pending_work();
        assert_eq!(goal_summary(&figure), "Goal reached in 3 steps: queries work again.");
    }

    #[test]
    fn exceeding_the_step_limit_fails_the_goal_until_restart() {
        let mut figure = figure_with_goal("healthy-3", "queries fail in 2 steps");
        figure.kill_or_start("loki-2").unwrap();
        assert_eq!(goal_summary(&figure), "Goal: queries fail in 2 steps. 1 step taken.");
        figure.kill_or_start("loki-2").unwrap();
        figure.kill_or_start("loki-0").unwrap();
        figure.kill_or_start("loki-1").unwrap();
        assert!(figure.goal_progress().unwrap().is_over_step_limit());
        figure.restart().unwrap();
        figure.finish_pending_work();
        figure.kill_or_start("loki-0").unwrap();
        figure.kill_or_start("loki-1").unwrap();
        assert_eq!(goal_summary(&figure), "Goal reached in 2 steps: queries fail.");
    }

    #[test]
    fn goal_can_be_reached_by_seeking_forward() {
        let mut figure = figure_with_goal("healthy-3", "state loki-1 UNHEALTHY");
        figure.kill_or_start("loki-1").unwrap();
        assert_eq!(goal_summary(&figure), "Goal: the ring shows loki-1 as UNHEALTHY.");
        figure.seek(figure.now() + Duration::from_secs(90));
        figure.finish_pending_work();
        assert_eq!(goal_summary(&figure), "Goal reached in 1 step: the ring shows loki-1 as UNHEALTHY.");
    }

    #[test]
    fn a_goal_about_an_unknown_pod_is_rejected() {
        let parse_goal =
            |scenario, text| figure_with_goal(scenario, "queries fail").parse_goal(text).map(drop);
        assert_eq!(parse_goal("healthy-3", "state loki-2 UNHEALTHY"), Ok(()));
        assert_eq!(parse_goal("healthy-3", "state loki-9 UNHEALTHY"), Err(GoalError::NoPod("loki-9".into())));
        assert_eq!(parse_goal("scale-3-to-6", "ready loki-5 yes"), Ok(()));
    }

    #[test]
    fn goals_match_ranges_and_text_and_reject_invalid_syntax() {
        let holds = |goal: &str, value: &str| {
            let goal: Goal = goal.parse().unwrap();
            goal.is_met_by(&goal.probe.parse_value(value))
        };
        assert!(holds("owns loki-1 5..25", "17.9") && !holds("owns loki-1 5..25", "25.1"));
        assert!(holds("pushes work", "works, no spare") && !holds("pushes work", "fails"));
        assert!(holds("rings 2", "2") && !holds("rings 2", "21"));
        for (goal, expected) in [
            ("queries", "\"queries\" has no answer to wait for"),
            ("state loki-1", "\"state loki-1\" has no answer"),
            ("query fail", "\"query\" isn't a question for a run"),
            ("", "\"\" has no answer"),
        ] {
            let error = goal.parse::<Goal>().unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
