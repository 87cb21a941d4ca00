//! Runs the checks on endpoint responses and pod lists.

use ringside_engine::base::sort;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_finding::{Diagnostic, FindingKind as Kind, Stage, Verdict, rank};

use super::heartbeats::{history, skew, stale};
use super::membership::{absent, counts, duplicates, gateway, rollout, split, structure, transient};
use super::requests::{counters, disk, forget, service, undelivered, writes};
use super::{excerpts, installation, other_rings, pods};
use crate::rings::Check;
use crate::rings::facts::overview::ClusterEvidence;

const RING_CHECKS: [&[Check]; 6] =
    [absent::CHECKS, duplicates::CHECKS, forget::CHECKS, split::CHECKS, stale::CHECKS, transient::CHECKS];

pub(super) fn run<'a>(evidence: &'a ClusterEvidence<'a>) -> Vec<Diagnostic<'a>> {
    let mut found = other_rings::check(evidence);
    if let Some(diagnostic) = structure::empty_or_stale_ring(evidence) {
        found.push(diagnostic);
    } else if !evidence.views.is_empty() {
        let ingesters = check_ingesters(evidence);
        subordinate(&mut found, &ingesters);
        found.extend(ingesters);
    } else if found.is_empty() {
        add_history(evidence, &mut found);
        found.extend(counts::CHECKS.iter().find_map(|check| check(evidence)));
    }
    let mut unread = evidence.census.traffic.iter().flat_map(|traffic| &traffic.unread);
    if evidence.views.is_empty() && unread.any(|it| it.path == "/ring") {
        // The ring that requests depend on wasn't read, and a spare in another ring says nothing about it.
        for other in found.iter_mut().filter(|it| it.verdict != Verdict::Act) {
            (other.verdict, other.stage) = (other.verdict.at_most(Verdict::CantTell), Stage::Aside);
        }
    }
    found.extend(pods::unreported(evidence, &found));
    found.extend(installation::CHECKS.iter().filter_map(|check| check(evidence)));
    found.extend(counters::CHECKS.iter().filter_map(|check| check(evidence)));
    found.extend(excerpts::check(evidence));
    found.extend(transient::returning(evidence));
    found.extend(rollout::scaled_down(evidence).or_else(|| rollout::hidden_lines(evidence)));
    disk::add_to(evidence, &mut found);
    writes::add_to(evidence, &mut found);
    gateway::add_to(evidence, &mut found);
    undelivered::add_to(evidence, &mut found);
    rollout::add_to(evidence, &mut found);
    found
}

fn check_ingesters<'a>(evidence: &'a ClusterEvidence<'a>) -> Vec<Diagnostic<'a>> {
    let mut found = structure::find_faults(&evidence.views, evidence.assumptions);
    found.extend(evidence.skews.iter().map(|skew| skew::diagnose(evidence, skew)));
    found.extend(RING_CHECKS.into_iter().flatten().filter_map(|check| check(evidence)));
    add_history(evidence, &mut found);
    sort::by_key(&mut found, |diagnostic| diagnostic.kind);
    rank(&mut found);

    let is_troubled = found.iter().any(|it| matches!(it.stage, Stage::Cause | Stage::Effect));
    let cause = found.iter_mut().find(|it| it.stage == Stage::Cause && it.verdict.needs_attention());
    let mut is_unclear = evidence.log_failures.do_requests_fail();
    if let Some(mut requests) = service::check(evidence, cause)
        && !(is_troubled && requests.verdict == Verdict::Healthy)
    {
        match requests.verdict {
            Verdict::Act => requests.stage = Stage::Outage,
            Verdict::Wait | Verdict::CantTell => is_unclear |= requests.kind == Kind::Requests,
            _ => {}
        }
        found.push(requests);
    }
    // While it is unclear whether pushes work at all, their redundancy isn't worth reporting.
    found.retain(|diagnostic| !is_unclear || diagnostic.kind != Kind::MissingZones);
    rank(&mut found);
    forget::add_fix(evidence, &mut found);

    // A process without an entry that doesn't respond was most likely shut down on purpose, unless something
    // else is wrong. Then it may be the cause.
    let is_urgent = |it: &&mut Diagnostic<'_>| {
        it.stage != Stage::Entries && it.verdict.is_more_urgent_than(Verdict::Wait)
    };
    if let Some(worst) = found.iter_mut().find(is_urgent) {
        let absent = absent::down_without_entry(evidence);
        if worst.step.commands.is_empty() {
            if let Some(absent) = &absent {
                worst.step = absent.step.clone();
            } else if evidence.has_too_few_ingesters() {
                worst.step = evidence.missing_pods_step();
            }
        }
        found.extend(absent);
    }
    found
}

/// Adds what watching has shown, once for each kind.
fn add_history<'a>(evidence: &ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    for finding in evidence.processes.iter().flat_map(|process| &process.over_time) {
        if found.iter().all(|diagnostic| diagnostic.kind != finding.kind()) {
            let mut diagnostic = history::restore(finding);
            // Each of those outages had its own alarm, so a recovery mustn't raise another.
            let was_seen_down = finding.about.iter().all(|id| evidence.census.recently_down.contains(id));
            if diagnostic.kind == Kind::Flapping && was_seen_down {
                diagnostic.verdict = Verdict::Healthy;
                diagnostic.stage = Stage::Note;
            }
            found.push(diagnostic);
        }
    }
}

/// Keeps what is worth saying about other rings beside that of the ingesters.
fn subordinate(others: &mut Vec<Diagnostic<'_>>, ingesters: &[Diagnostic<'_>]) {
    let is_outage = ingesters.iter().any(|diagnostic| diagnostic.verdict == Verdict::Act);
    others.retain(|other| match other.verdict {
        Verdict::Healthy => false,
        Verdict::Harmless if is_outage => false,
        _ => !matches!(other.kind, Kind::Unverified | Kind::UnusedRing),
    });
    // A dead pattern ingester is usually a dead ingester too, and lost logs matter more than lost patterns.
    for patterns in others.iter_mut().filter(|it| it.kind == Kind::AuxiliaryRing(RingKind::PatternIngester)) {
        patterns.verdict = patterns.verdict.at_most(Verdict::NoSpare);
    }
}
