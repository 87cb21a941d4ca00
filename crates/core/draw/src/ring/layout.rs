//! Positions and sizes of the parts of the ring diagram. Lengths are CSS pixels.

use std::f64::consts::TAU;
use std::ops::Range;

use super::area::Rect;
use super::view::RingView;
use crate::camera::Camera;
use crate::geometry::{KEY_COUNT, KeySpan, Point, angle_of, key_at_angle};
use crate::palette;

/// How much detail is shown for each ingester, which depends on the number of ingesters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DetailLevel {
    /// Up to 8 ingesters: each has a colour, a number and a dial that shows its remaining heartbeat timeout.
    Few,
    /// Up to 30 ingesters: each has a number, a shade of its zone’s colour and a thin dial.
    Numbered,
    /// More than 30 ingesters: plain dots.
    Dots,
}

/// The positions of everything in one animation frame.
#[derive(Debug, Clone, PartialEq)]
pub struct RingLayout {
    /// The level of detail for each ingester.
    pub scale: DetailLevel,
    pub center: Point,
    /// The outer edge of the band.
    pub radius: f64,
    /// The width of the band.
    pub band: f64,
    /// How far the slices of newly joined ingesters rise above the band; 0 if there are none.
    pub rise: f64,
    /// The centres of the discs, by ingester index.
    pub discs: Vec<Point>,
    /// The radius of each ingester's disc, without its rim.
    pub disc: f64,
    /// One sector for each zone; empty if there is only one zone.
    pub sectors: Vec<Sector>,
    /// The length of a traced stream's marker, measured outwards from the band.
    pub stub: f64,
    /// The positions of the messages in flight, with their IDs.
    pub heads: Vec<(Point, u64)>,
    /// The bounding boxes of the zone labels, with their zone indices.
    pub zones: Vec<(Rect, u16)>,
    /// The visible range of the hash space: the keys that may be on the canvas.
    pub seen: KeySpan,
    /// The zoom factor; 1 when the whole ring is shown.
    pub zoom: f64,
}

/// A zone's part of the circle.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Sector {
    /// The zone's index.
    pub zone: u16,
    /// The start angle, in radians from 12 o'clock.
    pub from: f64,
    /// The end angle.
    pub to: f64,
    /// The sector's inner radius: the distance from the centre to the edge of the zone's innermost discs.
    pub inner: f64,
}

/// With up to this many ingesters, each has its own colour.
pub const MAX_COLOURED: usize = palette::OWNER_HUE_COUNT as usize;
/// The space around a large disc for its heartbeat dial and the gap before the dial.
pub(super) const DIAL_MARGIN: f64 = 8.0;
/// The space around a small disc for its rim.
const RIM_MARGIN: f64 = 3.0;
/// In a smaller space, the ring has no lane around it and shows no stream.
pub(super) const MIN_HALF_SIZE_FOR_STREAM: f64 = 100.0;
/// The most and the least room around a stream’s handle.
const MAX_STOP_RADIUS: f64 = 11.0;
const MIN_STOP_RADIUS: f64 = 7.5;
/// The minimum radius at which a disc has room for its number.
const MIN_NUMBERED_DISC_RADIUS: f64 = 10.0;
/// The preferred centre-to-centre distance of dots that are arranged in several rows.
const DOT_SPACING: f64 = 7.5;
/// The minimum spacing of dots in a single row. It is a little tighter than `DOT_SPACING`, because a few
/// leftover dots in a second row would look like a separate group.
const MIN_SINGLE_ROW_SPACING: f64 = 6.0;

/// Converts polar coordinates around `center` to a point. `angle` is in radians, clockwise from 12 o'clock.
pub fn polar(center: Point, angle: f64, distance: f64) -> Point {
    let (sine, cosine) = angle.sin_cos();
    center.offset(sine * distance, -cosine * distance)
}

/// The angle of `point` as seen from `center`.
pub(crate) fn angle_at(center: Point, point: Point) -> f64 {
    (point.x - center.x).atan2(center.y - point.y)
}

impl RingLayout {
    /// Lays out the diagram within `viewport`.
    pub fn new(view: &RingView, viewport: Rect) -> Self {
        let half_size = viewport.width().min(viewport.height()) / 2.0;
        let marker_length = (half_size * 0.085).clamp(11.0, 21.0);
        let margin = if half_size < MIN_HALF_SIZE_FOR_STREAM {
            8.0
        } else {
            marker_length + stop_radius(marker_length) + 2.0
        };
        let radius = (half_size - margin).max(20.0);
        let ingester_count = view.ingesters.len();
        let detail_level = match ingester_count {
            count if count <= MAX_COLOURED => DetailLevel::Few,
            ..=30 => DetailLevel::Numbered,
            _ => DetailLevel::Dots,
        };
        let band_width = radius * [0.1, 0.085, 0.06][detail_level as usize];
        let center = viewport.center();
        let mut layout = Self {
            scale: detail_level,
            center,
            radius,
            band: band_width,
            rise: if view.newcomers.is_empty() { 0.0 } else { band_width * 0.5 },
            discs: vec![center; ingester_count],
            disc: 0.0,
            sectors: Vec::new(),
            stub: marker_length,
            heads: Vec::new(),
            zones: Vec::new(),
            seen: KeySpan::ALL,
            zoom: 1.0,
        };
        layout.place_discs(view);
        layout
    }

    /// Applies a camera's zoom and pan. The circle grows, and the discs keep their distance from the band.
    pub(crate) fn with_camera(mut self, camera: &Camera) -> Self {
        /// Extra pixels around the canvas, so that thick shapes just outside it are still drawn.
        const MARGIN: f64 = 60.0;

        let (center, radius) = (camera.center(), camera.radius());
        for disc in &mut self.discs {
            let inset = self.radius - disc.distance(self.center);
            *disc = polar(center, angle_at(self.center, *disc), radius - inset);
        }
        for sector in &mut self.sectors {
            sector.inner += radius - self.radius;
        }
        (self.center, self.radius) = (center, radius);
        (self.seen, self.zoom) = (camera.visible_span(MARGIN), camera.zoom());
        self
    }

    /// Makes room for this many tracks, as far as the discs allow.
    pub(super) fn widen_band(&mut self, track_count: usize) {
        let wanted = self.radius * if track_count > 3 { 0.17 } else { 0.14 };
        let outermost = self.discs.first().map_or(0.0, |disc| disc.distance(self.center));
        let room = self.radius * 0.96 - outermost - self.rim_radius();
        self.band = self.band.max(wanted.min(room));
    }

    /// The length of one key along the band's outer edge, in pixels.
    pub(crate) fn pixels_per_key(&self) -> f64 {
        self.radius * TAU / KEY_COUNT
    }

    fn place_discs(&mut self, view: &RingView) {
        let zone_groups: Vec<_> = view.ingesters.chunk_by(|a, b| a.zone == b.zone).collect();
        let gap_slots = match self.scale {
            _ if zone_groups.len() < 2 => 0.0,
            DetailLevel::Few => 0.5,
            _ => (view.ingesters.len() as f64 / 40.0).max(1.0),
        };
        let slot_count = view.ingesters.len() as f64 + gap_slots * zone_groups.len() as f64;
        let mut row_radius = self.radius * [0.58, 0.70, 0.80][self.scale as usize];
        if self.scale == DetailLevel::Few {
            // In a small diagram, keep the discs clear of the band.
            let disc_radius = (self.radius * 0.115).max(MIN_NUMBERED_DISC_RADIUS);
            let outer_radius = disc_radius + DIAL_MARGIN.min(disc_radius * 0.5) + 1.0;
            row_radius = row_radius.min(self.inner_radius() - outer_radius).max(self.radius * 0.3);
        }
        if self.scale == DetailLevel::Numbered && view.ingesters.len() > 18 {
            // Small discs need less room from the band, and all the room between them that they can get.
            row_radius = self.radius * 0.75;
        }
        let spacing = row_radius * TAU / slot_count.max(1.0);
        self.disc = match self.scale {
            // In a small diagram, keep the dials from touching.
            DetailLevel::Few => (self.radius * 0.115)
                .max(MIN_NUMBERED_DISC_RADIUS)
                .min((spacing / 2.0 - DIAL_MARGIN).max(7.0)),
            DetailLevel::Numbered => (self.radius * 0.085).min(spacing * 0.35).max(3.0),
            DetailLevel::Dots => (spacing * 0.36).clamp(3.0, 7.0),
        };
        let mut slot = gap_slots / 2.0;
        let mut indices = 0..0;
        for members in &zone_groups {
            indices = indices.end..indices.end + members.len();
            let (start_angle, end_angle) =
                (slot / slot_count * TAU, (slot + indices.len() as f64) / slot_count * TAU);
            let innermost_radius = if self.scale == DetailLevel::Dots && spacing < MIN_SINGLE_ROW_SPACING {
                self.place_discs_in_rows(indices.clone(), start_angle, end_angle, row_radius)
            } else {
                for (position, index) in indices.clone().enumerate() {
                    let angle = (slot + position as f64 + 0.5) / slot_count * TAU;
                    self.discs[index] = polar(self.center, angle, row_radius);
                }
                row_radius
            };
            if zone_groups.len() > 1 {
                let inner = innermost_radius - self.rim_radius();
                self.sectors.push(Sector { zone: members[0].zone, from: start_angle, to: end_angle, inner });
            }
            slot += indices.len() as f64 + gap_slots;
        }
    }

    /// Places the discs of `indices` in a sector, row by row from the outside in. Returns the distance of the
    /// innermost row from the centre.
    fn place_discs_in_rows(
        &mut self,
        indices: Range<usize>,
        start_angle: f64,
        end_angle: f64,
        row_radius: f64,
    ) -> f64 {
        let mut spacing = DOT_SPACING;
        let row_capacity = |spacing: f64, row: usize| {
            (((end_angle - start_angle) * (row_radius - row as f64 * spacing) / spacing) as usize).max(1)
        };
        // Keep the centre free for text.
        while spacing > 2.0 && {
            let row_count = (row_radius * 0.55 / spacing) as usize;
            (0..row_count).map(|row| row_capacity(spacing, row)).sum::<usize>() < indices.len()
        } {
            spacing -= 0.5;
        }
        self.disc = (spacing * 0.42).min(self.disc.max(3.0));
        // All rows are equally full, because a few dots in a last row would look like a separate group.
        let (mut capacity, mut row_count) = (0, 0);
        while capacity < indices.len() {
            (capacity, row_count) = (capacity + row_capacity(spacing, row_count), row_count + 1);
        }
        let mut remaining = indices;
        let mut row = 0;
        while !remaining.is_empty() {
            let count = (remaining.len() * row_capacity(spacing, row)).div_ceil(capacity);
            capacity -= row_capacity(spacing, row);
            let distance = row_radius - row as f64 * spacing;
            for (position, index) in remaining.by_ref().take(count).enumerate() {
                let angle = start_angle + (position as f64 + 0.5) / count as f64 * (end_angle - start_angle);
                self.discs[index] = polar(self.center, angle, distance);
            }
            row += 1;
        }
        row_radius - (row.max(1) - 1) as f64 * spacing
    }

    /// The space that a disc's dial or rim takes around it.
    pub(crate) fn rim_margin(&self) -> f64 {
        match self.scale {
            DetailLevel::Few => DIAL_MARGIN.min(self.disc * 0.5),
            DetailLevel::Numbered => (self.disc * 0.26).max(RIM_MARGIN),
            DetailLevel::Dots => RIM_MARGIN,
        }
    }

    /// The radius of a disc with its dial or rim.
    pub(super) fn rim_radius(&self) -> f64 {
        self.disc + self.rim_margin()
    }

    /// The radius of the lane outside the band, on which the stream and its walk are drawn.
    pub(super) fn lane_radius(&self) -> f64 {
        self.radius + self.stub
    }

    /// The room around the stream’s handle.
    pub(super) fn stop_radius(&self) -> f64 {
        stop_radius(self.stub)
    }

    /// The key in the direction of `point`.
    pub fn key_at(&self, point: Point) -> u32 {
        key_at_angle(angle_at(self.center, point)) as u32
    }

    /// The radius of the band's inner edge.
    pub fn inner_radius(&self) -> f64 {
        self.radius - self.band
    }

    /// The point in the direction of `key`, at `distance` from the centre.
    pub(crate) fn point_at_key(&self, key: u32, distance: f64) -> Point {
        polar(self.center, angle_of(f64::from(key)), distance)
    }
}

fn stop_radius(marker_length: f64) -> f64 {
    (marker_length * 0.56).clamp(MIN_STOP_RADIUS, MAX_STOP_RADIUS)
}
