//! Tests how configs and logs affect the diagnosis of `/ring` responses, and when a cluster counts as all
//! clear.

use std::fmt::Write as _;

use ringside_config as config;
use ringside_engine::base::time::WallTime;
use ringside_testing::snapshots::assert_snapshot;

use super::situations::{
    HEALTHY_RING, NOW, RingRow, assert_top_finding, diagnose_with_log, process_with_ring,
    unresponsive_process,
};
use crate::rings::tests::{diagnose, diagnose_all};
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};

#[test]
fn config_is_only_reported_if_it_needs_action() {
    let verdict_and_keys = |yaml: &str| {
        let config = config::examine(yaml).unwrap();
        let diagnosis = diagnose_all(&[], &RingAssumptions::default(), None, &[&config]);
        (diagnosis.verdict, diagnosis.findings.iter().map(|finding| finding.key).collect::<Vec<_>>())
    };
    let memberlist_yaml = "common:\n  ring:\n    kvstore: {store: memberlist}\nmemberlist:\n  join_members: [dns+gossip:7946]\n";
    assert_eq!(verdict_and_keys(memberlist_yaml), (Verdict::CantTell, vec![]));
    let without_heartbeats = format!("{memberlist_yaml}ingester:\n  lifecycler:\n    heartbeat_period: 0s\n");
    assert_eq!(verdict_and_keys(&without_heartbeats), (Verdict::Act, vec!["config"]));
}

#[test]
fn an_unreadable_log_is_only_named_beside_pages() {
    let finding_keys_for = |processes: &[ProcessEvidence]| {
        let diagnosis = diagnose_with_log(processes, "log", "hello\n");
        diagnosis.findings.iter().map(|finding| finding.key).collect::<Vec<_>>()
    };
    assert_eq!(finding_keys_for(&[]), ["log", "unread"]);
    assert!(!finding_keys_for(&[process_with_ring("loki-1", &HEALTHY_RING)]).contains(&"log"));
}

#[test]
fn failed_fast_join_counts_as_resolved_once_all_are_in_one_ring() {
    let line = "level=info caller=memberlist_client.go:782 msg=\"fast-joining node failed\" node=10.0.0.2:7946 \
                err=\"failed to join 10.0.0.2:7946: dial tcp 10.0.0.2:7946: connect: connection refused\"\n";
    let summarize = |processes: &[ProcessEvidence]| {
        let diagnosis = diagnose_with_log(processes, "log", line);
        let log_finding = diagnosis.findings.iter().find(|finding| finding.key == "log").unwrap();
        (diagnosis.verdict, diagnosis.first.command.is_some(), log_finding.verdict)
    };
    assert_eq!(summarize(&[]), (Verdict::Wait, true, Verdict::Wait));
    let healthy_processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
    assert_eq!(summarize(&healthy_processes), (Verdict::Healthy, false, Verdict::Healthy));
}

#[test]
fn a_log_from_long_before_the_pages_is_told_in_the_past_tense() {
    let processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
    for (message, case) in [
        ("joining memberlist cluster failed", "past failure to join"),
        (
            "POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1",
            "past push failure",
        ),
    ] {
        let line = format!("[pod/loki-1/loki] level=error ts=2020-01-01T10:00:00Z msg=\"{message}\"\n");
        let diagnosis = diagnose_with_log(&processes, "log", &line);
        let finding = diagnosis.findings.iter().find(|finding| finding.key == "log").unwrap();
        assert_snapshot("doctor/wording", case, &format!("{}\n{}", finding.what, finding.brief()));
    }
}

#[test]
fn ingester_like_process_without_an_entry_is_reported() {
    let top_finding = |extra_name: &str| {
        let processes =
            ["loki-1", "loki-2", "loki-3", extra_name].map(|name| process_with_ring(name, &HEALTHY_RING));
        let diagnosis = diagnose(&processes, &RingAssumptions::default());
        (diagnosis.verdict, diagnosis.findings[0].key)
    };
    assert_eq!(top_finding("loki-2b"), (Verdict::CantTell, "unlisted"));
    assert_eq!(top_finding("distributor-7d9c"), (Verdict::Healthy, "service"));
}

#[test]
fn cluster_is_all_clear_even_if_only_some_processes_were_queried() {
    let is_all_clear =
        |processes: &[ProcessEvidence]| diagnose(processes, &RingAssumptions::default()).is_all_clear();
    let healthy_processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
    assert!(is_all_clear(&healthy_processes) && is_all_clear(&healthy_processes[..1]));
    assert!(
        !is_all_clear(&[])
            && !is_all_clear(&[
                process_with_ring("loki-1", &HEALTHY_RING),
                unresponsive_process("loki-2", "connection refused")
            ])
    );
}

#[test]
fn assumptions_come_from_the_config() {
    let text = "common:\n  replication_factor: 5\ningester:\n  lifecycler:\n    heartbeat_period: 20s\n    ring:\n      \
                heartbeat_timeout: 2m\n      zone_awareness_enabled: true\n";
    let config = config::examine(text).unwrap();
    let assumptions = RingAssumptions::from_evidence([&config].into_iter(), &[]);
    let (ring, defaults) = (&assumptions.ring, RingAssumptions::from_evidence([].iter(), &[]));
    assert_eq!((ring.replication_factor, assumptions.is_factor_known), (5, true));
    assert_eq!((ring.zone_awareness_enabled, assumptions.is_awareness_known), (true, true));
    assert_eq!(
        [ring.heartbeat_timeout, assumptions.heartbeat_period].map(|duration| duration.as_secs()),
        [120, 20]
    );
    assert_eq!((defaults.is_factor_known, defaults.is_awareness_known), (false, false));
}

#[test]
fn verdict_keys_are_stable() {
    let verdicts = [
        Verdict::Act,
        Verdict::NoSpare,
        Verdict::Wait,
        Verdict::CantTell,
        Verdict::Harmless,
        Verdict::Healthy,
    ];
    assert_eq!(verdicts.map(Verdict::key), ["act", "no-spare", "wait", "cant-tell", "harmless", "healthy"]);
}

/// Diagnoses the processes together with a distributor's log, in which `pods` refuse connections during
/// `seconds`. The range is relative to the time of the responses.
fn diagnose_with_refused_connections(
    processes: &[ProcessEvidence],
    seconds: std::ops::Range<i64>,
    pods: &[&str],
) -> ClusterDiagnosis {
    let mut lines = String::new();
    for second in seconds {
        for pod in pods {
            let timestamp = WallTime::from_unix_secs(NOW + second).to_rfc3339();
            let address = format!("10.0.0.{}:9095", pod.trim_start_matches("loki-"));
            let _ = writeln!(
                lines,
                "level=error ts={timestamp} caller=ratestore.go:306 msg=\"unable to get stream rates from ingester\" ingester={address} \
                 err=\"rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp \
                 {address}: connect: connection refused\\\"\""
            );
        }
    }
    diagnose_with_log(processes, "distributor.log", &lines)
}

#[test]
fn refused_connections_after_the_last_heartbeat_override_active() {
    let healthy_processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
    let diagnosis = diagnose_with_refused_connections(&healthy_processes, 4..9, &["loki-2", "loki-3"]);
    assert_top_finding(&diagnosis, Verdict::Act, ("service", &["loki-2", "loki-3"]), &[]);
    let one_down = diagnose_with_refused_connections(&healthy_processes, 4..9, &["loki-3"]);
    assert_top_finding(&one_down, Verdict::NoSpare, ("service", &["loki-3"]), &[]);
}

#[test]
fn briefly_refused_connections_count_as_a_restart() {
    let healthy_processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
    let diagnosis = diagnose_with_refused_connections(&healthy_processes, -60..-45, &["loki-2", "loki-3"]);
    assert_eq!(diagnosis.verdict, Verdict::Healthy, "{diagnosis:#?}");
    // The ingesters wrote heartbeats while they refused connections.
    let diagnosis = diagnose_with_refused_connections(&healthy_processes, -40..0, &["loki-2", "loki-3"]);
    assert_top_finding(&diagnosis, Verdict::Act, ("unreached", &["loki-2", "loki-3"]), &[]);
}

#[test]
fn third_clock_decides_which_of_two_is_wrong() {
    let rows: [RingRow; 2] = [("loki-1", "ACTIVE", 5), ("loki-2", "ACTIVE", 97)];
    // The ring of a process whose clock is 90 seconds behind.
    let skewed_rows: [RingRow; 2] = [("loki-1", "ACTIVE", -85), ("loki-2", "ACTIVE", 7)];
    let ingesters = [
        process_with_ring("loki-1", &rows),
        super::situations::process_with_skew("loki-2", -90, &skewed_rows),
    ];
    let blamed_ids = |processes: &[ProcessEvidence]| {
        diagnose(processes, &RingAssumptions::default()).findings[0].about.join(" ")
    };
    assert_eq!(blamed_ids(&ingesters).split(' ').count(), 2, "it may be either");
    let with_distributor = [&ingesters[..], &[process_with_ring("distributor-7", &rows)]].concat();
    assert_eq!(blamed_ids(&with_distributor), "loki-2");
    // Responses that were fetched live also record the local machine's time, which serves as a third clock.
    let mut fetched_live = ingesters.clone();
    fetched_live
        .iter_mut()
        .for_each(|process| process.answer.as_mut().unwrap().at = Some(WallTime::from_unix_secs(NOW)));
    assert_eq!(blamed_ids(&fetched_live), "loki-2");
}
