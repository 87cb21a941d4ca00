//! Finds Loki's settings in a file: in wrappers, Helm values, flags and compose files.

pub(super) mod compose;
pub(super) mod file;
pub(super) mod flags;
pub(super) mod helm_set;
pub(super) mod product;
pub(super) mod recognise;
pub(super) mod unread;
pub(super) mod wrapper;
