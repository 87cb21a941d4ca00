//! Tracks which entries the ring marks as UNHEALTHY, and which requests fail, over the course of a run.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::health_history::HealthHistory;
use crate::base::text::format_list;
use crate::base::time::Instant;
use crate::simulator::health::verdicts::AffectedStreams;

/// How long a kind of request counts as failing after one has failed. Successes between two failures would
/// otherwise make the verdict flicker.
const FAILURE_HOLD: Duration = Duration::from_secs(30);
/// Requests that were in flight when the cluster changed can still fail this much later.
const IN_FLIGHT_GRACE: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct FailingRequests {
    pushes: AffectedStreams,
    queries: AffectedStreams,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClientRequest {
    Push,
    Query,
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
    /// The time and the error of the last failed push and query, indexed by `ClientRequest`.
    last_failures: [Option<(Instant, Arc<str>)>; 2],
}

impl FailureLog {
    pub(crate) fn record_failure(&mut self, request: ClientRequest, error: &str, at: Instant) {
        self.last_failures[request as usize] = Some((at, error.into()));
    }

    /// Loki's error message for a request that failed within the last second, if that kind of request is
    /// currently failing.
    pub(crate) fn recent_error(&self, now: Instant) -> Option<Arc<str>> {
        const MAX_ERROR_AGE: Duration = Duration::from_secs(1);

        let (_, FailingRequests { pushes, queries }) = *self.failure_changes.last()?;
        let failures = self
            .last_failures
            .iter()
            .zip([pushes, queries])
            .filter(|(_, streams)| *streams != AffectedStreams::None);
        let mut failures = failures.filter_map(|(failure, _)| failure.as_ref());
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

    /// Records which requests fail, either according to the ring or because client requests have recently
    /// failed anyway. Returns a description of the change, if there is one.
    pub(crate) fn update_failing(&mut self, now: Instant, history: &HealthHistory) -> Option<String> {
        let (health_changed_at, health) = *history.transitions(now).last()?;
        // Requests that don't work yet while the cluster starts don't count as a failure.
        if self.failure_changes.is_empty()
            && !health.all_requests_work()
            && self.last_failures.iter().all(Option::is_none)
        {
            return None;
        }
        let client_failures = self.last_failures.each_ref().map(|failure| match failure {
            Some((at, _)) if now.since(*at) < FAILURE_HOLD && *at >= health_changed_at + IN_FLIGHT_GRACE => {
                AffectedStreams::Some
            }
            _ => AffectedStreams::None,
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

    /// For `[pushes, queries]`: whether some requests failed within `FAILURE_HOLD` although the ring says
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
        self.last_failures.iter_mut().for_each(|failure| _ = failure.take_if(|(at, _)| *at > after));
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
