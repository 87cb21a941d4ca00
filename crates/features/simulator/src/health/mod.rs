//! Whether pushes and queries work at one instant, and what has become of the log lines.

pub(crate) mod errors;
pub mod faults;
pub mod lines;
pub mod reachability;
pub mod reasons;
pub mod status;
pub(crate) mod usual_tokens;
pub mod verdicts;
