//! The setup of a run: its settings, their form as Loki YAML, clusters built from a real ring or from a
//! few numbers, and the demo cluster.

pub mod demo;
pub mod examples;
pub mod from_ring;
pub mod own_cluster;
pub mod settings;
pub mod tab_cluster;
pub mod trial;
pub mod yaml;
