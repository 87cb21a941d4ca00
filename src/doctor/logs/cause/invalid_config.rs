//! Explains a configuration that Loki rejected: which keys are wrong, and which version added or removed
//! them.

use super::error_meanings::{ErrorAdvice, advice_for_error};
use super::kind::CauseCase;
use super::template::Cause;
use crate::base::text::{capitalize, format_short_list};
use crate::doctor::changed_keys::{KeyChange, find_added, find_removed};
use crate::doctor::config::intended_path;
use crate::doctor::logs::analysis::process::ProcessRun;

/// If more keys than this are unknown, the configuration is assumed to be for another Loki version rather
/// than to have typos.
const MAX_TYPO_KEYS: usize = 3;

/// These programs have keys with the same names, but their own version history.
const SIBLING_PRODUCTS: [&str; 3] = ["Mimir", "Tempo", "Cortex"];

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
    let errors: Vec<_> = run.facts.exit_errors.iter().map(|root_error| root_error.text.as_str()).collect();
    let specific_errors = errors.iter().filter(|error| {
        [" not found in type ", "line ", "CONFIG ERROR"].iter().any(|marker| error.contains(marker))
    });
    let specific_errors: Vec<_> = specific_errors.copied().collect();
    let keys: Vec<_> = specific_errors.iter().filter_map(|error| UnknownKey::parse(error)).collect();
    let quoted_errors =
        if specific_errors.is_empty() { &errors[..errors.len().min(1)] } else { &specific_errors[..] };
    let message = quoted_errors.join("; ").trim_end_matches(['.', ':']).replace("CONFIG ERROR: ", "");
    let is_promtail_config = keys.iter().any(|key| PROMTAIL_SECTIONS.contains(&key.name));
    let advice = match keys.first() {
        Some(first_key) if !is_promtail_config => {
            let loki_advice = version_advice(&keys)
                .or_else(|| misplaced_advice(&keys))
                .filter(|_| !SIBLING_PRODUCTS.contains(&process_name));
            Some(loki_advice.unwrap_or_else(|| typo_advice(first_key, &keys)))
        }
        _ => advice_for_error(&message),
    };
    let meaning = advice.as_ref().and_then(|advice| advice.explanation.clone());
    let (error_sentence, quote) = match meaning {
        Some(_) => (format!("The error is “{message}”. "), ""),
        None => (String::new(), message.as_str()),
    };
    let summary = format!(": {}", meaning.as_ref().unwrap_or(&message));
    Cause::new(
        CauseCase::RejectedConfig,
        &[("name", &process_name), ("what", &summary), ("error", &error_sentence)],
    )
    .with_quote(quote)
    .with_advice(advice)
}

/// Returns advice if the keys exist in another Loki version.
fn version_advice(keys: &[UnknownKey<'_>]) -> Option<ErrorAdvice> {
    let lookup_all = |find: fn(&str, &str) -> Option<&'static KeyChange>| {
        let matches = keys.iter().filter_map(|key| Some((key, find(key.name, key.go_type)?)));
        matches.into_iter().collect::<Vec<_>>()
    };
    let (removed_keys, added_keys) = (lookup_all(find_removed), lookup_all(find_added));
    let list_keys = |matches: &[(&UnknownKey<'_>, &KeyChange)]| {
        let descriptions = matches.iter().map(|(key, _)| key.describe());
        format_short_list(&descriptions.into_iter().collect::<Vec<_>>(), MAX_TYPO_KEYS)
    };
    let affected_lines = match &keys.iter().map(|key| key.line).collect::<Vec<_>>()[..] {
        [""] => "it".to_owned(),
        [line] => format!("line {line}"),
        numbers => format!("lines {}", format_short_list(numbers, 12)),
    };
    if let Some((_, change)) = removed_keys.first() {
        let count_prefix = if keys.len() > removed_keys.len() {
            format!("{} keys don’t exist in this version; ", keys.len())
        } else {
            String::new()
        };
        let loki_version = change.release.as_str();
        let replacements =
            removed_keys.iter().map(|(_, change)| change.instead.as_str()).filter(|text| !text.is_empty());
        let mut replacements: Vec<_> = replacements.into_iter().collect();
        replacements.dedup();
        let replacement_note = if replacements.is_empty() {
            String::new()
        } else {
            format!(" {}.", capitalize(&replacements.join("; ")))
        };
        let previous_version = if loki_version == "3.0" { "2.9" } else { "the version before" };
        let downgrade =
            format!("back to {previous_version} (a tag like `latest` always gets the newest version)");
        let check = if keys.len() > MAX_TYPO_KEYS {
            format!("Go {downgrade}, or correct {affected_lines}.")
        } else {
            format!("Delete {affected_lines}, or go {downgrade}.{replacement_note}")
        };
        return Some(ErrorAdvice {
            explanation: Some(format!(
                "{count_prefix}Loki {loki_version} removed {}",
                list_keys(&removed_keys)
            )),
            check,
            fix: format!(
                "Run `loki -verify-config` to see what else is wrong.{}",
                if keys.len() > MAX_TYPO_KEYS { replacement_note } else { String::new() }
            ),
        });
    }
    let (_, change) = added_keys.iter().max_by_key(|(_, change)| change.version())?;
    Some(ErrorAdvice {
        explanation: Some(format!(
            "this Loki is older than {}, which added {}",
            change.release,
            list_keys(&added_keys)
        )),
        check: format!("Upgrade to Loki {} or later, or remove {affected_lines}.", change.release),
        fix: "Use examples for your own version. Those on the main branch are for the next one.".to_owned(),
    })
}

/// Returns advice if all keys are ring settings that belong in another section.
fn misplaced_advice(keys: &[UnknownKey<'_>]) -> Option<ErrorAdvice> {
    let moves = keys.iter().map(|key| Some(format!("{} to {}", key.describe(), key.intended_path()?)));
    Some(ErrorAdvice {
        explanation: None,
        check: format!("Move {}.", format_short_list(&moves.collect::<Option<Vec<_>>>()?, MAX_TYPO_KEYS)),
        fix: "Run `loki -verify-config` to see what else is wrong.".to_owned(),
    })
}

/// Returns advice for keys that don't exist in that section in any Loki version.
fn typo_advice(first_key: &UnknownKey<'_>, keys: &[UnknownKey<'_>]) -> ErrorAdvice {
    let UnknownKey { line, name, .. } = first_key;
    let descriptions = || keys.iter().map(UnknownKey::describe).collect::<Vec<_>>();
    ErrorAdvice {
        explanation: (keys.len() > MAX_TYPO_KEYS).then(|| {
            format!(
                "{} keys don’t exist there: {}",
                keys.len(),
                format_short_list(&descriptions(), MAX_TYPO_KEYS)
            )
        }),
        check: match *line {
            "" => format!(
                "Look for {name} in the configuration. Is it spelled correctly, and in the right section?"
            ),
            line => format!(
                "Open the configuration at line {line}. Is {name} spelled correctly, and in the right section?"
            ),
        },
        fix: "Correct the key or its indentation. If both are right, the key belongs to another version."
            .to_owned(),
    }
}
