//! What a cluster survives, which change helps most, and the steps to it. It decides from `ClusterFacts`, and leaves
//! links, pages and JSON to What if.
//!
//! Start at `table.rs`.

pub mod difference;
pub mod new_losses;
pub mod remedy;
pub mod runs;
pub mod steps;
pub mod table;
pub mod verdict;
