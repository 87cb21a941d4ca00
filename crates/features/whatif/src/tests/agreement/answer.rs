//! The kind of an outcome: what a reader takes from it, without its seconds and its spares.

use ringside_change::outcome::{EventOutcome, LineOutcome, RequestLevel, RequestOutcome, Unsimulated};
use ringside_engine::sim::Repair;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Answer {
    pub(super) pushes: Requests,
    pub(super) queries: Requests,
    pub(super) lines: LineOutcome,
    pub(super) awaits: Option<Repair>,
    pub(super) unsimulated: Option<Unsimulated>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Requests {
    Work,
    Retry,
    LackLogs,
    MayFail,
    /// Some or all of them, until the cluster has recovered by itself.
    Fail,
    FailUntil(Repair),
}

impl Answer {
    pub(super) const fn new(pushes: Requests, queries: Requests, lines: LineOutcome) -> Self {
        Self { pushes, queries, lines, awaits: None, unsimulated: None }
    }

    pub(super) const fn awaiting(self, repair: Repair) -> Self {
        Self { awaits: Some(repair), ..self }
    }

    pub(super) const fn without(self, part: Unsimulated) -> Self {
        Self { unsimulated: Some(part), ..self }
    }
}

impl From<RequestOutcome> for Requests {
    fn from(requests: RequestOutcome) -> Self {
        match requests.level {
            RequestLevel::Work | RequestLevel::NoSpare => Self::Work,
            RequestLevel::Retried => Self::Retry,
            RequestLevel::Incomplete => Self::LackLogs,
            RequestLevel::Unknown => Self::MayFail,
            RequestLevel::SomeFail | RequestLevel::Fail => {
                requests.until.map_or(Self::Fail, |until| Self::FailUntil(until.repair()))
            }
        }
    }
}

impl From<EventOutcome> for Answer {
    fn from(outcome: EventOutcome) -> Self {
        Self {
            pushes: outcome.pushes.into(),
            queries: outcome.queries.into(),
            // Whether a line arrives in the very second in which a pod leaves is chance.
            lines: if outcome.lines == LineOutcome::NewHidden { LineOutcome::Safe } else { outcome.lines },
            awaits: outcome.awaits,
            unsimulated: outcome.unsimulated,
        }
    }
}
