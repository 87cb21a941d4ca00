//! Rules for Helm values that the grafana/loki chart interprets differently than the user may expect.

use ringside_engine::base::text::plural_without_separators;

use super::{JOIN_MEMBERS_KEY, RuleContext, text};
use crate::ConfigFinding;
use crate::helm::versions;
use crate::helm::versions::{VersionedValue, first_ignored_value};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    if !context.is_helm() {
        return;
    }
    findings.extend(check_join_list_override(context));
    findings.extend(check_value_too_new(context));
    findings.extend(explain_default_zones(context));
    findings.extend(text::check_config_is_mapping(context));
    findings.extend(check_publish_not_ready(context));
}

/// Reports a `memberlistConfig` without a join list. That value replaces all of the chart's memberlist
/// settings, including its join list.
fn check_join_list_override(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const OVERRIDE_KEY: &str = "loki.memberlistConfig";

    if !context.list("memberlist.join_members")?.is_empty() {
        return None;
    }
    let entry = context.file.entry_at(OVERRIDE_KEY)?;
    let rename_edit = context.editor().rename_key(entry, "extraMemberlistConfig");
    // Also delete an empty `join_members` list. Otherwise it would move to the renamed section, and no pod
    // would join another.
    let empty_list = context.file.tree.own_entry(entry.value.node, "join_members");
    let deletion = empty_list.map(|list| context.editor().delete_entry(list));
    let fix = context.build_fix([rename_edit].into_iter().chain(deletion));
    Some(context.finding_for("CHART-MEMBERLIST", OVERRIDE_KEY, &[]).with_fix(fix))
}

/// Reports a Helm value that the chart version in use ignores, because it was only introduced later.
fn check_value_too_new(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let version = context.file.chart.version?;
    let VersionedValue { value, from, .. } =
        first_ignored_value(version, |value| context.file.entry_at(value).is_some())?;
    Some(context.finding_for("CHART-TOO-OLD", value, &[("release", &version), ("since", from)]))
}

/// Explains the zones that the chart creates even if the values don't mention them.
fn explain_default_zones(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let topology =
        context.topology().filter(|topology| topology.has_zones && topology.ingesters != Some(0))?;
    let per_zone =
        topology.ingesters.map(|count| format!(", {} in each", plural_without_separators(count / 3, "pod")));
    let key = context.key_with_line("ingester.replicas", "deploymentMode");
    Some(context.finding_for("CHART-ZONES", key, &[("each", &per_zone.unwrap_or_default())]))
}

/// Reports a memberlist service without `publishNotReadyAddresses`: a starting pod then can't discover other
/// pods that aren't ready yet.
fn check_publish_not_ready(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const ABORT_FAST_JOIN_KEY: &str = "memberlist.abort_if_cluster_fast_join_fails";
    const ABORT_JOIN_KEY: &str = "memberlist.abort_if_cluster_join_fails";
    const PUBLISH_KEY: &str = "memberlist.service.publishNotReadyAddresses";

    let hides_unready_pods =
        context.topology()?.publish_not_ready == Some(false) && context.uses_memberlist();
    if !hides_unready_pods || context.value(JOIN_MEMBERS_KEY).is_empty() {
        return None;
    }
    if context.is_explicit(JOIN_MEMBERS_KEY)
        && context.list(JOIN_MEMBERS_KEY)?.iter().all(|member| !member.contains("memberlist"))
    {
        return None;
    }
    // From chart 13.1.0 on, aborting after a failed join and hiding unready pods are both defaults. Most
    // clusters start successfully with that combination, so it isn't reported as a deadlock.
    let is_chart_default =
        versions::config_default(context.file.chart_version, ABORT_JOIN_KEY) == Some("true");
    let (rule, key) = match (context.is_true(ABORT_FAST_JOIN_KEY), context.is_true(ABORT_JOIN_KEY)) {
        (true, _) => ("ABORT-DEADLOCK", ABORT_FAST_JOIN_KEY),
        (false, true) if !is_chart_default => ("ABORT-DEADLOCK/slow", ABORT_JOIN_KEY),
        (false, true) => ("NOT-READY-HIDDEN/exits", PUBLISH_KEY),
        (false, false) => ("NOT-READY-HIDDEN", PUBLISH_KEY),
    };
    Some(context.finding_for(rule, key, &[]))
}
