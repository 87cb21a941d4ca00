//! `Step`: one thing that a plan asks the user to do by hand.

use std::borrow::Cow;
use std::fmt;

use ringside_change::route::step::Wait;
use ringside_cluster::command::{Action, Command, Runtime};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Step {
    Words(String),
    /// Words that the page gives a title and a check.
    Checked(&'static StepCheck, String),
    /// A sentence around a shell command, which a terminal shows on a line of its own.
    Command {
        before: &'static str,
        command: Cow<'static, str>,
        after: Cow<'static, str>,
    },
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct StepCheck {
    pub(crate) title: &'static str,
    /// What follows "It worked if".
    pub(crate) sign: &'static str,
    pub(crate) command: &'static str,
    /// What follows "If not,".
    pub(crate) remedy: &'static str,
}

pub(crate) const APPLY_CRDS: StepCheck = StepCheck {
    title: "Apply the CRDs",
    sign: "this lists two",
    command: "kubectl get crd | grep rollout-operator",
    remedy: "apply them again",
};

pub(crate) const MERGE_OPERATOR: StepCheck = StepCheck {
    title: "Merge",
    sign: "the operator’s pod is ready, and each StatefulSet of ingesters has OnDelete",
    command: "kubectl get statefulset -n NAMESPACE -o \\\n  custom-columns=NAME:.metadata.name,TYPE:.spec.updateStrategy.type",
    remedy: "repair the operator: without it, later upgrades restart no ingester",
};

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
            Self::Words(words) | Self::Checked(_, words) => f.write_str(words),
            Self::Command { before, command, after } => write!(f, "{before} {command}{after}"),
        }
    }
}

/// How to flush an ingester, and how to know that it worked. It is followed by the ingesters' names.
pub(crate) const DRAIN_REQUEST: &str = "POST /ingester/shutdown?flush=true&terminate=false to";
pub(crate) const DRAIN_PROOF: &str = "Keep each pod running until it answers 204, or its /services shows ingester => \
    Terminated. If it logs “failed to flush”, repair the object store.";

/// What to do for each ingester that is removed.
pub(crate) fn describe_removal() -> String {
    format!(
        "First {DRAIN_REQUEST} any ingester that goes. {DRAIN_PROOF} Wait {} after one exits before you remove another, or \
         queries lack recent logs.",
        Wait::IndexAfterExit.describe_default()
    )
}
