//! Finds the values that differ between two configurations. Comments, key order, quoting and anchors are
//! ignored.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::go::duration;
use ringside_engine::base::redact::redact;
use ringside_engine::base::text::plural_without_separators;

use crate::source::file::ConfigFile;
use crate::syntax::yaml::{MapEntry, Node, NodeId, NodeKind};
use crate::value::{display_value, parse_bool};
use crate::{ConfigReport, EffectiveValue};

/// The maximum number of node pairs to compare. Only deliberately pathological input needs more.
const MAX_COMPARISONS: usize = 400_000;
/// The maximum number of changes to report. With more than this, practically everything differs.
const MAX_CHANGES: usize = 1_000;
const MAX_KEY_DEPTH: usize = 100;
/// The maximum length of a displayed value, in bytes. Longer values are shown as `…`.
const MAX_VALUE_LEN: usize = 60;

/// The key of the change that stands for another version of the chart.
pub const CHART_KEY: &str = "chart";

/// A value that differs between two configurations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigChange {
    /// The dotted path, such as `loki.image.tag`.
    pub key: String,
    /// The old value: `None` if it was not set, `…` if it may be a secret.
    pub was: Option<String>,
    /// The new value: `None` if it is not set, `…` if it may be a secret.
    pub is: Option<String>,
    /// The 1-based line in the new text. For a removed key, the line of the section that contained it.
    pub line: Option<usize>,
}

/// Lists the differences between two configurations, each passed as its text and its report.
pub fn diff_configs(old: (&str, &ConfigReport), new: (&str, &ConfigReport)) -> Vec<ConfigChange> {
    let (Ok(old_file), Ok(new_file)) = (ConfigFile::parse(old.0), ConfigFile::parse(new.0)) else {
        return effective_changes(old.1, new.1);
    };
    let mut differ = YamlDiffer::new(&old_file, &new_file);
    differ.diff_maps("", Some(old_file.root), Some(new_file.root), None, 0);
    differ.changes
}

/// Compares effective values. This is the fallback for inputs that aren't YAML.
fn effective_changes(old: &ConfigReport, new: &ConfigReport) -> Vec<ConfigChange> {
    let keys: BTreeSet<_> = old.effective.iter().chain(&new.effective).map(|setting| &setting.key).collect();
    let changes = keys.into_iter().map(|key| {
        let [was, is] = [old, new].map(|report| report.value(key).map(ToString::to_string));
        ConfigChange { key: key.clone(), was, is, line: new.get(key).and_then(EffectiveValue::line) }
    });
    changes.filter(|change| change.was != change.is).collect()
}

/// Compares two YAML trees and collects their differences.
pub(crate) struct YamlDiffer<'a> {
    old: &'a ConfigFile<'a>,
    new: &'a ConfigFile<'a>,
    /// Caches the pairs of nodes that are known to be equal.
    pub(crate) equal_pairs: BTreeSet<(NodeId, NodeId)>,
    comparison_count: usize,
    pub(crate) changes: Vec<ConfigChange>,
    /// The keys among `changes` whose old or new value is a template.
    pub(crate) template_keys: Vec<String>,
}

impl<'a> YamlDiffer<'a> {
    pub(crate) fn new(old: &'a ConfigFile<'_>, new: &'a ConfigFile<'_>) -> Self {
        Self {
            old,
            new,
            equal_pairs: BTreeSet::new(),
            comparison_count: 0,
            changes: Vec::new(),
            template_keys: Vec::new(),
        }
    }

    /// Records the differences between two mappings at `path`. `line` is the line of their section in the new
    /// text, which is reported for removed keys.
    pub(crate) fn diff_maps(
        &mut self,
        path: &str,
        old: Option<NodeId>,
        new: Option<NodeId>,
        line: Option<usize>,
        depth: usize,
    ) {
        let (old_entries, new_entries) = (merged_entries(self.old, old), merged_entries(self.new, new));
        for key in old_entries.keys().chain(new_entries.keys()).collect::<BTreeSet<_>>() {
            let redacted_key = redact(key);
            let path =
                if path.is_empty() { redacted_key.into_owned() } else { format!("{path}.{redacted_key}") };
            let (old, new) = (old_entries.get(key).copied(), new_entries.get(key).copied());
            if self.changes.len() >= MAX_CHANGES {
                return;
            }
            let line = new.map(|entry| entry.line).or(line);
            let (old, new) = (old.map(|entry| entry.value.node), new.map(|entry| entry.value.node));
            if old.zip(new).is_some_and(|(old, new)| self.is_equivalent(old, new, depth + 1)) {
                continue;
            }
            let nodes = [old.map(|old| self.old.tree.node(old)), new.map(|new| self.new.tree.node(new))];
            let is_section = nodes.iter().flatten().any(|node| !node.entries().is_empty())
                && nodes.iter().flatten().all(|node| node.is_map() || node.is_null());
            if is_section && !has_secret_keys(&path) && depth + 1 < MAX_KEY_DEPTH {
                self.diff_maps(&path, old, new, line, depth + 1);
                continue;
            }
            let [old_value, new_value] = nodes.map(|node| node.map(|node| format_value(&path, node)));
            if nodes.iter().flatten().any(|node| node.is_template) {
                self.template_keys.push(path.clone());
            }
            self.changes.push(ConfigChange { key: path, was: old_value, is: new_value, line });
        }
    }

    /// Whether two values are equivalent. Returns `false` once `MAX_COMPARISONS` or `MAX_KEY_DEPTH` is
    /// exceeded.
    pub(crate) fn is_equivalent(&mut self, old: NodeId, new: NodeId, depth: usize) -> bool {
        self.comparison_count += 1;
        if self.comparison_count > MAX_COMPARISONS || depth > MAX_KEY_DEPTH {
            return false;
        }
        if self.equal_pairs.contains(&(old, new)) {
            return true;
        }
        let (old_node, new_node) = (self.old.tree.node(old), self.new.tree.node(new));
        let are_equal = match (old_node.is_map(), new_node.is_map()) {
            (true, true) => {
                let (old_entries, new_entries) =
                    (merged_entries(self.old, Some(old)), merged_entries(self.new, Some(new)));
                old_entries.len() == new_entries.len()
                    && old_entries.into_iter().zip(new_entries).all(|((old_key, old), (new_key, new))| {
                        old_key == new_key && self.is_equivalent(old.value.node, new.value.node, depth + 1)
                    })
            }
            (false, false) if old_node.is_template && new_node.is_template => {
                template_chars(self.old.text, old_node).eq(template_chars(self.new.text, new_node))
            }
            (false, false) => {
                let (old_items, new_items) = (old_node.items(), new_node.items());
                scalars_equal(old_node, new_node)
                    && old_items.len() == new_items.len()
                    && old_items
                        .iter()
                        .zip(new_items)
                        .all(|(old, new)| self.is_equivalent(old.node, new.node, depth + 1))
            }
            _ => false,
        };
        if are_equal {
            self.equal_pairs.insert((old, new));
        }
        are_equal
    }
}

/// The source characters of a scalar that contains a template, without the enclosing quotes and any
/// whitespace. Templates are compared in the source, because they are masked in the tree.
fn template_chars<'a>(text: &'a str, node: &Node) -> impl Iterator<Item = char> + use<'a> {
    let source = text.get(node.span.clone()).unwrap_or_default();
    source.trim_matches(['"', '\'']).chars().filter(|c| !c.is_whitespace())
}

/// Whether two scalars are equivalent: `True` equals `true`, unless it is quoted.
fn scalars_equal(old: &Node, new: &Node) -> bool {
    let as_bool = |node: &Node| match &node.kind {
        NodeKind::Scalar { text, is_plain: true } => parse_bool(text),
        _ => None,
    };
    old.text() == new.text() || as_bool(old).is_some() && as_bool(old) == as_bool(new)
}

/// Returns the entries of a mapping by key, including those merged in with `<<`.
fn merged_entries<'a>(file: &'a ConfigFile<'_>, map: Option<NodeId>) -> BTreeMap<&'a str, &'a MapEntry> {
    let mut entries = BTreeMap::new();
    for map in map.into_iter().flat_map(|map| file.tree.with_merged(map)) {
        // If a key appears twice, the last one wins.
        for entry in file.tree.node(map).entries().iter().rev().filter(|entry| entry.key != "<<") {
            entries.entry(entry.key.as_str()).or_insert(entry);
        }
    }
    entries
}

/// Formats a value so that it is safe to show in a pull request.
fn format_value(path: &str, node: &Node) -> String {
    match node.text() {
        Some("") if !node.is_null() && may_be_secret(path) => "empty".to_owned(),
        Some(text) if text.len() <= MAX_VALUE_LEN && is_safe_to_show(path, text) => display_value(text),
        None if node.is_null() => "null".to_owned(),
        None if !node.is_filled() => "empty".to_owned(),
        None if !node.is_map() => plural_without_separators(node.items().len(), "item"),
        _ => "…".to_owned(),
    }
}

/// Whether the value `text` at `path` can be shown without revealing anything confidential.
pub(crate) fn is_safe_to_show(path: &str, text: &str) -> bool {
    const NON_SECRET_KEYS: [&str; 14] = [
        "chart",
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

    let last_segment = path.rsplit('.').next().unwrap_or(path);
    if NON_SECRET_KEYS.contains(&last_segment) {
        // Other charts use such keys for URLs, and a webhook has its token in the path.
        return !text.contains("://")
            && !text.contains(['@', '?', '\n'])
            && (last_segment == "repository" || !text.contains('/'));
    }
    // Only numbers (with an optional unit), booleans and durations are shown.
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let is_number = unit.len() < text.len() && unit.len() <= 3 && text.len() < 12;
    let is_harmless = is_number || matches!(text, "true" | "false") || duration::parse(text).is_ok();
    is_harmless && !text.contains('\n') && !may_be_secret(path)
}

/// Whether the keys of a section may be secrets themselves, as in `apiKeys: {KEY: tenant}`.
pub(crate) fn has_secret_keys(path: &str) -> bool {
    let lowercase_path = path.to_lowercase();
    ["keys", "tokens", "passwords"].iter().any(|suffix| lowercase_path.ends_with(suffix))
}

pub(crate) fn may_be_secret(path: &str) -> bool {
    const SECRET_MARKERS: [&str; 7] = ["pass", "secret", "token", "key", "credential", "auth", "cert"];

    let lowercase_path = path.to_lowercase();
    SECRET_MARKERS.iter().any(|marker| lowercase_path.contains(marker)) && !path.ends_with("_tokens")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examine;

    fn change_lines(old: &str, new: &str) -> Vec<String> {
        let reports = [old, new].map(|text| examine(text).unwrap());
        let changes = diff_configs((old, &reports[0]), (new, &reports[1]));
        let or_dash = |text: Option<String>| text.unwrap_or_else(|| "-".into());
        let format_change = |change: ConfigChange| {
            format!(
                "{}:{} {} > {}",
                change.line.unwrap_or(0),
                change.key,
                or_dash(change.was),
                or_dash(change.is)
            )
        };
        changes.into_iter().map(format_change).collect()
    }

    const OLD_CONFIG: &str = "deploymentMode: Distributed\nloki:\n  image: {tag: 3.7.2}\n  storage:\n    s3: {secretAccessKey: hunter2, region: eu}\ningester:\n  replicas: 3\n";

    #[test]
    fn only_different_values_count_as_changes() {
        let equivalent = "# why\ningester: {replicas: \"3\"}\nloki: &loki\n  storage: {s3: {region: eu, secretAccessKey: 'hunter2'}}\n  image:\n    tag: 3.7.2\ndeploymentMode: Distributed\n";
        assert_eq!(change_lines(OLD_CONFIG, equivalent), [""; 0]);
        assert_eq!(
            change_lines(OLD_CONFIG, &OLD_CONFIG.replace("3.7.2", "3.7.6")),
            ["3:loki.image.tag 3.7.2 > 3.7.6"]
        );
        assert_eq!(
            change_lines(
                OLD_CONFIG,
                &OLD_CONFIG.replace("replicas: 3", "persistence: {enabled: true, size: 10Gi}")
            ),
            [
                "7:ingester.persistence.enabled - > true",
                "7:ingester.persistence.size - > 10Gi",
                "6:ingester.replicas 3 > -"
            ]
        );
    }

    #[test]
    fn a_boolean_may_be_written_in_several_ways() {
        let enabled_config = format!("{OLD_CONFIG}  persistence: {{enabled: true}}\n");
        assert_eq!(change_lines(&enabled_config, &enabled_config.replace("true", "True")), [""; 0]);
        assert_eq!(change_lines(&enabled_config, &enabled_config.replace("true", "no")).len(), 1);
    }

    #[test]
    fn no_secret_is_shown() {
        let new =
            OLD_CONFIG.replace("hunter2", "hunter3").replace("region: eu", "region: us, accessKeyId: 12345");
        let output = change_lines(OLD_CONFIG, &new).join("\n");
        assert_eq!(output.lines().count(), 3, "{output}");
        assert!(!output.contains("hunter") && !output.contains("12345"), "{output}");
    }

    #[test]
    fn merge_keys_equal_their_expansion() {
        let merged = "x: &x {replicas: 3}\ningester:\n  <<: *x\ndeploymentMode: Distributed\n";
        let expanded = "x: {replicas: 3}\ningester: {replicas: 3}\ndeploymentMode: Distributed\n";
        assert_eq!(change_lines(merged, expanded), [""; 0]);
        assert_eq!(
            change_lines(merged, &expanded.replace("ingester: {replicas: 3", "ingester: {replicas: 4")).len(),
            1
        );
    }

    #[test]
    fn exponential_aliases_are_compared_quickly() {
        let mut text = "deploymentMode: Distributed\na0: &a0 [1, 2]\n".to_owned();
        for level in 1..60 {
            text += &format!("a{level}: &a{level} {{x: *a{0}, y: [*a{0}, *a{0}]}}\n", level - 1);
        }
        assert_eq!(change_lines(&text, &text), [""; 0]);
        assert!(!change_lines(&text, &text.replace("[1, 2]", "[1, 3]")).is_empty());
    }
}
