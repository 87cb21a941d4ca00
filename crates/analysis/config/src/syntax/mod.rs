//! A tolerant YAML parser for pasted text, with errors that explain how to fix the syntax.

pub(super) mod encoded;
pub(super) mod error;
pub(super) mod excerpt;
pub(super) mod frames;
pub(super) mod indent;
pub(super) mod json;
pub(crate) mod merge;
pub(super) mod paste;
pub(super) mod repair;
pub(super) mod shell;
pub(super) mod template_mask;
pub(super) mod terraform;
pub(super) mod yaml;
