//! Draws cells that are large enough for shapes, signs and sometimes words.

use super::BeliefPicture;
use super::tints::{TINTS, halves, is_loud, tint};
use crate::draw::cluster::condition;
use crate::draw::geometry::Point;
use crate::draw::interaction::BeliefCell;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{Belief, Snapshot};
use crate::draw::state_style;
use crate::draw::text_width::LETTER_WIDTH;
use crate::dskit::memberlist::State;
use crate::dskit::ring::ShownState;
use crate::sim::state_name;

/// Cells of at least this size have words.
const WORDS: (f64, f64) = (88.0, 34.0);
/// Maximum number of wrong cells with an outline when cells are painted as pixels.
const OUTLINED: usize = 2_500;
/// Minimum cell size for it.
const OUTLINED_FROM: f64 = 6.0;
/// The length of a flag, and its minimum width.
const FLAG: f64 = 5.0;
const FLAG_WIDTH: f64 = 1.5;

impl BeliefPicture {
    pub(super) fn paint_cells(&self, snapshot: &Snapshot, scene: &mut Scene) {
        let beliefs = &snapshot.beliefs;
        let under = scene.layers_for((0..TINTS as u8).map(|place| tint(place).0[0].0), Style::Fill);
        let over = scene.layers_for((0..TINTS as u8).map(|place| tint(place).0[1].0), Style::Fill);
        for place in 0..TINTS {
            let [(_, low), (_, high)] = tint(place as u8).0;
            scene.layer_at(under + place).faint(low);
            scene.layer_at(over + place).faint(high);
        }
        let own = scene.layers_for([Role::LineStrong].into_iter(), Style::Stroke(1.0));
        let inner = scene.layers_for([Role::Surface].into_iter(), Style::Stroke(4.0));
        let outer = scene.layers_for([Role::Ink].into_iter(), Style::Stroke(2.0));
        let hatch = scene.layers_for([Role::LineStrong].into_iter(), Style::Stroke(1.0));
        scene.layer_at(hatch).faint(0.5);
        let nodes = self.grid.nodes;
        let rows = std::iter::once((None, Some(beliefs.truth())))
            .chain((0..self.grid.rows).map(|node| (Some(node), beliefs.row(node))));
        for (observer, row) in rows {
            let Some(row) = row else {
                self.paint_silence(snapshot, observer.unwrap_or(0), hatch, scene);
                continue;
            };
            for (subject, (&one, &truth)) in (0..nodes).zip(row.iter().zip(beliefs.truth())) {
                let (at, size) = self.place_of(BeliefCell { observer, subject });
                let (width, height) = (size.width - 1.5, size.height - 1.5);
                let corners = Corners { at, width, height };
                let codes = halves(one, truth);
                for (code, half) in codes.into_iter().zip([corners.upper(0.0), corners.lower(0.0)]) {
                    scene.layer_at(under + usize::from(code)).outline(half);
                    if tint(code).0[1].1 > 0.0 {
                        scene.layer_at(over + usize::from(code)).outline(half);
                    }
                }
                if observer == Some(subject) {
                    scene.layer_at(own).rect(at, width, height);
                }
                for (code, half) in codes.into_iter().zip([corners.upper(2.0), corners.lower(2.0)]) {
                    if is_loud(code) {
                        scene.layer_at(inner).outline(half);
                        scene.layer_at(outer).outline(half);
                    }
                }
                self.write_cell(one, codes, &corners, scene);
            }
        }
    }

    /// Outlines wrong cells that are painted as pixels.
    pub(super) fn paint_outlines(&self, snapshot: &Snapshot, scene: &mut Scene) {
        if self.grid.width < OUTLINED_FROM {
            return;
        }
        let beliefs = &snapshot.beliefs;
        let layer = scene.layers_for([Role::Ink].into_iter(), Style::Stroke(1.25));
        let mut left = OUTLINED;
        for observer in 0..self.grid.rows {
            let Some(row) = beliefs.row(observer) else { continue };
            for (subject, (&one, &truth)) in (0..self.grid.nodes).zip(row.iter().zip(beliefs.truth())) {
                if left > 0 && !one.agrees_with(truth) {
                    let (at, size) = self.place_of(BeliefCell { observer: Some(observer), subject });
                    scene.layer_at(layer).rect(
                        Point::new(at.x + 0.5, at.y + 0.5),
                        size.width - 2.0,
                        size.height - 2.0,
                    );
                    left -= 1;
                }
            }
        }
    }

    /// Flags next to rows with wrong beliefs, and above columns that any observer is wrong about. Cells of a pixel or
    /// two are easy to miss.
    pub(super) fn paint_mistaken(&self, scene: &mut Scene) {
        let grid = self.grid;
        let layer = scene.layers_for([Role::Bad].into_iter(), Style::Fill);
        let length = FLAG.min(grid.gap - 1.0);
        for (node, _) in (0_u32..).zip(&self.mistaken[0]).filter(|(_, mistaken)| **mistaken) {
            let at = grid.at(Some(node), 0);
            let tall = grid.height.max(FLAG_WIDTH);
            let top = at.y + (grid.height - tall) / 2.0;
            scene.layer_at(layer).rect(Point::new(at.x + grid.across() + 1.0, top), length, tall);
        }
        for (node, _) in (0_u32..).zip(&self.mistaken[1]).filter(|(_, mistaken)| **mistaken) {
            let at = grid.at(None, node);
            let wide = grid.width.max(FLAG_WIDTH);
            let left = at.x + (grid.width - wide) / 2.0;
            scene.layer_at(layer).rect(Point::new(left, grid.top() - length - 0.5), wide, length);
        }
    }

    /// The row of a node without a view.
    fn paint_silence(&self, snapshot: &Snapshot, observer: u32, hatch: usize, scene: &mut Scene) {
        let (grid, at) = (self.grid, self.grid.at(Some(observer), 0));
        let end = Point::new(at.x + grid.across() - 1.5, at.y + grid.height - 1.5);
        scene.layer_at(hatch).hatch(at, end, 7.0, false);
        let word = snapshot.nodes.get(observer as usize).map_or("", condition);
        let text = match snapshot.beliefs.only_newest {
            true => "no page yet".to_owned(),
            false => format!("{word}: no view"),
        };
        if grid.height >= super::NAMED && grid.across() > text.len() as f64 * LETTER_WIDTH + 16.0 {
            let middle = Point::new(at.x + grid.across() / 2.0, at.y + grid.height / 2.0);
            scene.label(middle, Role::InkSoft, Anchor::Middle, format_args!("{text}")).halo = true;
        }
    }

    fn write_cell(&self, one: Belief, codes: [u8; 2], corners: &Corners, scene: &mut Scene) {
        let Corners { at, width, height } = *corners;
        let words = width >= WORDS.0 && height >= WORDS.1;
        let role = |code: u8| if is_loud(code) { Role::Surface } else { Role::Ink };
        if words {
            let ring = one.ring.map_or("not there", ShownState::name);
            let member = one.member.map_or("unknown", state_name);
            let upper = Point::new(at.x + 6.0, at.y + 11.0);
            let lower = Point::new(at.x + width - 6.0, at.y + height - 11.0);
            let label = scene.label(upper, role(codes[0]), Anchor::Start, format_args!("{ring}"));
            (label.size, label.strong) = (11.0, is_loud(codes[0]));
            let label = scene.label(lower, role(codes[1]), Anchor::End, format_args!("{member}"));
            (label.size, label.strong) = (11.0, is_loud(codes[1]));
            return;
        }
        let size = (width.min(height) * 0.36).clamp(6.0, 12.0);
        let mut sign = |at: Point, code: u8, text: &str| {
            let label = scene.label(at, role(code), Anchor::Middle, format_args!("{text}"));
            (label.size, label.strong) = (size, is_loud(code));
        };
        if let Some(state) = one.ring
            && (state != ShownState::ACTIVE || is_loud(codes[0]))
        {
            sign(Point::new(at.x + width * 0.28, at.y + height * 0.3), codes[0], state_style::sign(state));
        }
        let member = match one.member {
            Some(State::Suspect) => "?",
            Some(State::Dead) => "\u{2715}",
            Some(State::Left) => "\u{2012}",
            Some(State::Alive) if is_loud(codes[1]) => "\u{25cf}",
            Some(State::Alive) | None => return,
        };
        sign(Point::new(at.x + width * 0.73, at.y + height * 0.72), codes[1], member);
    }
}

/// The position of a cell on the canvas.
#[derive(Clone, Copy)]
struct Corners {
    at: Point,
    width: f64,
    height: f64,
}

impl Corners {
    /// The upper left half, smaller by `inset` on all sides.
    fn upper(&self, inset: f64) -> [Point; 3] {
        let (x, y) = (self.at.x + inset, self.at.y + inset);
        let slant = inset * 2.4;
        [
            Point::new(x, y),
            Point::new(self.at.x + self.width - slant, y),
            Point::new(x, self.at.y + self.height - slant),
        ]
    }

    /// The lower right half, smaller by `inset` on all sides.
    fn lower(&self, inset: f64) -> [Point; 3] {
        let (right, bottom) = (self.at.x + self.width - inset, self.at.y + self.height - inset);
        let slant = inset * 2.4;
        [
            Point::new(right, bottom),
            Point::new(self.at.x + slant, bottom),
            Point::new(right, self.at.y + slant),
        ]
    }
}
