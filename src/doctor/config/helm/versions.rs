//! What releases of the Helm chart make of its values, from its templates and default values at each tag.
//! The tables are in `releases.json`, which can be extended without Rust; docs/extending.md explains them.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use crate::sim::Target;

const EMBEDDED: &str = include_str!("releases.json");

/// A release of the chart.
pub(crate) type Release = (u32, u32, u32);

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(deserialize_with = "numbers")]
    newest: Release,
    loki: Vec<Runs>,
    values: Vec<Known>,
    marks: Vec<Known>,
    modes: Vec<Mode>,
    pods: Vec<Pods>,
    /// Kinds of pods that also run Loki, but have no part in the rings that are examined.
    other_pods: Vec<String>,
    defaults: Vec<Preset>,
    zone_updates: Vec<Preset>,
    configuration: Vec<Preset>,
    refusals: Vec<Refusal>,
}

/// The Loki that a release, and those after it, run unless `loki.image.tag` is set.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Runs {
    #[serde(deserialize_with = "numbers")]
    from: Release,
    runs: String,
}

/// A value that only some releases read. The others ignore it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Known {
    pub(crate) value: String,
    #[serde(default, deserialize_with = "numbers")]
    pub(crate) from: Release,
    /// The last release that reads it.
    #[serde(default = "no_end", deserialize_with = "numbers")]
    until: Release,
}

/// A value of `deploymentMode`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Mode {
    pub(crate) name: String,
    #[serde(deserialize_with = "numbers")]
    from: Release,
    /// What it runs, ingesters first.
    pub(crate) pods: Vec<String>,
}

/// Pods of one kind.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Pods {
    pub(crate) name: String,
    pub(crate) target: Target,
    /// How many there are unless the values say so.
    pub(crate) replicas: usize,
    /// What is missing without any of them; empty if that is said elsewhere, or if Loki works without them.
    #[serde(default)]
    pub(crate) without: String,
    /// Whether several of them need a `maxUnavailable`.
    #[serde(default)]
    pub(crate) needs_budget: bool,
}

/// What a value is from one release on, unless it is set.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Preset {
    pub(crate) value: String,
    #[serde(deserialize_with = "numbers")]
    from: Release,
    pub(crate) is: String,
}

/// A reason for which some releases refuse values.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Refusal {
    what: String,
    #[serde(deserialize_with = "numbers")]
    from: Release,
    #[serde(default = "no_end", deserialize_with = "numbers")]
    until: Release,
}

static FILE: LazyLock<File> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

fn numbers<'de, D: Deserializer<'de>>(text: D) -> Result<Release, D::Error> {
    let text = String::deserialize(text)?;
    release(&text).ok_or_else(|| D::Error::custom(format!("{text:?} is not a release such as 6.0.0")))
}

const fn no_end() -> Release {
    (u32::MAX, 0, 0)
}

/// The numbers of a chart's release; nothing for a range such as `6.x`.
pub(crate) fn release(text: &str) -> Option<Release> {
    let mut numbers = text.trim_start_matches('v').splitn(3, '.').map(|part| part.parse().ok());
    Some((numbers.next()??, numbers.next()??, numbers.next()??))
}

/// The version of Loki at the start of an image tag.
pub(crate) fn version(tag: &str) -> Option<(u32, u32)> {
    let mut parts = tag.trim_start_matches('v').split(['.', '-']);
    Some((parts.next()?.parse().ok()?, parts.next()?.parse().ok()?))
}

/// The newest release that is known here.
pub(crate) fn newest() -> Release {
    FILE.newest
}

/// The first value that a release ignores, of those that are set.
pub(crate) fn ignored(own: Release, is_set: impl Fn(&str) -> bool) -> Option<&'static Known> {
    FILE.values.iter().find(|known| own < known.from && is_set(&known.value))
}

/// Loki's version in a release of the chart.
pub(crate) fn loki(own: Release) -> Option<(u32, u32)> {
    // Later releases may have a later one.
    let is_known = own <= FILE.newest;
    version(&FILE.loki.iter().rfind(|runs| is_known && runs.from <= own)?.runs)
}

/// The release for which values were most likely written, by the values that are set, the mode and the version of Loki.
pub(crate) fn guessed(is_set: impl Fn(&str) -> bool, mode: &str, loki: Option<(u32, u32)>) -> Release {
    let marks = || FILE.marks.iter().filter(|mark| is_set(&mark.value));
    let modes = FILE.modes.iter().filter(|known| known.name == mode).map(|known| known.from);
    let least = marks().map(|mark| mark.from).chain(modes).max().unwrap_or_default();
    let most = marks().map(|mark| mark.until).min().unwrap_or(FILE.newest);
    // The newest Loki is run by the newest chart.
    let older = FILE.loki.iter().rev().skip(1).find(|runs| version(&runs.runs) == loki);
    older.map_or(FILE.newest, |runs| runs.from).min(most).max(least)
}

/// The releases since there are modes in which something changed, newest first.
pub(crate) fn turns() -> impl Iterator<Item = Release> {
    let File { modes, defaults, configuration, refusals, .. } = &*FILE;
    let changed = defaults.iter().chain(configuration).map(|known| known.from);
    let all = changed.chain(modes.iter().map(|mode| mode.from)).chain(refusals.iter().map(|one| one.from));
    let first = defaults.first().map(|mode| mode.from);
    BTreeSet::from_iter(all.filter(|release| Some(*release) >= first)).into_iter().rev()
}

/// The mode that a release calls by this name.
pub(crate) fn mode(own: Release, name: &str) -> Option<&'static Mode> {
    FILE.modes.iter().find(|mode| mode.name == name && mode.from <= own)
}

/// The modes of a release to choose from, without those for a migration.
pub(crate) fn modes(own: Release) -> Vec<&'static str> {
    // The last name of a mode is the one that its chart recommends.
    let is_last = |mode: &&Mode| {
        FILE.modes.iter().rfind(|other| other.pods == mode.pods && other.from <= own).map(|last| &last.name)
            == Some(&mode.name)
    };
    let names = FILE.modes.iter().filter(|mode| mode.from <= own && !mode.name.contains("<->"));
    names.filter(is_last).map(|mode| mode.name.as_str()).collect()
}

/// Pods by the chart's name for them.
pub(crate) fn pods(name: &str) -> Option<&'static Pods> {
    FILE.pods.iter().find(|pods| pods.name == name)
}

/// The names of all kinds of pods whose settings matter to rings.
pub(crate) fn kinds() -> impl Iterator<Item = &'static str> {
    FILE.pods.iter().map(|pods| pods.name.as_str())
}

/// The chart's name for a kind of pods that run Loki, if this is one.
pub(crate) fn kind(name: &str) -> Option<&'static str> {
    kinds().chain(FILE.other_pods.iter().map(String::as_str)).find(|kind| *kind == name)
}

fn last<'t>(table: &'t [Preset], own: Release, value: &str) -> Option<&'t str> {
    let known = table.iter().rfind(|known| known.value == value && known.from <= own);
    known.map(|known| known.is.as_str())
}

/// What one of the chart's own values is, unless it is set.
pub(crate) fn default(own: Release, value: &str) -> Option<&'static str> {
    last(&FILE.defaults, own, value)
}

/// What the chart writes into Loki's configuration for a key that is not set.
pub(crate) fn written(own: Release, key: &str) -> Option<&'static str> {
    last(&FILE.configuration, own, key)
}

/// The value that decides how an upgrade restarts ingesters in zones, with its default. Its name is empty where it can't be set.
pub(crate) fn zone_update(own: Release) -> Option<&'static Preset> {
    FILE.zone_updates.iter().rfind(|known| known.from <= own)
}

/// Whether a release refuses values for this reason.
pub(crate) fn refuses(own: Release, what: &str) -> bool {
    FILE.refusals.iter().any(|refusal| refusal.what == what && (refusal.from..=refusal.until).contains(&own))
}

/// The names of all reasons for which some release refuses values.
#[cfg(test)]
pub(crate) fn refusals() -> impl Iterator<Item = &'static str> {
    FILE.refusals.iter().map(|refusal| refusal.what.as_str())
}

/// A release as the chart's repository lists it.
pub(crate) fn shown((major, minor, patch): Release) -> String {
    format!("{major}.{minor}.{patch}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_releases_are_releases_and_in_order() {
        let file = serde_json::from_str::<File>(EMBEDDED).unwrap();
        for (number, Known { value, .. }) in file.values.iter().enumerate() {
            let is_twice = file.values[..number].iter().any(|before| before.value == *value);
            assert!(!is_twice, "{value} is there twice");
        }
        for Runs { runs, .. } in &file.loki {
            assert!(version(runs).is_some(), "{runs:?} is not a version such as 3.0");
        }
        assert!(file.loki.is_sorted_by(|a, b| a.from < b.from), "`loki` is not in the order of releases");
        for table in [&file.defaults, &file.zone_updates, &file.configuration] {
            for pair in table.windows(2).filter(|pair| pair[0].value == pair[1].value) {
                assert!(pair[0].from < pair[1].from, "{} is not in the order of releases", pair[0].value);
            }
        }
        for Mode { name, pods, .. } in &file.modes {
            let unknown = pods.iter().find(|kind| file.pods.iter().all(|known| known.name != **kind));
            assert_eq!(unknown, None, "{name} has pods that are not in `pods`");
        }
        let last = turns().next().unwrap();
        assert!(last <= file.newest, "`newest` is before {last:?}");
    }

    #[test]
    fn a_release_runs_the_loki_of_its_time() {
        assert_eq!(loki((5, 47, 2)), Some((2, 9)));
        assert_eq!(loki((6, 6, 2)), Some((3, 0)));
        assert_eq!(loki((7, 3, 0)), Some((3, 6)));
        assert_eq!(loki((18, 11, 0)), Some((3, 7)));
        assert_eq!(loki((2, 16, 0)), None);
        assert_eq!(loki((99, 0, 0)), None, "a later release may run a later Loki");
    }

    #[test]
    fn the_release_of_values_is_guessed_from_what_they_have() {
        let with = |set: &'static str, mode, loki| guessed(move |value| value == set, mode, loki);
        assert_eq!(with("", "", None), newest());
        assert_eq!(with("", "", Some((3, 7))), newest());
        assert_eq!(with("", "", Some((3, 4))), (6, 26, 0));
        assert_eq!(with("", "Monolithic", Some((3, 4))), (12, 0, 0));
        assert_eq!(with("monitoring.selfMonitoring", "", None), (8, 1, 3));
        assert_eq!(with("deploymentMode", "", Some((2, 9))), (6, 0, 0));
    }

    #[test]
    fn modes_have_the_names_of_their_release() {
        assert_eq!(modes((6, 55, 0)), ["SingleBinary", "SimpleScalable", "Distributed"]);
        assert_eq!(modes((12, 0, 0)), ["Monolithic", "SimpleScalable", "Distributed"]);
        assert!(mode((6, 55, 0), "Monolithic").is_none() && mode((18, 0, 0), "SingleBinary").is_some());
        assert_eq!(default((11, 7, 0), "deploymentMode"), Some("SimpleScalable"));
        assert_eq!(default((12, 0, 0), "deploymentMode"), Some("Monolithic"));
    }
}
