//! Locates Loki's configuration inside a wrapper document: a ConfigMap, an Argo CD Application, a Flux
//! HelmRelease or a Docker Compose file.
//!
//! Wrappers aren't recognised by their schema. Instead, YAML embedded in a string is parsed into the tree,
//! and the mapping with the most Loki keys is chosen, wherever it is.

use super::product::{self, LEGACY_CHARTS};
use super::{recognise, service};
use crate::cluster::version::Version;
use crate::doctor::config::helm::versions::parse_loki_version;
use crate::doctor::config::syntax::yaml::{NodeId, NodeKind, YamlTree};
use crate::doctor::config::{ConfigError, ConfigFlavour};

/// The maximum number of block scalars that are parsed as YAML.
const MAX_EMBEDDED_TEXTS: usize = 100;
const MAX_VISITED_NODES: usize = 20_000;
/// The maximum depth at which a configuration may be nested in its wrapper.
const MAX_WRAPPER_DEPTH: usize = 12;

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
    pub(crate) version: Option<Version>,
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
    let NodeKind::Scalar { text: inner, is_plain: false } = &node.kind else { return None };
    if !inner.contains('\n') || !inner.lines().any(|line| recognise::opens_section(line.trim_start())) {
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
    let range = start..node.span.end.max(start);
    // Skip a Helm template: its sections come from the Helm values, which are examined directly instead.
    (!text.get(range.clone())?.contains(".Values.")).then_some(range)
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

/// Returns the chart that a mapping names, in the formats of Argo, Flux, Kustomize and K3s.
fn chart_in_mapping(tree: &YamlTree, map: NodeId) -> Option<ChartRef> {
    let text_at = |path: &str| tree.text_at(map, path);
    let name = text_at("chart.spec.chart")
        .or_else(|| text_at("chart"))
        .or_else(|| text_at("name").filter(|_| tree.own_entry(map, "valuesInline").is_some()))?;
    let version =
        text_at("chart.spec.version").or_else(|| text_at("targetRevision")).or_else(|| text_at("version"));
    let name = name.rsplit('/').next().unwrap_or(name);
    // Only use the version of the `loki` chart itself, because a parent chart has its own version numbers.
    let version = version.filter(|_| name == "loki").and_then(Version::parse);
    Some(ChartRef { name: Some(name.chars().take(60).collect()), version })
}

impl ChartRef {
    /// Finds Loki's chart in an `OCIRepository`, which has the version for a Flux release with a `chartRef`.
    pub(crate) fn from_oci_repository(tree: &YamlTree) -> Option<Self> {
        tree.documents.iter().find_map(|document| {
            let text_at = |path: &str| tree.text_at(*document, path);
            let is_loki = text_at("kind")? == "OCIRepository" && text_at("spec.url")?.ends_with("/loki");
            let version = text_at("spec.ref.tag").filter(|_| is_loki).and_then(Version::parse)?;
            Some(Self { name: Some("loki".to_owned()), version: Some(version) })
        })
    }

    /// Finds a chart that is named outside the text's YAML: in Terraform, or in a command in a comment.
    pub(crate) fn from_text(text: &str) -> Self {
        let terraform_attribute = |key: &str| {
            let lines =
                text.lines().filter_map(|line| line.trim().strip_prefix(key)?.trim_start().strip_prefix('='));
            lines.map(|value| value.trim().trim_matches('"').rsplit('/').next().unwrap_or_default()).next()
        };
        if let Some((name, version)) = chart_from_label(text) {
            return Self { name: Some(name.to_owned()), version: Some(version) };
        }
        let legacy_chart =
            LEGACY_CHARTS.into_iter().find(|chart_name| text.contains(&format!("grafana/{chart_name}")));
        let name = terraform_attribute("chart")
            .or(legacy_chart)
            .map(|name| name.chars().take(60).collect::<String>());
        let is_loki = name.as_deref() == Some("loki");
        let version = terraform_attribute("version")
            .filter(|_| is_loki)
            .and_then(Version::parse)
            .or_else(|| version_from_helm_command(text));
        Self { name, version }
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
        (name == "loki" || LEGACY_CHARTS.contains(&name)).then_some((name, Version::parse(version)?))
    })
}

/// Finds the chart version in a command such as `helm upgrade loki … --version 6.55.0`.
fn version_from_helm_command(text: &str) -> Option<Version> {
    let mut lines = text.lines().filter(|line| line.contains("helm") && line.contains("loki"));
    lines.find_map(|line| {
        let (_, version) = line.split_once("--version")?;
        Version::parse(version.split(['=', ' ', '"']).find(|word| !word.is_empty())?)
    })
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
