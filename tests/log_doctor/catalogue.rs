//! The catalogue's entries against lines that have them and lines that only look like it.

use std::collections::BTreeMap;
use std::fs;

use ringside::doctor::logs::catalogue::{Catalogue, EMBEDDED};
use serde::Deserialize;

use crate::{fixture, id_of, read};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Lines {
    hits: Vec<String>,
    misses: Vec<String>,
}

fn lines() -> BTreeMap<String, Lines> {
    serde_json::from_str(&fs::read_to_string(fixture("lines.json")).unwrap()).unwrap()
}

/// All ids that a line brings up, reasons inside included.
fn ids_of(line: &str) -> Vec<String> {
    let reading = read(line);
    let inner = |incident: &ringside::doctor::logs::Incident| {
        incident.reasons.iter().map(|reason| reason.id.clone()).collect::<Vec<_>>()
    };
    reading
        .incidents
        .iter()
        .flat_map(|incident| [vec![incident.id.clone()], inner(incident)].concat())
        .collect()
}

#[test]
fn the_built_in_catalogue_is_sound() {
    let catalogue = Catalogue::parse(EMBEDDED).unwrap();
    assert_eq!(catalogue.entries.len(), Catalogue::embedded().entries.len());
    for (letter, count) in [("A", 31), ("B", 33), ("C", 11), ("D", 23), ("E", 35), ("F", 19), ("G", 39)] {
        let entries = catalogue.entries.iter().filter(|entry| entry.id.starts_with(letter));
        assert!(entries.count() >= count, "entries of {letter}");
    }
}

#[test]
fn no_sentence_needs_the_catalogue_to_be_understood() {
    let is_id = |word: &str| matches!(word.as_bytes(), [b'A'..=b'H', tens, ones] if tens.is_ascii_digit() && ones.is_ascii_digit());
    for entry in &Catalogue::embedded().entries {
        for text in [&entry.title, &entry.when, &entry.why, &entry.until, &entry.check, &entry.fix]
            .into_iter()
            .chain(&entry.avoid)
        {
            let words = text.split(|c: char| !c.is_ascii_alphanumeric());
            assert_eq!(words.filter(|word| is_id(word)).collect::<Vec<_>>(), [""; 0], "{}: {text}", entry.id);
        }
    }
}

/// Texts for readers in a file: the values of these keys, without code.
fn texts(value: &serde_json::Value) -> Vec<String> {
    const KEYS: [&str; 12] = [
        "title",
        "again",
        "many",
        "as_reason",
        "when",
        "why",
        "until",
        "check",
        "fix",
        "avoid",
        "versions",
        "what",
    ];

    match value {
        serde_json::Value::Array(all) => all.iter().flat_map(texts).collect(),
        serde_json::Value::Object(fields) => fields
            .iter()
            .flat_map(|(key, value)| match value.as_str() {
                Some(text) if KEYS.contains(&key.as_str()) => {
                    vec![text.split('`').step_by(2).collect::<Vec<_>>().join("\u{2026}")]
                }
                _ => texts(value),
            })
            .collect(),
        _ => Vec::new(),
    }
}

#[test]
fn texts_are_plain_english() {
    const WORDS: [&str; 11] = [
        "nobody",
        "somebody",
        "everybody",
        "anybody",
        "whoever",
        "whom",
        "mend",
        "mends",
        "repair",
        "umpteenth",
        "cannot",
    ];
    const PHRASES: [&str; 8] =
        [", too", "for dead", "is no valid", "do not ", "does not ", "did not ", "is not ", "are not "];

    let meanings = include_str!("../../src/doctor/logs/cause/meanings.json");
    for file in [EMBEDDED, meanings] {
        let all = texts(&serde_json::from_str(file).unwrap());
        assert!(all.len() > 100);
        for text in all {
            let lower = text.to_lowercase();
            let mut words = lower.split(|c: char| !c.is_ascii_alphanumeric() && c != '\u{2019}');
            let word = words.find(|word| WORDS.contains(word));
            let phrase = PHRASES.iter().find(|phrase| lower.contains(**phrase));
            assert_eq!((word, phrase), (None, None), "{text}");
        }
    }
}

#[test]
fn a_question_that_names_a_ring_page_is_marked_as_one_that_rings_answer() {
    let names_ring = |text: &str| {
        let mut words = text.split(|c: char| c.is_whitespace() || "`,.:;?()".contains(c));
        words.any(|word| word.ends_with("/ring") || word.ends_with("/memberlist"))
    };
    let catalogue = Catalogue::embedded();
    for (place, entry) in catalogue.entries.iter().enumerate() {
        let own = [(&entry.check, entry.asks_rings), (&entry.until, entry.waits_for_rings)];
        let ruled = catalogue.rules(place).filter_map(|rule| Some((rule.check.as_ref()?, rule.asks_rings)));
        for (text, is_marked) in own.into_iter().chain(ruled) {
            assert!(is_marked || !names_ring(text), "{}: {text}", entry.id);
        }
    }
}

#[test]
fn a_catalogue_with_a_fault_says_where() {
    for (from, to, expected) in [
        ("\"id\": \"A02\"", "\"id\": \"A01\"", "A01: the id is taken"),
        ("\"same_as\": \"A01\"", "\"same_as\": \"Z99\"", "refers to Z99"),
        ("\"judge\": \"join\"", "\"judge\": \"jury\"", "A01: there is no judge jury"),
        ("https://github.com/grafana/loki/issues/7907", "http://x", "A01: the link http://x is not https"),
        ("\"memberlist fast-join starting\"", "\"{a}{b} x\"", "A04: pattern"),
        ("\"title\"", "\"titel\"", "unknown field `titel`"),
        ("\"later\": [", "\"later\": [\"Z99\",", "Z99: roles name it"),
        ("\"later\"", "\"laters\"", "unknown variant `laters`"),
    ] {
        let broken = EMBEDDED.replacen(from, to, 1);
        assert_ne!(broken, EMBEDDED);
        let error = Catalogue::parse(&broken).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn what_explains_a_message_in_a_configuration_is_a_rule() {
    let file = serde_json::from_str::<serde_json::Value>(EMBEDDED).unwrap();
    let page = include_str!("../../docs/configuration.md");
    for rule in file["configs"].as_object().unwrap().keys() {
        assert!(page.contains(&format!("`{rule}")), "{rule} in `configs` is not in docs/configuration.md");
    }
}

#[test]
fn every_entry_has_lines_that_hit_it_and_lines_that_miss_it() {
    let lines = lines();
    let mut faults = Vec::new();
    for entry in &Catalogue::embedded().entries {
        let Some(Lines { hits, misses }) = lines.get(&entry.id) else {
            faults.push(format!("{}: no lines", entry.id));
            continue;
        };
        assert!(!hits.is_empty() && !misses.is_empty(), "{}", entry.id);
        for line in hits {
            let id = id_of(line);
            if id.as_ref() != Some(&entry.id) {
                faults.push(format!("{}: is {id:?}: {line}", entry.id));
            }
        }
        for line in misses {
            if ids_of(line).contains(&entry.id) {
                faults.push(format!("{}: must not hit {line}", entry.id));
            }
        }
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
    assert!(lines.keys().all(|id| Catalogue::embedded().index(id).is_some()));
}

#[test]
fn lines_of_real_clusters_get_the_entry_that_people_gave_them() {
    let samples = fs::read_to_string(fixture("sample-lines.txt")).unwrap();
    let mut faults = Vec::new();
    for (expected, line) in samples.lines().filter_map(|line| line.split_once('\t')) {
        let id = id_of(line);
        if id.as_deref() != Some(expected) {
            faults.push(format!("{expected}: is {id:?}: {line}"));
        }
    }
    assert_eq!(samples.lines().count(), 60);
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

#[test]
fn the_caller_of_a_line_decides_nothing() {
    let line = "level=info ts=2026-11-22T10:15:37Z caller=failed-to-fast-join-the-memberlist-cluster-at-startup msg=x";
    assert_eq!(id_of(line), None);
    let other = "level=warn caller=log.go:245 msg=\"REFUTING A SUSPECT MESSAGE (from: a)\"";
    assert_eq!(id_of(other).as_deref(), Some("B03"));
}
