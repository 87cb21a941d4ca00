//! The model behind the Simulate page, without its UI: runs that a user can play, inject faults into, branch
//! and share.
//!
//! This module uses neither the browser nor a real clock. The web UI passes in the elapsed time and the work
//! budget.

// Much of this only serves the web UI, whose build reports what is really unused.
#![cfg_attr(not(feature = "web"), allow(dead_code))]

pub mod actions;
pub(crate) mod clock;
pub mod health;
pub(crate) mod messages;
pub mod narration;
pub mod playback;
pub(crate) mod pods;
pub mod run;
pub mod setup;
pub mod share;
pub mod story;
pub mod view;

pub use clock::{PlaybackClock, Speed};
pub use health::verdicts::{PushOutcomeCache, RequestVerdict, Verdicts, compute_verdicts};
pub use playback::run_until::{SearchHit, StopCondition};
pub use playback::{FrameResult, Simulator, SimulatorError};
pub use run::branch::Branch;
pub use run::log_store::LogStore;
pub use run::record::RunRecord;
pub use view::series::{Sample, Series};
pub use view::snapshot::observe_ring;

#[cfg(test)]
mod tests;
