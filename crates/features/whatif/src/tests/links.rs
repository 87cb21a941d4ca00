//! Tests that each value in a link or a setting is either applied or rejected.

use super::*;

#[test]
fn link_parameters_are_applied_or_rejected() {
    let parse = |query_string: &str| {
        WhatIfQuery::from_link(&format!("https://example.org/whatif/lose-ingesters.html?{query_string}"))
    };
    let parsed = parse("ingesters=9&zones=2&lost=1#numbers").unwrap();
    assert_eq!(["ingesters", "zones", "lost"].map(|name| parsed.text_value(name)), ["9", "2", "1"]);
    for (query_string, expected) in
        [("zones=9", "from 0 to 7"), ("ingester=9", "replication_factor"), ("lost=%ff", "lost")]
    {
        assert!(parse(query_string).unwrap_err().to_string().contains(expected), "{query_string}");
    }
    let error_for =
        |settings: &[(&str, &str)]| query_with("lose-ingesters", settings).jobs().unwrap_err().to_string();
    assert!(error_for(&[("zones", "3"), ("zone_sizes", "6,3")]).contains("4,3,3"));
    assert!(error_for(&[("zone_sizes", "6,3,1")]).contains("zones"));
    let zones_error =
        query_on_ring(&["a ACTIVE", "b ACTIVE", "c ACTIVE"], &[]).set("zones", "2").unwrap_err().to_string();
    assert!(zones_error.contains("0 or 3"), "{zones_error}");
}

#[test]
fn axis_includes_any_valid_parameter_value() {
    for (name, setting, value) in
        [("heartbeats", "heartbeat_timeout", "45"), ("size", "nodes", "7"), ("hot-stream", "shards", "5")]
    {
        let mut query = query_with(name, &[(setting, value)]);
        query.runs = query.runs.min(1);
        let answer = query.answer().unwrap();
        assert_eq!(answer.points[answer.marked].at, value);
        let axis_values = answer.points.iter().map(|point| point.at.parse::<usize>().unwrap());
        assert!(axis_values.is_sorted_by(|a, b| a < b), "{name}");
    }
}
