//! Access to a real cluster: finds its status endpoints, parses their responses, keeps their history, and
//! explains why a request failed and what to do about it.
//!
//! Start at `endpoints/ring/mod.rs`, which parses a ring. `facts/` has what is known of a cluster.

// For a file that the tests of another crate also compile.
#[cfg(test)]
extern crate self as ringside_cluster;

pub mod access;
pub mod answers;
pub mod command;
pub mod counters;
pub mod endpoints;
pub mod facts;
pub mod follow;
pub mod history;
pub mod pasted;
pub mod platform;
pub mod pod_list;
pub mod poller;
pub mod recording;
pub mod rhythm;
pub mod ring_kind;
pub mod rollout;
pub mod services;
pub mod settings;
pub mod shape;
pub mod silences;
pub mod traffic;
pub mod upgrade;
pub mod version;
pub mod watch;
pub mod write_counts;
pub mod writes;
