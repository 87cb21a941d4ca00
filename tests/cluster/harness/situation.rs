//! What has happened to a Loki installation by the time that it is checked.

use std::time::Duration;

use ringside_engine::sim::Scenario;
use serde_json::{Value, json};

#[derive(Clone)]
pub(crate) struct Situation {
    /// The pods answer as they would at the scenario's end.
    pub(crate) scenario: Scenario,
    /// Whether pods without a process wait for a node. Otherwise they are in a crash loop.
    pub(crate) is_out_of_nodes: bool,
    pub(crate) port: u16,
    /// The port of the internal server. With it, the main port can't be reached, unless `is_config_failing`.
    pub(crate) internal_port: Option<u16>,
    /// Whether `/config` responds with status 500.
    pub(crate) is_config_failing: bool,
    pub(crate) path_prefix: &'static str,
    /// A pod that redirects every request to `/ingester/shutdown`.
    pub(crate) redirecting_pod: Option<&'static str>,
    /// How long a pod takes to respond, and the kubelet to return a log.
    pub(crate) latency: Duration,
    pub(crate) canary_count: usize,
    pub(crate) upgrade: Option<Upgrade>,
}

/// Each workload replaces its pods from the last to the first.
#[derive(Clone, Copy)]
pub(crate) struct Upgrade {
    /// The pods from this ordinal on have the new template.
    pub(crate) first_new: usize,
    /// What those log before they exit. Without it, a new pod without a process is still being created.
    pub(crate) error: Option<&'static str>,
}

/// A cluster that has run for 15 minutes. Each command comes with its time.
pub(crate) fn simulate(groups: Value, commands: &[(&str, Value)]) -> Situation {
    let steps: Vec<_> = commands.iter().map(|(at, command)| json!({ "at": at, "do": command })).collect();
    let options = json!({
        "groups": groups,
        "dns": { "service": "loki-memberlist" },
        "memberlist": { "join_members": ["loki-memberlist"], "rejoin_interval": "90s" },
        "deployment": { "restart_backoff": "0s" },
        "workload": { "pushes_per_second": 1, "queries_per_second": 1 },
        "settled": true,
    });
    let scenario = json!({ "name": "cluster", "until": "15m", "options": options, "steps": steps });
    Situation {
        scenario: Scenario::from_value(&scenario).unwrap(),
        is_out_of_nodes: false,
        port: 3100,
        internal_port: None,
        is_config_failing: false,
        path_prefix: "",
        redirecting_pod: None,
        latency: Duration::ZERO,
        canary_count: 1,
        upgrade: None,
    }
}

pub(crate) fn single_binary(pod_count: usize, commands: &[(&str, Value)]) -> Situation {
    simulate(json!([{ "name": "loki", "count": pod_count }]), commands)
}

pub(crate) fn healthy() -> Situation {
    single_binary(3, &[])
}

pub(crate) fn two_killed() -> Situation {
    let kill = |pod| ("12m", json!({ "kill": { "pod": pod } }));
    single_binary(3, &[kill("loki-1"), kill("loki-2")])
}

pub(crate) fn one_hung() -> Situation {
    single_binary(3, &[("12m", json!({ "pause": { "pod": "loki-2" } }))])
}

/// The network has healed, but without `rejoin_interval` the two halves stay apart.
pub(crate) fn split() -> Situation {
    let parts = [["loki-0", "loki-1", "loki-2"], ["loki-3", "loki-4", "loki-5"]];
    let commands = [("8m", json!({ "partition": { "parts": parts } })), ("12m", json!({ "heal": {} }))];
    let mut situation = single_binary(6, &commands);
    situation.scenario.options.memberlist.rejoin_interval.0 = Duration::ZERO;
    situation
}

/// 2 of 5 pods were removed, and left their entries in the ring.
pub(crate) fn scaled_down() -> Situation {
    let mut situation = single_binary(5, &[("12m", json!({ "scale": { "group": "loki", "count": 3 } }))]);
    situation.scenario.options.lifecycler.unregister_on_shutdown = false;
    situation
}

/// A pod left the ring when it was evicted, and no node has room for its replacement.
pub(crate) fn pending() -> Situation {
    let evicted = single_binary(3, &[("12m", json!({ "terminate": { "pod": "loki-2" } }))]);
    Situation { is_out_of_nodes: true, ..evicted }
}

/// Healthy microservices, with ingesters in 3 zones.
pub(crate) fn zones() -> Situation {
    let ingesters = |zone: &str| json!({ "name": format!("loki-ingester-{zone}"), "count": 2, "target": "ingester", "zones": [zone] });
    let others = |target: &str| json!({ "name": format!("loki-{target}"), "count": 1, "target": target });
    let groups = ["zone-a", "zone-b", "zone-c"].map(ingesters).into_iter();
    let groups = groups.chain(["distributor", "querier", "query-frontend", "query-scheduler"].map(others));
    let mut situation = simulate(groups.collect(), &[]);
    situation.scenario.options.zone_awareness_enabled = true;
    situation
}

pub(crate) fn prefixed() -> Situation {
    Situation { port: 8080, path_prefix: "/logs", ..healthy() }
}

pub(crate) fn redirecting() -> Situation {
    Situation { redirecting_pod: Some("loki-1"), ..healthy() }
}
