//! Tests how a simulated cluster behaves under network faults: partitions, one-way cuts, blocked ports,
//! packet loss and reused addresses.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::{Command, GoDuration, JournalEvent, MessageKind, PodGroup};

use crate::cluster::{Cluster, ms, secs};

const LEFT_SIDE: &[&str] = &["loki-0", "loki-1"];
const RIGHT_SIDE: &[&str] = &["loki-2", "loki-3"];

/// Four pods whose network is cut in half for `cut_secs`, and then healed.
fn cluster_after_split(cut_secs: u64, rejoin_interval: GoDuration) -> Cluster {
    let mut cluster = Cluster::new(4)
        .with_options(|options| options.memberlist.rejoin_interval = rejoin_interval)
        .settled();
    cluster.partition(&[LEFT_SIDE, RIGHT_SIDE]).run_for(secs(cut_secs)).heal().run_for(secs(200));
    cluster
}

fn is_fully_connected(cluster: &Cluster) -> bool {
    cluster.pod_names().iter().all(|via| cluster.member_count(via) == 4)
}

#[test]
fn short_split_heals_by_itself() {
    let cluster = cluster_after_split(15, GoDuration::ZERO);
    assert!(is_fully_connected(&cluster));
    assert!(cluster.pod_names().iter().all(|id| cluster.displayed_state("loki-0", id) == "ACTIVE"));
}

#[test]
fn split_is_permanent_once_the_dead_members_are_forgotten() {
    let mut cluster = cluster_after_split(150, GoDuration::ZERO);
    for round in 0..2 {
        for via in LEFT_SIDE {
            assert_eq!(cluster.member_count(via), 2, "{via} {round}");
            assert_eq!(cluster.displayed_state(via, "loki-3"), "UNHEALTHY");
            assert_eq!(cluster.displayed_state(via, "loki-0"), "ACTIVE");
        }
        assert_eq!(cluster.displayed_state("loki-3", "loki-0"), "UNHEALTHY");
        cluster.run_for(secs(900));
    }
    // A restarted pod finds both sides, because it looks up all pods in DNS.
    cluster.terminate("loki-0").run_for(secs(5)).start("loki-0").run_for(secs(20));
    assert!(is_fully_connected(&cluster));
}

#[test]
fn long_split_heals_with_a_rejoin_interval() {
    let cluster = cluster_after_split(150, GoDuration::secs(60));
    assert!(is_fully_connected(&cluster));
    assert!(cluster.pod_names().iter().all(|id| cluster.displayed_state("loki-1", id) == "ACTIVE"));
    assert!(
        cluster
            .pod_names()
            .iter()
            .any(|via| !cluster.log_times(via, "info re-joined memberlist cluster").is_empty())
    );
}

#[test]
fn both_sides_of_a_split_are_merged_by_heartbeat_time() {
    let mut cluster = Cluster::new(4)
        .with_options(|options| options.memberlist.rejoin_interval = GoDuration::secs(20))
        .settled();
    cluster.partition(&[LEFT_SIDE, RIGHT_SIDE]).run_for(secs(10)).forget("loki-0", "loki-3");
    // The packet writers are blocked on the unreachable side, so packets within this side may be dropped. The
    // next full state exchange then delivers the update.
    cluster.run_until(secs(61), "told", |cluster| cluster.entry("loki-1", "loki-3").is_none());
    assert_eq!(cluster.displayed_state("loki-2", "loki-3"), "ACTIVE");
    cluster.run_for(secs(10)).heal().run_for(secs(60));
    // The heartbeats of the other side are newer than the tombstone.
    assert_eq!(cluster.displayed_state("loki-0", "loki-3"), "ACTIVE");
}

#[test]
fn one_way_cut_is_bridged_by_indirect_probes() {
    let mut cluster = Cluster::new(5).settled();
    cluster.apply(Command::Cut { from: "loki-0".into(), to: "loki-1".into() }).run_for(secs(120));
    // All other pods still reach both, and their indirect probes keep both alive.
    for via in cluster.pod_names() {
        assert_eq!(cluster.member_count(&via), 5, "{via}");
        assert!(cluster.log_times(&via, "Marking").is_empty());
    }
    for id in cluster.pod_names() {
        assert_eq!(cluster.displayed_state("loki-0", &id), "ACTIVE");
    }
}

#[test]
fn one_way_cut_between_two_members_makes_each_mark_the_other_dead() {
    let mut cluster = Cluster::new(2).settled();
    cluster.apply(Command::Cut { from: "loki-0".into(), to: "loki-1".into() }).run_for(secs(40));
    assert_eq!(cluster.member_state("loki-0", "loki-1"), Some(MemberState::Dead));
    assert_eq!(cluster.member_state("loki-1", "loki-0"), Some(MemberState::Dead));
    cluster.run_for(secs(30));
    for (via, id) in [("loki-0", "loki-1"), ("loki-1", "loki-0")] {
        assert_eq!(cluster.displayed_state(via, id), "UNHEALTHY", "a connection needs both ways");
    }
}

#[test]
fn pod_with_a_blocked_port_can_send_but_not_receive() {
    let members_after_block = |rejoin_secs: u64| {
        let mut cluster = Cluster::new(3)
            .with_options(|options| options.memberlist.rejoin_interval = GoDuration::secs(rejoin_secs))
            .settled();
        cluster.apply(Command::BlockPort { pod: "loki-2".into(), blocked: true }).run_for(secs(20));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE", "its own writes still go out");
        cluster.run_for(secs(130));
        let states: Vec<_> =
            cluster.member_state_changes("loki-0", "loki-2-").into_iter().map(|(_, state)| state).collect();
        assert!(states.contains(&MemberState::Suspect), "{states:?}");
        assert!(!cluster.log_times("loki-0", "i/o timeout").is_empty());
        cluster.heal().run_for(secs(10));
        let healed_at = cluster.now();
        cluster.run_for(secs(110));
        let timeout_times = cluster.log_times("loki-0", "i/o timeout");
        assert!(timeout_times.iter().all(|at| *at < healed_at), "{timeout_times:?}");
        cluster.member_count("loki-0")
    };
    assert_eq!(members_after_block(0), 2, "nobody asks for it any more");
    assert_eq!(members_after_block(20), 3);
}

#[test]
fn packets_to_a_vanished_machine_block_a_writer_until_they_time_out() {
    let mut cluster = Cluster::new(3).settled();
    cluster.apply(Command::Kill { pod: "loki-2".into(), dark: true }).run_for(secs(10));
    let failure_lines = cluster.logged_lines("loki-0", "warn WriteTo failed addr=10.244.0.12:7946");
    assert!(!failure_lines.is_empty());
    assert!(
        failure_lines.iter().all(|(_, line)| line.ends_with("dial tcp 10.244.0.12:7946: i/o timeout")),
        "{failure_lines:?}"
    );
    let refusal_warnings = {
        let mut cluster = Cluster::new(3).settled();
        cluster.kill("loki-2").run_for(secs(10));
        cluster.log_times("loki-0", "WriteTo failed").len()
    };
    assert_eq!(refusal_warnings, 0, "a refusal is not even logged");
}

#[test]
fn many_unreachable_machines_block_the_writers_and_cause_dropped_packets() {
    let mut cluster = Cluster::new(10).settled();
    for pod in 5..10 {
        cluster.apply(Command::Kill { pod: format!("loki-{pod}"), dark: true });
    }
    cluster.run_for(secs(30));
    let dropped_count: u64 =
        (0..5).map(|pod| cluster.process(&format!("loki-{pod}")).writers.counters.packets_dropped).sum();
    assert!(dropped_count > 0);
}

#[test]
fn only_heavy_packet_loss_causes_suspicion() {
    let suspicion_count = |loss_millionths: u32| {
        let mut cluster = Cluster::new(5).settled();
        cluster.apply(Command::Loss { millionths: loss_millionths }).run_for(secs(120));
        let names = cluster.pod_names();
        assert!(names.iter().all(|id| cluster.displayed_state("loki-0", id) == "ACTIVE"));
        names.iter().map(|via| cluster.log_times(via, "info Suspect").len()).sum::<usize>()
    };
    assert_eq!(suspicion_count(1_000), 0);
    assert!(suspicion_count(400_000) > 0);
}

#[test]
fn slow_link_delays_updates_without_losing_them() {
    let mut cluster = Cluster::new(2).settled();
    let delay = GoDuration::millis(900);
    cluster.apply(Command::Clog { from: "loki-0".into(), to: "loki-1".into(), delay }).run_for(secs(2));
    cluster.forget("loki-0", "loki-1").run_for(ms(850));
    assert_eq!(cluster.displayed_state("loki-1", "loki-1"), "ACTIVE");
    let elapsed = cluster.run_until(secs(3), "heard", |cluster| cluster.entry("loki-1", "loki-1").is_none());
    assert!(elapsed > ms(1), "{elapsed:?}");
}

/// Three Loki pods, of which one dies. Then a pod of another cluster starts at the dead pod's address.
fn cluster_with_reused_address(cluster_label: Option<&str>) -> Cluster {
    let loki_group = PodGroup { name: "loki".into(), count: 3, ..PodGroup::default() };
    let mimir_group = PodGroup {
        name: "mimir".into(),
        count: 2,
        foreign: true,
        started: Some(0),
        cluster_label: cluster_label.map(Into::into),
        join_members: Some(Vec::new()),
        ..PodGroup::default()
    };
    let mut cluster =
        Cluster::new(1).with_options(|options| options.groups = vec![loki_group, mimir_group]).settled();
    cluster.kill("loki-2");
    let address = Some("10.244.0.12".into());
    cluster.apply(Command::Start { pod: "mimir-0".into(), rename: None, address }).run_for(secs(60));
    cluster
}

#[test]
fn clusters_without_labels_merge_through_a_reused_address() {
    let cluster = cluster_with_reused_address(None);
    // Gossip for the dead pod still goes to its address, so the other cluster's process there receives Loki's
    // ring.
    assert_eq!(cluster.displayed_state("mimir-0", "loki-0"), "ACTIVE");
    let warning_times = cluster.log_times("mimir-0", "warn Got ping for unexpected node 'loki-2-");
    assert!(!warning_times.is_empty());
}

#[test]
fn a_cluster_label_keeps_the_other_cluster_apart() {
    let cluster = cluster_with_reused_address(Some("mimir"));
    assert_eq!(cluster.displayed_state("mimir-0", "loki-0"), "absent");
    assert_eq!(cluster.displayed_state("loki-0", "mimir-0"), "absent");
    assert_eq!((cluster.ring_size("mimir-0"), cluster.member_count("mimir-0")), (1, 1));
    let discard_times = cluster.log_times("mimir-0", "error discarding packet with unacceptable label \"\"");
    assert!(!discard_times.is_empty());
}

#[test]
fn joining_a_cluster_with_another_label_ends_in_eof() {
    let mut cluster = Cluster::new(1).with_options(|options| {
        let loki_group = PodGroup { name: "loki".into(), count: 2, ..PodGroup::default() };
        let mimir_group = PodGroup {
            name: "mimir".into(),
            count: 1,
            cluster_label: Some("mimir".into()),
            join_members: Some(vec!["10.244.0.10:7946".into()]),
            start_at: GoDuration::secs(30),
            ..PodGroup::default()
        };
        options.groups = vec![loki_group, mimir_group];
    });
    cluster.run_for(secs(60));
    assert!(!cluster.log_times("mimir-0", "failed to join 10.244.0.10:7946: EOF").is_empty());
    assert!(
        !cluster.log_times("loki-0", "error discarding stream with unacceptable label \"mimir\"").is_empty()
    );
    assert_eq!(cluster.member_count("mimir-0"), 1);
}

#[test]
fn zone_aware_gossip_crosses_zones_only_between_bridges() {
    let count_crossings = |is_zone_aware: bool| {
        let mut cluster = Cluster::new(9).with_options(|options| {
            options.groups[0].zones = ["a", "b", "c"].map(String::from).into();
            options.memberlist.zone_aware_routing = is_zone_aware;
            options.journal_packets = true;
        });
        cluster.run_for(secs(60));
        assert!(cluster.pod_names().iter().all(|via| cluster.ring_size(via) == 9));
        let bridges: Vec<_> = cluster.sim.pods.iter().map(|pod| pod.is_bridge).collect();
        let zones: Vec<_> = cluster.sim.pods.iter().map(|pod| pod.zone_number).collect();
        let cross_zone_targets = |pod: usize| {
            let cross_zone_target = |event: &JournalEvent| match event {
                JournalEvent::Packet { to, kind: MessageKind::Gossip, .. }
                    if zones[*to as usize] != zones[pod] =>
                {
                    Some(*to)
                }
                _ => None,
            };
            let packets = cluster.events(&cluster.pod_names()[pod], cross_zone_target).into_iter();
            packets.filter(|(at, _)| *at > secs(30)).map(|(_, to)| to as usize).collect::<Vec<_>>()
        };
        assert_eq!(bridges.iter().filter(|is_bridge| **is_bridge).count(), 3);
        let non_bridge_crossings = (0..9).flat_map(|pod| {
            let bridges = &bridges;
            cross_zone_targets(pod).into_iter().filter(move |to| !bridges[pod] || !bridges[*to])
        });
        (non_bridge_crossings.count(), (0..9).map(cross_zone_targets).map(|to| to.len()).sum::<usize>())
    };
    let (non_bridge_count, crossing_count) = count_crossings(true);
    assert_eq!(non_bridge_count, 0);
    assert!(crossing_count > 0);
    assert!(count_crossings(false).0 > 0);
}

#[test]
fn no_node_gossips_to_nodes_that_left_or_are_long_dead() {
    let mut cluster = Cluster::new(5)
        .with_options(|options| {
            options.journal_packets = true;
            options.journal = usize::MAX;
        })
        .settled();
    // Packets to machines that refuse them aren't journalled, so make the machines drop packets silently
    // instead.
    let kill_machine = |pod: &str| Command::Kill { pod: pod.into(), dark: true };
    cluster.terminate("loki-4").run_for(secs(5));
    let left_by = cluster.now();
    cluster.apply(kill_machine("loki-4")).apply(kill_machine("loki-3"));
    cluster.run_for(secs(115));
    let dead_by = cluster
        .pod_names()
        .iter()
        .filter(|via| cluster.is_up(via))
        .flat_map(|via| cluster.member_state_changes(via, "loki-3-"))
        .filter(|(_, state)| *state == MemberState::Dead)
        .map(|(at, _)| at)
        .max()
        .unwrap();
    for via in ["loki-0", "loki-1", "loki-2"] {
        let gossip_to = |target: u32| {
            cluster.events(via, |event| match event {
                JournalEvent::Packet { to, kind: MessageKind::Gossip, .. } if *to == target => Some(()),
                _ => None,
            })
        };
        assert!(gossip_to(4).iter().all(|(at, ())| *at <= left_by), "{via} gossips to who left");
        let gossip_to_dead = gossip_to(3);
        assert!(gossip_to_dead.iter().any(|(at, ())| *at > dead_by), "{via} lets the dead refute");
        assert!(
            gossip_to_dead.iter().all(|(at, ())| *at <= dead_by + secs(30)),
            "{via} gossips to the long dead"
        );
    }
}

#[test]
fn commands_to_a_paused_process_wait_for_it() {
    let mut cluster = Cluster::new(3).settled();
    cluster.pause("loki-2").terminate("loki-2").run_for(secs(20));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    assert!(cluster.is_up("loki-2"));
    assert!(cluster.log_times("loki-2", "received SIGINT/SIGTERM").is_empty());
    cluster.resume("loki-2").run_for(secs(5));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "absent");
    assert!(!cluster.is_up("loki-2"));
}
