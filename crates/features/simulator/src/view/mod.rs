//! A run at one instant, as data for the diagrams and the inspector.

pub mod cluster_picture;
mod healing;
pub mod heartbeat_spread;
pub mod inspect;
pub mod islands;
pub mod lanes;
pub mod ring_view;
pub(super) mod series;
pub(crate) mod service_status;
pub mod snapshot;
pub mod traced_stream;
