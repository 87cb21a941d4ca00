//! Ringside: the hash ring of Grafana Loki, rebuilt so that it answers bit for bit like the real code.
//!
//! | module | what it holds |
//! | --- | --- |
//! | [`simulator`] | Simulate: runs that a user plays, breaks, branches and shares |
//! | [`whatif`] | What if: questions about a ring, answered in numbers |
//! | [`plan`] | Before you merge: what a change of Helm values will do |
//! | [`drill`] | Drills: an incident, one decision, and its score |
//! | [`figure`] | a running cluster to embed in other pages |
//! | [`doctor`] | My cluster: what is wrong with a ring, a log or a configuration, and what to do |
//! | [`draw`] | a cluster as plain data, and diagrams of it as plain shapes |
//! | [`cluster`] | a real cluster: its endpoints, and their history |
//! | [`sim`] | the engine: a whole cluster in virtual time |
//! | [`loki`] | what Loki adds to dskit: labels, stream keys, stream sharding, the push quorum |
//! | [`dskit`] | the ring, memberlist, the key-value store, lifecyclers |
//! | [`base`] | time, seeded random numbers, Go's formats, text |
//! | `web` | the web UI, and the only module that uses the browser (feature `web`) |
//!
//! These modules keep working from release to release, and gain no items. The hidden `internal` modules, here
//! and in `ringside_engine`, are for Ringside’s own programs, and may change at any time.
//!
//! ARCHITECTURE.md says which module may use which, and where to start reading.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests also cover the released methods"))]

mod change;
pub mod cluster;
mod compat;
pub mod doctor;
pub mod draw;
pub mod drill;
pub mod figure;
#[doc(hidden)]
pub mod internal;
pub mod plan;
pub mod simulator;
#[cfg(test)]
mod snapshots;
#[cfg(test)]
mod sweep;
#[cfg(feature = "web")]
pub mod web;
pub mod whatif;

#[doc(hidden)]
pub use compat::{diagnose, lab};
#[doc(inline)]
pub use ringside_engine::{base, dskit, loki, sim};
