//! Builds simulator permalinks that demonstrate a what-if answer. Each link opens the answer's cluster at a
//! time when the effect is visible.

use std::time::Duration;

use ringside_change::cluster::Cluster;
use ringside_change::driver::ChangeScript;
use ringside_change::release::to_cluster;
use ringside_change::stage::{Stage, StageEnd};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, Scenario};
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use super::counting::multi_stream_pushes::STREAMS_PER_PUSH;
use super::failure_sample::FailureSample;
use super::{Samples, WhatIfQuery};

pub(super) const FIRST_STEP_AT: Duration = Duration::from_secs(60);
/// Some chat and mail clients truncate longer links.
const MAX_LINK_LEN: usize = 2048;

/// The cluster of a link. It shows each first try that fails, and its ring has few enough tokens to be drawn.
pub(super) fn linked_cluster(shape: ClusterShape) -> Cluster {
    let mut cluster = to_cluster(shape);
    cluster.settings.query_tries = 1;
    cluster.options.lifecycler.num_tokens = 16;
    cluster
}

/// What a link kills.
#[derive(Debug, Clone, Copy)]
pub(super) enum Victim {
    Zone(usize),
    /// The ingesters take turns among the zones.
    Ingester(usize),
}

/// A link to a simulation that kills its victims two seconds apart.
pub(super) fn loss_link(query: &WhatIfQuery, title: &str, victims: &[Victim]) -> Option<String> {
    let mut cluster = linked_cluster(query.shape());
    let workload = &mut cluster.options.workload;
    workload.streams_per_push = query.number_value(STREAMS_PER_PUSH.name) as u32;
    // The workload needs at least as many streams as one push has.
    workload.streams = workload.streams_per_push.max(100);

    let groups: Vec<_> = cluster.ingester_sets().map(|set| &set.group).collect();
    let to_stage = |victim: &Victim| {
        let pod = match *victim {
            Victim::Zone(index) => format!("zone:{}", groups.get(index)?.zones.first()?),
            Victim::Ingester(index) => groups[index % groups.len()].pod_name(index / groups.len()),
        };
        let kill = Command::Kill { pod, dark: false };
        Some(Stage::new(vec![kill], StageEnd::Elapsed(Duration::from_secs(2))))
    };
    let stages = victims.iter().map(to_stage).collect::<Option<_>>()?;
    script_link(ChangeScript::new(cluster.to_spec(), stages), title, 2 * victims.len() as u64 + 5)
}

/// A link that opens `open_after_secs` after the script begins.
pub(super) fn script_link(mut script: ChangeScript, title: &str, open_after_secs: u64) -> Option<String> {
    let open_at_secs = FIRST_STEP_AT.as_secs() + open_after_secs;
    script.cluster.until = GoDuration(FIRST_STEP_AT);

    let mut spec = script.opening();
    spec.title = title.to_owned();
    spec.until = GoDuration::secs(open_at_secs + 60);
    scenario_link(spec, open_at_secs)
}

/// A link to a simulation with the given options and steps. Each step is an action with its offset in seconds
/// from `FIRST_STEP_AT`. The link opens the simulator `open_after_secs` seconds after `FIRST_STEP_AT`.
pub(super) fn steps_link(
    title: &str,
    mut options: Value,
    steps: &[(u64, Value)],
    open_after_secs: u64,
) -> Option<String> {
    let start_secs = FIRST_STEP_AT.as_secs();
    let start_workload = json!({ "workload": { "pushes_per_second": 5, "queries_per_second": 2 } });
    let step_json = |(at, action): (u64, &Value)| json!({ "at": format!("{at}s"), "do": action });
    let shifted_steps = steps.iter().map(|(at, action)| (start_secs + at, action));
    // A backoff of 0 disables automatic restarts, so that killed pods stay down.
    options["deployment"] = json!({ "restart_backoff": "0s" });
    let scenario = json!({
        "name": "what-if",
        "title": title,
        "until": format!("{}s", start_secs + open_after_secs + 60),
        "options": options,
        "steps": std::iter::once((40, &start_workload)).chain(shifted_steps).map(step_json).collect::<Vec<_>>(),
    });
    scenario_link(Scenario::from_value(&scenario).ok()?, start_secs + open_after_secs)
}

/// A link to the first run in which a request failed, just after the failure. If none failed, the link opens
/// the first run at `fallback_secs`.
pub(super) fn first_failure_link(
    query: &WhatIfQuery,
    scenario: Scenario,
    runs: &Samples,
    fallback_secs: u64,
) -> Option<String> {
    let failed_run = runs
        .iter()
        .enumerate()
        .find_map(|(index, run)| Some((index, FailureSample::decode::<0>(run).0.first_failure?)));
    let (run_index, at_secs) = failed_run.map_or((0, fallback_secs), |(run_index, first_failure)| {
        (run_index, FIRST_STEP_AT.as_secs() + first_failure as u64 + 2)
    });
    let mut spec = scenario;
    spec.seed = query.seed.wrapping_add(run_index as u64);
    scenario_link(spec, at_secs)
}

/// The query string of a link that opens `scenario` at `seconds` after its start.
pub(super) fn scenario_link(scenario: Scenario, seconds: u64) -> Option<String> {
    let at = Instant::START + Duration::from_secs(seconds);
    RunLink { at, ..RunLink::to_pods(scenario) }
        .to_query_string()
        .ok()
        .filter(|link| link.len() <= MAX_LINK_LEN)
}
