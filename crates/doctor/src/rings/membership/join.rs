//! Decides whether a pod that logged a failed attempt to join has joined since. Only its own ring, read after
//! the error, shows that.

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_engine::base::text::{capitalize, format_short_list, plural_without_separators};
use ringside_engine::dskit::ring::InstanceState;
use ringside_finding::{Diagnostic, Finding, FindingKind as Kind, Stage, Step, Verdict};

use crate::input::excerpt::{Excerpt, RingStates};
use crate::logs::catalogue::{Catalogue, EntryRole, LifecycleMark};
use crate::logs::{Incident, LogReport};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::unix_secs;
use crate::rings::facts::view::ProcessView;
use crate::rings::facts::{gather, role};
use crate::rings::wording::agree;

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
            census.asked_in_prompt.iter().find(|(file, _)| gather::process_name(file) == view.name);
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
    /// `is_assumed` if the inputs don't show whose ring it is, or that it is newer than the error.
    Joined {
        active_count: usize,
        is_assumed: bool,
    },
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
    if is_healthy && matches!(outcome, Outcome::TooFew { .. }) {
        return false;
    }
    let is_alike = |other: &Outcome| std::mem::discriminant(other) == std::mem::discriminant(&outcome);
    let pods = outcomes.iter().filter(|(other, _)| is_alike(other)).map(|(_, pod)| *pod).collect();
    add_finding(outcome, pods, failure.scenario.as_deref(), findings);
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
    if active_count < 2 || answer.entry_count < evidence.assumptions.ring.replication_factor {
        return Outcome::TooFew { active_count };
    }
    if pod.is_some_and(|pod| answer.lacks(pod)) {
        return Outcome::NotListed;
    }
    Outcome::Joined { active_count, is_assumed: !is_named || logged_at.is_none() || answer.at.is_none() }
}

/// `pods` has `None` for each pod whose name isn't known.
fn add_finding<'a>(
    outcome: Outcome,
    pods: Vec<Option<&'a str>>,
    scenario: Option<&'a str>,
    findings: &mut Vec<Diagnostic<'a>>,
) {
    let pod = pods.first().copied().flatten().unwrap_or_default();
    let step = match outcome {
        Outcome::Joined { .. } => Step::default(),
        Outcome::TooFew { .. } => Step::new(
            "If you run more ingesters, fetch that ring again 5 minutes after the error. If they are still missing, \
             see whether the name in join_members resolves",
            Action::ResolveJoinName.on(pod),
        ),
        Outcome::NotListed | Outcome::RingIsOlder | Outcome::RingIsOfOtherPod => {
            Step::new("Fetch the ring of the pod that logged the error, and paste it", Action::Ring.on(pod))
        }
    };
    let Outcome::Joined { active_count, is_assumed } = outcome else {
        let mut diagnostic = Diagnostic::new(Kind::Log, Verdict::CantTell, step);
        diagnostic.stage = Stage::RootCause;
        return findings
            .push(diagnostic.describe(move |text| describe_doubt(text, outcome, &subject(&pods))));
    };

    let statement = format!("{} {} joined", capitalize_subject(&pods), agree(pods.len(), "has", "have"));
    let lead = format!("{statement}, and the ring looks healthy.");
    let mut note = Diagnostic::new(Kind::Log, Verdict::Healthy, step)
        .describe(move |text| text.state(format!("{statement}.")));
    let is_partial_check = |it: &&mut Diagnostic<'_>| {
        (it.kind, it.verdict) == (Kind::Unverified, Verdict::CantTell) && it.subjects.is_empty()
    };
    match findings.iter_mut().find(is_partial_check) {
        // One ring never makes a cluster healthy, so the finding that says so gets the good news.
        Some(partial_check) => partial_check.add_detail(move |text| {
            if !text.brief.is_empty() {
                text.brief = lead;
            }
            let limits = std::mem::take(&mut text.why);
            explain_join(text, active_count, is_assumed, scenario);
            text.explain(limits);
        }),
        None => note.add_detail(move |text| explain_join(text, active_count, is_assumed, scenario)),
    }
    findings.push(note);
}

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

fn explain_join(text: &mut Finding, active_count: usize, is_assumed: bool, scenario: Option<&str>) {
    text.explain(format!(
        "The ring lists {active_count} ACTIVE ingesters. If those are all that you run, the failed attempt to join \
         needs no fix."
    ));
    if is_assumed {
        text.explain(
            "This assumes that you fetched the ring from the pod that logged the error, and after it.",
        );
    }
    text.explain("Joining doesn’t prove that other pods see the same ring, or that pushes and queries work.");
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
        Outcome::RingIsOfOtherPod | Outcome::Joined { .. } => {
            "Each pod that logged the error has to show its own ring.".to_owned()
        }
    });
    text.explain(if matches!(outcome, Outcome::TooFew { .. }) {
        "If you run no more than that, the error needs no fix. Otherwise the pod hasn’t found all the others. It \
         tries again for about 4 minutes, and then gives up."
    } else {
        "Each pod has its own copy of the ring, and starts without one. Only that pod’s ring, fetched after the \
         error, shows whether it has found the others."
    });
}
