//! Drills: an incident that the simulator draws from a seed, and what becomes of it.
//!
//! A reader sees what a person on call would see ([`seen`]), and does one thing ([`deed`]). The run goes on with it
//! ([`trial`]), and copies of the run show what every other step would have led to ([`review`]). No answer is written
//! down anywhere.

pub mod action;
mod bookmark;
pub mod evidence;
mod incident;
mod incident_builder;
mod incident_kinds;
pub mod link;
pub mod review;
pub mod score;
pub mod trial;

use std::time::Duration;

pub use action::Deed;
pub use bookmark::Bookmark;
use incident::Incident;
pub use link::{Invitation, InvitationError, Level};
pub use review::{Call, Review};
pub use trial::{Outcome, Trial};

use crate::base::time::Instant;
use crate::sim::{Scenario, Simulation, SimulationError, Tally};
use crate::simulator::run::health_history::Watch;
use crate::simulator::share::Shared;

#[cfg(test)]
mod tests;

/// Requests of this last while decide what the alert says.
const WINDOW: Duration = Duration::from_secs(30);

/// A cluster at the moment of an alert.
#[derive(Debug, Clone)]
pub struct Drill {
    pub level: Level,
    pub seed: u64,
    /// What happened, step by step. Its title and its text give the incident away.
    pub scenario: Scenario,
    /// The run, paused at the alert. A look at its pages changes nothing.
    pub simulation: Simulation,
    /// What happened to the requests just before.
    before: Tally,
    /// How old the pods were when the run began.
    age: Duration,
}

impl Drill {
    /// Draws an incident, and runs it up to the alert.
    pub fn open(level: Level, seed: u64) -> Result<Self, SimulationError> {
        Self::of(level, seed, incident::draw(level, seed))
    }

    fn of(level: Level, seed: u64, incident: Incident) -> Result<Self, SimulationError> {
        let Incident { scenario, alert, age } = incident;
        let mut simulation = Simulation::of(&scenario)?;
        let alert = Instant::START + alert;
        simulation.run_until(alert.before(WINDOW));
        let before = simulation.world.ledger.tally;
        simulation.run_until(alert);
        Ok(Self { level, seed, scenario, simulation, before, age })
    }

    /// What happened before the alert: the time of day, and a sentence.
    pub fn story(&self) -> Vec<(String, String)> {
        let told = self.scenario.steps.iter().filter(|step| !step.note.is_empty());
        let clock = self.simulation.world.clock(0);
        told.map(|step| (clock.at(Instant::START + step.at.0).time_of_day(), step.note.clone())).collect()
    }

    /// A link to the simulator, where the run goes on with a step.
    pub fn watch(&self, outcome: &Outcome) -> Option<String> {
        let scenario = Scenario { steps: outcome.commands.clone(), ..self.scenario.clone() };
        Shared { at: self.simulation.now(), ..Shared::new(scenario) }.to_link().ok()
    }

    /// Whether nothing is wrong at the moment: requests work, and every ingester is ready and ACTIVE.
    pub fn is_well(&self) -> bool {
        let condition = Watch::default().look(&self.simulation);
        let is_ready = |pod: &crate::sim::Pod| self.simulation.is_scaled_away(pod) || pod.ready;
        condition.is_served()
            && condition.missing == 0
            && condition.unhealthy == 0
            && self.simulation.pods.iter().all(is_ready)
    }
}
