//! Draws a walk on the ring itself: an arrow outside the band, with a numbered stop at each token.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::time::Duration;

use super::marks::{self, ARROW_WIDTH, ARROWHEAD_LENGTH};
use super::walk::{Progress, Stop, Walk};
use crate::draw::geometry::{Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::ring::annotations::{TextLine, text_bounds, try_draw_lines};
use crate::draw::ring::band::draw_key_range;
use crate::draw::ring::layout::{RingLayout, polar};
use crate::draw::ring::occupancy::Occupancy;
use crate::draw::ring::view::RingView;
use crate::draw::scene::{Anchor, Scene, Style};

/// A walk, laid out along the lane outside the band.
pub(super) struct WalkArc {
    key: u32,
    stops: Vec<Stop>,
    /// The angle of each stop. Stops whose tokens are close together are moved apart.
    angles: Vec<f64>,
    progress: Progress,
}

impl WalkArc {
    pub(super) fn new(walk: &Walk, key: u32, elapsed: Option<Duration>, layout: &RingLayout) -> Self {
        /// More stops than this would hide the ones that matter.
        const MAX_STOPS: usize = 9;

        let min_gap = (2.0 * layout.stop_radius() + ARROWHEAD_LENGTH + 5.0) / layout.lane_radius();
        let stops = walk.condensed(((TAU * 0.6 / min_gap) as usize).min(MAX_STOPS));
        let start = angle_of(f64::from(key));
        let mut previous = start;
        let place = |(index, stop): (usize, &Stop)| {
            let latest = start + TAU - min_gap * (stops.len() - index) as f64;
            let at_token = start + angle_of(f64::from(stop.token.wrapping_sub(key)));
            previous = at_token.min(latest).max(previous + min_gap);
            previous
        };
        let angles = stops.iter().enumerate().map(place).collect();
        Self { key, progress: Progress::new(elapsed, stops.len()), stops, angles }
    }

    /// The stops that the arrow has reached.
    pub(super) fn reached(&self) -> &[Stop] {
        &self.stops[..self.progress.reached]
    }

    pub(super) fn paint(&self, layout: &RingLayout, scene: &mut Scene) {
        let (lane, radius) = (layout.lane_radius(), layout.stop_radius());
        let start = angle_of(f64::from(self.key));
        let tip = self.progress.position(start, &self.angles) - (radius + 2.0) / lane;
        let shaft = tip - start - ARROWHEAD_LENGTH * 0.8 / lane;
        if shaft > 0.0 {
            let layer = scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH));
            draw_key_range(layer, layout, lane, f64::from(self.key), shaft / angle_of(1.0));
            marks::paint_arrowhead(polar(layout.center, tip, lane), tip + FRAC_PI_2, scene);
        }
        for (stop, angle) in self.reached().iter().zip(&self.angles) {
            let center = polar(layout.center, *angle, lane);
            let token = layout.point_at_key(stop.token, layout.radius);
            let role = if stop.is_replica() { Role::Ink } else { Role::LineStrong };
            scene.add_layer(role, Style::Stroke(1.3)).line(center, token);
            marks::paint_stop(stop, center, radius, scene);
        }
    }

    /// Names the stops where there is room. Those with something to explain come first.
    pub(super) fn label(
        &self,
        view: &RingView,
        layout: &RingLayout,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) {
        let stops = || self.reached().iter().zip(&self.angles);
        let is_plain = |stop: &Stop| stop.is_replica() && !stop.is_refused();
        let with_reason = stops().filter(|(stop, _)| !is_plain(stop));
        for (stop, angle) in with_reason.chain(stops().filter(|(stop, _)| is_plain(stop))) {
            let title = stop.title(view);
            let notes = if is_plain(stop) { Vec::new() } else { stop.notes(view) };
            let with_notes =
                notes.iter().map(|note| vec![marks::title_line(stop, &title), marks::note_line(stop, note)]);
            let shortest =
                notes.last().map_or(marks::title_line(stop, &title), |note| marks::note_line(stop, note));
            let _ = with_notes
                .chain([vec![shortest]])
                .any(|lines| try_label(&lines, *angle, layout, occupancy, scene));
        }
    }
}

/// Draws `lines` beside the stop at `angle`: outside the lane if possible, and otherwise inside the band.
fn try_label(
    lines: &[TextLine<'_>],
    angle: f64,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> bool {
    let stop = polar(layout.center, angle, layout.lane_radius());
    let gap = layout.stop_radius() + 5.0;
    let outside = [0.0, 0.35, -0.35, 0.7, -0.7].map(|turn| text_bounds(lines, stop, angle + turn, gap));
    let inner_edge = polar(layout.center, angle, layout.inner_radius());
    let inside = [6.0, 12.0].map(|gap| text_bounds(lines, inner_edge, angle + TAU / 2.0, gap));
    outside.into_iter().chain(inside).any(|bounds| {
        // Align the lines on the side that faces the stop.
        let (x, anchor) = match bounds {
            _ if bounds.from.x >= stop.x => (bounds.from.x, Anchor::Start),
            _ if bounds.to.x <= stop.x => (bounds.to.x, Anchor::End),
            _ => (bounds.center().x, Anchor::Middle),
        };
        try_draw_lines(lines, Point::new(x, bounds.center().y), anchor, occupancy, scene)
    })
}
