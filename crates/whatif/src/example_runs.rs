//! Builds simulator permalinks that demonstrate a what-if answer. Each link opens the answer's cluster at a
//! time when the effect is visible.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::internal::RunSpec;
use ringside_engine::sim::Scenario;
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use super::failure_sample::FailureSample;
use super::{Samples, WhatIfQuery};

pub(super) const FIRST_STEP_AT: Duration = Duration::from_secs(60);
/// Some chat and mail clients truncate longer links.
const MAX_LINK_LEN: usize = 2048;

/// The cluster that a permalink simulates. Its pods are called `loki-0`, `loki-1` and so on.
#[derive(Debug, Clone, Copy)]
pub(super) struct LinkedCluster {
    pub ingester_count: usize,
    pub replication_factor: usize,
    /// Ingesters are assigned to the zones round-robin.
    pub zone_count: usize,
    pub is_zone_aware: bool,
    pub streams_per_push: usize,
}

impl LinkedCluster {
    /// A link to a simulation that kills each item of `lost`, two seconds apart. An item is a pod's name or
    /// `zone:NAME`.
    pub(super) fn loss_link(self, title: &str, lost: &[String]) -> Option<String> {
        let kill_step =
            |(index, pod): (usize, &String)| (2 * index as u64, json!({ "kill": { "pod": pod } }));
        let zones: Vec<_> = (0..self.zone_count).map(|zone| format!("zone-{zone}")).collect();
        let options = json!({
            "groups": [{ "name": "loki", "count": self.ingester_count, "zones": zones }],
            "replication_factor": self.replication_factor,
            "zone_awareness_enabled": self.is_zone_aware,
            // The workload needs at least as many streams as one push has.
            "workload": { "streams": self.streams_per_push.max(100), "streams_per_push": self.streams_per_push },
            "lifecycler": { "num_tokens": 16 },
        });
        let steps: Vec<_> = lost.iter().enumerate().map(kill_step).collect();
        steps_link(title, options, &steps, 2 * lost.len() as u64 + 5)
    }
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
    scenario_link(Scenario::from_value(&scenario).ok()?.into(), start_secs + open_after_secs)
}

/// A link to the first run in which a request failed, just after the failure. If none failed, the link opens
/// the first run at `fallback_secs`.
pub(super) fn first_failure_link(
    query: &WhatIfQuery,
    scenario: impl Into<RunSpec>,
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
    let mut spec = scenario.into();
    spec.seed = query.seed.wrapping_add(run_index as u64);
    scenario_link(spec, at_secs)
}

/// The query string of a link that opens `scenario` at `seconds` after its start.
pub(super) fn scenario_link(scenario: RunSpec, seconds: u64) -> Option<String> {
    let at = Instant::START + Duration::from_secs(seconds);
    RunLink { at, ..RunLink::new(scenario) }.to_query_string().ok().filter(|link| link.len() <= MAX_LINK_LEN)
}
