//! Paints one row of the short picture: a pod, a zone or the rest, with the lines in its memory and on its disk.

use super::ShortPainter;
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::flow::lines::{DiskState, Pile, Scale, count};
use crate::pods::flow::motion::Fall;
use crate::pods::flow::pile::{PilePainter, PileRoom, Setting};
use crate::pods::flow::words::{format_amount, format_span};
use crate::pods::folded::SMALL_PITCH;
use crate::pods::picture::{PodCard, PodStatus, Tile};
use crate::pods::shapes::{Font, NAME, NOTE};
use crate::pods::words::summarize_statuses;
use crate::ring::Rect;
use crate::scene::{Anchor, Style};

/// From the middle of a row to each of its two lines.
const HALF_LEADING: f64 = 8.0;
const LABEL_WIDTH: f64 = 50.0;

impl ShortPainter<'_> {
    pub(super) fn paint_row(&mut self, tile: &Tile, rect: Rect) {
        let best = tile.cards().map(|card| card.status).max_by_key(|status| status.is_running());
        best.unwrap_or(PodStatus::Gone).paint_frame(rect, self.scene);

        let holder = tile.cards().find(|card| card.has_pile).filter(|_| !matches!(tile, Tile::Folded(_)));
        let holder = holder.and_then(|card| Some((card, self.flow.lines.pile(card.pod?)?)));
        let mut words = rect;
        if let Some((card, pile)) = holder {
            words.to.x = self.paint_pile(card, pile, rect);
        }
        match tile {
            Tile::Pod(card) => {
                self.paint_pod(card, holder.map(|(_, pile)| pile), words);
                if card.is_selected {
                    rect.add_rounded_outline(12.0, self.scene.add_layer(Role::Accent, Style::Stroke(2.0)));
                }
                self.painted.pods.cards.push((card.clone(), rect));
            }
            Tile::Zone { name, .. } => self.paint_group(name, tile, words),
            Tile::Folded(cards) => self.paint_group(&format!("{} more", cards.len()), tile, words),
        }
    }

    fn pile_room<'c>(&self, card: &'c PodCard, row: Rect) -> PileRoom<'c> {
        let width = if self.scale() == Scale::Fine { 200.0 } else { 78.0 };
        let rect = Rect::new(Point::new(row.to.x - width, row.center().y - 15.0), width, 30.0);
        PileRoom { card, rect, setting: Setting::InRow }
    }

    /// Returns the x at which its labels begin.
    fn paint_pile(&mut self, card: &PodCard, pile: &Pile, row: Rect) -> f64 {
        let scale = self.scale();
        let painter = PilePainter::new(self.pile_room(card, row), pile, &self.flow.lines, scale, self.parts);
        painter.paint(self.scene);

        let label = Font { anchor: Anchor::End, ..NOTE };
        let at = Point::new(painter.memory.from.x - 4.0, row.center().y);
        label.write("memory", at.offset(0.0, -HALF_LEADING), self.scene);
        if self.shows_storage() {
            label.write("disk", at.offset(0.0, HALF_LEADING), self.scene);
            let x = self.chute().x;
            let path = vec![Point::new(x, painter.memory.center().y), Point::new(x, self.store.from.y)];
            let times = pile.flush_times[scale as usize].clone();
            self.painted.motion.falls.push(Fall { path, colour: card.colour, times });
            self.painted.motion.replays.extend(painter.replay());
        }
        at.x - LABEL_WIDTH
    }

    fn paint_pod(&mut self, card: &PodCard, pile: Option<&Pile>, room: Rect) {
        let radius = (room.height() / 2.0 - 4.0).min(if self.is_narrow() { 15.0 } else { 20.0 });
        let center =
            Point::new(room.from.x + radius + if self.is_narrow() { 5.0 } else { 10.0 }, room.center().y);
        if self.parts.is_some() {
            card.paint_disc(center, radius - 3.0, self.scene);
        } else {
            card.paint_emblem(center, radius, self.scene);
        }

        let at = center.offset(radius + 5.0, 0.0);
        let width = room.to.x - at.x;
        // The heading has the start of such a name.
        let name = card.name.find("zone-").map_or(&*card.name, |start| &card.name[start..]);
        NAME.write(&NAME.shorten(name, width), at.offset(0.0, -HALF_LEADING), self.scene);

        // "disk" is shorter than "memory", which leaves the second line more room.
        let width = width + if pile.is_some() { 22.0 } else { 0.0 };
        let (text, role) = match pile {
            Some(pile) if !card.is_troubled() && pile.disk == DiskState::Works && pile.replay.is_none() => {
                let lines = count(&pile.memory);
                let text = NOTE.choose([&format_amount(lines), &format_span(lines)], width).to_owned();
                (text, if pile.is_backed_up { Role::Warn } else { Role::InkSoft })
            }
            _ => card.describe_state(pile.unwrap_or(&Pile::default()), self.parts, width),
        };
        Font { role, ..NOTE }.write(&text, at.offset(0.0, HALF_LEADING), self.scene);
    }

    fn paint_group(&mut self, title: &str, tile: &Tile, room: Rect) {
        let at = Point::new(room.from.x + 10.0, room.center().y - HALF_LEADING - 1.0);
        let title = NAME.shorten(title, room.to.x - at.x);
        NAME.write(&title, at, self.scene);

        let (summary, indent) = (summarize_statuses(tile), NAME.width(&title) + 8.0);
        if at.x + indent + NOTE.width(&summary) <= room.to.x {
            Font { role: tile.status_role(), ..NOTE }.write(&summary, at.offset(indent, 0.0), self.scene);
        }
        let max_count = ((room.to.x - at.x) / SMALL_PITCH) as usize;
        self.add_dots(
            tile.cards().collect(),
            max_count,
            at.offset(6.0, 2.0 * HALF_LEADING + 1.0),
            Anchor::Start,
        );
    }
}
