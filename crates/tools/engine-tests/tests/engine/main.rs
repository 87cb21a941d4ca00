//! The engine's integration tests: replays of real processes, conformance with the Go code, merge laws and
//! reference models.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod behaviour;
mod captures;
mod catalog;
mod cluster;
mod conformance;
mod controller;
mod convergence;
mod fast_paths;
mod lines;
mod merge_laws;
mod models;
mod restarts;
mod settled;
mod swarm;
mod timelines;
mod work;
