//! Changes one setting at a time. Each page has to use it, name it, or have a reason not to.

use ringside_change::release::to_cluster;
use ringside_cluster::facts::ClusterFacts;
use ringside_config::setup::{SetupFile, read_setup};
use ringside_plan::PlanRequest;
use ringside_testing::sweep;

use super::agreement_tests::run_in_simulate;
use super::test_clusters::{Base, TestCluster};
use crate::all_questions;
use crate::breaking_points::tests::{describe_card_input, read_settings};
use crate::compare::{Depth, comparison_route, to_web_json};
use crate::supplement::Supplement;
use crate::survives::report::SurvivalReport;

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
        &["Simulate"],
        &["max_chunk_age"],
        "a simulated chunk is flushed when it has been idle, which is sooner",
    ),
    (
        &["lose-ingesters", "lose-a-zone"],
        &["max_chunk_age"],
        "they only name it where other copies are left, and the mutation has one copy",
    ),
    (
        &["lose-ingesters", "lose-a-zone", "replication-factor", "add-ingesters", "heartbeats", "store"],
        &["how", "zone_percent", "manual_updates"],
        "they have no rollout",
    ),
    (&["store"], &["ring_store"], "it asks about Consul or etcd, and gives Consul to a cluster with neither"),
    (&["store"], &["storage", "unready_pods"], "no disk is lost, and no pod hangs"),
    (&["plan"], &["recovery"], "it loses no node, and reads the update strategy itself"),
    (
        &["plan"],
        &["wal_lifetime", "chunk_lifetime"],
        "an upgrade deletes an emptyDir just as it does the container's own files",
    ),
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
        "the card is about the pods in the ingesters' ring",
    ),
];

fn is_irrelevant(base: Base, page: &str, setting: &str) -> bool {
    // While the only pod restarts, no other could take its requests.
    if (base, page, setting) == (Base::OnePod, "plan", "unready_pods") {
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
    all_questions().map(|question| question.name).chain(["plan", "My cluster", "Simulate"]).collect()
}

/// What a page says or simulates, without the places that only repeat its settings.
fn render(page: &str, cluster: &TestCluster) -> String {
    let values = cluster.text();
    match page {
        "plan" => {
            let [old, new] = ["3.5.1", "3.5.2"].map(|tag| cluster.with("loki.image.tag", tag).text());
            let mut plan = PlanRequest { old, new, ..PlanRequest::default() }.plan().unwrap();
            plan.rows.iter_mut().for_each(|row| row.line = None);
            format!("{:?}", (plan.headline, plan.reason, plan.rows, plan.rollout))
        }
        "My cluster" => {
            let setup = read_setup(&[SetupFile::read("values.yaml", &values).unwrap()]);
            let settings = read_settings(&[&setup.reports[0].examined], setup.facts.as_ref()).unwrap();
            let shape = cluster.query("survives").unwrap().shape();
            describe_card_input(shape.ingesters, shape.aware_zones(), settings)
        }
        "Simulate" => format!("{:?}", run_in_simulate(&values)),
        question => render_question(question, cluster),
    }
}

fn render_question(question: &str, cluster: &TestCluster) -> String {
    // A refusal names what the question can't take.
    let Some(query) = cluster.query(question) else { return cluster.text() };
    let answer = if query.is_comparison() {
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
        format!("{:?} {} {:?}", report.to_answer(), table["table"], to_cluster(query.shape()))
    } else if query.runs > 0 && question != "add-ingesters" {
        format!("{:?} {:?}", query.jobs().unwrap(), Supplement::of(&query).notes)
    } else {
        format!("{:?} {:?}", query.answer().unwrap(), Supplement::of(&query).notes)
    };
    answer + &query.describe_caveats()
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
            let [before, after] = [before, after].map(|cluster| {
                rendered.entry(cluster.text()).or_insert_with(|| render(page, &cluster)).clone()
            });
            if before == after {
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
