//! Checks whether pushes and queries work, and if they don't, why.

pub(super) mod arrival;
pub(super) mod assessment;
pub(super) mod counters;
pub(super) mod disk;
pub(super) mod forget;
mod losses;
pub(super) mod partitions;
pub(super) mod quorum;
pub(super) mod service;
mod undecided;
pub(super) mod undelivered;
pub(super) mod writes;
