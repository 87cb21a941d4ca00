//! Checks the zones of ingesters, memberlist's zone-aware routing, and how an upgrade restarts zoned
//! ingesters.

use super::{RuleContext, TemplateArgs};
use crate::base::text::plain_plural;
use crate::doctor::config::Severity::Look;
use crate::doctor::config::helm::versions;
use crate::doctor::config::{ConfigFinding, ValueOrigin, helm};
use crate::dskit::ring::push_quorum;

const ZONE_AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
const ZONE_KEY: &str = "ingester.lifecycler.availability_zone";
const CHART_ZONE_COUNT: usize = 3;

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(missing_zone_name(config));
    findings.extend(too_few_zones(config));
    findings.extend(invalid_zone_routing(config));
    findings.extend(unsafe_rollout(config));
}

fn missing_zone_name(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_nameless = config.is_true(ZONE_AWARENESS_KEY) && config.text(ZONE_KEY) == Some("");
    if !is_nameless {
        return None;
    }
    let finding = config.finding_for("ZONE-MISSING", ZONE_AWARENESS_KEY, &[]);
    // Each pod may set its zone with a flag. Only the output of /config or the chart's values can rule that
    // out.
    let is_certain = config.is_helm() || config.values.get(ZONE_KEY)?.origin != ValueOrigin::Default;
    Some(if is_certain { finding } else { ConfigFinding { severity: Look, ..finding } })
}

fn too_few_zones(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let factor = config.replication_factor()?;
    if !config.is_true(ZONE_AWARENESS_KEY) || !config.topology()?.has_zones || factor <= CHART_ZONE_COUNT {
        return None;
    }
    let (count, required) = (plain_plural(CHART_ZONE_COUNT, "zone"), push_quorum(factor));
    let args: &TemplateArgs<'_> =
        &[("count", &count), ("zones", &CHART_ZONE_COUNT), ("factor", &factor), ("required", &required)];
    let finding = config.finding_for(
        "ZONES-FEW",
        config.key_with_line("common.replication_factor", ZONE_AWARENESS_KEY),
        args,
    );
    Some(if CHART_ZONE_COUNT < required { finding } else { ConfigFinding { severity: Look, ..finding } })
}

fn invalid_zone_routing(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const ENABLED_KEY: &str = "memberlist.zone_aware_routing.enabled";
    const ROLE_KEY: &str = "memberlist.zone_aware_routing.role";
    const INSTANCE_ZONE_KEY: &str = "memberlist.zone_aware_routing.instance_availability_zone";
    if !config.is_true(ENABLED_KEY) {
        return None;
    }
    if config.text(ROLE_KEY).is_some_and(|role| !matches!(role, "member" | "bridge")) {
        return Some(config.finding_for("ROUTING-ROLE", ROLE_KEY, &[]));
    }
    let rule = match config.text(INSTANCE_ZONE_KEY)?.len() {
        0 => "ROUTING-ZONE",
        17.. => "ROUTING-ZONE/long",
        _ => return None,
    };
    Some(config.finding_for(rule, config.key_with_line(INSTANCE_ZONE_KEY, ENABLED_KEY), &[]))
}

/// Depending on the update strategy, an upgrade restarts one ingester in every zone at once, or never
/// restarts any.
fn unsafe_rollout(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let update = versions::zone_update(config.file.release)
        .filter(|_| config.topology().is_some_and(|topology| topology.has_zones))?;
    let (values, key) = (config.file.values(), update.value.as_str());
    let strategy = match helm::scalar(values, key).filter(|_| !key.is_empty()) {
        Some(node) => node.text().filter(|_| !node.is_template)?,
        None => update.is.as_str(),
    };
    let has_operator = helm::boolean(values, "rollout_operator.enabled", false);
    let line_key = config.key_with_line("ingester.replicas", "deploymentMode");
    if strategy == "OnDelete" {
        let strategy = if key.is_empty() { "Their update strategy" } else { key };
        return (has_operator == Some(false))
            .then(|| config.finding_for("ZONES-ROLLOUT/none", line_key, &[("strategy", &strategy)]));
    }
    let has_operator = has_operator == Some(true);
    let per_zone =
        config.ingesters().map(|per_zone| per_zone / CHART_ZONE_COUNT).filter(|per_zone| *per_zone > 0);
    let streams = match per_zone.filter(|_| config.replication_factor() == Some(CHART_ZONE_COUNT)) {
        None => "pushes to some streams fail".to_owned(),
        Some(1) => "every push fails".to_owned(),
        // A push fails if two of its three copies go to restarting pods.
        Some(count) => format!("pushes fail for {} of the streams", failing_share(count)),
    };
    let keeps_logs = config.is_true("ingester.wal.flush_on_shutdown")
        || helm::boolean(values, "ingester.persistence.enabled", false) != Some(false);
    let data_loss_note = if keeps_logs {
        ""
    } else {
        " Logs that they haven’t flushed are lost, because their volumes are deleted with the pods."
    };
    let operator_note = if has_operator {
        " The rollout operator doesn’t help here: it only handles OnDelete."
    } else {
        ""
    };
    let old_key = "ingester.updateStrategy";
    let is_ignored = !key.starts_with(old_key) && config.file.at(old_key).is_some();
    let ignored_note = if is_ignored { " ingester.updateStrategy no longer has any effect." } else { "" };
    let operator_edit = (!has_operator).then(|| config.set("rollout_operator.enabled", "true"));
    let edits = std::iter::once(config.set(key, "OnDelete")).chain(operator_edit);
    let args: &TemplateArgs<'_> = &[
        ("key", &key),
        ("streams", &streams),
        ("lost", &data_loss_note),
        ("skips", &operator_note),
        ("ignored", &ignored_note),
    ];
    Some(config.finding_for("ZONES-ROLLOUT", line_key, args).with_fix(config.fix(edits)))
}

/// Formats the share of streams that have at least two of their three copies on restarting pods, when one of
/// `count` pods restarts in each zone.
fn failing_share(count: usize) -> String {
    let count = count.min(1_000);
    let percent = (100 * (3 * count - 2)).div_ceil(count.pow(3));
    format!("{percent}\u{202f}%")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failing_share_falls_with_more_pods_per_zone() {
        let shares = [50, 26, 16, 3].map(|percent| format!("{percent}\u{202f}%"));
        assert_eq!([2, 3, 4, 10].map(failing_share), shares);
    }
}
