//! The load on each ingester, and its limit.

pub(super) mod bars;
pub(super) mod streams;
pub(super) mod uneven;
