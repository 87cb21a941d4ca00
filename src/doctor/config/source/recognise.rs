//! Tells by its keys what a mapping is: Loki's configuration, its chart's values, a part of either, or something else.

use super::product::{self, Product};
use crate::doctor::config::Flavour;
use crate::doctor::config::keys::KEYS;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::syntax::yaml::{Entry, NodeId, Tree};
use crate::dskit::settings::{KVSTORE, SECTIONS};

/// What a mapping is, and how many of its keys say so.
pub(crate) fn flavour(tree: &Tree, root: NodeId) -> Option<(Flavour, usize)> {
    let entries = tree.node(root).entries();
    let count = |names: &[&str]| entries.iter().filter(|entry| names.contains(&entry.key.as_str())).count();
    let in_chart = [
        ["memberlist", "service"],
        ["ingester", "replicas"],
        ["distributor", "replicas"],
        ["querier", "replicas"],
        ["compactor", "replicas"],
        ["ingester", "zoneAwareReplication"],
    ];
    let nested = in_chart.iter().filter(|path| tree.find(root, *path).is_some()).count();
    let (loki, chart, both) =
        (count(&KEYS.only_loki), count(&KEYS.only_chart) + 2 * nested, count(&KEYS.loki_and_chart));
    if let Some(product) = product::of(tree, root) {
        return Some((Flavour::Sibling(product), loki + both + 1));
    }
    match () {
        () if chart > loki => Some((Flavour::Helm, chart + both)),
        () if loki > 0 || both > 0 => Some((Flavour::Loki, loki + both)),
        () => None,
    }
}

/// The flavour of a mapping inside another document, which needs more evidence.
pub(crate) fn within(tree: &Tree, map: NodeId) -> Option<(Flavour, usize)> {
    let found = flavour(tree, map)?;
    let entries = tree.node(map).entries();
    let is_sure = |entry: &Entry| {
        let inner = tree.node(entry.value.node);
        match entry.key.as_str() {
            // Many things are called like this, also a service in a compose file.
            "loki" => inner.entries().iter().any(|entry| KEYS.below_loki.contains(&entry.key.as_str())),
            key => KEYS.telling.contains(&key) && (inner.is_map() || key.contains('_')),
        }
    };
    let is_product = matches!(found.0, Flavour::Sibling(Product::Mimir | Product::Tempo | Product::Cortex));
    (is_product || entries.iter().any(is_sure)).then_some(found)
}

/// The section that these keys belong to, if a text is only a part of a configuration.
pub(crate) fn section(tree: &Tree, root: NodeId) -> Option<&'static str> {
    let entries = tree.node(root).entries();
    let is_telling = |key: &str| key.contains('_') || matches!(key, "kvstore" | "lifecycler" | "ring");
    if !entries.iter().any(|entry| is_telling(&entry.key)) {
        return None;
    }
    let known = |names: &[&str]| entries.iter().filter(|entry| names.contains(&entry.key.as_str())).count();
    let more = [
        ("ingester", known(&["lifecycler", "wal", "autoforget_unhealthy"])),
        ("common.ring.kvstore", known(&KVSTORE)),
    ];
    let sections = SECTIONS.iter().map(|section| (section.path, known(&section.names())));
    let mut best: Option<(&str, usize)> = None;
    for (path, count) in more.into_iter().chain(sections) {
        if count * 2 > entries.len() && best.is_none_or(|(_, most)| count > most) {
            best = Some((path, count));
        }
    }
    best.map(|(path, _)| path)
}

/// Whether a text that can't be read was meant as a configuration: one of its sections has keys below it.
pub(crate) fn has_section(text: &str) -> bool {
    let clean = paste::cleaned(text);
    let is_said = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let mut lines = clean.lines().filter(is_said).peekable();
    while let Some(line) = lines.next() {
        let column = |line: &str| line.len() - line.trim_start().len();
        let Some((key, "")) = line.trim().split_once(':') else { continue };
        let is_key = |word: &str| !word.is_empty() && !word.contains([' ', '"', '{']);
        let has_keys = |next: &&str| {
            column(next) > column(line) && next.trim().split_once(':').is_some_and(|(key, _)| is_key(key))
        };
        if is_known(key) && lines.peek().is_some_and(has_keys) {
            return true;
        }
    }
    false
}

/// Whether a key begins a section of Loki's configuration or of its chart's values.
pub(crate) fn is_known(key: &str) -> bool {
    let lists = [&KEYS.only_loki, &KEYS.only_chart, &KEYS.loki_and_chart];
    lists.iter().any(|names| names.contains(&key)) && key != "test" && key != "target"
}
