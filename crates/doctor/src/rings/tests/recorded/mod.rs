//! Tests against recordings of real clusters.

pub(super) mod capture;
mod gateway;
pub(super) mod incidents;
mod live;
mod page;
mod repairs;
pub(super) mod replay;
mod watched;
mod writes;
