//! The engine's integration tests: replays of real processes, conformance with the Go code, merge laws,
//! reference models, and HTTP endpoint responses.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod behaviour;
mod captures;
mod cluster;
mod conformance;
mod convergence;
mod fast_paths;
mod merge_laws;
mod models;
mod pages;
mod restarts;
mod settled;
mod sim_pages;
mod swarm;
mod timelines;
