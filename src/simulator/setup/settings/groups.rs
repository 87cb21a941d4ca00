//! Groups of pods, and the short way for the usual case of one group of ingesters.

use super::Setting;
use crate::sim::{Group, OptionsError, Scenario, ScenarioError, Target};

impl Setting {
    /// Whether it may be empty, which means that the value of the cluster applies.
    pub(super) fn is_optional(&self) -> bool {
        matches!(self.path, "started" | "join_members" | "cluster_label" | "heartbeat_timeout")
    }
}

/// A cluster with one group of ingesters in two numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Front {
    /// The number of the group.
    pub group: usize,
    /// How many ingesters there are.
    pub ingesters: usize,
    /// In how many zones.
    pub zones: usize,
}

/// The number of the group in a path such as `groups.0.count`.
pub(crate) fn group_number(path: &str) -> Option<usize> {
    path.strip_prefix("groups.")?.split('.').next()?.parse().ok()
}

/// The cluster in two numbers; `None` if its ingesters are in several groups, or if there are none.
pub fn front(scenario: &Scenario) -> Option<Front> {
    let has_ingesters = |group: &Group| !group.foreign && group.target.has_ingester();
    let mut found = scenario.options.groups.iter().enumerate().filter(|(_, group)| has_ingesters(group));
    let (number, group) = found.next()?;
    let zones = group.zones.iter().collect::<std::collections::BTreeSet<_>>().len().max(1);
    found.next().is_none().then_some(Front { group: number, ingesters: group.count, zones })
}

/// The scenario with this many ingesters in its group of them. Nothing changes when there is no such group.
pub fn with_ingesters(scenario: &Scenario, ingesters: usize) -> Result<Scenario, ScenarioError> {
    with_front(scenario, |group| group.count = ingesters)
}

/// The scenario with its ingesters in `zones` zones, called `zone-a` and so on; one is the empty zone. Nothing
/// changes when there is no single group of ingesters.
pub fn with_zones(scenario: &Scenario, zones: usize) -> Result<Scenario, ScenarioError> {
    const MOST: usize = 26;

    if !(1..=MOST).contains(&zones) {
        return Err(wrong("zones", zones.to_string(), format!("1 to {MOST}")));
    }
    let names = ('a'..='z').take(zones).map(|letter| format!("zone-{letter}"));
    with_front(scenario, |group| group.zones = if zones == 1 { Vec::new() } else { names.collect() })
}

/// The scenario with one more group: three pods of this target, called after it.
pub fn add_group(scenario: &Scenario, target: Target) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    let groups = &mut scenario.options.groups;
    let word = if target == Target::All { "loki" } else { target.name() };
    let is_free = |name: &String| groups.iter().all(|group| group.name != *name);
    let numbered = (2..).map(|number: usize| format!("{word}-{number}"));
    let name = std::iter::once(word.to_owned()).chain(numbered).find(is_free).unwrap_or_default();
    let zones = groups.first().map(|group| group.zones.clone()).unwrap_or_default();
    groups.push(Group { name, target, zones, ..Group::default() });
    checked(scenario)
}

/// The scenario without one of its groups, but not without the last one.
pub fn remove_group(scenario: &Scenario, number: usize) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    let groups = &mut scenario.options.groups;
    if number >= groups.len() {
        return Err(wrong("groups", number.to_string(), format!("0 to {}", groups.len().saturating_sub(1))));
    }
    groups.remove(number);
    checked(scenario)
}

fn with_front(scenario: &Scenario, change: impl FnOnce(&mut Group)) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    if let Some(front) = front(&scenario) {
        change(&mut scenario.options.groups[front.group]);
    }
    checked(scenario)
}

fn checked(scenario: Scenario) -> Result<Scenario, ScenarioError> {
    scenario.check()?;
    Ok(scenario)
}

fn wrong(field: &str, value: String, allowed: String) -> ScenarioError {
    OptionsError { field: format!("options.{field}"), value, allowed }.into()
}
