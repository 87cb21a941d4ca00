//! The doctor, which powers the "My cluster" view and `ringside check`: it diagnoses what is wrong with a
//! ring, a log or a configuration, why, and what to do.
//!
//! Start at `case/mod.rs`, where the page and the CLI enter.

pub mod case;
mod encoding;
pub mod input;
pub mod logs;
pub mod rings;
mod role;
pub mod runbook;
pub mod watch;
