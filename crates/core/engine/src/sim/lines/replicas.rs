//! The replicas of every token range. Finding them means sorting the ring, so routes with the same members share them.

use std::ops::Range;
use std::sync::Arc;

use super::keys::KEY_COUNT;
use super::routes::Route;
use crate::base::prng::Prng;
use crate::dskit::ring::{LookupBuffer, Tokens};

/// This many ranges take 64 MB with three replicas each.
pub(super) const MAX_RANGES: usize = 4_000_000;

#[derive(Debug)]
pub(super) struct ReplicaTable {
    route: Route,
    tokens: Vec<u32>,
    /// As many members for each range as the replication factor, padded with `u32::MAX`.
    replicas: Vec<u32>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct ReplicaCache {
    /// If set, each member has this many random tokens in place of its own.
    pub(super) token_count: Option<usize>,
    pub(super) tables: Vec<Arc<ReplicaTable>>,
}

impl ReplicaCache {
    pub(super) fn get(&mut self, route: &Route) -> Arc<ReplicaTable> {
        if let Some(table) = self.tables.iter().find(|table| table.route.has_same_ring(route)) {
            return Arc::clone(table);
        }
        if self.tables.iter().map(|table| table.tokens.len()).sum::<usize>() > MAX_RANGES {
            self.tables.clear();
        }
        Arc::clone(self.tables.push_mut(Arc::new(ReplicaTable::new(route, self.token_count))))
    }
}

impl ReplicaTable {
    fn new(route: &Route, token_count: Option<usize>) -> Self {
        let ring = route.to_ring(&|own| match own.first().zip(token_count) {
            Some((first, count)) => random_tokens(*first, count),
            None => own.clone(),
        });
        let tokens = ring.topology().tokens().to_vec();
        let mut buffer = LookupBuffer::default();
        let mut replicas = Vec::with_capacity((tokens.len() + 1) * route.replication_factor);
        for start in [0].iter().chain(&tokens) {
            let end = replicas.len() + route.replication_factor;
            replicas.extend_from_slice(ring.push_replicas(*start, &mut buffer));
            replicas.resize(end, u32::MAX);
        }
        Self { route: route.clone(), tokens, replicas }
    }

    /// Visits every range in ascending order, with the members that are its replicas.
    pub(super) fn for_each_range(&self, mut visit: impl FnMut(Range<u64>, &[u32])) {
        let ends = self.tokens.iter().map(|token| u64::from(*token)).chain([KEY_COUNT]);
        let mut start = 0;
        for (end, mut replicas) in ends.zip(self.replicas.chunks(self.route.replication_factor)) {
            while let [rest @ .., u32::MAX] = replicas {
                replicas = rest;
            }
            if start < end {
                visit(start..end, replicas);
            }
            start = end;
        }
    }
}

fn random_tokens(seed: u32, count: usize) -> Tokens {
    let mut prng = Prng::stream(seed.into(), "tokens", 0);
    let mut tokens: Vec<_> = (0..count).map(|_| prng.next_u64() as u32).collect();
    tokens.sort_unstable();
    tokens.into_iter().collect()
}
