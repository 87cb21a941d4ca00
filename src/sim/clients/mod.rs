//! Loki's clients: their pushes and queries, and which log lines get lost.

pub(super) mod ledger;
pub(super) mod requests;
pub(super) mod workload;
