//! Parses YAML as people paste it, and explains what is wrong with it.

pub(super) mod encoded;
pub(super) mod error;
pub(super) mod indent;
pub(super) mod paste;
mod template_mask;
pub(super) mod yaml;
