//! Findings about heartbeats and clocks.

pub(super) mod clock;
pub(super) mod history;
pub(super) mod skew;
pub(super) mod stale;
