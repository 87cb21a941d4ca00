//! The Pods view of a real cluster. It has the cards, wires and marks of Simulate's, and draws only what was read:
//! anything else is dashed and grey.
//!
//! Start at `picture.rs`. The doctor fills it in.

mod answers;
mod cards;
mod crowd;
pub mod levels;
mod parts;
pub mod picture;
#[cfg(test)]
mod tests;
mod words;

use std::sync::Arc;

use picture::LivePicture;

use crate::geometry::Size;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::Scene;

const MIN_WIDTH: f64 = 300.0;
const MAX_WIDTH: f64 = 1060.0;
/// From this width on, requests go from the sides to the middle, and below it from the top down.
const MIN_WIDE_WIDTH: f64 = 880.0;
const MAX_NARROW_WIDTH: f64 = 600.0;
/// With more ingesters, only those that differ get a card.
const MAX_CARDS: usize = 4;

#[derive(Debug, Clone, Default, PartialEq)]
pub struct PaintedLive {
    pub size: Size,
    /// Where each pod is that can be clicked.
    pub pods: Vec<(Arc<str>, Rect)>,
}

/// A picture that is being painted from top to bottom.
struct Canvas<'s> {
    scene: &'s mut Scene,
    width: f64,
    /// Where the next part goes.
    y: f64,
    pods: Vec<(Arc<str>, Rect)>,
}

impl<'s> Canvas<'s> {
    fn new(width: f64, scene: &'s mut Scene) -> Self {
        scene.ground = Role::Ground;
        Self { scene, width: width.max(MIN_WIDTH), y: 4.0, pods: Vec::new() }
    }

    fn is_wide(&self) -> bool {
        self.width >= MIN_WIDE_WIDTH
    }

    fn finish(self) -> PaintedLive {
        PaintedLive { size: Size { width: self.width, height: (self.y + 4.0).ceil() }, pods: self.pods }
    }
}

impl LivePicture {
    /// Cards get lower to fit into `room`, but the picture may still be higher.
    pub fn paint(&self, room: Size, scene: &mut Scene) -> PaintedLive {
        let max_width = if room.width >= MIN_WIDE_WIDTH { MAX_WIDTH } else { MAX_NARROW_WIDTH };
        let mut canvas = Canvas::new(room.width.min(max_width), scene);
        match self {
            Self::Answers(answers) => canvas.paint_answers(answers),
            Self::Pods(cluster) if cluster.pods.len() > MAX_CARDS => canvas.paint_crowd(cluster),
            Self::Pods(cluster) if canvas.is_wide() => canvas.paint_wide_cards(cluster, room.height),
            Self::Pods(cluster) => canvas.paint_upright_cards(cluster),
        }
        canvas.finish()
    }
}
