//! A known cause leads, and rings and errors are ordered by their own times.

use std::fs;

use ringside_cluster::endpoints::ring;
use ringside_cluster::recording::{self, RecordedSettings};
use ringside_cluster::watch::{Source, SourceKind};
use ringside_engine::base::time::WallTime;

use super::dead_ingesters::{assess, collect, read_archive};
use super::snapshots::fixtures_path;
use crate::case::assessment::{Assessment, Measured, RequestStatus};
use crate::case::report::render_markdown;
use crate::rings::Verdict;

const ERROR: &str = "too many unhealthy instances in the ring";
const BROKEN: &str = "06_killed_after_heartbeat_timeout";
const REPAIRED: &str = "06_restarted_same_id";

/// As pasted from a terminal, so that nothing says whose it is.
fn pasted_ring(folder: &str) -> String {
    let response = fs::read_to_string(fixtures_path().join(format!("pages/{folder}/loki-1.ring.json.http")));
    response.unwrap().trim_end().lines().last().unwrap().to_owned()
}

fn frontend_line(time: WallTime, error: &str) -> String {
    let time = time.to_rfc3339();
    format!(
        "level=error ts={time} caller=retry.go:107 msg=\"error processing request\" try=0 err=\"{error}\"\n"
    )
}

fn read_at(ring: &str) -> WallTime {
    ring::parse(ring).unwrap().now.unwrap()
}

fn pastes(texts: &[&str]) -> Vec<(String, Vec<u8>)> {
    texts
        .iter()
        .zip(1..)
        .map(|(text, number)| (format!("your paste {number}"), text.as_bytes().to_vec()))
        .collect()
}

fn judge(texts: &[&str]) -> Assessment {
    assess(collect(&pastes(texts)))
}

fn open_steps(shown: &Assessment) -> Vec<&str> {
    shown.steps.open_cards().map(|card| card.title.as_str()).collect()
}

fn values(write_pods: usize, more: &str) -> String {
    format!(
        "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SimpleScalable\nwrite: {{replicas: {write_pods}}}\n\
         loki: {{useTestSchema: true, storage: {{type: s3, bucketNames: {{chunks: a, ruler: a, admin: a}}}}, {more}}}\n"
    )
}

#[test]
fn a_cause_in_the_files_leads_whichever_line_carries_the_error() {
    let line = frontend_line(WallTime::from_unix_secs(1_800_000_000), ERROR);
    for error in [ERROR, &line] {
        let alone = judge(&[error, &values(1, "")]);
        assert_eq!(alone.summary, "1 ingester is too few for replication factor 3.");
        assert_eq!(open_steps(&alone), ["Fix the cause", "Read the ring again"]);

        let pair = judge(&[error, &values(2, "")]);
        assert_eq!(pair.verdict, Verdict::Act);
        assert!(pair.summary.starts_with("2 ingesters with replication factor 3"), "{}", pair.summary);
        let position = |title: &str| open_steps(&pair).iter().position(|it| it.starts_with(title)).unwrap();
        assert!(position("Bring back") < position("Fix the cause"));
    }
}

#[test]
fn a_ring_in_the_memory_of_the_only_write_pod_explains_an_empty_ring() {
    let settings =
        "commonConfig: {replication_factor: 1}, ingester: {lifecycler: {ring: {kvstore: {store: inmemory}}}}";
    let line = frontend_line(WallTime::from_unix_secs(1_800_000_000), "empty ring");
    let shown = judge(&[&line, &values(1, settings)]);

    assert_eq!(shown.verdict, Verdict::Act);
    assert!(shown.summary.contains("in the memory of the only ingester"), "{}", shown.summary);
}

#[test]
fn a_ring_of_one_gets_the_step_for_the_factor_until_it_has_restarted() {
    let alone = pasted_ring("05_single_rf3");
    let push =
        "POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1";
    let log = format!("level=warn ts={} msg=\"{push}\"\n", read_at(&alone).to_rfc3339());
    for error in [ERROR, &log] {
        let shown = judge(&[error, &alone]);
        assert_eq!(shown.summary, "There is only 1 ingester for replication factor 3.");
        assert_eq!(open_steps(&shown), ["If Loki is a single process", "Read the ring again"]);
    }

    let read_again = alone.replace("T10:57:3", "T10:59:3");
    assert_eq!(judge(&[ERROR, &alone, &read_again]).verdict, Verdict::Act);
    let restarted = pasted_ring("01_healthy").replace("T09:", "T11:");
    assert_eq!(judge(&[ERROR, &alone, &restarted]).summary, "The ring is repaired: its ingester is ACTIVE.");
}

#[test]
fn a_ring_of_active_ingesters_rules_out_the_steps_for_dead_ones() {
    let shown = judge(&[ERROR, &pasted_ring(REPAIRED)]);

    assert_eq!(open_steps(&shown), ["If the pods are running", "Read the ring again"]);
    assert!(shown.steps.cards.iter().all(|card| !card.title.contains("UNHEALTHY")));
}

#[test]
fn a_newer_healthy_ring_ends_a_failure_in_any_order() {
    let (broken, repaired) = (pasted_ring(BROKEN), pasted_ring(REPAIRED));
    let line = frontend_line(read_at(&broken), ERROR);
    for error in [ERROR, &line] {
        for texts in [[error, &broken, &repaired], [&repaired, error, &broken], [&broken, &repaired, error]] {
            let shown = judge(&texts);
            assert_eq!(shown.summary, "The ring is repaired: all 3 ingesters are ACTIVE.");
            assert!(shown.other_findings().iter().any(|it| it.what.starts_with("Earlier: ")));
        }
    }
}

#[test]
fn an_older_ring_ends_nothing() {
    let (broken, repaired) = (pasted_ring(BROKEN), pasted_ring(REPAIRED));
    let later_error = frontend_line(read_at(&repaired).add_nanos(5_000_000_000), ERROR);

    assert_eq!(judge(&[&later_error, &broken, &repaired]).verdict, Verdict::Act);
    assert_eq!(judge(&[ERROR, &broken, &pasted_ring("06_healthy")]).verdict, Verdict::Act);
}

#[test]
fn a_ring_that_is_repaired_by_forgetting_an_ingester_has_no_spare() {
    let shown =
        judge(&[ERROR, &pasted_ring(BROKEN), &pasted_ring("06_after_forget").replace("T10:", "T11:")]);

    assert_eq!(shown.verdict, Verdict::NoSpare, "{}", shown.summary);
    assert!(shown.summary.starts_with("All 2 ingesters are ACTIVE, but"), "{}", shown.summary);
}

#[test]
fn the_report_of_a_repaired_ring_has_the_error_as_a_thing_of_the_past() {
    let inputs = collect(&pastes(&[ERROR, &pasted_ring(BROKEN), &pasted_ring(REPAIRED)]));
    let (result, report) = inputs.diagnose_in_full(WallTime::from_unix_secs(0));
    let text = render_markdown(&result.situation, &report);

    assert!(text.starts_with("# Healthy: The ring is repaired") && text.contains(ERROR), "{text}");
    assert!(!text.contains("Act now") && !text.contains("kubectl"), "{text}");
}

#[test]
fn no_request_gets_a_tick_while_the_gateway_or_a_pod_in_its_service_hangs() {
    let has_tick = |status: &RequestStatus| status.measured == Measured::Work;
    let shown = |archive| assess(collect(&read_archive(archive))).requests;

    assert_eq!(shown("kubelet/hung-pod").each_ref().map(has_tick), [false, true]);
    assert_eq!(shown("kubelet/gateway-down-old-errors")[0].title("Pushes"), "Pushes may fail");
}

#[test]
fn a_recording_keeps_the_settings_that_its_verdict_depends_on() {
    let page = ring::parse(&pasted_ring(BROKEN)).unwrap();
    let mut source = Source::new("gateway", "", SourceKind::Polled);
    source.history.record(page.evaluation_time(None), &page, std::time::Duration::from_secs(30));
    let save = |settings| recording::to_json_in_full([(("gateway", "", &source.history), None)], settings);

    let sender = judge(&[&save(RecordedSettings::default()), "common: {replication_factor: 1}\n"]);
    let recording = save(sender.assumptions.to_recorded());
    let pretty =
        serde_json::to_string_pretty(&serde_json::from_str::<serde_json::Value>(&recording).unwrap());

    assert_eq!(sender.verdict, Verdict::Act);
    for text in [recording, pretty.unwrap()] {
        assert_eq!(judge(&[&text]).diagnosis.headline, sender.diagnosis.headline);
    }
    assert_ne!(judge(&[&save(RecordedSettings::default())]).verdict, Verdict::Act);
}
