//! Makes the commands in advice ready to paste: finds out which platform the logs come from and which pod an
//! incident is about, and writes the commands for them.

use ringside_cluster::command::{CommandTarget, Environment, Runtime, fill_commands_about};
use ringside_cluster::platform::Platform;
use ringside_config::NamedConfigReport;
use ringside_finding::Verdict;
use serde::{Deserialize, Serialize};

use super::fault::LoggedFault;
use super::headline::write_headline;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::process::strip_random_suffix;
use crate::logs::catalogue::program::shared_http_port;
use crate::logs::catalogue::{Catalogue, EntryRole};
use crate::logs::cause::DraftIncident;
use crate::logs::cause::symptoms::{Evidence, Symptom};
use crate::logs::model::{Incident, LogReport};
use crate::logs::parse::kubernetes_events;

/// The values of `from` in the catalogue entries that only occur on Kubernetes.
const KUBERNETES_SOURCES: [&str; 2] = ["Kubernetes", "Helm"];

/// A report whose commands are still placeholders, because other inputs may know the platform better.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct DraftReport {
    /// Without its incidents and the texts at its top.
    pub(super) report: LogReport,
    pub(super) incidents: Vec<DraftIncident>,
    pub(super) has_log_lines: bool,
    /// What the logs show about the platform.
    pub environment: Environment,
    pub unread_files: Vec<String>,
}

impl DraftReport {
    /// Whether the files are just what else a project has, such as its README.
    pub fn is_unrelated(&self, may_be_unrelated: impl Fn(&str) -> bool) -> bool {
        !self.has_log_lines
            && self.incidents.is_empty()
            && self.report.totals.unknown == 0
            && self.report.totals.files.iter().all(|name| may_be_unrelated(name))
    }

    /// The incidents whose steps are all a runbook's. `report` is what this draft was rendered to.
    pub fn faults(
        &self,
        report: &LogReport,
        environment: &Environment,
        configs: &[NamedConfigReport],
    ) -> Vec<LoggedFault> {
        let drafts = self.incidents.iter().enumerate().filter(|(index, DraftIncident { incident, .. })| {
            incident.check.is_empty()
                && incident.fix.is_empty()
                && !(*index == 0 && is_settled(incident, configs))
        });
        drafts.filter_map(|(_, draft)| LoggedFault::of(draft, report, environment, configs)).collect()
    }

    /// Narrows down the causes, and writes the commands and the headline.
    /// What `known` says about the platform takes precedence over the logs.
    pub(crate) fn render(self, known: &Environment, configs: &[NamedConfigReport]) -> LogReport {
        let (mut report, environment) = (self.report, known.clone().or(&self.environment));
        let short_title = self.incidents.first().map(|top| top.short_title.clone()).unwrap_or_default();
        report.incidents = self.incidents.iter().map(|draft| draft.incident.clone()).collect();
        for (index, draft) in self.incidents.iter().enumerate() {
            let (mut incident, target) = (draft.incident.clone(), &draft.target);
            let is_settled = index == 0 && is_settled(&incident, configs);
            if !is_settled && let Some(symptom) = draft.symptom.as_deref().and_then(Symptom::find) {
                let runtime = environment.runtime;
                incident.why =
                    symptom.explain(&Evidence { incident: &incident, log: &report, configs, runtime });
            }
            let is_join_check =
                incident.asks_rings && Catalogue::embedded().has_role(&incident.id, EntryRole::UntilJoined);
            if is_join_check && environment.runtime.is_none() && !incident.check.is_empty() {
                incident.check = with_and_without_kubernetes(&incident.check, target, &environment);
            }
            if let Some(fault) = LoggedFault::of(draft, &report, &environment, configs) {
                let (check, fix) = fault.runbook.steps(&fault.evidence).to_check_and_fix();
                for (own, written) in [(&mut incident.check, check), (&mut incident.fix, fix)] {
                    if own.is_empty() {
                        *own = written;
                    }
                }
            }
            let Incident { why, check, fix, until, avoid, .. } = &mut incident;
            for text in [why, check, fix].into_iter().chain(until).chain(avoid) {
                *text = fill_commands_about(text, target, &environment);
            }
            report.incidents[index] = incident;
        }
        write_headline(&mut report, &short_title, self.has_log_lines);
        report.totals.place = Platform::from(&environment);
        report
    }
}

/// Whether `link_to_configs` names the line that is to blame.
fn is_settled(incident: &Incident, configs: &[NamedConfigReport]) -> bool {
    let mut rules = configs.iter().flat_map(|config| &config.examined.findings).map(|finding| finding.rule);
    incident.verdict() == Verdict::Act
        && rules.any(|rule| Catalogue::embedded().is_explained_by(&incident.id, rule))
}

/// A failed join seldom shows its platform, and on Kubernetes a plain `curl` reaches no pod.
fn with_and_without_kubernetes(check: &str, target: &CommandTarget, environment: &Environment) -> String {
    let kubernetes = Environment::from(Runtime::Kubernetes).or(environment);
    format!("{} Without Kubernetes: `run:ring`", fill_commands_about(check, target, &kubernetes))
}

/// Everything that the logs show about their platform.
pub(super) fn final_environment(analysis: &LogAnalysis<'_>) -> Environment {
    let mut entries = analysis.groups.all.iter().map(|group| group.entry());
    let mut environment = analysis.environment.clone();
    if entries.any(|entry| KUBERNETES_SOURCES.contains(&entry.from.as_str())) {
        environment = environment.or(&Runtime::Kubernetes.into());
    }
    let pods = analysis.processes.iter().map(|process| process.display_name.as_str());
    let peers = analysis.groups.all.iter().map(|group| strip_random_suffix(&group.peer));
    // A command that names one pod says nothing about the lines of other processes.
    if analysis.processes.len() != 1 {
        environment.pod = None;
    }
    environment.port = shared_http_port(analysis.processes.iter().filter_map(|process| process.program));
    environment.or(&Environment::from_names(pods.chain(peers)))
}

/// The pod for the incident's commands. If several logged it, any of them will do.
pub(super) fn target_pod(analysis: &LogAnalysis<'_>, incident: &Incident) -> Option<String> {
    let event = incident.evidence.iter().find_map(|line| kubernetes_events::parse(&line.text));
    let named = incident.pods.first().filter(|pod| {
        let mut indexes = analysis.processes_by_pod.get(*pod).into_iter().flatten();
        !indexes.any(|index| analysis.requests.is_outside_loki(*index))
            && analysis.processes_of_pod(pod).any(|process| process.is_pod || process.logged_name.is_some())
    });
    event.map(|event| event.pod.to_owned()).or_else(|| named.cloned())
}
