//! The Helm values that decide how an upgrade restarts ingesters, and whether their data survives it.

use ringside_cluster::version::Version;

use super::{get_bool, versions};
use crate::syntax::yaml::Subtree;
use crate::value::parse_bool;
use crate::{ConfigValue, EffectiveValue, ValueOrigin};

/// The Helm values that determine how the ingesters are rolled out, each with the line that sets it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RolloutSettings {
    /// The chart version whose defaults are used.
    pub release: String,
    /// Whether the input states the chart version explicitly. If it doesn't, the version is a guess.
    pub is_named: bool,
    /// The prefix of the pod names.
    pub prefix: String,
    /// `RollingUpdate` or `OnDelete`. The key is empty if this chart version has no setting for it.
    pub strategy: EffectiveValue,
    /// Whether the rollout operator is enabled. It restarts pods by deleting them zone by zone.
    pub operator: EffectiveValue,
    /// Whether the ingesters run in three zones. This only applies if they have pods of their own, as in the
    /// `Distributed` mode.
    pub zones: EffectiveValue,
    /// The percentage of a zone's pods that the rollout operator deletes at once.
    pub percent_at_once: EffectiveValue,
    /// Whether the ingesters' volumes outlive their pods.
    pub persistence: EffectiveValue,
    /// `terminationGracePeriodSeconds`.
    pub grace_seconds: EffectiveValue,
    /// The state of the zone migration, if one is enabled: ingesters without zones then run alongside the
    /// zoned ones.
    pub migration: Option<ZoneMigration>,
}

/// The progress of a migration to zoned ingesters (`ingester.zoneAwareReplication.migration`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ZoneMigration {
    /// Number of ingesters without zones; `None` if unknown.
    pub old: Option<usize>,
    /// Whether distributors spread replicas over the zones (`writePath`).
    pub pushes: bool,
    /// Whether queriers assume that replicas are spread over the zones (`readPath`).
    pub queries: bool,
}

impl RolloutSettings {
    /// Reads the settings for a component, such as `write`.
    pub(crate) fn from_values(
        values: Subtree<'_>,
        chart_version: Version,
        component: &str,
        is_zoned: bool,
    ) -> Self {
        let (section, strategy_default) = versions::strategy_key(chart_version, component, is_zoned);
        let strategy_key = section.map(|section| format!("{section}.type")).unwrap_or_default();
        let persistence_key = match component {
            "write" => "write.persistence.volumeClaimsEnabled".to_owned(),
            other => format!("{other}.persistence.enabled"),
        };
        let default_grace_seconds = versions::default_grace_secs(component) as i64;
        let read_setting = |key: &str, default: ConfigValue| chart_setting(values, key, default);
        let migration_flag = |name: &str| {
            get_bool(values, &format!("ingester.zoneAwareReplication.migration.{name}"), false) == Some(true)
        };
        let unzoned_count =
            || usize::try_from(read_setting("ingester.replicas", ConfigValue::Int(0)).value.as_int()?).ok();
        let migration = (is_zoned && migration_flag("enabled")).then(|| ZoneMigration {
            old: unzoned_count(),
            pushes: migration_flag("writePath"),
            queries: migration_flag("readPath"),
        });
        Self {
            release: chart_version.to_string(),
            is_named: false,
            prefix: full_name(values),
            strategy: read_setting(&strategy_key, ConfigValue::Text(strategy_default.to_owned())),
            operator: read_setting("rollout_operator.enabled", ConfigValue::Bool(false)),
            zones: read_setting("ingester.zoneAwareReplication.enabled", ConfigValue::Bool(true)),
            percent_at_once: read_setting(
                "ingester.zoneAwareReplication.maxUnavailablePct",
                ConfigValue::Int(33),
            ),
            persistence: read_setting(&persistence_key, ConfigValue::Bool(component != "ingester")),
            migration,
            grace_seconds: read_setting(
                &format!("{component}.terminationGracePeriodSeconds"),
                ConfigValue::Int(default_grace_seconds),
            ),
        }
    }
}

/// Reads the Helm value at `key`, and parses it as the same type as `default`.
fn chart_setting(values: Subtree<'_>, key: &str, default: ConfigValue) -> EffectiveValue {
    let entry =
        values.entry_at(key).filter(|entry| !key.is_empty() && !values.tree.node(entry.value.node).is_null());
    let (value, origin) = match entry {
        None => (default, ValueOrigin::Default),
        Some(entry) => {
            let value = values.tree.node(entry.value.node).literal().and_then(|text| match default {
                ConfigValue::Bool(_) => parse_bool(text).map(ConfigValue::Bool),
                ConfigValue::Int(_) => text.parse().ok().map(ConfigValue::Int),
                _ => Some(ConfigValue::Text(text.to_owned())),
            });
            (value.unwrap_or(ConfigValue::Unknown), ValueOrigin::Given { line: entry.line })
        }
    };
    EffectiveValue { key: key.to_owned(), value, origin, note: "from the chart".into() }
}

/// Computes the chart's `loki.fullname` for a Helm release named `loki`.
fn full_name(values: Subtree<'_>) -> String {
    let text_value = |key: &str| values.node_at(key)?.literal().filter(|name| !name.is_empty());
    let name_override = text_value("nameOverride").filter(|name| !"loki".contains(name));
    let default = name_override.map_or("loki".into(), |name| format!("loki-{name}"));
    text_value("fullnameOverride").map_or(default, str::to_owned)
}
