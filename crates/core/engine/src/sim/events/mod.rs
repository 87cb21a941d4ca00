//! The event queue that drives a simulation, and the journal that records what happened.

pub(super) mod event;
pub(super) mod heartbeat_trace;
pub(super) mod journal;
pub(super) mod prefetch;
pub(super) mod scheduler;
