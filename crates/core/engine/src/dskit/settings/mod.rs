//! Loki's ring settings, each with its key, allowed values, default and description.
//!
//! This module is their single source. Lifecyclers, gossip and the simulator read their defaults here. The
//! simulator also builds its settings form and its YAML output from them, and the doctor uses them to
//! recognize keys. Values that differ between rings are in
//! [`RingKind::preset`](super::lifecycle::RingKind::preset) and [`RINGS`].

mod rings;
mod table;

use std::time::Duration;

use crate::base::sort;

pub use rings::{RINGS, RingSchema, RingSection, RingToggle};
pub use table::{COMMON, LIFECYCLER, MEMBERLIST, OTHER_SETTINGS, RING};

/// One key of Loki's configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Setting {
    /// The key, as a path within its section.
    pub name: &'static str,
    /// The value's type and bounds.
    pub kind: ValueKind,
    /// Loki's default as Go prints it. Empty for an empty string or list.
    pub default: &'static str,
    /// The description: what the setting does, or what breaks when it is wrong.
    pub meaning: &'static str,
    /// The first Loki version with this setting, or `None` if Loki 3.0 already has it.
    pub since: Option<(u32, u32)>,
}

/// The type of a setting's value. The bounds are those of a simulated cluster; Loki itself allows more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueKind {
    /// `true` or `false`.
    Bool,
    /// An integer from `min` to `max`, inclusive.
    Count {
        min: u64,
        max: u64,
    },
    /// A duration in Go's syntax, such as `1m30s`.
    Span {
        min: Duration,
    },
    Text,
    /// A list of strings.
    List,
    /// One of [`STORES`].
    Store,
}

/// The stores that can hold a ring (`kvstore.store`).
pub const STORES: [&str; 5] = ["memberlist", "consul", "etcd", "inmemory", "multi"];

/// A YAML mapping in Loki's configuration, with the complete list of its keys.
#[derive(Debug, Clone, Copy)]
pub struct ConfigSection {
    pub path: &'static str,
    /// The settings that affect rings.
    pub settings: &'static [Setting],
    /// The names of the section's other keys, which have no entry in `settings`.
    pub more: &'static [&'static str],
}

const MEMBERLIST_OTHER_KEYS: &[&str] = &[
    "tls_cert_path",
    "tls_key_path",
    "tls_ca_path",
    "tls_server_name",
    "tls_insecure_skip_verify",
    "tls_cipher_suites",
    "tls_min_version",
    "zone_aware_routing",
    "propagation_delay_tracker",
];
const COMMON_OTHER_KEYS: &[&str] =
    &["storage", "ring", "compactor_address", "compactor_grpc_address", "scratch_path"];
const LIFECYCLER_RING_KEYS: &[&str] =
    &["kvstore", "heartbeat_timeout", "replication_factor", "zone_awareness_enabled", "excluded_zones"];

/// The sections that affect rings.
pub const SECTIONS: [ConfigSection; 13] = [
    ConfigSection { path: "memberlist", settings: MEMBERLIST, more: MEMBERLIST_OTHER_KEYS },
    ConfigSection {
        path: "memberlist.zone_aware_routing",
        settings: &[],
        more: &["enabled", "instance_availability_zone", "role"],
    },
    ConfigSection { path: "common", settings: COMMON, more: COMMON_OTHER_KEYS },
    ConfigSection { path: "common.ring", settings: RING, more: &[] },
    ConfigSection { path: "ingester.lifecycler", settings: LIFECYCLER, more: &[] },
    ConfigSection { path: "ingester.lifecycler.ring", settings: &[], more: LIFECYCLER_RING_KEYS },
    ConfigSection { path: "pattern_ingester.lifecycler", settings: LIFECYCLER, more: &[] },
    ConfigSection { path: "pattern_ingester.lifecycler.ring", settings: &[], more: LIFECYCLER_RING_KEYS },
    ConfigSection { path: "distributor.ring", settings: RING, more: &[] },
    ConfigSection { path: "compactor.compactor_ring", settings: RING, more: &[] },
    ConfigSection { path: "query_scheduler.scheduler_ring", settings: RING, more: &[] },
    ConfigSection { path: "index_gateway.ring", settings: RING, more: &[] },
    ConfigSection { path: "ruler.ring", settings: RING, more: &[] },
];

/// The names of the keys in a `kvstore:`.
pub const KVSTORE_KEYS: [&str; 5] = ["store", "prefix", "consul", "etcd", "multi"];

impl ConfigSection {
    /// The names of the section's keys. A nested section appears once for each of its settings.
    fn iter_key_names(&self) -> impl Iterator<Item = &'static str> {
        let first_segment = |path: &'static str| path.split('.').next().unwrap_or(path);
        let ring = RINGS.iter().find(|ring| ring.path == self.path);
        let applicable_settings = self
            .settings
            .iter()
            .filter(move |setting| ring.is_none_or(|ring| ring.has_setting(setting.name)));
        applicable_settings.map(move |setting| first_segment(setting.name)).chain(self.more.iter().copied())
    }

    pub fn has_key(&self, name: &str) -> bool {
        self.iter_key_names().any(|key| key == name)
    }

    /// The names of the section's keys, sorted and without duplicates.
    pub fn key_names(&self) -> Vec<&'static str> {
        let mut names: Vec<_> = self.iter_key_names().collect();
        sort::by(&mut names, Ord::cmp);
        names.dedup();
        names
    }
}

/// The setting with this key, such as `memberlist.gossip_interval`.
///
/// For a key that several rings have, the default is that of `common.ring`.
pub const fn find(key: &str) -> Option<&'static Setting> {
    let key = key.as_bytes();
    let mut index = 0;
    while index < SECTIONS.len() {
        let ConfigSection { path, settings, .. } = &SECTIONS[index];
        if let Some((prefix, [b'.', name @ ..])) = key.split_at_checked(path.len())
            && bytes_eq(prefix, path.as_bytes())
            && let Some(setting) = find_by_name(settings, name)
        {
            return Some(setting);
        }
        index += 1;
    }
    match find_by_name(OTHER_SETTINGS, key) {
        None => find_by_name(table::PUSH_SETTINGS, key),
        found => found,
    }
}

/// Like [`find`], for use in a `const`, where an unknown key is a compile error.
pub const fn get(key: &str) -> &'static Setting {
    match find(key) {
        Some(setting) => setting,
        None => panic!("no such setting"),
    }
}

/// The default of a duration setting, for use in a `const`.
pub const fn default_duration(key: &str) -> Duration {
    let text = get(key).default.as_bytes();
    let (mut millis, mut number, mut index) = (0, 0, 0);
    while index < text.len() {
        match text[index] {
            digit @ b'0'..=b'9' => number = number * 10 + (digit - b'0') as u64,
            b'm' if index + 1 < text.len() && text[index + 1] == b's' => {
                index += 1;
                (millis, number) = (millis + number, 0);
            }
            b's' => (millis, number) = (millis + number * 1_000, 0),
            b'm' => (millis, number) = (millis + number * 60_000, 0),
            _ => panic!("a default in other units than minutes, seconds and milliseconds"),
        }
        index += 1;
    }
    Duration::from_millis(millis)
}

/// The default of a numeric setting, for use in a `const`.
pub const fn default_count(key: &str) -> usize {
    let text = get(key).default.as_bytes();
    let (mut count, mut index) = (0, 0);
    while index < text.len() {
        assert!(text[index].is_ascii_digit(), "the default is not a number");
        count = count * 10 + (text[index] - b'0') as usize;
        index += 1;
    }
    count
}

/// The default of a boolean setting, for use in a `const`.
pub const fn default_bool(key: &str) -> bool {
    let setting = get(key);
    assert!(matches!(setting.kind, ValueKind::Bool), "the setting is not a switch");
    bytes_eq(setting.default.as_bytes(), b"true")
}

const fn find_by_name(settings: &'static [Setting], name: &[u8]) -> Option<&'static Setting> {
    let mut index = 0;
    while index < settings.len() {
        if bytes_eq(settings[index].name.as_bytes(), name) {
            return Some(&settings[index]);
        }
        index += 1;
    }
    None
}

/// Slice `==` is not available in a `const fn`.
const fn bytes_eq(a: &[u8], b: &[u8]) -> bool {
    let mut index = 0;
    while index < a.len() && index < b.len() && a[index] == b[index] {
        index += 1;
    }
    index == a.len() && index == b.len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::go::duration;

    #[test]
    fn every_default_is_in_canonical_form_and_within_bounds() {
        let all_settings =
            [MEMBERLIST, COMMON, RING, LIFECYCLER, OTHER_SETTINGS, table::PUSH_SETTINGS].concat();
        for Setting { name, kind, default, .. } in all_settings {
            match kind {
                ValueKind::Bool => assert!(["true", "false"].contains(&default), "{name}"),
                ValueKind::Count { min, max } => {
                    assert!((min..=max).contains(&default.parse().unwrap()), "{name}");
                }
                ValueKind::Span { min } => {
                    let parsed = duration::parse(default).unwrap();
                    assert_eq!(duration::format(parsed), default, "{name}");
                    assert!(parsed >= min, "{name}");
                }
                ValueKind::Store => assert!(STORES.contains(&default), "{name}"),
                ValueKind::Text | ValueKind::List => {}
            }
        }
    }

    #[test]
    fn a_ring_section_has_only_the_keys_that_its_component_reads() {
        let key_names =
            |path: &str| SECTIONS.iter().find(|section| section.path == path).unwrap().key_names();
        for key in ["instance_availability_zone", "replication_factor", "tokens_file_path"] {
            assert!(
                !key_names("distributor.ring").contains(&key) && !key_names("ruler.ring").contains(&key),
                "{key}"
            );
            assert!(key_names("compactor.compactor_ring").contains(&key), "{key}");
        }
        assert!(
            !key_names("distributor.ring").contains(&"num_tokens")
                && key_names("ruler.ring").contains(&"num_tokens")
        );
    }

    #[test]
    fn a_default_is_the_same_in_a_const_and_at_run_time() {
        for section in SECTIONS {
            for setting in section.settings {
                let key = format!("{}.{}", section.path, setting.name);
                assert_eq!(find(&key), Some(setting), "{key}");
                match setting.kind {
                    ValueKind::Span { .. } => {
                        assert_eq!(default_duration(&key), duration::parse(setting.default).unwrap())
                    }
                    ValueKind::Count { .. } => assert_eq!(default_count(&key).to_string(), setting.default),
                    ValueKind::Bool => assert_eq!(default_bool(&key).to_string(), setting.default),
                    _ => {}
                }
            }
        }
        for key in ["memberlist", "memberlist.", "memberlist.gossip", "gossip_interval", "common.ring", ""] {
            assert_eq!(find(key), None, "{key}");
        }
    }
}
