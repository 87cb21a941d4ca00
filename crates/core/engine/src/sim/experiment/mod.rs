//! Experiments that run on the simulation: scenarios with expectations, randomized clusters, and measurements
//! of rollouts and of gossip convergence.

pub mod catalog;
pub mod convergence;
mod expect;
mod report;
pub mod request_meter;
pub mod rolling_update;
pub mod swarm;

pub use report::{ExpectationResult, ScenarioReport};
