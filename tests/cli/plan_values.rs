//! Runs `ringside plan` on made-up changes of values, each of which stands for a way to be wrong. The right
//! answers are model-labelled.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::command;

/// Each folder of `changes`, the exit status, and the key of a finding that it must have.
const CHANGES: &str = "
add-volume 1 refused
argo-parameters 1 RF-REPLICAS
autoscaler-off 3 ingester-count
autoscaling-on 3 ingester-count
autoscaling-on-6 3 ingester-count
backend-size 1 refused
bump-that-helm-refuses 1 CHART-SCHEMA
bump-that-restarts-nothing 3 restart-outage
change-outside-what-was-read 3 other-chart
chart-6-to-18 1 refused
extra-claims 1 refused
flush-hook-overlooked 3 unread-setting
fullname-override 3 unknown-key
kafka-scale-down 3 kafka
key-of-other-pods 3 unknown-key
key-without-effect 3 unknown-key
kind 3 unknown-key
lokistack 3 other-chart
max-unavailable 3 unread-setting
migrate-to-distributed-stage-1 3 mixed-modes
migrate-to-monolithic-at-once 1 replaced
migrate-to-monolithic-stage-1 3 mixed-modes
name-prefix 3 unknown-key
namespace 3 unknown-key
newest-chart-assumed 1 RF-REPLICAS
oci-tag-bump 1 refused
one-ingester-always-blocks 1 restart-outage
one-pod-cannot-split 1 restart-outage
other-chart-read-as-this-one 3 other-chart
overlay-alone 3 missing-values
partition 3 unread-setting
pod-management 1 refused
recreate-job 3 recreate-job
ruler-bucket-not-needed 0
sidecar 1 restart-outage
sidecar-restarts-single-binary 1 restart-outage
slow-flush 1 restart-cuts-flush
taken-for-loki-distributed-a 0
template-branch 3 unread
terraform 3 no-values
two-seconds 1 restart-outage
unused-size 3 unknown-key
values-file-not-given 3 missing-values
values-from-not-given 3 missing-values
version-file 3 no-values
volume-key-that-is-ignored 3 unknown-key
write-fullname 3 unknown-key
write-ondelete 3 unknown-key
write-persistence-enabled 0
write-strategy-17 0
zone-storage-class 1 refused
";

fn fixtures(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/values").join(name)
}

/// The exit status, and everything that the command printed.
fn run(folder: &Path, arguments: &str, input: &str) -> (i32, String) {
    let output = command::run(folder, &arguments.split_whitespace().collect::<Vec<_>>(), input);
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn run_form(arguments: &str) -> (i32, String) {
    run(&fixtures("forms"), arguments, "")
}

#[test]
fn no_change_of_values_is_wrongly_safe_or_wrongly_blocked() {
    let cases: Vec<Vec<_>> = CHANGES.trim().lines().map(|line| line.split(' ').collect()).collect();
    assert_eq!(cases.len(), fs::read_dir(fixtures("changes")).unwrap().count());
    for case in ringside_testing::sweep::one_in(6, cases) {
        let folder = fixtures("changes").join(case[0]);
        let ending = ["yaml", "gotmpl", "tf"]
            .into_iter()
            .find(|ending| folder.join(format!("old.{ending}")).exists())
            .unwrap();
        let flush = if case[0] == "slow-flush" { 900 } else { 5 };
        let arguments =
            format!("plan old.{ending} new.{ending} --json --set flush={flush} --set wal_replay=5");
        let (status, text) = run(&folder, &arguments, "");
        assert_eq!(status.to_string(), case[1], "{}: {text}", case[0]);
        let json: Value = serde_json::from_str(&text).unwrap();
        let has_key =
            |key: &&str| json["findings"].as_array().unwrap().iter().any(|finding| finding["key"] == *key);
        assert!(case.get(2).is_none_or(has_key), "{}: {}", case[0], json["findings"]);
        assert!(status != 3 || json["order"].to_string().contains("ringside "), "{} has no command", case[0]);
    }
}

#[test]
fn one_file_with_a_strategy_that_is_not_simulated_gets_no_verdict() {
    for case in ["max-unavailable", "partition"] {
        let (status, text) = run(&fixtures("changes").join(case), "plan old.yaml --json", "");
        assert!(status == 3 && text.contains("Can’t tell: the ingesters restart"), "{case}: {text}");
    }
}

#[test]
fn a_change_to_1_ingester_gets_the_same_answer_in_every_form() {
    let headline = |files: &str| {
        let (status, text) = run_form(&format!("plan {files}"));
        (status, text.lines().next().unwrap().to_owned())
    };
    let control = headline("three.yaml one.yaml");
    assert_eq!(control.0, 1);
    let forms = [
        "one.yaml appended.diff",
        "enabled-old.yaml enabled-new.yaml",
        "documents-old.yaml documents-new.yaml",
        "argo-old.yaml argo-new.yaml",
        "flux-old.yaml flux-new.yaml",
        "three.yaml float.yaml",
        "three.yaml merge-last.yaml",
        "three.yaml colour.diff",
        "three.yaml plain.diff",
        "loki/values.yaml two-files.diff",
    ];
    for files in ringside_testing::sweep::one_in(5, forms) {
        assert_eq!(headline(files), control, "{files}");
    }
}

#[test]
fn a_form_that_hides_the_change_is_never_safe() {
    for (files, expected) in [
        ("three.yaml template.yaml", "write.replicas"),
        ("three.yaml helm.diff", "a diff of rendered manifests"),
        ("helm.diff", "1. Render both sides"),
    ] {
        let (status, text) = run_form(&format!("plan {files}"));
        assert!(status == 3 && text.contains(expected), "{files}: {text}");
    }
    let (status, text) = run_form("plan rendered-old.yaml rendered-new.yaml");
    assert_eq!(status, 1, "{text}");
}

#[test]
fn other_files_of_a_diff_are_named() {
    assert!(run_form("plan loki/values.yaml two-files.diff").1.contains("also changes tempo/values.yaml"));
    let diff = "--- a/loki/values.yaml\n+++ b/loki/values.yaml\n@@ -8 +8 @@\n-  replicas: 3\n+  replicas: 4\n\
                --- a/loki/prod.yaml\n+++ b/loki/prod.yaml\n@@ -2 +2 @@\n-  replicas: 3\n+  replicas: 1\n";
    let (status, text) = run(&fixtures("forms"), "plan loki/values.yaml -", diff);
    assert!(status == 3 && text.starts_with("Can’t tell: this also changes loki/prod.yaml"), "{text}");
    assert_eq!(run(&fixtures("forms"), "plan loki/values.yaml - --chart unused", diff), (status, text));
}

#[test]
fn an_accepted_doubt_leaves_the_estimate() {
    let folder = fixtures("changes/key-without-effect");
    assert_eq!(run(&folder, "plan old.yaml new.yaml --accept unknown-key", "").0, 0);
    let folder = fixtures("changes/overlay-alone");
    let versions = "--set old_chart=18.11.0 --set chart=18.11.0";
    let (status, text) =
        run(&folder, &format!("plan old.yaml new.yaml --accept missing-values {versions}"), "");
    assert!(status == 1 && text.contains("restart-outage"), "{text}");
}

#[test]
fn config_finds_lokis_values_in_every_form() {
    for file in
        ["enabled-new.yaml", "flux-new.yaml", "argo-new.yaml", "documents-new.yaml", "merge-last.yaml"]
    {
        let (status, text) = run_form(&format!("config {file}"));
        assert!(status == 1 && text.contains("RF-REPLICAS"), "{file}: {text}");
    }
    let (status, text) = run_form("config block-template.yaml");
    assert!(status != 2 && text.contains("CONFIG-TEXT"), "{text}");
}

#[test]
fn the_charts_own_template_for_the_configuration_hides_nothing() {
    let template = "loki:\n  config: |\n    {{- if .Values.loki.commonConfig }}\n    common:\n    {{- toYaml .Values.loki.commonConfig | nindent 2 }}\n    {{- end }}\n  block_builder: {}\n";
    let values = fs::read_to_string(fixtures("forms/one.yaml")).unwrap().replace("loki:\n", template);
    let (status, text) = run(&fixtures("forms"), "config -", &values);
    assert!(status == 1 && text.contains("RF-REPLICAS") && !text.contains("CONFIG-TEXT"), "{text}");
    assert!(!text.contains("KEY-REMOVED"), "{text}");
}

#[test]
fn secrets_stay_out_of_the_answer_and_its_link() {
    let (_, text) = run_form("plan three.yaml secret.yaml --markdown");
    assert!(text.contains("hooks.target") && !text.contains("FAKE"), "{text}");
    let json: Value = serde_json::from_str(&run_form("plan block-a.yaml block-b.yaml --json").1).unwrap();
    let linked = ringside_plan::PlanRequest::from_link(json["link"].as_str().unwrap()).unwrap();
    assert!(!linked.new.contains("admin"), "{}", linked.new);
}
