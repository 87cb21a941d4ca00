//! Lists the keys of Loki's configuration, of its Helm chart's values and of related products, and maps keys
//! to command-line flags. The lists are in `keys.json`, which can be extended without writing Rust.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

/// The contents of `keys.json`. Some entries are dotted paths, such as `storage.trace`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct KeyLists {
    /// All top-level sections of any Loki version.
    // `borrow` lets every list borrow its strings from the embedded file.
    #[serde(borrow)]
    pub(super) sections: Vec<&'static str>,
    /// Maps common wrong key names to Loki's actual keys.
    pub(super) misnamed: BTreeMap<&'static str, &'static str>,
    /// Settings of hashicorp/memberlist that Loki doesn't expose.
    pub(super) not_settable: Vec<&'static str>,
    /// Sections of Promtail's configuration, which is often mounted instead of Loki's by mistake.
    pub(super) promtail: Vec<&'static str>,
    /// Top-level keys that only Loki's configuration has.
    pub(super) only_loki: Vec<&'static str>,
    /// Top-level keys that only the chart's values have.
    pub(super) only_chart: Vec<&'static str>,
    /// Top-level keys that both Loki's configuration and the chart's values have.
    pub(super) loki_and_chart: Vec<&'static str>,
    /// Distinctive keys, which identify a Loki configuration that is nested in another document.
    pub(super) telling: Vec<&'static str>,
    /// Keys below `loki` in the chart's values.
    pub(super) below_loki: Vec<&'static str>,
    /// Keys that Loki has but Mimir, Tempo and Cortex don't. They identify a Loki configuration even if the
    /// rest looks like one of those products.
    pub(super) never_a_sibling: Vec<&'static str>,
    /// Keys that only Tempo has.
    pub(super) tempo: Vec<&'static str>,
    /// Keys that only Cortex has, including names that Loki dropped before its first release.
    pub(super) cortex: Vec<&'static str>,
    /// Keys that only Mimir has.
    pub(super) mimir: Vec<&'static str>,
    /// Keys that Mimir and Cortex have, but Loki doesn't.
    pub(super) mimir_or_cortex: Vec<&'static str>,
    /// Keys that identify the `loki` chart's values when it is used as a subchart, so that they are nested
    /// under its name in a parent chart's values.
    pub(super) chart_loki: Vec<&'static str>,
    /// Keys that only the legacy chart `loki-distributed` has.
    pub(super) chart_loki_distributed: Vec<&'static str>,
    /// Keys that the legacy chart `loki-stack` has next to `loki`.
    pub(super) chart_loki_stack: Vec<&'static str>,
    /// The keys of `limits_config` in any Loki from 2.9 to 3.7.
    pub(super) limits: Vec<&'static str>,
    /// Keys other than ring settings whose values hold no secrets, so that a fix may show their lines.
    pub(super) shown_in_fixes: Vec<&'static str>,
    /// Maps keys to flags, for the flags whose names can't be derived from the key. Many are the
    /// lifecyclers', because their flags predate their YAML keys.
    flags: BTreeMap<&'static str, &'static str>,
}

pub(super) static KEY_LISTS: LazyLock<KeyLists> =
    LazyLock::new(|| serde_json::from_str(include_str!("keys.json")).expect("keys.json is valid"));

/// Returns the name of the flag that sets a key, without the leading dash.
pub(super) fn flag_name(key: &str) -> String {
    if let Some(flag) = KEY_LISTS.flags.get(key) {
        return (*flag).to_owned();
    }
    const PREFIXES: [(&str, &str); 6] = [
        ("ingester.lifecycler.", "ingester."),
        ("pattern_ingester.lifecycler.", "pattern-ingester."),
        ("common.ring.", "common.storage.ring."),
        ("compactor.compactor_ring.", "compactor.ring."),
        ("query_scheduler.scheduler_ring.", "query-scheduler.ring."),
        ("frontend_worker.", "querier."),
    ];
    let (prefix, name) = PREFIXES
        .iter()
        .find_map(|(section, prefix)| Some((*prefix, key.strip_prefix(section)?)))
        .unwrap_or(("", key));
    format!("{prefix}{}", name.replace("kvstore.", "").replace('_', "-"))
}

/// `list` has spaces between its words.
pub(crate) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ringside_engine::dskit::settings::{KVSTORE_KEYS, SECTIONS};
    use serde_json::Value;

    use super::*;

    #[test]
    fn flag_names_match_those_in_loki() {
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
            assert_eq!(flag_name(key), name);
        }
    }

    #[test]
    fn the_built_in_lists_have_each_key_once() {
        assert!(!serde_json::from_str::<KeyLists>(include_str!("keys.json")).unwrap().sections.is_empty());
        for (name, list) in
            serde_json::from_str::<BTreeMap<String, Value>>(include_str!("keys.json")).unwrap()
        {
            let mut seen = BTreeSet::new();
            for key in list.as_array().into_iter().flatten() {
                assert!(key.as_str().is_some_and(|key| !key.trim().is_empty()), "{name} has an empty key");
                assert!(seen.insert(key.as_str()), "{name} has {key} twice");
            }
        }
    }

    #[test]
    fn the_built_in_lists_distinguish_loki_from_its_chart() {
        let KeyLists { sections, only_loki, only_chart, loki_and_chart, .. } = &*KEY_LISTS;
        for key in only_loki.iter().chain(loki_and_chart) {
            assert!(sections.contains(key), "{key} is missing in `sections`");
            assert!(!only_chart.contains(key), "{key} is also in `only_chart`");
        }
        let key_in_both = only_loki.iter().find(|key| loki_and_chart.contains(key));
        assert_eq!(key_in_both, None, "is in `only_loki` and in `loki_and_chart`");
    }

    #[test]
    fn every_misnamed_key_maps_to_a_valid_key() {
        let nested_keys = SECTIONS.iter().flat_map(|section| section.key_names());
        let valid_keys: BTreeSet<_> =
            nested_keys.chain(KVSTORE_KEYS).chain(KEY_LISTS.sections.iter().copied()).collect();
        for (wrong_name, key) in &KEY_LISTS.misnamed {
            assert!(valid_keys.contains(key), "`misnamed`: {wrong_name} leads to {key}, which is no key");
            assert!(!valid_keys.contains(wrong_name), "`misnamed`: {wrong_name} is a key itself");
        }
    }
}
