//! The impact on users: which pushes and queries fail, since when, and whether they still do.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_engine::loki::service::describe_failures;

use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::line_facts::{FailureWindow, MIN_FREQUENT_FAILURES, WINDOW_GAP_SECS};
use crate::logs::analysis::process::ProcessRun;
use crate::logs::analysis::requests::CLIENT_QUIET_SECS;
use crate::logs::catalogue::placeholders::Tense;
use crate::logs::catalogue::{FailureEffect, LifecycleMark};
use crate::logs::parse::request::Reporter;
use crate::logs::timestamp::{LogTime, earliest};

/// Failures count as over once the process has run for this long without another one. If they were frequent,
/// a shorter time is enough, down to `MIN_QUIET_SECS`.
const MAX_QUIET_SECS: i64 = 60;
const MIN_QUIET_SECS: i64 = 15;

/// Processes that stop within this time of each other were stopped together.
const SHUTDOWN_WINDOW_SECS: i64 = 30;

/// Requests may begin to fail this long before a log shows the cause.
const CAUSE_LAG_SECS: i64 = 10;

/// A window of failures in one process, with their effect and whether they are still going on.
#[derive(Debug, Clone, Copy)]
struct ObservedFailure {
    effect: FailureEffect,
    window: FailureWindow,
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
            // A client waits for minutes between two retries.
            let is_client = analysis.requests.has_reporter(process, Reporter::Client);
            for &window in windows.iter().filter(|it| shutdown_at.is_none_or(|time| it.first_time < time)) {
                let quiet_secs = if is_client { CLIENT_QUIET_SECS } else { quiet_secs(&window) };
                let is_ongoing =
                    end < Some(window.last_time.plus_secs(quiet_secs)) && joined_at < Some(window.last_time);
                failures.push(ObservedFailure { effect, window, is_ongoing });
            }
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
        self.user_facing_failures().any(|failure| Some(failure.window.last_time) >= since)
    }

    /// If failures with this effect are ongoing, returns when they began. The inner value is `None` if no
    /// line has a timestamp.
    pub(super) fn ongoing_since(&self, effect: FailureEffect) -> Option<Option<LogTime>> {
        let failures = self.failures.iter().filter(|failure| failure.effect == effect);
        let is_ongoing = failures.clone().any(|failure| failure.is_ongoing);
        let first = failures.map(|failure| failure.window.first_time).min().filter(|_| is_ongoing);
        first.map(Some).or_else(|| self.untimed_effects.contains(&effect).then_some(None))
    }

    /// Returns when requests stopped failing, if they did.
    pub(super) fn ended_at(&self) -> Option<LogTime> {
        self.last_failure_at().filter(|_| !self.is_ongoing())
    }

    pub(super) fn last_failure_at(&self) -> Option<LogTime> {
        self.user_facing_failures().map(|failure| failure.window.last_time).max()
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
            let recent = self.failures.iter().filter(|failure| Some(failure.window.last_time) >= since);
            let mut matching: Vec<_> = recent.filter(|failure| failure.effect == effect).collect();
            sort::by_key(&mut matching, |failure| (failure.is_ongoing, failure.window.last_time));
            // Between rare failures, there may just have been no requests.
            let is_rare = matching.iter().all(|failure| failure.window.count < MIN_FREQUENT_FAILURES);
            let ObservedFailure { mut window, is_ongoing, .. } = *matching.pop()?;
            for earlier in matching.iter().rev() {
                if !window.try_merge(&earlier.window, if is_rare { i64::MAX } else { WINDOW_GAP_SECS }) {
                    break;
                }
            }
            let tense = if is_ongoing { Tense::Present } else { Tense::Past };
            Some(FailurePeriod { tense, first: window.first_time, last: window.last_time })
        };
        let effects = [FailureEffect::PushesFail, FailureEffect::QueriesFail];
        match effects.map(summarize) {
            [None, None] => {
                let [pushes, queries] = effects.map(|effect| self.untimed_effects.contains(&effect));
                describe_failures(pushes, queries).to_owned()
            }
            [pushes, queries] => describe_periods(pushes, queries),
        }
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
            if push.tense == query.tense && push.first.seconds_since(query.first).abs() < MAX_QUIET_SECS =>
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

/// Returns how many seconds must pass without a failure before a window of failures counts as over.
fn quiet_secs(window: &FailureWindow) -> i64 {
    match window.count {
        MIN_FREQUENT_FAILURES.. => {
            let mean_gap = window.last_time.seconds_since(window.first_time) / (window.count as i64 - 1);
            (4 * mean_gap).clamp(MIN_QUIET_SECS, MAX_QUIET_SECS)
        }
        _ => MAX_QUIET_SECS,
    }
}

const fn is_user_facing(effect: FailureEffect) -> bool {
    matches!(effect, FailureEffect::PushesFail | FailureEffect::QueriesFail)
}
