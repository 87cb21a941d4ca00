//! Tests the warning that accompanies the first step of a diagnosis.

use ringside_finding::{FORGET_COST, Urgency};

use super::situations::{HEALTHY_RING, RingRow, process_with_ring};
use crate::logs::LogReport;
use crate::rings::tests::{diagnose, diagnose_all};
use crate::rings::{ClusterDiagnosis, RingAssumptions};

/// Diagnoses a cluster whose third ingester has this entry.
fn diagnose_with_third_row(row: RingRow) -> ClusterDiagnosis {
    let rows = [HEALTHY_RING[0], HEALTHY_RING[1], row];
    diagnose(
        &[process_with_ring("loki-1", &rows), process_with_ring("loki-2", &rows)],
        &RingAssumptions::default(),
    )
}

#[test]
fn warns_against_restarts_while_there_is_no_spare() {
    let diagnosis = diagnose_with_third_row(("loki-3", "UNHEALTHY", 90));
    let warning = diagnosis.avoid.clone().unwrap();
    assert!(diagnosis.findings[0].avoid.contains(&warning), "{diagnosis:?}");
    assert!(
        diagnosis.findings[0].explanation_and_advice().contains(&warning),
        "a script has the whole reason: {diagnosis:?}"
    );
    let reason = diagnosis.explanation_for(&diagnosis.findings[0]);
    assert!(!reason.contains(&warning) && reason.starts_with("loki-3 "), "{reason}");
}

#[test]
fn warning_from_a_log_appears_once() {
    let warning = "Do not forget its entry: the process is alive.";
    let report = LogReport {
        verdict: Urgency::Act,
        why: "It was frozen. Then: Give it CPU.".to_owned(),
        avoid: Some(warning.to_owned()),
        ..LogReport::default()
    };
    let diagnosis = diagnose_all(&[], &RingAssumptions::default(), Some(&report), &[]);
    assert_eq!(diagnosis.avoid.as_deref(), Some(warning));
    assert_eq!(diagnosis.explanation_for(&diagnosis.findings[0]), report.why);
    assert_eq!(diagnosis.findings[0].explanation_and_advice(), report.explanation_and_advice());
}

#[test]
fn healthy_cluster_has_no_warning() {
    let diagnosis = diagnose_with_third_row(HEALTHY_RING[2]);
    assert_eq!(diagnosis.avoid, None, "{diagnosis:?}");
    assert_eq!(
        diagnosis.explanation_for(&diagnosis.findings[0]),
        diagnosis.findings[0].explanation_and_advice()
    );
}

#[test]
fn the_cost_of_forgetting_is_named_from_the_second_lost_ingester_on() {
    let names_cost =
        |diagnosis: ClusterDiagnosis| diagnosis.findings[0].explanation_and_advice().contains(FORGET_COST);
    let rows = [HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", "UNHEALTHY", 90), ("loki-4", "UNHEALTHY", 200)];
    let processes = ["loki-1", "loki-2"].map(|name| process_with_ring(name, &rows));

    assert!(names_cost(diagnose(&processes, &RingAssumptions::default())));
    assert!(!names_cost(diagnose_with_third_row(rows[2])));
}
