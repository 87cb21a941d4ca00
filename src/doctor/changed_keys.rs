//! Keys that releases of Loki brought or removed, from the tags v2.0 to v3.7. Loki refuses a whole configuration for one key
//! that it does not have. They are in `changed_keys.json`, which can be extended without Rust; docs/extending.md explains
//! its fields. Those of memberlist are in the table of settings.

use std::sync::LazyLock;

use serde::Deserialize;

const EMBEDDED: &str = include_str!("changed_keys.json");

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    removed: Vec<Changed>,
    brought: Vec<Changed>,
}

/// A key that some releases have, and others have not.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Changed {
    key: String,
    /// The sections that have it; none for a section at the top.
    #[serde(default, rename = "in")]
    sections: Vec<String>,
    /// How the type begins that has it, as in "not found in type ingester.Config"; empty if the key is telling enough.
    #[serde(default, rename = "type")]
    of: String,
    /// The release that brought or removed it.
    pub(super) release: String,
    /// What there is instead.
    #[serde(default)]
    pub(super) instead: String,
}

impl Changed {
    /// Its release to compare with others: 3.10 comes after 3.9.
    pub(super) fn order(&self) -> Vec<Option<u32>> {
        self.release.split('.').map(|number| number.parse().ok()).collect()
    }

    /// Its paths in the configuration, such as `ingester.max_transfer_retries`.
    pub(super) fn paths(&self) -> impl Iterator<Item = String> {
        let top = self.sections.is_empty().then(|| self.key.clone());
        self.sections.iter().map(|section| format!("{section}.{}", self.key)).chain(top)
    }
}

static FILE: LazyLock<File> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

fn first<'c>(table: &'c [Changed], key: &str, of: &str) -> Option<&'c Changed> {
    table.iter().find(|changed| changed.key == key && of.starts_with(&changed.of))
}

/// All keys that some release removed.
pub(super) fn all_removed() -> impl Iterator<Item = &'static Changed> {
    FILE.removed.iter()
}

/// All keys that some release brought.
pub(super) fn all_brought() -> impl Iterator<Item = &'static Changed> {
    FILE.brought.iter()
}

/// The release that removed a key which a type no longer has.
pub(super) fn removed(key: &str, of: &str) -> Option<&'static Changed> {
    first(&FILE.removed, key, of)
}

/// The release that brought a key which a type does not have yet.
pub(super) fn brought(key: &str, of: &str) -> Option<&'static Changed> {
    first(&FILE.brought, key, of)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is wrong with the entries of a table, each by its key.
    fn faults(table: &[Changed]) -> Vec<String> {
        let mut faults = Vec::new();
        for changed in table {
            let Changed { key, of, release, .. } = changed;
            if key.trim().is_empty() {
                faults.push(format!("an entry of {release} has no key"));
            }
            if !matches!(changed.order()[..], [Some(_), Some(_)]) {
                faults.push(format!("{key}: the release {release:?} is not one such as 3.0"));
            }
            if first(table, key, of).is_some_and(|first| !std::ptr::eq(first, changed)) {
                faults.push(format!("{key}: never reached, as an entry before has the same key"));
            }
        }
        faults
    }

    #[test]
    fn the_built_in_changes_of_keys_are_sound() {
        let File { removed, brought } = serde_json::from_str(EMBEDDED).unwrap();
        assert_eq!([faults(&removed), faults(&brought)].concat(), [""; 0]);
    }

    #[test]
    fn an_entry_with_a_fault_is_named_with_what_is_wrong() {
        let json = r#"[
            {"key": "ui", "release": "3.10"}, {"key": "ui", "type": "main.", "release": "3.5"},
            {"key": " ", "release": "3.1"}, {"key": "common", "release": "v2.4"}
        ]"#;
        let table = serde_json::from_str::<Vec<Changed>>(json).unwrap();
        assert!(table[0].order() > table[1].order(), "3.10 comes after 3.5");
        let expected = [
            "ui: never reached, as an entry before has the same key",
            "an entry of 3.1 has no key",
            "common: the release \"v2.4\" is not one such as 3.0",
        ];
        assert_eq!(faults(&table), expected);
    }

    #[test]
    fn a_key_is_known_by_its_type_where_its_name_says_little() {
        assert_eq!(removed("shared_store", "boltdb.IndexCfg").unwrap().release, "3.0");
        assert_eq!(removed("enabled", "aggregation.Config").unwrap().release, "3.3");
        assert_eq!(removed("enabled", "ruler.Config"), None);
        assert_eq!(brought("ruler", "main.Config").unwrap().release, "2.0");
        assert_eq!(brought("ruler", "loki.ConfigWrapper"), None);
    }
}
