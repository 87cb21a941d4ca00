//! Paints a workload as its name and a dot for each pod, where cards would take the ingesters' room.

use ringside_engine::base::sort;

use super::picture::{PodCard, Tile, Workload};
use super::shapes::{Font, NOTE};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

/// Also the width of a pod's cell, which is a button.
pub(super) const HEIGHT: f64 = 24.0;
/// From one dot to the next in the short picture.
pub(super) const SMALL_PITCH: f64 = 16.0;

pub(super) fn width(workload: &Workload) -> f64 {
    name_width(workload) + workload.tiles.len() as f64 * HEIGHT
}

fn name_width(workload: &Workload) -> f64 {
    NOTE.width(workload.target.name()) + 4.0
}

/// Returns where each of its unfolded pods is.
pub(super) fn paint<'w>(workload: &'w Workload, room: Rect, scene: &mut Scene) -> Vec<(&'w PodCard, Rect)> {
    NOTE.write(workload.target.name(), Point::new(room.from.x, room.center().y), scene);

    let mut cards = Vec::new();
    for (index, tile) in workload.tiles.iter().enumerate() {
        let cell =
            Rect::new(room.from.offset(name_width(workload) + index as f64 * HEIGHT, 0.0), HEIGHT, HEIGHT);
        if let Tile::Pod(card) = tile {
            paint_dot(card, cell, scene);
            cards.push((card, cell));
        } else {
            let role = if tile.cards().any(PodCard::is_troubled) { Role::Warn } else { Role::InkSoft };
            Font { role, ..NOTE.centred() }.write(
                &format!("+{}", tile.cards().count()),
                cell.center(),
                scene,
            );
        }
    }
    cards
}

/// Paints small dots away from `first`, and counts those for which there is no room. Returns where each one is, and
/// where the line ends.
pub(super) fn paint_line<'c>(
    mut cards: Vec<&'c PodCard>,
    max_count: usize,
    first: Point,
    anchor: Anchor,
    scene: &mut Scene,
) -> (Vec<(&'c PodCard, Rect)>, Point) {
    let mut rest = Vec::new();
    if cards.len() > max_count {
        sort::by_key(&mut cards, |card| !card.is_troubled());
        rest = cards.split_off(max_count.saturating_sub(1));
    }

    let step = if anchor == Anchor::End { -SMALL_PITCH } else { SMALL_PITCH };
    let mut end = first.offset(-0.4 * step, 0.0);
    let mut cells = Vec::new();
    for (index, card) in cards.into_iter().enumerate() {
        let corner = first.offset(index as f64 * step - SMALL_PITCH / 2.0, -SMALL_PITCH / 2.0);
        let cell = Rect::new(corner, SMALL_PITCH, SMALL_PITCH);
        paint_dot(card, cell, scene);
        cells.push((card, cell));
        end.x += step;
    }
    if !rest.is_empty() {
        let role = if rest.iter().any(|card| card.is_troubled()) { Role::Warn } else { Role::InkSoft };
        let count = format!("+{}", rest.len());
        Font { role, anchor, ..NOTE }.write(&count, end, scene);
        end.x += (NOTE.width(&count) + 4.0) * step.signum();
    }
    (cells, end)
}

fn paint_dot(card: &PodCard, cell: Rect, scene: &mut Scene) {
    let (center, role) = (cell.center(), card.dot_role());
    let radius = (cell.width() / 2.0 - 2.5).min(7.0);
    if card.status.is_crash() {
        scene.add_layer(role, Style::Fill).disc(center, radius);
        scene.add_layer(Role::Ground, Style::Stroke(1.4)).cross(center, 2.6);
    } else if card.is_troubled() {
        scene.add_layer(role, Style::Dashed(1.5)).disc(center, radius);
    } else {
        scene.add_layer(Role::Surface, Style::Fill).disc(center, radius);
        scene.add_layer(role, Style::Stroke(1.5)).disc(center, radius);
    }

    if card.is_selected {
        scene.add_layer(Role::Accent, Style::Stroke(2.0)).disc(center, radius + 3.5);
    }
}
