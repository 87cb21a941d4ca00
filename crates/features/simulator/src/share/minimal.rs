//! Shortens the JSON of a scenario by leaving out defaults.

use ringside_engine::base::collect::CollectTree;
use ringside_engine::sim::{Options, PodGroup, RunSettings, Scenario};
use serde_json::{Value, json};

/// The scenario's JSON without any default values.
pub(crate) fn minimal_json(scenario: &Scenario) -> Value {
    let mut value = to_json(scenario.versioned());
    if let Some(settings) = value.get_mut("settings") {
        *settings = without_defaults(settings.take(), &to_json(RunSettings::default()));
    }
    if let Some(options) = value.get_mut("options") {
        *options = without_defaults(options.take(), &to_json(Options::default()));
    }
    if let Some(groups) = value.pointer_mut("/options/groups").and_then(Value::as_array_mut) {
        let default_group = to_json(PodGroup::default());
        groups.iter_mut().for_each(|group| *group = without_defaults(group.take(), &default_group));
    }
    without_defaults(
        value,
        &json!({"seed": 1, "title": "", "about": "", "watch": [], "options": {}, "steps": [], "expect": []}),
    )
}

fn to_json(value: impl serde::Serialize) -> Value {
    serde_json::to_value(value).unwrap_or_default()
}

/// Recursively removes the fields of `value` that equal those in `default`. Arrays are kept or dropped as a
/// whole.
fn without_defaults(value: Value, default: &Value) -> Value {
    let Value::Object(fields) = value else { return value };
    let differing = fields.into_iter().filter_map(|(name, value)| match default.get(&name) {
        Some(default) if value == *default => None,
        Some(default) => Some((name, without_defaults(value, default))),
        None => Some((name, value)),
    });
    Value::Object(differing.collect_tree())
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::{catalog, swarm};

    use super::*;

    #[test]
    fn minimal_json_parses_as_the_same_scenario() {
        for scenario in catalog::all().chain((0..200).map(swarm::generate_scenario)) {
            let minimal = minimal_json(&scenario);
            assert_eq!(Scenario::from_value(&minimal).unwrap(), scenario);
            assert!(minimal.to_string().len() < scenario.to_json().len());
        }
    }

    #[test]
    fn minimal_json_has_only_non_default_values() {
        let minimal = |json: &str| minimal_json(&Scenario::parse(json).unwrap()).to_string();
        for json in [
            r#"{"name":"x","until":"2m0s"}"#,
            r#"{"name":"","seed":7,"until":"0s"}"#,
            r#"{"name":"x","options":{"groups":[{"count":5},{"name":"q"}]},"until":"2m0s"}"#,
            r#"{"name":"x","options":{"memberlist":{"gossip_interval":"1s","join_members":[]}},"until":"2m0s"}"#,
        ] {
            assert_eq!(minimal(json), json);
        }
    }
}
