//! A rollout or a route: a lane for each pod, above those of pushes, queries and log lines.

mod axis;
mod bars;
mod lanes;
mod paint;
mod pods;
#[cfg(test)]
mod tests;

pub use bars::MIN_OUTAGE_SHARE;
pub use lanes::{LineMark, PodLane, RequestMark, RolloutLanes, StepMark, Track};
pub use pods::short_name;
