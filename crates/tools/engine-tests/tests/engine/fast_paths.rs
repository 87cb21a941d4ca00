//! Checks that the simulation's fast paths don't change its results.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::{
    GoDuration, JournalEntry, Options, PodGroup, Scenario, Simulation, StoreKind, Target,
};

/// Runs a scenario, and returns its journal, each process's final KV state, and the fingerprint.
fn run_and_dump(scenario: &Scenario, disable_fast_path: bool) -> (Vec<JournalEntry>, Vec<String>, u64) {
    let mut simulation = scenario.start().unwrap();
    simulation.world.updates.looks_at_all = disable_fast_path;
    simulation.run_until(Instant::START + scenario.until.0);
    let kv_states = simulation.pods.iter().filter_map(|pod| pod.process.as_deref()).map(|process| {
        let rings: Vec<_> = process.kv.store.iter().map(|(_, value)| (value.version, value.desc())).collect();
        let queued: Vec<_> = process.kv.queued_messages().collect();
        format!("{:?} {rings:?} {queued:?}", process.kv.counters)
    });
    let kv_states: Vec<_> = kv_states.into_iter().collect();
    (simulation.world.journal.entries().cloned().collect(), kv_states, simulation.fingerprint())
}

#[test]
fn skipping_known_messages_gives_the_same_result_as_processing_all() {
    let scenarios = (0..)
        .map(swarm::generate_scenario)
        .filter(|scenario| scenario.options.store == StoreKind::Memberlist);
    for mut scenario in scenarios.take(25) {
        scenario.options.journal = 1_000_000;
        scenario.options.journal_packets = true;
        let [fast, slow] = [false, true].map(|disable_fast_path| run_and_dump(&scenario, disable_fast_path));
        let first_difference = fast.0.iter().zip(&slow.0).find(|(fast, slow)| fast != slow);
        assert_eq!(first_difference, None, "{}", scenario.name);
        assert_eq!((fast.1, fast.2), (slow.1, slow.2), "{}", scenario.name);
    }
}

/// The order of the messages in a packet only matters in a large cluster, where many versions of the ring are
/// in flight at once. The expected fingerprints were recorded with version 0.1.0.
#[test]
fn large_cluster_joins_keep_their_fingerprints() {
    for (count, fingerprint) in
        [(100, 0xeca4_681b_9545_d522), (200, 0x06cc_8b0c_8f31_c481), (400, 0xbc35_8c2d_cb68_cc85)]
    {
        let ingesters =
            PodGroup { name: "ingester".into(), count, target: Target::Ingester, ..PodGroup::default() };
        let mut options = Options { groups: vec![ingesters], ..Options::default() };
        options.lifecycler.rings.clear();
        options.deployment.readiness_period = GoDuration::ZERO;
        options.deployment.start_spread = GoDuration::secs(10);
        options.memberlist.join_members = (10..13).map(|host| format!("10.244.0.{host}:7946")).collect();
        let mut simulation = Simulation::new(options, 1).unwrap();
        simulation.run_until(Instant::START + Duration::from_secs(25));
        assert_eq!(simulation.fingerprint(), fingerprint, "{count} nodes");
    }
}
