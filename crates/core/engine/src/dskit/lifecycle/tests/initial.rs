//! Tests of how an ingester starts when a tokens file or a ring entry already exists.

use super::driver::{START_SECS, TestWorld, entry};
use crate::dskit::ring::InstanceState::{Active, Joining, Leaving, Pending};
use crate::dskit::ring::{InstanceDesc, Tokens};

fn tokens_file(count: u32) -> Option<Tokens> {
    Some((1..=count).map(|token| token * 1000).collect())
}

#[test]
fn a_full_tokens_file_makes_an_ingester_active_immediately() {
    let mut world = TestWorld::new();
    let path = Some("/data/ingester.tokens".into());
    let a = world.start_ingester_with_file("a", tokens_file(128), |config| config.tokens_file_path = path);
    world.run_to(4000);
    assert_eq!(world.writes_for("a"), [(0, Active, 128)]);
    assert_eq!(Some(&world.entry("a").unwrap().tokens), tokens_file(128).as_ref());
    assert_eq!(world.nodes[a].log_messages(), ["adding tokens from file"]);
    assert_eq!(world.nodes[a].tokens_file, tokens_file(128));
}

#[test]
fn a_short_tokens_file_is_topped_up_after_pending() {
    let mut world = TestWorld::new();
    let path = Some("/data/ingester.tokens".into());
    let a = world.start_ingester_with_file("a", tokens_file(100), |config| config.tokens_file_path = path);
    world.run_to(500);
    let expected_line = "level=error caller=lifecycler.go:925 component=ingester \
                 msg=\"tokens already exist for this instance - wasn't expecting any!\" num_tokens=100 ring=ingester";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), expected_line);
    world.run_to(4000);
    assert_eq!(world.writes_for("a"), [(0, Pending, 100), (1000, Active, 128)]);
    let tokens = &world.entry("a").unwrap().tokens;
    assert!(tokens_file(100).unwrap().iter().all(|token| tokens.contains(token)));
    assert_eq!(world.nodes[a].tokens_file.as_ref(), Some(tokens));
}

#[test]
fn the_tokens_file_is_ignored_if_the_instance_is_in_the_ring() {
    let old_entry = entry("a", Active, 300, 1..=128);
    let mut world = TestWorld::with_entry("a", old_entry.clone());
    let path = Some("/data/ingester.tokens".into());
    world.start_ingester_with_file("a", tokens_file(128), |config| config.tokens_file_path = path);
    world.run_to(6000);
    assert_eq!(world.entry("a").unwrap().tokens, old_entry.tokens);
}

#[test]
fn a_pending_entry_is_taken_over_and_joins() {
    let mut world = TestWorld::with_entry("a", entry("a", Pending, 300, []));
    let a = world.start_ingester("a", |_| {});
    world.run_to(4000);
    // The entry's heartbeat is old, so joining needs no second attempt.
    assert_eq!(world.writes_for("a"), [(0, Active, 128)]);
    assert_eq!(world.entry("a").unwrap().registered_timestamp, START_SECS - 1000);
    assert_eq!(
        world.nodes[a].log_messages()[1..],
        ["existing instance found in ring", "auto-joining cluster after timeout"]
    );
}

#[test]
fn a_joining_entry_fails_the_ingester_after_nine_seconds() {
    let mut world = TestWorld::with_entry("a", entry("a", Joining, 3, 1..=128));
    let a = world.start_ingester("a", |_| {});
    world.run_to(8999);
    assert_eq!(world.nodes[a].failure(), None);
    world.run_to(9000);
    let error =
        "failed to join the ring ingester: failed to CAS-update key collectors/ring: no change detected";
    assert_eq!(world.nodes[a].failure(), Some(error));
    let warning_times = world.nodes[a].logged_at("instance found in ring as JOINING, setting to PENDING");
    assert_eq!(warning_times, (0..10).map(|second| second * 1000).collect::<Vec<_>>());
    assert_eq!(world.writes, []);

    world.forget("a");
    world.start_ingester("a", |_| {});
    world.run_to(20_000);
    assert_eq!(world.state("a"), Some(Active));
}

#[test]
fn an_active_entry_is_not_rewritten_until_the_first_heartbeat() {
    let old_entry = InstanceDesc {
        read_only: true,
        read_only_updated_timestamp: START_SECS - 500,
        ..entry("a", Active, 300, 1..=100)
    };
    let mut world = TestWorld::with_entry("a", old_entry.clone());
    let a = world.start_ingester("a", |_| {});
    world.run_to(4999);
    assert_eq!(world.entry("a"), Some(&old_entry), "it stays UNHEALTHY");
    let expected_line = "level=info caller=lifecycler.go:747 component=ingester msg=\"existing instance found in ring\" \
                state=ACTIVE tokens=100 ring=ingester readOnly=true readOnlyStateUpdate=2026-11-22T10:06:40Z";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), expected_line);
    world.run_to(5000);
    assert_eq!(world.entry("a"), Some(&InstanceDesc { timestamp: START_SECS + 5, ..old_entry }));
}

#[test]
fn an_active_entry_with_another_address_or_zone_is_written_at_once() {
    let old_entry = entry("a", Active, 300, 1..=128);
    for changed_entry in [
        InstanceDesc { addr: "elsewhere:9095".into(), ..old_entry.clone() },
        InstanceDesc { zone: "zone-b".into(), ..old_entry.clone() },
    ] {
        let mut world = TestWorld::with_entry("a", changed_entry);
        world.start_ingester("a", |_| {});
        world.run_to(0);
        assert_eq!(world.entry("a"), Some(&InstanceDesc { timestamp: START_SECS, ..old_entry.clone() }));
    }
}

#[test]
fn a_leaving_entry_becomes_active_immediately_with_the_configured_token_count() {
    for (old_count, message) in [
        (100, Some("existing instance has too few tokens, adding difference")),
        (128, None),
        (200, Some("existing instance has too many tokens, removing difference")),
    ] {
        let old_entry = entry("a", Leaving, 300, 1..=old_count);
        let mut world = TestWorld::with_entry("a", old_entry.clone());
        let a = world.start_ingester("a", |_| {});
        world.run_to(4999);
        assert_eq!(world.writes_for("a"), [(0, Active, 128)], "{old_count}");
        let entry = world.entry("a").unwrap();
        assert_eq!((entry.timestamp, entry.registered_timestamp), (START_SECS, START_SECS - 1000));
        let retained_count = entry.tokens.iter().filter(|token| old_entry.tokens.contains(token)).count();
        assert_eq!(retained_count, old_entry.tokens.len().min(128));
        let highest_retained = entry.tokens.iter().rev().find(|token| **token <= old_count);
        assert_eq!(highest_retained > Some(&128), old_count > 128, "not simply the smallest ones");
        assert_eq!(world.nodes[a].log_messages().get(2).copied(), message);
    }
}

#[test]
fn a_tombstone_written_in_the_same_second_delays_registration_by_a_second() {
    let mut world = TestWorld::with_entry("a", entry("a", Active, 1, 1..=128));
    world.forget("a");
    world.start_ingester("a", |_| {});
    world.run_to(500);
    assert_eq!(world.entry("a"), None);
    world.run_to(4000);
    assert_eq!(world.writes_for("a"), [(1000, Pending, 0), (2000, Active, 128)]);
}
