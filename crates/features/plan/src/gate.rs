//! Decides which of a plan's findings fail a CI job.

use serde::Serialize;

use super::PlanVerdict;

/// What a finding is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Scope {
    /// This change causes it.
    Change,
    /// Every restart of this cluster costs this, with or without the change.
    Restart,
}

/// The findings that fail the gate.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum FailOn {
    /// Only what the change makes worse, and lost logs.
    Worse,
    /// Also an outage that every restart of the cluster causes.
    #[default]
    Any,
}

/// The user's rules for letting a change pass. By default, every finding fails.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Gate {
    fail_on: FailOn,
    accepted_keys: Vec<String>,
}

impl Gate {
    pub fn new(fail_on: FailOn, accepted_keys: Vec<String>) -> Self {
        Self { fail_on, accepted_keys }
    }

    pub(crate) fn accepts(&self, key: &str) -> bool {
        self.accepted_keys.iter().any(|accepted| accepted.eq_ignore_ascii_case(key))
    }

    pub(crate) fn excuses_usual_outages(&self) -> bool {
        self.fail_on == FailOn::Worse
    }
}

/// Combines verdicts. A known problem outweighs an open question.
pub(crate) fn worst_verdict(verdicts: impl IntoIterator<Item = PlanVerdict>) -> PlanVerdict {
    let severity = |verdict: &PlanVerdict| match verdict {
        PlanVerdict::Safe => 0,
        PlanVerdict::Unknown => 1,
        PlanVerdict::Worse => 2,
    };
    verdicts.into_iter().max_by_key(severity).unwrap_or(PlanVerdict::Safe)
}
