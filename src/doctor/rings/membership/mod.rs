//! Findings about the membership of the ring and of memberlist.

mod absent;
mod address;
pub(super) mod counts;
mod duplicates;
pub(super) mod read_only;
mod split;
pub(super) mod structure;
mod transient;
