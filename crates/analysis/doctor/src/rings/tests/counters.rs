//! Tests what a live check and a watching page make of `/metrics`, and of a cluster that is changing.

use std::time::Duration;

use ringside_cluster::access::served_configs::IngesterId;
use ringside_cluster::counters::CounterWatch;
use ringside_cluster::endpoints::metrics::MetricsPage;
use ringside_cluster::traffic::TrafficSample;
use ringside_engine::base::time::WallTime;
use serde_json::Value;

use super::situations::{HEALTHY_RING, NOW, process_with_ring};
use crate::case::ClusterInputs;
use crate::case::steady::SteadyVerdict;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, Readiness, Verdict};

const INTERVAL: Duration = Duration::from_secs(5);

fn at(seconds: i64) -> WallTime {
    WallTime::from_unix_secs(NOW + seconds)
}

fn healthy_pods() -> Vec<ProcessEvidence> {
    HEALTHY_RING.iter().map(|(name, ..)| process_with_ring(name, &HEALTHY_RING)).collect()
}

fn watch(readings: &[String]) -> CounterWatch {
    let mut watch = CounterWatch::default();
    for (seconds, metrics) in (0..).step_by(5).zip(readings) {
        watch.record(metrics, at(seconds), INTERVAL);
    }
    watch
}

fn sample(watch: &CounterWatch) -> TrafficSample {
    let mut sample = TrafficSample::default();
    watch.add_to(&mut sample, "loki-1");
    sample
}

fn diagnose(processes: Vec<ProcessEvidence>, sample: &TrafficSample) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::new(processes, &[], None);
    if let Some((name, text)) = sample.to_file() {
        inputs.add_input(&name, text.as_bytes()).unwrap();
    }
    inputs.diagnose(at(0)).situation
}

fn diagnose_readings(readings: &[String]) -> ClusterDiagnosis {
    diagnose(healthy_pods(), &sample(&watch(readings)))
}

fn outcome(diagnosis: &ClusterDiagnosis) -> (Verdict, &'static str) {
    (diagnosis.verdict, diagnosis.findings[0].key)
}

/// The metrics of the first pod in each state of a run on a real Loki.
fn recorded(run: &str) -> Vec<String> {
    let path = format!("{}/../../../tests/fixtures/faults/evidence/{run}.json", env!("CARGO_MANIFEST_DIR"));
    let states: Vec<Value> = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let metrics = states.iter().map(|state| state["pods"]["loki-all-0"]["metrics"].clone());
    metrics.map(|lines| serde_json::from_value::<Vec<String>>(lines).unwrap().join("\n")).collect()
}

fn pushes(status: u16, count: u32) -> String {
    format!(
        "loki_request_duration_seconds_count{{route=\"loki_api_v1_push\",status_code=\"{status}\"}} {count}\n"
    )
}

fn flushes(flushed: u32, failed: u32, queued: u32) -> String {
    format!(
        "{}loki_ingester_chunks_flushed_total{{reason=\"idle\"}} {flushed}\n\
         loki_ingester_chunks_flush_failures_total {failed}\nloki_ingester_flush_queue_length {queued}\n",
        pushes(204, 1)
    )
}

#[test]
fn recorded_faults_need_action_although_the_ring_is_healthy() {
    for (run, state, expected) in [
        ("store_outage_three", 2, (Verdict::Act, "flushes")),
        ("slow_two_of_three", 1, (Verdict::Act, "service")),
        ("slow_two_of_three", 2, (Verdict::Healthy, "service")),
        ("full_disk_one", 1, (Verdict::Act, "disk")),
    ] {
        assert_eq!(outcome(&diagnose_readings(&recorded(run)[state - 1..=state])), expected, "{run}");
    }
}

#[test]
fn failing_flushes_come_before_failing_pushes_and_forbid_restarts() {
    let diagnosis = diagnose_readings(&[flushes(9, 0, 0), flushes(9, 4, 0) + &pushes(500, 8)]);
    assert_eq!(outcome(&diagnosis), (Verdict::Act, "flushes"));
    assert!(diagnosis.first.what.starts_with("Don’t restart or remove ingesters."));
    assert!(diagnosis.headline.ends_with("Pushes fail."), "{}", diagnosis.headline);
}

#[test]
fn between_two_attempts_the_queue_shows_that_flushes_fail() {
    for (failed, expected) in [(4, Verdict::Act), (0, Verdict::CantTell)] {
        let readings = vec![flushes(9, failed, 8); 3];
        assert!(watch(&readings[..2]).is_undecided() && !watch(&readings).is_undecided());
        assert_eq!(outcome(&diagnose_readings(&readings)), (expected, "flushes"));
    }
}

#[test]
fn in_a_short_check_old_failures_are_only_over_once_a_flush_is_seen_to_work() {
    for (readings, expected) in [
        ([0, 0, 0].map(|queued| flushes(9, 4, queued)), (Verdict::CantTell, "flushes")),
        ([8, 5, 2].map(|queued| flushes(9, 4, queued)), (Verdict::CantTell, "flushes")),
        ([8, 5, 2].map(|queued| flushes(9, 0, queued)), (Verdict::Healthy, "service")),
        ([9, 20, 30].map(|flushed| flushes(flushed, 4, 8)), (Verdict::Healthy, "service")),
    ] {
        assert_eq!(outcome(&diagnose_readings(&readings)), expected);
    }
}

#[test]
fn old_failures_are_over_after_two_minutes_without_a_retry() {
    let readings = vec![flushes(9, 4, 0); 25];
    assert_eq!(diagnose_readings(&readings[1..]).verdict, Verdict::CantTell);
    assert_eq!(diagnose_readings(&readings).verdict, Verdict::Healthy);
}

#[test]
fn a_quiet_log_settles_old_failures_but_not_new_ones() {
    for (failed, log, expected) in [
        (4, "level=info msg=\"uploading tables\"", Verdict::Healthy),
        (4, "level=error msg=\"failed to flush\" retries=3", Verdict::CantTell),
        (4, "unable to retrieve container logs for containerd://4f2a", Verdict::CantTell),
        (4, "", Verdict::Healthy),
        (8, "", Verdict::Act),
    ] {
        let mut sample = sample(&watch(&[flushes(9, 4, 0), flushes(9, failed, 0)]));
        sample.settle_flushes("loki-1", log);
        assert_eq!(diagnose(healthy_pods(), &sample).verdict, expected, "{log}");
    }
}

/// The metrics of an ingester before Loki 3.1.
fn uncounted_flushes(queued: u32) -> String {
    format!(
        "{}loki_ingester_wal_records_logged_total 7\ncortex_ingester_flush_queue_length {queued}\n",
        pushes(204, 1)
    )
}

#[test]
fn an_ingester_that_counts_no_failed_flushes_is_not_called_healthy() {
    let readings = vec![uncounted_flushes(0); 2];
    let diagnosis = diagnose_readings(&readings);
    assert_eq!(outcome(&diagnosis), (Verdict::CantTell, "flushes"));
    assert!(diagnosis.headline.starts_with("Flushes weren’t checked on loki-1"), "{}", diagnosis.headline);
    assert!(!watch(&readings).is_undecided());
    assert!(watch(&vec![uncounted_flushes(8); 2]).is_undecided(), "its queue can still show a fault");
}

#[test]
fn a_process_without_an_ingester_needs_no_counter_of_flushes() {
    let metrics = pushes(204, 1) + "cortex_ingester_flush_queue_length 0";
    assert_eq!(diagnose_readings(&vec![metrics; 2]).verdict, Verdict::Healthy);
}

#[test]
fn a_quiet_log_stands_in_for_the_counter_of_failed_flushes() {
    for (log, expected) in [
        ("level=info msg=\"uploading tables\"", Verdict::Healthy),
        ("level=error msg=\"failed to flush user\"", Verdict::CantTell),
    ] {
        let mut sample = sample(&watch(&vec![uncounted_flushes(0); 2]));
        sample.settle_flushes("loki-1", log);
        assert_eq!(diagnose(healthy_pods(), &sample).verdict, expected, "{log}");
    }
}

#[test]
fn a_flush_that_hangs_counts_although_the_queue_is_empty() {
    for (attempts, expected) in [(9, Verdict::Healthy), (10, Verdict::CantTell)] {
        let metrics = format!("{}loki_ingester_chunks_flush_requests_total {attempts}", flushes(9, 0, 0));
        assert_eq!(diagnose_readings(&vec![metrics; 3]).verdict, expected);
    }
}

#[test]
fn only_a_flush_that_works_ends_a_failure() {
    let mut readings = vec![flushes(9, 0, 0)];
    readings.resize(30, flushes(9, 4, 0));
    assert_eq!(diagnose_readings(&readings).verdict, Verdict::Act);

    readings.push(flushes(13, 4, 0));
    assert_eq!(diagnose_readings(&readings).verdict, Verdict::Healthy);
}

#[test]
fn a_check_waits_for_pushes_that_have_just_begun_to_hang() {
    let open = "loki_inflight_requests{route=\"loki_api_v1_push\"} 6";
    assert!(watch(&[pushes(204, 5), pushes(204, 5) + open]).is_undecided());
    assert!(!watch(&[pushes(204, 5), pushes(204, 90) + open]).is_undecided());
}

#[test]
fn counting_begins_again_after_a_restart_or_a_long_break() {
    for (start, seconds) in [(2, 5), (1, 600)] {
        let mut watch = watch(&[pushes(500, 0) + "process_start_time_seconds 1"]);
        watch.record(&format!("{}process_start_time_seconds {start}", pushes(500, 9)), at(seconds), INTERVAL);
        assert_eq!(outcome(&diagnose(healthy_pods(), &sample(&watch))), (Verdict::CantTell, "uncounted"));
    }
}

#[test]
fn what_timed_out_is_named_and_is_not_healthy() {
    let mut sample = TrafficSample::default();
    sample.add_unread("loki-2", "/metrics", "timed out after 5s");
    let diagnosis = diagnose(healthy_pods(), &sample);
    assert_eq!(outcome(&diagnosis), (Verdict::CantTell, "unread"));
    assert_eq!(diagnosis.headline, "/metrics of loki-2 couldn’t be read: timed out after 5s.");
}

#[test]
fn a_verdict_gets_worse_at_once_and_better_once_that_has_lasted() {
    let observe = |metrics: String| {
        let sample = sample(&watch(&[pushes(204, 0), metrics]));
        (diagnose(healthy_pods(), &sample), sample.totals())
    };
    let good = observe(pushes(204, 9));
    let bad = observe(pushes(500, 9));
    let worse = observe(pushes(500, 9) + &pushes(500, 9).replace("push", "query"));
    let mut reworded = bad.clone();
    reworded.0.headline.clear();

    let mut steady = SteadyVerdict::default();
    for (seconds, (latest, requests), (shown, _)) in [
        (0, &bad, &bad),
        (1, &good, &good),
        (30, &bad, &bad),
        (35, &good, &bad),
        (40, &worse, &worse),
        (50, &bad, &worse),
        (70, &reworded, &bad),
        (72, &reworded, &reworded),
        (101, &good, &reworded),
        (102, &good, &good),
    ] {
        assert_eq!(steady.update(latest.clone(), *requests, at(seconds)), *shown, "{seconds}");
    }
}

#[test]
fn an_ingester_that_has_just_left_its_own_ring_is_no_alarm() {
    let mut pods = healthy_pods();
    pods[2] = process_with_ring("loki-3", &HEALTHY_RING[..2]);
    let diagnosis = diagnose(pods, &TrafficSample::default());
    assert_ne!(diagnosis.verdict, Verdict::Act, "{}", diagnosis.headline);
}

#[test]
fn a_change_that_is_halfway_is_only_urgent_if_pushes_fail() {
    let mut rolling = healthy_pods();
    for (pod, factor) in rolling.iter_mut().zip([1, 3, 3]) {
        pod.answer.as_mut().unwrap().metrics =
            Some(MetricsPage { replication_factor: Some(factor), ..MetricsPage::default() });
    }
    let drained =
        vec![ProcessEvidence { readiness: Some(Readiness::Stopping), ..process_with_ring("loki-1", &[]) }];

    for (pods, key, accepted) in [(rolling, "factors", 9), (drained, "empty-ring", 0)] {
        let calm = sample(&watch(&[pushes(204, 0), pushes(204, accepted)]));
        assert_eq!(outcome(&diagnose(pods.clone(), &calm)), (Verdict::CantTell, key));

        let failing = sample(&watch(&[pushes(500, 0), pushes(500, 9)]));
        assert_eq!(outcome(&diagnose(pods, &failing)), (Verdict::Act, key));
    }
}

fn disk(usage: f64, failures: u32, refused_writes: u32) -> String {
    format!(
        "{}loki_ingester_wal_disk_usage_percent {usage}\nloki_ingester_wal_disk_full_failures_total {failures}\n\
         loki_request_duration_seconds_count{{route=\"/logproto.Pusher/Push\",status_code=\"error\"}} {refused_writes}\n",
        flushes(9, 0, 0)
    )
}

#[test]
fn a_disk_is_named_before_it_refuses_writes_and_whatever_its_threshold_is() {
    for (before, after, expected) in [
        (disk(0.5, 1, 9), disk(0.5, 1, 9), None),
        (disk(0.1, 1, 2), disk(0.1, 1, 9), None),
        (disk(0.81, 0, 0), disk(0.81, 0, 0), Some(Verdict::Healthy)),
        (disk(0.86, 0, 0), disk(0.86, 0, 0), Some(Verdict::CantTell)),
        (disk(0.93, 0, 0), disk(0.93, 0, 0), Some(Verdict::CantTell)),
        (disk(0.95, 1, 0), disk(0.95, 1, 0), Some(Verdict::NoSpare)),
        (disk(0.7, 1, 2), disk(0.7, 1, 9), Some(Verdict::NoSpare)),
        (disk(0.0, 3, 0), disk(0.0, 9, 0), Some(Verdict::Act)),
    ] {
        let diagnosis = diagnose_readings(&[before, after.clone()]);
        let finding = diagnosis.findings.iter().find(|finding| finding.key == "disk");

        assert_eq!(finding.map(|finding| finding.verdict), expected, "{after}");
        assert_eq!(diagnosis.verdict, expected.unwrap_or(Verdict::Healthy), "{after}");
    }
}

/// Diagnoses processes at forwarded ports, which all have these metrics, together with further files.
fn diagnose_forwarded(
    mut processes: Vec<ProcessEvidence>,
    readings: &[String],
    files: &[(String, String)],
) -> ClusterDiagnosis {
    let mut sample = TrafficSample::default();
    for (port, process) in (3101..).zip(&mut processes) {
        process.name = format!("192.168.0.5:{port}");
        process.host = Some(process.name.clone());
        let pages = process.answer.as_mut().unwrap();
        let replication_factor = Some(pages.ring.as_ref().unwrap().desc.ingesters.len() as u64);
        pages.metrics = Some(MetricsPage { replication_factor, ..MetricsPage::default() });
        watch(readings).add_to(&mut sample, &process.name);
    }
    let mut inputs = ClusterInputs::new(processes, &[], None);
    for (name, text) in files.iter().chain(&sample.to_file()) {
        inputs.add_input(name, text.as_bytes()).unwrap();
    }
    inputs.diagnose(at(0)).situation
}

#[test]
fn processes_at_forwarded_ports_are_known_by_the_ids_in_their_configurations() {
    let readings = vec![flushes(9, 0, 0); 2];
    let ids = [1, 2, 3]
        .map(|n| IngesterId { process: format!("192.168.0.5:310{n}"), id: format!("loki-{n}") }.to_file());

    assert_eq!(outcome(&diagnose_forwarded(healthy_pods(), &readings, &[])), (Verdict::CantTell, "unasked"));
    assert_eq!(outcome(&diagnose_forwarded(healthy_pods(), &readings, &ids)), (Verdict::Healthy, "service"));
}

#[test]
fn a_lone_ring_in_memory_is_healthy_until_something_shows_a_second_pod() {
    let alone = |index: usize| process_with_ring("", &HEALTHY_RING[index..=index]);
    let started = |at: u32| {
        format!(
            "{}process_start_time_seconds {at}\n\
             loki_kv_request_duration_seconds_count{{kv_name=\"ingester-lifecycler\",type=\"inmemory\"}} 1",
            flushes(9, 0, 0)
        )
    };
    let steady = [1, 1].map(started);
    let list = "NAME READY STATUS RESTARTS AGE\nloki-0 1/1 Running 0 5d\nloki-1 1/1 Running 0 5d\n";

    for (diagnosis, expected) in [
        (diagnose_forwarded(vec![alone(0)], &steady, &[]), (Verdict::Healthy, "service")),
        (diagnose_forwarded(vec![alone(0), alone(1)], &steady, &[]), (Verdict::Act, "split")),
        (diagnose_forwarded(vec![alone(0)], &[2, 1, 1].map(started), &[]), (Verdict::CantTell, "unasked")),
        (
            diagnose_forwarded(vec![alone(0)], &steady, &[("pods".into(), list.into())]),
            (Verdict::CantTell, "no-memberlist"),
        ),
        (diagnose_forwarded(vec![alone(0)], &vec![pushes(204, 1); 2], &[]), (Verdict::CantTell, "unasked")),
    ] {
        assert_eq!(outcome(&diagnosis), expected, "{}", diagnosis.headline);
    }
}

#[test]
fn a_split_has_to_last_unless_requests_fail() {
    let mut pods = healthy_pods();
    pods[2] = process_with_ring("loki-3", &HEALTHY_RING[2..]);
    let split = diagnose(pods, &TrafficSample::default());

    for (status, expected) in [(204, [Verdict::Wait, Verdict::Wait, Verdict::Act]), (500, [Verdict::Act; 3])]
    {
        let requests = sample(&watch(&[pushes(status, 0), pushes(status, 9)])).totals();
        let mut steady = SteadyVerdict::default();
        assert_eq!(
            [0, 9, 10].map(|seconds| steady.update(split.clone(), requests, at(seconds)).verdict),
            expected
        );
    }
}
