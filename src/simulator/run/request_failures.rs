//! Tracks which entries the ring marks as UNHEALTHY, and which requests fail, over the course of a run.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::health_history::HealthHistory;
use crate::base::text::format_list;
use crate::base::time::Instant;
use crate::loki::service::ServiceLevel;
use crate::simulator::health::status::{ClientRequest, ServiceStatus};
use crate::simulator::health::verdicts::AffectedStreams;

/// Of the requests that fail, at most one of each kind is kept in this time.
pub(super) const FAILURE_SPACING: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct FailingRequests {
    pushes: AffectedStreams,
    queries: AffectedStreams,
}

/// A log of changes in failing requests and UNHEALTHY entries.
#[derive(Debug, Clone, Default)]
pub(crate) struct FailureLog {
    /// The history of which kinds of request fail, with one entry per change. Empty until the cluster has
    /// served or failed a request.
    failure_changes: Vec<(Instant, FailingRequests)>,
    /// A history of ring entries' health: the time, the instance ID, and whether the entry became UNHEALTHY
    /// (`true`) or recovered (`false`).
    health_changes: Vec<(Instant, Arc<str>, bool)>,
    /// The IDs of the entries that are currently UNHEALTHY.
    unhealthy_ids: LiteMap<Arc<str>, ()>,
    /// The times and errors of failed requests, indexed by `ClientRequest`.
    failures: [Vec<(Instant, Arc<str>)>; 2],
    /// The changes in how well requests work, indexed by `ClientRequest`. They begin once the cluster has
    /// started.
    pub(super) levels: [Vec<(Instant, ServiceLevel)>; 2],
}

impl FailureLog {
    pub(crate) fn record_failure(&mut self, request: ClientRequest, error: &str, at: Instant) {
        let failures = &mut self.failures[request as usize];
        let error = match failures.last() {
            Some((last_at, _)) if at.since(*last_at) < FAILURE_SPACING => return,
            Some((_, last_error)) if **last_error == *error => Arc::clone(last_error),
            _ => error.into(),
        };
        failures.push((at, error));
    }

    /// The time and error of the last failure that was kept, up to `now`.
    pub(super) fn last_failure(&self, request: ClientRequest, now: Instant) -> Option<&(Instant, Arc<str>)> {
        let failures = &self.failures[request as usize];
        failures[..failures.partition_point(|(at, _)| *at <= now)].last()
    }

    /// Loki's error message for a request that failed within the last second, if that kind of request is
    /// currently failing.
    pub(crate) fn recent_error(&self, now: Instant) -> Option<Arc<str>> {
        const MAX_ERROR_AGE: Duration = Duration::from_secs(1);

        let (_, FailingRequests { pushes, queries }) = *self.failure_changes.last()?;
        let failures = self
            .failures
            .iter()
            .zip([pushes, queries])
            .filter(|(_, streams)| *streams != AffectedStreams::None);
        let mut failures = failures.filter_map(|(failure, _)| failure.last());
        failures.find(|(at, _)| now.since(*at) <= MAX_ERROR_AGE).map(|(_, error)| Arc::clone(error))
    }

    /// Records which entries are UNHEALTHY. Returns the newly UNHEALTHY ones, and those that have recovered.
    pub(crate) fn update_unhealthy(
        &mut self,
        at: Instant,
        unhealthy: &LiteMap<Arc<str>, ()>,
    ) -> [Vec<Arc<str>>; 2] {
        let changes = [(unhealthy, &self.unhealthy_ids), (&self.unhealthy_ids, unhealthy)]
            .map(|(a, b)| a.keys().filter(|id| !b.contains_key(*id)).cloned().collect::<Vec<_>>());
        for (ids, is_unhealthy) in changes.iter().zip([true, false]) {
            self.health_changes.extend(ids.iter().map(|id| (at, Arc::clone(id), is_unhealthy)));
        }
        self.unhealthy_ids.clone_from(unhealthy);
        changes
    }

    /// Records which requests fail, either according to `history` or because `status` has seen some fail
    /// anyway. Returns a description of the change, if there is one.
    pub(crate) fn update_failing(
        &mut self,
        now: Instant,
        history: &HealthHistory,
        status: &ServiceStatus,
    ) -> Option<String> {
        let (_, health) = *history.transitions(now).last()?;
        // Requests that don't work yet while the cluster starts don't count as a failure.
        if self.failure_changes.is_empty()
            && !health.all_requests_work()
            && self.failures.iter().all(Vec::is_empty)
        {
            return None;
        }
        let client_failures = status.requests.each_ref().map(|health| match health.stray_failure_at() {
            Some(_) => AffectedStreams::Some,
            None => AffectedStreams::None,
        });
        let failing = FailingRequests {
            pushes: health.pushes.max(client_failures[0]),
            queries: health.queries.max(client_failures[1]),
        };
        let previous = self.failure_changes.last().map(|(_, before)| *before);
        if previous == Some(failing) {
            return None;
        }
        self.failure_changes.push((now, failing));
        // If the cluster is already running when the run starts, its initial state isn't reported as a
        // change.
        (now > Instant::START).then(|| failing.describe_change(previous))
    }

    /// Records how well requests work. A stray failure counts for the moment in which it happened.
    pub(super) fn update_levels(&mut self, now: Instant, status: &ServiceStatus, is_starting: bool) {
        for ((levels, health), failures) in self.levels.iter_mut().zip(&status.requests).zip(&self.failures) {
            let level = match health.stray_failure_at() {
                Some(at) if now.since(at) < FAILURE_SPACING * 2 => ServiceLevel::SomeFail,
                _ => health.level,
            };
            let is_too_early =
                is_starting && levels.is_empty() && failures.is_empty() && level.has_failures();
            if !is_too_early && levels.last().is_none_or(|(_, last)| *last != level) {
                levels.push((now, level));
            }
        }
    }

    /// For `[pushes, queries]`: whether some requests failed lately although the ring says
    /// that everything works.
    pub(crate) fn unexplained_failures(&self, now: Instant, history: &HealthHistory) -> [bool; 2] {
        let past = &self.failure_changes[..self.failure_changes.partition_point(|(at, _)| *at <= now)];
        let all_work = history.transitions(now).last().is_some_and(|(_, health)| health.all_requests_work());
        match past.last() {
            Some((_, failing)) if all_work => {
                [failing.pushes, failing.queries].map(|streams| streams != AffectedStreams::None)
            }
            _ => [false; 2],
        }
    }

    /// Drops everything after an instant.
    pub(crate) fn truncate(&mut self, after: Instant) {
        self.failure_changes.retain(|(at, _)| *at <= after);
        self.health_changes.retain(|(at, ..)| *at <= after);
        self.failures.iter_mut().for_each(|failures| failures.retain(|(at, _)| *at <= after));
        self.levels.iter_mut().for_each(|levels| levels.retain(|(at, _)| *at <= after));
        self.unhealthy_ids.clear();
        for (_, id, is_unhealthy) in &self.health_changes {
            if *is_unhealthy {
                self.unhealthy_ids.insert(Arc::clone(id), ())
            } else {
                self.unhealthy_ids.remove(id)
            };
        }
    }
}

impl FailingRequests {
    /// Describes the change from `before`, if that is known: `queries and some pushes fail`,
    /// `pushes work again`.
    fn describe_change(self, before: Option<Self>) -> String {
        let kinds = |failing: Self| [("pushes", failing.pushes), ("queries", failing.queries)];
        let fails_for_all_streams = |(_, streams): &(&str, AffectedStreams)| *streams == AffectedStreams::All;
        let (fully_failing, partly_failing): (Vec<_>, Vec<_>) = kinds(self)
            .into_iter()
            .filter(|(_, streams)| *streams != AffectedStreams::None)
            .partition(fails_for_all_streams);
        let partly_failing = partly_failing.into_iter().map(|(name, _)| format!("some {name}"));
        let failing_names: Vec<_> =
            fully_failing.into_iter().map(|(name, _)| name.to_owned()).chain(partly_failing).collect();
        let recovered = before.into_iter().flat_map(kinds).zip(kinds(self));
        let recovered = recovered.filter(|((_, before), (_, now))| {
            *before != AffectedStreams::None && *now == AffectedStreams::None
        });
        let recovered: Vec<_> = recovered.map(|((name, _), _)| name).collect();
        match (recovered.is_empty(), failing_names.is_empty()) {
            (true, true) => "pushes and queries work".into(),
            (true, false) => format!("{} fail", format_list(&failing_names)),
            (false, true) => format!("{} work again", format_list(&recovered)),
            (false, false) => {
                format!("{} work again; {} fail", format_list(&recovered), format_list(&failing_names))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_are_described_by_what_changed() {
        use AffectedStreams::{All, None, Some};
        let failing = |(pushes, queries)| FailingRequests { pushes, queries };
        let describe = |before: Option<_>, now| failing(now).describe_change(before.map(failing));
        assert_eq!(describe(Option::None, (None, None)), "pushes and queries work");
        assert_eq!(describe(Option::Some((None, None)), (Some, All)), "queries and some pushes fail");
        assert_eq!(describe(Option::Some((All, All)), (None, None)), "pushes and queries work again");
        assert_eq!(describe(Option::Some((Some, All)), (None, All)), "pushes work again; queries fail");
        assert_eq!(describe(Option::Some((All, None)), (Some, None)), "some pushes fail");
    }

    #[test]
    fn an_entry_is_reported_once_even_after_truncation() {
        let mut log = FailureLog::default();
        let mut set_unhealthy = |nanos: u64, unhealthy: &str| {
            let ids = unhealthy.split_terminator(' ').map(|id| (Arc::<str>::from(id), ())).collect();
            let changes = log.update_unhealthy(Instant::from_nanos(nanos), &ids);
            changes.map(|ids| ids.join(" "))
        };
        assert_eq!(set_unhealthy(1, "a"), ["a", ""]);
        assert_eq!(set_unhealthy(2, "a b"), ["b", ""]);
        log.truncate(Instant::from_nanos(1));
        let changes = log.update_unhealthy(
            Instant::from_nanos(2),
            &[("b".into(), ())].into_iter().collect::<LiteMap<_, _>>(),
        );
        assert_eq!(changes.map(|ids| ids.join(" ")), ["b", "a"]);
    }
}
