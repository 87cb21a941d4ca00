//! Extracts facts from recent logs that `/ring` doesn't show: whether requests fail, and which addresses
//! don't accept connections.

use std::time::Duration;

use super::background::PodCensus;
use super::view::is_same_host;
use crate::logs::{CauseKind, Incident, LogReport, LogTime, LoggedFailure, RecentFailure};

/// A log line that is older than this says nothing about the current state.
pub(crate) const MAX_LOG_AGE_SECS: i64 = 120;

/// A failure is over once the log has continued without it for this long.
pub(crate) const RECOVERY_SECS: i64 = 60;

/// Clients retry within seconds, so failed requests that are older than this are in the past.
pub(crate) const MAX_REQUEST_FAILURE_AGE_SECS: i64 = 30;
/// The same, for logs that were read together with the rings.
pub(crate) const MAX_LIVE_FAILURE_AGE_SECS: i64 = 15;

/// A log that continues for this long without a failed request shows that they stopped.
const MIN_QUIET_SECS: i64 = 20;

/// Memberlist's default port. Pushes and queries use a different one.
pub(crate) const GOSSIP_PORT: &str = "7946";

/// An address, and when the log first and last mentioned it, in Unix seconds. The times are `None` if the
/// lines have no timestamps.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AddressSighting<'l> {
    pub(crate) address: &'l str,
    pub(crate) first_seen: Option<i64>,
    pub(crate) last_seen: Option<i64>,
}

impl AddressSighting<'_> {
    pub(crate) fn is_gossip_port(&self) -> bool {
        self.address.rsplit_once(':').is_some_and(|(_, port)| port == GOSSIP_PORT)
    }
}

#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct FailingRequests {
    pub(crate) pushes: bool,
    pub(crate) queries: bool,
}

/// Requests that failed a short while ago, and not since.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct EarlierFailure {
    pub(crate) requests: FailingRequests,
    /// The age of the last failure.
    pub(crate) age: Duration,
    /// Whether the log goes on for long enough to show that the failures stopped.
    pub(crate) has_log_continued: bool,
}

/// The failures that are still going on, according to the logs.
#[derive(Debug, Default)]
pub(crate) struct RecentLogFailures<'l> {
    pub(crate) requests: FailingRequests,
    pub(crate) earlier: Option<EarlierFailure>,
    /// The seconds since the newest of the failures in `requests`.
    age_secs: Option<i64>,
    /// Addresses that don't accept connections, each after whether it refuses them. The others time out.
    pub(crate) unreachable: Vec<(bool, AddressSighting<'l>)>,
    /// Instances that are UNHEALTHY in the ring of the process that wrote the line.
    pub(crate) unhealthy: Vec<AddressSighting<'l>>,
    /// Pods that run alone because their join address doesn't resolve.
    pub(crate) unjoined_pods: &'l [String],
    /// The join address of `unjoined_pods`.
    pub(crate) unresolved_name: Option<&'l str>,
    /// The time of the newest line that reports a failure.
    pub(crate) last_failure_at: Option<i64>,
    /// The time of the newest `/ring` response.
    pub(crate) newest_response_at: Option<i64>,
    /// The time of the newest `/ring` response or log line.
    pub(crate) now: Option<i64>,
}

impl<'l> RecentLogFailures<'l> {
    /// Collects the failures that are ongoing at `now`, the time of the newest `/ring` response.
    pub(crate) fn from_log(log_report: Option<&'l LogReport>, now: Option<i64>) -> Self {
        let log_end = log_report.and_then(|report| report.totals.last).map(unix_secs);
        let mut failures = Self { newest_response_at: now, now: now.max(log_end), ..Self::default() };
        let Some(log_report) = log_report else { return failures };
        let is_recent = |incident: &&Incident| {
            now.zip(incident.last).is_none_or(|(now, last)| now - unix_secs(last) <= MAX_LOG_AGE_SECS)
        };
        if let Some(incident) = wrong_join_address(log_report).filter(is_recent) {
            failures.unjoined_pods = &incident.pods;
            failures.unresolved_name = incident.peers.first().map(|peer| &*peer.name);
        }
        let is_ongoing = |failure: &&RecentFailure| {
            failure.last.map(unix_secs).is_none_or(|last| {
                now.is_none_or(|now| now - last < MAX_LOG_AGE_SECS)
                    && log_end.is_none_or(|end| end - last < RECOVERY_SECS)
            })
        };
        for RecentFailure { what: kind, first, last } in log_report.failing.iter().filter(is_ongoing) {
            let (first, last) = (first.map(unix_secs), last.map(unix_secs));
            failures.last_failure_at = failures.last_failure_at.max(last);
            let seen = |address: &'l str| AddressSighting { address, first_seen: first, last_seen: last };
            match kind {
                LoggedFailure::Pushes => failures.requests_failing_at(last, log_end).pushes = true,
                LoggedFailure::Queries => failures.requests_failing_at(last, log_end).queries = true,
                LoggedFailure::Refused(address) => failures.unreachable.push((true, seen(address))),
                LoggedFailure::Unanswered(address) => failures.unreachable.push((false, seen(address))),
                LoggedFailure::Unhealthy(address) => failures.unhealthy.push(seen(address)),
            }
        }
        failures
    }

    /// The record, current or earlier, for requests that last failed at `last`.
    fn requests_failing_at(&mut self, last: Option<i64>, log_end: Option<i64>) -> &mut FailingRequests {
        let secs_until = |time: Option<i64>| time.zip(last).map_or(0, |(time, last)| time - last);
        let age_secs = secs_until(self.now);
        if age_secs <= MAX_REQUEST_FAILURE_AGE_SECS {
            self.age_secs.get_or_insert(age_secs);
            return &mut self.requests;
        }
        // The report lists the newest failure first.
        let earlier = self.earlier.get_or_insert(EarlierFailure {
            requests: FailingRequests::default(),
            age: Duration::from_secs(age_secs as u64),
            has_log_continued: secs_until(log_end) >= MIN_QUIET_SECS,
        });
        &mut earlier.requests
    }

    /// Weighs the logs against what a live check knows: that they reach up to now, and what it saw itself.
    pub(crate) fn correct(&mut self, census: &PodCensus) {
        let [pushes, queries] = census.request_counts();
        let logged = self.requests;
        let age_secs = self.age_secs.unwrap_or(0);
        let has_stopped = census.is_snapshot() && age_secs > MAX_LIVE_FAILURE_AGE_SECS;
        self.requests = FailingRequests {
            pushes: pushes.fails() || logged.pushes && !has_stopped && !pushes.works(),
            queries: queries.fails() || logged.queries && !has_stopped && !queries.works(),
        };
        if (logged.pushes || logged.queries) && !self.do_requests_fail() {
            let age = Duration::from_secs(age_secs.unsigned_abs());
            self.earlier = Some(EarlierFailure { requests: logged, age, has_log_continued: true });
        } else if let Some(earlier) = &mut self.earlier {
            earlier.has_log_continued |= census.is_snapshot();
        }
    }

    pub(crate) const fn do_requests_fail(&self) -> bool {
        self.requests.pushes || self.requests.queries
    }

    /// Whether connections to an address have failed for longer than a stall explains, and until just now.
    pub(crate) fn keeps_failing(&self, addr: &str) -> bool {
        let times = self.connection_failure(addr).and_then(|(_, seen)| seen.first_seen.zip(seen.last_seen));
        times.zip(self.now).is_some_and(|((first, last), now)| {
            last - first > RECOVERY_SECS && now - last <= MAX_REQUEST_FAILURE_AGE_SECS
        })
    }

    /// Finds failed connections to an address, ignoring the gossip port. The flag is true if they
    /// were refused, and false if they timed out.
    pub(crate) fn connection_failure(&self, addr: &str) -> Option<(bool, AddressSighting<'l>)> {
        let matching =
            self.unreachable.iter().filter(|(_, it)| !it.is_gossip_port() && is_same_host(addr, it.address));
        matching.copied().min_by_key(|(is_refused, _)| !is_refused)
    }
}

/// The log's most urgent incident, if it is a join address that doesn't resolve.
pub(crate) fn wrong_join_address(report: &LogReport) -> Option<&Incident> {
    report.incidents.first().filter(|incident| CauseKind::of(incident) == Some(CauseKind::JoinAddress))
}

/// Truncates to whole seconds, the resolution of `/ring` responses.
pub(crate) const fn unix_secs(time: LogTime) -> i64 {
    time.0.div_euclid(1_000_000_000)
}
