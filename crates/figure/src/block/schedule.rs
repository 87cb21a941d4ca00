//! Turns a list of actions and waits into the steps of a run.

use std::time::Duration;

use ringside_cluster::facts::times::parse_time;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_engine::internal::{RunAction, RunStep};
use ringside_engine::sim::{Command, GoDuration};
use ringside_simulator::SimulatorError;
use ringside_simulator::share::RunLink;

use super::actions::Context;
use super::error::BlockError;
use super::syntax::{numbered_lines, top_level};
use crate::Figure;

const MAX_WAIT: Duration = Duration::from_secs(3600);

/// Adds actions to a running figure, and carries out those before the first wait. Returns when the last one ends.
pub fn schedule_actions(figure: &mut Figure, text: &str) -> Result<Instant, BlockError> {
    let mut link = RunLink { at: figure.now(), ..RunLink::new(figure.branch().spec()) };
    let Schedule { action_count, first_wait, .. } = schedule(text, &mut link)?;
    figure.continue_with(link.scenario.steps, action_count, first_wait.unwrap_or(link.at))?;
    Ok(link.at)
}

#[derive(Default)]
pub(crate) struct Schedule {
    action_count: u32,
    first_wait: Option<Instant>,
    /// When the first step of a story begins, and then when each one ends.
    pub(super) step_times: Vec<Instant>,
}

/// What a block knows of its actions, and the attribute `do` doesn't.
#[derive(Default)]
pub(super) struct Script<'a> {
    /// The line on which each step of a story begins.
    pub(super) step_lines: &'a [usize],
    /// What an upgrade does to the ingesters. Empty for one rolling update.
    pub(super) restart: Vec<Command>,
    /// Whether a lost disk makes way for an empty one, and a start that comes too early is refused. A plain block stays
    /// as it was released.
    pub(super) is_strict: bool,
}

/// Adds the actions to the scenario, and moves the link to their end.
pub(crate) fn schedule(text: &str, link: &mut RunLink) -> Result<Schedule, BlockError> {
    Script::default().schedule(text, link)
}

impl Script<'_> {
    pub(super) fn schedule(&self, text: &str, link: &mut RunLink) -> Result<Schedule, BlockError> {
        let mut schedule = Schedule::default();
        let mut needs_wait = false;
        if !text.trim().is_empty() {
            let mut simulation = link.scenario.start().map_err(SimulatorError::from)?;
            for line @ (number, text) in split_actions(text) {
                let step_count = self.step_lines.partition_point(|line| *line < number);
                schedule.end_steps(step_count, &mut needs_wait, link);

                let error = |reason: String| BlockError::in_line(line, reason);
                needs_wait = !text.starts_with("wait");
                if let Some(time) = text.strip_prefix("wait") {
                    schedule.first_wait.get_or_insert(link.at);
                    link.at = link.at + parse_wait(time).map_err(error)?;
                    continue;
                }
                link.at = link.at + Duration::from_nanos(1);
                schedule.action_count += 1;
                let context = Context {
                    simulation: &simulation,
                    at: link.at,
                    restart: &self.restart,
                    is_strict: self.is_strict,
                };
                for (at, action) in context.parse_timed(text).map_err(error)? {
                    link.at = at;
                    check_size(&action).map_err(error)?;
                    let step = RunStep::new(GoDuration(link.at.since(Instant::START)), action);
                    simulation.schedule_step(step.clone()).map_err(|reason| error(reason.to_string()))?;
                    link.scenario.steps.push(step);
                }
            }
        }
        if !self.step_lines.is_empty() {
            schedule.end_steps(self.step_lines.len() + 1, &mut needs_wait, link);
        }
        Ok(schedule)
    }
}

impl Schedule {
    /// Records step times until there are `count`. An action without a wait gets a second, so that it shows.
    fn end_steps(&mut self, count: usize, needs_wait: &mut bool, link: &mut RunLink) {
        while self.step_times.len() < count {
            if std::mem::take(needs_wait) {
                link.at = link.at + Duration::from_secs(1);
            }
            self.step_times.push(link.at);
        }
    }
}

fn parse_wait(text: &str) -> Result<Duration, String> {
    let time = parse_time(text.trim_start_matches(':'));
    time.filter(|time| *time <= MAX_WAIT).ok_or_else(|| "expected a time such as 1m30s, up to 1h".into())
}

/// The engine has limits too, but it words them in settings that a block doesn't have.
fn check_size(action: &RunAction) -> Result<(), String> {
    match action {
        RunAction::Command(Command::Scale { count, .. }) if *count > ClusterShape::MAX_INGESTERS => {
            Err(format!("expected at most {}", plural(ClusterShape::MAX_INGESTERS as u64, "ingester")))
        }
        _ => Ok(()),
    }
}

/// Each action with the number of its line.
pub(super) fn split_actions(text: &str) -> Vec<(usize, &str)> {
    // One command as JSON may have several lines.
    if text.starts_with('{') && top_level(text.trim()).next().is_none() {
        return vec![(1, text)];
    }
    let mut actions = Vec::new();
    for (number, line) in numbered_lines(text) {
        let mut start = 0;
        for (end, _) in top_level(line).filter(|(_, letter)| *letter == ';').chain([(line.len(), ';')]) {
            actions.push((number, line[start..end].trim()));
            start = end + 1;
        }
    }
    actions.retain(|(_, action)| !action.is_empty());
    actions
}
