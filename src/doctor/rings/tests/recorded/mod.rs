//! Tests against recordings of real clusters.

pub(super) mod capture;
pub(super) mod incidents;
pub(super) mod replay;
mod watched;
