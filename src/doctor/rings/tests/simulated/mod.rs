//! Simulated clusters that are asked for their pages, as a reader could, and what becomes of requests there.

mod fault_kinds;
pub(super) mod harmless_advice;
mod log_tails;
mod scenarios;

use std::collections::BTreeMap;
use std::time::Duration;

use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Assumed, Witness};
use crate::dskit::ring::RingConfig;
use crate::sim::{self, JournalEvent, Scenario, Simulation};

/// How long requests have to fail. In shorter times a process may start or stop, which no page has shown yet.
pub(super) const LASTING: u64 = 5;

/// What the processes answer when they are asked now.
pub(super) fn ask(simulation: &mut Simulation, is_asked: impl Fn(u32) -> bool) -> Vec<Witness> {
    let mut witnesses = Vec::new();
    for pod in (0..simulation.pods.len() as u32).filter(|pod| is_asked(*pod)) {
        let name = simulation.pods[pod as usize].name.to_string();
        let hangs = simulation.pods[pod as usize].paused || simulation.world.hosts[pod as usize].dark;
        for path in ["/ring", "/memberlist", "/ready"] {
            let answer = sim::page(simulation, pod, path);
            let status = match (answer.status, hangs) {
                (0, true) => "504 timed out".to_owned(),
                (0, false) => "502 connection refused".to_owned(),
                (status, _) => format!("{status} x"),
            };
            let head =
                format!("### request\nGET {path} HTTP/1.1\nHost: {name}\n### response\nHTTP/1.1 {status}");
            gather::add(&mut witnesses, &name, &format!("{head}\n\n{}", answer.body));
        }
    }
    witnesses
}

/// The settings of its processes.
pub(super) fn assumed(scenario: &Scenario) -> Assumed {
    let options = &scenario.options;
    Assumed {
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

/// What became of requests, second by second.
#[derive(Debug)]
pub(super) struct Met {
    seconds: Vec<Second>,
}

#[derive(Debug, Default)]
struct Second {
    pushes: Counts,
    queries: Counts,
    /// An error of each process through which some failed.
    errors: BTreeMap<String, String>,
}

/// Requests that worked, and that failed, by whom they went through.
type Counts = BTreeMap<String, (u32, u32)>;

impl Met {
    /// An error, if some requests through these processes failed in each of the seconds.
    pub(super) fn lasting(&self, through: impl Fn(&str) -> bool) -> Option<&str> {
        let errors = self.seconds.iter().map(|second| second.errors.iter().find(|(via, _)| through(via)));
        errors.collect::<Option<Vec<_>>>()?.pop().map(|(_, error)| &**error)
    }

    /// Whether pushes through these processes work from the first second on.
    pub(super) fn pushes_work(&self, through: impl Fn(&str) -> bool) -> bool {
        self.work(|second| &second.pushes, through)
    }

    /// The same of queries.
    pub(super) fn queries_work(&self, through: impl Fn(&str) -> bool) -> bool {
        self.work(|second| &second.queries, through)
    }

    /// Whether any of these processes takes pushes.
    pub(super) fn takes_pushes(&self, through: impl Fn(&str) -> bool) -> bool {
        self.seconds.iter().any(|second| sum(&second.pushes, &through).0 > 0)
    }

    fn work(&self, counts: impl Fn(&Second) -> &Counts, through: impl Fn(&str) -> bool) -> bool {
        let seconds = Vec::from_iter(self.seconds.iter().map(|second| sum(counts(second), &through)));
        seconds[0].0 > 0 && seconds.iter().all(|(_, failed)| *failed == 0)
    }
}

fn sum(counts: &Counts, through: impl Fn(&str) -> bool) -> (u32, u32) {
    let those = counts.iter().filter(|(via, _)| through(via));
    those.fold((0, 0), |all, (_, one)| (all.0 + one.0, all.1 + one.1))
}

pub(super) fn meet(simulation: &mut Simulation) -> Met {
    Met { seconds: (0..LASTING).map(|_| meet_second(simulation)).collect() }
}

fn meet_second(simulation: &mut Simulation) -> Second {
    let mut met = Second::default();
    let from = simulation.now();
    simulation.run_until(from + Duration::from_secs(1));
    let recent = simulation.world.journal.entries().rev().take_while(|entry| entry.at >= from);
    // Kubernetes sends no requests to a pod that isn't ready.
    let is_ready = |pod: Option<u32>| pod.is_some_and(|pod| simulation.pods[pod as usize].ready);
    for entry in recent.filter(|entry| is_ready(entry.pod)) {
        let via = entry.pod.map_or("", |pod| &simulation.pods[pod as usize].name).to_owned();
        let (counts, failed) = match &entry.what {
            JournalEvent::Push { error, .. } => (&mut met.pushes, error),
            JournalEvent::Query { error, .. } => (&mut met.queries, error),
            _ => continue,
        };
        let count = counts.entry(via.clone()).or_default();
        *(if failed.is_some() { &mut count.1 } else { &mut count.0 }) += 1;
        if let Some(error) = failed {
            met.errors.entry(via).or_insert_with(|| error.clone());
        }
    }
    met
}
