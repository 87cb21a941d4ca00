//! Pages of real Loki processes: all parse, the numbers are those that Loki shows, and nobody is told to forget anybody.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use proptest::prelude::*;
use ringside::base::time::WallTime;
use ringside::cluster::endpoints::ring;
use ringside::cluster::endpoints::ring::{PageError, RingPage};
use ringside::cluster::pasted::Pages;
use ringside::doctor::rings::{Assumed, Witness, judge};
use ringside::dskit::ring::{InstanceDesc, InstanceState, Ring, RingConfig, RingError, ShownState};
use ringside::loki::tally::{ALL_KEYS, Tally, shares};

use super::models::{config, instance_state};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages")
}

fn read(page: &str) -> String {
    let path = folder().join(page);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn all_pages() -> Vec<String> {
    let mut pages = Vec::new();
    for state in
        std::fs::read_dir(folder()).unwrap().map(|entry| entry.unwrap().path()).filter(|path| path.is_dir())
    {
        for page in std::fs::read_dir(&state).unwrap().map(|entry| entry.unwrap().path()) {
            let name = page.strip_prefix(folder()).unwrap().display().to_string();
            // The other pages are not rings: `sim_pages` compares them with the simulation's.
            if name.contains("ring") {
                pages.push(name);
            }
        }
    }
    pages.sort();
    pages
}

fn counted(page: &str, replication_factor: usize) -> Tally {
    let page = ring::parse(&read(page)).unwrap();
    let ring = Ring::new(&page.desc, RingConfig { replication_factor, ..RingConfig::default() });
    Tally::of(&ring, page.now.unwrap())
}

#[test]
fn every_captured_ring_of_every_kind_parses() {
    let mut parsed = 0;
    for name in all_pages() {
        let text = read(&name);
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
fn a_reader_computes_the_same_unhealthy_instances_as_the_page() {
    let mut unhealthy = 0;
    for name in all_pages().iter().filter(|name| name.ends_with("ring.json.http")) {
        let Ok(page) = ring::parse(&read(name)) else { continue };
        // A key's raw value tells no clock.
        let Some(now) = page.now else { continue };
        let ring = Ring::new(&page.desc, RingConfig::default());
        for report in shares(&ring, now) {
            let shown = page.reported[ring.id(report.index)];
            assert_eq!(report.shown_state, shown, "{name} {}", ring.id(report.index));
            unhealthy += usize::from(shown == ShownState::Unhealthy);
        }
    }
    assert!(unhealthy > 0);
}

#[test]
fn of_three_healthy_ingesters_every_key_can_lose_one() {
    let tally = counted("02_healthy/loki-1.ring.json.http", 3);
    assert_eq!((tally.writes.failing_keys, tally.writes.keys_without_slack), (0, 0));
    assert_eq!((tally.reads.unwrap().outcome, tally.readiness), (Ok(1), Some(Ok(()))));
    let percent: f64 = tally.instances.iter().map(|share| share.percent).sum();
    assert!((percent - 100.0).abs() < 0.001);
}

#[test]
fn one_killed_of_three_leaves_no_key_a_spare() {
    let tally = counted("06_killed_after_heartbeat_timeout/loki-1.ring.json.http", 3);
    assert_eq!((tally.writes.failing_keys, tally.writes.keys_without_slack), (0, ALL_KEYS));
    assert_eq!(tally.reads.unwrap().outcome, Ok(0));
    assert!(tally.readiness.unwrap().is_err());
}

#[test]
fn a_single_ingester_with_replication_factor_three_takes_nothing_although_it_is_active() {
    let tally = counted("05_single_rf3/loki-1.ring.json.http", 3);
    assert_eq!(tally.writes.failing_keys, ALL_KEYS);
    let (_, error) = tally.writes.example.unwrap();
    assert_eq!(error.to_string(), "at least 2 live replicas required, could only find 1");
    assert_eq!(counted("05_single_rf3/loki-1.ring.json.http", 1).writes.failing_keys, 0);
}

#[test]
fn an_empty_ring_owns_nothing_and_takes_nothing() {
    let tally = counted("01_healthy/loki-1.indexgateway_ring.json.http", 3);
    assert_eq!(tally.writes.example, Some((0, RingError::EmptyRing)));
    assert!(tally.instances.is_empty());
}

/// Every word that the judge has for a ring as one process shows it.
fn words(page: RingPage, ring: RingConfig) -> String {
    let answer = Ok(Pages { ring: Some(page), ..Pages::default() });
    let witness =
        Witness { name: "loki-0".into(), host: None, answer, readiness: None, over_time: Vec::new() };
    let assumed = Assumed { ring, is_awareness_known: true, ..Assumed::default() };
    let words = judge(&[witness], &assumed).findings.into_iter().flat_map(|finding| {
        [finding.reason(), finding.what, finding.first.what, finding.first.command.unwrap_or_default()]
    });
    words.collect::<Vec<_>>().join("\n")
}

#[test]
fn no_finding_on_a_captured_ring_has_a_command_that_forgets() {
    for name in all_pages() {
        let Ok(page) = ring::parse(&read(&name)) else { continue };
        // Long after it was taken everybody is dead; long before, all heartbeats lie in the future.
        let taken = page.now.unwrap_or_else(|| WallTime::from_unix_secs(1_000_000_000)).unix_secs();
        for now in [taken - 3600, taken, taken + 50, taken + 3600] {
            let (mut page, config) = (page.clone(), RingConfig::default());
            page.read_at(WallTime::from_unix_secs(now), config.heartbeat_timeout);
            let words = words(page, config);
            assert!(!words.contains("forget="), "{name}: {words}");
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
        let instance = |(place, (state, age, zone, tokens)): (usize, &(InstanceState, i64, u8, usize))| {
            let desc = InstanceDesc {
                state: *state,
                timestamp: 1_000_000 - age,
                zone: ["", "a", "b", "c"][usize::from(*zone)].into(),
                addr: format!("10.0.0.{}", place / 2).into(),
                tokens: Vec::from_iter((0..*tokens).map(|token| (token * 1_000 + place / 2) as u32)).into(),
                ..InstanceDesc::default()
            };
            (Arc::from(format!("{}-{place}", if place == 5 { "mimir" } else { "loki" })), desc)
        };
        let mut page = ring::parse(r#"{"shards":[]}"#).unwrap();
        page.desc = instances.iter().enumerate().map(instance).collect();
        let config = RingConfig { zone_awareness_enabled, replication_factor, ..RingConfig::default() };
        page.read_at(WallTime::from_unix_secs(1_000_000), config.heartbeat_timeout);
        let words = words(page, config);
        prop_assert!(!words.contains("forget="), "{}", words);
    }
}
