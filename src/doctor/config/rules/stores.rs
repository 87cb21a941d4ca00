//! Checks where the rings are kept.

use super::{Config, finding};
use crate::base::text::plain_plural;
use crate::doctor::config::Severity::Look;
use crate::doctor::config::{Finding, Origin};
use crate::dskit::ring::push_quorum;
use crate::dskit::settings::{RINGS, RingPlace};

const COMMON: &str = "common.ring.kvstore.store";
const MEMBERS: &str = "memberlist.join_members";

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    let before = findings.len();
    findings.extend(common_ring(config));
    findings.extend(alone(config));
    if findings.len() == before {
        findings.extend(unused(config));
        findings.extend(mixed(config));
        findings.extend(nothing(config));
    }
}

/// Setting anything in `common.ring` also sets its store, which defaults to Consul.
fn common_ring(config: &Config<'_>) -> Option<Finding> {
    let key = RINGS[0].key("kvstore.store");
    let Origin::Derived { from, line } = &config.values.get(key.as_str())?.origin else { return None };
    let is_forgotten = from.starts_with("common.")
        && config.values.get(COMMON)?.origin == Origin::Default
        && config.text(&key) == Some("consul")
        && !config.value(MEMBERS).is_empty();
    let found = is_forgotten.then(|| config.found("COMMON-RING-STORE", from, &[("from", from)]))?;
    // That common.instance_addr affects common.ring comes from the source code; the rest is documented.
    let severity = if from.starts_with("common.ring.") { found.severity } else { Look };
    Some(Finding { severity, line: *line, ..found })
}

/// Processes cannot share a ring in memory.
fn alone(config: &Config<'_>) -> Option<Finding> {
    let key = RINGS[0].key("kvstore.store");
    if config.text(&key) != Some("inmemory") {
        return None;
    }
    let members = config.list(MEMBERS).is_some_and(|members| !members.is_empty());
    let has_list = members && (config.is_given(MEMBERS) || config.is_helm());
    let memberlist = || config.fix_by(if config.is_given(&key) { &key } else { COMMON }, "memberlist");
    if let Some(ingesters) = config.ingesters().filter(|ingesters| *ingesters > 1) {
        let count = plain_plural(ingesters, "ingester");
        return Some(config.found("INMEMORY/several", &key, &[("count", &count)]).fixed_by(memberlist()));
    }
    let target = config.text("target").filter(|target| !target.split(',').any(|one| one.trim() == "all"));
    if let Some(target) = target {
        let found = config.found("INMEMORY/target", &key, &[("target", &target)]);
        return Some(found.fixed_by(memberlist().filter(|_| has_list)));
    }
    let factor = config.replication_factor()?;
    if factor < 2 || config.ingesters().is_some() {
        return None;
    }
    let fix = if has_list { memberlist() } else { config.fix_factor(1) };
    let required = push_quorum(factor);
    Some(config.found("INMEMORY", &key, &[("factor", &factor), ("required", &required)]).fixed_by(fix))
}

fn unused(config: &Config<'_>) -> Option<Finding> {
    let is_listed = config.is_given(MEMBERS) && !config.value(MEMBERS).is_empty();
    let stores = Vec::from_iter(config.rings().into_iter().map(|ring| config.store(ring)));
    if !is_listed || stores.iter().any(|store| matches!(store, None | Some("memberlist" | "multi"))) {
        return None;
    }
    let store = stores.first().copied().flatten()?;
    let key = RINGS[0].key("kvstore.store");
    let place = if config.is_given(&key) { key.as_str() } else { COMMON };
    Some(config.found(
        "MEMBERLIST-UNUSED",
        config.with_line(&key, MEMBERS),
        &[("store", &store), ("place", &place)],
    ))
}

fn mixed(config: &Config<'_>) -> Option<Finding> {
    let store = config.store(&RINGS[0])?;
    let is_other = |ring: &&RingPlace| config.store(ring).is_some_and(|other| other != store);
    let others = Vec::from_iter(config.rings().into_iter().filter(is_other));
    let (own, first) = (RINGS[0].key("kvstore.store"), others.first()?.key("kvstore.store"));
    // Only explicit settings are a mistake, not defaults that are never used.
    if !others.iter().any(|ring| config.is_given(&ring.key("kvstore.store"))) && !config.is_given(&own) {
        return None;
    }
    let names = others
        .iter()
        .map(|ring| format!("the {} ring in {}", ring.kind.name(), config.store(ring).unwrap_or("?")));
    let names = names.collect::<Vec<_>>().join(", ");
    let edits = others.iter().map(|ring| config.set(&ring.key("kvstore.store"), store));
    let found =
        config.found("STORE-MIXED", config.with_line(&first, &own), &[("store", &store), ("others", &names)]);
    Some(found.fixed_by(config.fix(edits)))
}

/// Without any setting it is Consul as well.
fn nothing(config: &Config<'_>) -> Option<Finding> {
    let key = RINGS[0].key("kvstore.store");
    let is_default = config.values.get(key.as_str())?.origin == Origin::Default;
    let is_whole = config.file.at("schema_config").is_some() && config.file.at("server").is_some();
    let is_consul = config.text(&key) == Some("consul") && config.text("target") == Some("all");
    let is_single = config.replication_factor() == Some(1);
    (is_default && is_consul && is_whole && !config.is_helm()).then(|| {
        finding("STORE-NONE", None, &[]).fixed_by(config.fix_by(COMMON, "inmemory").filter(|_| is_single))
    })
}
