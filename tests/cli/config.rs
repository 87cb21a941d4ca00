//! Tests `ringside config` as a script sees it: output, diffs, errors and exit status.

use std::path::Path;
use std::process::Output;

use serde_json::Value;

use crate::command;

fn fixture_path(name: &str) -> String {
    format!("{}/tests/fixtures/doctor/config/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn run_config(arguments: &[&str], input: &str) -> Output {
    command::run(Path::new("."), &[&["config"], arguments].concat(), input)
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

const MISSPELLED_CONFIG: &str = "memberlist:\n  push_pull_interval: 30s\n  cluster_label: a\n  rejoin_interval: 1m\n  join_members:\n    - dns+loki:7946\n";

#[test]
fn a_finding_to_act_on_exits_1_with_the_diff_that_fixes_it() {
    let output = run_config(&["-"], MISSPELLED_CONFIG);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout_text(&output);
    assert!(text.starts_with(
        "standard input: 1 to act on, 0 to look at, 0 good to know.\n\n[act now] standard input:2 There is no memberlist.push_pull_interval; "
    ));
    let diff = "\n--- standard input\n+++ standard input\n@@ -1,3 +1,3 @@\n memberlist:\n-  push_pull_interval: 30s\n\
                +  pull_push_interval: 30s\n   cluster_label: a\n";
    assert!(text.contains(diff), "{text}");

    let text = stdout_text(&run_config(&["-", "--verbose"], MISSPELLED_CONFIG));
    assert!(text.contains("memberlist.cluster_label  ") && text.contains("line 3"), "{text}");
    assert!(!text.contains("memberlist.gossip_nodes"), "{text}");
    assert!(stdout_text(&run_config(&["-", "--all"], MISSPELLED_CONFIG)).contains("memberlist.gossip_nodes"));
}

#[test]
fn a_configuration_with_nothing_to_act_on_exits_0() {
    for (file, expected) in [
        ("shipped/local.yaml", "local.yaml: nothing to do; 1 good to know."),
        ("captures/11-abort-join.yaml", "11-abort-join.yaml: 0 to act on, 2 to look at, "),
    ] {
        let output = run_config(&[&fixture_path(file)], "");
        assert_eq!(output.status.code(), Some(0), "{file}");
        assert!(stdout_text(&output).contains(expected), "{}", stdout_text(&output));
    }
}

#[test]
fn json_is_one_object_with_findings_and_values() {
    let output = run_config(&["-", &fixture_path("captures/10-not-an-ip.yaml"), "--json"], MISSPELLED_CONFIG);
    assert_eq!(output.status.code(), Some(1));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let findings = report["findings"].as_array().unwrap();
    let finding = findings.iter().find(|finding| finding["rule"] == "KEY-UNKNOWN").unwrap();
    assert_eq!(finding["severity"], "act");
    assert_eq!((finding["file"].as_str(), finding["line"].as_u64()), (Some("standard input"), Some(2)));
    assert!(finding["fix"].as_str().unwrap().starts_with("--- standard input\n"));
    for field in ["what", "why", "do", "source"] {
        assert!(!finding[field].as_str().unwrap().is_empty(), "{field}");
    }
    let values = report["effective"].as_array().unwrap();
    let store = values.iter().find(|value| value["key"] == "ingester.lifecycler.ring.kvstore.store").unwrap();
    assert_eq!((&store["value"], &store["origin"]), (&"memberlist".into(), &"derived".into()));
    assert_eq!((&store["from"], &store["line"]), (&"memberlist.join_members".into(), &5.into()));
    let replication_factor = values.iter().find(|value| value["key"] == "common.replication_factor").unwrap();
    assert_eq!(
        (&replication_factor["value"], &replication_factor["origin"], &replication_factor["line"]),
        (&3.into(), &"default".into(), &Value::Null)
    );
    assert!(report["findings"].as_array().unwrap().iter().any(|finding| finding["rule"] == "BIND-FORM"));
}

#[test]
fn bad_input_exits_2_with_one_line() {
    for (arguments, input, expected) in [
        (["-"], "", "standard input: there is no text"),
        (["-"], "a: [", "standard input: line "),
        (["-"], "a:\n\tb: 1\n", "standard input: line 2: YAML doesn’t allow tabs"),
        (["no-such-file.yaml"], "", "no-such-file.yaml: "),
    ] {
        let output = run_config(&arguments, input);
        assert_eq!(output.status.code(), Some(2), "{input:?}");
        assert!(output.stdout.is_empty());
        let error = String::from_utf8(output.stderr).unwrap();
        assert_eq!(error.lines().count(), 1, "{error}");
        assert!(error.starts_with(&format!("ringside: {expected}")), "{error}");
    }
}

#[test]
fn escape_sequences_in_a_config_do_not_reach_the_terminal() {
    let output = run_config(&["-"], "memberlist:\n  \"a\\e[31mb\": 1\n");
    assert!(!stdout_text(&output).contains('\u{1b}'), "{}", stdout_text(&output));
}

#[test]
fn the_advice_for_a_diff_reaches_the_terminal_although_patch_takes_the_output() {
    let output = run_config(&[concat!(env!("CARGO_MANIFEST_DIR"), "/content/values.yaml")], "");
    assert!(stdout_text(&output).contains("OnDelete\n"), "{}", stdout_text(&output));
    let warnings = String::from_utf8(output.stderr).unwrap();
    assert!(warnings.contains("Apply the operator’s custom resource definitions first"), "{warnings}");
}

#[test]
fn each_diff_has_one_line_on_standard_error_and_nothing_else_has() {
    let without_diff = fixture_path("shipped/local.yaml");
    for (arguments, line_count) in [(&["-"][..], 1), (&["-", "--json"], 0), (&[&*without_diff], 0)] {
        let input = if arguments[0] == "-" { MISSPELLED_CONFIG } else { "" };
        let warnings = String::from_utf8(run_config(arguments, input).stderr).unwrap();
        assert_eq!(warnings.lines().count(), line_count, "{arguments:?}: {warnings}");
    }
}
