//! Tests of an ingester's shutdown: LEAVING, the flush, the final sleep and unregistering.

use std::time::Duration;

use super::driver::{TestWorld, entry};
use crate::dskit::ring::InstanceState::{Active, Leaving, Left, Pending};
use crate::dskit::ring::Tokens;

#[test]
fn leaving_and_left_are_written_at_the_same_time() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(12_300);
    world.stop(a);
    world.run_to(12_300);
    assert_eq!(world.writes_for("a")[4..], [(12_300, Leaving, 128), (12_300, Left, 0)]);
    assert_eq!(world.nodes[a].stopped_at(), Some(12_300));
    assert_eq!(world.state("a"), None);
    world.run_to(60_000);
    assert_eq!(world.writes.len(), 6, "nothing happens after the end");
}

#[test]
fn a_heartbeat_just_before_the_stop_delays_leaving_by_a_second() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(10_300);
    world.stop(a);
    world.run_to(12_000);
    assert_eq!(world.writes_for("a")[4..], [(11_300, Leaving, 128), (11_300, Left, 0)]);
}

#[test]
fn the_entry_stays_leaving_and_heartbeats_continue_during_the_flush() {
    let mut world = TestWorld::new();
    world.flush_duration = Duration::from_millis(12_500);
    let a = world.start_ingester("a", |config| config.flush_on_shutdown = true);
    world.run_to(12_000);
    world.stop(a);
    world.run_to(24_400);
    assert_eq!(world.state("a"), Some(Leaving));
    world.run_to(30_000);
    let expected =
        [(12_000, Leaving, 128), (17_000, Leaving, 128), (22_000, Leaving, 128), (24_500, Left, 0)];
    assert_eq!(world.writes_for("a")[4..], expected);
    assert_eq!(world.nodes[a].ingester().flush_duration(), Some(world.flush_duration));
}

#[test]
fn the_final_sleep_comes_after_the_flush() {
    let mut world = TestWorld::new();
    world.flush_duration = Duration::from_secs(2);
    let a = world.start_ingester("a", |config| {
        config.flush_on_shutdown = true;
        config.final_sleep = Duration::from_secs(10);
    });
    world.run_to(12_000);
    world.stop(a);
    world.run_to(60_000);
    assert_eq!(world.nodes[a].logged_at("lifecycler entering final sleep before shutdown"), [14_000]);
    assert_eq!(world.nodes[a].stopped_at(), Some(24_000));
}

#[test]
fn without_unregistering_the_entry_stays_leaving_until_a_restart() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |config| config.unregister_on_shutdown = false);
    world.run_to(12_000);
    let tokens = world.entry("a").unwrap().tokens.clone();
    world.stop(a);
    world.run_to(20_000);
    assert_eq!(world.state("a"), Some(Leaving));
    assert_eq!(world.nodes[a].stopped_at(), Some(12_000));

    world.start_ingester("a", |_| {});
    world.run_to(20_000);
    let restarted_entry = world.entry("a").unwrap();
    assert_eq!((restarted_entry.state, &restarted_entry.tokens), (Active, &tokens));
}

#[test]
fn stopping_while_pending_skips_leaving() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |config| config.join_after = Duration::from_secs(60));
    world.run_to(2000);
    world.stop(a);
    world.run_to(2000);
    assert_eq!(world.writes_for("a"), [(0, Pending, 0), (2000, Left, 0)]);
    let expected_line = "level=error caller=lifecycler.go:636 component=ingester msg=\"failed to set state to LEAVING\" \
                ring=ingester err=\"changing instance state from PENDING -> LEAVING is disallowed\"";
    assert!(world.nodes[a].log_lines().contains(&expected_line.to_owned()));
    assert_eq!(world.nodes[a].stopped_at(), Some(2000));
}

#[test]
fn stopping_during_auto_join_fails_and_keeps_the_entry() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(500);
    world.stop(a);
    world.run_to(10_000);
    let error = "failed to pick tokens in the KV store, ring: ingester: \
                 failed to CAS-update key collectors/ring: context canceled";
    assert_eq!(world.nodes[a].failure(), Some(error));
    assert_eq!(world.state("a"), Some(Pending));
    assert_eq!(world.nodes[a].log_messages().last(), Some(&"lifecycler loop() exited with error"));
}

#[test]
fn stopping_cancels_heartbeat_retries_but_not_leaving_retries() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(12_000);
    world.clock_offset_secs = -60;
    world.run_to(15_500);
    world.stop(a);
    world.run_to(40_000);
    let expected_line = "level=error caller=lifecycler.go:605 component=ingester \
                 msg=\"failed to write to the KV store, sleeping\" ring=ingester \
                 err=\"failed to CAS-update key collectors/ring: context canceled\"";
    assert_eq!(world.nodes[a].log_lines()[3], expected_line);
    assert_eq!(world.nodes[a].logged_at("failed to write to the KV store, sleeping")[0], 15_500);
    assert_eq!(world.nodes[a].logged_at("changing instance state from"), [15_500]);
    assert_eq!(world.nodes[a].logged_at("failed to set state to LEAVING"), [24_500]);
    assert!(world.nodes[a].stopped_at().is_some(), "a removal needs no newer time");
    assert_eq!(world.state("a"), None);
}

#[test]
fn a_second_stop_changes_nothing() {
    let mut world = TestWorld::new();
    world.flush_duration = Duration::from_secs(5);
    let a = world.start_ingester("a", |config| config.flush_on_shutdown = true);
    world.run_to(12_000);
    world.stop(a);
    world.run_to(13_000);
    world.stop(a);
    world.run_to(60_000);
    assert_eq!(world.nodes[a].stopped_at(), Some(17_000));
    assert_eq!(world.nodes[a].logged_at("changing instance state from"), [12_000]);
}

#[test]
fn unregistering_fails_if_the_ring_is_missing() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |config| config.join_after = Duration::from_secs(60));
    world.run_to(2000);
    world.reset_store();
    world.stop(a);
    let error = "failed to unregister from the KV store, ring: ingester: failed to CAS-update key \
                 collectors/ring: fn returned error: found empty ring when trying to unregister";
    assert_eq!(world.nodes[a].failure(), Some(error));
}

#[test]
fn the_tokens_file_is_deleted_only_on_request() {
    for should_clear in [false, true] {
        let mut world = TestWorld::new();
        let a = world
            .start_ingester("a", |config| config.tokens_file_path = Some("/data/ingester.tokens".into()));
        world.run_to(12_000);
        let tokens = Some(world.entry("a").unwrap().tokens.clone());
        assert_eq!(world.nodes[a].tokens_file, tokens);
        if let crate::dskit::lifecycle::Lifecycler::Ingester(lifecycler) = &mut world.nodes[a].lifecycler {
            lifecycler.set_clear_tokens_on_shutdown(should_clear);
        }
        world.stop(a);
        world.run_to(20_000);
        assert_eq!(world.nodes[a].tokens_file, if should_clear { None } else { tokens });
        let removal_count = world.nodes[a].logged_at("removed tokens file from disk").len();
        assert_eq!(removal_count, usize::from(should_clear));
    }
}

#[test]
fn a_leaving_instance_loses_its_tokens_to_any_instance_that_claims_them() {
    let mut world = TestWorld::new();
    world.flush_duration = Duration::from_secs(60);
    let a = world.start_ingester("a", |config| config.flush_on_shutdown = true);
    world.run_to(12_000);
    world.stop(a);
    world.run_to(13_000);
    let tokens = world.entry("a").unwrap().tokens.clone();
    world.merge_entry("b", entry("b", Active, -13, tokens.to_vec()));
    world.run_to(20_000);
    assert_eq!(world.entry("a").unwrap().tokens, Tokens::EMPTY);
}
