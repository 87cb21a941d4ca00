//! Shortens the JSON of a scenario by leaving out defaults.

use serde_json::{Map, Value};

use crate::sim::{Options, PodGroup, Scenario};

/// The scenario's JSON without any default values.
pub fn minimal_json(scenario: &Scenario) -> Value {
    let mut value = serde_json::to_value(scenario).unwrap_or_default();
    if let Some(fields) = value.as_object_mut() {
        let is_default = |name: &str, value: &Value| match value {
            Value::String(text) => text.is_empty() && name != "name",
            Value::Array(items) => items.is_empty(),
            Value::Number(number) => name == "seed" && number.as_u64() == Some(1),
            _ => false,
        };
        fields.retain(|name, value| !is_default(name, value));
        let options = fields.get_mut("options").map(|options| {
            let non_default = without_defaults(options.take(), &to_json(Options::default()));
            *options = non_default;
            options.as_object().is_some_and(Map::is_empty)
        });
        if options == Some(true) {
            fields.remove("options");
        }
    }
    if let Some(groups) = value.pointer_mut("/options/groups").and_then(Value::as_array_mut) {
        let default_group = to_json(PodGroup::default());
        groups.iter_mut().for_each(|group| *group = without_defaults(group.take(), &default_group));
    }
    value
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
    let mut fields = Map::new();
    fields.extend(differing);
    Value::Object(fields)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::{catalog, swarm};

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
