//! The setup of a run: its settings, their form as Loki YAML, clusters built from a real ring or from a
//! few numbers, and the demo cluster.

pub mod demo;
#[doc(hidden)]
pub mod examples;
pub mod from_ring;
#[doc(hidden)]
pub mod own_cluster;
pub mod settings;
#[doc(hidden)]
pub mod tab_cluster;
#[doc(hidden)]
pub mod trial;
pub mod yaml;
