//! Simulates Loki's clients: their pushes and queries, and the accounting of lost log lines.

pub(crate) mod gateway;
pub(super) mod ledger;
mod lone_pods;
pub(crate) mod requests;
pub(crate) mod service;
pub(crate) mod traced;
pub(super) mod workload;
