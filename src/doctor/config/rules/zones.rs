//! Checks the zones of ingesters and of memberlist's routing, and what an upgrade does to ingesters in zones.

use super::{Config, Words};
use crate::base::text::plain_plural;
use crate::doctor::config::Severity::Look;
use crate::doctor::config::helm::versions;
use crate::doctor::config::{Finding, Origin, helm};
use crate::dskit::ring::push_quorum;

const AWARE: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
const ZONE: &str = "ingester.lifecycler.availability_zone";
const ZONES: usize = 3;

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(without_name(config));
    findings.extend(too_few(config));
    findings.extend(routing(config));
    findings.extend(upgrade(config));
}

fn without_name(config: &Config<'_>) -> Option<Finding> {
    let is_nameless = config.is(AWARE) && config.text(ZONE) == Some("");
    if !is_nameless {
        return None;
    }
    let found = config.found("ZONE-MISSING", AWARE, &[]);
    // Each pod may set its zone by a flag, which the output of /config and the chart would show.
    let is_sure = config.is_helm() || config.values.get(ZONE)?.origin != Origin::Default;
    Some(if is_sure { found } else { Finding { severity: Look, ..found } })
}

fn too_few(config: &Config<'_>) -> Option<Finding> {
    let factor = config.replication_factor()?;
    if !config.is(AWARE) || !config.topology()?.has_zones || factor <= ZONES {
        return None;
    }
    let (count, required) = (plain_plural(ZONES, "zone"), push_quorum(factor));
    let words: &Words<'_> =
        &[("count", &count), ("zones", &ZONES), ("factor", &factor), ("required", &required)];
    let found = config.found("ZONES-FEW", config.with_line("common.replication_factor", AWARE), words);
    Some(if ZONES < required { found } else { Finding { severity: Look, ..found } })
}

fn routing(config: &Config<'_>) -> Option<Finding> {
    const ENABLED: &str = "memberlist.zone_aware_routing.enabled";
    const ROLE: &str = "memberlist.zone_aware_routing.role";
    const OWN_ZONE: &str = "memberlist.zone_aware_routing.instance_availability_zone";
    if !config.is(ENABLED) {
        return None;
    }
    if config.text(ROLE).is_some_and(|role| !matches!(role, "member" | "bridge")) {
        return Some(config.found("ROUTING-ROLE", ROLE, &[]));
    }
    let rule = match config.text(OWN_ZONE)?.len() {
        0 => "ROUTING-ZONE",
        17.. => "ROUTING-ZONE/long",
        _ => return None,
    };
    Some(config.found(rule, config.with_line(OWN_ZONE, ENABLED), &[]))
}

/// An upgrade may restart one ingester in each zone at the same time, or none.
fn upgrade(config: &Config<'_>) -> Option<Finding> {
    let update = versions::zone_update(config.file.release)
        .filter(|_| config.topology().is_some_and(|own| own.has_zones))?;
    let (values, key) = (config.file.values(), update.value.as_str());
    let strategy = match helm::scalar(values, key).filter(|_| !key.is_empty()) {
        Some(node) => node.text().filter(|_| !node.is_template)?,
        None => update.is.as_str(),
    };
    let has_operator = helm::boolean(values, "rollout_operator.enabled", false);
    let line = config.with_line("ingester.replicas", "deploymentMode");
    if strategy == "OnDelete" {
        let strategy = if key.is_empty() { "Their update strategy" } else { key };
        return (has_operator == Some(false))
            .then(|| config.found("ZONES-ROLLOUT/none", line, &[("strategy", &strategy)]));
    }
    let has_operator = has_operator == Some(true);
    let count = config.ingesters().map(|count| count / ZONES).filter(|count| *count > 0);
    let streams = match count.filter(|_| config.replication_factor() == Some(ZONES)) {
        None => "pushes to some streams fail".to_owned(),
        Some(1) => "every push fails".to_owned(),
        // Two of the three copies are on pods that restart.
        Some(count) => format!("pushes fail for {} of the streams", share(count)),
    };
    let keeps = config.is("ingester.wal.flush_on_shutdown")
        || helm::boolean(values, "ingester.persistence.enabled", false) != Some(false);
    let lost = match keeps {
        true => "",
        false => {
            " Logs that they haven\u{2019}t flushed are lost, because their volumes are deleted with the pods."
        }
    };
    let skips = match has_operator {
        true => " The rollout operator doesn\u{2019}t help here: it only handles OnDelete.",
        false => "",
    };
    let old = "ingester.updateStrategy";
    let is_ignored = !key.starts_with(old) && config.file.at(old).is_some();
    let ignored = if is_ignored { " ingester.updateStrategy no longer has any effect." } else { "" };
    let operator = (!has_operator).then(|| config.set("rollout_operator.enabled", "true"));
    let edits = std::iter::once(config.set(key, "OnDelete")).chain(operator);
    let words: &Words<'_> =
        &[("key", &key), ("streams", &streams), ("lost", &lost), ("skips", &skips), ("ignored", &ignored)];
    Some(config.found("ZONES-ROLLOUT", line, words).fixed_by(config.fix(edits)))
}

/// The share of streams with two of their three copies on pods that restart: one of `count` in each zone.
fn share(count: usize) -> String {
    let count = count.min(1_000);
    let percent = (100 * (3 * count - 2)).div_ceil(count.pow(3));
    format!("{percent}\u{202f}%")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_share_of_streams_falls_with_the_pods_of_a_zone() {
        let shares = [50, 26, 16, 3].map(|percent| format!("{percent}\u{202f}%"));
        assert_eq!([2, 3, 4, 10].map(share), shares);
    }
}
