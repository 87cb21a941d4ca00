//! Tries remedies on copies of a run, in small slices of work.

use std::time::Duration;

use super::{Remedy, damage_score};
use crate::base::time::Instant;
use crate::draw::ring::{IngesterView, RingEntry};
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::InstanceState;
use crate::sim::{AdvanceResult, Simulation, Span, TimedCommand};
use crate::simulator::actions::script::executed_count;
use crate::simulator::run::health_history::HealthProbe;
use crate::simulator::story::events;
use crate::simulator::view::cluster_picture::ClusterDiagram;
use crate::simulator::view::ring_view::ServiceStatus;

const SECOND: Duration = Duration::from_secs(1);
/// The work budget of one call, see [`Simulation::work`].
const WORK_BUDGET: u64 = 4_000;
/// How long a remedy gets to end a failure, on top of a pod's WAL replay time.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// If no requests fail, a remedy's improvement has to last this long.
const MIN_EFFECT_DURATION: Duration = Duration::from_secs(10);
/// How long freshly started pods may need to find each other.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(75);

/// Finds the remedy that works, by trying the candidates in order.
#[derive(Debug, Default)]
pub struct Adviser {
    /// The situation that the candidates are for. The search restarts when it changes.
    situation: Option<Situation>,
    candidates: Vec<Remedy>,
    /// How many candidates have been tried.
    tried_count: usize,
    trial: Option<Trial>,
    /// The index of the best candidate so far.
    best: Option<usize>,
    /// The index of the first candidate that reduces the damage without ending the failure.
    partial_fix: Option<usize>,
    is_done: bool,
}

#[derive(Debug, PartialEq)]
struct Situation {
    ingesters: Vec<(ProcessState, Option<(InstanceState, bool)>)>,
    ring_count: usize,
    requests_fail: bool,
    is_network_healthy: bool,
    is_store_down: bool,
    /// The total number of commands, and how many have run.
    step_counts: (usize, usize),
}

#[derive(Debug)]
struct Trial {
    simulation: Simulation,
    probe: HealthProbe,
    next_check_at: Instant,
    deadline: Instant,
}

impl Situation {
    fn new(picture: &ClusterDiagram, simulation: &Simulation, steps: &[TimedCommand]) -> Self {
        let entry_status = |entry_status: RingEntry| (entry_status.state, entry_status.is_unhealthy());
        let fails = |side: &ServiceStatus| side.fails() || !side.cut_off.is_empty();
        let ingesters = picture.view().ingesters.iter();
        Self {
            ingesters: ingesters
                .map(|ingester: &IngesterView| (ingester.process, ingester.entry.map(entry_status)))
                .collect(),
            ring_count: picture.ring_count(),
            requests_fail: picture.services().any(fails),
            is_network_healthy: simulation.world.network.is_healthy(),
            is_store_down: simulation.world.is_store_down(),
            step_counts: (steps.len(), executed_count(steps, simulation.now())),
        }
    }
}

impl Adviser {
    /// Continues the search and returns the best remedy so far. A remedy for the `selected` pod takes
    /// precedence.
    pub fn advise(
        &mut self,
        picture: &ClusterDiagram,
        simulation: &Simulation,
        steps: &[TimedCommand],
        selected: Option<u32>,
    ) -> Option<&Remedy> {
        let situation = Situation::new(picture, simulation, steps);
        if self.situation.as_ref() != Some(&situation) {
            let previous_best = self.best.map(|index| self.candidates.swap_remove(index));
            let candidates = Remedy::candidates(simulation, steps);
            // Keep offering the previous remedy until a better one is found, so that the button doesn't
            // flicker.
            let best = candidates.iter().position(|remedy| Some(remedy) == previous_best.as_ref());
            *self = Self { situation: Some(situation), candidates, best, ..Self::default() };
        }
        self.advance_trial(simulation, steps);
        let for_selected = self.candidates.iter().find(|remedy| selected.is_some() && remedy.pod == selected);
        let best = self.best.map(|index| &self.candidates[index]);
        for_selected.or(best).filter(|remedy| !remedy.commands.is_empty())
    }

    /// Whether another call to `advise` may give a better result.
    pub fn is_searching(&self) -> bool {
        !self.is_done
    }

    /// Advances the current trial, or starts the next one. A trial is checked once per simulated second.
    fn advance_trial(&mut self, simulation: &Simulation, steps: &[TimedCommand]) {
        let requests_fail = self.situation.as_ref().is_some_and(|situation| situation.requests_fail);
        if self.is_done {
            return;
        }
        let Some(trial) = &mut self.trial else {
            match self.candidates.get(self.tried_count) {
                Some(remedy) => self.trial = self.start_trial(remedy, simulation, steps),
                None => (self.best, self.is_done) = (self.partial_fix, true),
            }
            self.tried_count += usize::from(self.trial.is_none());
            return;
        };
        if trial.simulation.advance(trial.next_check_at, WORK_BUDGET) == AdvanceResult::OutOfBudget {
            return;
        }
        trial.next_check_at = trial.next_check_at + SECOND;
        let has_recovered = requests_fail && trial.probe.measure(&trial.simulation).all_requests_work();
        if !has_recovered && trial.simulation.now() < trial.deadline {
            return;
        }
        let reduces_damage = damage_score(&trial.simulation, steps) < damage_score(simulation, steps);
        if has_recovered || reduces_damage && !requests_fail {
            (self.best, self.is_done) = (Some(self.tried_count), true);
        } else if reduces_damage {
            self.partial_fix = self.partial_fix.or(Some(self.tried_count));
        }
        self.trial = None;
        self.tried_count += 1;
    }

    fn start_trial(&self, remedy: &Remedy, simulation: &Simulation, steps: &[TimedCommand]) -> Option<Trial> {
        let now = simulation.now();
        let mut copy = simulation.clone();
        copy.world.watch_packets = false;
        for command in &remedy.commands {
            copy.apply(command.clone()).ok()?;
        }
        let replay = simulation.world.options.ingester.wal_replay.min(Span::secs(90));
        let timeout = match self.situation.as_ref() {
            Some(situation) if situation.ring_count > 1 => DISCOVERY_TIMEOUT,
            Some(situation) if situation.requests_fail => RECOVERY_TIMEOUT + replay.0,
            _ => MIN_EFFECT_DURATION,
        };
        // Stop before the next scheduled command, so that the remedy doesn't get the credit for it.
        let next_event = events(steps).map(|(at, _)| at).filter(|at| *at > now).min();
        let deadline = next_event.map_or(now + timeout, |next_event| next_event.min(now + timeout));
        Some(Trial { simulation: copy, probe: HealthProbe::default(), next_check_at: now + SECOND, deadline })
    }
}
