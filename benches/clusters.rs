//! Converged clusters for the benchmarks: ingesters with 128 tokens, heartbeats every five seconds, and the
//! default gossip settings.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{GoDuration, Options, PodGroup, Simulation, Target};

/// Options for `node_count` ingesters that all join through the first three.
pub(crate) fn cluster_options(node_count: usize) -> Options {
    let ingesters = PodGroup {
        name: "ingester".into(),
        count: node_count,
        target: Target::Ingester,
        ..PodGroup::default()
    };
    let mut options = Options { groups: vec![ingesters], ..Options::default() };
    options.lifecycler.rings.clear();
    options.deployment.readiness_period = GoDuration::ZERO;
    options.deployment.start_spread = GoDuration::secs(10);
    options.memberlist.join_members = (10..13).map(|host| format!("10.244.0.{host}:7946")).collect();
    options
}

/// A cluster that has been simulated until all members know each other.
pub(crate) fn warmed_up(node_count: usize) -> Simulation {
    let Ok(mut simulation) = Simulation::new(cluster_options(node_count), 1) else {
        panic!("{node_count} nodes are no cluster")
    };
    simulation.run_until(Instant::START + Duration::from_secs(100));
    simulation
}

/// A cluster that starts in a converged state, without simulating its join.
pub(crate) fn settled(node_count: usize) -> Simulation {
    let Ok(simulation) = Simulation::new(Options { settled: true, ..cluster_options(node_count) }, 1) else {
        panic!("{node_count} nodes are no cluster")
    };
    simulation
}
