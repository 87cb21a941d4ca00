//! The shapes of the picture. Each meaning has a shape of its own, so that none depends on colour.

use ringside_engine::sim::lines::LineState;

use super::grid::{Cell, Place, Row};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Anchor, Layer, Scene, Style};
use crate::space_time::band::paint_pod_disc;
use crate::text_width::text_width;

/// The warning colour is dark enough for text, and turns grey when it is thinned. This yellow keeps it amber.
const YELLOW: Role = Role::owner(4);

pub(super) const fn state_role(state: LineState) -> Role {
    match state {
        LineState::Safe => Role::InkSoft,
        LineState::SometimesHidden | LineState::Hidden => Role::Warn,
        LineState::Lost => Role::Bad,
    }
}

/// Fills a shape with the pale colour of hidden or lost lines.
pub(super) fn tint(state: LineState, scene: &mut Scene, shape: impl Fn(&mut Layer)) {
    let inks: &[_] =
        if state == LineState::Lost { &[(Role::Bad, 0.11)] } else { &[(YELLOW, 0.13), (Role::Bad, 0.03)] };
    for (role, opacity) in inks {
        shape(scene.add_layer(*role, Style::Fill).with_opacity(*opacity));
    }
}

/// Paints neighbouring cells of one kind, each within a square of `side` around its centre.
pub(super) fn paint_cells(cell: Cell, centers: &[Point], side: f64, role: Role, scene: &mut Scene) {
    let mut each = |role: Role, style: Style, shape: &dyn Fn(&mut Layer, Point)| {
        let layer = scene.add_layer(role, style);
        centers.iter().for_each(|center| shape(layer, *center));
    };
    let square = |side: f64| {
        move |layer: &mut Layer, at: Point| {
            layer.rect_with_radius(at.offset(-side / 2.0, -side / 2.0), side, side, side * 0.2)
        }
    };
    let unit = (side * 0.22).max(2.6);
    let tick = |layer: &mut Layer, at: Point| {
        layer.line(at.offset(-0.8 * unit, 0.0), at.offset(-0.2 * unit, 0.6 * unit));
        layer.line_to(at.offset(0.8 * unit, -0.6 * unit));
    };
    match cell {
        Cell::Accepted => each(Role::LineStrong, Style::Stroke(1.4), &tick),
        Cell::Waiting => each(Role::Ink, Style::Stroke(1.5), &|layer, at| layer.disc(at, 1.25 * unit)),
        Cell::Resent => {
            each(Role::LineStrong, Style::Stroke(1.0), &|layer, at| layer.disc(at, 1.7 * unit));
            each(Role::InkSoft, Style::Stroke(1.4), &tick);
        }
        Cell::Dropped => each(Role::Bad, Style::Dotted(1.5), &|layer, at| layer.disc(at, 1.4 * unit)),
        Cell::Memory | Cell::Findable => each(role, Style::Fill, &square(side)),
        Cell::Wal | Cell::Unindexed | Cell::Unreached | Cell::IndexLost => {
            each(Role::Surface, Style::Fill, &square(side));
            each(role, Style::Stroke(1.7), &square(side - 1.7));
            if cell == Cell::Unreached {
                each(role, Style::Fill, &square(side * 0.35));
            } else if cell == Cell::IndexLost {
                each(Role::Bad, Style::Stroke(1.4), &|layer, at| layer.cross(at, 0.8 * unit));
            }
        }
        Cell::Gone => each(role, Style::Stroke(1.6), &|layer, at| layer.cross(at, unit)),
        Cell::Missed => each(Role::LineStrong, Style::Fill, &|layer, at| layer.disc(at, 1.2)),
        Cell::Flushed | Cell::JustFlushed => paint_slab(cell, centers, side, role, scene),
        Cell::Count(count) => {
            for center in centers {
                scene.add_text(*center, role, Anchor::Middle, &count.to_string()).strong = role == Role::Ink;
            }
        }
        Cell::Restarting => {
            let text = if side * centers.len() as f64 >= 36.0 { "restart" } else { "off" };
            scene
                .add_text(centers[0].lerp(centers[centers.len() - 1], 0.5), Role::Ink, Anchor::Middle, text)
                .size = 11.0;
        }
        Cell::Blank => {}
    }
}

fn paint_slab(cell: Cell, centers: &[Point], side: f64, role: Role, scene: &mut Scene) {
    let first = centers[0];
    let last = centers[centers.len() - 1];
    let width = last.x - first.x + side;
    let height = side.max(14.0);
    let corner = first.offset(-side / 2.0, -height / 2.0);
    scene.add_layer(scene.ground, Style::Fill).rounded_rect(corner, width, height);
    scene.add_layer(role, Style::Fill).with_opacity(0.16).rounded_rect(corner, width, height);
    let texts: &[_] = if cell == Cell::JustFlushed {
        scene.add_layer(role, Style::Stroke(1.0)).with_opacity(0.4).rounded_rect(corner, width, height);
        &["just flushed ↓", "flushed ↓", "↓"]
    } else {
        &["flushed ↓", "↓"]
    };
    if let Some(text) = texts.iter().find(|text| text_width(text, 10.0, false) <= width) {
        scene.add_text(first.lerp(last, 0.5), Role::InkSoft, Anchor::Middle, text).size = 11.0;
    }
}

/// Paints a line that a query returns: always, or only sometimes.
pub(super) fn paint_bar(state: LineState, center: Point, Size { width, height }: Size, scene: &mut Scene) {
    let corner = center.offset(-width / 2.0, -height / 2.0);
    if state == LineState::Safe {
        return scene.add_layer(Role::InkSoft, Style::Fill).rect_with_radius(corner, width, height, 2.0);
    }
    tint(state, scene, |layer| layer.rect(corner, width, height));
    let layer = scene.add_layer(Role::Warn, Style::Stroke(1.1)).with_opacity(0.8);
    layer.rect_with_radius(corner, width, height, 2.0);
    layer.hatch(corner, corner.offset(width, height), 7.0, false);
}

pub(super) fn paint_icon(row: &Row, center: Point, radius: f64, scene: &mut Scene) {
    match (row.place, row.role) {
        (Place::Pod { is_serving: true, .. }, Role::Owner { hue }) => {
            paint_pod_disc(center, radius, hue.into(), &row.name, scene)
        }
        (Place::Pod { .. }, role) => {
            scene.add_layer(role, Style::Stroke(1.6)).disc(center, radius - 0.8);
            scene
                .add_layer(Role::InkSoft, Style::Stroke(1.2))
                .line(center.offset(-0.4 * radius, 0.0), center.offset(0.4 * radius, 0.0));
        }
        (Place::Client, _) => {
            let layer = scene.add_layer(Role::InkSoft, Style::Stroke(1.3));
            for (y, end) in [(-0.5, 0.7), (0.0, 0.2), (0.5, 0.7)] {
                layer.line(center.offset(-0.7 * radius, y * radius), center.offset(end * radius, y * radius));
            }
        }
        (Place::Store, _) => {
            let layer = scene.add_layer(Role::InkSoft, Style::Stroke(1.2));
            for y in [-0.75, -0.25, 0.25] {
                layer.rounded_rect(center.offset(-0.7 * radius, y * radius), 1.4 * radius, 0.5 * radius);
            }
        }
        (Place::OtherPods | Place::Total, _) => {}
    }
}

/// Paints the dot for the streams whose worst line is in a state, or that have no accepted line.
pub(super) fn paint_dot(state: Option<LineState>, center: Point, radius: f64, scene: &mut Scene) {
    match state {
        None => scene.add_layer(Role::LineStrong, Style::Dotted(1.0)).disc(center, radius - 0.5),
        Some(LineState::Safe) => {
            scene.add_layer(Role::Mute, Style::Fill).with_opacity(0.6).disc(center, radius * 0.85)
        }
        Some(LineState::SometimesHidden) => {
            scene.add_layer(YELLOW, Style::Fill).with_opacity(0.35).disc(center, radius);
            scene.add_layer(Role::Warn, Style::Stroke(1.0)).disc(center, radius - 0.5);
        }
        Some(LineState::Hidden) => scene.add_layer(Role::Warn, Style::Fill).disc(center, radius),
        Some(LineState::Lost) => scene.add_layer(Role::Bad, Style::Stroke(1.8)).cross(center, radius * 0.75),
    }
}
