//! Tests on ring responses captured from real Loki processes: all of them parse, the computed numbers match
//! Loki's, and no finding suggests a command that forgets an instance.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use ringside_cluster::endpoints::ring::{self, PageError, RingPage};
use ringside_cluster::pasted::ProcessPages;
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::rings::{ProcessEvidence, RingAssumptions};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    DisplayedState, InstanceDesc, InstanceState, Ring, RingConfig, RingError,
};
use ringside_engine::loki::tally::{KEY_SPACE_SIZE, RingStats, instance_stats};

fn fixtures_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages")
}

fn read_capture(name: &str) -> String {
    let path = fixtures_dir().join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn ring_capture_names() -> Vec<String> {
    let mut names = Vec::new();
    for state_dir in std::fs::read_dir(fixtures_dir())
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_dir())
    {
        for file in std::fs::read_dir(&state_dir).unwrap().map(|entry| entry.unwrap().path()) {
            let name = file.strip_prefix(fixtures_dir()).unwrap().display().to_string();
            // Skip the captures of other endpoints. `simulated` compares those with the simulation's
            // responses.
            if name.contains("ring") {
                names.push(name);
            }
        }
    }
    names.sort();
    names
}

fn ring_stats(capture_name: &str, replication_factor: usize) -> RingStats {
    let page = ring::parse(&read_capture(capture_name)).unwrap();
    let ring = Ring::new(&page.desc, RingConfig { replication_factor, ..RingConfig::default() });
    RingStats::new(&ring, page.now.unwrap())
}

#[test]
fn every_captured_ring_of_every_kind_parses() {
    let mut parsed_count = 0;
    for name in ring_capture_names() {
        let text = read_capture(&name);
        match ring::parse(&text) {
            Ok(page) => {
                parsed_count += 1;
                assert_eq!(
                    page.desc.ingesters.len() + page.tombstones.len(),
                    text.matches("\"addr").count(),
                    "{name}"
                );
            }
            Err(PageError::Status { status }) => {
                assert!(status.contains("404") || status.contains("405"), "{name}")
            }
            Err(other) => panic!("{name}: {other}"),
        }
    }
    assert!(parsed_count > 75, "{parsed_count}");
}

#[test]
fn the_computed_states_match_those_that_loki_reported() {
    let mut unhealthy_count = 0;
    for name in ring_capture_names().iter().filter(|name| name.ends_with("ring.json.http")) {
        let Ok(page) = ring::parse(&read_capture(name)) else { continue };
        // The raw KV value from `/memberlist` doesn't include the current time.
        let Some(now) = page.now else { continue };
        let ring = Ring::new(&page.desc, RingConfig::default());
        for instance in instance_stats(&ring, now) {
            let reported = page.reported[ring.id(instance.index)];
            assert_eq!(instance.shown_state, reported, "{name} {}", ring.id(instance.index));
            unhealthy_count += usize::from(reported == DisplayedState::Unhealthy);
        }
    }
    assert!(unhealthy_count > 0);
}

#[test]
fn with_three_healthy_ingesters_every_key_tolerates_one_failure() {
    let stats = ring_stats("02_healthy/loki-1.ring.json.http", 3);
    assert_eq!((stats.writes.failing_keys, stats.writes.keys_without_slack), (0, 0));
    assert_eq!((stats.reads.unwrap().outcome, stats.readiness), (Ok(1), Some(Ok(()))));
    let total_percent: f64 = stats.instances.iter().map(|share| share.percent).sum();
    assert!((total_percent - 100.0).abs() < 0.001);
}

#[test]
fn with_one_of_three_ingesters_killed_no_key_tolerates_another_failure() {
    let stats = ring_stats("06_killed_after_heartbeat_timeout/loki-1.ring.json.http", 3);
    assert_eq!((stats.writes.failing_keys, stats.writes.keys_without_slack), (0, KEY_SPACE_SIZE));
    assert_eq!(stats.reads.unwrap().outcome, Ok(0));
    assert!(stats.readiness.unwrap().is_err());
}

#[test]
fn a_single_active_ingester_with_replication_factor_three_accepts_no_writes() {
    let stats = ring_stats("05_single_rf3/loki-1.ring.json.http", 3);
    assert_eq!(stats.writes.failing_keys, KEY_SPACE_SIZE);
    let (_, error) = stats.writes.example.unwrap();
    assert_eq!(error.to_string(), "at least 2 live replicas required, could only find 1");
    assert_eq!(ring_stats("05_single_rf3/loki-1.ring.json.http", 1).writes.failing_keys, 0);
}

#[test]
fn an_empty_ring_has_no_instances_and_accepts_no_writes() {
    let stats = ring_stats("01_healthy/loki-1.indexgateway_ring.json.http", 3);
    assert_eq!(stats.writes.example, Some((0, RingError::EmptyRing)));
    assert!(stats.instances.is_empty());
}

/// Diagnoses one process's ring response, and returns the text of all findings, including their commands.
fn findings_text(page: RingPage, ring_config: RingConfig) -> String {
    let pages = Ok(ProcessPages { ring: Some(page), ..ProcessPages::default() });
    let process = ProcessEvidence {
        name: "loki-0".into(),
        host: None,
        answer: pages,
        readiness: None,
        over_time: Vec::new(),
    };
    let assumptions =
        RingAssumptions { ring: ring_config, is_awareness_known: true, ..RingAssumptions::default() };
    let inputs = ClusterInputs::new(vec![process], &[], None);
    let texts = inputs.check(&assumptions).0.situation.findings.into_iter().flat_map(|finding| {
        [
            finding.explanation_and_advice(),
            finding.what,
            finding.first.what,
            finding.first.command.unwrap_or_default(),
        ]
    });
    texts.collect::<Vec<_>>().join("\n")
}

#[test]
fn no_finding_on_a_captured_ring_suggests_a_forget_command() {
    for name in ring_capture_names() {
        let Ok(page) = ring::parse(&read_capture(&name)) else { continue };
        // Long after the capture all instances look dead; long before it, all heartbeats are in the future.
        let captured_at = page.now.unwrap_or_else(|| WallTime::from_unix_secs(1_000_000_000)).unix_secs();
        for now in [captured_at - 3600, captured_at, captured_at + 50, captured_at + 3600] {
            let (mut page, config) = (page.clone(), RingConfig::default());
            page.evaluate_at(WallTime::from_unix_secs(now), config.heartbeat_timeout);
            let text = findings_text(page, config);
            assert!(!text.contains("forget="), "{name}: {text}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 512,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_finding_on_a_random_ring_suggests_a_forget_command(
        instances in prop::collection::vec((prop::sample::select(&InstanceState::ALL[..]), -300_i64..300, 0_u8..4, 0_usize..3), 0..8),
        zone_awareness_enabled in any::<bool>(),
        replication_factor in 1_usize..5,
    ) {
        let instance = |(index, (state, age_secs, zone, token_count)): (usize, &(InstanceState, i64, u8, usize))| {
            let desc = InstanceDesc {
                state: *state,
                timestamp: 1_000_000 - age_secs,
                zone: ["", "a", "b", "c"][usize::from(*zone)].into(),
                addr: format!("10.0.0.{}", index / 2).into(),
                tokens: (0..*token_count).map(|token| (token * 1_000 + index / 2) as u32).collect::<Vec<_>>().into(),
                ..InstanceDesc::default()
            };
            (Arc::from(format!("{}-{index}", if index == 5 { "mimir" } else { "loki" })), desc)
        };
        let mut page = ring::parse(r#"{"shards":[]}"#).unwrap();
        page.desc = instances.iter().enumerate().map(instance).collect();
        let config = RingConfig { zone_awareness_enabled, replication_factor, ..RingConfig::default() };
        page.evaluate_at(WallTime::from_unix_secs(1_000_000), config.heartbeat_timeout);
        let text = findings_text(page, config);
        prop_assert!(!text.contains("forget="), "{}", text);
    }
}
