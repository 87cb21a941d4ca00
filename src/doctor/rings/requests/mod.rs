//! Findings about whether pushes and queries work, and if they don't, why.

mod partitions;
pub(super) mod service;
mod unreachable;
