//! Recognises configurations that resemble Loki's but have different keys: those of Grafana's other
//! databases, and of Loki's retired charts.

use crate::helm::retired::RetiredChart;
use crate::helm::{has_current_keys, retired};
use crate::keys::KEY_LISTS;
use crate::syntax::yaml::{NodeId, Subtree, YamlTree};

/// Another database that uses dskit's rings, as Loki does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Product {
    Mimir,
    Tempo,
    Cortex,
}

impl Product {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mimir => "Mimir",
            Self::Tempo => "Tempo",
            Self::Cortex => "Cortex",
        }
    }
}

/// Detects which other database a mapping configures. `None` if it may be Loki's configuration.
pub(crate) fn detect(tree: &YamlTree, root: NodeId) -> Option<Product> {
    let has_path = |path: &str| tree.find(root, path).is_some();
    // Mimir's chart has its name in the join list.
    let mut members = tree.texts_at(root, "memberlist.join_members");
    if has_loki_only_key(tree, root) {
        None
    } else if KEY_LISTS.tempo.iter().any(|key| has_path(key)) {
        Some(Product::Tempo)
    } else if KEY_LISTS.mimir.iter().any(|key| has_path(key)) && !has_path("ingester.lifecycler") {
        Some(Product::Mimir)
    } else if KEY_LISTS.cortex.iter().any(|key| has_path(key)) {
        Some(Product::Cortex)
    } else if has_path("ingester.ring") && members.any(|name| name.contains("mimir")) {
        Some(Product::Mimir)
    } else if !KEY_LISTS.mimir_or_cortex.iter().any(|key| has_path(key)) {
        None
    } else if has_path("auth_enabled") || has_path("ingester.lifecycler") {
        Some(Product::Cortex)
    } else {
        Some(Product::Mimir)
    }
}

fn has_loki_only_key(tree: &YamlTree, root: NodeId) -> bool {
    KEY_LISTS.never_a_sibling.iter().any(|key| tree.own_entry(root, key).is_some())
}

/// Like `detect`, but falls back to the text's other documents, which configure other processes of the same
/// cluster.
pub(crate) fn detect_in_documents(tree: &YamlTree, root: NodeId) -> Option<Product> {
    let detect_in_others = || tree.documents.iter().find_map(|document| detect(tree, *document));
    detect(tree, root).or_else(|| detect_in_others().filter(|_| !has_loki_only_key(tree, root)))
}

/// Finds the configuration in the Helm values of another database's chart.
pub(crate) fn find_in_chart_values(tree: &YamlTree, root: NodeId) -> Option<(Product, NodeId)> {
    const CHARTS: [(&str, Product); 3] =
        [("mimir", Product::Mimir), ("tempo", Product::Tempo), ("cortex", Product::Cortex)];
    if tree.own_entry(root, "loki").is_some() {
        return None;
    }
    let (section, product) =
        CHARTS.iter().find_map(|(key, product)| Some((tree.own_entry(root, key)?, *product)))?;
    let section = section.value.node;
    let config_entry = ["structuredConfig", "config"].iter().find_map(|key| tree.own_entry(section, key));
    let config_node = config_entry.map(|entry| entry.value.node).filter(|inner| tree.node(*inner).is_map());
    tree.node(section).is_map().then_some((product, config_node.unwrap_or(section)))
}

/// Detects values for a retired chart by keys that only that chart has.
pub(crate) fn detect_retired_chart(values: Subtree<'_>) -> Option<&'static RetiredChart> {
    let has_any = |paths: &[&str]| paths.iter().any(|path| values.entry_at(path).is_some());
    let has_own_ingesters = has_any(&["ingester", "distributor", "querier"])
        && has_any(&["loki.config", "loki.structuredConfig", "loki.schemaConfig"])
        && !has_current_keys(values);
    if has_any(&["deploymentMode", "singleBinary", "write"]) {
        // Recent versions of the current chart share keys with `loki-distributed`, such as `compactor.enabled`.
        None
    } else if has_own_ingesters || has_any(&KEY_LISTS.chart_loki_distributed) {
        Some(&retired::DISTRIBUTED)
    } else if has_any(&["loki"]) && has_any(&KEY_LISTS.chart_loki_stack) && !has_any(&KEY_LISTS.chart_loki) {
        Some(&retired::STACK)
    } else if !has_any(&["loki"]) && has_any(&["persistence", "config"]) && !has_current_keys(values) {
        Some(&retired::LOKI_2)
    } else {
        None
    }
}

/// Bitnami's chart shares section names with Grafana's, but none of their keys or defaults.
pub(crate) fn is_for_bitnami(values: Subtree<'_>) -> bool {
    let keys = ["loki.overrideConfiguration", "loki.configuration", "ingester.replicaCount"];
    keys.iter().any(|key| values.entry_at(key).is_some()) && !has_current_keys(values)
}
