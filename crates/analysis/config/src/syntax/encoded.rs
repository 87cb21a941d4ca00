//! Finds a configuration that is embedded in another document: as base64, as in a Secret, or as a quoted
//! one-line string.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::yaml::YamlTree;
use crate::source::recognise;

/// Returns the embedded text with the most recognised configuration sections, after the key that holds it.
pub(crate) fn find(text: &str) -> Option<(String, String)> {
    let tree = YamlTree::parse(text, 0..text.len()).ok()?;
    let candidates = tree.all_entries().filter_map(|entry| {
        let node = tree.node(entry.value.node);
        let mut text = decode_multiline(node.text()?)?;
        if node.is_template {
            // The tree has masked the templates with letters, which would now be read as values.
            text = text.replace("xxxx", "${x}");
        }
        let section_count = text.lines().filter(|line| recognise::opens_section(line.trim())).count();
        (section_count > 0).then_some((section_count, entry, text))
    });
    let (_, entry, text) = candidates.min_by_key(|(section_count, ..)| std::cmp::Reverse(*section_count))?;
    Some((entry.key.chars().take(60).collect(), text))
}

/// Returns the multi-line text that a scalar holds, decoding base64 if necessary.
fn decode_multiline(text: &str) -> Option<String> {
    if text.contains('\n') && text.contains(": ") {
        return Some(text.to_owned());
    }
    let without_whitespace: String = text.split_whitespace().collect();
    let decoded = BASE64_STANDARD.decode(without_whitespace).ok().filter(|bytes| bytes.len() > 16)?;
    String::from_utf8(decoded).ok().filter(|text| text.contains('\n'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn config_is_extracted_from_base64_and_quoted_strings() {
        let inner = "auth_enabled: false\ncommon:\n  replication_factor: 1\n";
        let secret = format!("kind: Secret\ndata:\n  loki.yaml: {}\n", BASE64_STANDARD.encode(inner));
        let found = find(&secret).unwrap();
        assert_eq!((found.0.as_str(), found.1.as_str()), ("loki.yaml", inner));
        assert_eq!(find(&format!("{{\"data\": {{\"a\": {inner:?}}}}}")).unwrap().1, inner);
        assert!(find("data:\n  password: aHVudGVyMg==\n  b: c\n").is_none());
    }
}
