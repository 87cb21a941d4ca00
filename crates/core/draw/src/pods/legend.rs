//! The rows of symbols below a Pods view, simulated or real.

use super::card::paint_ring;
use super::picture::{Mark, RingArc};
use super::shapes::NOTE;
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::Scene;

const ROW_HEIGHT: f64 = 26.0;

/// What paints a symbol of the legend around a point, and what the symbol means.
pub(crate) type LegendEntry<'a> = (fn(Point, &mut Scene), &'a str);

/// Centres the entries in as many rows as they need. Returns the y below them.
pub(crate) fn paint(entries: &[LegendEntry<'_>], width: f64, top: f64, scene: &mut Scene) -> f64 {
    let width_of = |row: &[LegendEntry<'_>]| row.iter().map(|(_, text)| NOTE.width(text) + 42.0).sum::<f64>();
    let mut rest = entries;
    let mut y = top + 12.0;
    while !rest.is_empty() {
        let count = (2..=rest.len()).rfind(|count| width_of(&rest[..*count]) <= width).unwrap_or(1);
        let left = Point::new(width / 2.0, y).offset(18.0 - width_of(&rest[..count]) / 2.0, 12.0);
        for (index, (symbol, text)) in rest[..count].iter().enumerate() {
            let at = left.offset(width_of(&rest[..index]), 0.0);
            symbol(at, scene);
            NOTE.write(text, at.offset(16.0, 0.0), scene);
        }
        rest = &rest[count..];
        y += ROW_HEIGHT;
    }
    y
}

pub(crate) fn paint_small_ring(is_unhealthy: bool, center: Point, scene: &mut Scene) {
    let arcs = [0, 1, 2].map(|hue| RingArc { colour: Role::owner(hue), is_unhealthy });
    paint_ring(&arcs, center, 10.0, 4.0, scene);
}

pub(crate) fn symbol_of(mark: Mark) -> fn(Point, &mut Scene) {
    match mark {
        Mark::Answered => |at, scene| Mark::Answered.paint_on_wire(at, scene),
        Mark::NotAwaited => |at, scene| Mark::NotAwaited.paint(at, scene),
        Mark::NotAsked => |at, scene| Mark::NotAsked.paint(at, scene),
        Mark::Failed => |at, scene| Mark::Failed.paint(at, scene),
    }
}
