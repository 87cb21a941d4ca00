//! Edits of Helm values or of Loki's configuration: as YAML to paste, and applied to an outline.

use ringside_config::yaml_to_json;
use ringside_engine::base::sort;
use serde_json::Value;

use super::step_text::Paste;

/// Keys are paths with dots, and values are YAML.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValueEdit {
    Set {
        key: String,
        value: String,
    },
    /// Helm replaces a list as a whole, so these three are for a list that isn't known.
    Append {
        list: String,
        item: String,
    },
    SetInEach {
        list: String,
        key: &'static str,
        value: &'static str,
    },
    RemoveNamed {
        list: String,
        name: String,
    },
}

impl ValueEdit {
    pub fn set(key: impl Into<String>, value: impl ToString) -> Self {
        Self::Set { key: key.into(), value: value.to_string() }
    }

    pub fn set_list(key: impl Into<String>, items: &[Value]) -> Self {
        Self::set(key, items.iter().map(|item| format!("\n{}", format_item(item))).collect::<String>())
    }

    /// `None` if the document has something else where a mapping or a list should be.
    pub fn apply(&self, document: &mut Value) -> Option<()> {
        match self {
            Self::Set { key, value } => *entry(document, key)? = parse(value)?,
            Self::Append { list, item } => list_at(document, list)?.extend(parse(item)?.as_array()?.clone()),
            Self::SetInEach { list, key, value } => {
                for item in list_at(document, list)? {
                    *entry(item, key)? = parse(value)?;
                }
            }
            Self::RemoveNamed { list, name } => {
                list_at(document, list)?.retain(|item| item["name"] != **name)
            }
        }
        Some(())
    }
}

/// A later value of a key replaces the earlier one.
pub fn add_edits(all: &mut Vec<ValueEdit>, later: &[ValueEdit]) {
    for edit in later {
        if let ValueEdit::Set { key, .. } = edit {
            all.retain(|earlier| !matches!(earlier, ValueEdit::Set { key: other, .. } if other == key));
        }
        all.push(edit.clone());
    }
}

pub fn parse(yaml: &str) -> Option<Value> {
    let indented = yaml.replace('\n', "\n  ");
    let text =
        if yaml.starts_with("- ") { format!("value:\n  {indented}") } else { format!("value: {indented}") };
    serde_json::from_str::<Value>(&yaml_to_json(&text)?).ok()?.get_mut("value").map(Value::take)
}

fn entry<'a>(document: &'a mut Value, key: &str) -> Option<&'a mut Value> {
    key.split('.').try_fold(document, |parent, name| {
        (parent.is_object() || parent.is_null()).then(|| &mut parent[name])
    })
}

fn list_at<'a>(document: &'a mut Value, key: &str) -> Option<&'a mut Vec<Value>> {
    let list = entry(document, key)?;
    if list.is_null() {
        *list = Value::Array(Vec::new());
    }
    list.as_array_mut()
}

/// A mapping as an item of a list.
pub(crate) fn format_item(item: &Value) -> String {
    const ORDER: [&str; 5] = ["from", "store", "object_store", "schema", "index"];

    let mut entries: Vec<_> = item.as_object().into_iter().flatten().collect();
    sort::by_key(&mut entries, |(key, _)| ORDER.iter().position(|name| name == key).unwrap_or(ORDER.len()));
    let lines: Vec<_> = entries.into_iter().map(|(key, value)| format_entry(key, value)).collect();
    format!("- {}", lines.join("\n  "))
}

/// Quotes a text unless every version of YAML reads it as one.
pub(crate) fn format_text(text: &str) -> String {
    const KEYWORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];

    let is_word = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
        && !KEYWORDS.iter().any(|keyword| keyword.eq_ignore_ascii_case(text));
    let is_hours = text.strip_suffix('h').is_some_and(|count| count.parse::<u32>().is_ok());
    if is_word || is_hours { text.to_owned() } else { Value::from(text).to_string() }
}

fn format_entry(key: &str, value: &Value) -> String {
    let key = format_text(key);
    match value {
        Value::Object(map) => {
            let entries: Vec<_> = map.iter().map(|(key, value)| format_entry(key, value)).collect();
            format!("{key}: {{{}}}", entries.join(", "))
        }
        Value::String(text) => format!("{key}: {}", format_text(text)),
        _ => format!("{key}: {value}"),
    }
}

/// The assignments as nested YAML, in the order in which their sections first appear.
pub(crate) fn format_nested(assignments: &[(&str, &str)], indent: usize) -> String {
    let margin = " ".repeat(indent);
    let mut text = String::new();
    let mut remaining = assignments.to_vec();
    while let Some(&(key, value)) = remaining.first() {
        let Some((section, _)) = key.split_once('.') else {
            let space = if value.starts_with('\n') { "" } else { " " };
            text += &format!("{margin}{key}:{space}{}\n", value.replace('\n', &format!("\n{margin}  ")));
            remaining.retain(|(other, _)| *other != key);
            continue;
        };
        let prefix = format!("{section}.");
        let below = remaining.extract_if(.., |(key, _)| key.starts_with(&prefix));
        let below: Vec<_> = below.map(|(key, value)| (&key[prefix.len()..], value)).collect();
        text += &format!("{margin}{section}:\n{}", format_nested(&below, indent + 2));
    }
    text
}

/// `place` says where the assignments go. `parent` is the key under which a parent chart has the values.
pub fn to_pastes(edits: &[ValueEdit], place: &str, parent: Option<&str>) -> Vec<Paste> {
    let full = |key: &str| parent.map_or(key.to_owned(), |parent| format!("{parent}.{key}"));
    let mut assignments = Vec::new();
    let mut pastes = Vec::new();
    for edit in edits {
        match edit {
            ValueEdit::Set { key, value } => assignments.push((full(key), value)),
            ValueEdit::Append { list, item } => pastes.push(Paste::yaml(
                format!("Add this item at the end of `{}`, and keep the items that are there", full(list)),
                item,
            )),
            ValueEdit::SetInEach { list, key, value } => {
                pastes.push(Paste::yaml(
                    format!("Set this in every item of `{}`", full(list)),
                    &format!("{key}: {value}"),
                ));
            }
            ValueEdit::RemoveNamed { list, name } => pastes.push(Paste::yaml(
                format!("Remove the item with this name from `{}`", full(list)),
                &format!("name: {}", format_text(name)),
            )),
        }
    }
    if !assignments.is_empty() {
        let assignments: Vec<_> = assignments.iter().map(|(key, value)| (&**key, value.as_str())).collect();
        pastes.push(Paste::yaml(place, &format_nested(&assignments, 0)));
    }
    pastes
}
