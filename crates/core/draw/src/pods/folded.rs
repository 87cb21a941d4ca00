//! Paints a workload as its name and a dot for each pod, where cards would take the ingesters' room.

use super::picture::{PodCard, Tile, Workload};
use super::shapes::{Font, NOTE};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Scene, Style};

/// Also the width of a pod's cell, which is a button.
pub(super) const HEIGHT: f64 = 24.0;
const RADIUS: f64 = 7.0;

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

fn paint_dot(card: &PodCard, cell: Rect, scene: &mut Scene) {
    let (center, role) = (cell.center(), card.dot_role());
    if card.status.is_crash() {
        scene.add_layer(role, Style::Fill).disc(center, RADIUS);
        scene.add_layer(Role::Ground, Style::Stroke(1.4)).cross(center, 2.6);
    } else if card.is_troubled() {
        scene.add_layer(role, Style::Dashed(1.5)).disc(center, RADIUS);
    } else {
        scene.add_layer(Role::Surface, Style::Fill).disc(center, RADIUS);
        scene.add_layer(role, Style::Stroke(1.5)).disc(center, RADIUS);
    }

    if card.is_selected {
        scene.add_layer(Role::Accent, Style::Stroke(2.0)).disc(center, RADIUS + 3.5);
    }
}
