//! Finds the remedy that works by trying each candidate on a copy of the run. The search is incremental, so
//! that it doesn't block the UI.

use std::time::Duration;

use ringside_draw::ring::{IngesterView, RingEntry};
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{AdvanceResult, GoDuration, Simulation, TimedCommand};

use super::{Remedy, damage_score};
use crate::actions::script::executed_count;
use crate::run::health_history::HealthProbe;
use crate::story::main_events;
use crate::view::cluster_picture::ClusterDiagram;

/// The simulated time between two health checks of a trial.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum amount of simulation work per call to `advise`. See [`Simulation::total_work`] for the unit.
const WORK_BUDGET: u64 = 4_000;
/// How long a remedy gets to end a failure, on top of a pod's WAL replay time.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a trial runs if no requests are failing. The remedy only counts if its improvement still holds
/// then.
const MIN_EFFECT_DURATION: Duration = Duration::from_secs(10);
/// How long freshly started pods may need to find each other.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(75);

/// Finds the remedy that works, by trying the candidates in order.
#[derive(Debug, Default)]
pub struct Adviser {
    /// The cluster state that the candidates were computed for. The search restarts when it changes.
    cluster_state: Option<ClusterState>,
    candidates: Vec<Remedy>,
    /// How many candidates have been tried.
    tried_count: usize,
    trial: Option<RemedyTrial>,
    /// The index of the best candidate so far.
    best_index: Option<usize>,
    /// The index of the first candidate that reduces the damage without ending the failure.
    partial_fix_index: Option<usize>,
    is_done: bool,
}

/// The aspects of a cluster that determine which remedies apply.
#[derive(Debug, PartialEq)]
struct ClusterState {
    /// For each ingester: its process state and, if it has a ring entry, the entry's state and whether it is
    /// unhealthy.
    ingesters: Vec<(ProcessState, Option<(InstanceState, bool)>)>,
    ring_count: usize,
    requests_fail: bool,
    is_network_healthy: bool,
    is_store_down: bool,
    /// The total number of scripted commands, and the number that have run.
    step_counts: (usize, usize),
}

/// A copy of the simulation in which one remedy has been applied.
#[derive(Debug)]
struct RemedyTrial {
    simulation: Simulation,
    probe: HealthProbe,
    next_check_at: Instant,
    deadline: Instant,
}

impl ClusterState {
    fn new(diagram: &ClusterDiagram, simulation: &Simulation, steps: &[TimedCommand]) -> Self {
        let entry_status = |entry: RingEntry| (entry.state, entry.is_unhealthy());
        let ingesters = diagram.view().ingesters.iter();
        Self {
            ingesters: ingesters
                .map(|ingester: &IngesterView| (ingester.process, ingester.entry.map(entry_status)))
                .collect(),
            ring_count: diagram.ring_count(),
            requests_fail: diagram.service_status().has_failures(),
            is_network_healthy: simulation.world.network.is_healthy(),
            is_store_down: simulation.world.is_store_down(),
            step_counts: (steps.len(), executed_count(steps, simulation.now())),
        }
    }
}

impl Adviser {
    /// Continues the search and returns the best remedy so far. A remedy for `selected_pod` takes precedence.
    pub fn advise(
        &mut self,
        diagram: &ClusterDiagram,
        simulation: &Simulation,
        steps: &[TimedCommand],
        selected_pod: Option<u32>,
    ) -> Option<&Remedy> {
        let cluster_state = ClusterState::new(diagram, simulation, steps);
        if self.cluster_state.as_ref() != Some(&cluster_state) {
            let previous_best = self.best_index.map(|index| self.candidates.swap_remove(index));
            let candidates = Remedy::candidates(simulation, steps);
            // Keep offering the previous remedy until a better one is found, so that the button doesn't
            // flicker.
            let best_index = candidates.iter().position(|remedy| Some(remedy) == previous_best.as_ref());
            *self = Self { cluster_state: Some(cluster_state), candidates, best_index, ..Self::default() };
        }
        self.advance_trial(simulation, steps);
        let remedy_for_selected =
            self.candidates.iter().find(|remedy| selected_pod.is_some() && remedy.pod == selected_pod);
        let best = self.best_index.map(|index| &self.candidates[index]);
        remedy_for_selected.or(best).filter(|remedy| !remedy.commands.is_empty())
    }

    /// Whether another call to `advise` may give a better result.
    pub fn is_searching(&self) -> bool {
        !self.is_done
    }

    /// Advances the current trial, or starts the next one. A trial is checked once per simulated second.
    fn advance_trial(&mut self, simulation: &Simulation, steps: &[TimedCommand]) {
        let requests_fail = self.cluster_state.as_ref().is_some_and(|state| state.requests_fail);
        if self.is_done {
            return;
        }
        let Some(trial) = &mut self.trial else {
            match self.candidates.get(self.tried_count) {
                Some(remedy) => self.trial = self.start_trial(remedy, simulation, steps),
                None => (self.best_index, self.is_done) = (self.partial_fix_index, true),
            }
            self.tried_count += usize::from(self.trial.is_none());
            return;
        };
        if trial.simulation.advance(trial.next_check_at, WORK_BUDGET) == AdvanceResult::OutOfBudget {
            return;
        }
        trial.next_check_at = trial.next_check_at + CHECK_INTERVAL;
        let has_recovered = requests_fail && trial.probe.measure(&trial.simulation).all_requests_work();
        if !has_recovered && trial.simulation.now() < trial.deadline {
            return;
        }
        let reduces_damage = damage_score(&trial.simulation, steps) < damage_score(simulation, steps);
        if has_recovered || reduces_damage && !requests_fail {
            (self.best_index, self.is_done) = (Some(self.tried_count), true);
        } else if reduces_damage {
            self.partial_fix_index = self.partial_fix_index.or(Some(self.tried_count));
        }
        self.trial = None;
        self.tried_count += 1;
    }

    fn start_trial(
        &self,
        remedy: &Remedy,
        simulation: &Simulation,
        steps: &[TimedCommand],
    ) -> Option<RemedyTrial> {
        let now = simulation.now();
        let mut trial_simulation = simulation.clone();
        trial_simulation.world.watch_packets = false;
        for command in &remedy.commands {
            trial_simulation.apply(command.clone()).ok()?;
        }
        let wal_replay = simulation.world.options.ingester.wal_replay.min(GoDuration::secs(90));
        let timeout = match self.cluster_state.as_ref() {
            Some(state) if state.ring_count > 1 => DISCOVERY_TIMEOUT,
            Some(state) if state.requests_fail => RECOVERY_TIMEOUT + wal_replay.0,
            _ => MIN_EFFECT_DURATION,
        };
        // Stop before the next scheduled command, so that its effect isn't attributed to the remedy.
        let next_command_at = main_events(steps).map(|(at, _)| at).filter(|at| *at > now).min();
        let deadline =
            next_command_at.map_or(now + timeout, |next_command_at| next_command_at.min(now + timeout));
        Some(RemedyTrial {
            simulation: trial_simulation,
            probe: HealthProbe::default(),
            next_check_at: now + CHECK_INTERVAL,
            deadline,
        })
    }
}
