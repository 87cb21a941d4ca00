//! What a finding is, and how urgent. Checks make a `Diagnostic`, and those that are left after
//! ranking become a [`Finding`].
//!
//! Start at `kind.rs`, which lists all findings.

mod diagnostic;
mod kind;
pub mod prose;
pub mod scenarios;
mod serialised;
pub mod templates;
mod verdict;

pub use diagnostic::{Basis, Diagnostic, DiagnosticStep, rank};
pub use kind::{FindingKind, Stage};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::WallTime;
pub use serialised::{Severity, Urgency};
pub use verdict::Verdict;

/// A query does without one ingester of the ring, and a forgotten one doesn't count as that one. So after
/// two are forgotten, it may skip the last copy of a line.
pub const FORGET_COST: &str = "If you forget 2 or more ingesters, queries can succeed but lack recent \
    lines until those pods return with their disks. Keep their volumes.";

/// It follows any advice to restart or delete a pod that may be an ingester.
pub const RESTART_COST: &str = "A restart deletes any logs on an emptyDir.";

/// The first thing to do about a finding. It only inspects the cluster and changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NextStep {
    /// The description of the step.
    pub what: String,
    /// A command to copy into a terminal.
    pub command: Option<String>,
}

/// Formats a fix as the follow-up to a `NextStep`: "Then: …". Returns an empty string if there is no fix.
pub fn format_follow_up(fix: &str) -> String {
    if fix.is_empty() { String::new() } else { format!("Then: {fix}") }
}

/// A section of the description of a log incident.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IncidentSection {
    /// The explanation of the cause.
    Why,
    Check,
    Fix,
}

/// One result of a diagnosis: an observation about the cluster, with its evidence and advice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// A stable identifier for the kind of finding.
    pub key: &'static str,
    pub verdict: Verdict,
    /// The headline: what is wrong, followed by its consequences.
    pub what: String,
    /// The length in bytes of the headline's summary: the start of [`Self::what`], which says what is wrong.
    pub gist: usize,
    /// A shorter version of the summary, without a long quote. Empty if the summary is already short. See
    /// [`Self::brief`].
    pub brief: String,
    /// The quote that `brief` leaves out.
    pub quote: String,
    /// The instances that the finding names.
    pub about: Vec<String>,
    /// The explanation: the evidence and its implications.
    pub why: String,
    /// Warnings about what not to do in the meantime, as whole sentences, most important first.
    pub avoid: Vec<String>,
    /// The sections of the log's most urgent incident that this finding already includes, so that the log
    /// report can omit them.
    pub repeats: Vec<IncidentSection>,
    /// When the problem started, if known.
    pub since: Option<WallTime>,
    /// The first step to take.
    pub first: NextStep,
    /// What to do after the first step. Empty if that depends on the first step's result.
    pub fix: String,
    /// A built-in scenario that demonstrates the problem.
    pub scenario: Option<String>,
}

/// The name of a pod keeps its case at the start of a sentence, but the words for a pod without a name don't.
fn open_sentence(sentence: &str) -> String {
    if sentence.starts_with("the ") { capitalize(sentence) } else { sentence.to_owned() }
}

impl Finding {
    /// Adds to the headline. The first call says what is wrong, and later ones what follows from it.
    pub fn state(&mut self, sentence: impl AsRef<str>) {
        if self.what.is_empty() {
            self.gist = sentence.as_ref().len();
        }
        self.what = join_sentences([&*self.what, &open_sentence(sentence.as_ref())]);
    }

    pub fn explain(&mut self, sentence: impl AsRef<str>) {
        self.why = join_sentences([&*self.why, &open_sentence(sentence.as_ref())]);
    }

    /// Adds a sentence about what not to do in the meantime.
    pub fn warn(&mut self, sentence: &str) {
        self.avoid.push(sentence.to_owned());
    }

    pub fn kind(&self) -> FindingKind {
        FindingKind::from_key(self.key)
    }

    /// The headline, split into what is wrong and its consequences.
    pub fn headline_parts(&self) -> (&str, &str) {
        let parts = self.what.split_at_checked(self.gist).filter(|(summary, _)| !summary.is_empty());
        parts.map_or((&self.what, ""), |(summary, consequence)| (summary, consequence.trim_start()))
    }

    /// The shortest available statement of what is wrong.
    pub fn brief(&self) -> &str {
        if self.brief.is_empty() { self.headline_parts().0 } else { &self.brief }
    }

    /// The explanation, the fix and all warnings as one text.
    pub fn explanation_and_advice(&self) -> String {
        let follow_up = format_follow_up(&self.fix);
        join_sentences([&self.why, &follow_up].into_iter().chain(&self.avoid).map(String::as_str))
    }

    /// The explanation and the warnings, except `shown_warning`, which the user has already seen.
    pub fn explanation_without_warning(&self, shown_warning: Option<&String>) -> String {
        let warnings = self.avoid.iter().filter(|warning| Some(*warning) != shown_warning);
        join_sentences(std::iter::once(&self.why).chain(warnings).map(String::as_str))
    }

    /// The fix with its label: "Then" if it follows a first step, and "Do" otherwise.
    pub fn follow_up(&self) -> Option<(&'static str, &str)> {
        let label = if self.first.what.is_empty() { "Do" } else { "Then" };
        (!self.fix.is_empty()).then_some((label, &self.fix))
    }

    /// The first step and the fix, each with its label. Empty if there is no fix, except for a mistake in a
    /// config, whose first step is the fix.
    pub fn steps(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let first_step =
            Some(("First", self.first.what.as_str())).filter(|(_, description)| !description.is_empty());
        let is_about_config = matches!(self.kind(), FindingKind::Config | FindingKind::Rule(_));
        let follow_up = self.follow_up();
        first_step.filter(|_| is_about_config || follow_up.is_some()).into_iter().chain(follow_up)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headline_splits_after_its_summary_even_if_that_quotes_a_full_stop() {
        let summary = "loki-1 exits: “no disk. No luck”.";
        let diagnostic = Diagnostic::new(FindingKind::Log, Verdict::Act, DiagnosticStep::default())
            .describe(|text| text.state(summary))
            .describe(|text| text.state("Pushes fail. Queries work."));
        assert_eq!(
            diagnostic.into_finding(&ringside_cluster::command::Environment::default()).headline_parts(),
            (summary, "Pushes fail. Queries work.")
        );
    }
}
