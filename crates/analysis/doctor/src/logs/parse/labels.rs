//! Finds a log line among the fields of an export, and its pod among the fields beside it. No rule here knows
//! which tool made the export.

use memchr::memmem;
use serde_json::{Map, Value};

use super::{console, plain};

/// Labels that may hold the name of the pod, from the most specific to the least.
pub(crate) const POD_LABELS: [&str; 13] = [
    "pod",
    "pod_name",
    "podName",
    "k8s_pod_name",
    "k8s.pod.name",
    "kubernetes.pod_name",
    "instance",
    "container_name",
    "container",
    "CONTAINER_NAME",
    "hostname",
    "_HOSTNAME",
    "host",
];

/// Labels that may hold the pod's namespace.
pub(super) const NAMESPACE_LABELS: [&str; 4] =
    ["namespace", "namespace_name", "k8s_namespace_name", "k8s.namespace.name"];

/// Keys that hold the text of a line. They only matter for lines without fields, such as those of a panic.
pub(super) const LINE_KEYS: [&str; 7] = ["line", "log", "MESSAGE", "body", "message", "Line", "textPayload"];

const MAX_LABEL_BYTES: usize = 253;

/// Whether a text has a level and a message, or is a line of a gateway or a client. Its quotes may still be escaped.
pub(super) fn is_log_line(text: &[u8]) -> bool {
    let has = |part: &str| memmem::find(text, part.as_bytes()).is_some();
    let has_other_format =
        || str::from_utf8(text).is_ok_and(|it| plain::is_line(it) || console::is_otel_line(it));
    text.len() >= "level=x msg=x".len()
        && (has("level=") && has("msg=") || has("\"level") && has("\"msg") || has_other_format())
}

/// Returns the first log line in the values of an object, at any depth.
pub(super) fn find_log_line(object: &Map<String, Value>) -> Option<String> {
    fn find_in(value: &Value) -> Option<String> {
        match value {
            Value::String(text) => is_log_line(text.as_bytes()).then(|| text.clone()),
            Value::Array(items) => items.iter().find_map(find_in),
            Value::Object(inner) if inner.contains_key("level") && inner.contains_key("msg") => {
                Some(value.to_string())
            }
            Value::Object(inner) => find_log_line(inner),
            _ => None,
        }
    }
    // An export may repeat a line's fields as labels, so the line itself comes first.
    LINE_KEYS.iter().filter_map(|key| object.get(*key)).chain(object.values()).find_map(find_in)
}

/// Returns the value of the first of `labels` that an object has, at any depth.
pub(super) fn find_label(object: &Map<String, Value>, labels: &[&str]) -> Option<String> {
    fn best<'o>(object: &'o Map<String, Value>, labels: &[&str]) -> Option<(usize, &'o str)> {
        let ranked = object.iter().filter_map(|(key, value)| {
            let own = labels.iter().position(|label| label == key).and_then(|rank| {
                // `"pod": {"name": "loki-0"}` is as common as `"pod": "loki-0"`.
                let text = value.get("name").unwrap_or(value).as_str()?;
                (1..=MAX_LABEL_BYTES).contains(&text.len()).then_some((rank, text))
            });
            own.or_else(|| best(value.as_object()?, labels))
        });
        ranked.min_by_key(|(rank, _)| *rank)
    }
    best(object, labels).map(|(_, text)| text.to_owned())
}

/// Splits a text after the labels that it starts with, such as `{pod="loki-0", job="x"}`.
pub(super) fn split_label_set(text: &str) -> Option<(Map<String, Value>, &str)> {
    let (mut labels, mut rest) = (Map::new(), text.strip_prefix('{')?);
    loop {
        rest = rest.trim_start_matches([' ', ',']);
        if let Some(after) = rest.strip_prefix('}') {
            return Some((labels, after.trim_start()));
        }
        let name_len = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_')?;
        let (value, after) = rest[name_len..].strip_prefix("=\"")?.split_once('"')?;
        labels.insert(rest[..name_len].to_owned(), value.into());
        rest = after;
    }
}
