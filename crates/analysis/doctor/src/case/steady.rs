//! Keeps a live verdict from flapping: it gets worse at once, and better only once that has lasted.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::command::Environment;
use ringside_cluster::traffic::RequestCounts;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind};

use super::live::healthy_lead;
use super::push_flow::PushFlow;
use crate::rings::facts::watched::Watched;
use crate::rings::{ClusterDiagnosis, NextStep, Verdict};
use crate::runbook::Steps;

/// Bridges the time between two heartbeats, and usually that between two pods of a rollout.
pub const HOLD: Duration = Duration::from_secs(30);
/// Copies of the ring must disagree for this long to count as a fault, unless requests fail.
pub const GOSSIP_LAG: Duration = Duration::from_secs(10);
/// The first responses arrive one by one, and a verdict on some of them isn't worth keeping.
const WARM_UP: Duration = Duration::from_secs(10);
/// So do those of each later round, and each of them can change the headline.
const REWORDING_DELAY: Duration = Duration::from_secs(2);
/// Long enough for the next poll.
const UNREAD_DELAY: Duration = Duration::from_secs(8);

/// More is worse, and the first field counts most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Gravity {
    verdict: Reverse<Verdict>,
    is_about_flushes: bool,
    failing_request_kinds: usize,
}

#[derive(Debug)]
struct Sighting {
    diagnosis: ClusterDiagnosis,
    last_at: WallTime,
    reworded_at: Option<WallTime>,
}

#[derive(Debug, Default)]
pub struct SteadyVerdict {
    started_at: Option<WallTime>,
    disagrees_since: Option<WallTime>,
    recent: BTreeMap<Gravity, Sighting>,
    unread_since: Option<WallTime>,
    shown: Option<ClusterDiagnosis>,
    /// The latest steps for each verdict, with the first step that they go with.
    steps: BTreeMap<Verdict, (NextStep, Steps)>,
    pub(super) push_flow: PushFlow,
}

impl SteadyVerdict {
    /// The answers of a gateway have to alternate for a while before they count as a disagreement at all.
    pub(super) const fn confirm_disagreement(&mut self) {
        self.disagrees_since = Some(WallTime::from_unix_secs(0));
    }

    pub(super) fn remember_steps(&mut self, latest: &ClusterDiagnosis, steps: &Steps) {
        self.steps.insert(latest.verdict, (latest.first.clone(), steps.clone()));
    }

    /// A diagnosis that is held keeps its steps.
    pub(super) fn steps_for(&self, shown: &ClusterDiagnosis) -> Option<Steps> {
        let (_, steps) = self.steps.get(&shown.verdict).filter(|(first, _)| *first == shown.first)?;
        Some(steps.clone()).filter(|steps| steps.runbook.is_some())
    }

    /// Returns the diagnosis to show.
    pub fn update(
        &mut self,
        mut latest: ClusterDiagnosis,
        requests: [RequestCounts; 2],
        now: WallTime,
    ) -> ClusterDiagnosis {
        let is_within = |at: WallTime, limit| now.since(at).is_some_and(|age| age < limit);
        self.recent.retain(|_, sighting| is_within(sighting.last_at, HOLD));

        let failing_request_kinds = requests.iter().filter(|counts| counts.fails()).count();
        let mut is_unconfirmed = false;
        if !latest.may_be_gossip_lag() {
            self.disagrees_since = None;
        } else if is_within(*self.disagrees_since.get_or_insert(now), GOSSIP_LAG)
            && failing_request_kinds == 0
        {
            is_unconfirmed = true;
            soften_disagreement(&mut latest);
        }

        let top = top_kind(&latest);
        if let Some(finding) = latest.findings.first() {
            let do_requests_work = failing_request_kinds == 0 && requests.iter().any(|counts| counts.works());
            self.recent
                .retain(|gravity, sighting| !supersedes(finding, *gravity, sighting, do_requests_work));
        }
        let gravity = Gravity {
            verdict: Reverse(urgency(&latest)),
            is_about_flushes: top == Some(FindingKind::Flushes),
            failing_request_kinds,
        };
        let is_incomplete = is_within(*self.started_at.get_or_insert(now), WARM_UP)
            || is_unconfirmed
            || healthy_lead(&latest).is_some()
            || matches!(
                top,
                None | Some(FindingKind::Uncounted | FindingKind::Returning | FindingKind::Rollout)
            );

        if let Some(known) = self.recent.get_mut(&gravity)
            && known.diagnosis.headline != latest.headline
            && is_within(*known.reworded_at.get_or_insert(now), REWORDING_DELAY)
        {
            known.last_at = now;
        } else if !is_incomplete {
            self.recent
                .insert(gravity, Sighting { diagnosis: latest.clone(), last_at: now, reworded_at: None });
        }

        let worst = self.recent.range(gravity..).next_back();
        self.shown.insert(worst.map_or(latest, |(_, sighting)| sighting.diagnosis.clone())).clone()
    }

    /// Returns what is shown already, if `latest` isn't urgent and the next polls will say more.
    pub(super) fn postpone(
        &mut self,
        latest: &ClusterDiagnosis,
        watched: &Watched,
        now: WallTime,
    ) -> Option<ClusterDiagnosis> {
        let top = top_kind(latest);
        if top != Some(FindingKind::Unread) {
            self.unread_since = None;
        }

        let can_wait = match top? {
            // The pod may have left cleanly.
            FindingKind::Requests | FindingKind::DownWithoutEntry => watched.awaits_rings,
            // The pod may have stopped just after it sent its ring.
            FindingKind::Unread => {
                let since = *self.unread_since.get_or_insert(now);
                since.since(self.started_at?) >= Some(WARM_UP) && now.since(since) < Some(UNREAD_DELAY)
            }
            _ => watched.do_polls_fail && healthy_lead(latest).is_some(),
        };
        if can_wait && latest.verdict == Verdict::CantTell { self.shown.clone() } else { None }
    }
}

/// A healthy ring proves no request, so its verdict is Check. It is still better than any other Check.
pub(super) fn urgency(diagnosis: &ClusterDiagnosis) -> Verdict {
    if healthy_lead(diagnosis).is_some() { Verdict::Harmless } else { diagnosis.verdict }
}

/// A return lasts as long as what came before would be held, and is truer. So is a rollout.
fn supersedes(latest: &Finding, gravity: Gravity, held: &Sighting, do_requests_work: bool) -> bool {
    use FindingKind::{
        Hung, PodBehindGateway, Requests, Returning, Rollout, Transient, Unresponsive, Unverified,
    };

    let Some(held) = held.diagnosis.findings.first() else { return false };
    match (latest.kind(), held.kind()) {
        (Returning | Rollout, Requests) if gravity.failing_request_kinds > 0 && do_requests_work => true,
        (Returning, Requests | Hung | Unresponsive) => !held.about.is_empty(),
        (Rollout, Hung | FindingKind::Unread) => held.about.iter().all(|name| latest.about.contains(name)),
        (Rollout, FindingKind::DownWithoutEntry) => true,
        (Rollout, Requests | Unverified | Transient | PodBehindGateway) => {
            held.verdict != Verdict::Act && held.about.iter().all(|name| latest.about.contains(name))
        }
        _ => false,
    }
}

fn top_kind(diagnosis: &ClusterDiagnosis) -> Option<FindingKind> {
    diagnosis.findings.first().map(Finding::kind)
}

fn soften_disagreement(diagnosis: &mut ClusterDiagnosis) {
    let diagnostic = Diagnostic::new(FindingKind::Transient, Verdict::Wait, DiagnosticStep::default());
    let mut finding = diagnostic.into_finding(&Environment::default());
    finding.state("The copies of the ring disagree.");
    finding.state(format!("That counts as a fault once it has lasted {} seconds.", GOSSIP_LAG.as_secs()));
    finding.explain("Gossip takes a few seconds to catch up after a pod was paused or restarted.");

    diagnosis.findings[0] = finding;
    sort::by_key(&mut diagnosis.findings, |finding| finding.verdict);
    let worst = diagnosis.findings.remove(0);
    diagnosis.lead_with(worst);
}
