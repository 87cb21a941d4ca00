//! Where a button has room on a picture that has been painted.

use super::area::Area;
use super::layout::Layout;
use super::occupancy::Space;
use crate::draw::geometry::{Point, Size};
use crate::draw::scene::Scene;
use crate::draw::text_width::text_width;

/// Free places among discs, bands and texts. Thin lines may run below a button.
#[derive(Debug)]
pub struct Room {
    spaces: Vec<Space>,
    canvas: Area,
}

/// The letters of a button, what surrounds them, and how high it is, so that a finger meets it.
const LETTERS: f64 = 13.0;
const AROUND: f64 = 26.0;
const HEIGHT: f64 = 40.0;
/// How far from a disc there may be room, in pixels.
const FARTHEST: u32 = 120;
const STEP: u32 = 6;

impl Room {
    /// What is left on a canvas with these rings.
    pub fn new<'l>(layouts: impl Iterator<Item = &'l Layout>, size: Size, scene: &Scene) -> Self {
        let canvas = Area::new(Point::default(), size.width, size.height);
        let texts = scene.labels().map(|(label, text)| {
            Area::of_text(label.at, label.anchor, text_width(text, label.size, label.strong), label.size)
        });
        let texts = Vec::from_iter(texts);
        let space = |layout| {
            let mut space = Space::new(layout, canvas);
            space.texts.clone_from(&texts);
            space
        };
        Self { spaces: layouts.map(space).collect(), canvas }
    }

    /// The middle of a button with this text, as near to a disc as possible, below it if there is a choice.
    pub fn beside(&self, layout: &Layout, place: u32, text: &str) -> Option<Point> {
        const AROUND_IT: [(f64, f64); 8] = [
            (0.0, 1.0),
            (0.7, 0.7),
            (-0.7, 0.7),
            (0.0, -1.0),
            (1.0, 0.0),
            (-1.0, 0.0),
            (0.7, -0.7),
            (-0.7, -0.7),
        ];

        let disc = *layout.discs.get(place as usize)?;
        let edge = layout.disc + layout.rim() + 4.0;
        let reach = button(disc, text).width() / 2.0;
        (0..FARTHEST).step_by(STEP as usize).find_map(|away| {
            let away = edge + f64::from(away);
            let mut spots = AROUND_IT.iter().map(|(across, down)| {
                Point::new(disc.x + across * (away + reach), disc.y + down * (away + HEIGHT / 2.0))
            });
            spots.find(|at| self.is_free(*at, text))
        })
    }

    /// The middle of a button with this text between two rings: on the line between their middles, or below it.
    pub fn between(&self, one: Point, other: Point, text: &str) -> Option<Point> {
        let middle = Point::new((one.x + other.x) / 2.0, (one.y + other.y) / 2.0);
        let (width, height) = (self.canvas.width(), self.canvas.height());
        // Of two rings above each other, the room is to the side.
        let (across, down) = if (one.x - other.x).abs() < 1.0 { (1.0, 0.0) } else { (0.0, 1.0) };
        let most = width.max(height) as u32 / 2;
        let mut spots = (0..most)
            .step_by(STEP as usize)
            .map(f64::from)
            .flat_map(|by| [by, -by].map(|by| Point::new(middle.x + across * by, middle.y + down * by)));
        spots.find(|at| self.is_free(*at, text))
    }

    fn is_free(&self, at: Point, text: &str) -> bool {
        let button = button(at, text);
        self.spaces.iter().all(|space| space.is_free(&button))
    }
}

fn button(middle: Point, text: &str) -> Area {
    let width = text_width(text, LETTERS, true) + AROUND;
    Area::new(Point::new(middle.x - width / 2.0, middle.y - HEIGHT / 2.0), width, HEIGHT)
}
