use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::Simulation;
use crate::simulator::run::health_history::Watch;

/// Finds out whether pushes of all streams and queries work, in every part of the cluster.
#[derive(Debug, Clone, Default)]
pub(super) struct Served {
    /// When it is looked at next.
    pub(super) due: Instant,
    watch: Watch,
}

/// How often it is looked at: most of it changes with no event, when heartbeats grow too old.
const EVERY: Duration = Duration::from_secs(1);

impl Served {
    pub(super) fn check(&mut self, simulation: &Simulation) -> Option<String> {
        if simulation.now() < self.due {
            return None;
        }
        self.due = simulation.now() + EVERY;
        self.watch.look(simulation).is_served().then(|| "pushes and queries work".to_owned())
    }
}
