//! Follows the pods and the log lines through a change.

use std::time::Duration;

use ringside_cluster::facts::LineHarm;
use ringside_draw::rollout::{LineMark, PodLane, RequestMark, RolloutLanes, Track};
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind, RolloutOutcome};
use ringside_engine::sim::lines::{IngesterPhase, LineAccount, LineWatcher};
use ringside_engine::sim::{Scenario, Simulation};

use super::course::{Course, Moment};
use super::experiment::ring_watch::RingWatch;
use super::harm::{Harm, HiddenLines};
use super::lines::{LineVerdict, level_of, share_at};
use super::outcome::{LineOutcome, RequestLevel};

/// The lines of a larger ring are counted with fewer tokens for each ingester.
const MAX_COUNTED_TOKENS: usize = 2_048;
/// How often a skipped wait is looked at, unless that is more often than `MAX_LOOKS` times.
const LOOK_INTERVAL_SECS: u64 = 20;
const MAX_LOOKS: u64 = 75;

pub(super) struct Recorder {
    lanes: RolloutLanes,
    pub(super) course: Course,
    pub(super) ring: Option<RingWatch>,
    lines: LineVerdict,
    lost_share: f64,
    hidden: Option<HiddenLines>,
    has_uncounted_lines: bool,
    max_unwritable_share: f64,
    watcher: LineWatcher,
    start: Instant,
    skipped_secs: u64,
    /// When the last hidden line comes back, in seconds of the change.
    safe_at: Option<u64>,
    /// The exact share of streams that can't be written. Clients only try some.
    unwritable: Track<f64>,
}

impl Recorder {
    pub(super) fn new(cluster: &Scenario) -> Self {
        let sets = cluster.options.groups.iter().filter(|group| group.target.has_ingester());
        let tokens_each = MAX_COUNTED_TOKENS.div_ceil(sets.map(|set| set.count).sum::<usize>().max(1));
        let is_large = tokens_each < cluster.options.lifecycler.num_tokens;
        Self {
            lanes: RolloutLanes::default(),
            course: Course::default(),
            ring: None,
            lines: LineVerdict::default(),
            lost_share: 0.0,
            hidden: None,
            has_uncounted_lines: false,
            max_unwritable_share: 0.0,
            watcher: if is_large { LineWatcher::with_tokens(tokens_each) } else { LineWatcher::default() },
            start: Instant::START + cluster.until.0,
            skipped_secs: 0,
            safe_at: None,
            unwritable: Track::default(),
        }
    }

    fn second_at(&self, instant: Instant) -> u64 {
        instant.max(self.start).since(self.start).as_secs() + self.skipped_secs
    }

    pub(super) fn observe(&mut self, simulation: &Simulation) {
        let second = self.second_at(simulation.now());
        let account = LineAccount::new(simulation);
        self.lanes.end = second;
        if let Some(ring) = &mut self.ring {
            ring.observe(simulation, second);
        }
        for (index, pod) in simulation.pods.iter().filter(|pod| pod.is_ingester()).enumerate() {
            if index == self.lanes.pods.len() {
                let mut phases = Track::default();
                phases.set(0, IngesterPhase::Idle);
                self.lanes.pods.push(PodLane { name: pod.name.to_string(), set: pod.group, phases });
            }
            self.lanes.pods[index].phases.set(second, account.phase(pod));
        }

        let mark = |has_spare| if has_spare { RequestMark::Works } else { RequestMark::NoSpare };
        let query_spare = account.query_plans().iter().map(|plan| plan.spare).min();
        let has_push_spare = account.do_pushes_have_spare();
        self.lanes.pushes.set(second, mark(has_push_spare));
        self.lanes.queries.set(second, query_spare.map_or(RequestMark::Retried, |spare| mark(spare > 0)));
        if self.watcher.has_changed(&account) {
            self.count_lines(&account, second);
        }

        let level = |has_spare| if has_spare { RequestLevel::Work } else { RequestLevel::NoSpare };
        let queries = query_spare.map_or(RequestLevel::Retried, |spare| level(spare > 0));
        let moment = Moment::new(simulation, [level(has_push_spare), queries], self.lines);
        self.course.record(self.start + Duration::from_secs(second), moment);
    }

    /// Looks ahead at a wait that `simulation` is about to skip.
    pub(super) fn observe_wait(&mut self, simulation: &Simulation, time: Duration) {
        let mut simulation = simulation.clone();
        let mut remaining = time.as_secs();
        let interval = LOOK_INTERVAL_SECS.max(remaining / MAX_LOOKS);
        self.lanes.skips.push(self.lanes.end..self.lanes.end + remaining);
        while remaining > 0 {
            let seconds = remaining.min(interval);
            remaining -= seconds;
            self.skipped_secs += seconds;
            simulation.age_lines(seconds);
            self.observe(&simulation);
        }
    }

    pub(super) fn time_until_safe(&self) -> Option<Duration> {
        Some(Duration::from_secs(self.safe_at?.saturating_sub(self.lanes.end) + LOOK_INTERVAL_SECS))
    }

    fn count_lines(&mut self, account: &LineAccount<'_>, second: u64) {
        let Some(shares) = self.watcher.shares(account) else {
            self.has_uncounted_lines = true;
            self.lines = LineVerdict::UNKNOWN;
            return self
                .lanes
                .lines
                .set(second, LineMark { level: LineLevel::Unknown, share: 1.0, has_earlier: true });
        };
        self.lines = LineVerdict::of(&shares, account);
        let level = level_of(&shares, account);
        let share = share_at(level, &shares);
        let first_second = self.start.since(Instant::START).as_secs() as i64 - self.skipped_secs as i64;
        let has_earlier = shares.gap_seconds.first().is_some_and(|seconds| seconds.start < first_second);
        self.lanes.lines.set(second, LineMark { level, share, has_earlier });
        self.unwritable.set(second, shares.waiting);
        self.max_unwritable_share = self.max_unwritable_share.max(shares.waiting);

        // There is no point in waiting if some lines never come back.
        let last_return =
            shares.gaps.iter().try_fold(0, |last, gap| Some(self.second_at(gap.safe_at?).max(last)));
        self.safe_at = if shares.gaps.is_empty() { None } else { last_return };
        if level == LineLevel::Lost {
            self.lost_share = self.lost_share.max(share);
        } else if level == LineLevel::Hidden {
            let line_count =
                shares.gap_seconds.iter().map(|seconds| seconds.end.abs_diff(seconds.start)).sum();
            let hidden = self.hidden.get_or_insert_with(HiddenLines::default);
            hidden.share = hidden.share.max(share);
            hidden.sent_within = hidden.sent_within.max(Duration::from_secs(line_count));
            hidden.has_earlier |= has_earlier;
        }
    }

    /// Gives the `failures` of pushes their exact shares.
    pub(super) fn finish(
        self,
        outcome: &RolloutOutcome,
        failures: &mut [FailurePeriod],
    ) -> (RolloutLanes, Harm) {
        let Self { mut lanes, mut hidden, unwritable, lost_share, .. } = self;
        let mut unwritable_share = self.max_unwritable_share;
        sort::by_key(&mut lanes.pods, |pod| pod.set);
        for period in failures.iter_mut().filter(|period| period.what == RequestKind::Pushes) {
            let during = unwritable
                .spans(period.to.as_secs())
                .filter(|(seconds, _)| seconds.end > period.from.as_secs());
            let exact = during.map(|(_, share)| share).fold(0.0, f64::max);
            if exact > 0.0 {
                period.share = exact;
            }
            unwritable_share = unwritable_share.max(period.share);
        }
        lanes.failures = failures.to_vec();
        if let Some(hidden) = &mut hidden {
            for (seconds, mark) in lanes.lines.spans(lanes.end + 1) {
                hidden.is_lasting = mark.level == LineLevel::Hidden;
                if hidden.is_lasting {
                    hidden.lasts += Duration::from_secs(seconds.end - seconds.start);
                }
            }
        }
        let lines = match hidden {
            _ if self.lines.outcome == LineOutcome::AllLost => LineHarm::AllLost,
            _ if lost_share > 0.0 => LineHarm::UnflushedLost,
            _ if self.has_uncounted_lines => LineHarm::Unknown,
            Some(hidden) if hidden.has_earlier || hidden.is_lasting => LineHarm::EarlierHidden,
            Some(_) => LineHarm::NewHidden,
            None => LineHarm::None,
        };
        let is_incomplete = self.has_uncounted_lines || !outcome.finished;
        (lanes, Harm { unwritable_share, lost_share, hidden, is_incomplete, ..Harm::new(outcome, lines) })
    }
}
