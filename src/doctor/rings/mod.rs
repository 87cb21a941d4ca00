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
//! `facts::overview` (the combined evidence), `priority` (the findings in order) and
//! `DiagnosisBuilder::conclude` (picks the headline). Most other files detect one kind of `problem::Problem`,
//! which `problem::text` words.

pub mod facts;
mod from_logs;
mod heartbeats;
mod installation;
mod membership;
mod other_rings;
mod pods;
mod priority;
mod problem;
mod requests;
#[cfg(test)]
mod tests;
mod undecided;
mod wording;

use std::time::Duration;

use facts::background::{Background, PodCensus};
use facts::names::PodNames;
use facts::overview::ClusterEvidence;
pub use facts::overview::process_states;

use super::finding::{Certainty, FindingKind, scenarios};
pub use super::finding::{Finding, IncidentSection, NextStep, Verdict};
use super::logs::LogReport;
use crate::base::text::{format_list, format_short_list};
use crate::base::time::WallTime;
use crate::cluster::command::Environment;
pub use crate::cluster::endpoints::ready::Readiness;
use crate::cluster::pasted::ProcessPages;
use crate::cluster::platform::Platform;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::RingConfig;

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
    pub fn is_all_clear(&self) -> bool {
        are_all_benign(self.findings.iter().map(|finding| (finding.kind(), finding.verdict)))
    }
}

fn are_all_benign(mut findings: impl ExactSizeIterator<Item = (FindingKind, Verdict)>) -> bool {
    let is_benign = |(kind, verdict): (FindingKind, Verdict)| {
        !verdict.needs_attention() || (kind, verdict) == (FindingKind::Unverified, Verdict::CantTell)
    };
    findings.len() > 0 && findings.all(is_benign)
}

/// Whether the responses show that a process's clock is off.
pub fn has_wrong_clock(processes: &[ProcessEvidence]) -> bool {
    !heartbeats::clock::find_skews(processes, &facts::view::collect_views(processes)).is_empty()
}

/// The findings from endpoint responses, before those from logs and configs are added.
pub(crate) struct DiagnosisBuilder<'w> {
    evidence: ClusterEvidence<'w>,
    log_report: Option<&'w LogReport>,
    findings: Vec<Finding>,
}

impl<'w> DiagnosisBuilder<'w> {
    pub(crate) fn new(
        processes: &'w [ProcessEvidence],
        assumptions: &'w RingAssumptions,
        log_report: Option<&'w LogReport>,
        background: Background,
    ) -> Self {
        let evidence = ClusterEvidence::new(processes, assumptions, log_report).with_background(background);
        let mut findings = ring_findings(&evidence);
        findings.extend(pods::check_unreported(&evidence, &findings).map(Finding::from));
        findings.extend(evidence.check_installation().map(Finding::from));
        Self { evidence, log_report, findings }
    }

    /// Whether the responses show nothing wrong, and no recent log shows failing requests.
    pub(super) fn is_all_clear(&self) -> bool {
        are_all_benign(self.findings.iter().map(|finding| (finding.kind(), finding.verdict)))
            && !self.evidence.log_failures.do_requests_fail()
    }

    /// Adds the findings from the log and the configs, sorts by urgency, and takes the headline from the most
    /// urgent finding.
    pub(crate) fn conclude(
        self,
        config_count: usize,
        config_findings: impl IntoIterator<Item = (Finding, Certainty)>,
    ) -> ClusterDiagnosis {
        let Self { evidence, log_report, mut findings } = self;
        if let Some(log_report) = log_report {
            from_logs::add_log_findings(log_report, &evidence, &mut findings);
        }
        if let Some(problem) = evidence.check_just_started() {
            findings.retain(|finding| !finding.kind().is_usual_at_start());
            findings.push(problem.into());
        }
        // A guess that Loki doesn't start with a config weighs little against a Loki that responds or has started.
        let is_running = evidence.processes.iter().any(|process| process.pages().is_some())
            || log_report.is_some_and(from_logs::shows_successful_start);
        let mut guesses = Vec::new();
        for (finding, certainty) in config_findings {
            match certainty {
                Certainty::Sure => findings.push(finding),
                Certainty::Guessed if is_running => {
                    guesses.push(Finding { verdict: Verdict::CantTell, ..finding })
                }
                Certainty::Guessed => guesses.push(finding),
            }
        }
        for finding in &mut findings {
            if let Some(step) = evidence.step_beyond_inputs(finding, config_count) {
                finding.first = step;
            }
        }
        if findings.is_empty() && guesses.is_empty() {
            findings.extend(evidence.check_waiting_without_rings().map(|problem| evidence.word(problem)));
        }
        // A cause that makes running ingesters look dead, or leaves them alone in their rings, ranks above what
        // the rings show. While requests fail, findings about a single auxiliary ring rank last.
        let does_log_explain_rings = log_report.is_some_and(from_logs::makes_ingesters_look_dead)
            || !evidence.unjoined_pods().is_empty()
            || !evidence.log_failures.unjoined_pods.is_empty()
                && !evidence.instances.iter().any(|instance| instance.is_down());
        let is_cause = |finding: &Finding| {
            finding.kind() == FindingKind::Log && does_log_explain_rings && finding.verdict.needs_attention()
        };
        let is_secondary = |finding: &Finding| {
            evidence.log_failures.do_requests_fail() && finding.kind().is_about_auxiliary_ring()
        };
        findings.sort_by_key(|finding| (!is_cause(finding), is_secondary(finding)));
        // At equal urgency, what is sure comes before what is guessed.
        findings.append(&mut guesses);
        // What was observed beats what a log or a configuration suggests.
        if evidence.background.census.request_counts().iter().all(|counts| counts.works()) {
            let inferred = findings
                .iter_mut()
                .filter(|finding| matches!(finding.kind(), FindingKind::Log | FindingKind::Config));
            inferred.for_each(|finding| finding.verdict = finding.verdict.at_most(Verdict::CantTell));
        }
        findings.sort_by_key(|finding| finding.verdict);
        // Drop the rings' "healthy" finding if other evidence shows an outage.
        let is_outage = findings.first().is_some_and(|worst| worst.verdict == Verdict::Act);
        if is_outage {
            findings.retain(|finding| {
                finding.kind() != FindingKind::Requests || finding.verdict != Verdict::Healthy
            });
        }
        let environment = detect_environment(evidence.processes, &evidence.background.census, log_report);
        let mut sources_text = describe_sources(&evidence, &environment, log_report, config_count);
        match &evidence.background.census.traffic {
            Some(traffic) => sources_text = format!("{}. {sources_text}", traffic.describe()),
            None if evidence.background.census.is_snapshot() => {
                sources_text += " No request counters were read."
            }
            None => {}
        }
        let findings: Vec<_> = findings
            .into_iter()
            .map(|finding| {
                let scenario = finding.scenario.clone().or_else(|| scenarios::for_finding(&finding));
                Finding { scenario, ..finding }.render_commands(&environment)
            })
            .collect();
        let Some(Finding { verdict, what: headline, since, .. }) = findings.first() else {
            return ClusterDiagnosis {
                verdict: Verdict::CantTell,
                headline: "No ring page yet.".into(),
                since: None,
                first: wording::fetch_all_rings_step().render_commands(&environment),
                avoid: None,
                findings,
                rests_on: sources_text,
            };
        };
        // If the top finding has no next step, use that of an equally urgent finding.
        let mut equally_urgent = findings.iter().filter(|finding| finding.verdict == *verdict);
        let next_step =
            equally_urgent.find(|finding| !finding.first.what.is_empty()).map(|finding| &finding.first);
        ClusterDiagnosis {
            verdict: *verdict,
            headline: headline.clone(),
            since: *since,
            first: next_step.cloned().unwrap_or_default(),
            avoid: top_warning(&findings),
            findings,
            rests_on: sources_text,
        }
    }
}

/// Where the cluster runs, according to its pod lists, pasted commands, its logs, or else the names of its processes.
pub(crate) fn detect_environment(
    processes: &[ProcessEvidence],
    census: &PodCensus,
    log_report: Option<&LogReport>,
) -> Environment {
    if let Some(environment) = &census.live {
        return environment.clone();
    }
    let listed =
        Environment::from_pods(processes.iter().filter_map(ProcessEvidence::pod).chain(census.listed()));
    let logged = log_report.map(|report| report.totals.place.clone()).unwrap_or_default();
    let rings = processes.iter().filter_map(|process| process.pages()?.ring.as_ref());
    let ids = rings.flat_map(|page| page.desc.ingesters.keys()).map(|id| &**id);
    let names = processes.iter().map(|process| process.name.as_str()).chain(ids);
    listed.or(census.environment()).or(&logged.into()).or(&Environment::from_names(names))
}

/// The step that fetches the rings of all pods, with kubectl as an example. The command's output can be pasted
/// into Ringside unchanged.
pub fn fetch_all_rings_step() -> NextStep {
    wording::fetch_all_rings_step().render_commands(&Environment::example())
}

/// The warning of the headline's finding, or else that of the finding about requests, which concerns every ingester.
fn top_warning(findings: &[Finding]) -> Option<String> {
    let availability_findings =
        findings.iter().skip(1).filter(|finding| finding.kind() == FindingKind::Requests);
    findings.iter().take(1).chain(availability_findings).find_map(|finding| finding.avoid.first()).cloned()
}

/// The findings from endpoint responses: first for the ingester ring, then for the auxiliary rings.
fn ring_findings(evidence: &ClusterEvidence<'_>) -> Vec<Finding> {
    let auxiliary_findings = other_rings::findings_by_ring(evidence);
    if evidence.views.is_empty() && !auxiliary_findings.is_empty() {
        return auxiliary_findings;
    }
    if let Some(problem) =
        membership::structure::check_empty_or_stale_ring(&evidence.views, evidence.assumptions)
    {
        return std::iter::once(problem.into()).chain(auxiliary_findings).collect();
    }
    let mut findings = Vec::<Finding>::new();
    for finding in evidence.processes.iter().flat_map(|process| &process.over_time) {
        // Duplicate instance IDs are evaluated later, together with the current responses.
        if finding.kind() != FindingKind::DuplicateId
            && findings.iter().all(|existing| existing.kind() != finding.kind())
        {
            findings.push(finding.clone());
        }
    }
    let has_stuck_state = findings.iter().any(|finding| finding.kind().is_stuck_state());
    findings.extend(membership::structure::find_faults(&evidence.views, evidence.assumptions));
    let (notes, mut findings) =
        findings.into_iter().partition::<Vec<_>, _>(|finding| finding.verdict == Verdict::Healthy);
    findings.extend(
        priority::ranked_findings(evidence)
            .into_iter()
            .filter(|finding| !has_stuck_state || finding.kind() != FindingKind::Transient),
    );
    // If there is an ingester ring to report on, a healthy or unused auxiliary ring isn't worth mentioning.
    // Neither is a harmless finding during an outage.
    let is_outage = findings.iter().any(|finding| finding.verdict == Verdict::Act);
    let is_worth_reporting = |finding: &Finding| match finding.verdict {
        Verdict::Healthy => false,
        Verdict::Harmless if is_outage => false,
        _ => !matches!(finding.kind(), FindingKind::Unverified | FindingKind::UnusedRing),
    };
    // A dead pattern ingester is usually also a dead ingester. Lost logs matter more than lost patterns, so
    // the pattern ring's finding is downgraded.
    let downgrade = |finding: Finding| match finding.verdict {
        Verdict::Act if finding.kind() == FindingKind::AuxiliaryRing(RingKind::PatternIngester) => {
            Finding { verdict: Verdict::NoSpare, ..finding }
        }
        _ => finding,
    };
    findings.extend(auxiliary_findings.into_iter().filter(is_worth_reporting).map(downgrade));
    findings.extend(notes);
    // Once it is known which process's clock is off, the offset from this machine's clock adds nothing.
    if findings.iter().any(|finding| finding.kind() == FindingKind::ClockSkew) {
        findings.retain(|finding| finding.kind() != FindingKind::LocalClockSkew);
    }
    // Drop the finding about zones in two cases. In a split cluster, each side only seems to lack the other
    // side's zones. And while it is unclear whether pushes work at all, their redundancy isn't worth
    // reporting.
    let is_availability_unclear = |finding: &Finding| {
        finding.kind() == FindingKind::Requests
            && matches!(finding.verdict, Verdict::Wait | Verdict::CantTell)
            || evidence.log_failures.do_requests_fail()
    };
    if findings.iter().any(|finding| finding.kind() == FindingKind::Split || is_availability_unclear(finding))
    {
        findings.retain(|finding| finding.kind() != FindingKind::MissingZones);
    }
    findings
}

fn describe_sources(
    evidence: &ClusterEvidence<'_>,
    environment: &Environment,
    log_report: Option<&LogReport>,
    config_count: usize,
) -> String {
    let (processes, pod_names) = (evidence.processes, PodNames::new(evidence));
    let list_names = |predicate: &dyn Fn(&ProcessEvidence) -> bool| {
        let matching = processes.iter().filter(|process| predicate(process));
        format_short_list(&matching.map(|process| pod_names.resolve(&process.name)).collect::<Vec<_>>(), 5)
    };
    let (responding, unresponsive) = (
        list_names(&|process| process.pages().is_some()),
        list_names(&|process| process.is_unresponsive() && !process.is_reported_down()),
    );
    let mut sources = Vec::new();
    if !responding.is_empty() {
        let all_pages: Vec<_> = processes.iter().filter_map(ProcessEvidence::pages).collect();
        let are_rings = all_pages.iter().all(|pages| pages.ring.is_some() || !pages.others.is_empty());
        let ring_prefix = if are_rings { "ring " } else { "" };
        let noun = if all_pages.len() == 1 { "page" } else { "pages" };
        sources.push(format!("the {ring_prefix}{noun} of {responding}"));
    }
    // A list of running pods adds little if there is also a response from a process.
    let has_only_pod_list =
        responding.is_empty() && processes.iter().any(ProcessEvidence::has_only_pod_status);
    if has_only_pod_list
        || evidence.background.census.has_list()
        || processes.iter().any(ProcessEvidence::is_reported_down)
    {
        let tool = Platform::from(environment).tool.unwrap_or_default();
        sources.push(format!("the {} that {} lists", environment.process_noun(), tool.platform_name()));
    }
    sources.extend(log_report.map(|report| match report.totals.files.len() {
        0 | 1 => "1 log".to_owned(),
        file_count => format!("{file_count} logs"),
    }));
    sources.extend(match config_count {
        0 => None,
        1 => Some("the configuration".to_owned()),
        _ => Some("the configurations".to_owned()),
    });
    // The list of names reads best at the end: "1 log and the ring pages of a and b".
    sources.reverse();
    let basis = match (sources.is_empty(), unresponsive.is_empty()) {
        (true, true) => "This input doesn’t show the state of any ingester.".into(),
        (true, false) => format!("{unresponsive} didn’t respond."),
        (false, true) => format!("Based on {}.", format_list(&sources)),
        (false, false) => {
            format!("Based on {}. {unresponsive} didn’t respond.", format_list(&sources))
        }
    };
    let without_ring = list_names(&ProcessEvidence::lacks_ring_endpoint);
    if without_ring.is_empty() || evidence.views.is_empty() {
        return basis;
    }
    format!("{basis} {without_ring} responded without a ring, as ingesters do before Loki 3.3.")
}

#[doc(hidden)]
pub use crate::compat::in_doctor_rings::*;
