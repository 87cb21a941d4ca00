//! Loads tables of message templates from JSON, so that they can be extended without touching Rust:
//! `rules.json` for config rules and `causes.json` for the causes of log incidents.
//!
//! An entry may be followed by cases, which are named like `clock/removes`. A case inherits the fields that
//! it omits from its entry.

use std::fmt::Display;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// Values for the placeholders in a template, such as `{name}`, by placeholder name.
pub(crate) type TemplateArgs<'w> = [(&'w str, &'w dyn Display)];

/// Parses a table. Each case inherits the fields that it omits from the entry before it.
pub(crate) fn parse_table<T: DeserializeOwned>(table: &str) -> serde_json::Result<Vec<T>> {
    let mut parent = Map::new();
    let entries: Vec<Map<String, Value>> = serde_json::from_str(table)?;
    let merged_entries = entries.into_iter().map(|entry| {
        let is_case = entry.get("name").and_then(Value::as_str).is_some_and(|name| name.contains('/'));
        if !is_case {
            parent.clone_from(&entry);
        }
        let mut merged = parent.clone();
        merged.extend(entry);
        serde_json::from_value(Value::Object(merged))
    });
    merged_entries.collect()
}

/// Returns the part of a name that an entry shares with its cases: `clock` for `clock/removes`.
pub(crate) fn entry_id(name: &str) -> &str {
    name.split('/').next().unwrap_or_default()
}

pub(crate) fn lookup_arg(args: &TemplateArgs<'_>, placeholder: &str) -> Option<String> {
    args.iter().find(|(name, _)| *name == placeholder).map(|(_, value)| value.to_string())
}

#[cfg(test)]
pub(crate) mod tests {
    use super::entry_id;

    /// Reports duplicate names, misplaced cases and empty texts in a table.
    pub(crate) fn validate_table<'t>(
        entries: impl Iterator<Item = (&'t str, Vec<(&'t str, &'t str)>)>,
    ) -> Vec<String> {
        let (mut errors, mut names) = (Vec::new(), Vec::new());
        for (name, texts) in entries {
            if names.contains(&name) {
                errors.push(format!("{name}: is there twice"));
            }
            if name.contains('/') && names.last().is_none_or(|last| entry_id(last) != entry_id(name)) {
                errors.push(format!("{name}: a case must follow its entry"));
            }
            let empty_texts = texts.iter().filter(|(_, text)| text.trim().is_empty());
            errors.extend(empty_texts.map(|(field, _)| format!("{name}: {field} is empty")));
            names.push(name);
        }
        errors
    }
}
