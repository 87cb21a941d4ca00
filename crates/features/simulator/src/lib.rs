//! The model behind the Simulate page, without its UI: runs that a user can play, inject faults into, branch
//! and share.
//!
//! This crate uses neither the browser nor a real clock. The web UI passes in the elapsed time and the work
//! budget.
//!
//! Start at `playback/mod.rs`.

// For a file that the tests of another crate also compile.
#[cfg(test)]
extern crate self as ringside_simulator;

pub mod actions;
pub mod clock;
pub mod health;
pub mod messages;
pub mod metrics;
pub mod narration;
pub mod playback;
pub mod pods;
pub mod run;
pub mod setup;
pub mod share;
pub mod story;
pub mod view;

pub use clock::{PlaybackClock, Speed};
pub use health::verdicts::{PushOutcomeCache, RequestVerdict, Verdicts};
pub use playback::run_until::{SearchHit, StopCondition};
pub use playback::{FrameResult, Simulator, SimulatorError};
pub use run::branch::Branch;
pub use run::log_store::LogStore;
pub use run::record::RunRecord;
pub use view::series::{Sample, Series};

#[cfg(test)]
mod tests;
