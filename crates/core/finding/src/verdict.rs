//! The scale on which all findings are ranked and labelled, whether they come from rings, logs or configs.

use ringside_engine::loki::service::Availability;

/// What the user should do, most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Verdict {
    /// Something fails, or will not recover by itself.
    Act,
    /// Requests succeed, but they will fail if one more instance is lost.
    NoSpare,
    /// The cluster will recover by itself. The finding says when.
    Wait,
    /// The input isn't enough for a verdict. The finding says which input to add.
    CantTell,
    /// The symptom looks worse than it is.
    Harmless,
    Healthy,
}

impl Verdict {
    /// The identifier used in JSON.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Act => "act",
            Self::NoSpare => "no-spare",
            Self::Wait => "wait",
            Self::CantTell => "cant-tell",
            Self::Harmless => "harmless",
            Self::Healthy => "healthy",
        }
    }

    /// The label shown in the web UI, in the terminal and in tickets.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Act => "Act now",
            Self::NoSpare => "Degraded",
            Self::Wait => "Wait",
            Self::CantTell => "Check",
            Self::Harmless => "Harmless",
            Self::Healthy => "Healthy",
        }
    }

    /// Whether the user has anything to do, to wait for or to check.
    pub const fn needs_attention(self) -> bool {
        !matches!(self, Self::Harmless | Self::Healthy)
    }

    pub fn is_more_urgent_than(self, other: Self) -> bool {
        self < other
    }

    /// Lowers the urgency to `limit`, if it is above it.
    pub fn at_most(self, limit: Self) -> Self {
        if self.is_more_urgent_than(limit) { limit } else { self }
    }
}

impl From<Availability> for Verdict {
    fn from(availability: Availability) -> Self {
        match availability {
            Availability::Fails => Self::Act,
            Availability::NoSpare => Self::NoSpare,
            Availability::Works => Self::Healthy,
        }
    }
}
