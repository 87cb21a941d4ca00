//! The queue of events that drives a run, and the journal of what happened.

pub(super) mod event;
pub(super) mod heartbeat_trace;
pub(super) mod journal;
pub(super) mod prefetch;
pub(super) mod scheduler;
