//! Diagrams as plain shapes: a snapshot of a cluster becomes a scene that any canvas can draw. This module
//! doesn't depend on browser APIs.

pub(crate) mod adaptive_svg;
pub mod beliefs;
pub mod camera;
mod cluster;
pub(crate) mod copies;
pub mod geometry;
mod interaction;
pub mod palette;
pub(crate) mod pods;
#[cfg_attr(not(feature = "web"), allow(dead_code))]
pub(crate) mod pointer;
pub mod real;
pub mod ring;
pub(crate) mod rollout;
pub mod scene;
pub mod snapshot;
pub(crate) mod space_time;
pub mod state_style;
pub mod svg;
pub mod table;
#[cfg(test)]
mod tests;
pub(crate) mod text_width;
pub mod timeline;
pub(crate) mod wave;

pub use cluster::summarize_nodes;
pub(crate) use interaction::step_around;
pub use interaction::{BeliefCell, Hover, Interaction};
pub use real::ring::{RealRingDiagram, RealRingFocus, RealRingTarget, TokenArc};

#[doc(hidden)]
pub use crate::compat::in_draw::*;
