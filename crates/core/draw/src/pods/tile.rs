//! Paints what one branch of a request leads to: a pod, a zone, or the folded rest.

use super::card::UPRIGHT_HEIGHT;
use super::picture::{PodCard, PodStatus, RequestKind, Tile};
use super::shapes::{Font, NAME, NOTE};
use super::words::summarize_statuses;
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

const PADDING: f64 = 10.0;
/// The room for one pod of a zone.
const CELL: f64 = 46.0;
const ZONE_PILE_WIDTH: f64 = 104.0;
/// What a pile needs in addition for the flushed lines on its own disk.
pub(super) const OWN_STORAGE_HEIGHT: f64 = 36.0;
const DOT_PITCH: f64 = 8.0;
/// More pods than fit into these rows are only counted.
const MAX_DOT_ROWS: usize = 5;

impl Tile {
    pub(super) fn height(&self, width: f64, is_upright: bool) -> f64 {
        match self {
            Self::Pod(card) if card.has_pile => 180.0 + card.storage_height(),
            Self::Pod(card) => match (card.has_ingester(), is_upright) {
                (true, true) => 116.0,
                (true, false) => 64.0,
                (false, true) => UPRIGHT_HEIGHT,
                (false, false) => 50.0,
            },
            Self::Zone { shown, folded, .. } => {
                let cells = zone_cells(shown, folded, Rect::new(Point::default(), width, 0.0));
                cells.iter().map(|cell| cell.to.y).fold(0.0, f64::max) + PADDING
            }
            Self::Folded(cards) => title_height(width) + dot_rows(cards, width) as f64 * DOT_PITCH + PADDING,
        }
    }

    /// Returns where each of its unfolded pods is.
    pub(super) fn paint(&self, frame: Rect, body: Rect, scene: &mut Scene) -> Vec<(&PodCard, Rect)> {
        let corner = body.from.offset(PADDING, title_height(body.width()));
        let cell = |index: usize, pitch: f64| {
            let count = per_row(body.width(), pitch);
            Rect::new(
                corner.offset((index % count) as f64 * pitch, (index / count) as f64 * pitch),
                pitch,
                pitch,
            )
        };
        match self {
            Self::Pod(card) => {
                card.paint(frame, body, scene);
                vec![(card, frame)]
            }
            Self::Zone { name, shown, folded } => {
                self.paint_title(name, frame, body, scene);
                let rooms = zone_cells(shown, folded, body);
                if let Some(room) = rooms.last()
                    && !folded.is_empty()
                {
                    NOTE.centred().write(&format!("+{}", folded.len()), room.center(), scene);
                }
                let cells: Vec<_> = shown.iter().zip(rooms).collect();
                cells.iter().for_each(|(card, cell)| paint_in_zone(card, *cell, scene));
                cells
            }
            Self::Folded(cards) => {
                self.paint_title(&format!("{} more", cards.len()), frame, body, scene);
                if dot_rows(cards, body.width()) > 0 {
                    let mut centers = (0..).map(|index| cell(index, DOT_PITCH).center());
                    for alike in cards.chunk_by(|a, b| a.dot_role() == b.dot_role()) {
                        let layer = scene.add_layer(alike[0].dot_role(), Style::Fill);
                        centers.by_ref().take(alike.len()).for_each(|center| layer.disc(center, 2.8));
                    }
                }
                Vec::new()
            }
        }
    }

    pub(super) fn status_role(&self) -> Role {
        if self.cards().all(|card| card.status.is_crash()) {
            Role::Bad
        } else if self.cards().any(PodCard::is_troubled) {
            Role::Warn
        } else {
            Role::InkSoft
        }
    }

    fn paint_title(&self, title: &str, frame: Rect, body: Rect, scene: &mut Scene) {
        let best = self.cards().map(|card| card.status).max_by_key(|status| status.is_running());
        best.unwrap_or(PodStatus::Gone).paint_frame(frame, scene);
        let at = body.from.offset(PADDING + 2.0, 17.0);
        let summary = summarize_statuses(self);
        let role = self.status_role();
        let mut width = body.width() - 2.0 * PADDING;
        if has_title_on_one_line(body.width()) {
            Font { role, anchor: Anchor::End, ..NOTE }.write(&summary, at.offset(width - 4.0, 0.0), scene);
            width -= NOTE.width(&summary) + PADDING;
        } else {
            Font { role, ..NOTE }.write(&summary, at.offset(0.0, 16.0), scene);
        }
        NAME.write(&NAME.shorten(title, width), at, scene);
    }
}

impl PodCard {
    pub(super) fn storage_height(&self) -> f64 {
        if self.has_pile && self.has_own_storage { OWN_STORAGE_HEIGHT } else { 0.0 }
    }
}

/// The room for each shown pod, then for each of their piles, and last for the number of folded pods.
pub(super) fn zone_cells(shown: &[PodCard], folded: &[PodCard], body: Rect) -> Vec<Rect> {
    let size = cell_size(body.width());
    let mut next = body.from.offset(PADDING, title_height(body.width()));
    let mut bottom = next.y;
    let mut take = |width: f64, height: f64| {
        if next.x + width > body.to.x - PADDING / 2.0 {
            next = Point::new(body.from.x + PADDING.min((body.width() - width) / 2.0), bottom);
        }
        let cell = Rect::new(next, width, height);
        next.x += width;
        bottom = bottom.max(cell.to.y);
        cell
    };
    let mut cells = Vec::new();
    let mut piles = Vec::new();
    for card in shown {
        cells.push(take(size, size));
        if card.has_pile {
            piles.push(take(ZONE_PILE_WIDTH.min(body.width() - 4.0), CELL + 4.0 + card.storage_height()));
        }
    }
    cells.append(&mut piles);
    if !folded.is_empty() {
        cells.push(take(size, size));
    }
    cells
}

/// The zone's branch doesn't say which pod got the push, so that pod repeats the mark.
fn paint_in_zone(card: &PodCard, cell: Rect, scene: &mut Scene) {
    if card.is_selected {
        cell.add_rounded_outline(12.0, scene.add_layer(Role::Accent, Style::Stroke(2.0)));
    } else if card.is_troubled() && card.status.is_running() {
        cell.add_rounded_outline(12.0, scene.add_layer(Role::Warn, Style::Dashed(1.0)));
    }
    card.paint_emblem(cell.center(), 19.0, scene);
    if let Some(mark) = card.marks[RequestKind::Push as usize]
        && !card.status.is_crash()
    {
        mark.paint(cell.center().offset(0.0, 19.0), scene);
    }
}

/// Pods move a little closer if three then fit into a row.
fn cell_size(width: f64) -> f64 {
    let third = ((width - 1.5 * PADDING) / 3.0).floor();
    if (40.0..CELL).contains(&third) { third } else { CELL }
}

fn has_title_on_one_line(width: f64) -> bool {
    width >= 190.0
}

fn title_height(width: f64) -> f64 {
    if has_title_on_one_line(width) { 28.0 } else { 44.0 }
}

fn per_row(width: f64, pitch: f64) -> usize {
    (((width - 1.5 * PADDING) / pitch) as usize).max(1)
}

fn dot_rows(cards: &[PodCard], width: f64) -> usize {
    let rows = cards.len().div_ceil(per_row(width, DOT_PITCH));
    if rows <= MAX_DOT_ROWS { rows } else { 0 }
}
