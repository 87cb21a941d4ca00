//! Recognises what is close to Loki but has other keys: Grafana's other databases, and Loki's older charts.

use crate::doctor::config::keys::KEYS;
use crate::doctor::config::syntax::yaml::{NodeId, Tree};

/// A database that shares dskit's rings with Loki.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Product {
    Mimir,
    Tempo,
    Cortex,
}

impl Product {
    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mimir => "Mimir",
            Self::Tempo => "Tempo",
            Self::Cortex => "Cortex",
        }
    }
}

/// Whose configuration a mapping is, if it is not Loki's.
pub(crate) fn of(tree: &Tree, root: NodeId) -> Option<Product> {
    let has = |path: &str| tree.find(root, &path.split('.').collect::<Vec<_>>()).is_some();
    if is_lokis(tree, root) {
        return None;
    }
    match () {
        () if KEYS.tempo.iter().any(|key| has(key)) => Some(Product::Tempo),
        () if KEYS.mimir.iter().any(|key| has(key)) => Some(Product::Mimir),
        () if KEYS.cortex.iter().any(|key| has(key)) => Some(Product::Cortex),
        () if has("ingester.ring") && joins_mimir(tree, root) => Some(Product::Mimir),
        () if !KEYS.mimir_or_cortex.iter().any(|key| has(key)) => None,
        () if has("auth_enabled") || has("ingester.lifecycler") => Some(Product::Cortex),
        () => Some(Product::Mimir),
    }
}

/// Whether the members to join are called after it, as its chart does.
fn joins_mimir(tree: &Tree, root: NodeId) -> bool {
    let members = tree.find(root, &["memberlist", "join_members"]).map(|entry| tree.node(entry.value.node));
    let items =
        members.into_iter().flat_map(|members| members.items().iter().map(|item| tree.node(item.node)));
    members.into_iter().chain(items).any(|member| member.text().is_some_and(|name| name.contains("mimir")))
}

fn is_lokis(tree: &Tree, root: NodeId) -> bool {
    KEYS.never_a_sibling.iter().any(|key| tree.own(root, key).is_some())
}

/// The same with what other documents of the text say, which are for other processes of the same cluster.
pub(crate) fn among(tree: &Tree, root: NodeId) -> Option<Product> {
    let others = || tree.documents.iter().find_map(|document| of(tree, *document));
    of(tree, root).or_else(|| others().filter(|_| !is_lokis(tree, root)))
}

/// The configuration in the values of another database's chart.
pub(crate) fn in_chart(tree: &Tree, root: NodeId) -> Option<(Product, NodeId)> {
    const CHARTS: [(&str, Product); 3] =
        [("mimir", Product::Mimir), ("tempo", Product::Tempo), ("cortex", Product::Cortex)];
    if tree.own(root, "loki").is_some() {
        return None;
    }
    let (section, product) =
        CHARTS.iter().find_map(|(key, product)| Some((tree.own(root, key)?, *product)))?;
    let section = section.value.node;
    let inner = ["structuredConfig", "config"].iter().find_map(|key| tree.own(section, key));
    let inner = inner.map(|entry| entry.value.node).filter(|inner| tree.node(*inner).is_map());
    tree.node(section).is_map().then_some((product, inner.unwrap_or(section)))
}

/// Charts that deployed Loki before, or beside, the chart `loki` of today.
pub(crate) const OLD_CHARTS: [&str; 3] = ["loki-distributed", "loki-stack", "loki-simple-scalable"];

/// The name for the first releases of today's chart, which had Loki's configuration at the top level.
pub(crate) const BEFORE_3: &str = "loki before release 3";

/// The old chart whose values these are, by keys that only it has.
pub(crate) fn old_chart(tree: &Tree, root: NodeId) -> Option<&'static str> {
    let has = |path: &str| tree.find(root, &path.split('.').collect::<Vec<_>>()).is_some();
    match () {
        // Recent versions of today’s chart have keys of loki-distributed, such as `compactor.enabled`.
        () if has("deploymentMode") => None,
        () if KEYS.chart_loki_distributed.iter().any(|key| has(key)) => Some("loki-distributed"),
        () if KEYS.chart_loki.iter().any(|key| has(key)) => None,
        () if has("loki") && KEYS.chart_loki_stack.iter().any(|key| has(key)) => Some("loki-stack"),
        () => None,
    }
}
