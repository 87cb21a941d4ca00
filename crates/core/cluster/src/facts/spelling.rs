//! The other spellings that people type for a setting's value, in blocks and after `--set`.

use super::Named;

/// What the charts and Loki's configuration call these values, in lower case and without hyphens.
const OTHER_WORDS: [(&str, &str, &[&str]); 5] = [
    ("mode", "simple-scalable", &["simplescalable", "ssd"]),
    ("mode", "single-binary", &["singlebinary", "monolithic"]),
    ("mode", "distributed", &["distributed", "microservices"]),
    (
        "storage",
        "object-store",
        &["objectstore", "s3", "aws", "gcs", "azure", "swift", "alibabacloud", "bos", "cos"],
    ),
    ("storage", "filesystem", &["filesystem"]),
];

pub fn parse_switch(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Some(true),
        "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

/// The word of the written form for `text`, if that is a switch or a chart's word.
pub fn to_written_word(name: &str, text: &str) -> Option<&'static str> {
    let folded = text.to_ascii_lowercase().replace(['-', '_', ' '], "");
    match OTHER_WORDS.iter().find(|(other, _, words)| *other == name && words.contains(&&*folded)) {
        Some((_, word, _)) => Some(word),
        None => parse_switch(text).map(Named::name),
    }
}
