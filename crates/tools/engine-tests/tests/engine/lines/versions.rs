//! Tests of the two versions of the scenario format.

use ringside_engine::sim::Scenario;

fn parse(fields: &str) -> Result<Scenario, String> {
    Scenario::parse(&format!(r#"{{"name": "t", "until": "30s", {fields}}}"#))
        .map_err(|error| error.to_string())
}

#[test]
fn a_run_that_uses_nothing_new_is_written_as_version_1() {
    let scenario = parse(r#""ringside": 2, "settings": {"volumes": true}"#).unwrap();
    assert_eq!(Ok(&scenario), parse(r#""seed": 1"#).as_ref());
    assert!(!scenario.to_json().contains(r#""ringside""#));
}

#[test]
fn a_run_with_any_part_of_version_2_is_marked_with_that_version() {
    for fields in [
        r#""settings": {"query_tries": 5}"#,
        r#""steps": [{"at": "1s", "do": {"flush": {"pod": "loki-0"}}}]"#,
        r#""expect": [{"that": {"stream": {"labels": "{a=\"b\"}", "state": "safe"}}}]"#,
    ] {
        let scenario = parse(fields).unwrap();
        let written: serde_json::Value = serde_json::from_str(&scenario.to_json()).unwrap();
        assert_eq!(written["ringside"], 2, "{fields}");
        assert_eq!(Scenario::parse(&scenario.to_json()), Ok(scenario));
    }
}

#[test]
fn errors_name_the_field_and_what_is_allowed() {
    let step = |action: &str| format!(r#""steps": [{{"at": "1s", "do": {action}}}]"#);
    for (fields, start, end) in [
        (step(r#"{"flsh": {}}"#), "steps[0].do: unknown variant `flsh`, expected one of `kill`", "`gateway`"),
        (step(r#"{"flush": {"pod": 1}}"#), "steps[0].do.flush.pod: invalid type", "a string"),
        (step(r#"{"flush": {"pod": "x"}}"#), "steps[0]: there is no pod", "loki-2"),
        (
            step(r#"{"configure": {"pod": "loki-0", "set": {"replication_factor": 0}}}"#),
            "steps[0]",
            "1 to 100",
        ),
        (step(r#"{"configure": {"pod": "group:loki", "set": {"tokens": [1]}}}"#), "steps[0]", "share tokens"),
        (r#""settings": {"index": {"cut_period": "0s"}}"#.into(), "settings.index.cut_period", "1s to 24h"),
        (step(r#"{"slow": {"pod": "loki-0", "delay": "2h"}}"#), "steps[0]", "0s to 1h"),
        (r#""ringside": 3"#.into(), "ringside: ", "update it"),
    ] {
        let error = parse(&fields)
            .and_then(|spec| spec.start().map(drop).map_err(|error| error.to_string()))
            .unwrap_err();
        assert!(error.starts_with(start) && error.ends_with(end), "{error}");
    }
}

#[test]
fn a_scenario_can_expect_what_becomes_of_lines() {
    let report = parse(
        r#""options": {"settled": true}, "steps": [{"at": "10s", "do": {"lose_disk": {"pod": "group:loki"}}}],
           "expect": [{"at": "5s", "that": {"streams": {"state": "safe", "min_percent": 100, "max_percent": 100}}},
                      {"that": {"stream": {"labels": "{a=\"b\"}", "state": "hidden"}}}]"#,
    );
    let report = report.unwrap().run().unwrap();
    let json = report.to_json();
    assert!(!report.is_as_expected());
    assert_eq!(json["expectations"][0]["held"], true);
    assert_eq!(json["expectations"][1]["found"], "found lost");
    assert_eq!(json["lines"]["lost"], 1.0);
}
