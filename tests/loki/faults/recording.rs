//! The files in `tests/fixtures/faults`, whose README explains the fields.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;
use std::{env, fs};

use serde::{Deserialize, Serialize};

use super::evidence::Evidence;
use super::object_store::Outage;
use super::requests::{Observation, Reply, lines_of};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/faults");

#[derive(Clone, Copy, Serialize)]
pub(super) struct Setup {
    pub(super) pods: usize,
    pub(super) replication_factor: usize,
    pub(super) ring: Ring,
    pub(super) storage: Storage,
    pub(super) flush_on_shutdown: bool,
    pub(super) checkpoint_secs: u32,
    pub(super) line_age_hours: u64,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Ring {
    Memberlist,
    InMemory,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Storage {
    ObjectStore,
    Filesystem,
}

#[derive(Serialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub(super) enum Action {
    Observe { state: &'static str },
    FailStore { requests: Outage },
    RepairStore,
    Flush { pod: String },
    Terminate { pod: String },
    Kill { pod: String },
    DeleteDisk { pod: String },
    Start { pod: String },
    FillDisk { pod: String },
    FreeDisk { pod: String },
    SlowDown { pod: String },
    SpeedUp { pod: String },
    Pause { pod: String },
    Resume { pod: String },
    Audit,
}

#[derive(Serialize)]
pub(super) struct Step {
    pub(super) t: f64,
    #[serde(flatten)]
    pub(super) action: Action,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum PodStatus {
    Ready,
    NotReady,
    Terminating,
    Paused,
    Stopped,
}

/// A state before the end of the run, which alone tells hidden lines from lost ones.
pub(super) struct Sighting {
    pub(super) name: &'static str,
    pub(super) t: f64,
    pub(super) pods: BTreeMap<String, PodStatus>,
    pub(super) observation: Observation,
    pub(super) evidence: BTreeMap<String, Evidence>,
}

#[derive(Serialize)]
pub(super) struct Recording {
    pub(super) cluster: Setup,
    pub(super) started: u64,
    pub(super) tokens: BTreeMap<String, Vec<String>>,
    pub(super) steps: Vec<Step>,
    #[serde(flatten)]
    pub(super) results: Results,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Results {
    states: Vec<State>,
    audit: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct State {
    name: String,
    t: f64,
    pods: BTreeMap<String, PodStatus>,
    pushes: Requests,
    queries: Requests,
    lines: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct Requests {
    outcome: Outcome,
    slowest: f64,
    errors: Vec<String>,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Outcome {
    Ok,
    SomeFail,
    Fail,
}

impl Recording {
    /// Leaves the new files in the run's folder, and compares them with the fixtures or replaces those.
    pub(super) fn hold_to_fixture(&self, run_folder: &Path, sightings: &[Sighting]) {
        let file_name = format!("{}.json", run_folder.file_name().unwrap().display());
        let evidence: Vec<_> = sightings
            .iter()
            .map(|sighting| serde_json::json!({ "name": sighting.name, "pods": sighting.evidence }))
            .collect();
        let write = |folder: &Path| {
            fs::create_dir_all(folder.join("evidence")).unwrap();
            fs::write(folder.join(&file_name), to_json(self, run_folder)).unwrap();
            fs::write(folder.join("evidence").join(&file_name), to_json(&evidence, run_folder)).unwrap();
        };

        write(run_folder);
        if env::var_os("UPDATE_EXPECT").is_some() {
            write(Path::new(FOLDER));
            return;
        }
        let fixture = fs::read_to_string(Path::new(FOLDER).join(&file_name));
        let recorded: Results = serde_json::from_str(&fixture.expect("UPDATE_EXPECT=1 records it")).unwrap();
        self.results.assert_same_outcomes(&recorded);
    }
}

impl Results {
    /// `stored` has the lines that the audit found.
    pub(super) fn new(sightings: &[Sighting], stored: &BTreeSet<usize>) -> Self {
        let to_state = |(index, sighting): (usize, &Sighting)| {
            let later_answers = sightings[index + 1..].iter().flat_map(|later| &later.observation.answers);
            let found_later = later_answers.chain([stored]).flatten().copied().collect();
            State {
                name: sighting.name.to_owned(),
                t: sighting.t,
                pods: sighting.pods.clone(),
                pushes: Requests::new(&sighting.observation.pushes),
                queries: Requests::new(&sighting.observation.queries),
                lines: spell_batches(&sightings[..=index], &sighting.observation.answers, &found_later),
            }
        };
        Self {
            states: sightings.iter().enumerate().map(to_state).collect(),
            audit: spell_batches(sightings, std::slice::from_ref(stored), &BTreeSet::new()),
        }
    }

    fn assert_same_outcomes(&self, recorded: &Self) {
        assert_eq!(self.states.len(), recorded.states.len());
        for (new, old) in self.states.iter().zip(&recorded.states) {
            let name = &new.name;
            assert_eq!(*name, old.name);
            assert_eq!(new.pods, old.pods, "{name}");
            assert_eq!(new.pushes.outcome, old.pushes.outcome, "{name}: {:?}", new.pushes.errors);
            assert_eq!(new.queries.outcome, old.queries.outcome, "{name}: {:?}", new.queries.errors);
            assert_eq!(letters(&new.lines), letters(&old.lines), "{name}");
        }
        assert_eq!(letters(&self.audit), letters(&recorded.audit), "the audit");
    }
}

impl Requests {
    fn new(replies: &[Reply]) -> Self {
        let mut errors: Vec<_> = replies.iter().filter_map(|reply| reply.body.clone().err()).collect();
        let outcome = match errors.len() {
            0 => Outcome::Ok,
            count if count < replies.len() => Outcome::SomeFail,
            _ => Outcome::Fail,
        };
        // One example is enough of errors that differ in an address or a time.
        let mut seen = BTreeSet::new();
        errors.retain(|error| seen.insert(error.replace(|letter: char| letter.is_ascii_digit(), "")));
        errors.truncate(3);
        let slowest = replies.iter().map(|reply| reply.duration).max().unwrap();
        Self { outcome, slowest: to_seconds(slowest), errors }
    }
}

pub(super) fn to_seconds(duration: Duration) -> f64 {
    (duration.as_secs_f64() * 10.0).round() / 10.0
}

/// A word for the batch of each sighting, with a letter for each line.
fn spell_batches(
    sightings: &[Sighting],
    answers: &[BTreeSet<usize>],
    found_later: &BTreeSet<usize>,
) -> Vec<String> {
    let to_letter = |(line, push): (usize, &Reply)| {
        let count = answers.iter().filter(|answer| answer.contains(&line)).count();
        match count {
            _ if push.body.is_err() => '-',
            _ if answers.is_empty() => '?',
            _ if count == answers.len() => 'R',
            1.. => 's',
            0 if found_later.contains(&line) => 'h',
            0 => 'L',
        }
    };
    let to_word = |(batch, sighting): (usize, &Sighting)| {
        lines_of(batch).zip(&sighting.observation.pushes).map(to_letter).collect()
    };
    sightings.iter().enumerate().map(to_word).collect()
}

/// Tokens are random, so which streams are hit differs from run to run.
fn letters(batches: &[String]) -> Vec<BTreeSet<char>> {
    batches.iter().map(|batch| batch.chars().collect()).collect()
}

fn to_json(value: &impl Serialize, run_folder: &Path) -> String {
    let json = serde_json::to_string_pretty(value).unwrap();
    json.replace(run_folder.to_str().unwrap(), "/var/loki") + "\n"
}
