//! Finds configurations that a text has in another form: in base 64, as a Secret has them, or on one line in quotes.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::yaml::{NodeKind, Tree};
use crate::doctor::config::source::recognise;

/// A text that was found inside another.
#[derive(Debug)]
pub(crate) struct Decoded {
    /// The key that has it.
    pub(crate) key: String,
    pub(crate) text: String,
}

/// The text in another form that has most sections of a configuration.
pub(crate) fn find(text: &str) -> Option<Decoded> {
    let tree = Tree::parse(text, 0..text.len(), 0).ok()?;
    let mut best: Option<(usize, Decoded)> = None;
    for node in (0..tree.len()).map(|node| tree.node(node)) {
        for entry in node.entries() {
            let NodeKind::Scalar { text, .. } = &tree.node(entry.value.node).kind else { continue };
            let Some(text) = plain(text) else { continue };
            let is_section =
                |line: &&str| line.split_once(':').is_some_and(|(key, _)| recognise::is_known(key.trim()));
            let sections = text.lines().filter(is_section).count();
            if sections > best.as_ref().map_or(0, |(most, _)| *most) {
                let key = entry.key.chars().take(60).collect();
                best = Some((sections, Decoded { key, text }));
            }
        }
    }
    best.map(|(_, found)| found)
}

/// A text with lines, decoded if it has to be.
fn plain(text: &str) -> Option<String> {
    if text.contains('\n') && text.contains(": ") {
        return Some(text.to_owned());
    }
    let packed: String = text.split_whitespace().collect();
    let decoded = BASE64_STANDARD.decode(packed).ok().filter(|bytes| bytes.len() > 16)?;
    String::from_utf8(decoded).ok().filter(|text| text.contains('\n'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_and_a_quoted_text_are_read() {
        let inner = "auth_enabled: false\ncommon:\n  replication_factor: 1\n";
        let secret = format!("kind: Secret\ndata:\n  loki.yaml: {}\n", BASE64_STANDARD.encode(inner));
        let found = find(&secret).unwrap();
        assert_eq!((found.key.as_str(), found.text.as_str()), ("loki.yaml", inner));
        assert_eq!(find(&format!("{{\"data\": {{\"a\": {inner:?}}}}}")).unwrap().text, inner);
        assert!(find("data:\n  password: aHVudGVyMg==\n  b: c\n").is_none());
    }
}
