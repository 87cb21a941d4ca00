//! Ranks the diagnostics from all inputs, and then words those that are left.

use ringside_cluster::platform::Platform;
use ringside_engine::base::text::{format_list, format_short_list, plural_without_separators};
use ringside_finding::{Basis, Diagnostic, FindingKind as Kind, Verdict, rank};

use super::membership::transient;
use super::membership::upgrade::UpgradeState;
use super::pods::crashes;
use super::requests::arrival::{self, DeadEnd};
use super::requests::{quorum, undelivered};
use super::{ClusterDiagnosis, are_all_benign, checks, from_logs, installation, repair};
use crate::logs::Incident;
use crate::rings::ProcessEvidence;
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::{agree, fetch_all_rings_step};

pub(crate) struct Conclusion {
    pub(crate) diagnosis: ClusterDiagnosis,
    /// Whether the responses alone show nothing wrong, while no recent log shows failing requests.
    pub(crate) is_calm: bool,
    /// The incident that the finding from the logs is about.
    pub(crate) incident: Option<Incident>,
}

/// `from_files` are the diagnostics about configurations and unread files.
pub(crate) fn conclude<'a>(
    evidence: &'a ClusterEvidence<'a>,
    config_count: usize,
    from_files: impl IntoIterator<Item = Diagnostic<'a>>,
) -> Conclusion {
    let mut found = checks::run(evidence);
    let upgrade = UpgradeState::of(evidence);
    let dead_end = DeadEnd::find(&evidence.census);
    let is_calm = upgrade.is_none()
        && dead_end.is_none()
        && evidence.census.unready_gateways().is_empty()
        && are_all_benign(found.iter().map(|it| (it.kind, it.verdict)))
        && !evidence.log_failures.do_requests_fail();
    let incident =
        evidence.log.and_then(|log| from_logs::add_log_findings(log, evidence, upgrade.as_ref(), &mut found));
    match upgrade {
        Some(upgrade) => upgrade.add_to(evidence, &mut found),
        None => found.extend(installation::just_started(evidence)),
    }
    crashes::add_to(evidence, &mut found);
    undelivered::add_services_to(evidence, &mut found);
    quorum::add_to(evidence, &mut found);
    repair::add_to(evidence, &mut found);
    arrival::add_gateway_to(evidence, &mut found);
    found.extend(from_files);
    if found.is_empty() {
        found.extend(transient::waiting_without_rings(evidence));
    }

    let is_running = evidence.processes.iter().any(|process| process.pages().is_some())
        || evidence.log.is_some_and(from_logs::shows_successful_start);
    for diagnostic in &mut found {
        let is_contradicted = match diagnostic.basis {
            Basis::Observed => false,
            Basis::Inferred => evidence.census.do_requests_work(),
            Basis::Assumed => is_running,
        };
        if is_contradicted {
            diagnostic.verdict = diagnostic.verdict.at_most(Verdict::CantTell);
        }
        if let Some(step) = evidence.step_beyond_inputs(diagnostic, config_count) {
            diagnostic.step = step;
        }
    }
    rank(&mut found);
    arrival::add_to(evidence, dead_end, &mut found);
    // A healthy ring is no comfort during an outage.
    if found.first().is_some_and(|worst| worst.verdict == Verdict::Act) {
        found
            .retain(|diagnostic| (diagnostic.kind, diagnostic.verdict) != (Kind::Requests, Verdict::Healthy));
    }
    Conclusion { diagnosis: word(evidence, found, config_count), is_calm, incident }
}

fn word(evidence: &ClusterEvidence<'_>, found: Vec<Diagnostic<'_>>, config_count: usize) -> ClusterDiagnosis {
    let is_all_clear = are_all_benign(found.iter().map(|it| (it.kind, it.verdict)));
    let mut findings: Vec<_> = found.into_iter().map(|it| it.into_finding(&evidence.environment)).collect();
    // The ring may look healthy, but the cluster doesn't.
    if !is_all_clear && let Some(unverified) = findings.iter_mut().find(|it| it.kind() == Kind::Unverified) {
        unverified.brief.clear();
    }
    let top = findings.first();
    let verdict = top.map_or(Verdict::CantTell, |top| top.verdict);
    // If the top finding has no step, an equally urgent one may have.
    let with_step = findings.iter().find(|it| it.verdict == verdict && !it.first.what.is_empty()).or(top);
    let first = with_step.map(|finding| finding.first.clone());
    // A warning about requests concerns every ingester.
    let mut with_warnings = top.into_iter().chain(findings.iter().filter(|it| it.kind() == Kind::Requests));
    ClusterDiagnosis {
        verdict,
        headline: top.map_or("No ring page yet.", |top| &top.what).to_owned(),
        since: top.and_then(|top| top.since),
        first: first.unwrap_or_else(|| fetch_all_rings_step().render(&evidence.environment)),
        avoid: with_warnings.find_map(|finding| finding.avoid.first()).cloned(),
        rests_on: describe_sources(evidence, config_count),
        findings,
    }
}

fn describe_sources(evidence: &ClusterEvidence<'_>, config_count: usize) -> String {
    let ClusterEvidence { processes, environment, census, .. } = evidence;
    let pod_names = PodNames::new(evidence);
    let names = |predicate: fn(&ProcessEvidence) -> bool| {
        let matching = processes.iter().filter(|process| predicate(process));
        let names: Vec<_> = matching.map(|process| pod_names.resolve(&process.name)).collect();
        (!names.is_empty()).then(|| format_short_list(&names, 5))
    };
    let mut sources = Vec::new();
    if config_count > 0 {
        sources.push(agree(config_count, "the configuration", "the configurations").to_owned());
    }
    sources.extend(evidence.log.map(|log| plural_without_separators(log.totals.files.len().max(1), "log")));
    let responding = names(|process| process.pages().is_some());
    // A list of running pods adds little to the response of a process.
    if census.has_list()
        || processes
            .iter()
            .any(|it| it.is_reported_down() || responding.is_none() && it.has_only_pod_status())
    {
        let tool = Platform::from(environment).tool.unwrap_or_default();
        sources.push(format!("the {} that {} lists", environment.process_noun(), tool.platform_name()));
    }
    if let Some(responding) = responding {
        let pages: Vec<_> = processes.iter().filter_map(ProcessEvidence::pages).collect();
        let are_rings = pages.iter().all(|pages| pages.ring.is_some() || !pages.others.is_empty());
        let ring = if are_rings { "ring " } else { "" };
        // Neither a file named ring.json nor a folder such as Downloads tells whose page it is.
        let is_like_pod =
            responding.contains(|c: char| c.is_ascii_digit() || c == '-') || responding.contains("loki");
        sources.push(if responding == "ring" || pages.len() == 1 && !is_like_pod {
            format!("one {ring}page")
        } else {
            format!("the {ring}{} of {responding}", agree(pages.len(), "page", "pages"))
        });
    }

    let mut sentences: Vec<_> = census.counted_traffic().iter().map(|it| it.describe() + ".").collect();
    if !sources.is_empty() {
        sentences.push(format!("Based on {}.", format_list(&sources)));
    }
    if let Some(names) = names(|process| process.is_unresponsive() && !process.is_reported_down()) {
        sentences.push(format!("{names} didn’t respond."));
    } else if sources.is_empty() {
        sentences.push("This input doesn’t show the state of any ingester.".to_owned());
    }
    if !evidence.views.is_empty()
        && let Some(names) = names(ProcessEvidence::lacks_ring_endpoint)
    {
        sentences.push(format!("{names} responded without a ring, as ingesters do before Loki 3.3."));
    }
    let unread = [
        census.counted_traffic().is_none().then_some("request counters"),
        census.selection.services.is_none().then_some("Services"),
    ];
    let unread: Vec<_> = unread.into_iter().flatten().collect();
    if census.is_snapshot() && !unread.is_empty() {
        sentences.push(format!("No {} were read.", unread.join(" or ")));
    }
    sentences.join(" ")
}
