//! What the judge warns of, beside the first step.

use super::situations::{Row, WELL, shows};
use crate::doctor::logs;
use crate::doctor::logs::Reading;
use crate::doctor::rings::{Assumed, Situation, judge, judge_all};

/// A cluster in which the third ingester stands like this.
fn with_third(row: Row) -> Situation {
    let rows = [WELL[0], WELL[1], row];
    judge(&[shows("loki-1", &rows), shows("loki-2", &rows)], &Assumed::default())
}

#[test]
fn while_there_is_no_spare_the_others_are_not_to_be_restarted() {
    let told = with_third(("loki-3", "UNHEALTHY", 90));
    let avoid = told.avoid.clone().unwrap();
    assert!(told.findings[0].avoid.contains(&avoid), "{told:?}");
    assert!(told.findings[0].reason().contains(&avoid), "a script has the whole reason: {told:?}");
    let reason = told.reason(&told.findings[0]);
    assert!(!reason.contains(&avoid) && reason.starts_with("loki-3 "), "{reason}");
}

#[test]
fn what_a_log_warns_of_is_told_once_beside_the_first_step() {
    let avoid = "Do not forget its entry: the process is alive.";
    let reading = Reading {
        verdict: logs::Verdict::Act,
        why: "It was frozen. Then: Give it CPU.".to_owned(),
        avoid: Some(avoid.to_owned()),
        ..Reading::default()
    };
    let told = judge_all(&[], &Assumed::default(), Some(&reading), &[]);
    assert_eq!(told.avoid.as_deref(), Some(avoid));
    assert_eq!(told.reason(&told.findings[0]), reading.why);
    assert_eq!(told.findings[0].reason(), reading.reason());
}

#[test]
fn a_cluster_that_is_well_needs_no_warning() {
    let told = with_third(WELL[2]);
    assert_eq!(told.avoid, None, "{told:?}");
    assert_eq!(told.reason(&told.findings[0]), told.findings[0].reason());
}
