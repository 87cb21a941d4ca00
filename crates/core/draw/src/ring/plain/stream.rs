//! The stream's handle, its walk, and a badge on each pod that gets a copy.

use std::f64::consts::FRAC_PI_2;

use super::{PlainPainter, write};
use crate::geometry::{Point, angle_of};
use crate::palette::Role;
use crate::ring::annotations::TextLine;
use crate::ring::band::draw_arc;
use crate::ring::stream::marks::{CopyBadge, paint_arrowhead, paint_handle};
use crate::ring::stream::walk::Progress;
use crate::ring::{Stop, TracedStream, polar};
use crate::scene::{Scene, Style};

/// With its halo. A finger needs that much.
pub const HANDLE_RADIUS: f64 = 22.0;
/// In a smaller ring, a badge only has its ordinal.
const MIN_RADIUS_FOR_LONG_BADGES: f64 = 160.0;

impl PlainPainter<'_> {
    /// Empty in a split cluster, where each side has its own answer.
    pub(super) fn replicas(&self) -> Vec<Stop> {
        let stops = self.ring.overlays.walk.iter().flat_map(|walk| &walk.stops);
        stops.copied().filter(Stop::is_replica).collect()
    }

    pub(super) fn paint_stream(&self, scene: &mut Scene) {
        let replicas = self.replicas();
        let Some(stream) = self.ring.view.stream.as_ref().filter(|_| !replicas.is_empty()) else { return };
        let layout = &self.layout;
        let progress = Progress::new(self.ring.stream.elapsed, replicas.len());

        let start = angle_of(f64::from(stream.key));
        let angle_at = |stop: &Stop| start + angle_of(f64::from(stop.token.wrapping_sub(stream.key)));
        let end = progress.position(start, &replicas.iter().map(angle_at).collect::<Vec<_>>());
        let lane = layout.lane_radius();
        if (end - start) * lane > HANDLE_RADIUS {
            draw_arc(
                scene.add_layer(Role::Ink, Style::Stroke(1.8)),
                layout.center,
                lane,
                start,
                end - 5.0 / lane,
            );
            paint_arrowhead(polar(layout.center, end, lane), end + FRAC_PI_2, scene);
        }

        for (stop, number) in replicas[..progress.reached].iter().zip(1..) {
            let mut badge = CopyBadge::new(number, replicas.len(), stop.is_refused());
            if replicas.len() > 1 && layout.radius >= MIN_RADIUS_FOR_LONG_BADGES {
                badge.text += " copy";
            }
            // A pod's problem is named below it.
            let side =
                if self.ring.view.ingesters[stop.ingester as usize].has_problem() { -1.0 } else { 1.0 };
            badge.paint(layout.discs[stop.ingester as usize].offset(0.0, side * (layout.disc + 13.0)), scene);
        }

        let handle = layout.stream_handle(stream.key);
        scene.add_layer(Role::Ink, Style::Fill).with_opacity(0.1).disc(handle, HANDLE_RADIUS - 4.0);
        paint_handle(handle, layout.point_at_key(stream.key, layout.radius), 9.0, scene);
        self.label_stream(stream, handle, scene);
    }

    fn label_stream(&self, stream: &TracedStream, handle: Point, scene: &mut Scene) {
        let (point, angle, distance) = if self.has_side_room() {
            (handle, FRAC_PI_2.copysign(handle.x - self.layout.center.x), HANDLE_RADIUS)
        } else {
            // A ring leaves its corners free.
            let top = self.layout.center.y - self.layout.lane_radius();
            (Point::new(self.viewport.to.x, top), 0.0, 0.0)
        };
        let lines = match &*stream.labels {
            "" => vec![TextLine::plain("another stream", 14.0, Role::Ink)],
            labels => vec![
                TextLine { is_monospace: true, ..TextLine::plain(labels, 13.0, Role::Ink) },
                TextLine::bold("Drag this stream", 12.0, Role::InkSoft),
            ],
        };
        write(&lines, self.place(&lines, point, angle, distance), scene);
    }
}
