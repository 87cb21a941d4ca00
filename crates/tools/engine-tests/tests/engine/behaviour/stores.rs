//! Tests how a simulated cluster behaves with each key-value store: Consul, etcd, in-memory and memberlist.

use std::collections::BTreeSet;

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::{Command, GoDuration, StoreKind};

use crate::cluster::{Cluster, ms, secs};

fn cluster_with_store(store: StoreKind, count: usize) -> Cluster {
    Cluster::new(count).with_options(|options| options.store = store)
}

fn set_store_down(cluster: &mut Cluster, down: bool) -> &mut Cluster {
    cluster.apply(Command::Store { down })
}

#[test]
fn a_ring_in_consul_or_etcd_is_shared_without_gossip() {
    for store in [StoreKind::Consul, StoreKind::Etcd] {
        let mut cluster = cluster_with_store(store, 5).settled();
        for via in cluster.pod_names() {
            assert_eq!(cluster.ring_size(&via), 5, "{store:?} {via}");
            assert_eq!(cluster.displayed_state(&via, "loki-3"), "ACTIVE");
            assert_eq!(cluster.member_count(&via), 0, "nobody gossips");
        }
        let distinct_tokens: BTreeSet<u32> = cluster
            .pod_names()
            .iter()
            .flat_map(|id| cluster.entry("loki-0", id).unwrap().tokens.to_vec())
            .collect();
        assert_eq!(distinct_tokens.len(), 5 * 128, "whoever reads before he writes takes nobody's token");
        let body = cluster.http_get_from("loki-0", "/memberlist").body;
        assert_eq!(body.trim_end(), "This instance doesn't use memberlist.");
        cluster.terminate("loki-4").run_for(secs(5));
        assert_eq!(cluster.displayed_state("loki-0", "loki-4"), "absent");
        assert_eq!(cluster.raw_entry("loki-0", "loki-4"), None, "there are no tombstones in a central store");
    }
}

#[test]
fn all_processes_join_despite_a_simultaneous_start() {
    for store in [StoreKind::Consul, StoreKind::Etcd] {
        let mut cluster = cluster_with_store(store, 8).with_options(|options| {
            options.deployment.start_spread = GoDuration::ZERO;
            options.central.latency_max = GoDuration::millis(5);
        });
        cluster.run_for(secs(30));
        assert_eq!(cluster.ring_size("loki-0"), 8);
        let names = cluster.pod_names();
        for via in &names {
            assert_eq!(cluster.displayed_state("loki-0", via), "ACTIVE", "{store:?} {via}");
        }
    }
}

#[test]
fn heartbeats_fail_during_a_store_outage_and_recover_after_it() {
    for (store, error) in [
        (StoreKind::Consul, "err=failed to CAS collectors/ring"),
        (StoreKind::Etcd, "err=context deadline exceeded"),
    ] {
        let mut cluster = cluster_with_store(store, 3).settled();
        let tokens = cluster.entry("loki-0", "loki-1").unwrap().tokens;
        set_store_down(&mut cluster, true).run_for(secs(50));
        assert_eq!(
            cluster.displayed_state("loki-0", "loki-1"),
            "ACTIVE",
            "the last answer stays good for a minute"
        );
        cluster.run_for(secs(20));
        for id in ["loki-0", "loki-1", "loki-2"] {
            assert_eq!(cluster.displayed_state("loki-0", id), "UNHEALTHY", "{store:?} {id}");
            let failure_lines = cluster.logged_lines(id, "error failed to write to the KV store, sleeping");
            assert!(
                !failure_lines.is_empty() && failure_lines.iter().all(|(_, line)| line.ends_with(error)),
                "{failure_lines:?}"
            );
            assert!(cluster.is_up(id));
        }
        let (failure, _) = cluster.push("loki-0", "{app=\"a\"}");
        assert!(failure.unwrap().starts_with("at least 2 live replicas required, could only find 0"));
        set_store_down(&mut cluster, false).run_for(secs(15));
        for id in ["loki-0", "loki-1", "loki-2"] {
            assert_eq!(cluster.displayed_state("loki-0", id), "ACTIVE", "{store:?} {id}");
        }
        assert_eq!(cluster.entry("loki-2", "loki-1").unwrap().tokens, tokens);
        assert_eq!(cluster.push("loki-0", "{app=\"a\"}").0, None);
    }
}

#[test]
fn a_pod_that_starts_while_the_store_is_down_gives_up_and_joins_after_a_restart() {
    let mut cluster = cluster_with_store(StoreKind::Consul, 3)
        .with_options(|options| {
            options.groups[0].started = Some(2);
            options.deployment.restart_backoff = GoDuration::secs(10);
        })
        .settled();
    set_store_down(&mut cluster, true).start("loki-2").run_for(secs(30));
    let text = "failed to join the ring ingester: failed to CAS collectors/ring";
    assert!(!cluster.log_times("loki-2", text).is_empty());
    assert_eq!(cluster.ring_size("loki-0"), 2);
    set_store_down(&mut cluster, false).run_for(secs(90));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "ACTIVE");
}

#[test]
fn in_memory_rings_are_private_and_lost_on_restart() {
    let mut cluster = cluster_with_store(StoreKind::Inmemory, 2)
        .with_options(|options| options.replication_factor = 1)
        .settled();
    for via in ["loki-0", "loki-1"] {
        assert_eq!(cluster.ring_size(via), 1);
        assert_eq!(cluster.displayed_state(via, via), "ACTIVE");
    }
    assert_eq!(cluster.push("loki-0", "{app=\"a\"}").1, ["loki-0"]);
    let tokens = cluster.entry("loki-0", "loki-0").unwrap().tokens;
    cluster.kill("loki-0").start("loki-0").run_for(secs(5));
    assert_ne!(cluster.entry("loki-0", "loki-0").unwrap().tokens, tokens);
}

#[test]
fn a_dead_instance_stays_in_a_central_store_until_it_is_forgotten() {
    let mut cluster = cluster_with_store(StoreKind::Etcd, 3).settled();
    cluster.kill("loki-2").run_for(secs(600));
    assert_eq!(cluster.displayed_state("loki-0", "loki-2"), "UNHEALTHY");
    cluster.forget("loki-0", "loki-2").run_for(secs(1));
    assert_eq!(cluster.displayed_state("loki-1", "loki-2"), "absent");
}

#[test]
fn cas_never_conflicts_with_memberlist() {
    let cluster =
        Cluster::new(8).with_options(|options| options.deployment.start_spread = GoDuration::ZERO).settled();
    for via in cluster.pod_names() {
        let counters = &cluster.process(&via).kv.counters;
        assert_eq!(counters.cas_failures, 0);
        // Only the change from PENDING to ACTIVE within the same second has to be retried.
        assert!(counters.cas_attempts - counters.cas_successes <= 1, "{via}: {counters:?}");
    }
}

#[test]
fn all_rings_share_one_store() {
    let cluster = Cluster::new(3)
        .with_options(|options| {
            options.lifecycler.rings =
                ["distributor", "compactor", "scheduler", "ruler"].map(String::from).into();
        })
        .settled();
    let process = cluster.process("loki-1");
    for (ring, token_count) in [
        (RingKind::Distributor, 1),
        (RingKind::Compactor, 1),
        (RingKind::Scheduler, 1),
        (RingKind::Ruler, 128),
    ] {
        let desc = process.ring_desc(ring).unwrap();
        assert_eq!(desc.ingesters.len(), 3, "{ring:?}");
        assert!(desc.ingesters.values().all(|entry| entry.tokens.len() == token_count), "{ring:?}");
    }
    let compactor_leader_count =
        cluster.pod_names().iter().filter(|name| cluster.process(name).compacts).count();
    assert_eq!(compactor_leader_count, 1);
}

#[test]
fn a_watcher_of_a_central_store_sees_a_change_after_its_delay() {
    let mut cluster = cluster_with_store(StoreKind::Consul, 3)
        .with_options(|options| options.central.watch_delay = GoDuration::millis(400))
        .settled();
    cluster.kill("loki-2").forget("loki-0", "loki-2").run_for(ms(200));
    assert_eq!(cluster.displayed_state("loki-1", "loki-2"), "ACTIVE");
    cluster.run_for(ms(400));
    assert_eq!(cluster.displayed_state("loki-1", "loki-2"), "absent");
}
