//! What a change does to requests, in numbers and in words. Concerns, remedies and the report all draw on it.

pub(crate) mod format;
pub(crate) mod side_effects;
pub(crate) mod table;
