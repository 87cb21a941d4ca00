//! The check for `StopCondition::Served`: pushes and queries work again.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::Simulation;
use crate::simulator::run::health_history::HealthProbe;

/// Checks whether queries and pushes of all streams work, in every part of the cluster.
#[derive(Debug, Clone, Default)]
pub(super) struct AvailabilityCheck {
    pub(super) next_check_at: Instant,
    probe: HealthProbe,
}

/// Polling is needed because heartbeats expire without any event.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl AvailabilityCheck {
    /// Returns a description of the result if all requests work. Measures at most once per `POLL_INTERVAL`.
    pub(super) fn check(&mut self, simulation: &Simulation) -> Option<String> {
        if simulation.now() < self.next_check_at {
            return None;
        }
        self.next_check_at = simulation.now() + POLL_INTERVAL;
        self.probe.measure(simulation);
        self.probe.status.has_recovered().then(|| "pushes and queries work".to_owned())
    }
}
