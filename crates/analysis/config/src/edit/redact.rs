//! Redacts a configuration for use in a shared link: removes passwords, addresses and comments. Keys and line
//! numbers are preserved.

use std::ops::Range;

use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;

use super::Edit;
use super::changes::{ConfigChange, has_secret_keys, is_safe_to_show, may_be_secret};
use super::diff::apply_edits;
use crate::helm::OBJECT_STORES;
use crate::source::wrapper;
use crate::syntax::yaml::{NodeId, NodeKind, YamlTree};

/// Replaces every value that may be a secret with `x`. For the keys of `changes` it uses `y` instead, so that a
/// comparison with another redacted text still finds the change. `None` unless every YAML document in the
/// text is a mapping.
pub fn redact_changed_config(text: &str, changes: &[ConfigChange]) -> Option<String> {
    redact_values(text, &|path, line| {
        changes.iter().any(|change| change.line == Some(line) && path.contains(&change.key))
    })
}

/// Whether the value at a dotted path and a line has changed.
pub type IsChanged<'a> = &'a dyn Fn(&str, usize) -> bool;

pub(crate) fn redact_values(text: &str, is_changed: IsChanged<'_>) -> Option<String> {
    replace_scalars(text, is_changed, &mut |scalar| match scalar {
        Scalar { is_template: true, .. } => Some("${x}"),
        Scalar { path, text, .. } if is_safe_to_show(path, text) || is_usual_storage(path, text) => None,
        Scalar { is_changed: true, .. } => Some("y"),
        _ => Some("x"),
    })
}

/// Whether a value says where logs are kept, in words that reveal nothing else.
fn is_usual_storage(path: &str, text: &str) -> bool {
    const KEY_ENDINGS: [&str; 8] = [
        "object_store",
        "path_prefix",
        ".dir",
        "directory",
        "mountPath",
        ".name",
        "whenDeleted",
        "whenScaled",
    ];
    const WORDS: [&str; 12] = [
        "",
        "filesystem",
        "aws",
        "var",
        "tmp",
        "loki",
        "data",
        "storage",
        "wal",
        "chunks",
        "Retain",
        "Delete",
    ];

    KEY_ENDINGS.iter().any(|ending| path.ends_with(ending))
        && !may_be_secret(path)
        && text.split(['/', '-']).all(|word| WORDS.contains(&word) || OBJECT_STORES.contains(&word))
}

/// A value that isn't null.
pub(super) struct Scalar<'a> {
    pub(super) path: &'a str,
    pub(super) text: &'a str,
    pub(super) is_template: bool,
    is_changed: bool,
}

/// What stands for a value; `None` to keep it.
type Placeholder<'a> = dyn FnMut(Scalar<'_>) -> Option<&'static str> + 'a;

/// Replaces values, the keys that may be secrets, and comments.
pub(super) fn replace_scalars(
    text: &str,
    is_changed: IsChanged<'_>,
    placeholder: &mut Placeholder<'_>,
) -> Option<String> {
    let mut tree = YamlTree::parse(text, 0..text.len()).ok()?;
    wrapper::expand_embedded_yaml(&mut tree, text);
    let mut redactor =
        Redactor { text, tree: &tree, is_changed, placeholder, token_spans: Vec::new(), edits: Vec::new() };
    if !tree.documents.iter().all(|document| tree.node(*document).is_map()) {
        return None;
    }
    tree.documents.iter().for_each(|document| redactor.visit_node("", *document, false));
    redactor.remove_comments();
    let Redactor { mut edits, .. } = redactor;
    edits.retain(|edit| !edit.range.is_empty());
    sort::by_key(&mut edits, |edit| edit.range.start);
    edits.dedup_by(|next, previous| next.range.start < previous.range.end);
    Some(redact(&apply_edits(text, 0..text.len(), &edits)).into_owned())
}

struct Redactor<'a> {
    text: &'a str,
    tree: &'a YamlTree,
    is_changed: IsChanged<'a>,
    placeholder: &'a mut Placeholder<'a>,
    /// The byte ranges of keys and scalar values. A `#` inside one doesn't start a comment.
    token_spans: Vec<Range<usize>>,
    edits: Vec<Edit>,
}

impl Redactor<'_> {
    /// `is_changed` says that the value or list that holds the node is reported as a change, on the line of its key.
    fn visit_node(&mut self, path: &str, id: NodeId, is_changed: bool) {
        let node = self.tree.node(id);
        match &node.kind {
            NodeKind::Map { entries, .. } => {
                for (index, entry) in entries.iter().filter(|entry| !entry.value.is_alias).enumerate() {
                    self.token_spans.push(entry.span.clone());
                    if has_secret_keys(path) {
                        self.edits.push(Edit::new(entry.span.clone(), format!("x{index}")));
                    }
                    let is_leaf = !self.tree.node(entry.value.node).is_map();
                    let path = format!("{path}.{}", entry.key);
                    let is_changed = is_changed || is_leaf && (self.is_changed)(&path, entry.line);
                    self.visit_node(&path, entry.value.node, is_changed);
                }
            }
            NodeKind::Seq { items, .. } => {
                for item in items.iter().filter(|item| !item.is_alias) {
                    self.visit_node(path, item.node, is_changed);
                }
            }
            NodeKind::Scalar { .. } if node.is_null() => {}
            NodeKind::Scalar { text, .. } => {
                self.token_spans.push(node.span.clone());
                let scalar = Scalar { path, text, is_template: node.is_template, is_changed };
                let Some(placeholder) = (self.placeholder)(scalar) else { return };
                let source = self.text.get(node.span.clone()).unwrap_or_default();
                // Keeps the newlines, so that later lines keep their numbers.
                let newlines = "\n".repeat(source.matches('\n').count());
                // The span of a block scalar includes the indentation of the next key.
                let indentation =
                    source.rsplit_once('\n').map(|(_, rest)| rest).filter(|rest| rest.trim().is_empty());
                let replacement = format!("{placeholder}{newlines}{}", indentation.unwrap_or_default());
                self.edits.push(Edit::new(node.span.clone(), replacement));
            }
        }
    }

    fn remove_comments(&mut self) {
        sort::by_key(&mut self.token_spans, |span| span.start);
        let mut comment_end = 0;
        for (offset, _) in self.text.match_indices('#') {
            let before = self.text[..offset].chars().next_back();
            let next_span_index = self.token_spans.partition_point(|span| span.start <= offset);
            let is_inside_token = next_span_index > 0 && self.token_spans[next_span_index - 1].end > offset;
            if offset < comment_end || is_inside_token || before.is_some_and(|before| !before.is_whitespace())
            {
                continue;
            }
            comment_end = self.text[offset..].find('\n').map_or(self.text.len(), |length| offset + length);
            // A `helm.sh/chart` comment is kept, because it names the chart version.
            if !self.text[offset..comment_end].contains("helm.sh/chart") {
                self.edits.push(Edit::new(offset..comment_end, String::new()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_after_a_masked_block_scalar_keeps_its_parent() {
        let values = "gateway:\n  basicAuth:\n    htpasswd: |\n      admin:b\n  replicas: 2\n";

        assert_eq!(redact_changed_config(values, &[]).unwrap(), values.replace("admin:b", "x"));
    }

    #[test]
    fn secrets_and_comments_are_removed_and_line_numbers_kept() {
        let text = "# ask bob, hunter1\n# helm.sh/chart: loki-6.55.0\nloki:\n  storage: {s3: {secretAccessKey: \"hunter2#\", region: eu}} # hunter3\n  \
                    config: |\n    password: hunter4\n    {{ .Values.x }}\nwrite:\n  replicas: 3\n  extraEnv: [{name: A, value: hunter5}]\n";
        let redacted = redact_values(text, &|_, line| line == 4).unwrap();
        assert!(!redacted.contains("hunter") && !redacted.contains("bob"), "{redacted}");
        assert!(redacted.contains("loki-6.55.0") && redacted.contains("secretAccessKey: y"), "{redacted}");
        let replicas_line_index = |text: &str| text.lines().position(|line| line == "  replicas: 3");
        assert_eq!(replicas_line_index(&redacted), replicas_line_index(text), "{redacted}");
    }
}
