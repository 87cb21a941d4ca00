//! Classifies a mapping by its keys: Loki's configuration, its chart's values, an excerpt of either, or
//! something else.

use ringside_engine::dskit::settings::{KVSTORE_KEYS, SECTIONS};

use super::product::{self};
use super::service::compose_root;
use crate::ConfigFlavour;
use crate::helm::retired::RETIRED_CHARTS;
use crate::keys::KEY_LISTS;
use crate::syntax::indent::content_lines;
use crate::syntax::paste;
use crate::syntax::yaml::{MapEntry, NodeId, YamlTree};

/// Classifies a mapping. Also returns a score: the number of keys that support the result.
pub(crate) fn detect_flavour(tree: &YamlTree, root: NodeId) -> Option<(ConfigFlavour, usize)> {
    let chart_paths = [
        "memberlist.service",
        "ingester.replicas",
        "distributor.replicas",
        "querier.replicas",
        "compactor.replicas",
        "ingester.zoneAwareReplication",
        "ingester.persistence",
        "ingester.resources",
        "ingester.autoscaling",
        "ingester.extraArgs",
        "ingester.initContainers",
        "ingester.nodeSelector",
        "ingester.terminationGracePeriodSeconds",
        "ingester.strategy",
        "ingester.updateStrategy",
        "distributor.extraArgs",
        "ruler.replicas",
    ];
    let nested_chart_key_count = chart_paths.iter().filter(|path| tree.find(root, path).is_some()).count();
    let loki_score = count_keys(tree, root, &KEY_LISTS.only_loki);
    let chart_score = count_keys(tree, root, &KEY_LISTS.only_chart) + 2 * nested_chart_key_count;
    let shared_score = count_keys(tree, root, &KEY_LISTS.loki_and_chart);
    if let Some(product) = product::detect(tree, root) {
        return Some((ConfigFlavour::Sibling(product), loki_score + shared_score + 1));
    }
    if chart_score > loki_score {
        let is_chart = nested_chart_key_count > 0 || has_keys_of_chart(tree, root);
        is_chart.then_some((ConfigFlavour::Helm, chart_score + shared_score))
    } else if loki_score > 0 || shared_score > 0 {
        Some((ConfigFlavour::Loki, loki_score + shared_score))
    } else {
        None
    }
}

/// Whether a document is values for one of Loki's charts, or for a chart that wraps one.
pub(crate) fn is_chart_values(tree: &YamlTree, root: NodeId) -> bool {
    let has = |path: &str| tree.find(root, path).is_some();
    let is_for_loki_2 = (has("persistence") || has("image"))
        && tree.get(root, "config").is_some_and(|config| {
            matches!(detect_nested_flavour(tree, config.value.node), Some((ConfigFlavour::Loki, _)))
        });
    let is_foreign =
        product::find_in_chart_values(tree, root).is_some() || compose_root(tree, root).is_some();
    let is_values = matches!(detect_flavour(tree, root), Some((ConfigFlavour::Helm, _)));
    !is_foreign && (is_values || is_for_loki_2 || RETIRED_CHARTS.iter().any(|chart| has(chart.name)))
}

/// Other programs and charts also have keys such as `global` and `gateway`. So values need a key that only
/// Loki's chart has, or must consist mostly of its keys.
fn has_keys_of_chart(tree: &YamlTree, root: NodeId) -> bool {
    const DISTINCTIVE_KEYS: [&str; 7] =
        ["loki", "deploymentMode", "singleBinary", "write", "lokiCanary", "chunksCache", "indexGateway"];

    let known_count =
        count_keys(tree, root, &KEY_LISTS.only_chart) + count_keys(tree, root, &KEY_LISTS.loki_and_chart);
    count_keys(tree, root, &DISTINCTIVE_KEYS) > 0 || 2 * known_count > tree.node(root).entries().len()
}

/// In a Compose file, services and volumes are named like sections: `ingester`, `minio`, `tempo`.
pub(super) fn is_config_in_compose(tree: &YamlTree, map: NodeId) -> bool {
    const KEYS: [&str; 7] = [
        "auth_enabled",
        "schema_config",
        "limits_config",
        "common.ring",
        "common.replication_factor",
        "ingester.lifecycler",
        "memberlist.join_members",
    ];

    KEYS.iter().any(|key| tree.find(map, key).is_some())
}

fn count_keys(tree: &YamlTree, map: NodeId, names: &[&str]) -> usize {
    tree.node(map).entries().iter().filter(|entry| names.contains(&entry.key.as_str())).count()
}

/// Like `detect_flavour`, for a mapping nested in another document, which needs stronger evidence.
pub(crate) fn detect_nested_flavour(tree: &YamlTree, map: NodeId) -> Option<(ConfigFlavour, usize)> {
    let detected = detect_flavour(tree, map)?;
    let entries = tree.node(map).entries();
    let is_distinctive = |entry: &MapEntry| match entry.key.as_str() {
        // The key `loki` alone proves nothing, because many things have that name, such as a service in a
        // compose file.
        "loki" => count_keys(tree, entry.value.node, &KEY_LISTS.below_loki) > 0,
        key => {
            KEY_LISTS.telling.contains(&key) && (tree.node(entry.value.node).is_map() || key.contains('_'))
        }
    };
    let is_other_product = matches!(detected.0, ConfigFlavour::Sibling(_));
    (is_other_product || entries.iter().any(is_distinctive)).then_some(detected)
}

/// If a text is only an excerpt of a configuration, returns the section that its keys belong to.
pub(crate) fn detect_excerpt_section(tree: &YamlTree, root: NodeId) -> Option<&'static str> {
    let entries = tree.node(root).entries();
    let is_distinctive = |key: &str| key.contains('_') || matches!(key, "kvstore" | "lifecycler" | "ring");
    if !entries.iter().any(|entry| is_distinctive(&entry.key)) {
        return None;
    }
    let count_matches = |names: &[&str]| count_keys(tree, root, names);
    let extra_sections = [
        ("ingester", count_matches(&["lifecycler", "wal", "autoforget_unhealthy"])),
        ("common.ring.kvstore", count_matches(&KVSTORE_KEYS)),
    ];
    let sections = SECTIONS.iter().map(|section| (section.path, count_matches(&section.key_names())));
    let (path, count) = extra_sections.into_iter().chain(sections).rev().max_by_key(|(_, count)| *count)?;
    (count * 2 > entries.len()).then_some(path)
}

/// Whether the text has a known section with keys below it. If so, a text that fails to parse was probably
/// meant as a configuration.
pub fn has_known_section(text: &str) -> bool {
    let clean_text = paste::strip_markup(text);
    content_lines(&clean_text).zip(content_lines(&clean_text).skip(1)).any(|(line, next)| {
        let key = next.text.split_once(':').map_or("", |(key, _)| key);
        let is_nested = next.spaces > line.spaces || key.starts_with('\t');
        let is_key = !key.trim().is_empty() && !key.trim_start().contains([' ', '"', '{']);
        line.text.ends_with(':') && opens_section(line.text.trim_start()) && is_nested && is_key
    })
}

/// Whether a line begins a section of Loki's configuration or of its chart's values.
pub(crate) fn opens_section(line: &str) -> bool {
    let Some((key, _)) = line.split_once(':') else { return false };
    let lists = [&KEY_LISTS.only_loki, &KEY_LISTS.only_chart, &KEY_LISTS.loki_and_chart];
    lists.iter().any(|names| names.contains(&key)) && key != "test" && key != "target"
}

/// Whether the chart writes the value `loki.KEY` into Loki's configuration.
pub fn is_loki_value(key: &str) -> bool {
    let lists = [&KEY_LISTS.only_loki, &KEY_LISTS.loki_and_chart, &KEY_LISTS.below_loki];
    key.ends_with("Config")
        || matches!(key, "frontend" | "tracing")
        || lists.iter().any(|names| names.contains(&key))
}
