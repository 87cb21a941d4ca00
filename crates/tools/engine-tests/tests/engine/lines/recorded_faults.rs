//! Does the runs in `tests/fixtures/faults` again, and compares each settled state with the real Loki's.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::lines::{LineAccount, LineState};
use ringside_engine::sim::{Command, GoDuration, Pod, Scenario, Simulation, TimedCommand, TracedRequest};
use serde::Deserialize;
use serde_json::{Value, json};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/faults");
const MANUAL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/dev/measuring.md");
const STREAM_COUNT: usize = 30;
/// The simulated pods are ready by then, which is when a recording's clock starts.
const STARTUP_SECS: u64 = 40;

#[derive(Deserialize)]
struct Recording {
    cluster: Cluster,
    started: u64,
    tokens: BTreeMap<String, Vec<String>>,
    steps: Vec<Step>,
    states: Vec<RecordedState>,
    audit: Vec<String>,
}

#[derive(Deserialize)]
struct Cluster {
    pods: usize,
    replication_factor: usize,
    ring: String,
    storage: String,
    flush_on_shutdown: bool,
    /// By how much the lines and the queries were backdated.
    #[serde(default)]
    line_age_hours: u64,
}

#[derive(Deserialize)]
struct Step {
    t: f64,
    #[serde(rename = "do")]
    action: String,
    #[serde(default)]
    pod: String,
    #[serde(default)]
    requests: String,
}

#[derive(Debug, Deserialize)]
struct RecordedState {
    pushes: Requests,
    queries: Requests,
    lines: Vec<String>,
}

#[derive(Debug, Deserialize)]
struct Requests {
    outcome: Outcome,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Outcome {
    Ok,
    SomeFail,
    Fail,
}

/// The lines have a text for each batch, with a letter for each stream. The fixtures' README explains them.
#[derive(Debug)]
struct State {
    pushes: Outcome,
    queries: Outcome,
    lines: Vec<String>,
}

struct Batch {
    second: i64,
    is_accepted: Vec<bool>,
}

struct Replay<'a> {
    recording: &'a Recording,
    simulation: Simulation,
    start_counts: BTreeMap<String, usize>,
    batches: Vec<Batch>,
    /// How many batches came before the last flush.
    flushed_count: usize,
}

impl Outcome {
    fn of(successes: &[bool]) -> Self {
        match (successes.contains(&true), successes.contains(&false)) {
            (false, _) => Self::Fail,
            (true, true) => Self::SomeFail,
            (true, false) => Self::Ok,
        }
    }
}

impl<'a> Replay<'a> {
    fn new(recording: &'a Recording) -> Self {
        let Cluster { pods, replication_factor, ring, storage, flush_on_shutdown, .. } = &recording.cluster;
        let spec = json!({"name": "replay", "until": "1h",
            "settings": {"chunks": storage, "index": {"resync_interval": "10s"}, "unready_pods_get_requests": true},
            "options": {
                "epoch": recording.started - STARTUP_SECS, "store": ring, "replication_factor": replication_factor,
                "groups": [{"name": "loki-all", "count": pods, "started": 0}], "lifecycler": {"rings": []},
                "ingester": {"flush_on_shutdown": flush_on_shutdown, "flush_duration": "500ms"},
                "deployment": {"restart_backoff": "0s", "termination_grace_period": "1h"}}});
        let simulation = Scenario::from_value(&spec).unwrap().start().unwrap();
        let mut replay = Self {
            recording,
            simulation,
            start_counts: BTreeMap::new(),
            batches: Vec::new(),
            flushed_count: 0,
        };
        (0..*pods).for_each(|ordinal| replay.start(&format!("loki-all-{ordinal}")));
        replay
    }

    /// Returns each observed state, and the lines at the end.
    fn run(mut self) -> (Vec<State>, Vec<String>) {
        let mut states = Vec::new();
        // A simulated step can take longer than the real one, which delays all later steps.
        let mut origin = Instant::START + Duration::from_secs(STARTUP_SECS);
        for step in &self.recording.steps {
            let due = origin + Duration::from_secs_f64(step.t);
            origin = origin + self.simulation.now().since(due.min(self.simulation.now()));
            self.simulation.run_until(due);
            match step.action.as_str() {
                "observe" => states.push(self.observe()),
                "audit" => {}
                _ => self.take(step),
            }
        }
        let lines = self.letters(|state| if state == LineState::Lost { 'L' } else { 'R' });
        (states, lines)
    }

    fn take(&mut self, step: &Step) {
        let pod = step.pod.as_str();
        if matches!(step.action.as_str(), "delete_disk" | "start") {
            // The real process had exited by now.
            for _ in 0..120 {
                if self.simulation.pod(pod).unwrap().is_up() {
                    self.wait(Duration::from_secs(1));
                }
            }
        }
        let action = match step.action.as_str() {
            "start" => return self.start(pod),
            "fail_store" if step.requests == "writes" => json!({"object_store": {"fails": "writes"}}),
            "fail_store" => json!({"object_store": {"fails": "everything"}}),
            "repair_store" => json!({"object_store": {"fails": "nothing"}}),
            "delete_disk" => json!({"lose_disk": {"pod": pod}}),
            "fill_disk" => json!({"disk": {"pod": pod, "full": true}}),
            "free_disk" => json!({"disk": {"pod": pod, "full": false}}),
            "slow_down" => json!({"slow": {"pod": pod, "delay": "8s"}}),
            "speed_up" => json!({"slow": {"pod": pod, "delay": "0s"}}),
            command => json!({command: {"pod": pod}}),
        };
        self.apply(&action);
        if step.action == "flush" {
            self.flushed_count = self.batches.len();
        }
        // The recording waited until Loki had noticed, which depends on the phase of its timer.
        if action.get("disk").is_some() {
            self.wait(Duration::from_secs(10));
        }
    }

    fn start(&mut self, pod: &str) {
        let count = self.start_counts.entry(pod.into()).or_default();
        let packed = self.recording.tokens.get(pod).and_then(|sets| sets.get(*count));
        *count += 1;
        if let Some(packed) = packed {
            let bytes = BASE64_STANDARD.decode(packed).unwrap();
            let tokens: Vec<_> = bytes.as_chunks().0.iter().copied().map(u32::from_be_bytes).collect();
            self.apply(&json!({"configure": {"pod": pod, "set": {"tokens": tokens}}}));
        }
        self.apply(&json!({"start": {"pod": pod}}));
    }

    fn apply(&mut self, action: &Value) {
        let pause = Duration::from_millis(1);
        let at = GoDuration(self.simulation.now().since(Instant::START) + pause);
        let action = Command::parse(&action.to_string()).unwrap();
        self.simulation.schedule_command(TimedCommand::new(at, action)).unwrap();
        self.wait(pause);
    }

    fn wait(&mut self, time: Duration) {
        self.simulation.run_until(self.simulation.now() + time);
    }

    fn observe(&mut self) -> State {
        // The account has one line for each whole second.
        self.wait(Duration::from_secs(1));
        let simulation = &self.simulation;
        let is_running = |pod: &&Pod| pod.process.as_ref().is_some_and(|process| !process.stop_received);
        let pods: Vec<_> = simulation.pods.iter().filter(is_running).map(|pod| pod.index).collect();
        let succeeds =
            |request: Option<TracedRequest>| request.is_some_and(|request| request.error.is_none());
        let push = |stream: usize| {
            let via = pods.get(stream % pods.len().max(1))?;
            TracedRequest::push(simulation, *via, &labels(stream))
        };
        let is_accepted: Vec<_> = (0..STREAM_COUNT).map(push).map(succeeds).collect();
        let answers: Vec<_> =
            pods.iter().map(|via| succeeds(TracedRequest::query(simulation, *via))).collect();
        let pushes = Outcome::of(&is_accepted);
        let queries = Outcome::of(&answers);
        self.batches.push(Batch { second: LineAccount::new(simulation).seconds().end - 1, is_accepted });
        let age_hours = self.recording.cluster.line_age_hours;
        if age_hours > 0 {
            self.apply(&json!({"skip": {"time": format!("{age_hours}h")}}));
            self.batches.iter_mut().for_each(|batch| batch.second -= age_hours as i64 * 3_600);
        }
        let mut lines = self.letters(|state| match state {
            _ if queries == Outcome::Fail => '?',
            LineState::Safe => 'R',
            LineState::SometimesHidden => 's',
            LineState::Hidden => 'h',
            LineState::Lost => 'L',
        });
        // The model has no line that is old, but still unflushed.
        if age_hours > 0 {
            lines.truncate(self.flushed_count);
        }
        State { pushes, queries, lines }
    }

    fn letters(&self, letter_of: impl Fn(LineState) -> char) -> Vec<String> {
        let account = LineAccount::new(&self.simulation);
        let letter = |batch: &Batch, stream: usize| {
            let fate = account.line(account.key_of(&labels(stream)), batch.second);
            assert_eq!(fate.is_some(), batch.is_accepted[stream], "the account disagrees with a push");
            fate.map_or('-', |fate| letter_of(fate.state))
        };
        let letters = |batch| (0..STREAM_COUNT).map(|stream| letter(batch, stream)).collect();
        self.batches.iter().map(letters).collect()
    }
}

fn labels(stream: usize) -> Labels {
    Labels::parse(&format!(r#"{{app="{stream}", job="faults", service_name="{stream}"}}"#)).unwrap()
}

/// How many of the compared outcomes were right, and how many there were.
#[derive(Default, Clone, Copy)]
struct Score {
    right: usize,
    total: usize,
}

impl Score {
    fn add(&mut self, is_right: bool) -> bool {
        self.right += usize::from(is_right);
        self.total += 1;
        is_right
    }
}

#[test]
fn the_manual_has_the_hits_and_names_every_run_with_a_miss() {
    let manual = fs::read_to_string(MANUAL).unwrap();
    let section = manual.split("\n## ").find(|section| section.starts_with("Disks, storage")).unwrap();
    let files = fs::read_dir(FOLDER).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let names: BTreeSet<_> = files.filter_map(|file| Some(file.strip_suffix(".json")?.to_owned())).collect();
    let mut wrong_claims = Vec::new();
    for (label, is_further) in
        [("that the rules are based on", false), ("similar but independent ones", true)]
    {
        let names: Vec<_> = names.iter().filter(|name| name.starts_with("further_") == is_further).collect();
        let mut scores = [Score::default(); 4];
        for name in &names {
            if compare(name, &mut scores) == section.contains(&format!("`{name}`")) {
                wrong_claims.push(format!("whether {name} has a miss"));
            }
        }
        let cells = scores.map(|Score { right, total }| format!("{right} of {total}"));
        let row = format!("| {} {label} | {} |", names.len(), cells.join(" | "));
        if !section.contains(&row) {
            wrong_claims.push(row);
        }
    }
    assert!(wrong_claims.is_empty(), "{wrong_claims:#?}");
}

/// Scores a run's pushes, queries, lines and audit. Returns whether all were right.
#[allow(clippy::print_stdout, reason = "a failing test then shows what differs")]
fn compare(name: &str, [pushes, queries, lines, audits]: &mut [Score; 4]) -> bool {
    let text = fs::read_to_string(format!("{FOLDER}/{name}.json")).unwrap();
    let recording: Recording = serde_json::from_str(&text).unwrap();
    let (states, audit) = Replay::new(&recording).run();
    assert_eq!(states.len(), recording.states.len(), "{name}");
    let mut is_right = audits.add(audit == recording.audit);
    for (ours, real) in states.iter().zip(&recording.states) {
        let results = [
            pushes.add(ours.pushes == real.pushes.outcome),
            queries.add(ours.queries == real.queries.outcome),
            ours.lines.is_empty() || lines.add(real.lines.starts_with(&ours.lines)),
        ];
        if results.contains(&false) {
            println!("{name}: we have {ours:?}, and Loki had {real:?}");
            is_right = false;
        }
    }
    is_right
}
