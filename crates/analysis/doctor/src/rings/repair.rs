//! Finds a healthy ring that may end a failure, and says whether a repair has worked.

use ringside_engine::dskit::ring::{InstanceState, push_quorum};
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::facts::background::PodCensus;
use super::facts::overview::ClusterEvidence;
use super::facts::whole_ring::WholeRing;
use super::{ProcessEvidence, RingAssumptions, are_all_benign};
use crate::logs::Incident;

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
