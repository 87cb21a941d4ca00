//! Says what the output of a suggested command shows if that isn't enough for a verdict, and what to paste next.

use ringside_cluster::command::Action;
use ringside_engine::base::text::{format_short_list, is_or_are, plural_without_separators};
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Verdict};

use crate::input::excerpt::{Excerpt, RingStates};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::fetch_all_rings_step;

pub(super) fn check<'a>(evidence: &'a ClusterEvidence<'a>) -> impl Iterator<Item = Diagnostic<'a>> {
    evidence.census.excerpts.iter().map(|excerpt| diagnose(evidence, excerpt))
}

fn diagnose<'a>(evidence: &'a ClusterEvidence<'a>, excerpt: &'a Excerpt) -> Diagnostic<'a> {
    let is_only_input = evidence.processes.is_empty() && evidence.log.is_none();
    let step = match excerpt {
        Excerpt::RingStates(states) if evidence.views.is_empty() => return diagnose_states(evidence, states),
        Excerpt::Unresolved | Excerpt::NotConnected => Some(fetch_all_rings_step()),
        Excerpt::Settings if is_only_input => {
            Some(DiagnosticStep::new("Add the whole configuration", Action::Config))
        }
        _ => is_only_input.then(fetch_all_rings_step),
    };
    // Beside inputs that can be judged, it is only named.
    let verdict = if step.is_some() { Verdict::CantTell } else { Verdict::Healthy };
    Diagnostic::new(Kind::Excerpt, verdict, step.unwrap_or_default()).describe(|text| describe(text, excerpt))
}

fn diagnose_states<'a>(evidence: &ClusterEvidence<'_>, states: &'a RingStates) -> Diagnostic<'a> {
    let looks_healthy = states.inactive.is_empty()
        && states.active.len() >= evidence.assumptions.ring.replication_factor
        && evidence.census.excerpts.iter().all(|other| match other {
            Excerpt::RingStates(other) => other.active == states.active && other.inactive.is_empty(),
            _ => true,
        });
    let kind = if looks_healthy { Kind::Unverified } else { Kind::Excerpt };
    Diagnostic::new(kind, Verdict::CantTell, fetch_all_rings_step()).describe(move |text| {
        if looks_healthy {
            "Looks healthy from one pod.".clone_into(&mut text.brief);
        }
        describe_states(text, states);
    })
}

fn describe_states(text: &mut Finding, RingStates { active, inactive, .. }: &RingStates) {
    text.state(format!("This ring lists {}.", plural_without_separators(active.len(), "ACTIVE ingester")));
    if !inactive.is_empty() {
        text.state(format!("{} {}n’t ACTIVE.", format_short_list(inactive, 5), is_or_are(inactive.len())));
    }
    text.explain(
        "The list only has the states that one pod sees. Ringside needs the whole response to tell which \
         requests fail.",
    );
}

fn describe(text: &mut Finding, excerpt: &Excerpt) {
    let (summary, explanation) = match excerpt {
        Excerpt::RingStates(states) => return describe_states(text, states),
        Excerpt::Other(name) => {
            text.state(format!("This is {name}, which Ringside doesn’t judge."));
            return text
                .explain("Compare it with what the step asked. It doesn’t show the state of the ring.");
        }
        Excerpt::Settings => (
            "These are single settings, which Ringside doesn’t judge.",
            "The same key appears in several sections of /config, so Ringside needs all of it.",
        ),
        Excerpt::Ready => ("The process is ready.", "A process that is alone in its ring can also be ready."),
        Excerpt::Resolved => (
            "The name resolves.",
            "That doesn’t show whether the addresses are those of your pods, or whether the pods reach each other.",
        ),
        Excerpt::Unresolved => (
            "The DNS lookup failed.",
            "The name may be wrong, or DNS may be unreachable. A headless Service also has no address while it \
             lists no pod.",
        ),
        Excerpt::Connected => (
            "The port accepts connections.",
            "That holds for this one direction, and doesn’t show whether the pods share a ring.",
        ),
        Excerpt::NotConnected => (
            "The connection failed.",
            "Either nothing listens on that port, or something on the way blocks it, such as a NetworkPolicy.",
        ),
    };
    text.state(summary);
    text.explain(explanation);
}
