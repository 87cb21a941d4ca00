//! Fetches a simulated process's HTTP endpoints for the inspector panel.

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim;
use ringside_engine::sim::{Response, Simulation};

/// A pod's response to `GET path`, without affecting the run. A real request to `/ready` would have a side
/// effect: it starts the `min_ready_duration` timer.
pub fn peek_endpoint(simulation: &mut Simulation, pod: u32, path: &str) -> Response {
    if path != "/ready" {
        return sim::http_get(simulation, pod, path);
    }
    // Request an endpoint without side effects to find out whether the process responds at all.
    let probe = sim::http_get(simulation, pod, "/services");
    if probe.status != 200 {
        return probe;
    }
    let (status, body) = simulation.peek_ready(pod);
    Response { status, body, ..probe }
}

/// The ring-related paths that a pod serves. If the pod is down, these are the paths that every process
/// serves.
pub fn endpoint_paths(simulation: &Simulation, pod: u32) -> Vec<String> {
    let process = simulation.pods.get(pod as usize).and_then(|pod| pod.process.as_ref());
    let mut ring_kinds: Vec<_> =
        process.iter().flat_map(|process| &process.rings).map(|slot| slot.kind).collect();
    ring_kinds.sort_by_key(|kind| *kind != RingKind::Ingester);
    let mut paths: Vec<_> = ring_kinds.iter().map(|kind| kind.preset(false).page.to_owned()).collect();
    if paths.is_empty() {
        paths.push("/ring".into());
    }
    paths.push("/memberlist".into());
    if process.is_some_and(|process| process.swim.is_some())
        && let Some(kind) = ring_kinds.first()
    {
        let key = kind.preset(false).key.replace('/', "%2F");
        paths.push(format!("/memberlist?viewKey={key}&format=json"));
    }
    paths.extend(["/ready", "/services", "/metrics"].map(str::to_owned));
    paths
}

/// Indents JSON by two spaces, with one member per line, and leaves the values and their order as they are.
/// Other text is returned unchanged.
pub fn pretty_json(json: &str) -> String {
    if serde_json::from_str::<serde::de::IgnoredAny>(json).is_err() {
        return json.to_owned();
    }
    let mut out = String::with_capacity(json.len() * 2);
    let (mut depth, mut is_in_string, mut is_escaped) = (0, false, false);
    for char in json.chars() {
        if is_in_string {
            is_in_string = char != '"' || is_escaped;
            is_escaped = char == '\\' && !is_escaped;
            out.push(char);
        } else if !char.is_ascii_whitespace() {
            let (follows_opening, is_closing) = (out.ends_with(['{', '[']), matches!(char, '}' | ']'));
            depth = depth + usize::from(follows_opening) - usize::from(is_closing);
            // An empty object or list stays on one line.
            if out.ends_with(',') || follows_opening != is_closing {
                out.push('\n');
                out.extend(std::iter::repeat_n("  ", depth));
            }
            out.push(char);
            out.extend((char == ':').then_some(' '));
            is_in_string = char == '"';
        }
    }
    out.push('\n');
    out
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::{Command, Scenario, Timeline};

    use super::*;

    fn timeline_at(secs: u64) -> Timeline {
        let mut timeline =
            Timeline::new(Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap()).unwrap();
        timeline.seek(Instant::START + Duration::from_secs(secs));
        timeline
    }

    #[test]
    fn every_offered_path_responds_without_affecting_the_run() {
        let mut timeline = timeline_at(40);
        let mut untouched = timeline.fork();
        let paths = endpoint_paths(timeline.simulation(), 0);
        assert_eq!(paths[0], "/ring");
        for path in paths {
            let response = peek_endpoint(timeline.simulation_mut(), 0, &path);
            assert!(response.status == 200 && !response.body.is_empty(), "{path}: {response:?}");
        }
        for timeline in [&mut timeline, &mut untouched] {
            timeline.seek(Instant::START + Duration::from_secs(100));
        }
        assert_eq!(timeline.simulation().fingerprint(), untouched.simulation().fingerprint());
    }

    #[test]
    fn peeking_at_ready_gives_the_real_response() {
        let mut timeline = timeline_at(12);
        let peeked = peek_endpoint(timeline.simulation_mut(), 0, "/ready");
        let real = sim::http_get(timeline.fork().simulation_mut(), 0, "/ready");
        assert_eq!(peeked, real);
        timeline.apply(Command::Kill { pod: "loki-0".into(), dark: false }).unwrap();
        timeline.seek(timeline.now() + Duration::from_nanos(1));
        for path in ["/ready", "/ring"] {
            assert_eq!(peek_endpoint(timeline.simulation_mut(), 0, path).body, "loki-0 is down");
        }
    }

    #[test]
    fn pretty_json_only_changes_whitespace() {
        let json = r#"{"b":[1,2.50,{"a":"x, y: \"{z}\""}],"a":{},"c":[]}"#;
        let text = "{\n  \"b\": [\n    1,\n    2.50,\n    {\n      \"a\": \"x, y: \\\"{z}\\\"\"\n    }\n  ],\n  \"a\": {},\n  \"c\": []\n}\n";
        assert_eq!(pretty_json(json), text);
        assert_eq!(pretty_json(text), text);
        assert_eq!(pretty_json("ready\n"), "ready\n");
    }
}
