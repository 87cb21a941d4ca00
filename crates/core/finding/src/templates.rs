//! Loads tables of message templates from JSON, so that they can be extended without touching Rust:
//! `rules.json` for config rules and `causes.json` for the causes of log incidents.
//!
//! An entry may be followed by cases, which are named like `clock/removes`. A case inherits the fields that
//! it omits from its entry.

use std::fmt::Display;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// Values for the placeholders in a template, such as `{name}`, by placeholder name.
pub type TemplateArgs<'w> = [(&'w str, &'w dyn Display)];

/// Parses a table. Each case inherits the fields that it omits from the entry before it.
pub fn parse_table<T: DeserializeOwned>(table: &str) -> serde_json::Result<Vec<T>> {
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
pub fn entry_id(name: &str) -> &str {
    name.split('/').next().unwrap_or_default()
}

pub fn lookup_arg(args: &TemplateArgs<'_>, placeholder: &str) -> Option<String> {
    args.iter().find(|(name, _)| *name == placeholder).map(|(_, value)| value.to_string())
}
