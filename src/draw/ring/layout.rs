//! Where the parts of the picture stand. Lengths are CSS pixels.

use std::f64::consts::TAU;

use super::NARROW;
use super::area::Area;
use super::view::RingView;
use crate::draw::camera::Camera;
use crate::draw::geometry::{KEYS, Point, Span, angle_of};
use crate::draw::palette;

/// How much an ingester can show.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scale {
    /// Up to 8: a colour, a number and a dial each.
    Few,
    /// Up to 30: a number each; colour is for what is selected.
    Numbered,
    /// More: dots.
    Dots,
}

/// The places of one frame.
#[derive(Debug, Clone, PartialEq)]
pub struct Layout {
    /// How much each ingester shows.
    pub scale: Scale,
    /// The middle of the ring.
    pub center: Point,
    /// The outer edge of the band.
    pub radius: f64,
    /// How thick the band is.
    pub band: f64,
    /// How far the slices of newcomers stand out of the band; 0 without any.
    pub rise: f64,
    /// The middles of the discs, by place.
    pub discs: Vec<Point>,
    /// The radius of a disc's inside.
    pub disc: f64,
    /// Zones with the middle angle of their ingesters, and how near to the middle their discs come; none if there is
    /// but one.
    pub sectors: Vec<Sector>,
    /// How far the stub of a stream stands out of the band.
    pub stub: f64,
    /// Where the messages are, with their numbers.
    pub heads: Vec<(Point, u64)>,
    /// Where the names of zones stand, with their numbers.
    pub zones: Vec<(Area, u16)>,
    /// The part of the hash space that can be on the canvas.
    pub seen: Span,
    /// How many times larger than the whole ring.
    pub zoom: f64,
}

/// A zone's part of the circle.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Sector {
    /// The zone's number.
    pub zone: u16,
    /// Where it begins, in radians from 12 o'clock.
    pub from: f64,
    /// Where it ends.
    pub to: f64,
    /// The distance from the middle at which its discs begin.
    pub inner: f64,
}

/// Up to so many ingesters have a colour each.
pub const COLOURED: usize = palette::OWNER_HUES as usize;
/// What a disc takes beyond its inside: a gap and its dial.
pub(super) const DIAL: f64 = 8.0;
/// What a small disc takes beyond its inside.
pub(super) const RIM: f64 = 3.0;
/// How far the ring makes way for the labels of a stream.
const LEAN: f64 = 56.0;
/// A disc of this radius has room for its number.
const NUMBERED: f64 = 10.0;
/// Dots no nearer than this, from middle to middle.
const PITCH: f64 = 7.5;
/// In a single row they may be a little nearer: the few that did not fit would look like something else in a second one.
const TIGHT: f64 = 6.0;

/// The point at an angle and a distance.
pub(in crate::draw) fn polar(center: Point, angle: f64, distance: f64) -> Point {
    let (sine, cosine) = angle.sin_cos();
    Point::new(center.x + sine * distance, center.y - cosine * distance)
}

/// The angle of a point as seen from the middle.
pub(super) fn angle_at(center: Point, point: Point) -> f64 {
    (point.x - center.x).atan2(center.y - point.y)
}

impl Layout {
    /// Places everything in a part of the canvas.
    pub fn new(view: &RingView, frame: Area) -> Self {
        let half = frame.width().min(frame.height()) / 2.0;
        let stub = (half * 0.085).clamp(10.0, 22.0);
        let radius = (half - stub - 8.0).max(20.0);
        let count = view.ingesters.len();
        let scale = match count {
            few if few <= COLOURED => Scale::Few,
            ..=30 => Scale::Numbered,
            _ => Scale::Dots,
        };
        let band = radius * if scale == Scale::Dots { 0.06 } else { 0.09 };
        let mut center = frame.middle();
        if let Some(stream) = view.stream.as_ref().filter(|_| frame.width() >= NARROW) {
            // To the other side of where the stream arrives, so that there is room for its labels.
            let room = ((frame.width() - 2.0 * half) / 2.0).min(LEAN);
            center.x += if stream.key < 1 << 31 { -room } else { room };
        }
        let mut layout = Self {
            scale,
            center,
            radius,
            band,
            rise: if view.newcomers.is_empty() { 0.0 } else { band * 0.5 },
            discs: vec![center; count],
            disc: 0.0,
            sectors: Vec::new(),
            stub,
            heads: Vec::new(),
            zones: Vec::new(),
            seen: Span::ALL,
            zoom: 1.0,
        };
        layout.place(view);
        layout
    }

    /// The same through a camera. The circle grows; what stands in it keeps its distance from the band.
    pub fn through(mut self, camera: &Camera) -> Self {
        /// Beyond the canvas, for what is thicker than a line.
        const MARGIN: f64 = 60.0;

        let (center, radius) = (camera.center(), camera.radius());
        for disc in &mut self.discs {
            let depth = self.radius - disc.distance(self.center);
            *disc = polar(center, angle_at(self.center, *disc), radius - depth);
        }
        for sector in &mut self.sectors {
            sector.inner += radius - self.radius;
        }
        (self.center, self.radius) = (center, radius);
        (self.seen, self.zoom) = (camera.visible(MARGIN), camera.zoom());
        self
    }

    /// How long a key is on the outer edge.
    pub fn pixels_per_key(&self) -> f64 {
        self.radius * TAU / KEYS
    }

    fn place(&mut self, view: &RingView) {
        let groups = zones_of(view);
        let gap = if groups.len() > 1 { if self.scale == Scale::Few { 0.5 } else { 1.0 } } else { 0.0 };
        let slots = view.ingesters.len() as f64 + gap * groups.len() as f64;
        let mut orbit = self.radius * [0.62, 0.70, 0.80][self.scale as usize];
        if self.scale == Scale::Few {
            // In a small picture the discs keep clear of the band.
            let reach = (self.radius * 0.115).max(NUMBERED) + DIAL + 1.0;
            orbit = orbit.min(self.inner() - reach).max(self.radius * 0.3);
        }
        let spacing = orbit * TAU / slots.max(1.0);
        self.disc = match self.scale {
            // In a small picture their dials don't touch.
            Scale::Few => (self.radius * 0.115).max(NUMBERED).min((spacing / 2.0 - DIAL).max(7.0)),
            Scale::Numbered => (self.radius * 0.085).min(spacing * 0.33).max(3.0),
            Scale::Dots => (spacing * 0.36).clamp(3.0, 7.0),
        };
        let mut slot = gap / 2.0;
        for (zone, places) in &groups {
            let (from, to) = (slot / slots * TAU, (slot + places.len() as f64) / slots * TAU);
            let inner = if self.scale == Scale::Dots && spacing < TIGHT {
                self.place_rows(places, from, to, orbit)
            } else {
                for (number, &place) in places.iter().enumerate() {
                    let angle = (slot + number as f64 + 0.5) / slots * TAU;
                    self.discs[place] = polar(self.center, angle, orbit);
                }
                orbit
            };
            if groups.len() > 1 {
                let inner = inner - self.disc - self.rim();
                self.sectors.push(Sector { zone: *zone, from, to, inner });
            }
            slot += places.len() as f64 + gap;
        }
    }

    /// Fills a sector row by row from the outside; the distance of the last one from the middle.
    fn place_rows(&mut self, places: &[usize], from: f64, to: f64, orbit: f64) -> f64 {
        let mut pitch = PITCH;
        let room =
            |pitch: f64, row: usize| (((to - from) * (orbit - row as f64 * pitch) / pitch) as usize).max(1);
        // The middle stays free for words.
        while pitch > 2.0 && {
            let rows = (orbit * 0.55 / pitch) as usize;
            (0..rows).map(|row| room(pitch, row)).sum::<usize>() < places.len()
        } {
            pitch -= 0.5;
        }
        self.disc = (pitch * 0.42).min(self.disc.max(3.0));
        let mut left = places;
        let mut row = 0;
        while !left.is_empty() {
            let (here, rest) = left.split_at(room(pitch, row).min(left.len()));
            let distance = orbit - row as f64 * pitch;
            for (number, &place) in here.iter().enumerate() {
                let angle = from + (number as f64 + 0.5) / here.len() as f64 * (to - from);
                self.discs[place] = polar(self.center, angle, distance);
            }
            (left, row) = (rest, row + 1);
        }
        orbit - (row.max(1) - 1) as f64 * pitch
    }

    /// How far a disc reaches beyond its inside.
    pub fn rim(&self) -> f64 {
        if self.scale == Scale::Few { DIAL } else { RIM }
    }

    /// The inner edge of the band.
    pub fn inner(&self) -> f64 {
        self.radius - self.band
    }

    /// The point of a key at a distance from the middle.
    pub fn at_key(&self, key: u32, distance: f64) -> Point {
        polar(self.center, angle_of(f64::from(key)), distance)
    }
}

/// The places of each zone, in the order of the picture.
fn zones_of(view: &RingView) -> Vec<(u16, Vec<usize>)> {
    let mut zones: Vec<(u16, Vec<usize>)> = Vec::new();
    for (place, ingester) in view.ingesters.iter().enumerate() {
        match zones.last_mut() {
            Some((zone, places)) if *zone == ingester.zone => places.push(place),
            _ => zones.push((ingester.zone, vec![place])),
        }
    }
    zones
}
