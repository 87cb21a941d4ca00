//! A snapshot of the report for each message in the catalogue, so that the wording can be reviewed.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use ringside_engine::base::text::join_sentences;
use ringside_finding::format_follow_up;
use ringside_testing::snapshots::assert_snapshots;
use serde::Deserialize;
use serde_json::Value;

use crate::logs::LogAnalyzer;

/// Real log lines, by the ID of their catalogue entry.
const SAMPLE_LINES_JSON: &str =
    include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/doctor/lines.json"));

#[derive(Deserialize)]
struct SampleLines {
    hits: Vec<String>,
}

#[test]
fn message_texts_match_their_snapshots() {
    let samples_by_id = serde_json::from_str::<BTreeMap<String, SampleLines>>(SAMPLE_LINES_JSON).unwrap();
    let mut cases = Vec::new();
    for (id, SampleLines { hits }) in samples_by_id {
        let (mut text, mut seen) = (String::new(), BTreeSet::new());
        for line in hits {
            let mut analyzer = LogAnalyzer::new();
            analyzer.feed(line.as_bytes());
            let report = analyzer.finish();
            let incident_with_check = report.incidents.first().filter(|incident| !incident.check.is_empty());
            let check = incident_with_check.map(|incident| format!("First: {}", incident.check));
            let headline = format!("{}: {}", report.verdict.key(), report.headline);
            let fix = Some(format_follow_up(report.fix())).filter(|text| !text.is_empty());
            let explanation =
                join_sentences([report.why.as_str()].into_iter().chain(report.avoid.as_deref()));
            let parts = [headline].into_iter().chain(check).chain(fix).chain([explanation]);
            // Sample lines of the same message produce mostly the same texts, so each text is written once.
            for part in parts.filter(|part| seen.insert(part.clone())) {
                let _ = writeln!(text, "{part}");
            }
        }
        cases.push((id, text));
    }
    assert_snapshots("doctor/messages", cases);
}

fn collect_checks<'v>(value: &'v Value, checks: &mut Vec<&'v str>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_checks(item, checks)),
        Value::Object(fields) => {
            checks.extend(fields.get("check").and_then(Value::as_str));
            fields.values().for_each(|field| collect_checks(field, checks));
        }
        _ => {}
    }
}

#[test]
fn no_check_changes_anything() {
    const CHANGING_VERBS: [&str; 19] = [
        "add", "allow", "change", "correct", "delete", "give", "keep", "mount", "move", "put", "raise",
        "remove", "restart", "set", "sort", "start", "upgrade", "use", "write",
    ];
    const CHANGING_COMMANDS: [&str; 4] = ["run:orphan-pods", "run:restart", "run:forget", "helm rollback"];
    let files =
        [super::CATALOGUE_JSON, include_str!("../cause/meanings.json"), include_str!("../cause/causes.json")];
    let files = files.map(|text| serde_json::from_str::<Value>(text).unwrap());
    let mut checks = Vec::new();
    files.iter().for_each(|file| collect_checks(file, &mut checks));
    assert!(checks.len() > 300);

    checks.retain(|check| {
        let clauses =
            check.to_lowercase().replace("if so, ", ". ").replace("then ", ". ").replace("? ", ". ");
        let mut first_words = clauses.split(". ").filter_map(|clause| clause.split(' ').next());
        first_words.any(|word| CHANGING_VERBS.contains(&word))
            || CHANGING_COMMANDS.iter().any(|command| check.contains(command))
    });
    assert!(checks.is_empty(), "{checks:#?}");
}
