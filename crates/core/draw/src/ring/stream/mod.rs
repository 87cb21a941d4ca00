//! Draws a log stream: its labels and hash, its position on the ring, and the walk from there to its replicas.

mod card;
pub(super) mod cloud;
mod lens;
pub(super) mod marks;
pub(super) mod regions;
mod strip;
#[cfg(test)]
mod tests;
pub(super) mod walk;

use std::f64::consts::{FRAC_PI_2, PI};
use std::time::Duration;

use marks::{ARROW_WIDTH, ARROWHEAD_LENGTH, CopyBadge};
use regions::Regions;
use walk::{Progress, Stop, Walk};

use super::area::Rect;
use super::band;
use super::colours::Shade;
use super::layout::{DetailLevel, RingLayout, angle_at, polar};
use super::occupancy::{Occupancy, SAMPLE_STEP};
use super::tracks::TrackPainter;
use super::view::{IngesterView, RingView, TracedStream};
use crate::geometry::{Point, angle_of};
use crate::palette::Role;
use crate::scene::{Scene, Style};

/// Without a strip, a walk with more stops than this passes each run of skipped tokens in one step.
const MAX_STOPS: usize = 9;

/// What the user is doing with the stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct StreamInteraction {
    /// Whether the stream is hovered or dragged.
    pub is_held: bool,
    /// How long ago the walk’s arrow set off; `None` once it has arrived.
    pub elapsed: Option<Duration>,
}

/// A stream, laid out for one frame.
pub(super) struct StreamPainter<'a> {
    view: &'a RingView,
    stream: &'a TracedStream,
    is_held: bool,
    regions: Regions,
    /// Empty if the walk isn’t shown.
    stops: Vec<Stop>,
    progress: Progress,
    /// The bounds of the badges on the discs, by copy.
    badges: Vec<Rect>,
    /// Set if no strip or text says what the stream and the badges are.
    pub(super) explains_itself: bool,
    /// Set if there is room beside the walk’s arrow, so that the labels needn’t make way for it.
    pub(super) has_side_room: bool,
}

impl<'a> StreamPainter<'a> {
    pub(super) fn new(
        (view, stream, walk): (&'a RingView, &'a TracedStream, Option<&Walk>),
        StreamInteraction { is_held, elapsed }: StreamInteraction,
        regions: Regions,
    ) -> Self {
        let max_stop_count = regions.strip.map_or(MAX_STOPS, strip::max_stop_count);
        let stops = walk.map_or_else(Vec::new, |walk| walk.condensed(max_stop_count));
        let progress = Progress::new(elapsed, stops.len());
        Self {
            view,
            stream,
            is_held,
            regions,
            stops,
            progress,
            badges: Vec::new(),
            explains_itself: false,
            has_side_room: false,
        }
    }

    /// The stops that the arrow has reached.
    fn reached(&self) -> &[Stop] {
        &self.stops[..self.progress.reached]
    }

    fn badge(&self, copy: usize) -> CopyBadge {
        let mut badge = CopyBadge::new(copy + 1, self.stream.copies.len(), !self.stream.copies[copy].1);
        // The label of an ingester with a problem needs the room.
        let has_room = !self.view.ingesters.iter().any(IngesterView::has_problem);
        if self.explains_itself && has_room && self.stream.copies.len() > 1 {
            badge.text.push_str(" copy");
        }
        badge
    }

    /// Reserves room for a badge beside each replica. A badge is never left out, even if it covers a neighbour.
    pub(super) fn place_badges(&mut self, layout: &RingLayout, occupancy: &mut Occupancy) {
        for (copy, (index, _)) in self.stream.copies.iter().enumerate() {
            let (disc, size) = (layout.discs[*index as usize], self.badge(copy).size());
            let outwards = angle_at(layout.center, disc);
            // Beside one of many discs, a badge could belong to its neighbour, so it gets a line.
            let (angles, gaps): (_, &[f64]) = match layout.scale {
                DetailLevel::Few => ([PI, 0.0, outwards + PI, outwards], &[3.0]),
                _ => ([0.0, -0.4, 0.4, 0.8].map(|turn| outwards + PI + turn), &[9.0, 20.0, 35.0]),
            };
            let beside =
                |gap: f64| angles.map(|angle| Rect::beside(disc, angle, layout.rim_radius() + gap, size));
            let is_near_other = |bounds: &Rect| {
                let mut others = layout.discs.iter().filter(|other| **other != disc);
                layout.scale == DetailLevel::Few
                    && others.any(|other| bounds.distance(*other) < layout.rim_radius() + size.height / 2.0)
            };
            let places = gaps.iter().flat_map(|gap| beside(*gap));
            let free = places.filter(|bounds| occupancy.is_free(bounds)).min_by_key(is_near_other);
            let cramped =
                beside(if layout.scale == DetailLevel::Dots { gaps[0] } else { -layout.rim_margin() });
            let bounds = free.or_else(|| cramped.into_iter().find(|bounds| occupancy.is_off_texts(bounds)));
            self.badges.push(bounds.unwrap_or(cramped[0]));
            let margin = if layout.scale == DetailLevel::Few { 0.0 } else { 4.0 };
            occupancy.text_bounds.push(self.badges[copy].grown(margin));
        }
    }

    /// Draws the stream, its walk and the badges of its replicas, on top of the band and the discs.
    pub(super) fn paint(
        &self,
        layout: &RingLayout,
        shades: &[Shade],
        tracks: Option<&TrackPainter<'_>>,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) {
        self.paint_arrow(layout, occupancy, scene);
        if let Some(region) = self.regions.strip {
            match tracks {
                Some(tracks) if lens::fits(region, self.stream.copies.len()) => {
                    self.paint_lens(region, tracks, layout, scene)
                }
                _ => self.paint_strip(region, shades, scene),
            }
        }
        let (handle, radius) = (layout.stream_handle(self.stream.key), layout.stop_radius() * 0.7);
        if self.is_held {
            scene.add_layer(Role::Ink, Style::Fill).with_opacity(0.14).disc(handle, radius + 7.0);
        }
        if tracks.is_some() {
            let tip = layout.point_at_key(self.stream.key, layout.inner_radius() - 4.0);
            marks::paint_needle(handle, tip, radius, scene);
        } else {
            marks::paint_handle(handle, layout.point_at_key(self.stream.key, layout.radius), radius, scene);
        }
        occupancy.discs.push((handle, layout.stop_radius()));
        let ahead_count = self.stops[self.progress.reached..].iter().filter(|stop| stop.is_replica()).count();
        for (copy, bounds) in
            self.badges.iter().enumerate().take(self.badges.len().saturating_sub(ahead_count))
        {
            let (index, is_available) = self.stream.copies[copy];
            let disc = layout.discs[index as usize];
            if layout.scale != DetailLevel::Few {
                let layer = scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH));
                let rim = layout.rim_radius().max(if is_available { 0.0 } else { 9.0 });
                layer.line(polar(disc, angle_at(disc, bounds.center()), rim), bounds.center());
                if layout.scale == DetailLevel::Dots && is_available {
                    layer.disc(disc, rim);
                }
            }
            self.badge(copy).paint(bounds.center(), scene);
        }
    }

    /// Draws the walk as an arrow outside the band, unless it is too short to see.
    fn paint_arrow(&self, layout: &RingLayout, occupancy: &mut Occupancy, scene: &mut Scene) {
        let (key, lane) = (self.stream.key, layout.lane_radius());
        let angles: Vec<_> =
            self.stops.iter().map(|stop| angle_of(f64::from(stop.token.wrapping_sub(key)))).collect();
        let (start, sweep) = (angle_of(f64::from(key)), self.progress.position(0.0, &angles));
        let point_at = |angle: f64| -> Point { polar(layout.center, start + angle, lane) };
        if sweep * lane > layout.stop_radius() + ARROWHEAD_LENGTH {
            let shaft = (sweep - ARROWHEAD_LENGTH * 0.8 / lane) / angle_of(1.0);
            let layer = scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH));
            band::draw_key_range(layer, layout, lane, f64::from(key), shaft);
            marks::paint_arrowhead(point_at(sweep), start + sweep + FRAC_PI_2, scene);
        }
        // The whole way is reserved, so that the labels don’t move while the arrow travels. On a magnified ring,
        // only its beginning is in sight.
        let step_count = angles.last().map_or(0.0, |last| last * lane / SAMPLE_STEP).min(600.0) as u32;
        occupancy
            .lines
            .push((0..=step_count).map(|step| point_at(f64::from(step) * SAMPLE_STEP / lane)).collect());
    }

    /// Draws the stream’s labels. Returns their box.
    pub(super) fn label(
        &self,
        layout: &RingLayout,
        is_bare: bool,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) -> Option<Rect> {
        match self.regions.header {
            // An empty box is only there to be typed into.
            _ if is_bare && self.stream.labels.is_empty() => None,
            None if occupancy.viewport.width() < regions::MIN_WIDTH => None,
            Some(row) => Some(card::paint_in_row(self.stream, row, scene)),
            None => card::paint_beside(
                self.stream,
                self.explains_itself,
                self.has_side_room,
                layout,
                occupancy,
                scene,
            ),
        }
    }
}
