//! Words what a list of pods shows.

use super::{Class, finding};
use crate::base::text::{format_short_list, is_or_are};
use crate::cluster::command::Action;
use crate::cluster::pod_list::{ListedPod, describe_status};
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::role;
use crate::doctor::rings::pods::next_step::{command_for, progress_step, step_for_pod};
use crate::doctor::rings::pods::reasons::{self, down_reason, explain_status};
use crate::doctor::rings::problem::pods::{Impact, NamedPod, PodProblem};
use crate::doctor::rings::wording::{MAX_NAMES, fetch_all_rings_step, format_names};
use crate::doctor::rings::{Finding, NextStep};

const NEEDS_RING_PAGES_NOTE: &str = "Only ring pages show whether pushes and queries work.";

impl From<PodProblem<'_>> for Finding {
    fn from(problem: PodProblem<'_>) -> Self {
        let class = problem.classify();
        let (finding, pods) = match problem {
            PodProblem::Down { pods, worst, impact } => (down(class, &pods, worst, impact), pods),
            PodProblem::DownOutsideRings { pods, has_peers, .. } => {
                (down_outside_rings(class, &pods, has_peers), pods)
            }
            PodProblem::Restarting(pods) => (restarting(class, &pods), pods),
            PodProblem::Restarted(pods) => (restarted(class, &pods), pods),
            PodProblem::Unready(pods) => (unready(class, &pods), pods),
            PodProblem::AllRunning(pods) => return all_running(class, &pods),
        };
        finding.with_instances(pods.iter().map(|(name, _)| name))
    }
}

fn names(pods: &[NamedPod<'_>]) -> String {
    format_names(pods.iter().map(|(name, _)| name))
}

const fn not_running(pods: &[NamedPod<'_>]) -> &'static str {
    if pods.len() == 1 { "isn’t running" } else { "aren’t running" }
}

fn each_with_its_reason(pods: &[NamedPod<'_>]) -> String {
    let descriptions: Vec<_> =
        pods.iter().map(|(name, pod)| format!("{name} ({})", down_reason(pod))).collect();
    format!("{} {}.", format_short_list(&descriptions, MAX_NAMES), not_running(pods))
}

fn down(class: Class, pods: &[NamedPod<'_>], (name, pod): NamedPod<'_>, impact: Impact) -> Finding {
    let has_same_reason = |other: &ListedPod| {
        (&other.is_down, other.is_killed_by_probe) == (&pod.is_down, pod.is_killed_by_probe)
    };
    let headline = if pods.iter().all(|(_, other)| has_same_reason(other)) {
        format!("{} {}: {}.", names(pods), not_running(pods), down_reason(pod))
    } else {
        each_with_its_reason(pods)
    };
    let consequence = match role::impact_of_loss(name) {
        Some((_, consequence)) => consequence,
        None if impact == Impact::Total => "If no other Loki pod is running, pushes and queries fail.",
        None => NEEDS_RING_PAGES_NOTE,
    };
    let explanation = format!("{} {consequence}", reasons::lookup(pod).explain(name));
    finding(class, headline, explanation, step_for_pod(pod, name).unwrap_or_else(fetch_all_rings_step))
}

fn down_outside_rings(class: Class, pods: &[NamedPod<'_>], has_peers: bool) -> Finding {
    let (name, pod) = pods[0];
    let workload = role::workload_of(name);
    let consequence = match role::impact_of_loss(name) {
        _ if has_peers => format!("Other pods of {workload} are running."),
        Some((_, consequence)) => consequence.to_owned(),
        None => format!("The list has no running pod of {workload}."),
    };
    let headline = Headline::new(each_with_its_reason(pods), &consequence);
    finding(class, headline, explain_status(pod), step_for_pod(pod, name).unwrap_or_default())
}

fn restarting(class: Class, pods: &[NamedPod<'_>]) -> Finding {
    let ((name, _), verb) = (pods[0], if pods.len() == 1 { "isn’t" } else { "aren’t" });
    finding(
        class,
        Headline::new(format!("{} restarted and {verb} ready yet.", names(pods)), NEEDS_RING_PAGES_NOTE),
        format!(
            "An ingester first replays its write-ahead log, which can take many minutes. Until it is ready, it takes \
             no requests. The last lines of its previous run show why it restarted (`{}`).",
            Action::LastLines.on(name)
        ),
        progress_step(name),
    )
}

fn restarted(class: Class, pods: &[NamedPod<'_>]) -> Finding {
    let (name, pod) = pods[0];
    let headline = match (&pod.ended, &pod.restarted) {
        _ if pods.len() > 1 => format!("{} are running again.", names(pods)),
        _ if pod.is_killed_by_probe => format!("{name} is running again after its liveness probe killed it."),
        (Some(reason), _) if reason == "OOMKilled" => format!("{name} was OOMKilled and is running again."),
        (Some(reason), _) => format!("{name} is running again after {}.", describe_status(reason)),
        (None, Some(ago)) => format!("{name} restarted {ago} ago and is running again."),
        (None, None) => format!("{name} is running again."),
    };
    finding(
        class,
        Headline::new(headline, NEEDS_RING_PAGES_NOTE),
        reasons::lookup(pod).explain(name),
        step_for_pod(pod, name).unwrap_or_else(fetch_all_rings_step),
    )
}

fn unready(class: Class, pods: &[NamedPod<'_>]) -> Finding {
    let (name, pod) = pods[0];
    let headline = format!("{} {} running but not ready.", names(pods), is_or_are(pods.len()));
    finding(
        class,
        Headline::new(headline, NEEDS_RING_PAGES_NOTE),
        "That’s normal while a process starts or replays its write-ahead log.",
        NextStep::with_command(
            format!("See what {name} is waiting for"),
            command_for(pod, name, Action::Ready),
        ),
    )
}

fn all_running(class: Class, pods: &[NamedPod<'_>]) -> Finding {
    let subject = if pods.len() == 1 { "The pod is" } else { "All pods are" };
    let headline = format!("{subject} running, according to {}.", pods[0].1.cli().platform_name());
    finding(
        class,
        Headline::new(headline, NEEDS_RING_PAGES_NOTE),
        "A running pod may be hung, cut off from the others, or refusing requests.",
        fetch_all_rings_step(),
    )
}
