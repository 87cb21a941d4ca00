//! Describes how each version of the Helm chart interprets its values, based on the templates and default
//! values at each tag. The tables are in `releases.json`, which can be extended without writing Rust;
//! docs/dev/extending.md says how to extend them.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ringside_cluster::version::Version;
use ringside_engine::base::sort;
use ringside_engine::sim::Target;
use serde::Deserialize;

use super::constraint::VersionRange;
use ringside_engine::base::collect::CollectTree;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ChartTables {
    /// The newest chart version that the tables cover.
    newest: Version,
    /// Further versions that changed a cluster's facts, and the last of Grafana's major versions.
    milestones: Vec<Version>,
    /// Versions that changed a fact to a value which some milestone has too. They only tell where that value begins.
    boundaries: Vec<Version>,
    /// The Loki version that each chart version deploys by default, oldest first.
    loki: Vec<BundledLoki>,
    /// Helm values that older chart versions ignore.
    values: Vec<VersionedValue>,
    /// Helm values whose presence rules out the chart versions that came before them.
    marks: Vec<VersionedValue>,
    modes: Vec<ModeSpec>,
    /// The components that the chart can deploy.
    pods: Vec<ComponentSpec>,
    /// Components that also run Loki, but take no part in the rings that the doctor checks.
    other_pods: Vec<String>,
    /// The defaults of the chart's own values.
    defaults: Vec<ChartDefault>,
    /// The Helm value that sets the update strategy of zoned ingesters, with its default.
    zone_updates: Vec<ChartDefault>,
    /// The values that the chart writes into Loki's configuration.
    configuration: Vec<ChartDefault>,
    /// The checks with which the chart rejects invalid values, each with its ID as the `value`.
    refusals: Vec<VersionedValue>,
}

/// The Loki version that the chart deploys unless `loki.image.tag` is set.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct BundledLoki {
    /// The first chart version that deploys this Loki version.
    from: Version,
    /// The Loki version, such as `3.0`.
    runs: String,
}

/// A Helm value that only some chart versions read. The others ignore it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct VersionedValue {
    /// The value's dotted key, such as `deploymentMode`.
    pub(crate) value: String,
    /// The first chart version that reads the value.
    #[serde(default)]
    pub(crate) from: Version,
    /// The last chart version that reads the value.
    #[serde(default = "unbounded_version")]
    until: Version,
}

/// A value of `deploymentMode`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ModeSpec {
    pub(crate) name: String,
    /// The first chart version that has this mode.
    from: Version,
    /// The components that the mode deploys, ingesters first.
    pub(crate) pods: Vec<String>,
}

/// One kind of pod that the chart can deploy.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ComponentSpec {
    pub(crate) name: String,
    pub(crate) target: Target,
    /// The default replica count.
    pub(crate) replicas: usize,
    /// A description of what stops working if the component has no pods. Empty if that is reported elsewhere,
    /// or if Loki works without the component.
    #[serde(default)]
    pub(crate) without: String,
    /// Whether more than one replica requires `maxUnavailable` to be set, for the pod disruption budget.
    #[serde(default)]
    pub(crate) needs_budget: bool,
}

/// A default that applies from chart version `from` on.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChartDefault {
    /// The dotted key that the default belongs to.
    pub(crate) value: String,
    from: Version,
    /// The default value.
    pub(crate) is: String,
}

static TABLES: LazyLock<ChartTables> =
    LazyLock::new(|| serde_json::from_str(include_str!("releases.json")).expect("releases.json is valid"));

/// The default for `until`: a version that is later than any real one.
const fn unbounded_version() -> Version {
    Version::new(u32::MAX, 0, 0)
}

/// Parses Loki's major and minor version from the start of an image tag.
pub(crate) fn parse_loki_version(tag: &str) -> Option<(u32, u32)> {
    Version::from_image_tag(tag).map(Version::major_minor)
}

pub(crate) fn newest_chart_version() -> Version {
    TABLES.newest
}

/// Returns the first Helm value that is set but that this chart version ignores.
pub(crate) fn first_ignored_value(
    chart_version: Version,
    is_set: impl Fn(&str) -> bool,
) -> Option<&'static VersionedValue> {
    TABLES.values.iter().find(|entry| chart_version < entry.from && is_set(&entry.value))
}

/// Returns the Loki version that a chart version deploys by default.
pub(crate) fn bundled_loki_version(chart_version: Version) -> Option<(u32, u32)> {
    // A chart that is newer than the tables may deploy a newer Loki.
    let is_known = chart_version <= TABLES.newest;
    parse_loki_version(&TABLES.loki.iter().rfind(|entry| is_known && entry.from <= chart_version)?.runs)
}

/// The oldest chart version that has the keys that are set, and the mode.
fn oldest_version(is_set: impl Fn(&str) -> bool, mode: &str) -> Version {
    let of_keys = TABLES.marks.iter().filter(|mark| is_set(&mark.value)).map(|mark| mark.from);
    let of_mode = TABLES.modes.iter().filter(|entry| entry.name == mode).map(|entry| entry.from);
    of_keys.chain(of_mode).max().unwrap_or_default()
}

/// One chart version for each range of versions that values may be for, newest first. Keys that a version has
/// dropped set no upper limit, because they stay in values files long after that.
pub(crate) fn possible_versions(is_set: impl Fn(&str) -> bool, mode: &str) -> Vec<Version> {
    let lower_bound = oldest_version(is_set, mode);
    let changes = versions_with_changes().chain(TABLES.zone_updates.iter().map(|entry| entry.from));
    changes.map(|version| version.max(lower_bound)).collect_tree::<BTreeSet<_>>().into_iter().rev().collect()
}

/// Returns the chart versions that changed a default, a mode or a validation, newest first. Versions from
/// before `deploymentMode` are left out.
pub(crate) fn versions_with_changes() -> impl Iterator<Item = Version> {
    let ChartTables { modes, defaults, configuration, refusals, .. } = &*TABLES;
    let default_changes = defaults.iter().chain(configuration).map(|entry| entry.from);
    let all_changes = default_changes
        .chain(modes.iter().map(|mode| mode.from))
        .chain(refusals.iter().map(|validation| validation.from));
    let oldest_version = defaults.first().map(|entry| entry.from);
    all_changes
        .filter(|version| Some(*version) >= oldest_version)
        .collect_tree::<BTreeSet<_>>()
        .into_iter()
        .rev()
}

pub(crate) fn find_mode(chart_version: Version, name: &str) -> Option<&'static ModeSpec> {
    TABLES.modes.iter().find(|mode| mode.name == name && mode.from <= chart_version)
}

/// Returns the modes that a chart version offers, without the migration modes.
pub(crate) fn mode_names(chart_version: Version) -> Vec<&'static str> {
    let modes =
        || TABLES.modes.iter().filter(|mode| mode.from <= chart_version && !mode.name.contains("<->"));
    // If a mode has several names, the last one is the name that the chart recommends.
    let preferred = modes().filter_map(|mode| modes().rfind(|it| it.pods == mode.pods));
    let mut names: Vec<_> = preferred.map(|mode| mode.name.as_str()).collect();
    names.dedup();
    names
}

/// Looks up a component by the chart's name for it.
pub fn find_component(name: &str) -> Option<&'static ComponentSpec> {
    TABLES.pods.iter().find(|component| component.name == name)
}

/// Returns the names of all components whose settings matter to rings.
pub(crate) fn component_names() -> impl Iterator<Item = &'static str> {
    TABLES.pods.iter().map(|component| component.name.as_str())
}

/// Returns `name` as a static string if it is a chart component that runs Loki.
pub fn known_component(name: &str) -> Option<&'static str> {
    component_names().chain(TABLES.other_pods.iter().map(String::as_str)).find(|component| *component == name)
}

fn lookup_default<'t>(table: &'t [ChartDefault], chart_version: Version, key: &str) -> Option<&'t str> {
    let entry = table.iter().rfind(|entry| entry.value == key && entry.from <= chart_version);
    entry.map(|entry| entry.is.as_str())
}

/// Returns the default of one of the chart's own values.
pub(crate) fn default_value(chart_version: Version, key: &str) -> Option<&'static str> {
    lookup_default(&TABLES.defaults, chart_version, key)
}

/// Returns the value that the chart writes into Loki's configuration for a key that is not set.
pub(crate) fn config_default(chart_version: Version, key: &str) -> Option<&'static str> {
    lookup_default(&TABLES.configuration, chart_version, key)
}

/// The Helm value with a component's update strategy, if this chart version has one, and its default type.
pub fn strategy_key(
    chart_version: Version,
    component: &str,
    is_zoned: bool,
) -> (Option<String>, &'static str) {
    let own_key_since = match component {
        _ if is_zoned => Version::new(18, 5, 0),
        "singleBinary" => Version::new(17, 1, 1),
        _ => Version::new(17, 1, 0),
    };

    match TABLES.zone_updates.iter().rfind(|entry| entry.from <= chart_version) {
        _ if chart_version >= own_key_since => (Some(format!("{component}.strategy")), "RollingUpdate"),
        Some(entry) if component == "ingester" && (is_zoned || !entry.value.is_empty()) => {
            (entry.value.strip_suffix(".type").map(str::to_owned), &entry.is)
        }
        _ => (None, "RollingUpdate"),
    }
}

pub(crate) fn default_grace_secs(component: &str) -> usize {
    if component == "singleBinary" { 30 } else { 300 }
}

/// The chart versions that stand for all those in `range` which have the keys that are set, oldest first.
pub(crate) fn candidates(range: VersionRange, is_set: impl Fn(&str) -> bool, mode: &str) -> Vec<Version> {
    let lower_bound = oldest_version(is_set, mode);
    let min = if range.contains(lower_bound) { lower_bound } else { range.min };
    let mut versions: Vec<_> =
        versions_with_changes().chain(TABLES.milestones.clone()).chain([TABLES.newest]).collect();
    versions.retain(|version| min < *version && *version <= range.max);
    if min > Version::default() || versions.is_empty() {
        versions.push(min);
    }
    sort::by(&mut versions, Version::cmp);
    versions
}

/// The candidates, and each version between them with which a fact changes.
pub(crate) fn boundaries(range: VersionRange, is_set: impl Fn(&str) -> bool, mode: &str) -> Vec<Version> {
    let mut versions = candidates(range, is_set, mode);
    let oldest = versions.first().copied().unwrap_or_default();
    versions.extend(TABLES.boundaries.iter().filter(|version| oldest < **version && **version <= range.max));
    sort::by(&mut versions, Version::cmp);
    versions
}

/// Whether a chart version rejects values for the given reason.
pub(crate) fn rejects(chart_version: Version, reason: &str) -> bool {
    TABLES.refusals.iter().any(|it| it.value == reason && (it.from..=it.until).contains(&chart_version))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_tables_are_valid_and_sorted() {
        let tables = serde_json::from_str::<ChartTables>(include_str!("releases.json")).unwrap();
        for (index, VersionedValue { value, .. }) in tables.values.iter().enumerate() {
            let is_duplicate = tables.values[..index].iter().any(|earlier| earlier.value == *value);
            assert!(!is_duplicate, "{value} is there twice");
        }
        for BundledLoki { runs, .. } in &tables.loki {
            assert!(parse_loki_version(runs).is_some(), "{runs:?} is not a version such as 3.0");
        }
        assert!(tables.loki.is_sorted_by(|a, b| a.from < b.from), "`loki` is not in the order of releases");
        for table in [&tables.defaults, &tables.zone_updates, &tables.configuration] {
            for pair in table.windows(2).filter(|pair| pair[0].value == pair[1].value) {
                assert!(pair[0].from < pair[1].from, "{} is not in the order of releases", pair[0].value);
            }
        }
        for ModeSpec { name, pods, .. } in &tables.modes {
            let unknown =
                pods.iter().find(|component| tables.pods.iter().all(|entry| entry.name != **component));
            assert_eq!(unknown, None, "{name} has pods that are not in `pods`");
        }
        let latest_change = versions_with_changes().next().unwrap();
        assert!(latest_change <= tables.newest, "`newest` is before {latest_change:?}");
    }

    #[test]
    fn each_chart_version_maps_to_its_bundled_loki() {
        assert_eq!(bundled_loki_version(Version::new(5, 47, 2)), Some((2, 9)));
        assert_eq!(bundled_loki_version(Version::new(6, 6, 2)), Some((3, 0)));
        assert_eq!(bundled_loki_version(Version::new(7, 3, 0)), Some((3, 6)));
        assert_eq!(bundled_loki_version(Version::new(18, 11, 0)), Some((3, 7)));
        assert_eq!(bundled_loki_version(Version::new(2, 16, 0)), None);
        assert_eq!(
            bundled_loki_version(Version::new(99, 0, 0)),
            None,
            "a later release may run a later Loki"
        );
    }

    #[test]
    fn mode_names_depend_on_the_chart_version() {
        assert_eq!(mode_names(Version::new(6, 55, 0)), ["SingleBinary", "SimpleScalable", "Distributed"]);
        assert_eq!(mode_names(Version::new(12, 0, 0)), ["Monolithic", "SimpleScalable", "Distributed"]);
        assert!(
            find_mode(Version::new(6, 55, 0), "Monolithic").is_none()
                && find_mode(Version::new(18, 0, 0), "SingleBinary").is_some()
        );
        assert_eq!(default_value(Version::new(11, 7, 0), "deploymentMode"), Some("SimpleScalable"));
        assert_eq!(default_value(Version::new(12, 0, 0), "deploymentMode"), Some("Monolithic"));
    }
}
