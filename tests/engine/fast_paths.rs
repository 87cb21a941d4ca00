//! What nodes skip to be fast changes nothing.

use std::time::Duration;

use ringside::base::time::Instant;
use ringside::sim::experiment::swarm;
use ringside::sim::{Group, JournalEntry, Options, Scenario, Simulation, Span, StoreKind, Target};

/// The journal with every message, and what each process has at the end.
fn told(scenario: &Scenario, looks_at_all: bool) -> (Vec<JournalEntry>, Vec<String>, u64) {
    let mut simulation = Simulation::of(scenario).unwrap();
    simulation.world.updates.looks_at_all = looks_at_all;
    simulation.run_until(Instant::START + scenario.until.0);
    let known = simulation.pods.iter().filter_map(|pod| pod.process.as_deref()).map(|process| {
        let rings = Vec::from_iter(process.kv.store.keys().map(|(_, value)| (value.version, value.desc())));
        let queued = Vec::from_iter(process.kv.queued());
        format!("{:?} {rings:?} {queued:?}", process.kv.counters)
    });
    let known = Vec::from_iter(known);
    (simulation.world.journal.entries().cloned().collect(), known, simulation.fingerprint())
}

#[test]
fn a_node_that_skips_messages_it_knows_ends_up_where_one_does_that_looks_at_each() {
    let drawn = (0..).map(swarm::scenario).filter(|drawn| drawn.options.store == StoreKind::Memberlist);
    for mut scenario in drawn.take(25) {
        scenario.options.journal = 1_000_000;
        scenario.options.journal_packets = true;
        let [fast, careful] = [false, true].map(|looks_at_all| told(&scenario, looks_at_all));
        let differ = fast.0.iter().zip(&careful.0).find(|(fast, careful)| fast != careful);
        assert_eq!(differ, None, "{}", scenario.name);
        assert_eq!((fast.1, fast.2), (careful.1, careful.2), "{}", scenario.name);
    }
}

/// Only in a large cluster do many versions of a ring meet, and does the order of a packet's messages matter. The fingerprints are
/// those of version 0.1.0.
#[test]
fn large_clusters_join_as_they_always_did() {
    for (count, fingerprint) in
        [(100, 0xeca4_681b_9545_d522), (200, 0x06cc_8b0c_8f31_c481), (400, 0xbc35_8c2d_cb68_cc85)]
    {
        let ingesters =
            Group { name: "ingester".into(), count, target: Target::Ingester, ..Group::default() };
        let mut options = Options { groups: vec![ingesters], ..Options::default() };
        options.lifecycler.rings.clear();
        options.deployment.readiness_period = Span::ZERO;
        options.deployment.start_spread = Span::secs(10);
        options.memberlist.join_members = (10..13).map(|host| format!("10.244.0.{host}:7946")).collect();
        let mut simulation = Simulation::new(options, 1).unwrap();
        simulation.run_until(Instant::START + Duration::from_secs(25));
        assert_eq!(simulation.fingerprint(), fingerprint, "{count} nodes");
    }
}
