//! Paints the answers of an address that only shows `/ring`. A ring belongs to an answer, and not to a pod.

use std::time::Duration;

use ringside_engine::base::text::plural;
use ringside_engine::dskit::ring::DisplayedState;

use super::crowd::Discs;
use super::parts::{UNKNOWN_BORDER, bold, fit, paint_alarm, paint_wire};
use super::picture::{AnsweredEntry, AnsweredRing, Answers, ring_arcs};
use super::{Canvas, PaintedLive};
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::card::paint_ring;
use crate::pods::picture::{PodStatus, RingArc};
use crate::pods::shapes::{
    FORK, Font, NAME, NOTE, SENDER_RADIUS, note_in, paint_box, paint_sender, paint_tint,
};
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

const GAP: f64 = 8.0;
const MIN_ENTRY_WIDTH: f64 = 184.0;
const ENTRY_HEIGHT: f64 = 68.0;
/// An entry that is this wide has its texts on one line.
const MIN_LINE_WIDTH: f64 = 300.0;
const LINE_HEIGHT: f64 = 46.0;
/// In a larger ring, only the entries that aren't ACTIVE get a card.
const MAX_ENTRIES: usize = 6;
const RING_RADIUS: f64 = 46.0;
const MAX_RINGS: usize = 4;

impl AnsweredRing {
    /// Paints it without the way to it, as a summary above the steps.
    pub fn paint(&self, width: f64, scene: &mut Scene) -> PaintedLive {
        let mut canvas = Canvas::new(width, scene);
        canvas.paint_area(self, false, [1.0, canvas.width - 1.0]);
        canvas.finish()
    }

    fn arcs(&self) -> Vec<RingArc> {
        ring_arcs(self.entries.iter().map(|entry| (entry.member.colour, entry.state)))
    }
}

impl AnsweredEntry {
    fn status(&self, is_stale: bool) -> PodStatus {
        match self.state {
            _ if is_stale => PodStatus::Stopped,
            DisplayedState::Unhealthy => PodStatus::Killed { ago: Duration::ZERO },
            _ => PodStatus::Ready,
        }
    }

    fn paint(&self, is_stale: bool, frame: Rect, scene: &mut Scene) {
        let status = self.status(is_stale);
        status.paint_frame(frame, scene);
        let center = Point::new(frame.from.x + 26.0, frame.center().y);
        self.member.paint(status, None, (center, 26.0), scene);

        let font = note_in(match self.state {
            DisplayedState::ACTIVE => Role::InkSoft,
            DisplayedState::Unhealthy => Role::Bad,
            _ => Role::Ink,
        });
        let left = center.offset(24.0, 0.0);
        let room = frame.to.x - 12.0 - left.x;
        let heartbeat = self.describe_heartbeat();
        if frame.width() < MIN_LINE_WIDTH {
            NAME.write(&fit(NAME, &self.member.name, room), left.offset(0.0, -17.0), scene);
            font.write(self.state.name(), left, scene);
            return NOTE.write(&heartbeat, left.offset(0.0, 16.0), scene);
        }
        let name = fit(NAME, &self.member.name, room - font.width(self.state.name()) - 12.0);
        let state_left = NAME.width(&name) + 12.0;
        NAME.write(&name, left, scene);
        font.write(self.state.name(), left.offset(state_left, 0.0), scene);
        // The name matters more than the age of the heartbeat.
        if state_left + font.width(self.state.name()) + 12.0 + NOTE.width(&heartbeat) <= room {
            Font { anchor: Anchor::End, ..NOTE }.write(&heartbeat, left.offset(room, 0.0), scene);
        }
    }
}

impl Canvas<'_> {
    pub(super) fn paint_answers(&mut self, answers: &Answers) {
        let has_way = self.is_wide() && !answers.recent.is_empty();
        let edges = match (self.is_wide(), has_way) {
            (true, true) => [(self.width - 620.0).max(320.0), self.width - 40.0],
            (true, false) => [self.width / 2.0 - 290.0, self.width / 2.0 + 290.0],
            (false, _) => [1.0, self.width - 1.0],
        };
        let mut centers = Vec::new();
        for ring in answers.rings.iter().take(MAX_RINGS) {
            centers.push(self.paint_area(ring, answers.is_stale, edges));
            self.y += 20.0;
        }
        if let left_out @ 1.. = answers.rings.len().saturating_sub(MAX_RINGS) {
            self.write_line(&format!("and {}", plural(left_out as u64, "more ring")));
        }
        if has_way {
            self.paint_way(answers, &centers);
        }
        if answers.recent.len() > 1 {
            self.paint_recent(answers, edges);
        }
        self.write_line("An answer doesn’t say which pod sent it.");
    }

    /// Returns the middle of its ring.
    fn paint_area(&mut self, ring: &AnsweredRing, is_stale: bool, [left, right]: [f64; 2]) -> Point {
        let is_upright = right - left < 480.0;
        let (indent, head) =
            if is_upright { (12.0, 2.0 * RING_RADIUS + 52.0) } else { (2.0 * RING_RADIUS + 52.0, 44.0) };
        let corner = Point::new(left + indent, self.y + head);
        let width = right - corner.x - 12.0;
        let is_crowd = ring.entries.len() > MAX_ENTRIES;
        let discs = Discs::new(if is_crowd { ring.entries.len() } else { 0 }, width);
        let cards: Vec<_> = (ring.entries.iter())
            .filter(|entry| !is_crowd || entry.state != DisplayedState::ACTIVE)
            .take(MAX_ENTRIES)
            .collect();
        let columns = if width < 3.0 * MIN_ENTRY_WIDTH { 1 } else { (width / MIN_ENTRY_WIDTH) as usize };
        let card_width = (width + GAP) / columns as f64 - GAP;
        let card_height = if card_width < MIN_LINE_WIDTH { ENTRY_HEIGHT } else { LINE_HEIGHT };
        let cards_top = discs.height() + if is_crowd { GAP } else { 0.0 };
        let content_height = cards_top + cards.len().div_ceil(columns) as f64 * (card_height + GAP);

        let min_height = if is_upright { 0.0 } else { 2.0 * RING_RADIUS + 32.0 };
        let frame =
            Rect::new(Point::new(left, self.y), right - left, (head + content_height + 6.0).max(min_height));
        if is_stale {
            paint_box(frame, 18.0, Role::Ground, UNKNOWN_BORDER, self.scene);
        } else if ring.is_separate {
            paint_alarm(frame, 18.0, self.scene);
        } else {
            paint_tint(frame, 18.0, self.scene);
        }
        let title = Point::new(corner.x + 2.0, frame.from.y + 24.0);
        let role = if ring.is_separate { Role::Bad } else { Role::Ink };
        Font { role, ..NAME }.write(&ring.title(), title, self.scene);
        let gaps = ring.describe_gaps();
        let gaps = NOTE.choose([&gaps, ""], width - NAME.width(&ring.title()) - 16.0);
        Font { anchor: Anchor::End, ..NOTE }.write(gaps, Point::new(right - 16.0, title.y), self.scene);

        let center = if is_upright {
            Point::new(frame.center().x, frame.from.y + 42.0 + RING_RADIUS)
        } else {
            Point::new(left + 26.0 + RING_RADIUS, frame.center().y)
        };
        paint_ring(&if is_stale { Vec::new() } else { ring.arcs() }, center, RING_RADIUS, 12.0, self.scene);
        self.scene.add_layer(Role::LineStrong, Style::Dashed(1.0)).disc(center, 20.0);
        Font { role: Role::InkSoft, ..NAME.centred() }.write("?", center, self.scene);

        if is_crowd {
            self.paint_discs(discs, corner, ring.entries.iter().map(|it| (&it.member, it.status(is_stale))));
        }
        for (index, entry) in cards.into_iter().enumerate() {
            let (column, row) = ((index % columns) as f64, (index / columns) as f64);
            let at = corner.offset(column * (card_width + GAP), cards_top + row * (card_height + GAP));
            let card = Rect::new(at, card_width, card_height);
            entry.paint(is_stale, card, self.scene);
            if !is_crowd {
                self.pods.push((entry.member.name.clone(), card));
            }
        }
        self.y = frame.to.y;
        center
    }

    /// The address, and a wire from it to each ring.
    fn paint_way(&mut self, answers: &Answers, centers: &[Point]) {
        let (Some(first), Some(last)) = (centers.first(), centers.last()) else { return };
        let node = Point::new(first.x - 330.0, f64::midpoint(first.y, last.y));
        paint_sender(FORK, node, SENDER_RADIUS, self.scene);
        NAME.centred().write("The address", node.offset(0.0, -34.0), self.scene);
        NOTE.centred().write("asked for /ring", node.offset(0.0, 37.0), self.scene);
        let fork = node.offset(80.0, 0.0);
        for (index, center) in centers.iter().enumerate() {
            let bend = Point::new(fork.x, center.y);
            let points =
                [node.offset(SENDER_RADIUS, 0.0), fork, bend, center.offset(-RING_RADIUS - 4.0, 0.0)];
            paint_wire(&points, !answers.is_stale, self.scene);
            let count = answers.recent.iter().flatten().filter(|answer| answer.copy == index).count();
            NAME.centred().write(&plural(count as u64, "answer"), bend.offset(90.0, -13.0), self.scene);
        }
    }

    fn paint_recent(&mut self, answers: &Answers, [left, right]: [f64; 2]) {
        let title = format!("The last {} answers", answers.recent.len());
        let pitch = ((right - left) / answers.recent.len() as f64).min(48.0);
        if self.is_wide() {
            Font { anchor: Anchor::End, ..NAME }.write(
                &title,
                Point::new(left - 20.0, self.y + 14.0),
                self.scene,
            );
            Font { anchor: Anchor::End, ..NOTE }.write(
                "oldest first",
                Point::new(left - 20.0, self.y + 31.0),
                self.scene,
            );
        } else {
            NAME.write(&title, Point::new(left + 4.0, self.y + 4.0), self.scene);
            self.y += 12.0;
        }
        for (index, answer) in answers.recent.iter().enumerate() {
            let center = Point::new(left + (index as f64 + 0.5) * pitch, self.y + 22.0);
            let radius = (pitch * 0.38).min(17.0);
            let ring = answer.as_ref().map(|answer| &answer.ring);
            paint_ring(
                &ring.map(AnsweredRing::arcs).unwrap_or_default(),
                center,
                radius,
                radius * 0.32,
                self.scene,
            );
            if let Some(ring) = ring.filter(|ring| ring.is_separate) {
                let word = if ring.entries.len() == 1 { "alone" } else { "other" };
                let font = bold(Role::Bad).centred();
                font.write(
                    font.choose([word, "✕"], pitch - 4.0),
                    center.offset(0.0, radius + 13.0),
                    self.scene,
                );
            }
        }
        self.y += 72.0;
    }
}
