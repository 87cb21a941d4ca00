//! Checks memberlist's zone-aware routing, and how an upgrade restarts zoned ingesters.

use super::{RuleContext, TemplateArgs};
use crate::ConfigFinding;

/// The number of zones that the Helm chart deploys.
const CHART_ZONE_COUNT: usize = 3;

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_zone_routing(context));
    findings.extend(check_rollout_strategy(context));
}

fn check_zone_routing(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const ENABLED_KEY: &str = "memberlist.zone_aware_routing.enabled";

    const INSTANCE_ZONE_KEY: &str = "memberlist.zone_aware_routing.instance_availability_zone";
    if !context.is_true(ENABLED_KEY) {
        return None;
    }

    let rule = match context.text(INSTANCE_ZONE_KEY)?.len() {
        0 => "ROUTING-ZONE",
        17.. => "ROUTING-ZONE/long",
        _ => return None,
    };
    Some(context.finding_for(rule, context.key_with_line(INSTANCE_ZONE_KEY, ENABLED_KEY), &[]))
}

/// Reports an update strategy with which an upgrade restarts one ingester in every zone at once, or never
/// restarts any.
fn check_rollout_strategy(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let rollout = &context.topology().filter(|topology| topology.has_zones)?.updates;
    let (key, strategy) = (rollout.strategy.key.as_str(), rollout.strategy.value.as_text()?);
    let has_operator = rollout.operator.value.as_bool();
    let line_key = context.key_with_line("ingester.replicas", "deploymentMode");
    if strategy == "OnDelete" {
        let strategy = if key.is_empty() { "Their update strategy" } else { key };
        return (has_operator == Some(false))
            .then(|| context.finding_for("ZONES-ROLLOUT/none", line_key, &[("strategy", &strategy)]));
    }
    let has_operator = has_operator == Some(true);
    let ingesters_per_zone =
        context.ingester_count().map(|count| count / CHART_ZONE_COUNT).filter(|count| *count > 0);
    let push_failure_text =
        match ingesters_per_zone.filter(|_| context.replication_factor() == Some(CHART_ZONE_COUNT)) {
            None => "pushes to some streams fail".to_owned(),
            Some(1) => "every push fails".to_owned(),
            // A push fails if two of its three replicas are on restarting pods.
            Some(count) => format!("pushes fail for {} of the streams", format_failing_share(count)),
        };
    let operator_note = if has_operator {
        " The rollout operator doesn’t help here: it only handles OnDelete."
    } else {
        ""
    };
    let legacy_key = "ingester.updateStrategy";
    let is_ignored = !key.starts_with(legacy_key) && context.file.entry_at(legacy_key).is_some();
    let ignored_note = if is_ignored { " ingester.updateStrategy no longer has any effect." } else { "" };
    let operator_edit = (!has_operator).then(|| context.edit_to_set("rollout_operator.enabled", "true"));
    let edits = std::iter::once(context.edit_to_set(key, "OnDelete")).chain(operator_edit);
    let args: &TemplateArgs<'_> = &[
        ("key", &key),
        ("streams", &push_failure_text),
        ("skips", &operator_note),
        ("ignored", &ignored_note),
    ];
    Some(context.finding_for("ZONES-ROLLOUT", line_key, args).with_fix(context.build_fix(edits)))
}

/// Formats the percentage of streams that have at least two of their three replicas on restarting pods, when
/// one pod restarts in each zone.
fn format_failing_share(pods_per_zone: usize) -> String {
    let pods_per_zone = pods_per_zone.min(1_000);
    let percent = (100 * (3 * pods_per_zone - 2)).div_ceil(pods_per_zone.pow(3));
    format!("{percent}\u{202f}%")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failing_share_falls_with_more_pods_per_zone() {
        let shares = [50, 26, 16, 3].map(|percent| format!("{percent}\u{202f}%"));
        assert_eq!([2, 3, 4, 10].map(format_failing_share), shares);
    }
}
