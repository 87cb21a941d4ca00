//! Checks an address that leads to several pods. Its answers show what their copies of the ring are like, but not
//! which pod has which.

use std::sync::Arc;

use ringside_cluster::command::Action;
use ringside_cluster::platform::neutralize_commands;
use ringside_engine::base::text::is_or_are;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, RESTART_COST, Verdict};

use super::split::GOSSIP_CHECKLIST;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::watched::{Gateway, Side};
use crate::rings::wording::{MAX_NAMES, agree, format_names, format_secs};

pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    let gateways = &evidence.census.watched.gateways;
    if let Some(gateway) = gateways.iter().find(|gateway| gateway.sides.len() > 1) {
        let (skewed, split) =
            gateway.sides[1..].iter().partition::<Vec<_>, _>(|it| it.clock_offset_secs != 0);
        let is_explained =
            |name: &String| gateway.sides[1..].iter().flat_map(|side| &side.members).any(|id| **id == **name);
        found.retain(|other| match other.kind {
            Kind::ClockSkew => skewed.is_empty() && !other.subjects.iter().all(is_explained),
            kind if kind.is_about_losses() => {
                !other.subjects.is_empty() && !other.subjects.iter().any(is_explained)
            }
            Kind::Isolated | Kind::StaleCopy => false,
            Kind::SingleIngester | Kind::Forgettable | Kind::Flapping | Kind::Transient => {
                !other.subjects.iter().all(is_explained)
            }
            _ => true,
        });
        found.extend(skewed.first().map(|side| wrong_clock(gateway, side)));
        if !split.is_empty() && found.iter().all(|other| other.kind != Kind::Split) {
            found.push(separate_rings(evidence, gateway, split));
        }
    } else if let ([gateway], [_]) = (&gateways[..], &evidence.views[..])
        && let Some(unheard) = &gateway.unconfirmed_losses
        && let Some(verdict) = verdict_on_unconfirmed(evidence, gateway)
    {
        found.retain(|other| {
            !other.kind.is_about_losses()
                && !matches!(other.kind, Kind::Isolated | Kind::StaleCopy | Kind::Forgettable)
        });
        found.push(down_or_cut_off(gateway, unheard, verdict));
    }

    if let Some(gateway) = gateways.iter().find(|gateway| gateway.has_silent_pod) {
        found.retain(|other| other.kind != Kind::Unverified || !other.subjects.is_empty());
        found.push(silent_pod(gateway));
    }
}

/// `None` if no pod would get the blame, or one has more against it. The others may only have lost a heartbeat.
fn verdict_on_unconfirmed(evidence: &ClusterEvidence<'_>, gateway: &Gateway) -> Option<Verdict> {
    match evidence.instances_where(InstanceEvidence::may_be_down)[..] {
        [] => None,
        [only] if only.is_down() || gateway.has_silent_pod => None,
        [_] => Some(Verdict::CantTell),
        _ => Some(Verdict::Act),
    }
}

fn down_or_cut_off<'a>(gateway: &'a Gateway, unheard: &'a [Arc<str>], verdict: Verdict) -> Diagnostic<'a> {
    let step = DiagnosticStep::new("See whether all {pods} are running", Action::ListPods);
    Diagnostic::new(Kind::Requests, verdict, step).describe(move |text| {
        text.state("Heartbeats are missing from the latest answers.");
        text.state(format!(
            "Either the pod that answered is cut off, or {} have stopped. Requests may fail.",
            format_names(unheard)
        ));

        explain_source(text, gateway);
        text.explain("The next answers will show which it is.");
        text.warn("Don’t restart any ingester yet.");
    })
}

fn explain_source(text: &mut Finding, gateway: &Gateway) {
    text.explain(format!(
        "{} may lead to several pods, and an answer doesn’t say which one sent it.",
        neutralize_commands(&gateway.name)
    ));
}

fn wrong_clock<'a>(gateway: &'a Gateway, side: &'a Side) -> Diagnostic<'a> {
    let step = match side.members.first() {
        Some(id) => {
            DiagnosticStep::new(format!("Find the node of {id}, and fix NTP there"), Action::Locate.on(id))
        }
        None => {
            DiagnosticStep::new("Compare the time on the nodes of all {pods}, and fix NTP", Action::ListPods)
        }
    };
    Diagnostic::new(Kind::ClockSkew, Verdict::Act, step).about(&side.members).describe(move |text| {
        let count = side.members.len().max(1);
        let names = if side.members.is_empty() { "a pod".to_owned() } else { format_names(&side.members) };
        let direction = if side.clock_offset_secs > 0 { "ahead" } else { "behind" };
        text.state(format!(
            "The {} of {names} {} {} {direction}.",
            agree(count, "clock", "clocks"),
            is_or_are(count),
            format_secs(side.clock_offset_secs)
        ));

        explain_source(text, gateway);
        text.explain(if side.members.is_empty() {
            "Some answers have another time, which fits the heartbeats of no ingester.".to_owned()
        } else {
            format!("Some answers have another time, which only fits the heartbeats of {names}.")
        });
        text.explain(
            "The side whose clock is ahead marks the other UNHEALTHY too early, and requests may then fail.",
        );
        text.warn("Leave all entries in the ring, and don’t restart the pod.");
    })
}

fn separate_rings<'a>(
    evidence: &'a ClusterEvidence<'a>,
    gateway: &'a Gateway,
    others: Vec<&'a Side>,
) -> Diagnostic<'a> {
    let step = DiagnosticStep::new(
        "See whether all pods have the same cluster_label and join_members",
        Action::AllClusterLabels,
    );
    let names = others.iter().flat_map(|side| &side.members);
    Diagnostic::new(Kind::Split, Verdict::Act, step).about(names).describe(move |text| {
        let majority = &gateway.sides[0].members;
        text.state(match others[..] {
            [other] if other.members.is_empty() => "There are 2 rings: one pod hears no ingester.".to_owned(),
            [other] if !majority.is_empty() => format!(
                "There are 2 rings: {} {} in one, {} in the other.",
                format_names(majority),
                is_or_are(majority.len()),
                format_names(&other.members)
            ),
            _ => {
                let sides = [majority].into_iter().chain(others.iter().map(|side| &side.members));
                let sides: Vec<_> = sides.filter(|it| !it.is_empty()).take(MAX_NAMES).map(format_names).collect();
                format!("There are {} rings instead of 1: {}.", others.len() + 1, sides.join("; "))
            }
        });
        let is_heard = |id| gateway.sides.iter().any(|side| side.members.contains(id));
        let unheard: Vec<_> = evidence.instances.iter().map(|it| &it.id).filter(|id| !is_heard(id)).collect();
        if !unheard.is_empty() {
            text.state(format!("No ring hears {}.", format_names(unheard)));
        }
        text.state("Requests through a ring with too few ingesters fail, and queries miss the logs of other rings.");

        explain_source(text, gateway);
        text.explain("Its answers alternate between copies of the ring that don’t get each other’s heartbeats.");
        text.explain("A pod has failed to join, or is cut off.");
        text.explain(format!("To find out why, {GOSSIP_CHECKLIST}"));
        text.fix = format!(
            "Fix the cause. Unless memberlist.rejoin_interval is set, also restart the pods in the smaller ring. \
             {RESTART_COST}"
        );
    })
}

fn silent_pod(gateway: &Gateway) -> Diagnostic<'_> {
    let step = DiagnosticStep::new("See whether all {pods} are running", Action::ListPods);
    Diagnostic::new(Kind::PodBehindGateway, Verdict::CantTell, step).describe(|text| {
        text.state(format!("A pod behind {} isn’t responding.", neutralize_commands(&gateway.name)));
        text.state("Requests that are sent to it fail.");
        text.explain(
            "Some requests for the ring fail between others that succeed. They don’t say which pod they went to. \
             If it is an ingester, its heartbeats will show that.",
        );
    })
}
