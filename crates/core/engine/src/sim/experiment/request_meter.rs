//! Measures which requests fail in a run, behind a query frontend that retries.

use std::time::Duration;

use super::rolling_update::{FailurePeriod, RequestCounts, RequestKind, failure_periods};
use crate::base::sort;
use crate::base::time::Instant;
use crate::loki::query_retry::retry_window;
use crate::sim::{
    Command, GoDuration, RequestTotals, RunSettings, Scenario, Simulation, SimulationError, TimedCommand,
    WorkloadChange, WorkloadOptions,
};

/// A period in which all queries fail has at least this share, because it begins and ends within a second.
const MIN_OUTAGE_SHARE: f64 = 0.9;

const SECOND: Duration = Duration::from_secs(1);
/// The push rate per ingester, per second. The total rate grows with the cluster, because each push has one
/// stream and a restart affects a smaller share of the streams in a larger cluster.
const PUSHES_PER_INGESTER: u32 = 3;
const QUERIES_PER_SECOND: u32 = 2;
const STREAM_COUNT: u32 = 10_000;
const MAX_LENGTH: Duration = Duration::from_secs(3600);

/// Runs a simulation second by second, with clients that send many pushes and queries. Steps can be added on the way.
#[derive(Debug)]
pub struct RequestMeter {
    pub simulation: Simulation,
    spec: Scenario,
    query_tries: u8,
    start: Instant,
    pushes: Vec<RequestCounts>,
    queries: Vec<RequestCounts>,
    /// For each second, whether a query frontend ran at its start and its end.
    had_frontend: Vec<bool>,
}

/// Periods in chronological order, counted from the start of the measurement.
#[derive(Debug, Clone, PartialEq)]
pub struct FailedRequests {
    /// What clients meet. A query that fails counts at the time of its first try.
    pub after_retries: Vec<FailurePeriod>,
    pub first_tries: Vec<FailurePeriod>,
}

impl RequestMeter {
    pub fn new(spec: &Scenario, start: Duration) -> Result<Self, SimulationError> {
        let mut spec = with_measuring_clients(spec, start);
        // Retries draw random numbers. They get a run of their own, so that they don't affect the pushes.
        let query_tries =
            std::mem::replace(&mut spec.settings.query_tries, 1).min(RunSettings::MAX_QUERY_TRIES);
        Ok(Self {
            simulation: spec.start()?,
            spec,
            query_tries,
            start: Instant::START + start,
            pushes: Vec::new(),
            queries: Vec::new(),
            had_frontend: Vec::new(),
        })
    }

    pub fn run_second(&mut self) {
        if self.pushes.is_empty() {
            self.simulation.run_until(self.start);
        }
        let had_frontend = self.simulation.has_frontend();
        let totals = count_second(&mut self.simulation);
        self.had_frontend.push(had_frontend && self.simulation.has_frontend());
        self.pushes.push(RequestCounts::new(totals.pushes_failed, totals.pushes_ok));
        self.queries.push(RequestCounts::new(totals.queries_failed, totals.queries_ok));
    }

    pub fn failures(&self) -> Result<FailedRequests, SimulationError> {
        let pushes = failure_periods(RequestKind::Pushes, self.pushes.iter().copied());
        let gaps = failure_periods(RequestKind::Queries, self.queries.iter().copied());
        let mut retried = match gaps.last() {
            Some(last) if self.query_tries > 1 => self.measure_retried_queries(last.to)?,
            _ => gaps.clone(),
        };
        for period in &mut retried {
            // What is left of an outage may be too short to measure its share.
            let gap = gaps.iter().find(|gap| gap.from < period.to && period.from < gap.to);
            if let Some(gap) = gap
                && gap.share >= MIN_OUTAGE_SHARE
            {
                period.share = gap.share;
            }
        }
        let with_pushes = |mut periods: Vec<FailurePeriod>| {
            periods.extend(&pushes);
            sort::by_key(&mut periods, |period| (period.from, period.what));
            periods
        };
        Ok(FailedRequests { after_retries: with_pushes(retried), first_tries: with_pushes(gaps) })
    }

    /// When queries begin that fail in all their tries, in the first `length` of the measurement.
    fn measure_retried_queries(&self, length: Duration) -> Result<Vec<FailurePeriod>, SimulationError> {
        let mut spec = self.spec.clone();
        spec.settings.query_tries = self.query_tries;
        spec.steps = self.simulation.steps.to_vec();
        for step in &mut spec.steps {
            if let Command::Workload(change) = &mut step.command {
                change.pushes_per_second = None;
            }
        }
        let mut simulation = spec.start()?;

        // A query fails for good this much later than its first try.
        let delay = Duration::from_secs(retry_window(self.query_tries).as_secs());
        simulation.run_until(self.start + delay);
        let seconds =
            self.queries.iter().take(length.as_secs() as usize).enumerate().map(|(second, first_tries)| {
                let failed = count_second(&mut simulation).queries_failed;
                // Nothing tries again unless a frontend outlasts the delay.
                if !self.had_frontend[second..].iter().take(delay.as_secs() as usize + 1).all(|had| *had) {
                    return *first_tries;
                }
                RequestCounts::new(failed, u64::from(QUERIES_PER_SECOND).saturating_sub(failed))
            });
        Ok(failure_periods(RequestKind::Queries, seconds))
    }
}

/// The scenario, with its workload replaced by the one used for measuring.
fn with_measuring_clients(original: &Scenario, start_offset: Duration) -> Scenario {
    let mut scenario = Scenario { until: GoDuration(start_offset + MAX_LENGTH), ..original.clone() };
    scenario.options.journal = 0;
    // Requests only depend on the ingester ring, so the other rings are disabled: their heartbeats would
    // be most of the simulation's work. The pattern ingester's ring stays, because it delays readiness.
    let is_ring_needed = |name: &String| {
        let forgets_in_ring =
            |step: &TimedCommand| matches!(&step.command, Command::Forget { ring, .. } if ring == name);
        name == "pattern-ingester" || original.steps.iter().any(forgets_in_ring)
    };
    scenario.options.lifecycler.rings.retain(is_ring_needed);
    let ingester_groups = scenario.options.groups.iter().filter(|group| group.target.has_ingester());
    let ingester_count = ingester_groups.map(|group| group.count as u32).sum::<u32>();
    let workload = &mut scenario.options.workload;
    *workload = WorkloadOptions {
        tenant: std::mem::take(&mut workload.tenant),
        streams: STREAM_COUNT,
        ..Default::default()
    };
    scenario.steps.retain(|step| !matches!(step.command, Command::Workload(_)));
    let change = WorkloadChange {
        pushes_per_second: Some((ingester_count * PUSHES_PER_INGESTER).clamp(12, 90)),
        queries_per_second: Some(QUERIES_PER_SECOND),
        ..WorkloadChange::default()
    };
    let command = Command::Workload(change);
    scenario.steps.push(TimedCommand { at: GoDuration(start_offset), command, note: String::new() });
    scenario
}

fn count_second(simulation: &mut Simulation) -> RequestTotals {
    let before = simulation.world.ledger.tally;
    simulation.run_until(simulation.now() + SECOND);
    simulation.world.ledger.tally.since(before)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::{GoDuration, Scenario};

    /// For how many seconds queries fail, and are slow, while all ingesters restart.
    fn with_retries(replay_secs: u64, tries: u8, limit_secs: u64) -> (u64, u64) {
        let mut scenario = Scenario::parse(
            r#"{"name": "t", "until": "10m", "options": {"settled": true, "groups": [
                {"name": "ingester", "count": 3, "target": "ingester"}, {"name": "querier", "count": 1, "target": "querier"}],
                "deployment": {"restart_backoff": "0s"}},
                "steps": [{"at": "5s", "do": {"kill": {"pod": "group:ingester"}}},
                          {"at": "6s", "do": {"start": {"pod": "group:ingester"}}}]}"#,
        )
        .unwrap();
        scenario.options.ingester.wal_replay = GoDuration::secs(replay_secs);
        let mut spec = scenario;
        spec.settings.query_tries = tries;
        let mut meter = RequestMeter::new(&spec, 5 * SECOND).unwrap();
        (0..limit_secs).for_each(|_| meter.run_second());
        let failures = meter.failures().unwrap();
        let seconds = |periods: &[FailurePeriod]| -> u64 {
            let queries = periods.iter().filter(|period| period.what == RequestKind::Queries);
            queries.map(|period| (period.to - period.from).as_secs()).sum()
        };
        let failing = seconds(&failures.after_retries);
        (failing, seconds(&failures.first_tries).saturating_sub(failing))
    }

    #[test]
    fn retries_turn_the_last_ten_seconds_of_each_gap_into_slow_queries() {
        assert_eq!(with_retries(0, 5, 60), (0, with_retries(0, 1, 60).0));
        let (gap, _) = with_retries(30, 1, 60);
        let (failing, slow) = with_retries(30, 5, 60);
        assert!(failing + slow == gap && slow.abs_diff(10) <= 1, "{gap} {failing} {slow}");
    }

    #[test]
    fn retries_hide_nothing_without_a_second_try_or_a_recovery() {
        assert!(matches!(with_retries(0, 1, 60), (1.., 0)));
        assert!(matches!(with_retries(300, 5, 40), (39.., 0..=1)));
    }
}
