//! Access to a real cluster: finds its status endpoints, parses their responses, keeps their history, and
//! explains why a request failed and what to do about it.
//!
//! Start at `endpoints/ring/mod.rs`, which parses a ring. `facts/` has what is known of a cluster.

// For a file that the tests of another crate also compile.
#[cfg(test)]
extern crate self as ringside_cluster;

pub mod access;
#[doc(hidden)]
pub mod answers;
#[doc(hidden)]
pub mod command;
pub mod compare;
mod compat;
#[doc(hidden)]
pub mod counters;
pub mod endpoints;
#[doc(hidden)]
pub mod facts;
#[doc(hidden)]
pub mod follow;
pub mod history;
pub mod pasted;
pub mod platform;
pub mod pod_list;
pub mod poller;
pub mod recording;
#[doc(hidden)]
pub mod rhythm;
pub mod ring_kind;
#[doc(hidden)]
pub mod rollout;
#[doc(hidden)]
pub mod services;
pub mod settings;
#[doc(hidden)]
pub mod shape;
#[doc(hidden)]
pub mod silences;
#[doc(hidden)]
pub mod traffic;
#[doc(hidden)]
pub mod upgrade;
#[doc(hidden)]
pub mod version;
pub mod watch;
#[doc(hidden)]
pub mod write_counts;
#[doc(hidden)]
pub mod writes;

#[doc(hidden)]
pub use crate::compat::in_cluster::*;
