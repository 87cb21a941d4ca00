//! Tables of sentences in JSON, which can be extended without Rust: `config/rules.json` and `log/cause/causes.json`.
//!
//! An entry may have cases below it, which are named like `clock/removes`. What a case leaves out is that of its entry.

use std::fmt::Display;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// Words for the gaps in sentences, such as `{name}`, by the names of the gaps.
pub(crate) type Words<'w> = [(&'w str, &'w dyn Display)];

/// Reads a table. Each case is completed with the fields of its entry.
pub(crate) fn read<T: DeserializeOwned>(table: &str) -> serde_json::Result<Vec<T>> {
    let mut above = Map::new();
    let entries: Vec<Map<String, Value>> = serde_json::from_str(table)?;
    let whole = entries.into_iter().map(|entry| {
        let is_case = entry.get("name").and_then(Value::as_str).is_some_and(|name| name.contains('/'));
        if !is_case {
            above.clone_from(&entry);
        }
        let mut whole = above.clone();
        whole.extend(entry);
        serde_json::from_value(Value::Object(whole))
    });
    whole.collect()
}

/// The name that an entry shares with all its cases.
pub(crate) fn id(name: &str) -> &str {
    name.split('/').next().unwrap_or_default()
}

/// The word for a gap.
pub(crate) fn word(words: &Words<'_>, gap: &str) -> Option<String> {
    words.iter().find(|(name, _)| *name == gap).map(|(_, word)| word.to_string())
}

/// What is wrong with the names of a table, and with sentences that are empty.
#[cfg(test)]
pub(crate) fn faults<'t>(entries: impl Iterator<Item = (&'t str, Vec<(&'t str, &'t str)>)>) -> Vec<String> {
    let (mut faults, mut names) = (Vec::new(), Vec::new());
    for (name, texts) in entries {
        if names.contains(&name) {
            faults.push(format!("{name}: is there twice"));
        }
        if name.contains('/') && names.last().is_none_or(|last| id(last) != id(name)) {
            faults.push(format!("{name}: a case must follow its entry"));
        }
        let empty = texts.iter().filter(|(_, text)| text.trim().is_empty());
        faults.extend(empty.map(|(field, _)| format!("{name}: {field} is empty")));
        names.push(name);
    }
    faults
}
