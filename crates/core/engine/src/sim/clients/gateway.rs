//! The gateway in front of Loki. It holds no lines and isn't in the ring, so a run only knows whether each of its
//! pods is up.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::Simulation;
use crate::sim::kubernetes::supervision::{EVICTION_TIME, NODE_GRACE};

/// The chart's readiness probe first asks a new gateway after this time.
const READINESS_DELAY: Duration = Duration::from_secs(15);
/// From the loss of a gateway's node until its successor on another node gets requests.
pub const GATEWAY_REPLACEMENT_TIME: Duration = EVICTION_TIME.saturating_add(READINESS_DELAY);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GatewayState {
    Ready,
    /// Its node is lost, but Kubernetes hasn't noticed yet, so the Service still sends it requests.
    Silent,
    /// The Service no longer lists it, and the Deployment hasn't replaced it yet.
    Unlisted,
    /// A drain or an upgrade has stopped it, and its successor isn't ready yet.
    Starting,
}

impl Simulation {
    /// The state of each gateway pod. There are none if clients reach Loki directly.
    pub fn gateways(&self) -> impl Iterator<Item = GatewayState> + Clone {
        let pause = self.world.options.deployment.replacement.0 + READINESS_DELAY;
        let stopped_at = self.world.faults.gateways_stopped_at;
        let are_stopped = stopped_at.is_some_and(|at| self.time_with_skips() < at + pause);

        (0..self.world.settings.gateways).map(move |index| {
            let lost_at = self.world.faults.lost_gateways.get(&index);
            match lost_at.map(|at| self.time_with_skips().saturating_sub(*at)) {
                Some(age) if age < NODE_GRACE => GatewayState::Silent,
                Some(age) if age < GATEWAY_REPLACEMENT_TIME => GatewayState::Unlisted,
                _ if are_stopped => GatewayState::Starting,
                _ => GatewayState::Ready,
            }
        })
    }

    /// Whether requests have to pass a gateway, and none is up.
    pub fn lacks_gateway(&self) -> bool {
        let faults = &self.world.faults;
        (!faults.lost_gateways.is_empty() || faults.gateways_stopped_at.is_some())
            && self.world.settings.gateways > 0
            && self.gateways().all(|it| it != GatewayState::Ready)
    }

    /// What a client gets while no gateway is up.
    pub(super) fn gateway_error(&self) -> &'static str {
        if self.gateways().any(|it| it == GatewayState::Silent) {
            "context deadline exceeded"
        } else {
            "connect: connection refused"
        }
    }

    pub(crate) fn set_gateway_lost(&mut self, index: u8, is_lost: bool) {
        let is_ready = self.gateways().nth(index.into()) == Some(GatewayState::Ready);
        let now = self.time_with_skips();
        if !is_lost {
            self.world.faults.lost_gateways.remove(&index);
        } else if is_ready {
            self.world.faults.lost_gateways.insert(index, now);
        }
    }

    /// Stops all gateways together, and starts new ones.
    pub(super) fn replace_gateways(&mut self) {
        self.world.faults.gateways_stopped_at = Some(self.time_with_skips());
    }

    /// Kubernetes' timers go on during a skipped wait.
    fn time_with_skips(&self) -> Duration {
        self.now().since(Instant::START) + Duration::from_secs(self.world.ledger.skipped_secs)
    }
}
