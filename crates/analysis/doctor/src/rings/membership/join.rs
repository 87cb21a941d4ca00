//! Decides whether a pod that logged a failed attempt to join has joined since. Only its own ring, read after
//! the error, shows that.

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_engine::base::text::{capitalize, format_short_list, plural_without_separators};
use ringside_engine::dskit::ring::InstanceState;
use ringside_finding::{
    Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, IncidentSection, Stage, Verdict,
};

use crate::input::excerpt::{Excerpt, RingStates};
use crate::logs::catalogue::{Catalogue, EntryRole, LifecycleMark};
use crate::logs::{Incident, LogReport};
use crate::rings::facts::gather;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::unix_secs;
use crate::rings::facts::view::ProcessView;
use crate::rings::wording::agree;
use crate::role;

/// Whether the incident is a failed attempt to join, or a join that may have reached only the pod itself, and the
/// log doesn't show how that ended.
pub(crate) fn is_open(incident: &Incident) -> bool {
    let catalogue = Catalogue::embedded();
    let mark = catalogue.index_of(&incident.id).and_then(|entry| catalogue.entries[entry].mark);
    let is_about_joining =
        catalogue.has_role(&incident.id, EntryRole::UntilJoined) || mark == Some(LifecycleMark::Joined);
    is_about_joining && matches!(incident.verdict(), Verdict::Wait | Verdict::CantTell)
}

/// A ring that the user fetched.
struct Answer<'a> {
    pod: Option<&'a str>,
    /// Unix seconds.
    at: Option<i64>,
    active: Vec<&'a str>,
    entry_count: usize,
}

impl<'a> Answer<'a> {
    fn from_view(view: &'a ProcessView<'a>, evidence: &'a ClusterEvidence<'a>) -> Self {
        let census = &evidence.census;
        let is_pod = role::is_loki_pod_name(&view.name) || census.contains(&view.name);
        let prompted =
            census.asked_in_prompt.iter().find(|(file, _)| gather::process_name(file) == view.process.name);
        let entries = &view.page.desc.ingesters;
        let active = entries
            .iter()
            .filter(|(id, entry)| entry.state == InstanceState::Active && !view.marks_unhealthy(id));
        Self {
            pod: prompted.map(|(_, pod)| &**pod).or(view.own_id.as_deref()).or(is_pod.then_some(&view.name)),
            at: view.page.now.map(|now| now.unix_secs()),
            active: active.map(|(id, _)| &**id).collect(),
            entry_count: entries.len(),
        }
    }

    fn from_states(states: &'a RingStates) -> Self {
        Self {
            pod: states.pod.as_deref(),
            at: states.newest_heartbeat.map(|heartbeat| heartbeat.unix_secs()),
            active: states.active.iter().map(String::as_str).collect(),
            entry_count: states.active.len() + states.inactive.len(),
        }
    }

    /// Whether the ring has other pods of the same StatefulSet, but not this one.
    fn lacks(&self, pod: &str) -> bool {
        !self.active.contains(&pod)
            && self.active.iter().any(|id| role::workload_of(id) == role::workload_of(pod))
    }
}

/// What the rings show about one pod, most worrying first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    TooFew {
        active_count: usize,
    },
    NotListed,
    RingIsOlder,
    RingIsOfOtherPod,
    /// All entries are ACTIVE, but they are so few that the pod may just as well be cut off.
    Small(Listing),
    Joined(Listing),
}

/// What a pod's own ring lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Listing {
    active_count: usize,
    /// Whether every entry is ACTIVE, and all the rings have the same.
    is_uniform: bool,
    /// Whether the inputs don't show whose ring it is, or that it is newer than the error.
    is_assumed: bool,
}

/// Reports what the rings say about the open incidents. Returns `false`, and adds nothing, if they don't decide.
pub(crate) fn settle<'a>(
    report: &'a LogReport,
    evidence: &'a ClusterEvidence<'a>,
    findings: &mut Vec<Diagnostic<'a>>,
) -> bool {
    // A live check has asked every pod, and an outage or a split says more than the log does.
    let is_explained = findings.iter().any(|it| it.verdict == Verdict::Act || it.kind == Kind::Split);
    if is_explained || evidence.census.is_snapshot() || evidence.log_failures.do_requests_fail() {
        return false;
    }
    let answers = collect_answers(evidence);
    let open: Vec<_> = report.incidents.iter().filter(|incident| is_open(incident)).collect();
    let catalogue = Catalogue::embedded();
    let failure = open.iter().find(|incident| catalogue.has_role(&incident.id, EntryRole::UntilJoined));
    let Some(failure) = failure else { return false };
    if answers.is_empty() {
        return false;
    }

    let logged_at = open.iter().filter_map(|incident| incident.last).max().map(unix_secs);
    let names: BTreeSet<_> = open.iter().flat_map(|incident| &incident.pods).collect();
    let pods = names.iter().map(|name| pod_of(name, report));
    let outcomes: Vec<_> = pods
        .filter(|pod| pod.is_none_or(|pod| may_serve_ring(pod, evidence)))
        .map(|pod| (outcome_for(pod, logged_at, &answers, names.len(), evidence), pod))
        .collect();
    let Some(&(outcome, _)) = outcomes.iter().min() else { return false };
    // A single process with replication factor 1 has nothing to join.
    let is_healthy = findings.iter().any(|it| (it.kind, it.verdict) == (Kind::Requests, Verdict::Healthy));
    if is_healthy && matches!(outcome, Outcome::TooFew { .. } | Outcome::Small(_)) {
        return false;
    }
    let is_alike = |other: &Outcome| std::mem::discriminant(other) == std::mem::discriminant(&outcome);
    let pods = outcomes.iter().filter(|(other, _)| is_alike(other)).map(|(_, pod)| *pod).collect();
    let scenario = failure.scenario.as_deref();
    let is_partial_check = |it: &Diagnostic<'_>| {
        let is_about_ring = it.kind == Kind::Unverified
            || it.kind == Kind::Excerpt && matches!(evidence.census.excerpts[..], [Excerpt::RingStates(_)]);
        is_about_ring && it.verdict == Verdict::CantTell && it.subjects.is_empty()
    };
    let diagnostic = match outcome {
        Outcome::Joined(listing) if !listing.is_uniform || !findings.iter().any(is_partial_check) => {
            note_join(listing, pods, scenario)
        }
        Outcome::Joined(listing) | Outcome::Small(listing) => {
            // The question is about this error, which needs no further rings.
            findings.retain(|it| !is_partial_check(it));
            ask_for_count(listing, pods, scenario, report)
        }
        _ => doubt(outcome, pods),
    };
    findings.push(diagnostic);
    true
}

fn collect_answers<'a>(evidence: &'a ClusterEvidence<'a>) -> Vec<Answer<'a>> {
    if !evidence.views.is_empty() {
        return evidence.views.iter().map(|view| Answer::from_view(view, evidence)).collect();
    }
    let lists = evidence.census.excerpts.iter().filter_map(|excerpt| match excerpt {
        Excerpt::RingStates(states) => Some(Answer::from_states(states)),
        _ => None,
    });
    lists.collect()
}

/// Lines that don't name their pod go by the name of their file, which may be named after the pod.
fn pod_of<'n>(name: &'n str, report: &LogReport) -> Option<&'n str> {
    if !report.totals.files.iter().any(|file| file.rsplit(['/', '\\']).next() == Some(name)) {
        return Some(name);
    }
    name.split('.').next().filter(|stem| role::is_loki_pod_name(stem))
}

/// It is no use asking again for a ring that the loop over all pods didn't get.
fn may_serve_ring(pod: &str, evidence: &ClusterEvidence<'_>) -> bool {
    !evidence.census.were_all_queried() || evidence.views.iter().any(|view| view.name == pod)
}

fn outcome_for(
    pod: Option<&str>,
    logged_at: Option<i64>,
    answers: &[Answer<'_>],
    log_count: usize,
    evidence: &ClusterEvidence<'_>,
) -> Outcome {
    let mut own: Vec<_> = answers.iter().filter(|answer| pod.is_some() && answer.pod == pod).collect();
    let is_named = !own.is_empty();
    if !is_named {
        own.extend(answers.iter().filter(|answer| pod.is_none() || answer.pod.is_none()));
        // One ring can't be that of several pods.
        if own.is_empty() || answers.len() < log_count {
            return Outcome::RingIsOfOtherPod;
        }
    }
    own.retain(|answer| answer.at.zip(logged_at).is_none_or(|(at, logged_at)| at >= logged_at));
    let Some(answer) = own.into_iter().min_by_key(|answer| answer.active.len()) else {
        return Outcome::RingIsOlder;
    };
    let active_count = answer.active.len();
    let listing = Listing {
        active_count,
        is_uniform: answers.iter().all(|it| it.active == answer.active && it.entry_count == active_count),
        is_assumed: !is_named || logged_at.is_none() || answer.at.is_none(),
    };
    if pod.is_some_and(|pod| answer.lacks(pod)) {
        Outcome::NotListed
    } else if active_count >= 2 && answer.entry_count >= evidence.assumptions.ring.replication_factor {
        Outcome::Joined(listing)
    } else if active_count > 0 && listing.is_uniform {
        Outcome::Small(listing)
    } else {
        Outcome::TooFew { active_count }
    }
}

/// Only the reader knows how many ingesters there should be, so the verdict stays open.
fn ask_for_count<'a>(
    listing: Listing,
    pods: Vec<Option<&'a str>>,
    scenario: Option<&'a str>,
    report: &'a LogReport,
) -> Diagnostic<'a> {
    let step = DiagnosticStep::in_words(
        "Count your ingesters: the {pods} with names like loki-0, loki-write-0 or loki-ingester-0. Only if some \
         are missing from the ring, check the name in join_members, and TCP port 7946",
    );
    open_question(step).describe(move |text| {
        let ingesters = plural_without_separators(listing.active_count, "ingester");
        // A pod that is cut off looks the same, so "harmless" mustn't lead.
        if listing.active_count == 1 {
            text.state("The ring lists only one ingester.");
        }
        text.state(format!("If you run {ingesters}, the error was harmless."));
        text.state(format!(
            "If you run more and five minutes have passed, it is real: {} {} found them all.",
            subject(&pods),
            agree(pods.len(), "hasn’t", "haven’t")
        ));
        if report.totals.unknown > 0 {
            text.state("The log also has warnings or errors that Ringside doesn’t know.");
        }
        explain_listing(text, listing, scenario);
        if report.incidents.first().is_some_and(is_open) {
            text.repeats.extend([IncidentSection::Why, IncidentSection::Check, IncidentSection::Fix]);
        }
    })
}

fn note_join<'a>(listing: Listing, pods: Vec<Option<&'a str>>, scenario: Option<&'a str>) -> Diagnostic<'a> {
    Diagnostic::new(Kind::Log, Verdict::Healthy, DiagnosticStep::default()).describe(move |text| {
        text.state(format!("{} {} joined.", capitalize_subject(&pods), agree(pods.len(), "has", "have")));
        text.explain("The error was harmless if the ring has all your ingesters.");
        explain_listing(text, listing, scenario);
    })
}

fn doubt(outcome: Outcome, pods: Vec<Option<&str>>) -> Diagnostic<'_> {
    let pod = pods.first().copied().flatten().unwrap_or_default();
    let step = if matches!(outcome, Outcome::TooFew { .. }) {
        DiagnosticStep::new(
            "Fetch that ring again five minutes after the error. If ingesters are still missing, see whether the \
             name in join_members resolves",
            Action::ResolveJoinName.on(pod),
        )
    } else {
        DiagnosticStep::new(
            "Fetch the ring of the pod that logged the error, and give it to Ringside",
            Action::Ring.on(pod),
        )
    };
    open_question(step).describe(move |text| describe_doubt(text, outcome, &subject(&pods)))
}

fn open_question<'a>(step: DiagnosticStep) -> Diagnostic<'a> {
    let mut diagnostic = Diagnostic::new(Kind::Log, Verdict::CantTell, step);
    diagnostic.stage = Stage::RootCause;
    diagnostic
}

/// `pods` has `None` for each pod whose name isn't known.
fn subject(pods: &[Option<&str>]) -> String {
    match pods.iter().copied().collect::<Option<Vec<_>>>() {
        Some(names) => format_short_list(&names, 3),
        None => agree(pods.len(), "the pod", "the pods").to_owned(),
    }
}

/// The name of a pod keeps its case.
fn capitalize_subject(pods: &[Option<&str>]) -> String {
    if pods.contains(&None) { capitalize(&subject(pods)) } else { subject(pods) }
}

fn explain_listing(text: &mut Finding, listing: Listing, scenario: Option<&str>) {
    text.explain(format!(
        "The ring lists {}.",
        plural_without_separators(listing.active_count, "ACTIVE ingester")
    ));
    if listing.is_assumed {
        text.explain(
            "This assumes that you fetched the ring from the pod that logged the error, and after it.",
        );
    }
    text.explain(if listing.active_count == 1 {
        "A single ingester has no other to find, but its pushes only work with replication factor 1."
    } else {
        "Joining doesn’t prove that the whole cluster is healthy."
    });
    text.scenario = scenario.map(str::to_owned);
}

fn describe_doubt(text: &mut Finding, outcome: Outcome, subject: &str) {
    text.state(format!("Nothing shows yet that {subject} joined the cluster."));
    text.state(match outcome {
        Outcome::TooFew { active_count } => {
            format!("The ring lists only {}.", plural_without_separators(active_count, "ACTIVE ingester"))
        }
        Outcome::NotListed => format!("The ring doesn’t list {subject} as ACTIVE."),
        Outcome::RingIsOlder => "The ring is older than the error.".to_owned(),
        Outcome::RingIsOfOtherPod | Outcome::Small(_) | Outcome::Joined(_) => {
            "Each pod that logged the error has to show its own ring.".to_owned()
        }
    });
    text.explain(if matches!(outcome, Outcome::TooFew { .. }) {
        "A pod keeps looking for the others for up to five minutes. If they are still missing then, the error is real."
    } else {
        "Each pod has its own copy of the ring, and starts without one. Only that pod’s ring, fetched after the \
         error, shows whether it has found the others."
    });
}
