//! The lines along which a request travels.

use super::picture::Mark;
use super::shapes::add_line;
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Scene, Style};

/// How far a mark is from the last bend of its wire.
const MARK_DISTANCE: f64 = 20.0;

#[derive(Debug, Clone, PartialEq)]
pub struct Wire {
    pub(crate) points: Vec<Point>,
    pub mark: Option<Mark>,
}

pub(super) fn paint_wires(wires: &[Wire], scene: &mut Scene) {
    for (index, wire) in wires.iter().enumerate() {
        let runs_on = wires.get(index + 1).is_some_and(|next| next.points.first() == wire.points.last());
        let style = if wire.mark == Some(Mark::NotAsked) { Style::Dashed(1.2) } else { Style::Stroke(1.5) };
        wire.paint_with(Role::LineStrong, style, !runs_on, scene);
    }
}

impl Wire {
    pub(super) fn up_to_mark(&self) -> Vec<Point> {
        let mut points = self.points.clone();
        if let [.., bend, ref mut end] = points[..] {
            *end = towards(bend, *end, MARK_DISTANCE, 1.0);
        }
        points
    }

    pub(crate) fn paint(&self, role: Role, style: Style, scene: &mut Scene) {
        self.paint_with(role, style, true, scene);
    }

    fn paint_with(&self, role: Role, style: Style, has_head: bool, scene: &mut Scene) {
        let mut points = self.points.clone();
        points.dedup_by(|a, b| a.distance(*b) < 0.5);
        let [.., bend, ref mut end] = points[..] else { return };
        let tip = *end;
        let mark_at = towards(bend, tip, MARK_DISTANCE, 1.0);
        if matches!(self.mark, Some(Mark::NotAsked | Mark::Failed)) {
            *end = mark_at;
        } else if has_head {
            *end = towards(tip, bend, 7.0, 0.9);
            let wing = Point::new((tip.y - end.y) * 0.55, (end.x - tip.x) * 0.55);
            let head = [tip, end.offset(wing.x, wing.y), end.offset(-wing.x, -wing.y)];
            scene.add_layer(role, Style::Fill).outline(head);
        }
        let corners = points.array_windows().flat_map(|&[before, corner, after]| {
            let from = towards(corner, before, 9.0, 0.5);
            let to = towards(corner, after, 9.0, 0.5);
            [0.0, 0.25, 0.5, 0.75, 1.0]
                .map(|share| from.lerp(corner, share).lerp(corner.lerp(to, share), share))
        });
        add_line(
            [points[0]].into_iter().chain(corners).chain(points.last().copied()),
            scene.add_layer(role, style),
        );
        if let Some(mark) = self.mark {
            mark.paint_on_wire(mark_at, scene);
        }
    }
}

fn towards(from: Point, to: Point, distance: f64, max_share: f64) -> Point {
    from.lerp(to, (distance / from.distance(to)).min(max_share))
}
