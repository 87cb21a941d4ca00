//! Paints a pod's lines as two rows of squares, newest first: those in its memory, and those on its disk.

use ringside_engine::dskit::ring::DisplayedState;

use super::lines::{DiskState, Pile, Scale, StreamLines, count, to_squares};
use super::motion::{Replay, add_square};
use super::words::{format_amount, format_span};
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::PodParts;
use crate::pods::picture::{PodCard, PodStatus};
use crate::pods::shapes::{Font, HAIRLINE, NAME, NOTE, paint_tint};
use crate::pods::tile::OWN_STORAGE_HEIGHT;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

/// From the memory to the disk.
const ROW_PITCH: f64 = 26.0;
const EMBLEM_WIDTH: f64 = 68.0;
const LABEL_WIDTH: f64 = 54.0;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Setting {
    BesideEmblem,
    BelowEmblem,
    /// The zone has painted the emblem, and has no room for words.
    InZone,
    /// Its room is only that of two low trays.
    InRow,
}

#[derive(Clone, Copy)]
pub(super) struct PileRoom<'p> {
    pub(super) card: &'p PodCard,
    pub(super) rect: Rect,
    pub(super) setting: Setting,
}

impl PileRoom<'_> {
    fn tray_height(self) -> f64 {
        if self.setting == Setting::InRow { 14.0 } else { 20.0 }
    }

    /// A row leaves the flushed lines to the box below the pods.
    fn storage_height(self) -> f64 {
        if self.setting == Setting::InRow { 0.0 } else { self.card.storage_height() }
    }

    fn has_side_labels(self) -> bool {
        self.setting == Setting::BesideEmblem && self.rect.width() >= 230.0
    }

    /// The room for the row of the memory.
    fn row(self) -> Rect {
        let rect = self.rect;
        let (left, top, right) = match self.setting {
            Setting::BesideEmblem => {
                let labels = if self.has_side_labels() { LABEL_WIDTH } else { 0.0 };
                (
                    EMBLEM_WIDTH + labels,
                    (rect.height() - self.storage_height() - self.tray_height()) / 2.0,
                    8.0,
                )
            }
            Setting::BelowEmblem => {
                let margin = (rect.width() / 2.0 - 100.0).max(7.0);
                (margin, 112.0, 0.0)
            }
            Setting::InZone => (2.0, 1.0, 0.0),
            Setting::InRow => (0.0, 0.0, 0.0),
        };
        Rect::new(rect.from.offset(left, top), rect.width() - left - right, self.tray_height())
    }

    pub(super) fn fits_fine_scale(self) -> bool {
        self.row().width() >= 190.0
    }

    pub(super) fn emblem(self) -> Option<Point> {
        match self.setting {
            Setting::BesideEmblem => Some(Point::new(self.rect.from.x + 32.0, self.row().center().y)),
            Setting::BelowEmblem => Some(Point::new(self.rect.center().x, self.rect.from.y + 31.0)),
            Setting::InZone | Setting::InRow => None,
        }
    }
}

pub(super) struct PilePainter<'p> {
    room: PileRoom<'p>,
    pile: &'p Pile,
    lines: &'p StreamLines,
    /// `None` for a picture with every detail.
    parts: Option<PodParts>,
    slots: usize,
    /// Beyond this many squares, only the number grows.
    limit: usize,
    lines_per_square: i64,
    pitch: f64,
    pub(super) memory: Rect,
    pub(super) disk: Rect,
}

impl<'p> PilePainter<'p> {
    pub(super) fn new(
        room: PileRoom<'p>,
        pile: &'p Pile,
        lines: &'p StreamLines,
        scale: Scale,
        parts: Option<PodParts>,
    ) -> Self {
        let row = room.row();
        let slots = scale.slots();
        let limit = slots + slots / 4;
        let lines_per_square = scale.lines_per_square(lines.flush_after);
        let pitch = ((row.width() - 9.0) / limit as f64).clamp(4.0, 12.0);
        let width = |spans| to_squares(spans, lines_per_square, limit).len().max(slots) as f64 * pitch + 6.0;
        let memory = Rect::new(row.from, width(&pile.memory[..]), row.height());
        let disk_height = row.height() + room.storage_height();
        let row_pitch = if room.setting == Setting::InRow { row.height() + 2.0 } else { ROW_PITCH };
        let disk = Rect::new(row.from.offset(0.0, row_pitch), width(lines.wal_of(pile)), disk_height);
        Self { room, pile, lines, parts, slots, limit, lines_per_square, pitch, memory, disk }
    }

    pub(super) fn paint(&self, scene: &mut Scene) {
        self.paint_memory(scene);
        if self.shows_disk() {
            self.paint_disk(scene);
        }

        let Some(center) = self.room.emblem() else { return };
        match self.parts {
            Some(_) => self.room.card.paint_disc(center, 22.0, scene),
            None => self.room.card.paint_emblem(center, 24.0, scene),
        }
        self.write_labels(center, scene);
    }

    fn shows_disk(&self) -> bool {
        self.parts.is_none_or(|parts| parts.storage)
    }

    pub(super) fn replay(&self) -> Option<Replay> {
        let seconds = self.pile.replay.clone()?;
        let count = to_squares(&self.pile.only_in_wal, self.lines_per_square, self.limit).len();
        let moves =
            (0..count).rev().map(|index| [self.slot(self.disk, index), self.slot(self.memory, index)]);
        Some(Replay { seconds, colour: self.room.card.colour, moves: moves.collect() })
    }

    fn slot(&self, tray: Rect, index: usize) -> Point {
        tray.from.offset(3.0 + (index as f64 + 0.5) * self.pitch, self.memory.height() / 2.0)
    }

    fn is_overdue(&self, line: i64) -> bool {
        self.pile.is_backed_up && line + self.lines.flush_after < self.lines.now
    }

    fn paint_memory(&self, scene: &mut Scene) {
        if self.room.card.status.is_running() {
            paint_tint(self.memory, 6.0, scene);
        } else {
            self.memory.add_rounded_outline(6.0, scene.add_layer(Role::Mute, Style::Dashed(1.0)));
        }
        let squares = to_squares(&self.pile.memory, self.lines_per_square, self.limit);
        if let Some(first) = squares.iter().position(|square| self.is_overdue(square.last_line)) {
            let from = self.slot(self.memory, first).offset(-self.pitch / 2.0, -self.memory.height() / 2.0);
            paint_alert(Rect { from, to: self.memory.to }, Role::Warn, Style::Stroke(1.2), scene);
        }

        let side = self.pitch - 2.0;
        let pale = scene.add_layers([self.room.card.colour; 2].into_iter(), Style::Fill);
        for (index, square) in squares.iter().enumerate() {
            let center = self.slot(self.memory, index);
            if square.count < self.lines_per_square {
                add_square(center, side, scene.layer_at(pale).with_opacity(0.25));
            }
            let height = side * square.count as f64 / self.lines_per_square as f64;
            let corner = center.offset(-side / 2.0, side / 2.0 - height);
            scene.layer_at(pale + 1).rect_with_radius(corner, side, height, side / 4.0);
        }
    }

    fn paint_disk(&self, scene: &mut Scene) {
        match self.pile.disk {
            DiskState::Works => self.disk.add_rounded_outline(6.0, scene.add_layer(HAIRLINE.0, HAIRLINE.1)),
            DiskState::Full => paint_alert(self.disk, Role::Bad, Style::Stroke(1.5), scene),
            DiskState::Lost => paint_alert(self.disk, Role::Bad, Style::Dashed(1.0), scene),
        }
        let count_squares = |spans, limit| to_squares(spans, self.lines_per_square, limit).len();
        let in_wal = count_squares(self.lines.wal_of(self.pile), self.limit);
        let centers: Vec<_> = (0..in_wal).map(|index| self.slot(self.disk, index)).collect();
        paint_wal_squares(&centers, self.pitch - 3.0, self.room.card.colour, scene);

        let chunk_slots = if self.room.storage_height() > 0.0 { 2 * self.slots } else { 0 };
        let chunk_slot = |index: usize| {
            let depth = OWN_STORAGE_HEIGHT - if index < self.slots { 12.0 } else { 0.0 };
            self.slot(self.disk, index % self.slots).offset(0.0, depth)
        };
        let flushed = count_squares(&self.pile.flushed, chunk_slots);
        let layer = scene.add_layer(Role::LineStrong, Style::Fill);
        (0..flushed).for_each(|index| add_square(chunk_slot(index), self.pitch - 2.0, layer));

        let free = (in_wal..self.slots).map(|index| self.slot(self.disk, index));
        let free = free.chain((flushed..chunk_slots).map(chunk_slot));
        let layer = scene.add_layer(Role::Bad, Style::Stroke(1.5));
        for center in free.take(count_squares(&self.pile.gone, 3 * self.slots)) {
            layer.cross(center, 3.0);
        }
    }

    fn write_labels(&self, emblem: Point, scene: &mut Scene) {
        let PileRoom { card, rect, setting } = self.room;
        let in_memory = count(&self.pile.memory);
        let mut amount_font = Font { anchor: Anchor::End, ..NOTE };
        if self.pile.is_backed_up {
            amount_font = Font { role: Role::Warn, is_bold: true, ..amount_font };
        }

        let (amount_at, amount_room) = if setting == Setting::BelowEmblem {
            let (status, role) = card.describe_state(self.pile, self.parts, rect.width() - 4.0);
            NAME.centred().write(
                &NAME.shorten(&card.name, rect.width() - 8.0),
                emblem.offset(0.0, 37.0),
                scene,
            );
            Font { role, ..NOTE.centred() }.write(&status, emblem.offset(0.0, 52.0), scene);
            NOTE.write("memory", self.memory.from.offset(0.0, -10.0), scene);
            NOTE.write("disk", self.disk.from.offset(0.0, self.disk.height() + 10.0), scene);
            let width = self.memory.width().max(94.0).min(self.room.row().width() - 4.0);
            (self.memory.from.offset(width, -10.0), width - 50.0)
        } else {
            let at = Point::new(rect.from.x + EMBLEM_WIDTH, emblem.y - ROW_PITCH);
            let width = rect.width() - EMBLEM_WIDTH - 12.0;
            let name = NAME.shorten(&card.name, width * 0.55);
            let indent = NAME.width(&name) + 10.0;
            let (status, role) = card.describe_state(self.pile, self.parts, width - indent);
            NAME.write(&name, at, scene);
            Font { role, ..NOTE }.write(&status, at.offset(indent, 0.0), scene);
            if self.room.has_side_labels() {
                NOTE.write("memory", at.offset(0.0, ROW_PITCH), scene);
                if self.shows_disk() {
                    NOTE.write("disk", at.offset(0.0, 2.0 * ROW_PITCH), scene);
                }
            }
            let end = width.min(LABEL_WIDTH + 198.0);
            (at.offset(end, 0.0), end - indent - NOTE.width(&status) - 8.0)
        };
        let long = format_amount(in_memory);
        let short = format_span(in_memory);
        if in_memory > 0 && NOTE.width(&short) <= amount_room {
            amount_font.write(amount_font.choose([&long, &short], amount_room), amount_at, scene);
        }
    }
}

impl PodCard {
    /// The pod's status, as fully as fits.
    pub(super) fn describe_state(&self, pile: &Pile, parts: Option<PodParts>, width: f64) -> (String, Role) {
        let status = match pile.disk {
            DiskState::Lost => return ("Lost its disk".into(), Role::Bad),
            DiskState::Full if self.status == PodStatus::DiskFull => {
                return (self.status.label().into(), Role::Bad);
            }
            _ if pile.replay.is_some() && parts.is_some() => {
                return ("Reads its disk".into(), Role::Warn);
            }
            _ if pile.replay.is_some() => return ("Replays its WAL".into(), Role::Warn),
            _ => self.status,
        };
        let entry = match self.entry {
            Some(DisplayedState::ACTIVE) if status == PodStatus::Ready && parts.is_some() => {
                return (String::new(), Role::InkSoft);
            }
            _ if !status.is_running() && parts.is_some() => {
                return (
                    NOTE.choose([&status.label_with_age(), status.label()], width).into(),
                    status.role(),
                );
            }
            Some(DisplayedState::ACTIVE) if status.is_running() => {
                return (status.label().into(), status.role());
            }
            Some(DisplayedState::ACTIVE) => "still ACTIVE",
            entry => entry.map_or("no entry", DisplayedState::name),
        };
        let long = format!("{} · {entry}", status.label_with_age());
        let short = format!("{} · {entry}", status.label());
        let shortest = if status == PodStatus::Ready { entry } else { status.label() };
        let text = NOTE.choose([&long, NOTE.choose([&short, shortest], width)], width);
        (text.into(), if status.is_crash() { Role::Bad } else { Role::Warn })
    }
}

pub(super) fn paint_wal_squares(centers: &[Point], side: f64, colour: Role, scene: &mut Scene) {
    for (style, opacity) in [(Style::Fill, 0.25), (Style::Stroke(1.0), 0.8)] {
        let layer = scene.add_layer(colour, style).with_opacity(opacity);
        centers.iter().for_each(|center| add_square(*center, side, layer));
    }
}

pub(super) fn paint_alert(rect: Rect, role: Role, border: Style, scene: &mut Scene) {
    rect.add_rounded_outline(6.0, scene.add_layer(role, Style::Fill).with_opacity(0.1));
    rect.add_rounded_outline(6.0, scene.add_layer(role, border));
}
