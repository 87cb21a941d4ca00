//! Fixtures and snapshots of whole pictures.

pub(super) mod fixtures;
pub(super) mod scene_text;
mod snapshots;
