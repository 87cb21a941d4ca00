//! The client whose pushes and queries are the truth.

use std::time::{Duration, UNIX_EPOCH};

use serde_json::json;
use ureq::Agent;

pub(crate) fn agent() -> Agent {
    Agent::config_builder()
        .timeout_global(Some(Duration::from_secs(8)))
        .proxy(None)
        .max_redirects(0)
        .build()
        .into()
}

/// Pushes so many streams that every ingester gets some.
pub(crate) fn push(url: &str) -> bool {
    let now = UNIX_EPOCH.elapsed().unwrap().as_nanos().to_string();
    let stream =
        |number: u32| json!({ "stream": { "app": number.to_string() }, "values": [[now, "a line"]] });
    let streams: Vec<_> = (0..20).map(stream).collect();
    agent().post(format!("{url}/loki/api/v1/push")).send_json(json!({ "streams": streams })).is_ok()
}

pub(crate) fn query(url: &str) -> bool {
    let request = agent().get(format!("{url}/loki/api/v1/query_range"));
    request.query("query", r#"{app="1"}"#).query("since", "1m").call().is_ok()
}
