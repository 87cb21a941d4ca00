//! `Concern`: one finding of a plan.

use ringside_config::SitePage;

use crate::PlanVerdict;
use crate::audience::Audience;
use crate::gate::{Gate, Scope};
use crate::step::Step;

pub(crate) const NEWLY_LOST_KEY: &str = "newly-lost";
pub(crate) const RISKY_SETTING_KEY: &str = "risky-setting";
pub(crate) const OPERATOR_CRDS_KEY: &str = "operator-crds";
pub(crate) const STORED_LOGS_KEY: &str = "stored-logs";

/// What a cost of every restart consists of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RestartCost {
    Outage,
    /// It is the merge that restarts the pods, so no gate excuses this.
    LostLogs,
}

/// A reason not to merge, or a reason why the outcome is uncertain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Concern {
    /// The name for `--accept`. Users have it in their CI jobs, so it never changes.
    pub(crate) key: &'static str,
    /// `None` unless every restart of the cluster costs this, with or without the change.
    pub(crate) restart_cost: Option<RestartCost>,
    pub(crate) verdict: PlanVerdict,
    /// The clause that follows "Don't merge yet" in the headline.
    pub(crate) summary: String,
    /// Whether the summary is a sentence of its own instead, as those of the configuration's rules are.
    pub(crate) is_summary_a_sentence: bool,
    pub(crate) explanation: String,
    /// When it is harmless, as the clause after "if". An explanation never names `--accept`, which the site lacks.
    pub(crate) exception: Option<&'static str>,
    /// The steps that avoid the problem, in order; empty if there are none.
    pub(crate) steps: Vec<Step>,
    /// Whether simulating the upgrade still gives a meaningful result.
    pub(crate) can_simulate: bool,
    /// Whether the problem is inherent in the change, so that no order of steps avoids it.
    pub(crate) is_unavoidable: bool,
    /// Whether it also counts for a single file, which is otherwise only explained.
    pub(crate) is_fatal: bool,
    pub(crate) page: Option<SitePage>,
}

/// Creates a concern with the verdict that the change makes the cluster worse.
pub(crate) fn regression(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    Concern {
        key,
        restart_cost: None,
        verdict: PlanVerdict::Worse,
        summary: summary.into(),
        is_summary_a_sentence: false,
        explanation: explanation.into(),
        exception: None,
        steps: Vec::new(),
        can_simulate: true,
        is_unavoidable: false,
        is_fatal: false,
        page: None,
    }
}

/// Creates a concern about something that the input doesn't show.
pub(crate) fn open_question(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    Concern { verdict: PlanVerdict::Unknown, ..regression(key, summary, explanation) }
}

impl Concern {
    /// Marks this as a cost of every restart. It gets a key of its own, so that accepting the cost doesn't
    /// accept a change that causes the same.
    pub(crate) fn usual_if(self, is_usual: bool, key: &'static str, cost: RestartCost) -> Self {
        if is_usual { Self { key, restart_cost: Some(cost), ..self } } else { self }
    }

    pub(crate) const fn scope(&self) -> Scope {
        if self.restart_cost.is_some() { Scope::Restart } else { Scope::Change }
    }

    pub(crate) fn passes(&self, gate: &Gate) -> bool {
        gate.accepts(self.key) || gate.excuses_usual_outages() && self.is_usual_outage()
    }

    pub(crate) fn is_usual_outage(&self) -> bool {
        self.restart_cost == Some(RestartCost::Outage)
    }

    pub(crate) fn acceptable_if(self, exception: &'static str) -> Self {
        Self { exception: Some(exception), ..self }
    }

    /// Moves the exception into the explanation, with what the audience can do about it.
    pub(crate) fn addressed_to(mut self, audience: Audience) -> Self {
        let Some(exception) = self.exception.take() else { return self };
        self.explanation += &match audience {
            Audience::CommandLine => format!(" Use --accept {} if {exception}.", self.key),
            Audience::Site => format!(" You can ignore this if {exception}."),
        };
        self
    }

    pub(crate) fn with_step(mut self, step: Step) -> Self {
        self.steps.push(step);
        self
    }

    pub(crate) fn with_steps(mut self, steps: &[impl AsRef<str>]) -> Self {
        self.steps.extend(steps.iter().map(|step| Step::from(step.as_ref())));
        self
    }

    pub(crate) fn explained_on(self, page: Option<SitePage>) -> Self {
        Self { page, ..self }
    }

    pub(crate) fn fatal(self) -> Self {
        Self { is_fatal: true, ..self }
    }

    pub(crate) fn without_simulation(self) -> Self {
        Self { can_simulate: false, ..self }
    }
}
