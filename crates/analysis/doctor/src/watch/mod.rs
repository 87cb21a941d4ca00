//! What My cluster draws of a real cluster: the picture of one moment, and the lanes and events of all moments so far.
//! It only arranges what was read. Whether something is a fault is up to the `Assessment`.

mod answers;
mod chronicle;
mod copies;
mod observation;
mod pods;
#[cfg(test)]
mod tests;
mod view;

pub use chronicle::{Chronicle, Event, Happening};
pub use observation::Observation;
pub use pods::PodDetails;
pub use view::{ClusterView, request_levels};
