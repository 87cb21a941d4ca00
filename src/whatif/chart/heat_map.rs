//! Two settings at once: a table whose cells are as dark as their value is high, with the value in each.

use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::whatif::{Answer, Grid, Point as Cell};

/// A chart of an answer with two axes. The others are those that it is compared with, and itself: the same value is as dark in all of
/// them.
#[derive(Debug)]
pub(crate) struct Heat<'a>(pub &'a Answer, pub &'a Grid, pub &'a [&'a Answer]);

const LEFT: f64 = 92.0;
const TOP: f64 = 56.0;
const BOTTOM: f64 = 46.0;
const GAP: f64 = 2.0;

impl Heat<'_> {
    /// Draws it; of several metrics, their mean.
    pub(crate) fn paint(&self, size: Size, scene: &mut Scene) {
        let Self(answer, grid, all) = self;
        scene.clear();
        scene.ground = Role::Ground;
        let columns = answer.points.len() / grid.rows.len().max(1);
        let cell = (
            (size.width - LEFT) / columns.max(1) as f64,
            (size.height - TOP - BOTTOM) / grid.rows.len().max(1) as f64,
        );
        let mean = |answer: &Answer, point: &Cell| -> f64 {
            answer.charted.iter().map(|(name, _)| point.get(name)).sum::<f64>() / answer.charted.len() as f64
        };
        let alike = all.iter().filter(|other| other.grid.is_some() && other.unit == answer.unit);
        let values = alike.flat_map(|one| one.points.iter().map(move |point| mean(one, point)));
        let highest = values.fold(f64::MIN_POSITIVE, f64::max);
        for (place, point) in answer.points.iter().enumerate() {
            let (column, row) = (place % columns, place / columns);
            let at = Point::new(LEFT + column as f64 * cell.0, TOP + row as f64 * cell.1);
            let middle = Point::new(at.x + cell.0 / 2.0, at.y + cell.1 / 2.0);
            let value = mean(answer, point);
            scene.layer(Role::Bad, Style::Fill).faint(0.06 + 0.44 * value / highest).rect(
                at,
                cell.0 - GAP,
                cell.1 - GAP,
            );
            if place == answer.marked {
                let ends = [
                    at,
                    Point::new(at.x + cell.0 - GAP, at.y),
                    Point::new(at.x + cell.0 - GAP, at.y + cell.1 - GAP),
                    Point::new(at.x, at.y + cell.1 - GAP),
                ];
                scene.layer(Role::Ink, Style::Stroke(2.0)).outline(ends);
            }
            let label =
                scene.label(middle, Role::Ink, Anchor::Middle, format_args!("{}", answer.unit.text(value)));
            (label.size, label.strong) = (14.0, place == answer.marked);
            if row == 0 {
                let below = Point::new(middle.x, size.height - BOTTOM + 16.0);
                scene.label(below, Role::InkSoft, Anchor::Middle, format_args!("{}", point.at)).size = 13.0;
            }
            if column == 0 {
                let beside = Point::new(LEFT - 10.0, middle.y);
                scene.label(beside, Role::InkSoft, Anchor::End, format_args!("{}", grid.rows[row])).size =
                    13.0;
            }
        }
        let under = Point::new(LEFT + (size.width - LEFT) / 2.0, size.height - BOTTOM + 36.0);
        scene.label(under, Role::InkSoft, Anchor::Middle, format_args!("{}", answer.axis_words)).size = 13.0;
        let words = Vec::from_iter(answer.charted.iter().map(|(_, words)| *words)).join(" and ");
        let mean = if answer.charted.len() > 1 { ", the mean of both" } else { "" };
        scene.label(Point::new(0.0, 10.0), Role::Ink, Anchor::Start, format_args!("{words}{mean}")).size =
            13.0;
        scene
            .label(Point::new(0.0, 38.0), Role::InkSoft, Anchor::Start, format_args!("{}", grid.axis_words))
            .size = 13.0;
    }
}
