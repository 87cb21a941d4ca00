//! Formats and parses `StopCondition`s, for display and for links.

use std::fmt;
use std::str::FromStr;

use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;

use super::StopCondition;

/// The error for text that isn't a valid stop condition.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{text:?} is not a condition; use push-fails, query-fails, served, views-agree, milestone, unhealthy:ID, \
     suspected:POD, log:TEXT or at:1m30s"
)]
pub struct ParseConditionError {
    pub text: String,
}

impl fmt::Display for StopCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FirstFailedPush => f.write_str("a push fails"),
            Self::FirstFailedQuery => f.write_str("a query fails"),
            Self::Served => f.write_str("pushes and queries work again"),
            Self::ViewsAgree => f.write_str("all copies of the ring agree"),
            Self::Unhealthy { id } => write!(f, "any member sees {id} as UNHEALTHY"),
            Self::Suspected { pod } => write!(f, "any member suspects {pod}"),
            Self::LogLine { text } => write!(f, "a log line contains “{text}”"),
            Self::At(at) => write!(f, "it is {}", at.format_compact()),
            Self::NextMilestone => f.write_str("something interesting happens"),
        }
    }
}

impl StopCondition {
    /// The message for a condition that wasn't met. `reason` says why the search ended.
    pub(crate) fn not_met_message(&self, reason: &str) -> String {
        match self {
            Self::Served => "Waiting won’t help: this doesn’t end by itself.".to_owned(),
            Self::NextMilestone => {
                "Nothing more will happen within an hour unless you change something. The run stays here."
                    .to_owned()
            }
            _ => format!("It did not come to this ({reason}): {self}."),
        }
    }

    /// Formats the condition as it appears in a link's query string, such as `unhealthy:loki-1`.
    /// [`Self::from_str`] parses this form.
    #[cfg(test)]
    pub(crate) fn to_query_value(&self) -> String {
        match self {
            Self::FirstFailedPush => "push-fails".into(),
            Self::FirstFailedQuery => "query-fails".into(),
            Self::Served => "served".into(),
            Self::ViewsAgree => "views-agree".into(),
            Self::Unhealthy { id } => format!("unhealthy:{id}"),
            Self::Suspected { pod } => format!("suspected:{pod}"),
            Self::LogLine { text } => format!("log:{text}"),
            Self::At(at) => format!("at:{}", ringside_engine::sim::GoDuration(at.since(Instant::START))),
            Self::NextMilestone => "milestone".into(),
        }
    }
}

impl FromStr for StopCondition {
    type Err = ParseConditionError;

    fn from_str(text: &str) -> Result<Self, ParseConditionError> {
        let invalid = || ParseConditionError { text: text.chars().take(80).collect() };
        Ok(match text {
            "push-fails" => Self::FirstFailedPush,
            "query-fails" => Self::FirstFailedQuery,
            "served" => Self::Served,
            "views-agree" => Self::ViewsAgree,
            "milestone" => Self::NextMilestone,
            _ => match text.split_once(':').filter(|(_, argument)| !argument.is_empty()) {
                Some(("unhealthy", id)) => Self::Unhealthy { id: id.into() },
                Some(("suspected", pod)) => Self::Suspected { pod: pod.into() },
                Some(("log", text)) => Self::LogLine { text: text.into() },
                Some(("at", at)) => Self::At(Instant::START + duration::parse(at).map_err(|_| invalid())?),
                _ => return Err(invalid()),
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_round_trip_through_their_link_notation() {
        let conditions = [
            StopCondition::FirstFailedPush,
            StopCondition::FirstFailedQuery,
            StopCondition::Served,
            StopCondition::ViewsAgree,
            StopCondition::Unhealthy { id: "loki-1".into() },
            StopCondition::Suspected { pod: "loki:1".into() },
            StopCondition::LogLine { text: "msg=\"a: b\"".into() },
            StopCondition::At(Instant::from_nanos(90_000_000_001)),
            StopCondition::NextMilestone,
        ];
        for condition in conditions {
            assert_eq!(condition.to_query_value().parse::<StopCondition>().unwrap(), condition);
        }
    }

    #[test]
    fn an_invalid_condition_is_rejected_with_the_allowed_forms() {
        for text in ["", "push", "log:", "unhealthy:", "at:soon", "at:"] {
            let error = text.parse::<StopCondition>().unwrap_err().to_string();
            assert!(error.contains("views-agree"), "{error}");
        }
    }
}
