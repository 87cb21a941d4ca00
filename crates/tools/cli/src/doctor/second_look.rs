//! Waits for what passes by itself within seconds, so that one check doesn't report it as a fault.

use std::thread::sleep;
use std::time::Duration;

use ringside_cluster::traffic::TrafficSample;
use ringside_doctor::case::steady::GOSSIP_LAG;
use tokio::time::Instant;

use super::live::LiveCluster;
use super::report::Diagnosed;
use crate::terminal::print_notice;

/// The ingester waits for 15 seconds, and then the pattern ingester does.
const MAX_WAIT_FOR_READY: Duration = Duration::from_secs(35);
const PROBE_INTERVAL: Duration = Duration::from_millis(500);

/// Returns whether it has waited, so that the cluster has to be read again.
pub(super) fn wait_if_passing(cluster: &LiveCluster, first: &[Diagnosed], timeout: Duration) -> bool {
    let [Diagnosed { result, snapshot, .. }] = first else { return false };

    if result.situation.awaits_readiness() && cluster.is_counting_down(timeout) {
        print_notice(
            "Waiting up to 35 s for Loki to report ready. Its own checks have passed, but its wait \
             (min_ready_duration) only begins with the first request to /ready.",
        );
        let started = Instant::now();
        while started.elapsed() < MAX_WAIT_FOR_READY && cluster.is_counting_down(timeout) {
            sleep(PROBE_INTERVAL);
        }
        return true;
    }

    let traffic = snapshot.files.iter().find_map(|(_, text)| TrafficSample::parse(text));
    let is_nothing_failing = traffic
        .is_some_and(|it| !it.processes.is_empty() && !it.totals().iter().any(|counts| counts.fails()));
    if result.situation.may_be_gossip_lag() && is_nothing_failing {
        print_notice(&format!(
            "The copies of the ring disagree. Reading them again in {} s, because gossip may only be catching up.",
            GOSSIP_LAG.as_secs()
        ));
        sleep(GOSSIP_LAG);
        return true;
    }
    false
}
