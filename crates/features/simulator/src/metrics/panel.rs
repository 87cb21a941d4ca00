//! The panels, with their queries, and the quantities that their lines stand for.

use std::time::Duration;

use ringside_draw::palette::Role;
use ringside_engine::base::time::format_heartbeat_age;
use ringside_engine::sim::MetricState;

use crate::health::status::ClientRequest;
use crate::run::scrapes::{Scrapes, Spread};

/// The range of `rate` in the query.
const RATE_WINDOW: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Panel {
    RingMembers,
    Failures,
    GossipMembers,
    HeartbeatAge,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Quantity {
    RingMembers(MetricState),
    Failures(ClientRequest),
    GossipMembers,
    HeartbeatAge,
}

impl Panel {
    pub const ALL: [Self; 4] = [Self::RingMembers, Self::Failures, Self::GossipMembers, Self::HeartbeatAge];

    pub const fn title(self) -> &'static str {
        match self {
            Self::RingMembers => "Ingesters in the ring",
            Self::Failures => "Failed requests per second",
            Self::GossipMembers => "Pods that gossip knows",
            Self::HeartbeatAge => "Age of the oldest ACTIVE heartbeat",
        }
    }

    pub const fn note(self) -> &'static str {
        match self {
            Self::RingMembers => {
                "Each pod reports its own copy, so don’t add them up. A dead ingester stays ACTIVE until its \
                 heartbeat times out."
            }
            Self::Failures => {
                "A one-minute average, which needs a scrape every 30 s. A real Loki also counts each of its own \
                 retries of a query."
            }
            Self::GossipMembers => "In a split, each pod ends up counting only its own side.",
            Self::HeartbeatAge => "If it stays above the timeout, the first panel is out of date.",
        }
    }

    /// The PromQL before the metric's name, that name, and the rest.
    pub const fn query(self) -> [&'static str; 3] {
        match self {
            Self::RingMembers => ["", "loki_ring_members", r#"{name="ingester"}"#],
            Self::Failures => [
                "sum by (route) (rate(\n  ",
                "loki_request_duration_seconds_count",
                "\n  {route=~\".*_v1_.*\", status_code=~\"5..\"}[1m]))",
            ],
            Self::GossipMembers => ["", "loki_memberlist_client_cluster_members_count", ""],
            Self::HeartbeatAge => [
                "time() - min(",
                "loki_ring_oldest_member_timestamp",
                "\n  {name=\"ingester\", state=\"ACTIVE\"} > 0)",
            ],
        }
    }
}

impl Quantity {
    /// Its value at the scrape with this index.
    pub(super) fn value(self, scrapes: &Scrapes, index: usize) -> Option<Spread<f64>> {
        let scrape = &scrapes.all()[index];
        match self {
            Self::RingMembers(state) => Some(scrape.ring_members?[state as usize].map(f64::from)),
            Self::GossipMembers => Some(scrape.gossip_members?.map(f64::from)),
            Self::HeartbeatAge => Some([scrape.oldest_heartbeat_secs? as f64; 2]),
            Self::Failures(_) if !scrape.has_running_pod => None,
            Self::Failures(request) => {
                let first = scrapes.at(scrape.at.saturating_sub(RATE_WINDOW)).unwrap_or(&scrapes.all()[0]);
                let growth = scrape.failures[request as usize] - first.failures[request as usize];

                Some([growth as f64 / scrape.at.since(first.at).max(RATE_WINDOW).as_secs_f64(); 2])
            }
        }
    }

    pub const fn role(self) -> Role {
        match self {
            Self::RingMembers(MetricState::Unhealthy) | Self::Failures(ClientRequest::Query) => Role::Bad,
            Self::RingMembers(MetricState::Leaving) => Role::owner(3),
            Self::RingMembers(MetricState::Pending) => Role::owner(2),
            Self::RingMembers(MetricState::Joining) | Self::Failures(ClientRequest::Push) => Role::owner(0),
            Self::RingMembers(MetricState::Active) | Self::GossipMembers | Self::HeartbeatAge => Role::Ink,
        }
    }

    /// A count keeps its value until the next scrape, so it is drawn in steps.
    pub const fn is_count(self) -> bool {
        matches!(self, Self::RingMembers(_) | Self::GossipMembers)
    }

    /// Such as `2 to 4` and `ACTIVE`.
    pub fn label(self, [low, high]: Spread<f64>) -> (String, &'static str) {
        let count = if low < high { format!("{low:.0} to {high:.0}") } else { format!("{low:.0}") };
        match self {
            Self::RingMembers(state) => (count, state.label()),
            Self::GossipMembers => (count, if high < 2.0 && low > 0.0 { "pod" } else { "pods" }),
            // A rare failure must not be rounded to none.
            Self::Failures(request) if high > 0.0 && high < 0.1 => (format!("{high:.2}"), request.plural()),
            Self::Failures(request) if high > 0.0 => (format!("{high:.1}"), request.plural()),
            Self::Failures(request) => (count, request.plural()),
            Self::HeartbeatAge => {
                let age = format_heartbeat_age(Duration::from_secs(high.abs() as u64));
                (age, if high < 0.0 { "ahead" } else { "" })
            }
        }
    }
}
