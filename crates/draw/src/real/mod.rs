//! Diagrams of real clusters, as opposed to simulated ones.

#[doc(hidden)]
pub mod live;
pub mod observed;
pub mod partitions;
pub(super) mod ring;
