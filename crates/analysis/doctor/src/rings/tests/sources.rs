//! Tests the `ProcessEvidence` that is derived from a polled source at each point in time.

use ringside_cluster::endpoints::{memberlist, metrics, ring};
use ringside_cluster::watch::{Source, SourceKind, max_heartbeat_gap_for};
use ringside_engine::base::time::WallTime;

use crate::rings::{ProcessEvidence, Readiness, RingAssumptions};

fn time_at(second: i64) -> WallTime {
    WallTime::from_unix_secs(1_790_000_000 + second)
}

fn polled_source(response_times: &[i64], failure_times: &[i64]) -> Source {
    let mut source = Source::new("loki-1", "http://10.0.0.1:3100/ring", SourceKind::Polled);
    for &second in response_times {
        let page = format!(r#"{{"shards":[],"now":{}}}"#, time_at(second).unix_secs());
        let max_heartbeat_gap = max_heartbeat_gap_for(RingAssumptions::default().ring.heartbeat_timeout);
        source.history.record(time_at(second), &ring::parse(&page).unwrap(), max_heartbeat_gap);
    }
    failure_times.iter().for_each(|second| source.history.record_failure(time_at(*second), "no answer"));
    source
}

#[test]
fn unresponsive_process_stays_in_the_evidence_while_it_is_polled() {
    let responds_at = |source: &Source, second| {
        ProcessEvidence::from_source(source, time_at(second)).map(|process| process.answer.is_ok())
    };
    let dying = polled_source(&[0, 5], &[10, 15, 20, 70, 120]);
    assert_eq!(
        [3, 7, 12, 60, 125].map(|second| responds_at(&dying, second)),
        [Some(true), Some(true), Some(false), Some(false), Some(false)]
    );
    assert_eq!(responds_at(&dying, 300), None, "it wasn't asked for minutes");
    let never_responded = polled_source(&[], &[0, 5, 60]);
    assert_eq!(
        [-1, 1, 61].map(|second| responds_at(&never_responded, second)),
        [None, Some(false), Some(false)]
    );
    assert_eq!(responds_at(&polled_source(&[], &[]), 5), None);
}

#[test]
fn saved_pages_are_kept_but_readiness_is_dropped_when_polling() {
    let mut source = Source::new("loki-1", "", SourceKind::Given);
    (source.partitions, source.readiness) = (Some(Vec::new()), Some(Readiness::NotYet));
    source.memberlist = memberlist::parse(r#"{"SortedMembers":[{"Name":"loki-1"}]}"#);
    source.metrics = metrics::parse("loki_distributor_replication_factor 3");
    let summarize = |source: &Source| {
        let process = ProcessEvidence::from_source(source, time_at(0)).unwrap();
        let pages = process.answer.unwrap();
        let has_all_pages =
            pages.partitions.is_some() && pages.memberlist.is_some() && pages.metrics.is_some();
        (has_all_pages, process.readiness)
    };
    assert_eq!(summarize(&source), (true, Some(Readiness::NotYet)));
    source.kind = SourceKind::Polled;
    assert_eq!(summarize(&source), (true, None));
}
