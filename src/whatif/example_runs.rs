//! Runs to watch: the cluster that an answer is about, at a moment at which the simulator shows what its headline says.

use std::time::Duration;

use serde_json::{Value, json};

use super::{Asked, Samples};
use crate::base::time::Instant;
use crate::sim::Scenario;
use crate::simulator::share::Shared;

/// The time of the first step.
pub(super) const BEGINS: Duration = Duration::from_secs(60);
/// The longest link. Some chats and mails cut off longer ones.
const LONGEST: usize = 2048;

/// A cluster of `loki-0`, `loki-1` and so on.
#[derive(Debug, Clone, Copy)]
pub(super) struct Cluster {
    pub ingesters: usize,
    pub replication_factor: usize,
    /// The number of zones. The ingesters are spread over them in turn.
    pub zones: usize,
    /// Whether copies are spread over them.
    pub is_aware: bool,
    pub streams_per_push: usize,
}

impl Cluster {
    /// A link to the loss of these pods, or of a `zone:NAME`, two seconds apart.
    pub(super) fn losing(self, title: &str, lost: &[String]) -> Option<String> {
        let kill = |(place, pod): (usize, &String)| (2 * place as u64, json!({ "kill": { "pod": pod } }));
        let zones = Vec::from_iter((0..self.zones).map(|zone| format!("zone-{zone}")));
        let options = json!({
            "groups": [{ "name": "loki", "count": self.ingesters, "zones": zones }],
            "replication_factor": self.replication_factor,
            "zone_awareness_enabled": self.is_aware,
            // A push needs at least as many streams to choose from.
            "workload": { "streams": self.streams_per_push.max(100), "streams_per_push": self.streams_per_push },
            "lifecycler": { "num_tokens": 16 },
        });
        let steps = Vec::from_iter(lost.iter().enumerate().map(kill));
        run(title, options, &steps, 2 * lost.len() as u64 + 5)
    }
}

/// A link to a cluster with these options and steps, at `after` seconds after the first step.
pub(super) fn run(title: &str, mut options: Value, steps: &[(u64, Value)], after: u64) -> Option<String> {
    let begins = BEGINS.as_secs();
    let clients = json!({ "workload": { "pushes_per_second": 5, "queries_per_second": 2 } });
    let step = |(at, what): (u64, &Value)| json!({ "at": format!("{at}s"), "do": what });
    let later = steps.iter().map(|(at, what)| (begins + at, what));
    // Killed pods stay down.
    options["deployment"] = json!({ "restart_backoff": "0s" });
    let scenario = json!({
        "name": "what-if",
        "title": title,
        "until": format!("{}s", begins + after + 60),
        "options": options,
        "steps": Vec::from_iter(std::iter::once((40, &clients)).chain(later).map(step)),
    });
    link(Scenario::from_value(&scenario).ok()?, begins + after)
}

/// A link to one of the runs of a point: the first one in which a request failed, just after it did. If none did, the first
/// run, so many seconds after its start.
pub(super) fn of_runs(asked: &Asked, scenario: Scenario, runs: &Samples, quiet: u64) -> Option<String> {
    let failed = runs.iter().enumerate().find(|(_, run)| run[2] >= 0.0);
    let (run, at) = failed.map_or((0, quiet), |(run, sample)| (run, BEGINS.as_secs() + sample[2] as u64 + 2));
    link(Scenario { seed: asked.seed.wrapping_add(run as u64), ..scenario }, at)
}

/// The query of a link to a scenario, some seconds after its start.
fn link(scenario: Scenario, seconds: u64) -> Option<String> {
    let at = Instant::START + Duration::from_secs(seconds);
    Shared { at, ..Shared::new(scenario) }.to_link().ok().filter(|link| link.len() <= LONGEST)
}
