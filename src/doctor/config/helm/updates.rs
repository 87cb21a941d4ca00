//! How an upgrade of the chart restarts ingesters, and what they keep meanwhile.

use super::versions;
use super::versions::Release;
use crate::doctor::config::syntax::yaml::Values;
use crate::doctor::config::value::truth;
use crate::doctor::config::{EffectiveValue, Origin, Value};

/// The settings that decide it, each with its line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Updates {
    /// The release of the chart whose rules these are.
    pub release: String,
    /// Whether the text names that release. Otherwise it is a guess.
    pub is_named: bool,
    /// The start of the pods' names.
    pub prefix: String,
    /// `RollingUpdate` or `OnDelete`. The key is empty if this release has none for it.
    pub strategy: EffectiveValue,
    /// Whether the rollout operator runs, which deletes pods zone by zone.
    pub operator: EffectiveValue,
    /// Whether ingesters run in three zones, if they are pods of their own.
    pub zones: EffectiveValue,
    /// How many pods of a zone it deletes at the same time, in percent.
    pub percent_at_once: EffectiveValue,
    /// Whether the ingesters' volumes outlive their pods.
    pub persistence: EffectiveValue,
    /// How many seconds a pod has to stop.
    pub grace_seconds: EffectiveValue,
    /// If the values keep ingesters without zones beside those in zones.
    pub migration: Option<Migration>,
}

/// How far the move to ingesters in zones is (`ingester.zoneAwareReplication.migration`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Migration {
    /// Number of ingesters without zones; `None` if unknown.
    pub old: Option<usize>,
    /// Whether distributors spread copies over the zones.
    pub pushes: bool,
    /// Whether queriers rely on that.
    pub queries: bool,
}

/// From this release on, every kind of pod has its `strategy`.
const STRATEGIES: Release = (18, 5, 0);

impl Updates {
    /// For pods of the kind with this name, such as `write`.
    pub(crate) fn of(values: Values<'_>, release: Release, kind: &str, is_zoned: bool) -> Self {
        let usual = "RollingUpdate";
        let known = versions::zone_update(release).filter(|_| kind == "ingester");
        let (key, default) = match known {
            _ if release >= STRATEGIES => (format!("{kind}.strategy.type"), usual),
            Some(known) if is_zoned || !known.value.is_empty() => (known.value.clone(), known.is.as_str()),
            _ => (String::new(), usual),
        };
        let persistence = match kind {
            "write" => "write.persistence.volumeClaimsEnabled".to_owned(),
            kind => format!("{kind}.persistence.enabled"),
        };
        let grace = if kind == "singleBinary" { 30 } else { 300 };
        let set = |key: &str, default: Value| setting(values, key, default);
        let moves = |name: &str| {
            let key = format!("ingester.zoneAwareReplication.migration.{name}");
            set(&key, Value::Bool(false)).value == Value::Bool(true)
        };
        let old = || usize::try_from(set("ingester.replicas", Value::Int(0)).value.as_int()?).ok();
        let migration = (is_zoned && moves("enabled")).then(|| Migration {
            old: old(),
            pushes: moves("writePath"),
            queries: moves("readPath"),
        });
        Self {
            release: versions::shown(release),
            is_named: false,
            prefix: prefix(values),
            strategy: set(&key, Value::Text(default.to_owned())),
            operator: set("rollout_operator.enabled", Value::Bool(false)),
            zones: set("ingester.zoneAwareReplication.enabled", Value::Bool(true)),
            percent_at_once: set("ingester.zoneAwareReplication.maxUnavailablePct", Value::Int(33)),
            persistence: set(&persistence, Value::Bool(kind != "ingester")),
            migration,
            grace_seconds: set(&format!("{kind}.terminationGracePeriodSeconds"), Value::Int(grace)),
        }
    }
}

/// One of the chart's own values. It has the type of its default.
fn setting(values: Values<'_>, key: &str, default: Value) -> EffectiveValue {
    let entry =
        values.at(key).filter(|entry| !key.is_empty() && !values.tree.node(entry.value.node).is_null());
    let (value, origin) = match entry {
        None => (default, Origin::Default),
        Some(entry) => {
            let node = values.tree.node(entry.value.node);
            let text = node.text().filter(|_| !node.is_template);
            let value = text.and_then(|text| match default {
                Value::Bool(_) => truth(text).map(Value::Bool),
                Value::Int(_) => text.parse().ok().map(Value::Int),
                _ => Some(Value::Text(text.to_owned())),
            });
            (value.unwrap_or(Value::Unknown), Origin::Given { line: entry.line })
        }
    };
    EffectiveValue { key: key.to_owned(), value, origin, note: "from the chart".into() }
}

/// The chart's `loki.fullname`, for a release that is called `loki`.
fn prefix(values: Values<'_>) -> String {
    let text = |key: &str| match setting(values, key, Value::Text(String::new())).value {
        Value::Text(name) => Some(name).filter(|name| !name.is_empty()),
        _ => None,
    };
    let named = text("nameOverride").filter(|name| !"loki".contains(name.as_str()));
    text("fullnameOverride").or_else(|| named.map(|name| format!("loki-{name}"))).unwrap_or("loki".into())
}
