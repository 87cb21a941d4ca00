//! The explainers about what becomes of log lines. Each is a short run of the engine, drawn as Copies.

pub(super) mod crashes;
pub(super) mod replicas;
pub(super) mod rollouts;
mod run;
#[cfg(test)]
mod tests;
