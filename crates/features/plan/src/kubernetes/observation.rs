//! Sums up the difference between two renderings of a chart, for the table of what its values do.

use std::collections::BTreeSet;

use ringside_config::ConfigError;
use ringside_config::manifests::installation::{Installation, read_installations};
use ringside_config::manifests::workload::Workload;
use ringside_config::manifests::yaml::{Node, parse_documents};
use serde_json::Value;

use super::hazard::{Hazard, Refusal};
use super::transition::Transition;
use crate::values::facts::Effect;

/// What differs between the two renderings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Variation {
    /// A number of pods.
    Replicas,
    /// Any other value. Users may change it in either direction.
    Value,
    Release,
}

/// The effect of going from the manifests `old` to `new`; `None` if they are the same.
pub(crate) fn observe(old: &str, new: &str, variation: Variation) -> Option<Effect> {
    let Ok(Some((Some(old), new))) = read_installations(old, new) else { return Some(Effect::Unclear) };
    if old.objects == new.objects {
        return None;
    }
    let forward = summarize(&old, &new, variation);
    Some(match variation {
        Variation::Value => forward.max(summarize(&new, &old, variation)),
        Variation::Replicas | Variation::Release => forward,
    })
}

fn summarize(old: &Installation, new: &Installation, variation: Variation) -> Effect {
    let mut transition = Transition::between(old, new, &[]);
    // The probes are made-up values, which Kubernetes needn't accept.
    transition.hazards.retain(|it| variation == Variation::Release || !matches!(it, Hazard::Invalid(..)));
    // Services are named after the release, so only some values of a key change them.
    let is_certain = |refusal: &Refusal| match refusal {
        Refusal::ClaimAdded | Refusal::Immutable("volumeClaimTemplates" | "podManagementPolicy") => true,
        Refusal::Immutable("serviceName") => variation == Variation::Release,
        _ => false,
    };
    let refusals = transition.hazards.iter().flat_map(|hazard| match hazard {
        Hazard::Refused(refusals) => &refusals[..],
        _ => &[],
    });
    let refusals = refusals.filter(|(id, refusal)| id.kind == "StatefulSet" && is_certain(refusal));
    let refused_sets: BTreeSet<_> = refusals.map(|(id, _)| id.name.clone()).collect();
    let loki_pods = |installation: &Installation| {
        let workloads = installation.running(|_| true);
        workloads.map(|workload| (workload.id.clone(), workload.pod_count())).collect::<Vec<_>>()
    };
    let changes_pods = variation != Variation::Replicas && loki_pods(old) != loki_pods(new);
    // A release keeps its gateway in step with its Services; a value may route requests anywhere.
    let changes_routes = variation == Variation::Value && !transition.rerouted.is_empty();
    if !refused_sets.is_empty() {
        Effect::Refused(refused_sets)
    } else if !transition.hazards.is_empty() || changes_pods || changes_routes {
        Effect::Unclear
    } else if transition.restarted_targets
        == new.running(|_| true).filter_map(Workload::main_target).collect()
    {
        Effect::RestartsAll
    } else if !transition.restarted_targets.is_empty() {
        Effect::Restarts(transition.restarted_targets)
    } else if transition.restarts_any_pod {
        Effect::OtherPods
    } else {
        Effect::Nothing
    }
}

/// Reads a YAML file of the chart.
pub(crate) fn parse_values(text: &str) -> Result<Value, ConfigError> {
    Ok(parse_documents(text)?.first().map_or(Value::Null, to_json))
}

fn to_json(node: &Node) -> Value {
    match node.text() {
        // Only numbers and booleans are written without quotes and are also JSON.
        Some(text) => serde_json::from_str(&node.to_yaml()).unwrap_or_else(|_| text.into()),
        None if node.is_null() => Value::Null,
        None if node.is_map() => node.entries().map(|(key, value)| (key, to_json(value))).collect(),
        None => node.items().iter().map(to_json).collect(),
    }
}
