//! Examines logs, configurations and ring pages, and says what is wrong, why, and what to do.

pub mod case;
mod changed_keys;
pub mod config;
pub mod finding;
pub mod input;
pub mod logs;
pub mod rings;
