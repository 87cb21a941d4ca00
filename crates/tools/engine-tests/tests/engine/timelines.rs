//! Checks that simulated processes follow the second-by-second timelines observed in real ones.
//!
//! The expected numbers come from runs of the real dskit and memberlist libraries with their default
//! settings.

use std::time::Duration;

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::InstanceState::{Active, Joining, Leaving, Left, Pending};
use ringside_engine::sim::{Command, GoDuration, JournalEvent, Target};
use serde_json::Value;

use super::cluster::{Cluster, for_each_seed, median_and_max, ms, secs};

#[test]
fn a_fresh_instance_is_pending_for_a_second_and_then_active_with_all_its_tokens() {
    for seed in 0..5 {
        let cluster = Cluster::new(1).with_seed(seed).settled();
        let [(pending_at, Pending), (active_at, Active)] = cluster.ring_state_changes("loki-0", "loki-0")[..]
        else {
            panic!("{:?}", cluster.ring_state_changes("loki-0", "loki-0"));
        };
        assert_eq!(active_at - pending_at, secs(1));
        let entry = cluster.entry("loki-0", "loki-0").unwrap();
        assert_eq!(entry.tokens.len(), 128);
    }
}

#[test]
fn an_instance_writes_one_second_after_registering_and_heartbeats_after_five() {
    let mut cluster = Cluster::new(1);
    let time_to_register = cluster.run_until(secs(5), "registered", |cluster| {
        cluster.is_up("loki-0") && cluster.entry("loki-0", "loki-0").is_some()
    });
    cluster.run_for(ms(1001));
    let entry = cluster.entry("loki-0", "loki-0").unwrap();
    assert_eq!((entry.state, entry.timestamp), (Active, entry.registered_timestamp + 1));
    let until_heartbeat = cluster.run_until(secs(9), "heartbeat", |cluster| {
        cluster.entry("loki-0", "loki-0").unwrap().timestamp > entry.timestamp
    });
    assert!(time_to_register < secs(4));
    assert_eq!(ms(1001) + until_heartbeat, secs(5));
    let entry = cluster.entry("loki-0", "loki-0").unwrap();
    assert_eq!(entry.timestamp, entry.registered_timestamp + 5);
}

#[test]
fn a_restarted_instance_that_finds_its_entry_joining_fails_after_nine_seconds() {
    let mut cluster =
        Cluster::new(3).with_options(|options| options.lifecycler.observe_period = GoDuration::secs(30));
    cluster.run_for(secs(20));
    assert_eq!(cluster.entry("loki-0", "loki-2").unwrap().state, Joining);
    cluster.kill("loki-2").start("loki-2").run_for(secs(20));
    let warning_times =
        cluster.log_times("loki-2", "warn instance found in ring as JOINING, setting to PENDING");
    assert_eq!(warning_times.len(), 10);
    let failure_times = cluster.log_times(
        "loki-2",
        "failed to join the ring ingester: failed to CAS-update key collectors/ring: no change detected",
    );
    assert_eq!(failure_times[0] - warning_times[0], secs(9));
    assert!(!cluster.is_up("loki-2"));
    cluster.forget("loki-0", "loki-2").run_for(secs(1)).start("loki-2").run_for(secs(60));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
}

#[test]
fn a_forgotten_live_instance_reregisters_with_its_tokens_at_its_next_heartbeat() {
    for seed in 0..10 {
        let mut cluster = Cluster::new(3).with_seed(seed).settled();
        cluster.run_for(ms(seed * 511));
        let before = cluster.entry("loki-0", "loki-2").unwrap();
        cluster.forget("loki-0", "loki-2");
        assert_eq!(cluster.entry("loki-0", "loki-2"), None);
        assert_eq!(cluster.raw_entry("loki-0", "loki-2").unwrap().state, Left);
        // A heartbeat in the same second as the tombstone has to be retried.
        let time_to_reappear =
            cluster.run_until(ms(6600), "back", |cluster| cluster.entry("loki-0", "loki-2").is_some());
        let after = cluster.entry("loki-0", "loki-2").unwrap();
        assert_eq!(after.tokens, before.tokens);
        assert_eq!(after.state, Active);
        assert!(after.registered_timestamp > before.registered_timestamp, "{time_to_reappear:?}");
        assert!((after.timestamp - after.registered_timestamp).abs() <= 1);
        let text = "info instance is missing in the ring (e.g. the ring backend storage has been reset), \
                    registering the instance with an updated registration timestamp";
        assert!((1..=2).contains(&cluster.log_times("loki-2", text).len()));
    }
}

#[test]
fn a_graceful_stop_writes_leaving_and_left_at_once_so_peers_only_see_left() {
    for seed in 0..10 {
        let mut cluster = Cluster::new(3).with_seed(seed).settled();
        cluster.terminate("loki-2");
        let terminated_at = cluster.now();
        cluster.run_for(secs(10));
        let own_states = cluster.ring_state_changes("loki-2", "loki-2");
        let [.., (leaving_at, Leaving), (left_at, Left)] = own_states[..] else { panic!("{own_states:?}") };
        assert!(left_at - leaving_at < ms(1), "{own_states:?}");
        for peer in ["loki-0", "loki-1"] {
            let peer_states = cluster.ring_state_changes(peer, "loki-2");
            let [.., (_, Active), (peer_left_at, Left)] = peer_states[..] else { panic!("{peer_states:?}") };
            assert!(peer_left_at - left_at <= secs(1), "{peer_states:?}");
            assert!(peer_left_at > terminated_at);
            assert_eq!(cluster.member_state(peer, "loki-2"), Some(MemberState::Left));
            assert_eq!(cluster.member_count(peer), 2);
        }
        let leave_started_at = cluster.log_times("loki-2", "info leaving memberlist cluster")[0];
        let stopped_at = cluster.log_times("loki-2", "info Loki stopped")[0];
        assert!(
            (ms(150)..=ms(900)).contains(&(stopped_at - leave_started_at)),
            "{:?}",
            stopped_at - leave_started_at
        );
        assert!(!cluster.is_up("loki-2"));
    }
}

#[test]
fn a_killed_node_of_three_is_suspect_after_a_probe_and_dead_twenty_seconds_later() {
    let mut suspicion_times = Vec::new();
    for seed in 0..20 {
        let mut cluster = Cluster::new(3).with_seed(seed).settled();
        cluster.run_for(ms(seed * 251)).kill("loki-2");
        let killed_at = cluster.now();
        let time_to_suspect = cluster.run_until(secs(25), "suspect", |cluster| {
            ["loki-0", "loki-1"]
                .iter()
                .any(|via| cluster.member_state(via, "loki-2") == Some(MemberState::Suspect))
        });
        suspicion_times.push(time_to_suspect);
        let time_from_suspect_to_dead = cluster.run_until(secs(25), "dead", |cluster| {
            ["loki-0", "loki-1"]
                .iter()
                .any(|via| cluster.member_state(via, "loki-2") == Some(MemberState::Dead))
        });
        assert!((secs(20)..ms(20_001)).contains(&time_from_suspect_to_dead), "{time_from_suspect_to_dead:?}");
        cluster.run_for(secs(5));
        for peer in ["loki-0", "loki-1"] {
            let marking_lines = cluster.logged_lines(peer, "Marking loki-2-");
            let text = "as failed, suspect timeout reached (0 peer confirmations)";
            assert!(marking_lines.iter().all(|(_, line)| line.contains(text)), "{marking_lines:?}");
            assert_eq!(cluster.process(peer).swim.as_ref().unwrap().health_score(), 0);
            assert_eq!(cluster.member_count(peer), 2);
            // Memberlist declaring the node dead doesn't affect its state in the ring.
            assert_eq!(
                cluster.displayed_state(peer, "loki-2"),
                "ACTIVE",
                "at {:?}",
                cluster.now() - killed_at
            );
        }
    }
    let (median, worst) = median_and_max(suspicion_times);
    assert!((secs(5)..secs(10)).contains(&median), "{median:?}");
    assert!(worst < secs(21), "{worst:?}");
}

#[test]
fn in_larger_clusters_a_suspicion_with_two_confirmations_also_lasts_twenty_seconds() {
    for (node_count, max_delay) in [(5, secs(20)), (10, secs(30))] {
        let trials = for_each_seed(0..15, |seed| {
            let mut cluster = Cluster::new(node_count).with_seed(seed).settled();
            cluster.run_for(ms(seed * 333)).kill("loki-1");
            let killed_at = cluster.now();
            cluster.run_for(secs(150));
            let survivors: Vec<_> =
                cluster.pod_names().into_iter().filter(|name| **name != *"loki-1").collect();
            let earliest_time_of = |wanted_state: MemberState| {
                let states = survivors.iter().flat_map(|via| cluster.member_state_changes(via, "loki-1-"));
                states
                    .filter(|(at, state)| *at > killed_at && *state == wanted_state)
                    .map(|(at, _)| at)
                    .min()
                    .unwrap()
            };
            let (suspected_at, dead_at) =
                (earliest_time_of(MemberState::Suspect), earliest_time_of(MemberState::Dead));
            let is_confirmed = survivors.iter().any(|via| {
                !cluster.log_times(via, "suspect timeout reached (2 peer confirmations)").is_empty()
            });
            (suspected_at - killed_at, dead_at - suspected_at, is_confirmed)
        });
        let on_time_count = trials
            .iter()
            .filter(|(_, suspicion_duration, is_confirmed)| *suspicion_duration < ms(20_200) && *is_confirmed)
            .count();
        assert!(on_time_count >= 14, "{node_count}: {trials:?}");
        assert!(
            trials.iter().all(|(_, suspicion_duration, _)| *suspicion_duration >= secs(20)),
            "{node_count}: {trials:?}"
        );
        let (median, worst) =
            median_and_max(trials.iter().map(|(time_to_suspect, ..)| *time_to_suspect).collect());
        assert!(
            median >= secs(5) && median < secs(13) && worst < max_delay,
            "{node_count}: {median:?} {worst:?}"
        );
    }
}

#[test]
fn updates_spread_as_fast_as_in_real_clusters() {
    // Each row holds the node count, and the accepted delays in milliseconds for the median node and for the
    // last node. In real clusters, the medians of these delays were 105 and 105, 135 and 135, 110 and 152,
    // 155 and 288, and 239 and 441. The real nodes were started within milliseconds of each other, so their
    // gossip ticks were almost in step. That affects the result more in larger clusters.
    for (node_count, median_range, last_range) in [
        (2, 70..140, 70..140),
        (3, 90..180, 90..180),
        (5, 80..190, 120..250),
        (10, 120..240, 230..400),
        (20, 200..330, 370..560),
    ] {
        let (mut median_delays, mut last_delays) = (Vec::new(), Vec::new());
        for seed in 0..5 {
            let mut cluster = Cluster::new(node_count).with_seed(seed).settled();
            for trial in 0..8 {
                cluster.run_for(secs(12) + ms(trial * 137)).forget("loki-0", "loki-1");
                let forgotten_at = cluster.now();
                cluster.run_for(secs(12));
                let delay_at = |via: &str| {
                    let states = cluster.ring_state_changes(via, "loki-1");
                    let tombstone_arrival =
                        states.into_iter().find(|(at, state)| *at >= forgotten_at && *state == Left);
                    // Sometimes the instance's next heartbeat arrives first.
                    tombstone_arrival.map(|(at, _)| at - forgotten_at)
                };
                let others = cluster.pod_names().into_iter().filter(|name| **name != *"loki-0");
                let (median, worst) = median_and_max(others.filter_map(|name| delay_at(&name)).collect());
                median_delays.push(median);
                last_delays.push(worst);
            }
        }
        let to_millis = |time: Duration| time.as_millis() as u64;
        let (node_median, _) = median_and_max(median_delays);
        let (last_median, worst) = median_and_max(last_delays);
        assert!(median_range.contains(&to_millis(node_median)), "{node_count}: median node {node_median:?}");
        assert!(last_range.contains(&to_millis(last_median)), "{node_count}: last node {last_median:?}");
        assert!(worst < ms(1500), "{node_count}: {worst:?}");
    }
}

#[test]
fn forgetting_an_unknown_entry_takes_nine_seconds_and_fails() {
    let mut cluster = Cluster::new(3).settled();
    cluster.forget("loki-0", "nobody");
    let requested_at = cluster.now();
    cluster.run_for(secs(15));
    let responses = cluster.events("loki-0", |event| match event {
        JournalEvent::Fault { text, .. } if text.starts_with("forget nobody: ") => Some(text.clone()),
        _ => None,
    });
    let text = "forget nobody: 500 error forgetting instance 'nobody': failed to CAS-update key collectors/ring: \
                no change detected";
    assert_eq!(responses, [(requested_at + secs(9), text.to_owned())]);
}

#[test]
fn a_clock_that_is_set_back_makes_every_heartbeat_fail_after_nine_seconds() {
    let mut cluster = Cluster::new(3).settled();
    cluster.step_clock("loki-2", -40_000);
    let stepped_at = cluster.now();
    let stuck_timestamp = cluster.entry("loki-0", "loki-2").unwrap().timestamp;
    cluster.run_for(secs(30));
    let failure_times = cluster.log_times("loki-2", "error failed to write to the KV store, sleeping");
    assert!(failure_times.len() >= 2);
    let text = "failed to CAS-update key collectors/ring: no change detected";
    assert!(cluster.logged_lines("loki-2", "sleeping").iter().all(|(_, line)| line.contains(text)));
    assert!((secs(9)..=secs(14)).contains(&(failure_times[0] - stepped_at)));
    // The next heartbeat became due while this one was being retried, so it follows at once.
    assert_eq!(failure_times[1] - failure_times[0], secs(9));
    assert_eq!(cluster.entry("loki-0", "loki-2").unwrap().timestamp, stuck_timestamp);
    cluster.run_for(secs(30));
    assert!(cluster.entry("loki-0", "loki-2").unwrap().timestamp > stuck_timestamp);
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
}

#[test]
fn a_node_partitioned_until_a_tombstone_expires_restores_the_dead_entry() {
    let mut cluster = Cluster::new(4).with_options(|options| {
        options.memberlist.left_ingesters_timeout = GoDuration::secs(10);
        options.memberlist.rejoin_interval = GoDuration::secs(20);
    });
    cluster.run_for(secs(60)).kill("loki-3").run_for(secs(70));
    let old_entry = cluster.entry("loki-2", "loki-3").unwrap();
    cluster.partition(&[&["loki-0", "loki-1"], &["loki-2"]]).forget("loki-0", "loki-3").run_for(secs(5));
    assert_eq!(cluster.raw_entry("loki-1", "loki-3").unwrap().state, Left);
    cluster.run_for(secs(15));
    assert_eq!(cluster.raw_entry("loki-0", "loki-3"), None);
    cluster.heal().run_for(secs(60));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!(cluster.raw_entry(via, "loki-3").unwrap(), old_entry, "{via}");
        assert_eq!(cluster.displayed_state(via, "loki-3"), "UNHEALTHY");
    }
}

#[test]
fn an_unexpired_tombstone_keeps_the_dead_entry_from_being_restored() {
    let mut cluster =
        Cluster::new(4).with_options(|options| options.memberlist.rejoin_interval = GoDuration::secs(20));
    cluster.run_for(secs(60)).kill("loki-3").run_for(secs(70));
    cluster.partition(&[&["loki-0", "loki-1"], &["loki-2"]]).forget("loki-0", "loki-3").run_for(secs(20));
    assert_eq!(cluster.displayed_state("loki-2", "loki-3"), "UNHEALTHY");
    cluster.heal().run_for(secs(60));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!(cluster.raw_entry(via, "loki-3").unwrap().state, Left, "{via}");
    }
}

#[test]
fn a_tombstone_is_removed_after_five_minutes_by_the_next_heartbeat_of_any_instance() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2").forget("loki-0", "loki-2");
    cluster.run_for(secs(299));
    assert_eq!(cluster.raw_entry("loki-1", "loki-2").unwrap().state, Left);
    cluster.run_for(secs(8));
    assert_eq!(cluster.raw_entry("loki-1", "loki-2"), None);
    assert_eq!(cluster.raw_entry("loki-0", "loki-2"), None);
}

#[test]
fn the_memberlist_endpoint_lists_a_suspect_member_like_an_alive_one() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2");
    cluster.run_until(secs(25), "suspect", |cluster| {
        cluster.member_state("loki-0", "loki-2") == Some(MemberState::Suspect)
    });
    let count_killed_member = |cluster: &mut Cluster| {
        let response: Value =
            serde_json::from_str(&cluster.http_get_from("loki-0", "/memberlist").body).unwrap();
        let members = response["SortedMembers"].as_array().unwrap();
        let is_killed_member = |member: &&Value| member["Name"].as_str().unwrap().starts_with("loki-2-");
        assert!(members.iter().all(|member| member["State"] == 0));
        members.iter().filter(is_killed_member).count()
    };
    assert_eq!(count_killed_member(&mut cluster), 1);
    cluster.run_for(secs(21));
    assert_eq!(count_killed_member(&mut cluster), 0);
}

#[test]
fn a_single_node_keeps_its_own_heartbeat_in_its_queue() {
    let cluster = Cluster::new(1).settled();
    let kv = &cluster.process("loki-0").kv;
    assert_eq!((kv.queued_local_count(), kv.queued_gossip_count()), (1, 0));
    assert!(kv.queued_bytes() > 700, "a heartbeat carries all tokens: {} bytes", kv.queued_bytes());
    let two_node_cluster = Cluster::new(2).settled();
    assert_eq!(two_node_cluster.process("loki-0").kv.queued_gossip_count(), 0);
}

#[test]
fn a_dead_instance_whose_clock_was_ahead_stays_healthy_longer_by_the_skew() {
    let mut cluster = Cluster::new(3).settled();
    cluster.step_clock("loki-2", 40_000).run_for(secs(10)).kill("loki-2").run_for(secs(90));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    cluster.run_for(secs(15));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
}

#[test]
fn a_tombstone_from_a_correct_clock_is_overridden_by_an_entry_with_a_future_timestamp() {
    let mut cluster = Cluster::new(3).settled();
    cluster.step_clock("loki-2", 50_000).run_for(secs(10)).kill("loki-2").run_for(secs(1));
    let future_timestamp = cluster.entry("loki-1", "loki-2").unwrap().timestamp;
    cluster.forget("loki-0", "loki-2");
    let tombstone = cluster.raw_entry("loki-0", "loki-2").unwrap();
    assert_eq!(tombstone.state, Left);
    assert!(tombstone.timestamp < future_timestamp, "LEFT takes the forgetting node's present");
    cluster.run_for(secs(3));
    assert_eq!(cluster.entry("loki-1", "loki-2").unwrap().timestamp, future_timestamp, "no peer believes it");
    cluster.run_for(secs(70));
    assert_eq!(
        cluster.raw_entry("loki-0", "loki-2").unwrap().timestamp,
        future_timestamp,
        "and the next full exchange undoes it"
    );
}

#[test]
fn peers_show_an_instance_as_unhealthy_if_its_clock_is_behind_by_more_than_the_timeout() {
    for (offset_ms, peer_state) in [(-30_000, "ACTIVE"), (-65_000, "UNHEALTHY")] {
        let mut cluster = Cluster::new(3);
        cluster.step_clock("loki-2", offset_ms).run_for(secs(60));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), peer_state, "{offset_ms}");
        assert_eq!(cluster.displayed_state("loki-2", "loki-2"), "ACTIVE", "{offset_ms}");
        if peer_state == "ACTIVE" {
            cluster.kill("loki-2").run_for(secs(40));
            assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
        }
    }
}

#[test]
fn nodes_with_different_clocks_mark_an_instance_unhealthy_at_different_times() {
    let mut cluster = Cluster::new(3).settled();
    cluster.step_clock("loki-1", 20_000).kill("loki-2").run_for(secs(45));
    assert_eq!(
        (cluster.displayed_state("loki-0", "loki-2"), cluster.displayed_state("loki-1", "loki-2")),
        ("ACTIVE", "UNHEALTHY")
    );
    cluster.run_for(secs(20));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
}

#[test]
fn a_resumed_process_handles_missed_messages_and_does_not_restore_a_forgotten_entry() {
    let mut cluster = Cluster::new(4).settled();
    cluster.kill("loki-3").run_for(secs(65)).pause("loki-2").forget("loki-0", "loki-3").run_for(secs(9));
    assert_eq!(cluster.raw_entry("loki-2", "loki-3").unwrap().state, Active);
    cluster.resume("loki-2");
    assert_eq!(cluster.raw_entry("loki-2", "loki-3").unwrap().state, Left);
    cluster.run_for(secs(60));
    assert_eq!(cluster.raw_entry("loki-0", "loki-3").unwrap().state, Left);
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
}

#[test]
fn a_paused_process_is_suspected_and_refutes_the_suspicion_when_it_resumes() {
    let mut cluster = Cluster::new(3).settled();
    cluster.pause("loki-2");
    cluster.run_until(secs(25), "suspect", |cluster| {
        cluster.member_state("loki-0", "loki-2") == Some(MemberState::Suspect)
    });
    cluster.resume("loki-2").run_for(secs(2));
    assert_eq!(cluster.member_state("loki-0", "loki-2"), Some(MemberState::Alive));
    assert!(!cluster.log_times("loki-2", "warn Refuting a suspect message (from: loki-").is_empty());
    assert!(cluster.log_times("loki-0", "Marking").is_empty());
}

#[test]
fn a_restart_with_a_new_name_adds_a_member_until_the_old_one_is_declared_dead() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2").start("loki-2").run_for(secs(4));
    assert_eq!(cluster.member_count("loki-0"), 4);
    cluster.run_for(secs(56));
    assert_eq!(cluster.member_count("loki-0"), 3);
}

#[test]
fn a_node_restarted_with_the_same_name_refutes_being_declared_dead() {
    let mut cluster =
        Cluster::new(3).with_options(|options| options.memberlist.randomize_node_name = false).settled();
    // Each time, the node is declared dead at a later incarnation, which its next process doesn't know of.
    for _ in 0..3 {
        cluster.kill("loki-2").run_for(secs(50));
        assert_eq!(cluster.member_state("loki-0", "loki-2"), Some(MemberState::Dead));
        cluster.start("loki-2").run_for(secs(5));
        for via in ["loki-0", "loki-1", "loki-2"] {
            assert_eq!(cluster.member_state(via, "loki-2"), Some(MemberState::Alive), "{via}");
            assert_eq!(cluster.member_count(via), 3);
        }
    }
}

#[test]
fn a_restart_with_the_same_name_at_a_new_address_logs_an_address_conflict() {
    let mut cluster =
        Cluster::new(3).with_options(|options| options.memberlist.randomize_node_name = false).settled();
    cluster.kill("loki-2");
    let address = Some("10.244.0.99".into());
    cluster.apply(Command::Start { pod: "loki-2".into(), rename: None, address }).run_for(secs(5));
    assert!(
        !cluster
            .log_times(
                "loki-0",
                "error Conflicting address for loki-2. Mine: 10.244.0.12:7946 Theirs: 10.244.0.99:7946"
            )
            .is_empty()
    );
    assert_eq!(cluster.member_count("loki-2"), 3);
}

#[test]
fn a_dead_member_is_removed_at_the_first_shuffle_thirty_seconds_after_its_death() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2");
    cluster.run_until(secs(50), "dead", |cluster| {
        cluster.member_state("loki-0", "loki-2") == Some(MemberState::Dead)
    });
    cluster.run_for(secs(29));
    assert_eq!(cluster.member_state("loki-0", "loki-2"), Some(MemberState::Dead));
    cluster.run_for(secs(20));
    assert_eq!(cluster.member_state("loki-0", "loki-2"), None);
}

#[test]
fn a_tombstone_has_the_timestamp_of_the_node_that_wrote_it() {
    let mut cluster = Cluster::new(3).settled();
    cluster.step_clock("loki-0", 30_000).kill("loki-2").forget("loki-0", "loki-2");
    let skewed_time = cluster.process("loki-0").wall_time(&cluster.sim.world).unix_secs();
    let correct_time = cluster.process("loki-1").wall_time(&cluster.sim.world).unix_secs();
    assert_eq!(cluster.raw_entry("loki-0", "loki-2").unwrap().timestamp, skewed_time);
    assert_eq!(skewed_time - correct_time, 30);
}

#[test]
fn a_stopping_node_waits_until_its_own_messages_are_sent() {
    let wait_line_counts = for_each_seed(0..10, |seed| {
        // The pods are plain ingesters, because a single binary's query-frontend takes half a second to stop,
        // and the messages would be sent in that time.
        let ingesters = Cluster::new(3).with_options(|options| options.groups[0].target = Target::Ingester);
        let mut cluster = ingesters.with_seed(seed).settled();
        cluster.terminate("loki-2").run_for(secs(5));
        let text = "info waiting for locally-generated broadcast messages to be sent out count=";
        cluster.log_times("loki-2", text).len()
    });
    assert!(wait_line_counts.iter().any(|count| *count > 0), "{wait_line_counts:?}");
}
