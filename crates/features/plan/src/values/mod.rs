//! Estimates from Helm values alone what a change does to running pods.
//!
//! The knowledge comes from `facts`, a table that `derive` makes by rendering the real chart. The only keys
//! that are judged here are those that the simulation reads: the mode, replicas, zones and their rollout.

mod effects;
pub(super) mod facts;
#[cfg(test)]
mod tests;

pub(super) use effects::ValueEffects;
