//! What an address leads to. The picture, the status rows, the headline and `check` all start from this.

use ringside_engine::base::time::WallTime;

use crate::access::address::pod_in_path;
use crate::watch::{Source, SourceKind};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AddressKind {
    OneProcess,
    /// A gateway or a Service, whose answers can't all be from one process.
    Several,
    /// A gateway in front of healthy pods looks like one process, so it is treated like `Several`.
    Unknown,
}

impl AddressKind {
    /// What is known before its rings are compared. `/config` proves nothing, because the chart's gateway forwards it
    /// to any pod.
    pub(super) fn of(source: &Source, at: WallTime) -> Self {
        let metrics = source.history.metrics_at(at);

        if source.kind == SourceKind::Given
            || pod_in_path(&source.address).is_some()
            || source.own_id(at).is_some()
        {
            Self::OneProcess
        } else if metrics.is_some_and(|metrics| metrics.counters.leads_to_several()) {
            Self::Several
        } else if metrics.is_some() || source.metrics.is_some() {
            Self::OneProcess
        } else {
            Self::Unknown
        }
    }

    pub const fn is_one_process(self) -> bool {
        matches!(self, Self::OneProcess)
    }
}
