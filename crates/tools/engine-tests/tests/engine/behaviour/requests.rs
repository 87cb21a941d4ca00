//! Tests pushes and queries in a simulated cluster: quorums, error messages, zones, and when lines are lost.

use std::collections::BTreeSet;

use ringside_engine::sim::{Command, GoDuration, JournalEvent, Options, PodGroup, Target};

use crate::cluster::{Cluster, ms, secs};

/// Builds a cluster with exactly one distributor and one querier, so that it is clear which pod sends each
/// request.
fn microservices_cluster(ingester_count: usize, replication_factor: usize) -> Cluster {
    let configure = |options: &mut Options| {
        let group =
            |name: &str, count, target| PodGroup { name: name.into(), count, target, ..PodGroup::default() };
        options.groups = vec![
            group("ingester", ingester_count, Target::Ingester),
            group("distributor", 1, Target::Distributor),
            group("querier", 1, Target::Querier),
        ];
        options.replication_factor = replication_factor;
    };
    Cluster::new(1).with_options(configure)
}

/// Pushes one line through the distributor. Returns the error, if any, and the ingesters that wrote the line.
fn push_line(cluster: &mut Cluster) -> (Option<String>, Vec<String>) {
    cluster.push("distributor-0", "{app=\"a\"}")
}

fn with_three_zones(cluster: Cluster, is_zone_aware: bool) -> Cluster {
    cluster.with_options(|options| {
        options.groups[0].zones = ["a", "b", "c"].map(String::from).into();
        options.zone_awareness_enabled = is_zone_aware;
    })
}

#[test]
fn pushes_and_queries_follow_the_quorum_table() {
    // (ingesters, replication factor, dead ingesters, pushes succeed, queries succeed)
    for (ingester_count, replication_factor, dead_count, pushes_succeed, queries_succeed) in [
        (1, 1, 0, true, true),
        (1, 3, 0, false, false),
        (2, 3, 0, true, true),
        (3, 3, 0, true, true),
        (3, 3, 1, true, true),
        (3, 3, 2, false, false),
        (2, 2, 0, true, true),
        (2, 2, 1, false, true),
        (2, 1, 1, true, false),
        (6, 3, 1, true, true),
        (6, 3, 2, true, false),
        (6, 3, 3, true, false),
    ] {
        let case = format!("{ingester_count} ingesters, RF {replication_factor}, {dead_count} dead");
        let mut cluster = microservices_cluster(ingester_count, replication_factor).settled();
        for pod in 0..dead_count {
            cluster.kill(&format!("ingester-{pod}"));
        }
        cluster.run_for(secs(70));
        assert_eq!(cluster.query("querier-0").is_none(), queries_succeed, "{case}");
        let results: Vec<_> = (0..12)
            .map(|stream| cluster.push("distributor-0", &format!("{{app=\"a{stream}\"}}")).0.is_none())
            .collect();
        if ingester_count == 6 && dead_count > 1 || (ingester_count, replication_factor) == (2, 1) {
            // The result depends on which ingesters hold the stream's replicas.
            assert!(results.contains(&true), "{case}");
            assert!(results.contains(&false), "{case}");
        } else {
            assert!(results.iter().all(|ok| *ok == pushes_succeed), "{case}: {results:?}");
        }
    }
}

#[test]
fn one_ingester_with_rf_3_fails_pushes_and_queries_with_lokis_errors() {
    let mut cluster = microservices_cluster(1, 3).settled();
    let (error, written) = push_line(&mut cluster);
    assert_eq!(error.unwrap(), "at least 2 live replicas required, could only find 1");
    assert_eq!(written, [""; 0]);
    let lines = cluster.logged_lines("distributor-0", "POST /loki/api/v1/push (500)");
    let expected = "Response: at least 2 live replicas required, could only find 1\n";
    assert!(lines.len() == 1 && lines[0].1.ends_with(expected), "{lines:?}");
    assert_eq!(cluster.query("querier-0").unwrap(), "too many unhealthy instances in the ring");
}

#[test]
fn the_error_lists_the_addresses_of_unhealthy_instances() {
    let mut cluster = microservices_cluster(3, 3).settled();
    cluster.kill("ingester-0").kill("ingester-1").run_for(secs(70));
    let error = push_line(&mut cluster).0.unwrap();
    let (message, address_list) = error.split_once(" - unhealthy instances: ").unwrap();
    assert_eq!(message, "at least 2 live replicas required, could only find 1");
    let addresses: BTreeSet<_> = address_list.split(',').collect();
    assert_eq!(addresses, BTreeSet::from(["10.244.0.10:9095", "10.244.0.11:9095"]));
}

#[test]
fn empty_ring_fails_requests_with_its_own_error() {
    let mut cluster =
        microservices_cluster(3, 3).with_options(|options| options.groups[0].started = Some(0)).settled();
    assert_eq!(push_line(&mut cluster).0.unwrap(), "empty ring");
    assert_eq!(cluster.query("querier-0").unwrap(), "empty ring");
}

#[test]
fn writes_still_go_to_a_dead_ingester_for_a_minute_and_the_quorum_hides_it() {
    let mut cluster = microservices_cluster(3, 3).settled();
    cluster.kill("ingester-1");
    let (error, written) = push_line(&mut cluster);
    assert_eq!((error, written.len()), (None, 2));
    cluster.kill("ingester-2");
    let (error, _) = push_line(&mut cluster);
    let expected_prefix = "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: \
                dial tcp 10.244.0.1";
    assert!(error.as_ref().unwrap().starts_with(expected_prefix), "{error:?}");
    assert!(cluster.query("querier-0").unwrap().starts_with(expected_prefix));
}

#[test]
fn a_blackholed_or_paused_ingester_makes_a_push_time_out() {
    for is_blackholed in [true, false] {
        let mut cluster = microservices_cluster(3, 3).settled();
        for pod in ["ingester-1", "ingester-2"] {
            if is_blackholed {
                cluster.apply(Command::Kill { pod: pod.into(), dark: is_blackholed })
            } else {
                cluster.pause(pod)
            };
        }
        let (error, _) = push_line(&mut cluster);
        assert_eq!(
            error.unwrap(),
            "rpc error: code = DeadlineExceeded desc = context deadline exceeded",
            "{is_blackholed}"
        );
    }
}

#[test]
fn a_leaving_ingester_gets_no_pushes_but_is_still_queried() {
    let mut cluster = microservices_cluster(3, 3)
        .with_options(|options| options.lifecycler.final_sleep = GoDuration::secs(30))
        .settled();
    cluster.terminate("ingester-1").run_for(secs(2));
    assert_eq!(cluster.displayed_state("distributor-0", "ingester-1"), "LEAVING");
    let (error, written) = push_line(&mut cluster);
    assert_eq!(error, None);
    assert_eq!(
        written.iter().map(String::as_str).collect::<BTreeSet<_>>(),
        BTreeSet::from(["ingester-0", "ingester-2"])
    );
    assert_eq!(cluster.query("querier-0"), None);
    let queried_counts = cluster.events("querier-0", |event| match event {
        JournalEvent::Query { asked, .. } => Some(*asked),
        _ => None,
    });
    assert_eq!(queried_counts[0].1, 3, "who leaves is still read from");
}

#[test]
fn a_dead_or_leaving_replica_is_dropped_from_its_set_and_not_replaced() {
    for is_leaving in [false, true] {
        let mut cluster = microservices_cluster(6, 3)
            .with_options(|options| options.lifecycler.final_sleep = GoDuration::secs(3600))
            .settled();
        let streams: Vec<_> = (0..10).map(|stream| format!("{{app=\"a{stream}\"}}")).collect();
        // A push returns before the third replica responds, so it takes several pushes to see a stream's
        // whole replica set.
        let replica_set = |cluster: &mut Cluster, stream: &str| {
            let written = (0..12).flat_map(|_| cluster.push("distributor-0", stream).1);
            written.into_iter().collect::<BTreeSet<_>>()
        };
        let sets_before: Vec<_> = streams.iter().map(|stream| replica_set(&mut cluster, stream)).collect();
        assert!(sets_before.iter().all(|set| set.len() == 3), "{sets_before:?}");
        assert!(sets_before.iter().any(|set| set.contains("ingester-0")), "{sets_before:?}");
        if is_leaving {
            cluster.terminate("ingester-0")
        } else {
            cluster.kill("ingester-0")
        };
        cluster.run_for(secs(70));
        for (stream, mut expected) in streams.iter().zip(sets_before) {
            expected.remove("ingester-0");
            assert_eq!(replica_set(&mut cluster, stream), expected, "{stream}");
        }
    }
}

#[test]
fn with_zones_a_stream_has_one_replica_in_each_and_survives_the_loss_of_a_zone() {
    let mut cluster = with_three_zones(microservices_cluster(6, 3), true).settled();
    let zone_of = |cluster: &Cluster, id: &str| cluster.pod(id).zone.to_string();
    for stream in 0..10 {
        let labels = format!("{{app=\"a{stream}\"}}");
        let written: Vec<_> = (0..10).flat_map(|_| cluster.push("distributor-0", &labels).1).collect();
        let pods: BTreeSet<_> = written.into_iter().collect();
        let zones: BTreeSet<_> = pods.iter().map(|id| zone_of(&cluster, id)).collect();
        assert_eq!((pods.len(), zones.len()), (3, 3), "{pods:?}");
    }
    cluster.kill("ingester-0").kill("ingester-3").run_for(secs(70));
    for stream in 0..10 {
        let (error, written) = cluster.push("distributor-0", &format!("{{app=\"a{stream}\"}}"));
        assert_eq!((error, written.len()), (None, 2));
    }
    assert_eq!(cluster.query("querier-0"), None);
    cluster.kill("ingester-1").run_for(secs(70));
    assert_eq!(cluster.query("querier-0").unwrap(), "too many unhealthy instances in the ring");
}

#[test]
fn without_zone_awareness_losing_a_zone_fails_every_query_and_some_pushes() {
    let mut cluster = with_three_zones(microservices_cluster(6, 3), false).settled();
    cluster.kill("ingester-0").kill("ingester-3").run_for(secs(70));
    assert_eq!(cluster.query("querier-0").unwrap(), "too many unhealthy instances in the ring");
    let errors: Vec<_> = (0..20)
        .filter_map(|stream| cluster.push("distributor-0", &format!("{{app=\"a{stream}\"}}")).0)
        .collect();
    assert!(!errors.is_empty() && errors.len() < 20);
    assert!(errors[0].starts_with("at least 2 live replicas required, could only find 1"), "{errors:?}");
}

#[test]
fn a_partitioned_zone_does_not_affect_requests_outside_it() {
    let mut cluster = with_three_zones(microservices_cluster(6, 3), true).settled();
    cluster.partition(&[&["group:distributor"], &["zone:a"]]).run_for(secs(75));
    assert_eq!(push_line(&mut cluster).0, None);
    assert_eq!(cluster.query("querier-0"), None);
}

/// Kills `dead_count` of three ingesters at once and restarts them. Returns the numbers of lines accepted and
/// lost.
fn lines_after_crash(has_wal: bool, dead_count: usize, flushes_early: bool) -> (u64, u64) {
    let mut cluster = microservices_cluster(3, 3)
        .with_options(|options| {
            options.ingester.wal = has_wal;
            options.workload.pushes_per_second = 10;
            if flushes_early {
                options.ingester.flush_after = GoDuration::secs(10);
            }
        })
        .settled();
    cluster.run_for(secs(60));
    for pod in 0..dead_count {
        cluster.kill(&format!("ingester-{pod}"));
    }
    cluster.run_for(secs(10));
    for pod in 0..dead_count {
        cluster.start(&format!("ingester-{pod}"));
    }
    cluster.run_for(secs(60));
    let tally = cluster.request_totals();
    (tally.lines_accepted, tally.lines_lost)
}

#[test]
fn unflushed_lines_are_lost_only_if_all_replicas_die_without_a_wal() {
    let (accepted_lines, lost_lines) = lines_after_crash(false, 3, false);
    assert!(accepted_lines > 500 && lost_lines > accepted_lines / 2, "{lost_lines} of {accepted_lines}");
    assert_eq!(lines_after_crash(true, 3, false).1, 0);
    assert_eq!(lines_after_crash(false, 1, false).1, 0, "the others have it");
    let (_, lost_with_flush) = lines_after_crash(false, 3, true);
    assert!(
        lost_with_flush > 0 && lost_with_flush < lost_lines / 2,
        "what is older is in the object store: {lost_with_flush} of {lost_lines}"
    );
}

#[test]
fn a_graceful_stop_without_a_wal_flushes_and_loses_nothing() {
    let mut cluster = microservices_cluster(1, 1)
        .with_options(|options| {
            options.ingester.wal = false;
            options.workload.pushes_per_second = 10;
        })
        .settled();
    cluster.run_for(secs(30)).terminate("ingester-0").run_for(secs(30));
    assert!(!cluster.is_up("ingester-0"));
    assert!(cluster.request_totals().lines_accepted > 300);
    assert_eq!(cluster.request_totals().lines_lost, 0);
}

#[test]
fn wal_replay_restores_lines_to_memory() {
    let mut cluster = microservices_cluster(1, 1).settled();
    for _ in 0..5 {
        push_line(&mut cluster);
    }
    assert_eq!(cluster.process("ingester-0").requests.in_memory_count(), 5);
    cluster.kill("ingester-0").start("ingester-0").run_for(secs(10));
    assert_eq!(cluster.process("ingester-0").requests.in_memory_count(), 5);
    assert_eq!(cluster.request_totals().lines_lost, 0);
}

#[test]
fn a_large_push_of_one_stream_is_spread_over_its_shards() {
    let ingesters_with_lines = |shard_count: u32| {
        let mut cluster = microservices_cluster(6, 1)
            .with_options(|options| options.workload.shards = shard_count)
            .settled();
        let push = Command::Push { via: "distributor-0".into(), labels: "{app=\"big\"}".into(), lines: 64 };
        cluster.apply(push).run_for(secs(1));
        (0..6)
            .filter(|pod| cluster.process(&format!("ingester-{pod}")).requests.in_memory_count() > 0)
            .count()
    };
    assert_eq!(ingesters_with_lines(1), 1);
    assert!(ingesters_with_lines(16) >= 4);
}

#[test]
fn two_distributors_may_decide_differently_while_their_clocks_differ() {
    let mut cluster =
        microservices_cluster(3, 3).with_options(|options| options.groups[1].count = 2).settled();
    cluster.step_clock("distributor-1", 30_000).kill("ingester-0").kill("ingester-1").run_for(secs(40));
    let skewed_error = cluster.push("distributor-1", "{app=\"a\"}").0.unwrap();
    let normal_error = cluster.push("distributor-0", "{app=\"a\"}").0.unwrap();
    assert!(
        skewed_error.starts_with("at least 2 live replicas required, could only find 1"),
        "{skewed_error}"
    );
    assert!(
        normal_error.starts_with("rpc error: code = Unavailable desc = connection error"),
        "{normal_error}"
    );
}

#[test]
fn push_through_a_down_or_paused_distributor_is_not_counted() {
    let mut cluster = microservices_cluster(3, 3).settled();
    let push_command =
        || Command::Push { via: "distributor-0".into(), labels: "{app=\"a\"}".into(), lines: 1 };
    cluster.pause("distributor-0").apply(push_command()).run_for(secs(10));
    assert_eq!(cluster.request_totals().pushes_ok + cluster.request_totals().pushes_failed, 0);
    cluster
        .resume("distributor-0")
        .run_for(ms(100))
        .kill("distributor-0")
        .apply(push_command())
        .run_for(secs(10));
    assert_eq!(cluster.request_totals().pushes_ok + cluster.request_totals().pushes_failed, 0);
}

#[test]
fn query_needs_the_whole_ring_and_tolerates_only_one_dead_ingester() {
    let mut cluster = microservices_cluster(4, 3).settled();
    cluster.kill("ingester-0");
    assert_eq!(cluster.query("querier-0"), None);
    cluster.kill("ingester-1");
    assert!(cluster.query("querier-0").is_some());
}
