//! The explainers about limits, which Loki divides among the members of a ring.

mod admission;
pub(super) mod rate;
pub(super) mod streams;
#[cfg(test)]
mod tests;
