//! `ServiceGap`: requests that fail before they reach the ring.

use std::time::Duration;

use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum GapCause {
    OnlyPodStops,
    AllGatewaysStop,
    /// The Service also sends requests to pods that aren't ready.
    UnreadyPods,
}

/// The requests that fail because the pods of one component don't accept them.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ServiceGap {
    /// The chart's name for the component, such as `queryFrontend`.
    pub(crate) component: &'static str,
    pub(crate) cause: GapCause,
    pub(crate) periods: Vec<FailurePeriod>,
    /// Whether a restart of today's cluster costs as much.
    pub(crate) is_usual: bool,
}

impl ServiceGap {
    pub(crate) fn duration(&self, kind: RequestKind) -> Duration {
        self.periods.iter().filter(|period| period.what == kind).map(|period| period.to - period.from).sum()
    }
}
