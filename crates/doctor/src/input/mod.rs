//! Detects what a file or a pasted text is, and opens it.

pub mod archive;
pub(crate) mod excerpt;
pub mod file;
pub mod kind;
#[cfg(test)]
mod release_tests;
pub(crate) mod sections;
pub mod unsupported;
