//! Describes a cluster by a report's effective values. Those are for one process, and for one version of a chart.

use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning, Unit};
use ringside_cluster::facts::{ClusterFacts, Fact, Named};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::go::duration;
use ringside_engine::sim::{Options, StoreKind};

use crate::value::{ConfigValue, parse_bool, parse_int};
use crate::{ConfigReport, FACTOR_KEY, ValueOrigin};

pub(crate) const TIMEOUT_FLAG: &str = "ingester.client.timeout";
pub(crate) const RETRIES_FLAG: &str = "querier.max-retries-per-request";
/// An older query frontend tries again at once, which bridges no gap.
pub(crate) const RETRIES_WAIT_SINCE: (u32, u32) = (3, 0);
pub(crate) const TOKENS_FILE_KEY: &str = "ingester.lifecycler.tokens_file_path";
pub(crate) const STORE_KEY: &str = "ingester.lifecycler.ring.kvstore.store";

/// Takes a value as Loki's configuration or a flag has it.
pub(crate) fn parse_tuned(setting: Tunable, text: &str) -> Tuned {
    let value = match setting.row().unit {
        Unit::Switch => parse_bool(text).map(ConfigValue::Bool),
        Unit::Count => parse_int(text).map(ConfigValue::Int),
        Unit::Milliseconds => duration::parse(text).ok().map(ConfigValue::Span),
    };
    match (setting, value) {
        // Without retries, there is still the first try.
        (Tunable::QueryTries, Some(ConfigValue::Int(0))) => Tuned::To(1),
        (_, value) => value.as_ref().map_or(Tuned::Unread, to_tuned),
    }
}

fn to_tuned(value: &ConfigValue) -> Tuned {
    match value {
        ConfigValue::Bool(is_on) => Tuned::switch(*is_on),
        ConfigValue::Int(count @ 0..) => Tuned::To((*count).try_into().unwrap_or(u32::MAX)),
        ConfigValue::Span(time) => Tuned::time(*time),
        _ => Tuned::Unread,
    }
}

fn has_tokens_file(report: &ConfigReport) -> bool {
    report.value(TOKENS_FILE_KEY).is_some_and(|path| !path.is_empty())
}

/// A report has neither the query frontend's retries nor the distributors' timeout.
pub fn read_tuning(report: &ConfigReport) -> Tuning {
    Tuning::from_fn(&|setting| {
        let Some(effective) = report.get(setting.row().key) else { return Tuned::Usual };
        let is_unset = effective.origin == ValueOrigin::Default;
        match (setting, &effective.value) {
            (_, ConfigValue::Unknown) if is_unset => Tuned::Usual,
            (Tunable::PersistTokens, _) if has_tokens_file(report) => Tuned::switch(true),
            (Tunable::PersistTokens, _) if is_unset => Tuned::Usual,
            (_, value) => to_tuned(value),
        }
    })
}

/// Gives `facts` the report's settings, with Loki's defaults for those that it doesn't know. Their tuning only gains
/// what it leaves open.
pub fn update_facts(facts: &mut ClusterFacts, report: &ConfigReport) {
    let usual = Options::default();
    let value = |key| report.value(key).unwrap_or(&ConfigValue::Unknown);
    let secs = |setting: Tunable| {
        let usual = u64::from(setting.default_number() / 1_000);
        let secs = value(setting.row().key).as_duration().map_or(usual, |time| time.as_secs());
        secs.min(u32::MAX.into()) as usize
    };

    let factor = value(FACTOR_KEY).as_int().map(|factor| factor.try_into().unwrap_or(0));
    facts.replication_factor.update(factor.unwrap_or(usual.replication_factor));
    facts.ring_store.update(value(STORE_KEY).as_text().and_then(StoreKind::named).unwrap_or(usual.store));
    facts.heartbeat_timeout_secs.update(secs(Tunable::ExactHeartbeatTimeout));
    facts.heartbeat_period_secs.update(secs(Tunable::ExactHeartbeatPeriod));

    let durability = &mut facts.durability;
    durability.has_wal.update(value("ingester.wal.enabled").as_bool() != Some(false));
    durability.flush_on_shutdown.update(value("ingester.wal.flush_on_shutdown").as_bool() == Some(true));

    facts.tuning = facts.tuning.or(&read_tuning(report));
}

/// The report decides what `facts` leave open. It says nothing about the number of pods or zones.
pub fn settle(facts: &ClusterFacts, report: &ConfigReport) -> ClusterShape {
    let switch = |key| report.value(key).and_then(ConfigValue::as_bool);
    let mut settled = facts.clone();
    update_facts(&mut settled, report);
    if settled.tuning.get(Tunable::PersistTokens) == Tuned::Usual {
        settled.tuning.set(Tunable::PersistTokens, Tuned::switch(has_tokens_file(report)));
    }

    let durability = &mut settled.durability;
    if facts.durability.flush_on_shutdown.as_read().is_some() {
        durability.flush_on_shutdown = facts.durability.flush_on_shutdown.clone();
    }
    if durability.grace_secs.as_read().is_none() {
        let of_chart = report.topology.as_ref().and_then(|it| it.updates.grace_seconds.value.as_int());
        let usual = Options::default().deployment.termination_grace_period.0.as_secs() as usize;
        durability.grace_secs =
            Fact::Default(of_chart.and_then(|secs| secs.try_into().ok()).unwrap_or(usual));
    }

    ClusterShape {
        zones: 1,
        is_zone_aware: switch("ingester.lifecycler.ring.zone_awareness_enabled") == Some(true),
        given_unregister: Some(switch("ingester.lifecycler.unregister_on_shutdown") != Some(false)),
        // The caller lays out the pods, which may change the defaults.
        tuning: settled.tuning,
        ..ClusterShape::settle(&settled)
    }
}
