//! Tests what a ring, pasted after a failed fast-join, says about the pod that logged the error.

use ringside_engine::base::time::WallTime;

use super::situations::NOW;
use crate::case::ClusterInputs;
use crate::case::live::healthy_lead;
use crate::rings::{ClusterDiagnosis, Verdict};

const BARE_LINE: &str = "failed to fast-join the memberlist cluster at startup";
/// The ring of loki-1, loki-2 and loki-3 at 10:11:36.
const RING: &str = include_str!("../../../../../../public/samples/three-healthy.json");
/// The ring of loki-1 alone at 10:57:39.
const LONE_RING: &str = include_str!("../../../../../../public/samples/single-replica.json");
const STATES: &str = "loki-1 ACTIVE\nloki-2 ACTIVE\nloki-3 ACTIVE\n";

fn line(pod: &str, time: &str) -> String {
    format!("[pod/{pod}/loki] level=error ts=2026-11-22T{time}Z msg=\"{BARE_LINE}\"\n")
}

fn asked(pod: &str, output: &str) -> String {
    format!("$ kubectl get --raw /api/v1/namespaces/loki/pods/{pod}:3100/proxy/ring\n{output}")
}

fn check(texts: &[&str]) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    for (index, text) in texts.iter().enumerate() {
        inputs.add_input(&format!("your paste {index}"), text.as_bytes()).unwrap();
    }
    let result = inputs.diagnose(WallTime::from_unix_secs(NOW));
    assert_eq!(result.together, []);
    result.situation
}

#[test]
fn a_healthy_ring_settles_the_error_without_further_rings_and_says_what_it_assumes() {
    let dated_line = line("loki-2", "10:11:00");
    let doubtful_success = "joining memberlist cluster succeeded\" reached_nodes=1 phase=\"startup";
    let whole_log = dated_line.clone() + &line("loki-2", "10:11:10").replace(BARE_LINE, doubtful_success);
    for (log, answer, subject, is_assumed) in [
        (BARE_LINE, RING, "the pod", true),
        (BARE_LINE, STATES, "the pod", true),
        (&dated_line, RING, "loki-2", true),
        (&whole_log, RING, "loki-2", true),
        (&dated_line, &asked("loki-2", STATES), "loki-2", true),
        (&dated_line, &asked("loki-2", RING), "loki-2", false),
        (&line("loki-read-0", "09:00:00"), &asked("loki-read-0", RING), "loki-read-0", false),
    ] {
        let diagnosis = check(&[log, answer]);
        assert_eq!((diagnosis.verdict, diagnosis.findings.len()), (Verdict::CantTell, 1), "{log}");
        assert_eq!(diagnosis.headline_parts().0, "If you run 3 ingesters, the error was harmless.");
        assert!(diagnosis.headline.contains(subject), "{}", diagnosis.headline);
        assert_eq!(diagnosis.first.command, None);
        let why = &diagnosis.findings[0].why;
        assert!(why.contains("doesn’t prove"), "{why}");
        assert_eq!(why.contains("This assumes"), is_assumed, "{why}");
    }
}

#[test]
fn a_small_ring_is_harmless_or_real_by_the_number_of_ingesters_that_run() {
    for (log, answer, start) in [
        (BARE_LINE, LONE_RING, "The ring lists only one ingester. If you run 1 ingester,"),
        (BARE_LINE, "loki-1 ACTIVE\n", "The ring lists only one ingester. If you run 1 ingester,"),
        (BARE_LINE, "loki-1 ACTIVE\nloki-2 ACTIVE\n", "If you run 2 ingesters,"),
        (&line("loki-1", "10:00:00"), LONE_RING, "The ring lists only one ingester. If you run 1 ingester,"),
    ] {
        let ClusterDiagnosis { verdict, headline, .. } = check(&[log, answer]);
        assert_eq!(verdict, Verdict::CantTell);
        assert!(headline.starts_with(start) && headline.contains("it is real"), "{headline}");
    }
}

#[test]
fn rings_that_differ_are_never_called_harmless() {
    let diagnosis = check(&[BARE_LINE, "loki-1 ACTIVE\n", "loki-2 ACTIVE\n"]);
    assert!(diagnosis.headline.starts_with("Nothing shows yet"), "{}", diagnosis.headline);
}

#[test]
fn the_bare_error_gets_its_command_with_and_without_kubernetes() {
    let step = check(&[BARE_LINE]).first;
    assert!(step.what.contains("`curl "), "{step:?}");
    assert!(step.command.unwrap().starts_with("kubectl get --raw "));
}

#[test]
fn a_ring_that_is_unhealthy_too_old_or_of_another_pod_gives_no_comfort() {
    let dated_line = line("loki-2", "10:11:00");
    let old_states = STATES.replace("ACTIVE", "ACTIVE 2026-11-22T10:00:00Z");
    for (log, answer, reason) in [
        (BARE_LINE, "loki-1 ACTIVE\nloki-2 UNHEALTHY\nloki-3 UNHEALTHY\n", "only 1 ACTIVE"),
        (&line("loki-2", "10:12:00"), RING, "older than the error"),
        (&dated_line, &old_states, "older than the error"),
        (&line("loki-4", "10:11:00"), RING, "doesn’t list loki-4"),
        (&dated_line, &asked("loki-1", RING), "its own ring"),
        (&dated_line, &asked("loki-1", STATES), "its own ring"),
        (&line("loki-read-0", "09:00:00"), &format!("==> loki-1 <==\n{RING}"), "its own ring"),
        (&(line("loki-1", "10:11:00") + &dated_line), RING, "its own ring"),
    ] {
        let diagnosis = check(&[log, answer]);
        assert_eq!((diagnosis.verdict, healthy_lead(&diagnosis)), (Verdict::CantTell, None), "{log}");
        assert!(diagnosis.headline.contains(reason), "{log}: {}", diagnosis.headline);
        assert!(!format!("{diagnosis:?}").contains("has joined"), "{diagnosis:?}");
    }
}

#[test]
fn the_rings_of_all_pods_are_healthy_and_show_that_the_pod_has_joined() {
    let rings = ["loki-1", "loki-2", "loki-3"].map(|pod| format!("==> pod/{pod} <==\n{RING}\n")).concat();
    let diagnosis = check(&[&line("loki-2", "10:11:00"), &rings]);
    assert_eq!(diagnosis.verdict, Verdict::Healthy);
    assert!(diagnosis.findings.iter().any(|finding| finding.what == "loki-2 has joined."), "{diagnosis:?}");
}
