//! A simulated cluster that is watched like a real one, and gets into trouble while it is: one of three pods is killed
//! after a quarter of a minute, another half a minute later, and both come back.

use std::time::Duration;

use crate::base::time::{Instant, WallTime};
use crate::sim::{Response, Scenario, Simulation, page};

/// Its processes.
pub const PODS: [&str; 3] = ["loki-0", "loki-1", "loki-2"];

/// By then the pods know each other and are ready.
const SETTLED: Duration = Duration::from_secs(60);

/// The times are those of the run, a minute later than for the viewer.
const PLAN: &str = r#"{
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

/// The address of a pod's ring page.
pub fn address(pod: &str) -> String {
    format!("http://{pod}.demo/ring")
}

/// The cluster, and its start by the viewer's clock.
pub struct Demo {
    simulation: Simulation,
    began: WallTime,
}

impl Demo {
    /// A cluster that has been running for a minute.
    pub fn start(now: WallTime) -> Self {
        let mut scenario = Scenario::parse(PLAN).expect("the plan is valid");
        let began = now.unix_secs() - SETTLED.as_secs() as i64;
        scenario.options.epoch = began;
        let simulation = Simulation::of(&scenario).expect("the plan is valid");
        Self { simulation, began: WallTime::from_unix_secs(began) }
    }

    /// What `GET address` answers now; `None` if the address belongs to another cluster.
    pub fn ask(&mut self, address: &str, now: WallTime) -> Option<Response> {
        let (host, path) = address.strip_prefix("http://")?.split_once('/')?;
        let pod = self.simulation.known_pod(host.strip_suffix(".demo")?).ok()?;
        self.simulation.run_until(Instant::START + now.since(self.began).unwrap_or_default());
        Some(page(&mut self.simulation, pod, &format!("/{path}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    #[test]
    fn two_pods_fall_silent_one_after_the_other_and_come_back() {
        let start = WallTime::from_unix_secs(1_790_000_000);
        let mut demo = Demo::start(start);
        let mut answering = |seconds: i64| {
            let now = start.offset(seconds * 1_000_000_000);
            let answers = PODS.map(|pod| demo.ask(&address(pod), now).unwrap());
            let ring = ring::parse(&answers[0].body).unwrap();
            assert_eq!(ring.now.unwrap().unix_secs(), now.unix_secs(), "it has the reader's clock");
            answers.map(|answer| answer.status == 200)
        };
        assert_eq!(answering(1), [true; 3]);
        assert_eq!(answering(20), [true, true, false]);
        assert_eq!(answering(50), [true, false, false]);
        assert_eq!(answering(240), [true; 3]);
        assert!(demo.ask("http://loki-0/ring", start).is_none(), "the address of another cluster");
    }
}
