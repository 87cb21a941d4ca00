//! Whether pushes and queries work at one instant, and what has become of the log lines.

pub(crate) mod errors;
#[doc(hidden)]
pub mod faults;
#[doc(hidden)]
pub mod lines;
pub mod reachability;
#[doc(hidden)]
pub mod reasons;
#[doc(hidden)]
pub mod status;
pub(crate) mod usual_tokens;
pub mod verdicts;
