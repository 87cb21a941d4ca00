//! Finds keys that this version of Loki no longer has, or does not have yet.

use super::{Config, Words, finding};
use crate::doctor::changed_keys;
use crate::doctor::changed_keys::Changed;
use crate::doctor::config::Finding;
use crate::doctor::config::edit::diff::Fix;
use crate::doctor::config::helm::versions::version;
use crate::dskit::settings::MEMBERLIST;

/// `/config` prints at least this many sections. Files written by hand have fewer.
const PRINTED: usize = 20;

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    // A process that prints its configuration has started with it.
    if config.file.tree.node(config.file.root).entries().len() >= PRINTED && !config.is_helm() {
        return;
    }
    findings.extend(changed_keys::all_removed().flat_map(|changed| removed(config, changed)));
    let Some(own) = config.file.loki() else { return };
    let is_later = |since: &(u32, u32)| own < *since;
    let of_rings = MEMBERLIST.iter().filter_map(|key| {
        let since = key.since.filter(is_later)?;
        Some((format!("memberlist.{}", key.name), since))
    });
    let others = changed_keys::all_brought()
        .filter_map(|changed| Some((changed, version(&changed.release).filter(is_later)?)))
        .flat_map(|(changed, since)| changed.paths().map(move |path| (path, since)));
    findings.extend(of_rings.chain(others).filter_map(|(path, since)| not_yet(config, &path, own, since)));
}

/// A fix that deletes a key.
fn without(config: &Config<'_>, path: &str) -> Option<Fix> {
    let entry = config.file.given(path)?;
    config.fix_line(config.editor().delete(entry), &entry.key)
}

fn removed(config: &Config<'_>, changed: &'static Changed) -> Vec<Finding> {
    let Some(since) = version(&changed.release) else { return Vec::new() };
    let own = config.file.loki();
    if own.is_some_and(|own| own < since) {
        return Vec::new();
    }
    let instead = match changed.instead.as_str() {
        "" => String::new(),
        instead => format!("; {instead}"),
    };
    let (rule, own) = match own {
        Some((major, minor)) => ("KEY-REMOVED/known", format!("{major}.{minor}")),
        None => ("KEY-REMOVED", String::new()),
    };
    let found = changed.paths().filter_map(|path| {
        let line = config.file.given(&path)?.line;
        let words: &Words<'_> =
            &[("release", &changed.release), ("key", &path), ("own", &own), ("instead", &instead)];
        Some(finding(rule, Some(line), words).fixed_by(without(config, &path)))
    });
    found.collect()
}

fn not_yet(config: &Config<'_>, path: &str, own: (u32, u32), since: (u32, u32)) -> Option<Finding> {
    let line = config.file.given(path)?.line;
    let [own, since] = [own, since].map(|(major, minor)| format!("{major}.{minor}"));
    let words: &Words<'_> = &[("own", &own), ("key", &path), ("since", &since)];
    Some(finding("KEY-TOO-NEW", Some(line), words).fixed_by(without(config, path)))
}
