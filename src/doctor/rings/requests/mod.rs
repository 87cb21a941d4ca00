//! Findings about whether pushes and queries work, and if they don't, why.

pub(super) mod assessment;
mod forget;
mod partitions;
pub(super) mod service;
