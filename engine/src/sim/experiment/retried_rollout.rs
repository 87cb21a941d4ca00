//! Measures a rollout behind a query frontend that retries.

use std::time::Duration;

use super::rolling_update::{
    FailurePeriod, QUERIES_PER_SECOND, RequestCounts, RequestKind, RolloutOutcome, RolloutRun, SECOND,
    failure_periods,
};
use crate::base::time::Instant;
use crate::loki::query_retry::retry_window;
use crate::sim::spec::RunSpec;
use crate::sim::spec::settings::RunSettings;
use crate::sim::{Command, Simulation, SimulationError};

/// A period in which all queries fail has at least this share, because it begins and ends within a second.
const MIN_OUTAGE_SHARE: f64 = 0.9;

#[derive(Debug, Clone, PartialEq)]
pub struct RetriedRollout {
    /// What clients meet. A query that fails counts at the time of its first try.
    pub outcome: RolloutOutcome,
    /// What clients would meet without retries.
    pub first_tries: RolloutOutcome,
}

impl RetriedRollout {
    /// Retries draw random numbers. They get a run of their own, so that the duration and the pushes stay those of
    /// [`RolloutRun::run`].
    pub fn run(rollout: &RolloutRun, seed: u64, query_tries: u8) -> Result<Self, SimulationError> {
        let first_tries = rollout.run(seed)?;
        let mut outcome = first_tries.clone();
        if query_tries <= 1 {
            return Ok(Self { outcome, first_tries });
        }
        let gaps: Vec<_> =
            outcome.failing.extract_if(.., |period| period.what == RequestKind::Queries).collect();
        let Some(last_gap) = gaps.last() else { return Ok(Self { outcome, first_tries }) };

        for mut period in measure_queries(rollout, seed, query_tries, last_gap.to)? {
            // What is left of an outage may be too short to measure its share.
            let gap = gaps.iter().find(|gap| gap.from < period.to && period.from < gap.to);
            if let Some(gap) = gap
                && gap.share >= MIN_OUTAGE_SHARE
            {
                period.share = gap.share;
            }
            outcome.failing.push(period);
        }
        outcome.failing.sort_by_key(|period| (period.from, period.what));
        Ok(Self { outcome, first_tries })
    }

    /// For how long queries only succeed after a retry.
    pub fn slow_queries(&self) -> Duration {
        let failing = self.outcome.failure_duration(RequestKind::Queries);
        self.first_tries.failure_duration(RequestKind::Queries).saturating_sub(failing)
    }
}

/// When queries begin that fail in all their tries, in the first `length` of the rollout.
fn measure_queries(
    rollout: &RolloutRun,
    seed: u64,
    tries: u8,
    length: Duration,
) -> Result<Vec<FailurePeriod>, SimulationError> {
    let mut scenario = rollout.measuring_scenario(seed, rollout.start_offset());
    for step in &mut scenario.steps {
        if let Command::Workload(change) = &mut step.command {
            change.pushes_per_second = None;
        }
    }
    let mut spec = RunSpec::from(scenario);
    spec.settings.query_tries = tries.min(RunSettings::MAX_QUERY_TRIES);
    let mut simulation = Simulation::from_spec(&spec)?;

    // A query fails for good this much later than its first try.
    let delay = Duration::from_secs(retry_window(spec.settings.query_tries).as_secs());
    simulation.run_until(Instant::START + rollout.start_offset() + delay);
    let seconds = (0..length.as_secs()).map(|_| {
        let before = simulation.world.ledger.tally;
        simulation.run_until(simulation.now() + SECOND);
        let failed = simulation.world.ledger.tally.since(before).queries_failed;
        RequestCounts::new(failed, u64::from(QUERIES_PER_SECOND).saturating_sub(failed))
    });
    Ok(failure_periods(RequestKind::Queries, seconds))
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
        let rollout = RolloutRun { scenario, limit: Duration::from_secs(limit_secs) };
        let run = RetriedRollout::run(&rollout, 1, tries).unwrap();
        (run.outcome.failure_duration(RequestKind::Queries).as_secs(), run.slow_queries().as_secs())
    }

    #[test]
    fn retries_turn_the_last_ten_seconds_of_each_gap_into_slow_queries() {
        assert_eq!(with_retries(0, 5, 600), (0, with_retries(0, 1, 600).0));
        let (gap, _) = with_retries(30, 1, 600);
        let (failing, slow) = with_retries(30, 5, 600);
        assert!(failing + slow == gap && slow.abs_diff(10) <= 1, "{gap} {failing} {slow}");
    }

    #[test]
    fn retries_hide_nothing_without_a_second_try_or_a_recovery() {
        assert!(matches!(with_retries(0, 1, 600), (1.., 0)));
        assert!(matches!(with_retries(300, 5, 40), (39.., 0..=1)));
    }
}
