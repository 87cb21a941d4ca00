//! Reads the runs in `tests/fixtures/lines`, and turns their actions into steps.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_engine::base::time::WallTime;
use ringside_engine::loki::token_for;
use ringside_engine::sim::{Command, GoDuration, PodGroup, PodSettings, Scenario, Target, TimedCommand};
use serde::Deserialize;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/lines");

#[derive(Deserialize)]
pub(super) struct Recording {
    started: String,
    tokens: BTreeMap<String, Vec<String>>,
    pub(super) events: Vec<Event>,
    pub(super) pushes: Vec<(f64, usize)>,
    pub(super) answers: Vec<Answer>,
    pub(super) early_sets: Vec<Vec<usize>>,
    pub(super) lost: Vec<usize>,
}

#[derive(Deserialize)]
pub(super) struct Event {
    pub(super) t: f64,
    #[serde(rename = "do")]
    action: String,
    #[serde(default)]
    pod: String,
    rf: Option<usize>,
    #[serde(default)]
    flags: Vec<String>,
}

#[derive(Deserialize)]
pub(super) struct Answer {
    pub(super) t: f64,
    pub(super) early_set: usize,
    pub(super) incomplete_count: usize,
}

pub(super) fn stream_keys() -> Vec<u32> {
    let labels = fs::read_to_string(format!("{FOLDER}/labels.txt")).unwrap();
    labels.lines().map(|labels| token_for("fake", labels)).collect()
}

impl Recording {
    pub(super) fn names() -> Vec<String> {
        let files =
            fs::read_dir(FOLDER).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<_> =
            files.filter_map(|file| Some(file.strip_suffix(".json")?.to_owned())).collect();
        names.sort();
        names
    }

    pub(super) fn read(name: &str) -> Self {
        serde_json::from_str(&fs::read_to_string(format!("{FOLDER}/{name}.json")).unwrap()).unwrap()
    }

    pub(super) fn time_of(&self, action: &str) -> f64 {
        self.events.iter().find(|event| event.action == action).unwrap().t
    }

    pub(super) fn is_near_action(&self, time: f64) -> bool {
        self.events.iter().any(|event| (event.t - time).abs() <= 3.0)
    }

    pub(super) fn to_spec(&self) -> Scenario {
        let mut spec = Scenario::parse(
            r#"{"name": "replay", "until": "20m", "options": {
                "lifecycler": {"heartbeat_period": "15s", "rings": []}, "ingester": {"flush_duration": "500ms"},
                "deployment": {"restart_backoff": "0s", "readiness_period": "0s"}, "dns": {"update_delay": "0s"}}}"#,
        )
        .unwrap();
        spec.options.epoch = WallTime::parse_rfc3339(&self.started).unwrap().unix_secs();
        spec.options.groups.clear();
        for event in &self.events {
            if event.action == "start" && spec.options.groups.iter().all(|group| group.name != event.pod) {
                spec.options.groups.push(group_of_one(&event.pod));
            }
            if let Some(age) = event.flag("-ingester.max-chunk-age") {
                spec.options.ingester.flush_after = serde_json::from_value(age.into()).unwrap();
            }
            let at = GoDuration(Duration::from_secs_f64(self.replay_time(event)));
            spec.steps.extend(self.actions(event).into_iter().map(|action| TimedCommand::new(at, action)));
        }
        spec
    }

    /// A disk was deleted once its process had exited, which can take the simulated one a little longer.
    fn replay_time(&self, event: &Event) -> f64 {
        let previous = self.events.iter().rfind(|other| other.t < event.t && other.pod == event.pod);
        match previous {
            Some(stop) if stop.action == "SIGTERM" && event.action == "delete disk" => {
                event.t.max(stop.t + 3.0)
            }
            _ => event.t,
        }
    }

    fn actions(&self, event: &Event) -> Vec<Command> {
        let pod = event.pod.clone();
        match event.action.as_str() {
            "start" => vec![
                Command::Configure { pod: pod.clone(), set: self.settings(event) },
                Command::Start { pod, rename: None, address: None },
            ],
            "SIGKILL" => vec![Command::Kill { pod, dark: false }],
            "SIGTERM" => vec![Command::Terminate { pod }],
            "forget" => {
                vec![Command::Forget { via: "distributor-0".into(), ring: "ingester".into(), id: pod }]
            }
            "delete disk" => vec![Command::LoseDisk { pod }],
            "POST /flush" => vec![Command::Flush { pod }],
            "POST /ingester/prepare_shutdown" => vec![Command::PrepareShutdown { pod }],
            "POST /ingester/shutdown?flush=true&delete_ring_tokens=true&terminate=false" => {
                vec![Command::Shutdown { pod, flush: true, delete_ring_tokens: true }]
            }
            "early lines pushed" | "early lines visible" | "audit" => Vec::new(),
            other => panic!("unknown action {other:?}"),
        }
    }

    fn settings(&self, start: &Event) -> PodSettings {
        let switch = |name| start.flag(name).map(|value| value == "true");
        let earlier = self.events.iter().filter(|event| event.t < start.t && event.pod == start.pod);
        let stop_count = earlier.filter(|event| event.action == "SIGTERM").count();
        let packed = self.tokens.get(&start.pod).and_then(|sets| sets.get(stop_count));
        let bytes = packed.map(|packed| BASE64_STANDARD.decode(packed).unwrap());
        PodSettings {
            volume: None,
            new_wal_folder: false,
            new_chunk_folder: false,
            replication_factor: start.rf,
            zone: start.flag("-ingester.availability-zone").map(str::to_owned),
            zone_awareness_enabled: switch("-distributor.zone-awareness-enabled"),
            heartbeat_timeout: None,
            flush_on_shutdown: switch("-ingester.flush-on-shutdown"),
            unregister_on_shutdown: switch("-ingester.unregister-on-shutdown"),
            tokens: bytes.map(|bytes| bytes.as_chunks().0.iter().copied().map(u32::from_be_bytes).collect()),
        }
    }
}

impl Event {
    fn flag(&self, name: &str) -> Option<&str> {
        self.flags.iter().find_map(|flag| flag.strip_prefix(name)?.strip_prefix('='))
    }
}

fn group_of_one(pod: &str) -> PodGroup {
    // A querier that only reads the store downloads the index as a gateway does.
    let target =
        Target::ALL.into_iter().find(|target| pod.starts_with(target.name())).unwrap_or(Target::IndexGateway);
    PodGroup {
        name: pod.into(),
        names: vec![pod.into()],
        count: 1,
        started: Some(0),
        target,
        ..PodGroup::default()
    }
}
