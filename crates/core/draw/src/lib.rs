//! Diagrams as plain shapes: a snapshot of a cluster becomes a scene that any canvas can draw. This module
//! doesn't depend on browser APIs.
//!
//! Start at `scene.rs`, and then at a painter such as `beliefs/mod.rs`.

pub mod adaptive_svg;
pub mod beliefs;
pub mod camera;
mod cluster;
pub mod copies;
pub mod geometry;
pub mod gossip;
pub mod heartbeat;
mod interaction;
pub mod palette;
pub mod pods;
pub mod pointer;
pub mod real;
pub mod ring;
pub mod rollout;
pub mod scene;
pub mod sheet;
pub mod snapshot;
pub mod space_time;
pub mod state_style;
pub mod svg;
pub mod table;
#[cfg(test)]
mod tests;
pub mod text_width;
pub mod timeline;
pub mod wave;
pub mod wrapping;

pub use cluster::summarize_nodes;
pub use interaction::step_around;
pub use interaction::{BeliefCell, Hover, Interaction};
pub use real::ring::{RealRingDiagram, RealRingFocus, RealRingTarget, TokenArc};
