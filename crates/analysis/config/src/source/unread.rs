//! Finds differences between two inputs that the structural diff in `edit::changes` misses, or whose meaning
//! is hidden in a template.

use std::collections::BTreeSet;

use ringside_cluster::version::Version;

use super::file::ConfigFile;
use super::wrapper::ChartRef;
use crate::ConfigFlavour;
use crate::edit::changes::{CHART_KEY, ConfigChange, YamlDiffer, may_be_secret};
use crate::syntax::yaml::NodeId;

/// Returns the location of the first difference that `changes` doesn't account for, such as
/// `spec.replicas in document 2` or `line 7`.
pub fn find_unexplained_change(old: &str, new: &str, changes: &[ConfigChange]) -> Option<String> {
    let (Ok(before), Ok(after)) = (ConfigFile::parse(old), ConfigFile::parse(new)) else {
        let chart_versions = ChartRef::from_text(old).version.zip(ChartRef::from_text(new).version);
        let chart_versions = chart_versions.filter(|_| changes.iter().any(|change| change.key == CHART_KEY));
        let [old_tokens, new_tokens] = [old, new].map(|text| tokenize(text, |_| true));
        return find_change_in_tokens(&old_tokens, &new_tokens, changes, chart_versions);
    };
    let chart_versions =
        before.chart.version.zip(after.chart.version).filter(|_| after.flavour == ConfigFlavour::Helm);
    let is_either_incomplete = is_incomplete(&before) || is_incomplete(&after);
    let [old_tokens, new_tokens] = [&before, &after].map(|file| {
        tokenize(file.text, |offset| is_either_incomplete || !file.parsed_range.contains(&offset))
    });
    find_change_outside_root(&before, &after, chart_versions)
        .or_else(|| find_change_in_templates(&before, &after))
        .or_else(|| find_change_in_tokens(&old_tokens, &new_tokens, changes, chart_versions))
}

/// Whether the syntax tree doesn't represent all of the parsed text, because of template branches, skipped
/// prose or templated keys.
fn is_incomplete(file: &ConfigFile<'_>) -> bool {
    let has_masked_key = file.tree.all_entries().any(|entry| entry.is_template && !entry.span.is_empty());
    file.tree.has_template_branches || file.has_prose || has_masked_key
}

/// Finds a difference in the other documents, or in the wrapper around the examined mapping.
fn find_change_outside_root(
    old: &ConfigFile<'_>,
    new: &ConfigFile<'_>,
    chart_versions: Option<(Version, Version)>,
) -> Option<String> {
    let (mut before, mut after) = (old.tree.non_empty_documents(), new.tree.non_empty_documents());
    let has_several_documents = before.len().max(after.len()) > 1;
    let mut differ = YamlDiffer::new(old, new);
    // For an excerpt of one section, `root` is synthetic and belongs to no document, so the document's own
    // root is used.
    let examined_root = |file: &ConfigFile<'_>, documents: &[NodeId]| {
        documents.first().copied().filter(|_| file.excerpt_section.is_some()).unwrap_or(file.root)
    };
    differ.equal_pairs.insert((examined_root(old, &before), examined_root(new, &after)));
    differ.equal_pairs.extend(applied_parameters(old).zip(applied_parameters(new)));
    if let Some((old_version, new_version)) = chart_versions {
        differ.equal_pairs.extend(version_nodes(old, old_version).zip(version_nodes(new, new_version)));
    }
    // The order of documents doesn't matter, so equal documents cancel out wherever they are.
    after.retain(|new| {
        let equal_index = before.iter().position(|old| differ.is_equivalent(*old, *new, 0));
        equal_index.map(|index| before.remove(index)).is_none()
    });
    let name_in = |file: &ConfigFile<'_>, root: &NodeId| {
        let index = file.tree.non_empty_documents().iter().position(|other| other == root);
        format!("document {}", index.unwrap_or(0) + 1)
    };
    if before.len() != after.len() {
        let added = after.first().map(|root| name_in(new, root));
        return added.or(before.first().map(|root| name_in(old, root) + " of the old file"));
    }
    before.iter().zip(&after).find_map(|(old_root, new_root)| {
        differ.changes.clear();
        differ.diff_maps("", Some(*old_root), Some(*new_root), None, 0);
        if differ.changes.is_empty() {
            return Some(name_in(new, new_root));
        }
        let mut keys = differ.changes.iter().map(|change| &change.key);
        let key = keys.find(|key| {
            !is_flux_bookkeeping(new, *new_root, key)
                && (has_several_documents || !is_for_other_subchart(new, key))
        })?;
        Some(if has_several_documents { format!("{key} in {}", name_in(new, new_root)) } else { key.clone() })
    })
}

/// The list of Argo CD's `parameters`, if all of them were merged into the values.
fn applied_parameters(file: &ConfigFile<'_>) -> Option<NodeId> {
    let mut sections = file.tree.all_entries().filter(|entry| entry.key == "helm");
    let helm = sections.next()?.value.node;
    let is_merged =
        file.flavour == ConfigFlavour::Helm && file.layering.unread.is_empty() && sections.next().is_none();
    is_merged.then_some(file.tree.get(helm, "parameters")?.value.node)
}

/// Of a wrapper chart's values, only its own section and `global` reach Loki. It may also need the store.
fn is_for_other_subchart(file: &ConfigFile<'_>, key: &str) -> bool {
    let mut sections =
        file.tree.documents.iter().filter_map(|document| file.tree.own_entry(*document, "loki"));
    let is_wrapper =
        file.flavour == ConfigFlavour::Helm && sections.any(|entry| entry.value.node == file.root);
    is_wrapper
        && key.split_once('.').is_some_and(|(section, _)| {
            !matches!(section, "global" | "minio" | "tags") && !section.contains("loki")
        })
}

/// Whether `key` only tells Flux when and how patiently to run Helm, and not what to render.
fn is_flux_bookkeeping(file: &ConfigFile<'_>, document: NodeId, key: &str) -> bool {
    const FIELDS: [&str; 12] = [
        "apiVersion",
        "spec.chart.spec.interval",
        "spec.dependsOn",
        "spec.install",
        "spec.interval",
        "spec.maxHistory",
        "spec.rollback",
        "spec.timeout",
        "spec.uninstall",
        "spec.upgrade.cleanupOnFail",
        "spec.upgrade.crds",
        "spec.upgrade.remediation",
    ];
    let api_version = file.tree.own_text(document, "apiVersion");
    api_version.is_some_and(|version| version.contains(".toolkit.fluxcd.io/"))
        && FIELDS
            .iter()
            .any(|field| key.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')))
}

/// The nodes from which the chart version was read.
fn version_nodes(file: &ConfigFile<'_>, version: Version) -> impl Iterator<Item = NodeId> {
    let version_entries = file
        .tree
        .all_entries()
        .filter(|entry| matches!(entry.key.as_str(), "version" | "targetRevision" | "tag"));
    let nodes = version_entries.map(|entry| entry.value.node);
    nodes.filter(move |node| file.tree.node(*node).text().and_then(Version::parse) == Some(version))
}

/// Returns the first changed key whose value is a template, so that the effect of the change is unknown.
fn find_change_in_templates(old: &ConfigFile<'_>, new: &ConfigFile<'_>) -> Option<String> {
    let mut differ = YamlDiffer::new(old, new);
    differ.diff_maps("", Some(old.root), Some(new.root), None, 0);
    let has_config_template = old.has_config_template || new.has_config_template;
    let mut keys = differ.changes.into_iter().map(|change| change.key);
    let config_key = keys.find(|key| has_config_template && key == "loki.config");
    // Skip credentials: they don't affect the ring, whatever their value is.
    config_key.or_else(|| differ.template_keys.into_iter().find(|key| !may_be_secret(key)))
}

/// Splits the lines whose byte offset passes `include_line` into tokens, each with its 1-based line number.
/// Comments are left out.
fn tokenize(text: &str, include_line: impl Fn(usize) -> bool) -> Vec<(usize, &str)> {
    let mut tokens = Vec::new();
    let mut offset = 0;
    for (index, line) in text.split_inclusive('\n').enumerate() {
        if include_line(offset) {
            let words = line.split_whitespace();
            let uncommented = words.take_while(|word| !word.starts_with('#') && *word != "//");
            let parts = uncommented.flat_map(|word| word.split(['=', ',', '"', '\'']));
            tokens.extend(parts.filter(|word| !matches!(*word, "" | "\\")).map(|word| (index + 1, word)));
        }
        offset += line.len();
    }
    tokens
}

/// Returns the first line with a differing token that none of `changes` accounts for.
fn find_change_in_tokens(
    old: &[(usize, &str)],
    new: &[(usize, &str)],
    changes: &[ConfigChange],
    chart_versions: Option<(Version, Version)>,
) -> Option<String> {
    let mut known_changes: BTreeSet<_> = changes
        .iter()
        .filter_map(|change| Some((change.line?, change.was.as_deref()?, change.is.as_deref()?)))
        .collect();
    let differing = old.iter().zip(new).find(|&(&(_, old_token), &(line, new_token))| {
        let is_version_change = || {
            chart_versions.is_some()
                && Version::parse(old_token).zip(Version::parse(new_token)) == chart_versions
        };
        old_token != new_token && !is_version_change() && !known_changes.remove(&(line, old_token, new_token))
    });
    match differing.map(|(_, token)| token).or(new.get(old.len())) {
        Some((line, _)) => Some(format!("line {line}")),
        None => old.get(new.len()).map(|(line, _)| format!("line {line} of the old file")),
    }
}
