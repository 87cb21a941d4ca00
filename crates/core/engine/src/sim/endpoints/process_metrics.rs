//! The metrics that an incident moves, as numbers. `/metrics` writes them out, and Simulate draws them.

use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{HeartbeatHealth, InstanceState};
use crate::sim::process::Process;
use crate::sim::process::modules::{RingRole, ServiceState};
use crate::sim::process::ring_slot::RingSlot;
use crate::sim::{Pod, Simulation, World};

/// The `state` label of `loki_ring_members`. Each is reported, even if no instance is in it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MetricState {
    Active,
    Unhealthy,
    Leaving,
    Pending,
    Joining,
}

/// The instances in one state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RingMembers {
    pub count: u32,
    /// In Unix seconds, or 0 if there is no instance.
    pub oldest_timestamp: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessMetrics {
    /// Of the ingesters' ring, by [`MetricState`]. `None` if the process doesn't watch that ring.
    pub ring_members: Option<[RingMembers; 5]>,
    /// The responses with a status of 500 to `[pushes, queries]`, since the process started.
    pub failed_requests: [u64; 2],
    /// `None` without memberlist.
    pub gossip_members: Option<u32>,
}

impl MetricState {
    pub const ALL: [Self; 5] = [Self::Active, Self::Unhealthy, Self::Leaving, Self::Pending, Self::Joining];

    /// `None` for a tombstone.
    pub(super) fn of(state: InstanceState, heartbeat: i64, health: HeartbeatHealth) -> Option<Self> {
        Some(match state {
            InstanceState::Left => return None,
            _ if !health.is_recent(heartbeat) => Self::Unhealthy,
            InstanceState::Active => Self::Active,
            InstanceState::Leaving => Self::Leaving,
            InstanceState::Pending => Self::Pending,
            InstanceState::Joining => Self::Joining,
        })
    }

    pub const fn label(self) -> &'static str {
        match self {
            Self::Active => InstanceState::Active.name(),
            // `/ring` writes it in capitals.
            Self::Unhealthy => "Unhealthy",
            Self::Leaving => InstanceState::Leaving.name(),
            Self::Pending => InstanceState::Pending.name(),
            Self::Joining => InstanceState::Joining.name(),
        }
    }
}

impl ProcessMetrics {
    /// `None` if the pod doesn't answer.
    pub fn scrape(pod: &Pod, simulation: &Simulation) -> Option<Self> {
        let process = pod.process.as_deref().filter(|process| !pod.paused && process.serves_http())?;
        let (world, requests) = (&simulation.world, &process.requests);

        Some(Self {
            ring_members: process
                .ring_slot(RingKind::Ingester)
                .and_then(|slot| process.ring_members(slot, world)),
            failed_requests: [requests.push_responses.failed, requests.query_responses.failed],
            gossip_members: process.uses_memberlist(world).then(|| process.gossip_member_count()),
        })
    }
}

impl Process {
    /// By [`MetricState`]. `None` until the ring's client has started (dskit ring/ring.go:868-920).
    pub(super) fn ring_members(&self, slot: &RingSlot, world: &World) -> Option<[RingMembers; 5]> {
        if self.ring_client_state(slot.kind) == Some(ServiceState::Waiting) {
            return None;
        }

        let health = self.health_at_last_change(slot, world);
        let mut by_state = [RingMembers::default(); 5];
        let mut add = |state, heartbeat| {
            let Some(state) = MetricState::of(state, heartbeat, health) else { return };
            let members = &mut by_state[state as usize];
            members.count += 1;
            if members.oldest_timestamp == 0 || heartbeat < members.oldest_timestamp {
                members.oldest_timestamp = heartbeat;
            }
        };

        // A gossiped ring is read as it is stored, because its `Desc` would be built for this alone.
        if let Some(desc) = &slot.watched {
            desc.ingesters.iter().for_each(|(_, entry)| add(entry.state, entry.timestamp));
        } else if let Some(ring) = self.kv.store.get(slot.key) {
            ring.states_and_heartbeats().for_each(|(_, state, heartbeat)| add(state, heartbeat));
        }
        Some(by_state)
    }

    /// A ring client only updates its counts when the ring changes. An instance that stops sending heartbeats
    /// while nothing else changes stays ACTIVE.
    pub(super) fn health_at_last_change(&self, slot: &RingSlot, world: &World) -> HeartbeatHealth {
        let changed_at = if slot.watched.is_some() { slot.watched_at } else { self.kv.changed_at(slot.key) };

        HeartbeatHealth::at(world.clock(self.clock_offset).wall_time_at(changed_at), self.heartbeat_timeout)
    }

    pub(super) fn gossip_member_count(&self) -> u32 {
        match &self.swim {
            Some(node) if self.is_memberlist_running() => node.num_members() as u32,
            _ => 0,
        }
    }

    /// The state of the module that watches a ring.
    fn ring_client_state(&self, kind: RingKind) -> Option<ServiceState> {
        let watches_ring = |role: RingRole| matches!(role, RingRole::Client(ring) | RingRole::Member(ring, _) if ring == kind);
        self.modules.iter().find(|instance| watches_ring(instance.work)).map(|instance| instance.state)
    }
}
