//! The engine of Ringside: Loki’s hash ring, memberlist, and a whole cluster in virtual time.
//!
//! Start at `sim/simulation.rs`, or at `dskit/ring/lookup.rs` for the ring alone. Programs outside this repository
//! depend on `ringside`, which re-exports these modules.

pub mod base;
pub mod dskit;
pub mod loki;
pub mod sim;
