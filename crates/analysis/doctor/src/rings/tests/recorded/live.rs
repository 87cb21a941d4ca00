//! Replays what My cluster recorded of real clusters, before and after two ingesters were killed.

use std::fs;
use std::time::Duration;

use ringside_cluster::watch::Source;
use ringside_cluster::{recording, rhythm};
use ringside_engine::base::time::WallTime;
use ringside_testing::sweep;

use crate::case::live::healthy_lead;
use crate::input::archive::decode_text;
use crate::rings::tests::diagnose;
use crate::rings::tests::snapshots::fixtures_path;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};

const METHODS_PAGE: &str = include_str!("../../../../../../../docs/dev/measuring.md");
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

/// The seconds from the kills until the verdict is Act now for good.
fn seconds_to_act(name: &str) -> i64 {
    let diagnosis_at = replay(name);
    let is_outage = |seconds: &i64| diagnosis_at(*seconds).verdict == Verdict::Act;
    (0..=70).rev().take_while(is_outage).last().unwrap()
}

#[test]
fn through_serve_a_cluster_is_healthy_until_the_kills() {
    for name in ["serve-5s", "serve-15s"] {
        let diagnosis_at = replay(name);

        for seconds in sweep::one_in(7, ten_healthy_minutes()) {
            assert_eq!(diagnosis_at(seconds).verdict, Verdict::Healthy, "{name}, {seconds}");
        }
    }
}

#[test]
fn through_nginx_a_cluster_looks_healthy_until_the_kills() {
    for name in ["nginx-5s", "nginx-15s"] {
        let diagnosis_at = replay(name);

        for seconds in ten_healthy_minutes() {
            assert!(healthy_lead(&diagnosis_at(seconds)).is_some(), "{name}, {seconds}");
        }
    }
}

#[test]
fn the_kills_are_reported_as_soon_as_the_docs_say() {
    let rows = [5, 15].map(|period| {
        let [serve, nginx] = ["serve", "nginx"].map(|way| seconds_to_act(&format!("{way}-{period}s")));
        format!("| {period} s | {serve} s | {nginx} s |")
    });
    let table = rows.join("\n");

    assert!(METHODS_PAGE.contains(&table), "docs/dev/measuring.md needs these rows:\n{table}");
}
