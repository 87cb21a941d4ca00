//! `ReplicaMap`: a summary of a ring for evaluating ingester losses. It records which ingesters replicate
//! which share of the streams, and how many ingesters a query needs.

use ringside_cluster::endpoints::ring::RingPage;
use ringside_engine::base::prng::Prng;
use ringside_engine::dskit::ring::{
    DisplayedState, Operation, Ring, RingConfig, push_quorum, query_quorum, query_spare_zones, token_distance,
};

use super::{random_ring, zone_sizes};

/// Loki's default for `num_tokens`.
pub(crate) const TOKENS_PER_INGESTER: usize = 128;

/// The share of streams whose replicas are all on lost ingesters, averaged over all rings.
pub(crate) fn share_without_replicas(ingester_count: usize, lost_count: usize, replica_count: usize) -> f64 {
    let multiply_by_loss_chance = |share: f64, replica: usize| {
        share * lost_count.saturating_sub(replica) as f64
            / ingester_count.saturating_sub(replica).max(1) as f64
    };
    (0..replica_count).fold(1.0, multiply_by_loss_chance)
}

/// Which ingesters replicate which share of a ring. Sets of ingesters are bit sets, with the bits in the
/// order of the ingesters' names.
#[derive(Debug)]
pub(crate) struct ReplicaMap {
    /// Each replica set, with the share of the hash space that it holds.
    pub(crate) replica_sets: Vec<(u128, f64)>,
    /// The ingesters of each zone as a bit set; empty without zone awareness.
    pub(crate) zones: Vec<u128>,
    pub(crate) ingester_count: usize,
    /// The bit set of ingesters that are already excluded from all requests, before any further loss.
    pub(crate) already_down: u128,
    /// Ingesters that answer queries but don't accept pushes, because they are leaving or haven't joined yet.
    pub(crate) query_only: u128,
    pub(crate) replication_factor: usize,
}

impl ReplicaMap {
    /// Builds the map for a ring with random tokens and the given number of ingesters in each zone.
    pub(crate) fn random(
        ingester_count: usize,
        replication_factor: usize,
        zone_sizes: &[usize],
        zone_awareness_enabled: bool,
        seed: u64,
    ) -> Self {
        let mut prng = Prng::stream(seed, "what if", ingester_count as u64);
        let tokens =
            (0..ingester_count).map(|_| (0..TOKENS_PER_INGESTER).map(|_| prng.next_u64() as u32).collect());
        let config = RingConfig { replication_factor, zone_awareness_enabled, ..RingConfig::default() };
        Self::new(&random_ring::build_ring(tokens, &zone_sizes::assign_zones(zone_sizes), config), 0, 0)
    }

    /// Builds the map from a `/ring` response. States and heartbeats decide which ingesters take part in
    /// requests, as they do for distributors and queriers.
    pub(crate) fn from_ring_response(
        page: &RingPage,
        replication_factor: usize,
        zone_awareness_enabled: bool,
    ) -> Self {
        let config = RingConfig { replication_factor, zone_awareness_enabled, ..RingConfig::default() };
        let excluded_from = |operation: Operation| {
            let is_usable = |id: &str| match page.shown_state(id) {
                DisplayedState::Stated(state) => operation.is_healthy(state),
                DisplayedState::Unhealthy => false,
            };
            let ids = page.desc.ingesters.keys().enumerate();
            ids.fold(0, |excluded, (index, id)| excluded | u128::from(!is_usable(id)) << index)
        };
        let down = excluded_from(Operation::READ);
        Self::new(&Ring::new(&page.desc, config), down, excluded_from(Operation::WRITE_NO_EXTEND) & !down)
    }

    fn new(ring: &Ring, down: u128, query_only: u128) -> Self {
        let ranges = random_ring::replica_sets(ring);
        let mut previous_token = ranges.last().map_or(0, |(token, _)| *token);
        let mut replica_sets = Vec::with_capacity(ranges.len());
        for (token, replicas) in ranges {
            let bits = replicas.iter().fold(0, |bits, ingester| bits | 1_u128 << ingester);
            replica_sets.push((bits, token_distance(previous_token, token) as f64 / 4_294_967_296.0));
            previous_token = token;
        }
        replica_sets.sort_unstable_by_key(|(bits, _)| *bits);
        replica_sets.dedup_by(|next, previous| {
            let is_same = next.0 == previous.0;
            if is_same {
                previous.1 += next.1;
            }
            is_same
        });
        let topology = ring.topology();
        let ingester_count = ring.instances().len();
        let zone_count = if ring.config().zone_awareness_enabled { topology.zones().len() } else { 0 };
        let mut zones = vec![0; zone_count];
        for ingester in 0..ingester_count as u32 {
            if let Some(zone) = zones.get_mut(topology.zone_of(ingester)) {
                *zone |= 1 << ingester;
            }
        }
        let replication_factor = ring.config().replication_factor;
        Self { replica_sets, zones, ingester_count, already_down: down, query_only, replication_factor }
    }

    /// The indices of the ingesters that aren't down, and so can still be lost.
    pub(crate) fn live_ingesters(&self) -> Vec<usize> {
        (0..self.ingester_count).filter(|ingester| self.already_down >> ingester & 1 == 0).collect()
    }

    pub(crate) fn replicas_per_stream(&self) -> usize {
        self.replica_sets.iter().map(|(replicas, _)| replicas.count_ones() as usize).max().unwrap_or_default()
    }

    /// The number of replicas that must accept a push.
    pub(crate) const fn write_quorum(&self) -> usize {
        push_quorum(self.replication_factor)
    }

    /// Returns the share of streams that can't be written without the `lost` ingesters, and the share that
    /// has no replica left.
    pub(crate) fn loss_impact(&self, lost: u128) -> (f64, f64) {
        let (quorum, surviving) = (self.write_quorum() as u32, !(lost | self.already_down));
        self.replica_sets.iter().fold((0.0, 0.0), |(unwritable, without_replicas), (replicas, share)| {
            match replicas & surviving {
                0 => (unwritable + share, without_replicas + share),
                survivors if (survivors & !self.query_only).count_ones() < quorum => {
                    (unwritable + share, without_replicas)
                }
                _ => (unwritable, without_replicas),
            }
        })
    }

    /// The share of streams that can't be written without the `lost` ingesters.
    pub(crate) fn unwritable_share(&self, lost: u128) -> f64 {
        self.loss_impact(lost).0
    }

    /// The share of streams that have at most `copies` left. `None` if no tokens could make a stream so unlucky.
    pub(crate) fn share_with_copies_up_to(&self, copies: usize, lost: u128) -> Option<f64> {
        let zones_hit = self.zones.iter().filter(|zone| *zone & lost != 0).count();
        let most_lost = if self.zones.is_empty() { lost.count_ones() as usize } else { zones_hit };
        let thin = self
            .replica_sets
            .iter()
            .filter(|(replicas, _)| (replicas & !lost).count_ones() as usize <= copies);
        (self.replicas_per_stream() <= copies + most_lost).then(|| thin.map(|(_, share)| share).sum())
    }

    /// How many ingesters or zones a query leaves out once these are forgotten. `None` if queries fail then.
    pub(crate) fn query_spare_without(&self, forgotten: u128) -> Option<usize> {
        let count = self.ingester_count - forgotten.count_ones() as usize;
        match self.zones.iter().filter(|zone| *zone & !forgotten != 0).count() {
            0 => count.checked_sub(query_quorum(count, self.replication_factor)),
            zones => Some(query_spare_zones(zones, self.replication_factor)),
        }
    }

    /// Whether queries of recent logs fail without the `lost` ingesters.
    pub(crate) fn queries_fail(&self, lost: u128) -> bool {
        let lost = lost | self.already_down;
        if !self.zones.is_empty() {
            let zones_hit = self.zones.iter().filter(|zone| *zone & lost != 0).count();
            return zones_hit > query_spare_zones(self.zones.len(), self.replication_factor);
        }
        let alive_count = self.ingester_count - lost.count_ones() as usize;
        alive_count < query_quorum(self.ingester_count, self.replication_factor)
    }
}
