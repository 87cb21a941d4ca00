//! A snapshot of the report for each message in the catalogue, so that the wording can be reviewed.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use ringside_engine::base::text::join_sentences;
use ringside_finding::format_follow_up;
use ringside_testing::snapshots::assert_snapshots;
use serde::Deserialize;

use crate::logs::LogAnalyzer;

/// Real log lines, by the ID of their catalogue entry.
const SAMPLE_LINES_JSON: &str =
    include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/doctor/lines.json"));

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
