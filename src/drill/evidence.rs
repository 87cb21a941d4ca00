//! What a person on call can see of a drill: the alert, log lines, the list of pods, ring pages, and which pods reach
//! each other. Nothing else may give the incident away.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Drill;
use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::base::text::short_percent;
use crate::base::time::{Instant, WallTime, age_text};
use crate::cluster::endpoints::ring;
use crate::sim::{self, Dial, Exit, JournalEvent, Pod};

/// Why the reader was woken up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alert {
    /// Its name in Alertmanager.
    pub name: &'static str,
    pub text: String,
}

/// A row of `kubectl get pods`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PodRow {
    pub index: u32,
    pub name: String,
    pub is_ready: bool,
    pub status: &'static str,
    pub restarts: usize,
    /// Since the last restart.
    pub restarted: Option<Duration>,
    pub age: Duration,
}

/// A line of a log, or several that differ only in numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// When the last of them was written.
    pub at: WallTime,
    /// Who wrote them.
    pub pods: Vec<String>,
    pub level: Level,
    pub text: String,
    pub times: usize,
}

/// An instance on a ring page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub id: String,
    pub state: &'static str,
    /// Since its last heartbeat.
    pub heard: Duration,
}

/// What comes of a connection from one pod to the gossip port of each other one.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Reach {
    pub open: Vec<String>,
    pub refused: Vec<String>,
    /// No answer comes.
    pub silent: Vec<String>,
}

/// How far back the errors of the whole cluster go.
const RECENT: Duration = Duration::from_secs(300);
/// The most lines of a log that are shown.
const LINES: usize = 12;
/// The most warnings and errors of the whole cluster.
const ERRORS: usize = 9;

impl Drill {
    /// The time on the pods' clocks.
    pub fn time(&self) -> WallTime {
        let world = &self.simulation.world;
        world.clock(0).at(world.now)
    }

    pub fn alert(&self) -> Alert {
        let since = self.simulation.world.ledger.tally.since(self.before);
        let share = |failed: u64, ok: u64| match failed + ok {
            // Clients never pause.
            0 => 1.0,
            all => failed as f64 / all as f64,
        };
        let pushes = share(since.pushes_failed, since.pushes_ok);
        let queries = share(since.queries_failed, since.queries_ok);
        let part = |share: f64, what: &str| match share {
            1.0 => format!("All {what} fail"),
            share => format!("{} of the {what} fail", short_percent((share * 100.0).round().max(1.0))),
        };
        let text = match (pushes > 0.0, queries > 0.0) {
            (true, true) if pushes == 1.0 && queries == 1.0 => "All pushes and queries fail".into(),
            (true, true) => format!("{}, and {}", part(pushes, "pushes"), lower(&part(queries, "queries"))),
            (true, false) => part(pushes, "pushes"),
            (false, true) => part(queries, "queries"),
            (false, false) => {
                let unready = self.pods().into_iter().find(|pod| !pod.is_ready);
                return match unready {
                    Some(pod) => {
                        Alert { name: "KubePodNotReady", text: format!("{} isn\u{2019}t ready", pod.name) }
                    }
                    None => {
                        let is_error = |line: &Line| line.level >= Level::Error;
                        let what = if self.errors().iter().any(is_error) { "errors" } else { "warnings" };
                        Alert {
                            name: "LokiLogErrors",
                            text: format!("There are {what} in Loki\u{2019}s log"),
                        }
                    }
                };
            }
        };
        Alert { name: "LokiRequestErrors", text }
    }

    /// The pods, as Kubernetes lists them.
    pub fn pods(&self) -> Vec<PodRow> {
        let is_listed = |pod: &&Pod| pod.is_up() || !self.simulation.is_scaled_away(pod);
        self.simulation.pods.iter().filter(is_listed).map(|pod| self.listed(pod)).collect()
    }

    fn listed(&self, pod: &Pod) -> PodRow {
        let now = self.simulation.now();
        let mut made = None;
        let mut restarts = 0;
        let mut restarted = None;
        let mut last = None;
        for entry in self.simulation.world.journal.entries().filter(|entry| entry.pod == Some(pod.index)) {
            match &entry.what {
                // A container that exits by itself starts again in the same pod. One that was stopped has a new pod.
                JournalEvent::Exited { reason } => {
                    last = Some(*reason);
                    if *reason == Exit::Stopped {
                        (made, restarts, restarted) = (Some(entry.at), 0, None);
                    }
                }
                JournalEvent::Started { .. } => match last.take() {
                    Some(Exit::Killed | Exit::Failed) => {
                        restarts += 1;
                        restarted = Some(now.since(entry.at));
                    }
                    _ => made = Some(entry.at),
                },
                _ => {}
            }
        }
        let is_stopping = pod.process.as_ref().is_some_and(|process| process.stop_received);
        let status = match last {
            _ if is_stopping => "Terminating",
            _ if pod.is_up() => "Running",
            Some(Exit::Stopped) | None => "ContainerCreating",
            Some(_) if restarts > 0 => "CrashLoopBackOff",
            Some(Exit::Killed) => "OOMKilled",
            Some(Exit::Failed) => "Error",
        };
        PodRow {
            index: pod.index,
            name: pod.name.to_string(),
            is_ready: pod.ready && pod.is_up(),
            status,
            restarts,
            restarted,
            age: made.map_or_else(|| self.age + now.since(Instant::START), |made| now.since(made)),
        }
    }

    /// The warnings and errors of all pods.
    pub fn errors(&self) -> Vec<Line> {
        self.lines(|_, line| line.level >= Level::Warn, RECENT, ERRORS)
    }

    /// The end of a pod's log.
    pub fn log_of(&self, pod: u32) -> Vec<Line> {
        self.lines(|whose, _| whose == pod, Duration::MAX, LINES)
    }

    /// The newest lines of their kinds, the last one last.
    fn lines(&self, is_wanted: impl Fn(u32, &LogLine) -> bool, since: Duration, most: usize) -> Vec<Line> {
        let now = self.simulation.now();
        let mut places = BTreeMap::new();
        let mut found: Vec<Line> = Vec::new();
        let recent = self.simulation.world.journal.entries().rev();
        for entry in recent.take_while(|entry| now.since(entry.at) <= since) {
            let JournalEvent::Log { line, clock } = &entry.what else { continue };
            let Some(pod) = entry.pod.filter(|pod| is_wanted(*pod, line)) else { continue };
            let text = self.as_written(line, entry.at).to_string();
            let name = &self.simulation.pods[pod as usize].name;
            let words = text.split_whitespace().filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
            // One failure takes many modules with it, which would leave no room for the failure itself.
            let kind = match text.contains("because it depends on module") {
                true => String::new(),
                false => Vec::from_iter(words).join(" "),
            };
            match places.get(&kind) {
                Some(place) => {
                    let line: &mut Line = &mut found[*place];
                    line.times += 1;
                    if !line.pods.iter().any(|known| **known == **name) {
                        line.pods.push(name.to_string());
                        line.pods.sort();
                    }
                }
                None => {
                    places.insert(kind, found.len());
                    let (_, text) = text.split_once(' ').unwrap_or(("", &text));
                    found.push(Line {
                        at: *clock,
                        pods: vec![name.to_string()],
                        level: line.level,
                        text: Vec::from_iter(text.split_whitespace()).join(" "),
                        times: 1,
                    });
                }
            }
        }
        found.truncate(most);
        found.reverse();
        found
    }

    /// A line as a pod of this age wrote it. The run only knows for how long its processes have run at least.
    fn as_written(&self, line: &LogLine, at: Instant) -> LogLine {
        let mut line = line.clone();
        let since_start = at.since(Instant::START);
        for (_, value) in line.fields.iter_mut().filter(|(key, _)| *key == "running_time") {
            if duration::parse(value).is_ok_and(|ran| ran > since_start) {
                *value = duration::format(self.age + since_start).into();
            }
        }
        line
    }

    /// Tries the network from a pod, if it is running. Logs can't replace that: a pod stops dialling those that it has given up.
    pub fn reach(&self, from: u32) -> Option<Reach> {
        let world = &self.simulation.world;
        self.simulation.pods.get(from as usize).filter(|pod| pod.is_up())?;
        // A copy, since each connection draws its latency.
        let (mut network, mut reach) = (world.network.clone(), Reach::default());
        for pod in self.pods().into_iter().filter(|pod| pod.index != from) {
            let host = &world.hosts[pod.index as usize];
            match network.dial(from, pod.index, true, Duration::MAX) {
                Dial::Open { .. } if host.gossips && !host.dark => reach.open.push(pod.name),
                Dial::Open { .. } | Dial::Refused(_) if !host.dark => reach.refused.push(pod.name),
                _ => reach.silent.push(pod.name),
            }
        }
        Some(reach)
    }

    /// What `/ring` on a pod lists; an error if the pod doesn't answer.
    pub fn ring(&mut self, pod: u32) -> Result<Vec<Entry>, String> {
        let response = sim::page(&mut self.simulation, pod, "/ring");
        if response.status != 200 {
            return Err("no answer".into());
        }
        let page = ring::parse(&response.body).map_err(|error| error.to_string())?;
        let now = page.now.unwrap_or_else(|| self.time());
        let entry = |(id, entry): (&std::sync::Arc<str>, &crate::dskit::ring::InstanceDesc)| Entry {
            id: id.to_string(),
            state: page.shown_state(id).name(),
            heard: now.since(WallTime::from_unix_secs(entry.timestamp)).unwrap_or_default(),
        };
        Ok(page.desc.ingesters.iter().map(entry).collect())
    }
}

/// An age as Kubernetes prints it: `45s`, `4m10s`, `12m`, `3h`, `9d`.
pub fn short_age(age: Duration) -> String {
    match age.as_secs() {
        seconds @ ..120 => format!("{seconds}s"),
        seconds @ 120..600 if seconds % 60 > 0 => format!("{}m{}s", seconds / 60, seconds % 60),
        seconds @ ..10_800 => format!("{}m", seconds / 60),
        seconds @ ..172_800 => format!("{}h", seconds / 3_600),
        seconds => format!("{}d", seconds / 86_400),
    }
}

fn lower(text: &str) -> String {
    text.replacen("All", "all", 1)
}

impl Entry {
    /// Since its last heartbeat, in words.
    pub fn heard(&self) -> String {
        format!("{} ago", age_text(self.heard))
    }
}

impl Line {
    /// The time of day.
    pub fn time(&self) -> String {
        self.at.time_of_day()
    }
}
