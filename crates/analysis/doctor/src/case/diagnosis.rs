//! Diagnoses all inputs together: the verdict, and the contradictions between the inputs.

use std::collections::BTreeSet;

use ringside_cluster::access::served_configs::UnreadConfig;
use ringside_cluster::platform::neutralize_commands;
use ringside_config as config;
use ringside_config::upgrade_loss::UpgradeLoss;
use ringside_config::{ConfigFinding, ConfigReport};
use ringside_engine::base::sort;
use ringside_engine::base::text::format_short_list;
use ringside_finding::{Basis, Diagnostic, DiagnosticStep, FindingKind, Stage, Verdict};

use super::cross_check::{LogFacts, RingObservation};
use super::live::healthy_lead;
use super::steps::{self, StepInputs};
use super::{ClusterInputs, config_causes, cross_check, unknown_lines};
use crate::input::file::is_named_like_dump;
use crate::logs::{LogReport, share_in, strip_random_suffix};
use crate::rings::conclusion::{Conclusion, conclude};
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::wrong_join_address;
use crate::rings::facts::whole_ring::WholeRing;
use crate::rings::{ClusterDiagnosis, Finding, ProcessEvidence, RingAssumptions};
use crate::runbook::Steps;

/// The diagnosis of a cluster, and the contradictions between its inputs.
#[derive(Debug, Clone, PartialEq)]
pub struct CheckResult {
    /// The diagnosis: the verdict and its findings.
    pub situation: ClusterDiagnosis,
    /// Contradictions between endpoint responses, logs and configs, most severe first.
    pub together: Vec<ConfigFinding>,
}

/// Diagnoses processes, logs and configs together.
pub(super) fn check_all(
    inputs: &ClusterInputs<'_>,
    assumptions: &RingAssumptions,
    log: Option<&LogReport>,
) -> (CheckResult, Steps) {
    let ClusterInputs { witnesses: processes, configs, census, unread, .. } = inputs;
    let whole_ring = WholeRing::of(processes, assumptions, census);
    let current_log = log.and_then(|log| whole_ring.as_ref()?.without_ended_failures(log));
    let config_reports: Vec<_> = configs.iter().map(|config| &config.examined).collect();
    // Its configurations are those that the processes run, so the rings cannot contradict them.
    let is_live = census.is_snapshot() || census.counted_traffic().is_some();
    let evidence = ClusterEvidence::new(processes, assumptions, current_log.as_ref().or(log));
    // The failures that are over no longer count against the ingesters, but are still told.
    let evidence =
        ClusterEvidence { log, whole_ring, ..evidence }.with_background(census.clone(), &config_reports);
    let mut log_facts = log.map(LogFacts::from_report);
    let comparable_configs = cross_check::comparable_configs(configs);
    let watched_configs: Vec<_> = configs
        .iter()
        .filter(|config| census.watches_only_rings() && is_named_like_dump(&config.name))
        .collect();
    let is_watched =
        |report: &ConfigReport| watched_configs.iter().any(|config| std::ptr::eq(&config.examined, report));

    // Differences between config files are findings of their own and affect the verdict. Contradictions
    // between a config and a ring or a log don't: the ring's findings already take the configs into account,
    // and a log may predate a change of `cluster_label`.
    let named_configs: Vec<_> =
        configs.iter().map(|config| (config.name.as_str(), &config.examined)).collect();
    let mut contradictions = compare_by_pod(&named_configs, &PodNames::new(&evidence));
    // A running process shows the name of its machine as its ID, and two addresses may lead to one process.
    if !processes.is_empty() && configs.iter().any(|config| is_named_like_dump(&config.name)) {
        let files: Vec<_> =
            named_configs.iter().copied().filter(|(name, _)| !is_named_like_dump(name)).collect();
        contradictions.retain(|finding| finding.rule != "FILES-SAME");
        contradictions
            .extend(config::compare(&files).into_iter().filter(|finding| finding.rule == "FILES-SAME"));
    }
    let is_only_input = processes.is_empty() && log.is_none();
    // Beside responses, the log's finding may be dropped, and the cause must not go with it.
    let told_by_log = log
        .filter(|_| processes.is_empty())
        .and_then(|log| config_causes::rejection_cause(log, &named_configs));
    let are_running = !processes.is_empty() && configs.iter().all(|config| is_named_like_dump(&config.name));
    // A ring, or a pod that is down, says more about an error than the files do.
    let has_better_witness =
        !evidence.views.is_empty() || processes.iter().any(ProcessEvidence::is_reported_down);
    let symptom = log
        .and_then(|log| log.incidents.first())
        .filter(|it| !has_better_witness && it.verdict().needs_attention());
    let share = |finding: &ConfigFinding| share_in(finding.rule, symptom?);
    // A cause comes before its symptom. Running processes with different labels can't share a ring.
    let put_cause_first = |finding: &ConfigFinding, diagnostic: &mut Diagnostic<'_>| {
        if let Some(symptom) = symptom
            && share(finding).is_some()
        {
            (diagnostic.stage, diagnostic.verdict) =
                (Stage::RootCause, diagnostic.verdict.min(symptom.verdict()));
        } else if are_running && finding.rule == "FILES-LABEL" {
            diagnostic.stage = Stage::RootCause;
        }
    };

    let own_findings = distinct_findings(&config_reports, told_by_log, &is_watched, &put_cause_first);
    let own_findings = own_findings.filter(|finding| {
        finding.verdict == Verdict::Act || is_only_input && finding.verdict.needs_attention()
    });
    let differences = contradictions.iter().map(|finding| {
        let mut diagnostic = finding.to_diagnostic(FindingKind::Rule(finding.rule));
        put_cause_first(finding, &mut diagnostic);
        diagnostic
    });
    let differences = differences.filter(|finding| finding.verdict == Verdict::Act);
    let from_files = own_findings
        .chain(differences)
        .chain(unread_files(unread.iter().chain(&census.damaged_files).collect()))
        .chain(unread_configs(&census.unread_configs, processes));
    let Conclusion { mut diagnosis, is_calm: is_all_clear, incident } =
        conclude(&evidence, configs.len(), from_files);
    let looks_healthy = !diagnosis.verdict.needs_attention() || healthy_lead(&diagnosis).is_some();
    // A live check reads the logs unasked, and sees for itself whether requests work.
    if !is_live
        && looks_healthy
        && let Some(log) = log
    {
        unknown_lines::add_to(&mut diagnosis, log, evidence.log_failures.newest_response_at);
    }
    if let Some(mut loss) = UpgradeLoss::of_reports(&config_reports) {
        loss.is_loki_stopped |= contradictions.iter().any(|it| it.severity == config::Severity::Act);
        diagnosis.add_upgrade_loss(&loss, is_only_input);
    }
    // If the configurations have different labels, so do the logs.
    let do_labels_differ = contradictions.iter().any(|finding| finding.rule == "FILES-LABEL");
    if !do_labels_differ && let Some(log) = &log_facts {
        contradictions
            .extend(comparable_configs.iter().filter_map(|it| cross_check::check_cluster_label(*it, log)));
    }

    let responses = processes.iter().filter_map(|process| process.answer.as_ref().ok());
    let rings: Vec<_> = responses.filter_map(|pages| Some((pages, pages.ring.as_ref()?))).collect();
    if let Some((log, log_facts)) = log.zip(log_facts.as_mut()) {
        // A pod is only missing if no ring lists it, and the ring of a pod that couldn't join proves nothing.
        let ids: BTreeSet<_> =
            rings.iter().flat_map(|(_, page)| page.desc.ingesters.keys()).map(|id| &**id).collect();
        let are_all_unjoined = wrong_join_address(log)
            .is_some_and(|incident| ids.iter().all(|id| incident.pods.iter().any(|pod| pod == id)));
        log_facts.joined.retain(|pod| !are_all_unjoined && !ids.contains(strip_random_suffix(pod)));
    }
    let mut unconfirmed_configs = comparable_configs;
    unconfirmed_configs.retain(|(report, _)| !is_watched(report));
    // A smaller ring belongs to a process that is starting or cut off, which the diagnosis reports.
    let max_size = rings.iter().map(|(_, page)| page.desc.ingesters.len()).max();
    for (pages, ring_page) in
        rings.into_iter().filter(|(_, page)| !is_live && Some(page.desc.ingesters.len()) == max_size)
    {
        let observation = RingObservation {
            page: ring_page,
            now: ring_page.evaluation_time(pages.at),
            is_calm: is_all_clear,
        };
        for finding in cross_check::compare_with_ring(&unconfirmed_configs, observation, log_facts.as_ref()) {
            if !contradictions.contains(&finding) {
                contradictions.push(finding);
            }
        }
    }
    // Drop LOG-PAST if the diagnosis already reports that the log's errors are over.
    let is_past_log_finding =
        |finding: &Finding| finding.kind() == FindingKind::Log && !finding.verdict.needs_attention();
    let is_already_reported = diagnosis.findings.iter().any(is_past_log_finding);
    contradictions.retain(|finding| !is_already_reported || finding.rule != "LOG-PAST");
    sort::by_key(&mut contradictions, |finding| Verdict::from(finding.severity));

    let (incident, faults) = (incident.as_ref(), &inputs.faults[..]);
    let mut causes = config_reports.iter().flat_map(|report| &report.findings);
    let share = causes.find(|it| diagnosis.headline.contains(&it.what)).and_then(share);
    let inputs = StepInputs { evidence: &evidence, incident, faults, configs, share };
    let steps = steps::choose(&mut diagnosis, inputs);
    (CheckResult { situation: diagnosis, together: contradictions }, steps)
}

/// Names a configuration that was read at an address after its pod. Those go first, so that a finding names them.
fn compare_by_pod(configs: &[(&str, &ConfigReport)], pods: &PodNames) -> Vec<ConfigFinding> {
    let pod_of = |name: &str| pods.pod_at(name.strip_suffix("/config")?).map(|pod| format!("{pod}/config"));
    let renamed: Vec<_> =
        configs.iter().filter_map(|(name, report)| Some((pod_of(name)?, *report))).collect();

    let others = configs.iter().copied().filter(|(name, _)| pod_of(name).is_none());
    let all: Vec<_> = renamed.iter().map(|(name, report)| (name.as_str(), *report)).chain(others).collect();
    config::compare(&all)
}

/// Processes that share a file share its mistakes. Of equal findings, the one with the best proof stays.
fn distinct_findings<'a>(
    reports: &[&'a ConfigReport],
    except: Option<&ConfigFinding>,
    is_watched: &dyn Fn(&ConfigReport) -> bool,
    put_cause_first: &dyn Fn(&ConfigFinding, &mut Diagnostic<'a>),
) -> impl Iterator<Item = Diagnostic<'a>> + use<'a> {
    let weigh = |report: &ConfigReport, finding: &'a ConfigFinding| {
        let mut diagnostic = report.weigh(finding);
        put_cause_first(finding, &mut diagnostic);
        // Only request counters could show that a mistake does no harm.
        if is_watched(report) {
            diagnostic.basis = Basis::Assumed;
        }
        diagnostic
    };
    let mut weighed: Vec<_> = reports
        .iter()
        .flat_map(|&report| report.findings.iter().map(move |finding| (report, finding)))
        .filter(|(_, finding)| except.is_none_or(|other| !std::ptr::eq(other, *finding)))
        .map(|(report, finding)| (identify(report, finding), weigh(report, finding)))
        .collect();
    sort::by_key(&mut weighed, |(_, diagnostic)| diagnostic.basis == Basis::Assumed);

    let mut seen = BTreeSet::new();
    weighed
        .into_iter()
        .filter_map(move |(id, diagnostic)| seen.insert((diagnostic.verdict, id)).then_some(diagnostic))
}

/// What makes the findings of two reports the same.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FindingId<'a> {
    rule: &'static str,
    subject: Subject<'a>,
    /// One line can break a rule several times.
    ordinal: usize,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Subject<'a> {
    Setting { key: &'a str, value: String },
    Line(Option<usize>),
}

fn identify<'a>(report: &'a ConfigReport, finding: &ConfigFinding) -> FindingId<'a> {
    let subject =
        match report.effective.iter().find(|setting| setting.is_explicit() && setting.line() == finding.line)
        {
            Some(setting) => Subject::Setting { key: &setting.key, value: setting.value.to_string() },
            None => Subject::Line(finding.line),
        };
    let earlier = report.findings.iter().take_while(|other| !std::ptr::eq(*other, finding));
    let ordinal = earlier.filter(|other| other.rule == finding.rule && other.line == finding.line).count();
    FindingId { rule: finding.rule, subject, ordinal }
}

/// Keeps the other inputs from making the cluster count as healthy.
fn unread_files(names: BTreeSet<&String>) -> Option<Diagnostic<'_>> {
    let names = Vec::from_iter(names);
    let step =
        DiagnosticStep::in_words("Check that file alone to see why, or leave it out if it doesn’t matter");
    (!names.is_empty()).then_some(Diagnostic::new(FindingKind::Unread, Verdict::CantTell, step).describe(
        move |text| {
            text.state(format!("{} couldn’t be read.", neutralize_commands(&format_short_list(&names, 3))));
            text.explain("What Ringside can’t read may still show a problem.");
        },
    ))
}

/// Keeps a cluster from counting as healthy on settings that are only assumed.
fn unread_configs<'a>(
    unread: &'a BTreeSet<UnreadConfig>,
    processes: &[ProcessEvidence],
) -> Option<Diagnostic<'a>> {
    // A process that doesn't respond at all has a finding of its own.
    let silent = processes.iter().filter(|it| it.is_unresponsive());
    let silent: BTreeSet<_> = silent.flat_map(|it| it.host.iter().chain([&it.name])).collect();
    let unread: Vec<_> = unread.iter().filter(|config| !silent.contains(&config.process)).collect();
    let first = *unread.first()?;

    let step =
        DiagnosticStep::in_words("Request /config yourself to see why. If it is only slow, raise --timeout");
    Some(Diagnostic::new(FindingKind::Unread, Verdict::CantTell, step).describe(move |text| {
        let names = format_short_list(&unread.iter().map(|config| &config.process).collect::<Vec<_>>(), 3);
        let reason = if unread.iter().all(|config| config.reason == first.reason) {
            first.reason.clone()
        } else {
            format!("for {}, {}", first.process, first.reason)
        };
        text.state(neutralize_commands(&format!("The /config of {names} wasn’t read: {reason}.")));
        text.explain(
            "The ring doesn’t show the replication factor or other settings, so a mistake may be hidden.",
        );
    }))
}
