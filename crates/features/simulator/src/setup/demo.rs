//! The demo: a simulated cluster that the user can watch like a real one, and that fails while being watched.
//! One of its three pods is killed after 15 seconds and another 30 seconds later; then both come back.

use std::time::Duration;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::sim::{Response, Scenario, Simulation, http_get};

pub const PODS: [&str; 3] = ["loki-0", "loki-1", "loki-2"];

/// How long the cluster has run when the demo starts. By then, the pods know each other and are ready.
const WARM_UP: Duration = Duration::from_secs(60);

/// The demo's scenario. Its times count from the start of the simulation, which is `WARM_UP` before the user
/// starts watching.
const SCENARIO_JSON: &str = r#"{
    "name": "demo", "until": "1h",
    "options": {
        "groups": [{"name": "loki", "count": 3}],
        "deployment": {"restart_backoff": "0s"}
    },
    "steps": [
        {"at": "45s", "do": {"workload": {"pushes_per_second": 5, "queries_per_second": 1}}},
        {"at": "75s", "do": {"kill": {"pod": "loki-2"}}},
        {"at": "105s", "do": {"kill": {"pod": "loki-1"}}},
        {"at": "180s", "do": {"start": {"pod": "loki-1"}}},
        {"at": "180s", "do": {"start": {"pod": "loki-2"}}}
    ]
}"#;

/// The URL of a pod's `/ring` endpoint.
pub fn ring_url(pod: &str) -> String {
    format!("http://{pod}.demo/ring")
}

/// The demo's simulation, and the wall-clock time at which it started.
pub struct DemoCluster {
    simulation: Simulation,
    started_at: WallTime,
}

impl DemoCluster {
    /// Creates a cluster that has already been running for a minute.
    pub fn start(now: WallTime) -> Self {
        let mut scenario = Scenario::parse(SCENARIO_JSON).expect("the plan is valid");
        let started_at = now.unix_secs() - WARM_UP.as_secs() as i64;
        scenario.options.epoch = started_at;
        let simulation = scenario.start().expect("the plan is valid");
        Self { simulation, started_at: WallTime::from_unix_secs(started_at) }
    }

    /// The response to `GET url` at `now`; `None` if the URL isn't one of this cluster's.
    pub fn handle_get(&mut self, url: &str, now: WallTime) -> Option<Response> {
        let (host, path) = url.strip_prefix("http://")?.split_once('/')?;
        let pod = self.simulation.find_pod(host.strip_suffix(".demo")?).ok()?;
        self.simulation.run_until(Instant::START + now.since(self.started_at).unwrap_or_default());
        Some(http_get(&mut self.simulation, pod, &format!("/{path}")))
    }
}

#[cfg(test)]
mod tests {
    use ringside_cluster::endpoints::ring;

    use super::*;

    #[test]
    fn two_pods_stop_responding_in_turn_and_come_back() {
        let start = WallTime::from_unix_secs(1_790_000_000);
        let mut demo = DemoCluster::start(start);
        let mut pods_responding_at = |seconds: i64| {
            let now = start.add_nanos(seconds * 1_000_000_000);
            let responses = PODS.map(|pod| demo.handle_get(&ring_url(pod), now).unwrap());
            let ring = ring::parse(&responses[0].body).unwrap();
            assert_eq!(ring.now.unwrap().unix_secs(), now.unix_secs(), "it has the reader's clock");
            responses.map(|response| response.status == 200)
        };
        assert_eq!(pods_responding_at(1), [true; 3]);
        assert_eq!(pods_responding_at(20), [true, true, false]);
        assert_eq!(pods_responding_at(50), [true, false, false]);
        assert_eq!(pods_responding_at(240), [true; 3]);
        assert!(demo.handle_get("http://loki-0/ring", start).is_none(), "the address of another cluster");
    }
}
