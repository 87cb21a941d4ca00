use std::fs;

use ringside_config::edit::secrets::mask_secrets;
use ringside_config::edit::trim::keep_lokis_parts;
use serde_json::{Value, json};

use crate::cluster::reading::ClusterReading;
use crate::page_state;

const COMPOSE: &str = include_str!("../../../../../tests/fixtures/tab/project/compose.yaml");
const CONFIG: &str = include_str!("../../../../../tests/fixtures/tab/project/conf/loki.yaml");
const ZONES: &str = include_str!("../../../../../tests/fixtures/tab/zones.yaml");
const ONE_POD: &str = include_str!("../../../../../tests/fixtures/clusters/one-pod.yaml");

fn after(changes: &[Value]) -> Value {
    let edits: Vec<_> = changes.iter().map(|change| json!({ "change": change })).collect();
    page_state::apply(&json!({ "name": "survives" }), &edits).unwrap()
}

fn paste(text: &str) -> Value {
    json!({ "add": [{ "text": text }] })
}

fn folder(files: &[(&str, &str)]) -> Value {
    let files: Vec<_> = files.iter().map(|(name, text)| json!({ "name": name, "text": text })).collect();
    json!({ "add": files, "isFolder": true })
}

fn project() -> Value {
    folder(&[("compose.yaml", COMPOSE), ("conf/loki.yaml", CONFIG)])
}

#[track_caller]
fn assert_shows(state: &Value, id: &str, text: &str) {
    let html = state["tab"]["html"][id].as_str().unwrap_or_default();
    assert!(html.contains(text), "{html} {}", state["unreadable"]);
}

#[test]
fn a_missing_file_is_asked_for_and_a_paste_supplies_it() {
    let asking = after(&[paste(ZONES), paste(COMPOSE)]);
    assert_shows(&asking, "file-question", "conf/loki.yaml");
    assert_eq!(asking["cluster"], "");

    for pastes in [[COMPOSE, CONFIG], [CONFIG, COMPOSE]] {
        assert_eq!(after(&pastes.map(paste))["cluster"], after(&[project()])["cluster"]);
    }
}

#[test]
fn a_paste_replaces_the_file_with_its_role_and_no_other() {
    let fixed = after(&[project(), paste(&CONFIG.replace("20s", "1m"))]);
    assert_shows(&fixed, "finding-count", "1 finding");
    assert_shows(&fixed, "file-list", "compose.yaml");

    for earlier in [project(), paste(ZONES)] {
        assert_eq!(after(&[earlier, paste(ONE_POD)])["tab"], after(&[paste(ONE_POD)])["tab"]);
    }
}

#[test]
fn a_text_that_cannot_be_read_changes_nothing() {
    for text in ["loki: [", "just words"] {
        let state = after(&[project(), paste(text)]);

        assert!(state["unreadable"].is_string(), "{text}");
        assert_eq!(state["tab"], after(&[project()])["tab"]);
    }
}

#[test]
fn the_output_of_compose_replaces_the_files_that_it_merges() {
    let changes = "services:\n  loki:\n    volumes: [data:/loki]\n";
    let both =
        folder(&[("compose.yaml", COMPOSE), ("compose.override.yaml", changes), ("conf/loki.yaml", CONFIG)]);
    assert_shows(&after(std::slice::from_ref(&both)), "file-command", "docker compose");

    let merged = COMPOSE.replace("- ./conf", "- data:/loki\n      - /srv/conf");
    let state = after(&[both, paste(&merged)]);
    assert!(state["settings"].as_str().unwrap().contains("volumes=on"), "{state}");
}

#[test]
fn installations_are_offered_and_never_merged() {
    let both = folder(&[("production/values.yaml", ZONES), ("staging/values.yaml", ONE_POD)]);
    assert_shows(&after(std::slice::from_ref(&both)), "file-question", "6 ingesters");

    let state = after(&[both, json!({ "choose": "0" }), json!({ "choose": "1" })]);
    assert_eq!(state["cluster"], after(&[paste(ONE_POD)])["cluster"]);
    assert_shows(&state, "file-list", "Switch to production");
}

#[test]
fn files_that_are_picked_together_are_neither_merged_blindly_nor_all_kept() {
    let pick = |files: &[(&str, &str)]| after(&[json!({ "add": folder(files)["add"] })]);
    let rivals = pick(&[("values-prod.yaml", ZONES), ("values-staging.yaml", ONE_POD)]);
    assert_shows(&rivals, "file-question", "Which Loki");

    let state = pick(&[("compose.yaml", COMPOSE), (".env", "A=hunter0"), ("shop.yaml", "motto: hunter6\n")]);
    assert_shows(&state, "file-question", "conf/loki.yaml");
    assert!(!state.to_string().contains("hunter"), "{state}");
}

#[test]
fn findings_come_worst_first_below_the_warning_and_without_what_the_table_says() {
    let state = after(&[project()]);

    for text in [&state["tab"]["markdown"], &state["tab"]["html"]["findings"]].map(Value::to_string) {
        let places =
            ["Deploying a fix", "HEALTH-TOOLS", "HEARTBEAT-TIMEOUT"].map(|it| text.find(it).unwrap());
        assert!(places.is_sorted() && !text.contains("RESTART-LOSS"), "{text}");
    }
}

#[test]
fn no_secret_and_no_markup_of_the_files_is_in_the_state() {
    let ring = "kvstore: {store: etcd, etcd: {password: hunter8, endpoints: ['http://a:hunter9@b']}}";
    let config = CONFIG.replace("kvstore: {store: inmemory}", ring);
    let files = [("<i>/compose.yaml", COMPOSE), ("<i>/conf/loki.yaml", &config), ("<i>/.env", "A=hunter0")];
    let state = after(&[folder(&files)]);

    assert_shows(&state, "findings", "etcd");
    assert!(!state.to_string().contains("hunter"), "{state}");
    assert!(!format!("{}{}", state["tab"]["html"], state["tab"]["markdown"]).contains("<i>"));
}

#[test]
fn what_the_tab_keeps_describes_the_same_cluster() {
    let read = |text: &str| ClusterReading::of_files(&[("a", text)]).ok().map(|it| it.to_query_string());
    for entry in
        fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/clusters")).unwrap()
    {
        let text = fs::read_to_string(entry.unwrap().path()).unwrap();

        assert_eq!(read(&mask_secrets(&keep_lokis_parts(&text))), read(&text), "{text}");
    }
}

#[test]
fn a_dropped_overlay_asks_for_its_base_and_then_lies_on_top_of_it() {
    let overlay = "singleBinary: {persistence: {enabled: false}}\n";
    let as_file = json!({ "add": [{ "name": "values.yaml", "text": overlay }] });
    let base = json!({ "add": [{ "name": "values.yaml", "text": ONE_POD }] });

    for dropped in [folder(&[("values.yaml", overlay)]), as_file] {
        assert_shows(&after(std::slice::from_ref(&dropped)), "file-question", "add its base values");

        for base in [base.clone(), paste(ONE_POD)] {
            let state = after(&[dropped.clone(), base]);
            assert_eq!(state["tab"]["isAsking"], false);
            assert_eq!(state["tab"]["installations"][0]["files"][1]["text"], overlay);
        }
    }
}
