//! Ends a failure with a newer healthy ring, and says whether a repair has worked. Rings and log lines are ordered by
//! their own times. Only lines without a time go by when they were added.

use std::collections::BTreeSet;

use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::history::RingFrame;
use ringside_cluster::watch::Source;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState, push_quorum};
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::facts::background::PodCensus;
use super::facts::overview::ClusterEvidence;
use super::facts::recent_logs::unix_secs;
use super::requests::quorum::{is_about_missing_ingesters, is_about_quorum};
use super::{ProcessEvidence, RingAssumptions, are_all_benign};
use crate::logs::{Incident, LogReport, LogTime};
use crate::role;

/// A ring that could explain an error, and that newer rings have replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EarlierRing {
    /// `None` if the user has only read the ring after the repair.
    pub at: Option<WallTime>,
    /// A ring of one shows no fault, although it may be too small.
    pub has_fault: bool,
}

impl EarlierRing {
    /// `None` if the ring explains no error.
    pub fn of(ring: &RingPage) -> Option<Self> {
        let has_fault =
            ring.desc.ingesters.keys().any(|id| ring.shown_state(id) == DisplayedState::Unhealthy);
        (has_fault || ring.desc.ingesters.len() == 1)
            .then(|| Self { at: Some(ring.evaluation_time(None)), has_fault })
    }

    /// The last ring with an UNHEALTHY entry that a source has shown until `at`, and when the next answer arrived.
    /// `None` while that ring is the latest.
    pub fn watched(sources: &[&Source], at: WallTime) -> Option<(Self, WallTime)> {
        let has_fault = |frame: &RingFrame| {
            (0..frame.roster.entries().len()).any(|index| frame.state(index) == DisplayedState::Unhealthy)
        };
        let faults = sources.iter().filter(|source| !source.has_other_ring()).filter_map(|source| {
            let mut next_at = None;
            for frame in source.history.frames().rev().skip_while(|frame| frame.at > at) {
                if has_fault(frame) {
                    return Some((frame, next_at));
                }
                next_at = Some(frame.at);
            }
            None
        });
        let (frame, next_at) = faults.max_by_key(|(frame, _)| frame.at)?;
        Some((Self { at: Some(frame.now()), has_fault: true }, next_at?))
    }
}

/// Whether `ring` shows that the pod with this name is back.
pub fn shows_as_back(ring: &RingPage, name: &str) -> bool {
    ring.desc.ingesters.contains_key(name) && ring.shown_state(name) == DisplayedState::ACTIVE
}

/// All rings are the same, and have enough ingesters, which are all ACTIVE.
pub(crate) struct WholeRing {
    /// It ends the errors that were logged up to this time, in Unix seconds.
    since: i64,
    earlier: Option<EarlierRing>,
    later_logs: BTreeSet<String>,
    /// The pods that are known to share it.
    members: BTreeSet<String>,
}

impl WholeRing {
    pub(crate) fn of(
        processes: &[ProcessEvidence],
        assumptions: &RingAssumptions,
        census: &PodCensus,
    ) -> Option<Self> {
        // A live check reads the logs up to now, and its counters say more than a ring.
        if census.is_snapshot() && census.earlier_ring.is_none()
            || census.request_counts().iter().any(|counts| counts.fails())
        {
            return None;
        }
        let rings = ClusterEvidence::new(processes, assumptions, None);
        if !rings.has_only_active_ingesters() {
            return None;
        }

        let mut earlier = census.earlier_ring;
        let since = match &rings.instances[..] {
            // The ring doesn't show the factor, but changing that takes a restart.
            [only] if !assumptions.is_factor_known => {
                earlier.take_if(|it| it.at.is_none_or(|at| only.registered_at <= at.unix_secs()));
                only.registered_at - 1
            }
            all if all.len() < push_quorum(assumptions.ring.replication_factor) => return None,
            _ if earlier.is_some() => rings.now()?.unix_secs(),
            // An ingester that has just died is still ACTIVE, so each has to be heard after the error.
            all => all.iter().map(|instance| instance.heartbeat_at).min()? - 1,
        };
        let ids = rings.instances.iter().map(|instance| instance.id.to_string());
        let members = ids.chain(rings.views.iter().map(|view| view.name.clone())).collect();
        Some(Self { since, earlier, later_logs: census.logs_after_rings.clone(), members })
    }

    /// A ring can't refute other errors, such as a rate limit.
    pub(crate) fn ends(&self, incident: &Incident) -> bool {
        if self.earlier.is_some() {
            let is_older = match incident.last {
                Some(last) => unix_secs(last) <= self.since,
                None => incident.evidence.iter().all(|line| !self.later_logs.contains(&line.file)),
            };
            return is_older && is_about_missing_ingesters(incident);
        }
        // A pod that has a ring of its own goes on failing, however healthy this one is.
        let is_shared = |pod: &String| !role::is_loki_pod_name(pod) || self.members.contains(pod);
        is_about_quorum(incident)
            && incident.last.is_some_and(|last| unix_secs(last) <= self.since)
            && incident.pods.iter().all(is_shared)
    }

    /// `None` if the log stands as it is.
    pub(crate) fn without_ended_failures(&self, log: &LogReport) -> Option<LogReport> {
        let (ended, open): (Vec<_>, Vec<_>) = log.incidents.iter().partition(|incident| self.ends(incident));
        // The failed requests of another urgent error are still unexplained.
        if ended.is_empty() || open.iter().any(|incident| incident.verdict() == Verdict::Act) {
            return None;
        }
        let is_later = |time: LogTime| unix_secs(time) > self.since;
        let failing = log.failing.iter().filter(|failure| failure.last.is_some_and(is_later));
        Some(LogReport { failing: failing.cloned().collect(), ..log.clone() })
    }
}

impl ClusterEvidence<'_> {
    /// Whether every ring lists all ingesters as ACTIVE, and nothing else speaks against one.
    pub(crate) fn has_only_active_ingesters(&self) -> bool {
        !self.instances.is_empty()
            && self.skews.is_empty()
            && self.views.iter().all(|view| view.page.desc.ingesters.len() == self.instances.len())
            && self
                .instances
                .iter()
                .all(|it| it.state == InstanceState::Active && it.down_evidence.is_empty())
    }

    pub(crate) fn has_ended(&self, incident: &Incident) -> bool {
        self.whole_ring.as_ref().is_some_and(|ring| ring.ends(incident))
    }

    fn is_repaired(&self) -> bool {
        let Some(earlier) = self.whole_ring.as_ref().and_then(|ring| ring.earlier) else { return false };
        let mut incidents = self.log.iter().flat_map(|log| &log.incidents);
        earlier.has_fault || incidents.any(|incident| self.has_ended(incident))
    }
}

pub(super) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    // Counters show whether requests work, and that is the better answer.
    if !evidence.is_repaired() || evidence.census.counted_traffic().is_some() {
        return;
    }
    let (count, factor) = (evidence.instances.len(), evidence.assumptions.ring.replication_factor);
    let is_replaced = |it: &Diagnostic<'_>| it.kind.is_about_losses() || it.kind == Kind::SingleIngester;
    let others = found.iter().filter(|it| it.kind != Kind::Log && !is_replaced(it));
    let others: Vec<_> = others.map(|it| (it.kind, it.verdict)).collect();
    if !others.is_empty() && !are_all_benign(others.into_iter())
        || found.iter().any(|it| it.verdict == Verdict::Act && (it.kind == Kind::Log || is_replaced(it)))
    {
        return;
    }

    found.retain(|other| !is_replaced(other));
    found.push(if (2..factor).contains(&count) { without_spare(evidence) } else { repaired(evidence) });
}

fn repaired<'a>(evidence: &'a ClusterEvidence<'a>) -> Diagnostic<'a> {
    Diagnostic::new(Kind::Repaired, Verdict::Healthy, DiagnosticStep::default()).describe(|text| {
        let count = evidence.instances.len();
        text.state(match count {
            1 => "The ring is repaired: its ingester is ACTIVE.".to_owned(),
            _ => format!("The ring is repaired: all {count} ingesters are ACTIVE."),
        });
        text.state(if count == 1 && !evidence.assumptions.is_factor_known {
            "It has restarted, but a ring doesn’t show the replication factor, so see whether your clients’ errors \
             have stopped."
        } else {
            "A ring doesn’t show what happens to requests, so see whether your clients’ errors have stopped."
        });
        text.explain("If you run more ingesters than that, the others haven’t joined yet.");
    })
}

fn without_spare<'a>(evidence: &'a ClusterEvidence<'a>) -> Diagnostic<'a> {
    let (count, factor) = (evidence.instances.len(), evidence.assumptions.ring.replication_factor);
    let step = DiagnosticStep::in_words(format!("Run at least {factor} ingesters"));
    Diagnostic::new(Kind::Requests, Verdict::NoSpare, step).describe(move |text| {
        text.state(format!(
            "All {count} ingesters are ACTIVE, but replication factor {factor} needs more for a spare."
        ));
        text.state("Losing one of them can break pushes and queries again.");
        if !evidence.assumptions.is_factor_known {
            text.explain("No input shows the replication factor, so Loki’s default is assumed.");
        }
        text.warn("Don’t restart an ingester until this is fixed.");
    })
}
