//! The cards of a few pods side by side, without requests: one picture of a story.

use std::sync::Arc;

use ringside_engine::dskit::ring::DisplayedState;

use super::picture::{PodCard, PodStatus, Tile};
use super::setback::CardNote;
use super::shapes::{Font, HAIRLINE, NAME, NOTE, paint_box, paint_disk, paint_tint};
use super::unit::Unit;
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Scene, Style};
use crate::wrapping::wrap;

const GAP: f64 = 6.0;
const MIN_TILE_WIDTH: f64 = 100.0;
const MAX_TILE_WIDTH: f64 = 220.0;
const MIN_TILE_HEIGHT: f64 = 116.0;
const LINE_HEIGHT: f64 = 16.0;
/// Where the name of a pod's card is, from the top.
const NAME_Y: f64 = 71.0;
const MAX_LOW_CARDS: usize = 3;
const BAR_HEIGHT: f64 = 30.0;

#[derive(Debug, Clone, PartialEq)]
pub struct PodStrip {
    pub tiles: Vec<Tile>,
    pub notes: Vec<CardNote>,
    pub lone_entries: Vec<LoneEntry>,
    pub bars: Vec<Bar>,
    pub unit: Unit,
}

/// An entry of the ring for which the cluster has no pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoneEntry {
    pub name: Arc<str>,
    pub state: DisplayedState,
    /// Whether its pod is in another cluster.
    pub is_foreign: bool,
}

/// What no card shows, such as the object store or a cut in the network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bar {
    pub text: String,
    pub is_fault: bool,
}

/// What a card says below its name.
type Remarks = Vec<(String, Role)>;

impl PodStrip {
    /// Returns the height that it took.
    pub fn paint(&self, corner: Point, width: f64, scene: &mut Scene) -> f64 {
        let low_cards = self.low_cards();
        let columns = self.column_count(width, low_cards.len());
        let tile_width = ((width - GAP) / columns as f64 - GAP).min(MAX_TILE_WIDTH);
        let row_width = columns as f64 * (tile_width + GAP) - GAP;
        let frame = |column: usize, y: f64, height: f64| {
            let x = (width - row_width) / 2.0 + column as f64 * (tile_width + GAP);
            Rect::new(corner.offset(x, y), tile_width, height)
        };

        // The tint lies below the cards, but takes its height from them.
        let mut cards = Scene::default();
        let mut y = GAP;
        for row in self.tiles.chunks(columns) {
            let heights = row.iter().map(|tile| self.tile_height(tile, tile_width));
            let height = heights.fold(MIN_TILE_HEIGHT, f64::max);
            for (column, tile) in row.iter().enumerate() {
                self.paint_tile(tile, frame(column, y, height), &mut cards);
            }
            y += height + GAP;
        }
        for row in low_cards.chunks(columns) {
            let line_counts = row.iter().map(|(_, remarks)| wrap_remarks(remarks, tile_width).len());
            let height = 30.0 + line_counts.max().unwrap_or(0) as f64 * LINE_HEIGHT;
            for (column, (name, remarks)) in row.iter().enumerate() {
                let frame = frame(column, y, height);
                PodStatus::Gone.paint_frame(frame, &mut cards);
                write_card(name, remarks, frame, 15.0, &mut cards);
            }
            y += height + GAP;
        }
        for bar in &self.bars {
            y += bar.paint(corner.offset(GAP, y), width - 2.0 * GAP, &mut cards) + GAP;
        }

        paint_tint(Rect::new(corner, width, y), 16.0, scene);
        scene.insert(&cards, Point::default(), Size::default());
        y
    }

    fn column_count(&self, width: f64, low_card_count: usize) -> usize {
        let max_columns = (((width - GAP) / (MIN_TILE_WIDTH + GAP)) as usize).max(1);
        let zone_count = self.tiles.iter().filter(|tile| matches!(tile, Tile::Zone { .. })).count();
        // Zones get a row of their own if they fit into one.
        if (1..=max_columns).contains(&zone_count) {
            return zone_count;
        }
        let count = self.tiles.len().max(low_card_count).max(1);
        count.div_ceil(count.div_ceil(max_columns))
    }

    fn tile_height(&self, tile: &Tile, width: f64) -> f64 {
        match tile {
            Tile::Pod(card) => {
                NAME_Y + 13.0 + wrap_remarks(&self.remarks(card), width).len() as f64 * LINE_HEIGHT
            }
            _ => tile.height(width, true),
        }
    }

    fn paint_tile(&self, tile: &Tile, frame: Rect, scene: &mut Scene) {
        let Tile::Pod(card) = tile else {
            tile.paint(frame, frame, scene);
            return;
        };
        card.status.paint_frame(frame, scene);
        if matches!(card.status, PodStatus::Slow | PodStatus::DiskFull | PodStatus::Paused) {
            frame.add_rounded_outline(12.0, scene.add_layer(Role::Warn, Style::Stroke(2.0)));
        }
        if card.has_own_storage {
            paint_disk(Point::new(frame.to.x - 15.0, frame.from.y + 16.0), Role::InkSoft, scene);
        }
        let radius = if card.has_ingester() { 25.0 } else { 16.0 };
        card.paint_emblem(Point::new(frame.center().x, frame.from.y + 33.0), radius, scene);
        write_card(&card.name, &self.remarks(card), frame, NAME_Y, scene);
    }

    fn remarks(&self, card: &PodCard) -> Remarks {
        let note = self.notes.iter().find(|note| Some(note.pod) == card.pod);
        let status = note.and_then(|note| note.status()).map(str::to_owned);
        let mut remarks = vec![(status.unwrap_or_else(|| card.status.label_with_age()), card.status.role())];
        if let Some(note) = note {
            remarks.push((note.reason(), Role::Warn));
        } else if card.has_ingester() {
            remarks.push((card.entry_label(), card.entry_role()));
        }
        remarks
    }

    fn low_cards(&self) -> Vec<(String, Remarks)> {
        let entries = &self.lone_entries;
        let named_count = if entries.len() > MAX_LOW_CARDS { MAX_LOW_CARDS - 1 } else { entries.len() };
        let (named, rest) = entries.split_at(named_count);
        let mut cards: Vec<_> =
            named.iter().map(|entry| (entry.name.to_string(), vec![entry.remark(self.unit)])).collect();

        if let Some(first) = rest.first() {
            let remark = if rest.iter().all(|entry| entry.remark(self.unit) == first.remark(self.unit)) {
                first.remark(self.unit)
            } else {
                (format!("Entries, no {}", self.unit), Role::Warn)
            };
            cards.push((format!("{} more", rest.len()), vec![remark]));
        }
        cards
    }

    pub fn describe(&self) -> String {
        let pods = self.tiles.iter().flat_map(|tile| match tile {
            Tile::Pod(card) => std::slice::from_ref(card),
            Tile::Zone { shown, .. } => shown,
            Tile::Folded(_) => &[],
        });
        let cards = pods.map(|card| (card.name.to_string(), self.remarks(card))).chain(self.low_cards());
        let cards = cards.map(|(name, remarks)| {
            let remarks: Vec<_> = remarks.into_iter().map(|(text, _)| text).collect();
            format!("{name}: {}. ", remarks.join(", "))
        });
        let bars = self.bars.iter().map(|bar| format!("{}. ", bar.text));
        cards.chain(bars).collect::<String>().trim_end().to_owned()
    }
}

fn wrap_remarks(remarks: &Remarks, card_width: f64) -> Remarks {
    // These words are known, and narrower than the estimate for any text.
    let room = (card_width - 4.0) / 0.9;
    remarks
        .iter()
        .flat_map(|(text, role)| wrap(text, NOTE, room).into_iter().map(|line| (line, *role)))
        .collect()
}

fn write_card(name: &str, remarks: &Remarks, frame: Rect, name_y: f64, scene: &mut Scene) {
    let mut at = Point::new(frame.center().x, frame.from.y + name_y);
    NAME.centred().write(&NAME.shorten(name, frame.width() - 8.0), at, scene);
    for (line, role) in wrap_remarks(remarks, frame.width()) {
        at.y += LINE_HEIGHT;
        Font { role, ..NOTE.centred() }.write(&line, at, scene);
    }
}

impl LoneEntry {
    fn remark(&self, unit: Unit) -> (String, Role) {
        match self.state {
            _ if self.is_foreign => ("Of another cluster".to_owned(), Role::Bad),
            DisplayedState::Unhealthy => (format!("Dead entry, no {unit}"), Role::Bad),
            state => (format!("Still {}, no {unit}", state.name()), Role::Warn),
        }
    }
}

impl Bar {
    /// Returns the height that it took.
    fn paint(&self, corner: Point, width: f64, scene: &mut Scene) -> f64 {
        let lines = wrap(&self.text, NAME, width - 16.0);
        let height = BAR_HEIGHT + lines.len().saturating_sub(1) as f64 * LINE_HEIGHT;
        let frame = Rect::new(corner, width, height);
        let font = if self.is_fault {
            paint_box(frame, 10.0, Role::Ground, (Role::Bad, Style::Dashed(1.0)), scene);
            Font { role: Role::Bad, ..NAME }
        } else {
            paint_box(frame, 10.0, Role::Surface, HAIRLINE, scene);
            NAME
        };
        for (index, line) in lines.iter().enumerate() {
            let at = corner.offset(width / 2.0, BAR_HEIGHT / 2.0 + index as f64 * LINE_HEIGHT);
            font.centred().write(line, at, scene);
        }
        height
    }
}
