//! What is said of each message in the catalogue, as a text to read aloud.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use serde::Deserialize;

use crate::base::kept::assert_kept;
use crate::base::text::sentences;
use crate::doctor::finding::then;
use crate::doctor::logs::Decoder;

/// Real lines by the entry that they belong to.
const LINES: &str = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/doctor/lines.json"));

#[derive(Deserialize)]
struct Lines {
    hits: Vec<String>,
}

#[test]
fn of_each_message_the_same_is_said_as_before() {
    let lines = serde_json::from_str::<BTreeMap<String, Lines>>(LINES).unwrap();
    let (mut text, mut known) = (String::new(), BTreeSet::new());
    for (id, Lines { hits }) in lines {
        let _ = writeln!(text, "\n## {id}");
        for line in hits {
            let mut log = Decoder::new();
            log.feed(line.as_bytes());
            let reading = log.finish();
            let check = reading.incidents.first().filter(|first| !first.check.is_empty());
            let check = check.map(|first| format!("First: {}", first.check));
            let headline = format!("{}: {}", reading.verdict.key(), reading.headline);
            // What is said several times stands there once.
            let fix = Some(then(reading.fix())).filter(|then| !then.is_empty());
            let why = sentences([reading.why.as_str()].into_iter().chain(reading.avoid.as_deref()));
            let all = [headline].into_iter().chain(check).chain(fix).chain([why]);
            for part in all.filter(|part| known.insert(part.clone())) {
                let _ = writeln!(text, "{part}");
            }
        }
    }
    assert_kept(&text, "said/messages", "RINGSIDE_WRITE_SAID", "same_is_said");
}
