//! Small components that the parts of My cluster share.

pub(super) mod command;
pub(super) mod drawing;
pub(super) mod fold;
pub(super) mod links;
pub(super) mod menu;
pub(super) mod picture;
pub(super) mod prose;
pub(super) mod virtual_table;
