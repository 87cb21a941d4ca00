//! Simulate without its user interface: runs that a user plays, breaks, branches and shares.
//!
//! Nothing here uses the browser or a clock. The page says how much time has passed and how much work may be done.

pub mod actions;
pub(crate) mod clock;
pub mod health;
pub mod narration;
pub mod playback;
pub mod run;
pub mod setup;
pub mod share;
pub mod story;
pub mod view;

pub use clock::{PlaybackClock, Speed};
pub use health::verdicts::{PushOutcomeCache, RequestVerdict, Verdicts, verdicts};
pub use playback::run_until::{SearchHit, StopCondition};
pub use playback::{FrameResult, Simulator, SimulatorError};
pub use run::branch::Branch;
pub use run::log_store::LogStore;
pub use run::record::RunRecord;
pub use view::series::{Sample, Series};
pub use view::snapshot::observe_ring;

#[cfg(test)]
mod tests;
