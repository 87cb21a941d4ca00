//! The impact on users: which pushes and queries fail, since when, and whether they still do.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_engine::loki::service::describe_failures;

use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::line_facts::{MIN_FREQUENT_FAILURES, WINDOW_GAP_SECS};
use crate::logs::analysis::process::ProcessRun;
use crate::logs::analysis::spans::Span;
use crate::logs::catalogue::placeholders::Tense;
use crate::logs::catalogue::{FailureEffect, LifecycleMark};
use crate::logs::timestamp::{LogTime, earliest};

/// Pushes and queries that begin to fail within this time of each other are described together.
const SAME_START_SECS: i64 = 60;

/// Processes that stop within this time of each other were stopped together.
const SHUTDOWN_WINDOW_SECS: i64 = 30;

/// Requests may begin to fail this long before a log shows the cause.
const CAUSE_LAG_SECS: i64 = 10;

/// A window of failures in one process, with their effect and whether they are still going on.
#[derive(Debug, Clone, Copy)]
struct ObservedFailure {
    effect: FailureEffect,
    window: Span,
    is_ongoing: bool,
}

/// The failures in all processes.
#[derive(Debug, Default)]
pub(crate) struct UserImpact {
    failures: Vec<ObservedFailure>,
    /// The effects of failures in lines without a timestamp.
    untimed_effects: Vec<FailureEffect>,
}

/// Returns when all processes began to shut down together, if they did. Such a shutdown only marks the end of
/// the logs; it isn't a fault.
pub(super) fn final_shutdown_at(analysis: &LogAnalysis<'_>) -> Option<LogTime> {
    let runs = analysis.latest_runs(|_| true).into_iter().map(|(_, run)| run);
    let last_stop = runs.clone().filter_map(ProcessRun::shutdown_at).max()?;
    let window_start = Some(last_stop.plus_secs(-SHUTDOWN_WINDOW_SECS));
    let (stopped, others): (Vec<_>, Vec<_>) = runs.partition(|run| run.shutdown_at() >= window_start);
    // If only a few pods stop, the others may still be running without logging anything.
    let others_keep_running =
        stopped.len() < others.len() || others.iter().any(|run| run.last_time > Some(last_stop.plus_secs(5)));
    stopped.into_iter().filter_map(ProcessRun::shutdown_at).min().filter(|_| !others_keep_running)
}

impl UserImpact {
    pub(crate) fn from_analysis(analysis: &LogAnalysis<'_>) -> Self {
        let shutdown_at = final_shutdown_at(analysis);
        let mut failures = Vec::new();
        for (&(process, effect), windows) in &analysis.observations.failure_windows {
            let end = analysis.observed_until(process).and_then(|end| earliest(Some(end), shutdown_at));
            // A process that has joined other members since the failures has a different view of the ring, so
            // those failures are over.
            let joined_at = analysis.processes[process as usize].last_joined_at();
            let recovery = analysis.recovery(process, effect.request_kind());
            let mut outages =
                recovery.join(windows.iter().filter(|it| shutdown_at.is_none() || it.first < shutdown_at));
            if let Some(window) = outages.pop() {
                let is_ongoing = !recovery.has_ended_by(window, end) && joined_at < window.last;
                failures.push(ObservedFailure { effect, window, is_ongoing });
            }
            failures.extend(outages.into_iter().map(|window| ObservedFailure {
                effect,
                window,
                is_ongoing: false,
            }));
        }
        let untimed = analysis.observations.untimed_failures.iter().copied();
        let untimed_effects = untimed.filter(|effect| !ends_with_join(analysis, *effect)).collect();
        Self { failures, untimed_effects }
    }

    /// Whether failures with this effect were logged, and the logs show that they have ended.
    pub(crate) fn has_ended(&self, analysis: &LogAnalysis<'_>, effect: FailureEffect) -> bool {
        let was_logged = self.failures.iter().any(|failure| failure.effect == effect)
            || analysis.observations.untimed_failures.contains(&effect);
        was_logged && self.ongoing_since(effect).is_none()
    }

    /// Whether pushes or queries still fail.
    pub(super) fn is_ongoing(&self) -> bool {
        self.user_facing_failures().any(|failure| failure.is_ongoing)
            || self.untimed_effects.iter().any(|effect| is_user_facing(*effect))
    }

    /// Whether any push or query failed after `since`.
    pub(super) fn failed_since(&self, since: Option<LogTime>) -> bool {
        self.user_facing_failures().any(|failure| failure.window.last >= since)
    }

    /// If failures with this effect are ongoing, returns when they began. The inner value is `None` if no
    /// line has a timestamp.
    pub(super) fn ongoing_since(&self, effect: FailureEffect) -> Option<Option<LogTime>> {
        let failures = self.failures.iter().filter(|failure| failure.effect == effect);
        let is_ongoing = failures.clone().any(|failure| failure.is_ongoing);
        let first = failures.filter_map(|failure| failure.window.first).min().filter(|_| is_ongoing);
        first.map(Some).or_else(|| self.untimed_effects.contains(&effect).then_some(None))
    }

    /// Returns when requests stopped failing, if they did.
    pub(super) fn ended_at(&self) -> Option<LogTime> {
        self.last_failure_at().filter(|_| !self.is_ongoing())
    }

    pub(super) fn last_failure_at(&self) -> Option<LogTime> {
        self.user_facing_failures().filter_map(|failure| failure.window.last).max()
    }

    fn user_facing_failures(&self) -> impl Iterator<Item = &ObservedFailure> {
        self.failures.iter().filter(|failure| is_user_facing(failure.effect))
    }

    /// Whether requests failed after a cause that first appears at `first_seen`, or at an unknown time.
    pub(super) fn follows(&self, first_seen: Option<LogTime>) -> bool {
        self.failed_since(first_seen.map(|time| time.plus_secs(-CAUSE_LAG_SECS)))
            || self.untimed_effects.iter().any(|effect| is_user_facing(*effect))
    }

    /// Describes the requests that failed because of a cause that first appears in the logs at `first_seen`.
    pub(super) fn describe_for_cause(&self, first_seen: Option<LogTime>) -> String {
        self.describe(first_seen.map(|time| time.plus_secs(-CAUSE_LAG_SECS)))
    }

    /// Describes the latest outage after `since`, such as `pushes and queries have failed since 10:58:02`. Empty
    /// if there is none.
    pub(crate) fn describe(&self, since: Option<LogTime>) -> String {
        let summarize = |effect: FailureEffect| {
            let recent = self.failures.iter().filter(|failure| failure.window.last >= since);
            let mut matching: Vec<_> = recent.filter(|failure| failure.effect == effect).collect();
            sort::by_key(&mut matching, |failure| (failure.is_ongoing, failure.window.last));
            // Between rare failures, there may just have been no requests.
            let is_rare = matching.iter().all(|failure| failure.window.count < MIN_FREQUENT_FAILURES);
            let ObservedFailure { mut window, is_ongoing, .. } = *matching.pop()?;
            for earlier in matching.iter().rev() {
                if is_rare {
                    window.merge(earlier.window);
                } else if !window.try_merge(earlier.window, WINDOW_GAP_SECS) {
                    break;
                }
            }
            let tense = if is_ongoing { Tense::Present } else { Tense::Past };
            Some(FailurePeriod { tense, first: window.first?, last: window.last? })
        };
        let effects = [FailureEffect::PushesFail, FailureEffect::QueriesFail];
        match effects.map(summarize) {
            [None, None] => {
                let [pushes, queries] = effects.map(|effect| self.untimed_effects.contains(&effect));
                describe_failures(pushes, queries).to_owned()
            }
            [pushes, queries] => {
                let start = pushes.into_iter().chain(queries).map(|period| period.first).min();
                describe_periods(pushes, queries)
                    + &self.describe_longest_between(since, start).unwrap_or_default()
            }
        }
    }

    /// Keeps an outage in the answer although other requests failed later.
    fn describe_longest_between(&self, since: Option<LogTime>, end: Option<LogTime>) -> Option<String> {
        let windows = self.user_facing_failures().map(|failure| failure.window);
        let earlier = windows.filter(|it| since <= it.last && it.last < end && it.secs() >= WINDOW_GAP_SECS);
        let Span { first, last, .. } = earlier.max_by_key(|window| (window.secs(), window.last))?;
        Some(format!(", after an outage from {} to {}", first?.time_of_day(), last?.time_of_day()))
    }
}

/// When pushes or queries failed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FailurePeriod {
    pub(crate) tense: Tense,
    pub(crate) first: LogTime,
    pub(crate) last: LogTime,
}

impl FailurePeriod {
    fn predicate(self) -> String {
        let (first, last) = (self.first.time_of_day(), self.last.time_of_day());
        match self.tense {
            Tense::Present => format!("have failed since {first}"),
            Tense::Past if self.last.seconds_since(self.first) < 2 => format!("failed at {first}"),
            Tense::Past => format!("failed from {first} to {last}"),
        }
    }
}

/// Returns a clause such as `pushes and queries have failed since 10:58:02`; empty if neither failed.
pub(crate) fn describe_periods(pushes: Option<FailurePeriod>, queries: Option<FailurePeriod>) -> String {
    match (pushes, queries) {
        (Some(push), Some(query))
            if push.tense == query.tense && push.first.seconds_since(query.first).abs() < SAME_START_SECS =>
        {
            let both =
                FailurePeriod { first: push.first.min(query.first), last: push.last.max(query.last), ..push };
            format!("pushes and queries {}", both.predicate())
        }
        (Some(push), Some(query)) => {
            format!("pushes {}, and queries {}", push.predicate(), query.predicate())
        }
        (Some(push), None) => format!("pushes {}", push.predicate()),
        (None, Some(query)) => format!("queries {}", query.predicate()),
        (None, None) => String::new(),
    }
}

/// Whether each process joined other members after its last line with this effect. Without times, the order of
/// the lines decides.
fn ends_with_join(analysis: &LogAnalysis<'_>, effect: FailureEffect) -> bool {
    let groups = || analysis.groups.all.iter();
    let joins = groups().filter(|group| {
        group.entry().mark == Some(LifecycleMark::Joined)
            && analysis.run_of(group).is_some_and(|run| run.reached_seed_count > 1)
    });
    let join_positions: BTreeMap<_, _> =
        joins.map(|group| (group.key.process, group.last_position)).collect();
    let mut failures = groups().filter(|group| group.effect() == Some(effect)).peekable();
    failures.peek().is_some()
        && failures.all(|group| join_positions.get(&group.key.process) > Some(&group.last_position))
}

const fn is_user_facing(effect: FailureEffect) -> bool {
    effect.request_kind().is_some()
}
