//! Measures a rollout second by second: how long it takes, and which requests fail meanwhile.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::{
    Command, GoDuration, Pod, Scenario, Simulation, SimulationError, TimedCommand, WorkloadChange,
    WorkloadOptions,
};

/// A scenario with a rollout, which runs until every pod is ready again.
///
/// The scenario's workload is replaced, so that each second has many pushes and queries.
#[derive(Debug, Clone)]
pub struct RolloutRun {
    pub scenario: Scenario,
    /// The maximum duration of the rollout.
    pub limit: Duration,
}

#[derive(Debug, Clone, PartialEq)]
pub struct RolloutOutcome {
    /// The duration of the rollout: the time from the first restart until the last pod is ready.
    pub lasts: Duration,
    /// The periods in which requests failed, in chronological order.
    pub failing: Vec<FailurePeriod>,
    /// Whether the rollout ended within the time limit.
    pub finished: bool,
}

/// A period in which requests failed, in whole seconds since the first restart.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct FailurePeriod {
    /// The kind of request that failed.
    pub what: RequestKind,
    pub from: Duration,
    pub to: Duration,
    /// For queries, the share that failed. For pushes, the share of streams that can't be written; a push of
    /// many streams fails if one of its streams does.
    pub share: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestKind {
    Pushes,
    Queries,
}

pub(super) const SECOND: Duration = Duration::from_secs(1);
/// The push rate per ingester, per second. The total rate grows with the cluster, because each push has one
/// stream and a restart affects a smaller share of the streams in a larger cluster.
const PUSHES_PER_INGESTER: u32 = 3;
pub(super) const QUERIES_PER_SECOND: u32 = 2;
const STREAM_COUNT: u32 = 10_000;
/// A gap of up to this many seconds without a failure may be random, so it doesn't end a failure period.
const MAX_GAP_SECS: usize = 2;

impl RolloutRun {
    pub const fn new(scenario: Scenario) -> Self {
        Self { scenario, limit: Duration::from_secs(3600) }
    }

    /// The time of the first command that can stop a pod.
    fn start_offset(&self) -> Duration {
        let stops_pods = |step: &&TimedCommand| {
            matches!(
                step.command,
                Command::Rollout { .. }
                    | Command::OperatorRollout { .. }
                    | Command::Terminate { .. }
                    | Command::Kill { .. }
                    | Command::Scale { .. }
            )
        };
        self.scenario.steps.iter().filter(stops_pods).map(|step| step.at.0).min().unwrap_or_default()
    }

    pub fn run(&self, seed: u64) -> Result<RolloutOutcome, SimulationError> {
        let start_offset = self.start_offset();
        let mut simulation = Simulation::from_scenario(&self.measuring_scenario(seed, start_offset))?;
        let last_step_offset = self.scenario.steps.iter().map(|step| step.at.0).max().unwrap_or_default();
        let (start, last_step_at) = (Instant::START + start_offset, Instant::START + last_step_offset);
        simulation.run_until(start);
        let mut counts_per_second = Vec::new();
        let mut finished = false;
        while !finished && simulation.now() < start + self.limit {
            let before = simulation.world.ledger.tally;
            simulation.run_until(simulation.now() + SECOND);
            let after = simulation.world.ledger.tally;
            counts_per_second.push([
                RequestCounts::new(
                    after.pushes_failed - before.pushes_failed,
                    after.pushes_ok - before.pushes_ok,
                ),
                RequestCounts::new(
                    after.queries_failed - before.queries_failed,
                    after.queries_ok - before.queries_ok,
                ),
            ]);
            finished = simulation.now() > last_step_at
                && !simulation.is_rollout_in_progress()
                && all_pods_are_ready(&simulation);
        }
        let periods_of = |kind: RequestKind| {
            failure_periods(kind, counts_per_second.iter().map(move |counts| counts[kind as usize]))
        };
        let mut failing = [periods_of(RequestKind::Pushes), periods_of(RequestKind::Queries)].concat();
        failing.sort_by_key(|period| (period.from, period.what));
        Ok(RolloutOutcome { lasts: simulation.now().since(start), failing, finished })
    }

    /// The scenario, with its workload replaced by the one used for measuring.
    pub(super) fn measuring_scenario(&self, seed: u64, start_offset: Duration) -> Scenario {
        let mut scenario =
            Scenario { seed, until: GoDuration(start_offset + self.limit), ..self.scenario.clone() };
        scenario.options.journal = 0;
        // Requests only depend on the ingester ring, so the other rings are disabled: their heartbeats would
        // be most of the simulation's work. The pattern ingester's ring stays, because it delays readiness.
        let is_ring_needed = |name: &String| {
            let forgets_in_ring =
                |step: &TimedCommand| matches!(&step.command, Command::Forget { ring, .. } if ring == name);
            name == "pattern-ingester" || self.scenario.steps.iter().any(forgets_in_ring)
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
}

impl RolloutOutcome {
    /// The total length of the periods in which requests of this kind failed.
    pub fn failure_duration(&self, kind: RequestKind) -> Duration {
        self.failing.iter().filter(|period| period.what == kind).map(|period| period.to - period.from).sum()
    }
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct RequestCounts {
    failed: u64,
    total: u64,
}

impl RequestCounts {
    /// The counts for one second. Clients never pause, so a second without any response means that no process
    /// accepted requests, and counts as one failure.
    pub(super) fn new(failed: u64, ok: u64) -> Self {
        match failed + ok {
            0 => Self { failed: 1, total: 1 },
            total => Self { failed, total },
        }
    }
}

fn all_pods_are_ready(simulation: &Simulation) -> bool {
    let is_desired = |pod: &&Pod| !pod.foreign && pod.ordinal < simulation.desired_count(pod.group as usize);
    simulation.pods.iter().filter(is_desired).all(|pod| simulation.is_ready(pod.index))
}

/// Groups per-second counts into periods in which some requests failed.
pub(super) fn failure_periods(
    kind: RequestKind,
    counts_per_second: impl Iterator<Item = RequestCounts>,
) -> Vec<FailurePeriod> {
    let mut periods: Vec<(usize, usize, RequestCounts)> = Vec::new();
    let mut since_last_failure = RequestCounts::default();
    for (second, counts) in counts_per_second.enumerate() {
        since_last_failure = RequestCounts {
            failed: since_last_failure.failed + counts.failed,
            total: since_last_failure.total + counts.total,
        };
        if counts.failed == 0 {
            continue;
        }
        match periods.last_mut().filter(|(_, to, _)| second - *to <= MAX_GAP_SECS) {
            Some((_, to, sum)) => {
                *to = second + 1;
                *sum = RequestCounts {
                    failed: sum.failed + since_last_failure.failed,
                    total: sum.total + since_last_failure.total,
                };
            }
            None => periods.push((second, second + 1, counts)),
        }
        since_last_failure = RequestCounts::default();
    }
    let to_period = |(from, to, sum): (usize, usize, RequestCounts)| FailurePeriod {
        what: kind,
        from: SECOND * from as u32,
        to: SECOND * to as u32,
        share: sum.failed as f64 / sum.total as f64,
    };
    periods.into_iter().map(to_period).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ingesters in three zones, plus a distributor and a querier that aren't restarted.
    fn three_zone_rollout(pods_per_zone: usize, steps_json: &str) -> RolloutRun {
        let zone_group_json = |zone: &str| {
            format!(
                r#"{{"name":"zone-{zone}","count":{pods_per_zone},"target":"ingester","zones":["zone-{zone}"]}}"#
            )
        };
        let scenario = format!(
            r#"{{"name":"t","until":"1m","options":{{"settled":true,"zone_awareness_enabled":true,"groups":[{},{},{},
                {{"name":"distributor","count":1,"target":"distributor"}},{{"name":"querier","count":1,"target":"querier"}}],
                "lifecycler":{{"unregister_on_shutdown":false}},"ingester":{{"wal_replay":"30s"}},
                "deployment":{{"replacement":"6s"}}}},"steps":[{steps_json}]}}"#,
            zone_group_json("a"),
            zone_group_json("b"),
            zone_group_json("c"),
        );
        RolloutRun::new(Scenario::parse(&scenario).unwrap())
    }

    #[test]
    fn parallel_rollouts_in_three_zones_fail_all_queries() {
        let rollouts = ["a", "b", "c"]
            .map(|zone| format!(r#"{{"at":"5s","do":{{"rollout":{{"group":"zone-{zone}"}}}}}}"#));
        let outcome = three_zone_rollout(2, &rollouts.join(",")).run(1).unwrap();
        assert!(outcome.finished);
        assert!((110..150).contains(&outcome.lasts.as_secs()), "{outcome:?}");
        let query_failure_secs = outcome.failure_duration(RequestKind::Queries).as_secs();
        assert!((70..85).contains(&query_failure_secs), "{outcome:?}");
        let periods_of = |kind: RequestKind| outcome.failing.iter().filter(move |period| period.what == kind);
        assert!(periods_of(RequestKind::Queries).all(|period| period.share > 0.9), "{outcome:?}");
        // 1 of 2 ingesters in each zone is down, so half of the streams have lost at least 2 of their 3
        // replicas.
        assert!(
            periods_of(RequestKind::Pushes).all(|period| (0.3..0.7).contains(&period.share)),
            "{outcome:?}"
        );
    }

    #[test]
    fn the_rollout_operator_takes_longer_and_nothing_fails() {
        let operator = r#"{"at":"5s","do":{"operator_rollout":{"groups":["zone-a","zone-b","zone-c"]}}}"#;
        let outcome = three_zone_rollout(2, operator).run(1).unwrap();
        assert!(outcome.finished && outcome.lasts.as_secs() > 300, "{outcome:?}");
        assert_eq!(outcome.failing, []);
    }

    #[test]
    fn all_requests_fail_while_no_process_accepts_them() {
        let scenario = r#"{"name":"t","until":"1m","options":{"settled":true,"groups":[{"count":1}],"replication_factor":1},
            "steps":[{"at":"5s","do":{"rollout":{"group":"loki"}}}]}"#;
        let outcome = RolloutRun::new(Scenario::parse(scenario).unwrap()).run(1).unwrap();
        assert!(outcome.failure_duration(RequestKind::Pushes) > Duration::ZERO, "{outcome:?}");
        assert!(outcome.failure_duration(RequestKind::Queries) > Duration::ZERO, "{outcome:?}");
    }

    #[test]
    fn a_rollout_that_never_ends_stops_at_its_limit() {
        let steps = r#"{"at":"1s","do":{"kill":{"pod":"zone-a-0","dark":true}}},
            {"at":"70s","do":{"rollout":{"group":"zone-b"}}}"#;
        let mut rollout = three_zone_rollout(2, steps);
        rollout.scenario.options.deployment.restart_backoff = GoDuration::ZERO;
        rollout.limit = Duration::from_secs(400);
        let outcome = rollout.run(1).unwrap();
        assert!(!outcome.finished && outcome.lasts == rollout.limit, "{outcome:?}");
    }

    #[test]
    fn a_short_gap_does_not_end_a_failure_period() {
        let counts_per_second = |failed: &[u64]| {
            failed.iter().map(|failed| RequestCounts { failed: *failed, total: 10 }).collect::<Vec<_>>()
        };
        let periods_for = |failed: &[u64]| {
            let periods = failure_periods(RequestKind::Pushes, counts_per_second(failed).into_iter());
            periods
                .iter()
                .map(|period| (period.from.as_secs(), period.to.as_secs(), period.share))
                .collect::<Vec<_>>()
        };
        assert_eq!(periods_for(&[0, 2, 0, 0, 2, 0, 0, 0, 4]), [(1, 5, 0.1), (8, 9, 0.4)]);
        assert_eq!(periods_for(&[0, 0]), []);
    }
}
