//! Finds a configuration that is embedded in another document: as base64, as in a Secret, or as a quoted
//! one-line string.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::yaml::{NodeKind, YamlTree};
use crate::doctor::config::source::recognise;

/// A configuration that was extracted from another document.
#[derive(Debug)]
pub(crate) struct EmbeddedConfig {
    /// The key whose value held the configuration.
    pub(crate) key: String,
    pub(crate) text: String,
}

/// Returns the embedded text with the most recognised configuration sections.
pub(crate) fn find(text: &str) -> Option<EmbeddedConfig> {
    let tree = YamlTree::parse(text, 0..text.len(), 0).ok()?;
    let mut best: Option<(usize, EmbeddedConfig)> = None;
    for node in (0..tree.len()).map(|node| tree.node(node)) {
        for entry in node.entries() {
            let NodeKind::Scalar { text, .. } = &tree.node(entry.value.node).kind else { continue };
            let Some(text) = decode_multiline(text) else { continue };
            let is_section = |line: &&str| {
                line.split_once(':').is_some_and(|(key, _)| recognise::is_known_section(key.trim()))
            };
            let section_count = text.lines().filter(is_section).count();
            if section_count > best.as_ref().map_or(0, |(best_count, _)| *best_count) {
                let key = entry.key.chars().take(60).collect();
                best = Some((section_count, EmbeddedConfig { key, text }));
            }
        }
    }
    best.map(|(_, config)| config)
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
        assert_eq!((found.key.as_str(), found.text.as_str()), ("loki.yaml", inner));
        assert_eq!(find(&format!("{{\"data\": {{\"a\": {inner:?}}}}}")).unwrap().text, inner);
        assert!(find("data:\n  password: aHVudGVyMg==\n  b: c\n").is_none());
    }
}
