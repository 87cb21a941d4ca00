//! Judges a ring that the user has read again after a repair. That ring is newer than all that they added before, even
//! if those inputs have no time.

use ringside_cluster::endpoints::ring::RingPage;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState, push_quorum};
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::facts::background::PodCensus;
use super::facts::overview::ClusterEvidence;
use super::facts::recent_logs::unix_secs;
use super::{ProcessEvidence, RingAssumptions, are_all_benign};
use crate::logs::catalogue::Catalogue;
use crate::logs::{CauseKind, Incident, LogReport, LogTime};

/// Whether `ring` shows that the pod with this name is back.
pub fn shows_as_back(ring: &RingPage, name: &str) -> bool {
    ring.desc.ingesters.contains_key(name) && ring.shown_state(name) == DisplayedState::ACTIVE
}

impl ClusterEvidence<'_> {
    fn has_only_active_ingesters(&self) -> bool {
        self.instances.len() >= push_quorum(self.assumptions.ring.replication_factor)
            && self
                .instances
                .iter()
                .all(|it| it.state == InstanceState::Active && it.down_evidence.is_empty())
    }
}

/// `None` if the log stands as it is.
pub(crate) fn without_refuted_errors(
    log: &LogReport,
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
    census: &PodCensus,
) -> Option<LogReport> {
    let earlier_logs = census.logs_before_new_ring.as_ref()?;
    let rings = ClusterEvidence::new(processes, assumptions, None);
    let read_at = rings.now().filter(|_| rings.has_only_active_ingesters())?.unix_secs();

    let is_before = |time: Option<LogTime>| time.is_none_or(|time| unix_secs(time) <= read_at);
    let is_refuted = |incident: &&Incident| {
        says_that_ingesters_are_missing(incident)
            && is_before(incident.last)
            && incident.evidence.iter().all(|line| earlier_logs.contains(&line.file))
    };
    let mut rest = log.with_incidents(log.incidents.iter().filter(|it| !is_refuted(it)).cloned().collect());
    if rest.incidents.len() == log.incidents.len() {
        return None;
    }
    // The failed requests of another urgent error are still unexplained.
    if rest.verdict() != Verdict::Act {
        rest.failing.retain(|failure| !is_before(failure.last));
    }
    Some(rest)
}

fn says_that_ingesters_are_missing(incident: &Incident) -> bool {
    let catalogue = Catalogue::embedded();
    let is_about_them =
        |id: &str| catalogue.index_of(id).is_some_and(|entry| catalogue.is_about_missing_ingesters(entry));
    matches!(CauseKind::of(incident), Some(CauseKind::Lost | CauseKind::TooFew))
        || is_about_them(&incident.id)
        || (!incident.reasons.is_empty() && incident.reasons.iter().all(|reason| is_about_them(&reason.id)))
}

pub(super) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    if evidence.census.logs_before_new_ring.is_none() || !evidence.has_only_active_ingesters() {
        return;
    }
    let about_ring: Vec<_> =
        found.iter().filter(|it| it.kind != Kind::Log).map(|it| (it.kind, it.verdict)).collect();
    if !are_all_benign(about_ring.into_iter()) {
        return;
    }

    found.retain(|other| !other.kind.is_about_losses());
    found.push(Diagnostic::new(Kind::Repaired, Verdict::Healthy, DiagnosticStep::default()).describe(
        |text| {
            text.state(match evidence.instances.len() {
                1 => "The ring is repaired: its ingester is ACTIVE.".to_owned(),
                count => format!("The ring is repaired: all {count} ingesters are ACTIVE."),
            });
            text.state(
            "A ring doesn’t show what happens to requests, so see whether your clients’ errors have stopped.",
        );
            text.explain("If you run more ingesters than that, the others haven’t joined yet.");
        },
    ));
}
