//! What `/metrics` shows about flushes, and what a live check couldn't read.

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_cluster::platform::neutralize_commands;
use ringside_cluster::traffic::FlushState;
use ringside_engine::base::text::{capitalize, format_list};
use ringside_engine::loki::service::describe_failures;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Stage, Verdict};

use crate::rings::Check;
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::format_names;

pub(crate) const CHECKS: &[Check] = &[flushes, unread, uncounted];

fn flushes<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let states = &evidence.census.traffic.as_ref()?.flushes;
    let worst = *states.values().min()?;
    let names = pod_names(evidence, states.keys().filter(|name| states[*name] == worst));

    let pod = &names[0];
    let step = match worst {
        FlushState::Failing | FlushState::Hanging | FlushState::Stuck => {
            format!("Don’t restart or remove ingesters. See why {pod} can’t flush")
        }
        FlushState::FailedEarlier => {
            format!("Don’t restart or remove ingesters. See whether {pod} can’t flush")
        }
        FlushState::Unchecked => format!("See whether flushes fail on {pod}"),
    };
    // A store that still fails looks the same between two retries.
    let verdict = if worst <= FlushState::Hanging { Verdict::Act } else { Verdict::CantTell };
    let mut diagnostic =
        Diagnostic::new(Kind::Flushes, verdict, DiagnosticStep::new(step, Action::FlushLines.on(pod)));
    match worst {
        // The step of any other finding could lead to a restart.
        FlushState::Failing | FlushState::Hanging => diagnostic.stage = Stage::RootCause,
        // It holds for every check of such a Loki, so any other finding says more.
        FlushState::Unchecked => diagnostic.stage = Stage::Aside,
        FlushState::Stuck | FlushState::FailedEarlier => {}
    }

    Some(diagnostic.about(&names).describe(move |text| {
        let names = format_names(&names);
        match worst {
            FlushState::Failing => {
                text.state(format!("Flushes fail on {names}."));
                text.state("Accepted log lines aren’t reaching the storage.");
                let requests = evidence.log_failures.requests;
                if evidence.log_failures.do_requests_fail() {
                    text.state(capitalize(describe_failures(requests.pushes, requests.queries)) + ".");
                }
                text.fix = "Fix the storage, or the access to it. Loki retries by itself.".into();
            }
            FlushState::Hanging => {
                text.state(format!("No flush has finished on {names} for over a minute."));
                text.state("Accepted log lines aren’t reaching the storage.");
            }
            FlushState::Stuck => {
                text.state(format!("Flushes are waiting on {names}, and none finishes."));
                text.state("The storage may be slow or unreachable.");
            }
            FlushState::FailedEarlier => {
                text.state(format!("Flushes failed earlier on {names}, and none ran during the check."));
                text.state("So it isn’t confirmed that they work again.");
                return text
                    .explain("Loki retries every minute, so if the log has no recent failure, it is over.");
            }
            FlushState::Unchecked => {
                text.state(format!("Flushes weren’t checked on {names}."));
                return text.explain(
                    "Loki only counts failed flushes from version 3.1, and these metrics lack that counter. \
                     If the log has no recent “failed to flush”, none fails.",
                );
            }
        }
        text.explain(
            "Until a line is flushed, it is only in the ingesters’ memory and write-ahead log. A pod that \
             loses its disk loses its copy, and memory grows meanwhile. The ring doesn’t show this.",
        );
    }))
}

fn unread<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let all = &evidence.census.traffic.as_ref()?.unread;
    let unread: Vec<_> = all.iter().filter(|it| !is_down(evidence, &it.process)).collect();
    let first = *unread.first()?;
    let names = pod_names(evidence, unread.iter().map(|it| &it.process));

    let step =
        DiagnosticStep::in_words("Request it yourself to see why. If it is only slow, raise --timeout");
    Some(Diagnostic::new(Kind::Unread, Verdict::CantTell, step).about(&names).describe(move |text| {
        let paths: BTreeSet<_> = unread.iter().map(|it| &it.path).collect();
        let paths = format_list(&paths.into_iter().collect::<Vec<_>>());
        let names = format_names(&names);
        text.state(neutralize_commands(&format!("{paths} of {names} couldn’t be read: {}.", first.reason)));
        text.explain("A ring can look healthy while pushes, queries or flushes fail.");
    }))
}

fn uncounted<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let all = &evidence.census.traffic.as_ref()?.uncounted;
    let names = pod_names(evidence, all.iter().filter(|name| !is_down(evidence, name)));
    if names.is_empty() {
        return None;
    }
    Some(Diagnostic::new(Kind::Uncounted, Verdict::CantTell, DiagnosticStep::default()).describe(
        move |text| {
            text.state("Pushes and queries haven’t been counted yet.");
            text.explain(format!(
            "That takes two readings of /metrics from {}. If it stays so, a process keeps restarting, or an \
             address leads to several processes.",
            format_names(&names)
        ));
        },
    ))
}

/// Such a process has a finding of its own.
fn is_down(evidence: &ClusterEvidence<'_>, name: &str) -> bool {
    evidence.census.is_down(name)
        || evidence.processes.iter().any(|it| it.name == name && it.is_unresponsive())
}

pub(super) fn pod_names<'n>(
    evidence: &ClusterEvidence<'_>,
    processes: impl Iterator<Item = &'n String>,
) -> Vec<String> {
    let known = PodNames::new(evidence);
    let mut names: Vec<_> =
        processes.map(|name| neutralize_commands(known.resolve(name)).to_string()).collect();
    names.dedup();
    names
}
