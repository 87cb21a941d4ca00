use serde_json::{Value, json};

use super::agreement_tests::{fixture, query_for};
use super::examples::EXAMPLES;
use crate::{WhatIfQuery, page_state};

fn open(name: &str, link: &str, cluster: &Value) -> Value {
    let settings = WhatIfQuery::new(name).unwrap().to_query_string();
    let state = json!({ "name": name, "settings": settings, "cluster": cluster });
    page_state::apply(&state, &[json!({ "open": link })]).unwrap()
}

fn with_files(names: &[&str]) -> Value {
    let files: Value = names.iter().map(|name| json!({ "name": name, "text": fixture(name) })).collect();
    page_state::apply(&open("compare", "", &Value::Null), &[json!({ "change": { "add": files } })]).unwrap()
}

fn answer(state: &Value, name: &str, value: &str) -> Value {
    page_state::apply(state, &[json!({ "answer": name, "value": value })]).unwrap()
}

fn edit(state: &Value, name: &str, value: &str) -> Value {
    page_state::apply(state, &[json!({ "name": name, "value": value })]).unwrap()
}

#[track_caller]
fn assert_has(text: &Value, expected: &str) {
    assert!(text.as_str().unwrap().contains(expected), "{text}");
}

#[test]
fn an_open_question_survives_an_edit_a_link_and_the_way_to_another_page() {
    let edited = edit(&with_files(&["no-version.yaml"]), "after_ingesters", "6");
    let linked = open("compare", edited["settings"].as_str().unwrap(), &Value::Null);
    let next_page = open("restart", "", &edited["cluster"]);

    assert_has(&edited["carried"], "Read as values of any chart");
    assert_has(&edited["ask"], "Which version of the chart do you run?");
    assert_has(&linked["ask"], "Does Loki flush on shutdown?");
    for state in [edited, linked, next_page] {
        assert_ne!(state["ask"], "");
        assert_has(&state["settings"], "&flush_on_shutdown=off");
    }
}

#[test]
fn an_answer_settles_the_question_for_both_clusters_and_for_other_pages() {
    let answered = answer(&with_files(&["no-version.yaml"]), "flush_on_shutdown", "on");

    assert_has(&answered["settings"], "after_flush_on_shutdown=on");
    assert_eq!(open("compare", answered["settings"].as_str().unwrap(), &Value::Null)["ask"], "");
    assert_eq!(open("restart", "", &answered["cluster"])["ask"], "");
}

#[test]
fn a_factor_from_a_variable_is_asked_for() {
    assert_has(&with_files(&["factor-from-a-variable.yaml"])["ask"], "What is the replication factor?");
}

#[test]
fn the_base_comes_first_however_files_are_picked() {
    assert_has(&with_files(&["prod.yaml", "base.yaml"])["carried"], "base.yaml, then prod.yaml");
}

#[test]
fn files_that_cannot_be_read_change_nothing() {
    let before = with_files(&["own-claim.yaml"]);
    let after = page_state::apply(
        &before,
        &[json!({ "change": { "add": [{ "name": "a.yaml", "text": "loki: [" }] } })],
    )
    .unwrap();

    assert_has(&after["unreadable"], "a.yaml");
    assert_eq!(after["settings"], before["settings"]);
}

#[test]
fn the_files_replace_the_numbers_of_the_example() {
    for (files, name, expected) in [
        (&["own-stream-limit.yaml"][..], "stream_limit", 100_000),
        (&["whole-zone-at-once.yaml"], "zone_percent", 100),
        (&["yamlencode.tf"], "ingesters", 1),
        (&["compose-extends.yaml", "loki.yaml"], "ingesters", 3),
        (&["compose-one-writer.yaml", "loki.yaml"], "ingesters", 1),
    ] {
        assert_eq!(query_for("compare", files).number_value(name), expected, "{files:?}");
    }
}

#[test]
fn a_strategy_that_is_not_simulated_becomes_a_condition_of_the_headline() {
    assert!(query_for("restart", &["half-at-once.yaml"]).condition().starts_with("Only if"));
}

#[test]
fn a_link_can_only_name_settings_as_facts() {
    for facts in ["%3Cb%3E", "volumes:maybe", &"zones,".repeat(100)] {
        assert!(WhatIfQuery::from_link(&format!("compare.html?facts={facts}")).is_err(), "{facts}");
    }
}

#[test]
fn facts_keep_their_sources_through_an_edit_a_reload_and_an_undo() {
    let read = open("survives", "", &with_files(&["stack-with-volume.yaml"])["cluster"]);
    let edited = edit(&read, "flush_on_shutdown", "on");
    let reloaded = open("survives", edited["settings"].as_str().unwrap(), &edited["cluster"]);
    let undone = page_state::apply(&reloaded, &[json!({ "undo": true })]).unwrap();

    for state in [&edited, &reloaded] {
        assert_has(&state["strip"]["fact-volumes"], "in your files");
        assert_has(&state["strip"]["fact-replication_factor"], "by default");
        assert_has(&state["strip"]["fact-flush_on_shutdown"], "you changed it");
        assert_has(&state["strip"]["trial"], "Undo 1 change");
    }
    assert_eq!(undone["strip"], read["strip"]);
}

#[test]
fn a_default_stays_a_default_when_a_story_leads_back_to_the_table() {
    let read = open("survives", "", &with_files(&["stack-with-volume.yaml"])["cluster"]);
    let settings = read["settings"].as_str().unwrap().split('&');
    let without_sources: Vec<_> = settings.filter(|pair| !pair.starts_with("facts=")).collect();
    let returned = open("survives", &without_sources.join("&"), &read["cluster"]);

    assert_has(&returned["strip"]["fact-volumes"], "in your files");
    assert_has(&returned["strip"]["fact-replication_factor"], "by default");
}

#[test]
fn the_example_does_not_complete_a_cluster_from_another_question() {
    let cluster = &open("lose-ingesters", "ingesters=8", &Value::Null)["cluster"];
    let state = json!({ "name": "survives", "settings": EXAMPLES[0].settings, "cluster": cluster });
    let strip = &page_state::apply(&state, &[json!({ "open": "" })]).unwrap()["strip"];

    assert_has(&strip["fact-mode"], "Simple scalable");
    assert_has(&strip["fact-volumes"], "assumed");
}
