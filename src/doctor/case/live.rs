//! What a diagnosis needs to know about how its inputs were read, and which of them weren't.

use std::io::Read;

use super::{ClusterInputs, DetectedInput, UnusableInput};
use crate::base::text::format_short_list;
use crate::cluster::access::discovery::LiveAccess;
use crate::cluster::platform::neutralize_commands;
use crate::doctor::finding::FindingKind;
use crate::doctor::rings::{ClusterDiagnosis, Finding, NextStep, Verdict};

impl ClusterInputs<'_> {
    /// Says that the inputs were read from Kubernetes, so that the advice doesn't ask the user to paste them.
    pub fn set_live_access(&mut self, access: &LiveAccess) {
        self.census.live = Some(access.clone().into());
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

/// Whether an input that may matter couldn't be read. Logs count once they are decoded.
pub fn has_unread_input(inputs: &ClusterInputs<'_>) -> bool {
    !inputs.unread.is_empty()
}

impl ClusterDiagnosis {
    /// The most urgent verdict on what the rings show, as opposed to logs, configurations and pod lists.
    pub fn ring_verdict(&self) -> Option<Verdict> {
        use FindingKind::{Config, Log, MissingComponent, PodsDown, PodsRunning, Rule, Stalled, Unread};

        let is_about_rings = |finding: &&Finding| {
            !matches!(
                finding.kind(),
                Config | Log | MissingComponent | Stalled | PodsDown | PodsRunning | Rule(_) | Unread
            )
        };
        self.findings.iter().filter(is_about_rings).map(|finding| finding.verdict).min()
    }

    /// Adds that something on the way to Loki, such as a login, kept its ring from being read. That becomes the
    /// headline unless the other inputs show a problem.
    pub fn add_obstacle(&mut self, headline: &str, step: &str) {
        let step = NextStep { what: step.to_owned(), command: None };
        let explanation = "Without the ring, it isn’t known whether pushes and queries work.";
        let finding = Finding::new(FindingKind::Unread, Verdict::CantTell, headline, explanation, step);
        if self.findings.is_empty() {
            self.rests_on = "No process of Loki was read.".to_owned();
        }
        // That one only says that rings are needed, unless it names pods.
        self.findings.retain(|other| other.kind() != FindingKind::PodsRunning || !other.about.is_empty());
        self.add_doubt(finding);
    }

    /// Adds that some files weren't read, so that the others can't make the cluster count as healthy.
    pub(super) fn add_unread(&mut self, names: &[String]) {
        if names.is_empty() {
            return;
        }
        let headline = format!("{} couldn’t be read.", neutralize_commands(&format_short_list(names, 3)));
        let explanation = "A file that is damaged, too large or in an unknown format may show a problem.";
        let step = NextStep {
            what: "Check that file alone to see why, or leave it out if it doesn’t matter".to_owned(),
            command: None,
        };
        let finding = Finding::new(FindingKind::Unread, Verdict::CantTell, headline, explanation, step);
        // A doubt that is already there comes with a better step.
        if self.verdict == Verdict::CantTell && !self.findings.is_empty() {
            self.findings.insert(1, finding);
        } else {
            self.add_doubt(finding);
        }
    }

    /// Inserts a "can't tell" finding after all that are more urgent.
    fn add_doubt(&mut self, finding: Finding) {
        let index = self.findings.partition_point(|other| other.verdict < Verdict::CantTell);
        if index == 0 {
            (self.verdict, self.since, self.avoid) = (Verdict::CantTell, None, None);
            (self.headline, self.first) = (finding.what.clone(), finding.first.clone());
        }
        self.findings.insert(index, finding);
    }
}
