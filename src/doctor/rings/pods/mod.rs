//! Finds problems in pod lists.

pub(super) mod next_step;
pub(super) mod reasons;

use std::collections::BTreeSet;

use reasons::CauseLocation;

use super::facts::overview::ClusterEvidence;
use super::facts::role;
use super::problem::pods::{Impact, NamedPod, PodProblem};
use super::{Finding, ProcessEvidence};
use crate::cluster::pod_list::ListedPod;

fn listed_pods(processes: &[ProcessEvidence]) -> impl Iterator<Item = NamedPod<'_>> {
    processes.iter().filter_map(|process| Some((&*process.name, process.pod()?)))
}

fn is_starting(pod: &ListedPod) -> bool {
    reasons::lookup(pod).at == CauseLocation::Start
}

fn is_optional(name: &str) -> bool {
    role::impact_of_loss(name).is_some_and(|(is_needed, _)| !is_needed)
}

pub(super) fn check_not_running(processes: &[ProcessEvidence]) -> Option<PodProblem<'_>> {
    let (pods, running) = listed_pods(processes).partition::<Vec<_>, _>(|(_, pod)| pod.is_down.is_some());
    // Pods that are starting rank last, because they may be up shortly. Optional pods, such as caches, rank
    // after required ones.
    let worst @ (name, pod) = *pods.iter().min_by_key(|(name, pod)| (is_starting(pod), is_optional(name)))?;
    let impact = match role::runs_loki(name) {
        false if is_optional(name) => Impact::Optional,
        true if is_starting(pod) => Impact::Starting,
        true if running.is_empty() => Impact::Total,
        _ => Impact::Needed,
    };
    Some(PodProblem::Down { pods, worst, impact })
}

/// What there is to say about a list in which all pods are running.
pub(super) fn check_all_running(processes: &[ProcessEvidence]) -> Option<PodProblem<'_>> {
    let matching = |predicate: fn(&ListedPod) -> bool| {
        let pods: Vec<_> = listed_pods(processes).filter(|(_, pod)| predicate(pod)).collect();
        (!pods.is_empty()).then_some(pods)
    };
    matching(|pod| pod.has_restarted() && pod.is_unready && !pod.is_killed_by_probe)
        .map(PodProblem::Restarting)
        .or_else(|| matching(ListedPod::has_restarted).map(PodProblem::Restarted))
        .or_else(|| matching(|pod| pod.is_unready).map(PodProblem::Unready))
        .or_else(|| matching(|_| true).map(PodProblem::AllRunning))
}

/// Reports the pods that are down and that none of `findings` names, such as queriers and the gateway. No
/// ring shows them, and requests need them as much as the ingesters.
pub(super) fn check_unreported<'a>(
    evidence: &'a ClusterEvidence<'_>,
    findings: &[Finding],
) -> Option<PodProblem<'a>> {
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let covered =
        findings.iter().flat_map(|finding| &finding.about).chain(responding.map(|process| &process.name));
    let covered: BTreeSet<_> = covered.collect();
    let (down, running) =
        evidence.background.census.listed().partition::<Vec<_>, _>(|pod| pod.is_down.is_some());
    let running_workloads: BTreeSet<_> = running.iter().map(|pod| role::workload_of(&pod.name)).collect();
    let has_peers = |name: &str| running_workloads.contains(role::workload_of(name));
    let impact_of = |(name, pod): &NamedPod<'_>| {
        if is_optional(name) {
            Impact::Optional
        } else if is_starting(pod) {
            Impact::Starting
        } else if has_peers(name) {
            Impact::Replaceable
        } else {
            Impact::Needed
        }
    };
    let down = down.into_iter().filter(|pod| !covered.contains(&pod.name));
    let mut pods: Vec<_> = down.map(|pod| (&*pod.name, pod)).collect();
    pods.sort_by_cached_key(|pod| impact_of(pod).verdict());
    let worst = *pods.first()?;
    Some(PodProblem::DownOutsideRings { pods, impact: impact_of(&worst), has_peers: has_peers(worst.0) })
}
