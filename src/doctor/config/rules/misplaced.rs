//! Finds settings of rings in sections that do not have them, where Loki refuses the whole configuration.

use super::{Config, MOST_KEYS, Words, finding, quoted};
use crate::doctor::config::Finding;
use crate::doctor::config::edit::diff::Fix;
use crate::doctor::config::syntax::yaml::{Entry, Node};
use crate::doctor::config::value::shown;
use crate::dskit::settings::{KVSTORE, LIFECYCLER, RING, RINGS};

/// Sections of which only the keys about rings are checked here.
const PARTS: [&str; 10] = [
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

/// Where a key belongs.
#[derive(Debug, PartialEq, Eq)]
enum Home {
    /// Below these keys of the same section.
    Below(&'static [&'static str]),
    /// In the same section, under another name.
    Called(String),
    /// In another section, under this whole path.
    At(&'static str),
    /// Only in other rings.
    Others,
    /// Nowhere: this component has no ring.
    Nowhere,
}

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    for path in PARTS {
        for section in config.file.sections(path) {
            let node = config.file.tree.node(section.value.node);
            findings.extend(
                node.entries().iter().take(MOST_KEYS).filter_map(|entry| one(config, path, node, entry)),
            );
        }
    }
}

/// What is wrong with a key that its section does not have.
pub(super) fn one(config: &Config<'_>, path: &str, section: &Node, entry: &Entry) -> Option<Finding> {
    let key = entry.key.as_str();
    let home = home(path, key).filter(|_| !entry.is_template)?;
    let name = shown(key);
    let is_free = |name: &str| section.entries().iter().all(|entry| entry.key != name);
    let editor = config.editor();
    let (rule, meant, edits) = match home {
        Home::Below(keys) => {
            let edits = editor.nest(entry, keys, key).filter(|_| is_free(keys[0]));
            ("KEY-MISPLACED", format!("{path}.{}.{name}", keys.join(".")), edits)
        }
        Home::Called(meant) => {
            let edit = editor.rename(entry, &meant).filter(|_| is_free(&meant));
            ("KEY-MISPLACED/name", meant, edit.map(|edit| vec![edit]))
        }
        Home::At(whole) => {
            let text = config.file.tree.node(entry.value.node).text().filter(|_| !config.is_given(whole));
            let edits =
                text.and_then(|text| Some(vec![editor.delete(entry)?, config.set(whole, &quoted(text))?]));
            ("KEY-MISPLACED", whole.to_owned(), edits)
        }
        Home::Others => ("KEY-MISPLACED/others", String::new(), editor.delete(entry).map(|edit| vec![edit])),
        Home::Nowhere => {
            ("KEY-MISPLACED/nowhere", String::new(), editor.delete(entry).map(|edit| vec![edit]))
        }
    };
    let fix = edits.and_then(|edits| Fix::of_key(config.file.text, edits, key));
    let words: &Words<'_> = &[("path", &path), ("name", &name), ("meant", &meant)];
    Some(finding(rule, Some(entry.line), words).fixed_by(fix))
}

fn home(path: &str, key: &str) -> Option<Home> {
    let of_ring = RING.iter().any(|setting| setting.name == key) || key == "kvstore";
    let of_lifecycler = LIFECYCLER.iter().any(|setting| setting.name == key);
    let of_store = KVSTORE.contains(&key);
    let is_ring = path.ends_with(".ring") || path.ends_with("_ring");
    let home = match (path, key) {
        (_, "join_members") if path != "memberlist" => Home::At("memberlist.join_members"),
        ("memberlist", "store") => Home::At("common.ring.kvstore.store"),
        _ if is_ring && of_store => Home::Below(&["kvstore"]),
        ("distributor.ring" | "ruler.ring", _) if of_ring => Home::Others,
        ("common", "store") => Home::Below(&["ring", "kvstore"]),
        ("common", _) if of_ring => Home::Below(&["ring"]),
        (
            "ingester" | "distributor" | "querier" | "frontend" | "ingester.lifecycler",
            "replication_factor",
        ) => Home::At("common.replication_factor"),
        ("ingester" | "pattern_ingester", "ring") => Home::Below(&["lifecycler"]),
        ("ingester" | "pattern_ingester", "kvstore") => Home::Below(&["lifecycler", "ring"]),
        ("ingester" | "pattern_ingester", _) if of_lifecycler => Home::Below(&["lifecycler"]),
        ("ingester.lifecycler" | "pattern_ingester.lifecycler", "kvstore" | "zone_awareness_enabled") => {
            Home::Below(&["ring"])
        }
        ("ingester.lifecycler" | "pattern_ingester.lifecycler", "store") => Home::Below(&["ring", "kvstore"]),
        ("ingester.lifecycler" | "pattern_ingester.lifecycler", _) if of_ring => {
            let own = RINGS[0].key(key);
            Home::Called(own.rsplit('.').next()?.to_owned())
        }
        ("compactor", "ring") => Home::Called("compactor_ring".into()),
        ("query_scheduler", "ring") => Home::Called("scheduler_ring".into()),
        ("distributor" | "ruler" | "index_gateway", "kvstore") => Home::Below(&["ring"]),
        ("compactor", "kvstore") => Home::Below(&["compactor_ring"]),
        ("query_scheduler", "kvstore") => Home::Below(&["scheduler_ring"]),
        ("querier" | "frontend" | "frontend_worker", "ring" | "kvstore" | "lifecycler") => Home::Nowhere,
        _ => return None,
    };
    Some(home)
}
