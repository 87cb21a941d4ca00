//! Detects what a file or a pasted text is, and opens it.

pub mod archive;
pub mod excerpt;
pub mod file;
pub mod kind;
#[cfg(test)]
mod release_tests;
pub mod saved;
pub mod sections;
mod typography;
pub mod unsupported;

/// What My cluster calls a pasted text. Further ones get a number.
pub const PASTE_NAME: &str = "your paste";
