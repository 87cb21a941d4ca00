//! What became of the lines of all streams, from the ring's token ranges.

use std::collections::BTreeSet;
use std::ops::Range;

use super::account::{LineAccount, for_each_span};
use super::fate::{CLIENT_PATIENCE_SECS, Cause, LineState};
use super::keys::KeySet;
use super::replicas::ReplicaCache;
use super::routes::{Route, Routing};
use super::storage::{Chunk, CopyState, Index};
use super::timing::{Nanos, SECOND};
use crate::base::sort;
use crate::base::time::Instant;

/// Shares of all streams, each from 0 to 1.
#[derive(Debug, Clone, PartialEq)]
pub struct LineShares {
    /// The streams by the state of their worst accepted line. A stream that has none isn't in any set.
    pub(crate) streams: [KeySet; 4],
    /// Worst first. A stream can have several gaps.
    pub gaps: Vec<LineGap>,
    /// When the lines of those gaps were sent, oldest first.
    pub gap_seconds: Vec<Range<i64>>,
    /// The streams whose latest line is refused.
    pub waiting: f64,
    /// The streams that were refused for so long that their clients may have dropped lines.
    pub dropped: f64,
}

/// The lines that are in one state for one cause.
#[derive(Debug, Clone, PartialEq)]
pub struct LineGap {
    pub state: LineState,
    pub cause: Cause,
    /// The streams that have such lines.
    pub share: f64,
    /// The pods that the cause is about.
    pub pods: Vec<u32>,
    /// When the last of these lines becomes safe through the index, unless some never do by themselves.
    pub safe_at: Option<Instant>,
}

impl LineShares {
    /// The streams whose worst accepted line is in this state.
    pub fn of(&self, state: LineState) -> f64 {
        self.streams[state as usize].share()
    }

    /// Like [`LineAccount::stream_state`].
    pub fn state_of(&self, key: u32) -> Option<LineState> {
        LineState::ALL.into_iter().find(|state| self.streams[*state as usize].contains(key))
    }

    /// The keys of some streams in this state, however small their share is.
    pub fn examples(&self, state: LineState) -> impl Iterator<Item = u32> + Clone {
        self.streams[state as usize].examples()
    }
}

struct GapBuilder {
    state: LineState,
    cause: Cause,
    keys: KeySet,
    /// The keys of the route that is being walked, which arrive in ascending order.
    new_keys: KeySet,
    pods: BTreeSet<u32>,
    /// From its first to its last line in the period that is being walked.
    new_seconds: Option<Range<i64>>,
    last_upload: Option<Nanos>,
}

/// For each pod, when it uploads the index of some seconds' lines. Hundreds of key ranges ask for the same ones.
#[derive(Default)]
struct Uploads(Vec<Vec<(i64, Option<Nanos>)>>);

impl Uploads {
    fn get(&mut self, account: &LineAccount<'_>, pod: u32, second: i64) -> Option<Nanos> {
        self.0.resize(self.0.len().max(pod as usize + 1), Vec::new());
        let known = &mut self.0[pod as usize];
        match known.iter().find(|(other, _)| *other == second) {
            Some((_, upload)) => *upload,
            None => known.push_mut((second, account.upload_time(pod, second))).1,
        }
    }
}

impl LineAccount<'_> {
    pub fn shares(&self) -> LineShares {
        self.shares_of(self.seconds())
    }

    /// Only counts the lines that were sent in these seconds.
    pub fn shares_of(&self, seconds: Range<i64>) -> LineShares {
        self.count_shares(seconds, &mut ReplicaCache::default())
    }

    pub(super) fn count_shares(&self, seconds: Range<i64>, cache: &mut ReplicaCache) -> LineShares {
        let mut gaps = Vec::new();
        let mut gap_seconds = Vec::new();
        let mut outages = Outages::default();
        let mut ever_accepted = KeySet::default();
        for (seconds, routing) in
            self.ledger.routes.periods(seconds.start..seconds.end.min(self.seconds().end))
        {
            let accepted = match routing {
                Routing::Stored if self.do_chunk_reads_fail() => {
                    let gap = find_or_add_gap(&mut gaps, LineState::Hidden, Cause::ObjectStoreDown, None);
                    gap.keys = KeySet::all();
                    gap.new_seconds = Some(seconds.clone());
                    KeySet::all()
                }
                Routing::Stored => KeySet::all(),
                Routing::Routes(routes) => routes.iter().fold(KeySet::default(), |accepted, route| {
                    accepted.union(&self.walk(route, &seconds, cache, &mut gaps))
                }),
            };
            gap_seconds.extend(gaps.iter_mut().filter_map(|gap| gap.new_seconds.take()).reduce(hull));
            outages.add_period(&seconds, &accepted);
            ever_accepted = ever_accepted.union(&accepted);
        }
        sort::by(&mut gaps, |a, b| b.state.cmp(&a.state).then(a.cause.cmp(&b.cause)));

        let mut streams: [KeySet; 4] = Default::default();
        let mut counted = KeySet::default();
        for gap in &gaps {
            let in_state = &mut streams[gap.state as usize];
            *in_state = in_state.union(&gap.keys.without(&counted));
            counted = counted.union(&gap.keys);
        }
        streams[LineState::Safe as usize] = ever_accepted.without(&counted);
        let gaps = gaps.into_iter().map(|gap| LineGap {
            state: gap.state,
            cause: gap.cause,
            share: gap.keys.share(),
            pods: gap.pods.into_iter().collect(),
            safe_at: gap.last_upload.map(|uploaded| self.downloaded_at(uploaded)),
        });
        LineShares {
            streams,
            gaps: gaps.collect(),
            gap_seconds,
            waiting: outages.refused.share(),
            dropped: outages.dropped.share(),
        }
    }

    /// Adds the gaps in the lines that took this route, and returns the streams that it accepted.
    fn walk(
        &self,
        route: &Route,
        seconds: &Range<i64>,
        cache: &mut ReplicaCache,
        gaps: &mut Vec<GapBuilder>,
    ) -> KeySet {
        let pods: Vec<_> = route.pods.iter().flatten().copied().collect();
        let spans = self.pod_spans(&pods, seconds);
        let is_steady: Vec<_> =
            spans.iter().map(|spans| spans.iter().all(|span| self.is_on_schedule(span))).collect();
        let is_doubtful = self.doubtful_members(route, &is_steady);
        let replica_count = route.min_replica_count();
        let spare = self.plans.iter().map(|plan| plan.spare).max().unwrap_or(0);
        let doubtful_count = is_doubtful.iter().filter(|is_doubtful| **is_doubtful).count();
        if doubtful_count + spare < replica_count && route.surely_accepts_all() {
            return KeySet::all();
        }

        let has_enough_replicas = spare < replica_count && route.quorum() <= replica_count;
        let mut accepted = KeySet::default();
        let mut holders = Vec::new();
        let mut uploads = Uploads::default();
        cache.get(route).for_each_range(|keys, replicas| {
            if has_enough_replicas && !replicas.iter().any(|member| is_doubtful[*member as usize]) {
                return accepted.push(keys);
            }
            holders.clear();
            holders.extend(route.pods_of(replicas));
            if holders.len() < route.quorum() {
                return;
            }
            accepted.push(keys.clone());
            // Most ranges have enough holders to which nothing has happened.
            let steady_holders = holders.iter().copied().filter(|pod| is_steady[*pod as usize]);
            if !self.plans.iter().all(|plan| plan.always_uses_one_of(steady_holders.clone())) {
                for_each_span(&holders, &spans, |seconds, copies| {
                    self.add_to_gaps(&keys, seconds, copies, &mut uploads, gaps)
                });
            }
        });
        for gap in gaps {
            gap.keys = gap.keys.union(&std::mem::take(&mut gap.new_keys));
        }
        accepted
    }

    /// For each member, whether queries may miss its copy for any reason but leaving out that one replica.
    fn doubtful_members(&self, route: &Route, is_steady: &[bool]) -> Vec<bool> {
        let members = &route.members;
        // Otherwise a stream may have two replicas in one zone.
        let has_one_per_zone = route.is_zone_aware && members.iter().all(|member| !member.zone.is_empty());
        let mut is_doubtful = vec![false; members.len()];
        for plan in &self.plans {
            let mut first_members = vec![None; plan.groups.iter().flatten().max().map_or(0, |last| last + 1)];
            for (index, pod) in route.pods.iter().enumerate() {
                let steady_pod = pod.filter(|pod| is_steady[*pod as usize]);
                let group = steady_pod.and_then(|pod| plan.groups[pod as usize]);
                is_doubtful[index] |= !group.is_some_and(|group| {
                    let first = *first_members[group].get_or_insert(index);
                    first == index || has_one_per_zone && members[first].zone == members[index].zone
                });
            }
        }
        is_doubtful
    }

    /// Whether these copies are where their age alone would put them.
    fn is_on_schedule(&self, (seconds, copy): &(Range<i64>, CopyState)) -> bool {
        let is_due = |second: i64| second * SECOND + self.ledger.timing.flush_after <= self.now;
        let is_flushed =
            copy.index == Index::Everywhere || copy.has_index_on_disk() && is_due(seconds.end - 1);
        is_flushed && !self.do_chunk_reads_fail() || copy.chunk == Chunk::Memory && !is_due(seconds.start)
    }

    fn add_to_gaps(
        &self,
        keys: &Range<u64>,
        seconds: Range<i64>,
        copies: &[(u32, CopyState)],
        uploads: &mut Uploads,
        gaps: &mut Vec<GapBuilder>,
    ) {
        let state = self.state(copies);
        if state == LineState::Safe {
            return;
        }
        let cause = self.cause(copies);
        let upload = copies.iter().filter_map(|(pod, _)| uploads.get(self, *pod, seconds.end - 1)).min();
        let gap = find_or_add_gap(gaps, state, cause, upload);
        gap.new_keys.push(keys.clone());
        gap.new_seconds = Some(gap.new_seconds.take().into_iter().fold(seconds, hull));
        gap.last_upload = gap.last_upload.zip(upload).map(|(a, b)| a.max(b));
        let causing = copies.iter().filter(|(pod, copy)| self.cause_of_copy(*pod, *copy) == cause);
        gap.pods.extend(causing.map(|(pod, _)| *pod));
    }
}

fn find_or_add_gap(
    gaps: &mut Vec<GapBuilder>,
    state: LineState,
    cause: Cause,
    last_upload: Option<Nanos>,
) -> &mut GapBuilder {
    match gaps.iter().position(|gap| gap.state == state && gap.cause == cause) {
        Some(index) => &mut gaps[index],
        None => gaps.push_mut(GapBuilder {
            state,
            cause,
            keys: KeySet::default(),
            new_keys: KeySet::default(),
            pods: BTreeSet::new(),
            new_seconds: None,
            last_upload,
        }),
    }
}

fn hull(a: Range<i64>, b: Range<i64>) -> Range<i64> {
    a.start.min(b.start)..a.end.max(b.end)
}

/// Follows for how long each stream has been refused.
#[derive(Default)]
struct Outages {
    /// The streams that have been refused ever since each of these seconds.
    ongoing: Vec<(i64, KeySet)>,
    refused: KeySet,
    dropped: KeySet,
}

impl Outages {
    fn add_period(&mut self, seconds: &Range<i64>, accepted: &KeySet) {
        let refused = KeySet::all().without(accepted);
        self.ongoing.push((seconds.start, refused.without(&self.refused)));
        self.refused = refused;
        self.ongoing.retain_mut(|(since, keys)| {
            *keys = keys.without(accepted);
            let has_given_up = seconds.end - *since > CLIENT_PATIENCE_SECS;
            if has_given_up {
                self.dropped = self.dropped.union(keys);
            }
            !has_given_up && !keys.is_empty()
        });
    }
}
