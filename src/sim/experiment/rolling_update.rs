//! A rollout, second by second: how long it takes, and which requests fail meanwhile.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::{
    Command, Pod, Scenario, Simulation, SimulationError, Span, TimedCommand, WorkloadChange, WorkloadOptions,
};

/// A scenario with a rollout in it, which runs until every pod is ready again.
///
/// It has clients of its own instead of the scenario's, so that each second has many pushes and queries.
#[derive(Debug, Clone)]
pub struct Rolling {
    pub scenario: Scenario,
    /// How long it may take.
    pub limit: Duration,
}

/// What came of a rollout.
#[derive(Debug, Clone, PartialEq)]
pub struct Outcome {
    /// From the first restart until the last pod is ready.
    pub lasts: Duration,
    /// When requests failed, in the order of time.
    pub failing: Vec<Failing>,
    /// Whether it ended within its limit.
    pub finished: bool,
}

/// A time in which requests failed, in whole seconds since the first restart.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Failing {
    pub what: What,
    pub from: Duration,
    pub to: Duration,
    /// The share of queries that failed; for pushes, the share of streams that can't be written. A push of many streams
    /// fails if one of them does.
    pub share: f64,
}

/// A kind of request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum What {
    Pushes,
    Queries,
}

const SECOND: Duration = Duration::from_secs(1);
/// Pushes a second for each ingester. Each is of one stream, and the more ingesters there are, the fewer streams are
/// affected at a time.
const PUSHES: u32 = 3;
const QUERIES: u32 = 2;
const STREAMS: u32 = 10_000;
/// So many seconds without a failure may be chance.
const GAP: usize = 2;

impl Rolling {
    pub const fn new(scenario: Scenario) -> Self {
        Self { scenario, limit: Duration::from_secs(3600) }
    }

    /// When the first pod has to stop.
    fn begins(&self) -> Duration {
        let stops = |timed: &&TimedCommand| {
            matches!(
                timed.command,
                Command::Rollout { .. }
                    | Command::OperatorRollout { .. }
                    | Command::Terminate { .. }
                    | Command::Kill { .. }
                    | Command::Scale { .. }
            )
        };
        self.scenario.steps.iter().filter(stops).map(|timed| timed.at.0).min().unwrap_or_default()
    }

    /// Runs it.
    pub fn run(&self, seed: u64) -> Result<Outcome, SimulationError> {
        let begins = self.begins();
        let mut simulation = Simulation::of(&self.measured(seed, begins))?;
        let last_step = self.scenario.steps.iter().map(|timed| timed.at.0).max().unwrap_or_default();
        let (begin, last_step) = (Instant::START + begins, Instant::START + last_step);
        simulation.run_until(begin);
        let mut seconds = Vec::new();
        let mut finished = false;
        while !finished && simulation.now() < begin + self.limit {
            let before = simulation.world.ledger.tally;
            simulation.run_until(simulation.now() + SECOND);
            let after = simulation.world.ledger.tally;
            seconds.push([
                Requests::of(after.pushes_failed - before.pushes_failed, after.pushes_ok - before.pushes_ok),
                Requests::of(
                    after.queries_failed - before.queries_failed,
                    after.queries_ok - before.queries_ok,
                ),
            ]);
            finished = simulation.now() > last_step && !simulation.is_rolling() && all_are_ready(&simulation);
        }
        let of = |what: What| stretches(what, seconds.iter().map(move |second| second[what as usize]));
        let mut failing = [of(What::Pushes), of(What::Queries)].concat();
        failing.sort_by_key(|one| (one.from, one.what));
        Ok(Outcome { lasts: simulation.now().since(begin), failing, finished })
    }

    /// The scenario with the clients that measure.
    fn measured(&self, seed: u64, begins: Duration) -> Scenario {
        let mut scenario = Scenario { seed, until: Span(begins + self.limit), ..self.scenario.clone() };
        scenario.options.journal = 0;
        // Requests don't depend on the other rings, whose heartbeats are most of the work. Only the pattern ingester's
        // delays readiness.
        let is_named = |name: &String| {
            let names =
                |timed: &TimedCommand| matches!(&timed.command, Command::Forget { ring, .. } if ring == name);
            name == "pattern-ingester" || self.scenario.steps.iter().any(names)
        };
        scenario.options.lifecycler.rings.retain(is_named);
        let ingesters = scenario.options.groups.iter().filter(|group| group.target.has_ingester());
        let ingesters = ingesters.map(|group| group.count as u32).sum::<u32>();
        let own = &mut scenario.options.workload;
        *own = WorkloadOptions {
            tenant: std::mem::take(&mut own.tenant),
            streams: STREAMS,
            ..Default::default()
        };
        scenario.steps.retain(|timed| !matches!(timed.command, Command::Workload(_)));
        let clients = WorkloadChange {
            pushes_per_second: Some((ingesters * PUSHES).clamp(12, 90)),
            queries_per_second: Some(QUERIES),
            ..WorkloadChange::default()
        };
        let command = Command::Workload(clients);
        scenario.steps.push(TimedCommand { at: Span(begins), command, note: String::new() });
        scenario
    }
}

impl Outcome {
    /// In how many seconds at least one of these requests failed.
    pub fn fails_for(&self, what: What) -> Duration {
        self.failing.iter().filter(|one| one.what == what).map(|one| one.to - one.from).sum()
    }
}

/// Requests of a second.
#[derive(Debug, Clone, Copy, Default)]
struct Requests {
    failed: u64,
    all: u64,
}

impl Requests {
    /// Clients never pause, so if no request was answered, no process took any.
    fn of(failed: u64, ok: u64) -> Self {
        match failed + ok {
            0 => Self { failed: 1, all: 1 },
            all => Self { failed, all },
        }
    }
}

fn all_are_ready(simulation: &Simulation) -> bool {
    let is_wanted = |pod: &&Pod| !pod.foreign && pod.ordinal < simulation.wanted(pod.group as usize);
    simulation.pods.iter().filter(is_wanted).all(|pod| simulation.is_ready(pod.index))
}

/// The times in which some of these requests failed.
fn stretches(what: What, seconds: impl Iterator<Item = Requests>) -> Vec<Failing> {
    let mut found: Vec<(usize, usize, Requests)> = Vec::new();
    let mut since = Requests::default();
    for (second, now) in seconds.enumerate() {
        since = Requests { failed: since.failed + now.failed, all: since.all + now.all };
        if now.failed == 0 {
            continue;
        }
        match found.last_mut().filter(|(_, to, _)| second - *to <= GAP) {
            Some((_, to, sum)) => {
                *to = second + 1;
                *sum = Requests { failed: sum.failed + since.failed, all: sum.all + since.all };
            }
            None => found.push((second, second + 1, now)),
        }
        since = Requests::default();
    }
    let failing = |(from, to, sum): (usize, usize, Requests)| Failing {
        what,
        from: SECOND * from as u32,
        to: SECOND * to as u32,
        share: sum.failed as f64 / sum.all as f64,
    };
    found.into_iter().map(failing).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ingesters in 3 zones, beside a distributor and a querier that stay.
    fn zones(per_zone: usize, restart: &str) -> Rolling {
        let zone = |zone: &str| {
            format!(
                r#"{{"name":"zone-{zone}","count":{per_zone},"target":"ingester","zones":["zone-{zone}"]}}"#
            )
        };
        let scenario = format!(
            r#"{{"name":"t","until":"1m","options":{{"settled":true,"zone_awareness_enabled":true,"groups":[{},{},{},
                {{"name":"distributor","count":1,"target":"distributor"}},{{"name":"querier","count":1,"target":"querier"}}],
                "lifecycler":{{"unregister_on_shutdown":false}},"ingester":{{"wal_replay":"30s"}},
                "deployment":{{"replacement":"6s"}}}},"steps":[{restart}]}}"#,
            zone("a"),
            zone("b"),
            zone("c"),
        );
        Rolling::new(Scenario::parse(&scenario).unwrap())
    }

    #[test]
    fn three_zones_that_restart_side_by_side_stop_all_queries() {
        let each = ["a", "b", "c"]
            .map(|zone| format!(r#"{{"at":"5s","do":{{"rollout":{{"group":"zone-{zone}"}}}}}}"#));
        let outcome = zones(2, &each.join(",")).run(1).unwrap();
        assert!(outcome.finished);
        assert!((110..150).contains(&outcome.lasts.as_secs()), "{outcome:?}");
        let queries = outcome.fails_for(What::Queries).as_secs();
        assert!((70..85).contains(&queries), "{outcome:?}");
        let of = |what: What| outcome.failing.iter().filter(move |one| one.what == what);
        assert!(of(What::Queries).all(|one| one.share > 0.9), "{outcome:?}");
        // Of 2 ingesters in each zone 1 is away, so half of the streams have lost 2 of their 3 copies or more.
        assert!(of(What::Pushes).all(|one| (0.3..0.7).contains(&one.share)), "{outcome:?}");
    }

    #[test]
    fn the_rollout_operator_takes_longer_and_nothing_fails() {
        let operator = r#"{"at":"5s","do":{"operator_rollout":{"groups":["zone-a","zone-b","zone-c"]}}}"#;
        let outcome = zones(2, operator).run(1).unwrap();
        assert!(outcome.finished && outcome.lasts.as_secs() > 300, "{outcome:?}");
        assert_eq!(outcome.failing, []);
    }

    #[test]
    fn where_no_process_takes_requests_all_of_them_fail() {
        let scenario = r#"{"name":"t","until":"1m","options":{"settled":true,"groups":[{"count":1}],"replication_factor":1},
            "steps":[{"at":"5s","do":{"rollout":{"group":"loki"}}}]}"#;
        let outcome = Rolling::new(Scenario::parse(scenario).unwrap()).run(1).unwrap();
        assert!(outcome.fails_for(What::Pushes) > Duration::ZERO, "{outcome:?}");
        assert!(outcome.fails_for(What::Queries) > Duration::ZERO, "{outcome:?}");
    }

    #[test]
    fn a_rollout_that_never_ends_stops_at_its_limit() {
        let dead = r#"{"at":"1s","do":{"kill":{"pod":"zone-a-0","dark":true}}},
            {"at":"70s","do":{"rollout":{"group":"zone-b"}}}"#;
        let mut rolling = zones(2, dead);
        rolling.scenario.options.deployment.restart_backoff = Span::ZERO;
        rolling.limit = Duration::from_secs(400);
        let outcome = rolling.run(1).unwrap();
        assert!(!outcome.finished && outcome.lasts == rolling.limit, "{outcome:?}");
    }

    #[test]
    fn a_lucky_second_does_not_end_a_stretch() {
        let seconds = |failed: &[u64]| {
            Vec::from_iter(failed.iter().map(|failed| Requests { failed: *failed, all: 10 }))
        };
        let found = |failed: &[u64]| {
            let found = stretches(What::Pushes, seconds(failed).into_iter());
            Vec::from_iter(found.iter().map(|one| (one.from.as_secs(), one.to.as_secs(), one.share)))
        };
        assert_eq!(found(&[0, 2, 0, 0, 2, 0, 0, 0, 4]), [(1, 5, 0.1), (8, 9, 0.4)]);
        assert_eq!(found(&[0, 0]), []);
    }
}
