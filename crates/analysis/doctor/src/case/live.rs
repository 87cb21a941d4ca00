//! What a diagnosis needs to know about how its inputs were read, and which of them weren't.

use std::collections::BTreeMap;
use std::io::Read;
use std::sync::Arc;

use ringside_cluster::access::discovery::LiveAccess;
use ringside_cluster::command::Environment;
use ringside_cluster::traffic::DiskState;
use ringside_config::upgrade_loss::UpgradeLoss;
use ringside_draw::snapshot::ProcessState;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind, Stage};

use super::{ClusterInputs, DetectedInput, UnusableInput};
use crate::rings::facts::identity;
use crate::rings::{self, ClusterDiagnosis, Finding, RingAssumptions, Verdict};

impl ClusterInputs<'_> {
    /// Says that the inputs were read from Kubernetes, so that the advice doesn't ask the user to paste them.
    pub fn set_live_access(&mut self, access: &LiveAccess) {
        self.census.live = Some(access.clone().into());
    }

    pub(crate) fn identify_processes(&mut self) {
        identity::identify(&mut self.witnesses, &mut self.census);
    }

    /// The state of each ingester's process, even if no process is left to send a ring.
    pub fn process_states(&self, assumptions: &RingAssumptions) -> BTreeMap<Arc<str>, ProcessState> {
        let mut states = rings::process_states(&self.witnesses, assumptions);
        for name in self.census.silent.keys() {
            states.entry(name.as_str().into()).or_insert(ProcessState::Down);
        }
        states
    }

    /// The ingesters that refuse writes for lack of disk space.
    pub fn full_disks(&self) -> Vec<String> {
        let full = self.census.ingesters().filter(|(_, it)| it.disk == Some(DiskState::RefusesWrites));
        full.map(|(name, _)| name.clone()).collect()
    }
}

/// Like `ClusterInputs::add_input`, for a file in a folder, which may be about something else.
pub fn add_found_file(
    inputs: &mut ClusterInputs<'static>,
    name: &str,
    content: impl Read,
) -> Result<DetectedInput, UnusableInput> {
    inputs.add_files(name, content, true)
}

/// The files that are tried as logs. If the diagnosis has no report on logs, it has skipped them.
pub fn log_file_names(inputs: &ClusterInputs<'_>) -> Vec<String> {
    inputs.log_analyzer.iter().flat_map(|analyzer| analyzer.file_names()).cloned().collect()
}

/// Whether an input that may matter couldn't be read. Logs count once they are decoded.
pub fn has_unread_input(inputs: &ClusterInputs<'_>) -> bool {
    !inputs.unread.is_empty()
}

/// The sentence to lead with if all that was read looks healthy, but not every ingester was read.
pub fn healthy_lead(diagnosis: &ClusterDiagnosis) -> Option<&str> {
    let top = diagnosis.findings.first()?;
    (top.kind() == FindingKind::Unverified && !top.brief.is_empty()).then_some(&top.brief)
}

impl ClusterDiagnosis {
    /// The most urgent verdict on what the rings show, as opposed to logs, configurations and pod lists.
    pub fn ring_verdict(&self) -> Option<Verdict> {
        let about_rings = self.findings.iter().filter(|finding| finding.kind().stage() < Stage::Installation);
        about_rings.map(|finding| finding.verdict).min()
    }

    /// Adds that something on the way to Loki, such as a login, kept its ring from being read. That becomes the
    /// headline unless the other inputs show a problem.
    pub fn add_obstacle(&mut self, headline: &str, step: &str) {
        let diagnostic =
            Diagnostic::new(FindingKind::Unread, Verdict::CantTell, DiagnosticStep::in_words(step));
        let mut finding = diagnostic.into_finding(&Environment::default());
        finding.state(headline);
        finding.explain("Without the ring, it isn’t known whether pushes and queries work.");
        if self.findings.is_empty() {
            self.rests_on = "No process of Loki was read.".to_owned();
        }
        // That one only says that rings are needed, unless it names pods.
        self.findings.retain(|other| other.kind() != FindingKind::PodsRunning || !other.about.is_empty());

        let index = self.findings.partition_point(|other| other.verdict < Verdict::CantTell);
        if index == 0 {
            self.lead_with(finding);
        } else {
            self.findings.insert(index, finding);
        }
    }

    /// For files that give no answer until the user has chosen among them, or added one.
    pub fn ask_for_files(&mut self, headline: &str, detail: &str) {
        let diagnostic =
            Diagnostic::new(FindingKind::Unread, Verdict::CantTell, DiagnosticStep::in_words(""));
        let mut finding = diagnostic.into_finding(&Environment::default());
        finding.state(headline);
        finding.explain(detail);
        self.rests_on = "Based on the files. They don’t show whether Loki is healthy right now.".to_owned();

        if self.verdict == Verdict::Act {
            self.findings.push(finding);
        } else {
            self.lead_with(finding);
        }
    }

    /// For such files beside a ring or a log. They may have a fault, so the cluster doesn't count as healthy.
    pub fn add_unread_files(&mut self, question: &str, detail: &str) {
        let diagnostic =
            Diagnostic::new(FindingKind::Unread, Verdict::CantTell, DiagnosticStep::in_words(question));
        let mut finding = diagnostic.into_finding(&Environment::default());
        finding.state("Some of Loki’s files weren’t checked.");
        finding.explain(detail);

        if self.verdict.needs_attention() {
            self.findings.push(finding);
        } else {
            self.lead_with(finding);
        }
    }

    /// Adds what a cluster survives to the diagnosis of its files alone. That leads, unless a finding matters more.
    /// The verdict stays, because a risk isn't a fault.
    pub fn add_survival(&mut self, headline: &str, detail: &str, step: &str, loses_lines: bool) {
        if self.verdict == Verdict::Act {
            return;
        }
        let diagnostic = Diagnostic::new(FindingKind::Survival, self.verdict, DiagnosticStep::in_words(step));
        let mut finding = diagnostic.into_finding(&Environment::default());
        finding.state(headline);
        finding.explain(detail);
        self.rests_on = "Based on the files. They don’t show whether Loki is healthy right now.".to_owned();

        if loses_lines || self.findings.is_empty() {
            self.lead_with(finding);
        } else {
            self.findings.push(finding);
        }
    }

    /// Puts the loss above any fix. A Loki that may be failing right now keeps the headline, and the loss ends it.
    pub fn add_upgrade_loss(&mut self, loss: &UpgradeLoss, has_only_files: bool) {
        let diagnostic =
            Diagnostic::new(FindingKind::Config, Verdict::CantTell, DiagnosticStep::in_words(&loss.advice));
        let mut finding = diagnostic.into_finding(&Environment::default());
        finding.state(&loss.what);
        finding.explain(&loss.why);

        let has_fix = |other: &Finding| {
            other.verdict == Verdict::Act || other.verdict.needs_attention() && other.steps().next().is_some()
        };
        if !self.findings.iter().any(|other| *other != finding && has_fix(other)) {
            // The rules for configurations don't see the volumes in manifests.
            if has_only_files && !self.findings.contains(&finding) {
                self.lead_with(finding);
            }
            return;
        }

        self.findings.retain(|other| *other != finding);
        if has_only_files && !loss.is_loki_stopped {
            self.lead_with(Finding { verdict: self.verdict, ..finding });
        } else if let Some(top) = self.findings.first_mut() {
            top.state("Take care before you deploy a fix.");
            top.state(&loss.what);
            self.headline.clone_from(&top.what);
            self.findings.insert(1, finding);
        }
    }

    /// Whether the copies of the ring disagree, as they also do for a few seconds after a pod comes back.
    pub fn may_be_gossip_lag(&self) -> bool {
        self.verdict == Verdict::Act
            && self.findings.first().is_some_and(|top| top.kind().may_be_gossip_lag())
    }

    /// Whether nothing is more urgent than that Loki has yet to call itself ready.
    pub fn awaits_readiness(&self) -> bool {
        self.verdict == Verdict::Wait && self.findings.iter().any(|it| it.kind() == FindingKind::NoneReady)
    }

    /// Whether it only says what a cluster survives.
    pub fn is_about_survival(&self) -> bool {
        matches!(&self.findings[..], [only] if only.kind() == FindingKind::Survival)
    }

    /// Makes a finding the first one, and takes the verdict and the headline from it.
    pub(super) fn lead_with(&mut self, finding: Finding) {
        self.verdict = finding.verdict;
        self.since = None;
        self.avoid = None;
        self.headline.clone_from(&finding.what);
        self.first.clone_from(&finding.first);
        self.findings.insert(0, finding);
    }
}
