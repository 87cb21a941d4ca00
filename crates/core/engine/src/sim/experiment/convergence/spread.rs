//! Follows one update through a settled cluster: which node tells which, and when.
//!
//! Times count from the first packet that carries the update, like those of a followed heartbeat. The reference
//! measurements also count the wait for the first round of gossip.

use std::sync::Arc;
use std::time::Duration;

use super::MESSAGE_TIMEOUT;
use super::cluster::GossipCluster;
use crate::base::prng::Prng;
use crate::dskit::memberlist::Config;

/// How a node first heard an update.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Arrival {
    /// The position of the sender's own arrival in the list.
    pub sender: usize,
    /// The number of messages in the chain from the origin.
    pub hops: usize,
    /// The time since the origin first sent the update.
    pub after: Duration,
}

/// The arrivals of one update in a cluster of at least 2 nodes, earliest first. The first is the origin's.
pub fn trace_update(config: &Config, node_count: usize, seed: u64, trial: u32) -> Vec<Arrival> {
    let mut prng = Prng::stream(seed, "spread", (node_count as u64) << 32 | u64::from(trial));
    let mut cluster = GossipCluster::warm_start(&Arc::new(config.clone()), node_count, &mut prng);
    cluster.queue_message(0);
    cluster.run_until(cluster.now() + MESSAGE_TIMEOUT, |cluster| cluster.deliveries().len() == node_count);

    let deliveries = &cluster.deliveries()[1..];
    let (mut arrivals, mut position_of_node) = (vec![Arrival::default()], vec![0; node_count]);
    for delivery in deliveries {
        let sender = position_of_node[delivery.from];
        position_of_node[delivery.to] = arrivals.len();
        // Packets take no time, so the first one arrives when it is sent.
        let after = delivery.at.since(deliveries[0].at);
        arrivals.push(Arrival { sender, hops: arrivals[sender].hops + 1, after });
    }
    arrivals
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_hears_an_update_from_one_that_heard_it_earlier() {
        let arrivals = trace_update(&Config::dskit(), 50, 1, 0);
        assert_eq!((arrivals.len(), arrivals[1].after), (50, Duration::ZERO));
        assert!(arrivals.is_sorted_by_key(|arrival| arrival.after));
        assert!(arrivals.iter().enumerate().skip(1).all(|(index, arrival)| arrival.sender < index));
        assert!(arrivals.iter().any(|arrival| arrival.hops > 2));
    }

    #[test]
    fn push_pull_brings_an_update_that_gossip_does_not() {
        let config = Config { retransmit_mult: 1, ..Config::dskit() };
        let arrivals = trace_update(&config, 30, 1, 0);
        assert_eq!(arrivals.len(), 30);
        assert!(arrivals[29].after > Duration::from_secs(2), "{arrivals:?}");
    }
}
