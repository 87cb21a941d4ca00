//! Drills: incidents that the simulator generates from a seed, for on-call practice.
//!
//! The user sees what an on-call engineer would see (`evidence`) and takes one action (`action`). The
//! simulation continues with that action (`trial`), and copies of the simulation show the outcome of every
//! other action (`review`). The correct answer isn't stored anywhere; it follows from those outcomes.
//!
//! Start at [`Drill`].

pub mod action;
mod bookmark;
pub mod evidence;
mod incident;
mod incident_builder;
mod incident_kinds;
mod lesson;
pub mod link;
pub mod metrics;
mod moral;
mod offer;
pub mod result;
pub mod review;
pub mod score;
pub mod trial;

use std::time::Duration;

pub use action::Action;
pub use bookmark::Bookmark;
use incident::DrillIncident;
pub use lesson::LessonLink;
pub use link::{Difficulty, DrillLinkError, DrillSet};
pub use review::{Assessment, DrillReview};
use ringside_engine::sim::{Scenario, Simulation, SimulationError};
use ringside_simulator::run::health_history::HealthProbe;
use ringside_simulator::share::RunLink;
pub use trial::{Trial, TrialOutcome};

#[cfg(test)]
mod tests;

/// A cluster at the moment of an alert.
#[derive(Debug, Clone)]
pub struct Drill {
    pub level: Difficulty,
    pub seed: u64,
    /// The incident, step by step. Its title and description reveal the answer.
    pub scenario: Scenario,
    /// The simulation, paused at the alert. Requests to its HTTP endpoints don't change it.
    pub simulation: Simulation,
    pub lesson: LessonLink,
    pub samples: Vec<metrics::Sample>,
    claims: &'static [(moral::Claim, &'static str)],
    /// The age of the pods at the start of the run.
    pod_age: Duration,
}

impl Drill {
    /// Generates an incident and simulates it up to the alert.
    pub fn generate(level: Difficulty, seed: u64) -> Result<Self, SimulationError> {
        Self::from_incident(level, seed, incident::generate(level, seed))
    }

    fn from_incident(level: Difficulty, seed: u64, incident: DrillIncident) -> Result<Self, SimulationError> {
        let DrillIncident { scenario, alert_after, pod_age, lesson, claims } = incident;
        let simulation = scenario.start()?;
        let mut drill =
            Self { level, seed, scenario, simulation, lesson, samples: Vec::new(), claims, pod_age };
        drill.run_to_alert(alert_after);
        Ok(drill)
    }

    /// The events that led to the alert, each as a time of day and a sentence.
    pub fn timeline(&self) -> Vec<(String, String)> {
        let noted_steps = self.scenario.steps.iter().filter(|step| !step.note.is_empty());
        let clock = self.simulation.world.clock(0);
        noted_steps
            .map(|step| (clock.wall_time_at(step.instant()).format_time_of_day(), step.note.clone()))
            .collect()
    }

    /// A link that opens the simulator at the alert, and continues with the action of `outcome`.
    pub fn simulator_link(&self, outcome: &TrialOutcome) -> Option<String> {
        let scenario = Scenario { steps: outcome.commands.clone(), ..self.scenario.clone() };
        RunLink { at: self.simulation.now(), ..RunLink::new(scenario) }.to_query_string().ok()
    }

    /// Whether requests currently work, and every ingester is ready and ACTIVE.
    pub fn is_healthy(&self) -> bool {
        let health = HealthProbe::default().measure(&self.simulation);
        let is_ready = |pod: &ringside_engine::sim::Pod| self.simulation.is_scaled_down(pod) || pod.ready;
        health.all_requests_work()
            && health.missing == 0
            && health.unhealthy == 0
            && self.simulation.pods.iter().all(is_ready)
    }
}
