//! `Step`: one thing that a plan asks the user to do by hand.

use std::borrow::Cow;
use std::fmt;

use ringside_cluster::command::{Action, Command, Runtime};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Step {
    Words(String),
    /// A sentence around a shell command, which a terminal shows on a line of its own.
    Command {
        before: &'static str,
        command: Cow<'static, str>,
        after: Cow<'static, str>,
    },
}

impl Step {
    /// "Run `command`", followed by `after`, which begins with its punctuation.
    pub(crate) const fn run(command: &'static str, after: &'static str) -> Self {
        Self::Command { before: "Run", command: Cow::Borrowed(command), after: Cow::Borrowed(after) }
    }

    /// Deletes StatefulSets but not their pods.
    pub(crate) fn orphan_pods(namespace: Option<&str>, stateful_sets: &[&str]) -> Self {
        let command = Command::from(Action::OrphanPods).with_namespace(namespace.unwrap_or_default());
        let line = command.with_workloads(stateful_sets.iter().copied()).render(&Runtime::Kubernetes.into());
        Self::Command {
            before: "Run",
            command: line.unwrap_or_default().into(),
            after: ": the pods keep running.".into(),
        }
    }
}

impl From<&str> for Step {
    fn from(words: &str) -> Self {
        Self::Words(words.to_owned())
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Words(words) => f.write_str(words),
            Self::Command { before, command, after } => write!(f, "{before} {command}{after}"),
        }
    }
}
