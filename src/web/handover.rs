//! Passes a scenario from another page to the simulator, so that neither page has to import the other.

use leptos::prelude::*;

use super::browser;
use crate::simulator::setup::from_ring::ScenarioAt;

/// The scenario that the simulator opens next, if another page has asked for one.
#[derive(Clone, Copy, Default)]
pub(super) struct PendingScenario(RwSignal<Option<ScenarioAt>>);

impl PendingScenario {
    pub(super) fn open_in_simulator(self, scenario: ScenarioAt) {
        self.0.set(Some(scenario));
        browser::navigate("#/simulate");
    }

    pub(super) fn take(self) -> Option<ScenarioAt> {
        self.0.try_update(Option::take).flatten()
    }
}
