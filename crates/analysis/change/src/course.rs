//! `Course`: how a run went, moment by moment. It gives the outcome of any stretch.
//!
//! The driver fills one from the requests that it sends, and Simulate from its status.

use std::ops::{Range, RangeInclusive};
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Repair, Simulation};

use super::hindrance::Hindrance;
use super::lines::LineVerdict;
use super::outcome::{
    AssumedTime, EventOutcome, LineOutcome, RequestLevel, RequestOutcome, Unsimulated, UntilRepaired,
};

const KINDS: [RequestKind; 2] = [RequestKind::Pushes, RequestKind::Queries];
/// The last queries before a repair succeed in a later try, so their failures end up to this much earlier.
const MAX_RETRY_TIME: Duration = Duration::from_secs(15);
/// Within this time, gossip tells all distributors that an ingester has left.
const HANDOVER_TIME: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Moment {
    /// By `RequestKind`.
    requests: [RequestLevel; 2],
    pub lines: LineVerdict,
    awaits: Option<Repair>,
    rests_on: Option<AssumedTime>,
    unsimulated: Option<Unsimulated>,
    /// If the level of queries is that of their first tries, for how long the query frontend tries again.
    pub retry_time: Duration,
    /// Pushes that fail for no longer than this only arrived before the news that their one ingester has left.
    handover_time: Duration,
}

/// Each moment holds until the next.
#[derive(Debug, Clone, Default)]
pub struct Course(Vec<(Instant, Moment)>);

impl Moment {
    /// `in_ring` says how pushes and queries fare once they reach a pod that takes them.
    pub fn new(simulation: &Simulation, in_ring: [RequestLevel; 2], lines: LineVerdict) -> Self {
        let awaits = simulation.awaited_repair();
        let mut moment =
            Self { lines, awaits, unsimulated: Unsimulated::list(simulation).next(), ..Self::default() };
        // Whether a run sends a push in that instant is chance, which mustn't decide its outcome.
        if simulation.is_rollout_in_progress() && simulation.world.options.replication_factor == 1 {
            moment.handover_time = HANDOVER_TIME;
        }
        if lines.is_flush_cut_short {
            moment.rests_on = Some(AssumedTime::Flush);
        } else if awaits == Some(Repair::FixProbe) && has_time_without_replay(simulation) {
            moment.rests_on = Some(AssumedTime::Replay);
        }

        for kind in KINDS {
            moment.worsen(kind, in_ring[kind as usize]);
            if let Some(hindrance) = Hindrance::find(simulation, kind) {
                moment.worsen(kind, hindrance.level(kind));
            }
        }
        moment
    }

    pub const fn level(self, kind: RequestKind) -> RequestLevel {
        self.requests[kind as usize]
    }

    fn worsen(&mut self, kind: RequestKind, level: RequestLevel) {
        self.requests[kind as usize] = self.level(kind).max(self.limit(level));
    }

    /// With overlapping pods, the run has stopped the old one, which really serves until the new one does.
    fn limit(self, level: RequestLevel) -> RequestLevel {
        if self.unsimulated == Some(Unsimulated::OverlappingPods) {
            level.min(RequestLevel::Retried)
        } else {
            level
        }
    }
}

/// Whether the liveness probe would let a pod become Ready that has nothing to replay.
fn has_time_without_replay(simulation: &Simulation) -> bool {
    simulation.settings().liveness_limit > Some(simulation.world.options.lifecycler.min_ready_duration)
}

impl Course {
    /// Drops all that came later.
    pub fn record(&mut self, at: Instant, moment: Moment) {
        self.0.truncate(self.0.partition_point(|(from, _)| *from < at));
        if self.0.last().is_none_or(|(_, last)| *last != moment) {
            self.0.push((at, moment));
        }
    }

    pub fn truncate(&mut self, after: Instant) {
        self.0.truncate(self.count_until(after));
    }

    fn count_until(&self, at: Instant) -> usize {
        self.0.partition_point(|(from, _)| *from <= at)
    }

    pub fn at(&self, at: Instant) -> Moment {
        self.0[..self.count_until(at)].last().map(|(_, moment)| *moment).unwrap_or_default()
    }

    /// Adds failures that were only counted afterwards.
    pub(crate) fn worsen(&mut self, time: Range<Instant>, kind: RequestKind, level: RequestLevel) {
        let level = self.at(time.start).limit(level);
        for bound in [time.start, time.end] {
            if let Err(index) = self.0.binary_search_by_key(&bound, |(from, _)| *from) {
                self.0.insert(index, (bound, self.at(bound)));
            }
        }
        for (_, moment) in self.0.iter_mut().filter(|(from, _)| time.contains(from)) {
            moment.worsen(kind, level);
        }
    }

    /// The moments of a stretch, each with its time. That of the last one may be empty.
    pub fn spans(&self, stretch: RangeInclusive<Instant>) -> Vec<(Range<Instant>, Moment)> {
        let (start, end) = stretch.into_inner();
        let moments = &self.0[self.count_until(start.min(end)).saturating_sub(1)..self.count_until(end)];
        let ends = moments.iter().skip(1).map(|(from, _)| *from).chain([end]);
        moments.iter().zip(ends).map(|((from, moment), to)| (start.max(*from)..to, *moment)).collect()
    }

    pub fn outcome(&self, stretch: RangeInclusive<Instant>) -> EventOutcome {
        let first_second = stretch.start().since(Instant::START).as_secs() as i64;
        let last = self.at(*stretch.end());
        let spans = self.spans(stretch);
        let moments = || spans.iter().map(|(_, moment)| moment);

        let lines = moments().map(|moment| match moment.lines.oldest_hidden {
            Some(second) if second >= first_second && !last.lines.stay_hidden => LineOutcome::NewHidden,
            _ => moment.lines.outcome,
        });
        let [pushes, queries] = KINDS.map(|kind| sum_up_requests(&spans, kind));
        EventOutcome {
            lines: lines.max().unwrap_or_default(),
            pushes,
            queries,
            awaits: last.awaits,
            rests_on: last.rests_on,
            unsimulated: moments().find_map(|moment| moment.unsimulated),
            rests_on_replay: false,
        }
    }
}

fn sum_up_requests(spans: &[(Range<Instant>, Moment)], kind: RequestKind) -> RequestOutcome {
    let failures =
        || spans.iter().filter(|(_, moment)| moment.level(kind).has_failures()).map(|(time, _)| time);

    let mut failing = Duration::ZERO;
    let mut outage = Duration::ZERO;
    let mut retry_time = Duration::ZERO;
    let mut handover_time = Duration::ZERO;
    for (time, moment) in spans {
        if !moment.level(kind).has_failures() {
            if outage > handover_time {
                failing += outage.saturating_sub(retry_time);
            }
            outage = Duration::ZERO;
            continue;
        }
        outage += time.end.since(time.start);
        match kind {
            RequestKind::Pushes => handover_time = moment.handover_time,
            RequestKind::Queries => retry_time = moment.retry_time,
        }
    }
    failing += outage;

    let mut level = spans.iter().map(|(_, moment)| moment.level(kind)).max().unwrap_or_default();
    let is_over = spans.last().is_some_and(|(_, moment)| !moment.level(kind).has_failures());
    if level.has_failures() && is_over && failing.is_zero() {
        // Retries make up for the failures, but not for what the run leaves out.
        let is_unknown = spans.iter().any(|(_, moment)| moment.level(kind) == RequestLevel::Unknown);
        level = if is_unknown { RequestLevel::Unknown } else { RequestLevel::Retried };
    }

    let mut until = None;
    if let Some(index) = spans.iter().rposition(|(_, moment)| moment.awaits.is_some()) {
        let (waiting, moment) = &spans[index];
        if failures().any(|time| time.start <= waiting.end && waiting.end <= time.end + MAX_RETRY_TIME) {
            let is_last = index + 1 == spans.len();
            until = moment.awaits.map(if is_last { UntilRepaired::Awaited } else { UntilRepaired::Done });
        }
    }
    RequestOutcome { level, failing_seconds: (failing + Duration::from_millis(500)).as_secs(), until }
}
