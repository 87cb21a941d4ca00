//! Runs a scenario, checks its expectations, and reports the results as JSON or text.

use std::fmt::Write as _;

use serde_json::{Value, json};

use super::expect;
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::DisplayedState;
use crate::sim::lines::account::LineAccount;
use crate::sim::{Condition, Expectation, GoDuration, Scenario, Simulation, SimulationError};

/// The result of a scenario.
#[derive(Debug, Clone)]
pub struct ScenarioReport {
    /// The simulation at the end of the scenario.
    pub simulation: Simulation,
    /// The result of each expectation, in chronological order.
    pub checked: Vec<ExpectationResult>,
    name: String,
    seed: u64,
    /// The simulated time at which the scenario ends.
    until: GoDuration,
}

/// An expectation and its result.
#[derive(Debug, Clone)]
pub struct ExpectationResult {
    /// When the expectation was checked.
    pub at: GoDuration,
    pub condition: Condition,
    /// What was found instead, if the condition did not hold.
    pub failure: Option<String>,
}

impl Scenario {
    /// Runs the scenario to its end, and checks its expectations on the way.
    pub fn run(&self) -> Result<ScenarioReport, SimulationError> {
        let mut simulation = self.start()?;
        let mut expectations: Vec<_> = self.expect.iter().collect();
        expectations.sort_by_key(|expectation| expectation.at.unwrap_or(self.until));
        let mut results = Vec::new();
        for Expectation { at, condition } in expectations {
            let at = at.unwrap_or(self.until);
            simulation.run_until(Instant::START + at.0);
            let failure = expect::check_condition(condition, &simulation).err();
            results.push(ExpectationResult { at, condition: condition.clone(), failure });
        }
        simulation.run_until(Instant::START + self.until.0);
        Ok(ScenarioReport {
            simulation,
            checked: results,
            name: self.name.clone(),
            seed: self.seed,
            until: self.until,
        })
    }
}

impl ScenarioReport {
    /// Whether every expectation held.
    pub fn is_as_expected(&self) -> bool {
        self.checked.iter().all(|result| result.failure.is_none())
    }

    /// The summary as one JSON object.
    pub fn to_json(&self) -> Value {
        let totals = &self.simulation.world.ledger.tally;
        json!({
            "kind": "summary",
            "scenario": self.name,
            "seed": self.seed,
            "until": self.until,
            "events": self.simulation.event_count(),
            "fingerprint": format!("{:016x}", self.simulation.fingerprint()),
            "pods": self.simulation.pods.iter().map(|pod| json!({
                "name": &*pod.name,
                "up": pod.is_up(),
                "paused": pod.paused,
                "ready": pod.ready,
                "runs": pod.epoch,
                "ring": self.format_state_counts(pod.index),
            })).collect::<Vec<_>>(),
            "tally": totals,
            "lines": LineAccount::new(&self.simulation).to_json(),
            "errors": self.simulation.world.ledger.errors,
            "expectations": self.checked.iter().map(|result| json!({
                "at": result.at,
                "that": result.condition,
                "held": result.failure.is_none(),
                "found": result.failure,
            })).collect::<Vec<_>>(),
        })
    }

    /// The summary as text.
    pub fn to_text(&self) -> String {
        let mut out = String::new();
        let simulation = &self.simulation;
        let _ = writeln!(
            out,
            "{} (seed {}) after {}: {} events",
            self.name,
            self.seed,
            self.until,
            simulation.event_count()
        );
        let name_width = simulation.pods.iter().map(|pod| pod.name.len()).max().unwrap_or(0);
        for pod in simulation.pods.iter().take(50) {
            let status = match (pod.is_up(), pod.paused) {
                (false, _) => "down",
                (true, true) => "paused",
                (true, false) => "up",
            };
            let _ = writeln!(
                out,
                "  {:name_width$}  {status:6}  {}",
                pod.name,
                self.format_state_counts(pod.index)
            );
        }
        if simulation.pods.len() > 50 {
            let _ = writeln!(out, "  and {} more", simulation.pods.len() - 50);
        }
        let totals = &simulation.world.ledger.tally;
        if totals.pushes_ok + totals.pushes_failed + totals.queries_ok + totals.queries_failed > 0 {
            let _ = writeln!(
                out,
                "pushes {} ok, {} failed; queries {} ok, {} failed; lines {} accepted, {} lost",
                totals.pushes_ok,
                totals.pushes_failed,
                totals.queries_ok,
                totals.queries_failed,
                totals.lines_accepted,
                totals.lines_lost
            );
        }
        for (error, count) in &simulation.world.ledger.errors {
            let _ = writeln!(out, "  {count} x {error}");
        }
        let _ = writeln!(out, "{}", LineAccount::new(simulation).to_text());
        for result in &self.checked {
            let condition = serde_json::to_string(&result.condition).unwrap_or_default();
            let _ = match &result.failure {
                None => writeln!(out, "held    at {}: {condition}", result.at),
                Some(actual) => writeln!(out, "FAILED  at {}: {condition}: {actual}", result.at),
            };
        }
        let _ = writeln!(out, "fingerprint {:016x}", simulation.fingerprint());
        out
    }

    /// Formats how many ingesters a pod sees in each state, such as `3 ACTIVE`.
    fn format_state_counts(&self, pod: u32) -> String {
        let world = &self.simulation.world;
        let Some(process) = &self.simulation.pods[pod as usize].process else { return "-".into() };
        let Some(view) = process.ring_view(RingKind::Ingester) else { return "no ring".into() };
        let health = process.heartbeat_health(world);
        let mut counts: Vec<(&str, usize)> = Vec::new();
        for (_, entry) in view.iter() {
            let state = DisplayedState::from_instance(entry, health).name();
            match counts.iter_mut().find(|(name, _)| *name == state) {
                Some((_, count)) => *count += 1,
                None => counts.push((state, 1)),
            }
        }
        counts.sort_unstable();
        let parts: Vec<_> = counts.iter().map(|(state, count)| format!("{count} {state}")).collect();
        if parts.is_empty() { "empty ring".into() } else { parts.join(", ") }
    }
}
