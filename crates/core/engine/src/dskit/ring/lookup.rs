//! Finds the instances for a key or for the whole ring.
//!
//! Models dskit ring/ring.go:411-792, except that results for the whole ring are sorted by ID, while Go
//! returns them in map order.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use super::{
    Desc, HeartbeatHealth, InstanceDesc, Operation, QuorumError, ReplicationSet, ReplicationStrategy,
    RingError, Topology, query_quorum, query_spare_zones,
};
use crate::base::time::WallTime;
use crate::dskit::settings::{default_bool, default_count, default_duration};

/// A ring client's configuration. The defaults are Loki's for the ingester ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingConfig {
    /// `common.replication_factor`; at least 1.
    pub replication_factor: usize,
    pub zone_awareness_enabled: bool,
    pub heartbeat_timeout: Duration,
    /// `excluded_zones`: instances in these zones are ignored.
    pub excluded_zones: Vec<Arc<str>>,
    /// Decides how many of a key's replicas must be healthy.
    pub strategy: ReplicationStrategy,
}

impl Default for RingConfig {
    fn default() -> Self {
        Self {
            replication_factor: const { default_count("common.replication_factor") },
            zone_awareness_enabled: const { default_bool("ingester.lifecycler.ring.zone_awareness_enabled") },
            heartbeat_timeout: const { default_duration("ingester.lifecycler.ring.heartbeat_timeout") },
            excluded_zones: Vec::new(),
            strategy: ReplicationStrategy::Default,
        }
    }
}

/// A ring client's copy of the ring, prepared for lookups.
#[derive(Debug, Clone)]
pub struct Ring {
    pub(super) config: RingConfig,
    pub(super) instances: Vec<(Arc<str>, InstanceDesc)>,
    pub(super) topology: Arc<Topology>,
}

/// The extent of a change in a [`Ring`] (`RingCompare`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingUpdate {
    /// Nothing changed.
    Equal,
    /// Only states and heartbeats changed, so the topology was kept.
    EqualButStatesAndTimestamps,
    /// Something else changed, so the topology was rebuilt.
    Different,
}

/// Scratch memory that keeps lookups from allocating. Use one per thread; it works for any number of rings.
#[derive(Debug, Clone, Default)]
pub struct LookupBuffer {
    /// The indices of the instances that the current lookup has picked.
    picked: Vec<u32>,
    /// For each instance, the ID of the last walk that picked it. Comparing with `walk_id` avoids clearing
    /// the list between walks.
    picked_in_walk: Vec<u32>,
    walk_id: u32,
    zone_counts: Vec<ZoneCount>,
}

#[derive(Debug, Clone, Copy)]
struct ZoneCount {
    /// The picked instances that count towards the zone's share of replicas.
    found: u32,
    /// All picked instances of the zone, including those that extend the replica set.
    examined: u32,
}

/// One step of a clockwise walk around the ring: a token, and whether its owner was picked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WalkStep {
    /// The token's position in [`Topology::tokens`].
    pub position: usize,
    /// The index of the token's owner.
    pub instance: u32,
    /// Whether the owner was picked as a replica, or why it was skipped.
    pub outcome: Result<PickedOwner, SkipReason>,
}

/// The outcome of a walk step in which the token's owner was added to the replica set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PickedOwner {
    /// Whether the owner's state extends the replica set by one.
    pub extends: bool,
}

/// Why a walk skipped a token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SkipReason {
    /// The token's owner is already in the replica set.
    SameInstance,
    /// The owner's zone already has its share of replicas.
    ZoneHasReplica,
}

/// The walk of a key, token by token, and its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WalkTrace {
    /// The tokens visited, in order.
    pub steps: Vec<WalkStep>,
    /// The indices of the picked instances, in order, healthy or not.
    pub taken: Vec<u32>,
}

impl Ring {
    /// Prepares `desc` for lookups, without the excluded zones.
    pub fn new(desc: &Desc, config: RingConfig) -> Self {
        let instances = visible_instances(desc, &config);
        let topology = Arc::new(Topology::new(&instances));
        Self { config, instances, topology }
    }

    /// Updates to a newer `desc`. Only rebuilds the topology if necessary.
    pub fn update(&mut self, desc: &Desc) -> RingUpdate {
        let instances = visible_instances(desc, &self.config);
        let update = compare_instances(&self.instances, &instances);
        match update {
            RingUpdate::Equal => return update,
            RingUpdate::EqualButStatesAndTimestamps => {}
            RingUpdate::Different => self.topology = Arc::new(Topology::new(&instances)),
        }
        self.instances = instances;
        update
    }

    pub fn config(&self) -> &RingConfig {
        &self.config
    }

    /// Tokens, owners and zones.
    pub fn topology(&self) -> &Arc<Topology> {
        &self.topology
    }

    /// All visible instances with their IDs, in the order of the IDs.
    pub fn instances(&self) -> &[(Arc<str>, InstanceDesc)] {
        &self.instances
    }

    /// The instance with this index.
    #[inline]
    pub fn instance(&self, index: u32) -> &InstanceDesc {
        &self.instances[index as usize].1
    }

    /// The ID of the instance with this index.
    pub fn id(&self, index: u32) -> &Arc<str> {
        &self.instances[index as usize].0
    }

    /// The index of the instance with this ID.
    pub fn index_of(&self, id: &str) -> Option<u32> {
        self.instances
            .binary_search_by(|(instance_id, _)| (**instance_id).cmp(id))
            .ok()
            .map(|index| index as u32)
    }

    /// Returns the heartbeat check for the time `now` and this ring's timeout.
    pub fn health_at(&self, now: WallTime) -> HeartbeatHealth {
        HeartbeatHealth::at(now, self.config.heartbeat_timeout)
    }

    /// The replicas of `key` (`Ring.Get`).
    pub fn get<'b>(
        &self,
        key: u32,
        operation: Operation,
        health: HeartbeatHealth,
        buffer: &'b mut LookupBuffer,
    ) -> Result<ReplicationSet<'b>, RingError> {
        self.get_with_replication_factor(key, operation, health, self.config.replication_factor, buffer)
    }

    /// Like [`Self::get`], but with more replicas than configured (`GetWithOptions(WithReplicationFactor)`). Smaller
    /// numbers are raised to the configured one.
    pub fn get_with_replication_factor<'b>(
        &self,
        key: u32,
        operation: Operation,
        health: HeartbeatHealth,
        replication_factor: usize,
        buffer: &'b mut LookupBuffer,
    ) -> Result<ReplicationSet<'b>, RingError> {
        if self.topology.tokens().is_empty() {
            return Err(RingError::EmptyRing);
        }
        let configured_factor = self.config.replication_factor;
        let replication_factor = replication_factor.max(configured_factor);
        if replication_factor > configured_factor && !self.config.strategy.supports_expanded_replication() {
            return Err(RingError::ReplicationFactor {
                asked: replication_factor,
                configured: configured_factor,
            });
        }
        self.walk(key, operation, replication_factor, buffer, |_| {});
        self.filter_healthy(operation, health, replication_factor, &mut buffer.picked)
    }

    /// The steps of [`Self::get`] for `key`, token by token.
    pub fn trace(&self, key: u32, operation: Operation, buffer: &mut LookupBuffer) -> WalkTrace {
        let mut steps = Vec::new();
        buffer.picked.clear();
        if !self.topology.tokens().is_empty() {
            self.walk(key, operation, self.config.replication_factor, buffer, |step| steps.push(step));
        }
        WalkTrace { steps, taken: buffer.picked.clone() }
    }

    /// The instances that a push of `key` picks, healthy or not. Unlike [`Self::trace`], this doesn't allocate.
    pub fn push_replicas<'b>(&self, key: u32, buffer: &'b mut LookupBuffer) -> &'b [u32] {
        buffer.picked.clear();
        if !self.topology.tokens().is_empty() {
            self.walk(key, Operation::WRITE_NO_EXTEND, self.config.replication_factor, buffer, |_| {});
        }
        &buffer.picked
    }

    /// Fills `buffer.picked` with the distinct instances for `key`, healthy or not (`findInstancesForKey`). The ring
    /// must have tokens.
    #[inline]
    fn walk(
        &self,
        key: u32,
        operation: Operation,
        replication_factor: usize,
        buffer: &mut LookupBuffer,
        mut on_step: impl FnMut(WalkStep),
    ) {
        let topology = &*self.topology;
        let zone_aware = self.config.zone_awareness_enabled;
        let target_per_zone = (replication_factor / self.config.replication_factor.max(1)).max(1) as u32;
        let mut unfilled_zone_count = topology.zones().len();
        let mut target_count = replication_factor;
        buffer.start_walk(self.instances.len(), if zone_aware { unfilled_zone_count } else { 0 });

        let owners = topology.owners();
        let start = topology.search(key);
        for position in (start..owners.len()).chain(0..start) {
            if buffer.picked.len() >= target_count.min(self.instances.len())
                || zone_aware && unfilled_zone_count == 0
            {
                break;
            }
            let instance = owners[position];
            if buffer.is_picked(instance) {
                on_step(WalkStep { position, instance, outcome: Err(SkipReason::SameInstance) });
                continue;
            }
            let InstanceDesc { zone, state, .. } = self.instance(instance);
            let extends = operation.extends_replica_set_on(*state);
            if zone_aware && !zone.is_empty() {
                let zone_size = topology.instances_per_zone()[topology.zone_of(instance)];
                let zone_count = &mut buffer.zone_counts[topology.zone_of(instance)];
                if zone_count.found >= target_per_zone {
                    on_step(WalkStep { position, instance, outcome: Err(SkipReason::ZoneHasReplica) });
                    continue;
                }
                zone_count.examined += 1;
                // An instance that extends the replica set doesn't count towards its zone's share, so another
                // instance of that zone may be picked.
                zone_count.found += u32::from(!extends);
                if zone_count.found >= target_per_zone || zone_count.examined >= zone_size {
                    unfilled_zone_count -= 1;
                }
            }
            target_count += usize::from(extends);
            buffer.pick(instance);
            on_step(WalkStep { position, instance, outcome: Ok(PickedOwner { extends }) });
        }
    }

    /// Removes unhealthy instances from `picked` and checks whether enough are left (`ReplicationStrategy.Filter`).
    /// On an error `picked` stays as it was.
    #[inline]
    pub fn filter_healthy<'b>(
        &self,
        operation: Operation,
        health: HeartbeatHealth,
        replication_factor: usize,
        picked: &'b mut Vec<u32>,
    ) -> Result<ReplicationSet<'b>, RingError> {
        let required = self.config.strategy.required_healthy_count(replication_factor, picked.len());
        let is_healthy = |&instance: &u32| self.instance(instance).is_healthy(operation, health);
        let healthy_count = picked.iter().filter(|instance| is_healthy(instance)).count();
        if healthy_count < required {
            let unhealthy = picked.iter().filter(|instance| !is_healthy(instance));
            return Err(RingError::Quorum(QuorumError {
                strategy: self.config.strategy,
                zone_awareness_enabled: self.config.zone_awareness_enabled,
                required,
                found: healthy_count,
                unhealthy: unhealthy.map(|&instance| Arc::clone(&self.instance(instance).addr)).collect(),
            }));
        }
        if healthy_count < picked.len() {
            picked.retain(is_healthy);
        }
        Ok(ReplicationSet {
            instances: picked,
            max_errors: healthy_count - required,
            max_unavailable_zones: 0,
            zone_awareness_enabled: false,
        })
    }

    /// Every healthy instance, without a quorum (`GetAllHealthy`).
    pub fn get_all_healthy<'b>(
        &self,
        operation: Operation,
        health: HeartbeatHealth,
        buffer: &'b mut LookupBuffer,
    ) -> Result<ReplicationSet<'b>, RingError> {
        if self.instances.is_empty() {
            return Err(RingError::EmptyRing);
        }
        buffer.set_picked(
            (0..self.instances.len() as u32).filter(|&i| self.instance(i).is_healthy(operation, health)),
        );
        Ok(ReplicationSet {
            instances: &buffer.picked,
            max_errors: 0,
            max_unavailable_zones: 0,
            zone_awareness_enabled: false,
        })
    }

    /// The instances to query for a read of the whole ring (`GetReplicationSetForOperation`). Every instance
    /// counts, with or without tokens.
    pub fn replication_set_for_operation<'b>(
        &self,
        operation: Operation,
        health: HeartbeatHealth,
        buffer: &'b mut LookupBuffer,
    ) -> Result<ReplicationSet<'b>, RingError> {
        if self.topology.tokens().is_empty() {
            return Err(RingError::EmptyRing);
        }
        let all_instances = 0..self.instances.len() as u32;
        let is_healthy = |instance: u32| self.instance(instance).is_healthy(operation, health);
        if self.config.zone_awareness_enabled {
            let zones = self.topology.zones();
            let mut is_zone_failing = vec![false; zones.len()];
            for instance in all_instances.clone().filter(|&instance| !is_healthy(instance)) {
                is_zone_failing[self.topology.zone_of(instance)] = true;
            }
            let failing_zone_count = is_zone_failing.iter().filter(|&&is_failing| is_failing).count();
            let max_failing_zones = query_spare_zones(zones.len(), self.config.replication_factor);
            if failing_zone_count > max_failing_zones {
                return Err(RingError::TooManyUnhealthyInstances);
            }
            buffer.set_picked(
                all_instances.filter(|&instance| !is_zone_failing[self.topology.zone_of(instance)]),
            );
            return Ok(ReplicationSet {
                instances: &buffer.picked,
                max_errors: 0,
                max_unavailable_zones: max_failing_zones - failing_zone_count,
                zone_awareness_enabled: true,
            });
        }
        let required = self.whole_ring_read_quorum();
        buffer.set_picked(all_instances.filter(|&instance| is_healthy(instance)));
        match buffer.picked.len().checked_sub(required) {
            None => Err(RingError::TooManyUnhealthyInstances),
            Some(max_errors) => Ok(ReplicationSet {
                instances: &buffer.picked,
                max_errors,
                max_unavailable_zones: 0,
                zone_awareness_enabled: false,
            }),
        }
    }

    /// How many instances must be healthy for a read of the whole ring, without zone awareness.
    pub fn whole_ring_read_quorum(&self) -> usize {
        query_quorum(self.instances.len(), self.config.replication_factor)
    }
}

/// The instances of `desc` that aren't in an excluded zone.
fn visible_instances(desc: &Desc, config: &RingConfig) -> Vec<(Arc<str>, InstanceDesc)> {
    desc.ingesters
        .iter()
        .filter(|(_, instance)| !config.excluded_zones.contains(&instance.zone))
        .map(|(id, instance)| (Arc::clone(id), instance.clone()))
        .collect()
}

fn compare_instances(old: &[(Arc<str>, InstanceDesc)], new: &[(Arc<str>, InstanceDesc)]) -> RingUpdate {
    if old.len() != new.len() {
        return RingUpdate::Different;
    }
    let comparison = old.iter().zip(new).try_fold(RingUpdate::Equal, |current, ((id, a), (other_id, b))| {
        let same_location = id == other_id && a.addr == b.addr && a.zone == b.zone;
        let same_metadata = a.registered_timestamp == b.registered_timestamp
            && a.read_only == b.read_only
            && a.read_only_updated_timestamp == b.read_only_updated_timestamp;
        let same_tokens = a.tokens.shares_storage(&b.tokens) || a.tokens == b.tokens;
        if same_location && same_metadata && same_tokens {
            if a.timestamp == b.timestamp && a.state == b.state {
                ControlFlow::Continue(current)
            } else {
                ControlFlow::Continue(RingUpdate::EqualButStatesAndTimestamps)
            }
        } else {
            ControlFlow::Break(RingUpdate::Different)
        }
    });
    match comparison {
        ControlFlow::Break(update) | ControlFlow::Continue(update) => update,
    }
}

impl LookupBuffer {
    /// The result of the latest lookup.
    pub(crate) fn picked(&self) -> &[u32] {
        &self.picked
    }

    fn start_walk(&mut self, instance_count: usize, zone_count: usize) {
        self.picked.clear();
        self.zone_counts.clear();
        self.zone_counts.resize(zone_count, ZoneCount { found: 0, examined: 0 });
        self.walk_id = self.walk_id.wrapping_add(1);
        if self.picked_in_walk.len() < instance_count || self.walk_id == 0 {
            self.picked_in_walk.clear();
            self.picked_in_walk.resize(instance_count.max(self.picked_in_walk.capacity()), 0);
            self.walk_id = 1;
        }
    }

    #[inline]
    fn is_picked(&self, instance: u32) -> bool {
        self.picked_in_walk[instance as usize] == self.walk_id
    }

    #[inline]
    fn pick(&mut self, instance: u32) {
        self.picked_in_walk[instance as usize] = self.walk_id;
        self.picked.push(instance);
    }

    fn set_picked(&mut self, instances: impl Iterator<Item = u32>) {
        self.picked.clear();
        self.picked.extend(instances);
    }
}
