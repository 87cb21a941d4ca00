//! Tests of `BasicLifecycler`: registration, heartbeats, auto-forget and shutdown.

use std::time::Duration;

use super::driver::{START_SECS, TestWorld, entry};
use crate::base::prng::Prng;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::InstanceDesc;
use crate::dskit::ring::InstanceState::{Active, Joining, Leaving, Left, Pending};

#[test]
fn a_distributor_registers_as_active_with_one_token() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    assert_eq!(world.nodes[a].basic().state(), Pending);
    world.run_to(12_000);
    assert_eq!(world.writes_for("a"), [(0, Active, 1), (5000, Active, 1), (10_000, Active, 1)]);
    assert_eq!(world.nodes[a].running_at, Some(0));
    assert_eq!(world.nodes[a].basic().heartbeat_count(), 2);
    assert_eq!(world.nodes[a].basic().tokens_to_own(), 1);
}

#[test]
fn the_first_poll_usually_misses_the_active_state() {
    let seeds_without_delay = (0..200).filter(|seed| {
        let mut world = TestWorld::new();
        world.prng = Prng::stream(*seed, "test", 0);
        let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
        world.run_to(2000);
        world.nodes[a].running_at == Some(1000)
    });
    assert!((30..70).contains(&seeds_without_delay.count()));
}

#[test]
fn an_instance_with_a_ring_manager_stays_joining_for_one_second() {
    for (kind, token_count) in
        [(RingKind::Scheduler, 1), (RingKind::IndexGateway, 128), (RingKind::Compactor, 1)]
    {
        let mut world = TestWorld::new();
        let a = world.start_basic(kind, "a", |_| {});
        world.run_to(999);
        assert_eq!((world.state("a"), world.nodes[a].running_at), (Some(Joining), None));
        world.run_to(16_000);
        let expected =
            [(0, Joining, token_count), (1000, Active, token_count), (15_000, Active, token_count)];
        assert_eq!(world.writes_for("a"), expected);
        assert!(matches!(world.nodes[a].running_at, Some(1000 | 1100..1200)));
    }
}

#[test]
fn a_restarted_instance_keeps_its_tokens_and_registration_time() {
    let old_entry = entry("a", Active, 64, 1..=1);
    for (kind, state) in [(RingKind::Ruler, Active), (RingKind::Scheduler, Joining)] {
        let mut world = TestWorld::with_entry("a", old_entry.clone());
        let a = world.start_basic(kind, "a", |config| config.num_tokens = 3);
        world.run_to(0);
        let current_entry = world.entry("a").unwrap();
        assert_eq!(
            (current_entry.state, current_entry.timestamp, current_entry.registered_timestamp),
            (state, START_SECS, START_SECS - 1000)
        );
        assert!(current_entry.tokens.len() == 3 && current_entry.tokens.contains(&1));
        assert_eq!(world.nodes[a].basic().tokens(), &current_entry.tokens);
    }
}

#[test]
fn tokens_beyond_num_tokens_are_kept() {
    let mut world = TestWorld::with_entry("a", entry("a", Active, 64, 1..=5));
    world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(0);
    assert_eq!(*world.entry("a").unwrap().tokens, [1, 2, 3, 4, 5]);
}

#[test]
fn an_entry_written_in_the_same_second_delays_registration_by_a_second() {
    let mut world = TestWorld::with_entry("a", entry("a", Active, 0, 1..=1));
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(5000);
    assert_eq!(world.writes_for("a")[0], (1000, Active, 1));
    assert_eq!(world.nodes[a].logged_at("instance found in the ring"), [0, 1000]);
}

#[test]
fn tokens_are_loaded_from_the_file_unless_the_ring_has_some() {
    let file_tokens = || Some((10..=10).collect());
    let path = || Some("/data/scheduler.tokens".into());
    let mut world = TestWorld::new();
    let a = world.start_basic_with_file(RingKind::Scheduler, "a", file_tokens(), |config| {
        config.tokens_file_path = path()
    });
    world.run_to(0);
    assert_eq!(*world.entry("a").unwrap().tokens, [10]);
    assert_eq!(world.entry("a").unwrap().registered_timestamp, START_SECS);
    assert_eq!(world.nodes[a].log_messages()[0], "instance not found in the ring");

    let mut world = TestWorld::with_entry("a", entry("a", Active, 64, 7..=7));
    let a = world.start_basic_with_file(RingKind::Scheduler, "a", file_tokens(), |config| {
        config.tokens_file_path = path()
    });
    world.run_to(0);
    assert_eq!(*world.entry("a").unwrap().tokens, [7]);
    assert_eq!(
        world.nodes[a].log_messages()[1],
        "not loading tokens from file, instance already in the ring"
    );
    assert_eq!(world.nodes[a].tokens_file.as_deref(), Some([7].as_slice()), "the file follows the ring");
}

#[test]
fn stopping_writes_leaving_and_left_at_the_same_time() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
    world.run_to(20_500);
    world.stop(a);
    world.run_to(60_000);
    assert_eq!(world.writes_for("a")[3..], [(20_500, Leaving, 1), (20_500, Left, 0)]);
    assert_eq!(world.nodes[a].stopped_at(), Some(20_500));
    let lifecycler = world.nodes[a].basic();
    assert_eq!((lifecycler.state(), lifecycler.tokens().len(), lifecycler.tokens_to_own()), (Pending, 0, 0));
}

#[test]
fn heartbeats_continue_while_the_change_to_leaving_is_retried() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(12_000);
    world.clock_offset_secs = -60;
    world.stop(a);
    world.run_to(60_000);
    // The change to LEAVING gives up at 21 s. The shutdown then waits until 26 s for the heartbeat that began
    // at 17 s.
    let node = &world.nodes[a];
    assert_eq!(node.logged_at("failed to change instance state in the ring"), [21_000]);
    assert_eq!(node.logged_at("failed to change instance state to LEAVING in the ring"), [21_000]);
    assert_eq!(node.logged_at("failed to heartbeat instance in the ring")[0], 26_000);
    assert!(node.stopped_at() >= Some(26_000));
    assert_eq!(world.state("a"), None);
}

#[test]
fn stopping_before_registration_fails_and_changes_nothing() {
    let mut world = TestWorld::with_entry("a", entry("a", Active, 0, 1..=1));
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(500);
    world.stop(a);
    let error = "register instance in the ring: failed to CAS-update key collectors/ring: context canceled";
    assert_eq!(world.nodes[a].failure(), Some(error));
    assert_eq!(world.state("a"), Some(Active));
}

#[test]
fn stopping_during_registration_skips_running() {
    let error = "unable to start scheduler ring manager subservices: context canceled";
    for (kind, state, failure) in
        [(RingKind::Distributor, Active, None), (RingKind::Scheduler, Joining, Some(error))]
    {
        let mut world = TestWorld::new();
        let a = world.start_basic(kind, "a", |_| {});
        world.stop(a);
        world.run_to(5000);
        assert_eq!(world.writes_for("a"), [(0, state, 1), (1000, Leaving, 1), (1000, Left, 0)]);
        assert_eq!((world.nodes[a].running_at, world.nodes[a].failure()), (None, failure));
        assert!(world.nodes[a].termination.is_some());
    }
}

#[test]
fn an_entry_that_is_active_already_needs_no_write() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
    world.run_to(500);
    world.desc.ingesters.get_mut("a").unwrap().state = Active;
    world.run_to(14_000);
    assert_eq!(world.writes_for("a"), [(0, Joining, 1)]);
    assert!(matches!(world.nodes[a].running_at, Some(1000 | 1100..1200)));
    assert_eq!(world.nodes[a].basic().state(), Active);
}

#[test]
fn stopping_before_active_unregisters_and_fails_the_manager() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
    world.run_to(500);
    world.stop(a);
    world.run_to(5000);
    let error = "switch instance to ACTIVE in the ring: \
                 failed to CAS-update key collectors/ring: context canceled";
    assert_eq!(world.nodes[a].failure(), Some(error));
    assert_eq!(world.nodes[a].running_at, None);
    assert_eq!(world.writes_for("a"), [(0, Joining, 1), (1500, Leaving, 1), (1500, Left, 0)]);
}

#[test]
fn a_failed_change_to_active_fails_and_unregisters_the_instance() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Compactor, "a", |_| {});
    world.run_to(500);
    world.clock_offset_secs = -3600;
    world.run_to(60_000);
    let error = "switch instance to ACTIVE in the ring: \
                 failed to CAS-update key collectors/ring: no change detected";
    assert_eq!(world.nodes[a].failure(), Some(error));
    assert_eq!(world.state("a"), None);
}

#[test]
fn a_forgotten_live_instance_registers_again_at_its_next_heartbeat() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Ruler, "a", |_| {});
    world.run_to(12_000);
    let old_entry = world.entry("a").unwrap().clone();
    world.forget("a");
    world.run_to(15_000);
    let expected =
        InstanceDesc { timestamp: START_SECS + 15, registered_timestamp: START_SECS + 15, ..old_entry };
    assert_eq!(world.entry("a"), Some(&expected));
    let warning = "level=warn caller=basic_lifecycler.go:480 msg=\"instance is missing in the ring (e.g. the ring \
                   backend storage has been reset), registering the instance with an updated registration \
                   timestamp\" ring=ruler";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), warning);
}

#[test]
fn dead_entries_are_forgotten_at_the_first_heartbeat_after_the_forget_period() {
    for (kind, forget_periods, heartbeat_secs) in
        [(RingKind::Distributor, 2, 5), (RingKind::Scheduler, 10, 15)]
    {
        let mut world = TestWorld::new();
        // The entry's age equals the forget period at the first heartbeat, and exceeds it at the second.
        world.merge_entry("dead", entry("dead", Leaving, forget_periods * 60 - heartbeat_secs, 1..=1));
        let a = world.start_basic(kind, "a", |_| {});
        world.run_to(2 * heartbeat_secs as u64 * 1000 - 1);
        assert!(world.entry("dead").is_some(), "{kind:?}");
        world.run_to(2 * heartbeat_secs as u64 * 1000);
        assert!(world.entry("dead").is_none(), "{kind:?}");
        let period = world.nodes[a].basic().config().forget_period();
        assert_eq!(period, Duration::from_secs(forget_periods as u64 * 60));
    }
}

#[test]
fn auto_forget_logs_the_instance_last_heartbeat_and_forget_period() {
    let mut world = TestWorld::with_entry("dead", entry("dead", Active, 700, 1..=1));
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(5000);
    let warning = "level=warn caller=basic_lifecycler_delegates.go:147 component=distributor \
                   msg=\"auto-forgetting instance from the ring because it is unhealthy for a long time\" \
                   instance=dead last_heartbeat=\"2026-11-22 10:03:20 +0000 UTC\" forget_period=2m0s";
    assert_eq!(world.nodes[a].log_lines().last().unwrap(), warning);
    assert_eq!(world.nodes[a].basic().healthy_instance_count(), 1, "the forgotten one is not counted");
}

#[test]
fn an_instance_rewrites_its_own_expired_entry() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Distributor, "a", |_| {});
    world.run_to(4000);
    world.desc.ingesters.get_mut("a").unwrap().timestamp = START_SECS - 700;
    world.run_to(6000);
    assert_eq!(world.entry("a").unwrap().timestamp, START_SECS + 5);
    assert_eq!(world.entry("a").unwrap().registered_timestamp, START_SECS);
    assert_eq!(world.nodes[a].basic().healthy_instance_count(), 0);
}

#[test]
fn distributors_count_healthy_active_instances_at_each_heartbeat() {
    let mut world = TestWorld::new();
    world.merge_entry("old", entry("old", Active, 90, 1..=1));
    world.merge_entry("leaving", entry("leaving", Leaving, 0, 2..=2));
    let nodes = ["a", "b"].map(|id| world.start_basic(RingKind::Distributor, id, |_| {}));
    world.run_to(4000);
    assert_eq!(nodes.map(|node| world.nodes[node].basic().healthy_instance_count()), [0, 0]);
    world.run_to(5000);
    assert_eq!(nodes.map(|node| world.nodes[node].basic().healthy_instance_count()), [2, 2]);
    world.reset_store();
    world.run_to(10_000);
    let counts = nodes.map(|node| world.nodes[node].basic().healthy_instance_count());
    assert_eq!(counts, [1, 2], "each puts itself back before it counts");
}

#[test]
fn a_manager_polls_until_its_ring_client_shows_the_new_state() {
    let mut world = TestWorld::new();
    world.stale_view = Some(crate::dskit::ring::Desc::default());
    let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
    world.run_to(3000);
    assert_eq!(world.nodes[a].logged_at("waiting until scheduler is JOINING in the ring"), [0]);
    assert_eq!(world.nodes[a].logged_at("scheduler is JOINING in the ring"), [0; 0]);
    world.stale_view = Some(world.desc.clone());
    world.run_to(4000);
    let joining_logged_at = world.nodes[a].logged_at("scheduler is JOINING in the ring");
    assert!(joining_logged_at.len() == 1 && joining_logged_at[0] > 3000, "{joining_logged_at:?}");
    assert_eq!(world.nodes[a].logged_at("waiting until scheduler is ACTIVE in the ring"), joining_logged_at);
    assert_eq!((world.state("a"), world.nodes[a].running_at), (Some(Active), None));
    world.stale_view = None;
    world.run_to(5000);
    assert!(world.nodes[a].running_at > Some(4000));
}

#[test]
fn stopping_a_polling_manager_unregisters_and_fails() {
    let mut world = TestWorld::new();
    world.stale_view = Some(crate::dskit::ring::Desc::default());
    let a = world.start_basic(RingKind::Scheduler, "a", |_| {});
    world.run_to(3000);
    world.stop(a);
    assert_eq!(world.nodes[a].failure(), Some("context canceled"));
    assert_eq!(world.writes_for("a"), [(0, Joining, 1), (3000, Leaving, 1), (3000, Left, 0)]);
}
