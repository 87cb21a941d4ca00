//! Simulates Loki's clients: their pushes and queries, and the accounting of lost log lines.

pub(super) mod ledger;
pub(super) mod requests;
pub(super) mod workload;
