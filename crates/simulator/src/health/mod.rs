//! Whether pushes and queries work at one instant, and what has become of the log lines.

pub(crate) mod faults;
pub(crate) mod lines;
pub mod reachability;
pub(crate) mod reasons;
pub(crate) mod status;
pub(crate) mod usual_tokens;
pub mod verdicts;
