//! Draws a walk on the ring itself: an arrow outside the band, with a numbered stop at each token.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::time::Duration;

use super::marks::{self, ARROW_WIDTH, ARROWHEAD_LENGTH};
use super::walk::{Progress, Stop, Walk};
use crate::draw::geometry::{Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::ring::annotations::{TextLine, draw_lines, text_bounds, try_draw_lines};
use crate::draw::ring::area::Rect;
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

    /// Names the stops: each beside its number if there is room for all, and otherwise as a list in a corner.
    /// Failing that, only the stops with something to explain get a note.
    pub(super) fn label(
        &self,
        view: &RingView,
        layout: &RingLayout,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) {
        let stops = || self.stops.iter().zip(&self.angles);
        // Room is tried for the whole walk, so that the names don’t move while the arrow travels.
        let (mut trial, mut scratch) = (occupancy.clone(), Scene::default());
        let all_fit =
            stops().all(|(stop, angle)| try_name(stop, *angle, (view, layout), &mut trial, &mut scratch));
        if !all_fit && self.try_list(view, layout, occupancy, scene) {
            return;
        }
        for (stop, angle) in stops().take(self.progress.reached) {
            if all_fit {
                try_name(stop, *angle, (view, layout), occupancy, scene);
            } else if let Some(note) = explanations(stop, view).last() {
                try_label(&[marks::note_line(stop, note)], *angle, layout, occupancy, scene);
            }
        }
    }

    /// Lists the stops in the free corner that is nearest to the walk.
    fn try_list(
        &self,
        view: &RingView,
        layout: &RingLayout,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) -> bool {
        const MARK_RADIUS: f64 = 8.0;
        const INDENT: f64 = 23.0;
        const MARGIN: f64 = 8.0;

        let short_note = |stop| explanations(stop, view).pop();
        let texts: Vec<_> = self.stops.iter().map(|stop| (stop.title(view), short_note(stop))).collect();
        let rows = self.stops.iter().zip(&texts).map(|(stop, (title, note))| {
            let lines = [
                Some(marks::title_line(stop, title)),
                note.as_ref().map(|note| marks::note_line(stop, note)),
            ];
            lines.into_iter().flatten().collect::<Vec<_>>()
        });
        let rows: Vec<_> = rows.collect();
        let row_height = |lines: &Vec<TextLine<'_>>| 5.0 + 16.0 * lines.len() as f64;
        let width = INDENT + rows.iter().flatten().map(TextLine::width).fold(0.0, f64::max);
        let height = rows.iter().map(row_height).sum::<f64>();
        let Rect { from, to } = occupancy.viewport;
        let corners = [from.x + MARGIN, to.x - MARGIN - width].into_iter().flat_map(|left| {
            [from.y + MARGIN, to.y - MARGIN - height]
                .map(|top| Rect::new(Point::new(left, top), width, height))
        });
        let handle = layout.point_at_key(self.key, layout.lane_radius());
        let free_corners = corners.filter(|bounds| occupancy.is_free(bounds));
        let Some(bounds) = free_corners.min_by(|a, b| a.distance(handle).total_cmp(&b.distance(handle)))
        else {
            return false;
        };
        occupancy.text_bounds.push(bounds);
        let mut top = bounds.from.y;
        for (stop, lines) in self.reached().iter().zip(&rows) {
            marks::paint_stop(stop, Point::new(bounds.from.x + MARK_RADIUS, top + 10.0), MARK_RADIUS, scene);
            draw_lines(
                lines,
                Point::new(bounds.from.x + INDENT, top + row_height(lines) / 2.0),
                Anchor::Start,
                scene,
            );
            top += row_height(lines);
        }
        true
    }
}

/// Why a stop gets no copy, the longest wording first; nothing if it gets one.
fn explanations(stop: &Stop, view: &RingView) -> Vec<String> {
    if stop.is_replica() && !stop.is_refused() { Vec::new() } else { stop.notes(view) }
}

/// Draws a stop’s name beside it, with the longest explanation that fits.
fn try_name(
    stop: &Stop,
    angle: f64,
    (view, layout): (&RingView, &RingLayout),
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> bool {
    let (title, notes) = (stop.title(view), explanations(stop, view));
    if notes.is_empty() {
        return try_label(&[marks::title_line(stop, &title)], angle, layout, occupancy, scene);
    }
    notes.iter().any(|note| {
        try_label(
            &[marks::title_line(stop, &title), marks::note_line(stop, note)],
            angle,
            layout,
            occupancy,
            scene,
        )
    })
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
