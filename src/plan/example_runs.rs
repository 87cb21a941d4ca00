//! Builds simulator links for the rows of a plan. Each linked scenario kills some ingesters, so that the user
//! can watch what breaks. Building a link doesn't run a simulation.

use std::time::Duration;

use super::deployment::{DeployedCluster, simulation_options};
use crate::base::time::Instant;
use crate::sim::{Command, GoDuration, Options, Scenario, TimedCommand};
use crate::simulator::share::Permalink;

/// Larger clusters get no link, because they simulate too slowly to watch.
const MAX_INGESTERS: usize = 60;
const KILL_AT_SECS: u64 = 5;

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
    let mut options = simulation_options(cluster, cluster.stateful_sets().cloned().collect());
    // A backoff of zero disables restarts, so killed pods stay down.
    options.deployment.restart_backoff = GoDuration::ZERO;
    let kill = |pod: &String| step_at(KILL_AT_SECS, Command::Kill { pod: pod.clone(), dark: false });
    let scenario = new_scenario(title, options, targets.iter().map(kill).collect());
    scenario.options.check().ok()?;
    let at = Duration::from_secs(KILL_AT_SECS + after_secs);
    link_with_clients(scenario, at, at + Duration::from_secs(60))
}

pub(super) fn step_at(secs: u64, command: Command) -> TimedCommand {
    TimedCommand { at: GoDuration::secs(secs), command, note: String::new() }
}

pub(super) fn new_scenario(title: &str, options: Options, steps: Vec<TimedCommand>) -> Scenario {
    let title = format!("Before you merge: {title}");
    let (name, about, until) = ("before-you-merge".into(), String::new(), GoDuration::secs(600));
    Scenario { name, title, about, seed: 1, until, options, steps, watch: Vec::new(), expect: Vec::new() }
}

/// A link that opens `scenario` at `at`, with clients that push and query.
pub(super) fn link_with_clients(mut scenario: Scenario, at: Duration, until: Duration) -> Option<String> {
    (scenario.options.workload.pushes_per_second, scenario.options.workload.queries_per_second) = (5, 2);
    scenario.until = GoDuration(until);
    Permalink { at: Instant::START + at, ..Permalink::new(scenario) }.to_query_string().ok()
}
