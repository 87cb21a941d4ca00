//! Real clusters as they were recorded: who lived when, what pages showed, and what became of pushes and queries.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use serde_json::Value;

use crate::base::time::WallTime;
use crate::doctor::config;
use crate::doctor::config::Value as Setting;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Life {
    Answers,
    Refuses,
    Hangs,
}

/// An instance on a page, with times by the page's clock.
pub(crate) struct Entry {
    pub(crate) id: String,
    pub(crate) state: String,
    pub(crate) heartbeat: i64,
    pub(crate) registered: i64,
    pub(crate) tokens: u32,
    pub(crate) addr: String,
    pub(crate) zone: String,
}

pub(crate) struct Page {
    pub(crate) at: f64,
    pub(crate) now: i64,
    pub(crate) entries: Vec<Entry>,
    pub(crate) members: Vec<String>,
}

pub(crate) struct Probe {
    pub(crate) at: f64,
    pub(crate) via: String,
    /// Pushes that worked, of so many.
    pub(crate) pushed: (u32, u32),
    pub(crate) queried: bool,
    /// Seconds until the answer of the query.
    pub(crate) took: f64,
}

#[derive(Default)]
pub(crate) struct Pod {
    pub(crate) ip: String,
    /// Seconds between heartbeats; 0 if it writes none.
    pub(crate) period: f64,
    pub(crate) factor: u32,
    pub(crate) zone_awareness: bool,
    pub(crate) lives: Vec<(f64, Life)>,
    pub(crate) ready: Vec<(f64, String)>,
    pub(crate) pages: Vec<Page>,
}

impl Pod {
    pub(crate) fn life(&self, at: f64) -> Option<Life> {
        self.lives.iter().rev().find(|(since, _)| *since <= at).map(|(_, life)| *life)
    }

    /// What `/ready` said last.
    pub(crate) fn readiness(&self, at: f64) -> Option<&str> {
        self.ready.iter().rev().find(|(since, _)| *since <= at).map(|(_, what)| what.as_str())
    }

    /// When it last wrote anything, if that was before `at`.
    pub(crate) fn wrote_until(&self, at: f64) -> f64 {
        /// A process that comes back needs a moment for its first heartbeat.
        const WAKES: f64 = 2.0;

        let writes = |life: &(f64, Life)| life.1 == Life::Answers && life.0 <= at - WAKES;
        let Some(place) = self.lives.iter().rposition(writes) else { return at };
        let until = self.lives[place + 1..].iter().find(|(_, life)| *life != Life::Answers);
        until.map_or(at, |(until, _)| until.min(at))
    }
}

#[derive(Default)]
pub(crate) struct Replay {
    pub(crate) pods: BTreeMap<String, Pod>,
    pub(crate) probes: Vec<Probe>,
}

/// Reads an extract, or a capture as it was recorded.
pub(crate) fn read(path: &Path) -> Replay {
    let text = if path.is_dir() { extract(path) } else { std::fs::read_to_string(path).unwrap() };
    let mut replay = Replay::default();
    for line in text.lines() {
        let mut words = line.split(' ').filter(|word| !word.is_empty());
        let mut word = || words.next().unwrap();
        let (at, name, what) = (word().parse::<f64>().unwrap(), word().to_owned(), word());
        let pod = replay.pods.entry(name.clone()).or_default();
        match what {
            "starts" => {
                pod.ip = word().to_owned();
                (pod.period, pod.factor) = (word().parse().unwrap(), word().parse().unwrap());
                pod.zone_awareness = word() == "zones";
                pod.lives.push((at, Life::Refuses));
            }
            "refuses" => pod.lives.push((at, Life::Refuses)),
            "hangs" => pod.lives.push((at, Life::Hangs)),
            "ready" | "waiting" | "starting" | "stopping" | "answers" => {
                pod.lives.push((at, Life::Answers));
                pod.ready.push((at, what.to_owned()));
            }
            "shows" => {
                let now = word().parse().unwrap();
                let page = Page { at, now, entries: Vec::new(), members: Vec::new() };
                pod.pages.push(words.fold(page, with));
            }
            "takes" => {
                let (pushed, of) = word().split_once('/').unwrap();
                let pushed = (pushed.parse().unwrap(), of.parse().unwrap());
                let (queried, took) = (word() == "ok", word().parse().unwrap());
                replay.probes.push(Probe { at, via: name, pushed, queried, took });
            }
            _ => panic!("{line}"),
        }
    }
    replay
}

fn with(mut page: Page, entry: &str) -> Page {
    let fields = Vec::from_iter(entry.split(','));
    let &[id, state, heartbeat, registered, tokens, addr, zone] = &fields[..] else {
        page.members.push(fields[1].to_owned());
        return page;
    };
    page.entries.push(Entry {
        id: id.into(),
        state: state.into(),
        heartbeat: page.now + heartbeat.parse::<i64>().unwrap(),
        registered: page.now + registered.parse::<i64>().unwrap(),
        tokens: tokens.parse().unwrap(),
        addr: addr.into(),
        zone: zone.into(),
    });
    page
}

/// The lines of an extract, from the folder of a capture.
pub(crate) fn extract(folder: &Path) -> String {
    let text = |name: &str| std::fs::read_to_string(folder.join(name)).unwrap();
    let rows = |name: &str| {
        Vec::from_iter(text(name).lines().map(|line| serde_json::from_str::<Value>(line).unwrap()))
    };
    let timeline = serde_json::from_str::<Value>(&text("timeline.json")).unwrap();
    let mut lines = Vec::<(f64, String)>::new();
    let mut add = |at: &Value, name: &Value, what: String| {
        let at = at.as_f64().unwrap();
        lines.push((at, format!("{at:.1} {} {what}\n", name.as_str().unwrap())));
    };
    for event in timeline["events"].as_array().unwrap() {
        let name = &event["instance"];
        let field = |name: &str| event[name].as_str().unwrap_or_default();
        let what = match (field("event"), field("signal")) {
            ("start", _) => {
                let settings = settings(&text(&format!("config-{}.yaml", name.as_str().unwrap())));
                format!("starts {} {settings}", field("ip"))
            }
            ("exit", _) | ("signal", "SIGKILL") => "refuses".into(),
            ("signal", "SIGSTOP") => "hangs".into(),
            ("signal", "SIGCONT") => "answers".into(),
            ("ready-text", _) => life(field("status"), field("body")).into(),
            _ => continue,
        };
        add(&event["t"], name, what);
    }
    for poll in rows("polls.jsonl") {
        add(&poll["t"], &poll["via"], shown(&poll));
    }
    for probe in rows("probes.jsonl") {
        let is_ok = probe["query"].as_str().is_some_and(|status| status.contains(" 200 "));
        let took = probe["query_s"].as_f64().unwrap_or_default();
        let query = if is_ok { "ok" } else { "fails" };
        // Written down when it was over.
        let at = (probe["t"].as_f64().unwrap() - took).into();
        add(&at, &probe["via"], format!("takes {}/{} {query} {took:.1}", probe["push_ok"], probe["push"]));
    }
    lines.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    lines.into_iter().map(|(_, line)| line).collect()
}

/// Heartbeat period in seconds, replication factor, and whether zones count.
fn settings(config: &str) -> String {
    let config = config::examine(config).unwrap();
    let value = |key: &str| config.get(key).map(|known| &known.value);
    let period = match value("ingester.lifecycler.heartbeat_period") {
        Some(Setting::Span(period)) => period.as_secs_f64(),
        _ => 15.0,
    };
    let factor = match value("ingester.lifecycler.ring.replication_factor") {
        Some(Setting::Int(factor)) => *factor,
        _ => 3,
    };
    let zones = value("ingester.lifecycler.ring.zone_awareness_enabled") == Some(&Setting::Bool(true));
    format!("{period} {factor} {}", if zones { "zones" } else { "flat" })
}

/// What a request for `/ready` came to.
fn life(status: &str, body: &str) -> &'static str {
    match (status, body) {
        (_, "ready") => "ready",
        _ if body.contains("stopping") => "stopping",
        _ if body.starts_with("Some services") => "starting",
        _ if status.starts_with("HTTP") => "waiting",
        _ if status.contains("timed out") => "hangs",
        _ => "refuses",
    }
}

/// What a pod's pages showed.
fn shown(poll: &Value) -> String {
    let time = |value: &Value| {
        WallTime::parse_rfc3339(value.as_str().unwrap_or_default()).map_or(0, WallTime::unix_secs)
    };
    let now = time(&poll["now"]);
    let mut line = format!("shows {now}");
    for (id, entry) in poll["ring"].as_object().into_iter().flatten() {
        let [heartbeat, registered] = ["heartbeat", "registered"].map(|key| time(&entry[key]) - now);
        let [state, addr, zone] = ["state", "addr", "zone"].map(|key| entry[key].as_str().unwrap());
        let _ = write!(line, " {id},{state},{heartbeat},{registered},{},{addr},{zone}", entry["tokens"]);
    }
    for name in poll["memberlist"].as_object().into_iter().flat_map(|members| members.keys()) {
        let _ = write!(line, " member,{name}");
    }
    line
}
