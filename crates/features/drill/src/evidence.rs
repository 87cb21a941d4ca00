//! What an on-call engineer can see of a drill: the alert, log lines, the list of pods, `/ring`, and which
//! pods can reach each other. The user must get no other hints about the incident.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_engine::base::go::duration;
use ringside_engine::base::logfmt::{Level, LogLine};
use ringside_engine::base::text::{capitalize_ascii, format_short_percent};
use ringside_engine::base::time::{Instant, WallTime, format_heartbeat_age};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{self, DialResult, ExitReason, JournalEvent, Pod};

use super::Drill;

/// The alert that paged the user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alert {
    /// The alert's name in Alertmanager.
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
    /// The number of container restarts.
    pub restarts: usize,
    /// The time since the last restart; `None` if there was none.
    pub restarted: Option<Duration>,
    pub age: Duration,
}

/// A log line, or several that differ only in their numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogGroup {
    /// When the most recent line was written.
    pub at: WallTime,
    /// The pods that wrote the lines.
    pub pods: Vec<String>,
    pub level: Level,
    pub text: String,
    /// The number of lines in the group.
    pub times: usize,
}

/// An instance as `/ring` lists it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingRow {
    pub id: String,
    pub state: &'static str,
    /// The time since the instance's last heartbeat.
    pub heard: Duration,
}

/// The results of connecting from one pod to every other pod's gossip port.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PortCheck {
    /// The pods that accept the connection.
    pub open: Vec<String>,
    /// The pods that refuse the connection.
    pub refused: Vec<String>,
    /// The pods whose connections time out.
    pub silent: Vec<String>,
}

/// How far back the cluster-wide list of errors goes.
const ERROR_LOOKBACK: Duration = Duration::from_secs(300);
/// The maximum number of lines shown from one pod's log.
const MAX_LOG_LINES: usize = 12;
/// The maximum number of cluster-wide warnings and errors shown.
const MAX_ERROR_LINES: usize = 9;

impl Drill {
    /// The current wall-clock time on the pods' clocks.
    pub fn wall_time(&self) -> WallTime {
        let world = &self.simulation.world;
        world.clock(0).wall_time_at(world.now)
    }

    pub fn alert(&self) -> Alert {
        let describe = |fraction: f64, requests: &str| match fraction {
            1.0 => format!("all {requests} fail"),
            _ => format!("{} of the {requests} fail", format_fraction(fraction)),
        };
        let text = match self.failed_fractions() {
            [0.0, 0.0] => return self.alert_without_failures(),
            [1.0, 1.0] => "all pushes and queries fail".into(),
            [pushes, 0.0] => describe(pushes, "pushes"),
            [0.0, queries] => describe(queries, "queries"),
            [pushes, queries] => {
                format!("{}, and {}", describe(pushes, "pushes"), describe(queries, "queries"))
            }
        };
        Alert { name: "LokiRequestErrors", text: capitalize_ascii(&text) }
    }

    fn alert_without_failures(&self) -> Alert {
        if let Some(pod) = self.pods().into_iter().find(|pod| !pod.is_ready) {
            return Alert { name: "KubePodNotReady", text: format!("{} isn’t ready", pod.name) };
        }
        let has_errors = self.recent_errors().iter().any(|group| group.level >= Level::Error);
        let severity = if has_errors { "errors" } else { "warnings" };
        Alert { name: "LokiLogErrors", text: format!("There are {severity} in Loki’s log") }
    }

    /// The pods, as Kubernetes lists them.
    pub fn pods(&self) -> Vec<PodRow> {
        self.listed_pods().map(|pod| self.pod_row(pod)).collect()
    }

    pub(super) fn listed_pods(&self) -> impl Iterator<Item = &Pod> {
        self.simulation.pods.iter().filter(|pod| pod.is_up() || !self.simulation.is_scaled_down(pod))
    }

    fn pod_row(&self, pod: &Pod) -> PodRow {
        let now = self.simulation.now();
        let mut created_at = None;
        let mut restart_count = 0;
        let mut time_since_restart = None;
        let mut last_exit = None;
        for entry in self.simulation.world.journal.entries().filter(|entry| entry.pod == Some(pod.index)) {
            match &entry.what {
                // A container that crashes or is killed restarts in the same pod. A container that was
                // stopped gracefully gets a new pod.
                JournalEvent::Exited { reason } => {
                    last_exit = Some(*reason);
                    if *reason == ExitReason::Stopped {
                        (created_at, restart_count, time_since_restart) = (Some(entry.at), 0, None);
                    }
                }
                JournalEvent::Started { .. } => match last_exit.take() {
                    Some(ExitReason::Killed | ExitReason::Failed) => {
                        restart_count += 1;
                        time_since_restart = Some(now.since(entry.at));
                    }
                    _ => created_at = Some(entry.at),
                },
                _ => {}
            }
        }
        let is_stopping = pod.process.as_ref().is_some_and(|process| process.stop_received);
        let status = match last_exit {
            _ if is_stopping => "Terminating",
            _ if pod.is_up() => "Running",
            Some(ExitReason::Stopped) | None => "ContainerCreating",
            Some(_) if restart_count > 0 => "CrashLoopBackOff",
            Some(ExitReason::Killed) => "OOMKilled",
            Some(ExitReason::Failed) => "Error",
        };
        PodRow {
            index: pod.index,
            name: pod.name.to_string(),
            is_ready: pod.ready && pod.is_up(),
            status,
            restarts: restart_count,
            restarted: time_since_restart,
            age: created_at
                .map_or_else(|| self.pod_age + now.since(Instant::START), |created_at| now.since(created_at)),
        }
    }

    /// The recent warnings and errors of all pods.
    pub fn recent_errors(&self) -> Vec<LogGroup> {
        self.recent_log_groups(|_, line| line.level >= Level::Warn, ERROR_LOOKBACK, MAX_ERROR_LINES)
    }

    /// The end of a pod's log.
    pub fn log_tail(&self, pod: u32) -> Vec<LogGroup> {
        self.recent_log_groups(|log_pod, _| log_pod == pod, Duration::MAX, MAX_LOG_LINES)
    }

    /// Groups similar log lines and returns the newest `max_groups` groups, oldest first.
    fn recent_log_groups(
        &self,
        include: impl Fn(u32, &LogLine) -> bool,
        max_age: Duration,
        max_groups: usize,
    ) -> Vec<LogGroup> {
        let now = self.simulation.now();
        let mut index_by_key = BTreeMap::new();
        let mut groups: Vec<LogGroup> = Vec::new();
        let newest_first = self.simulation.world.journal.entries().rev();
        for entry in newest_first.take_while(|entry| now.since(entry.at) <= max_age) {
            let JournalEvent::Log { line, clock } = &entry.what else { continue };
            let Some(pod) = entry.pod.filter(|pod| include(*pod, line)) else { continue };
            let text = self.with_pod_age(line, entry.at).to_string();
            let name = self.simulation.pods[pod as usize].name.to_string();
            let words_without_digits =
                text.split_whitespace().filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
            // One failure makes many dependent modules fail. Their lines share one group, so that they don't
            // crowd out the cause.
            let is_dependent = text.contains("because it depends on module");
            let key: Vec<_> = words_without_digits.filter(|_| !is_dependent).collect();
            let index = *index_by_key.entry(key.join(" ")).or_insert(groups.len());
            if index == groups.len() {
                let text = text.split_whitespace().skip(1).collect::<Vec<_>>().join(" ");
                groups.push(LogGroup { at: *clock, pods: Vec::new(), level: line.level, text, times: 0 });
            }
            let group = &mut groups[index];
            group.times += 1;
            if let Err(position) = group.pods.binary_search(&name) {
                group.pods.insert(position, name);
            }
        }
        groups.truncate(max_groups);
        groups.reverse();
        groups
    }

    /// Adds the pod's age to the line's `running_time` fields. For a process that started before the run, the
    /// simulation only knows a lower bound of its running time.
    fn with_pod_age(&self, line: &LogLine, at: Instant) -> LogLine {
        let mut line = line.clone();
        let since_start = at.since(Instant::START);
        for (_, value) in line.fields.iter_mut().filter(|(key, _)| *key == "running_time") {
            if duration::parse(value).is_ok_and(|running_time| running_time > since_start) {
                *value = duration::format(self.pod_age + since_start).into();
            }
        }
        line
    }

    /// Tests the connections from a pod; `None` if the pod isn't running. Logs can't replace this test,
    /// because a pod stops dialling members that it considers dead.
    pub fn check_ports(&self, from: u32) -> Option<PortCheck> {
        let world = &self.simulation.world;
        self.simulation.pods.get(from as usize).filter(|pod| pod.is_up())?;
        // Use a copy of the network, because each connection consumes random numbers for its latency.
        let (mut network, mut port_check) = (world.network.clone(), PortCheck::default());
        for pod in self.pods().into_iter().filter(|pod| pod.index != from) {
            let host = &world.hosts[pod.index as usize];
            match network.dial(from, pod.index, true, Duration::MAX) {
                DialResult::Open { .. } if host.gossips && !host.dark => port_check.open.push(pod.name),
                DialResult::Open { .. } | DialResult::Refused(_) if !host.dark => {
                    port_check.refused.push(pod.name)
                }
                _ => port_check.silent.push(pod.name),
            }
        }
        Some(port_check)
    }

    /// The instances that a pod's `/ring` lists; an error if the pod doesn't respond.
    pub fn ring_rows(&mut self, pod: u32) -> Result<Vec<RingRow>, String> {
        let response = sim::http_get(&mut self.simulation, pod, "/ring");
        if response.status != 200 {
            return Err("no answer".into());
        }
        let ring_response = ring::parse(&response.body).map_err(|error| error.to_string())?;
        let now = ring_response.now.unwrap_or_else(|| self.wall_time());
        let to_row =
            |(id, entry): (&std::sync::Arc<str>, &ringside_engine::dskit::ring::InstanceDesc)| RingRow {
                id: id.to_string(),
                state: ring_response.shown_state(id).name(),
                heard: now.since(WallTime::from_unix_secs(entry.timestamp)).unwrap_or_default(),
            };
        Ok(ring_response.desc.ingesters.iter().map(to_row).collect())
    }
}

/// Formats a fraction of failed requests in whole percent. Even a few failures never read as none.
pub fn format_fraction(fraction: f64) -> String {
    format_short_percent((fraction * 100.0).round().max(fraction.ceil()))
}

/// Lists pods with their common prefix once: `loki-0, 2 or 3`.
pub fn format_pods(names: &[String], conjunction: &str) -> String {
    let numbers: Vec<_> = names.iter().map(|name| name.trim_start_matches("loki-")).collect();
    match numbers.split_last() {
        Some((last, rest @ [_, ..])) => format!("loki-{} {conjunction} {last}", rest.join(", ")),
        _ => names.concat(),
    }
}

impl RingRow {
    pub fn is_unhealthy(&self) -> bool {
        self.state == DisplayedState::Unhealthy.name()
    }

    /// The time since the last heartbeat, as text.
    pub fn format_last_heartbeat(&self) -> String {
        format!("{} ago", format_heartbeat_age(self.heard))
    }
}

impl LogGroup {
    pub fn time_of_day(&self) -> String {
        self.at.format_time_of_day()
    }
}
