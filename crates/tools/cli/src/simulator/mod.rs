//! Commands that run simulations.

pub(crate) mod run;
mod story;
