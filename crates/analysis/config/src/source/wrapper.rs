//! Locates Loki's configuration inside a wrapper document: a ConfigMap, a Docker Compose file, or the
//! file of an installer that `release` doesn't know.
//!
//! Wrappers aren't recognised by their schema. Instead, YAML embedded in a string is parsed into the tree,
//! and the mapping with the most Loki keys is chosen, wherever it is.

use ringside_cluster::version::Version;

use super::{product, recognise, service};
use crate::helm::constraint::VersionRange;
use crate::helm::retired::RETIRED_CHARTS;
use crate::helm::versions::parse_loki_version;
use crate::helm::{retired, versions};
use crate::syntax::terraform;
use crate::syntax::yaml::{Node, NodeId, YamlTree};
use crate::{ConfigError, ConfigFlavour};

/// The maximum number of block scalars that are parsed as YAML.
const MAX_EMBEDDED_TEXTS: usize = 100;
const MAX_VISITED_NODES: usize = 20_000;
/// The maximum depth at which a configuration may be nested in its wrapper.
const MAX_WRAPPER_DEPTH: usize = 12;

const FIRST_COMMUNITY_VERSION: Version = Version::new(6, 56, 0);
const LAST_GRAFANA_VERSION: Version = Version::new(7, 3, 0);

#[derive(Debug)]
pub(crate) struct ConfigLocation {
    pub(crate) root: NodeId,
    pub(crate) flavour: ConfigFlavour,
    /// The dotted path to `root`; empty if `root` is the document itself.
    pub(crate) path: String,
    /// The chart that deploys the configuration, if the text names it.
    pub(crate) chart: ChartRef,
}

impl ConfigLocation {
    /// A configuration that has no wrapper around it.
    pub(crate) fn unwrapped(root: NodeId, flavour: ConfigFlavour) -> Self {
        Self { root, flavour, path: String::new(), chart: ChartRef::default() }
    }
}

/// A reference to a Helm chart, as in an Argo CD Application or a Flux HelmRelease.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ChartRef {
    pub(crate) name: Option<String>,
    /// The one that is named, or the newest in a range that has an upper end.
    pub(crate) version: Option<Version>,
    pub(crate) range: VersionRange,
}

/// Parses the block scalars that look like a configuration, and grafts them into the tree. Returns the first
/// parse error.
pub(crate) fn expand_embedded_yaml(tree: &mut YamlTree, text: &str) -> Option<ConfigError> {
    let mut first_error = None;
    let (mut node, mut parsed_count) = (0, 0);
    // New nodes are appended, so the loop also reaches YAML that is embedded in embedded YAML.
    while node < tree.len().min(MAX_VISITED_NODES) && parsed_count < MAX_EMBEDDED_TEXTS {
        if let Some(range) = embedded_yaml_range(tree, node, text) {
            parsed_count += 1;
            if let Err(parse_error) = tree.graft(node, text, range) {
                first_error.get_or_insert(parse_error);
            }
        }
        node += 1;
    }
    first_error
}

/// If a node is a block scalar with configuration sections, returns its byte range.
fn embedded_yaml_range(tree: &YamlTree, node: NodeId, text: &str) -> Option<std::ops::Range<usize>> {
    let node = tree.node(node);
    if !node.text()?.lines().any(|line| recognise::opens_section(line.trim_start())) {
        return None;
    }
    // Skip a Helm template: its sections come from the Helm values, which are examined directly instead.
    block_range(node, text)
        .filter(|range| text.get(range.clone()).is_some_and(|block| !block.contains(".Values.")))
}

/// The byte range of a block scalar's lines.
pub(crate) fn block_range(node: &Node, text: &str) -> Option<std::ops::Range<usize>> {
    if !node.is_quoted() || !node.text()?.contains('\n') || node.span.is_empty() {
        return None;
    }
    let source = text.get(node.span.clone())?;
    let header_end = source.find('\n').filter(|_| source.starts_with(['|', '>']));
    let start = match header_end {
        Some(end) => node.span.start + end + 1,
        // A quoted string has no source lines that could be parsed in place.
        None if source.starts_with(['"', '\'']) => return None,
        None => text[..node.span.start].rfind('\n').map_or(0, |end| end + 1),
    };
    Some(start..node.span.end.max(start))
}

/// Finds the mapping with the most Loki keys.
pub(crate) fn find_config(tree: &YamlTree) -> Option<ConfigLocation> {
    let mut best: Option<((bool, usize), ConfigLocation)> = None;
    for document in tree.documents.iter().copied() {
        if let Some((product, root)) = product::find_in_chart_values(tree, document) {
            return Some(ConfigLocation::unwrapped(root, ConfigFlavour::Sibling(product)));
        }
        let wrapper_keys = ["apiVersion", "kind", "services", "helmCharts"];
        let is_compose = service::compose_root(tree, document).is_some();
        let is_wrapper = is_compose || wrapper_keys.iter().any(|key| tree.own_entry(document, key).is_some());
        if let Some((flavour, _)) = recognise::detect_flavour(tree, document).filter(|_| !is_wrapper) {
            let other_product =
                product::detect_in_documents(tree, document).filter(|_| flavour == ConfigFlavour::Loki);
            let flavour = other_product.map_or(flavour, ConfigFlavour::Sibling);
            return Some(ConfigLocation::unwrapped(document, flavour));
        }
        let mut stack = vec![(document, Vec::new(), ChartRef::default())];
        for _ in 0..MAX_VISITED_NODES {
            let Some((map, path, chart)) = stack.pop() else { break };
            let node = tree.node(map);
            if path.len() > MAX_WRAPPER_DEPTH {
                continue;
            }
            let chart = chart_in_mapping(tree, map).unwrap_or(chart);
            let may_be_config =
                !path.is_empty() && (!is_compose || recognise::is_config_in_compose(tree, map));
            let candidate = if may_be_config { recognise::detect_nested_flavour(tree, map) } else { None };
            // An operator's own resource, such as a LokiStack, also has an `ingester` with `replicas`.
            let is_resource = tree.own_entry(document, "apiVersion").is_some()
                && path.first().is_some_and(|it| it == "spec");
            let is_passed_on =
                path.iter().any(|key: &String| key.to_lowercase().contains("value") || key == "helm");
            let candidate = match candidate {
                Some((ConfigFlavour::Helm, _)) if is_resource && !is_passed_on => None,
                other => other,
            };
            // Prefer candidates in a Loki chart, because the charts of Tempo and Mimir share keys with
            // Loki's.
            let may_be_loki = chart.name.as_ref().is_none_or(|name| name.contains("loki"));
            if let Some((flavour, score)) = candidate
                && best.as_ref().is_none_or(|(best_score, _)| (may_be_loki, score) > *best_score)
            {
                let location =
                    ConfigLocation { root: map, flavour, path: path.join("."), chart: chart.clone() };
                best = Some(((may_be_loki, score), location));
            }
            // In the chart's values, `loki` has many keys of Loki's configuration, but is only a part of the whole.
            let is_chart_values = matches!(candidate, Some((ConfigFlavour::Helm, _)))
                && chart.name.as_deref().is_none_or(|name| name == "loki");
            let entries = node.entries().iter().rev();
            let entries =
                entries.filter(|entry| !(entry.value.is_alias || is_chart_values && entry.key == "loki"));
            stack.extend(entries.map(|entry| {
                (entry.value.node, [&path[..], &[path_segment(&entry.key)]].concat(), chart.clone())
            }));
            let items = node.items().iter().rev().filter(|item| !item.is_alias);
            stack.extend(items.map(|item| (item.node, path.clone(), chart.clone())));
        }
    }
    best.map(|(_, location)| location)
}

/// Formats a key as a path segment. A key that contains dots is quoted.
fn path_segment(key: &str) -> String {
    let key: String = key.chars().take(40).collect();
    if key.contains('.') { format!("{key:?}") } else { key }
}

/// Returns the chart that a mapping names, as in an ApplicationSet or an Ansible task.
fn chart_in_mapping(tree: &YamlTree, map: NodeId) -> Option<ChartRef> {
    let text_at = |path: &str| tree.text_at(map, path);
    let name = ["chart.spec.chart", "chart", "chart_ref"].into_iter().find_map(text_at)?;
    let version =
        ["chart.spec.version", "targetRevision", "version", "chart_version"].into_iter().find_map(text_at);
    Some(ChartRef::new(Some(name), version, None))
}

impl ChartRef {
    /// `chart` may be a path or an address, and `version` a range.
    pub(crate) fn new(chart: Option<&str>, version: Option<&str>, repository: Option<&str>) -> Self {
        let name = chart.and_then(|chart| chart.trim_end_matches('/').rsplit('/').next());
        if let Some((name, version)) = name.and_then(|name| name.strip_suffix(".tgz")?.rsplit_once('-')) {
            return Self::new(Some(name), Some(version), None);
        }
        // A local chart may only wrap Loki's, and has version numbers of its own.
        if chart.is_some_and(|chart| chart.starts_with('.')) && name == Some("loki") {
            return Self::default();
        }
        let is_known = name.is_some_and(|name| name == "loki" || retired::find(name, None).is_some());
        let named_range = if is_known { version.and_then(VersionRange::parse) } else { None };
        let mut range = named_range.unwrap_or_default();
        let is_bounded = range.max < VersionRange::default().max;
        let is_from = |home: &str| [chart, repository].iter().flatten().any(|address| address.contains(home));
        if !is_bounded && is_from("grafana-community") {
            range.min = range.min.max(FIRST_COMMUNITY_VERSION);
        } else if !is_bounded && is_from("grafana.github.io") {
            range.max = range.min.max(LAST_GRAFANA_VERSION);
        }
        let version = if is_bounded { versions::candidates(range, |_| false, "").pop() } else { None };
        Self { name: name.map(|name| name.chars().take(60).collect()), version, range }
    }

    pub(crate) fn with_version(self, version: Version) -> Self {
        Self { version: Some(version), range: VersionRange::exact(version), ..self }
    }

    /// Fills in what this one lacks.
    pub(crate) fn or(self, other: Self) -> Self {
        let is_exact = self.range.min == self.range.max;
        let named = Self { name: self.name.or(other.name), ..self };
        match other.version {
            Some(_) if !is_exact => Self { name: named.name, ..other },
            _ => named,
        }
    }

    /// Whether it is a chart with keys of its own, such as Bitnami's.
    pub(crate) fn is_foreign(&self) -> bool {
        self.name.as_ref().is_some_and(|name| !name.contains("loki") || name == "grafana-loki")
    }

    /// Finds a chart that is named outside the text's YAML: in a piece of Terraform, or in a comment.
    pub(crate) fn from_text(text: &str) -> Self {
        let terraform_attribute = |key: &str| {
            if terraform::has_release(text) {
                return None;
            }
            let lines =
                text.lines().filter_map(|line| line.trim().strip_prefix(key)?.trim_start().strip_prefix('='));
            lines.map(|value| value.trim().trim_matches('"').rsplit('/').next().unwrap_or_default()).next()
        };
        if let Some((name, version)) = chart_from_label(text) {
            // The label is often a comment, which is easily forgotten when the command gets another version.
            let commands = text.lines().filter(|line| !line.trim_start().starts_with('#'));
            let version = version_from_helm_command(commands).unwrap_or(version);
            return Self::new(Some(name), None, None).with_version(version);
        }
        let mut retired_names = RETIRED_CHARTS.iter().map(|chart| chart.name);
        let retired_name = retired_names.find(|name| text.contains(&format!("grafana/{name}")));
        let chart =
            Self::new(terraform_attribute("chart").or(retired_name), terraform_attribute("version"), None);
        match version_from_helm_command(text.lines()) {
            Some(version) if chart.version.is_none() => chart.with_version(version),
            _ => chart,
        }
    }
}

/// Whether a character can be part of a chart name or a version.
pub(super) fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "._-".contains(c)
}

/// Finds the chart in a label such as `helm.sh/chart: loki-6.55.0`, even inside a comment.
fn chart_from_label(text: &str) -> Option<(&str, Version)> {
    text.lines().find_map(|line| {
        let (_, label) = line.split_once("helm.sh/chart")?;
        let (name, version) =
            label.split(|c| !is_name_char(c)).find(|word| !word.is_empty())?.rsplit_once('-')?;
        // Skip the labels of other charts in the same text.
        (name == "loki" || retired::find(name, None).is_some()).then_some((name, Version::parse(version)?))
    })
}

/// Finds the chart version in a command such as `helm upgrade loki … --version 6.55.0`.
fn version_from_helm_command<'a>(lines: impl Iterator<Item = &'a str>) -> Option<Version> {
    let mut lines =
        lines.filter(|line| line.contains("helm") && line.contains("loki") || is_own_install(line));
    lines.find_map(|line| {
        let (_, version) = line.split_once("--version")?;
        Version::parse(version.split(['=', ' ', '"']).find(|word| !word.is_empty())?)
    })
}

/// The finder leaves only Loki's command of a script, whose chart may be a variable.
fn is_own_install(line: &str) -> bool {
    line.starts_with("helm ") && !super::helm_command::find_installs(line).is_empty()
}

/// Finds Loki's version in an image or a label next to the configuration.
pub(crate) fn find_loki_version(text: &str) -> Option<(u32, u32)> {
    let text_after = |marker: &'static str| {
        text.match_indices(marker).map(move |(offset, marker)| &text[offset + marker.len()..])
    };
    let labels =
        text_after("app.kubernetes.io/version").map(|rest| rest.trim_start_matches([':', ' ', '"', '\'']));
    let mut versions = text_after("loki:")
        .chain(labels)
        .filter_map(|rest| parse_loki_version(rest.split(|c| !is_name_char(c)).next()?));
    // Only accept plausible Loki versions, because custom images have their own version numbers.
    versions.find(|(major, _)| (2..10).contains(major))
}

/// The first key that adds values from elsewhere, in a mapping that leads to the values at `root`.
pub(super) fn find_layer_key(tree: &YamlTree, root: NodeId) -> Option<&'static str> {
    const KEYS: [&str; 6] = ["valuesFrom", "valueFiles", "parameters", "values_files", "set_values", "set"];

    let holds_values = |map: &NodeId| tree.node(*map).entries().iter().any(|entry| entry.value.node == root);
    let wrapper = (0..tree.len()).find(holds_values)?;
    KEYS.into_iter().find(|key| tree.node_at(wrapper, key).is_some_and(Node::is_filled))
}
