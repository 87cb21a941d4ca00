//! Converged clusters for the benchmarks: ingesters with 128 tokens, heartbeats every five seconds, gossip as
//! configured.

use std::time::Duration;

use ringside::base::time::Instant;
use ringside::sim::{GoDuration, Options, PodGroup, Simulation, Target};

/// Options for `nodes` ingesters that all join through the first three.
pub(crate) fn options(nodes: usize) -> Options {
    let ingesters =
        PodGroup { name: "ingester".into(), count: nodes, target: Target::Ingester, ..PodGroup::default() };
    let mut options = Options { groups: vec![ingesters], ..Options::default() };
    options.lifecycler.rings.clear();
    options.deployment.readiness_period = GoDuration::ZERO;
    options.deployment.start_spread = GoDuration::secs(10);
    options.memberlist.join_members = (10..13).map(|host| format!("10.244.0.{host}:7946")).collect();
    options
}

/// A cluster that has been simulated until all members know each other.
pub(crate) fn warmed_up(nodes: usize) -> Simulation {
    let Ok(mut simulation) = Simulation::new(options(nodes), 1) else {
        panic!("{nodes} nodes are no cluster")
    };
    simulation.run_until(Instant::START + Duration::from_secs(100));
    simulation
}

/// A cluster that starts in a converged state, without simulating its join.
pub(crate) fn settled(nodes: usize) -> Simulation {
    let Ok(simulation) = Simulation::new(Options { settled: true, ..options(nodes) }, 1) else {
        panic!("{nodes} nodes are no cluster")
    };
    simulation
}
