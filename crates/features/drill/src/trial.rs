//! Continues a copy of the simulation after an action, and counts the seconds in which requests fail.

use std::time::Duration;

use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::{Command, CommandError, Simulation, TimedCommand};
use ringside_simulator::health::lines::LineProbe;

use super::{Action, Drill};

/// How long the simulation continues after the action.
pub(crate) const TRIAL_SECS: usize = 300;

const SECOND: Duration = Duration::from_secs(1);
/// The time from a pod's exit until its replacement starts.
const POD_REPLACEMENT_SECS: usize = 5;

/// A simulation that continues after an action.
#[derive(Debug, Clone)]
pub struct Trial {
    simulation: Simulation,
    /// The index of each deleted pod that hasn't been restarted yet, and for how many seconds it has been
    /// down.
    deleted_pods: Vec<(u32, usize)>,
    outcome: TrialOutcome,
    line_probe: LineProbe,
}

/// The result of simulating an action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialOutcome {
    /// The action that was taken.
    pub deed: Action,
    /// For each second after the action, whether a push or a query failed.
    pub failing: Vec<bool>,
    /// For each second, the level of the log lines.
    pub line_levels: Vec<LineLevel>,
    /// All commands that were applied to the simulation. They are enough to replay it.
    pub commands: Vec<TimedCommand>,
}

impl TrialOutcome {
    /// The number of seconds in which requests failed.
    pub fn failed_seconds(&self) -> usize {
        self.failing.iter().filter(|fails| **fails).count()
    }

    /// Whether requests failed in most of the last 10 seconds.
    pub(crate) fn is_still_failing(&self) -> bool {
        self.failing.iter().rev().take(10).filter(|fails| **fails).count() > 5
    }

    /// Whether requests fail again and again, also late in the trial, but work for most of the time.
    pub(crate) fn fails_now_and_then(&self) -> bool {
        const MIN_PERIODS: usize = 5;

        let half = self.failing.len() / 2;
        self.failure_periods().len() >= MIN_PERIODS
            && self.failed_seconds() < half
            && self.failing[half..].contains(&true)
    }

    /// The periods in which requests failed, as half-open ranges of seconds.
    pub fn failure_periods(&self) -> Vec<(usize, usize)> {
        let mut periods: Vec<(usize, usize)> = Vec::new();
        for second in (0..self.failing.len()).filter(|second| self.failing[*second]) {
            match periods.last_mut().filter(|(_, to)| *to == second) {
                Some((_, to)) => *to += 1,
                None => periods.push((second, second + 1)),
            }
        }
        periods
    }
}

impl Trial {
    pub fn new(drill: &Drill, action: Action) -> Result<Self, CommandError> {
        let mut simulation = drill.simulation.clone();
        let deleted_pods = action.apply(&mut simulation)?.into_iter().map(|pod| (pod, 0)).collect();
        let outcome =
            TrialOutcome { deed: action, failing: Vec::new(), line_levels: Vec::new(), commands: Vec::new() };
        Ok(Self { simulation, deleted_pods, outcome, line_probe: LineProbe::default() })
    }

    /// Simulates one second. Returns the outcome once the trial is over.
    pub fn step(&mut self) -> Option<&TrialOutcome> {
        let totals_before = self.simulation.world.ledger.tally;
        self.simulation.run_until(self.simulation.now() + SECOND);
        let delta = self.simulation.world.ledger.tally.since(totals_before);
        let all_succeeded = |ok: u64, failed: u64| failed == 0 && ok > 0;
        // Clients never pause, so if no request was answered, no pod accepted any.
        let is_served = all_succeeded(delta.pushes_ok, delta.pushes_failed)
            && all_succeeded(delta.queries_ok, delta.queries_failed);
        self.outcome.failing.push(!is_served);
        let Self { simulation, deleted_pods, .. } = self;
        deleted_pods.retain_mut(|(pod, down_secs)| {
            let pod = &simulation.pods[*pod as usize];
            *down_secs += usize::from(!pod.is_up());
            if *down_secs < POD_REPLACEMENT_SECS {
                return true;
            }
            let start = Command::Start { pod: pod.name.to_string(), rename: None, address: None };
            simulation.apply(start).is_err()
        });
        let previous = self.outcome.line_levels.last().copied().unwrap_or(LineLevel::Unknown);
        let level = self.line_probe.measure(&self.simulation).map_or(previous, |lines| lines.level);
        self.outcome.line_levels.push(level);
        if self.outcome.failing.len() < TRIAL_SECS {
            return None;
        }
        self.outcome.commands = self.simulation.steps().to_vec();
        Some(&self.outcome)
    }

    /// Runs the trial to completion.
    pub fn run(mut self) -> TrialOutcome {
        while self.step().is_none() {}
        self.outcome
    }
}
