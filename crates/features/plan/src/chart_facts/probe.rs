//! Builds the values with which the effect of one key is observed.

use serde_json::{Map, Value, json};

use crate::values::facts::{AUTOSCALERS, Layout, OTHER_KEYS, SWITCHES};

/// What to put into an empty list, or in place of `null`. A template may only work with one of them.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Filler {
    /// A text for `null`, and an object in a list.
    Usual,
    /// The other way round.
    Other,
}

/// The values of a small cluster that every release with this layout accepts.
pub(crate) fn base_values(layout: Layout) -> Value {
    let schema = json!({"from": "2024-01-01", "store": "tsdb", "object_store": "s3", "schema": "v13",
        "index": {"prefix": "index_", "period": "24h"}});
    let mut values = json!({
        "loki": {
            "image": {"tag": "3.0.0"},
            "schemaConfig": {"configs": [schema]},
            "storage": {"type": "s3", "bucketNames": {"chunks": "chunks", "ruler": "ruler", "admin": "admin"}},
        },
        "test": {"enabled": false},
    });
    let (mode, components): (_, &[_]) = match layout {
        Layout::Monolithic => ("SingleBinary", &["singleBinary"]),
        Layout::SimpleScalable => ("SimpleScalable", &["write", "read", "backend"]),
        Layout::Distributed | Layout::DistributedWithoutZones => {
            values["ingester"] = json!({
                "persistence": {"enabled": true},
                "zoneAwareReplication": {"enabled": layout == Layout::Distributed},
            });
            values["compactor"]["replicas"] = json!(1);
            values["ruler"]["replicas"] = json!(1);
            (
                "Distributed",
                &["ingester", "distributor", "querier", "queryFrontend", "queryScheduler", "indexGateway"],
            )
        }
    };
    values["deploymentMode"] = json!(mode);
    for component in ["singleBinary", "write", "read", "backend"] {
        values[component]["replicas"] = json!(0);
    }
    for component in components {
        merge(&mut values[component], &json!({"replicas": 3, "maxUnavailable": 1}));
    }
    values
}

/// Applies `layer` as Helm applies a values file.
pub(crate) fn merge(values: &mut Value, layer: &Value) {
    match (values, layer) {
        (Value::Object(values), Value::Object(layer)) => {
            layer.iter().for_each(|(key, value)| merge(values.entry(key).or_insert(Value::Null), value));
        }
        (values, layer) => layer.clone_into(values),
    }
}

pub(crate) fn get<'a>(values: &'a Value, key: &str) -> Option<&'a Value> {
    key.split('.').try_fold(values, |value, segment| value.get(segment))
}

/// The values that set only `key`.
pub(crate) fn nest(key: &str, value: Value) -> Value {
    key.rsplit('.').fold(value, |value, segment| json!({segment: value}))
}

/// The keys directly below `section` that can be probed. An empty `section` is the top level.
pub(crate) fn keys_below(values: &Value, section: &str) -> Vec<String> {
    let (value, prefix) = match section {
        "" => (Some(values), String::new()),
        _ => (get(values, section), format!("{section}.")),
    };
    let keys = value.and_then(Value::as_object).into_iter().flat_map(Map::keys).map(String::as_str);
    let mut keys: Vec<_> = keys.filter(|key| !key.contains('.') && !AUTOSCALERS.contains(key)).collect();
    keys.extend((!keys.is_empty() && !section.is_empty()).then_some(OTHER_KEYS));
    keys.into_iter().map(|key| format!("{prefix}{key}")).collect()
}

/// Another value of the same shape. The switches of a section stay, because turning it off would hide the rest.
pub(crate) fn changed(value: &Value, filler: Filler) -> Value {
    match (value, filler) {
        (Value::Null, Filler::Usual) => json!("probe"),
        (Value::Null, Filler::Other) => json!({"probe": "probe"}),
        (Value::Bool(flag), _) => json!(!flag),
        (Value::Number(number), _) => json!(number.as_i64().map_or(2, |number| number + 1)),
        // Such a text is YAML or a template of it.
        (Value::String(text), _) if text.contains('\n') => json!(format!("probe: probe\n{text}")),
        // A quantity or a duration stays valid.
        (Value::String(text), _) if text.starts_with(|c: char| c.is_ascii_digit()) => {
            json!(format!("1{text}"))
        }
        (Value::String(text), _) => json!(format!("{text}probe")),
        (Value::Array(items), Filler::Other) if items.is_empty() => json!(["probe"]),
        (Value::Array(items), Filler::Usual) if items.is_empty() => json!([{"name": "probe"}]),
        (Value::Array(items), _) => items.iter().map(|item| changed(item, filler)).collect(),
        (Value::Object(entries), _) if entries.is_empty() => json!({"probe": "probe"}),
        (Value::Object(entries), _) => {
            let is_fixed =
                |key: &str| key == "replicas" || SWITCHES.contains(&key) || AUTOSCALERS.contains(&key);
            let entries = entries.iter().filter(|(key, _)| !is_fixed(key));
            Value::Object(entries.map(|(key, value)| (key.clone(), changed(value, filler))).collect())
        }
    }
}

/// The values that turn all switches in `section` on or off; `None` if they already are.
pub(crate) fn switched(section: &Value, on: bool) -> Option<Value> {
    let switch = |(key, value): (&String, &Value)| match value {
        _ if AUTOSCALERS.contains(&key.as_str()) => None,
        Value::Bool(is_on) => {
            (*is_on != on && SWITCHES.contains(&key.as_str())).then(|| (key.clone(), json!(on)))
        }
        _ => Some((key.clone(), switched(value, on)?)),
    };
    let entries: Map<_, _> = section.as_object()?.iter().filter_map(switch).collect();
    (!entries.is_empty()).then_some(Value::Object(entries))
}
