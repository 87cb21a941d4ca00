//! Samples the `ServiceStatus` over a run, and keeps its changes.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;
use ringside_draw::timeline::RequestState;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::{Pod, Simulation};

use crate::health::reasons::name_requests;
use crate::health::status::{Cause, ClientRequest, ServiceStatus};
use crate::health::verdicts::AffectedStreams;
use crate::view::islands::find_islands;
use crate::view::service_status::{ObservedRing, StatusProbe};
use crate::view::snapshot::observer_time;

/// Of the requests that fail, at most one of each kind is kept in this time.
pub(super) const FAILURE_SPACING: Duration = Duration::from_secs(1);
const NONE_AFFECTED: [AffectedStreams; 2] = [AffectedStreams::None; 2];

/// Values with the times from which they hold, oldest first.
type Changes<T> = Vec<(Instant, T)>;

/// A summary of a cluster's health at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClusterHealth {
    /// The share of streams whose pushes fail. `Some` is also used if pushes only fail in part of the
    /// cluster.
    pub pushes: AffectedStreams,
    /// Whether queries fail: `All` if they fail at every querier, `Some` if only at some.
    pub queries: AffectedStreams,
    /// The number of ingesters that are down or paused.
    pub missing: usize,
    /// How many entries of the ring are UNHEALTHY.
    pub unhealthy: usize,
}

/// Measures a cluster's health, and caches the expensive intermediate results.
#[derive(Debug, Clone, Default)]
pub struct HealthProbe {
    /// The cached ring of each partition.
    rings: Vec<ObservedRing>,
    status_probe: StatusProbe,
    /// The status at the last measurement.
    pub(crate) status: ServiceStatus,
    /// The IDs of the instances that are UNHEALTHY in any ring.
    unhealthy_ids: LiteMap<Arc<str>, ()>,
}

/// The changes in a run's health, as far as the run has been simulated.
#[derive(Debug, Clone, Default)]
pub struct HealthHistory {
    pub(crate) probe: HealthProbe,
    transitions: Changes<ClusterHealth>,
    /// How well requests work, indexed by `ClientRequest`. They begin once the cluster has started.
    pub(super) levels: [Changes<RequestState>; 2],
    /// The failing requests that the milestones have reported, stray failures included.
    reported: Changes<[AffectedStreams; 2]>,
    unhealthy_ids: Changes<LiteMap<Arc<str>, ()>>,
    /// The errors of failed requests, indexed by `ClientRequest`.
    errors: [Changes<Arc<str>>; 2],
}

/// The instant at which failing requests began to work again, with a flag for each kind of request that
/// recovered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovery {
    pub at: Instant,
    pub pushes: bool,
    pub queries: bool,
}

impl ClusterHealth {
    pub fn all_requests_work(self) -> bool {
        self.affected() == NONE_AFFECTED
    }

    const fn affected(self) -> [AffectedStreams; 2] {
        [self.pushes, self.queries]
    }

    pub(super) fn fails(self, request: ClientRequest) -> bool {
        self.affected()[request as usize] != AffectedStreams::None
    }
}

impl HealthProbe {
    /// The number of partitions at the last measurement.
    pub(crate) fn partition_count(&self) -> usize {
        self.rings.len()
    }

    /// Measures the cluster's current health.
    pub fn measure(&mut self, simulation: &Simulation) -> ClusterHealth {
        let islands = find_islands(simulation);
        self.rings.resize_with(islands.len(), Default::default);
        self.unhealthy_ids.clear();
        let mut unhealthy = 0;
        for (island, observed) in islands.iter().zip(&mut self.rings) {
            observed.update(simulation, island.observer);
            let Some(ring) = &observed.ring else { continue };
            let health = ring.health_at(observer_time(simulation, island.observer));
            for (id, _) in ring.instances().iter().filter(|(_, entry)| !health.is_recent(entry.timestamp)) {
                unhealthy += 1;
                self.unhealthy_ids.insert(Arc::clone(id), ());
            }
        }
        let islands: Vec<_> = islands.iter().zip(self.rings.iter().map(ObservedRing::evaluated)).collect();
        self.status = self.status_probe.measure(simulation, &islands);
        let [pushes, queries] = self.status.affected();
        let missing = simulation.pods.iter().filter(|pod| is_missing(simulation, pod)).count();
        ClusterHealth { pushes, queries, missing, unhealthy }
    }
}

/// Whether a pod is an ingester that should be running but doesn't respond.
pub fn is_missing(simulation: &Simulation, pod: &Pod) -> bool {
    pod.is_ingester() && pod.epoch > 0 && !pod.is_responsive() && !simulation.is_scaled_down(pod)
}

impl HealthHistory {
    /// Records the cluster's current health if it has changed.
    pub fn record(&mut self, simulation: &Simulation) {
        let mut health = self.probe.measure(simulation);
        // An outage isn't over while it may come back by itself.
        if let Some((_, last)) = self.transitions.last().filter(|_| self.probe.status.is_precarious()) {
            for (now, before) in [(&mut health.pushes, last.pushes), (&mut health.queries, last.queries)] {
                if *now == AffectedStreams::None {
                    *now = before;
                }
            }
        }
        push_change(&mut self.transitions, simulation.now(), health);
    }

    /// Records which entries were UNHEALTHY at the last measurement. Returns the newly UNHEALTHY ones, and
    /// those that have recovered.
    pub(super) fn record_unhealthy(&mut self, now: Instant) -> [Vec<Arc<str>>; 2] {
        let (current, none) = (&self.probe.unhealthy_ids, LiteMap::new());
        let previous = self.unhealthy_ids.last().map_or(&none, |(_, ids)| ids);
        let changes = [(current, previous), (previous, current)]
            .map(|(a, b)| a.keys().filter(|id| !b.contains_key(*id)).cloned().collect::<Vec<_>>());
        if changes.iter().any(|ids| !ids.is_empty()) {
            self.unhealthy_ids.push((now, current.clone()));
        }
        changes
    }

    /// Records how well requests work. A stray failure counts for the moment in which it happened.
    pub(super) fn record_levels(&mut self, now: Instant, status: &ServiceStatus, is_starting: bool) {
        for ((levels, health), errors) in self.levels.iter_mut().zip(&status.requests).zip(&self.errors) {
            let level = match health.stray_failure_at() {
                Some(at) if now.since(at) < FAILURE_SPACING * 2 => ServiceLevel::SomeFail,
                _ => health.level,
            };
            if !(is_starting && levels.is_empty() && errors.is_empty() && level.has_failures()) {
                let hindrance = health.is_hindered().then(|| health.predicate().1);
                push_change(levels, now, RequestState { level, hindrance });
            }
        }
    }

    /// Describes how the failing requests have changed since the last report, if they have.
    pub(super) fn report_change(&mut self, now: Instant, status: &ServiceStatus) -> Option<String> {
        let mut failing = self.transitions.last()?.1.affected();
        // Requests that don't work yet while the cluster starts don't count as a failure.
        if self.reported.is_empty() && failing != NONE_AFFECTED && self.errors.iter().all(Vec::is_empty) {
            return None;
        }
        for (streams, health) in failing.iter_mut().zip(&status.requests) {
            if health.stray_failure_at().is_some() {
                *streams = AffectedStreams::Some.max(*streams);
            } else if health.cause == Some(Cause::Retrying) {
                *streams = AffectedStreams::None;
            }
        }
        let before = self.reported.last().map_or(NONE_AFFECTED, |(_, before)| *before);
        // The state of a cluster that is already running at the start isn't a change.
        let is_change = push_change(&mut self.reported, now, failing) && now > Instant::START;
        is_change.then(|| describe_change(before, failing))
    }

    pub(super) fn record_error(&mut self, request: ClientRequest, error: &str, at: Instant) {
        let errors = &mut self.errors[request as usize];
        let error = match errors.last() {
            Some((last_at, _)) if at.since(*last_at) < FAILURE_SPACING => return,
            Some((_, last_error)) if **last_error == *error => Arc::clone(last_error),
            _ => error.into(),
        };
        errors.push((at, error));
    }

    /// The time and error of the last failure that was kept, up to `now`.
    pub(super) fn last_error(&self, request: ClientRequest, now: Instant) -> Option<&(Instant, Arc<str>)> {
        until(&self.errors[request as usize], now).last()
    }

    /// The errors that were kept between two instants.
    pub(crate) fn errors(
        &self,
        request: ClientRequest,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = &str> {
        let errors = until(&self.errors[request as usize], to);
        errors[until(errors, from).len()..].iter().map(|(_, error)| &**error)
    }

    /// Loki's error for a request that has just failed, and whose kind was last reported to fail.
    pub(super) fn recent_error(&self, now: Instant) -> Option<Arc<str>> {
        self.errors.iter().zip(self.reported.last()?.1).find_map(|(errors, streams)| {
            let (at, error) = errors.last()?;
            (streams != AffectedStreams::None && now.since(*at) <= FAILURE_SPACING).then(|| Arc::clone(error))
        })
    }

    /// For `[pushes, queries]`: whether some failed lately although the ring says that all requests work.
    pub(super) fn stray_failures(&self, now: Instant) -> [bool; 2] {
        let all_work = self.transitions(now).last().is_some_and(|(_, health)| health.all_requests_work());
        let reported = until(&self.reported, now).last().map_or(NONE_AFFECTED, |(_, failing)| *failing);
        reported.map(|streams| all_work && streams != AffectedStreams::None)
    }

    /// Drops everything after an instant.
    pub fn truncate(&mut self, after: Instant) {
        self.transitions.retain(|(at, _)| *at <= after);
        self.reported.retain(|(at, _)| *at <= after);
        self.unhealthy_ids.retain(|(at, _)| *at <= after);
        self.levels.iter_mut().for_each(|levels| levels.retain(|(at, _)| *at <= after));
        self.errors.iter_mut().for_each(|errors| errors.retain(|(at, _)| *at <= after));
    }

    /// All transitions up to `now`, oldest first.
    pub fn transitions(&self, now: Instant) -> &[(Instant, ClusterHealth)] {
        until(&self.transitions, now)
    }

    /// The most recent recovery up to `now`. Requests that work for the first time, as a cluster starts,
    /// don't count as a recovery.
    pub(crate) fn last_recovery(&self, now: Instant) -> Option<Recovery> {
        let transitions = self.transitions(now);
        (1..transitions.len()).rev().find_map(|index| {
            let (before, (at, after)) = (transitions[index - 1].1, transitions[index]);
            let [pushes, queries] = ClientRequest::ALL.map(|request| {
                let has_worked = || transitions[..index].iter().any(|(_, earlier)| !earlier.fails(request));
                before.fails(request) && !after.fails(request) && has_worked()
            });
            (pushes || queries).then_some(Recovery { at, pushes, queries })
        })
    }
}

fn until<T>(changes: &[(Instant, T)], now: Instant) -> &[(Instant, T)] {
    &changes[..changes.partition_point(|(at, _)| *at <= now)]
}

/// Appends `value` if it differs from the last one, and returns whether it did.
fn push_change<T: PartialEq>(changes: &mut Changes<T>, at: Instant, value: T) -> bool {
    let is_change = changes.last().is_none_or(|(_, last)| *last != value);
    changes.extend(is_change.then_some((at, value)));
    is_change
}

/// For example, `queries and some pushes fail` or `pushes work again`.
fn describe_change(before: [AffectedStreams; 2], now: [AffectedStreams; 2]) -> String {
    let recovered = [0, 1].map(|request| match (before[request], now[request]) {
        (AffectedStreams::Some | AffectedStreams::All, AffectedStreams::None) => AffectedStreams::All,
        _ => AffectedStreams::None,
    });
    match (name_requests(recovered), name_requests(now)) {
        (None, None) => "pushes and queries work".into(),
        (None, Some(failing)) => format!("{failing} fail"),
        (Some(recovered), None) => format!("{recovered} work again"),
        (Some(recovered), Some(failing)) => format!("{recovered} work again; {failing} fail"),
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;
    use ringside_engine::sim::{Command, GoDuration};

    use super::*;

    /// A history with one transition per nanosecond. Each pair is `(pushes fail, queries fail)`.
    fn history_from(failures: &[(bool, bool)]) -> HealthHistory {
        let affected_streams =
            |is_failing: bool| if is_failing { AffectedStreams::All } else { AffectedStreams::None };
        let to_health = |&(pushes, queries): &(bool, bool)| ClusterHealth {
            pushes: affected_streams(pushes),
            queries: affected_streams(queries),
            ..ClusterHealth::default()
        };
        let transitions =
            failures.iter().map(to_health).zip(1..).map(|(health, at)| (Instant::from_nanos(at), health));
        HealthHistory { transitions: transitions.collect(), ..HealthHistory::default() }
    }

    #[test]
    fn failures_are_described_by_what_changed() {
        use AffectedStreams::{All, None, Some};
        assert_eq!(describe_change([None, None], [None, None]), "pushes and queries work");
        assert_eq!(describe_change([None, None], [Some, All]), "queries and some pushes fail");
        assert_eq!(describe_change([All, All], [None, None]), "pushes and queries work again");
        assert_eq!(describe_change([Some, All], [None, All]), "pushes work again; queries fail");
        assert_eq!(describe_change([All, None], [Some, None]), "some pushes fail");
    }

    #[test]
    fn an_entry_is_reported_once_even_after_truncation() {
        let set_unhealthy = |history: &mut HealthHistory, nanos: u64, ids: &str| {
            history.probe.unhealthy_ids = ids.split(' ').map(|id| (Arc::<str>::from(id), ())).collect();
            history.record_unhealthy(Instant::from_nanos(nanos)).map(|ids| ids.join(" "))
        };
        let mut history = HealthHistory::default();
        assert_eq!(set_unhealthy(&mut history, 1, "a"), ["a", ""]);
        assert_eq!(set_unhealthy(&mut history, 2, "a b"), ["b", ""]);
        history.truncate(Instant::from_nanos(1));
        assert_eq!(set_unhealthy(&mut history, 2, "b"), ["b", "a"]);
    }

    #[test]
    fn a_recovery_is_only_reported_if_requests_worked_earlier() {
        let recovery = |failures: &[(bool, bool)], now: u64| {
            history_from(failures).last_recovery(Instant::from_nanos(now))
        };
        let startup = [(true, true), (false, false)];
        assert_eq!(recovery(&startup, 9), None);
        let outage =
            [(true, true), (false, false), (false, true), (true, true), (false, true), (false, false)];
        let at = Instant::from_nanos;
        assert_eq!(recovery(&outage, 4), None);
        assert_eq!(recovery(&outage, 5), Some(Recovery { at: at(5), pushes: true, queries: false }));
        assert_eq!(recovery(&outage, 9), Some(Recovery { at: at(6), pushes: false, queries: true }));
    }

    #[test]
    fn a_pod_removed_by_scaling_back_to_the_initial_count_is_not_missing() {
        let mut simulation = catalog::find("healthy-3").unwrap().start().unwrap();
        for (second, count) in [(60, 4), (120, 3)] {
            simulation.run_until(Instant::START + GoDuration::secs(second).0);
            simulation.apply(Command::Scale { group: "loki".into(), count }).unwrap();
        }
        simulation.run_until(Instant::START + GoDuration::secs(180).0);
        assert!(!simulation.pods[3].is_up());
        assert_eq!(HealthProbe::default().measure(&simulation).missing, 0);
    }
}
