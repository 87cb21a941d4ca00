//! Paints a request's side of the short picture: its sender, and its wire through the gateway to each row.

use ringside_engine::sim::ObjectStoreFault;

use super::rows::Row;
use super::{GATEWAY_HEIGHT, HEADING_HEIGHT, SENDERS_HEIGHT, ShortPainter, TRUNK_X};
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::flow::client::paint_queue_bar;
use crate::pods::flow::motion::{Leg, Trip};
use crate::pods::picture::{Mark, Request, RequestKind, RequestOutcome};
use crate::pods::shapes::{Font, note_in, paint_sender_icon};
use crate::pods::wire::Wire;
use crate::ring::Rect;
use crate::scene::{Anchor, Style};

const SENDER_RADIUS: f64 = 15.0;

fn succeeds(request: &Request) -> bool {
    matches!(request.outcome, RequestOutcome::Succeeded(_))
}

impl ShortPainter<'_> {
    /// In a split, each area has a request of its own, and they share the trunk.
    pub(super) fn paint_requests(&mut self, kind: RequestKind, places: &[(&Row<'_>, Rect)]) {
        let (mut requests, mut marks) = (Vec::new(), Vec::new());
        for own in places.chunk_by(|_, (next, _)| !next.begins_area) {
            let Some(request) = own[0].0.area.requests.iter().find(|request| request.kind == kind) else {
                continue;
            };
            marks.extend(self.add_trip(request, own));
            requests.push(request);
        }
        if requests.is_empty() {
            return;
        }

        if kind == RequestKind::Query && self.shows_storage() && requests.iter().copied().any(succeeds) {
            let x = self.x_on_side(kind, TRUNK_X);
            let [start, end] = [self.store.from.y, self.frame.to.y].map(|y| Point::new(x, y));
            self.paint_wire(vec![start, end], Style::Stroke(1.2));
            if self.flow.pods.object_store == Some(ObjectStoreFault::Everything) {
                marks.push((Mark::Failed, start.lerp(end, 0.5)));
            }
        }
        marks.into_iter().for_each(|(mark, at)| mark.paint_on_wire(at, self.scene));
        self.paint_sender(kind, &requests);
    }

    fn paint_wire(&mut self, points: Vec<Point>, style: Style) {
        Wire { points, mark: None }.paint(Role::LineStrong, style, self.scene);
    }

    /// Returns its marks, which go above all wires.
    fn add_trip(&mut self, request: &Request, places: &[(&Row<'_>, Rect)]) -> Vec<(Mark, Point)> {
        let kind = request.kind;
        let on_trunk = |painter: &Self, y| Point::new(painter.x_on_side(kind, TRUNK_X), y);
        let start = on_trunk(self, 2.0 * SENDER_RADIUS + 2.0);
        let stop = match request.outcome {
            RequestOutcome::Succeeded(_) | RequestOutcome::Failed(_) => None,
            RequestOutcome::NoGateway => Some(on_trunk(self, SENDERS_HEIGHT + GATEWAY_HEIGHT / 2.0)),
            _ => Some(on_trunk(self, places[0].1.center().y)),
        };
        if let Some(stop) = stop {
            self.paint_wire(vec![start, stop], Style::Stroke(1.5));
            self.painted.motion.trips.push(Trip::new(request, vec![start, stop], Vec::new()));
            return vec![(Mark::Failed, stop)];
        }

        let receiver = on_trunk(self, self.frame.from.y + HEADING_HEIGHT / 2.0);
        let (mut marks, mut copies) = (Vec::new(), Vec::new());
        for (row, rect) in places {
            let Some(mark) = row.tile.mark(kind) else { continue };
            let bend = on_trunk(self, rect.center().y);
            let edge = Point::new(self.x_on_side(kind, self.inset()), bend.y);
            let mark_at = if self.is_narrow() { bend } else { bend.lerp(edge, 0.45) };

            let end = if matches!(mark, Mark::NotAsked | Mark::Failed) { mark_at } else { edge };
            let style = if mark == Mark::NotAsked { Style::Dashed(1.2) } else { Style::Stroke(1.5) };
            self.paint_wire(vec![start, bend, end], style);
            marks.push((mark, mark_at));
            copies.extend(Leg::to_tile(
                request,
                &row.tile,
                [edge, mark_at].map(|end| vec![receiver, bend, end]),
            ));
        }
        self.painted.motion.trips.push(Trip::new(request, vec![start, receiver], copies));
        marks
    }

    fn paint_sender(&mut self, kind: RequestKind, requests: &[&Request]) {
        let center = Point::new(self.x_on_side(kind, TRUNK_X), SENDER_RADIUS + 2.0);
        paint_sender_icon(kind, center, SENDER_RADIUS, self.scene);

        let [(response, role), mut note] = self.describe_responses(requests);
        let lines = &self.flow.lines;
        let (name, anchor) = match kind {
            RequestKind::Push => ("Client", Anchor::Start),
            RequestKind::Query => ("Queries", Anchor::End),
        };
        if kind == RequestKind::Push {
            self.painted.motion.resent = lines.resent.clone();
            if !self.is_narrow() {
                paint_queue_bar(lines, Point::new(self.width / 2.0, 21.0), self.scene);
            } else if lines.waiting > 0 {
                note = (format!("{} wait", lines.describe_backlog(lines.waiting)), Role::Warn);
            }
        }

        let indent = TRUNK_X + SENDER_RADIUS + 6.0;
        let x = self.x_on_side(kind, indent);
        // Both sides go by the longer name, so that they are shortened together.
        let has_room =
            note_in(role).width(&format!("Queries: {response}")) <= self.width / 2.0 - indent + 2.0;
        let title = if has_room { format!("{name}: {response}") } else { response };
        for ((text, role), y) in [((title, role), 9.0), (note, 25.0)] {
            Font { anchor, ..note_in(role) }.write(&text, Point::new(x, y), self.scene);
        }
    }

    /// The response, and what matters most about it.
    fn describe_responses(&self, requests: &[&Request]) -> [(String, Role); 2] {
        if requests.iter().any(|request| succeeds(request) != succeeds(requests[0])) {
            let note = format!("depends on the {}", self.flow.pods.unit);
            return [("Some fail".to_owned(), Role::Bad), (note, Role::InkSoft)];
        }
        let lines = requests[0].plain_lines(&self.flow.pods);
        let warning = lines[1..].iter().find(|(_, role)| *role == Role::Warn);
        [lines[0].clone(), warning.unwrap_or(&lines[1]).clone()]
    }
}
