//! Clusters whose counts and volumes look fine, but that don't work, or lose logs for another reason.

use ringside_change::assumptions::assume_worst;
use ringside_config::setup::{SetupFile, read_setup};
use ringside_config::{ConfigFinding, Severity, examine};
use ringside_plan::{Plan, PlanRequest, PlanVerdict};
use serde_json::{Value, json};

use super::agreement_tests::fixture;
use super::reading::ClusterReading;
use super::settings::to_settings;
use crate::supplement::Supplement;
use crate::survives::report::SurvivalReport;
use crate::survives::tests::upgrade_row;
use crate::{WhatIfQuery, page_state, respond};

const STOPPED: [&str; 3] = ["ring-in-memory.yaml", "slow-heartbeat.yaml", "no-read-pods.yaml"];
const REPLAY_LINK: &str = "#what-a-wal-replay-can-miss";

fn edited(name: &str, from: &str, to: &str) -> String {
    let text = fixture(name);
    assert!(text.contains(from), "{from}");
    text.replace(from, to)
}

fn query_of_files(question: &str, files: &[(&str, &str)]) -> WhatIfQuery {
    let mut query = WhatIfQuery::new(question).unwrap();
    ClusterReading::of_files(files).unwrap().apply(&mut query, &[]).unwrap();
    query
}

fn query(question: &str, values: &str) -> WhatIfQuery {
    query_of_files(question, &[("values.yaml", values)])
}

fn table(query: &WhatIfQuery) -> String {
    SurvivalReport::of(query).unwrap().to_markdown()
}

fn headline(query: &WhatIfQuery) -> String {
    let mut query = query.clone();
    query.runs = 1;
    query.answer().unwrap().headline
}

fn restart_loss(values: &str) -> Option<ConfigFinding> {
    examine(values).unwrap().findings.into_iter().find(|finding| finding.rule == "RESTART-LOSS")
}

fn plan(old: &str, new: &str) -> Plan {
    PlanRequest { old: old.into(), new: new.into(), ..PlanRequest::default() }.preliminary_plan().unwrap()
}

/// The plan for a new annotation on the pods of this component.
fn plan_restart(values: &str, component: &str) -> Plan {
    let section = format!("\n{component}:\n");
    plan(values, &values.replace(&section, &format!("{section}  podAnnotations: {{a: b}}\n")))
}

#[test]
fn a_finding_that_stops_loki_replaces_the_table() {
    for name in STOPPED {
        let values = fixture(name);
        let finding = examine(&values).unwrap().findings.remove(0);
        let text = table(&query("survives", &values));

        assert_eq!(finding.severity, Severity::Act, "{name}");
        assert!(text.starts_with(&format!("**{}**", finding.what)), "{text}");
        assert!(text.contains(&finding.advice) && !text.contains('|'), "{text}");
    }
}

#[test]
fn a_finding_that_stops_loki_counts_in_any_layer_and_beside_unread_values() {
    let values = fixture("ring-in-memory.yaml");
    let installer = "kind: Kustomization\nhelmCharts:\n\
                     - {name: loki, version: 6.55.0, valuesFile: a.yaml, additionalValuesFiles: [missing.yaml]}";
    for other in [("b.yaml", "write: {replicas: 4}"), ("kustomization.yaml", installer)] {
        let text = table(&query_of_files("survives", &[("a.yaml", &values), other]));

        assert!(text.contains("rings in memory") && !text.contains('|'), "{text}");
    }
}

#[test]
fn an_urgent_finding_that_leaves_requests_working_keeps_the_table() {
    let own_period = "  structuredConfig:\n    compactor: {compactor_ring: {heartbeat_period: 2m}}";
    let values =
        edited("slow-heartbeat.yaml", "  ingester:\n    lifecycler: {heartbeat_period: 2m}", own_period);

    assert_eq!(examine(&values).unwrap().max_severity(), Some(Severity::Act));
    assert!(headline(&query("survives", &values)).starts_with("You can lose"));
}

#[test]
fn too_few_pods_get_their_table_once_the_factor_fits() {
    let mut query = query("survives", &edited("one-pod.yaml", "factor: 1", "factor: 3"));
    assert!(headline(&query).starts_with("Every push fails"));

    query.set("replication_factor", "1").unwrap();
    assert!(table(&query).contains("| The pod crashes"));
}

#[test]
fn the_json_of_a_cluster_that_does_not_work_has_every_row_with_failing_outcomes() {
    let too_few = edited("one-pod.yaml", "factor: 1", "factor: 3");
    for values in STOPPED.map(fixture).into_iter().chain([too_few]) {
        let query = query("survives", &values);
        let report = SurvivalReport::of(&query).unwrap();
        let mut json = report.to_answer().to_json(&query);
        report.extend_json(&mut json);

        assert_eq!(json["table"].as_array().unwrap().len(), 9, "{json}");
        for row in 0..9 {
            let outcome = &json["table"][row]["outcome"];
            assert_eq!([&outcome["pushes"]["level"], &outcome["queries"]["level"]], ["fail"; 2], "{json}");
            assert_ne!(outcome["lines"], "safe");
            assert!(json["points"][row]["metrics"]["pushes_fail_for"]["value"].as_f64() > Some(0.0));
        }
        assert_eq!(json["best_change"], Value::Null);
    }
}

#[test]
fn the_page_shows_the_finding_and_its_link_only_names_the_rule() {
    let paste = |state: &Value, name| {
        page_state::apply(state, &[json!({ "change": { "add": [{ "text": fixture(name) }] } })]).unwrap()
    };
    let first_step = |state: &Value| {
        let settings = super::carry::decode(state["settings"].as_str().unwrap());
        let request = json!({ "name": "survives", "settings": settings, "finding": state["finding"] });
        serde_json::from_str::<Value>(&respond(&request.to_string())).unwrap()["html"].take()
    };
    let state = paste(&json!({ "name": "survives" }), "ring-in-memory.yaml");
    let html = first_step(&state);
    let link = format!("survives.html?{}", state["settings"].as_str().unwrap());
    let linked = table(&WhatIfQuery::from_link(&link).unwrap());

    assert!(html["headline"].as_str().unwrap().contains("rings in memory"), "{html}");
    assert_eq!(html["event-0"], "");
    assert!(linked.contains("INMEMORY") && !linked.contains('|'), "{linked}");
    assert_ne!(first_step(&paste(&state, "one-pod.yaml"))["event-0"], "");
    assert!(WhatIfQuery::from_link("survives.html?facts=stopped-by:%3Cb%3E").is_err());
}

#[test]
fn the_link_from_my_cluster_also_gets_no_table() {
    let setup = read_setup(&[SetupFile::read("values.yaml", &fixture("no-read-pods.yaml")).unwrap()]);
    let mut query = WhatIfQuery::new("survives").unwrap();
    query.take_cluster(&to_settings(&assume_worst(&setup.facts.unwrap())));

    assert!(!table(&query).contains('|'));
}

#[test]
fn other_questions_only_answer_for_the_repaired_cluster() {
    for question in ["lose-ingesters", "compare"] {
        let headline = headline(&query(question, &fixture("ring-in-memory.yaml")));

        assert!(headline.starts_with("Once Loki works: "), "{headline}");
    }
}

#[test]
fn no_plan_says_that_nothing_fails_in_a_cluster_that_does_not_work() {
    for name in STOPPED {
        let values = fixture(name);
        for plan in [plan("", &values), plan(&values, &values.replace("replicas: 3", "replicas: 5"))] {
            let text = format!("{} {}", plan.headline, plan.reason);

            assert!(!text.contains("nothing fails") && !text.contains("stays available"), "{text}");
        }
    }
}

#[test]
fn a_guessed_chart_version_does_not_make_a_plan_call_running_values_broken() {
    let values = edited("minio.yaml", "# helm.sh/chart: loki-7.3.0\n", "");
    let plan = plan(&values, &values.replace("replicas: 3", "replicas: 5"));

    assert!(!plan.reason.contains("Loki doesn’t work"), "{}", plan.reason);
}

#[test]
fn chunks_of_an_earlier_period_are_lost_with_their_empty_dir() {
    for start in ["2026-01-01", "2999-01-01"] {
        let values = edited("two-periods.yaml", "2026-01-01", start);
        let plan = plan_restart(&values, "singleBinary");

        assert!(restart_loss(&values).is_some_and(|finding| finding.what.contains("all stored logs")));
        assert!(plan.headline.starts_with("Don’t merge"), "{}", plan.headline);
        assert!(plan.headline.contains("all stored logs"), "{}", plan.headline);
        assert_eq!(upgrade_row(&query("survives", &values)).1, "All lost");
    }
}

#[test]
fn an_earlier_period_that_cannot_be_read_may_lose_logs() {
    let values = edited("two-periods.yaml", "object_store: filesystem", "object_store: '${STORE}'");

    assert!(restart_loss(&values).is_some_and(|finding| finding.what.contains("may lose logs")));
}

#[test]
fn chunks_of_an_earlier_period_outlast_a_restart_on_a_volume() {
    assert_eq!(restart_loss(&edited("two-periods.yaml", "enabled: false", "enabled: true")), None);
}

#[test]
fn config_says_that_a_short_grace_period_loses_logs() {
    let without_wal = edited("short-grace.yaml", "flush_on_shutdown: true", "enabled: false");
    for values in [fixture("short-grace.yaml"), without_wal] {
        let finding = restart_loss(&values).unwrap();

        assert!(finding.advice.contains("terminationGracePeriodSeconds"), "{finding:?}");
    }
    assert_eq!(restart_loss(&edited("short-grace.yaml", "Seconds: 1", "Seconds: 300")), None);
    assert_eq!(restart_loss(&edited("short-grace.yaml", "Enabled: false", "Enabled: true")), None);
}

#[test]
fn the_plan_holds_the_assumed_flush_to_the_grace_period() {
    let plan = plan_restart(&fixture("short-grace.yaml"), "write");

    assert_eq!(plan.verdict, PlanVerdict::Worse);
    assert!(plan.headline.starts_with("Don’t merge yet: ingesters are killed after"), "{}", plan.headline);
}

#[test]
fn the_table_and_the_questions_lose_the_lines_that_a_short_grace_period_cuts_off() {
    let values = fixture("short-grace.yaml");
    let text = table(&query("survives", &values));
    let restart = query("restart", &values);
    let linked = WhatIfQuery::from_link(&format!("restart.html?{}", restart.to_query_string())).unwrap();

    assert!(text.starts_with("**Each upgrade loses your recent logs, if a flush takes 30"), "{text}");
    assert!(text.contains("terminationGracePeriodSeconds"), "{text}");
    assert!(headline(&linked).contains("All unflushed logs are lost"), "{}", headline(&linked));
}

#[test]
fn every_advice_to_raise_the_grace_period_waits_for_the_flush_and_its_index() {
    let values = fixture("short-grace.yaml");

    for advice in [
        restart_loss(&values).unwrap().advice,
        table(&query("survives", &values)),
        plan_restart(&values, "write").order.join(" "),
    ] {
        assert!(advice.contains("check that") && advice.contains("wait 25 minutes"), "{advice}");
    }
}

#[test]
fn a_flush_that_fits_into_the_grace_period_only_hides_lines() {
    let mut query = query("survives", &edited("short-grace.yaml", "Seconds: 1", "Seconds: 20"));
    assert_eq!(upgrade_row(&query).1, "Recent ones lost if a flush takes 30\u{202f}s");

    query.set("flush_time", "5").unwrap();
    assert_eq!(upgrade_row(&query).1, "Recent ones hidden");
}

#[test]
fn a_grace_period_that_cannot_be_read_is_not_taken_to_be_long_enough() {
    let values = edited("short-grace.yaml", "Seconds: 1", "Seconds: ${GRACE}");

    assert!(restart_loss(&values).is_some_and(|finding| finding.what.contains("may lose logs")));
    assert!(query("restart", &values).condition().contains("grace period"));
}

#[test]
fn the_headline_names_the_risk_of_the_built_in_minio() {
    assert!(headline(&query("survives", &fixture("minio.yaml"))).contains("MinIO"));
    assert_eq!(restart_loss(&fixture("minio.yaml")), None);
}

#[test]
fn a_minio_without_a_claim_is_said_to_lose_all_stored_logs() {
    let values = fixture("minio.yaml") + "  persistence: {enabled: false}\n";

    assert!(headline(&query("survives", &values)).starts_with("A restart of MinIO loses all stored logs"));
    assert!(restart_loss(&values).is_some_and(|finding| finding.what.contains("MinIO")));
    assert!(plan("", &values).reason.contains("MinIO"));
}

#[test]
fn the_advice_to_leave_minio_says_what_becomes_of_the_old_logs() {
    let finding = examine(&edited("minio.yaml", "7.3.0", "18.11.0")).unwrap().findings.remove(0);

    assert!(finding.rule == "CHART-MINIO" && finding.advice.contains("old logs"), "{finding:?}");
}

#[test]
fn the_table_names_the_exception_in_each_row_that_replays_every_copy() {
    for (settings, count) in [
        ("mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem", 3),
        ("storage=object-store&unready_pods=off", 2),
        ("storage=object-store&unready_pods=off&flush_on_shutdown=on", 0),
    ] {
        let text = table(&WhatIfQuery::from_link(&format!("survives.html?{settings}")).unwrap());

        assert_eq!(text.matches("except for a few lines").count(), count, "{text}");
        assert!(!text.contains("loses a log line") && !text.contains("Your logs survive"), "{text}");
    }
}

#[test]
fn the_questions_name_the_exception_once_if_every_copy_is_replayed() {
    for (link, count) in [
        ("restart.html?ingesters=3", 1),
        ("restart.html?ingesters=3&flush_on_shutdown=on", 0),
        ("lose-ingesters.html?ingesters=3&lost=3", 1),
        ("lose-ingesters.html?ingesters=3&lost=1", 0),
        ("replication-factor.html?replication_factor=1", 1),
    ] {
        let notes = Supplement::of(&WhatIfQuery::from_link(link).unwrap()).notes_html().0;

        assert_eq!(notes.matches(REPLAY_LINK).count(), count, "{link}: {notes}");
    }
}
