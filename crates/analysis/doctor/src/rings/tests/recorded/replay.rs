//! Tests the diagnosis against recordings of real clusters: what their endpoints returned, second by second,
//! and whether pushes and queries really succeeded.
//!
//! `tests/fixtures/replays/README.md` describes the files and how to run the test on other recordings.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use ringside_cluster::access::request_error::RequestError;
use ringside_engine::base::time::WallTime;
use ringside_engine::loki::service::Availability;
use serde_json::json;

use super::capture::{
    Liveness, RecordedEntry, RecordedPod, RecordedPoll, Replay, capture_to_extract, read_replay,
};
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::{ClusterEvidence, combine_with_queriers};
use crate::rings::facts::{gather, process_outcome};
use crate::rings::heartbeats::clock::ClockSkew;
use crate::rings::heartbeats::skew::forgets_schedulers;
use crate::rings::tests::diagnose;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};

/// Predictions that are known to be wrong because the recorded responses lack the necessary information, as
/// (recording, second, reason).
const KNOWN_MISPREDICTIONS: [(&str, &str, &str); 2] = [
    ("24_heartbeat", "222.2", "a second ingester joined while the query waited"),
    ("27_duplicate_id", "55.6", "the second process had started a second before, and no page showed it yet"),
];

/// For each recording: the minimum number of correct predictions, the maximum number of undecided ones, and
/// the key of a finding that names the cause.
const EXPECTED_SCORES: [(&str, u32, u32, &str); 8] = [
    ("21_sigstop_90s", 64, 11, "hanging"),
    ("22_clock_offset", 149, 3, "clock"),
    ("23_cluster_label", 26, 0, "split"),
    ("24_heartbeat", 60, 0, "time-out"),
    ("24b_heartbeat_0", 19, 0, "time-out"),
    ("27_duplicate_id", 89, 0, "duplicate-id"),
    ("33_zones_kill_two", 59, 3, "forget"),
    ("39_autoforget", 67, 2, "service"),
];

/// The newest heartbeat that a `/ring` response would show at `at`. It has to be estimated, because a
/// response is only recorded when something other than a heartbeat changes.
fn estimate_heartbeat(
    replay: &Replay,
    pod: &RecordedPod,
    poll: &RecordedPoll,
    entry: &RecordedEntry,
    at: f64,
) -> i64 {
    let writer = replay.pods.values().find(|pod| entry.addr.starts_with(&format!("{}:", pod.ip)));
    let Some(writer) = writer else { return entry.heartbeat_at };
    // The offset of the writer's clock from the clock of the recording.
    let clock_offset_of = |poll: &RecordedPoll| poll.now as f64 - poll.at;
    let writer_poll =
        writer.polls.iter().rev().find(|writer_poll| writer_poll.at <= at).or(writer.polls.first());
    let clock_offset = writer_poll.map_or(clock_offset_of(poll), clock_offset_of);
    let written_at = entry.heartbeat_at as f64 - clock_offset;
    let until = writer.heartbeats_stopped_at(at).min(at) - 0.5;
    let heartbeat_count = if writer.heartbeat_period_secs > 0.0 {
        ((until - written_at) / writer.heartbeat_period_secs).floor().max(0.0)
    } else {
        0.0
    };
    let newest_heartbeat = entry.heartbeat_at + (heartbeat_count * writer.heartbeat_period_secs) as i64;
    // The next recorded response has this heartbeat or a later one, which is an upper bound.
    let next_poll = pod.polls.iter().find(|next| next.at > poll.at);
    let next_entry = next_poll
        .and_then(|next| next.entries.iter().find(|next| next.id == entry.id && next.addr == entry.addr));
    match next_entry {
        // The heartbeat that made the entry healthy again hasn't arrived yet.
        Some(next_entry) if entry.state == "UNHEALTHY" && next_entry.state != entry.state => {
            entry.heartbeat_at
        }
        Some(next_entry) if next_entry.heartbeat_at >= entry.heartbeat_at => {
            newest_heartbeat.min(next_entry.heartbeat_at)
        }
        _ => newest_heartbeat,
    }
}

/// Reconstructs from the recording the responses of all processes that existed at `at`.
pub(crate) fn responses_at(replay: &Replay, at: f64) -> Vec<ProcessEvidence> {
    let mut processes = Vec::new();
    for (name, pod) in &replay.pods {
        let host = format!("{}:3100", pod.ip);
        let mut add_response = |path: &str, status: &str, body: &str| {
            let text = format!(
                "### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}"
            );
            assert!(gather::add_pages(&mut processes, name, &text));
        };
        match pod.liveness_at(at) {
            None => continue,
            Some(Liveness::Responding) => {}
            Some(Liveness::Refusing) => {
                add_response("/ring", "502 connection refused", "");
                continue;
            }
            Some(Liveness::Hung) => {
                add_response("/ring", "504 timed out", "");
                continue;
            }
        }
        let Some(poll) = pod.polls.iter().rev().find(|page| page.at <= at) else { continue };
        let now = poll.now as f64 + (at - poll.at);
        let format_time = |seconds: i64| WallTime::from_unix_secs(seconds).to_rfc3339();
        let shards = poll.entries.iter().map(|entry| {
            let tokens = (0..entry.token_count).map(|token| {
                let seed = entry.id.bytes().chain(token.to_le_bytes());
                seed.fold(2_166_136_261_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(16_777_619))
            });
            let heartbeat = estimate_heartbeat(replay, pod, poll, entry, at);
            json!({
                "id": entry.id, "state": entry.state, "address": entry.addr, "zone": entry.zone,
                "timestamp": format_time(heartbeat), "registered_timestamp": format_time(entry.registered_at),
                "tokens": tokens.into_iter().collect::<Vec<_>>(),
            })
        });
        let ring =
            json!({ "shards": shards.into_iter().collect::<Vec<_>>(), "now": format_time(now as i64) });
        add_response("/ring", "200 OK", &ring.to_string());
        let members: Vec<_> = poll
            .members
            .iter()
            .map(|name| {
                let pod = replay
                    .pods
                    .iter()
                    .filter(|(pod, _)| name.starts_with(*pod))
                    .max_by_key(|(pod, _)| pod.len());
                json!({ "Name": name, "Addr": pod.map_or("", |(_, pod)| &pod.ip), "Port": 7946 })
            })
            .collect();
        add_response("/memberlist", "200 OK", &json!({ "SortedMembers": members }).to_string());
        add_response(
            "/metrics",
            "200 OK",
            &format!("loki_distributor_replication_factor {}", pod.replication_factor),
        );
        match pod.readiness_at(at) {
            Some("ready") => add_response("/ready", "200 OK", "ready"),
            Some("stopping") => add_response("/ready", "503 x", "Application is stopping"),
            Some("starting") => {
                add_response("/ready", "503 x", "Some services are not Running:\nStarting: 1\nRunning: 19")
            }
            Some("waiting") => add_response("/ready", "503 x", "Ingester not ready: x"),
            _ => {}
        }
    }
    processes
}

/// The predicted outcome of requests through one process.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Prediction {
    Works,
    Fails,
    /// The outcome depends on something that isn't known.
    Undecided,
}

impl Prediction {
    fn from_is_failing(is_failing: bool) -> Self {
        if is_failing { Self::Fails } else { Self::Works }
    }

    /// Returns the common value if all predictions are equal, and `Undecided` otherwise.
    fn consensus(predictions: impl Iterator<Item = Self>) -> Self {
        predictions.reduce(|a, b| if a == b { a } else { Self::Undecided }).unwrap_or(Self::Undecided)
    }
}

/// Predicts the outcome of pushes and of queries through the process `via`.
fn predict(evidence: &ClusterEvidence<'_>, via: &str) -> Option<(Prediction, Prediction)> {
    let view = evidence.views.iter().find(|view| view.process.name == via)?;
    let outcomes = [InstanceEvidence::is_down, InstanceEvidence::may_be_down].map(
        |is_down: fn(&InstanceEvidence) -> bool| {
            let outcome_of = |view| {
                process_outcome::outcome_if(
                    view,
                    &evidence.assumptions.ring,
                    &evidence.instances,
                    is_down,
                    |_| false,
                )
            };
            combine_with_queriers(
                view,
                outcome_of(view),
                &evidence.views.iter().map(|view| (view, outcome_of(view))).collect::<Vec<_>>(),
            )
        },
    );
    let push = Prediction::consensus(
        outcomes.iter().map(|outcome| Prediction::from_is_failing(outcome.failing_share > 0.0)),
    );
    let query = Prediction::consensus(
        outcomes.iter().map(|outcome| Prediction::from_is_failing(outcome.query == Availability::Fails)),
    );
    // A hung process never finishes the queries that it has accepted.
    let is_any_hung = evidence.instances.iter().any(|instance| {
        instance.connection_failure() == Some(RequestError::TimedOut) && !view.marks_unhealthy(&instance.id)
    });
    let query = match evidence.skews.iter().find_map(|skew| is_sole_scheduler_down(evidence, skew)) {
        Some(true) => Prediction::Fails,
        Some(false) => Prediction::Undecided,
        None if is_any_hung && query == Prediction::Works => Prediction::Undecided,
        None => query,
    };
    Some((push, query))
}

/// Whether the diagnosis only advises forgetting entries whose processes are dead.
fn only_forgets_dead_pods(replay: &Replay, at: f64, diagnosis: &ClusterDiagnosis) -> bool {
    let mut forget_findings = diagnosis.findings.iter().filter(|finding| finding.key == "forget");
    let is_alive = |name: &String| {
        replay
            .pods
            .get(name)
            .and_then(|pod| pod.liveness_at(at))
            .is_some_and(|liveness| liveness != Liveness::Refusing)
    };
    forget_findings.all(|finding| !finding.about.iter().any(is_alive))
}

#[derive(Default)]
struct ReplayScore {
    probe_count: u32,
    correct_count: u32,
    undecided_count: u32,
    /// How often each finding was reported.
    finding_counts: BTreeMap<&'static str, u32>,
    /// Each wrong prediction: its formatted time in the recording, and a line that describes the prediction
    /// and the real outcome.
    mispredictions: Vec<(String, String)>,
}

fn score_replay(path: &Path) -> ReplayScore {
    let replay = read_replay(path);
    let mut score = ReplayScore::default();
    for probe in &replay.probes {
        let processes = responses_at(&replay, probe.at);
        let mut assumptions = RingAssumptions::from_evidence([].iter(), &processes);
        assumptions.ring.zone_awareness_enabled = replay.pods.values().any(|pod| pod.is_zone_aware);
        assumptions.is_awareness_known = true;
        let diagnosis = diagnose(&processes, &assumptions);
        let Some(predicted) = predict(&ClusterEvidence::new(&processes, &assumptions, None), &probe.via)
        else {
            continue;
        };
        // Kubernetes sends no requests to a pod that isn't ready.
        if replay.pods[&probe.via].readiness_at(probe.at) != Some("ready") {
            continue;
        }
        let (pushed, total) = probe.push_counts;
        let actual =
            (Prediction::from_is_failing(pushed < total), Prediction::from_is_failing(!probe.is_query_ok));
        let is_consistent = |prediction: Prediction, outcome: Prediction| {
            prediction == Prediction::Undecided || prediction == outcome
        };
        let claims_requests_work =
            matches!(diagnosis.verdict, Verdict::Healthy | Verdict::Harmless | Verdict::NoSpare);
        let is_correct = only_forgets_dead_pods(&replay, probe.at, &diagnosis)
            && is_consistent(predicted.0, actual.0)
            && is_consistent(predicted.1, actual.1)
            && (!claims_requests_work || actual == (Prediction::Works, Prediction::Works));
        let line = format!(
            "{:6.1} {} pushed {pushed}/{total}, query {} in {:.1} s; told {predicted:?}, {}: {}",
            probe.at,
            probe.via,
            if probe.is_query_ok { "answered" } else { "failed" },
            probe.query_secs,
            diagnosis.verdict.title(),
            diagnosis.headline
        );
        if std::env::var_os("RINGSIDE_VERBOSE").is_some() {
            println!("{line}");
        }
        score.probe_count += 1;
        for key in diagnosis.findings.iter().map(|finding| finding.key).collect::<BTreeSet<_>>() {
            *score.finding_counts.entry(key).or_default() += 1;
        }
        match (is_correct, predicted.0 == Prediction::Undecided || predicted.1 == Prediction::Undecided) {
            (false, _) => score.mispredictions.push((format!("{:.1}", probe.at), line)),
            (true, true) => score.undecided_count += 1,
            (true, false) => score.correct_count += 1,
        }
    }
    score
}

/// The extract files and raw capture folders in `folder`, sorted.
pub(crate) fn replay_paths(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_replay = |path: &PathBuf| {
        path.extension().is_some_and(|extension| extension == "txt") || path.join("probes.jsonl").exists()
    };
    let mut paths: Vec<_> = paths.filter(is_replay).collect();
    paths.sort();
    paths
}

#[test]
fn predictions_match_the_recorded_request_outcomes() {
    let fixtures_dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fixtures/replays");
    let custom_dir = std::env::var_os("RINGSIDE_REPLAYS").map(PathBuf::from);
    let mut failures = Vec::new();
    println!("{:<20} instants  right  wrong  can't tell  first wrong", "situation");
    for path in replay_paths(custom_dir.as_ref().unwrap_or(&fixtures_dir)) {
        let name = path.file_stem().unwrap().to_string_lossy().into_owned();
        if path.is_dir() && std::env::var_os("RINGSIDE_WRITE_REPLAYS").is_some() {
            std::fs::write(fixtures_dir.join(&name).with_extension("txt"), capture_to_extract(&path))
                .unwrap();
        }
        let ReplayScore { probe_count, correct_count, undecided_count, finding_counts, mispredictions } =
            score_replay(&path);
        let first_wrong_second = mispredictions.first().map_or("", |(second, _)| second);
        println!(
            "{name:<20} {probe_count:8} {correct_count:6} {:6} {undecided_count:11}  {first_wrong_second:>11}  {finding_counts:?}",
            mispredictions.len()
        );
        let is_explained = |second: &str| {
            KNOWN_MISPREDICTIONS.iter().any(|(recording, at, _)| *recording == name && *at == second)
        };
        let unexplained = mispredictions.into_iter().filter(|(second, _)| !is_explained(second));
        failures.extend(unexplained.map(|(_, line)| format!("{name} {line}")));
        let Some((_, min_correct, max_undecided, cause_key)) =
            EXPECTED_SCORES.iter().find(|(recording, ..)| *recording == name)
        else {
            continue;
        };
        if correct_count < *min_correct
            || undecided_count > *max_undecided
            || !finding_counts.contains_key(cause_key)
        {
            failures.push(format!(
                "{name}: {correct_count} of {min_correct} right, {undecided_count} of {max_undecided} open, {cause_key} in {finding_counts:?}"
            ));
        }
    }
    println!("{}", failures.join("\n"));
    assert!(failures.is_empty() || custom_dir.is_some());
}

/// `Some(false)` if it only may be down.
fn is_sole_scheduler_down(evidence: &ClusterEvidence<'_>, skew: &ClockSkew) -> Option<bool> {
    let instance = find_instance(&evidence.instances, &skew.id).filter(|instance| instance.may_be_down())?;
    forgets_schedulers(evidence, skew).then(|| instance.is_down())
}
