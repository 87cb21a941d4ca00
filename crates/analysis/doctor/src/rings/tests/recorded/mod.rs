//! Tests against recordings of real clusters.

pub(super) mod capture;
mod chart;
mod gateway;
pub(super) mod incidents;
mod live;
pub(super) mod page;
mod repairs;
pub(super) mod replay;
mod watched;
mod writes;
