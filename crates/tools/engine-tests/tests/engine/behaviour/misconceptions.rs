//! Tests that disprove common assumptions about the ring.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::InstanceState::{Active, Joining, Pending};
use ringside_engine::sim::{GoDuration, JournalEvent, MessageKind};
use serde_json::Value;

use crate::cluster::{Cluster, for_each_seed, ms, secs};

#[test]
fn memberlist_state_and_ring_health_are_independent() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2").run_for(secs(45));
    assert_eq!(cluster.member_state("loki-0", "loki-2"), Some(MemberState::Dead));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    cluster.run_for(secs(30));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
    assert_eq!(cluster.entry("loki-0", "loki-2").unwrap().tokens.len(), 128, "it still owns its ranges");
    // Conversely, a live process can have a heartbeat that is too old.
    let mut cluster = Cluster::new(3)
        .with_options(|options| options.lifecycler.heartbeat_timeout = GoDuration::secs(20))
        .settled();
    cluster.step_clock("loki-2", -18_000).run_for(secs(8));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    cluster.step_clock("loki-2", -18_000).run_for(secs(15));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
    assert_eq!(cluster.member_state("loki-0", "loki-2"), Some(MemberState::Alive));
}

#[test]
fn tombstone_is_hidden_on_the_ring_page_but_shown_in_the_raw_kv_view() {
    let mut cluster = Cluster::new(3).settled();
    cluster.terminate("loki-2").run_for(secs(5));
    let ring: Value = serde_json::from_str(&cluster.http_get_from("loki-0", "/ring").body).unwrap();
    let ids: Vec<_> =
        ring["shards"].as_array().unwrap().iter().map(|shard| shard["id"].as_str().unwrap()).collect();
    assert_eq!(ids, ["loki-0", "loki-1"]);
    let raw = cluster.http_get_from("loki-0", "/memberlist?viewKey=collectors/ring&format=json").body;
    let raw: Value = serde_json::from_str(&raw).unwrap();
    assert_eq!(raw["ingesters"]["loki-2"]["state"], 4);
    assert_eq!(raw["ingesters"]["loki-2"].get("tokens").and_then(Value::as_array).map_or(0, Vec::len), 0);
}

#[test]
fn a_new_ingester_is_never_joining_unless_it_observes_its_tokens() {
    let states = |observe_secs: u64| {
        let mut cluster = Cluster::new(1)
            .with_options(|options| options.lifecycler.observe_period = GoDuration::secs(observe_secs));
        cluster.run_for(secs(20));
        cluster.ring_state_changes("loki-0", "loki-0").into_iter().map(|(_, state)| state).collect::<Vec<_>>()
    };
    assert_eq!(states(0), [Pending, Active]);
    assert_eq!(states(4), [Pending, Joining, Active]);
}

#[test]
fn every_heartbeat_carries_all_tokens() {
    let max_packet_bytes = |token_count: usize| {
        let mut cluster = Cluster::new(2).with_options(|options| {
            options.lifecycler.num_tokens = token_count;
            options.journal_packets = true;
        });
        cluster.run_for(secs(60));
        let sizes = cluster.events("loki-0", |event| match event {
            JournalEvent::Packet { kind: MessageKind::Gossip, bytes, messages: 1, .. } => Some(*bytes),
            _ => None,
        });
        assert!(!sizes.is_empty());
        sizes.into_iter().map(|(_, bytes)| bytes).max().unwrap()
    };
    assert!((700..850).contains(&max_packet_bytes(128)), "{}", max_packet_bytes(128));
    assert!(max_packet_bytes(8) < 250);
}

#[test]
fn refused_probe_takes_as_long_as_an_unanswered_one() {
    let time_to_suspect = |drops_packets: bool| {
        let times = for_each_seed(0..6, |seed| {
            let mut cluster = Cluster::new(3).with_seed(seed).settled();
            cluster.apply(ringside_engine::sim::Command::Kill { pod: "loki-2".into(), dark: drops_packets });
            cluster.run_until(secs(25), "suspect", |cluster| {
                cluster.member_state("loki-0", "loki-2") == Some(MemberState::Suspect)
            })
        });
        *times.iter().min().unwrap()
    };
    assert!(time_to_suspect(false) >= ms(4900), "a probe is over after its five seconds, not before");
    assert!(time_to_suspect(true) >= ms(4900));
}

#[test]
fn gossip_tick_reaches_at_most_three_nodes_and_sometimes_fewer() {
    let mut cluster = Cluster::new(4).with_options(|options| {
        options.journal_packets = true;
        options.network.latency_min = GoDuration::millis(1);
    });
    cluster.run_for(secs(600));
    let gossip_packets = cluster.events("loki-0", |event| match event {
        JournalEvent::Packet { to, kind: MessageKind::Gossip, .. } => Some(*to),
        _ => None,
    });
    let mut ticks_by_fanout = [0; 5];
    for tick_packets in gossip_packets.chunk_by(|(a, _), (b, _)| a == b) {
        ticks_by_fanout[tick_packets.len()] += 1;
    }
    assert!(
        ticks_by_fanout[3] > ticks_by_fanout[2] && ticks_by_fanout[2] > 0 && ticks_by_fanout[4] == 0,
        "{ticks_by_fanout:?}"
    );
}

#[test]
fn two_unhealthy_of_twelve_ingesters_fail_queries_at_replication_factor_3() {
    let mut cluster = Cluster::new(12).settled();
    cluster.kill("loki-10").run_for(secs(70));
    assert_eq!(cluster.query("loki-0"), None);
    cluster.kill("loki-11").run_for(secs(70));
    assert_eq!(cluster.query("loki-0").unwrap(), "too many unhealthy instances in the ring");
}

#[test]
fn a_members_name_is_not_the_instances_id_and_changes_with_every_start() {
    let mut cluster = Cluster::new(2).settled();
    let member_name = |cluster: &Cluster| {
        let swim = cluster.process("loki-1").swim.as_ref().unwrap();
        cluster.sim.world.names[swim.name().0 as usize].to_string()
    };
    let first_name = member_name(&cluster);
    assert_eq!(first_name.strip_prefix("loki-1-").unwrap().len(), 8);
    cluster.kill("loki-1").start("loki-1").run_for(secs(5));
    assert_ne!(member_name(&cluster), first_name);
    assert_eq!(cluster.displayed_state("loki-0", "loki-1"), "ACTIVE");
}

#[test]
fn ingester_that_starts_isolated_registers_anew_and_overwrites_its_old_entry() {
    let mut cluster = Cluster::new(3).settled();
    let old_entry = cluster.entry("loki-0", "loki-2").unwrap();
    // Wait, because the other members keep gossiping to a dead member's address for up to half a minute.
    cluster.kill("loki-2").run_for(secs(120));
    cluster.apply(ringside_engine::sim::Command::Dns { down: true }).start("loki-2").run_for(secs(90));
    assert_eq!(cluster.ring_size("loki-2"), 1);
    cluster.apply(ringside_engine::sim::Command::Dns { down: false }).run_for(secs(120));
    let new_entry = cluster.entry("loki-0", "loki-2").unwrap();
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
    assert_ne!(new_entry.tokens, old_entry.tokens);
    assert!(new_entry.registered_timestamp > old_entry.registered_timestamp);
}

#[test]
fn restart_after_a_crash_keeps_the_entry_and_only_writes_at_the_next_heartbeat() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2").run_for(secs(70));
    let old_entry = cluster.entry("loki-0", "loki-2").unwrap();
    cluster.start("loki-2").run_for(secs(4));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
    cluster.run_for(secs(3));
    let new_entry = cluster.entry("loki-0", "loki-2").unwrap();
    assert_eq!(
        (cluster.displayed_state("loki-0", "loki-2"), &new_entry.tokens),
        ("ACTIVE", &old_entry.tokens)
    );
    assert_eq!(new_entry.registered_timestamp, old_entry.registered_timestamp);
}

#[test]
fn a_renamed_pod_leaves_its_old_entry_behind() {
    let mut cluster = Cluster::new(3).settled();
    cluster.kill("loki-2").apply(ringside_engine::sim::Command::Start {
        pod: "loki-2".into(),
        rename: Some("loki-x".into()),
        address: None,
    });
    cluster.run_for(secs(70));
    assert_eq!(cluster.ring_size("loki-0"), 4);
    assert_eq!(
        (cluster.displayed_state("loki-0", "loki-2"), cluster.displayed_state("loki-0", "loki-x")),
        ("UNHEALTHY", "ACTIVE")
    );
}

#[test]
fn only_rings_with_a_basic_lifecycler_forget_dead_instances_automatically() {
    let mut cluster = Cluster::new(3)
        .with_options(|options| {
            options.lifecycler.rings = ["distributor", "scheduler"].map(String::from).into();
        })
        .settled();
    let entry_count = |cluster: &Cluster, ring| {
        let desc = cluster.process("loki-0").ring_desc(ring).unwrap();
        desc.ingesters
            .values()
            .filter(|entry| entry.state != ringside_engine::dskit::ring::InstanceState::Left)
            .count()
    };
    use ringside_engine::dskit::lifecycle::RingKind::{Distributor, Ingester, Scheduler};
    cluster.kill("loki-2").run_for(secs(110));
    assert_eq!([Ingester, Distributor, Scheduler].map(|ring| entry_count(&cluster, ring)), [3, 3, 3]);
    cluster.run_for(secs(25));
    assert_eq!([Ingester, Distributor, Scheduler].map(|ring| entry_count(&cluster, ring)), [3, 2, 3]);
    cluster.run_for(secs(500));
    assert_eq!([Ingester, Distributor, Scheduler].map(|ring| entry_count(&cluster, ring)), [3, 2, 2]);
}

#[test]
fn ring_pages_may_differ_for_as_long_as_the_network_is_cut() {
    let mut cluster = Cluster::new(3).settled();
    cluster.partition(&[&["loki-0", "loki-1"], &["loki-2"]]).forget("loki-0", "loki-1").run_for(ms(900));
    assert_eq!(
        (cluster.displayed_state("loki-0", "loki-1"), cluster.displayed_state("loki-2", "loki-1")),
        ("absent", "ACTIVE")
    );
    cluster.run_for(secs(70));
    assert_eq!(
        (cluster.displayed_state("loki-0", "loki-1"), cluster.displayed_state("loki-2", "loki-1")),
        ("ACTIVE", "UNHEALTHY")
    );
}

#[test]
fn first_periodic_push_pull_comes_after_30_to_60_seconds() {
    let delays = for_each_seed(0..10, |seed| {
        let mut cluster =
            Cluster::new(2).with_seed(seed).with_options(|options| options.journal_packets = true);
        cluster.run_for(secs(70));
        let started_at = cluster
            .events("loki-0", |event| matches!(event, JournalEvent::Started { .. }).then_some(()))[0]
            .0;
        let exchanges = cluster.events("loki-0", |event| match event {
            JournalEvent::PushPull { join: false, answer: false, .. } => Some(()),
            _ => None,
        });
        exchanges[0].0 - started_at
    });
    assert!(delays.iter().all(|delay| (secs(30)..=secs(61)).contains(delay)), "{delays:?}");
    assert!(delays.iter().max().unwrap().abs_diff(*delays.iter().min().unwrap()) > secs(5), "{delays:?}");
}

#[test]
fn with_a_shared_tokens_file_the_smaller_id_wins_all_tokens() {
    let mut cluster = Cluster::new(3).with_options(|options| options.lifecycler.persist_tokens = true);
    let tokens: ringside_engine::dskit::ring::Tokens = (1..=128).map(|token| token * 1000).collect();
    for pod in [1, 2] {
        cluster.sim.pods[pod]
            .tokens
            .insert(ringside_engine::dskit::lifecycle::RingKind::Ingester, tokens.clone());
    }
    cluster.run_for(secs(60));
    for via in ["loki-0", "loki-1", "loki-2"] {
        assert_eq!(cluster.entry(via, "loki-1").unwrap().tokens, tokens, "{via}");
        assert_eq!(cluster.entry(via, "loki-2").unwrap().tokens.len(), 0, "{via}");
        assert_eq!(cluster.displayed_state(via, "loki-2"), "ACTIVE");
    }
    assert_eq!(cluster.pod("loki-2").tokens[&ringside_engine::dskit::lifecycle::RingKind::Ingester], tokens);
}
