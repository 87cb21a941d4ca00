//! The facts of a ring that matter for losses: which ingesters have copies of which share of the streams, and which
//! ones queries need.

use super::{random_ring, zone_sizes};
use crate::base::prng::Prng;
use crate::cluster::endpoints::ring::RingPage;
use crate::dskit::ring::{
    Operation, Ring, RingConfig, ShownState, push_quorum, query_quorum, query_spare_zones, token_distance,
};

/// Loki's default.
pub(crate) const TOKENS: usize = 128;

/// The share of streams whose copies, so many each, are all on lost ingesters: the mean over every ring.
pub(crate) fn none_left(ingesters: usize, lost: usize, copies: usize) -> f64 {
    let next = |share: f64, one: usize| {
        share * lost.saturating_sub(one) as f64 / ingesters.saturating_sub(one).max(1) as f64
    };
    (0..copies).fold(1.0, next)
}

/// Ingesters are bits, in the order of their names.
#[derive(Debug)]
pub(crate) struct Holders {
    /// Sets of ingesters, with the share of the hash space whose copies they have.
    pub(crate) copies: Vec<(u128, f64)>,
    /// The ingesters of each zone; none without zone awareness.
    pub(crate) zones: Vec<u128>,
    pub(crate) ingesters: usize,
    /// Those that already take no part in requests.
    pub(crate) down: u128,
    /// Those that take no pushes, but answer queries: they are leaving, or haven't joined yet.
    pub(crate) closed: u128,
    pub(crate) replication_factor: usize,
}

impl Holders {
    /// A ring whose tokens are drawn at random, with so many ingesters in each zone.
    pub(crate) fn drawn(
        ingesters: usize,
        replication_factor: usize,
        sizes: &[usize],
        aware: bool,
        seed: u64,
    ) -> Self {
        let mut prng = Prng::stream(seed, "what if", ingesters as u64);
        let tokens = (0..ingesters).map(|_| (0..TOKENS).map(|_| prng.next_u64() as u32).collect());
        let config =
            RingConfig { replication_factor, zone_awareness_enabled: aware, ..RingConfig::default() };
        Self::new(&random_ring::ring(tokens, &zone_sizes::dealt(sizes), config), 0, 0)
    }

    /// The ring of a page. States and heartbeats decide who takes part in requests, as they do for distributors and queriers.
    pub(crate) fn of_page(page: &RingPage, replication_factor: usize, aware: bool) -> Self {
        let config =
            RingConfig { replication_factor, zone_awareness_enabled: aware, ..RingConfig::default() };
        let without = |operation: Operation| {
            let takes_part = |id: &str| match page.shown_state(id) {
                ShownState::Stated(state) => operation.is_healthy(state),
                ShownState::Unhealthy => false,
            };
            let ids = page.desc.ingesters.keys().enumerate();
            ids.fold(0, |without, (place, id)| without | u128::from(!takes_part(id)) << place)
        };
        let down = without(Operation::READ);
        Self::new(&Ring::new(&page.desc, config), down, without(Operation::WRITE_NO_EXTEND) & !down)
    }

    fn new(ring: &Ring, down: u128, closed: u128) -> Self {
        let parts = random_ring::copies(ring);
        let mut before = parts.last().map_or(0, |(token, _)| *token);
        let mut copies = Vec::with_capacity(parts.len());
        for (token, taken) in parts {
            let bits = taken.iter().fold(0, |bits, one| bits | 1_u128 << one);
            copies.push((bits, token_distance(before, token) as f64 / 4_294_967_296.0));
            before = token;
        }
        copies.sort_unstable_by_key(|(bits, _)| *bits);
        copies.dedup_by(|next, kept| {
            let is_same = next.0 == kept.0;
            if is_same {
                kept.1 += next.1;
            }
            is_same
        });
        let topology = ring.topology();
        let ingesters = ring.instances().len();
        let zones = if ring.config().zone_awareness_enabled { topology.zones().len() } else { 0 };
        let mut zones = vec![0; zones];
        for one in 0..ingesters as u32 {
            if let Some(zone) = zones.get_mut(topology.zone_of(one)) {
                *zone |= 1 << one;
            }
        }
        let replication_factor = ring.config().replication_factor;
        Self { copies, zones, ingesters, down, closed, replication_factor }
    }

    /// Those that can still be lost.
    pub(crate) fn up(&self) -> Vec<usize> {
        (0..self.ingesters).filter(|one| self.down >> one & 1 == 0).collect()
    }

    /// How many copies a stream has.
    pub(crate) fn held(&self) -> usize {
        self.copies.iter().map(|(copies, _)| copies.count_ones() as usize).max().unwrap_or_default()
    }

    /// How many of them a push needs.
    pub(crate) const fn needed(&self) -> usize {
        push_quorum(self.replication_factor)
    }

    /// The shares of streams that can't be written without these ingesters, and of those that have no copy left.
    pub(crate) fn without(&self, lost: u128) -> (f64, f64) {
        let (needed, left) = (self.needed() as u32, !(lost | self.down));
        self.copies.iter().fold((0.0, 0.0), |(refused, gone), (copies, share)| match copies & left {
            0 => (refused + share, gone + share),
            some if (some & !self.closed).count_ones() < needed => (refused + share, gone),
            _ => (refused, gone),
        })
    }

    /// The share of streams that can't be written without these ingesters.
    pub(crate) fn refused(&self, lost: u128) -> f64 {
        self.without(lost).0
    }

    /// Whether queries of recent logs fail without them.
    pub(crate) fn queries_fail(&self, lost: u128) -> bool {
        let lost = lost | self.down;
        if !self.zones.is_empty() {
            let hit = self.zones.iter().filter(|zone| *zone & lost != 0).count();
            return hit > query_spare_zones(self.zones.len(), self.replication_factor);
        }
        let alive = self.ingesters - lost.count_ones() as usize;
        alive < query_quorum(self.ingesters, self.replication_factor)
    }
}
