//! Says why Kubernetes has restarted a pod. Rings and logs only show the effects of that, so this comes before them.

use std::collections::BTreeSet;
use std::time::Duration;

use ringside_cluster::command::Action;
use ringside_cluster::pod_list::{ListedPod, describe_status};
use ringside_engine::base::text::is_or_are;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Stage, Verdict};

use super::next_step::{command_for, step_for_pod};
use super::reasons::{
    NEEDS_RING_PAGES_NOTE, NO_POD_RUNS_NOTE, explain_status, is_crashing, ran_out_of_memory,
};
use crate::rings::facts::background::largest_group;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::{agree, format_names};
use crate::role;

impl ClusterEvidence<'_> {
    /// Whether a pod crashes with settings that its StatefulSet no longer has, while the new ones seem to work.
    pub(crate) fn holds_up_rollout(&self, pod: &ListedPod) -> bool {
        let Some(upgrade) = &self.census.selection.upgrade else { return false };
        let is_broken = |other: &ListedPod| upgrade.new.contains(&other.name) && is_crashing(other);

        upgrade.old.contains(&pod.name)
            && !upgrade.leaving.contains(&pod.name)
            && is_crashing(pod)
            && !self.census.listed().any(is_broken)
    }

    fn responds_although_listed_as_down(&self, pods: &[&ListedPod]) -> bool {
        let is_listed_as_down = |id: &str| pods.iter().any(|pod| pod.name == id && pod.is_down.is_some());
        self.instances.iter().any(|it| is_listed_as_down(&it.id) && !it.is_down())
    }
}

pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    let upgrade = evidence.census.selection.upgrade.as_ref();
    let is_leaving = |pod: &ListedPod| upgrade.is_some_and(|it| it.leaving.contains(&pod.name));
    let pods = evidence.pods().filter(|pod| role::runs_loki(&pod.name) && !is_leaving(pod));
    let (killed, others): (Vec<_>, Vec<_>) = pods.partition(|pod| ran_out_of_memory(pod));

    // Without a ring, the finding about the list says all that is known.
    let restarted = others.into_iter().filter(|pod| pod.is_down.is_none() && is_crashing(pod));
    let is_told = |pod: &&ListedPod| {
        found.iter().any(|it| {
            matches!(it.kind, Kind::StuckUpgrade | Kind::PodsRunning) && it.subjects.contains(&pod.name)
        })
    };
    let restarted = restarted.filter(|pod| !evidence.views.is_empty() && !is_told(pod)).collect();
    found.extend(starting_again(restarted));

    let is_troubled = found.iter().any(|it| is_effect(it) && it.verdict.is_more_urgent_than(Verdict::Wait));
    let is_rolling_out = found.iter().any(|it| it.kind == Kind::Rollout);
    let is_current = |pod: &&ListedPod| {
        let is_recent =
            evidence.has_just_exited(&pod.name).unwrap_or(is_troubled || evidence.views.is_empty());
        pod.is_down.is_some() || pod.is_unready || is_recent && !is_rolling_out
    };
    let (current, earlier): (Vec<_>, Vec<_>) = killed.into_iter().partition(is_current);
    found.extend(ran_out_earlier(earlier));
    found.extend(crashed_together(evidence));
    if !current.is_empty() {
        lead_with_memory(evidence, current, found);
    }
}

/// Whether a finding may only describe what a crash does.
const fn is_effect(found: &Diagnostic<'_>) -> bool {
    found.kind.is_about_losses()
        || matches!(
            found.kind,
            Kind::NoneReady
                | Kind::Unresponsive
                | Kind::EmptyRing
                | Kind::Flapping
                | Kind::Log
                | Kind::Isolated
                | Kind::ClockSkew
        )
}

fn lead_with_memory<'a>(
    evidence: &'a ClusterEvidence<'a>,
    pods: Vec<&'a ListedPod>,
    found: &mut Vec<Diagnostic<'a>>,
) {
    let names: BTreeSet<_> = pods.iter().map(|pod| &*pod.name).collect();
    let is_only_about_them = |it: &Diagnostic<'_>| it.subjects.iter().all(|name| names.contains(&**name));
    let is_replaced = |it: &Diagnostic<'_>| match it.kind {
        Kind::PodsDown
        | Kind::PodsRunning
        | Kind::DownWithoutEntry
        | Kind::StuckUpgrade
        | Kind::Returning => is_only_about_them(it),
        _ => false,
    };

    let is_away =
        |name: &str| pods.iter().any(|pod| pod.name == name && (pod.is_down.is_some() || pod.is_unready));
    let predicted = evidence.worst_if_down(|it| it.is_down() || is_away(&it.id)).map(|it| it.outcome.worst());
    let is_any_away = names.iter().any(|name| is_away(name));
    let names_one = |it: &Diagnostic<'_>| it.subjects.iter().any(|name| names.contains(&**name));
    let effects =
        found.iter().filter(|it| is_any_away && (is_effect(it) || names_one(it))).map(|it| it.verdict);
    let verdicts = effects.chain(predicted.filter(|_| is_any_away).map(Verdict::from));
    // Waiting doesn't give a pod more memory.
    let is_contradicted = evidence.responds_although_listed_as_down(&pods);
    let is_claim =
        |verdict: &Verdict| *verdict != Verdict::Wait && !(is_contradicted && *verdict == Verdict::NoSpare);
    let verdict = verdicts.filter(is_claim).fold(Verdict::CantTell, Verdict::min);

    let is_upgrade_stuck = found.iter().any(|it| it.kind == Kind::StuckUpgrade && is_replaced(it));
    found.retain(|other| !is_replaced(other));
    for other in found.iter_mut().filter(|it| it.kind.is_about_losses() && is_only_about_them(it)) {
        other.step = DiagnosticStep::default();
    }

    let is_any_down = pods.iter().any(|pod| pod.is_down.is_some());
    let kind = if is_any_down { Kind::PodsDown } else { Kind::PodsRunning };
    let step = step_for_pod(pods[0], &pods[0].name).unwrap_or_default();
    let down = evidence.instances_where(|it| it.is_down() && names.contains(&*it.id));
    let mut diagnostic = Diagnostic::new(kind, verdict, step).about(&names).since(evidence.lost_since(&down));
    diagnostic.stage = Stage::RootCause;
    // Failing flushes come first, because a restart would lose their lines.
    let index = found.iter().rposition(|it| matches!(it.kind, Kind::Flushes | Kind::StuckUpgrade));
    found.insert(
        index.map_or(0, |index| index + 1),
        diagnostic.describe(move |text| describe_memory(text, evidence, &pods, is_upgrade_stuck)),
    );
}

fn describe_memory(
    text: &mut Finding,
    evidence: &ClusterEvidence<'_>,
    pods: &[&ListedPod],
    is_upgrade_stuck: bool,
) {
    let count = pods.len();
    text.state(format!("{} ran out of memory.", format_names(pods.iter().map(|pod| &pod.name))));
    if is_upgrade_stuck {
        text.state("The upgrade is stuck.");
    } else if pods.iter().any(|pod| evidence.holds_up_rollout(pod)) {
        text.state(format!("The rollout hasn’t given {} the new settings yet.", agree(count, "it", "them")));
    }

    let subject = agree(count, "It is", "They are");
    let is_any_down = pods.iter().any(|pod| pod.is_down.is_some());
    if !is_any_down {
        let is_starting = pods.iter().any(|pod| pod.is_unready);
        text.state(format!("{subject} {} again.", if is_starting { "starting" } else { "running" }));
    }
    match evidence.describe_effect() {
        _ if evidence.responds_although_listed_as_down(pods) && !evidence.log_failures.do_requests_fail() => {
            text.state("The rings don’t show that, so they and the list may be from different times.");
        }
        Some(effect) if is_any_down || evidence.log_failures.do_requests_fail() => text.state(effect),
        None if is_any_down => text.state(format!("{subject}n’t running.")),
        _ => {}
    }

    text.explain(explain_status(pods[0]));
    if evidence.views.is_empty() && !evidence.log_failures.do_requests_fail() {
        let is_running = |pod: &ListedPod| role::runs_loki(&pod.name) && pod.is_down.is_none();
        text.explain(if evidence.pods().any(is_running) { NEEDS_RING_PAGES_NOTE } else { NO_POD_RUNS_NOTE });
    }
}

fn ran_out_earlier(pods: Vec<&ListedPod>) -> Option<Diagnostic<'_>> {
    let names: Vec<_> = pods.into_iter().map(|pod| &pod.name).collect();
    let mut diagnostic =
        Diagnostic::new(Kind::PodsRunning, Verdict::Healthy, DiagnosticStep::default()).about(&names);
    diagnostic.stage = Stage::Aside;

    (!names.is_empty()).then(|| {
        diagnostic
            .describe(move |text| text.state(format!("Earlier: {} ran out of memory.", format_names(names))))
    })
}

/// A crashed ingester takes pushes while it replays its write-ahead log, and the replay then skips as many older lines.
/// Only the copies on the other ingesters make up for that.
fn crashed_together<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    /// A replay's gaps last until the pod's next flush, so the crashes needn't be at the same moment.
    const WINDOW: Duration = Duration::from_secs(600);

    let crashes = evidence.ingester_pods().filter_map(|pod| {
        let exit = evidence.census.last_exits.get(&pod.name).copied();
        let has_crashed =
            ran_out_of_memory(pod) || pod.ended.as_deref().is_some_and(|status| status != "Completed");
        // A pod that has never started has accepted nothing, and an undated restart may be from any day.
        (has_crashed && (exit.is_some() || !pod.is_ready())).then_some((pod.name.as_str(), exit))
    });
    let names = largest_group(crashes.collect(), WINDOW);
    if names.len() < 2 {
        return None;
    }
    let diagnostic = Diagnostic::new(Kind::HiddenLines, Verdict::Healthy, DiagnosticStep::default());
    Some(diagnostic.about(&names).describe(move |text| {
        text.state(format!("{} crashed together, so lines that Loki had accepted may be lost.", format_names(names)));
        text.explain(
            "An ingester takes pushes while it replays its write-ahead log, and then skips about as many older \
             lines. Nothing in Loki shows which are missing.",
        );
    }))
}

fn starting_again(pods: Vec<&ListedPod>) -> Option<Diagnostic<'_>> {
    let pod = *pods.first()?;
    let names: Vec<_> = pods.iter().map(|pod| &pod.name).collect();
    let step = DiagnosticStep::new(
        format!("See why {} stopped", pod.name),
        command_for(pod, &pod.name, Action::LastLines),
    );

    let mut diagnostic = Diagnostic::new(Kind::PodsRunning, Verdict::CantTell, step).about(&names);
    diagnostic.stage = Stage::RootCause;
    Some(diagnostic.describe(move |text| {
        text.state(format!(
            "{} stopped, and {} starting again.",
            format_names(&names),
            is_or_are(names.len())
        ));
        if let Some(status) = &pod.ended {
            text.explain(format!("Its last state is {}.", describe_status(status)));
        }
        text.explain(explain_status(pod));
    }))
}
