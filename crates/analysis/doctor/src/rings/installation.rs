//! What no ring shows about an installation: whether requests have a way through it, and whether they get there.

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::command::Action;
use ringside_engine::dskit::ring::InstanceState;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::logs::{CauseKind, Incident};
use crate::rings::facts::background::PodCensus;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::unix_secs;
use crate::rings::wording::{fetch_all_rings_step, format_names, not_responding_text};
use crate::rings::{Check, Readiness};
use crate::role;

pub(super) const CHECKS: &[Check] =
    &[missing_component, missing_service, hung_component, stalled, listed_as_down];

/// With the chart's settings, new pods find each other and are ready well within this time.
const MAX_START_SECS: i64 = 90;

#[derive(Clone, Copy, PartialEq)]
enum Component {
    Distributor,
    Querier,
    Frontend,
    Scheduler,
}

impl Component {
    fn may_run_in(self, pod: &str) -> bool {
        let targets: &[_] = match self {
            Self::Distributor => &["distributor", "write"],
            Self::Querier => &["querier", "read"],
            Self::Frontend => &["frontend", "read"],
            // Before there was a backend, the read pods were a StatefulSet and did its work.
            Self::Scheduler if role::split_ordinal(pod).is_some() => &["scheduler", "backend", "read"],
            Self::Scheduler => &["scheduler", "backend"],
        };
        role::may_run(pod, targets)
    }
}

fn missing_component<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    if !census.is_snapshot() || !census.has_list() {
        return None;
    }
    let [pushes, queries] = census.request_counts();
    let needed = [
        (Component::Distributor, pushes, "distributor", "pushes fail"),
        (Component::Querier, queries, "querier", "queries fail"),
        (Component::Frontend, queries, "query frontend", "queries fail"),
        (Component::Scheduler, queries, "query scheduler", "queries hang"),
    ];
    let (component, _, name, effect) = needed.into_iter().find(|(component, counts, ..)| {
        let is_used = *component != Component::Scheduler || evidence.background.needs_scheduler;
        is_used && !counts.works() && !census.listed().any(|pod| component.may_run_in(&pod.name))
    })?;
    let empty_set =
        census.replicas.iter().find(|(set, replicas)| **replicas == 0 && component.may_run_in(set));

    let empty_set = empty_set.map(|(set, _)| set.as_str());
    // A selector may leave out the other pods.
    if census.selection.is_partial && empty_set.is_none() {
        return None;
    }
    if component == Component::Querier
        && let Some(deployment) = missing_read_deployment(census)
    {
        return Some(no_read_pods(deployment));
    }
    // Without a StatefulSet that was scaled to 0, the component may run among pods that weren't listed.
    let verdict = if empty_set.is_some() { Verdict::Act } else { Verdict::CantTell };
    let step = DiagnosticStep::in_words(format!("Find out who scaled the {name} down, or where it runs"));
    Some(Diagnostic::new(Kind::MissingComponent, verdict, step).describe(move |text| {
        text.state(match empty_set {
            Some(set) => format!("There is no {name}, because {set} has 0 replicas, so {effect}."),
            None => format!("None of the listed pods is a {name}. Unless one runs elsewhere, {effect}."),
        });
        text.explain("This goes by the names of the pods. The ring of the ingesters doesn’t show it.");
    }))
}

/// The chart names the workloads of simple scalable mode alike, so `loki-write` and `loki-backend` go with `loki-read`.
fn missing_read_deployment(census: &PodCensus) -> Option<String> {
    let release = census.replicas.keys().find_map(|set| set.strip_suffix("write"))?;
    let name = format!("{release}read");
    (census.replicas.contains_key(&format!("{release}backend")) && !census.replicas.contains_key(&name))
        .then_some(name)
}

fn no_read_pods<'a>(deployment: String) -> Diagnostic<'a> {
    let step = format!("See whether {deployment} was scaled down, or can’t create its pods");
    let step = DiagnosticStep::new(step, Action::ListEvents);
    Diagnostic::new(Kind::MissingComponent, Verdict::Act, step).describe(move |text| {
        text.state(format!("There are no read pods ({deployment}), so queries fail."));
        text.explain("This goes by the names of the pods. The ring of the ingesters doesn’t show it.");
        text.fix = "If it has 0 replicas, scale it up, or set read.replicas in your Helm values.".into();
    })
}

fn missing_service<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let has_service = |name: &&String| census.gets_requests_while_unready(name).is_some();
    let pods = || census.listed().map(|pod| &pod.name);
    // Without any Service, clients must have another way.
    pods().find(has_service)?;
    let entries = [(Component::Distributor, "pushes"), (Component::Frontend, "queries")];
    entries.into_iter().zip(census.request_counts()).find_map(|((component, requests), counts)| {
        let names: Vec<_> = pods().filter(|name| component.may_run_in(name)).collect();
        if names.is_empty() || names.iter().any(has_service) || counts.succeeded > 0 {
            return None;
        }
        let step = DiagnosticStep::new(
            "Compare its labels with the selector of the Service",
            Action::Describe.on(names[0]),
        );
        Some(Diagnostic::new(Kind::MissingService, Verdict::CantTell, step).describe(move |text| {
            text.state(format!("No Service leads to {}.", format_names(names)));
            text.state(format!("Unless clients have another way there, {requests} fail."));
        }))
    })
}

/// Hung ingesters show in the ring, and have their own check.
fn hung_component<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let timed_out = evidence.processes.iter().filter(|it| it.request_error() == Some(RequestError::TimedOut));
    let is_hung = |name: &&String| census.is_running(name) && !role::may_be_ingester(name);
    let names: Vec<_> = timed_out.map(|process| &process.name).filter(is_hung).collect();
    // If no pod responds, it is more likely the way from here.
    let name = names.first().filter(|_| !evidence.views.is_empty())?;
    let step = DiagnosticStep::new(format!("See what {name} is doing"), Action::Describe.on(name));
    let do_requests_hang = census.request_counts().iter().any(|counts| counts.hangs());
    let verdict = if do_requests_hang { Verdict::Act } else { Verdict::CantTell };
    Some(Diagnostic::new(Kind::HungComponent, verdict, step).about(&names).describe(move |text| {
        let effect = if do_requests_hang { ", and requests hang" } else { "" };
        text.state(format!("{} {}{effect}.", format_names(&names), not_responding_text(names.len())));
        text.explain("A pod that is shown as running may be hung, or its node may be down.");
        text.fix = evidence.advice_to_replace(names[0]);
    }))
}

fn stalled<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let [pushes, queries] = evidence.census.request_counts();
    // Rejected pushes have a finding of their own.
    let are_only_rejected = pushes.rejected > 0 && pushes.failed == 0 && !pushes.hangs();
    let (requests, counts) = if pushes.is_stalled() && !are_only_rejected {
        ("Pushes", pushes)
    } else {
        queries.is_stalled().then_some(("Queries", queries))?
    };
    let step = DiagnosticStep::in_words("Check again. If it stays so, read the error that a client gets");
    Some(Diagnostic::new(Kind::Stalled, Verdict::CantTell, step).describe(move |text| {
        if counts.failed == 1 && counts.succeeded > counts.rejected && !counts.hangs() {
            return text.state(format!("{requests} arrive, and one failed during the check."));
        }
        let share = if counts.succeeded == 0 { "none" } else { "only some" };
        text.state(format!("{requests} arrive, but {share} succeeded during the check."));
        text.explain("They may hang, be rejected by a limit, or only take longer than the check.");
    }))
}

fn listed_as_down<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let names = responding.map(|process| &process.name);
    let names: Vec<_> = names.filter(|name| evidence.census.reported_down.contains(*name)).collect();
    if names.is_empty() {
        return None;
    }
    let diagnostic = Diagnostic::new(Kind::PodsContradict, Verdict::CantTell, fetch_all_rings_step());
    Some(diagnostic.about(&names).describe(|text| {
        text.state(format!("The list shows {} as down.", format_names(names)));
        text.state("That contradicts the responses.");
        text.explain("One input is older, the processes keep crashing, or another container is down.");
    }))
}

/// Without rings, only the logs show entries that were left behind.
pub(super) fn scaled_away<'a>(evidence: &ClusterEvidence<'_>, incident: &Incident) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let is_beyond_last = |name: &&str| census.is_beyond_last_pod(name);
    let names: Vec<_> =
        incident.peers.iter().map(|peer| peer.names().find(is_beyond_last)).collect::<Option<_>>()?;
    let is_cause =
        CauseKind::of(incident) == Some(CauseKind::Lost) && evidence.log_failures.do_requests_fail();
    if !is_cause || !evidence.views.is_empty() || names.is_empty() {
        return None;
    }
    let diagnostic = Diagnostic::new(Kind::Log, Verdict::Act, fetch_all_rings_step()).about(&names);
    let names = format_names(names);
    Some(diagnostic.describe(move |text| {
        text.state(format!("Requests fail since {names} went away in a scale-down."));
        text.explain("A pod that is killed stays in the ring, and its StatefulSet won’t start it again.");
    }))
}

/// All ingesters are new, nothing has crashed, and some processes are still on their way.
pub(super) fn just_started<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let now = evidence.now()?.unix_secs();
    let age_secs = now - evidence.instances.iter().map(|instance| instance.registered_at).min()?;
    let is_starting = evidence
        .processes
        .iter()
        .any(|process| matches!(process.readiness, Some(Readiness::NotYet | Readiness::Starting)));
    // A process registers before it opens its port.
    let is_intact =
        evidence.instances.iter().all(|it| it.is_responding || it.state == InstanceState::Pending)
            && census.listed().all(|pod| pod.is_down.is_none() && !pod.has_restarted());
    // A rollout also leaves only new entries. The other pods have older logs then, and a name that worked before
    // doesn't need time to resolve.
    let has_broken_join_list = !evidence.log_failures.unjoined_pods.is_empty()
        && evidence
            .log
            .and_then(|log| log.totals.first)
            .is_some_and(|first| now - unix_secs(first) > MAX_START_SECS);
    let is_new = (0..=MAX_START_SECS).contains(&age_secs) && !has_broken_join_list;
    if !census.is_snapshot() || !is_new || !is_starting || !is_intact {
        return None;
    }
    let step = DiagnosticStep::in_words("Check again in a minute, or once all {pods} are ready");
    Some(Diagnostic::new(Kind::JustStarted, Verdict::Wait, step).describe(move |text| {
        text.state(format!("All ingesters started in the last {age_secs} s, and pods are still joining."));
        text.state("Requests may fail until they are ready.");
        text.explain("The name in the join list may not resolve until a first pod is ready.");
    }))
}
