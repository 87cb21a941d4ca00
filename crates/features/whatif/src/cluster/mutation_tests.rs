//! Changes one setting at a time. Each page has to use it, name it, or have a reason not to.
//! `tests/agreement/tuning.rs` walks the engine's own settings.

use ringside_change::event::Event;
use ringside_cluster::facts::ClusterFacts;
use ringside_config::setup::{SetupFile, read_setup};
use ringside_engine::base::time::Instant;
use ringside_plan::PlanRequest;
use ringside_simulator::share::RunLink;
use ringside_testing::sweep;

use super::agreement_tests::run_in_simulate;
use super::test_clusters::{Base, TestCluster};
use crate::compare::{Depth, comparison_route, to_web_json};
use crate::real_cluster::tests::{copy_of, read_settings};
use crate::run_view::RunView;
use crate::supplement::Supplement;
use crate::survives::report::SurvivalReport;
use crate::survives::words::explain;
use crate::{JobKind, QUESTIONS, WhatIfJob};

/// Pages, the settings that can't matter to them, and why. An empty list stands for all.
const IRRELEVANT: &[(&[&str], &[&str], &str)] = &[
    (&["size", "custom"], &[], "they ask about a cluster of their own"),
    (
        &[
            "survives",
            "lose-ingesters",
            "lose-a-zone",
            "restart",
            "replication-factor",
            "heartbeats",
            "store",
        ],
        &["stream_limit"],
        "no fault depends on the number of streams",
    ),
    (&["plan", "My cluster", "Simulate"], &["stream_limit"], "they don't know the number of streams"),
    (&[], &["compactor", "ruler"], "no push or query passes them"),
    (
        &["compare", "replication-factor", "add-ingesters", "heartbeats", "store", "plan", "My cluster"],
        &["max_chunk_age", "chunk_idle_period"],
        "they say whether unflushed lines are lost, and not how old those are",
    ),
    (
        &["Simulate", "restart"],
        &["max_chunk_age"],
        "a simulated chunk is flushed when it has been idle, which is sooner",
    ),
    (
        &["lose-ingesters", "lose-a-zone"],
        &["max_chunk_age"],
        "they only name it where other copies are left, and the mutation has one copy",
    ),
    (
        &[
            "lose-ingesters",
            "lose-a-zone",
            "replication-factor",
            "add-ingesters",
            "heartbeats",
            "store",
            "My cluster",
        ],
        &["how", "zone_percent", "manual_updates"],
        "they have no rollout",
    ),
    (&["store"], &["ring_store"], "it asks about Consul or etcd, and gives Consul to a cluster with neither"),
    (
        &["store"],
        &["storage", "volumes", "pinned", "unready_pods"],
        "no disk is lost, and no pod moves or hangs",
    ),
    (
        &["plan"],
        &["recovery", "pinned", "machines"],
        "it loses no node, and reads the update strategy itself",
    ),
    (
        &["plan"],
        &["wal_lifetime", "chunk_lifetime"],
        "an upgrade deletes an emptyDir just as it does the container's own files",
    ),
    (&["plan"], &["index_lifetime"], "a Loki that stops cleanly uploads its index"),
    (&["plan"], &["storage", "claims", "minio"], "a new image keeps every volume claim"),
    (
        &["My cluster"],
        &[
            "mode",
            "read",
            "backend",
            "distributor",
            "querier",
            "query_frontend",
            "query_scheduler",
            "index_gateway",
        ],
        "its copy is about the pods in the ingesters' ring",
    ),
];

/// The words by which a page may name a setting that changes none of its results.
const NAMED_BY: &[(&[&str], &[&str])] = &[
    (&["newer"], &["is newer than"]),
    (&["minio"], &["MinIO"]),
    (&["claims"], &["volume claim"]),
    (&["gateway"], &["gateway pod"]),
    (&["liveness_limit"], &["A probe kills"]),
    (&["wal_lifetime", "chunk_lifetime"], &["without a mount"]),
    (&["index_lifetime"], &["The index’s folder"]),
    (&["machines"], &["separate machines"]),
    (&["recovery"], &["Your Deployment"]),
    (&["wal"], &["The WAL is off"]),
    (&["how", "zone_percent"], &["rollout operator"]),
    (&["manual_updates"], &["restarts no ingester"]),
    (
        &["read", "backend", "distributor", "querier", "query_frontend", "query_scheduler", "index_gateway"],
        &["pod is away"],
    ),
];

#[derive(Clone)]
struct Output {
    /// What a page answers, or the run that it plays.
    results: String,
    footnotes: String,
}

impl Output {
    fn sentences_about(&self, setting: &str) -> Vec<&str> {
        let words =
            NAMED_BY.iter().filter(|(names, _)| names.contains(&setting)).flat_map(|(_, words)| *words);
        self.footnotes.split('.').filter(|sentence| words.clone().any(|it| sentence.contains(it))).collect()
    }
}

fn is_irrelevant(base: Base, page: &str, setting: &str) -> bool {
    // While the only pod restarts, no other could take its requests.
    if (base, page, setting) == (Base::OnePod, "plan", "unready_pods") {
        return true;
    }
    // No other pod reads its heartbeats.
    if (base, page, setting) == (Base::OnePod, "survives", "heartbeat_timeout") {
        return true;
    }
    // Clients reach distributors and query frontends, and no row stops one of those.
    if (base, page, setting) == (Base::Zones, "survives", "unready_pods") {
        return true;
    }
    // The table has the only drain, and the only lost node that could hold a gateway.
    if matches!(setting, "gateway" | "disruption_budget" | "pinned") && page != "survives" {
        return true;
    }
    // Its test sets the image's tag itself.
    if (page, setting) == ("plan", "newer") {
        return true;
    }
    let covers = |list: &[&str], name| list.is_empty() || list.contains(&name);
    IRRELEVANT.iter().any(|(pages, settings, _)| covers(pages, page) && covers(settings, setting))
}

fn pages() -> Vec<&'static str> {
    QUESTIONS.into_iter().map(|question| question.name).chain(["plan", "My cluster", "Simulate"]).collect()
}

/// `None` if the page says that it can't take this cluster.
fn render(page: &str, cluster: &TestCluster) -> Option<Output> {
    let values = cluster.text();
    match page {
        "plan" => {
            let [old, new] = ["3.5.1", "3.5.2"].map(|tag| cluster.with("loki.image.tag", tag).text());
            let mut plan = PlanRequest { old, new, ..PlanRequest::default() }.plan().unwrap();
            plan.rows.iter_mut().for_each(|row| row.line = None);
            Some(Output {
                results: format!("{:?}", (plan.headline, plan.rows, plan.rollout)),
                footnotes: plan.reason,
            })
        }
        "My cluster" => {
            let setup = read_setup(&[SetupFile::read("values.yaml", &values).unwrap()]);
            let settings = read_settings(&[&setup.reports[0].examined], setup.facts.as_ref()).unwrap();
            let shape = cluster.query("survives").unwrap().shape();
            let run = copy_of(shape.ingesters, shape.aware_zones(), settings);
            Some(Output { results: format!("{:?}", (&run.options, run.settings)), footnotes: run.about })
        }
        "Simulate" => {
            let run = run_in_simulate(&values);
            Some(Output {
                results: format!("{:?}", (&run.options, run.settings)),
                footnotes: run.about.clone(),
            })
        }
        question => render_question(question, cluster),
    }
}

/// A restart's job also holds the description itself.
fn describe_run(job: &WhatIfJob) -> String {
    match &job.kind {
        JobKind::RollingRestart(plan) => format!("{:?}", plan.cluster),
        other => format!("{other:?}"),
    }
}

fn render_question(question: &str, cluster: &TestCluster) -> Option<Output> {
    let query = cluster.query(question)?;
    let mut footnotes = query.describe_caveats();
    let results = if query.is_comparison() {
        let query = query.with(&[("after_heartbeat_timeout", "90")]);
        let html = &to_web_json(&query, Depth::Counts, &mut |_| {})["html"];
        format!(
            "{:?}",
            (
                &html["headline"],
                &html["detail"],
                &html["size"],
                &html["rows"],
                comparison_route(&query).unwrap().script()
            )
        )
    } else if query.is_survival() {
        let report = SurvivalReport::of(&query).unwrap();
        let mut table = serde_json::json!({});
        report.extend_json(&mut table);
        for row in table["table"].as_array_mut().unwrap() {
            footnotes += row["note"].take().as_str().unwrap();
        }
        let answer = report.to_answer();
        footnotes.extend([answer.headline, answer.detail]);
        table["table"].to_string()
    } else if query.runs > 0 && question != "add-ingesters" {
        let runs: Vec<_> = query.jobs().unwrap().iter().map(describe_run).collect();
        format!("{runs:?} {:?}", Supplement::of(&query).notes)
    } else {
        format!("{:?} {:?}", query.answer().unwrap(), Supplement::of(&query).notes)
    };
    Some(Output { results, footnotes })
}

/// What the reader gets by opening rows of the table: their words, and what happens in their runs.
fn open_rows(cluster: &TestCluster) -> [(String, u64); 2] {
    let shape = cluster.query("survives").unwrap().shape().deployed();
    [Event::Upgrade, Event::NodeLoss].map(|event| {
        let row = event.judge(shape).unwrap();
        let spec = RunLink::from_query_string(&RunView::new(&row, "").link).unwrap().unwrap().scenario;
        let mut simulation = spec.start().unwrap();
        simulation.run_until(Instant::START + spec.until.0);
        (explain(row.event, row.shape, row.outcome), simulation.event_count())
    })
}

fn assert_all_are_used(base: Base, one_in: usize) {
    let mut dropped = Vec::new();
    for (index, page) in pages().into_iter().enumerate() {
        // A sample has other settings for each page.
        let mutations = base.mutations().into_iter().skip(sweep::size(index % one_in, 0));
        let mut rendered = std::collections::BTreeMap::new();
        for (setting, before, after) in sweep::one_in(one_in, mutations) {
            if is_irrelevant(base, page, setting) {
                continue;
            }
            let changes_a_row = || page == "survives" && open_rows(&before) != open_rows(&after);
            let [before, after] = [&before, &after].map(|cluster| {
                rendered.entry(cluster.text()).or_insert_with(|| render(page, cluster)).clone()
            });
            if let (Some(before), Some(after)) = (before, after)
                && before.results == after.results
                && before.sentences_about(setting) == after.sentences_about(setting)
                && !changes_a_row()
            {
                dropped.push(format!("{page}: {setting}"));
            }
        }
    }
    assert_eq!(dropped, [""; 0], "{base:?}");
}

#[test]
fn every_setting_that_files_give_has_a_mutation() {
    // Values always mean Helm, and only have zones together with zone awareness. No file has the two times.
    const NOT_IN_FILES: [&str; 4] = ["platform", "zone_awareness", "flush_time", "wal_replay"];

    let mutated: Vec<_> = Base::ALL.into_iter().flat_map(Base::mutations).map(|(name, ..)| name).collect();
    let others = ClusterFacts::NAMES.iter().filter(|name| !mutated.contains(name));
    assert_eq!(Vec::from_iter(others.copied()), NOT_IN_FILES);
}

#[test]
fn every_page_uses_or_names_each_setting_of_one_pod() {
    assert_all_are_used(Base::OnePod, 6);
}

#[test]
fn every_page_uses_or_names_each_setting_of_three_pods() {
    assert_all_are_used(Base::ThreePods, 24);
}

#[test]
fn every_page_uses_or_names_each_setting_of_zones() {
    assert_all_are_used(Base::Zones, 30);
}
