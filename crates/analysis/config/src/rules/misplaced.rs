//! Finds ring settings in the wrong section, which make Loki reject the whole configuration.

use ringside_engine::base::text::format_list;
use ringside_engine::dskit::settings::{KVSTORE_KEYS, LIFECYCLER, RING, RINGS};

use super::{MAX_KEYS_PER_SECTION, RuleContext, TemplateArgs, build_finding, key_names, yaml_scalar};
use crate::ConfigFinding;
use crate::edit::diff::Fix;
use crate::syntax::yaml::{MapEntry, Node};
use crate::value::display_value;

/// The component sections that are searched for misplaced ring settings. Their other keys aren't checked.
const COMPONENT_SECTIONS: [&str; 10] = [
    "ingester",
    "pattern_ingester",
    "distributor",
    "compactor",
    "query_scheduler",
    "index_gateway",
    "ruler",
    "querier",
    "frontend",
    "frontend_worker",
];

/// Where a misplaced key belongs.
#[derive(Debug, PartialEq, Eq)]
enum CorrectLocation {
    /// In the same section, nested under these keys.
    Below(&'static [&'static str]),
    /// In the same section, under this name.
    Renamed(String),
    /// In another section, at this full path.
    At(String),
    /// The key exists for other rings, but not for this one.
    OtherRingsOnly,
    /// This component has no ring.
    NoRing,
}

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    for path in COMPONENT_SECTIONS {
        for section in context.file.section_entries(path) {
            let node = context.file.tree.node(section.value.node);
            for entry in node.entries().iter().take(MAX_KEYS_PER_SECTION) {
                findings.extend(check_entry(context, path, node, entry));
            }
        }
    }
}

/// Reports a key if it is a ring setting that belongs elsewhere.
pub(super) fn check_entry(
    context: &RuleContext<'_>,
    path: &str,
    section: &Node,
    entry: &MapEntry,
) -> Option<ConfigFinding> {
    let key = entry.key.as_str();
    let location = correct_location(path, key).filter(|_| !entry.is_template)?;
    let name = display_value(key);
    let is_unused = |name: &str| section.entries().iter().all(|entry| entry.key != name);
    let editor = context.editor();
    let deletion = || editor.delete_entry(entry).map(|edit| vec![edit]);
    let (rule, suggestion, edits) = match location {
        CorrectLocation::Below(keys) => {
            let edits = editor.nest(entry, keys).filter(|_| is_unused(keys[0]));
            ("KEY-MISPLACED", format!("{path}.{}.{name}", keys.join(".")), edits)
        }
        CorrectLocation::Renamed(suggestion) => {
            let edit = editor.rename_key(entry, &suggestion).filter(|_| is_unused(&suggestion));
            ("KEY-MISPLACED/name", suggestion, edit.map(|edit| vec![edit]))
        }
        CorrectLocation::At(full_path) => {
            let text =
                context.file.tree.node(entry.value.node).text().filter(|_| !context.is_explicit(&full_path));
            let edits = text.and_then(|text| {
                Some(vec![editor.delete_entry(entry)?, context.edit_to_set(&full_path, &yaml_scalar(text))?])
            });
            ("KEY-MISPLACED", full_path, edits)
        }
        CorrectLocation::OtherRingsOnly => ("KEY-MISPLACED/others", String::new(), deletion()),
        CorrectLocation::NoRing => ("KEY-MISPLACED/nowhere", String::new(), deletion()),
    };
    let is_path = suggestion.contains('.');
    let meant = if is_path { key_names::for_file(context.file, &suggestion) } else { suggestion.clone() };
    let args: &TemplateArgs<'_> = &[("path", &path), ("name", &name), ("meant", &meant)];
    let mut finding = build_finding(rule, Some(entry.line), args);
    // Loki would still refuse a block whose own keys don't belong in its new place.
    let children = context.file.tree.node(entry.value.node).entries().iter().take(MAX_KEYS_PER_SECTION);
    let is_stray = |child: &&MapEntry| {
        suggestion.ends_with(".lifecycler.ring")
            && child.key != "heartbeat_timeout"
            && LIFECYCLER.iter().any(|setting| setting.name == child.key)
    };
    let strays: Vec<_> = children.filter(is_stray).map(|child| &child.key).collect();
    if !strays.is_empty() {
        finding.advice += &format!(" Put {} directly into {path}.lifecycler.", format_list(&strays));
        return Some(finding);
    }
    Some(finding.with_fix(edits.and_then(|edits| Fix::new(context.file.text, edits, key))))
}

/// The full path that was meant by a ring setting that doesn't exist in the section at `path`.
pub fn intended_path(path: &str, key: &str) -> Option<String> {
    match correct_location(path, key)? {
        CorrectLocation::Below(keys) => Some(format!("{path}.{}.{key}", keys.join("."))),
        CorrectLocation::Renamed(name) => Some(format!("{path}.{name}")),
        CorrectLocation::At(full_path) => Some(full_path),
        CorrectLocation::OtherRingsOnly | CorrectLocation::NoRing => None,
    }
}

fn correct_location(path: &str, key: &str) -> Option<CorrectLocation> {
    let is_ring_key = RING.iter().any(|setting| setting.name == key) || key == "kvstore";
    let is_lifecycler_key = LIFECYCLER.iter().any(|setting| setting.name == key);
    let is_store_key = KVSTORE_KEYS.contains(&key);
    let is_ring_section = path.ends_with(".ring") || path.ends_with("_ring");
    // Pattern ingesters have the same sections as ingesters.
    let location = match (path.strip_prefix("pattern_").unwrap_or(path), key) {
        (_, "join_members") if path != "memberlist" => CorrectLocation::At("memberlist.join_members".into()),
        ("memberlist", "store") => CorrectLocation::At("common.ring.kvstore.store".into()),
        _ if is_ring_section && is_store_key => CorrectLocation::Below(&["kvstore"]),
        // The ingesters' copies are meant, and removing the key would leave those at 3.
        ("distributor.ring", "replication_factor") => CorrectLocation::At("common.replication_factor".into()),
        ("ingester.lifecycler.ring", _) if is_lifecycler_key => {
            CorrectLocation::At(format!("{}.{key}", path.strip_suffix(".ring")?))
        }
        ("distributor.ring" | "ruler.ring", _) if is_ring_key => CorrectLocation::OtherRingsOnly,
        ("common" | "ingester.lifecycler", "store") => CorrectLocation::Below(&["ring", "kvstore"]),
        ("common", _) if is_ring_key => CorrectLocation::Below(&["ring"]),
        (
            "ingester" | "distributor" | "querier" | "frontend" | "ingester.lifecycler",
            "replication_factor",
        ) if !path.starts_with("pattern_") => CorrectLocation::At("common.replication_factor".into()),
        ("ingester", "ring") => CorrectLocation::Below(&["lifecycler"]),
        ("ingester", "kvstore") => CorrectLocation::Below(&["lifecycler", "ring"]),
        ("ingester", _) if is_lifecycler_key => CorrectLocation::Below(&["lifecycler"]),
        ("ingester.lifecycler", "kvstore" | "zone_awareness_enabled") => CorrectLocation::Below(&["ring"]),
        ("ingester.lifecycler", _) if is_ring_key => {
            let ingester_key = RINGS[0].key_path(key);
            CorrectLocation::Renamed(ingester_key.rsplit('.').next()?.to_owned())
        }
        ("compactor", "ring") => CorrectLocation::Renamed("compactor_ring".into()),
        ("query_scheduler", "ring") => CorrectLocation::Renamed("scheduler_ring".into()),
        ("distributor" | "ruler" | "index_gateway", "kvstore") => CorrectLocation::Below(&["ring"]),
        ("compactor", "kvstore") => CorrectLocation::Below(&["compactor_ring"]),
        ("query_scheduler", "kvstore") => CorrectLocation::Below(&["scheduler_ring"]),
        ("querier" | "frontend" | "frontend_worker", "ring" | "kvstore" | "lifecycler") => {
            CorrectLocation::NoRing
        }
        _ => return None,
    };
    Some(location)
}
