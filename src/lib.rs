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
//! These modules keep working from release to release, and gain no items. Most are crates in `crates/`. Those crates'
//! own names, and items that are hidden from this documentation, are for Ringside itself and may change at any time.
//!
//! ARCHITECTURE.md says which crate uses which, and where to start reading.

mod compat;
#[cfg(feature = "web")]
pub mod web;
pub mod whatif;

#[doc(hidden)]
pub use compat::{diagnose, lab};
#[doc(inline)]
pub use ringside_cluster as cluster;
#[doc(inline)]
pub use ringside_doctor as doctor;
#[doc(inline)]
pub use ringside_draw as draw;
#[doc(inline)]
pub use ringside_drill as drill;
#[doc(inline)]
pub use ringside_engine::{base, dskit, loki, sim};
#[doc(inline)]
pub use ringside_figure as figure;
#[doc(inline)]
pub use ringside_plan as plan;
#[doc(inline)]
pub use ringside_simulator as simulator;
