//! Finds keys that were removed before the Loki version in use, or only added after it.

use ringside_cluster::facts::Newer;
use ringside_engine::dskit::settings::MEMBERLIST;

use super::removals::is_written_by_chart;
use super::{RuleContext, TemplateArgs, build_finding};
use crate::ConfigFinding;
use crate::changed_keys::{KEY_CHANGES, KeyChange};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let file = context.file;
    let format_version = |(major, minor)| format!("{major}.{minor}");
    let own = file.loki_version.map(format_version).unwrap_or_default();
    let mut report = |rule, path: &str, args: &TemplateArgs<'_>| {
        let Some(entry) = file.explicit_entry(path) else { return };
        let fix = context.fix_unknown_key(context.editor().delete_entry(entry), &entry.key);
        let args = [args, &[("key", &path), ("own", &own)]].concat();
        findings.push(build_finding(rule, Some(entry.line), &args).with_fix(fix));
    };
    let is_ahead = |change: &&KeyChange| change.version().is_some_and(|it| file.predates(it.major_minor()));
    // The chart leaves out a section that is empty, as most are in its own values.yaml.
    let is_left_out = |path: &str| {
        let is_empty = file.explicit_node(path).is_some_and(|node| node.is_map() && !node.is_filled());
        context.is_helm() && !path.contains('.') && is_empty
    };
    // Files that don't name a newer Loki than the known ones are hardly for one.
    let newest = file.loki_version.max(Some(Newer::KNOWN_LOKI));
    let removals =
        KEY_CHANGES.removed.iter().filter(|change| change.version().map(|it| it.major_minor()) <= newest);
    for change in removals.clone().filter(|change| !is_ahead(change)) {
        let rule = if file.loki_version.is_some() { "KEY-REMOVED/known" } else { "KEY-REMOVED" };
        let instead = if change.instead.is_empty() { String::new() } else { format!("; {}", change.instead) };
        for path in change.paths().filter(|path| !is_left_out(path) && !is_written_by_chart(file, path)) {
            report(rule, &path, &[("release", &change.release), ("instead", &instead)]);
        }
    }
    for setting in MEMBERLIST {
        if let Some(since) = setting.since.filter(|since| file.predates(*since)).map(format_version) {
            report("KEY-TOO-NEW", &format!("memberlist.{}", setting.name), &[("since", &since)]);
        }
    }
    for change in KEY_CHANGES.brought.iter().filter(is_ahead) {
        change.paths().for_each(|path| report("KEY-TOO-NEW", &path, &[("since", &change.release)]));
    }
    if !context.is_helm() {
        for change in removals.clone().filter(is_ahead) {
            findings.extend(change.paths().filter_map(|path| {
                let args: &TemplateArgs<'_> = &[("key", &path), ("own", &own), ("release", &change.release)];
                Some(build_finding("KEY-REMOVED/later", Some(file.explicit_entry(&path)?.line), args))
            }));
        }
    }
}
