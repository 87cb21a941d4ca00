//! Judges a rollout that Kubernetes reports. A chart replaces pods of several workloads at once, which the rings
//! alone can't tell from an incident.

use std::borrow::Cow;

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::platform::is_deployment_pod;
use ringside_cluster::pod_list::{ListedPod, describe_status};
use ringside_cluster::upgrade::{StartError, Upgrade};
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::loki::service::{Availability, describe_failures};
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict, rank};

use super::rollout::{is_described, is_running_or_being_replaced};
use crate::logs::catalogue::{Catalogue, LifecycleMark};
use crate::logs::{CauseKind, Incident, LogReport};
use crate::rings::facts::background::PodCensus;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::pods::next_step::step_for_pod;
use crate::rings::pods::reasons::{self, CauseLocation, explain_status};
use crate::rings::wording::{agree, format_names};
use crate::role;

/// A few seconds may have a single query, and Loki also counts its parts.
const MIN_TELLING_FAILURES: u64 = 5;

pub(crate) enum UpgradeState<'a> {
    /// With the pods whose turn it is.
    Progressing(Vec<&'a str>),
    /// With the new pods that can't start.
    Stuck(Vec<&'a ListedPod>),
}

impl<'a> UpgradeState<'a> {
    /// `None` if there is no rollout, or it doesn't explain the state of the cluster.
    pub(crate) fn of(evidence: &'a ClusterEvidence<'a>) -> Option<Self> {
        let census = &evidence.census;
        let upgrade = match &census.selection.upgrade {
            Some(upgrade) => Cow::Borrowed(upgrade),
            None => Cow::Owned(infer_from_names(census)?),
        };
        let staying = census.listed().filter(|pod| !upgrade.leaving.contains(&pod.name));
        let failing: Vec<_> =
            staying.filter(|pod| upgrade.new.contains(&pod.name) && fails_to_start(pod)).collect();
        if !failing.is_empty() {
            return Some(Self::Stuck(failing));
        }
        if !upgrade.is_progressing {
            return None;
        }

        let in_turn = census.listed().filter(|pod| has_its_turn(evidence, &upgrade, pod));
        let in_turn: Vec<_> = in_turn.map(|pod| pod.name.as_str()).collect();
        (is_rest_well(evidence, &in_turn) && !do_most_requests_fail(evidence))
            .then_some(Self::Progressing(in_turn))
    }

    pub(crate) fn add_to(self, evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
        found.retain(|other| other.kind != Kind::Rollout);
        match self {
            Self::Progressing(in_turn) => {
                rank(found);
                found.retain(|other| !is_effect(other, &in_turn));
                found.insert(0, progressing(evidence, in_turn));
            }
            Self::Stuck(pods) => {
                let is_named = |name: &String| pods.iter().any(|pod| pod.name == *name);
                found.retain(|other| {
                    !matches!(other.kind, Kind::PodsDown | Kind::DownWithoutEntry)
                        || !other.subjects.iter().all(is_named)
                });
                // Failing flushes come first, because the next rollout would lose their lines.
                let index = found.iter().position(|it| it.kind == Kind::Flushes).map_or(0, |index| index + 1);
                found.insert(index, stuck(evidence, pods));
            }
        }
    }
}

/// An earlier release saved no revisions, but the name of a Deployment's pod has that of its template.
fn infer_from_names(census: &PodCensus) -> Option<Upgrade> {
    fn template(pod: &ListedPod) -> Option<&str> {
        pod.name.rsplit('-').nth(1)
    }

    let is_ready = |pod: &ListedPod| pod.is_down.is_none() && !pod.is_unready;
    let is_deployed = |pod: &&ListedPod| is_deployment_pod(&pod.name) && role::runs_loki(&pod.name);
    let deployed = || census.listed().filter(is_deployed).filter(|pod| !is_left_over(pod));
    let replaces_another = |pod: &&ListedPod| {
        let mut peers = deployed().filter(|it| role::workload_of(&it.name) == role::workload_of(&pod.name));
        peers.any(|other| template(other) != template(pod))
    };
    if !census.is_snapshot() || !deployed().any(|pod| replaces_another(&pod)) {
        return None;
    }

    let is_template_broken = deployed().filter(replaces_another).any(|pod| {
        fails_to_start(pod)
            && !census.stopping.contains(&pod.name)
            && !deployed().any(|other| template(other) == template(pod) && is_ready(other))
    });
    let unready = census.listed().filter(|pod| !is_ready(pod) && role::runs_loki(&pod.name));
    let mut upgrade = Upgrade {
        is_progressing: true,
        old: deployed().filter(replaces_another).map(|pod| pod.name.clone()).collect(),
        leaving: census.stopping.clone(),
        starting: unready.map(|pod| pod.name.clone()).collect(),
        ..Upgrade::default()
    };
    if is_template_broken {
        upgrade.new.clone_from(&upgrade.starting);
    }
    Some(upgrade)
}

/// Such a pod stays in the list beside its replacement.
fn is_left_over(pod: &ListedPod) -> bool {
    pod.is_down.as_deref() == Some("Evicted")
        || pod.is_down.is_some() && reasons::lookup(pod).at == CauseLocation::Node
}

/// Between two crashes, a pod is running.
fn fails_to_start(pod: &ListedPod) -> bool {
    !is_running_or_being_replaced(pod) && !is_left_over(pod) || pod.is_unready && pod.has_restarted()
}

fn has_its_turn(evidence: &ClusterEvidence<'_>, upgrade: &Upgrade, pod: &ListedPod) -> bool {
    let name = &pod.name;
    if upgrade.leaving.contains(name) || pod.is_down.as_deref() == Some("NotCreated") {
        return true;
    }
    if upgrade.starting.contains(name) {
        return !fails_to_start(pod);
    }
    if !upgrade.old.contains(name) || pod.is_down.is_some() || pod.is_unready {
        return false;
    }

    // The list is a few seconds older than the responses, so its turn may have begun since.
    if let Some(instance) = find_instance(&evidence.instances, name) {
        return instance.state == InstanceState::Leaving;
    }
    let mut unread = evidence.census.traffic.iter().flat_map(|traffic| &traffic.unread);
    evidence.is_named_like_ingester(name)
        || unread.any(|unread| unread.process == *name)
        || evidence.processes.iter().any(|it| it.name == *name && it.is_unresponsive())
}

fn is_rest_well(evidence: &ClusterEvidence<'_>, in_turn: &[&str]) -> bool {
    let is_instance_well = |instance: &InstanceEvidence| {
        if in_turn.contains(&&*instance.id) {
            // A new pod that hangs looks like one that starts, until its heartbeat is overdue.
            !instance.is_marked_unhealthy() || instance.connection_failure() != Some(RequestError::TimedOut)
        } else {
            !instance.may_be_down() && instance.state == InstanceState::Active
        }
    };
    let is_pod_well = |pod: &ListedPod| {
        let is_silent = evidence.processes.iter().any(|it| it.name == pod.name && it.is_unresponsive());
        in_turn.contains(&&*pod.name)
            || pod.is_down.is_none() && !pod.is_unready && !is_silent
            || is_left_over(pod)
            || role::impact_of_loss(&pod.name).is_some_and(|(is_needed, _)| !is_needed)
    };

    !evidence.views.is_empty()
        && evidence.instances.iter().all(is_instance_well)
        && evidence.census.listed().all(is_pod_well)
}

/// For a kind of request that wasn't counted, the rings decide.
fn do_most_requests_fail(evidence: &ClusterEvidence<'_>) -> bool {
    let counts = evidence.census.request_counts();
    let predicted = evidence.predict_requests(&[]);
    let succeeded = counts[0].succeeded.saturating_add(counts[1].succeeded);

    counts.iter().enumerate().any(|(kind, own)| {
        let must_fail = predicted.is_some_and(|predicted| predicted[kind] == Availability::Fails);
        own.hangs()
            || own.failed > succeeded
            || own.failed > own.succeeded && own.failed >= MIN_TELLING_FAILURES
            || own.succeeded == 0 && must_fail
    })
}

/// A new pod that doesn't join, or can't flush, is no effect of its restart.
fn is_effect(found: &Diagnostic<'_>, in_turn: &[&str]) -> bool {
    let is_about_them = found.subjects.iter().all(|name| in_turn.contains(&name.as_str()));
    match found.kind {
        Kind::ReadinessBlocked | Kind::Forgettable | Kind::Stalled => true,
        // A pod that has left is no longer in that ring to be named.
        Kind::AuxiliaryRing(_) if found.subjects.is_empty() => found.verdict == Verdict::NoSpare,
        Kind::AuxiliaryRing(_)
        | Kind::GrpcPortClosed
        | Kind::Hung
        | Kind::HungComponent
        | Kind::PodsContradict
        | Kind::Unread
        | Kind::Flapping => is_about_them && !found.subjects.is_empty(),
        kind => is_described(kind),
    }
}

fn progressing<'a>(evidence: &'a ClusterEvidence<'a>, in_turn: Vec<&'a str>) -> Diagnostic<'a> {
    let step = DiagnosticStep::in_words("Wait until all pods have been replaced");
    Diagnostic::new(Kind::Rollout, Verdict::Wait, step).about(&in_turn).describe(move |text| {
        text.state("A rollout is under way.");
        if !in_turn.is_empty() {
            text.state(format!("Kubernetes is replacing {}.", format_names(in_turn)));
        }
        let [pushes, queries] = evidence.census.request_counts().map(|counts| counts.fails());
        if pushes || queries {
            text.state(format!("Some {} meanwhile, and need a retry.", describe_failures(pushes, queries)));
        }
        text.explain(
            "This counts as a fault if a pod crashes or doesn’t become Ready, or if most requests fail.",
        );
        text.warn("Don’t restart other ingesters meanwhile.");
    })
}

fn stuck<'a>(evidence: &'a ClusterEvidence<'a>, pods: Vec<&'a ListedPod>) -> Diagnostic<'a> {
    let pod = pods[0];
    let names: Vec<_> = pods.iter().map(|pod| pod.name.as_str()).collect();
    let served = evidence.census.selection.upgrade.as_ref().and_then(|upgrade| upgrade.error.clone());
    let error = evidence.log.and_then(|log| find_start_error(log, &names)).or(served);
    let step = match &error {
        Some(error) if !error.check.is_empty() => DiagnosticStep::in_words(&error.check),
        _ => step_for_pod(pod, &pod.name).unwrap_or_default(),
    };

    Diagnostic::new(Kind::StuckUpgrade, Verdict::Act, step).about(&names).describe(move |text| {
        if let Some(StartError { title, fix, .. }) = error {
            text.state(format!("The upgrade is stuck. {title}."));
            text.fix = fix;
        } else {
            let status = pod.is_down.as_deref().or(pod.ended.as_deref()).unwrap_or("restarted");
            text.state(format!("The upgrade is stuck at {}: {}.", pod.name, describe_status(status)));
            text.explain(explain_status(pod));
        }
        let subject = agree(names.len(), "The new pod", "The new pods");
        text.state(format!("{subject} {} can’t start.", format_names(names)));
        let failing = evidence.log_failures.requests;
        if failing.pushes || failing.queries {
            text.state(format!("Meanwhile, {}.", describe_failures(failing.pushes, failing.queries)));
        }
        text.explain(
            "Correct the change, or roll it back. A StatefulSet may then keep its broken pod until you delete that pod.",
        );
        text.warn("Don’t restart the other pods, because they may fail in the same way.");
    })
}

/// Whether an incident says why one of `pods` exits.
pub(crate) fn is_start_error(incident: &Incident, pods: &[&str]) -> bool {
    let catalogue = Catalogue::embedded();
    let mark = catalogue.index_of(&incident.id).and_then(|entry| catalogue.entries[entry].mark);
    let is_exit = mark == Some(LifecycleMark::Crashed)
        || matches!(
            CauseKind::of(incident),
            Some(CauseKind::RejectedConfig | CauseKind::Exit | CauseKind::Crash)
        );
    // An entry for one particular error takes the place of those.
    let is_only_theirs = incident.pods.iter().all(|name| pods.contains(&name.as_str()));
    let is_own_fault = is_only_theirs
        && incident.verdict() == Verdict::Act
        && CauseKind::of(incident) != Some(CauseKind::Lost);
    (is_exit || is_own_fault) && incident.pods.iter().any(|name| pods.contains(&name.as_str()))
}

pub fn find_start_error(log: &LogReport, pods: &[&str]) -> Option<StartError> {
    let Incident { title, check, fix, .. } = log.incidents.iter().find(|it| is_start_error(it, pods))?;
    Some(StartError { title: title.clone(), check: check.clone(), fix: fix.clone() })
}
