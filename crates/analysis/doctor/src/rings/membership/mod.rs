//! Checks who is in the ring and in memberlist.

pub(super) mod absent;
pub(super) mod counts;
pub(super) mod duplicates;
pub(super) mod gateway;
pub(super) mod join;
pub(super) mod rollout;
pub(super) mod split;
pub(super) mod structure;
pub(super) mod transient;
pub(crate) mod upgrade;
