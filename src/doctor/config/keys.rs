//! The keys of Loki's configuration, of its chart's values and of their neighbours, from `keys.json`, which can be extended
//! without Rust. And the flags that set keys.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

const EMBEDDED: &str = include_str!("keys.json");

/// Lists of keys. Some have paths, such as `storage.trace`.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Keys {
    /// All sections that a release of Loki has or had.
    // This makes every list borrow its words from the file.
    #[serde(borrow)]
    pub(super) sections: Vec<&'static str>,
    /// What people write instead of a key of Loki, and the key.
    pub(super) misnamed: BTreeMap<&'static str, &'static str>,
    /// Settings of hashicorp's library that can't be changed in Loki.
    pub(super) not_settable: Vec<&'static str>,
    /// Sections of Promtail's configuration, which is often mounted in the place of Loki's.
    pub(super) promtail: Vec<&'static str>,
    /// Top-level keys that only Loki's configuration has.
    pub(super) only_loki: Vec<&'static str>,
    /// Top-level keys that only the chart's values have.
    pub(super) only_chart: Vec<&'static str>,
    /// Top-level keys that both have.
    pub(super) loki_and_chart: Vec<&'static str>,
    /// Keys that are enough to know a mapping inside another document.
    pub(super) telling: Vec<&'static str>,
    /// What the chart's values have below `loki`.
    pub(super) below_loki: Vec<&'static str>,
    /// What only Loki has, even if the rest looks like another database.
    pub(super) never_a_sibling: Vec<&'static str>,
    /// What only Tempo has.
    pub(super) tempo: Vec<&'static str>,
    /// What only Cortex has, among them the names that Loki gave up before its first release.
    pub(super) cortex: Vec<&'static str>,
    /// What only Mimir has.
    pub(super) mimir: Vec<&'static str>,
    /// What Mimir and Cortex have, and Loki has not.
    pub(super) mimir_or_cortex: Vec<&'static str>,
    /// Values of today's chart below its own name, in those of a parent chart.
    pub(super) chart_loki: Vec<&'static str>,
    /// What only the values of the old chart `loki-distributed` have.
    pub(super) chart_loki_distributed: Vec<&'static str>,
    /// What the old chart `loki-stack` has beside `loki`.
    pub(super) chart_loki_stack: Vec<&'static str>,
    /// Keys whose values hold no secrets, besides those of rings, so that a fix may show their lines.
    pub(super) shown_in_fixes: Vec<&'static str>,
    /// Flags that aren't named like the key that they set.
    flags: BTreeMap<&'static str, &'static str>,
}

pub(super) static KEYS: LazyLock<Keys> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

/// The flag that sets a key, without its dash.
pub(super) fn flag(key: &str) -> String {
    let dashed = |text: &str| text.replace('_', "-");
    if let Some(flag) = KEYS.flags.get(key) {
        return (*flag).to_owned();
    }
    const PREFIXES: [(&str, &str); 4] = [
        ("common.ring.", "common.storage.ring."),
        ("compactor.compactor_ring.", "compactor.ring."),
        ("query_scheduler.scheduler_ring.", "query-scheduler.ring."),
        ("frontend_worker.", "querier."),
    ];
    for (section, prefix) in
        [("ingester.lifecycler.", ""), ("pattern_ingester.lifecycler.", "pattern-ingester.")]
    {
        if let Some(name) = key.strip_prefix(section) {
            return lifecycler(name, prefix);
        }
    }
    let (prefix, name) = PREFIXES
        .iter()
        .find_map(|(section, prefix)| Some((*prefix, key.strip_prefix(section)?)))
        .unwrap_or(("", key));
    format!("{prefix}{}", dashed(&name.replace("kvstore.", "")))
}

/// The flags of ingesters, which are older than their keys.
fn lifecycler(name: &str, prefix: &str) -> String {
    let own = if prefix.is_empty() { "ingester." } else { prefix };
    match name {
        "ring.kvstore.store" if prefix.is_empty() => "ring.store".into(),
        "ring.kvstore.prefix" if prefix.is_empty() => "ring.prefix".into(),
        "ring.kvstore.store" => format!("{prefix}store"),
        "ring.kvstore.prefix" => format!("{prefix}prefix"),
        "ring.heartbeat_timeout" => format!("{prefix}ring.heartbeat-timeout"),
        "ring.replication_factor" => format!("{prefix}distributor.replication-factor"),
        "ring.zone_awareness_enabled" => format!("{prefix}distributor.zone-awareness-enabled"),
        "ring.excluded_zones" => format!("{prefix}distributor.excluded-zones"),
        "interface_names" => format!("{own}lifecycler.interface"),
        "address" => format!("{own}lifecycler.addr"),
        "port" => format!("{own}lifecycler.port"),
        "id" => format!("{own}lifecycler.ID"),
        name => format!("{own}{}", name.replace('_', "-")),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::Value;

    use super::*;
    use crate::dskit::settings::{KVSTORE, SECTIONS};

    #[test]
    fn flags_are_called_as_loki_prints_them() {
        for (key, name) in [
            ("memberlist.cluster_label", "memberlist.cluster-label"),
            ("common.ring.kvstore.store", "common.storage.ring.store"),
            ("compactor.compactor_ring.kvstore.store", "compactor.ring.store"),
            ("query_scheduler.scheduler_ring.heartbeat_period", "query-scheduler.ring.heartbeat-period"),
            ("index_gateway.ring.kvstore.store", "index-gateway.ring.store"),
            ("ingester.lifecycler.ring.kvstore.store", "ring.store"),
            ("ingester.lifecycler.availability_zone", "ingester.availability-zone"),
            ("ingester.lifecycler.id", "ingester.lifecycler.ID"),
            ("pattern_ingester.lifecycler.ring.kvstore.store", "pattern-ingester.store"),
            ("server.grpc_listen_address", "server.grpc-listen-address"),
            ("frontend_worker.scheduler_address", "querier.scheduler-address"),
            ("target", "target"),
        ] {
            assert_eq!(flag(key), name);
        }
    }

    #[test]
    fn the_built_in_lists_have_each_key_once() {
        assert!(!serde_json::from_str::<Keys>(EMBEDDED).unwrap().sections.is_empty());
        for (name, list) in serde_json::from_str::<BTreeMap<String, Value>>(EMBEDDED).unwrap() {
            let mut known = BTreeSet::new();
            for key in list.as_array().into_iter().flatten() {
                assert!(key.as_str().is_some_and(|key| !key.trim().is_empty()), "{name} has an empty key");
                assert!(known.insert(key.as_str()), "{name} has {key} twice");
            }
        }
    }

    #[test]
    fn the_built_in_lists_tell_loki_from_its_chart() {
        let Keys { sections, only_loki, only_chart, loki_and_chart, .. } = &*KEYS;
        for key in only_loki.iter().chain(loki_and_chart) {
            assert!(sections.contains(key), "{key} is missing in `sections`");
            assert!(!only_chart.contains(key), "{key} is also in `only_chart`");
        }
        let both = only_loki.iter().find(|key| loki_and_chart.contains(key));
        assert_eq!(both, None, "is in `only_loki` and in `loki_and_chart`");
    }

    #[test]
    fn a_built_in_wrong_name_leads_to_a_key_that_exists() {
        let nested = SECTIONS.iter().flat_map(|section| section.names());
        let known = BTreeSet::from_iter(nested.chain(KVSTORE).chain(KEYS.sections.iter().copied()));
        for (written, key) in &KEYS.misnamed {
            assert!(known.contains(key), "`misnamed`: {written} leads to {key}, which is no key");
            assert!(!known.contains(written), "`misnamed`: {written} is a key itself");
        }
    }
}
