//! Builds simulator links for the rows of a plan. Each linked scenario kills some ingesters, so that the user
//! can watch what breaks. Building a link doesn't run a simulation.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, Scenario, TimedCommand};
use ringside_simulator::share::RunLink;

use super::deployment::DeployedCluster;

/// Larger clusters get no link, because they simulate too slowly to watch.
const MAX_INGESTERS: usize = 60;

/// A link to a simulation that kills `count` ingesters or, if the cluster is zone-aware, `count` zones.
pub(super) fn loss_link(cluster: &DeployedCluster, count: usize) -> Option<String> {
    let zones = cluster.stateful_sets().flat_map(|set| &set.zones).map(|zone| format!("zone:{zone}"));
    let pods = cluster.members().into_iter().map(|member| member.name);
    let lost: Vec<_> = if cluster.is_zoned() { zones.collect() } else { pods.collect() };
    let lost = lost.get(..count).filter(|lost| !lost.is_empty())?;
    let unit = if cluster.is_zoned() { "zones" } else { "ingesters" };
    kill_link(cluster, &format!("losing {unit}"), lost, 5)
}

/// A link to a simulation that kills one ingester. The link opens just after the ingester is marked as
/// UNHEALTHY.
pub(super) fn detection_link(cluster: &DeployedCluster, timeout: Duration) -> Option<String> {
    let pod = cluster.members().pop()?.name;
    kill_link(cluster, "a dead ingester", &[pod], timeout.as_secs().min(3_600) + 2)
}

/// A link to a simulation that kills the pods or zones in `targets`. The link opens `after_secs` after the
/// kill.
fn kill_link(cluster: &DeployedCluster, title: &str, targets: &[String], after_secs: u64) -> Option<String> {
    if cluster.ingester_count() > MAX_INGESTERS {
        return None;
    }
    let mut spec = cluster.to_cluster(cluster.shape, cluster.stateful_sets().cloned().collect()).to_spec();
    // A backoff of zero disables restarts, so killed pods stay down.
    spec.options.deployment.restart_backoff = GoDuration::ZERO;
    spec.options.check().ok()?;
    let kill = |pod: &String| TimedCommand::new(spec.until, Command::Kill { pod: pod.clone(), dark: false });
    spec.steps = targets.iter().map(kill).collect();
    let at = spec.until.0 + Duration::from_secs(after_secs);
    link_with_clients(spec, title, at, at + Duration::from_secs(60))
}

/// A link that opens `spec` at `at`, with clients that push and query.
pub(super) fn link_with_clients(
    mut spec: Scenario,
    title: &str,
    at: Duration,
    until: Duration,
) -> Option<String> {
    spec.name = "before-you-merge".into();
    spec.title = format!("Before you merge: {title}");
    spec.until = GoDuration(until);
    // The link opens at the first try that fails.
    spec.settings.query_tries = 1;
    RunLink { at: Instant::START + at, ..RunLink::new(spec) }.to_query_string().ok()
}
