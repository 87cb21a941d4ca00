//! Small components that the parts of My cluster share.

pub(super) mod drawing;
pub(super) mod effects;
pub(super) mod findings;
pub(super) mod fold;
pub(super) mod prose;
pub(super) mod virtual_table;
