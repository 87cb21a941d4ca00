//! The setup of a run: its settings, their form as Loki YAML, clusters built from a real ring or from a
//! few numbers, and the demo cluster.

pub mod demo;
pub mod from_ring;
pub(crate) mod own_cluster;
pub mod settings;
pub(crate) mod shape;
pub mod yaml;
