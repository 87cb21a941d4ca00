//! Findings about who is in the ring and in memberlist.

mod absent;
mod address;
pub(super) mod counts;
pub(super) mod duplicates;
pub(super) mod read_only;
mod split;
pub(super) mod structure;
pub(super) mod transient;
