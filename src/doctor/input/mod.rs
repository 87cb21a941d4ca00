//! Detects what a file or a pasted text is, and opens it.

pub mod archive;
pub(crate) mod excerpt;
pub mod file;
pub mod kind;
pub(crate) mod sections;
pub mod unsupported;
