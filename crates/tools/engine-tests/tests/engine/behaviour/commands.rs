//! Tests the simulation's commands: pod selectors, validation errors, live changes of settings, and faults on
//! single messages and links.

use std::collections::BTreeSet;

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::{
    Command, CommandError, GoDuration, JournalEvent, MessageKind, Scenario, Timeline, WorkloadChange,
};

use crate::cluster::{Cluster, ms, secs};

fn zoned_cluster(count: usize) -> Cluster {
    let zones = ["zone-a", "zone-b", "zone-c"].map(String::from);
    Cluster::new(count).with_options(|options| options.groups[0].zones = zones.into()).settled()
}

fn running_pods(cluster: &Cluster) -> Vec<String> {
    let running = cluster.sim.pods.iter().filter(|pod| pod.is_up() && !pod.paused);
    running.map(|pod| pod.name.to_string()).collect()
}

#[test]
fn commands_can_target_a_whole_zone_or_group() {
    let mut cluster = zoned_cluster(6);
    cluster.kill("zone:zone-b");
    assert_eq!(running_pods(&cluster), ["loki-0", "loki-2", "loki-3", "loki-5"]);
    cluster.pause("zone:zone-a");
    assert_eq!(running_pods(&cluster), ["loki-2", "loki-5"]);
    cluster.resume("group:loki").start("zone:zone-b").run_for(secs(30));
    assert_eq!(running_pods(&cluster).len(), 6);
    cluster.terminate("group:loki").run_for(secs(30));
    assert_eq!(running_pods(&cluster), [""; 0]);
}

#[test]
fn invalid_command_lists_the_valid_choices() {
    let cluster = zoned_cluster(6);
    let error_for = |command: Command| cluster.sim.clone().apply(command).unwrap_err().to_string();
    let kill = |pod: &str| Command::Kill { pod: pod.into(), dark: false };
    assert_eq!(
        error_for(kill("zone:zone-x")),
        "there is no zone \"zone-x\"; zones are zone-a, zone-b, zone-c"
    );
    assert_eq!(error_for(kill("group:x")), "there is no group \"x\"; groups are loki");
    assert!(error_for(kill("loki-6")).starts_with("there is no pod \"loki-6\"; pods are loki-0, "));
    let rename_group = Command::Start { pod: "group:loki".into(), rename: Some("x".into()), address: None };
    assert_eq!(error_for(rename_group), "rename: x is not allowed; expected with the name of one pod");
    let address_in_use =
        Command::Start { pod: "loki-1".into(), rename: None, address: Some("10.244.0.10".into()) };
    assert_eq!(error_for(address_in_use), "address \"10.244.0.10\" is not a free IPv4 address");
    assert_eq!(
        error_for(Command::Drop { message: u64::MAX }),
        format!("message {} is not in flight", u64::MAX)
    );
    let inverted_latencies = Command::Network {
        latency_min: Some(GoDuration::millis(5)),
        latency_max: Some(GoDuration::millis(1)),
        latency_between_zones: None,
        duplication: None,
    };
    assert_eq!(
        error_for(inverted_latencies),
        "options.network.latency_max: 1ms is not allowed; expected at least the minimum, 5ms"
    );
    let zero_streams = Command::Workload(WorkloadChange { streams: Some(0), ..WorkloadChange::default() });
    assert_eq!(error_for(zero_streams), "options.workload.streams: 0 is not allowed; expected 1 to 1000000");
}

#[test]
fn command_that_comes_too_late_is_logged_as_having_no_effect() {
    let scenario = r#"{"name": "t", "until": "1m", "steps": [
        {"at": "20s", "do": {"drop": {"message": 0}}}, {"at": "21s", "do": {"kill": {"pod": "loki-1"}}},
        {"at": "22s", "do": {"ready": {"pod": "loki-1"}}}]}"#;
    let mut simulation = Scenario::parse(scenario).unwrap().start().unwrap();
    simulation.run_until(Instant::START + secs(30));
    let texts: Vec<_> = simulation
        .world
        .journal
        .entries()
        .filter_map(|entry| match &entry.what {
            JournalEvent::Fault { text, .. } => Some(text.as_str()),
            _ => None,
        })
        .collect();
    assert_eq!(
        texts,
        [
            "message 0 gets lost",
            "the last command had no effect: message 0 is not in flight",
            "kill -9 loki-1",
            "GET /ready of loki-1",
            "the last command had no effect: loki-1 is down",
        ]
    );
}

fn set_push_rate(pushes_per_second: u32) -> Command {
    Command::Workload(WorkloadChange {
        pushes_per_second: Some(pushes_per_second),
        ..WorkloadChange::default()
    })
}

#[test]
fn workload_can_start_change_and_stop_and_never_runs_twice() {
    let mut cluster = Cluster::new(3).settled();
    let count_pushes = |cluster: &mut Cluster, duration| {
        let before = cluster.request_totals();
        cluster.run_for(duration);
        let after = cluster.request_totals();
        after.pushes_ok + after.pushes_failed - before.pushes_ok - before.pushes_failed
    };
    assert_eq!(count_pushes(&mut cluster, secs(10)), 0);
    cluster.apply(set_push_rate(5));
    assert!((49..=51).contains(&count_pushes(&mut cluster, secs(10))));
    // Turn the workload off and on again before the next push is due.
    cluster.apply(set_push_rate(0)).run_for(ms(10)).apply(set_push_rate(5));
    assert!((49..=51).contains(&count_pushes(&mut cluster, secs(10))));
    cluster.apply(set_push_rate(20));
    assert!((195..=201).contains(&count_pushes(&mut cluster, secs(10))));
    cluster.apply(set_push_rate(0)).run_for(secs(5));
    assert_eq!(count_pushes(&mut cluster, secs(10)), 0);
}

#[test]
fn live_setting_changes_replay_identically_from_an_export() {
    let mut live = Timeline::new(Scenario::parse(r#"{"name": "t", "until": "2m"}"#).unwrap()).unwrap();
    let at = |seconds| Instant::START + secs(seconds);
    live.seek(at(20));
    live.apply(set_push_rate(5)).unwrap();
    live.seek(at(30));
    let raise_latency = Command::Network {
        latency_min: Some(GoDuration::millis(40)),
        latency_max: None,
        latency_between_zones: None,
        duplication: Some(10_000),
    };
    live.apply(raise_latency).unwrap();
    live.seek(at(50));
    let network = &live.simulation().world.options.network;
    assert_eq!((network.latency_min, network.latency_max), (GoDuration::millis(40), GoDuration::millis(40)));
    let fingerprint = live.simulation().fingerprint();
    let mut replayed = Timeline::new(live.scenario().clone()).unwrap();
    replayed.seek(at(50));
    assert_eq!(replayed.simulation().fingerprint(), fingerprint);
    live.seek(at(10));
    assert_eq!(live.simulation().world.options.workload.pushes_per_second, 0);
    live.seek(at(50));
    assert_eq!(live.simulation().fingerprint(), fingerprint);
}

#[test]
fn every_message_is_counted_and_watched_ones_record_their_arrival() {
    let mut cluster = Cluster::new(3);
    cluster.run_for(secs(60));
    assert!(
        cluster
            .events("loki-0", |event| matches!(event, JournalEvent::Packet { .. }).then_some(()))
            .is_empty()
    );
    let before = cluster.sim.world.traffic;
    assert!(
        before.totals_for(MessageKind::Ping).messages > 0
            && before.totals_for(MessageKind::PushPull).bytes > 0
    );
    cluster.sim.world.watch_packets = true;
    cluster.kill("loki-2").run_for(secs(60));
    let after = cluster.sim.world.traffic;
    let mut seen_ids = BTreeSet::new();
    let (mut total_bytes, mut refused_count, mut reply_count) = (0, 0, 0);
    for entry in cluster.sim.world.journal.entries() {
        let (id, to, arrives, size) = match &entry.what {
            JournalEvent::Packet { id, to, arrives, bytes, .. } => (*id, *to, *arrives, *bytes),
            JournalEvent::PushPull { id, to, arrives, bytes, answer, .. } => {
                reply_count += u32::from(*answer);
                (*id, *to, *arrives, *bytes)
            }
            _ => continue,
        };
        assert!(seen_ids.insert(id), "{id} twice");
        assert_eq!(arrives.is_none(), to == 2, "the process of loki-2 is gone, its machine refuses");
        assert!(arrives.is_none_or(|at| at > entry.at));
        refused_count += u32::from(arrives.is_none());
        total_bytes += u64::from(size);
    }
    assert!(seen_ids.into_iter().eq(before.message_count()..after.message_count()));
    assert_eq!(total_bytes, after.total().bytes - before.total().bytes);
    assert!(refused_count > 10 && reply_count > 1, "{refused_count} {reply_count}");
}

#[test]
fn watching_packets_changes_nothing() {
    let fingerprint = |watches_packets: bool| {
        let mut cluster = Cluster::new(5);
        cluster.sim.world.watch_packets = watches_packets;
        cluster.run_for(secs(60));
        cluster.sim.fingerprint()
    };
    assert_eq!(fingerprint(true), fingerprint(false));
}

#[test]
fn push_pull_that_loses_its_request_or_its_reply_times_out() {
    for drops_reply in [false, true] {
        let mut cluster = Cluster::new(2)
            .with_options(|options| {
                options.journal_packets = true;
                options.network.latency_min = GoDuration::millis(50);
                options.network.latency_max = GoDuration::millis(50);
            })
            .settled();
        let journal_offset = cluster.sim.world.journal.total_written();
        let message_id = loop {
            cluster.sim.step();
            let found = cluster.sim.world.journal.since(journal_offset).find_map(|entry| match &entry.what {
                JournalEvent::PushPull { id, answer, .. } if *answer == drops_reply => Some(*id),
                _ => None,
            });
            if let Some(id) = found {
                break id;
            }
        };
        cluster.apply(Command::Drop { message: message_id }).run_for(secs(3));
        let failure_lines =
            ["loki-0", "loki-1"].map(|via| cluster.logged_lines(via, "Push/Pull with loki-")).concat();
        assert_eq!(failure_lines.len(), 1, "{failure_lines:?}");
        assert!(
            failure_lines[0].1.contains("failed: read tcp") && failure_lines[0].1.contains("i/o timeout"),
            "{failure_lines:?}"
        );
    }
}

#[test]
fn blocked_port_cut_and_lossy_link_can_be_undone_one_by_one() {
    let mut cluster = Cluster::new(3).settled();
    let block = |blocked| Command::BlockPort { pod: "loki-2".into(), blocked };
    let (from, to) = (String::from("loki-0"), String::from("loki-1"));
    let loss = Command::LinkLoss { from: from.clone(), to: to.clone(), millionths: 400_000 };
    cluster.apply(block(true)).apply(Command::Cut { from: from.clone(), to: to.clone() }).apply(loss);
    let network = &cluster.sim.world.network;
    assert!(
        network.hosts_with_blocked_port().eq([2])
            && network.cuts().eq([(0, 1)])
            && network.link_losses().count() == 1
    );
    cluster.apply(block(false)).apply(Command::Mend { from, to });
    assert!(cluster.sim.world.network.is_healthy());
}

#[test]
fn lossy_link_causes_suspicion_and_refutation() {
    let mut cluster = Cluster::new(5).settled();
    let loss = Command::LinkLoss { from: "loki-0".into(), to: "group:loki".into(), millionths: 600_000 };
    cluster.apply(loss).run_for(secs(180));
    let states =
        cluster.pod_names().into_iter().flat_map(|via| cluster.member_state_changes(&via, "loki-0-"));
    let states: Vec<_> = states.map(|(_, state)| state).collect();
    assert!(states.contains(&MemberState::Suspect), "{states:?}");
    assert!(!cluster.log_times("loki-0", "Refuting a suspect message").is_empty());
}

#[test]
fn memberlist_name_maps_to_its_pod_and_process() {
    let mut cluster = Cluster::new(3).settled();
    let old_name = cluster.process("loki-2").swim.as_ref().unwrap().name();
    assert_eq!(cluster.sim.world.owner_of_node_name(old_name), Some((2, 1)));
    cluster.kill("loki-2").start("loki-2").run_for(secs(5));
    let new_name = cluster.process("loki-2").swim.as_ref().unwrap().name();
    assert_eq!(cluster.sim.world.owner_of_node_name(new_name), Some((2, 2)));
    assert_eq!(
        cluster.sim.world.owner_of_node_name(old_name),
        Some((2, 1)),
        "an old one is of the old process"
    );
}

#[test]
fn delayed_message_stays_in_flight_until_it_arrives() {
    let mut cluster =
        Cluster::new(2).with_options(|options| options.network.latency_min = GoDuration::millis(1)).settled();
    let message_id = loop {
        cluster.sim.step();
        let latest_id = cluster.sim.world.traffic.message_count() - 1;
        if cluster.sim.check_now(&Command::Drop { message: latest_id }).is_ok() {
            break latest_id;
        }
    };
    cluster.apply(Command::Delay { message: message_id, by: GoDuration::secs(30) }).run_for(secs(29));
    cluster.sim.check_now(&Command::Drop { message: message_id }).unwrap();
    cluster.run_for(secs(2));
    assert_eq!(
        cluster.sim.check_now(&Command::Drop { message: message_id }),
        Err(CommandError::NoSuchMessage { message: message_id })
    );
}
