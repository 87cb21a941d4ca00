//! One run, and what is recorded while it advances: logs, samples and failures.

pub mod branch;
pub mod health_history;
pub(crate) mod line_history;
pub mod log_store;
mod observed_failures;
pub mod ownership;
pub(super) mod pod_events;
pub mod record;
pub mod scrapes;
