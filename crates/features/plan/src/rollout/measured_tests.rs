//! Holds the plan's predictions against rollouts of real Loki, and against the table of both in the docs.

use std::time::Duration;

use ringside_change::cluster::Cluster;
use ringside_change::driver::ChangeScript;
use ringside_change::stage::{Stage, StageEnd};
use ringside_cluster::shape::Strategy;
use ringside_engine::sim::experiment::rolling_update::{RequestKind, RolloutOutcome};
use ringside_engine::sim::{Command, Scenario};
use serde::Deserialize;

use crate::service_gap::ServiceGap;
use crate::{Plan, PlanRequest, PlanVerdict};

const METHODS_PAGE: &str = include_str!("../../../../../docs/dev/measuring.md");
const ACCURACY_PAGE: &str = include_str!("../../../../../docs/accuracy.md");
/// The streams in each push of the real runs.
const STREAMS_PER_PUSH: usize = 20;

#[derive(Deserialize)]
struct RealRun {
    name: String,
    values: String,
    edit: (String, String),
    flush: u32,
    wal_replay: u32,
    overloaded: bool,
    measured: Counts,
}

/// The duration of a rollout, and how many requests fail or are slow if 1 of each kind is sent a second.
#[derive(Debug, Deserialize)]
struct Counts {
    seconds: u64,
    pushes: u64,
    queries: u64,
    slow: u64,
}

fn real_runs() -> Vec<RealRun> {
    serde_json::from_str(include_str!("../../../../../tests/fixtures/rollouts/runs.json")).unwrap()
}

impl RealRun {
    fn request(&self) -> PlanRequest {
        let path =
            format!("{}/../../../tests/fixtures/rollouts/{}.yaml", env!("CARGO_MANIFEST_DIR"), self.values);
        let old = std::fs::read_to_string(path).unwrap();
        let new = old.replacen(&self.edit.0, &self.edit.1, 1);
        let settings = [("flush_time", self.flush), ("wal_replay", self.wal_replay)];
        let settings = settings.map(|(key, secs)| (key.to_owned(), secs.to_string())).into();
        PlanRequest { old, new, settings, ..PlanRequest::default() }
    }

    fn predict(&self) -> Counts {
        let mut comparison = self.request().build_comparison().unwrap();
        comparison.simulate();
        let run = comparison.simulation.as_ref().unwrap();
        count_requests(&run.outcome, run.slow_queries, &comparison.gaps())
    }
}

fn count_requests(outcome: &RolloutOutcome, slow: Duration, gaps: &[ServiceGap]) -> Counts {
    let count_failures = |kind: RequestKind| {
        let streams = if kind == RequestKind::Pushes { STREAMS_PER_PUSH } else { 1 };
        let in_ring = outcome.failing.iter().filter(|period| period.what == kind);
        let in_ring = in_ring.map(|period| {
            (period.from, period.to, 1.0 - std::iter::repeat_n(1.0 - period.share, streams).product::<f64>())
        });
        let before_ring = gaps.iter().flat_map(|gap| &gap.periods).filter(|period| period.what == kind);
        let periods: Vec<_> =
            in_ring.chain(before_ring.map(|period| (period.from, period.to, period.share))).collect();
        let chance_at = |time: Duration| {
            let current = periods.iter().filter(|(from, to, _)| (*from..*to).contains(&time));
            current.map(|(_, _, chance)| *chance).fold(0.0, f64::max)
        };
        let end = periods.iter().map(|(_, to, _)| to.as_secs()).max().unwrap_or(0);
        (0..end).map(Duration::from_secs).map(chance_at).sum::<f64>().round() as u64
    };
    Counts {
        seconds: outcome.lasts.as_secs(),
        pushes: count_failures(RequestKind::Pushes),
        queries: count_failures(RequestKind::Queries),
        slow: slow.as_secs(),
    }
}

fn is_close(predicted: &Counts, measured: &Counts) -> bool {
    let pairs = [(predicted.pushes, measured.pushes), (predicted.queries, measured.queries)];
    pairs.into_iter().all(|(predicted, measured)| predicted.abs_diff(measured) <= 10.max(measured / 4))
}

fn table_row(name: &str, predicted: &Counts, measured: &Counts) -> String {
    let cell = |count: fn(&Counts) -> u64| format!("{} / {}", count(predicted), count(measured));
    let cells = [cell(|c| c.seconds), cell(|c| c.pushes), cell(|c| c.queries), cell(|c| c.slow)];
    format!("| {name} | {} |", cells.join(" | "))
}

#[test]
fn as_many_requests_fail_as_in_real_rollouts_and_the_docs_say_so() {
    let runs = real_runs();
    let mut rows = Vec::new();
    let mut miss_count = 0;
    for run in &runs {
        let predicted = run.predict();
        let name = format!("{}{}", run.name, if run.overloaded { " (overloaded)" } else { "" });
        let row = table_row(&name, &predicted, &run.measured);
        assert!(run.overloaded || is_close(&predicted, &run.measured), "{row}");
        miss_count += usize::from(!is_close(&predicted, &run.measured));
        rows.push(row);
    }
    let overloaded_count = runs.iter().filter(|run| run.overloaded).count();
    // The next test has one more run.
    let calm_count = runs.len() - overloaded_count + 1;
    assert!(METHODS_PAGE.contains(&format!("the {calm_count} runs without overload")));
    assert!(METHODS_PAGE.contains(&format!("In {miss_count} of the {overloaded_count} overloaded runs")));
    assert!(ACCURACY_PAGE.contains(&format!("In {calm_count} rollouts,")));

    let table = rows.join("\n");
    assert!(METHODS_PAGE.contains(&table), "docs/dev/measuring.md needs these rows:\n{table}");
}

#[test]
fn as_many_requests_fail_as_when_one_of_two_real_ingesters_was_gone() {
    let scenario = r#"{"name":"t","until":"3m","options":{"settled":true,"groups":[
        {"name":"ingester","count":2,"target":"ingester"},{"name":"distributor","count":1,"target":"distributor"},
        {"name":"querier","count":1,"target":"querier"}]}}"#;
    let cluster = Cluster::new(Scenario::parse(scenario).unwrap().options, Strategy::Rolling);
    let pod = || "ingester-1".to_owned();
    let stages = vec![
        Stage::new([Command::Terminate { pod: pod() }], StageEnd::Elapsed(Duration::from_secs(78))),
        Stage::new([Command::Start { pod: pod(), rename: None, address: None }], StageEnd::Ready),
    ];
    let run = ChangeScript::new(cluster.to_spec(), stages).run().unwrap();
    let predicted = count_requests(&run.outcome, run.slow_queries(), &[]);
    let measured = Counts { seconds: 117, pushes: 80, queries: 63, slow: 14 };
    let row = table_row("1 of 2 ingesters gone for 78 s", &predicted, &measured);
    assert!(is_close(&predicted, &measured) && METHODS_PAGE.contains(&row), "{row}");
}

/// The plan of a real run, with `extra` replaced in both files.
fn plan_of(name: &str, extra: (&str, &str)) -> Plan {
    let request = real_runs().iter().find(|run| run.name == name).unwrap().request();
    let [old, new] = [&request.old, &request.new].map(|text| text.replace(extra.0, extra.1));
    PlanRequest { old, new, ..request }.plan().unwrap()
}

#[test]
fn a_lone_distributor_and_frontend_are_named_and_a_second_one_avoids_the_outage() {
    let name = "3 without zones, new image for all pods";
    let single = plan_of(name, ("", ""));
    assert!(single.headline.ends_with("stops all pushes and queries for 6 seconds."), "{}", single.headline);
    // The frontend tries again for longer than the lone querier is away.
    assert!(single.reason.starts_with("distributor and queryFrontend have only 1 pod"), "{}", single.reason);
    let doubled = plan_of(name, ("{replicas: 1}", "{replicas: 2}"));
    assert_eq!(doubled.verdict, PlanVerdict::Safe);
    assert!(doubled.reason.contains("clients have to retry"), "{}", doubled.reason);
}

#[test]
fn single_binaries_fail_requests_until_their_service_leaves_out_unready_pods() {
    let name = "3 single binaries, new image";
    let headline = plan_of(name, ("", "")).headline;
    assert!(headline.ends_with("a third of the pushes and queries for 19 seconds."), "{headline}");
    let fixed = plan_of(name, ("{replicas: 3}", "{replicas: 3, service: {publishNotReadyAddresses: false}}"));
    assert_eq!(fixed.verdict, PlanVerdict::Safe);
}

#[test]
fn only_ingesters_without_volumes_hide_their_recent_logs() {
    let warns = |name| plan_of(name, ("", "")).reason.contains("can lack recent logs");
    assert!(warns("3 in zones, slow") && !warns("6 in zones, volumes, slow"));
}

#[test]
fn a_rollout_is_simulated_even_if_queriers_cannot_read_the_ingesters_disks() {
    let old = "# helm.sh/chart: loki-7.3.0
deploymentMode: Distributed
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
distributor: {replicas: 1}
querier: {replicas: 1}
ingester: {replicas: 3, persistence: {enabled: false}}
loki:
  image: {tag: 3.6.1}
  storage: {bucketNames: {chunks: a, ruler: b}}
  storage_config: {filesystem: {directory: /var/loki/chunks}}
  schemaConfig:
    configs: [{from: 2024-04-01, store: tsdb, schema: v13, object_store: filesystem, index: {prefix: i, period: 24h}}]";
    let request =
        PlanRequest { old: old.into(), new: old.replace("3.6.1", "3.6.2"), ..PlanRequest::default() };

    assert!(request.plan().unwrap().rollout.is_some());
}
