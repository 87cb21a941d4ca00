//! Whether pushes and queries work, and why not.

mod partitions;
pub(super) mod service;
mod unreachable;
