//! Dead ingesters get one runbook, whichever inputs show them, and more inputs never hide why they died.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;

use super::snapshots::fixtures_path;
use crate::case::ClusterInputs;
use crate::case::assessment::{Assessment, UserChoices};
use crate::input::file;
use crate::rings::Verdict;
use crate::rings::facts::background::PodCensus;
use crate::rings::facts::earlier_ring::EarlierRing;
use crate::runbook::Runbook;

/// The recordings in which ingesters were killed, and didn't come back.
const ARCHIVES: [&str; 5] = [
    "two-killed",
    "second-just-killed",
    "scaled-away-without-rings",
    "kubelet/dead-pod",
    "kubelet/oom-fix-waits",
];
const WARNING: &str = "Don’t restart any other ingesters yet";
const ERROR: &str = "too many unhealthy instances in the ring";

pub(super) type Input = (String, Vec<u8>);

pub(super) fn read_archive(name: &str) -> Vec<Input> {
    let archive = fs::File::open(fixtures_path().join(format!("chart-outages/{name}.tar.gz"))).unwrap();
    let files = file::open("archive.tar.gz", archive).unwrap().into_iter();
    files.map(|mut file| (file.name.clone(), file.read_text().unwrap().into_bytes())).collect()
}

fn read_folder(name: &str) -> Vec<Input> {
    let paths: BTreeSet<PathBuf> =
        fs::read_dir(fixtures_path().join(name)).unwrap().map(|it| it.unwrap().path()).collect();
    paths
        .iter()
        .map(|path| (path.file_name().unwrap().to_string_lossy().into_owned(), fs::read(path).unwrap()))
        .collect()
}

pub(super) fn collect<'i>(files: impl IntoIterator<Item = &'i Input>) -> ClusterInputs<'static> {
    let mut inputs = ClusterInputs::default();
    for (name, content) in files {
        // An archive also has pages that say nothing alone.
        let _ = inputs.add_input(name, &content[..]);
    }
    inputs
}

pub(super) fn assess(inputs: ClusterInputs<'_>) -> Assessment {
    inputs.assess(&UserChoices::default(), None, None, WallTime::from_unix_secs(0))
}

fn is_log((name, _): &&Input) -> bool {
    name.ends_with(".log")
}

fn is_pod_list((name, _): &&Input) -> bool {
    name.ends_with("pods.json")
}

#[test]
fn every_recorded_log_of_dead_ingesters_gets_the_runbook_once_with_and_without_other_inputs() {
    let nights =
        ["01-two-killed", "03-live-replicas"].map(|name| (name, read_folder(&format!("nights/{name}"))));
    let mut failures = Vec::new();
    for (name, files) in ARCHIVES.map(|name| (name, read_archive(name))).into_iter().chain(nights) {
        assert!(files.iter().any(|file| is_log(&file)), "{name}");
        for (has_rings, has_list) in [(false, false), (false, true), (true, false), (true, true)] {
            let is_given = |it: &&Input| is_log(it) || if is_pod_list(it) { has_list } else { has_rings };
            let shown = assess(collect(files.iter().filter(is_given)));

            let others = shown.diagnosis.findings.iter().skip(1);
            let repeats = others.filter(|it| it.fix.contains(WARNING) || it.first.what.contains(WARNING));
            let runbook = shown.steps.runbook.and_then(Runbook::find);
            if !runbook.is_some_and(Runbook::may_follow_from_loss) || repeats.count() > 0 {
                failures.push(format!(
                    "{name}, rings {has_rings}, list {has_list}: {}",
                    shown.diagnosis.headline
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn more_evidence_from_the_same_moment_never_hides_a_proven_cause() {
    let mut prng = Prng::stream(7, "evidence", 0);
    for (archive, status, cause) in [
        ("kubelet/oom-running", None, "ran out of memory"),
        ("kubelet/oom-fix-waits", None, "ran out of memory"),
        ("kubelet/dead-pod", Some("OOMKilled"), "ran out of memory"),
        ("kubelet/dead-pod", Some("ImagePullBackOff"), "ImagePullBackOff"),
        ("kubelet/stuck-upgrade", None, "ingestion_rate"),
    ] {
        let mut files = read_archive(archive);
        if let Some((status, (_, list))) = status.zip(files.iter_mut().find(|it| is_pod_list(&&**it))) {
            *list = String::from_utf8_lossy(list).replace("\"Error\"", &format!("\"{status}\"")).into_bytes();
        }
        let has_error =
            |it: &&Input| is_log(it) && String::from_utf8_lossy(&it.1).contains("field ingestion_rate");
        let proof = files.iter().find(has_error).or(files.iter().find(is_pod_list)).unwrap();

        for share in [0, 1, 2, 3, 4, 4, 5, 6, 7, 8] {
            let given: Vec<_> =
                files.iter().filter(|it| *it == proof || prng.next_u64() % 8 < share).collect();
            let shown = assess(collect(given.iter().copied()));

            let said = format!("{} {}", shown.diagnosis.headline, shown.steps.reason);
            let names: Vec<_> = given.iter().map(|(name, _)| name).collect();
            assert!(said.contains(cause), "{archive}: {said}\n{names:#?}");
        }
    }
}

fn ring(folder: &str) -> Input {
    let ring =
        read_folder(&format!("pages/{folder}")).into_iter().find(|(name, _)| name == "loki-1.ring.json.http");
    ("your paste 2".to_owned(), ring.unwrap().1)
}

fn read_again(error: &str, folder: &str) -> Assessment {
    let mut census = PodCensus::default();
    census.earlier_ring = Some(EarlierRing { at: None, has_fault: true });
    assess(collect([&("your paste".to_owned(), error.into()), &ring(folder)]).with_census(census))
}

#[test]
fn a_ring_that_is_read_again_says_whether_the_repair_worked_but_not_that_pushes_work() {
    for error in [ERROR, "empty ring", "at least 2 live replicas required, could only find 1"] {
        let repaired = read_again(error, "06_restarted_same_id");
        let broken = read_again(error, "06_killed_after_heartbeat_timeout");

        assert_eq!(repaired.verdict, Verdict::Healthy, "{error}: {}", repaired.diagnosis.headline);
        assert_eq!(repaired.summary, "The ring is repaired: all 3 ingesters are ACTIVE.");
        assert!(
            broken.consequence.starts_with("The ring isn’t repaired yet."),
            "{}",
            broken.diagnosis.headline
        );
        for shown in [repaired, broken] {
            assert!(
                !shown.consequence.contains("work") && !shown.requests[0].title("Pushes").contains("work")
            );
        }
    }
}

#[test]
fn a_repaired_ring_does_not_outdate_an_error_that_no_ring_shows() {
    let shown = read_again("ingestion rate limit exceeded", "06_restarted_same_id");

    assert_eq!(shown.verdict, Verdict::Act);
    assert!(shown.summary.contains("limit"), "{}", shown.summary);
}

#[test]
fn the_error_gets_the_same_runbook_inside_a_line_of_the_query_frontend() {
    let line = format!(
        "level=error ts=2026-11-22T10:17:01.000Z caller=retry.go:73 msg=\"error processing request\" try=0 err=\"{ERROR}\""
    );
    for text in [ERROR, &line] {
        let shown = assess(collect([&("read.log".to_owned(), text.as_bytes().to_vec())]));
        assert_eq!(shown.steps.runbook, Some(Runbook::for_dead_ingesters().name), "{text}");
    }
}
