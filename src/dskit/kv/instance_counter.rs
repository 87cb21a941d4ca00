use super::shared_entry::tag;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, Operation};

/// Counts the instances of a ring for one of them. Each heartbeat does that, so IDs and zones are compared by their hashes.
#[derive(Debug)]
pub(crate) struct Census {
    id: u64,
    zone: u64,
    health: HeartbeatHealth,
    zones: Vec<u64>,
    /// That of the last instance, which is mostly that of the next.
    last_zone: u64,
    pub(crate) instances: usize,
    /// Those that can take a push.
    pub(crate) healthy: usize,
    /// Those of them in its own zone.
    pub(crate) healthy_in_zone: usize,
}

impl Census {
    /// For the instance with this ID in this zone.
    pub(crate) fn new(id: &str, zone: &str, health: HeartbeatHealth) -> Self {
        let (id, zone) = (tag(id), tag(zone));
        Self {
            id,
            zone,
            health,
            zones: Vec::new(),
            last_zone: 0,
            instances: 0,
            healthy: 0,
            healthy_in_zone: 0,
        }
    }

    /// Counts its own entry.
    pub(crate) fn count_own(&mut self, entry: &InstanceDesc) {
        self.count_other(0, tag(&entry.zone), entry.state, entry.timestamp);
    }

    /// Counts an entry, unless it is its own or has left.
    #[inline(always)]
    pub(super) fn count_other(&mut self, id: u64, zone: u64, state: InstanceState, heartbeat: i64) {
        if id == self.id || state as u8 == InstanceState::Left as u8 {
            return;
        }
        if zone != self.last_zone {
            self.enter(zone);
        }
        self.instances += 1;
        if Operation::WRITE.is_healthy(state) && self.health.covers(heartbeat) {
            self.healthy += 1;
            self.healthy_in_zone += usize::from(zone == self.zone);
        }
    }

    fn enter(&mut self, zone: u64) {
        self.last_zone = zone;
        if !self.zones.contains(&zone) {
            self.zones.push(zone);
        }
    }

    /// How many zones have an instance.
    pub(crate) fn zones(&self) -> usize {
        self.zones.len()
    }
}
