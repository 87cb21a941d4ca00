//! One run, and what is recorded while it advances: logs, samples and failures.

#[doc(hidden)]
pub mod branch;
pub mod health_history;
pub(crate) mod line_history;
pub mod log_store;
mod observed_failures;
#[doc(hidden)]
pub mod ownership;
pub(super) mod pod_events;
#[doc(hidden)]
pub mod record;
#[doc(hidden)]
pub mod scrapes;
