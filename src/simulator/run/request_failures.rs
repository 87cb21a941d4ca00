//! Tracks which entries the ring marks as UNHEALTHY, and which requests fail, over the course of a run.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::health_history::HealthHistory;
use crate::base::text::format_list;
use crate::base::time::Instant;
use crate::simulator::health::verdicts::AffectedStreams;

/// How long requests count as failing after a refusal. Successes between two refusals would otherwise make
/// the verdict flicker.
const REFUSAL_HOLD: Duration = Duration::from_secs(30);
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
    /// Each change in which requests fail. Empty until the cluster has served or refused a request.
    failing: Vec<(Instant, FailingRequests)>,
    /// When an entry became UNHEALTHY (`true`) or recovered (`false`).
    health_changes: Vec<(Instant, Arc<str>, bool)>,
    /// The IDs of the entries that are currently UNHEALTHY.
    unhealthy: LiteMap<Arc<str>, ()>,
    /// The time and the error of the last refused push and query, indexed by `ClientRequest`.
    last_refusals: [Option<(Instant, Arc<str>)>; 2],
}

impl FailureLog {
    pub(crate) fn record_refusal(&mut self, request: ClientRequest, error: &str, at: Instant) {
        self.last_refusals[request as usize] = Some((at, error.into()));
    }

    /// Loki's error for a very recent request of a kind that is currently failing.
    pub(crate) fn recent_error(&self, now: Instant) -> Option<Arc<str>> {
        const MAX_ERROR_AGE: Duration = Duration::from_secs(1);

        let (_, FailingRequests { pushes, queries }) = *self.failing.last()?;
        let refusals = self
            .last_refusals
            .iter()
            .zip([pushes, queries])
            .filter(|(_, streams)| *streams != AffectedStreams::None);
        let mut refusals = refusals.filter_map(|(refusals, _)| refusals.as_ref());
        refusals.find(|(at, _)| now.since(*at) <= MAX_ERROR_AGE).map(|(_, error)| Arc::clone(error))
    }

    /// Records which entries are UNHEALTHY. Returns the newly UNHEALTHY ones, and those that have recovered.
    pub(crate) fn update_unhealthy(
        &mut self,
        at: Instant,
        unhealthy: &LiteMap<Arc<str>, ()>,
    ) -> [Vec<Arc<str>>; 2] {
        let changes = [(unhealthy, &self.unhealthy), (&self.unhealthy, unhealthy)]
            .map(|(a, b)| a.keys().filter(|id| !b.contains_key(*id)).cloned().collect::<Vec<_>>());
        for (ids, is_marked) in changes.iter().zip([true, false]) {
            self.health_changes.extend(ids.iter().map(|id| (at, Arc::clone(id), is_marked)));
        }
        self.unhealthy.clone_from(unhealthy);
        changes
    }

    /// Records which requests fail, either according to the ring or because clients are being refused anyway.
    /// Returns a description of the change, if there is one.
    pub(crate) fn update_failing(&mut self, now: Instant, history: &HealthHistory) -> Option<String> {
        let (since, health) = *history.transitions(now).last()?;
        // A cluster that is starting has not failed.
        if self.failing.is_empty()
            && !health.all_requests_work()
            && self.last_refusals.iter().all(Option::is_none)
        {
            return None;
        }
        let from_refusals = self.last_refusals.each_ref().map(|refusal| match refusal {
            Some((at, _)) if now.since(*at) < REFUSAL_HOLD && *at >= since + IN_FLIGHT_GRACE => {
                AffectedStreams::Some
            }
            _ => AffectedStreams::None,
        });
        let failing = FailingRequests {
            pushes: health.pushes.max(from_refusals[0]),
            queries: health.queries.max(from_refusals[1]),
        };
        let before = self.failing.last().map(|(_, before)| *before);
        if before == Some(failing) {
            return None;
        }
        self.failing.push((now, failing));
        // The state of a cluster that was already running at the start isn't a change.
        (now > Instant::START).then(|| failing.describe_change(before))
    }

    /// Whether some pushes, and whether some queries, were refused within `REFUSAL_HOLD` although the ring
    /// says that everything works.
    pub(crate) fn unexplained_refusals(&self, now: Instant, history: &HealthHistory) -> [bool; 2] {
        let past = &self.failing[..self.failing.partition_point(|(at, _)| *at <= now)];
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
        self.failing.retain(|(at, _)| *at <= after);
        self.health_changes.retain(|(at, ..)| *at <= after);
        self.last_refusals.iter_mut().for_each(|refusal| _ = refusal.take_if(|(at, _)| *at > after));
        self.unhealthy.clear();
        for (_, id, is_marked) in &self.health_changes {
            if *is_marked {
                self.unhealthy.insert(Arc::clone(id), ())
            } else {
                self.unhealthy.remove(id)
            };
        }
    }
}

impl FailingRequests {
    /// Describes the change from `before`, if that is known: `queries and some pushes fail`,
    /// `pushes work again`.
    fn describe_change(self, before: Option<Self>) -> String {
        let kinds = |failing: Self| [("pushes", failing.pushes), ("queries", failing.queries)];
        let is_total = |(_, streams): &(&str, AffectedStreams)| *streams == AffectedStreams::All;
        let (total, partial): (Vec<_>, Vec<_>) = kinds(self)
            .into_iter()
            .filter(|(_, streams)| *streams != AffectedStreams::None)
            .partition(is_total);
        let partial = partial.into_iter().map(|(name, _)| format!("some {name}"));
        let failing_names: Vec<_> =
            total.into_iter().map(|(name, _)| name.to_owned()).chain(partial).collect();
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
        let mut effects = FailureLog::default();
        let mut mark = |nanos: u64, unhealthy: &str| {
            let ids = unhealthy.split_terminator(' ').map(|id| (Arc::<str>::from(id), ())).collect();
            let changes = effects.update_unhealthy(Instant::from_nanos(nanos), &ids);
            changes.map(|ids| ids.join(" "))
        };
        assert_eq!(mark(1, "a"), ["a", ""]);
        assert_eq!(mark(2, "a b"), ["b", ""]);
        effects.truncate(Instant::from_nanos(1));
        let changes = effects.update_unhealthy(
            Instant::from_nanos(2),
            &[("b".into(), ())].into_iter().collect::<LiteMap<_, _>>(),
        );
        assert_eq!(changes.map(|ids| ids.join(" ")), ["b", "a"]);
    }
}
