//! How input gets into My cluster: the field, dropped files, links and examples.

pub(super) mod consent;
pub(super) mod dispatch;
pub(super) mod drops;
mod examples;
pub(super) mod field;
mod hand_over;
pub(super) mod link;
pub(super) mod menu;
pub(super) mod new_ring;
pub(super) mod ring_pages;
pub(super) mod saved_pages;
pub(super) mod table;
pub(crate) mod unsaved;
