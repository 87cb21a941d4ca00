//! Checks for pods that have left on purpose. A rollout takes one spare at a time, which is no incident.

use std::sync::Arc;

use ringside_cluster::pod_list::ListedPod;
use ringside_cluster::rollout::{MAX_PAUSE, Phase, Rollout};
use ringside_engine::base::text::{is_or_are, plural_without_separators};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::InstanceState;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Stage, Verdict, rank};

use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::instance_id_of;
use crate::rings::facts::watched::INDEX_DELAY;
use crate::rings::pods::reasons::{self, CauseLocation};
use crate::rings::wording::{agree, format_names};
use crate::role;

/// Pods that start together register within this time.
const MIN_TURN_SECS: i64 = 20;

/// Replaces the findings that only describe a rollout, unless something else is wrong with the ingesters.
pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    if evidence.census.watched.awaits_rings {
        let is_only_silent = |it: &&mut Diagnostic<'_>| {
            (it.kind, it.verdict) == (Kind::Requests, Verdict::NoSpare)
                && !it.subjects.is_empty()
                && !evidence.instances.iter().any(InstanceEvidence::is_down)
        };
        found.iter_mut().filter(is_only_silent).for_each(|it| it.verdict = Verdict::CantTell);
    }
    let Some(rollout) = evidence.census.watched.rollout.clone().or_else(|| from_registrations(evidence))
    else {
        return;
    };
    if !is_calm(evidence, &rollout) {
        return;
    }
    rank(found);
    let is_incident = |it: &Diagnostic<'_>| {
        matches!(it.kind, Kind::Split | Kind::SingleIngester)
            || it.verdict == Verdict::Act && (is_described(it.kind) || it.kind.stage() == Stage::Cause)
    };
    if found.iter().any(is_incident) {
        return;
    }

    found.retain(|other| !is_described(other.kind));
    let step = match rollout.phase {
        Phase::Back => DiagnosticStep::default(),
        Phase::Leaving | Phase::Away if rollout.number().is_none() => DiagnosticStep::in_words(format!(
            "Wait for {}, unless you scaled down",
            format_names(&rollout.current)
        )),
        _ => DiagnosticStep::in_words(format!("Wait for {}", format_names(&rollout.current))),
    };
    let diagnostic = Diagnostic::new(Kind::Rollout, Verdict::Wait, step).about(&rollout.current);
    found.push(
        diagnostic.since(Some(rollout.since.unix_secs())).describe(move |text| describe(text, &rollout)),
    );
}

/// Whether a rollout has this kind of finding as its effect.
pub(super) const fn is_described(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Requests
            | Kind::Unverified
            | Kind::ZoneAwarenessUnknown
            | Kind::NoneReady
            | Kind::Unresponsive
            | Kind::Transient
            | Kind::Returning
            | Kind::RunningWithoutEntry
            | Kind::DownWithoutEntry
            | Kind::PodsDown
            | Kind::PodBehindGateway
            | Kind::Uncounted
    )
}

fn is_calm(evidence: &ClusterEvidence<'_>, rollout: &Rollout) -> bool {
    let is_well = |instance: &InstanceEvidence| {
        if rollout.current.contains(&instance.id) {
            !instance.is_marked_unhealthy()
                && (rollout.phase != Phase::Back || !instance.may_be_unreachable())
        } else {
            !instance.may_be_unreachable() && instance.state == InstanceState::Active
        }
    };
    // The chart replaces read and backend pods along with the ingesters.
    let may_be_ingester = |name| {
        evidence.census.silent.get(name).is_none_or(|it| it.runs_ingester || it.takes_requests.is_none())
    };
    let silent = evidence.processes.iter().filter(|it| it.is_unresponsive() && may_be_ingester(&it.name));
    let max_silent = if rollout.phase == Phase::Back { 0 } else { rollout.current.len() };
    let [pushes, queries] = evidence.census.request_counts();

    !evidence.views.is_empty()
        && !evidence.log_failures.do_requests_fail()
        && !pushes.hangs()
        && (!queries.hangs() || is_other_pod_restarting(evidence))
        && evidence.instances.iter().all(is_well)
        && silent.count() <= max_silent
        && evidence.census.listed().all(is_running_or_being_replaced)
}

/// Queries wait while the only backend pod is away. That has its own finding, and is no fault of the ingesters.
fn is_other_pod_restarting(evidence: &ClusterEvidence<'_>) -> bool {
    let census = &evidence.census;
    let is_recent = |at| evidence.now().is_some_and(|now| now.since(at) < Some(MAX_PAUSE));

    census
        .silent
        .values()
        .any(|it| !it.runs_ingester && it.takes_requests.is_some() && is_recent(it.last_response_at))
        || census.returning.iter().any(|name| find_instance(&evidence.instances, name).is_none())
}

pub(super) fn is_running_or_being_replaced(pod: &ListedPod) -> bool {
    pod.is_down.as_deref().is_none_or(|status| {
        matches!(status, "Terminating" | "Pending" | "NotCreated")
            || reasons::lookup(pod).at == CauseLocation::Start
    })
}

/// A single check sees no departure. It can see that a pod is gone from the ring, just after another registered anew.
fn from_registrations(evidence: &ClusterEvidence<'_>) -> Option<Rollout> {
    if evidence.census.is_polled || !evidence.census.request_counts()[0].works() {
        return None;
    }
    let silent: Vec<_> = evidence.processes.iter().filter(|process| process.is_unresponsive()).collect();
    let [absent] = silent[..] else { return None };
    let registrations = evidence.instances.iter().map(|instance| instance.registered_at);
    let oldest = registrations.clone().min()?;
    let newest = registrations.max()?;
    let pause = MAX_PAUSE.as_secs() as i64;
    if instance_id_of(absent, evidence.addresses()).is_some()
        || evidence.now()?.unix_secs().saturating_sub(newest) >= pause
        || newest.saturating_sub(oldest) < MIN_TURN_SECS
    {
        return None;
    }

    // One ring doesn't show how many have had their turn.
    Some(Rollout {
        current: vec![Arc::from(absent.name.as_str())],
        phase: Phase::Away,
        done: Vec::new(),
        total: evidence.instances.len() + 1,
        since: WallTime::from_unix_secs(newest),
    })
}

fn describe(text: &mut Finding, rollout: &Rollout) {
    let names = format_names(&rollout.current);
    let count = rollout.current.len();
    let turn = rollout.number().map(|number| format!("Restart {number} of {}: ", rollout.total));
    let state = match rollout.phase {
        Phase::Leaving => "leaving",
        Phase::Away => "away",
        Phase::Returning => "coming back",
        Phase::Back => "back",
    };
    text.state(format!("{}{names} {} {state}.", turn.as_deref().unwrap_or_default(), is_or_are(count)));
    text.state(if turn.is_some() {
        "This looks like a normal rollout."
    } else if rollout.phase <= Phase::Away {
        "This looks like a planned restart, or a scale-down."
    } else {
        "This looks like a planned restart."
    });

    if rollout.phase == Phase::Back {
        text.explain("It takes up to half a minute to tell whether everything works again.");
        return text.warn("Don’t restart other ingesters meanwhile.");
    }
    text.explain(format!(
        "A pod that shuts down cleanly leaves the ring, and one that crashes stays in it. This counts as a fault if \
         requests fail, or if no pod comes back for {} minutes. After a scale-down, none has to.",
        MAX_PAUSE.as_secs() / 60
    ));
    text.warn(&format!("Don’t restart other ingesters until {names} {} ready.", agree(count, "is", "are")));
}

/// Nothing shows whether these pods have flushed. If not, their lines only come back with them.
pub(crate) fn scaled_down<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let gone = evidence.census.scaled_away();
    if gone.len() < evidence.assumptions.ring.replication_factor.div_ceil(2).max(1) {
        return None;
    }
    let step = DiagnosticStep::in_words(format!(
        "Unless each pod flushed before it left, scale {} up again. Then remove one pod at a time, as described on \
         Ringside’s site, at learn/runbooks.html#scaling-down",
        role::workload_of(gone[0])
    ));
    Some(Diagnostic::new(Kind::HiddenLines, Verdict::CantTell, step).about(&gone).describe(move |text| {
        text.state(format!("{} {} just scaled away.", format_names(&gone), agree(gone.len(), "was", "were")));
        text.state("Queries can succeed and still lack recent lines.");
        text.explain(
            "A pod that leaves without a flush keeps its lines in its write-ahead log, where no query finds them. \
             Kubernetes’ events don’t say whether it flushed.",
        );
        text.warn("Keep the volumes.");
    }))
}

/// A ring can't show that lines are safe. It can show that so many ingesters left that a query may skip the last copy.
pub(crate) fn hidden_lines<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let departed = &evidence.census.watched.departed;
    if departed.len() < evidence.assumptions.ring.replication_factor.div_ceil(2).max(1) {
        return None;
    }
    Some(
        Diagnostic::new(Kind::HiddenLines, Verdict::Healthy, DiagnosticStep::default())
            .about(departed)
            .describe(|text| {
                text.state(format!(
                    "{} left the ring in the last {} minutes.",
                    plural_without_separators(departed.len(), "ingester"),
                    INDEX_DELAY.as_secs() / 60
                ));
                text.state("Queries can lack recent lines, unless those pods are back with their volumes.");
                text.explain(format!(
                    "No replay of a write-ahead log was seen on {}.",
                    format_names(departed.iter())
                ));
                text.warn("Keep the volumes.");
            }),
    )
}
