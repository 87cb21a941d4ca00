//! Makes the commands in advice ready to paste: finds out which platform the logs come from and which pod an
//! incident is about, and writes the commands for them.

use serde::{Deserialize, Serialize};

use crate::cluster::command::{Environment, Runtime, fill_commands, set_default_pod};
use crate::cluster::platform::Platform;
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::process::strip_random_suffix;
use crate::doctor::logs::model::{Incident, LogReport};
use crate::doctor::logs::parse::kubernetes_events;

/// The values of `from` in the catalogue entries that only occur on Kubernetes.
const KUBERNETES_SOURCES: [&str; 2] = ["Kubernetes", "Helm"];

/// A report whose commands are still placeholders, because other inputs may know the platform better.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct DraftReport {
    pub(crate) report: LogReport,
    /// What the logs show about the platform.
    pub(crate) environment: Environment,
    pub(crate) unread_files: Vec<String>,
}

impl DraftReport {
    /// Writes the commands. What `known` says about the platform takes precedence over the logs.
    pub(crate) fn render(self, known: &Environment) -> LogReport {
        let (mut report, environment) = (self.report, known.clone().or(&self.environment));
        let incident_texts = report.incidents.iter_mut().flat_map(advice_texts);
        for text in incident_texts.chain([&mut report.why]).chain(&mut report.avoid) {
            *text = fill_commands(text, &environment);
        }
        report.totals.place = Platform::from(&environment);
        report
    }
}

fn advice_texts(incident: &mut Incident) -> impl Iterator<Item = &mut String> {
    let Incident { why, check, fix, until, avoid, .. } = incident;
    [why, check, fix].into_iter().chain(until).chain(avoid)
}

/// Everything that the logs show about their platform.
pub(super) fn final_environment(analysis: &LogAnalysis<'_>) -> Environment {
    let mut entries = analysis.groups.all.iter().map(|group| group.entry());
    let mut environment = analysis.environment.clone();
    if entries.any(|entry| KUBERNETES_SOURCES.contains(&entry.from.as_str())) {
        environment = environment.or(&Runtime::Kubernetes.into());
    }
    let pods = analysis.processes.iter().map(|process| process.display_name());
    let peers = analysis
        .groups
        .all
        .iter()
        .map(|group| strip_random_suffix(analysis.groups.peer_name(group.key.peer)));
    // A command that names one pod says nothing about the lines of other processes.
    environment.pod = environment.pod.filter(|_| analysis.processes.len() == 1);
    environment.port = analysis.totals.place.port;
    environment.or(&Environment::from_names(pods.chain(peers)))
}

/// Names the incident's pod in its commands, if it has exactly one.
pub(super) fn name_pod(analysis: &LogAnalysis<'_>, incident: &mut Incident) {
    let event = incident.evidence.iter().find_map(|line| kubernetes_events::parse(&line.text));
    let only_pod = incident.pods.first().filter(|pod| {
        let mut processes = analysis.processes_of_pod(pod);
        incident.pods.len() == 1 && processes.any(|process| process.is_pod || process.logged_name.is_some())
    });
    if let Some(pod) = event.map(|event| event.pod.to_owned()).or_else(|| only_pod.cloned()) {
        advice_texts(incident).for_each(|text| *text = set_default_pod(text, &pod));
    }
}
