//! Finds the parts of a Compose file that can matter to Loki. Elsewhere, a secret can have any name, or none.

use std::collections::BTreeSet;

use crate::syntax::excerpt::mentions_loki;
use crate::syntax::yaml::{MapEntry, NodeId, YamlTree};

const COMMAND_KEYS: [&str; 5] = ["command", "entrypoint", "healthcheck", "post_start", "pre_stop"];

/// `None` unless the document is a Compose file or an override of one.
pub(super) fn find_relevant_nodes(tree: &YamlTree, document: NodeId) -> Option<BTreeSet<NodeId>> {
    let services = tree.node_at(document, "services")?;
    if !services.is_map() || tree.get(document, "loki").is_some() {
        return None;
    }

    let mut visited = BTreeSet::new();
    let mut relevant = BTreeSet::new();
    let mut pending = vec![(document, false)];
    while let Some((id, is_other_program)) = pending.pop() {
        if !visited.insert((id, is_other_program)) {
            continue;
        }
        relevant.insert(id);

        let node = tree.node(id);
        pending.extend(node.items().iter().map(|item| (item.node, is_other_program)));
        for entry in node.entries() {
            let is_other_command = is_other_program && COMMAND_KEYS.contains(&&*entry.key);
            if !is_other_command && !is_free_text(tree, entry) {
                pending.push((entry.value.node, is_other_program || runs_other_program(tree, entry)));
            }
        }
    }
    Some(relevant)
}

fn is_free_text(tree: &YamlTree, entry: &MapEntry) -> bool {
    match &*entry.key {
        "labels" | "annotations" => true,
        // An inline configuration has become a mapping by now.
        "content" => tree.node(entry.value.node).text().is_some(),
        // What a service takes from such a section is reached through its alias.
        key => key.starts_with("x-"),
    }
}

fn runs_other_program(tree: &YamlTree, service: &MapEntry) -> bool {
    let id = service.value.node;
    let has_other_image = match tree.node_at(id, "image") {
        Some(image) => !image.text().is_some_and(mentions_loki),
        None => tree.get(id, "build").is_some(),
    };
    let loads_config = |key: &&str| tree.texts_at(id, key).any(|part| part.contains("-config.file"));

    has_other_image && !matches!(&*service.key, "loki" | "<<") && !COMMAND_KEYS.iter().any(loads_config)
}
