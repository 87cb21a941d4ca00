//! Pictures and tables of real clusters.

pub mod observed;
pub mod partitions;
pub(super) mod ring;
