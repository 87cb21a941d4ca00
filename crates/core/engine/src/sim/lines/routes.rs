//! Which ingesters took the lines of each stream, at each time of the run.

use std::ops::Range;
use std::sync::Arc;

use crate::base::sort;
use crate::base::time::Instant;
use crate::dskit::ring::{Desc, InstanceDesc, LookupBuffer, Ring, RingConfig, Tokens, push_quorum};

/// An entry of the ring, without what changes often.
#[derive(Debug)]
pub(super) struct Member {
    pub(super) id: Arc<str>,
    pub(super) addr: Arc<str>,
    pub(super) ip: Option<u32>,
    pub(super) zone: Arc<str>,
    pub(super) tokens: Tokens,
}

/// Where the requests of one distributor or querier end up.
#[derive(Debug, Clone)]
pub(super) struct Route {
    pub(super) replication_factor: usize,
    pub(super) is_zone_aware: bool,
    /// Sorted by ID. Routes share the members, and the list, while those are unchanged.
    pub(super) members: Arc<[Arc<Member>]>,
    /// For each member, the pod that serves its requests. `None` if it is skipped or doesn't respond.
    pub(super) pods: Vec<Option<u32>>,
}

#[derive(Debug, Clone)]
pub(super) enum Routing {
    /// The distinct routes of the distributors. Without any, all lines are refused.
    Routes(Arc<[Route]>),
    /// All lines were accepted and every reader has their index, so their routes were dropped.
    Stored,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct RouteHistory {
    /// Each period's first second. It lasts until the next one begins.
    periods: Vec<(i64, Routing)>,
    /// The first whole second after the latest event.
    pub(crate) next_sample_at: Instant,
}

impl RouteHistory {
    pub(crate) fn first_second(&self) -> Option<i64> {
        self.periods.first().map(|(second, _)| *second)
    }

    pub(super) fn latest(&self) -> &[Route] {
        match self.periods.last() {
            Some((_, Routing::Routes(routes))) => routes,
            _ => &[],
        }
    }

    pub(super) fn record(&mut self, second: i64, routes: Vec<Route>) {
        if self.periods.is_empty() || self.latest() != routes {
            self.periods.push((second, Routing::Routes(routes.into())));
        }
    }

    pub(crate) fn age(&mut self, seconds: i64) {
        self.periods.iter_mut().for_each(|(start, _)| *start -= seconds);
    }

    /// The periods, cut to `seconds`.
    pub(super) fn periods(&self, seconds: Range<i64>) -> impl Iterator<Item = (Range<i64>, &Routing)> {
        self.periods.iter().enumerate().filter_map(move |(index, (start, routing))| {
            let end = self.periods.get(index + 1).map_or(i64::MAX, |(next, _)| *next);
            let cut = seconds.start.max(*start)..seconds.end.min(end);
            (!cut.is_empty()).then_some((cut, routing))
        })
    }

    /// Drops the routes of past periods whose lines are safe for good. `is_stored` says that of one pod's copies.
    pub(crate) fn compact(&mut self, is_stored: &dyn Fn(u32, Range<i64>) -> bool) {
        for next in 1..self.periods.len() {
            let end = self.periods[next].0;
            let (start, routing) = &mut self.periods[next - 1];
            let is_settled = |route: &Route| {
                // An accepted line has a quorum of copies, so fewer pods than that can't have all of them.
                let mut unstored = route.pods.iter().flatten().filter(|pod| !is_stored(**pod, *start..end));
                unstored.nth(route.quorum() - 1).is_none() && route.surely_accepts_all()
            };
            if matches!(routing, Routing::Routes(routes) if !routes.is_empty() && routes.iter().all(is_settled))
            {
                *routing = Routing::Stored;
            }
        }
        self.periods.dedup_by(|(_, later), (_, earlier)| {
            matches!((later, earlier), (Routing::Stored, Routing::Stored))
        });
    }

    #[cfg(test)]
    pub(crate) fn period_count(&self) -> usize {
        self.periods.len()
    }
}

impl PartialEq for Route {
    fn eq(&self, other: &Self) -> bool {
        self.has_same_ring(other) && self.pods == other.pods
    }
}

impl Route {
    pub(super) fn quorum(&self) -> usize {
        push_quorum(self.replication_factor)
    }

    pub(super) fn has_same_ring(&self, other: &Self) -> bool {
        self.replication_factor == other.replication_factor
            && self.is_zone_aware == other.is_zone_aware
            && Arc::ptr_eq(&self.members, &other.members)
    }

    pub(super) fn surely_accepts_all(&self) -> bool {
        self.min_replica_count() >= self.quorum() + self.pods.iter().filter(|pod| pod.is_none()).count()
    }

    /// Whether every push would still succeed without one more ingester.
    pub(super) fn has_spare(&self) -> bool {
        let missing = self.members.iter().zip(&self.pods).filter(|(_, pod)| pod.is_none());
        self.min_replica_count()
            > self.quorum() + self.count_places(missing.map(|(member, _)| &member.zone).collect())
    }

    pub(super) fn min_replica_count(&self) -> usize {
        let owners = self.members.iter().filter(|member| !member.tokens.is_empty());
        self.count_places(owners.map(|member| &member.zone).collect()).min(self.replication_factor)
    }

    /// How many copies of a stream fit on members with these zones.
    fn count_places(&self, mut zones: Vec<&Arc<str>>) -> usize {
        if self.is_zone_aware {
            sort::by(&mut zones, Ord::cmp);
            zones.dedup();
        }
        zones.len()
    }

    /// The pods that take a line of one stream.
    pub(super) fn holders(&self, key: u32) -> Vec<u32> {
        // A walk decides about an instance at its first token, so the other tokens needn't be sorted into a ring.
        let ring = self.to_ring(&|tokens| {
            let next = tokens.get(tokens.partition_point(|token| *token <= key)).or(tokens.first());
            next.copied().into_iter().collect()
        });
        self.pods_of(ring.push_replicas(key, &mut LookupBuffer::default())).collect()
    }

    pub(super) fn pods_of(&self, replicas: &[u32]) -> impl Iterator<Item = u32> {
        replicas.iter().filter_map(|member| self.pods[*member as usize])
    }

    pub(super) fn to_ring(&self, select_tokens: &dyn Fn(&Tokens) -> Tokens) -> Ring {
        let entries = self.members.iter().map(|member| {
            let tokens = select_tokens(&member.tokens);
            (
                Arc::clone(&member.id),
                InstanceDesc { zone: Arc::clone(&member.zone), tokens, ..InstanceDesc::default() },
            )
        });
        let config = RingConfig {
            replication_factor: self.replication_factor,
            zone_awareness_enabled: self.is_zone_aware,
            ..RingConfig::default()
        };
        Ring::new(&entries.collect::<Desc>(), config)
    }
}
