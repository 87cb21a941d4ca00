//! Helpers that query the endpoints of a simulated cluster, as a user would, and record whether its requests
//! succeed.

mod fault_kinds;
mod gateway;
pub(super) mod harmless_advice;
mod log_tails;
mod scenarios;

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::sim;
use ringside_engine::sim::{JournalEvent, Scenario, Simulation};

use crate::rings::facts::gather;
use crate::rings::{ProcessEvidence, RingAssumptions};

/// Requests only count as failing if they fail for this long. A shorter failure may come from a process that
/// is starting or stopping, which no response shows yet.
pub(super) const OBSERVATION_SECS: u64 = 5;

/// Fetches `/ring`, `/memberlist` and `/ready` from the selected pods.
pub(super) fn query_pods(
    simulation: &mut Simulation,
    is_selected: impl Fn(u32) -> bool,
) -> Vec<ProcessEvidence> {
    let mut processes = Vec::new();
    for pod in (0..simulation.pods.len() as u32).filter(|pod| is_selected(*pod)) {
        let name = simulation.pods[pod as usize].name.to_string();
        let is_hung = simulation.pods[pod as usize].paused || simulation.world.hosts[pod as usize].dark;
        for path in ["/ring", "/memberlist", "/ready"] {
            let response = sim::http_get(simulation, pod, path);
            let status = match (response.status, is_hung) {
                (0, true) => "504 timed out".to_owned(),
                (0, false) => "502 connection refused".to_owned(),
                (status, _) => format!("{status} x"),
            };
            let headers =
                format!("### request\nGET {path} HTTP/1.1\nHost: {name}\n### response\nHTTP/1.1 {status}");
            gather::add_pages(&mut processes, &name, &format!("{headers}\n\n{}", response.body));
        }
    }
    processes
}

/// Ring assumptions that match the actual settings of a scenario's processes.
pub(super) fn assumptions_for(scenario: &Scenario) -> RingAssumptions {
    let options = &scenario.options;
    RingAssumptions {
        ring: RingConfig {
            replication_factor: options.replication_factor,
            zone_awareness_enabled: options.zone_awareness_enabled,
            heartbeat_timeout: options.lifecycler.heartbeat_timeout.0,
            ..RingConfig::default()
        },
        is_factor_known: true,
        is_awareness_known: true,
        heartbeat_period: options.lifecycler.heartbeat_period.0,
    }
}

/// The results of pushes and queries, second by second.
#[derive(Debug)]
pub(super) struct RequestResults {
    seconds: Vec<SecondResults>,
}

#[derive(Debug, Default)]
struct SecondResults {
    pushes: CountsByProcess,
    queries: CountsByProcess,
    /// One error for each process through which requests failed.
    errors: BTreeMap<String, String>,
}

/// The numbers of successful and of failed requests, by the process that they went through.
type CountsByProcess = BTreeMap<String, (u32, u32)>;

impl RequestResults {
    /// Returns one of the errors if requests through the included processes failed in every observed second.
    pub(super) fn persistent_error(&self, is_included: impl Fn(&str) -> bool) -> Option<&str> {
        let errors = self.seconds.iter().map(|second| second.errors.iter().find(|(via, _)| is_included(via)));
        errors.collect::<Option<Vec<_>>>()?.pop().map(|(_, error)| &**error)
    }

    /// Whether pushes through the included processes work from the first second on.
    pub(super) fn pushes_work(&self, is_included: impl Fn(&str) -> bool) -> bool {
        self.all_succeed(|second| &second.pushes, is_included)
    }

    /// Whether queries through the included processes work from the first second on.
    pub(super) fn queries_work(&self, is_included: impl Fn(&str) -> bool) -> bool {
        self.all_succeed(|second| &second.queries, is_included)
    }

    /// Whether any push through the included processes succeeded.
    pub(super) fn any_push_succeeded(&self, is_included: impl Fn(&str) -> bool) -> bool {
        self.seconds.iter().any(|second| sum_counts(&second.pushes, &is_included).0 > 0)
    }

    fn all_succeed(
        &self,
        select_counts: impl Fn(&SecondResults) -> &CountsByProcess,
        is_included: impl Fn(&str) -> bool,
    ) -> bool {
        let seconds: Vec<_> =
            self.seconds.iter().map(|second| sum_counts(select_counts(second), &is_included)).collect();
        seconds[0].0 > 0 && seconds.iter().all(|(_, failed)| *failed == 0)
    }
}

/// Adds up the (successful, failed) request counts of the included processes.
fn sum_counts(counts: &CountsByProcess, is_included: impl Fn(&str) -> bool) -> (u32, u32) {
    let included = counts.iter().filter(|(via, _)| is_included(via));
    included.fold((0, 0), |total, (_, count)| (total.0 + count.0, total.1 + count.1))
}

/// Advances the simulation by `OBSERVATION_SECS` and returns the results of the requests in that time.
pub(super) fn observe_requests(simulation: &mut Simulation) -> RequestResults {
    RequestResults { seconds: (0..OBSERVATION_SECS).map(|_| observe_second(simulation)).collect() }
}

fn observe_second(simulation: &mut Simulation) -> SecondResults {
    let mut results = SecondResults::default();
    let from = simulation.now();
    simulation.run_until(from + Duration::from_secs(1));
    let recent = simulation.world.journal.entries().rev().take_while(|entry| entry.at >= from);
    // Kubernetes sends no requests to a pod that isn't ready.
    let is_ready = |pod: Option<u32>| pod.is_some_and(|pod| simulation.pods[pod as usize].ready);
    for entry in recent.filter(|entry| is_ready(entry.pod)) {
        let via = entry.pod.map_or("", |pod| &simulation.pods[pod as usize].name).to_owned();
        let (counts, failure) = match &entry.what {
            JournalEvent::Push { error, .. } => (&mut results.pushes, error),
            JournalEvent::Query { error, .. } => (&mut results.queries, error),
            _ => continue,
        };
        let count = counts.entry(via.clone()).or_default();
        *(if failure.is_some() { &mut count.1 } else { &mut count.0 }) += 1;
        if let Some(error) = failure {
            results.errors.entry(via).or_insert_with(|| error.clone());
        }
    }
    results
}
