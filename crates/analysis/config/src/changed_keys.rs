//! Config keys that Loki versions added or removed, from v2.0 to v4.0. They matter because Loki rejects a
//! whole config for a single unknown key.
//!
//! The keys are in `changed_keys.json`, so that they can be extended without touching Rust; docs/dev/extending.md
//! has the steps. Memberlist's keys aren't listed there, because the table of known config settings
//! covers them.

use std::sync::{LazyLock, OnceLock};

use ringside_cluster::version::Version;
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeyChangeTable {
    pub removed: Vec<KeyChange>,
    /// The keys that were added in some version.
    pub brought: Vec<KeyChange>,
}

/// A config key that a Loki version added or removed.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeyChange {
    key: String,
    /// The sections that contain the key. Empty for a top-level key.
    #[serde(default, rename = "in")]
    sections: Vec<String>,
    /// A prefix of the name of the Go type that contains the key, as in "not found in type ingester.Config".
    /// Empty if the key alone is unambiguous.
    #[serde(default, rename = "type")]
    of: String,
    /// The Loki version that added or removed the key, such as `3.0`.
    pub release: String,
    /// The replacement for the key, as advice to the user.
    #[serde(default)]
    pub instead: String,
    /// Every check of a file asks for it several times.
    #[serde(skip)]
    version: OnceLock<Option<Version>>,
}

impl KeyChange {
    pub fn version(&self) -> Option<Version> {
        *self.version.get_or_init(|| Version::from_image_tag(&self.release))
    }

    /// The key's full paths, such as `ingester.max_transfer_retries`.
    pub(super) fn paths(&self) -> impl Iterator<Item = String> {
        let top_level_path = self.sections.is_empty().then(|| self.key.clone());
        self.sections.iter().map(|section| format!("{section}.{}", self.key)).chain(top_level_path)
    }
}

pub static KEY_CHANGES: LazyLock<KeyChangeTable> = LazyLock::new(|| {
    serde_json::from_str(include_str!("changed_keys.json")).expect("changed_keys.json is valid")
});

/// The entry for `key` of the Go type `type_name`.
pub fn find_change<'c>(table: &'c [KeyChange], key: &str, type_name: &str) -> Option<&'c KeyChange> {
    table.iter().find(|change| change.key == key && type_name.starts_with(&change.of))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Describes each invalid entry of a table.
    fn validate(table: &[KeyChange]) -> Vec<String> {
        let mut errors = Vec::new();
        for change in table {
            let KeyChange { key, of: type_name, release, .. } = change;
            if key.trim().is_empty() {
                errors.push(format!("an entry of {release} has no key"));
            }
            let canonical_release =
                change.version().map(Version::major_minor).map(|(major, minor)| format!("{major}.{minor}"));
            if canonical_release.as_ref() != Some(release) {
                errors.push(format!("{key}: the release {release:?} is not one such as 3.0"));
            }
            if find_change(table, key, type_name).is_some_and(|first| !std::ptr::eq(first, change)) {
                errors.push(format!("{key}: never reached, as an entry before has the same key"));
            }
        }
        errors
    }

    #[test]
    fn built_in_key_changes_are_valid() {
        let KeyChangeTable { removed, brought: added } =
            serde_json::from_str(include_str!("changed_keys.json")).unwrap();
        assert_eq!([validate(&removed), validate(&added)].concat(), [""; 0]);
    }

    #[test]
    fn invalid_entries_are_reported() {
        let json = r#"[
            {"key": "ui", "release": "3.10"}, {"key": "ui", "type": "main.", "release": "3.5"},
            {"key": " ", "release": "3.1"}, {"key": "common", "release": "v2.4"}
        ]"#;
        let table = serde_json::from_str::<Vec<KeyChange>>(json).unwrap();
        assert!(table[0].version() > table[1].version(), "3.10 comes after 3.5");
        let expected = [
            "ui: never reached, as an entry before has the same key",
            "an entry of 3.1 has no key",
            "common: the release \"v2.4\" is not one such as 3.0",
        ];
        assert_eq!(validate(&table), expected);
    }

    #[test]
    fn ambiguous_keys_are_matched_by_their_type() {
        assert_eq!(
            find_change(&KEY_CHANGES.removed, "shared_store", "boltdb.IndexCfg").unwrap().release,
            "3.0"
        );
        assert_eq!(
            find_change(&KEY_CHANGES.removed, "enabled", "aggregation.Config").unwrap().release,
            "3.3"
        );
        assert_eq!(find_change(&KEY_CHANGES.removed, "enabled", "ruler.Config"), None);
        assert_eq!(find_change(&KEY_CHANGES.brought, "ruler", "main.Config").unwrap().release, "2.0");
        assert_eq!(find_change(&KEY_CHANGES.brought, "ruler", "loki.ConfigWrapper"), None);
    }
}
