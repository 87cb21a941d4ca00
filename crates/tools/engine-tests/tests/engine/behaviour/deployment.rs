//! Tests how a simulated cluster behaves in Kubernetes: joining through DNS, rollouts, scaling, restarts,
//! readiness and shutdown.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::{Command, ExitReason, GoDuration, JournalEvent, PodGroup, PodManagement, Target};

use crate::cluster::{Cluster, for_each_seed, ms, secs};

/// The start time of each of a pod's processes.
fn start_times(cluster: &Cluster, pod: &str) -> Vec<std::time::Duration> {
    let is_start = |event: &JournalEvent| matches!(event, JournalEvent::Started { .. }).then_some(());
    cluster.events(pod, is_start).into_iter().map(|(at, ())| at).collect()
}

fn exit_reasons(cluster: &Cluster, pod: &str) -> Vec<ExitReason> {
    let exit_reason = |event: &JournalEvent| match event {
        JournalEvent::Exited { reason } => Some(*reason),
        _ => None,
    };
    cluster.events(pod, exit_reason).into_iter().map(|(_, reason)| reason).collect()
}

fn readiness_changes(cluster: &Cluster, pod: &str) -> Vec<(std::time::Duration, bool)> {
    let readiness = |event: &JournalEvent| match event {
        JournalEvent::Readiness { ready, .. } => Some(*ready),
        _ => None,
    };
    cluster.events(pod, readiness)
}

const FAST_JOIN_FAILED: &str = "error failed to fast-join the memberlist cluster at startup";

#[test]
fn without_publishing_unready_addresses_the_fast_join_fails_and_a_later_join_succeeds() {
    let mut cluster = Cluster::new(3).with_options(|options| options.dns.publish_not_ready_addresses = false);
    cluster.run_for(secs(10));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!(cluster.log_times(via, FAST_JOIN_FAILED).len(), 1, "{via}");
        assert_eq!((cluster.member_count(via), cluster.ring_size(via)), (1, 1), "{via}");
        assert!(!cluster.log_times(via, "error failed to lookup IP addresses host=gossip-ring").is_empty());
    }
    cluster.run_for(secs(180));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!((cluster.member_count(via), cluster.ring_size(via)), (3, 3), "{via}");
        assert!(cluster.pod(via).ready);
        assert!(!cluster.log_times(via, "info joining memberlist cluster succeeded").is_empty());
    }
}

#[test]
fn with_unready_addresses_published_later_pods_fast_join_earlier_ones() {
    let mut cluster = Cluster::new(3).with_options(|options| {
        options.deployment.pod_management = PodManagement::OrderedReady;
    });
    cluster.run_for(secs(120));
    assert!(cluster.log_times("loki-1", FAST_JOIN_FAILED).is_empty());
    assert!(!cluster.log_times("loki-1", "info memberlist fast-join finished").is_empty());
    assert_eq!(cluster.member_count("loki-1"), 3);
}

#[test]
fn pods_stay_isolated_while_dns_is_down_and_join_when_it_is_back() {
    let mut cluster = Cluster::new(3);
    cluster.apply(Command::Dns { down: true }).run_for(secs(120));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!(cluster.member_count(via), 1);
        let warnings = cluster.logged_lines(via, "warn failed to resolve members addrs=dns+gossip-ring:7946");
        assert!(warnings.iter().all(|(_, line)| line.ends_with("i/o timeout")), "{warnings:?}");
        assert!(!warnings.is_empty());
    }
    cluster.apply(Command::Dns { down: false }).run_for(secs(150));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!((cluster.member_count(via), cluster.ring_size(via)), (3, 3), "{via}");
    }
}

#[test]
fn node_gives_up_after_ten_failed_joins_and_stays_alone() {
    let mut cluster = Cluster::new(2).with_options(|options| {
        options.memberlist.join_members = vec!["10.244.9.9:7946".into()];
    });
    cluster.run_for(secs(600));
    for via in ["loki-0", "loki-1"] {
        assert_eq!(cluster.log_times(via, "warn joining memberlist cluster attempts=").len(), 10);
        let failure_times = cluster.log_times(via, "error joining memberlist cluster failed");
        assert_eq!(failure_times.len(), 1);
        assert!((secs(150)..secs(400)).contains(&failure_times[0]), "{failure_times:?}");
        assert!(cluster.is_up(via));
        assert_eq!((cluster.member_count(via), cluster.ring_size(via)), (1, 1));
    }
}

#[test]
fn failed_join_ends_the_process_if_an_abort_setting_is_on() {
    let survives_fast_join = |aborts_on_failure: bool| {
        let mut cluster = Cluster::new(1).with_options(|options| {
            options.memberlist.join_members = vec!["10.244.9.9:7946".into()];
            options.memberlist.abort_if_cluster_fast_join_fails = aborts_on_failure;
        });
        cluster.run_for(secs(60));
        cluster.is_up("loki-0")
    };
    assert!(survives_fast_join(false) && !survives_fast_join(true));
    let mut cluster = Cluster::new(1).with_options(|options| {
        options.memberlist.join_members = vec!["10.244.9.9:7946".into()];
        options.memberlist.abort_if_cluster_join_fails = true;
        options.memberlist.max_join_retries = 3;
    });
    cluster.run_for(secs(5));
    assert!(cluster.is_up("loki-0"));
    cluster.run_for(secs(60));
    assert!(!cluster.is_up("loki-0"));
    assert!(!cluster.log_times("loki-0", "failed to join memberlist cluster on startup").is_empty());
}

#[test]
fn cached_dns_answer_leads_to_stale_addresses() {
    let failed_join_count = |cache_secs: u64| {
        let mut cluster = Cluster::new(3)
            .with_options(|options| {
                options.dns.cache = GoDuration::secs(cache_secs);
                options.groups[0].started = Some(2);
            })
            .settled();
        // A lookup puts the answer in the cache, and then the pod's address goes away.
        cluster.apply(Command::Start { pod: "loki-2".into(), rename: None, address: None }).run_for(secs(10));
        cluster.apply(Command::Kill { pod: "loki-1".into(), dark: true }).run_for(secs(1));
        cluster.kill("loki-2").start("loki-2").run_for(secs(20));
        cluster.log_times("loki-2", "failed to join 10.244.0.11:7946").len()
            + cluster.log_times("loki-2", "fast-joining node failed").len()
    };
    assert_eq!(failed_join_count(0), 0);
    assert!(failed_join_count(60) > 0);
}

#[test]
fn ordered_ready_starts_each_pod_when_the_previous_one_is_ready() {
    let mut cluster = Cluster::new(3).with_options(|options| {
        options.deployment.pod_management = PodManagement::OrderedReady;
    });
    cluster.run_for(secs(180));
    for (previous_pod, next_pod) in [("loki-0", "loki-1"), ("loki-1", "loki-2")] {
        let changes = readiness_changes(&cluster, previous_pod);
        assert_eq!(changes.len(), 1);
        assert_eq!(start_times(&cluster, next_pod), [changes[0].0]);
        // The readiness probe runs at 15 s and then every 10 s. At least 15 s must pass after the first probe
        // before one succeeds, so the pod is ready at 35 s.
        assert_eq!(changes[0].0 - start_times(&cluster, previous_pod)[0], secs(35));
    }
}

#[test]
fn rollout_restarts_pods_from_last_to_first_and_waits_for_each() {
    let mut cluster = Cluster::new(3).settled();
    let old_token_sets = ["loki-0", "loki-1", "loki-2"].map(|id| cluster.entry("loki-0", id).unwrap().tokens);
    cluster.apply(Command::Rollout { group: "loki".into() }).run_for(secs(240));
    let restarts = ["loki-2", "loki-1", "loki-0"].map(|pod| start_times(&cluster, pod)[1]);
    assert!(restarts.is_sorted(), "{restarts:?}");
    for pair in restarts.windows(2) {
        assert!(pair[1] - pair[0] >= secs(35), "{restarts:?}");
    }
    for (id, old_tokens) in ["loki-0", "loki-1", "loki-2"].iter().zip(old_token_sets) {
        assert_eq!(cluster.displayed_state("loki-1", id), "ACTIVE");
        assert_ne!(
            cluster.entry("loki-1", id).unwrap().tokens,
            old_tokens,
            "who left the ring comes back as another"
        );
    }
}

#[test]
fn rollout_continues_when_the_pod_that_it_waits_for_is_scaled_away() {
    let mut cluster = Cluster::new(4).settled();
    cluster.apply(Command::Rollout { group: "loki".into() }).run_for(secs(1));
    cluster.apply(Command::Scale { group: "loki".into(), count: 3 }).run_for(secs(240));
    assert!(!cluster.sim.is_rollout_in_progress());
    assert_eq!(["loki-0", "loki-1", "loki-2"].map(|pod| start_times(&cluster, pod).len()), [2, 2, 2]);
}

/// Two pods in each of `zone-a`, `zone-b` and `zone-c`. Each zone is a StatefulSet whose pods keep their ring
/// entries on shutdown.
fn three_zone_cluster() -> Cluster {
    let mut cluster = Cluster::new(2).with_options(|options| {
        let zone_group = |name: &str| PodGroup {
            name: name.into(),
            count: 2,
            zones: vec![name.into()],
            ..PodGroup::default()
        };
        options.groups = ["zone-a", "zone-b", "zone-c"].map(zone_group).into();
        options.zone_awareness_enabled = true;
        options.lifecycler.unregister_on_shutdown = false;
        options.deployment.replacement = GoDuration::secs(5);
    });
    cluster.run_for(secs(60));
    cluster
}

#[test]
fn parallel_rollouts_of_stateful_sets_wait_for_the_slowest_pod() {
    let mut cluster = three_zone_cluster();
    cluster.apply(Command::WalReplay { pod: "zone-b-1".into(), takes: GoDuration::secs(50) });
    for group in ["zone-a", "zone-b", "zone-c"] {
        cluster.apply(Command::Rollout { group: group.into() });
    }
    cluster.run_for(secs(240));
    let slowest_active_at = start_times(&cluster, "zone-b-1")[1] + secs(50);
    for zone in ["zone-a", "zone-b", "zone-c"] {
        let (first_pod_starts, next_pod_starts) =
            (start_times(&cluster, &format!("{zone}-1")), start_times(&cluster, &format!("{zone}-0")));
        assert!(first_pod_starts[1] < secs(70), "{zone}: {first_pod_starts:?}");
        // No new pod is ready until the last entry is ACTIVE again and another 15 seconds have passed.
        assert!(
            next_pod_starts[1] > slowest_active_at + secs(15)
                && next_pod_starts[1] < slowest_active_at + secs(50),
            "{zone}: {next_pod_starts:?}, {slowest_active_at:?}"
        );
        assert_eq!(cluster.displayed_state("zone-a-0", &format!("{zone}-0")), "ACTIVE");
    }
    assert!(!cluster.sim.is_rollout_in_progress());
}

#[test]
fn the_rollout_operator_finishes_a_zone_before_the_next_and_begins_with_the_first_pod() {
    let groups = || Vec::from(["zone-a", "zone-b", "zone-c"].map(String::from));
    let restart_times = |batch_size: Option<usize>| {
        let mut cluster = three_zone_cluster();
        cluster
            .apply(Command::OperatorRollout { groups: groups(), max_unavailable: batch_size })
            .run_for(secs(400));
        assert!(!cluster.sim.is_rollout_in_progress());
        let pods = groups().into_iter().flat_map(|zone| [format!("{zone}-0"), format!("{zone}-1")]);
        pods.map(|pod| start_times(&cluster, &pod)[1]).collect::<Vec<_>>()
    };
    let (one_by_one, in_pairs) = (restart_times(None), restart_times(Some(2)));
    assert!(one_by_one.windows(2).all(|pair| pair[1] - pair[0] >= secs(40)), "{one_by_one:?}");
    assert!(in_pairs.chunks(2).all(|zone| zone[1].abs_diff(zone[0]) < secs(2)), "{in_pairs:?}");
    assert!(in_pairs.windows(3).all(|window| window[2] - window[0] >= secs(40)), "{in_pairs:?}");
    let error_for = |groups: Vec<String>, batch_size| {
        let command = Command::OperatorRollout { groups, max_unavailable: batch_size };
        three_zone_cluster().sim.apply(command).unwrap_err().to_string()
    };
    assert_eq!(error_for(Vec::new(), None), "groups: [] is not allowed; expected at least one group");
    assert_eq!(error_for(groups(), Some(0)), "max_unavailable: 0 is not allowed; expected at least 1");
    assert!(error_for(vec!["zone-d".into()], None).contains("groups are zone-a, zone-b, zone-c"));
}

#[test]
fn an_instance_that_stays_in_the_ring_or_has_a_tokens_file_keeps_its_tokens() {
    for (unregister, has_tokens_file) in [(false, false), (true, true), (false, true)] {
        let mut cluster = Cluster::new(3)
            .with_options(|options| {
                options.lifecycler.unregister_on_shutdown = unregister;
                options.lifecycler.persist_tokens = has_tokens_file;
            })
            .settled();
        let old_tokens = cluster.entry("loki-0", "loki-2").unwrap().tokens;
        cluster.terminate("loki-2").run_for(secs(5));
        let state_while_down = if unregister { "absent" } else { "LEAVING" };
        assert_eq!(
            cluster.displayed_state("loki-0", "loki-2"),
            state_while_down,
            "unregister {unregister}, file {has_tokens_file}"
        );
        cluster.start("loki-2").run_for(secs(8));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
        assert_eq!(
            cluster.entry("loki-0", "loki-2").unwrap().tokens,
            old_tokens,
            "unregister {unregister}, file {has_tokens_file}"
        );
    }
}

#[test]
fn with_a_tokens_file_an_instance_is_active_at_once() {
    let mut cluster =
        Cluster::new(3).with_options(|options| options.lifecycler.persist_tokens = true).settled();
    cluster.terminate("loki-2").run_for(secs(5)).start("loki-2").run_for(secs(8));
    assert_eq!(cluster.log_times("loki-2", "info adding tokens from file").len(), 1);
    let states = cluster.ring_state_changes("loki-2", "loki-2");
    assert!(
        states.iter().filter(|(at, _)| *at > secs(65)).all(|(_, state)| state.name() != "PENDING"),
        "{states:?}"
    );
}

#[test]
fn full_disk_prevents_writing_the_tokens_file_and_refuses_pushes() {
    let mut cluster = Cluster::new(3).with_options(|options| {
        options.lifecycler.persist_tokens = true;
        options.replication_factor = 1;
    });
    cluster.run_for(ms(1)).apply(Command::Disk { pod: "loki-2".into(), full: true }).run_for(secs(60));
    assert!(cluster.pod("loki-2").tokens.is_empty() && !cluster.pod("loki-1").tokens.is_empty());
    let old_tokens = cluster.entry("loki-0", "loki-2").unwrap().tokens;
    cluster.terminate("loki-2").run_for(secs(5)).start("loki-2").run_for(secs(20));
    assert_ne!(cluster.entry("loki-0", "loki-2").unwrap().tokens, old_tokens);
    let errors: Vec<_> =
        (0..30).filter_map(|stream| cluster.push("loki-0", &format!("{{app=\"a{stream}\"}}")).0).collect();
    assert!((1..30).contains(&errors.len()), "only the streams of loki-2 are refused");
    assert!(errors.iter().all(|error| error.ends_with("Ingester is shutting down")), "{errors:?}");
    assert_eq!(cluster.process("loki-2").requests.in_memory_count(), 0);
}

#[test]
fn scaling_up_adds_pods_and_scaling_down_removes_the_last_ones() {
    let mut cluster = Cluster::new(3).settled();
    cluster.apply(Command::Scale { group: "loki".into(), count: 6 }).run_for(secs(60));
    assert_eq!((cluster.ring_size("loki-0"), cluster.member_count("loki-5")), (6, 6));
    cluster.apply(Command::Scale { group: "loki".into(), count: 2 }).run_for(secs(20));
    assert_eq!((cluster.ring_size("loki-0"), cluster.member_count("loki-1")), (2, 2));
    assert!(!cluster.is_up("loki-2") && !cluster.is_up("loki-5"));
    cluster.apply(Command::Scale { group: "loki".into(), count: 4 }).run_for(secs(60));
    assert_eq!(cluster.ring_size("loki-0"), 4);
    assert_eq!(cluster.pod_names().len(), 6, "pods come back under their names");
}

#[test]
fn a_pod_that_is_scaled_away_while_it_crashes_does_not_come_back() {
    let mut cluster = Cluster::new(3)
        .with_options(|options| options.deployment.restart_backoff = GoDuration::secs(10))
        .settled();
    cluster
        .kill("loki-2")
        .run_for(secs(2))
        .apply(Command::Scale { group: "loki".into(), count: 2 })
        .run_for(secs(60));
    assert!(!cluster.is_up("loki-2"));
}

#[test]
fn crash_loop_backoff_doubles_each_time() {
    let mut cluster = Cluster::new(1).with_options(|options| {
        options.deployment.restart_backoff = GoDuration::secs(10);
        options.memberlist.join_members = vec!["10.244.9.9:7946".into()];
        options.memberlist.abort_if_cluster_fast_join_fails = true;
    });
    cluster.run_for(secs(1800));
    let starts = start_times(&cluster, "loki-0");
    let exits = cluster.events("loki-0", |event| matches!(event, JournalEvent::Exited { .. }).then_some(()));
    let backoff_secs: Vec<_> =
        starts[1..].iter().zip(&exits).map(|(start, (exit, ()))| (*start - *exit).as_secs()).collect();
    assert_eq!(backoff_secs[..7], [10, 20, 40, 80, 160, 300, 300]);
    assert!(exit_reasons(&cluster, "loki-0").iter().all(|reason| *reason == ExitReason::Failed));
}

#[test]
fn backoff_resets_after_a_container_was_ready() {
    let mut cluster = Cluster::new(3)
        .with_options(|options| options.deployment.restart_backoff = GoDuration::secs(10))
        .settled();
    for _ in 0..3 {
        cluster.kill("loki-2").run_for(secs(120));
    }
    let starts = start_times(&cluster, "loki-2");
    for pair in starts[1..].windows(2) {
        assert_eq!((pair[1] - pair[0]).as_secs(), 120, "{starts:?}");
    }
}

#[test]
fn a_pod_that_does_not_stop_in_time_is_killed_and_stays_in_the_ring() {
    let mut cluster = Cluster::new(3)
        .with_options(|options| {
            options.deployment.termination_grace_period = GoDuration::secs(10);
            options.lifecycler.final_sleep = GoDuration::secs(60);
            options.deployment.restart_backoff = GoDuration::secs(5);
        })
        .settled();
    cluster.terminate("loki-2").run_for(secs(9));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "LEAVING");
    cluster.run_for(secs(21));
    assert_eq!(exit_reasons(&cluster, "loki-2"), [ExitReason::Killed]);
    assert!(!cluster.is_up("loki-2"), "a pod that was deleted is not restarted");
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "LEAVING");
}

#[test]
fn a_flush_or_a_final_sleep_makes_leaving_visible() {
    for (flush, sleep_secs, wal) in [(true, 0, true), (false, 8, true), (false, 0, false)] {
        let mut cluster = Cluster::new(3)
            .with_options(|options| {
                options.ingester.flush_on_shutdown = flush;
                options.ingester.wal = wal;
                options.lifecycler.final_sleep = GoDuration::secs(sleep_secs);
            })
            .settled();
        cluster.terminate("loki-2").run_for(secs(3));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "LEAVING", "{flush} {sleep_secs} {wal}");
        cluster.run_for(secs(12));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "absent");
    }
}

#[test]
fn ingester_is_absent_from_the_ring_during_a_long_wal_replay() {
    let mut cluster = Cluster::new(3).settled();
    cluster.terminate("loki-2").run_for(secs(5));
    cluster
        .apply(Command::WalReplay { pod: "loki-2".into(), takes: GoDuration::secs(40) })
        .start("loki-2")
        .run_for(secs(38));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "absent");
    assert_eq!(
        cluster.member_state("loki-0", "loki-2"),
        Some(MemberState::Alive),
        "its memberlist is there long since"
    );
    cluster.run_for(secs(5));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
}

#[test]
fn dead_ingester_in_the_ring_blocks_readiness_only_of_new_pods() {
    let mut cluster = Cluster::new(4).with_options(|options| options.groups[0].started = Some(3)).settled();
    cluster.kill("loki-1").run_for(secs(70)).start("loki-3").run_for(secs(60));
    assert!(!cluster.pod("loki-3").ready && cluster.pod("loki-0").ready);
    let body = cluster.http_get_from("loki-3", "/ready").body;
    assert_eq!(body, "Ingester not ready: instance 10.244.0.11:9095 past heartbeat timeout\n");
    assert!(
        !cluster
            .log_times("loki-3", "warn found an existing instance(s) with a problem in the ring")
            .is_empty()
    );
    cluster.forget("loki-0", "loki-1").run_for(secs(40));
    assert!(cluster.pod("loki-3").ready);
}

#[test]
fn without_the_ring_health_check_a_dead_ingester_does_not_block_readiness() {
    let mut cluster = Cluster::new(4)
        .with_options(|options| {
            options.groups[0].started = Some(3);
            options.lifecycler.readiness_check_ring_health = false;
        })
        .settled();
    cluster.kill("loki-1").run_for(secs(70)).start("loki-3").run_for(secs(60));
    assert!(cluster.pod("loki-3").ready);
}

#[test]
fn min_ready_duration_counts_from_the_first_request() {
    let time_to_ready = |min_ready_secs: u64| {
        let mut cluster = Cluster::new(1)
            .with_options(|options| options.lifecycler.min_ready_duration = GoDuration::secs(min_ready_secs));
        cluster.run_for(secs(120));
        readiness_changes(&cluster, "loki-0")[0].0 - start_times(&cluster, "loki-0")[0]
    };
    assert_eq!([0, 10, 15, 31].map(time_to_ready), [15, 25, 35, 55].map(secs));
}

#[test]
fn autoforget_removes_dead_ingesters_if_enough_are_left() {
    let final_state = |count: usize, autoforget: bool| {
        let mut cluster = Cluster::new(count)
            .with_options(|options| options.ingester.autoforget_unhealthy = autoforget)
            .settled();
        cluster.kill("loki-1");
        let last_heartbeat = cluster.entry("loki-0", "loki-1").unwrap().timestamp;
        cluster.run_for(secs(50));
        assert_eq!(cluster.displayed_state("loki-0", "loki-1"), "ACTIVE");
        cluster.run_for(secs(20));
        let state = cluster.displayed_state("loki-0", "loki-1");
        if state == "absent" {
            let forgotten_after_secs =
                cluster.raw_entry("loki-0", "loki-1").unwrap().timestamp - last_heartbeat;
            assert!((60..=66).contains(&forgotten_after_secs), "{forgotten_after_secs}");
            let text =
                "info autoforget removed ingester loki-1 from the ring because it was not healthy after 1m0s";
            assert!(
                cluster
                    .pod_names()
                    .iter()
                    .any(|via| **via != *"loki-1" && !cluster.log_times(via, text).is_empty())
            );
        }
        state
    };
    assert_eq!(final_state(3, true), "absent");
    assert_eq!(final_state(5, true), "absent");
    assert_eq!(final_state(3, false), "UNHEALTHY");
    assert_eq!(final_state(2, true), "UNHEALTHY", "all but one are unhealthy");
}

#[test]
fn autoforget_on_a_single_ingester_warns_of_a_partition_every_period() {
    let cluster =
        Cluster::new(1).with_options(|options| options.ingester.autoforget_unhealthy = true).settled();
    let text = "autoforget have seen 0 unhealthy ingesters out of 1, network may be partioned";
    assert!((10..=12).contains(&cluster.log_times("loki-0", text).len()));
}

#[test]
fn processes_of_different_targets_share_one_memberlist() {
    let cluster = Cluster::new(3)
        .with_options(|options| {
            let group = |name: &str, count, target| PodGroup {
                name: name.into(),
                count,
                target,
                ..Default::default()
            };
            options.groups = vec![
                group("write", 3, Target::Write),
                group("read", 2, Target::Read),
                group("backend", 1, Target::Backend),
            ];
            options.lifecycler.rings = vec!["distributor".into(), "scheduler".into(), "ruler".into()];
        })
        .settled();
    assert_eq!(cluster.member_count("read-1"), 6);
    assert_eq!(cluster.ring_size("read-0"), 3);
    let lifecycler_counts = for_each_seed(0..1, |_| {
        cluster.process("read-0").rings.iter().filter(|ring| ring.lifecycler.is_some()).count()
    });
    assert_eq!(lifecycler_counts, [0], "readers are members of no ring");
}

#[test]
fn wrong_advertise_address_makes_a_member_unreachable() {
    let mut cluster = Cluster::new(3).with_options(|options| options.groups[0].started = Some(2)).settled();
    let bind = Command::Bind {
        pod: "loki-2".into(),
        bind: String::new(),
        advertise: "10.99.0.1".into(),
        taken: false,
    };
    cluster.apply(bind).start("loki-2").run_for(secs(5));
    assert_eq!(
        cluster.member_state("loki-0", "loki-2"),
        Some(MemberState::Alive),
        "its own exchanges brought it in"
    );
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    cluster.run_for(secs(40));
    let member_states = cluster.member_state_changes("loki-0", "loki-2-");
    assert!(member_states.iter().any(|(_, state)| *state == MemberState::Suspect), "{member_states:?}");
    let write_failure_times = cluster.log_times("loki-0", "warn WriteTo failed addr=10.99.0.1:7946");
    assert!(!write_failure_times.is_empty());
}

#[test]
fn a_port_that_is_taken_ends_the_process() {
    let mut cluster = Cluster::new(2).with_options(|options| options.groups[0].started = Some(1)).settled();
    let bind =
        Command::Bind { pod: "loki-1".into(), bind: String::new(), advertise: String::new(), taken: true };
    cluster.apply(bind).start("loki-1").run_for(secs(10));
    assert!(!cluster.is_up("loki-1"));
    assert!(!cluster.log_times("loki-1", "bind: address already in use").is_empty());
}
