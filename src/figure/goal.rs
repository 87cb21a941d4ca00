//! What readers are to bring about. The run says whether they have, and they can't reach what is so already.

use std::str::FromStr;

use super::Figure;
use super::probe::{Question, QuestionError};
use crate::base::text::{plain_plural, read_number};
use crate::base::time::Instant;
use crate::sim::Command;

/// An answer that the run has to give: `queries fail`, `state loki-1 UNHEALTHY`, or `queries work in 2 steps`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Goal {
    /// As its author wrote it.
    pub text: String,
    question: Question,
    claim: String,
    most_steps: Option<u32>,
}

/// Why no run can reach a goal.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GoalError {
    #[error(transparent)]
    Question(#[from] QuestionError),
    #[error("\"{0}\" has no answer to wait for, as \"queries fail\" and \"state loki-1 UNHEALTHY\" have")]
    NoAnswer(String),
    #[error("the cluster has no pod \"{0}\"")]
    NoPod(String),
}

/// How far a reader has come.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pursuit {
    pub goal: Goal,
    /// How many things the reader has done to the cluster since.
    pub steps: u32,
    pub reached: Option<Reached>,
    /// Whether the run has given another answer before.
    was_open: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reached {
    /// When the run first said so.
    pub at: Instant,
    /// How many steps it took.
    pub steps: u32,
}

/// What stands before and behind the last ` in `. `rsplit_once` would add a search backwards to the figure.
fn split_limit(text: &str) -> Option<(&str, &str)> {
    let (place, word) = text.match_indices(" in ").last()?;
    Some((&text[..place], &text[place + word.len()..]))
}

impl FromStr for Goal {
    type Err = GoalError;

    fn from_str(text: &str) -> Result<Self, GoalError> {
        let limit = split_limit(text.trim()).and_then(|(goal, limit)| {
            let (count, steps) = limit.split_once(' ')?;
            Some((goal, count.parse().ok().filter(|_| matches!(steps, "step" | "steps"))?))
        });
        let (asked, most_steps) = limit.map_or((text.trim(), None), |(goal, most)| (goal, Some(most)));
        let no_answer = || GoalError::NoAnswer(text.trim().to_owned());
        let (first, rest) = asked.split_once(' ').ok_or_else(no_answer)?;
        let (question, claim) = match first {
            "state" | "owns" | "ready" => {
                let (name, claim) = rest.trim_start().split_once(' ').ok_or_else(no_answer)?;
                (format!("{first} {name}"), claim)
            }
            _ => (first.to_owned(), rest),
        };
        let claim = match claim.trim() {
            "work" => "works",
            "fail" => "fails",
            claim => claim,
        };
        Ok(Self {
            text: text.trim().to_owned(),
            question: question.parse()?,
            claim: claim.to_owned(),
            most_steps,
        })
    }
}

impl Goal {
    /// Whether this answer is the one to wait for: a word, or a number within a range such as `5..25`.
    fn holds(&self, answer: &str) -> bool {
        let range = self.claim.split_once("..");
        let range = range.and_then(|(from, to)| Some(read_number(from)?..=read_number(to)?));
        match range.zip(read_number(answer)) {
            Some((range, answer)) => range.contains(&answer),
            // Requests that work without a spare do work.
            None => answer
                .strip_prefix(&*self.claim)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with(", ")),
        }
    }

    fn words(&self) -> String {
        let what = match (&self.question, &*self.claim) {
            (Question::Pushes, "works") => "pushes work again".to_owned(),
            (Question::Pushes, "fails") => "pushes fail".to_owned(),
            (Question::Queries, "works") => "queries work again".to_owned(),
            (Question::Queries, "fails") => "queries fail".to_owned(),
            (Question::State(name), "no entry") => format!("the ring has no entry for {name}"),
            (Question::State(name), state) => format!("the ring shows {name} as {state}"),
            (Question::Ready(name), "yes") => format!("{name} is ready"),
            (Question::Ready(name), "no") => format!("{name} isn\u{2019}t ready"),
            _ => return self.text.clone(),
        };
        match self.most_steps {
            Some(most) => format!("{what} in {}", plain_plural(most as usize, "step")),
            None => what,
        }
    }
}

impl Pursuit {
    pub(super) const fn new(goal: Goal) -> Self {
        Self { goal, steps: 0, reached: None, was_open: false }
    }

    /// Whether the reader has done too much, and has to start again.
    pub fn is_missed(&self) -> bool {
        self.reached.is_none() && self.goal.most_steps.is_some_and(|most| self.steps > most)
    }

    /// The goal and how far the reader has come, in a sentence.
    pub fn sentence(&self) -> String {
        let words = self.goal.words();
        let steps = plain_plural(self.steps as usize, "step");
        match (&self.reached, self.goal.most_steps) {
            (Some(Reached { steps: 0, .. }), _) => format!("Goal reached: {words}."),
            // The words have the number already, or a larger one.
            (Some(Reached { steps, .. }), _) => {
                let goal = split_limit(&words).filter(|_| self.goal.most_steps.is_some());
                let goal = goal.map_or(&*words, |(goal, _)| goal);
                format!("Goal reached in {}: {goal}.", plain_plural(*steps as usize, "step"))
            }
            (None, Some(_)) if self.steps > 0 => format!("Goal: {words}. {steps} taken."),
            (None, _) => format!("Goal: {words}."),
        }
    }

    fn look(&mut self, now: Instant, answer: Option<&str>) {
        let holds = answer.is_some_and(|answer| self.goal.holds(answer));
        if holds && self.was_open && !self.is_missed() {
            self.reached = Some(Reached { at: now, steps: self.steps });
        }
        self.was_open |= !holds;
    }
}

impl Figure {
    /// Gives the reader a goal, or none. What was done before doesn't count.
    pub fn aim(&mut self, goal: Option<Goal>) {
        self.pursuit = goal.map(Pursuit::new);
        self.pursue();
    }

    /// Reads a goal for this cluster.
    pub fn goal(&self, text: &str) -> Result<Goal, GoalError> {
        let goal: Goal = text.parse()?;
        let may_grow = self.run().steps().iter().any(|step| matches!(step.command, Command::Scale { .. }));
        match &goal.question {
            Question::State(name) | Question::Owns(name) | Question::Ready(name)
                if self.simulation().pod(name).is_none() && !may_grow =>
            {
                Err(GoalError::NoPod(name.clone()))
            }
            _ => Ok(goal),
        }
    }

    /// The goal, and how far the reader has come.
    pub fn pursuit(&self) -> Option<&Pursuit> {
        self.pursuit.as_ref()
    }

    /// Asks the run. On the way to an instant, or to an event that may never come, nothing counts.
    pub(super) fn pursue(&mut self) {
        if self.is_busy() {
            return;
        }
        if let Some(mut pursuit) = self.pursuit.take() {
            if pursuit.reached.is_none() {
                pursuit.look(self.now(), self.ask(&pursuit.goal.question).as_deref());
            }
            self.pursuit = Some(pursuit);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::figure::Opening;

    fn begun(scenario: &str, goal: &str) -> Figure {
        let attribute = |name: &str| match name {
            "scenario" => Some(scenario.to_owned()),
            "t" => Some("1m".to_owned()),
            _ => None,
        };
        let mut figure = Figure::new(Opening::read(attribute).unwrap()).unwrap();
        figure.finish();
        figure.aim(Some(goal.parse().unwrap()));
        figure
    }

    fn said(figure: &Figure) -> String {
        figure.pursuit().unwrap().sentence()
    }

    #[test]
    fn a_goal_is_reached_when_the_run_says_so_and_its_steps_are_counted() {
        let mut figure = begun("healthy-3", "queries fail");
        assert_eq!(said(&figure), "Goal: queries fail.");
        figure.toggle("loki-0").unwrap();
        assert_eq!(figure.pursuit().unwrap().reached, None);
        figure.toggle("loki-1").unwrap();
        assert_eq!(said(&figure), "Goal reached in 2 steps: queries fail.");
        let reached = figure.pursuit().unwrap().reached.unwrap();
        assert_eq!((reached.steps, reached.at), (2, figure.now()));
        figure.toggle("loki-1").unwrap();
        assert_eq!(figure.pursuit().unwrap().reached, Some(reached), "it stays reached");
        figure.replay().unwrap();
        figure.finish();
        assert_eq!(said(&figure), "Goal: queries fail.");
    }

    #[test]
    fn what_is_so_already_has_to_change_first() {
        let mut figure = begun("healthy-3", "queries work");
        assert_eq!(figure.pursuit().unwrap().reached, None);
        figure.toggle("loki-0").unwrap();
        figure.toggle("loki-1").unwrap();
        assert_eq!(said(&figure), "Goal: queries work again.");
        figure.toggle("loki-1").unwrap();
        figure.seek(figure.now() + Duration::from_secs(60));
        figure.finish();
        assert_eq!(said(&figure), "Goal reached in 3 steps: queries work again.");
    }

    #[test]
    fn too_many_steps_miss_a_goal_until_the_reader_starts_again() {
        let mut figure = begun("healthy-3", "queries fail in 2 steps");
        figure.freeze("loki-2").unwrap();
        assert_eq!(said(&figure), "Goal: queries fail in 2 steps. 1 step taken.");
        figure.freeze("loki-2").unwrap();
        figure.toggle("loki-0").unwrap();
        figure.toggle("loki-1").unwrap();
        assert!(figure.pursuit().unwrap().is_missed());
        figure.replay().unwrap();
        figure.finish();
        figure.toggle("loki-0").unwrap();
        figure.toggle("loki-1").unwrap();
        assert_eq!(said(&figure), "Goal reached in 2 steps: queries fail.");
    }

    #[test]
    fn time_alone_can_reach_a_goal_by_playing_or_by_a_jump() {
        let mut figure = begun("healthy-3", "state loki-1 UNHEALTHY");
        figure.toggle("loki-1").unwrap();
        assert_eq!(said(&figure), "Goal: the ring shows loki-1 as UNHEALTHY.");
        figure.seek(figure.now() + Duration::from_secs(90));
        figure.finish();
        assert_eq!(said(&figure), "Goal reached in 1 step: the ring shows loki-1 as UNHEALTHY.");
    }

    #[test]
    fn a_goal_about_a_pod_that_never_comes_is_refused() {
        let goal = |scenario, text| begun(scenario, "queries fail").goal(text).map(drop);
        assert_eq!(goal("healthy-3", "state loki-2 UNHEALTHY"), Ok(()));
        assert_eq!(goal("healthy-3", "state loki-9 UNHEALTHY"), Err(GoalError::NoPod("loki-9".into())));
        assert_eq!(goal("scale-3-to-6", "ready loki-5 yes"), Ok(()));
    }

    #[test]
    fn a_range_and_a_word_are_answers_and_a_wrong_goal_says_what_is_wrong() {
        let holds = |goal: &str, answer: &str| goal.parse::<Goal>().unwrap().holds(answer);
        assert!(holds("owns loki-1 5..25", "17.9") && !holds("owns loki-1 5..25", "25.1"));
        assert!(holds("pushes work", "works, no spare") && !holds("pushes work", "fails"));
        assert!(holds("rings 2", "2") && !holds("rings 2", "21"));
        for (goal, says) in [
            ("queries", "\"queries\" has no answer to wait for"),
            ("state loki-1", "\"state loki-1\" has no answer"),
            ("query fail", "\"query\" isn't a question for a run"),
            ("", "\"\" has no answer"),
        ] {
            let error = goal.parse::<Goal>().unwrap_err().to_string();
            assert!(error.starts_with(says), "{error}");
        }
    }
}
