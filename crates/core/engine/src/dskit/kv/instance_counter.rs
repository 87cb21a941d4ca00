//! Counts the total and healthy instances of a ring, as a lifecycler does on each heartbeat.

use super::shared_entry::hash_name;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, Operation};

/// Counts a ring's instances from the point of view of one of them. This runs on every heartbeat, so IDs and
/// zones are compared by hash.
#[derive(Debug)]
pub(crate) struct InstanceCounter {
    own_id_hash: u64,
    own_zone_hash: u64,
    health: HeartbeatHealth,
    zone_hashes: Vec<u64>,
    /// The zone of the previously counted instance. The next one is usually in the same zone, which saves a
    /// search in `zone_hashes`.
    last_zone_hash: u64,
    pub(crate) instance_count: usize,
    /// The number of instances that can accept a push.
    pub(crate) healthy_count: usize,
    /// The number of healthy instances in the counting instance's zone.
    pub(crate) healthy_in_zone_count: usize,
}

impl InstanceCounter {
    /// Creates a counter for the instance with this ID and zone.
    pub(crate) fn new(id: &str, zone: &str, health: HeartbeatHealth) -> Self {
        let (id_hash, zone_hash) = (hash_name(id), hash_name(zone));
        Self {
            own_id_hash: id_hash,
            own_zone_hash: zone_hash,
            health,
            zone_hashes: Vec::new(),
            last_zone_hash: 0,
            instance_count: 0,
            healthy_count: 0,
            healthy_in_zone_count: 0,
        }
    }

    /// Counts the entry of the counting instance itself.
    pub(crate) fn count_own(&mut self, entry: &InstanceDesc) {
        self.count_other(0, hash_name(&entry.zone), entry.state, entry.timestamp);
    }

    /// Counts an entry, unless it has left or belongs to the counting instance.
    #[inline]
    pub(super) fn count_other(&mut self, id_hash: u64, zone_hash: u64, state: InstanceState, heartbeat: i64) {
        if id_hash == self.own_id_hash || state as u8 == InstanceState::Left as u8 {
            return;
        }
        if zone_hash != self.last_zone_hash {
            self.add_zone(zone_hash);
        }
        self.instance_count += 1;
        if Operation::WRITE.is_healthy(state) && self.health.is_recent(heartbeat) {
            self.healthy_count += 1;
            self.healthy_in_zone_count += usize::from(zone_hash == self.own_zone_hash);
        }
    }

    fn add_zone(&mut self, zone_hash: u64) {
        self.last_zone_hash = zone_hash;
        if !self.zone_hashes.contains(&zone_hash) {
            self.zone_hashes.push(zone_hash);
        }
    }

    /// How many zones have at least one instance.
    pub(crate) fn zone_count(&self) -> usize {
        self.zone_hashes.len()
    }
}
