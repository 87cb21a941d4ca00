//! Divides the canvas between the ring and what explains it. The result doesn’t depend on the stream’s key, so
//! nothing jumps while the stream is dragged.

use std::f64::consts::PI;

use super::card;
use super::cloud::{self, StreamCloud};
use super::walk::Walk;
use crate::geometry::Point;
use crate::ring::area::Rect;
use crate::ring::band::MIN_TOKEN_SPACING;
use crate::ring::view::RingView;

/// The room on each side of the ring that the stream’s labels need.
const SIDE_ROOM: f64 = 120.0;
/// Around a larger ring, the corners have enough room for them.
const MIN_SIZE_FOR_CORNERS: f64 = 560.0;
/// The ring keeps at least this much of its size for the sake of such room.
const MIN_SIZE_FRACTION: f64 = 0.84;
/// On a smaller canvas, the ring is all there is room for.
pub(super) const MIN_WIDTH: f64 = 310.0;
const MIN_HEIGHT_FOR_ROW: f64 = 260.0;
const MIN_RING_ABOVE_STRIP: f64 = 310.0;
/// A square canvas has no room to spare, but a ring with many tokens needs the strip more than its size.
const MAX_SQUARE_ASPECT: f64 = 1.15;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Regions {
    /// The square or rectangle that the ring fills.
    pub ring: Rect,
    /// The ring with the free room beside it.
    pub around_ring: Rect,
    /// A row above the ring, for the stream’s labels or for the title of a cloud of streams.
    pub header: Option<Rect>,
    pub strip: Option<Rect>,
    /// The place of `hash mod N`.
    pub modulo: Option<Rect>,
}

impl Regions {
    pub(in crate::ring) const fn whole(viewport: Rect) -> Self {
        Self { ring: viewport, around_ring: viewport, header: None, strip: None, modulo: None }
    }

    pub(in crate::ring) fn for_stream(
        view: &RingView,
        walk: Option<&Walk>,
        keeps_strip: bool,
        viewport: Rect,
    ) -> Self {
        let mut regions = Self::whole(viewport);
        let (width, size) = (viewport.width(), viewport.width().min(viewport.height()));
        if width < MIN_WIDTH {
            return regions;
        }
        let has_room_at_sides = |size: f64| width - 2.0 * SIDE_ROOM >= size * MIN_SIZE_FRACTION;
        // The band is about three quarters as wide as its region, once the room around it is taken off.
        let shows_tokens = size * 0.75 * PI / view.tokens.len().max(1) as f64 >= MIN_TOKEN_SPACING;
        let height_beside_strip = viewport.height() - (viewport.height() * 0.19).clamp(96.0, 130.0);
        let is_square = width.max(viewport.height()) < size * MAX_SQUARE_ASPECT;
        let wants_strip = keeps_strip || !is_square || !shows_tokens;
        if walk.is_some() && wants_strip && height_beside_strip >= MIN_RING_ABOVE_STRIP {
            let (above, strip) = viewport.split_at_y(height_beside_strip);
            (regions.around_ring, regions.strip) = (above, Some(strip));
        }
        let height = regions.around_ring.height();
        if has_room_at_sides(height.min(width)) {
            let left = viewport.from.offset(SIDE_ROOM, 0.0);
            regions.ring = Rect::new(left, width - 2.0 * SIDE_ROOM, height);
            return regions;
        }
        if height >= MIN_HEIGHT_FOR_ROW && height.min(width) < MIN_SIZE_FOR_CORNERS {
            // In a tall region, the row stays next to the ring.
            let gap = ((height - card::ROW_HEIGHT - width) / 2.0).max(0.0);
            let (header, below) = regions.around_ring.split_at_y(gap).1.split_at_y(card::ROW_HEIGHT);
            (regions.header, regions.around_ring) = (Some(header), below.split_at_y(below.height() - gap).0);
        }
        regions.ring = regions.around_ring;
        regions
    }

    pub(in crate::ring) fn for_cloud(cloud: &StreamCloud, viewport: Rect) -> Self {
        let (modulo, rest) = if !cloud.shows_modulo {
            (None, viewport)
        } else if viewport.width() >= viewport.height() {
            let (left, right) = viewport.split_at_x(viewport.width() * 0.4);
            (Some(left), right)
        } else {
            let (upper, lower) = viewport.split_at_y(viewport.height() * 0.38);
            (Some(upper), lower)
        };
        let gap = ((rest.height() - cloud::TITLE_HEIGHT - rest.width()) / 2.0).max(0.0);
        let used = rest.split_at_y(rest.height() - gap).0.split_at_y(gap).1;
        let (header, ring) = used.split_at_y(cloud::TITLE_HEIGHT);
        // Side by side, both halves have their titles at the same height.
        let modulo = modulo.map(|modulo| match modulo.to.y > used.from.y {
            true => Rect::new(Point::new(modulo.from.x, used.from.y), modulo.width(), used.height()),
            false => modulo,
        });
        Self { header: Some(header), modulo, ..Self::whole(ring) }
    }
}
