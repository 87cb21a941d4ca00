//! Replays what My cluster recorded of real clusters, before and after two ingesters were killed.

use std::fs;
use std::time::Duration;

use crate::base::time::WallTime;
use crate::cluster::watch::Source;
use crate::cluster::{recording, rhythm};
use crate::doctor::case::live::healthy_lead;
use crate::doctor::input::archive::decode_text;
use crate::doctor::rings::tests::snapshots::fixtures_path;
use crate::doctor::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict, diagnose};
use crate::sweep;

const KILLED_AT: i64 = 1_798_583_197;
const POLL_SECS: i64 = 5;

/// Returns the diagnosis at any number of seconds from the kills.
fn replay(name: &str) -> impl Fn(i64) -> ClusterDiagnosis + use<> {
    let bytes = fs::read(fixtures_path().join(format!("live/{name}.json.gz"))).unwrap();
    let text = String::from_utf8_lossy(&decode_text(&bytes, recording::MAX_RECORDING_BYTES)).into_owned();
    let sources: Vec<_> =
        recording::parse(&text, Duration::MAX).unwrap().into_iter().map(Source::from).collect();
    move |seconds| {
        let at = WallTime::from_unix_secs(KILLED_AT + seconds);
        let processes: Vec<_> =
            sources.iter().filter_map(|source| ProcessEvidence::from_source(source, at)).collect();
        let heartbeat_period = rhythm::cluster_period(&sources, at).unwrap();
        diagnose(&processes, &RingAssumptions { heartbeat_period, ..RingAssumptions::default() })
    }
}

fn ten_healthy_minutes() -> impl Iterator<Item = i64> {
    (-600..0).step_by(POLL_SECS as usize)
}

#[test]
fn through_serve_a_cluster_is_healthy_until_at_most_two_polls_after_the_kills() {
    for name in ["serve-5s", "serve-15s"] {
        let diagnosis_at = replay(name);

        for seconds in sweep::one_in(7, ten_healthy_minutes()) {
            assert_eq!(diagnosis_at(seconds).verdict, Verdict::Healthy, "{name}, {seconds}");
        }
        for seconds in (2 * POLL_SECS..=70).step_by(10) {
            assert_eq!(diagnosis_at(seconds).verdict, Verdict::Act, "{name}, {seconds}");
        }
    }
}

#[test]
fn through_nginx_a_cluster_looks_healthy_until_at_most_three_heartbeats_after_the_kills() {
    for period in [5, 15] {
        let diagnosis_at = replay(&format!("nginx-{period}s"));

        for seconds in ten_healthy_minutes() {
            assert!(healthy_lead(&diagnosis_at(seconds)).is_some(), "{period}, {seconds}");
        }
        for seconds in 3 * period..=70 {
            assert_eq!(diagnosis_at(seconds).verdict, Verdict::Act, "{period}, {seconds}");
        }
    }
}
