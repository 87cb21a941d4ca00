//! Takes out of a text what a link must not have: passwords, addresses, comments. Its lines and keys stay where they are.

use std::collections::BTreeSet;
use std::ops::Range;

use super::changes::{has_secret_keys, is_harmless};
use crate::base::redact::redact;
use crate::doctor::config::source::wrapper;
use crate::doctor::config::syntax::yaml::{NodeId, NodeKind, Tree};

/// The text with `x` for every value that may be a secret, and `y` on lines that differ from another text. Nothing if it is
/// not only YAML.
pub fn masked(text: &str, differing: &BTreeSet<usize>) -> Option<String> {
    let mut tree = Tree::parse(text, 0..text.len(), 0).ok()?;
    wrapper::unfold(&mut tree, text);
    let mut mask =
        Mask { text, tree: &tree, differing, words: Vec::new(), edits: Vec::new(), seen: BTreeSet::new() };
    if !tree.documents.iter().all(|document| tree.node(*document).is_map()) {
        return None;
    }
    tree.documents.iter().for_each(|document| mask.node("", *document));
    mask.comments();
    let Mask { mut edits, .. } = mask;
    edits.sort_by_key(|(range, _)| range.start);
    let mut masked = String::with_capacity(text.len());
    let mut at = 0;
    for (range, with) in edits.iter().filter(|(range, _)| !range.is_empty()) {
        if range.start < at {
            continue;
        }
        masked.push_str(text.get(at..range.start)?);
        masked.push_str(with);
        at = range.end;
    }
    masked.push_str(text.get(at..)?);
    Some(redact(&masked).into_owned())
}

struct Mask<'a> {
    text: &'a str,
    tree: &'a Tree,
    differing: &'a BTreeSet<usize>,
    /// Where keys and values are.
    words: Vec<Range<usize>>,
    edits: Vec<(Range<usize>, String)>,
    seen: BTreeSet<NodeId>,
}

impl Mask<'_> {
    fn node(&mut self, path: &str, id: NodeId) {
        if !self.seen.insert(id) {
            return;
        }
        let node = self.tree.node(id);
        match &node.kind {
            NodeKind::Map { entries, .. } => {
                for (index, entry) in entries.iter().filter(|entry| !entry.value.is_alias).enumerate() {
                    self.words.push(entry.span.clone());
                    if has_secret_keys(path) {
                        self.edits.push((entry.span.clone(), format!("x{index}")));
                    }
                    self.node(&format!("{path}.{}", entry.key), entry.value.node);
                }
            }
            NodeKind::Seq { items, .. } => {
                items.iter().filter(|item| !item.is_alias).for_each(|item| self.node(path, item.node));
            }
            NodeKind::Scalar { text, .. } => {
                self.words.push(node.span.clone());
                if node.is_null() || !node.is_template && !text.contains('\n') && is_harmless(path, text) {
                    return;
                }
                let written = self.text.get(node.span.clone()).unwrap_or_default();
                let word = match (node.is_template, self.differing.contains(&node.line)) {
                    (true, _) => "${x}",
                    (_, true) => "y",
                    _ => "x",
                };
                // Later lines keep their numbers.
                let with = format!("{word}{}", "\n".repeat(written.matches('\n').count()));
                self.edits.push((node.span.clone(), with));
            }
        }
    }

    fn comments(&mut self) {
        self.words.sort_by_key(|word| word.start);
        let mut end = 0;
        for (at, _) in self.text.match_indices('#') {
            let before = self.text[..at].chars().next_back();
            let next = self.words.partition_point(|word| word.start <= at);
            let is_inside = next > 0 && self.words[next - 1].end > at;
            if at < end || is_inside || before.is_some_and(|before| !before.is_whitespace()) {
                continue;
            }
            end = self.text[at..].find('\n').map_or(self.text.len(), |length| at + length);
            // This one says which release of the chart it is.
            if !self.text[at..end].contains("helm.sh/chart") {
                self.edits.push((at..end, String::new()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_and_comments_go_and_lines_stay() {
        let text = "# ask bob, hunter1\n# helm.sh/chart: loki-6.55.0\nloki:\n  storage: {s3: {secretAccessKey: \"hunter2#\", region: eu}} # hunter3\n  \
                    config: |\n    password: hunter4\n    {{ .Values.x }}\nwrite:\n  replicas: 3\n  extraEnv: [{name: A, value: hunter5}]\n";
        let masked = masked(text, &BTreeSet::from([4])).unwrap();
        assert!(!masked.contains("hunter") && !masked.contains("bob"), "{masked}");
        assert!(masked.contains("loki-6.55.0") && masked.contains("secretAccessKey: y"), "{masked}");
        let line = |text: &str| text.lines().position(|line| line == "  replicas: 3");
        assert_eq!(line(&masked), line(text), "{masked}");
    }
}
