//! Diagrams of real clusters, as opposed to simulated ones.

pub mod live;
pub mod observed;
pub mod partitions;
pub(super) mod ring;
