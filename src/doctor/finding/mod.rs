//! What a finding is, and how urgent. The doctor ranks, merges and drops a [`Finding`] by its kind, its
//! [`Verdict`] and the instances that it names. Its texts are only shown.

mod kind;
pub mod prose;
pub(super) mod scenarios;
mod serialised;
pub(super) mod templates;
mod verdict;

pub(crate) use kind::FindingKind;
pub use serialised::{Severity, Urgency};
pub use verdict::Verdict;

use crate::base::text::{fill_template, join_sentences};
use crate::base::time::WallTime;
use crate::cluster::command::{Command, Environment, fill_commands};

/// How sure a finding is, surest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Certainty {
    /// The inputs show it.
    Sure,
    /// It only holds under an assumption that the inputs don't confirm, such as the version of Loki.
    Guessed,
}

/// The first thing to do about a finding. It only inspects the cluster and changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NextStep {
    /// The description of the step.
    pub what: String,
    /// A command to copy into a terminal.
    pub command: Option<String>,
}

impl NextStep {
    /// A step whose command is a placeholder until `render_commands` is called.
    pub(super) fn with_command(description: impl Into<String>, command: impl Into<Command>) -> Self {
        Self::with_commands(description, [command.into()])
    }

    /// Like `with_command`, for commands that are run one after the other.
    pub(super) fn with_commands(
        description: impl Into<String>,
        commands: impl IntoIterator<Item = Command>,
    ) -> Self {
        let placeholders: Vec<_> = commands.into_iter().map(|command| command.to_string()).collect();
        Self { what: description.into(), command: Some(placeholders.join(COMMAND_SEPARATOR)) }
    }

    /// Writes the commands for the platform on which the cluster runs, or says the step in words if the
    /// platform has none. `{pods}` in the description becomes the platform's word for them.
    pub(super) fn render_commands(self, environment: &Environment) -> Self {
        let what =
            fill_template(&self.what, |name| (name == "pods").then(|| environment.process_noun().to_owned()));
        let what = fill_commands(&what, environment);
        let placeholders = self.command.iter().flat_map(|command| command.split(COMMAND_SEPARATOR));
        let Some(commands) = placeholders.map(Command::from_placeholder).collect::<Option<Vec<_>>>() else {
            return Self { what, ..self };
        };
        let mut lines: Vec<_> = commands.iter().filter_map(|command| command.render(environment)).collect();
        lines.dedup();
        if !lines.is_empty() {
            return Self { what, command: Some(lines.join(COMMAND_SEPARATOR)) };
        }
        let words = commands.first().and_then(|command| command.action.in_words());
        let what = words.map_or_else(|| what.clone(), |words| format!("{what}: {words}"));
        Self { what, command: None }
    }
}

const COMMAND_SEPARATOR: &str = "; ";

/// Formats a fix as the follow-up to a `NextStep`: "Then: …". Returns an empty string if there is no fix.
pub(super) fn format_follow_up(fix: &str) -> String {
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

/// A statement of what is wrong, followed by its consequences.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Headline {
    pub(super) text: String,
    /// The length in bytes of the part of `text` that says what is wrong.
    pub(super) summary_len: usize,
    /// A shorter version of the summary, without a long quote. Empty if the summary is already short.
    pub(super) short_summary: String,
    /// The quote that `short_summary` leaves out.
    pub(super) quote: String,
}

impl Headline {
    /// Joins a summary and its consequence, which may be empty.
    pub(super) fn new(summary: impl Into<String>, consequence: &str) -> Self {
        let summary = summary.into();
        Self { summary_len: summary.len(), text: join_sentences([&*summary, consequence]), ..Self::default() }
    }

    /// Uses the first sentence as the summary, and the rest as its consequences.
    pub(super) fn from_sentences(sentences: impl IntoIterator<Item = String>) -> Self {
        let mut sentences = sentences.into_iter();
        let summary = sentences.next().unwrap_or_default();
        Self::new(summary, &sentences.collect::<Vec<_>>().join(" "))
    }

    /// Splits a headline's text into the summary and the consequences.
    pub(super) fn split(text: &str, summary_len: usize) -> (&str, &str) {
        let parts = text.split_at_checked(summary_len).filter(|(summary, _)| !summary.is_empty());
        parts.map_or((text, ""), |(summary, consequence)| (summary, consequence.trim_start()))
    }
}

impl From<String> for Headline {
    fn from(text: String) -> Self {
        Self::new(text, "")
    }
}

impl From<&str> for Headline {
    fn from(text: &str) -> Self {
        Self::new(text, "")
    }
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

impl Finding {
    pub(crate) fn new(
        kind: FindingKind,
        verdict: Verdict,
        headline: impl Into<Headline>,
        explanation: impl Into<String>,
        next_step: NextStep,
    ) -> Self {
        let Headline { text, summary_len, short_summary, quote } = headline.into();
        Self {
            key: kind.key(),
            verdict,
            what: text,
            gist: summary_len,
            brief: short_summary,
            quote,
            about: Vec::new(),
            why: explanation.into(),
            avoid: Vec::new(),
            repeats: Vec::new(),
            since: None,
            first: next_step,
            fix: String::new(),
            scenario: None,
        }
    }

    /// Appends a sentence to the headline.
    pub(crate) fn with_consequence(self, consequence: &str) -> Self {
        Self { what: join_sentences([&*self.what, consequence]), ..self }
    }

    pub(crate) fn with_instances(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.about.extend(names.into_iter().map(|name| name.as_ref().to_owned()));
        self
    }

    /// Adds a sentence about what not to do in the meantime.
    pub(crate) fn with_warning(mut self, warning: impl Into<String>) -> Self {
        self.avoid.push(warning.into());
        self
    }

    pub(crate) fn kind(&self) -> FindingKind {
        FindingKind::from_key(self.key)
    }

    /// The headline, split into what is wrong and its consequences.
    pub fn headline_parts(&self) -> (&str, &str) {
        Headline::split(&self.what, self.gist)
    }

    /// The shortest available statement of what is wrong.
    pub fn brief(&self) -> &str {
        if self.brief.is_empty() { self.headline_parts().0 } else { &self.brief }
    }

    /// Writes the commands for the platform on which the cluster runs.
    pub(super) fn render_commands(self, environment: &Environment) -> Self {
        Self {
            why: fill_commands(&self.why, environment),
            avoid: self.avoid.iter().map(|text| fill_commands(text, environment)).collect(),
            first: self.first.render_commands(environment),
            fix: fill_commands(&self.fix, environment),
            ..self
        }
    }

    /// The explanation, the fix and all warnings as one text.
    pub fn explanation_and_advice(&self) -> String {
        let follow_up = format_follow_up(&self.fix);
        join_sentences([&self.why, &follow_up].into_iter().chain(&self.avoid).map(String::as_str))
    }

    /// The explanation and the warnings, except `shown_warning`, which the user has already seen.
    pub(super) fn explanation_without_warning(&self, shown_warning: Option<&String>) -> String {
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
        let headline = Headline::new(summary, "Pushes fail.");
        let finding = Finding::new(FindingKind::Log, Verdict::Act, headline, "", NextStep::default());
        assert_eq!(
            finding.with_consequence("Queries work.").headline_parts(),
            (summary, "Pushes fail. Queries work.")
        );
    }
}
