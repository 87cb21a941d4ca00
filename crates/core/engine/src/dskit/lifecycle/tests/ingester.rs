//! Tests of `IngesterLifecycler`: joining the ring and sending heartbeats.

use std::time::Duration;

use super::driver::{START_SECS, TestWorld, entry};
use crate::dskit::lifecycle::RingCounts;
use crate::dskit::ring::InstanceDesc;
use crate::dskit::ring::InstanceState::{Active, Joining, Left, Pending};

#[test]
fn a_new_ingester_is_pending_for_a_second_and_then_active_with_tokens() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(999);
    assert_eq!(world.state("a"), Some(Pending));
    assert_eq!(world.nodes[a].running_at, Some(0));
    world.run_to(12_000);

    assert_eq!(
        world.writes_for("a"),
        [(0, Pending, 0), (1000, Active, 128), (5000, Active, 128), (10_000, Active, 128)]
    );
    assert_eq!(world.entry("a").unwrap().registered_timestamp, START_SECS);
    assert_eq!(world.nodes[a].ingester().heartbeat_count(), 2);
    assert_eq!(world.nodes[a].ingester().tokens(), &world.entry("a").unwrap().tokens);
}

#[test]
fn local_state_and_tokens_change_before_the_ring_does() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(500);
    let lifecycler = world.nodes[a].ingester();
    assert_eq!(lifecycler.state(), Active);
    let first_tokens = lifecycler.tokens().clone();
    assert_eq!(first_tokens.len(), 128);
    world.run_to(1500);
    assert_ne!(world.nodes[a].ingester().tokens(), &first_tokens, "every try draws anew");
}

#[test]
fn stays_pending_with_heartbeats_until_join_after() {
    let mut world = TestWorld::new();
    world.start_ingester("a", |config| config.join_after = Duration::from_millis(7500));
    world.run_to(11_000);
    let expected = [(0, Pending, 0), (5000, Pending, 0), (7500, Active, 128), (10_000, Active, 128)];
    assert_eq!(world.writes_for("a"), expected);
}

#[test]
fn ingesters_that_start_together_own_different_tokens() {
    let mut world = TestWorld::new();
    for id in ["a", "b", "c"] {
        world.start_ingester(id, |_| {});
    }
    world.run_to(6000);
    let all_tokens = crate::dskit::ring::Tokens::from_iter(
        ["a", "b", "c"].iter().flat_map(|id| world.entry(id).unwrap().tokens.to_vec()),
    );
    assert_eq!(all_tokens.len(), 3 * 128);
    let counts = world.nodes[2].ingester().ring_counts();
    assert_eq!((counts.instances, counts.healthy_instances, counts.zones), (3, 3, 1));
    assert_eq!(counts.healthy_instances_in_zone, 3);
}

#[test]
fn every_write_counts_instances_by_health_and_zone() {
    let mut world = TestWorld::new();
    for (id, zone, state, age_secs) in
        [("b", "", Active, 0), ("c", "west", Active, 0), ("d", "west", Active, 58), ("e", "east", Pending, 0)]
    {
        world.merge_entry(id, InstanceDesc { zone: zone.into(), ..entry(id, state, age_secs, []) });
    }
    let a = world.start_ingester("a", |_| {});
    world.run_to(0);
    let initial_counts =
        RingCounts { instances: 5, healthy_instances: 3, healthy_instances_in_zone: 1, zones: 3 };
    assert_eq!(world.nodes[a].ingester().ring_counts(), initial_counts);
    world.run_to(5000);
    // By now ingester `a` is ACTIVE, and the heartbeat of `d` has timed out.
    let later_counts = RingCounts { healthy_instances_in_zone: 2, ..initial_counts };
    assert_eq!(world.nodes[a].ingester().ring_counts(), later_counts);
}

#[test]
fn a_forgotten_live_ingester_registers_again_with_its_tokens_at_its_next_heartbeat() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(12_000);
    let old_entry = world.entry("a").unwrap().clone();
    world.forget("a");
    assert_eq!(world.state("a"), None);
    world.run_to(15_000);

    let new_entry = world.entry("a").unwrap();
    assert_eq!(new_entry.tokens, old_entry.tokens);
    assert_eq!(new_entry.state, Active);
    assert_eq!(new_entry.registered_timestamp, START_SECS + 15);
    let expected_line = "level=info caller=lifecycler.go:963 component=ingester msg=\"instance is missing in the ring \
                (e.g. the ring backend storage has been reset), registering the instance with an updated \
                registration timestamp\" ring=ingester";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), expected_line);
}

#[test]
fn a_heartbeat_in_the_same_second_as_a_tombstone_is_retried() {
    let mut world = TestWorld::new();
    world.start_ingester("a", |_| {});
    world.run_to(4999);
    world.desc.ingesters.get_mut("a").unwrap().state = Left;
    world.desc.ingesters.get_mut("a").unwrap().timestamp = START_SECS + 5;
    world.run_to(5999);
    assert_eq!(world.state("a"), None);
    world.run_to(6000);
    assert_eq!(world.state("a"), Some(Active));
}

#[test]
fn a_clock_set_back_makes_each_heartbeat_fail_after_nine_seconds() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(12_000);
    world.clock_offset_secs = -100;
    world.run_to(34_000);

    let message = "failed to write to the KV store, sleeping";
    // The heartbeat that starts at 15 s retries until 24 s. The ticker buffers the tick at 20 s until then,
    // and drops any further ticks during a wait.
    assert_eq!(world.nodes[a].logged_at(message), [24_000, 33_000]);
    assert_eq!(world.nodes[a].ingester().heartbeat_count(), 5);
    let expected_line = "level=error caller=lifecycler.go:605 component=ingester \
                msg=\"failed to write to the KV store, sleeping\" ring=ingester \
                err=\"failed to CAS-update key collectors/ring: no change detected\"";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), expected_line);
    assert_eq!(world.entry("a").unwrap().timestamp, START_SECS + 10);
}

#[test]
fn a_heartbeat_publishes_only_the_tokens_that_remain_after_a_conflict() {
    let mut world = TestWorld::new();
    let b = world.start_ingester("b", |_| {});
    world.run_to(12_000);
    let tokens = world.entry("b").unwrap().tokens.clone();
    world.merge_entry("a", entry("a", Active, -12, tokens.iter().copied().take(28)));
    assert_eq!(world.entry("b").unwrap().timestamp, START_SECS + 10, "the loss itself is no news");
    // The lost tokens aren't restored, even after the conflict's winner is forgotten.
    world.forget("a");
    world.run_to(15_000);

    let expected = (15_000, Active, 100);
    assert_eq!(world.writes_for("b").last(), Some(&expected));
    assert_eq!(world.nodes[b].ingester().tokens().len(), 128, "it still believes in all of them");
}

#[test]
fn a_killed_ingester_keeps_its_entry_forever() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(12_000);
    world.kill(a);
    world.run_to(3_600_000);
    let entry = world.entry("a").unwrap();
    assert_eq!((entry.state, entry.timestamp, entry.tokens.len()), (Active, START_SECS + 10, 128));
}

#[test]
fn an_ingester_killed_while_joining_fails_on_restart() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |config| config.observe_period = Duration::from_secs(10));
    world.run_to(5000);
    assert_eq!(world.state("a"), Some(Joining));
    world.kill(a);
    let restarted = world.start_ingester("a", |_| {});
    world.run_to(30_000);
    assert!(world.nodes[restarted].failure().is_some());
}
