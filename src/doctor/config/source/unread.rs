//! Finds differences between two texts that [`crate::doctor::config::edit::changes`] doesn’t see, or whose meaning is hidden in a template.

use std::collections::BTreeSet;

use super::file::ConfigFile;
use super::wrapper::ChartRef;
use crate::base::version::Version;
use crate::doctor::config::ConfigFlavour;
use crate::doctor::config::edit::changes::{Change, Differ, may_be_secret};
use crate::doctor::config::syntax::yaml::{MapEntry, NodeId};

/// The first part that differs but wasn’t read, such as `spec.replicas in document 2` or `line 7`. `changes` are the
/// differences that were read.
pub(crate) fn unread_change(old: &str, new: &str, changes: &[Change]) -> Option<String> {
    let (Ok(before), Ok(after)) = (ConfigFile::parse(old), ConfigFile::parse(new)) else {
        let versions = ChartRef::from_text(old).version.zip(ChartRef::from_text(new).version);
        let versions = versions.filter(|_| changes.iter().any(|change| change.key == "chart"));
        return in_words(&words(old, |_| true), &words(new, |_| true), changes, versions);
    };
    let versions =
        before.chart.version.zip(after.chart.version).filter(|_| after.flavour == ConfigFlavour::Helm);
    let is_incomplete = is_incomplete(&before) || is_incomplete(&after);
    let [old, new] = [&before, &after]
        .map(|file| words(file.text, |offset| is_incomplete || !file.parsed.contains(&offset)));
    outside_root(&before, &after, versions)
        .or_else(|| in_templates(&before, &after))
        .or_else(|| in_words(&old, &new, changes, versions))
}

/// Whether the tree lacks something that the parsed text has.
fn is_incomplete(file: &ConfigFile<'_>) -> bool {
    let has_masked_key = entries(file).any(|entry| entry.is_template && !entry.span.is_empty());
    file.tree.has_branches || file.has_prose || has_masked_key
}

fn entries<'a>(file: &'a ConfigFile<'_>) -> impl Iterator<Item = &'a MapEntry> {
    (0..file.tree.len()).flat_map(|node| file.tree.node(node).entries())
}

fn documents(file: &ConfigFile<'_>) -> Vec<NodeId> {
    file.tree.documents.iter().copied().filter(|root| !file.tree.node(*root).is_null()).collect()
}

/// Compares other documents, and the wrapper around the examined mapping.
fn outside_root(
    old: &ConfigFile<'_>,
    new: &ConfigFile<'_>,
    versions: Option<(Version, Version)>,
) -> Option<String> {
    let (mut before, mut after) = (documents(old), documents(new));
    let has_several = before.len().max(after.len()) > 1;
    let mut differ = Differ::new(old, new);
    // The root above a lone section is made up, and in no document.
    let root = |file: &ConfigFile<'_>, documents: &[NodeId]| {
        documents.first().copied().filter(|_| file.section.is_some()).unwrap_or(file.root)
    };
    differ.equal_pairs.insert((root(old, &before), root(new, &after)));
    if let Some((was, is)) = versions {
        differ.equal_pairs.extend(version_nodes(old, was).zip(version_nodes(new, is)));
    }
    // The order of documents makes no difference.
    after.retain(|new| {
        let same = before.iter().position(|old| differ.is_same(*old, *new, 0));
        same.map(|index| before.remove(index)).is_none()
    });
    let (file, document) =
        after.first().map(|root| (new, root)).or(before.first().map(|root| (old, root)))?;
    let number = documents(file).iter().position(|root| root == document)? + 1;
    if before.len() == after.len() {
        differ.maps("", before.first().copied(), after.first().copied(), None, 0);
    }
    Some(match differ.changes.first() {
        Some(change) if has_several => format!("{} in document {number}", change.key),
        Some(change) => change.key.clone(),
        None if after.is_empty() => format!("document {number} of the old file"),
        None => format!("document {number}"),
    })
}

/// The values from which the chart’s version was read.
fn version_nodes(file: &ConfigFile<'_>, version: Version) -> impl Iterator<Item = NodeId> {
    let named = entries(file).filter(|entry| matches!(entry.key.as_str(), "version" | "targetRevision"));
    let nodes = named.map(|entry| entry.value.node);
    nodes.filter(move |node| file.tree.node(*node).text().and_then(Version::parse) == Some(version))
}

fn in_templates(old: &ConfigFile<'_>, new: &ConfigFile<'_>) -> Option<String> {
    let mut differ = Differ::new(old, new);
    differ.maps("", Some(old.root), Some(new.root), None, 0);
    let has_own_text = old.has_config_template || new.has_config_template;
    let own_text =
        differ.changes.into_iter().map(|change| change.key).find(|key| has_own_text && key == "loki.config");
    // A credential decides nothing about the ring, whatever its value is.
    own_text.or_else(|| differ.templates.into_iter().find(|key| !may_be_secret(key)))
}

/// The words of the lines that start at a wanted offset, each with its line from 1. Comments are left out.
fn words(text: &str, is_wanted: impl Fn(usize) -> bool) -> Vec<(usize, &str)> {
    let mut words = Vec::new();
    let mut offset = 0;
    for (index, line) in text.split_inclusive('\n').enumerate() {
        if is_wanted(offset) {
            let spaced = line.trim_start_matches('\u{feff}').split_whitespace();
            let code = spaced.take_while(|word| !word.starts_with('#') && *word != "//");
            let parts = code.flat_map(|word| word.split(['=', ',', '"', '\'']));
            words.extend(parts.filter(|word| !matches!(*word, "" | "\\")).map(|word| (index + 1, word)));
        }
        offset += line.len();
    }
    words
}

/// The first line with a different word that no change accounts for.
fn in_words(
    old: &[(usize, &str)],
    new: &[(usize, &str)],
    changes: &[Change],
    versions: Option<(Version, Version)>,
) -> Option<String> {
    let mut read: BTreeSet<_> = changes
        .iter()
        .filter_map(|change| Some((change.line?, change.was.as_deref()?, change.is.as_deref()?)))
        .collect();
    let differing = old.iter().zip(new).find(|&(&(_, was), &(line, is))| {
        let is_version = || versions.is_some() && Version::parse(was).zip(Version::parse(is)) == versions;
        was != is && !is_version() && !read.remove(&(line, was, is))
    });
    match differing.map(|(_, word)| word).or(new.get(old.len())) {
        Some((line, _)) => Some(format!("line {line}")),
        None => old.get(new.len()).map(|(line, _)| format!("line {line} of the old file")),
    }
}
