//! What a run starts from: its settings, also as Loki's YAML, or a real ring.

pub mod demo;
pub mod from_ring;
pub mod settings;
pub mod yaml;
