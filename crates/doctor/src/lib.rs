//! The doctor, which powers the "My cluster" view and `ringside check`: it diagnoses what is wrong with a
//! ring, a log or a configuration, why, and what to do.

pub mod case;
mod changed_keys;
pub mod config;
pub mod finding;
pub mod input;
pub mod logs;
pub mod rings;
