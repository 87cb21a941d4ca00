//! A pod that receives pushes while it replays its WAL keeps an incomplete copy.
//!
//! In Loki, new lines advance the counter by which a replay detects duplicates (pkg/ingester/stream.go). How many
//! lines that displaces depends on the traffic, so here one or two lines of each stream stand for all of them.

use super::observe::REPLAY_PATH;
use super::routes::{Route, Routing};
use super::storage::StorageEvent;
use super::timing::{Nanos, SECOND, nanos_at};
use crate::base::time::Instant;
use crate::sim::{Ledger, Process, ServiceState, Simulation};

impl Simulation {
    /// Distributors follow the ring, in which a crashed ingester stays ACTIVE until its heartbeat times out.
    pub(super) fn disturb_replays(&mut self, at: Instant) {
        let is_replaying = |process: &&Process| {
            process.ingester_state() == Some(ServiceState::Starting)
                && self.world.ledger.storage(process.pod).is_replay_undisturbed()
        };
        let processes = self.pods.iter().filter_map(|pod| pod.process.as_deref());
        let mut pods: Vec<_> = processes.filter(is_replaying).map(|process| process.pod).collect();
        if pods.is_empty() || self.lacks_gateway() {
            return;
        }

        let routes = self.routes(&REPLAY_PATH, at);
        pods.retain(|pod| routes.iter().any(|route| route.pods.contains(&Some(*pod))));
        for pod in pods {
            for second in self.world.ledger.choose_skipped_lines(pod, nanos_at(at)) {
                let age = nanos_at(at) - second * SECOND;
                self.world.ledger.record_storage(pod, StorageEvent::LineSkipped { age }, at);
            }
        }
    }
}

impl Ledger {
    /// The pod's last line, and the oldest one in its WAL that another replay has skipped. Real replays that are
    /// minutes apart also skip some of the same lines.
    fn choose_skipped_lines(&self, pod: u32, now: Nanos) -> Vec<i64> {
        let has_taken = |routing: &Routing| {
            let takes = |route: &Route| {
                route.pods.contains(&Some(pod)) && route.pods.iter().flatten().count() >= route.quorum()
            };
            matches!(routing, Routing::Routes(routes) if routes.iter().any(takes))
        };
        let is_in_wal = |second: &i64| {
            self.routes.periods(*second..second + 1).any(|(_, routing)| has_taken(routing))
                && self.storage(pod).locate(second * SECOND, now, &self.timing).is_only_in_wal()
        };

        let periods = self.routes.periods(i64::MIN..now / SECOND + 1);
        let last =
            periods.filter(|(_, routing)| has_taken(routing)).last().map(|(seconds, _)| seconds.end - 1);
        let shared = self.storages().flat_map(|storage| storage.skipped_seconds()).filter(is_in_wal).min();
        let mut seconds: Vec<_> = shared.into_iter().chain(last.filter(is_in_wal)).collect();
        seconds.dedup();
        seconds
    }
}
