//! Whether pushes and queries work at one instant.

pub mod reachability;
pub(crate) mod reasons;
pub(crate) mod status;
pub mod verdicts;
