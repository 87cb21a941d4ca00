//! Checks pod lists.

pub(super) mod crashes;
pub(super) mod next_step;
pub(super) mod reasons;

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_cluster::pod_list::{ListedPod, describe_status};
use ringside_engine::base::text::is_or_are;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::rings::ProcessEvidence;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::pods::next_step::{command_for, progress_step, step_for_pod};
use crate::rings::pods::reasons::{NEEDS_RING_PAGES_NOTE, NO_POD_RUNS_NOTE, down_reason, explain_status};
use crate::rings::wording::{agree, fetch_all_rings_step, format_names};
use crate::role;

/// A pod, and the name of its process.
type NamedPod<'a> = (&'a str, &'a ListedPod);

fn listed_pods(processes: &[ProcessEvidence]) -> impl Iterator<Item = NamedPod<'_>> {
    processes.iter().filter_map(|process| Some((&*process.name, process.pod()?)))
}

fn is_starting(pod: &ListedPod) -> bool {
    reasons::lookup(pod).at == reasons::CauseLocation::Start
}

fn is_optional(name: &str) -> bool {
    role::impact_of_loss(name).is_some_and(|(is_needed, _)| !is_needed)
}

fn names<'a>(pods: &[NamedPod<'a>]) -> Vec<&'a str> {
    pods.iter().map(|(name, _)| *name).collect()
}

fn each_with_its_reason(pods: &[NamedPod<'_>]) -> String {
    let descriptions = pods.iter().map(|(name, pod)| format!("{name} ({})", down_reason(pod)));
    format!("{} {} running.", format_names(descriptions), agree(pods.len(), "isn’t", "aren’t"))
}

/// Pods aren't running, and there is no ring.
pub(super) fn not_running<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let (pods, running) =
        listed_pods(evidence.processes).partition::<Vec<_>, _>(|(_, pod)| pod.is_down.is_some());
    // Pods that are starting rank last, because they may be up shortly. Optional pods, such as caches, rank
    // after required ones.
    let (name, pod) = *pods.iter().min_by_key(|(name, pod)| (is_starting(pod), is_optional(name)))?;
    let verdict = if is_optional(name) {
        // Nothing says that the rest is well.
        Verdict::CantTell
    } else if role::runs_loki(name) && is_starting(pod) {
        Verdict::Wait
    } else {
        Verdict::Act
    };
    let step = step_for_pod(pod, name)?;
    Some(Diagnostic::new(Kind::PodsDown, verdict, step).about(names(&pods)).describe(move |text| {
        let status = |pod: &'a ListedPod| (&pod.is_down, pod.is_killed_by_probe);
        if pods.iter().all(|(_, other)| status(other) == status(pod)) {
            let verb = agree(pods.len(), "isn’t", "aren’t");
            text.state(format!("{} {verb} running: {}.", format_names(names(&pods)), down_reason(pod)));
        } else {
            text.state(each_with_its_reason(&pods));
        }
        text.explain(explain_status(pod));
        text.explain(match role::impact_of_loss(name) {
            Some((_, consequence)) => consequence,
            None if running.is_empty() && !is_starting(pod) => NO_POD_RUNS_NOTE,
            None => NEEDS_RING_PAGES_NOTE,
        });
    }))
}

/// What there is to say about a list in which all pods are running.
pub(super) fn all_running<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let matching = |predicate: fn(&ListedPod) -> bool| {
        let pods: Vec<_> = listed_pods(evidence.processes).filter(|(_, pod)| predicate(pod)).collect();
        Some((*pods.first()?, names(&pods)))
    };
    let doubt = |step| Diagnostic::new(Kind::PodsRunning, Verdict::CantTell, step);
    let is_restarting = |pod: &ListedPod| pod.has_restarted() && pod.is_unready && !pod.is_killed_by_probe;
    let diagnostic = if let Some(((name, _), names)) = matching(is_restarting) {
        doubt(progress_step(name)).about(&names).describe(|text| {
            let verb = agree(names.len(), "isn’t", "aren’t");
            text.state(format!("{} restarted and {verb} ready yet.", format_names(names)));
            let command = Action::LastLines.on(name).render(&evidence.environment);
            text.explain(format!(
                "An ingester first replays its write-ahead log, which can take many minutes. Until it is \
                 ready, it takes no requests. The last lines of its previous run show why it restarted{}.",
                command.map(|command| format!(" (`{command}`)")).unwrap_or_default()
            ));
        })
    } else if let Some(((name, pod), names)) = matching(ListedPod::has_restarted) {
        doubt(step_for_pod(pod, name)?).about(&names).describe(|text| {
            text.state(match names.len() {
                1 => describe_restart(name, pod),
                _ => format!("{} are running again.", format_names(names)),
            });
            text.explain(explain_status(pod));
        })
    } else if let Some(((name, pod), names)) = matching(|pod| pod.is_unready) {
        let step = DiagnosticStep::new(
            format!("See what {name} is waiting for"),
            command_for(pod, name, Action::Ready),
        );
        doubt(step).about(&names).describe(move |text| {
            text.state(format!("{} {} running but not ready.", format_names(&names), is_or_are(names.len())));
            text.explain("That’s normal while a process starts or replays its write-ahead log.");
        })
    } else {
        let ((_, pod), names) = matching(|_| true)?;
        doubt(fetch_all_rings_step()).describe(move |text| {
            let subject = agree(names.len(), "The pod is", "All pods are");
            text.state(format!("{subject} running, according to {}.", pod.cli().platform_name()));
            text.explain("A running pod may be hung, cut off from the others, or refusing requests.");
        })
    };
    Some(diagnostic.describe(|text| text.state(NEEDS_RING_PAGES_NOTE)))
}

fn describe_restart(name: &str, pod: &ListedPod) -> String {
    match (&pod.ended, &pod.restarted) {
        _ if pod.is_killed_by_probe => format!("{name} is running again after its liveness probe killed it."),
        (Some(reason), _) => format!("{name} is running again after {}.", describe_status(reason)),
        (None, Some(ago)) => format!("{name} restarted {ago} ago and is running again."),
        (None, None) => format!("{name} is running again."),
    }
}

/// Reports the pods that are down and that nothing in `found` names, such as queriers and the gateway. No
/// ring shows them, and requests need them as much as the ingesters.
pub(super) fn unreported<'a>(
    evidence: &'a ClusterEvidence<'_>,
    found: &[Diagnostic<'_>],
) -> Option<Diagnostic<'a>> {
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let covered = found.iter().flat_map(|it| &it.subjects).chain(responding.map(|process| &process.name));
    let covered: BTreeSet<_> = covered.collect();
    let (down, running) = evidence.census.listed().partition::<Vec<_>, _>(|pod| pod.is_down.is_some());
    let running_workloads: BTreeSet<_> = running.iter().map(|pod| role::workload_of(&pod.name)).collect();
    let has_peers = |name: &str| running_workloads.contains(role::workload_of(name));
    let verdict_on = |(name, pod): &NamedPod<'_>| {
        if is_optional(name) {
            Verdict::Harmless
        } else if is_starting(pod) {
            Verdict::Wait
        } else if has_peers(name) {
            Verdict::CantTell
        } else {
            Verdict::Act
        }
    };
    let down = down.into_iter().filter(|pod| !covered.contains(&pod.name));
    let mut pods: Vec<_> = down.map(|pod| (&*pod.name, pod)).collect();
    pods.sort_by_cached_key(verdict_on);
    let worst @ (name, pod) = *pods.first()?;
    let diagnostic = Diagnostic::new(Kind::PodsDown, verdict_on(&worst), step_for_pod(pod, name)?);
    let has_peers = has_peers(name);
    Some(diagnostic.about(names(&pods)).describe(move |text| {
        let workload = role::workload_of(name);
        text.state(each_with_its_reason(&pods));
        match (has_peers, role::impact_of_loss(name)) {
            (true, _) => text.state(format!("Other pods of {workload} are running.")),
            (_, Some((_, consequence))) => text.state(consequence),
            _ => text.state(format!("The list has no running pod of {workload}.")),
        }
        text.explain(explain_status(pod));
    }))
}
