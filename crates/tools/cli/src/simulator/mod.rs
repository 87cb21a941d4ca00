//! Commands that run simulations.

pub(crate) mod convergence;
pub(crate) mod page;
pub(crate) mod run;
mod story;
pub(crate) mod swarm;
