//! Checks each catalogue entry against lines that must match it, and similar lines that must not.

use std::collections::BTreeMap;
use std::fs;

use ringside_doctor::logs::catalogue::{CATALOGUE_JSON, Catalogue, Rating};
use ringside_finding::Urgency;
use serde::Deserialize;

use crate::{analyze_log, entry_id_of, fixture_path};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SampleLines {
    /// Lines that must match the entry.
    hits: Vec<String>,
    /// Similar lines that must not match the entry.
    misses: Vec<String>,
}

fn load_sample_lines() -> BTreeMap<String, SampleLines> {
    serde_json::from_str(&fs::read_to_string(fixture_path("lines.json")).unwrap()).unwrap()
}

/// All entry IDs that a line matches, including those of nested reasons.
fn matched_entry_ids(line: &str) -> Vec<String> {
    let report = analyze_log(line);
    let reason_ids = |incident: &ringside_doctor::logs::Incident| {
        incident.reasons.iter().map(|reason| reason.id.clone()).collect::<Vec<_>>()
    };
    report
        .incidents
        .iter()
        .flat_map(|incident| [vec![incident.id.clone()], reason_ids(incident)].concat())
        .collect()
}

#[test]
fn the_built_in_catalogue_parses_and_is_complete() {
    let catalogue = Catalogue::parse(CATALOGUE_JSON).unwrap();
    assert_eq!(catalogue.entries.len(), Catalogue::embedded().entries.len());
    for (letter, count) in [("A", 31), ("B", 33), ("C", 11), ("D", 23), ("E", 35), ("F", 19), ("G", 39)] {
        let entries = catalogue.entries.iter().filter(|entry| entry.id.starts_with(letter));
        assert!(entries.count() >= count, "entries of {letter}");
    }
}

#[test]
fn no_text_refers_to_an_entry_id() {
    let is_entry_id = |word: &str| matches!(word.as_bytes(), [b'A'..=b'H', tens, ones] if tens.is_ascii_digit() && ones.is_ascii_digit());
    for entry in &Catalogue::embedded().entries {
        for text in [&entry.title, &entry.when, &entry.why, &entry.until, &entry.check, &entry.fix]
            .into_iter()
            .chain(&entry.avoid)
        {
            let words = text.split(|c: char| !c.is_ascii_alphanumeric());
            assert_eq!(
                words.filter(|word| is_entry_id(word)).collect::<Vec<_>>(),
                [""; 0],
                "{}: {text}",
                entry.id
            );
        }
    }
}

/// The user-facing texts in a JSON file: the values of `TEXT_KEYS`, without code spans.
fn user_texts(value: &serde_json::Value) -> Vec<String> {
    const TEXT_KEYS: [&str; 12] = [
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
        serde_json::Value::Array(items) => items.iter().flat_map(user_texts).collect(),
        serde_json::Value::Object(fields) => fields
            .iter()
            .flat_map(|(key, value)| match value.as_str() {
                Some(text) if TEXT_KEYS.contains(&key.as_str()) => {
                    vec![text.split('`').step_by(2).collect::<Vec<_>>().join("…")]
                }
                _ => user_texts(value),
            })
            .collect(),
        _ => Vec::new(),
    }
}

#[test]
fn texts_are_plain_english() {
    const BANNED_WORDS: [&str; 11] = [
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
    const BANNED_PHRASES: [&str; 8] =
        [", too", "for dead", "is no valid", "do not ", "does not ", "did not ", "is not ", "are not "];

    let meanings_json = include_str!("../../src/logs/cause/meanings.json");
    for json in [CATALOGUE_JSON, meanings_json] {
        let texts = user_texts(&serde_json::from_str(json).unwrap());
        assert!(texts.len() > 100);
        for text in texts {
            let lower = text.to_lowercase();
            let mut words = lower.split(|c: char| !c.is_ascii_alphanumeric() && c != '’');
            let word = words.find(|word| BANNED_WORDS.contains(word));
            let phrase = BANNED_PHRASES.iter().find(|phrase| lower.contains(**phrase));
            assert_eq!((word, phrase), (None, None), "{text}");
        }
    }
}

#[test]
fn a_check_that_mentions_a_ring_endpoint_is_marked_as_answered_by_rings() {
    let mentions_ring_endpoint = |text: &str| {
        let mut words = text.split(|c: char| c.is_whitespace() || "`,.:;?()".contains(c));
        words.any(|word| word.ends_with("/ring") || word.ends_with("/memberlist"))
    };
    let catalogue = Catalogue::embedded();
    for (index, entry) in catalogue.entries.iter().enumerate() {
        // A runbook says by itself which of its steps a ring answers.
        let is_marked = entry.asks_rings || catalogue.page_of(&entry.id).is_some();
        let entry_checks = [(&entry.check, is_marked), (&entry.until, entry.waits_for_rings)];
        let rule_checks =
            catalogue.rules(index).filter_map(|rule| Some((rule.check.as_ref()?, rule.asks_rings)));
        for (text, is_marked) in entry_checks.into_iter().chain(rule_checks) {
            assert!(is_marked || !mentions_ring_endpoint(text), "{}: {text}", entry.id);
        }
    }
}

#[test]
fn no_unknown_placeholder_reaches_a_reader() {
    for line in load_sample_lines().into_values().flat_map(|samples| samples.hits) {
        for incident in analyze_log(&line).incidents {
            for text in [&incident.title, &incident.why, &incident.check, &incident.fix] {
                let names = text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
                let mut names =
                    names.filter(|name| !name.is_empty() && name.chars().all(char::is_alphabetic));
                assert_eq!(names.find(|name| !line.contains(&format!("{{{name}}}"))), None, "{text}");
            }
        }
    }
}

#[test]
fn an_invalid_catalogue_reports_where_the_error_is() {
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
        let invalid_json = CATALOGUE_JSON.replacen(from, to, 1);
        assert_ne!(invalid_json, CATALOGUE_JSON);
        let error = Catalogue::parse(&invalid_json).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn every_config_explanation_names_a_documented_rule() {
    let catalogue_json = serde_json::from_str::<serde_json::Value>(CATALOGUE_JSON).unwrap();
    let documentation = include_str!("../../../../../docs/reference/rules.md");
    for rule in catalogue_json["configs"].as_object().unwrap().keys() {
        assert!(
            documentation.contains(&format!("## {rule}")),
            "{rule} in `configs` is not in docs/reference/rules.md"
        );
    }
}

#[test]
fn every_entry_has_matching_and_non_matching_sample_lines() {
    let samples_by_id = load_sample_lines();
    let mut failures = Vec::new();
    for entry in &Catalogue::embedded().entries {
        let Some(SampleLines { hits, misses }) = samples_by_id.get(&entry.id) else {
            failures.push(format!("{}: no lines", entry.id));
            continue;
        };
        assert!(!hits.is_empty() && !misses.is_empty(), "{}", entry.id);
        for line in hits {
            let id = entry_id_of(line);
            if id.as_ref() != Some(&entry.id) {
                failures.push(format!("{}: is {id:?}: {line}", entry.id));
            }
        }
        for line in misses {
            if matched_entry_ids(line).contains(&entry.id) {
                failures.push(format!("{}: must not hit {line}", entry.id));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    assert!(samples_by_id.keys().all(|id| Catalogue::embedded().index_of(id).is_some()));
}

#[test]
fn lines_of_real_clusters_match_their_labelled_entry() {
    let samples = fs::read_to_string(fixture_path("sample-lines.txt")).unwrap();
    let mut failures = Vec::new();
    for (expected, line) in samples.lines().filter_map(|line| line.split_once('\t')) {
        let id = entry_id_of(line);
        if id.as_deref() != Some(expected) {
            failures.push(format!("{expected}: is {id:?}: {line}"));
        }
    }
    assert_eq!(samples.lines().count(), 60);
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn the_caller_field_does_not_affect_matching() {
    let line = "level=info ts=2026-11-22T10:15:37Z caller=failed-to-fast-join-the-memberlist-cluster-at-startup msg=x";
    assert_eq!(entry_id_of(line), None);
    let line_with_wrong_caller = "level=warn caller=log.go:245 msg=\"REFUTING A SUSPECT MESSAGE (from: a)\"";
    assert_eq!(entry_id_of(line_with_wrong_caller).as_deref(), Some("B03"));
}

#[test]
fn advice_to_enable_ipv6_also_names_the_keys_that_work_before_loki_3_6() {
    let advice: Vec<_> =
        CATALOGUE_JSON.lines().filter(|line| line.contains("instance_enable_ipv6")).collect();
    assert!(!advice.is_empty());
    for text in advice {
        assert!(
            text.contains("ingester.lifecycler.enable_inet6") && text.contains("each other ring"),
            "{text}"
        );
    }
}

#[test]
fn no_harmless_message_hides_an_error_that_it_does_not_expect() {
    let samples = load_sample_lines();
    for entry in Catalogue::embedded().entries.iter().filter(|entry| entry.verdict == Rating::Harmless) {
        for line in
            samples[&entry.id].hits.iter().filter(|line| line.contains("msg=") && !line.contains('\n'))
        {
            let message = line.split(" err=").next().unwrap();
            let with_error = |error: &str| analyze_log(&format!("{message} err=\"{error}\""));

            let known = with_error("grpc: received message larger than max (5100200 vs. 4194304)");
            assert_eq!((known.verdict, &*known.incidents[0].id), (Urgency::Act, "H95"), "{line}");

            let unknown = with_error("the flux is low");
            assert!(unknown.headline.contains("the flux is low"), "{line}: {}", unknown.headline);
        }
    }
}

#[test]
fn an_error_inside_a_harmless_message_must_be_expected_too() {
    let unknown_count = |error: &str| {
        analyze_log(&format!("level=error msg=\"failed to receive: {error} from=10.0.0.1:53122\""))
            .totals
            .unknown
    };

    assert_eq!(["EOF", "the flux is low"].map(unknown_count), [0, 1]);
}

#[test]
fn a_harmless_error_says_why() {
    let report = analyze_log("level=error msg=\"error notifying scheduler about finished query\" err=EOF");

    assert!(report.why.starts_with(&report.incidents[0].why), "{}", report.why);
}
