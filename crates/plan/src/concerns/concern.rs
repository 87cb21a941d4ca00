//! `Concern`: one finding of a plan.

use crate::plan::PlanVerdict;
use crate::plan::gate::Scope;
use crate::plan::step::Step;

/// A reason not to merge, or a reason why the outcome is uncertain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::plan) struct Concern {
    /// The name for `--accept`. Users have it in their CI jobs, so it never changes.
    pub(in crate::plan) key: &'static str,
    pub(in crate::plan) scope: Scope,
    pub(in crate::plan) verdict: PlanVerdict,
    /// The clause that follows "Don't merge yet" in the headline.
    pub(in crate::plan) summary: String,
    /// Whether the summary is a sentence of its own instead, as those of the configuration's rules are.
    pub(in crate::plan) is_summary_a_sentence: bool,
    pub(in crate::plan) explanation: String,
    /// The steps that avoid the problem, in order; empty if there are none.
    pub(in crate::plan) steps: Vec<Step>,
    /// Whether simulating the upgrade still gives a meaningful result.
    pub(in crate::plan) can_simulate: bool,
    /// Whether the problem is inherent in the change, so that no order of steps avoids it.
    pub(in crate::plan) is_unavoidable: bool,
    /// Whether it also counts for a single file, which is otherwise only explained.
    pub(in crate::plan) is_fatal: bool,
}

/// Creates a concern with the verdict that the change makes the cluster worse.
pub(in crate::plan) fn regression(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    Concern {
        key,
        scope: Scope::Change,
        verdict: PlanVerdict::Worse,
        summary: summary.into(),
        is_summary_a_sentence: false,
        explanation: explanation.into(),
        steps: Vec::new(),
        can_simulate: true,
        is_unavoidable: false,
        is_fatal: false,
    }
}

/// Creates a concern about something that the input doesn't show.
pub(in crate::plan) fn open_question(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    Concern { verdict: PlanVerdict::Unknown, ..regression(key, summary, explanation) }
}

impl Concern {
    /// Marks this as a cost of every restart. It gets a key of its own, so that accepting the cost doesn't
    /// accept a change that causes the same.
    pub(in crate::plan) fn usual_if(self, is_usual: bool, key: &'static str) -> Self {
        if is_usual { Self { key, scope: Scope::Restart, ..self } } else { self }
    }

    pub(in crate::plan) fn with_step(mut self, step: Step) -> Self {
        self.steps.push(step);
        self
    }

    pub(in crate::plan) fn with_steps(mut self, steps: &[impl AsRef<str>]) -> Self {
        self.steps.extend(steps.iter().map(|step| Step::from(step.as_ref())));
        self
    }

    pub(in crate::plan) fn fatal(self) -> Self {
        Self { is_fatal: true, ..self }
    }

    pub(in crate::plan) fn without_simulation(self) -> Self {
        Self { can_simulate: false, ..self }
    }
}
