//! Passes a cluster from another page to the simulator, so that neither page has to import the other.

use leptos::prelude::*;

use super::browser;
use crate::simulator::setup::from_ring::ScenarioAt;

/// A cluster passed from another page to the simulator.
#[derive(Clone, Copy, Default)]
pub(super) struct PendingScenario(RwSignal<Option<ScenarioAt>>);

impl PendingScenario {
    /// Passes a cluster, and opens the simulator.
    pub(super) fn leave(self, handover: ScenarioAt) {
        self.0.set(Some(handover));
        browser::navigate("#/simulate");
    }

    pub(super) fn take(self) -> Option<ScenarioAt> {
        self.0.try_update(Option::take).flatten()
    }
}
