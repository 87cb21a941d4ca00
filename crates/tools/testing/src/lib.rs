//! What the tests of all crates share: `sweep` sizes the long ones, and `snapshots` compares texts with saved ones.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

pub mod printed_steps;
pub mod snapshots;
pub mod sweep;
pub mod templates;
