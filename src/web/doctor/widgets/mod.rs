//! Small components that the parts of My cluster share.

pub(super) mod drawing;
pub(super) mod folds;
pub(super) mod prose;
pub(super) mod virtual_table;
