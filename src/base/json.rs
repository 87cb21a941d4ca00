//! Reads JSON into types. An error names the field that is wrong: a person has to find it.

use serde::Deserialize;

/// Why a text does not fit.
#[derive(Debug, thiserror::Error)]
#[error("{path}: {reason}")]
pub struct JsonError {
    /// The wrong field, such as `options.groups[0].count`; `.` if it is the whole.
    pub path: String,
    /// The reason, without its place.
    pub reason: String,
    /// The reason in the words of the parser.
    #[source]
    pub source: serde_json::Error,
}

/// Reads a text that is one value.
pub fn read<'t, T: Deserialize<'t>>(text: &'t str) -> Result<T, JsonError> {
    // Not generic over the way of reading, as crates are that follow the path: in the page, each type weighs once.
    serde_json::from_str(text).map_err(|source| {
        let message = source.to_string();
        let place = format!(" at line {} column {}", source.line(), source.column());
        let reason = message.strip_suffix(&place).unwrap_or(&message).to_owned();
        JsonError { path: path_at(text, source.line(), source.column(), &reason), reason, source }
    })
}

/// The brackets that are open at a place of a text.
enum Open {
    Object { key: String, is_in_value: bool },
    Array { index: usize, is_begun: bool },
}

/// The field that a parser was reading when it stopped at a place; or the object in which it missed one, or found a
/// variant that does not exist.
fn path_at(text: &str, line: usize, column: usize, reason: &str) -> String {
    let is_missing = reason.starts_with("missing field");
    let before = text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum::<usize>();
    let end = (before + column).min(text.len());
    let (mut open, mut place) = (Vec::new(), 0);
    let bytes = text.as_bytes();
    while place < end {
        let byte = bytes[place];
        if let Some(Open::Array { is_begun, .. }) = open.last_mut()
            && !byte.is_ascii_whitespace()
            && byte != b']'
        {
            *is_begun = true;
        }
        match byte {
            b'{' => open.push(Open::Object { key: String::new(), is_in_value: false }),
            b'[' => open.push(Open::Array { index: 0, is_begun: false }),
            // The parser reports where it stopped. If the wrong value is the last one of an object, that is after the
            // end of the object.
            b'}' | b']' if place + 1 == end && !is_missing => {}
            b'}' | b']' => {
                open.pop();
            }
            b',' => match open.last_mut() {
                Some(Open::Object { is_in_value, .. }) => *is_in_value = false,
                Some(Open::Array { index, .. }) => *index += 1,
                None => {}
            },
            b':' => {
                if let Some(Open::Object { is_in_value, .. }) = open.last_mut() {
                    *is_in_value = true;
                }
            }
            b'"' => {
                let start = place + 1;
                place = end_of_string(bytes, start);
                if let Some(Open::Object { key, is_in_value: false }) = open.last_mut() {
                    *key = String::from_utf8_lossy(&bytes[start..place.min(bytes.len())]).into_owned();
                }
            }
            _ => {}
        }
        place += 1;
    }
    if reason.starts_with("unknown variant")
        && matches!(open.last(), Some(Open::Object { is_in_value: false, .. }))
    {
        open.pop();
    }
    let mut path = String::new();
    for step in open {
        match step {
            Open::Object { key, .. } if !key.is_empty() => {
                if !path.is_empty() {
                    path.push('.');
                }
                path.push_str(&key);
            }
            Open::Array { index, is_begun: true } => path.push_str(&format!("[{index}]")),
            _ => {}
        }
    }
    if path.is_empty() { ".".into() } else { path }
}

/// The keys of the object that a text begins with, as far as it goes.
pub fn keys(text: &str) -> Vec<&str> {
    let (mut keys, mut depth, mut place) = (Vec::new(), 0_usize, 0);
    let bytes = text.as_bytes();
    while let Some(byte) = bytes.get(place) {
        place += 1;
        match byte {
            b'{' | b'[' => depth += 1,
            b'}' | b']' if depth < 2 => break,
            b'}' | b']' => depth -= 1,
            b'"' => {
                let start = place;
                place = end_of_string(bytes, start);
                let (key, after) = (text.get(start..place), text.get(place + 1..));
                place += 1;
                if depth == 1 && after.is_some_and(|after| after.trim_start().starts_with(':')) {
                    keys.extend(key);
                }
            }
            _ => {}
        }
    }
    keys
}

/// The place of the quote that ends a string; at or behind the end of the text if it is cut off.
fn end_of_string(bytes: &[u8], start: usize) -> usize {
    let mut place = start;
    while bytes.get(place).is_some_and(|byte| *byte != b'"') {
        place += if bytes[place] == b'\\' { 2 } else { 1 };
    }
    place
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Cluster {
        #[expect(dead_code, reason = "never read")]
        name: String,
        #[serde(default)]
        groups: Vec<Group>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Group {
        #[expect(dead_code, reason = "never read")]
        count: u32,
    }

    #[test]
    fn the_wrong_field_is_named_wherever_it_is() {
        for (text, path, reason) in [
            (r#"{"name": 1}"#, "name", "invalid type"),
            (r#"{"name": {"a": "b"}}"#, "name", "invalid type: map"),
            (
                "{\"name\": \"}\\\"]\",\n \"groups\": [{\"count\": 1}, {\"count\": -1}]}",
                "groups[1].count",
                "invalid value",
            ),
            (
                r#"{"name": "a", "groups": [{"count": 1, "zone": "b"}]}"#,
                "groups[0].zone",
                "unknown field `zone`",
            ),
            (r#"{"name": "a", "groups": [{}]}"#, "groups[0]", "missing field `count`"),
            (r#"{"name": "a", "groups": 3}"#, "groups", "invalid type"),
            (r#"{"groups": []}"#, ".", "missing field `name`"),
            (r#"{"name": "a"} x"#, ".", "trailing characters"),
            ("", ".", "EOF"),
            ("{\"name\": \"\u{b5}\u{b5}", "name", "EOF"),
        ] {
            let error = read::<Cluster>(text).unwrap_err();
            assert_eq!(error.path, path, "{text}: {error}");
            assert!(error.reason.starts_with(reason), "{text}: {error}");
        }
        assert_eq!(read::<Cluster>(r#"{"name": "a", "groups": [{"count": 1}]}"#).unwrap().groups.len(), 1);
    }

    #[test]
    fn an_object_has_its_own_keys_even_if_it_is_cut_off() {
        assert_eq!(
            keys(r#" {"a": "b:", "c" : {"d": ["e"]}, "f\"": [{"g": 1}], "h": 1} {"i": 2}"#),
            ["a", "c", "f\\\"", "h"]
        );
        assert_eq!(keys("{\"a\": {\"b\": 1"), ["a"]);
        for text in ["", "{", "{\"", "{\"a\\", "{\"a\"", "{\"\u{1f600}\": 1", "}"] {
            assert!(keys(text).len() < 2, "{text}");
        }
    }

    #[test]
    fn no_text_breaks_the_search_for_its_fault() {
        for text in ["\"\\", "[\"\\", "{\"a\\", "[[[", "}}]", "{\"\u{1f600}\": [\"", "{\"a\":\"\\u00"] {
            assert!(read::<BTreeMap<String, u8>>(text).is_err());
        }
    }
}
