//! Counts the total and healthy instances of a ring, as a lifecycler does on each heartbeat.

use super::shared_entry::hash_name;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, Operation};

/// Counts a ring's instances from the point of view of one of them. This runs on every heartbeat, so IDs and
/// zones are compared by hash.
#[derive(Debug)]
pub(crate) struct InstanceCounter {
    own_id: u64,
    own_zone: u64,
    health: HeartbeatHealth,
    zones: Vec<u64>,
    /// The zone of the previous instance, which usually saves a search in `zones`.
    last_zone: u64,
    pub(crate) instances: usize,
    /// The instances that can accept a push.
    pub(crate) healthy: usize,
    /// The healthy instances in the counting instance's zone.
    pub(crate) healthy_in_zone: usize,
}

impl InstanceCounter {
    /// Creates a counter for the instance with this ID and zone.
    pub(crate) fn new(id: &str, zone: &str, health: HeartbeatHealth) -> Self {
        let (id, zone) = (hash_name(id), hash_name(zone));
        Self {
            own_id: id,
            own_zone: zone,
            health,
            zones: Vec::new(),
            last_zone: 0,
            instances: 0,
            healthy: 0,
            healthy_in_zone: 0,
        }
    }

    /// Counts the entry of the counting instance itself.
    pub(crate) fn count_own(&mut self, entry: &InstanceDesc) {
        self.count_other(0, hash_name(&entry.zone), entry.state, entry.timestamp);
    }

    /// Counts an entry, unless it has left or belongs to the counting instance.
    #[inline(always)]
    pub(super) fn count_other(&mut self, id: u64, zone: u64, state: InstanceState, heartbeat: i64) {
        if id == self.own_id || state as u8 == InstanceState::Left as u8 {
            return;
        }
        if zone != self.last_zone {
            self.add_zone(zone);
        }
        self.instances += 1;
        if Operation::WRITE.is_healthy(state) && self.health.is_recent(heartbeat) {
            self.healthy += 1;
            self.healthy_in_zone += usize::from(zone == self.own_zone);
        }
    }

    fn add_zone(&mut self, zone: u64) {
        self.last_zone = zone;
        if !self.zones.contains(&zone) {
            self.zones.push(zone);
        }
    }

    /// How many zones have at least one instance.
    pub(crate) fn zone_count(&self) -> usize {
        self.zones.len()
    }
}
