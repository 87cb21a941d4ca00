//! Tests `check -n`, `serve -n` and the simulated controller against a real Kubernetes API server. `make test-cluster` runs them.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its servers has failed")]

mod access;
mod by_hand;
mod check;
mod cli;
mod controller;
mod harness;
mod kubectl;
mod serve;
mod upgrade;
