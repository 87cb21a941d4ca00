//! Checks for unknown keys and invalid values.

use super::{Config, MOST_KEYS, finding, misplaced, quoted};
use crate::base::go::duration;
use crate::doctor::config::Severity::Look;
use crate::doctor::config::effective::{Mistake, OWN_NUMBERS};
use crate::doctor::config::keys::KEYS;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::syntax::yaml::{Entry, Node};
use crate::doctor::config::value::shown;
use crate::doctor::config::{Finding, Flavour};
use crate::dskit::settings::{KVSTORE, Kind, MEMBERLIST, SECTIONS, STORES};

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    for section in &SECTIONS {
        for entry in config.file.sections(section.path) {
            within(config, section.path, entry, &section.names(), findings);
        }
        let kvstore = format!("{}.kvstore", section.path);
        for entry in config.file.sections(&kvstore) {
            within(config, &kvstore, entry, &KVSTORE, findings);
        }
    }
    top(config, findings);
    findings.extend(chart(config));
    findings.extend(config.mistakes.iter().map(|mistake| wrong_value(config, mistake)));
    findings.extend(unknown_stores(config));
    findings.extend(own_number(config));
    findings.extend(no_schema(config));
}

fn within(
    config: &Config<'_>,
    path: &str,
    section: &Entry,
    names: &[&'static str],
    findings: &mut Vec<Finding>,
) {
    let node = config.file.tree.node(section.value.node);
    for (index, entry) in node.entries().iter().enumerate().take(MOST_KEYS) {
        if entry.is_template || entry.key == "<<" {
            continue;
        }
        if !names.contains(&entry.key.as_str()) {
            findings.push(unknown(config, path, node, entry, names));
        }
        findings.extend(twice(config, node, index, entry));
    }
}

fn unknown(
    config: &Config<'_>,
    path: &str,
    section: &Node,
    entry: &Entry,
    names: &[&'static str],
) -> Finding {
    let (key, line) = (entry.key.as_str(), Some(entry.line));
    let name = shown(key);
    let is_free = |name: &str| section.entries().iter().all(|entry| entry.key != name);
    if let Some(found) = misplaced::one(config, path, section, entry) {
        return found;
    }
    if KEYS.not_settable.contains(&key) {
        return finding("KEY-FIXED", line, &[("path", &path), ("name", &name)])
            .fixed_by(config.fix_line(config.editor().delete(entry), key));
    }
    match meant(key, names).filter(|name| is_free(name)) {
        Some(meant) => {
            finding("KEY-UNKNOWN/name", line, &[("path", &path), ("name", &name), ("meant", &meant)])
                .fixed_by(config.fix_line(config.editor().rename(entry, meant), key))
        }
        None => finding("KEY-UNKNOWN", line, &[("path", &path), ("name", &name)]),
    }
}

fn twice(config: &Config<'_>, section: &Node, index: usize, entry: &Entry) -> Option<Finding> {
    let is_twice = section.entries()[..index].iter().any(|before| before.key == entry.key);
    // Only one branch of a template is used.
    if !is_twice || config.file.tree.has_branches {
        return None;
    }
    let rule = if config.is_helm() { "KEY-TWICE/chart" } else { "KEY-TWICE" };
    Some(finding(rule, Some(entry.line), &[("name", &shown(&entry.key))]))
}

fn top(config: &Config<'_>, findings: &mut Vec<Finding>) {
    let root = config.file.tree.node(config.file.root);
    let is_loki = config.file.flavour == Flavour::Loki;
    let mut is_promtails = false;
    for (index, entry) in root.entries().iter().enumerate().take(MOST_KEYS) {
        let key = entry.key.as_str();
        if KEYS.sections.contains(&key) {
            findings.extend(twice(config, root, index, entry));
        } else if is_loki && !entry.is_template && key != "<<" {
            // One of its sections is enough to tell.
            if !KEYS.promtail.contains(&key) || !is_promtails {
                findings.push(no_section(config, root, entry));
            }
            is_promtails |= KEYS.promtail.contains(&key);
        }
    }
}

/// A section that Loki does not have.
fn no_section(config: &Config<'_>, root: &Node, entry: &Entry) -> Finding {
    let (key, line, name) = (entry.key.as_str(), Some(entry.line), shown(&entry.key));
    if KEYS.promtail.contains(&key) {
        return finding("KEY-UNKNOWN/promtail", line, &[("name", &name)]);
    }
    if let Some(section) = SECTIONS.iter().find(|section| section.has(key)) {
        return finding("KEY-UNKNOWN/place", line, &[("name", &name), ("path", &section.path)]);
    }
    let is_free = |name: &&str| root.entries().iter().all(|entry| entry.key != *name);
    match meant(key, &KEYS.sections).filter(is_free) {
        Some(meant) => finding("KEY-UNKNOWN/section-name", line, &[("name", &name), ("meant", &meant)])
            .fixed_by(config.fix_line(config.editor().rename(entry, meant), key)),
        None => finding("KEY-UNKNOWN/section", line, &[("name", &name)]),
    }
}

/// Sections of Loki that have another name, or another place, in the values of its chart.
const OF_CHART: [(&str, &str); 8] = [
    ("memberlist", "memberlistConfig"),
    ("common", "commonConfig"),
    ("ruler", "rulerConfig"),
    ("schema_config", "schemaConfig"),
    ("runtime_config", "runtimeConfig"),
    ("chunk_store_config", "structuredConfig.chunk_store_config"),
    ("table_manager", "structuredConfig.table_manager"),
    ("ruler_storage", "structuredConfig.ruler_storage"),
];

/// Loki settings in places that the chart ignores.
fn chart(config: &Config<'_>) -> Option<Finding> {
    if !config.is_helm() {
        return None;
    }
    let tree = &config.file.tree;
    for (wrong, right) in OF_CHART {
        let key = format!("loki.{wrong}");
        let Some(entry) = config.file.at(&key) else { continue };
        let has_list = tree.get(entry.value.node, "join_members").is_some();
        let right = if wrong == "memberlist" && !has_list { "extraMemberlistConfig" } else { right };
        let is_free = config.file.at(&format!("loki.{right}")).is_none() && !right.contains('.');
        let fix = config.fix([config.editor().rename(entry, right).filter(|_| is_free)]);
        let rule = if wrong == "schema_config" { "CHART-IGNORED/schema" } else { "CHART-IGNORED" };
        return Some(config.found(rule, &key, &[("meant", &right)]).fixed_by(fix));
    }
    let node = tree.node(config.file.at("memberlist")?.value.node);
    let key = node.entries().iter().find(|entry| MEMBERLIST.iter().any(|known| known.name == entry.key))?;
    let name = format!("memberlist.{}", key.key);
    Some(finding("CHART-IGNORED/service", Some(key.line), &[("key", &name)]))
}

fn wrong_value(config: &Config<'_>, mistake: &Mistake) -> Finding {
    let Mistake { key, line, kind, wanted, found } = mistake;
    let is_bare =
        matches!(kind, Kind::Span { .. }) && !found.is_empty() && found.chars().all(|c| c.is_ascii_digit());
    let fix = match kind {
        Kind::Span { .. } if is_bare => config.fix_by(key, &format!("{found}s")),
        Kind::Span { .. } => {
            let tight: String = found.split_whitespace().collect();
            let seconds =
                tight.to_ascii_lowercase().replace("seconds", "s").replace("second", "s").replace("sec", "s");
            let text = seconds.replace("minutes", "m").replace("minute", "m").replace("min", "m");
            duration::parse(&text).ok().and_then(|_| config.fix_by(key, &text))
        }
        Kind::List if !found.is_empty() => config.fix_by(key, &format!("[{}]", quoted(found))),
        _ => None,
    };
    let rule = match found.as_str() {
        _ if is_bare => "DURATION-UNIT",
        "" => "VALUE-FORM/type",
        _ => "VALUE-FORM",
    };
    let found = format!("{found:?}");
    finding(rule, Some(*line), &[("key", key), ("found", &found), ("wanted", wanted)]).fixed_by(fix)
}

fn unknown_stores(config: &Config<'_>) -> Vec<Finding> {
    let keys = config.values.iter().filter(|(key, known)| key.ends_with("kvstore.store") && known.is_given());
    let wrong = keys.filter_map(|(key, known)| {
        let store = known.value.as_text().filter(|store| !STORES.contains(store))?;
        let meant = match store.to_ascii_lowercase().replace(['-', '_', ' '], "").as_str() {
            "gossip" | "memberlist" | "memberslist" => Some("memberlist"),
            "memory" | "inmemory" => Some("inmemory"),
            other => STORES.into_iter().find(|name| is_near(other, name)),
        };
        let wanted = meant.map_or_else(|| format!("one of {}", STORES.join(", ")), str::to_owned);
        let store = format!("{:?}", shown(store));
        let found = config.found("STORE-UNKNOWN", key, &[("store", &store), ("wanted", &wanted)]);
        Some(found.fixed_by(meant.and_then(|meant| config.fix_by(key, meant))))
    });
    wrong.collect()
}

fn own_number(config: &Config<'_>) -> Option<Finding> {
    let is_other = |(key, own): &&(&str, i64)| {
        config.is_given(key) && config.int(key).is_some_and(|number| number != *own)
    };
    let (key, own) = OWN_NUMBERS.iter().find(is_other)?;
    Some(config.found("KEY-OWN", key, &[("own", own)]))
}

/// A whole file needs a schema; a pasted part may leave it out.
fn no_schema(config: &Config<'_>) -> Option<Finding> {
    let has = |key: &str| config.file.at(key).is_some();
    let is_whole = config.file.flavour == Flavour::Loki
        && has("server")
        && has("auth_enabled")
        && !has("scrape_configs")
        && !config.file.text.lines().any(paste::is_left_out);
    let found = (is_whole && !has("schema_config")).then(|| finding("SCHEMA-NONE", None, &[]))?;
    // People who ask about rings often paste only those sections.
    let is_about_rings = ["common", "memberlist", "ingester"].iter().any(|key| has(key));
    Some(if is_about_rings { Finding { severity: Look, ..found } } else { found })
}

/// The key that was probably meant: a common mistake, or a similar name.
fn meant<'a>(key: &str, names: &[&'a str]) -> Option<&'a str> {
    let alias = KEYS.misnamed.get(key);
    if let Some(name) = alias.and_then(|right| names.iter().find(|name| *name == right)) {
        return Some(name);
    }
    let plain = key.replace('-', "_").to_ascii_lowercase();
    // Some sections end with `_config`, and some do not.
    let bare = |name: &str| name.trim_end_matches("_config").replace('_', "");
    let same = names.iter().find(|name| **name == plain || bare(name) == bare(&plain));
    same.or_else(|| names.iter().find(|name| is_near(&plain, name))).copied()
}

/// Whether two words only differ by a typo or two.
fn is_near(a: &str, b: &str) -> bool {
    let (length, most) = (a.len().max(b.len()), b.len() / 5);
    if length > 64 || !a.is_ascii() || a.len().abs_diff(b.len()) > most.clamp(1, 3) || a == b {
        return false;
    }
    distance(a.as_bytes(), b.as_bytes()) <= most.clamp(1, 3)
}

/// Counts inserted, missing and changed letters, and swapped neighbours.
fn distance(a: &[u8], b: &[u8]) -> usize {
    let mut rows = [Vec::from_iter(0..=b.len()), vec![0; b.len() + 1], vec![0; b.len() + 1]];
    for i in 1..=a.len() {
        rows.rotate_right(1);
        rows[0][0] = i;
        for j in 1..=b.len() {
            let changed = rows[1][j - 1] + usize::from(a[i - 1] != b[j - 1]);
            let mut best = changed.min(rows[1][j] + 1).min(rows[0][j - 1] + 1);
            if i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] {
                best = best.min(rows[2][j - 2] + 1);
            }
            rows[0][j] = best;
        }
    }
    rows[0][b.len()]
}
