//! Draws the tracks. A selection pales the rest, an ingester that takes no pushes leaves holes, and red crosses the
//! band where pushes fail.

use std::sync::Arc;

use super::coverage::{Coverage, Part, append};
use super::{KeyRange, TrackKind, Tracks, range_at, search};
use crate::geometry::KEY_COUNT;
use crate::palette::Role;
use crate::ring::band::draw_key_range;
use crate::ring::colours::Shade;
use crate::ring::layout::{DetailLevel, RingLayout};
use crate::ring::view::RingView;
use crate::scene::{Layer, Scene, Style};

pub(crate) const PALE: f64 = 0.26;
/// The lightest of three shades, and the opacities that make the other two when they are laid over it.
const LIGHTEST: f64 = 0.68;
const DARKER: [f64; 2] = [1.0, 0.5];
/// Ranges that are closer than this many pixels on average are sampled.
const SAMPLE_WIDTH: f64 = 2.2;

pub(crate) struct TrackPainter<'a> {
    pub tracks: &'a Tracks,
    pub(super) view: &'a RingView,
    pub(super) coverage: Arc<Coverage>,
    /// The first of the selected ingesters.
    pub(super) selected: Option<usize>,
}

impl<'a> TrackPainter<'a> {
    pub(crate) fn new(tracks: &'a Tracks, view: &'a RingView, parts: Vec<Part>) -> Self {
        let selected = parts.iter().position(|part| part.is_selected);
        Self { tracks, view, selected, coverage: tracks.coverage(parts) }
    }

    pub(crate) fn part(&self, ingester: u32) -> Part {
        self.coverage.parts[ingester as usize]
    }

    pub(crate) fn has_failures(&self) -> bool {
        !self.coverage.failing.is_empty()
    }

    /// The hue of a track on which this ingester lies.
    fn hue(&self, ingester: u32) -> Role {
        match self.tracks.kind {
            TrackKind::Zone | TrackKind::Ingester => self.view.colour(ingester),
            // A zone's hue would say that all copies are in that zone.
            TrackKind::Copy if self.view.has_zones() => {
                Role::owner(self.tracks.ring.topology().zones().len() as u32)
            }
            TrackKind::Copy => Role::owner(0),
        }
    }

    pub(in crate::ring) fn paint(&self, shades: &[Shade], layout: &RingLayout, scene: &mut Scene) {
        let count = self.tracks.count() as f64;
        let gap = (layout.band / count * 0.17).min(2.0);
        let width = (layout.band + gap) / count - gap;
        for (index, ranges) in self.tracks.ranges().iter().enumerate() {
            let Some(first) = ranges.first() else { continue };
            let hue = self.hue(first.ingester);
            let radius = layout.radius - index as f64 * (width + gap) - width / 2.0;
            let track = Circle { layout, radius, width };
            if self.selected.is_some() || self.has_failures() {
                track.fill(hue, if self.selected.is_some() { PALE } else { 0.4 }, scene);
            } else {
                self.paint_copies(ranges, track, shades, scene);
            }
            if let selected @ [first, ..] = &self.coverage.selected[index][..] {
                track.mark(selected, self.view.colour(first.ingester), scene);
            }
            // The track's edges stay, so that a hole still says whose it is.
            let inside = Circle { width: width - (width * 0.25).min(2.0), ..track };
            inside.mark(&self.coverage.holes[index], Role::Ground, scene);
        }
        let band = Circle { layout, radius: layout.radius - layout.band / 2.0, width: layout.band };
        band.mark(&self.coverage.failing, Role::Bad, scene);
    }

    fn paint_copies(&self, ranges: &[KeyRange], track: Circle<'_>, shades: &[Shade], scene: &mut Scene) {
        let Circle { layout, radius, width } = track;
        let hue = self.hue(ranges[0].ingester);
        let config = self.tracks.ring.config();
        let has_gaps = self.tracks.count() > config.replication_factor
            || self.tracks.kind == TrackKind::Ingester && config.zone_awareness_enabled;
        let pixels_per_range = KEY_COUNT * layout.pixels_per_key() / ranges.len() as f64;

        if has_gaps {
            track.fill(hue, 0.62, scene);
            track.draw(&track.visible(ranges, &|_| true), 0.0, track.layer(hue, 0.72, scene));
        } else if self.tracks.count() == self.tracks.places.len() {
            track.fill(hue, 1.0, scene);
            if pixels_per_range >= 2.0 * SAMPLE_WIDTH {
                let hairlines = scene.add_layer(Role::Ground, Style::Stroke(0.8)).with_opacity(0.55);
                for range in &ranges[1..] {
                    let end = |offset| layout.point_at_key(range.first, radius + offset);
                    hairlines.line(end(-width / 2.0), end(width / 2.0));
                }
            }
        } else if layout.scale == DetailLevel::Dots && pixels_per_range < 8.0 * SAMPLE_WIDTH {
            // So many shades blend into the middle one, and drawing them would take most of a frame.
            track.fill(hue, f64::midpoint(LIGHTEST, 1.0), scene);
        } else {
            track.fill(hue, LIGHTEST, scene);
            let level_of = |ingester: u32| match (self.tracks.kind, shades[ingester as usize].opacity) {
                (TrackKind::Copy, _) => ingester as usize % 3,
                (_, 1.0..) => 0,
                (_, 0.8..) => 1,
                _ => 2,
            };
            for (level, opacity) in DARKER.into_iter().enumerate() {
                let ranges = track.visible(ranges, &|ingester| level_of(ingester) == level);
                track.draw(&ranges, 0.0, track.layer(hue, opacity, scene));
            }
        }
    }
}

/// Where a track is drawn.
#[derive(Clone, Copy)]
struct Circle<'a> {
    layout: &'a RingLayout,
    radius: f64,
    width: f64,
}

impl Circle<'_> {
    fn layer(self, role: Role, opacity: f64, scene: &mut Scene) -> &mut Layer {
        scene.add_layer(role, Style::Stroke(self.width)).with_opacity(opacity)
    }

    fn fill(self, role: Role, opacity: f64, scene: &mut Scene) {
        let Self { layout, radius, .. } = self;
        let layer = self.layer(role, opacity, scene);
        if layout.seen.is_all() {
            layer.disc(layout.center, radius);
        } else {
            draw_key_range(layer, layout, radius, layout.seen.from, layout.seen.len);
        }
    }

    /// Draws ranges that must not be overlooked, however thin they are.
    fn mark(self, ranges: &[KeyRange], role: Role, scene: &mut Scene) {
        self.draw(&self.visible(ranges, &|_| true), 1.0, self.layer(role, 1.0, scene));
    }

    fn draw(self, ranges: &[KeyRange], min_pixels: f64, layer: &mut Layer) {
        let min_key_count = min_pixels / self.layout.pixels_per_key() * self.layout.radius / self.radius;
        for range in ranges {
            let key_count = range.key_count().max(min_key_count);
            draw_key_range(layer, self.layout, self.radius, range.first.into(), key_count);
        }
    }

    /// The visible ranges of the wanted ingesters, or samples of them if they are too many to tell apart.
    fn visible(self, ranges: &[KeyRange], is_wanted: &dyn Fn(u32) -> bool) -> Vec<KeyRange> {
        let step = (SAMPLE_WIDTH / self.layout.pixels_per_key()).max(1.0) as u32;
        let mut visible = Vec::new();
        let mut add = |range: KeyRange| {
            if is_wanted(range.ingester) {
                append(&mut visible, range);
            }
        };
        for (from, to) in self.layout.seen.clip(0.0, KEY_COUNT) {
            let start = from.rem_euclid(KEY_COUNT) as u32;
            let end = start.saturating_add((to - from) as u32);
            let ranges = &ranges[search(ranges, start)..ranges.len().min(search(ranges, end) + 1)];
            if ranges.len() as u32 <= (end - start) / step {
                ranges.iter().copied().for_each(&mut add);
                continue;
            }
            // Samples on a fixed grid don't flicker while the ring is dragged.
            for first in (start / step..=end / step).map(|index| index * step) {
                if let Some(range) = range_at(ranges, first) {
                    add(KeyRange { first, last: first.saturating_add(step - 1), ..range });
                }
            }
        }
        visible
    }
}
