//! Tests that a run without the real Helm charts isn't taken for a full one.

use std::fs;
use std::process::{Command, Output};

use crate::plan::empty_folder;

#[test]
fn a_run_names_the_charts_that_it_did_not_test() {
    let output = check_charts("some", &["loki-7.3.0"], "");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success());
    assert!(text.starts_with("NOT TESTED") && text.contains("loki-18.11.0"), "{text}");
    assert!(!text.contains("loki-7.3.0"), "{text}");
}

#[test]
fn a_missing_chart_fails_a_github_workflow() {
    assert!(!check_charts("hosted", &["loki-7.3.0"], "true").status.success());
}

#[test]
fn a_run_with_all_charts_has_nothing_to_add() {
    let output = check_charts("all", &["loki-7.3.0", "loki-18.11.0"], "true");
    assert!(output.status.success() && output.stdout.is_empty(), "{output:?}");
}

fn check_charts(name: &str, unpacked: &[&str], github_actions: &str) -> Output {
    let folder = empty_folder(&format!("charts-{name}"));
    for chart in unpacked {
        fs::create_dir(folder.join(chart)).unwrap();
        fs::write(folder.join(chart).join("Chart.yaml"), "").unwrap();
    }
    let mut make = Command::new("make");
    make.current_dir(env!("CARGO_MANIFEST_DIR")).env("GITHUB_ACTIONS", github_actions);
    make.args(["--no-print-directory", "check-charts", "GRAFANA_CHARTS=loki@7.3.0"]);
    make.args(["COMMUNITY_CHARTS=loki@18.11.0", &format!("CHARTS={}", folder.display())]);
    make.output().unwrap()
}
