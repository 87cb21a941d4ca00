//! Tests of the ingesters' auto-forget, which removes unhealthy entries from the ring.

use super::driver::{START_SECS, TestWorld, entry};
use crate::dskit::ring::InstanceState::{Active, Left};

fn start_with_autoforget(world: &mut TestWorld, id: &str) -> usize {
    world.start_ingester(id, |config| config.autoforget_unhealthy = true)
}

fn autoforget_warnings(world: &TestWorld, node: usize) -> Vec<String> {
    let log = world.nodes[node].log_lines();
    log.into_iter().filter(|line| line.starts_with("level=warn caller=ingester.go")).collect()
}

#[test]
fn a_dead_ingester_is_forgotten_within_five_seconds_of_its_timeout() {
    let mut world = TestWorld::new();
    let nodes = ["a", "b", "c"].map(|id| start_with_autoforget(&mut world, id));
    world.run_to(12_000);
    world.kill(nodes[2]);
    world.run_to(74_999);
    assert_eq!(world.state("c"), Some(Active));
    world.run_to(75_000);
    assert_eq!(world.state("c"), None);
    assert_eq!(world.writes_for("c").last(), Some(&(75_000, Left, 0)));
    world.run_to(85_000);
    let message = "autoforget removed ingester c from the ring because it was not healthy after 1m0s";
    assert_eq!(world.nodes[nodes[0]].logged_at(message), [75_000]);
    let forgotten_counts = nodes.map(|node| world.nodes[node].ingester().forgotten_count());
    assert_eq!(forgotten_counts, [1, 0, 0], "only one of them finds it");
}

#[test]
fn a_dead_peer_in_a_ring_of_two_is_never_forgotten() {
    let mut world = TestWorld::with_entry("b", entry("b", Active, 300, 1..=128));
    let a = start_with_autoforget(&mut world, "a");
    world.run_to(600_000);
    assert!(world.entry("b").is_some());
    let warning = "level=warn caller=ingester.go:505 component=ingester msg=\"autoforget have seen 1 unhealthy \
                   ingesters out of 2, network may be partioned, skip forgeting ingesters this round\"";
    assert_eq!(autoforget_warnings(&world, a), [warning; 120]);
}

#[test]
fn a_lone_ingester_warns_every_five_seconds() {
    let mut world = TestWorld::new();
    let a = start_with_autoforget(&mut world, "a");
    world.run_to(10_000);
    let warning = "level=warn caller=ingester.go:505 component=ingester msg=\"autoforget have seen 0 unhealthy \
                   ingesters out of 1, network may be partioned, skip forgeting ingesters this round\"";
    assert_eq!(autoforget_warnings(&world, a), [warning, warning]);
}

#[test]
fn autoforget_is_skipped_while_the_own_entry_is_unhealthy() {
    let mut world = TestWorld::new();
    world.merge_entry("dead", entry("dead", Active, 300, []));
    world.merge_entry("living", entry("living", Active, -300, []));
    let a = start_with_autoforget(&mut world, "a");
    world.run_to(4000);
    world.desc.ingesters.get_mut("a").unwrap().timestamp = START_SECS - 300;
    // At 5 s, auto-forget runs before the heartbeat, so it sees the stale timestamp. At 10 s it sees a fresh
    // one.
    world.run_to(5000);
    let warning = "level=warn caller=ingester.go:497 component=ingester msg=\"autoforget has seen our ID `a` as \
                   unhealthy in the ring, network may be partitioned, skip forgeting ingesters this round\"";
    assert_eq!(autoforget_warnings(&world, a), [warning]);
    assert_eq!(world.nodes[a].ingester().forgotten_count(), 0);
    world.run_to(10_000);
    assert_eq!(world.nodes[a].ingester().forgotten_count(), 1);
    assert!(world.entry("dead").is_none() && world.entry("living").is_some());
}

#[test]
fn autoforget_is_logged_at_start_and_off_by_default() {
    let mut world = TestWorld::new();
    let message = "autoforget is enabled and will remove unhealthy instances from the ring after 1m0s with no heartbeat";
    let enabled_node = start_with_autoforget(&mut world, "a");
    let disabled_node = world.start_ingester("b", |_| {});
    assert_eq!(world.nodes[enabled_node].logged_at(message), [0]);
    assert_eq!(world.nodes[disabled_node].logged_at(message), [0; 0]);
}
