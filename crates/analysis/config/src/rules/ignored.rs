//! Finds Loki's settings among the chart's own values, where they never reach Loki.

use super::removals::has_strict_chart;
use super::{MAX_KEYS_PER_SECTION, RuleContext, build_finding, key_names};
use crate::ConfigFinding;
use crate::keys::KEY_LISTS;
use crate::source::file::ConfigFile;
use crate::syntax::yaml::MapEntry;
use crate::value::display_value;

/// The chart's sections for pods, each with the section of Loki that it is mistaken for.
const POD_SECTIONS: [(&str, &str); 11] = [
    ("ingester", "ingester"),
    ("write", "ingester"),
    ("singleBinary", "ingester"),
    ("distributor", "distributor"),
    ("querier", "querier"),
    ("queryFrontend", "frontend"),
    ("queryScheduler", "query_scheduler"),
    ("indexGateway", "index_gateway"),
    ("patternIngester", "pattern_ingester"),
    ("compactor", "compactor"),
    ("ruler", "ruler"),
];
/// Loki's other keys in those sections have an underscore, which none of the chart's has.
const ONE_WORD_KEYS: [&str; 5] = ["engine", "ingester", "lifecycler", "ring", "wal"];
/// Each takes a search through the whole text.
const MAX_KEYS: usize = 20;

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let file = context.file;
    let Some(root) = file.chart_values else { return };
    if context.is_helm() && file.chart.is_foreign() {
        return;
    }

    for (pods, section) in POD_SECTIONS {
        let Some(node) = file.tree.node_at(root, pods) else { continue };
        let entries = node.entries().iter().take(MAX_KEYS_PER_SECTION).filter(|entry| is_key_of_loki(entry));
        for entry in entries.take(MAX_KEYS) {
            if is_used_elsewhere(file, &format!("{pods}.{}", entry.key), entry) {
                continue;
            }
            let name = name_with_only_child(file, entry);
            let is_section = KEY_LISTS.sections.contains(&&*entry.key);
            let meant = if is_section { name.clone() } else { format!("{section}.{name}") };
            let protects_logs = meant.starts_with("ingester.wal");
            let rule = if protects_logs { "CHART-IGNORED/wal" } else { "CHART-IGNORED/setting" };
            findings.push(describe(file, rule, entry, &format!("{pods}.{name}"), &meant));
        }
    }

    for key in &KEY_LISTS.only_loki {
        let Some(entry) = file.tree.get(root, key) else { continue };
        // `common` and `server` are also the names of other charts.
        let has_settings = file.tree.node(entry.value.node).entries().iter().any(is_key_of_loki);
        if (is_key_of_loki(entry) || has_settings) && !is_used_elsewhere(file, key, entry) {
            let rule = if has_strict_chart(file) { "CHART-REMOVED/setting" } else { "CHART-IGNORED/setting" };
            findings.push(describe(file, rule, entry, key, key));
        }
    }
}

fn is_key_of_loki(entry: &MapEntry) -> bool {
    entry.key.trim_start_matches('_').contains('_') || ONE_WORD_KEYS.contains(&&*entry.key)
}

/// Whether a template or an alias may pass it on.
fn is_used_elsewhere(file: &ConfigFile<'_>, path: &str, entry: &MapEntry) -> bool {
    let is_alias = |other: &MapEntry| other.value.is_alias && other.value.node == entry.value.node;
    file.text.contains(&format!(".Values.{path}")) || file.tree.all_entries().any(is_alias)
}

fn name_with_only_child(file: &ConfigFile<'_>, entry: &MapEntry) -> String {
    match file.tree.node(entry.value.node).entries() {
        [child] => display_value(&format!("{}.{}", entry.key, child.key)),
        _ => display_value(&entry.key),
    }
}

/// It has no diff, because a setting that starts to apply can move the WAL or delete old logs.
fn describe(file: &ConfigFile<'_>, rule: &str, entry: &MapEntry, key: &str, meant: &str) -> ConfigFinding {
    build_finding(rule, Some(entry.line), &[("key", &key), ("meant", &key_names::for_file(file, meant))])
}
