//! Explains an error about too few ingesters by a ring in which none is down.

use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::logs::Incident;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::unix_secs;
use crate::rings::facts::whole_ring::is_about_quorum;
use crate::runbook::{Case, Evidence};

impl ClusterEvidence<'_> {
    /// The logs' most urgent error, if it is about a quorum, and no ingester that is down can explain it.
    pub(crate) fn quorum_error_without_loss(&self) -> Option<&Incident> {
        let incident = self.log?.incidents.first().filter(|it| it.verdict() == Verdict::Act)?;
        // The pods of an older ring may have died since.
        let last_true_at = self.now()?.unix_secs() + self.timeout_secs();
        let is_ring_older = incident.last.is_some_and(|last| unix_secs(last) > last_true_at);
        (is_about_quorum(incident)
            && self.has_only_active_ingesters()
            && !is_ring_older
            && !self.has_ended(incident))
        .then_some(incident)
    }

    /// Whether such an error comes from the only ingester that any input knows of.
    pub(crate) fn is_too_small_for_its_factor(&self) -> bool {
        let factor = self.assumptions.ring.replication_factor;
        self.quorum_error_without_loss().is_some()
            && self.instances.len() == 1
            && factor > 1
            && self.ingester_pods().count() <= 1
            && !self.background.has_several_ingesters
    }

    /// Leaves a runbook with the causes that a ring of ACTIVE ingesters allows.
    pub(crate) fn rule_out_losses(&self, known: &mut Evidence) {
        if self.quorum_error_without_loss().is_none() {
            return;
        }
        known.ruled_out.extend([Case::Down, Case::Gone, Case::Memory, Case::Foreign]);
        known.proven.insert(Case::AllActive);
        if !self.is_too_small_for_its_factor() {
            // This ring can't be the one of the pod that logged the error.
            known.proven.extend((self.instances.len() > 2).then_some(Case::Split));
            return;
        }
        known.proven.insert(Case::Single);
        known.ruled_out.remove(&Case::Single);
        if self.ingester_pods().count() == 1 {
            known.ruled_out.insert(Case::Split);
        }
    }
}

/// With factor 1, a ring of one ACTIVE ingester can't give this error, so the error proves that the factor is higher.
pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    let is_urgent = |kind: Kind| found.iter().any(|it| it.kind == kind && it.verdict == Verdict::Act);
    if !evidence.is_too_small_for_its_factor() || !is_urgent(Kind::Log) || is_urgent(Kind::Requests) {
        return;
    }
    found.retain(|other| {
        !matches!(other.kind, Kind::Log | Kind::SingleIngester) && !other.kind.is_about_losses()
    });
    found.push(Diagnostic::new(Kind::Requests, Verdict::Act, DiagnosticStep::default()).describe(|text| {
        let factor = evidence.assumptions.ring.replication_factor;
        text.state(format!("There is only 1 ingester for replication factor {factor}."));
        text.state("All pushes and queries fail.");
        text.explain(format!(
            "{} is ACTIVE, but Loki counts the missing replicas as failed.",
            evidence.instances[0].id
        ));
        if !evidence.assumptions.is_factor_known {
            text.explain("The error shows that the factor is above 1, so Loki’s default is assumed.");
        }
    }));
}
