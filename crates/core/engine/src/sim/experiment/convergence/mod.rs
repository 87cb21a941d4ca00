//! Measures how fast a message spreads through a cluster, and how fast a dead node is detected.
//!
//! The setup matches the reference measurements, which ran the real memberlist library under a virtual clock:
//! nodes start one after another, up to 5 s apart, and each joins through the first. Packets take no time and
//! are never lost.
//!
//! - A message is queued on a random node at a random time. Every node rebroadcasts it through its own
//!   queue when it first sees it, and full state exchanges carry all messages.
//! - A node is killed at a random time. Packets to it are lost silently, and streams fail at once.
//!
//! A trial depends only on its seed and number, so trials can run on any number of threads.
//!
//! Each trial gets a new cluster, whereas the reference measurements appear to send many messages in one
//! cluster. The results therefore differ slightly: the offsets between the gossip timers of a cluster's nodes
//! shift that cluster's median by about 3 %.

mod cluster;
mod compare;
mod reference;
pub mod spread;

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use cluster::GossipCluster;
pub use compare::{KsComparison, Percentiles};
pub use reference::{ReferenceCase, ReferenceData, ReferenceError};

use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::Config;

/// The longest random delay between the starts of two nodes, and before each measurement.
const MAX_START_GAP: Duration = Duration::from_secs(5);

/// How long the cluster runs after the last node has joined, before anything is measured.
const SETTLE_TIME: Duration = Duration::from_secs(40);

/// A trial stops waiting for the message to spread after this time.
const MESSAGE_TIMEOUT: Duration = Duration::from_secs(120);

/// A trial stops waiting for the killed node to be declared dead after this time.
const KILL_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConvergenceMetric {
    /// From the queueing of a message until more than half of the nodes have it.
    MessageToHalf,
    /// From the queueing of a message until all nodes have it.
    MessageToAll,
    /// From killing a node until the first survivor suspects it.
    KillToFirstSuspect,
    /// From killing a node until the first survivor declares it dead.
    KillToFirstDead,
    /// From killing a node until all survivors that know it have declared it dead.
    KillToDeadEverywhere,
}

impl ConvergenceMetric {
    pub const ALL: [Self; 5] = [
        Self::MessageToHalf,
        Self::MessageToAll,
        Self::KillToFirstSuspect,
        Self::KillToFirstDead,
        Self::KillToDeadEverywhere,
    ];

    /// The metric's name, without a unit suffix.
    pub const fn name(self) -> &'static str {
        match self {
            Self::MessageToHalf => "message_to_half",
            Self::MessageToAll => "message_to_all",
            Self::KillToFirstSuspect => "kill_to_first_suspect",
            Self::KillToFirstDead => "kill_to_first_dead",
            Self::KillToDeadEverywhere => "kill_to_dead_everywhere",
        }
    }
}

/// The samples of every metric, in the order of [`ConvergenceMetric::ALL`]. Each metric's samples are in
/// trial order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Samples([Vec<Duration>; 5]);

impl Samples {
    pub fn get(&self, metric: ConvergenceMetric) -> &[Duration] {
        &self.0[metric as usize]
    }

    /// Appends the samples of later trials.
    pub fn append(&mut self, later: Self) {
        for (samples, later) in self.0.iter_mut().zip(later.0) {
            samples.extend(later);
        }
    }

    fn push(&mut self, metric: ConvergenceMetric, sample: Duration) {
        self.0[metric as usize].push(sample);
    }
}

/// Runs the trials numbered `trials`, each on a new cluster of `node_count` nodes (at least 2). A trial
/// spreads one message and then kills one node.
pub fn run(config: &Config, node_count: usize, seed: u64, trials: Range<u32>) -> Samples {
    run_trials(config, node_count, seed, trials, GossipCluster::by_joining)
}

/// Like [`run`], but each cluster starts out settled. With hundreds of nodes, joining one by one takes many
/// times the work of the trial itself.
pub fn run_settled(config: &Config, node_count: usize, seed: u64, trials: Range<u32>) -> Samples {
    run_trials(config, node_count, seed, trials, GossipCluster::warm_start)
}

fn run_trials(
    config: &Config,
    node_count: usize,
    seed: u64,
    trials: Range<u32>,
    build_cluster: fn(&Arc<Config>, usize, &mut Prng) -> GossipCluster,
) -> Samples {
    let mut samples = Samples::default();
    let config = Arc::new(config.clone());
    for trial in trials {
        let mut prng = Prng::stream(seed, "convergence", (node_count as u64) << 32 | u64::from(trial));
        let mut cluster = build_cluster(&config, node_count, &mut prng);
        measure_message_spread(&mut cluster, &mut prng, &mut samples);
        measure_failure_detection(&mut cluster, &mut prng, &mut samples);
    }
    samples
}

fn measure_message_spread(cluster: &mut GossipCluster, prng: &mut Prng, samples: &mut Samples) {
    cluster.run_for(prng.between(Duration::ZERO, MAX_START_GAP));
    let queued_at = cluster.now();
    cluster.queue_message(prng.index(cluster.node_count()));
    cluster
        .run_until(queued_at + MESSAGE_TIMEOUT, |cluster| cluster.deliveries().len() == cluster.node_count());
    let time_to_reach = |index: usize| {
        cluster.deliveries().get(index).map_or(MESSAGE_TIMEOUT, |delivery| delivery.at.since(queued_at))
    };
    samples.push(ConvergenceMetric::MessageToHalf, time_to_reach(cluster.node_count() / 2));
    samples.push(ConvergenceMetric::MessageToAll, time_to_reach(cluster.node_count() - 1));
}

fn measure_failure_detection(cluster: &mut GossipCluster, prng: &mut Prng, samples: &mut Samples) {
    cluster.run_for(prng.between(Duration::ZERO, MAX_START_GAP));
    let killed_at = cluster.now();
    cluster.kill(prng.index(cluster.node_count()));
    cluster.run_until(killed_at + KILL_TIMEOUT, GossipCluster::is_dead_everywhere);
    let since_kill = |event_time: Option<Instant>| {
        event_time.unwrap_or(killed_at + KILL_TIMEOUT).since(killed_at).min(KILL_TIMEOUT)
    };
    let dead_everywhere_at = cluster.is_dead_everywhere().then_some(cluster.now());
    samples.push(ConvergenceMetric::KillToFirstSuspect, since_kill(cluster.first_suspected_at()));
    samples.push(ConvergenceMetric::KillToFirstDead, since_kill(cluster.first_declared_dead_at()));
    samples.push(ConvergenceMetric::KillToDeadEverywhere, since_kill(dead_everywhere_at));
}
