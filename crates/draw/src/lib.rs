//! Diagrams as plain shapes: a snapshot of a cluster becomes a scene that any canvas can draw. This module
//! doesn't depend on browser APIs.
//!
//! Start at `scene.rs`, and then at a painter such as `beliefs/mod.rs`.

#[doc(hidden)]
pub mod adaptive_svg;
pub mod beliefs;
pub mod camera;
mod cluster;
mod compat;
#[doc(hidden)]
pub mod copies;
pub mod geometry;
mod interaction;
pub mod palette;
#[doc(hidden)]
pub mod pods;
#[doc(hidden)]
pub mod pointer;
pub mod real;
pub mod ring;
#[doc(hidden)]
pub mod rollout;
pub mod scene;
#[doc(hidden)]
pub mod sheet;
pub mod snapshot;
#[doc(hidden)]
pub mod space_time;
pub mod state_style;
pub mod svg;
pub mod table;
#[cfg(test)]
mod tests;
#[doc(hidden)]
pub mod text_width;
pub mod timeline;
#[doc(hidden)]
pub mod wave;
#[doc(hidden)]
pub mod wrapping;

pub use cluster::summarize_nodes;
#[doc(hidden)]
pub use interaction::step_around;
pub use interaction::{BeliefCell, Hover, Interaction};
pub use real::ring::{RealRingDiagram, RealRingFocus, RealRingTarget, TokenArc};

#[doc(hidden)]
pub use crate::compat::in_draw::*;
