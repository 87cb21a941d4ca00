//! Finds keys that were removed before the Loki version in use, or only added after it.

use super::{RuleContext, TemplateArgs, finding};
use crate::doctor::changed_keys;
use crate::doctor::changed_keys::KeyChange;
use crate::doctor::config::ConfigFinding;
use crate::doctor::config::edit::diff::Fix;
use crate::doctor::config::helm::versions::parse_loki_version;
use crate::dskit::settings::MEMBERLIST;

/// `/config` prints at least this many sections. Files written by hand have fewer.
const MIN_DUMP_SECTIONS: usize = 20;

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    // The output of `/config` comes from a running process, so all of its keys are valid.
    if config.file.tree.node(config.file.root).entries().len() >= MIN_DUMP_SECTIONS && !config.is_helm() {
        return;
    }
    findings.extend(changed_keys::all_removed().flat_map(|changed| removed_keys(config, changed)));
    let Some(loki_version) = config.file.loki_version() else { return };
    let is_later = |since: &(u32, u32)| loki_version < *since;
    let memberlist_keys = MEMBERLIST.iter().filter_map(|key| {
        let since = key.since.filter(is_later)?;
        Some((format!("memberlist.{}", key.name), since))
    });
    let other_keys = changed_keys::all_added()
        .filter_map(|changed| Some((changed, parse_loki_version(&changed.release).filter(is_later)?)))
        .flat_map(|(changed, since)| changed.paths().map(move |path| (path, since)));
    findings.extend(
        memberlist_keys
            .chain(other_keys)
            .filter_map(|(path, since)| key_too_new(config, &path, loki_version, since)),
    );
}

fn delete_fix(config: &RuleContext<'_>, path: &str) -> Option<Fix> {
    let entry = config.file.explicit_entry(path)?;
    config.fix_unknown_key(config.editor().delete_entry(entry), &entry.key)
}

fn removed_keys(config: &RuleContext<'_>, changed: &'static KeyChange) -> Vec<ConfigFinding> {
    let Some(since) = parse_loki_version(&changed.release) else { return Vec::new() };
    let loki_version = config.file.loki_version();
    if loki_version.is_some_and(|loki_version| loki_version < since) {
        return Vec::new();
    }
    let instead = match changed.instead.as_str() {
        "" => String::new(),
        instead => format!("; {instead}"),
    };
    let (rule, version_text) = match loki_version {
        Some((major, minor)) => ("KEY-REMOVED/known", format!("{major}.{minor}")),
        None => ("KEY-REMOVED", String::new()),
    };
    let findings = changed.paths().filter_map(|path| {
        let line = config.file.explicit_entry(&path)?.line;
        let args: &TemplateArgs<'_> =
            &[("release", &changed.release), ("key", &path), ("own", &version_text), ("instead", &instead)];
        Some(finding(rule, Some(line), args).with_fix(delete_fix(config, &path)))
    });
    findings.collect()
}

fn key_too_new(
    config: &RuleContext<'_>,
    path: &str,
    loki_version: (u32, u32),
    since: (u32, u32),
) -> Option<ConfigFinding> {
    let line = config.file.explicit_entry(path)?.line;
    let [loki_version, since] = [loki_version, since].map(|(major, minor)| format!("{major}.{minor}"));
    let args: &TemplateArgs<'_> = &[("own", &loki_version), ("key", &path), ("since", &since)];
    Some(finding("KEY-TOO-NEW", Some(line), args).with_fix(delete_fix(config, path)))
}
