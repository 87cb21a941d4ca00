//! Rehearses the alert rules of `content/alerts/` with the real `promtool`, on simulated and recorded outages.

#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod disk;
mod flushes;
mod promtool;
mod recorded;
mod scrape;
mod simulated;
