//! Finds Loki's configuration in what it is wrapped in: a ConfigMap, an Argo application, a Flux release, a compose file.
//!
//! None of them is known by its form. YAML inside a YAML text is read as part of the tree, and then the mapping with most
//! of Loki's keys is taken, wherever it is.

use super::product::{self, OLD_CHARTS};
use super::recognise;
use crate::doctor::config::helm::versions::{Release, release, version};
use crate::doctor::config::syntax::yaml::{NodeId, NodeKind, Tree};
use crate::doctor::config::{ConfigError, Flavour};

/// Texts that are read as YAML, at most.
const MOST_TEXTS: usize = 100;
/// Nodes that are looked at.
const MOST_NODES: usize = 20_000;
/// Keys above a configuration.
const DEEPEST: usize = 12;

/// Where a configuration is.
#[derive(Debug)]
pub(crate) struct Found {
    pub(crate) root: NodeId,
    pub(crate) flavour: Flavour,
    /// The keys that lead to it; empty for the document itself.
    pub(crate) path: String,
    /// The chart that deploys it, if the text names it.
    pub(crate) chart: Chart,
}

/// A chart as an application or a release names it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Chart {
    pub(crate) name: Option<String>,
    pub(crate) version: Option<Release>,
}

/// Reads texts in block style as YAML where they look like it. Returns the first error in one of them.
pub(crate) fn unfold(tree: &mut Tree, text: &str) -> Option<ConfigError> {
    let mut error = None;
    let (mut node, mut read) = (0, 0);
    // Texts inside texts are found further on, as new nodes come last.
    while node < tree.len().min(MOST_NODES) && read < MOST_TEXTS {
        if let Some((part, above)) = embedded(tree, node, text) {
            read += 1;
            if let Err(found) = tree.graft(node, text, part, above) {
                error.get_or_insert(found);
            }
        }
        node += 1;
    }
    error
}

/// The lines of a block scalar that has sections of a configuration, and the number of lines before it.
fn embedded(tree: &Tree, node: NodeId, text: &str) -> Option<(std::ops::Range<usize>, usize)> {
    let node = tree.node(node);
    let NodeKind::Scalar { text: inner, is_plain: false } = &node.kind else { return None };
    let is_section = |line: &str| {
        let key = line.trim_start().split(':').next().unwrap_or_default();
        !key.is_empty() && key.len() < line.trim().len() && recognise::is_known(key)
    };
    if !inner.contains('\n') || !inner.lines().any(is_section) {
        return None;
    }
    let written = text.get(node.span.clone())?;
    let header = written.find('\n').filter(|_| written.starts_with(['|', '>']));
    let start = match header {
        Some(end) => node.span.start + end + 1,
        // Quoted texts have no lines of their own.
        None if written.starts_with(['"', '\'']) => return None,
        None => text[..node.span.start].rfind('\n').map_or(0, |end| end + 1),
    };
    let part = start..node.span.end.max(start);
    // A template takes its sections from the values, which are read where they are.
    if text.get(part.clone())?.contains(".Values.") {
        return None;
    }
    let above = text[..start].matches('\n').count();
    Some((part, above))
}

/// The mapping with most of Loki's keys.
pub(crate) fn find(tree: &Tree) -> Option<Found> {
    let mut best: Option<((bool, usize), Found)> = None;
    for document in tree.documents.iter().copied() {
        if let Some((product, root)) = product::in_chart(tree, document) {
            let (flavour, path) = (Flavour::Sibling(product), String::new());
            return Some(Found { root, flavour, path, chart: Chart::default() });
        }
        let is_object = ["apiVersion", "kind", "services", "helmCharts"];
        let is_wrapper = is_object.iter().any(|key| tree.own(document, key).is_some());
        if let Some((flavour, _)) = recognise::flavour(tree, document).filter(|_| !is_wrapper) {
            let other = product::among(tree, document).filter(|_| flavour == Flavour::Loki);
            let flavour = other.map_or(flavour, Flavour::Sibling);
            return Some(Found { root: document, flavour, path: String::new(), chart: Chart::default() });
        }
        let mut next = vec![(document, Vec::new(), Chart::default())];
        let mut seen = 0;
        while let Some((map, path, chart)) = next.pop() {
            seen += 1;
            let node = tree.node(map);
            if seen > MOST_NODES || path.len() > DEEPEST {
                continue;
            }
            let chart = named(tree, map).unwrap_or(chart);
            let known = recognise::within(tree, map).filter(|_| !path.is_empty());
            // The charts of Tempo and Mimir share keys with Loki’s.
            let may_be_loki = chart.name.as_ref().is_none_or(|name| name.contains("loki"));
            if let Some((flavour, weight)) = known
                && best.as_ref().is_none_or(|(most, _)| (may_be_loki, weight) > *most)
            {
                let path = path.join(".");
                best =
                    Some(((may_be_loki, weight), Found { root: map, flavour, path, chart: chart.clone() }));
            }
            let entries = node.entries().iter().rev().filter(|entry| !entry.value.is_alias);
            next.extend(
                entries.map(|entry| {
                    (entry.value.node, [&path[..], &[shown(&entry.key)]].concat(), chart.clone())
                }),
            );
            let items = node.items().iter().rev().filter(|item| !item.is_alias);
            next.extend(items.map(|item| (item.node, path.clone(), chart.clone())));
        }
    }
    best.map(|(_, found)| found)
}

/// A key as part of a path; one with dots in quotes.
fn shown(key: &str) -> String {
    let key: String = key.chars().take(40).collect();
    if key.contains('.') { format!("{key:?}") } else { key }
}

/// The chart that a mapping names, as Argo, Flux, Kustomize and K3s write it.
fn named(tree: &Tree, map: NodeId) -> Option<Chart> {
    let text = |path: &[&str]| tree.find(map, path).and_then(|entry| tree.node(entry.value.node).text());
    let name = text(&["chart", "spec", "chart"])
        .or_else(|| text(&["chart"]))
        .or_else(|| text(&["name"]).filter(|_| tree.own(map, "valuesInline").is_some()))?;
    let version = text(&["chart", "spec", "version"])
        .or_else(|| text(&["targetRevision"]))
        .or_else(|| text(&["version"]));
    let name = name.rsplit('/').next().unwrap_or(name);
    // A parent chart has its own releases.
    let version = version.filter(|_| name == "loki").and_then(release);
    Some(Chart { name: Some(name.chars().take(60).collect()), version })
}

impl Chart {
    /// The chart that a text names outside of its YAML: Terraform, or a command in a comment.
    pub(crate) fn in_text(text: &str) -> Self {
        let given = |key: &str| {
            let lines =
                text.lines().filter_map(|line| line.trim().strip_prefix(key)?.trim_start().strip_prefix('='));
            lines.map(|value| value.trim().trim_matches('"').rsplit('/').next().unwrap_or_default()).next()
        };
        if let Some((name, version)) = labelled(text) {
            return Self { name: Some(name.to_owned()), version: Some(version) };
        }
        let old = OLD_CHARTS.into_iter().find(|old| text.contains(&format!("grafana/{old}")));
        let name = given("chart").or(old).map(|name| name.chars().take(60).collect::<String>());
        let is_its = name.as_deref() == Some("loki");
        let version = given("version").filter(|_| is_its).and_then(release).or_else(|| commanded(text));
        Self { name, version }
    }

    /// Its name, if it is one of Loki's old charts.
    pub(crate) fn old(&self) -> Option<&'static str> {
        let name = self.name.as_deref()?;
        OLD_CHARTS.into_iter().find(|old| *old == name)
    }
}

/// Letters of names and versions.
fn is_word(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "._-".contains(letter)
}

/// The chart in a label such as `helm.sh/chart: loki-6.55.0`, also in a comment.
fn labelled(text: &str) -> Option<(&str, Release)> {
    let labels = text.lines().filter_map(|line| {
        let (_, label) = line.split_once("helm.sh/chart")?;
        label.split(|letter| !is_word(letter)).find(|word| !word.is_empty())
    });
    let mut charts = labels.filter_map(|label| {
        let (name, version) = label.rsplit_once('-')?;
        Some((name, release(version)?))
    });
    // Other charts in the same text also have labels.
    charts.find(|(name, _)| *name == "loki" || OLD_CHARTS.contains(name))
}

/// The release in `helm upgrade loki … --version 6.55.0`.
fn commanded(text: &str) -> Option<Release> {
    let mut lines = text.lines().filter(|line| line.contains("helm") && line.contains("loki"));
    lines.find_map(|line| {
        let (_, version) = line.split_once("--version")?;
        release(version.split(['=', ' ', '"']).find(|word| !word.is_empty())?)
    })
}

/// Loki's version in an image or a label beside its configuration.
pub(crate) fn loki(text: &str) -> Option<(u32, u32)> {
    let after = |mark: &'static str| text.match_indices(mark).map(move |(at, mark)| &text[at + mark.len()..]);
    let labels =
        after("app.kubernetes.io/version").map(|rest| rest.trim_start_matches([':', ' ', '"', '\'']));
    let mut versions =
        after("loki:").chain(labels).filter_map(|rest| version(rest.split(|c| !is_word(c)).next()?));
    // Custom images have their own version numbers.
    versions.find(|(major, _)| (2..10).contains(major))
}
