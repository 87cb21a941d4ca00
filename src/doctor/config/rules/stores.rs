//! Checks the key-value stores that hold the rings.

use super::{RuleContext, finding};
use crate::base::text::plain_plural;
use crate::doctor::config::Severity::Look;
use crate::doctor::config::{ConfigFinding, ValueOrigin};
use crate::dskit::ring::push_quorum;
use crate::dskit::settings::{RINGS, RingSection};

const COMMON_STORE_KEY: &str = "common.ring.kvstore.store";
const JOIN_MEMBERS_KEY: &str = "memberlist.join_members";

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let count_before = findings.len();
    findings.extend(implicit_consul(config));
    findings.extend(unshared_inmemory_ring(config));
    if findings.len() == count_before {
        findings.extend(memberlist_unused(config));
        findings.extend(mixed_stores(config));
        findings.extend(no_store_configured(config));
    }
}

/// Setting anything in `common.ring` also sets its store, which defaults to Consul.
fn implicit_consul(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let key = RINGS[0].key("kvstore.store");
    let ValueOrigin::Derived { from, line } = &config.values.get(key.as_str())?.origin else { return None };
    let is_forgotten = from.starts_with("common.")
        && config.values.get(COMMON_STORE_KEY)?.origin == ValueOrigin::Default
        && config.text(&key) == Some("consul")
        && !config.value(JOIN_MEMBERS_KEY).is_empty();
    let finding = is_forgotten.then(|| config.finding_for("COMMON-RING-STORE", from, &[("from", from)]))?;
    // The effect of `common.instance_addr` on `common.ring` is only known from Loki's source; the rest is
    // documented.
    let severity = if from.starts_with("common.ring.") { finding.severity } else { Look };
    Some(ConfigFinding { severity, line: *line, ..finding })
}

/// Processes cannot share an in-memory ring.
fn unshared_inmemory_ring(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let key = RINGS[0].key("kvstore.store");
    if config.text(&key) != Some("inmemory") {
        return None;
    }
    let has_members = config.list(JOIN_MEMBERS_KEY).is_some_and(|has_members| !has_members.is_empty());
    let has_list = has_members && (config.is_explicit(JOIN_MEMBERS_KEY) || config.is_helm());
    let switch_to_memberlist =
        || config.fix_value(if config.is_explicit(&key) { &key } else { COMMON_STORE_KEY }, "memberlist");
    if let Some(ingesters) = config.ingesters().filter(|ingesters| *ingesters > 1) {
        let count = plain_plural(ingesters, "ingester");
        return Some(
            config
                .finding_for("INMEMORY/several", &key, &[("count", &count)])
                .with_fix(switch_to_memberlist()),
        );
    }
    let target = config.text("target").filter(|target| !target.split(',').any(|name| name.trim() == "all"));
    if let Some(target) = target {
        let finding = config.finding_for("INMEMORY/target", &key, &[("target", &target)]);
        return Some(finding.with_fix(switch_to_memberlist().filter(|_| has_list)));
    }
    let factor = config.replication_factor()?;
    if factor < 2 || config.ingesters().is_some() {
        return None;
    }
    let fix = if has_list { switch_to_memberlist() } else { config.fix_replication_factor(1) };
    let required = push_quorum(factor);
    Some(config.finding_for("INMEMORY", &key, &[("factor", &factor), ("required", &required)]).with_fix(fix))
}

fn memberlist_unused(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_listed = config.is_explicit(JOIN_MEMBERS_KEY) && !config.value(JOIN_MEMBERS_KEY).is_empty();
    let stores: Vec<_> = config.rings().into_iter().map(|ring| config.store(ring)).collect();
    if !is_listed || stores.iter().any(|store| matches!(store, None | Some("memberlist" | "multi"))) {
        return None;
    }
    let store = stores.first().copied().flatten()?;
    let key = RINGS[0].key("kvstore.store");
    let edit_key = if config.is_explicit(&key) { key.as_str() } else { COMMON_STORE_KEY };
    Some(config.finding_for(
        "MEMBERLIST-UNUSED",
        config.key_with_line(&key, JOIN_MEMBERS_KEY),
        &[("store", &store), ("place", &edit_key)],
    ))
}

fn mixed_stores(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let store = config.store(&RINGS[0])?;
    let is_other = |ring: &&RingSection| config.store(ring).is_some_and(|other| other != store);
    let others: Vec<_> = config.rings().into_iter().filter(is_other).collect();
    let (ingester_key, other_key) = (RINGS[0].key("kvstore.store"), others.first()?.key("kvstore.store"));
    // Only explicit settings are a mistake, not defaults that are never used.
    if !others.iter().any(|ring| config.is_explicit(&ring.key("kvstore.store")))
        && !config.is_explicit(&ingester_key)
    {
        return None;
    }
    let names = others
        .iter()
        .map(|ring| format!("the {} ring in {}", ring.kind.name(), config.store(ring).unwrap_or("?")));
    let names = names.collect::<Vec<_>>().join(", ");
    let edits = others.iter().map(|ring| config.set(&ring.key("kvstore.store"), store));
    let finding = config.finding_for(
        "STORE-MIXED",
        config.key_with_line(&other_key, &ingester_key),
        &[("store", &store), ("others", &names)],
    );
    Some(finding.with_fix(config.fix(edits)))
}

/// Without any setting, the store defaults to Consul.
fn no_store_configured(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let key = RINGS[0].key("kvstore.store");
    let is_default = config.values.get(key.as_str())?.origin == ValueOrigin::Default;
    let is_complete = config.file.at("schema_config").is_some() && config.file.at("server").is_some();
    let is_consul = config.text(&key) == Some("consul") && config.text("target") == Some("all");
    let is_single = config.replication_factor() == Some(1);
    (is_default && is_consul && is_complete && !config.is_helm()).then(|| {
        finding("STORE-NONE", None, &[])
            .with_fix(config.fix_value(COMMON_STORE_KEY, "inmemory").filter(|_| is_single))
    })
}
