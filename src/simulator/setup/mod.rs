//! The setup of a run: its settings, their form as Loki YAML, clusters built from a real ring, and the demo
//! cluster.

pub mod demo;
pub mod from_ring;
pub mod settings;
pub mod yaml;
