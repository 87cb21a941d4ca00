//! Edits groups of pods, with shortcuts for the usual case of a single ingester group.

use ringside_cluster::shape::MAX_ZONES;
use ringside_cluster::shape::presets::zone_names;
use ringside_engine::sim::{OptionsError, PodGroup, Scenario, ScenarioError, Target};

use super::Setting;

impl Setting {
    /// Whether the setting may be empty, in which case the cluster-wide value applies.
    pub(super) fn is_optional(&self) -> bool {
        matches!(self.path, "started" | "join_members" | "cluster_label" | "heartbeat_timeout")
    }
}

/// The size of a cluster that has a single ingester group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct IngesterLayout {
    /// The index of the ingester group.
    pub group: usize,
    pub ingesters: usize,
    /// The number of zones, at least one.
    pub zones: usize,
}

/// The group index in a path such as `groups.0.count`.
pub(crate) fn group_index(path: &str) -> Option<usize> {
    path.strip_prefix("groups.")?.split('.').next()?.parse().ok()
}

/// The number of ingesters and zones; `None` unless the cluster has exactly one ingester group.
pub(crate) fn ingester_layout(scenario: &Scenario) -> Option<IngesterLayout> {
    let has_ingesters = |group: &PodGroup| !group.foreign && group.target.has_ingester();
    let mut ingester_groups =
        scenario.options.groups.iter().enumerate().filter(|(_, group)| has_ingesters(group));
    let (index, group) = ingester_groups.next()?;
    let zone_count = group.zones.iter().collect::<std::collections::BTreeSet<_>>().len().max(1);
    ingester_groups.next().is_none().then_some(IngesterLayout {
        group: index,
        ingesters: group.count,
        zones: zone_count,
    })
}

/// The scenario with `ingester_count` ingesters. Nothing changes unless there is a single ingester group.
pub fn with_ingesters(scenario: &Scenario, ingester_count: usize) -> Result<Scenario, ScenarioError> {
    with_ingester_group(scenario, |group| group.count = ingester_count)
}

/// The scenario with its ingesters in `zone_count` zones, called `zone-a` and so on; a single zone has no
/// name. Nothing changes unless there is a single ingester group.
pub fn with_zones(scenario: &Scenario, zone_count: usize) -> Result<Scenario, ScenarioError> {
    if !(1..=MAX_ZONES).contains(&zone_count) {
        return Err(invalid_option("zones", zone_count.to_string(), format!("1 to {MAX_ZONES}")));
    }
    with_ingester_group(scenario, |group| group.zones = zone_names(zone_count))
}

/// The scenario with one more group: three pods of this target, named after the target.
pub fn add_group(scenario: &Scenario, target: Target) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    let groups = &mut scenario.options.groups;
    let base_name = if target == Target::All { "loki" } else { target.name() };
    let is_free = |name: &String| groups.iter().all(|group| group.name != *name);
    let numbered = (2..).map(|number: usize| format!("{base_name}-{number}"));
    let name = std::iter::once(base_name.to_owned()).chain(numbered).find(is_free).unwrap_or_default();
    let zones = groups.first().map(|group| group.zones.clone()).unwrap_or_default();
    groups.push(PodGroup { name, target, zones, ..PodGroup::default() });
    validated(scenario)
}

/// The scenario without the group at `index`. Removing the only group is an error.
pub fn remove_group(scenario: &Scenario, index: usize) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    let groups = &mut scenario.options.groups;
    if index >= groups.len() {
        return Err(invalid_option(
            "groups",
            index.to_string(),
            format!("0 to {}", groups.len().saturating_sub(1)),
        ));
    }
    groups.remove(index);
    validated(scenario)
}

fn with_ingester_group(
    scenario: &Scenario,
    change: impl FnOnce(&mut PodGroup),
) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    if let Some(layout) = ingester_layout(&scenario) {
        change(&mut scenario.options.groups[layout.group]);
    }
    validated(scenario)
}

fn validated(scenario: Scenario) -> Result<Scenario, ScenarioError> {
    scenario.check()?;
    Ok(scenario)
}

fn invalid_option(field: &str, value: String, allowed: String) -> ScenarioError {
    OptionsError { field: format!("options.{field}"), value, allowed }.into()
}
