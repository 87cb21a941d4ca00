//! Checks what the chart grafana/loki makes of its values.

use super::{Config, text};
use crate::base::text::plain_plural;
use crate::doctor::config::helm::versions;
use crate::doctor::config::helm::versions::{Known, ignored, shown};
use crate::doctor::config::{Finding, Mode, helm};

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    if !config.is_helm() {
        return;
    }
    findings.extend(list_lost(config));
    findings.extend(too_new(config));
    findings.extend(no_patterns(config));
    findings.extend(zones(config));
    findings.extend(text::unquoted(config));
    findings.extend(unpublished(config));
}

/// `memberlistConfig` replaces what the chart would set.
fn list_lost(config: &Config<'_>) -> Option<Finding> {
    const REPLACING: &str = "loki.memberlistConfig";

    if !config.list("memberlist.join_members")?.is_empty() {
        return None;
    }
    let entry = config.file.at(REPLACING)?;
    let renamed = config.editor().rename(entry, "extraMemberlistConfig");
    // An empty list would be renamed as well, and no pod would join another.
    let edits = match config.file.tree.own(entry.value.node, "join_members") {
        Some(empty) => config.fix([renamed, config.editor().delete(empty)]),
        None => config.fix([renamed]),
    };
    Some(config.found("CHART-MEMBERLIST", REPLACING, &[]).fixed_by(edits))
}

/// A value that the chart's release does not know yet.
fn too_new(config: &Config<'_>) -> Option<Finding> {
    let release = config.file.chart.version?;
    let Known { value, from, .. } = ignored(release, |value| config.file.at(value).is_some())?;
    Some(config.found("CHART-TOO-OLD", value, &[("release", &shown(release)), ("since", &shown(*from))]))
}

fn no_patterns(config: &Config<'_>) -> Option<Finding> {
    const KEY: &str = "pattern_ingester.enabled";

    let count = helm::scalar(config.file.values(), "patternIngester.replicas");
    let has_none = count.is_none_or(|count| count.text() == Some("0"));
    (config.topology()?.mode == Mode::Distributed && config.is(KEY) && has_none)
        .then(|| config.found("PATTERNS-NONE", KEY, &[]))
}

/// Explains the chart's zones, which none of the values mention.
fn zones(config: &Config<'_>) -> Option<Finding> {
    let topology =
        config.topology().filter(|topology| topology.has_zones && topology.ingesters != Some(0))?;
    let each = topology.ingesters.map(|count| format!(", {} in each", plain_plural(count / 3, "pod")));
    let key = config.with_line("ingester.replicas", "deploymentMode");
    Some(config.found("CHART-ZONES", key, &[("each", &each.unwrap_or_default())]))
}

/// Pods that a starting one doesn't find, because they aren't ready yet either.
fn unpublished(config: &Config<'_>) -> Option<Finding> {
    const MEMBERS: &str = "memberlist.join_members";
    const FAST: &str = "memberlist.abort_if_cluster_fast_join_fails";
    const SLOW: &str = "memberlist.abort_if_cluster_join_fails";
    const PUBLISH: &str = "memberlist.service.publishNotReadyAddresses";

    let is_hidden = config.topology()?.publish_not_ready == Some(false) && config.uses_memberlist();
    if !is_hidden || config.value(MEMBERS).is_empty() {
        return None;
    }
    if config.is_given(MEMBERS) && config.list(MEMBERS)?.iter().all(|member| !member.contains("memberlist")) {
        return None;
    }
    // From release 13.1.0 on both are defaults, and most clusters start with them.
    let is_usual = versions::written(config.file.release, SLOW) == Some("true");
    let (rule, key) = match (config.is(FAST), config.is(SLOW)) {
        (true, _) => ("ABORT-DEADLOCK", FAST),
        (false, true) if !is_usual => ("ABORT-DEADLOCK/slow", SLOW),
        (false, true) => ("NOT-READY-HIDDEN/exits", PUBLISH),
        (false, false) => ("NOT-READY-HIDDEN", PUBLISH),
    };
    Some(config.found(rule, key, &[]))
}
