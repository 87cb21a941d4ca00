//! Checks a configuration for unknown and duplicate keys, and for invalid values.

use std::collections::BTreeSet;

use ringside_engine::base::go::duration;
use ringside_engine::dskit::settings::{KVSTORE_KEYS, MEMBERLIST, SECTIONS, STORES, ValueKind};

use super::{MAX_KEYS_PER_SECTION, RuleContext, TemplateArgs, build_finding, misplaced, yaml_scalar};
use crate::Severity::Look;
use crate::facts::effective::{FIXED_RING_VALUES, InvalidValue};
use crate::helm::LAST_WITHOUT_MODES;
use crate::keys::KEY_LISTS;
use crate::syntax::paste;
use crate::syntax::yaml::{MapEntry, Node};
use crate::value::{display_value, is_unknown};
use crate::{ConfigFinding, ConfigFlavour};
use ringside_engine::base::collect::CollectTree;

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    for section in &SECTIONS {
        check_section(context, section.path, &section.key_names(), findings);
        check_section(context, &format!("{}.kvstore", section.path), &KVSTORE_KEYS, findings);
    }
    check_top_level(context, findings);
    check_limits(context, findings);
    check_shapes(context, findings);
    findings.extend(check_ignored_by_chart(context));
    findings.extend(context.invalid_values.iter().map(|invalid| invalid_value_finding(context, invalid)));
    findings.extend(context.values.keys().filter_map(|key| check_store_name(context, key)));
    findings.extend(check_fixed_values(context));
    findings.extend(check_missing_schema(context));
}

fn check_section(
    context: &RuleContext<'_>,
    path: &str,
    valid_keys: &[&str],
    findings: &mut Vec<ConfigFinding>,
) {
    for section in context.file.section_entries(path) {
        let node = context.file.tree.node(section.value.node);
        for (index, entry) in node.entries().iter().enumerate().take(MAX_KEYS_PER_SECTION) {
            if entry.is_template || entry.key == "<<" {
                continue;
            }
            if !valid_keys.contains(&entry.key.as_str()) {
                let misplaced = misplaced::check_entry(context, path, node, entry);
                findings.push(
                    misplaced.unwrap_or_else(|| unknown_key_finding(context, path, node, entry, valid_keys)),
                );
            }
            findings.extend(check_duplicate_key(context, node, index));
        }
    }
}

/// An unknown limit is never urgent, because every release of Loki adds some, and many have similar names.
fn check_limits(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    /// The list of limits doesn't have those that were removed earlier.
    const OLDEST_LISTED: (u32, u32) = (2, 9);

    if context.file.predates(OLDEST_LISTED) {
        return;
    }
    for section in context.file.section_entries("limits_config") {
        let maps = context.file.tree.with_merged(section.value.node);
        for entry in maps.flat_map(|map| context.file.tree.node(map).entries()).take(MAX_KEYS_PER_SECTION) {
            if entry.is_template || entry.key == "<<" || KEY_LISTS.limits.contains(&entry.key.as_str()) {
                continue;
            }
            let name = display_value(&entry.key);
            let args: &TemplateArgs<'_> = &[("name", &name), ("meant", &find_nearest_limit(&name))];
            findings.push(build_finding("KEY-UNKNOWN/limit", Some(entry.line), args));
        }
    }
}

/// A typo changes few letters, and a name that is misremembered keeps most of its words.
fn find_nearest_limit(name: &str) -> &'static str {
    let distance = |limit: &&str| {
        let foreign_words = name.split('_').filter(|word| limit.split('_').all(|other| other != *word));
        strsim::osa_distance(name, limit) + 2 * foreign_words.map(str::len).sum::<usize>()
    };
    KEY_LISTS.limits.iter().copied().min_by_key(distance).unwrap_or_default()
}

/// Checks that the sections around the settings are mappings, and that none has a key twice.
fn check_shapes(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    if context.is_helm() {
        return;
    }
    let paths = context.values.keys().flat_map(|key| key.match_indices('.').map(|(end, _)| &key[..end]));
    for path in paths.collect_tree::<BTreeSet<_>>() {
        let Some(node) = context.file.explicit_node(path) else { continue };
        if !node.is_map() && !is_unknown(node) {
            let args: &TemplateArgs<'_> = &[("key", &path), ("wanted", &"a section, with its keys below it")];
            findings.push(build_finding("VALUE-FORM/type", Some(node.line), args));
        }
        let is_checked = SECTIONS.iter().any(|section| section.path == path.trim_end_matches(".kvstore"));
        for (index, entry) in node.entries().iter().enumerate().take(MAX_KEYS_PER_SECTION) {
            if !is_checked && !entry.is_template && entry.key != "<<" {
                findings.extend(check_duplicate_key(context, node, index));
            }
        }
    }
}

/// `path` is empty for a key at the top level.
fn unknown_key_finding(
    context: &RuleContext<'_>,
    path: &str,
    section: &Node,
    entry: &MapEntry,
    valid_keys: &[&str],
) -> ConfigFinding {
    let key = entry.key.as_str();
    let is_unused = |name: &&str| section.entries().iter().all(|entry| entry.key != *name);
    let suggestion = suggest_key(key, valid_keys).filter(is_unused);
    let rename = |name| context.editor().rename_key(entry, name);
    let home = SECTIONS.iter().find(|section| path.is_empty() && section.has_key(key));
    let (rule, edit) = match (path, suggestion) {
        ("", _) if KEY_LISTS.promtail.contains(&key) => ("KEY-UNKNOWN/promtail", None),
        ("", _) if home.is_some() => ("KEY-UNKNOWN/place", None),
        ("", Some(name)) => ("KEY-UNKNOWN/section-name", rename(name)),
        ("", None) => ("KEY-UNKNOWN/section", None),
        _ if KEY_LISTS.not_settable.contains(&key) => ("KEY-FIXED", context.editor().delete_entry(entry)),
        (_, None) if KEY_LISTS.sections.contains(&key) => ("KEY-UNKNOWN/nested", None),
        (_, Some(name)) => ("KEY-UNKNOWN/name", rename(name)),
        (_, None) => ("KEY-UNKNOWN", None),
    };
    let path = home.map_or(path, |section| section.path);
    let args: &TemplateArgs<'_> =
        &[("path", &path), ("name", &display_value(key)), ("meant", &suggestion.unwrap_or_default())];
    build_finding(rule, Some(entry.line), args).with_fix(context.fix_unknown_key(edit, key))
}

fn check_duplicate_key(context: &RuleContext<'_>, section: &Node, index: usize) -> Option<ConfigFinding> {
    let entry = &section.entries()[index];
    let is_duplicate = section.entries()[..index].iter().any(|earlier| earlier.key == entry.key);
    // In a template with `if`/`else` branches, the duplicates may be alternatives, of which only one is
    // rendered.
    if !is_duplicate || context.file.tree.has_template_branches {
        return None;
    }
    let rule = if context.is_helm() { "KEY-TWICE/chart" } else { "KEY-TWICE" };
    Some(build_finding(rule, Some(entry.line), &[("name", &display_value(&entry.key))]))
}

fn check_top_level(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let root = context.file.tree.node(context.file.root);
    let is_loki = context.file.flavour == ConfigFlavour::Loki;
    let mut seen_promtail_key = false;
    for (index, entry) in root.entries().iter().enumerate().take(MAX_KEYS_PER_SECTION) {
        let key = entry.key.as_str();
        if KEY_LISTS.sections.contains(&key) {
            findings.extend(check_duplicate_key(context, root, index));
        } else if is_loki && !entry.is_template && key != "<<" {
            // Only the first Promtail section is reported.
            if !KEY_LISTS.promtail.contains(&key) || !seen_promtail_key {
                findings.push(unknown_key_finding(context, "", root, entry, &KEY_LISTS.sections));
            }
            seen_promtail_key |= KEY_LISTS.promtail.contains(&key);
        }
    }
}

/// Loki's sections that have a different name or path in the chart's values, as (Loki's name, the chart's
/// name).
const CHART_SECTION_NAMES: [(&str, &str); 8] = [
    ("memberlist", "memberlistConfig"),
    ("common", "commonConfig"),
    ("ruler", "rulerConfig"),
    ("schema_config", "schemaConfig"),
    ("runtime_config", "runtimeConfig"),
    ("chunk_store_config", "structuredConfig.chunk_store_config"),
    ("table_manager", "structuredConfig.table_manager"),
    ("ruler_storage", "structuredConfig.ruler_storage"),
];

/// Reports Loki settings at paths that the chart ignores.
fn check_ignored_by_chart(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    if !context.is_helm() {
        return None;
    }
    let tree = &context.file.tree;
    for (loki_name, chart_name) in CHART_SECTION_NAMES {
        let key = format!("loki.{loki_name}");
        let Some(entry) = context.file.entry_at(&key) else { continue };
        let has_join_list = tree.get(entry.value.node, "join_members").is_some();
        let chart_name =
            if loki_name == "memberlist" && !has_join_list { "extraMemberlistConfig" } else { chart_name };
        let can_rename =
            context.file.entry_at(&format!("loki.{chart_name}")).is_none() && !chart_name.contains('.');
        let fix = context.build_fix([context.editor().rename_key(entry, chart_name).filter(|_| can_rename)]);
        let rule = if loki_name == "schema_config" { "CHART-IGNORED/schema" } else { "CHART-IGNORED" };
        let finding = context.finding_for(rule, &key, &[("meant", &chart_name)]).with_fix(fix);
        let has_default = loki_name == "schema_config" && context.file.chart_version <= LAST_WITHOUT_MODES;
        // Those charts use a schema of their own instead, and replacing it would hide the stored logs.
        return Some(if has_default {
            ConfigFinding { severity: Look, fix: None, ..finding }
        } else {
            finding
        });
    }
    let node = tree.node(context.file.entry_at("memberlist")?.value.node);
    let ignored_entry =
        node.entries().iter().find(|entry| MEMBERLIST.iter().any(|setting| setting.name == entry.key))?;
    let name = format!("memberlist.{}", ignored_entry.key);
    Some(build_finding("CHART-IGNORED/service", Some(ignored_entry.line), &[("key", &name)]))
}

fn invalid_value_finding(context: &RuleContext<'_>, invalid: &InvalidValue) -> ConfigFinding {
    let InvalidValue { key, kind, expected } = invalid;
    let found = &context.file.explicit_node(key).and_then(Node::text).map(display_value).unwrap_or_default();
    let lacks_unit = matches!(kind, ValueKind::Span { .. })
        && !found.is_empty()
        && found.chars().all(|c| c.is_ascii_digit());
    let fix = match kind {
        ValueKind::Span { .. } if lacks_unit => context.fix_value(key, &format!("{found}s")),
        ValueKind::Span { .. } => {
            let compact = found.to_ascii_lowercase().replace(char::is_whitespace, "");
            let long_units = ["seconds", "second", "sec", "minutes", "minute", "min"];
            let text = long_units.iter().fold(compact, |text, unit| text.replace(unit, &unit[..1]));
            duration::parse(&text).ok().and_then(|_| context.fix_value(key, &text))
        }
        ValueKind::List if !found.is_empty() => context.fix_value(key, &format!("[{}]", yaml_scalar(found))),
        ValueKind::Bool | ValueKind::Count { .. } if !found.is_empty() => context.fix_value(key, found),
        _ => None,
    };
    let rule = match found.as_str() {
        _ if lacks_unit => "DURATION-UNIT",
        "" => "VALUE-FORM/type",
        _ => "VALUE-FORM",
    };
    let found = format!("{found:?}");
    let line = context.file.explicit_entry(key).map(|entry| entry.line);
    build_finding(rule, line, &[("key", key), ("found", &found), ("wanted", expected)]).with_fix(fix)
}

fn check_store_name(context: &RuleContext<'_>, key: &str) -> Option<ConfigFinding> {
    let is_explicit_store = key.ends_with("kvstore.store") && context.is_explicit(key);
    let store = context.text(key).filter(|store| is_explicit_store && !STORES.contains(store))?;
    let suggestion = match store.to_ascii_lowercase().replace(['-', '_', ' '], "").as_str() {
        "gossip" | "memberlist" | "memberslist" => Some("memberlist"),
        "memory" | "inmemory" => Some("inmemory"),
        other => STORES.into_iter().find(|name| is_typo_of(other, name)),
    };
    let expected = suggestion.map_or_else(|| format!("one of {}", STORES.join(", ")), str::to_owned);
    let store = format!("{:?}", display_value(store));
    let finding = context.finding_for("STORE-UNKNOWN", key, &[("store", &store), ("wanted", &expected)]);
    Some(finding.with_fix(suggestion.and_then(|suggestion| context.fix_value(key, suggestion))))
}

fn check_fixed_values(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_changed = |(key, fixed): &&(&str, i64)| {
        context.is_explicit(key) && context.int(key).is_some_and(|number| number != *fixed)
    };
    let (key, fixed) = FIXED_RING_VALUES.iter().find(is_changed)?;
    Some(context.finding_for("KEY-OWN", key, &[("own", fixed)]))
}

/// Reports a missing `schema_config` if the file looks complete. A pasted excerpt may leave it out.
fn check_missing_schema(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let has_key = |key: &str| context.file.entry_at(key).is_some();
    let is_complete = context.file.flavour == ConfigFlavour::Loki
        && !context.file.is_partial
        && has_key("server")
        && has_key("auth_enabled")
        && !has_key("scrape_configs")
        && !context.file.text.lines().any(paste::is_omission_marker);
    let schema_finding =
        (is_complete && !has_key("schema_config")).then(|| build_finding("SCHEMA-NONE", None, &[]))?;
    // Users who ask about rings often paste only the ring sections, so the severity is lower if the text has
    // any.
    let is_about_rings = ["common", "memberlist", "ingester"].iter().any(|key| has_key(key));
    Some(if is_about_rings { ConfigFinding { severity: Look, ..schema_finding } } else { schema_finding })
}

/// Suggests the key that was probably meant, from a list of common mistakes or by similarity.
fn suggest_key<'a>(key: &str, valid_keys: &[&'a str]) -> Option<&'a str> {
    let alias = KEY_LISTS.misnamed.get(key).and_then(|meant| valid_keys.iter().find(|name| *name == meant));
    let normalized = key.replace('-', "_").to_ascii_lowercase();
    // Some sections end with `_config`, and some do not.
    let stem = |name: &str| name.trim_end_matches("_config").replace('_', "");
    let same_stem = valid_keys.iter().find(|name| stem(name) == stem(&normalized));
    alias.or(same_stem).or_else(|| valid_keys.iter().find(|name| is_typo_of(&normalized, name))).copied()
}

/// Whether two words differ, but only by a typo or two.
fn is_typo_of(word: &str, candidate: &str) -> bool {
    let max_edits = (candidate.len() / 5).clamp(1, 3);
    word.len().abs_diff(candidate.len()) <= max_edits
        && (1..=max_edits).contains(&strsim::osa_distance(word, candidate))
}
