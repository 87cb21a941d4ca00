//! Tests against recordings of real clusters.

pub(super) mod capture;
pub(super) mod incidents;
mod live;
mod page;
mod repairs;
pub(super) mod replay;
mod watched;
