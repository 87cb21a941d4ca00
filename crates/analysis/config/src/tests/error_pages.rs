//! Applies the settings that the error pages advise to working configurations.

use serde_json::{Value, json};

use super::examples::VALID_CONFIG;
use super::triggered_rules;
use crate::Severity;

const PAGES: &str = include_str!("../../../../../content/errors.md");
const HELM_VALUES: &str = include_str!("../../../../../content/values.yaml");
const SINGLE_PROCESS: &str = "common: {replication_factor: 1, ring: {kvstore: {store: inmemory}}}";
const ONE_POD_VALUES: &str = include_str!("../../../../../tests/fixtures/clusters/one-pod.yaml");
/// The advice for one process, and the paragraphs that it includes.
const SINGLE_SECTIONS: [&str; 6] = [
    "## If Loki is a single process",
    "# one process",
    "# no join list",
    "# loopback",
    "# one copy",
    "# no gossip",
];

fn parse(yaml: &str) -> Value {
    serde_saphyr::from_str(yaml).unwrap_or_else(|error| panic!("{error}\n{yaml}"))
}

fn merge(config: &mut Value, snippet: &Value) {
    match snippet {
        Value::Object(entries) => entries.iter().for_each(|(key, value)| merge(&mut config[key], value)),
        value => *config = value.clone(),
    }
}

/// The rules that `base` only triggers with `snippet`.
fn new_faults(base: &str, snippet: &Value) -> Vec<&'static str> {
    let mut config = parse(base);
    merge(&mut config, snippet);

    // As JSON, both lack the comment with the chart's version.
    let known = triggered_rules(&format!("{:#}", parse(base)), Severity::Look);
    let mut faults = triggered_rules(&format!("{config:#}"), Severity::Look);
    faults.retain(|rule| !known.contains(rule));
    faults
}

/// The first of three rollouts turns the label's check off on purpose, and the last turns it back on.
fn expected_faults(snippet: &Value) -> &'static [&'static str] {
    let memberlist = snippet.pointer("/loki/extraMemberlistConfig").unwrap_or(&snippet["memberlist"]);
    if memberlist["cluster_label_verification_disabled"] == true { &["LABEL-UNCHECKED"] } else { &[] }
}

/// A section, and the shared paragraphs that it names as `{=title}`.
fn with_includes(section: &str) -> String {
    let mut text = section.to_owned();
    for (title, body) in PAGES.split("\n##").filter_map(|part| part.strip_prefix("# ")?.split_once('\n')) {
        // A whole step is a section of its own.
        if section.contains(&format!("{{={title}}}")) && !body.starts_with("title: ") {
            text += body;
        }
    }
    text
}

/// Combines a paragraph's code spans of the form `section.key: value`.
fn inline_settings(paragraph: &str) -> Option<Value> {
    let spans = paragraph.split('`').skip(1).step_by(2);
    let mut settings = None;
    for (path, value) in spans.filter_map(|span| span.split_once(": ")) {
        if path.contains('.') && !path.contains(' ') {
            let setting = path.rsplit('.').fold(parse(value), |inner, key| json!({ key: inner }));
            merge(settings.get_or_insert_default(), &setting);
        }
    }
    settings
}

#[test]
fn no_setting_in_a_sentence_adds_a_fault() {
    let mut count = 0;
    for section in PAGES.split("\n##") {
        let is_single = SINGLE_SECTIONS.iter().any(|title| section.starts_with(title));
        let config = if is_single { SINGLE_PROCESS } else { VALID_CONFIG };
        let values = if is_single { ONE_POD_VALUES } else { HELM_VALUES };
        for snippet in with_includes(section)
            .lines()
            .flat_map(|line| line.split("Without Helm"))
            .filter_map(inline_settings)
        {
            let is_for_helm = snippet.get("loki").or(snippet.pointer("/memberlist/service")).is_some();
            let base = if is_for_helm { values } else { config };
            assert_eq!(new_faults(base, &snippet), expected_faults(&snippet), "{snippet}");
            count += 1;
        }
    }
    assert!(count >= 24, "{count}");
}

#[test]
fn a_snippet_that_lacks_its_second_key_adds_a_fault() {
    for (snippet, rule) in [
        ("common: {instance_interface_names: [ens5]}", "COMMON-RING-STORE"),
        ("memberlist: {bind_port: 7947}", "BIND-PORT"),
    ] {
        assert_eq!(new_faults(VALID_CONFIG, &parse(snippet)), [rule]);
    }
}
