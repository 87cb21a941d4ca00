//! Checks how the chart grafana/loki interprets its values.

use super::{RuleContext, text};
use crate::base::text::plain_plural;
use crate::doctor::config::helm::versions;
use crate::doctor::config::helm::versions::{VersionedValue, first_ignored_value};
use crate::doctor::config::{ConfigFinding, Mode, helm};

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    if !config.is_helm() {
        return;
    }
    findings.extend(join_list_overridden(config));
    findings.extend(value_too_new(config));
    findings.extend(no_pattern_ingesters(config));
    findings.extend(zones_note(config));
    findings.extend(text::config_is_mapping(config));
    findings.extend(unready_pods_hidden(config));
}

/// `memberlistConfig` replaces the chart's memberlist settings, including its join list.
fn join_list_overridden(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const OVERRIDE_KEY: &str = "loki.memberlistConfig";

    if !config.list("memberlist.join_members")?.is_empty() {
        return None;
    }
    let entry = config.file.at(OVERRIDE_KEY)?;
    let renamed = config.editor().rename_key(entry, "extraMemberlistConfig");
    // An empty list is deleted; otherwise it would move along with the section, and no pod would join
    // another.
    let fix = match config.file.tree.own_entry(entry.value.node, "join_members") {
        Some(empty) => config.fix([renamed, config.editor().delete_entry(empty)]),
        None => config.fix([renamed]),
    };
    Some(config.finding_for("CHART-MEMBERLIST", OVERRIDE_KEY, &[]).with_fix(fix))
}

/// Reports a value that was only introduced in a later chart version.
fn value_too_new(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let version = config.file.chart.version?;
    let VersionedValue { value, from, .. } =
        first_ignored_value(version, |value| config.file.at(value).is_some())?;
    Some(config.finding_for("CHART-TOO-OLD", value, &[("release", &version), ("since", from)]))
}

fn no_pattern_ingesters(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const KEY: &str = "pattern_ingester.enabled";

    let count = helm::scalar(config.file.values(), "patternIngester.replicas");
    let has_none = count.is_none_or(|count| count.text() == Some("0"));
    (config.topology()?.mode == Mode::Distributed && config.is_true(KEY) && has_none)
        .then(|| config.finding_for("PATTERNS-NONE", KEY, &[]))
}

/// Explains the zones that the chart creates even if the values don't mention them.
fn zones_note(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let topology =
        config.topology().filter(|topology| topology.has_zones && topology.ingesters != Some(0))?;
    let per_zone = topology.ingesters.map(|count| format!(", {} in each", plain_plural(count / 3, "pod")));
    let key = config.key_with_line("ingester.replicas", "deploymentMode");
    Some(config.finding_for("CHART-ZONES", key, &[("each", &per_zone.unwrap_or_default())]))
}

/// Without `publishNotReadyAddresses`, a starting pod can't discover other pods that are also not ready yet.
fn unready_pods_hidden(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const JOIN_MEMBERS_KEY: &str = "memberlist.join_members";
    const ABORT_FAST_JOIN_KEY: &str = "memberlist.abort_if_cluster_fast_join_fails";
    const ABORT_JOIN_KEY: &str = "memberlist.abort_if_cluster_join_fails";
    const PUBLISH_KEY: &str = "memberlist.service.publishNotReadyAddresses";

    let is_hidden = config.topology()?.publish_not_ready == Some(false) && config.uses_memberlist();
    if !is_hidden || config.value(JOIN_MEMBERS_KEY).is_empty() {
        return None;
    }
    if config.is_explicit(JOIN_MEMBERS_KEY)
        && config.list(JOIN_MEMBERS_KEY)?.iter().all(|member| !member.contains("memberlist"))
    {
        return None;
    }
    // From chart 13.1.0 on, aborting and hiding unready pods are both defaults, and most clusters start with
    // them.
    let is_chart_default = versions::config_default(config.file.release, ABORT_JOIN_KEY) == Some("true");
    let (rule, key) = match (config.is_true(ABORT_FAST_JOIN_KEY), config.is_true(ABORT_JOIN_KEY)) {
        (true, _) => ("ABORT-DEADLOCK", ABORT_FAST_JOIN_KEY),
        (false, true) if !is_chart_default => ("ABORT-DEADLOCK/slow", ABORT_JOIN_KEY),
        (false, true) => ("NOT-READY-HIDDEN/exits", PUBLISH_KEY),
        (false, false) => ("NOT-READY-HIDDEN", PUBLISH_KEY),
    };
    Some(config.finding_for(rule, key, &[]))
}
