//! What a check found, before it has words. Ranking and merging see only this.

use std::collections::BTreeSet;

use ringside_cluster::command::{Action, Command, Environment};
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use super::{Finding, FindingKind, NextStep, Stage, Verdict, scenarios};

/// How something is known, surest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Basis {
    /// Responses or pod lists show it.
    Observed,
    /// It follows from a log or a configuration.
    Inferred,
    /// It rests on something that no input confirms, such as the version of Loki.
    Assumed,
}

/// Holds a check's facts, and words them when it is called.
type Writer<'a> = Box<dyn FnOnce(&mut Finding) + 'a>;

pub struct Diagnostic<'a> {
    pub kind: FindingKind,
    pub verdict: Verdict,
    pub stage: Stage,
    pub basis: Basis,
    /// The instances or pods that it is about.
    pub subjects: Vec<String>,
    pub(crate) since: Option<WallTime>,
    pub step: DiagnosticStep,
    writers: Vec<Writer<'a>>,
}

impl<'a> Diagnostic<'a> {
    pub const fn new(kind: FindingKind, verdict: Verdict, step: DiagnosticStep) -> Self {
        Self {
            kind,
            verdict,
            stage: kind.stage(),
            basis: Basis::Observed,
            subjects: Vec::new(),
            since: None,
            step,
            writers: Vec::new(),
        }
    }

    pub fn about(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.subjects.extend(names.into_iter().map(|name| name.as_ref().to_owned()));
        self
    }

    pub fn since(self, unix_secs: Option<i64>) -> Self {
        Self { since: unix_secs.map(WallTime::from_unix_secs), ..self }
    }

    /// Says how to word it, in case it is shown.
    pub fn describe(mut self, writer: impl FnOnce(&mut Finding) + 'a) -> Self {
        self.add_detail(writer);
        self
    }

    /// Adds what another check knows about the same trouble.
    pub fn add_detail(&mut self, writer: impl FnOnce(&mut Finding) + 'a) {
        self.writers.push(Box::new(writer));
    }

    /// Writes the sentences, and the commands for the platform on which the cluster runs.
    pub fn into_finding(self, environment: &Environment) -> Finding {
        let mut finding = Finding {
            scenario: scenarios::for_finding((self.kind, self.verdict), self.subjects.len()),
            key: self.kind.key(),
            verdict: self.verdict,
            about: self.subjects,
            since: self.since,
            first: self.step.render(environment),
            what: String::new(),
            gist: 0,
            brief: String::new(),
            quote: String::new(),
            why: String::new(),
            avoid: Vec::new(),
            repeats: Vec::new(),
            fix: String::new(),
        };
        for write in self.writers {
            write(&mut finding);
        }
        finding
    }
}

/// Drops what another diagnostic explains, and puts the most urgent first. At equal urgency, what is sure
/// comes before what is assumed, and a cause before its effects.
pub fn rank(diagnostics: &mut Vec<Diagnostic<'_>>) {
    let kinds: BTreeSet<_> = diagnostics.iter().map(|diagnostic| diagnostic.kind).collect();
    diagnostics.retain(|diagnostic| !kinds.iter().any(|kind| kind.explains(diagnostic.kind)));
    sort::by_key(diagnostics, |it| (it.verdict, it.basis == Basis::Assumed, it.stage));
}

/// What to find out first. In its description, `{pods}` is the platform's word for processes.
#[derive(Debug, Clone, Default)]
pub struct DiagnosticStep {
    description: String,
    pub commands: Vec<Command>,
}

impl DiagnosticStep {
    pub fn new(description: impl Into<String>, command: impl Into<Command>) -> Self {
        Self::in_words(description).then(command)
    }

    pub fn in_words(description: impl Into<String>) -> Self {
        Self { description: description.into(), commands: Vec::new() }
    }

    pub fn then(mut self, command: impl Into<Command>) -> Self {
        self.commands.push(command.into());
        self
    }

    pub fn is(&self, action: Action) -> bool {
        self.commands == [action.into()]
    }

    /// Says in words what the platform has no command for.
    pub fn render(&self, environment: &Environment) -> NextStep {
        let mut what = self.description.replace("{pods}", environment.process_noun());
        let mut lines: Vec<_> =
            self.commands.iter().filter_map(|command| command.render(environment)).collect();
        lines.dedup();
        if lines.is_empty()
            && let Some(words) = self.commands.first().and_then(|command| command.action.in_words())
        {
            what = format!("{what}: {words}");
        }
        NextStep { what, command: (!lines.is_empty()).then(|| lines.join("; ")) }
    }
}
