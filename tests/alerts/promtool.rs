//! Asks `promtool test rules` when which alert fires.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::{Command, Output};

use regex::Regex;
use serde_json::{Value, json};

/// The interval of scrapes and of rule evaluations, in seconds.
pub(crate) const INTERVAL: u64 = 15;
/// Loki's own alert, which ours are compared with.
pub(crate) const LOKI_ALERT: &str = "LokiRequestErrors";

const OUR_RULES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/content/alerts/rules.yaml");
const LOKI_RULES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/metrics/loki-rules.yaml");

/// The values of each series, in the notation of promtool's `input_series`.
pub(crate) type Series = BTreeMap<String, String>;

/// An alert that is firing at one evaluation.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Firing {
    /// Seconds since the first scrape.
    pub(crate) at: u64,
    pub(crate) alert: String,
    pub(crate) namespace: String,
    /// Whether it is one of ours, and wakes someone up.
    pub(crate) pages: bool,
}

/// Adds a target's labels to a series, as a scrape does.
pub(crate) fn with_labels(series: &str, labels: &str) -> String {
    match series.split_once('{') {
        Some((name, own_labels)) => format!("{name}{{{labels},{own_labels}"),
        None => format!("{series}{{{labels}}}"),
    }
}

/// All firings in the first `seconds`, in order of time. `name` names the test file, which is kept in `target/tmp`.
pub(crate) fn firings(name: &str, series: &Series, seconds: u64) -> BTreeSet<Firing> {
    // promtool only prints what it didn't expect, so it is told to expect no alerts.
    let queries = (0..=seconds).step_by(INTERVAL as usize).map(|at| {
        let expr = r#"timestamp(ALERTS{alertstate="firing"})"#;
        json!({"expr": expr, "eval_time": format!("{at}s"), "exp_samples": []})
    });
    let input = series.iter().map(|(series, values)| json!({"series": series, "values": values}));
    let test = json!({
        "rule_files": [OUR_RULES, LOKI_RULES],
        "evaluation_interval": format!("{INTERVAL}s"),
        "tests": [{
            "interval": format!("{INTERVAL}s"),
            "input_series": input.collect::<Vec<_>>(),
            "promql_expr_test": queries.collect::<Vec<_>>(),
        }],
    });
    let output = run_test(name, &test);
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    let firings = parse_firings(&text);
    assert_eq!(output.status.success(), firings.is_empty(), "{text}");
    firings
}

/// Fails unless the query is valid, and returns at least one series at that second.
pub(crate) fn assert_returns_series(name: &str, query: &str, series: &Series, second: u64) {
    let input = series.iter().map(|(series, values)| json!({"series": series, "values": values}));
    let check = json!({
        "expr": format!("count({query}) > bool 0"), "eval_time": format!("{second}s"),
        "exp_samples": [{"labels": "{}", "value": 1}],
    });
    let test = json!({"tests": [{
        "interval": format!("{INTERVAL}s"), "input_series": input.collect::<Vec<_>>(), "promql_expr_test": [check],
    }]});

    let output = run_test(name, &test);
    assert!(output.status.success(), "{query}: {output:?}");
}

fn run_test(name: &str, test: &Value) -> Output {
    let path = format!("{}/alerts-{name}.json", env!("CARGO_TARGET_TMPDIR"));
    fs::write(&path, test.to_string()).unwrap();
    let output = Command::new("promtool").args(["test", "rules", &path]).output();
    output.expect("promtool is missing: `make promtool` installs or names it")
}

fn parse_firings(output: &str) -> BTreeSet<Firing> {
    let sample = r#"\{alertname="(\w+)"[^}]* namespace="([^"]+)"[^}]* severity="(\w+)"\} ([0-9.E+]+)"#;
    let samples = Regex::new(sample).unwrap();
    let firings = samples.captures_iter(output).map(|captures| {
        let (_, [alert, namespace, severity, at]) = captures.extract();
        Firing {
            at: at.parse::<f64>().unwrap() as u64,
            alert: alert.to_owned(),
            namespace: namespace.to_owned(),
            pages: severity == "critical" && alert != LOKI_ALERT,
        }
    });
    firings.collect()
}
