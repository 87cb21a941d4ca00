//! Finds what is failing according to the newest lines: user requests, and connections that are refused or
//! time out. A process's status endpoints don't show these failures.

use std::collections::BTreeMap;

use ringside_engine::base::sort;

use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::line_facts::WINDOW_GAP_SECS;
use crate::logs::catalogue::{EntryRole, FailureEffect};
use crate::logs::cause::UserImpact;
use crate::logs::model::{LoggedFailure, RecentFailure};
use crate::logs::parse::fields::port_of;
use crate::logs::timestamp::LogTime;

/// The maximum number of failures in a report. The newest ones are kept.
const MAX_FAILURES: usize = 64;

/// The times of the first and the last line, if those lines have timestamps.
type TimeRange = (Option<LogTime>, Option<LogTime>);

pub(crate) fn find_recent_failures(analysis: &LogAnalysis<'_>) -> Vec<RecentFailure> {
    let mut ranges_by_failure = BTreeMap::<LoggedFailure, Vec<TimeRange>>::new();
    let mut record = |failure, time_range| ranges_by_failure.entry(failure).or_default().push(time_range);
    let impact = UserImpact::from_analysis(analysis);
    let failed_requests = analysis.observations.failed_requests.iter();
    for (effect, spans) in failed_requests.filter(|(effect, _)| !impact.has_ended(analysis, **effect)) {
        let is_push = *effect == FailureEffect::PushesFail;
        let failure = if is_push { LoggedFailure::Pushes } else { LoggedFailure::Queries };
        spans.iter().for_each(|span| record(failure.clone(), (span.first, span.last)));
    }
    for ((_, host), instance) in
        analysis.observations.unhealthy_instances.iter().filter(|(_, instance)| instance.in_ingester_ring)
    {
        record(LoggedFailure::Unhealthy(host.clone()), (instance.first_time, instance.last_time));
    }
    for group in &analysis.groups.all {
        let time_range = (group.first_time, group.last_time);
        let is_connection_failure =
            group.effect() == Some(FailureEffect::NoAnswer) || group.has_role(EntryRole::RefusedConnection);
        if is_connection_failure && !analysis.is_stopping(group) {
            let Some(failure) = connection_failure(group) else { continue };
            record(failure, time_range);
        }
    }
    let mut failures: Vec<_> = ranges_by_failure.into_iter().map(latest_period).collect();
    sort::by_key(&mut failures, |failure| std::cmp::Reverse(failure.last));
    failures.truncate(MAX_FAILURES);
    failures
}

/// Returns the failure if the group's lines are about an address that doesn't accept connections. Connections
/// that break after they were established have other causes, so they are ignored.
fn connection_failure(group: &LineGroup) -> Option<LoggedFailure> {
    let line = group.evidence.last().map_or("", |line| line.text.as_str());
    let contains_any = |markers: &[&str]| markers.iter().any(|marker| line.contains(marker));
    let has_port = |address: &str| !address.starts_with(':') && port_of(address).is_some();
    let dialled_address = line.split_once("dial tcp ").and_then(|(_, rest)| rest.split(": ").next());
    let Some(address) = dialled_address.filter(|address| has_port(address)) else {
        // The line about a health check that timed out has no dial error, only the peer's address.
        let peer = &group.peer;
        let is_check_timeout =
            contains_any(&["failing healthcheck"]) && contains_any(&["DeadlineExceeded"]) && has_port(peer);
        return is_check_timeout.then(|| LoggedFailure::Unanswered(peer.to_owned()));
    };
    if contains_any(&["connection refused"]) {
        Some(LoggedFailure::Refused(address.to_owned()))
    } else if contains_any(&["i/o timeout", "no route to host"]) {
        Some(LoggedFailure::Unanswered(address.to_owned()))
    } else {
        None
    }
}

/// Returns the most recent continuous period of failures. If a line has no timestamp, the failure may be
/// current, so no times are returned.
fn latest_period((what, mut time_ranges): (LoggedFailure, Vec<TimeRange>)) -> RecentFailure {
    sort::by_key(&mut time_ranges, |(_, last)| (last.is_some(), std::cmp::Reverse(*last)));
    let (mut first, last) = time_ranges.first().copied().unwrap_or_default();
    for (other_first, other_last) in time_ranges {
        if other_last >= first.map(|first| first.plus_secs(-WINDOW_GAP_SECS)) {
            first = first.min(other_first);
        }
    }
    RecentFailure { what, first, last }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::logs::LogAnalyzer;

    fn failures_in(lines: &[&str]) -> Vec<(LoggedFailure, i64)> {
        let mut analyzer = LogAnalyzer::new();
        let timestamped_line =
            |(second, line): (usize, &&str)| format!("ts=2026-11-22T10:00:{second:02}Z {line}\n");
        lines.iter().enumerate().for_each(|numbered| analyzer.feed(timestamped_line(numbered).as_bytes()));
        let duration_secs =
            |failure: &RecentFailure| failure.last.unwrap().seconds_since(failure.first.unwrap());
        analyzer
            .finish()
            .failing
            .into_iter()
            .map(|failure| (failure.what.clone(), duration_secs(&failure)))
            .collect()
    }

    #[test]
    fn connection_refused_is_reported_with_its_address() {
        let refused_line = "level=warn caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: rpc error: code = \
                       Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp \
                       10.0.0.2:9095: connect: connection refused\\\"\\n\"";
        let failures = failures_in(&[refused_line, "level=info msg=x", refused_line]);
        assert_eq!(
            failures,
            [(LoggedFailure::Pushes, 2), (LoggedFailure::Refused("10.0.0.2:9095".into()), 2)]
        );
    }

    #[test]
    fn a_timeout_is_distinguished_from_connection_refused() {
        let timeout_line = "level=warn caller=pool.go:282 component=distributor msg=\"removing ingester failing healthcheck\" \
                      addr=10.0.0.3:9095 reason=\"rpc error: code = DeadlineExceeded desc = context deadline exceeded\"";
        assert_eq!(failures_in(&[timeout_line]), [(LoggedFailure::Unanswered("10.0.0.3:9095".into()), 0)]);
    }

    #[test]
    fn client_errors_count_as_failed_pushes_only_for_5xx() {
        let failure_count = |status: &str| {
            let line = "level=warn component=client host=loki msg=\"error sending batch, will retry\" error=\"server returned HTTP status";
            failures_in(&[&format!("{line} {status}: x\"")]).len()
        };
        assert_eq!(
            [failure_count("500 Internal Server Error (500)"), failure_count("429 Too Many Requests (429)")],
            [1, 0]
        );
    }

    #[test]
    fn unhealthy_instances_are_reported_by_address() {
        let line = "level=warn caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas \
                   required, could only find 1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095\\n\"";
        let unhealthy = ["10.0.0.2", "10.0.0.3"].map(|host| (LoggedFailure::Unhealthy(host.into()), 0));
        assert_eq!(failures_in(&[line])[1..], unhealthy);
    }
}
