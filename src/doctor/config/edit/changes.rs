//! Finds the values that differ between two texts. Comments, order, quotes and anchors make no difference.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::go::duration;
use crate::base::redact::redact;
use crate::doctor::config::source::file::File;
use crate::doctor::config::syntax::yaml::{Entry, Node, NodeId, NodeKind, Tree};
use crate::doctor::config::value::{shown, truth};
use crate::doctor::config::{EffectiveValue, Examined};

/// Pairs of values to look at. Only texts made to be slow have more.
const MOST_LOOKS: usize = 400_000;
/// Changes to tell. More only differ because everything does.
const MOST: usize = 1_000;
/// Keys above a value.
const DEEPEST: usize = 100;
/// Longer values are not shown.
const LONGEST: usize = 60;

/// A value that differs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// Its path, such as `loki.image.tag`.
    pub key: String,
    /// `None` if it was not set. `…` for a value that may be a secret.
    pub was: Option<String>,
    pub is: Option<String>,
    /// Its line in the new text, from 1, or that of the section that it was in.
    pub line: Option<usize>,
}

/// The differences between two texts, each with what was found in it.
pub fn changes(old: (&str, &Examined), new: (&str, &Examined)) -> Vec<Change> {
    let (Ok(before), Ok(after)) = (File::read(old.0), File::read(new.0)) else {
        return of_effective(old.1, new.1);
    };
    let mut differ = Differ::new(&before, &after);
    differ.maps("", Some(before.root), Some(after.root), None, 0);
    differ.found
}

/// Texts that are no YAML are compared by what Loki makes of them.
fn of_effective(old: &Examined, new: &Examined) -> Vec<Change> {
    let text = |value: Option<&EffectiveValue>| value.map(|known| known.value.to_string());
    let keys =
        BTreeSet::from_iter(old.effective.iter().chain(&new.effective).map(|known| known.key.as_str()));
    let pairs = keys.into_iter().map(|key| (key, old.get(key), new.get(key)));
    let differ = pairs.filter(|(_, old, new)| text(*old) != text(*new));
    let change = |(key, old, new): (&str, Option<&EffectiveValue>, Option<&EffectiveValue>)| Change {
        key: key.to_owned(),
        was: text(old),
        is: text(new),
        line: new.and_then(EffectiveValue::line),
    };
    differ.map(change).collect()
}

pub(crate) struct Differ<'a> {
    old: &'a Tree,
    new: &'a Tree,
    /// The old and the new text. Trees have templates masked.
    texts: [&'a str; 2],
    /// Pairs of nodes that were found to be the same.
    pub(crate) same: BTreeSet<(NodeId, NodeId)>,
    looks: usize,
    pub(crate) found: Vec<Change>,
    /// The keys among `found` whose old or new value is a template.
    pub(crate) templates: Vec<String>,
}

impl<'a> Differ<'a> {
    pub(crate) fn new(old: &'a File<'_>, new: &'a File<'_>) -> Self {
        Self {
            old: &old.tree,
            new: &new.tree,
            texts: [old.text, new.text],
            same: BTreeSet::new(),
            looks: 0,
            found: Vec::new(),
            templates: Vec::new(),
        }
    }

    pub(crate) fn maps(
        &mut self,
        path: &str,
        old: Option<NodeId>,
        new: Option<NodeId>,
        line: Option<usize>,
        depth: usize,
    ) {
        let (before, after) = (fields(self.old, old), fields(self.new, new));
        for key in BTreeSet::from_iter(before.keys().chain(after.keys())) {
            let name = redact(key);
            let path = if path.is_empty() { name.into_owned() } else { format!("{path}.{name}") };
            let (old, new) = (before.get(key).copied(), after.get(key).copied());
            self.entries(path, old, new, line, depth + 1);
        }
    }

    fn entries(
        &mut self,
        path: String,
        old: Option<&Entry>,
        new: Option<&Entry>,
        line: Option<usize>,
        depth: usize,
    ) {
        if self.found.len() >= MOST {
            return;
        }
        let line = new.map(|entry| entry.line).or(line);
        let (old, new) = (old.map(|entry| entry.value.node), new.map(|entry| entry.value.node));
        if old.zip(new).is_some_and(|(old, new)| self.is_same(old, new, depth)) {
            return;
        }
        let has_keys = |tree: &Tree, node: Option<NodeId>| {
            node.is_none_or(|node| tree.node(node).is_map() || tree.node(node).is_null())
        };
        let is_section = [old.map(|old| self.old.node(old)), new.map(|new| self.new.node(new))]
            .into_iter()
            .flatten()
            .any(|node| !node.entries().is_empty());
        if is_section
            && !has_secret_keys(&path)
            && has_keys(self.old, old)
            && has_keys(self.new, new)
            && depth < DEEPEST
        {
            self.maps(&path, old, new, line, depth);
            return;
        }
        let text = |tree: &Tree, node: Option<NodeId>| node.map(|node| value(&path, tree.node(node)));
        let (was, is) = (text(self.old, old), text(self.new, new));
        let is_template =
            |tree: &Tree, node: Option<NodeId>| node.is_some_and(|node| tree.node(node).is_template);
        if is_template(self.old, old) || is_template(self.new, new) {
            self.templates.push(path.clone());
        }
        self.found.push(Change { key: path, was, is, line });
    }

    /// Whether two values mean the same. When in doubt they differ.
    pub(crate) fn is_same(&mut self, old: NodeId, new: NodeId, depth: usize) -> bool {
        self.looks += 1;
        if self.looks > MOST_LOOKS || depth > DEEPEST {
            return false;
        }
        if self.same.contains(&(old, new)) {
            return true;
        }
        let (before, after) = (self.old.node(old), self.new.node(new));
        let is_same = match (before.is_map(), after.is_map()) {
            (true, true) => {
                let (before, after) = (fields(self.old, Some(old)), fields(self.new, Some(new)));
                before.len() == after.len()
                    && before.into_iter().zip(after).all(|((one, old), (other, new))| {
                        one == other && self.is_same(old.value.node, new.value.node, depth + 1)
                    })
            }
            (false, false) if before.is_template && after.is_template => {
                template(self.texts[0], before).eq(template(self.texts[1], after))
            }
            (false, false) => {
                let (items, others) = (before.items(), after.items());
                is_same_text(before, after)
                    && items.len() == others.len()
                    && items.iter().zip(others).all(|(old, new)| self.is_same(old.node, new.node, depth + 1))
            }
            _ => false,
        };
        if is_same {
            self.same.insert((old, new));
        }
        is_same
    }
}

/// The source of a scalar with a template, without quotes and whitespace.
fn template<'a>(text: &'a str, node: &Node) -> impl Iterator<Item = char> + use<'a> {
    let source = text.get(node.span.clone()).unwrap_or_default();
    source.trim_matches(['"', '\'']).chars().filter(|c| !c.is_whitespace())
}

/// Whether two scalars mean the same: `True` is `true`, unless it is in quotes.
fn is_same_text(old: &Node, new: &Node) -> bool {
    let truth = |node: &Node| match &node.kind {
        NodeKind::Scalar { text, is_plain: true } => truth(text),
        _ => None,
    };
    old.text() == new.text() || truth(old).is_some() && truth(old) == truth(new)
}

/// The keys of a mapping, with those merged into it.
fn fields(tree: &Tree, map: Option<NodeId>) -> BTreeMap<&str, &Entry> {
    let mut fields = BTreeMap::new();
    let (mut seen, mut waiting) = (BTreeSet::new(), Vec::from_iter(map));
    while let Some(map) = waiting.pop() {
        if !seen.insert(map) {
            continue;
        }
        // Of a key that is there twice, the last one counts.
        for entry in tree.node(map).entries().iter().rev() {
            if entry.key == "<<" {
                waiting.extend(tree.node(entry.value.node).items().iter().rev().map(|item| item.node));
                waiting.push(entry.value.node);
            } else {
                fields.entry(entry.key.as_str()).or_insert(entry);
            }
        }
    }
    fields
}

/// A value as it may be shown in a pull request.
fn value(path: &str, node: &Node) -> String {
    match node.items().len() {
        0 => {}
        1 => return "1 item".to_owned(),
        count => return format!("{count} items"),
    }
    if !node.entries().is_empty() {
        return "…".to_owned();
    }
    let Some(text) = node.text() else { return if node.is_null() { "null" } else { "empty" }.to_owned() };
    if text.len() <= LONGEST && !text.contains('\n') && is_harmless(path, text) {
        shown(text)
    } else {
        "\u{2026}".to_owned()
    }
}

/// Whether a value says nothing that only some may know.
pub(crate) fn is_harmless(path: &str, text: &str) -> bool {
    const NAMES: [&str; 13] = [
        "deploymentMode",
        "type",
        "kind",
        "mode",
        "store",
        "target",
        "tag",
        "repository",
        "cluster_label",
        "join_members",
        "nameOverride",
        "fullnameOverride",
        "podManagementPolicy",
    ];

    let last = path.rsplit('.').next().unwrap_or(path);
    if NAMES.contains(&last) {
        // Other charts use such keys for URLs, and a webhook has its token in the path.
        return !text.contains("://")
            && !text.contains(['@', '?'])
            && (last == "repository" || !text.contains('/'));
    }
    // A number with a unit, or a switch.
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let is_number = unit.len() < text.len() && unit.len() <= 3 && text.len() < 12;
    let is_plain = is_number || matches!(text, "true" | "false") || duration::parse(text).is_ok();
    is_plain && !may_be_secret(path)
}

/// Whether the keys of a section may be secrets themselves, as in `apiKeys: {KEY: tenant}`.
pub(crate) fn has_secret_keys(path: &str) -> bool {
    let lower = path.to_lowercase();
    ["keys", "tokens", "passwords"].iter().any(|word| lower.ends_with(word))
}

pub(crate) fn may_be_secret(path: &str) -> bool {
    const SECRETS: [&str; 7] = ["pass", "secret", "token", "key", "credential", "auth", "cert"];

    let lower = path.to_lowercase();
    SECRETS.iter().any(|word| lower.contains(word)) && !path.ends_with("_tokens")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::config::examine;

    fn found(old: &str, new: &str) -> Vec<String> {
        let examined = [old, new].map(|text| examine(text).unwrap());
        let changes = changes((old, &examined[0]), (new, &examined[1]));
        let text = |text: Option<String>| text.unwrap_or_else(|| "-".into());
        let line = |change: Change| {
            format!("{}:{} {} > {}", change.line.unwrap_or(0), change.key, text(change.was), text(change.is))
        };
        changes.into_iter().map(line).collect()
    }

    const OLD: &str = "deploymentMode: Distributed\nloki:\n  image: {tag: 3.7.2}\n  storage:\n    s3: {secretAccessKey: hunter2, region: eu}\ningester:\n  replicas: 3\n";

    #[test]
    fn only_other_values_are_changes() {
        let same = "# why\ningester: {replicas: \"3\"}\nloki: &loki\n  storage: {s3: {region: eu, secretAccessKey: 'hunter2'}}\n  image:\n    tag: 3.7.2\ndeploymentMode: Distributed\n";
        assert_eq!(found(OLD, same), [""; 0]);
        assert_eq!(found(OLD, &OLD.replace("3.7.2", "3.7.6")), ["3:loki.image.tag 3.7.2 > 3.7.6"]);
        assert_eq!(
            found(OLD, &OLD.replace("replicas: 3", "persistence: {enabled: true, size: 10Gi}")),
            [
                "7:ingester.persistence.enabled - > true",
                "7:ingester.persistence.size - > 10Gi",
                "6:ingester.replicas 3 > -"
            ]
        );
    }

    #[test]
    fn a_boolean_may_be_written_in_several_ways() {
        let on = format!("{OLD}  persistence: {{enabled: true}}\n");
        assert_eq!(found(&on, &on.replace("true", "True")), [""; 0]);
        assert_eq!(found(&on, &on.replace("true", "no")).len(), 1);
    }

    #[test]
    fn no_secret_is_shown() {
        let new = OLD.replace("hunter2", "hunter3").replace("region: eu", "region: us, accessKeyId: 12345");
        let told = found(OLD, &new).join("\n");
        assert_eq!(told.lines().count(), 3, "{told}");
        assert!(!told.contains("hunter") && !told.contains("12345"), "{told}");
    }

    #[test]
    fn merged_keys_count_as_if_they_were_written() {
        let merged = "x: &x {replicas: 3}\ningester:\n  <<: *x\ndeploymentMode: Distributed\n";
        let written = "x: {replicas: 3}\ningester: {replicas: 3}\ndeploymentMode: Distributed\n";
        assert_eq!(found(merged, written), [""; 0]);
        assert_eq!(
            found(merged, &written.replace("ingester: {replicas: 3", "ingester: {replicas: 4")).len(),
            1
        );
    }

    #[test]
    fn aliases_that_multiply_take_no_time() {
        let mut text = "deploymentMode: Distributed\na0: &a0 [1, 2]\n".to_owned();
        for level in 1..60 {
            text += &format!("a{level}: &a{level} {{x: *a{0}, y: [*a{0}, *a{0}]}}\n", level - 1);
        }
        assert_eq!(found(&text, &text), [""; 0]);
        assert!(!found(&text, &text.replace("[1, 2]", "[1, 3]")).is_empty());
    }
}
