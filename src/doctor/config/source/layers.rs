//! Combines the layers of Helm values that are in one text: further YAML documents, and Argo CD's
//! `parameters`.

use super::recognise;
use crate::doctor::config::ConfigFlavour;
use crate::doctor::config::syntax::error::MAX_DEPTH;
use crate::doctor::config::syntax::yaml::{NodeId, YamlTree};

/// Merging takes quadratic time, so a text with more layers than any real one is left as it is.
const MAX_LAYERS: usize = 100;
/// The same limit for the size of a text whose documents are merged.
const MAX_MERGED_NODES: usize = 20_000;

/// If `root` is a plain values file, reads it as Helm does: later documents override earlier ones.
pub(super) fn merge_documents(tree: &mut YamlTree, root: NodeId) {
    let Some(index) = tree.documents.iter().position(|document| *document == root) else { return };
    if tree.len() > MAX_MERGED_NODES {
        return;
    }
    tree.let_later_merges_win();
    let is_values = |document: &NodeId| {
        tree.own_entry(*document, "kind").is_none()
            && matches!(recognise::detect_flavour(tree, *document), Some((ConfigFlavour::Helm, _)))
    };
    let layers: Vec<_> =
        tree.documents[index + 1..].iter().copied().filter(is_values).take(MAX_LAYERS).collect();
    tree.documents.retain(|document| !layers.contains(document));
    for layer in layers {
        tree.overlay(root, layer);
    }
}

/// Applies the `parameters` next to the values at `root`, and returns their list. `None` if there are none,
/// or if one of them uses more of Helm's `--set` syntax than a dotted path.
pub(super) fn apply_parameters(tree: &mut YamlTree, root: NodeId) -> Option<NodeId> {
    let holds_values = |map: &NodeId| {
        ["values", "valuesObject"]
            .iter()
            .any(|key| tree.own_entry(*map, key).is_some_and(|entry| entry.value.node == root))
    };
    let list = tree.own_entry((0..tree.len()).find(holds_values)?, "parameters")?.value.node;
    let read_parameter = |item: NodeId| {
        let name = tree.node(tree.own_entry(item, "name")?.value.node);
        let is_plain = |path: &&str| !path.contains(['[', '\\']) && path.split('.').count() < MAX_DEPTH / 4;
        let path = name.literal().filter(is_plain)?;
        let value = tree.own_entry(item, "value")?.value.node;
        tree.node(value).text().map(|_| (path.to_owned(), value))
    };
    let items = Some(tree.node(list).items()).filter(|items| items.len() <= MAX_LAYERS)?;
    let parameters = items.iter().map(|item| read_parameter(item.node)).collect::<Option<Vec<_>>>()?;
    for (path, value) in parameters {
        let layer = tree.wrap_in_path(value, &path);
        tree.overlay(root, layer);
    }
    Some(list)
}
