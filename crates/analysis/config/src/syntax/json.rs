//! Converts what `kubectl -o yaml` prints into what `-o json` does.

use serde_json::Value;

use super::yaml::{NodeKind, NodeRef, YamlTree};
use ringside_engine::base::collect::CollectTree;

pub fn yaml_to_json(text: &str) -> Option<String> {
    let text = super::paste::strip_markup(text);
    let tree = YamlTree::parse(&text, 0..text.len()).ok()?;
    let documents = tree
        .documents
        .iter()
        .map(|&node| convert(&tree, NodeRef { node, is_alias: false }).to_string() + "\n");
    Some(documents.collect())
}

fn convert(tree: &YamlTree, reference: NodeRef) -> Value {
    match &tree.node(reference.node).kind {
        // kubectl writes no aliases, and following them could multiply the size.
        _ if reference.is_alias => Value::Null,
        NodeKind::Scalar { text, is_plain: true } if let Ok(value) = serde_json::from_str(text) => value,
        NodeKind::Scalar { text, .. } => text.as_str().into(),
        NodeKind::Seq { items, .. } => items.iter().map(|item| convert(tree, *item)).collect(),
        NodeKind::Map { entries, .. } => Value::Object(
            entries.iter().map(|entry| (entry.key.clone(), convert(tree, entry.value))).collect_tree(),
        ),
    }
}
