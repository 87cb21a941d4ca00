//! The few invalid objects that people write daily. A server-side dry run finds the rest.

use std::collections::BTreeSet;

use ringside_config::manifests::object::ObjectId;
use ringside_config::manifests::workload::read_volumes;
use ringside_config::manifests::yaml::Node;
use ringside_config::{ChartValues, ConfigChange};

use super::hazard::{Flaw, Hazard};

const RESOURCES: [&str; 3] = ["memory", "cpu", "ephemeral-storage"];

pub(super) fn check_object(id: &ObjectId, old: &Node, new: &Node) -> Vec<Hazard> {
    let (spec, pod) = (new.get("spec"), new.at("spec.template.spec"));
    let containers = || pod.get("containers").items().iter().chain(pod.get("initContainers").items());
    let volumes: BTreeSet<_> = read_volumes(spec).map(|(name, _)| name).collect();
    let mut mounts = containers().flat_map(|container| container.get("volumeMounts").items());
    let has_repeats = repeats(pod.get("volumes"), "name")
        || containers().any(|container| repeats(container.get("volumeMounts"), "mountPath"));
    let terms = placement_terms(pod);
    let mut labels = new.at("metadata.labels").entries().chain(spec.at("template.metadata.labels").entries());
    let mut selected = terms.iter().flat_map(|term| term.at("labelSelector.matchLabels").entries());
    // The chart doesn't run the templates in every value.
    let has_bad_label = selected.any(|(_, value)| value.text().is_some_and(|text| text.contains("{{")))
        || labels.any(|(name, value)| name.rsplit('/').take(1).chain(value.text()).any(is_bad_label));
    let keeps_rolling_update = spec.text_at("strategy.type") == "Recreate"
        && !old.is_null()
        && old.text_at("spec.strategy.type") != "Recreate"
        && old.at("spec.strategy.rollingUpdate").is_null();
    let mut resource_keys = containers().flat_map(|container| container.get("resources").entries());
    let has_stray_key = resource_keys.any(|(key, _)| !["requests", "limits", "claims"].contains(&key));
    let flaws = [
        has_stray_key.then_some(Flaw::StrayResourceKey),
        mounts.any(|mount| !volumes.contains(mount.text_at("name"))).then_some(Flaw::MountWithoutVolume),
        has_repeats.then_some(Flaw::RepeatedVolume),
        terms.iter().any(|term| term.text_at("topologyKey").is_empty()).then_some(Flaw::NoTopologyKey),
        has_bad_label.then_some(Flaw::BadLabel),
        keeps_rolling_update.then_some(Flaw::DefaultRollingUpdate),
    ];
    let sections = containers().map(|container| container.get("resources")).chain([spec]);
    let in_sections = sections.map(|section| check_section(|path| section.at(path).text()));
    flaws.into_iter().chain(in_sections).flatten().map(|flaw| Hazard::Invalid(id.to_string(), flaw)).collect()
}

fn repeats(list: &Node, field: &str) -> bool {
    let mut seen = BTreeSet::new();
    list.items().iter().any(|item| !seen.insert(item.text_at(field)))
}

/// The rules that place a pod by where other pods run.
fn placement_terms(pod: &Node) -> Vec<&Node> {
    let mut terms: Vec<_> = pod.get("topologySpreadConstraints").items().iter().collect();
    for rules in ["affinity.podAffinity", "affinity.podAntiAffinity"].map(|path| pod.at(path)) {
        terms.extend(rules.get("requiredDuringSchedulingIgnoredDuringExecution").items());
        let preferred = rules.get("preferredDuringSchedulingIgnoredDuringExecution").items();
        terms.extend(preferred.iter().map(|rule| rule.get("podAffinityTerm")));
    }
    terms
}

/// Checks the sections that the chart copies into its objects.
pub(super) fn check_values(change: &ConfigChange, values: &ChartValues<'_>) -> Option<Hazard> {
    let key = &change.key;
    let is_label = ["commonLabels.", ".podLabels.", ".service.labels."].iter().any(|it| key.contains(it));
    if is_label && key.rsplit(['.', '/']).take(1).chain(values.text_at(key)).any(is_bad_label) {
        return Some(Hazard::Invalid(key.clone(), Flaw::BadLabel));
    }
    let mut sections = [".resources", ".autoscaling", ".podDisruptionBudget"].into_iter();
    let section = sections.find_map(|name| key.get(..key.find(name)? + name.len()))?;
    if section.ends_with(".autoscaling") && !values.is_truthy(&format!("{section}.enabled")) {
        return None;
    }
    let flaw = check_section(|path| values.text_at(&format!("{section}.{path}")))?;
    Some(Hazard::Invalid(section.to_owned(), flaw))
}

fn check_section<'a>(get: impl Fn(&str) -> Option<&'a str>) -> Option<Flaw> {
    let quantity = |path: &str| parse_quantity(get(path)?);
    let exceeds =
        |low: &str, high: &str| quantity(low).zip(quantity(high)).is_some_and(|(low, high)| low > high);
    let is_above_limit = |name| exceeds(&format!("requests.{name}"), &format!("limits.{name}"));
    // A value with a variable may be fine once that is replaced.
    let is_bad = |text: &str| {
        parse_quantity(text).is_none() && text.starts_with(char::is_numeric) && !text.contains('{')
    };
    let has_bad_unit =
        |name| ["requests", "limits"].iter().any(|it| get(&format!("{it}.{name}")).is_some_and(is_bad));
    if let Some(resource) = RESOURCES.into_iter().find(|name| is_above_limit(*name)) {
        Some(Flaw::RequestAboveLimit(resource))
    } else if let Some(resource) = RESOURCES.into_iter().find(|name| has_bad_unit(*name)) {
        Some(Flaw::BadUnit(resource))
    } else if exceeds("minReplicas", "maxReplicas") || exceeds("minReplicaCount", "maxReplicaCount") {
        Some(Flaw::MinAboveMax)
    } else {
        get("minAvailable").and(get("maxUnavailable")).map(|_| Flaw::TwoBudgets)
    }
}

/// A value with a variable may be fine once that is replaced.
fn is_bad_label(value: &str) -> bool {
    let is_valid = value.len() <= 63
        && value.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
        && value.trim_matches(['-', '_', '.']) == value;
    !is_valid && !value.contains('{')
}

/// In thousandths, which is Kubernetes' precision.
fn parse_quantity(text: &str) -> Option<f64> {
    let (number, suffix) = text.split_at(text.trim_end_matches(char::is_alphabetic).len());
    let power = ["m", "", "k", "M", "G", "T"].iter().position(|unit| *unit == suffix);
    let binary_power = ["", "Ki", "Mi", "Gi", "Ti"].iter().position(|unit| *unit == suffix);
    let factor = match power {
        Some(power) => 1000_u64.pow(power as u32),
        None => 1000 << (10 * binary_power?),
    };
    Some((number.parse::<f64>().ok()? * factor as f64).round())
}
