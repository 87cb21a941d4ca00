//! Deserializes JSON with errors that give the path of the invalid field, so that the user can find it.

use serde::Deserialize;

/// A deserialization error, with the path of the field that caused it.
#[derive(Debug, thiserror::Error)]
#[error("{path}: {reason}")]
pub struct JsonError {
    /// The invalid field, such as `options.groups[0].count`; `.` for the whole document.
    pub path: String,
    /// The parser's message, without line and column.
    pub reason: String,
    /// The parser's original error.
    #[source]
    pub source: serde_json::Error,
}

/// Deserializes a text that holds exactly one JSON value.
pub fn parse<'t, T: Deserialize<'t>>(text: &'t str) -> Result<T, JsonError> {
    // Crates that track the path wrap the deserializer, which would put two copies of each type's
    // deserialization code into the WASM module. The path is recovered from the error position instead.
    serde_json::from_str(text).map_err(|source| {
        let message = source.to_string();
        let position_suffix = format!(" at line {} column {}", source.line(), source.column());
        let reason = message.strip_suffix(&position_suffix).unwrap_or(&message).to_owned();
        JsonError { path: path_at(text, source.line(), source.column(), &reason), reason, source }
    })
}

/// An object or array that has been opened but not yet closed.
enum OpenContainer {
    /// `key` is the most recent key, and `is_in_value` is true from the colon after it until the next comma.
    Object {
        key: String,
        is_in_value: bool,
    },
    Array {
        index: usize,
        has_items: bool,
    },
}

/// The path of the field that the parser was reading at `line` and `column`. For a missing field or an
/// unknown variant, this is the path of the enclosing object.
fn path_at(text: &str, line: usize, column: usize, reason: &str) -> String {
    let is_missing_field = reason.starts_with("missing field");
    let line_start = text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum::<usize>();
    let end = (line_start + column).min(text.len());
    let (mut stack, mut offset) = (Vec::new(), 0);
    let bytes = text.as_bytes();
    while offset < end {
        let byte = bytes[offset];
        if let Some(OpenContainer::Array { has_items, .. }) = stack.last_mut()
            && !byte.is_ascii_whitespace()
            && byte != b']'
        {
            *has_items = true;
        }
        match byte {
            b'{' => stack.push(OpenContainer::Object { key: String::new(), is_in_value: false }),
            b'[' => stack.push(OpenContainer::Array { index: 0, has_items: false }),
            // The parser reports where it stopped. If the invalid value is the last one in its container,
            // that position is after the closing bracket, so the container must stay on the stack.
            b'}' | b']' if offset + 1 == end && !is_missing_field => {}
            b'}' | b']' => {
                stack.pop();
            }
            b',' => match stack.last_mut() {
                Some(OpenContainer::Object { is_in_value, .. }) => *is_in_value = false,
                Some(OpenContainer::Array { index, .. }) => *index += 1,
                None => {}
            },
            b':' => {
                if let Some(OpenContainer::Object { is_in_value, .. }) = stack.last_mut() {
                    *is_in_value = true;
                }
            }
            b'"' => {
                let start = offset + 1;
                offset = end_of_string(bytes, start);
                if let Some(OpenContainer::Object { key, is_in_value: false }) = stack.last_mut() {
                    *key = String::from_utf8_lossy(&bytes[start..offset.min(bytes.len())]).into_owned();
                }
            }
            _ => {}
        }
        offset += 1;
    }
    if reason.starts_with("unknown variant")
        && matches!(stack.last(), Some(OpenContainer::Object { is_in_value: false, .. }))
    {
        stack.pop();
    }
    let mut path = String::new();
    for container in stack {
        match container {
            OpenContainer::Object { key, .. } if !key.is_empty() => {
                if !path.is_empty() {
                    path.push('.');
                }
                path.push_str(&key);
            }
            OpenContainer::Array { index, has_items: true } => path.push_str(&format!("[{index}]")),
            _ => {}
        }
    }
    if path.is_empty() { ".".into() } else { path }
}

/// The top-level keys of the object at the start of `text`, which may be truncated.
pub fn top_level_keys(text: &str) -> Vec<&str> {
    let (mut keys, mut depth, mut offset) = (Vec::new(), 0_usize, 0);
    let bytes = text.as_bytes();
    while let Some(byte) = bytes.get(offset) {
        offset += 1;
        match byte {
            b'{' | b'[' => depth += 1,
            b'}' | b']' if depth < 2 => break,
            b'}' | b']' => depth -= 1,
            b'"' => {
                let start = offset;
                offset = end_of_string(bytes, start);
                let (key, after) = (text.get(start..offset), text.get(offset + 1..));
                offset += 1;
                if depth == 1 && after.is_some_and(|after| after.trim_start().starts_with(':')) {
                    keys.extend(key);
                }
            }
            _ => {}
        }
    }
    keys
}

/// The offset of a string's closing quote; at or past the end of the text if the string is truncated.
fn end_of_string(bytes: &[u8], start: usize) -> usize {
    let mut offset = start;
    while bytes.get(offset).is_some_and(|byte| *byte != b'"') {
        offset += if bytes[offset] == b'\\' { 2 } else { 1 };
    }
    offset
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
    fn errors_give_the_path_of_the_invalid_field() {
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
            ("{\"name\": \"µµ", "name", "EOF"),
        ] {
            let error = parse::<Cluster>(text).unwrap_err();
            assert_eq!(error.path, path, "{text}: {error}");
            assert!(error.reason.starts_with(reason), "{text}: {error}");
        }
        assert_eq!(parse::<Cluster>(r#"{"name": "a", "groups": [{"count": 1}]}"#).unwrap().groups.len(), 1);
    }

    #[test]
    fn finds_top_level_keys_even_in_truncated_json() {
        assert_eq!(
            top_level_keys(r#" {"a": "b:", "c" : {"d": ["e"]}, "f\"": [{"g": 1}], "h": 1} {"i": 2}"#),
            ["a", "c", "f\\\"", "h"]
        );
        assert_eq!(top_level_keys("{\"a\": {\"b\": 1"), ["a"]);
        for text in ["", "{", "{\"", "{\"a\\", "{\"a\"", "{\"😀\": 1", "}"] {
            assert!(top_level_keys(text).len() < 2, "{text}");
        }
    }

    #[test]
    fn malformed_json_does_not_panic() {
        for text in ["\"\\", "[\"\\", "{\"a\\", "[[[", "}}]", "{\"😀\": [\"", "{\"a\":\"\\u00"] {
            assert!(parse::<BTreeMap<String, u8>>(text).is_err());
        }
    }
}
