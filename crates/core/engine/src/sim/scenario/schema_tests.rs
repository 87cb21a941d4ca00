//! Keeps the JSON schema and the reference of scenarios equal to the types. `UPDATE_EXPECT=1` writes both.

use std::borrow::Cow;

use expect_test::expect_file;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema, schema_for};
use serde_json::Value;

use super::GoDuration;
use crate::sim::Scenario;

impl JsonSchema for GoDuration {
    fn schema_name() -> Cow<'static, str> {
        "Duration".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "pattern": "^(0|([0-9.]+(ns|us|µs|ms|s|m|h))+)$", "description": "A time such as `200ms` or `1m30s`." })
    }
}

fn description(schema: &Value) -> String {
    schema["description"].as_str().unwrap_or_default().replace('\n', " ")
}

fn type_name(schema: &Value) -> String {
    if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
        return format!("[{name}](#{})", name.to_lowercase());
    }
    match schema["type"].as_str().or(schema["type"][0].as_str()) {
        Some("array") => format!("list of {}", type_name(&schema["items"])),
        Some(name) => name.to_owned(),
        None => {
            let choices = schema["anyOf"].as_array().into_iter().flatten().map(type_name);
            choices.filter(|name| name != "null").collect::<Vec<_>>().join(" or ")
        }
    }
}

/// The fields or the choices of a type, as a Markdown list.
fn list(schema: &Value, indent: &str) -> String {
    let item = |name: &str, notes: &str, described: &Value| {
        let colon = if described["description"].is_null() { "" } else { ": " };
        format!("{indent}- `{name}`{notes}{colon}{}\n", description(described))
    };
    let mut text = String::new();
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let is_required =
            schema["required"].as_array().is_some_and(|names| names.contains(&name.as_str().into()));
        let default = match &field["default"] {
            _ if is_required => ", required".to_owned(),
            Value::Null | Value::Array(_) | Value::Object(_) => String::new(),
            value => format!(", default `{value}`"),
        };
        text += &item(name, &format!(" ({}{default})", type_name(field)), field);
    }
    for word in schema["enum"].as_array().into_iter().flatten().chain(schema.get("const")) {
        text += &item(word.as_str().unwrap(), "", schema);
    }
    for choice in schema["oneOf"].as_array().into_iter().flatten() {
        text += &match choice["properties"].as_object().and_then(|fields| fields.iter().next()) {
            Some((name, fields)) if fields.get("$ref").is_some() => {
                item(name, &format!(" ({})", type_name(fields)), choice)
            }
            Some((name, fields)) => item(name, "", choice) + &list(fields, "  "),
            None => list(choice, ""),
        };
    }
    text
}

#[test]
fn the_schema_and_the_reference_match_the_types() {
    let schema = schema_for!(Scenario).to_value();
    expect_file!["../../../../../../docs/reference/schemas/scenario.json"]
        .assert_eq(&format!("{schema:#}\n"));
    let mut text = "# Scenario reference\n\nEvery field of a [scenario](../simulator.md#scenarios), generated from the code. \
    There is also a [JSON schema](schemas/scenario.json).\n".to_owned();
    let types = schema["$defs"].as_object().unwrap().iter().map(|(name, schema)| (name.as_str(), schema));
    for (name, schema) in [("Scenario", &schema)].into_iter().chain(types) {
        for part in
            [format!("## {name}"), description(schema), list(schema, "")].iter().filter(|it| !it.is_empty())
        {
            text += &format!("\n{}\n", part.trim_end());
        }
    }
    expect_file!["../../../../../../docs/reference/scenarios.md"].assert_eq(&text);
}
