//! The explainers about gossip. Their rows come from the real merge, and their times and messages from the engine.

pub(super) mod clocks;
pub(super) mod first_pod;
pub(super) mod forget;
pub(super) mod lists;
pub(super) mod messages;
pub(super) mod probe;
mod table;
pub(super) mod wave;
