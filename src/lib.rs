//! Ringside: the hash ring of Grafana Loki, rebuilt so that it answers bit for bit like the real code.
//!
//! Nine rooms, lowest first; a room may use those before it, never those after it (`tests/tidy/` holds them to it):
//!
//! | room | what |
//! | --- | --- |
//! | [`base`] | time, chance by name, log lines, Go's quirks, words for numbers |
//! | [`dskit`] | the ring, memberlist, its key-value store, lifecyclers |
//! | [`loki`] | what Loki adds: label sets, keys, stream sharding, its push quorum |
//! | [`sim`] | a whole cluster in virtual time; scenarios, the swarm, convergence |
//! | [`cluster`] | a real cluster: its pages, where they are, their history |
//! | [`draw`] | a cluster at one instant as plain data, and pictures of it as plain shapes |
//! | [`diagnose`] | what is wrong with a ring, a log or a configuration, and what to do |
//! | [`lab`] | runs and their branches, a clock, searching, settings, links |
//! | `web` | the application: the only room that knows the browser (feature `web`) |

pub mod base;
pub mod cluster;
mod compat;
pub mod doctor;
pub mod draw;
pub mod drill;
pub mod dskit;
pub mod figure;
pub mod loki;
pub mod plan;
pub mod sim;
pub mod simulator;
#[cfg(feature = "web")]
pub mod web;
pub mod whatif;

#[doc(hidden)]
pub use compat::{diagnose, lab};
