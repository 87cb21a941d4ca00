//! Holds the other questions, My cluster, `config` and `check` to the table's upgrade. `tests/agreement/` has the pages
//! that run events themselves.

use ringside_change::cluster::Cluster;
use ringside_change::event::Event;
use ringside_change::harm::Harm;
use ringside_change::outcome::{EventOutcome, LineOutcome};
use ringside_change::release::{to_cluster, to_run};
use ringside_cluster::facts::{Judgement, LineHarm};
use ringside_cluster::shape::ClusterShape;
use ringside_config::Severity;
use ringside_config::setup::{Setup, SetupFile, read_layers, read_setup};
use ringside_engine::sim::Scenario;
use ringside_plan::PlanRequest;
use ringside_simulator::setup::tab_cluster::TabCluster;
use ringside_simulator::share::RunLink;
use ringside_testing::sweep;
use serde_json::json;

use super::reading::ClusterReading;
use super::test_clusters::{Base, TestCluster};
use crate::real_cluster::tests::{copy_of, read_settings};
use crate::survives::summary::Summary;
use crate::survives::tests::upgrade_row;
use crate::{QUESTIONS, WhatIfQuery, page_state};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Loss {
    None,
    Unflushed,
    All,
    /// The files don't settle it.
    Possible,
}

#[derive(Debug)]
struct Case {
    files: &'static [&'static str],
    ingesters: usize,
    zones: usize,
    factor: usize,
    loss: Loss,
}

const fn case(files: &'static [&'static str], [ingesters, zones, factor]: [usize; 3], loss: Loss) -> Case {
    Case { files, ingesters, zones, factor, loss }
}

const CASES: &[Case] = &[
    case(&["version-range.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["no-version.yaml"], [3, 0, 3], Loss::Possible),
    case(&["no-volumes-no-flush.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["volume-in-memory.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["chunks-on-an-empty-dir.yaml"], [1, 0, 1], Loss::All),
    case(&["own-claim.yaml"], [1, 0, 1], Loss::None),
    case(&["count-by-default.yaml"], [3, 0, 3], Loss::None),
    case(&["no-ruler-bucket.yaml"], [3, 0, 3], Loss::None),
    case(&["on-delete.yaml"], [6, 3, 3], Loss::None),
    case(&["old-chart-as-subchart.yaml"], [3, 0, 1], Loss::None),
    case(&["stack.yaml"], [1, 0, 1], Loss::All),
    case(&["stack-with-volume.yaml"], [1, 0, 1], Loss::None),
    case(&["values-and-set.tf"], [1, 0, 1], Loss::None),
    case(&["kustomization.yaml", "values.yaml"], [3, 0, 3], Loss::None),
    case(&["values.yaml", "release.tf"], [3, 0, 3], Loss::None),
    case(&["base.yaml", "prod.yaml"], [1, 0, 1], Loss::None),
];

pub(super) fn fixture(name: &str) -> String {
    std::fs::read_to_string(format!("{}/../../../tests/fixtures/clusters/{name}", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

pub(super) fn query_for(question: &str, names: &[&str]) -> WhatIfQuery {
    let texts: Vec<_> = names.iter().map(|name| fixture(name)).collect();
    let files: Vec<_> = names.iter().copied().zip(texts.iter().map(String::as_str)).collect();
    let mut query = WhatIfQuery::new(question).unwrap();
    ClusterReading::of_files(&files).unwrap().apply(&mut query, &[]).unwrap();
    query
}

fn read(files: &[(&str, &str)]) -> Setup {
    read_setup(&Vec::from_iter(files.iter().map(|(name, text)| SetupFile::read(name, text).unwrap())))
}

impl Case {
    /// What `config`, `check` and My cluster start from.
    fn setup(&self) -> Setup {
        let texts: Vec<_> = self.files.iter().map(|name| fixture(name)).collect();
        read(&Vec::from_iter(self.files.iter().copied().zip(texts.iter().map(String::as_str))))
    }
}

impl From<LineHarm> for Loss {
    fn from(harm: LineHarm) -> Self {
        match harm {
            LineHarm::AllLost => Self::All,
            LineHarm::UnflushedLost => Self::Unflushed,
            _ => Self::None,
        }
    }
}

impl From<Judgement> for Loss {
    fn from(judgement: Judgement) -> Self {
        match judgement {
            Judgement::Known(harm) => harm.into(),
            _ => Self::Possible,
        }
    }
}

/// Without a spare, requests fail until gossip has spread that an ingester leaves. Chance decides whether a run has one
/// in that moment.
const MOMENT_SECS: u64 = 5;

/// What a restart of all ingesters does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Restart {
    pushes_fail: bool,
    queries_fail: bool,
    loss: Loss,
}

impl From<EventOutcome> for Restart {
    fn from(EventOutcome { pushes, queries, lines, .. }: EventOutcome) -> Self {
        let loss = match lines {
            LineOutcome::AllLost => Loss::All,
            LineOutcome::UnflushedLost => Loss::Unflushed,
            _ => Loss::None,
        };
        Self {
            pushes_fail: pushes.failing_seconds > MOMENT_SECS,
            queries_fail: queries.failing_seconds > MOMENT_SECS,
            loss,
        }
    }
}

impl From<Harm> for Restart {
    fn from(harm: Harm) -> Self {
        Self {
            pushes_fail: harm.pushes_fail.as_secs() > MOMENT_SECS,
            queries_fail: harm.queries_fail.as_secs() > MOMENT_SECS,
            loss: harm.lines.into(),
        }
    }
}

/// Restarts the ingesters of runs as the table does, once for each cluster.
struct Restarter {
    table: Cluster,
    results: Vec<(Cluster, Restart)>,
}

impl Restarter {
    fn restart(&mut self, spec: &Scenario) -> Restart {
        let mut cluster = Cluster::new(spec.options.clone(), self.table.strategy.unwrap());
        cluster.settings = spec.settings;
        // A link may show first tries, and have clients and tokens that suit its question.
        cluster.settings.query_tries = self.table.settings.query_tries;
        cluster.options.workload = self.table.options.workload.clone();
        cluster.options.lifecycler.num_tokens = self.table.options.lifecycler.num_tokens;

        if let Some((_, restart)) = self.results.iter().find(|(known, _)| *known == cluster) {
            return *restart;
        }
        let restart = Event::Upgrade.script(cluster.clone()).record(&mut |_| {}).unwrap().harm.into();
        self.results.push((cluster, restart));
        restart
    }
}

pub(super) fn run_in_simulate(values: &str) -> Scenario {
    let state = page_state::apply(
        &json!({ "name": "survives" }),
        &[json!({ "change": { "add": [{ "text": values }] } })],
    )
    .unwrap();
    let carried = TabCluster::parse(state["cluster"].as_str().unwrap()).facts();
    to_run(ClusterShape::settle(&carried))
}

/// The pages that say something else about this cluster than the table.
fn find_dissenters(cluster: &TestCluster) -> Vec<String> {
    let values = cluster.text();
    let table = cluster.query("survives").unwrap();
    let shape = table.shape();
    let expected = Restart::from(upgrade_row(&table).0[0]);
    let mut restarter = Restarter { table: to_cluster(shape), results: Vec::new() };
    let mut restarts = vec![("Simulate".to_owned(), restarter.restart(&run_in_simulate(&values)))];

    for question in QUESTIONS.into_iter().skip(1) {
        let Some(query) = cluster.query(question.name) else { continue };
        // These have no cluster of the reader's.
        if query.setting("ingesters").is_none() {
            continue;
        }
        if query.shape() != shape {
            restarts
                .push((question.name.into(), Event::Upgrade.judge(query.shape()).unwrap().outcome.into()));
        }
        if let Some(link) = query.answer().unwrap().link {
            let spec = RunLink::from_query_string(&link).unwrap().unwrap().scenario;
            restarts.push((format!("the run of {}", question.name), restarter.restart(&spec)));
        }
    }

    let Setup { reports, facts } = read(&[("values.yaml", &values)]);
    let report = &reports[0].examined;
    let settings = read_settings(&[report], facts.as_ref()).unwrap();
    let copy = copy_of(shape.ingesters, shape.aware_zones(), settings);
    restarts.push(("My cluster".into(), restarter.restart(&copy)));

    restarts.retain(|(_, restart)| *restart != expected);
    let mut dissenters: Vec<_> =
        restarts.into_iter().map(|(page, it)| format!("{page} has {it:?}, not {expected:?}")).collect();
    if report.findings.iter().any(|finding| finding.rule == "RESTART-LOSS") != (expected.loss != Loss::None) {
        dissenters.push("config".into());
    }
    if Summary::of_files(&[("values.yaml", &values)]).unwrap().headline != table.answer().unwrap().headline {
        dissenters.push("check".into());
    }
    dissenters
}

fn assert_agreement(clusters: impl Iterator<Item = (&'static str, TestCluster)>) {
    let mut failures = Vec::new();
    for (name, cluster) in clusters {
        let label = |page| format!("{:?}, {name}: {page}", cluster.base);
        failures.extend(find_dissenters(&cluster).into_iter().map(label));
    }
    assert_eq!(failures, [""; 0]);
}

/// The usual cluster, and those whose restart has another outcome.
fn variations(base: Base) -> impl Iterator<Item = (&'static str, TestCluster)> {
    const DECIDING: [&str; 8] = [
        "volumes",
        "flush_on_shutdown",
        "grace_period",
        "wal",
        "replication_factor",
        "unregister_on_shutdown",
        "how",
        "recovery",
    ];

    let deciding = base.mutations().into_iter().filter(|(name, ..)| DECIDING.contains(name));
    [("usual", base.cluster())].into_iter().chain(deciding.map(|(name, _, after)| (name, after)))
}

#[test]
fn all_pages_agree_on_one_pod() {
    let on_an_empty_dir = Base::OnePod.cluster().on_empty_dirs();
    assert_agreement(
        [("chunks", on_an_empty_dir)].into_iter().chain(sweep::one_in(4, variations(Base::OnePod))),
    );
}

#[test]
fn all_pages_agree_on_three_pods_and_on_zones() {
    for base in [Base::Zones, Base::ThreePods] {
        assert_agreement(variations(base).take(sweep::size(1, usize::MAX)));
    }
}

#[test]
fn the_reader_and_the_judge_are_right() {
    for case in CASES {
        let facts = case.setup().facts.unwrap();
        assert_eq!(Loss::from(facts.durability.judge_restart()), case.loss, "{case:?}");

        let numbers = [facts.ingesters, facts.zones, facts.replication_factor].map(|fact| fact.known());
        assert_eq!(numbers, [case.ingesters, case.zones, case.factor].map(Some), "{case:?}");
    }
}

#[test]
fn config_and_check_name_the_loss_and_raise_no_false_alarm() {
    for case in CASES {
        let findings: Vec<_> = case.setup().reports.into_iter().flat_map(|it| it.examined.findings).collect();
        let names_loss = findings.iter().any(|finding| finding.rule == "RESTART-LOSS");

        assert_eq!(names_loss, case.loss != Loss::None, "{case:?}");
        assert!(findings.iter().all(|finding| finding.severity < Severity::Act), "{case:?}: {findings:?}");
    }
}

#[test]
fn the_link_to_a_plan_keeps_the_loss_even_if_it_masks_the_store_as_released_links_do() {
    for case in CASES {
        let [name] = case.files else { continue };
        if name.ends_with(".tf") {
            continue;
        }
        let link = PlanRequest { new: fixture(name), ..PlanRequest::default() }.to_link().expect(name);
        let linked = PlanRequest::from_link(&link).unwrap().new;
        let masked = linked.replace("_store: s3", "_store: x").replace("_store: filesystem", "_store: x");

        for values in [linked, masked] {
            let facts = read_layers(&[("", &values)]).unwrap();
            assert_eq!(Loss::from(facts.durability.judge_restart()), case.loss, "{case:?}");
        }
    }
}

#[test]
fn the_comparison_agrees() {
    for case in CASES {
        let query = query_for("compare", case.files);
        let answer = query.answer().unwrap().to_json(&query);
        let lost_share = &answer["points"][0]["metrics"]["restart_lines_lost"]["value"];

        let numbers = ["ingesters", "zones", "replication_factor"].map(|name| query.number_value(name));
        assert_eq!(numbers, [case.ingesters, case.zones, case.factor], "{case:?}");
        assert_eq!(lost_share, f64::from(case.loss != Loss::None), "{case:?}");
        assert_eq!(query.open_questions().len(), usize::from(case.loss == Loss::Possible), "{case:?}");
    }
}

#[test]
fn the_table_is_right() {
    for case in CASES {
        let (outcomes, _) = upgrade_row(&query_for("survives", case.files));
        let losses = outcomes.into_iter().map(|outcome| Restart::from(outcome).loss);

        assert_eq!(
            losses.reduce(|a, b| if a == b { a } else { Loss::Possible }),
            Some(case.loss),
            "{case:?}"
        );
    }
}
