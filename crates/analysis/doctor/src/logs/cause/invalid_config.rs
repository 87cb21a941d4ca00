//! Explains a configuration that Loki rejected: which keys are wrong, and which version added or removed
//! them.

use ringside_config::changed_keys::{KEY_CHANGES, find_change};
use ringside_config::intended_path;
use ringside_engine::base::text::{capitalize, join_sentences};

use super::error_meanings::{ErrorAdvice, advice_for_error};
use super::kind::CauseCase;
use super::template::{Cause, MAX_LISTED_NAMES, list_names};
use crate::logs::analysis::process::ProcessRun;

/// These programs have keys with the same names, but their own version history.
const SIBLING_PRODUCTS: [&str; 3] = ["Mimir", "Tempo", "Cortex"];

const VERIFY_STEP: &str = "Then run `loki -verify-config` to see what else is wrong.";

/// Top-level keys of Promtail's configuration, which is often mounted instead of Loki's by mistake.
const PROMTAIL_SECTIONS: [&str; 3] = ["scrape_configs", "positions", "clients"];

/// The sections with ring settings, by the Go type that an error names.
const SECTION_BY_GO_TYPE: [(&str, &str); 10] = [
    ("common.Config", "common"),
    ("compactor.Config", "compactor"),
    ("distributor.Config", "distributor"),
    ("distributor.RingConfig", "distributor.ring"),
    ("ingester.Config", "ingester"),
    ("memberlist.KVConfig", "memberlist"),
    ("querier.Config", "querier"),
    ("ring.Config", "ingester.lifecycler.ring"),
    ("ring.LifecyclerConfig", "ingester.lifecycler"),
    ("scheduler.Config", "query_scheduler"),
];

/// A key that Go's YAML decoder didn't find in the target type.
struct UnknownKey<'e> {
    /// The line number as it appears in the error; empty if there is none.
    line: &'e str,
    name: &'e str,
    go_type: &'e str,
}

impl<'e> UnknownKey<'e> {
    /// Parses `line 21: field shared_store not found in type compactor.Config`. The line number may be
    /// missing.
    fn parse(error: &'e str) -> Option<Self> {
        let (before, rest) = error.split_once("field ")?;
        let (name, go_type) = rest.split_once(" not found in type ")?;
        let line = before.rsplit_once("line ").map_or("", |(_, line)| line.trim_end_matches([':', ' ']));
        Some(Self { line, name, go_type })
    }

    /// Where the key belongs, if it is a ring setting in the wrong section.
    fn intended_path(&self) -> Option<String> {
        let go_type = self.go_type.split_whitespace().next()?.trim_end_matches(['.', '`', '"']);
        let (_, section) = SECTION_BY_GO_TYPE.iter().find(|(name, _)| *name == go_type)?;
        intended_path(section, self.name)
    }

    fn describe(&self) -> String {
        match self.line {
            "" => self.name.to_owned(),
            line => format!("{} (line {line})", self.name),
        }
    }
}

pub(super) fn rejected_config_cause(process_name: &str, run: &ProcessRun) -> Cause {
    let errors: Vec<_> = run.exit_errors.iter().map(|root_error| root_error.text.as_str()).collect();
    let specific_errors = errors.iter().filter(|error| {
        [" not found in type ", "line ", "CONFIG ERROR"].iter().any(|marker| error.contains(marker))
    });
    let specific_errors: Vec<_> = specific_errors.copied().collect();
    let keys: Vec<_> = specific_errors.iter().filter_map(|error| UnknownKey::parse(error)).collect();
    let quoted_errors =
        if specific_errors.is_empty() { &errors[..errors.len().min(1)] } else { &specific_errors[..] };
    let message = quoted_errors.join("; ").trim_end_matches(['.', ':']).replace("CONFIG ERROR: ", "");
    let is_promtail_config = keys.iter().any(|key| PROMTAIL_SECTIONS.contains(&key.name));
    let advice = if keys.is_empty() || is_promtail_config {
        advice_for_error(&message)
    } else {
        Some(advice_for_keys(&keys, !SIBLING_PRODUCTS.contains(&process_name)))
    };
    let is_explained = advice.as_ref().is_some_and(|advice| advice.explanation.is_some());
    let error_sentence = if is_explained { format!("The error is “{message}”. ") } else { String::new() };
    Cause::new(CauseCase::RejectedConfig, &[("error", &error_sentence)]).with_error(&message, advice)
}

fn list_keys<'k>(keys: impl Iterator<Item = &'k UnknownKey<'k>>) -> String {
    list_names(&keys.map(UnknownKey::describe).collect::<Vec<_>>())
}

/// The keys may belong to an older version, to a newer one or to another section, or be misspelled.
fn advice_for_keys(keys: &[UnknownKey<'_>], is_loki: bool) -> ErrorAdvice {
    let loki_keys = if is_loki { keys } else { &[] }.iter();
    let [removed, added] = [&KEY_CHANGES.removed, &KEY_CHANGES.brought].map(|table| {
        loki_keys.clone().filter_map(move |key| Some((key, find_change(table, key.name, key.go_type)?)))
    });
    let moves =
        loki_keys.filter_map(|key| Some(format!("{} belongs at {}", key.describe(), key.intended_path()?)));
    let moves: Vec<_> = moves.collect();
    let (explanation, change) = if let Some((_, change)) = removed.clone().next() {
        let notes = removed.clone().map(|(_, change)| &change.instead).filter(|text| !text.is_empty());
        let mut notes: Vec<_> = notes.map(|text| format!("{}.", capitalize(text))).collect();
        notes.dedup();
        let previous = if change.release == "3.0" { "2.9" } else { "the version before" };
        let step = format!(
            "Correct or delete {}, or go back to {previous} (a tag like `latest` always gets the newest version).",
            list_keys(keys.iter())
        );
        let names = list_keys(removed.map(|(key, _)| key));
        (
            Some(format!("Loki {} removed {names}", change.release)),
            join_sentences([step.as_str(), &notes.join(" ")]),
        )
    } else if let Some((_, change)) = added.clone().max_by_key(|(_, change)| change.version()) {
        let names = list_keys(added.map(|(key, _)| key));
        let step = format!("Upgrade to Loki {} or later, or remove what it added.", change.release);
        (Some(format!("this Loki is older than {}, which added {names}", change.release)), step)
    } else if moves.len() == keys.len() {
        return ErrorAdvice {
            explanation: None,
            check: format!("Look at the section of each key: {}.", list_names(&moves)),
            fix: join_sentences(["Move each key to where it belongs.", VERIFY_STEP]),
        };
    } else {
        let names = list_keys(keys.iter());
        return ErrorAdvice {
            explanation: (keys.len() > MAX_LISTED_NAMES)
                .then(|| format!("{} keys don’t exist there", keys.len())),
            check: format!("Check the spelling and the section of {names}."),
            fix: "Correct the key or its indentation. If both are right, the key belongs to another version."
                .to_owned(),
        };
    };
    ErrorAdvice {
        explanation,
        check: format!("Find {} in the configuration.", list_keys(keys.iter())),
        fix: join_sentences([&*change, VERIFY_STEP]),
    }
}
