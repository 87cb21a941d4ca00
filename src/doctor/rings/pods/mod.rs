//! Findings from pod lists.

pub(super) mod next_step;
mod reasons;

use std::collections::BTreeSet;

use next_step::{command_for, progress_step, step_for_pod};
use reasons::CauseLocation;

use super::facts::overview::ClusterEvidence;
use super::facts::role;
use super::wording::{MAX_NAMES, fetch_all_rings_step, format_names};
use super::{Finding, FindingKind, NextStep, ProcessEvidence, Verdict};
use crate::base::text::{format_short_list, is_or_are};
use crate::cluster::command::Action;
use crate::cluster::pod_list::{ListedPod, describe_status};
use crate::doctor::finding::Headline;

/// A pod together with the evidence about its process.
type PodEvidence<'w> = (&'w ProcessEvidence, &'w ListedPod);

const NEEDS_RING_PAGES_NOTE: &str = "Only ring pages show whether pushes and queries work.";

fn listed_pods(processes: &[ProcessEvidence]) -> impl Iterator<Item = PodEvidence<'_>> {
    processes.iter().filter_map(|process| Some((process, process.pod()?)))
}

fn pod_names<'w>(pods: &'w [PodEvidence<'w>]) -> impl Iterator<Item = &'w str> {
    pods.iter().map(|(process, _)| process.name.as_str())
}

/// Reports the pods that aren't running, and why.
pub(super) fn check_not_running(processes: &[ProcessEvidence]) -> Option<Finding> {
    let (down, running) = listed_pods(processes).partition::<Vec<_>, _>(|(_, pod)| pod.is_down.is_some());
    // Pods that are starting rank last, because they may be up shortly. Optional pods, such as caches, rank
    // after required ones.
    let rank = |(process, pod): &PodEvidence<'_>| {
        let is_needed = role::impact_of_loss(&process.name).is_none_or(|(is_needed, _)| is_needed);
        (reasons::lookup(pod).at == CauseLocation::Start, !is_needed)
    };
    let (first_down, pod) = down.iter().min_by_key(|entry| rank(entry))?;
    let has_same_reason = |other: &ListedPod| {
        (&other.is_down, other.is_killed_by_probe) == (&pod.is_down, pod.is_killed_by_probe)
    };
    let verb_phrase = if down.len() == 1 { "isn’t running" } else { "aren’t running" };
    let headline = if down.iter().all(|(_, other)| has_same_reason(other)) {
        format!("{} {verb_phrase}: {}.", format_names(pod_names(&down)), down_reason(pod))
    } else {
        let descriptions =
            down.iter().map(|(process, pod)| format!("{} ({})", process.name, down_reason(pod)));
        format!(
            "{} {verb_phrase}.",
            format_short_list(&descriptions.into_iter().collect::<Vec<_>>(), MAX_NAMES)
        )
    };
    let reason = reasons::lookup(pod);
    let (verdict, consequence) = match role::impact_of_loss(&first_down.name) {
        Some((is_needed, consequence)) => {
            (if is_needed { Verdict::Act } else { Verdict::CantTell }, consequence)
        }
        None if reason.at == CauseLocation::Start => (Verdict::Wait, NEEDS_RING_PAGES_NOTE),
        None if running.is_empty() => {
            (Verdict::Act, "If no other Loki pod is running, pushes and queries fail.")
        }
        None => (Verdict::Act, NEEDS_RING_PAGES_NOTE),
    };
    let step = step_for_pod(pod, &first_down.name).unwrap_or_else(fetch_all_rings_step);
    let finding = Finding::new(
        FindingKind::PodsDown,
        verdict,
        headline,
        format!("{} {consequence}", reason.explain(&first_down.name)),
        step,
    );
    Some(finding.with_instances(pod_names(&down)))
}

/// The reason why a pod is down, as a short phrase.
pub(super) fn down_reason(pod: &ListedPod) -> String {
    if pod.is_killed_by_probe {
        return "killed by its liveness probe".to_owned();
    }
    pod.is_down.as_deref().map(describe_status).unwrap_or_default()
}

/// Reports that all pods are running, which doesn't show whether requests work.
pub(super) fn check_all_running(processes: &[ProcessEvidence]) -> Option<Finding> {
    let pods: Vec<_> = listed_pods(processes).collect();
    let (_, first_pod) = pods.first()?;
    let pods_where = |predicate: fn(&ListedPod) -> bool| {
        pods.iter().copied().filter(|(_, pod)| predicate(pod)).collect::<Vec<_>>()
    };
    let starting = pods_where(|pod| pod.has_restarted() && pod.is_unready && !pod.is_killed_by_probe);
    if let Some((process, _)) = starting.first() {
        let names = format_names(pod_names(&starting));
        let headline = match starting.len() {
            1 => format!("{names} restarted and isn’t ready yet."),
            _ => format!("{names} restarted and aren’t ready yet."),
        };
        let explanation = format!(
            "An ingester first replays its write-ahead log, which can take many minutes. Until it is ready, it takes no requests. The \
             last lines of its previous run show why it restarted (`{}`).",
            Action::LastLines.on(&process.name)
        );
        let headline = Headline::new(headline, NEEDS_RING_PAGES_NOTE);
        let finding = Finding::new(
            FindingKind::PodsRunning,
            Verdict::CantTell,
            headline,
            explanation,
            progress_step(&process.name),
        );
        return Some(finding.with_instances(pod_names(&starting)));
    }
    let restarted_pods = pods_where(ListedPod::has_restarted);
    if let Some((process, pod)) = restarted_pods.first() {
        let (name, verb) = (&process.name, is_or_are(restarted_pods.len()));
        let headline = match (&pod.ended, &pod.restarted) {
            _ if restarted_pods.len() > 1 => {
                format!("{} {verb} running again.", format_names(pod_names(&restarted_pods)))
            }
            _ if pod.is_killed_by_probe => {
                format!("{name} is running again after its liveness probe killed it.")
            }
            (Some(exit_reason), _) if exit_reason == "OOMKilled" => {
                format!("{name} was OOMKilled and is running again.")
            }
            (Some(exit_reason), _) => {
                format!("{name} is running again after {}.", describe_status(exit_reason))
            }
            (None, Some(ago)) => format!("{name} restarted {ago} ago and is running again."),
            (None, None) => format!("{name} is running again."),
        };
        let step = step_for_pod(pod, name).unwrap_or_else(fetch_all_rings_step);
        let headline = Headline::new(headline, NEEDS_RING_PAGES_NOTE);
        let finding = Finding::new(
            FindingKind::PodsRunning,
            Verdict::CantTell,
            headline,
            reasons::lookup(pod).explain(name),
            step,
        );
        return Some(finding.with_instances(pod_names(&restarted_pods)));
    }
    if let Some(finding) = check_unready(&pods_where(|pod| pod.is_unready)) {
        return Some(finding);
    }
    let subject = if pods.len() == 1 { "The pod is" } else { "All pods are" };
    let headline = format!("{subject} running, according to {}.", first_pod.cli().platform_name());
    Some(Finding::new(
        FindingKind::PodsRunning,
        Verdict::CantTell,
        Headline::new(headline, NEEDS_RING_PAGES_NOTE),
        "A running pod may be hung, cut off from the others, or refusing requests.",
        fetch_all_rings_step(),
    ))
}

fn check_unready(unready: &[PodEvidence<'_>]) -> Option<Finding> {
    let (process, pod) = unready.first()?;
    let names = format_names(pod_names(unready));
    let finding = Finding::new(
        FindingKind::PodsRunning,
        Verdict::CantTell,
        Headline::new(
            format!("{names} {} running but not ready.", is_or_are(unready.len())),
            NEEDS_RING_PAGES_NOTE,
        ),
        "That’s normal while a process starts or replays its write-ahead log.",
        NextStep::with_command(
            format!("See what {} is waiting for", process.name),
            command_for(pod, &process.name, Action::Ready),
        ),
    );
    Some(finding.with_instances(pod_names(unready)))
}

/// What the status of a pod that isn't running means.
pub(super) fn explain_status(pod: &ListedPod) -> String {
    reasons::lookup(pod).explain(&pod.name)
}

/// Reports the pods that are down and that none of `findings` names, such as queriers and the gateway. No
/// ring shows them, and requests need them as much as the ingesters.
pub(super) fn check_unreported(evidence: &ClusterEvidence<'_>, findings: &[Finding]) -> Option<Finding> {
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let covered =
        findings.iter().flat_map(|finding| &finding.about).chain(responding.map(|process| &process.name));
    let covered: BTreeSet<_> = covered.collect();
    let (down, running) =
        evidence.background.census.listed().partition::<Vec<_>, _>(|pod| pod.is_down.is_some());
    let running_workloads: BTreeSet<_> = running.iter().map(|pod| role::workload_of(&pod.name)).collect();
    let verdict_on = |pod: &ListedPod| match role::impact_of_loss(&pod.name) {
        Some((false, _)) => Verdict::Harmless,
        _ if reasons::lookup(pod).at == CauseLocation::Start => Verdict::Wait,
        _ if running_workloads.contains(role::workload_of(&pod.name)) => Verdict::CantTell,
        _ => Verdict::Act,
    };
    let mut down: Vec<_> = down.into_iter().filter(|pod| !covered.contains(&pod.name)).collect();
    down.sort_by_cached_key(|pod| verdict_on(pod));
    let worst = *down.first()?;
    let descriptions: Vec<_> =
        down.iter().map(|pod| format!("{} ({})", pod.name, down_reason(pod))).collect();
    let verb_phrase = if down.len() == 1 { "isn’t running" } else { "aren’t running" };
    let workload = role::workload_of(&worst.name);
    let consequence = match role::impact_of_loss(&worst.name) {
        _ if running_workloads.contains(workload) => format!("Other pods of {workload} are running."),
        Some((_, consequence)) => consequence.to_owned(),
        None => format!("The list has no running pod of {workload}."),
    };
    let finding = Finding::new(
        FindingKind::PodsDown,
        verdict_on(worst),
        Headline::new(
            format!("{} {verb_phrase}.", format_short_list(&descriptions, MAX_NAMES)),
            &consequence,
        ),
        explain_status(worst),
        step_for_pod(worst, &worst.name).unwrap_or_default(),
    );
    Some(finding.with_instances(down.iter().map(|pod| &pod.name)))
}
