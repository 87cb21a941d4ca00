//! Finds keys that were removed before the Loki version in use, or only added after it.

use super::{RuleContext, TemplateArgs, build_finding};
use crate::doctor::changed_keys;
use crate::doctor::changed_keys::KeyChange;
use crate::doctor::config::ConfigFinding;
use crate::doctor::config::edit::diff::Fix;
use crate::doctor::config::helm::versions::parse_loki_version;
use crate::dskit::settings::MEMBERLIST;

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(changed_keys::all_removed().flat_map(|change| check_removed_key(context, change)));
    let Some(loki_version) = context.file.loki_version() else { return };
    let is_after_loki_version = |since: &(u32, u32)| loki_version < *since;
    let memberlist_keys = MEMBERLIST.iter().filter_map(|key| {
        let since = key.since.filter(is_after_loki_version)?;
        Some((format!("memberlist.{}", key.name), since))
    });
    let other_keys = changed_keys::all_added()
        .filter_map(|change| {
            Some((change, parse_loki_version(&change.release).filter(is_after_loki_version)?))
        })
        .flat_map(|(change, since)| change.paths().map(move |path| (path, since)));
    findings.extend(
        memberlist_keys
            .chain(other_keys)
            .filter_map(|(path, since)| check_key_too_new(context, &path, loki_version, since)),
    );
}

fn delete_fix(context: &RuleContext<'_>, path: &str) -> Option<Fix> {
    let entry = context.file.explicit_entry(path)?;
    context.fix_unknown_key(context.editor().delete_entry(entry), &entry.key)
}

fn check_removed_key(context: &RuleContext<'_>, change: &'static KeyChange) -> Vec<ConfigFinding> {
    let Some(removed_in) = parse_loki_version(&change.release) else { return Vec::new() };
    let loki_version = context.file.loki_version();
    if loki_version.is_some_and(|loki_version| loki_version < removed_in) {
        return Vec::new();
    }
    let replacement_note = match change.instead.as_str() {
        "" => String::new(),
        instead => format!("; {instead}"),
    };
    let (rule, version_text) = match loki_version {
        Some((major, minor)) => ("KEY-REMOVED/known", format!("{major}.{minor}")),
        None => ("KEY-REMOVED", String::new()),
    };
    let findings = change.paths().filter_map(|path| {
        let entry = context.file.explicit_entry(&path)?;
        let node = context.file.tree.node(entry.value.node);
        // The chart leaves out a section that is empty, as most are in its own values.yaml.
        if context.is_helm() && !path.contains('.') && node.is_map() && node.entries().is_empty() {
            return None;
        }
        let line = entry.line;
        let args: &TemplateArgs<'_> = &[
            ("release", &change.release),
            ("key", &path),
            ("own", &version_text),
            ("instead", &replacement_note),
        ];
        Some(build_finding(rule, Some(line), args).with_fix(delete_fix(context, &path)))
    });
    findings.collect()
}

fn check_key_too_new(
    context: &RuleContext<'_>,
    path: &str,
    loki_version: (u32, u32),
    added_in: (u32, u32),
) -> Option<ConfigFinding> {
    let line = context.file.explicit_entry(path)?.line;
    let [loki_version, since] = [loki_version, added_in].map(|(major, minor)| format!("{major}.{minor}"));
    let args: &TemplateArgs<'_> = &[("own", &loki_version), ("key", &path), ("since", &since)];
    Some(build_finding("KEY-TOO-NEW", Some(line), args).with_fix(delete_fix(context, path)))
}
