//! Fixtures and snapshot tests of whole diagrams.

pub(super) mod fixtures;
pub(super) mod scene_text;
mod snapshots;
