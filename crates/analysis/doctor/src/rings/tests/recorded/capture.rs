//! Reads recordings of real clusters: when each process was up, what its endpoints returned, and whether
//! pushes and queries succeeded. A recording is either a raw capture folder or an "extract", its compact text
//! form.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use ringside_config as config;
use ringside_config::ConfigValue as Setting;
use ringside_engine::base::time::WallTime;
use serde_json::Value;

/// How a process reacts to an HTTP request: it responds, refuses the connection, or lets the request time
/// out.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Liveness {
    Responding,
    Refusing,
    Hung,
}

/// A ring entry. Its timestamps are Unix seconds on the clock of the process whose response contains the
/// entry.
pub(crate) struct RecordedEntry {
    pub(crate) id: String,
    pub(crate) state: String,
    pub(crate) heartbeat_at: i64,
    pub(crate) registered_at: i64,
    pub(crate) token_count: u32,
    pub(crate) addr: String,
    pub(crate) zone: String,
}

/// The ring and the memberlist members that one process reported at one point of the recording.
pub(crate) struct RecordedPoll {
    /// Seconds since the start of the recording.
    pub(crate) at: f64,
    /// The time on the process's own clock, in Unix seconds.
    pub(crate) now: i64,
    pub(crate) entries: Vec<RecordedEntry>,
    pub(crate) members: Vec<String>,
}

/// A batch of test pushes and a test query that were sent to the cluster.
pub(crate) struct Probe {
    /// Seconds since the start of the recording.
    pub(crate) at: f64,
    /// The pod that received the requests.
    pub(crate) via: String,
    /// The number of pushes that succeeded, and the number sent.
    pub(crate) push_counts: (u32, u32),
    pub(crate) is_query_ok: bool,
    pub(crate) query_secs: f64,
}

#[derive(Default)]
pub(crate) struct RecordedPod {
    pub(crate) ip: String,
    /// Seconds between heartbeats, or 0 if the pod writes none.
    pub(crate) heartbeat_period_secs: f64,
    pub(crate) replication_factor: u32,
    pub(crate) is_zone_aware: bool,
    /// Each change as (seconds since the start of the recording, new liveness), in time order.
    pub(crate) liveness_changes: Vec<(f64, Liveness)>,
    /// Each change as (seconds since the start of the recording, `/ready` status from `classify_ready`), in
    /// time order.
    pub(crate) readiness_changes: Vec<(f64, String)>,
    pub(crate) polls: Vec<RecordedPoll>,
}

impl RecordedPod {
    pub(crate) fn liveness_at(&self, at: f64) -> Option<Liveness> {
        self.liveness_changes.iter().rev().find(|(since, _)| *since <= at).map(|(_, liveness)| *liveness)
    }

    /// The last response of `/ready` at or before `at`.
    pub(crate) fn readiness_at(&self, at: f64) -> Option<&str> {
        self.readiness_changes.iter().rev().find(|(since, _)| *since <= at).map(|(_, status)| status.as_str())
    }

    /// When the pod stopped writing heartbeats, or `at` if it was still writing them then.
    pub(crate) fn heartbeats_stopped_at(&self, at: f64) -> f64 {
        /// A process that responds again needs this long to write its first heartbeat.
        const WAKE_UP_SECS: f64 = 2.0;

        let is_writing =
            |change: &(f64, Liveness)| change.1 == Liveness::Responding && change.0 <= at - WAKE_UP_SECS;
        let Some(index) = self.liveness_changes.iter().rposition(is_writing) else { return at };
        let next_outage =
            self.liveness_changes[index + 1..].iter().find(|(_, liveness)| *liveness != Liveness::Responding);
        next_outage.map_or(at, |(outage_start, _)| outage_start.min(at))
    }
}

/// A parsed recording: the history of each pod, by name, and the test requests that were sent to the cluster.
#[derive(Default)]
pub(crate) struct Replay {
    pub(crate) pods: BTreeMap<String, RecordedPod>,
    pub(crate) probes: Vec<Probe>,
}

/// Reads an extract file, or the folder of a raw capture.
pub(crate) fn read_replay(path: &Path) -> Replay {
    let text = if path.is_dir() { capture_to_extract(path) } else { std::fs::read_to_string(path).unwrap() };
    let mut replay = Replay::default();
    for line in text.lines() {
        let mut fields = line.split(' ').filter(|field| !field.is_empty());
        let mut next_field = || fields.next().unwrap();
        let (at, name, event) = (next_field().parse::<f64>().unwrap(), next_field().to_owned(), next_field());
        let pod = replay.pods.entry(name.clone()).or_default();
        match event {
            "starts" => {
                pod.ip = next_field().to_owned();
                (pod.heartbeat_period_secs, pod.replication_factor) =
                    (next_field().parse().unwrap(), next_field().parse().unwrap());
                pod.is_zone_aware = next_field() == "zones";
                pod.liveness_changes.push((at, Liveness::Refusing));
            }
            "refuses" => pod.liveness_changes.push((at, Liveness::Refusing)),
            "hangs" => pod.liveness_changes.push((at, Liveness::Hung)),
            "ready" | "waiting" | "starting" | "stopping" | "answers" => {
                pod.liveness_changes.push((at, Liveness::Responding));
                pod.readiness_changes.push((at, event.to_owned()));
            }
            "shows" => {
                let now = next_field().parse().unwrap();
                let poll = RecordedPoll { at, now, entries: Vec::new(), members: Vec::new() };
                pod.polls.push(fields.fold(poll, add_entry_or_member));
            }
            "takes" => {
                let (succeeded, total) = next_field().split_once('/').unwrap();
                let pushes = (succeeded.parse().unwrap(), total.parse().unwrap());
                let (is_query_ok, query_secs) = (next_field() == "ok", next_field().parse().unwrap());
                replay.probes.push(Probe { at, via: name, push_counts: pushes, is_query_ok, query_secs });
            }
            _ => panic!("{line}"),
        }
    }
    replay
}

/// Adds one field of an extract's `shows` line to the poll. The field is a ring entry or a memberlist member.
fn add_entry_or_member(mut poll: RecordedPoll, text: &str) -> RecordedPoll {
    let fields: Vec<_> = text.split(',').collect();
    let &[id, state, heartbeat_offset, registered_offset, token_count, addr, zone] = &fields[..] else {
        poll.members.push(fields[1].to_owned());
        return poll;
    };
    poll.entries.push(RecordedEntry {
        id: id.into(),
        state: state.into(),
        heartbeat_at: poll.now + heartbeat_offset.parse::<i64>().unwrap(),
        registered_at: poll.now + registered_offset.parse::<i64>().unwrap(),
        token_count: token_count.parse().unwrap(),
        addr: addr.into(),
        zone: zone.into(),
    });
    poll
}

/// Converts the folder of a raw capture into the lines of an extract.
pub(crate) fn capture_to_extract(folder: &Path) -> String {
    let read_file = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap();
    let read_jsonl = |name: &str| {
        read_file(name).lines().map(|line| serde_json::from_str::<Value>(line).unwrap()).collect::<Vec<_>>()
    };
    let timeline = serde_json::from_str::<Value>(&read_file("timeline.json")).unwrap();
    let mut lines = Vec::<(f64, String)>::new();
    let mut add_line = |at: &Value, name: &Value, text: String| {
        let at = at.as_f64().unwrap();
        lines.push((at, format!("{at:.1} {} {text}\n", name.as_str().unwrap())));
    };
    for event in timeline["events"].as_array().unwrap() {
        let name = &event["instance"];
        let field = |key: &str| event[key].as_str().unwrap_or_default();
        let description = match (field("event"), field("signal")) {
            ("start", _) => {
                let settings =
                    format_settings(&read_file(&format!("config-{}.yaml", name.as_str().unwrap())));
                format!("starts {} {settings}", field("ip"))
            }
            ("exit", _) | ("signal", "SIGKILL") => "refuses".into(),
            ("signal", "SIGSTOP") => "hangs".into(),
            ("signal", "SIGCONT") => "answers".into(),
            ("ready-text", _) => classify_ready(field("status"), field("body")).into(),
            _ => continue,
        };
        add_line(&event["t"], name, description);
    }
    for poll in read_jsonl("polls.jsonl") {
        add_line(&poll["t"], &poll["via"], format_poll(&poll));
    }
    for probe in read_jsonl("probes.jsonl") {
        let is_query_ok = probe["query"].as_str().is_some_and(|status| status.contains(" 200 "));
        let query_secs = probe["query_s"].as_f64().unwrap_or_default();
        let query_result = if is_query_ok { "ok" } else { "fails" };
        // A probe is logged when it ends, so subtract its duration.
        let at = (probe["t"].as_f64().unwrap() - query_secs).into();
        add_line(
            &at,
            &probe["via"],
            format!("takes {}/{} {query_result} {query_secs:.1}", probe["push_ok"], probe["push"]),
        );
    }
    lines.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    lines.into_iter().map(|(_, line)| line).collect()
}

/// Formats a config's heartbeat period in seconds, replication factor and zone awareness for an extract.
fn format_settings(config: &str) -> String {
    let config = config::examine(config).unwrap();
    let value = |key: &str| config.get(key).map(|setting| &setting.value);
    let heartbeat_period_secs = match value("ingester.lifecycler.heartbeat_period") {
        Some(Setting::Span(period)) => period.as_secs_f64(),
        _ => 15.0,
    };
    let replication_factor = match value("ingester.lifecycler.ring.replication_factor") {
        Some(Setting::Int(factor)) => *factor,
        _ => 3,
    };
    let is_zone_aware =
        value("ingester.lifecycler.ring.zone_awareness_enabled") == Some(&Setting::Bool(true));
    format!("{heartbeat_period_secs} {replication_factor} {}", if is_zone_aware { "zones" } else { "flat" })
}

/// Maps a `/ready` response, or the failure to get one, to the name of an event in an extract.
fn classify_ready(status: &str, body: &str) -> &'static str {
    match (status, body) {
        (_, "ready") => "ready",
        _ if body.contains("stopping") => "stopping",
        _ if body.starts_with("Some services") => "starting",
        _ if status.starts_with("HTTP") => "waiting",
        _ if status.contains("timed out") => "hangs",
        _ => "refuses",
    }
}

/// Formats a pod's ring and memberlist as a line of an extract.
fn format_poll(poll: &Value) -> String {
    let unix_secs = |value: &Value| {
        WallTime::parse_rfc3339(value.as_str().unwrap_or_default()).map_or(0, WallTime::unix_secs)
    };
    let now = unix_secs(&poll["now"]);
    let mut line = format!("shows {now}");
    for (id, entry) in poll["ring"].as_object().into_iter().flatten() {
        let [heartbeat_offset, registered_offset] =
            ["heartbeat", "registered"].map(|key| unix_secs(&entry[key]) - now);
        let [state, addr, zone] = ["state", "addr", "zone"].map(|key| entry[key].as_str().unwrap());
        let _ = write!(
            line,
            " {id},{state},{heartbeat_offset},{registered_offset},{},{addr},{zone}",
            entry["tokens"]
        );
    }
    for name in poll["memberlist"].as_object().into_iter().flat_map(|members| members.keys()) {
        let _ = write!(line, " member,{name}");
    }
    line
}
