//! Checks the key-value stores that hold the rings.

use ringside_engine::dskit::settings::{RINGS, RingSection};

use super::{JOIN_MEMBERS_KEY, RuleContext, build_finding};
use crate::Severity::Look;
use crate::helm::DeploymentMode;
use crate::{ConfigFinding, ValueOrigin};

const COMMON_STORE_KEY: &str = "common.ring.kvstore.store";
const STORE_KEY: &str = "ingester.lifecycler.ring.kvstore.store";

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let count_before = findings.len();
    findings.extend(check_implicit_consul(context));
    findings.extend(check_inmemory_ring(context));
    if findings.len() == count_before {
        findings.extend(check_memberlist_unused(context));
        findings.extend(check_mixed_stores(context));
        findings.extend(check_forgotten_address(context).or_else(|| check_no_store(context)));
    }
}

/// Reports a ring that ends up in Consul by accident: setting anything in `common.ring` also applies its
/// store, which defaults to Consul.
fn check_implicit_consul(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let ValueOrigin::Derived { from, line } = &context.values.get(STORE_KEY)?.origin else { return None };
    let is_accidental_consul = from.starts_with("common.")
        && context.values.get(COMMON_STORE_KEY)?.origin == ValueOrigin::Default
        && context.text(STORE_KEY) == Some("consul")
        && !context.value(JOIN_MEMBERS_KEY).is_empty();
    let finding =
        is_accidental_consul.then(|| context.finding_for("COMMON-RING-STORE", from, &[("from", from)]))?;
    // The effect of `common.instance_addr` on `common.ring` is only known from Loki's source, so it gets a
    // lower severity than the documented cases.
    let severity = if from.starts_with("common.ring.") { finding.severity } else { Look };
    Some(ConfigFinding { severity, line: *line, ..finding })
}

fn key_to_edit(context: &RuleContext<'_>) -> &'static str {
    if context.is_explicit(STORE_KEY) { STORE_KEY } else { COMMON_STORE_KEY }
}

/// Reports an in-memory ring in a cluster of several processes, which cannot share it.
fn check_inmemory_ring(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    if context.text(STORE_KEY) != Some("inmemory") {
        return None;
    }
    let has_join_members = context.list(JOIN_MEMBERS_KEY).is_some_and(|members| !members.is_empty());
    let has_join_list = has_join_members && (context.is_explicit(JOIN_MEMBERS_KEY) || context.is_helm());
    let switch_to_memberlist = || context.fix_value(key_to_edit(context), "memberlist");
    let target = context.text("target").filter(|target| !target.split(',').any(|name| name.trim() == "all"));
    let has_separate_readers = context.topology().is_some_and(|topology| {
        matches!(topology.mode, DeploymentMode::SimpleScalable | DeploymentMode::Distributed)
            && topology.ingesters == Some(1)
    });
    let (rule, fix) = match context.ingester_count() {
        Some(2..) => ("INMEMORY/several", switch_to_memberlist()),
        _ if target.is_some() => ("INMEMORY/target", switch_to_memberlist().filter(|_| has_join_list)),
        _ if has_separate_readers => ("INMEMORY/readers", switch_to_memberlist()),
        _ if context.file.startup.is_one_cluster => ("INMEMORY/processes", None),
        count if count.is_some() || context.replication_factor()? < 2 => return None,
        _ if has_join_list => ("INMEMORY", switch_to_memberlist()),
        _ => ("INMEMORY", context.fix_value("factor", "1")),
    };
    Some(context.finding_for(rule, STORE_KEY, &[("target", &target.unwrap_or_default())]).with_fix(fix))
}

/// Reports `join_members` that is set although no ring is stored in memberlist.
fn check_memberlist_unused(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let has_join_list = context.is_explicit(JOIN_MEMBERS_KEY) && !context.value(JOIN_MEMBERS_KEY).is_empty();
    let stores: Vec<_> = context.enabled_rings().into_iter().map(|ring| context.kv_store(ring)).collect();
    if !has_join_list || stores.iter().any(|store| matches!(store, None | Some("memberlist" | "multi"))) {
        return None;
    }
    let store = stores.first().copied().flatten()?;

    Some(context.finding_for(
        "MEMBERLIST-UNUSED",
        context.key_with_line(STORE_KEY, JOIN_MEMBERS_KEY),
        &[("store", &store), ("place", &key_to_edit(context))],
    ))
}

/// Reports rings that use a different store than the ingesters' ring.
fn check_mixed_stores(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let store = context.kv_store(&RINGS[0])?;
    let uses_other_store = |ring: &&RingSection| context.kv_store(ring).is_some_and(|other| other != store);
    let other_rings: Vec<_> = context.enabled_rings().into_iter().filter(uses_other_store).collect();
    let other_keys: Vec<_> = other_rings.iter().map(|ring| ring.key_path("kvstore.store")).collect();
    let key = context.key_with_line(other_keys.first()?, STORE_KEY);
    // Only report stores that the user set explicitly. A differing default may never be used.
    if !other_keys.iter().any(|key| context.is_explicit(key)) && !context.is_explicit(STORE_KEY) {
        return None;
    }
    let names = other_rings
        .iter()
        .map(|ring| format!("the {} ring in {}", ring.kind.name(), context.kv_store(ring).unwrap_or("?")));
    let names = names.collect::<Vec<_>>().join(", ");
    let edits = other_keys.iter().map(|key| context.edit_to_set(key, store));
    let finding = context.finding_for("STORE-MIXED", key, &[("store", &store), ("others", &names)]);
    Some(finding.with_fix(context.build_fix(edits)))
}

/// Reports that another ring has the address of the store, while that of the ingesters is left without.
fn check_forgotten_address(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (setting, rule) = match context.text(STORE_KEY)? {
        "consul" => ("kvstore.consul.host", "STORE-NONE/host"),
        "etcd" => ("kvstore.etcd.endpoints", "STORE-NONE/endpoints"),
        _ => return None,
    };
    if ["consul.hostname", "etcd.endpoints"].iter().any(|flag| context.file.startup.flags.contains_key(*flag))
    {
        return None;
    }
    let own_keys = [format!("ingester.lifecycler.ring.{setting}"), format!("common.ring.{setting}")];
    let mut other_keys = RINGS[1..].iter().map(|ring| ring.key_path(setting));
    let (key, entry) = other_keys.find_map(|key| context.file.entry_at(&key).map(|entry| (key, entry)))?;
    (!context.is_helm() && own_keys.iter().all(|key| context.file.entry_at(key).is_none()))
        .then(|| build_finding(rule, Some(entry.line), &[("other", &key)]))
}

/// Reports a complete configuration that sets no store, so that the store defaults to Consul.
fn check_no_store(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_default = context.values.get(STORE_KEY)?.origin == ValueOrigin::Default;
    let is_complete =
        context.file.entry_at("schema_config").is_some() && context.file.entry_at("server").is_some();
    let is_consul = context.text(STORE_KEY) == Some("consul") && context.text("target") == Some("all");
    let is_unreplicated = context.replication_factor() == Some(1);
    (is_default && is_consul && is_complete && !context.is_helm()).then(|| {
        context
            .finding_for("STORE-NONE", STORE_KEY, &[])
            .with_fix(context.fix_value(COMMON_STORE_KEY, "inmemory").filter(|_| is_unreplicated))
    })
}
