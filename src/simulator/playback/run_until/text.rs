//! Formats and parses `StopCondition`s, for display and for links.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use super::StopCondition;
use crate::base::go::duration;
use crate::base::time::Instant;
use crate::sim::GoDuration;

/// The error for text that isn't a valid stop condition.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{text:?} is not a condition; use push-fails, query-fails, served, views-agree, milestone, unhealthy:ID, \
     suspected:POD, log:TEXT or at:1m30s"
)]
pub struct ParseConditionError {
    pub text: String,
}

// The prefixes of the conditions that have a parameter.
const UNHEALTHY_PREFIX: &str = "unhealthy:";
const SUSPECTED_PREFIX: &str = "suspected:";
const LOG_PREFIX: &str = "log:";
const AT_PREFIX: &str = "at:";

impl fmt::Display for StopCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FirstFailedPush => f.write_str("a push fails"),
            Self::FirstFailedQuery => f.write_str("a query fails"),
            Self::Served => f.write_str("pushes and queries work again"),
            Self::ViewsAgree => f.write_str("all copies of the ring agree"),
            Self::Unhealthy { id } => write!(f, "any node sees {id} as UNHEALTHY"),
            Self::Suspected { pod } => write!(f, "any node suspects {pod}"),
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
    pub fn to_query_value(&self) -> String {
        match self {
            Self::FirstFailedPush => "push-fails".into(),
            Self::FirstFailedQuery => "query-fails".into(),
            Self::Served => "served".into(),
            Self::ViewsAgree => "views-agree".into(),
            Self::Unhealthy { id } => format!("{UNHEALTHY_PREFIX}{id}"),
            Self::Suspected { pod } => format!("{SUSPECTED_PREFIX}{pod}"),
            Self::LogLine { text } => format!("{LOG_PREFIX}{text}"),
            Self::At(at) => format!("{AT_PREFIX}{}", since_start(*at)),
            Self::NextMilestone => "milestone".into(),
        }
    }
}

impl FromStr for StopCondition {
    type Err = ParseConditionError;

    fn from_str(text: &str) -> Result<Self, ParseConditionError> {
        let invalid = || ParseConditionError { text: text.chars().take(80).collect() };
        let non_empty = |rest: &str| if rest.is_empty() { Err(invalid()) } else { Ok(rest.to_owned()) };
        Ok(match text {
            "push-fails" => Self::FirstFailedPush,
            "query-fails" => Self::FirstFailedQuery,
            "served" => Self::Served,
            "views-agree" => Self::ViewsAgree,
            "milestone" => Self::NextMilestone,
            _ => {
                if let Some(id) = text.strip_prefix(UNHEALTHY_PREFIX) {
                    Self::Unhealthy { id: non_empty(id)? }
                } else if let Some(pod) = text.strip_prefix(SUSPECTED_PREFIX) {
                    Self::Suspected { pod: non_empty(pod)? }
                } else if let Some(line) = text.strip_prefix(LOG_PREFIX) {
                    Self::LogLine { text: non_empty(line)? }
                } else if let Some(at) = text.strip_prefix(AT_PREFIX) {
                    Self::At(Instant::START + duration::parse(at).map_err(|_| invalid())?)
                } else {
                    return Err(invalid());
                }
            }
        })
    }
}

fn since_start(at: Instant) -> GoDuration {
    GoDuration(Duration::from_nanos(at.nanos()))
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
