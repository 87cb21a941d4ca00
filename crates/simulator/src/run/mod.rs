//! One run, and what is recorded while it advances: logs, samples and failures.

pub(crate) mod branch;
pub mod health_history;
pub(crate) mod line_history;
pub mod log_store;
mod observed_failures;
pub(crate) mod ownership;
pub(super) mod pod_events;
pub(crate) mod record;
