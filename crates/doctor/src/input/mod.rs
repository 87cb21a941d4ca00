//! Detects what a file or a pasted text is, and opens it.

pub mod archive;
#[doc(hidden)]
pub mod excerpt;
pub mod file;
pub mod kind;
#[cfg(test)]
mod release_tests;
#[doc(hidden)]
pub mod saved;
#[doc(hidden)]
pub mod sections;
pub mod unsupported;

/// What My cluster calls a pasted text. Further ones get a number.
#[doc(hidden)]
pub const PASTE_NAME: &str = "your paste";
