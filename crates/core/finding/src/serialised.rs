//! The levels that reports on logs and on configs carry, and whose JSON names other tools depend on. Convert
//! them to a [`Verdict`] to show them or to rank them.

use serde::{Deserialize, Serialize};

use super::verdict::Verdict;

impl From<Urgency> for Verdict {
    fn from(urgency: Urgency) -> Self {
        match urgency {
            // A log doesn't show everything, so a log without problems proves nothing.
            Urgency::Unknown | Urgency::NothingFound | Urgency::Look => Self::CantTell,
            Urgency::Harmless => Self::Harmless,
            Urgency::Wait => Self::Wait,
            Urgency::Act => Self::Act,
        }
    }
}

impl From<Verdict> for Urgency {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Act | Verdict::NoSpare => Self::Act,
            Verdict::Wait => Self::Wait,
            Verdict::CantTell => Self::Look,
            Verdict::Harmless | Verdict::Healthy => Self::Harmless,
        }
    }
}

/// The urgency of a log line, an incident or a whole log. Greater is more urgent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Urgency {
    /// Nothing was recognised.
    #[default]
    Unknown,
    /// For whole logs: no lasting problem. A log does not show everything, so something may still fail.
    NothingFound,
    /// For lines: nothing to do.
    Harmless,
    /// Usually harmless, but that has to be confirmed with evidence from outside the log.
    Look,
    /// Expected to be temporary. The finding says what to wait for.
    Wait,
    /// Action is needed. The finding says what to do first.
    Act,
}

impl Urgency {
    /// The urgency of a whole log, from the most urgent verdict on its lines.
    pub fn of_log(worst: Option<Verdict>) -> Self {
        match worst {
            None => Self::Unknown,
            Some(verdict) if verdict.needs_attention() => verdict.into(),
            // A log with only harmless lines doesn't prove that the cluster is healthy.
            Some(_) => Self::NothingFound,
        }
    }

    /// The identifier used in JSON.
    pub const fn key(self) -> &'static str {
        match self {
            Self::NothingFound => "nothing-found",
            _ => self.name(),
        }
    }

    /// The identifier, with spaces between its words.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::NothingFound => "nothing found",
            Self::Harmless => "harmless",
            Self::Look => "look",
            Self::Wait => "wait",
            Self::Act => "act",
        }
    }

    /// The label shown to the user: that of the verdict, or why a log gives none.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Unknown => "Nothing recognised",
            Self::NothingFound => "Nothing found",
            Self::Harmless => Verdict::Harmless.title(),
            Self::Look => Verdict::CantTell.title(),
            Self::Wait => Verdict::Wait.title(),
            Self::Act => Verdict::Act.title(),
        }
    }
}

impl From<Severity> for Verdict {
    fn from(severity: Severity) -> Self {
        Urgency::from(severity).into()
    }
}

impl From<Severity> for Urgency {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Note => Self::Harmless,
            Severity::Look => Self::Look,
            Severity::Act => Self::Act,
        }
    }
}

/// The severity of a config rule, lowest first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// Informational only.
    #[default]
    Note,
    /// May be intended, but should be checked.
    Look,
    /// Something fails, or will fail.
    Act,
}

impl Severity {
    /// The identifier used in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Note => "note",
            Self::Look => "look",
            Self::Act => "act",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_severity_has_the_label_of_its_verdict() {
        let severities = [Severity::Note, Severity::Look, Severity::Act];
        assert_eq!(severities.map(Verdict::from), [Verdict::Harmless, Verdict::CantTell, Verdict::Act]);
        for severity in severities {
            assert_eq!(Urgency::from(severity).title(), Verdict::from(severity).title());
        }
    }
}
