//! Measures how fast a message spreads through a cluster, and how fast a dead node is detected.
//!
//! The setup matches the measurements of the real library under a virtual clock: nodes start one after
//! another, up to 5 s apart, and each joins through the first. Packets take no time and are never lost.
//!
//! - A message is queued on a random node at a random instant. Every node rebroadcasts it through its own
//!   queue when it first sees it, and full state exchanges carry all messages.
//! - A node vanishes at a random instant. Packets to it are lost silently, and streams fail at once.
//!
//! A trial depends only on its seed and number, so trials can run on any number of threads. Each trial gets a
//! new cluster. The gossip phases of a cluster shift its median by about 3 %, so many messages in one cluster
//! (which the measurements appear to use) differ slightly from one message in each of many clusters.

mod cluster;
mod compare;
mod reference;

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use cluster::Cluster;
pub use compare::{Comparison, Percentiles, ks_distance};
pub use reference::{Reference, ReferenceCase, ReferenceError};

use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::Config;

const MAX_START_GAP: Duration = Duration::from_secs(5);

/// How long the cluster runs after the last node has joined, before anything is measured.
const SETTLE_TIME: Duration = Duration::from_secs(40);

/// A trial stops waiting for the message to spread after this time.
const MESSAGE_TIMEOUT: Duration = Duration::from_secs(120);

/// A trial stops waiting for the killed node to be declared dead after this time.
const KILL_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Metric {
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

impl Metric {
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

/// Samples of every metric, in the order of [`Metric::ALL`], each in the order of its trials.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Samples([Vec<Duration>; 5]);

impl Samples {
    pub fn get(&self, metric: Metric) -> &[Duration] {
        &self.0[metric as usize]
    }

    /// Appends the samples of later trials.
    pub fn append(&mut self, later: Self) {
        for (samples, later) in self.0.iter_mut().zip(later.0) {
            samples.extend(later);
        }
    }

    fn push(&mut self, metric: Metric, sample: Duration) {
        self.0[metric as usize].push(sample);
    }
}

/// Runs the trials numbered `trials`, each on a new cluster of `nodes` nodes (at least 2). A trial spreads
/// one message and then kills one node.
pub fn run(config: &Config, nodes: usize, seed: u64, trials: Range<u32>) -> Samples {
    measure(config, nodes, seed, trials, Cluster::joined)
}

/// Like [`run`], but each cluster starts out settled. With hundreds of nodes, joining one by one takes many
/// times the work of the trial itself.
pub fn run_settled(config: &Config, nodes: usize, seed: u64, trials: Range<u32>) -> Samples {
    measure(config, nodes, seed, trials, Cluster::settled)
}

fn measure(
    config: &Config,
    nodes: usize,
    seed: u64,
    trials: Range<u32>,
    build_cluster: fn(&Arc<Config>, usize, &mut Prng) -> Cluster,
) -> Samples {
    let mut samples = Samples::default();
    let config = Arc::new(config.clone());
    for trial in trials {
        let mut prng = Prng::stream(seed, "convergence", (nodes as u64) << 32 | u64::from(trial));
        let mut cluster = build_cluster(&config, nodes, &mut prng);
        spread_message(&mut cluster, &mut prng, &mut samples);
        kill_one(&mut cluster, &mut prng, &mut samples);
    }
    samples
}

fn spread_message(cluster: &mut Cluster, prng: &mut Prng, samples: &mut Samples) {
    cluster.run_for(prng.between(Duration::ZERO, MAX_START_GAP));
    let queued_at = cluster.now();
    cluster.queue_message(prng.index(cluster.len()));
    cluster.run_until(queued_at + MESSAGE_TIMEOUT, |cluster| cluster.arrivals().len() == cluster.len());
    let time_to_reach = |index: usize| {
        cluster.arrivals().get(index).map_or(MESSAGE_TIMEOUT, |arrival| arrival.since(queued_at))
    };
    samples.push(Metric::MessageToHalf, time_to_reach(cluster.len() / 2));
    samples.push(Metric::MessageToAll, time_to_reach(cluster.len() - 1));
}

fn kill_one(cluster: &mut Cluster, prng: &mut Prng, samples: &mut Samples) {
    cluster.run_for(prng.between(Duration::ZERO, MAX_START_GAP));
    let killed_at = cluster.now();
    cluster.kill(prng.index(cluster.len()));
    cluster.run_until(killed_at + KILL_TIMEOUT, Cluster::is_dead_everywhere);
    let since_kill =
        |event: Option<Instant>| event.unwrap_or(killed_at + KILL_TIMEOUT).since(killed_at).min(KILL_TIMEOUT);
    let dead_everywhere_at = cluster.is_dead_everywhere().then_some(cluster.now());
    samples.push(Metric::KillToFirstSuspect, since_kill(cluster.first_suspicion()));
    samples.push(Metric::KillToFirstDead, since_kill(cluster.first_death()));
    samples.push(Metric::KillToDeadEverywhere, since_kill(dead_everywhere_at));
}

#[doc(hidden)]
pub use crate::compat::in_sim_experiment_convergence::*;
