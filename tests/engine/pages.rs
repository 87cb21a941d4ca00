//! Pages of real Loki processes: all of them parse, the computed numbers match Loki's, and no finding
//! suggests a command that forgets an instance.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use proptest::prelude::*;
use ringside::base::time::WallTime;
use ringside::cluster::endpoints::ring;
use ringside::cluster::endpoints::ring::{PageError, RingPage};
use ringside::cluster::pasted::ProcessPages;
use ringside::doctor::rings::{ProcessEvidence, RingAssumptions, diagnose};
use ringside::dskit::ring::{DisplayedState, InstanceDesc, InstanceState, Ring, RingConfig, RingError};
use ringside::loki::tally::{KEY_SPACE_SIZE, RingStats, instance_stats};

use super::models::{config, instance_state};

fn fixtures_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages")
}

fn read_page(page: &str) -> String {
    let path = fixtures_dir().join(page);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn all_pages() -> Vec<String> {
    let mut pages = Vec::new();
    for state in std::fs::read_dir(fixtures_dir())
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_dir())
    {
        for page in std::fs::read_dir(&state).unwrap().map(|entry| entry.unwrap().path()) {
            let name = page.strip_prefix(fixtures_dir()).unwrap().display().to_string();
            // The other pages are not rings: `sim_pages` compares them with the simulation's.
            if name.contains("ring") {
                pages.push(name);
            }
        }
    }
    pages.sort();
    pages
}

fn tally_of(page: &str, replication_factor: usize) -> RingStats {
    let page = ring::parse(&read_page(page)).unwrap();
    let ring = Ring::new(&page.desc, RingConfig { replication_factor, ..RingConfig::default() });
    RingStats::new(&ring, page.now.unwrap())
}

#[test]
fn every_captured_ring_of_every_kind_parses() {
    let mut parsed = 0;
    for name in all_pages() {
        let text = read_page(&name);
        match ring::parse(&text) {
            Ok(page) => {
                parsed += 1;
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
    assert!(parsed > 75, "{parsed}");
}

#[test]
fn the_computed_states_match_those_on_the_page() {
    let mut unhealthy = 0;
    for name in all_pages().iter().filter(|name| name.ends_with("ring.json.http")) {
        let Ok(page) = ring::parse(&read_page(name)) else { continue };
        // A key's raw value has no current time.
        let Some(now) = page.now else { continue };
        let ring = Ring::new(&page.desc, RingConfig::default());
        for report in instance_stats(&ring, now) {
            let reported = page.reported[ring.id(report.index)];
            assert_eq!(report.shown_state, reported, "{name} {}", ring.id(report.index));
            unhealthy += usize::from(reported == DisplayedState::Unhealthy);
        }
    }
    assert!(unhealthy > 0);
}

#[test]
fn with_three_healthy_ingesters_every_key_tolerates_one_failure() {
    let tally = tally_of("02_healthy/loki-1.ring.json.http", 3);
    assert_eq!((tally.writes.failing_keys, tally.writes.keys_without_slack), (0, 0));
    assert_eq!((tally.reads.unwrap().outcome, tally.readiness), (Ok(1), Some(Ok(()))));
    let percent: f64 = tally.instances.iter().map(|share| share.percent).sum();
    assert!((percent - 100.0).abs() < 0.001);
}

#[test]
fn one_killed_of_three_leaves_no_key_a_spare() {
    let tally = tally_of("06_killed_after_heartbeat_timeout/loki-1.ring.json.http", 3);
    assert_eq!((tally.writes.failing_keys, tally.writes.keys_without_slack), (0, KEY_SPACE_SIZE));
    assert_eq!(tally.reads.unwrap().outcome, Ok(0));
    assert!(tally.readiness.unwrap().is_err());
}

#[test]
fn a_single_active_ingester_with_replication_factor_three_accepts_no_writes() {
    let tally = tally_of("05_single_rf3/loki-1.ring.json.http", 3);
    assert_eq!(tally.writes.failing_keys, KEY_SPACE_SIZE);
    let (_, error) = tally.writes.example.unwrap();
    assert_eq!(error.to_string(), "at least 2 live replicas required, could only find 1");
    assert_eq!(tally_of("05_single_rf3/loki-1.ring.json.http", 1).writes.failing_keys, 0);
}

#[test]
fn an_empty_ring_has_no_instances_and_accepts_no_writes() {
    let tally = tally_of("01_healthy/loki-1.indexgateway_ring.json.http", 3);
    assert_eq!(tally.writes.example, Some((0, RingError::EmptyRing)));
    assert!(tally.instances.is_empty());
}

/// All text of the doctor's findings about one process's ring page.
fn findings_text(page: RingPage, ring: RingConfig) -> String {
    let answer = Ok(ProcessPages { ring: Some(page), ..ProcessPages::default() });
    let witness =
        ProcessEvidence { name: "loki-0".into(), host: None, answer, readiness: None, over_time: Vec::new() };
    let assumptions = RingAssumptions { ring, is_awareness_known: true, ..RingAssumptions::default() };
    let texts = diagnose(&[witness], &assumptions).findings.into_iter().flat_map(|finding| {
        [finding.reason(), finding.what, finding.first.what, finding.first.command.unwrap_or_default()]
    });
    texts.collect::<Vec<_>>().join("\n")
}

#[test]
fn no_finding_on_a_captured_ring_has_a_command_that_forgets() {
    for name in all_pages() {
        let Ok(page) = ring::parse(&read_page(&name)) else { continue };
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
    #![proptest_config(config(512))]

    #[test]
    fn no_finding_on_any_ring_has_a_command_that_forgets(
        instances in prop::collection::vec((instance_state(), -300_i64..300, 0_u8..4, 0_usize..3), 0..8),
        zone_awareness_enabled in any::<bool>(),
        replication_factor in 1_usize..5,
    ) {
        let instance = |(index, (state, age, zone, tokens)): (usize, &(InstanceState, i64, u8, usize))| {
            let desc = InstanceDesc {
                state: *state,
                timestamp: 1_000_000 - age,
                zone: ["", "a", "b", "c"][usize::from(*zone)].into(),
                addr: format!("10.0.0.{}", index / 2).into(),
                tokens: (0..*tokens).map(|token| (token * 1_000 + index / 2) as u32).collect::<Vec<_>>().into(),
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
