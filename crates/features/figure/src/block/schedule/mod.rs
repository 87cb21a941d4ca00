//! Turns a list of actions and waits into the steps of a run.

mod actions;
mod effect;
mod premises;
mod roster;

use std::time::Duration;

pub(super) use actions::Restarts;
use actions::{ActionError, Context, Meaning};
use effect::Effects;
use premises::Premises;
use ringside_cluster::facts::times::parse_time;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, Simulation, TimedCommand};
use ringside_simulator::SimulatorError;
use ringside_simulator::share::RunLink;
use roster::Roster;

use super::error::BlockError;
use super::syntax::{Line, numbered_lines, top_level};
use super::warning::{Doubt, Warning};
use crate::Figure;
use crate::annotations::{Annotations, CrashLoop, Remark};

const MAX_WAIT: Duration = Duration::from_secs(3600);
const WAIT_TOO_LONG: &str = "A wait lasts up to 1h. For a longer gap, wait a few minutes, and give the step a line such as “when: a week later”.";

/// Adds actions to a running figure, and carries out those before the first wait. Returns when the last one ends.
pub fn schedule_actions(figure: &mut Figure, text: &str) -> Result<Instant, BlockError> {
    let mut link = RunLink { at: figure.now(), ..RunLink::new(figure.branch().scenario()) };
    let Schedule { action_count, first_wait, .. } = schedule(text, &mut link)?;
    figure.continue_with(link.scenario.steps, action_count, first_wait.unwrap_or(link.at))?;
    Ok(link.at)
}

/// What a block's actions say, besides the steps of its run.
#[derive(Debug, Default)]
pub struct Schedule {
    action_count: u32,
    first_wait: Option<Instant>,
    /// When the first step of a story begins, and then when each one ends.
    pub step_times: Vec<Instant>,
    pub(super) elastic_waits: Vec<Duration>,
    pub(super) annotations: Annotations,
    pub(super) warnings: Vec<Warning>,
    /// The actions that were left out, in order.
    pub(super) mistakes: Vec<Mistake>,
}

#[derive(Debug)]
pub(super) struct Mistake {
    pub(super) error: BlockError,
    /// Such an error may only follow from one in a cluster line.
    pub(super) depends_on_cluster: bool,
}

/// What a block knows of its actions, and the attribute `do` doesn't.
#[derive(Default)]
pub(super) struct Script<'a> {
    /// The line on which each step of a story begins.
    pub(super) step_lines: &'a [usize],
    pub(super) restarts: Restarts,
    /// Set if the run would otherwise be too long.
    pub(super) max_elastic_wait: Option<Duration>,
    /// See [`super::stored::is_strict`].
    pub(super) is_strict: bool,
    /// Copied from the `FigureBlock`.
    pub(super) has_past: bool,
}

/// Adds the actions to the scenario, and moves the link to their end.
pub fn schedule(text: &str, link: &mut RunLink) -> Result<Schedule, BlockError> {
    Script::default().schedule(text, link)?.without_mistakes()
}

impl Script<'_> {
    /// Goes on after a wrong action, so that the schedule has all mistakes.
    pub(super) fn schedule(&self, text: &str, link: &mut RunLink) -> Result<Schedule, BlockError> {
        let mut schedule = Schedule::default();
        let mut needs_wait = false;
        if !text.trim().is_empty() {
            let mut simulation = link.scenario.start().map_err(SimulatorError::from)?;
            let mut roster = Roster::new(&simulation);
            for line @ (number, text) in split_actions(text) {
                let step_count = self.step_lines.partition_point(|line| *line < number);
                schedule.end_steps(step_count, &mut needs_wait, link);

                needs_wait = !text.starts_with("wait");
                let result = if let Some(time) = text.strip_prefix("wait") {
                    schedule.first_wait.get_or_insert(link.at);
                    // Only now are all actions known that happen together.
                    roster.advance(&simulation, link.at + Duration::from_nanos(1));
                    self.check_shared_disk(&simulation, &roster, (number, link.at), &mut schedule);
                    self.read_wait((number, time), &mut schedule).map(|time| link.at = link.at + time)
                } else {
                    link.at = link.at + Duration::from_nanos(1);
                    roster.advance(&simulation, link.at);
                    self.add_action(line, &roster, &mut simulation, link, &mut schedule)
                };
                schedule.mistakes.extend(result.err().map(|error| Mistake::new(line, error)));
            }
        }
        if !self.step_lines.is_empty() {
            schedule.end_steps(self.step_lines.len() + 1, &mut needs_wait, link);
        }
        Ok(schedule)
    }

    fn check_shared_disk(
        &self,
        simulation: &Simulation,
        roster: &Roster,
        (line, at): (usize, Instant),
        schedule: &mut Schedule,
    ) {
        let premises = Premises { simulation, roster, restarts: &self.restarts, is_story: self.is_strict };
        let remarks = &mut schedule.annotations.remarks;
        if premises.fills_part_of_shared_disk()
            && remarks.iter().all(|(_, remark)| *remark != Remark::OwnDisk)
        {
            remarks.push((at, Remark::OwnDisk));
            schedule.warnings.push(Warning { line, doubt: Doubt::SharedDisk });
        }
    }

    fn read_wait(&self, (line, text): Line<'_>, schedule: &mut Schedule) -> Result<Duration, ActionError> {
        let text = text.trim_start_matches(':');
        let Some(written) = parse_time(text) else {
            let unit = text.trim_start_matches(|letter: char| !letter.is_alphabetic());
            let is_days = ["d", "day", "w", "week", "month"].contains(&unit.trim_end_matches('s'));
            let advice = if is_days { WAIT_TOO_LONG } else { "expected a time such as 1m30s, up to 1h" };
            return Err(ActionError::Words(advice.into()));
        };
        if !super::stored::is_elastic(text) {
            return if written <= MAX_WAIT {
                Ok(written)
            } else {
                Err(ActionError::Words(WAIT_TOO_LONG.into()))
            };
        }

        let time = written.min(self.max_elastic_wait.unwrap_or(MAX_WAIT));
        if time < written {
            schedule.warnings.push(Warning { line, doubt: Doubt::WaitShortened(time) });
        }
        schedule.elastic_waits.push(time);
        Ok(time)
    }

    fn add_action(
        &self,
        (line, text): Line<'_>,
        roster: &Roster,
        simulation: &mut Simulation,
        link: &mut RunLink,
        schedule: &mut Schedule,
    ) -> Result<(), ActionError> {
        let Self { restarts, is_strict, .. } = self;
        let context = Context { simulation, roster, at: link.at, restarts, is_strict: *is_strict };
        let Meaning { mut actions, crashing, doubt } = context.read(text)?;
        let mut doubt = match &actions[..] {
            _ if doubt.is_some() => doubt,
            [start] if context.starts_too_early(start) && *is_strict => {
                let secs = context.longest_stop().as_secs();
                return Err(ActionError::Cluster(format!(
                    "It is still stopping then. Wait {secs}s after “stop”, or use “restart” in place of both."
                )));
            }
            [start] if context.starts_too_early(start) => Some(Doubt::PodIsStopping),
            [] => Some(Doubt::NoIngester),
            _ if !crashing.is_empty() => None,
            _ => Effects { simulation, roster, at: link.at }.doubt(actions.iter().map(|(_, action)| action)),
        };
        // The picture would show a store that the cluster doesn't have.
        if doubt == Some(Doubt::NoCentralStore) && *is_strict {
            actions.clear();
        }

        let start = link.at;
        for (at, action) in actions {
            check_size(&action)?;
            let step = TimedCommand::new(GoDuration(at.since(Instant::START)), action);
            simulation.schedule_command(step.clone()).map_err(ActionError::of_cluster)?;
            schedule.end_crash_loops(roster, &step);
            let premises = Premises { simulation, roster, restarts, is_story: *is_strict };
            doubt = doubt.or(premises.annotate(&step, &mut schedule.annotations));
            link.scenario.steps.push(step);
            link.at = at;
        }
        schedule.action_count += 1;
        schedule.annotations.crash_loops.extend(crashing.into_iter().map(|pod| CrashLoop {
            pod,
            from: start,
            until: None,
        }));
        schedule.warnings.extend(doubt.map(|doubt| Warning { line, doubt }));
        Ok(())
    }
}

impl Mistake {
    fn new(line: Line<'_>, error: ActionError) -> Self {
        let depends_on_cluster = matches!(error, ActionError::Cluster(_));
        let (ActionError::Words(reason) | ActionError::Cluster(reason)) = error;
        Self { error: BlockError::in_line(line, reason), depends_on_cluster }
    }
}

impl Schedule {
    /// Fails with the first one.
    pub(super) fn without_mistakes(mut self) -> Result<Self, BlockError> {
        match std::mem::take(&mut self.mistakes).into_iter().next() {
            Some(mistake) => Err(mistake.error),
            None => Ok(self),
        }
    }

    fn end_crash_loops(&mut self, roster: &Roster, step: &TimedCommand) {
        let (Command::Start { pod, .. }
        | Command::Terminate { pod }
        | Command::Kill { pod, .. }
        | Command::Recover { pod }
        | Command::Restart { pod }) = &step.command
        else {
            return;
        };
        for crash_loop in
            self.annotations.crash_loops.iter_mut().filter(|crash_loop| crash_loop.until.is_none())
        {
            if roster.select(pod).any(|member| member.name() == crash_loop.pod) {
                crash_loop.until = Some(step.instant());
            }
        }
    }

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

/// The engine has limits too, but it words them in settings that a block doesn't have.
fn check_size(action: &Command) -> Result<(), ActionError> {
    match action {
        Command::Scale { count, .. } if *count > ClusterShape::MAX_INGESTERS => {
            let most = plural(ClusterShape::MAX_INGESTERS as u64, "ingester");
            Err(ActionError::Words(format!("expected at most {most}")))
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
