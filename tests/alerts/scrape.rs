//! Runs a scenario with clients, and scrapes its pods as Prometheus would.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Scenario, Simulation, http_get};

use crate::promtool::{INTERVAL, Series, with_labels};

/// The metrics that rules may use. All others would only slow promtool down.
const KEPT_PREFIXES: [&str; 4] = ["loki_ring_", "loki_request_", "loki_distributor_", "loki_member_"];

/// What Prometheus and Loki's users saw of a run.
pub(crate) struct Run {
    pub(crate) series: Series,
    /// The seconds in which a push or a query failed.
    pub(crate) failed_seconds: Vec<u64>,
}

/// Runs `scenario` for `seconds`. Its own clients are replaced by some that push and query from the start.
pub(crate) fn run(mut scenario: Scenario, namespace: &str, seconds: u64) -> Run {
    scenario.steps.retain(|step| !matches!(step.command, Command::Workload(_)));
    scenario.options.workload.pushes_per_second = 5;
    scenario.options.workload.queries_per_second = 2;
    let mut simulation = scenario.start().unwrap();
    let (mut scrapes, mut failed_seconds, mut failed_count) = (Vec::new(), Vec::new(), 0);
    for second in 0..=seconds {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        let totals = simulation.world.ledger.tally;
        if totals.pushes_failed + totals.queries_failed > failed_count {
            failed_count = totals.pushes_failed + totals.queries_failed;
            failed_seconds.push(second);
        }
        if second % INTERVAL == 0 {
            scrapes.push(scrape(&mut simulation, namespace));
        }
    }
    Run { series: to_series(&scrapes), failed_seconds }
}

/// The value of each series. Pods that are down or paused have none.
fn scrape(simulation: &mut Simulation, namespace: &str) -> BTreeMap<String, String> {
    let mut samples = BTreeMap::new();
    for index in 0..simulation.pods.len() {
        let response = http_get(simulation, index as u32, "/metrics");
        let pod = &simulation.pods[index];
        let namespace = if pod.foreign { "other" } else { namespace };
        let (job, name, epoch) = (pod.group, &pod.name, pod.epoch);
        let labels = format!(r#"namespace="{namespace}",job="{job}",instance="{name}/{epoch}""#);
        let is_kept = |line: &&str| KEPT_PREFIXES.iter().any(|prefix| line.starts_with(prefix));
        for line in response.body.lines().filter(is_kept) {
            let (series, value) = line.rsplit_once(' ').unwrap();
            // promtool reads the plus sign of an exponent as an increment.
            samples.insert(with_labels(series, &labels), value.parse::<f64>().unwrap().to_string());
        }
    }
    samples
}

fn to_series(scrapes: &[BTreeMap<String, String>]) -> Series {
    let mut all_series = Series::new();
    for series in scrapes.iter().flat_map(BTreeMap::keys) {
        if !all_series.contains_key(series) {
            let values = scrapes.iter().map(|scrape| scrape.get(series).map_or("stale", String::as_str));
            all_series.insert(series.clone(), values.collect::<Vec<_>>().join(" "));
        }
    }
    all_series
}
