//! A snapshot of the report for each message in the catalogue, so that the wording can be reviewed in one
//! place.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use serde::Deserialize;

use crate::base::kept::assert_kept;
use crate::base::text::join_sentences;
use crate::doctor::finding::format_follow_up;
use crate::doctor::logs::LogDecoder;

/// Real log lines, by the ID of their catalogue entry.
const SAMPLE_LINES_JSON: &str =
    include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/doctor/lines.json"));

#[derive(Deserialize)]
struct SampleLines {
    hits: Vec<String>,
}

#[test]
fn message_texts_match_the_snapshot() {
    let lines = serde_json::from_str::<BTreeMap<String, SampleLines>>(SAMPLE_LINES_JSON).unwrap();
    let (mut text, mut seen) = (String::new(), BTreeSet::new());
    for (id, SampleLines { hits }) in lines {
        let _ = writeln!(text, "\n## {id}");
        for line in hits {
            let mut log = LogDecoder::new();
            log.feed(line.as_bytes());
            let report = log.finish();
            let check = report.incidents.first().filter(|first| !first.check.is_empty());
            let check = check.map(|first| format!("First: {}", first.check));
            let headline = format!("{}: {}", report.verdict.key(), report.headline);
            // A text that occurs several times is only written once.
            let fix = Some(format_follow_up(report.fix())).filter(|text| !text.is_empty());
            let why = join_sentences([report.why.as_str()].into_iter().chain(report.avoid.as_deref()));
            let parts = [headline].into_iter().chain(check).chain(fix).chain([why]);
            for part in parts.filter(|part| seen.insert(part.clone())) {
                let _ = writeln!(text, "{part}");
            }
        }
    }
    assert_kept(&text, "said/messages", "RINGSIDE_WRITE_SAID", "same_is_said");
}
