use ringside::dskit::memberlist::MemberState;
use ringside::sim::{Command, GoDuration, JournalEvent, MessageKind, PodGroup};

use crate::cluster::{Cluster, ms, secs};

const LEFT: &[&str] = &["loki-0", "loki-1"];
const RIGHT: &[&str] = &["loki-2", "loki-3"];

/// Four pods whose network is cut in half for `cut_secs`, and then healed.
fn split_for(cut_secs: u64, rejoin: GoDuration) -> Cluster {
    let mut cluster = Cluster::new(4).with(|options| options.memberlist.rejoin_interval = rejoin).settled();
    cluster.partition(&[LEFT, RIGHT]).run(secs(cut_secs)).heal().run(secs(200));
    cluster
}

fn is_fully_connected(cluster: &Cluster) -> bool {
    cluster.pod_names().iter().all(|via| cluster.member_count(via) == 4)
}

#[test]
fn a_split_of_seconds_heals_by_itself() {
    let cluster = split_for(15, GoDuration::ZERO);
    assert!(is_fully_connected(&cluster));
    assert!(cluster.pod_names().iter().all(|id| cluster.displayed_state("loki-0", id) == "ACTIVE"));
}

#[test]
fn split_is_permanent_once_the_dead_members_are_forgotten() {
    let mut cluster = split_for(150, GoDuration::ZERO);
    for round in 0..2 {
        for via in LEFT {
            assert_eq!(cluster.member_count(via), 2, "{via} {round}");
            assert_eq!(cluster.displayed_state(via, "loki-3"), "UNHEALTHY");
            assert_eq!(cluster.displayed_state(via, "loki-0"), "ACTIVE");
        }
        assert_eq!(cluster.displayed_state("loki-3", "loki-0"), "UNHEALTHY");
        cluster.run(secs(900));
    }
    // A restarted pod finds both sides, because it looks up all pods in DNS.
    cluster.terminate("loki-0").run(secs(5)).start("loki-0").run(secs(20));
    assert!(is_fully_connected(&cluster));
}

#[test]
fn long_split_heals_with_a_rejoin_interval() {
    let cluster = split_for(150, GoDuration::secs(60));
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
    let mut cluster =
        Cluster::new(4).with(|options| options.memberlist.rejoin_interval = GoDuration::secs(20)).settled();
    cluster.partition(&[LEFT, RIGHT]).run(secs(10)).forget("loki-0", "loki-3");
    // Writers that are blocked on the other side make packets to this side drop, and the next full state
    // exchange repairs that.
    cluster.run_until(secs(61), "told", |cluster| cluster.entry("loki-1", "loki-3").is_none());
    assert_eq!(cluster.displayed_state("loki-2", "loki-3"), "ACTIVE");
    cluster.run(secs(10)).heal().run(secs(60));
    // The heartbeats of the other side are newer than the tombstone.
    assert_eq!(cluster.displayed_state("loki-0", "loki-3"), "ACTIVE");
}

#[test]
fn one_way_cut_is_bridged_by_indirect_probes() {
    let mut cluster = Cluster::new(5).settled();
    cluster.apply(Command::Cut { from: "loki-0".into(), to: "loki-1".into() }).run(secs(120));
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
fn of_two_that_cannot_reach_each_other_each_thinks_the_other_dead() {
    let mut cluster = Cluster::new(2).settled();
    cluster.apply(Command::Cut { from: "loki-0".into(), to: "loki-1".into() }).run(secs(40));
    assert_eq!(cluster.member_state("loki-0", "loki-1"), Some(MemberState::Dead));
    assert_eq!(cluster.member_state("loki-1", "loki-0"), Some(MemberState::Dead));
    cluster.run(secs(30));
    for (via, id) in [("loki-0", "loki-1"), ("loki-1", "loki-0")] {
        assert_eq!(cluster.displayed_state(via, id), "UNHEALTHY", "a connection needs both ways");
    }
}

#[test]
fn pod_with_a_blocked_port_can_send_but_not_receive() {
    let members_after_block = |rejoin: u64| {
        let mut cluster = Cluster::new(3)
            .with(|options| options.memberlist.rejoin_interval = GoDuration::secs(rejoin))
            .settled();
        cluster.apply(Command::BlockPort { pod: "loki-2".into(), blocked: true }).run(secs(20));
        assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE", "its own writes still go out");
        cluster.run(secs(130));
        let states: Vec<_> =
            cluster.member_states("loki-0", "loki-2-").into_iter().map(|(_, state)| state).collect();
        assert!(states.contains(&MemberState::Suspect), "{states:?}");
        assert!(!cluster.log_times("loki-0", "i/o timeout").is_empty());
        cluster.heal().run(secs(10));
        let healed_at = cluster.now();
        cluster.run(secs(110));
        let failed = cluster.log_times("loki-0", "i/o timeout");
        assert!(failed.iter().all(|at| *at < healed_at), "{failed:?}");
        cluster.member_count("loki-0")
    };
    assert_eq!(members_after_block(0), 2, "nobody asks for it any more");
    assert_eq!(members_after_block(20), 3);
}

#[test]
fn packets_to_a_vanished_machine_block_a_writer_until_they_time_out() {
    let mut cluster = Cluster::new(3).settled();
    cluster.apply(Command::Kill { pod: "loki-2".into(), dark: true }).run(secs(10));
    let failed = cluster.logged_lines("loki-0", "warn WriteTo failed addr=10.244.0.12:7946");
    assert!(!failed.is_empty());
    assert!(
        failed.iter().all(|(_, line)| line.ends_with("dial tcp 10.244.0.12:7946: i/o timeout")),
        "{failed:?}"
    );
    let refusal_warnings = {
        let mut cluster = Cluster::new(3).settled();
        cluster.kill("loki-2").run(secs(10));
        cluster.log_times("loki-0", "WriteTo failed").len()
    };
    assert_eq!(refusal_warnings, 0, "a refusal is not even logged");
}

#[test]
fn many_dark_machines_make_other_packets_wait_and_drop() {
    let mut cluster = Cluster::new(10).settled();
    for pod in 5..10 {
        cluster.apply(Command::Kill { pod: format!("loki-{pod}"), dark: true });
    }
    cluster.run(secs(30));
    let dropped: u64 =
        (0..5).map(|pod| cluster.process(&format!("loki-{pod}")).writers.counters.packets_dropped).sum();
    assert!(dropped > 0);
}

#[test]
fn only_heavy_packet_loss_causes_suspicion() {
    let suspicions = |millionths: u32| {
        let mut cluster = Cluster::new(5).settled();
        cluster.apply(Command::Loss { millionths }).run(secs(120));
        let names = cluster.pod_names();
        assert!(names.iter().all(|id| cluster.displayed_state("loki-0", id) == "ACTIVE"));
        names.iter().map(|via| cluster.log_times(via, "info Suspect").len()).sum::<usize>()
    };
    assert_eq!(suspicions(1_000), 0);
    assert!(suspicions(400_000) > 0);
}

#[test]
fn slow_link_delays_updates_without_losing_them() {
    let mut cluster = Cluster::new(2).settled();
    let delay = GoDuration::millis(900);
    cluster.apply(Command::Clog { from: "loki-0".into(), to: "loki-1".into(), delay }).run(secs(2));
    cluster.forget("loki-0", "loki-1").run(ms(850));
    assert_eq!(cluster.displayed_state("loki-1", "loki-1"), "ACTIVE");
    let elapsed = cluster.run_until(secs(3), "heard", |cluster| cluster.entry("loki-1", "loki-1").is_none());
    assert!(elapsed > ms(1), "{elapsed:?}");
}

/// Three Loki pods, of which one dies. Then a pod of another cluster starts at the dead pod's address.
fn with_reused_address(label: Option<&str>) -> Cluster {
    let ours = PodGroup { name: "loki".into(), count: 3, ..PodGroup::default() };
    let theirs = PodGroup {
        name: "mimir".into(),
        count: 2,
        foreign: true,
        started: Some(0),
        cluster_label: label.map(Into::into),
        join_members: Some(Vec::new()),
        ..PodGroup::default()
    };
    let mut cluster = Cluster::new(1).with(|options| options.groups = vec![ours, theirs]).settled();
    cluster.kill("loki-2");
    let address = Some("10.244.0.12".into());
    cluster.apply(Command::Start { pod: "mimir-0".into(), rename: None, address }).run(secs(60));
    cluster
}

#[test]
fn another_cluster_at_a_dead_pods_address_mixes_with_ours_when_neither_has_a_label() {
    let cluster = with_reused_address(None);
    // Gossip for the dead pod still goes to its address, and the new process there joins in.
    assert_eq!(cluster.displayed_state("mimir-0", "loki-0"), "ACTIVE");
    let warned = cluster.log_times("mimir-0", "warn Got ping for unexpected node 'loki-2-");
    assert!(!warned.is_empty());
}

#[test]
fn a_cluster_label_keeps_the_other_cluster_apart() {
    let cluster = with_reused_address(Some("mimir"));
    assert_eq!(cluster.displayed_state("mimir-0", "loki-0"), "absent");
    assert_eq!(cluster.displayed_state("loki-0", "mimir-0"), "absent");
    assert_eq!((cluster.ring_size("mimir-0"), cluster.member_count("mimir-0")), (1, 1));
    let discarded = cluster.log_times("mimir-0", "error discarding packet with unacceptable label \"\"");
    assert!(!discarded.is_empty());
}

#[test]
fn joining_a_cluster_with_another_label_ends_in_eof() {
    let mut cluster = Cluster::new(1).with(|options| {
        let ours = PodGroup { name: "loki".into(), count: 2, ..PodGroup::default() };
        let theirs = PodGroup {
            name: "mimir".into(),
            count: 1,
            cluster_label: Some("mimir".into()),
            join_members: Some(vec!["10.244.0.10:7946".into()]),
            start_at: GoDuration::secs(30),
            ..PodGroup::default()
        };
        options.groups = vec![ours, theirs];
    });
    cluster.run(secs(60));
    assert!(!cluster.log_times("mimir-0", "failed to join 10.244.0.10:7946: EOF").is_empty());
    assert!(
        !cluster.log_times("loki-0", "error discarding stream with unacceptable label \"mimir\"").is_empty()
    );
    assert_eq!(cluster.member_count("mimir-0"), 1);
}

#[test]
fn zone_aware_gossip_crosses_zones_only_between_bridges() {
    let run = |aware: bool| {
        let mut cluster = Cluster::new(9).with(|options| {
            options.groups[0].zones = ["a", "b", "c"].map(String::from).into();
            options.memberlist.zone_aware_routing = aware;
            options.journal_packets = true;
        });
        cluster.run(secs(60));
        assert!(cluster.pod_names().iter().all(|via| cluster.ring_size(via) == 9));
        let bridges: Vec<_> = cluster.sim.pods.iter().map(|pod| pod.is_bridge).collect();
        let zones: Vec<_> = cluster.sim.pods.iter().map(|pod| pod.zone_number).collect();
        let crossings = |pod: usize| {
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
        let non_bridge = (0..9).flat_map(|pod| {
            let bridges = &bridges;
            crossings(pod).into_iter().filter(move |to| !bridges[pod] || !bridges[*to])
        });
        (non_bridge.count(), (0..9).map(crossings).map(|to| to.len()).sum::<usize>())
    };
    let (non_bridge_count, crossing_count) = run(true);
    assert_eq!(non_bridge_count, 0);
    assert!(crossing_count > 0);
    assert!(run(false).0 > 0);
}

#[test]
fn no_node_gossips_to_nodes_that_left_or_are_long_dead() {
    let mut cluster = Cluster::new(5)
        .with(|options| {
            options.journal_packets = true;
            options.journal = usize::MAX;
        })
        .settled();
    // Packets to machines that refuse them aren't journalled, so make the machines go dark.
    let go_dark = |pod: &str| Command::Kill { pod: pod.into(), dark: true };
    cluster.terminate("loki-4").run(secs(5));
    let left_by = cluster.now();
    cluster.apply(go_dark("loki-4")).apply(go_dark("loki-3"));
    cluster.run(secs(115));
    let dead_by = cluster
        .pod_names()
        .iter()
        .filter(|via| cluster.is_up(via))
        .flat_map(|via| cluster.member_states(via, "loki-3-"))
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
        let to_dead = gossip_to(3);
        assert!(to_dead.iter().any(|(at, ())| *at > dead_by), "{via} lets the dead refute");
        assert!(to_dead.iter().all(|(at, ())| *at <= dead_by + secs(30)), "{via} gossips to the long dead");
    }
}

#[test]
fn commands_to_a_paused_process_wait_for_it() {
    let mut cluster = Cluster::new(3).settled();
    cluster.pause("loki-2").terminate("loki-2").run(secs(20));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    assert!(cluster.is_up("loki-2"));
    assert!(cluster.log_times("loki-2", "received SIGINT/SIGTERM").is_empty());
    cluster.resume("loki-2").run(secs(5));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "absent");
    assert!(!cluster.is_up("loki-2"));
}
