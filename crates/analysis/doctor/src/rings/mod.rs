//! Diagnoses a real cluster from what its processes return, and from which of them don't respond.
//!
//! A `/ring` response (a "ring page") is one process's copy of the ring, read with that process's clock: an
//! ingester that died a moment ago still shows as ACTIVE, and one whose clock is off looks dead. So each
//! source becomes a `ProcessEvidence`, the evidence is combined for each instance (`facts::instances`), and
//! clocks are compared (`heartbeats::clock`). Only then does `facts::process_outcome` work out whether pushes
//! and queries succeed. The `ClusterDiagnosis` names the cause before its consequences, and never claims more
//! than the evidence shows.
//!
//! To see how a verdict is reached, read `facts::gather` (groups saved responses by process),
//! `facts::overview` (the combined evidence), `checks` (what is wrong) and `conclusion` (the
//! order and the headline). Most other files hold the checks for one kind of trouble.

mod checks;
pub(crate) mod conclusion;
mod excerpts;
pub mod facts;
mod from_logs;
mod heartbeats;
mod installation;
pub(crate) mod membership;
mod other_rings;
mod pods;
mod repair;
mod requests;
mod runbook_evidence;
#[cfg(test)]
pub(crate) mod tests;
mod wording;

use std::time::Duration;

use facts::background::PodCensus;
use facts::overview::ClusterEvidence;
pub use facts::overview::process_states;
use ringside_cluster::command::Environment;
pub use ringside_cluster::endpoints::ready::Readiness;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::pasted::ProcessPages;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::RingConfig;
use ringside_finding::{Diagnostic, FindingKind};
pub use ringside_finding::{Finding, IncidentSection, NextStep, Verdict};

use super::logs::LogReport;

pub(crate) type Check = for<'a> fn(&'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>>;

/// A Loki process and what it returned when it was queried.
#[derive(Debug, Clone)]
pub struct ProcessEvidence {
    /// The name shown to the user: `loki-1`, or an address.
    pub name: String,
    /// The host that the request went to, if known: `10.0.0.1:3100`.
    pub host: Option<String>,
    /// The result of querying the process: its endpoint responses or its pod's status in Kubernetes, or the
    /// error, as the client or the proxy worded it, if a request to it has just failed.
    pub answer: Result<ProcessPages, String>,
    /// The response of `/ready`, if it was queried.
    pub readiness: Option<Readiness>,
    /// Findings that can only be made from the history of the process's responses.
    pub over_time: Vec<Finding>,
}

impl ProcessEvidence {
    /// Its copy of the ingesters' ring.
    pub fn ring(&self) -> Option<&RingPage> {
        self.pages()?.ring.as_ref()
    }
}

/// Settings that the diagnosis needs but that no `/ring` response contains.
#[derive(Debug, Clone, PartialEq)]
pub struct RingAssumptions {
    pub ring: RingConfig,
    /// Whether the replication factor comes from a config or from metrics, rather than from the default.
    pub is_factor_known: bool,
    /// Whether zone awareness comes from a config, rather than from the default.
    pub is_awareness_known: bool,
    /// How often ingesters write a heartbeat.
    pub heartbeat_period: Duration,
}

impl Default for RingAssumptions {
    fn default() -> Self {
        Self {
            ring: RingConfig::default(),
            is_factor_known: false,
            is_awareness_known: false,
            heartbeat_period: Duration::from_secs(15),
        }
    }
}

/// The verdict on a cluster, with the findings behind it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterDiagnosis {
    pub verdict: Verdict,
    /// One or two sentences: what is wrong, and whether requests work.
    pub headline: String,
    /// When the problem began, if known.
    pub since: Option<WallTime>,
    /// The first step to take.
    pub first: NextStep,
    /// A sentence that says what not to do in the meantime.
    pub avoid: Option<String>,
    /// All findings, causes first. The first one supplies the headline.
    pub findings: Vec<Finding>,
    /// A sentence that names the inputs on which the diagnosis is based.
    pub rests_on: String,
}

impl ClusterDiagnosis {
    /// The headline, split into what is wrong and its consequences.
    pub fn headline_parts(&self) -> (&str, &str) {
        self.findings.first().map_or((self.headline.as_str(), ""), Finding::headline_parts)
    }

    /// The label and the text of the step that follows the first step.
    pub fn follow_up(&self) -> Option<(&'static str, &str)> {
        let has_step = |finding: &&Finding| finding.verdict == self.verdict && finding.first == self.first;
        self.findings.iter().find(has_step)?.follow_up()
    }

    /// A finding's explanation, without the follow-up and the warning that are shown above it.
    pub fn explanation_for(&self, finding: &Finding) -> String {
        finding.explanation_without_warning(self.avoid.as_ref())
    }

    /// Whether nothing is known to be wrong. An ingester that died a moment ago may not have been noticed
    /// yet.
    pub(crate) fn is_all_clear(&self) -> bool {
        are_all_benign(self.findings.iter().map(|finding| (finding.kind(), finding.verdict)))
    }
}

fn are_all_benign(mut findings: impl ExactSizeIterator<Item = (FindingKind, Verdict)>) -> bool {
    let is_benign = |(kind, verdict): (FindingKind, Verdict)| {
        !verdict.needs_attention() || (kind, verdict) == (FindingKind::Unverified, Verdict::CantTell)
    };
    findings.len() > 0 && findings.all(is_benign)
}

/// Where the cluster runs, according to its pod lists, pasted commands, its logs, or else the names of its processes.
pub fn detect_environment(
    processes: &[ProcessEvidence],
    census: &PodCensus,
    log_report: Option<&LogReport>,
) -> Environment {
    if let Some(environment) = &census.live {
        return Environment { runtime: census.chosen_runtime.or(environment.runtime), ..environment.clone() };
    }
    let listed =
        Environment::from_pods(processes.iter().filter_map(ProcessEvidence::pod).chain(census.listed()));
    let logged = log_report.map(|report| report.totals.place.clone()).unwrap_or_default();
    let rings = processes.iter().filter_map(|process| process.pages()?.ring.as_ref());
    let ids = rings.flat_map(|page| page.desc.ingesters.keys()).map(|id| &**id);
    let names = processes.iter().map(|process| process.name.as_str()).chain(ids);
    let detected = listed.or(&census.environment).or(&logged.into()).or(&Environment::from_names(names));
    Environment { runtime: census.chosen_runtime.or(detected.runtime), ..detected }
}

/// The step that fetches the rings of all pods, with kubectl as an example. The command's output can be pasted
/// into Ringside unchanged.
#[cfg(test)]
pub(crate) fn fetch_all_rings_step() -> NextStep {
    wording::fetch_all_rings_step().render(&Environment::example())
}
