//! Whether pushes and queries work at one instant.

pub mod reachability;
pub mod verdicts;
