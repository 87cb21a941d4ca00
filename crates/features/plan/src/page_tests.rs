//! Tests what the page gets from its worker.

use ringside_config::edit::secrets::mask_secrets;
use serde_json::{Value, json};

use crate::{PlanRequest, respond};

const VALUES: &str = include_str!("../../../../content/values.yaml");
const SECRET: &str = "planted-secret";

fn ask(request: &Value) -> Value {
    serde_json::from_str(&respond(&request.to_string())).unwrap()
}

fn part<'a>(response: &'a Value, id: &str) -> &'a str {
    response["html"][id].as_str().unwrap_or_else(|| panic!("{response}"))
}

fn values_with_secret() -> String {
    VALUES.replace("    type: s3\n", &format!("    type: s3\n    s3:\n      secretAccessKey: {SECRET}\n"))
}

fn change_in_tab(from: &str, to: &str) -> Value {
    let values = values_with_secret();
    json!({ "plan": { "old": mask_secrets(&values), "new": values.replace(from, to) }, "masked": true })
}

#[test]
fn side_effects_are_costs_on_the_page_and_stay_in_the_released_reason() {
    let response = ask(&json!({ "plan": { "old": VALUES, "new": VALUES.replace("3.7.2", "3.7.6") } }));

    assert!(response["reason"].as_str().unwrap().contains("Queries are slow"));
    assert!(!part(&response, "reason").contains("Queries are slow"));
    for text in [
        "line 10</button></small></p><p>3.7.2</p><p><strong>3.7.6</strong>",
        "Half of the streams fail for 72",
        "Slow for",
        "Queries can lack recent logs",
        "6 other answers stay the same",
        "<ins>+    type: OnDelete",
        "kubectl get crd",
    ] {
        assert!(part(&response, "found").contains(text), "{text}");
    }
    assert!(part(&response, "runs").contains("Open in Simulate"));
    assert!(part(&response, "unchecked").contains("Whether Kubernetes accepts"));
}

#[test]
fn failures_that_need_no_simulation_are_costs_too() {
    let new = VALUES.replace("replicas: 6", "replicas: 3");
    let response = ask(&json!({ "plan": { "old": VALUES, "new": new }, "first": true }));
    let found = part(&response, "found");

    assert!(found.contains("<span>Failing</span><p><strong class=\"bad\">All queries"), "{found}");
    assert!(!found.contains("Copy as Markdown"), "a first answer is not for a pull request");
    assert_eq!(part(&response, "runs"), "");
}

#[test]
fn a_single_file_has_no_changes_and_its_text_is_escaped() {
    let mut plan = PlanRequest { new: VALUES.into(), ..PlanRequest::default() }.plan().unwrap();
    plan.fix.as_mut().unwrap().patch += "+\"<b>\u{7}";
    let html = plan.to_html("");

    assert_eq!([html.changes.0, html.new_summary.0], ["", ""]);
    assert!(html.findings.0.contains("<ins>+&quot;&lt;b&gt;\u{fffd}") && !html.findings.0.contains("<b>"));
    assert!(html.findings.0.contains("Not checked") && !html.findings.0.contains(">After<"));
}

#[test]
fn a_renamed_bucket_is_the_only_change_between_masked_sides() {
    let response = ask(&change_in_tab("loki-chunks", "loki-blocks"));
    let changes = response["files"][1]["changes"].as_array().unwrap();

    assert_eq!(changes.len(), 1, "{changes:?}");
    assert_eq!(changes[0]["key"], "loki.storage.bucketNames.chunks");
    assert_ne!(response["verdict"], "safe");
    assert!(part(&response, "headline").contains("bucketNames.chunks"));
    assert!(part(&response, "unchecked").contains("secrets are masked"));
    assert!(!response.to_string().contains(SECRET));
}

#[test]
fn the_page_says_when_a_finding_is_harmless_without_naming_a_flag() {
    let plan = json!({ "old": VALUES, "new": VALUES.replace("loki-chunks", "loki-blocks") });
    for is_first in [true, false] {
        let response = ask(&json!({ "plan": plan, "today": "2026-01-01", "first": is_first }));
        let page = response["html"].to_string();

        assert!(part(&response, "reason").contains("You can ignore this if you have copied"), "{page}");
        assert!(!page.contains("--accept") && !page.contains("--loki"), "{page}");
    }
}

#[test]
fn with_masked_secrets_neither_the_answer_nor_its_link_rules_out_a_restart() {
    for (from, to) in [(SECRET, "rotated"), ("replicas: 6", "replicas: 9")] {
        let response = ask(&change_in_tab(from, to));
        let linked = ask(&json!({ "plan": { "link": response["link"] }, "first": true }));

        assert_eq!(response["headline"], "Can’t tell: the ingesters may restart if a secret changes.");
        assert_eq!(response["fix"], Value::Null, "no edit settles that");
        assert_eq!(linked["headline"], response["headline"]);
    }
}

#[test]
fn a_tab_without_secrets_gets_a_firm_answer() {
    let response = ask(&json!({ "plan": { "old": mask_secrets(VALUES), "new": VALUES }, "masked": true }));

    assert_eq!(response["verdict"], "safe");
}

#[test]
fn the_fix_goes_into_the_readers_text_and_not_into_a_masked_copy() {
    let mut request = change_in_tab("3.7.2", "3.7.6");
    request["fix"] = true.into();
    request["first"] = true.into();
    let response = ask(&request);
    let fixed = response["asked"]["new"].as_str().unwrap();

    assert!(fixed.contains("OnDelete") && fixed.contains(SECRET), "{fixed}");
}

#[test]
fn a_compose_file_is_refused_with_the_command_that_takes_it() {
    let compose = "services:\n  loki:\n    image: grafana/loki:3.5.0\n";
    for (old, new, side) in [(compose, compose, "old"), (VALUES, compose, "new"), ("", compose, "new")] {
        let request = PlanRequest { old: old.into(), new: new.into(), ..PlanRequest::default() };
        let message = request.plan().unwrap_err().to_string();

        assert!(message.starts_with(&format!("{side}: a plan doesn’t take Compose files")), "{message}");
        assert!(message.contains("ringside whatif FOLDER"), "{message}");
    }
}
