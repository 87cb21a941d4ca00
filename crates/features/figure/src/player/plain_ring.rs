//! The ring of a step with a line `draw`.

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::heartbeat::{Heartbeat, Hop};
use ringside_draw::ring::{HANDLE_RADIUS, RingLayout, RingParts, paint_unhealthy_key};
use ringside_draw::scene::Scene;
use ringside_engine::base::text::join_sentences;

use crate::Figure;
use crate::block::parts::Parts;

/// It stays free below the rings, so that they don't move when a pod turns unhealthy.
const KEY_HEIGHT: f64 = 16.0;

pub(super) struct PlainRing {
    parts: Parts,
    explains_tokens: bool,
    /// Empty until the step has ended.
    pub(super) hops: Vec<Hop>,
    /// Where the ring was painted, if it has a stream that the reader can move.
    layout: Option<RingLayout>,
}

impl PlainRing {
    pub(super) const fn new(parts: Parts, explains_tokens: bool) -> Self {
        Self { parts, explains_tokens, hops: Vec::new(), layout: None }
    }

    /// Returns the text alternative.
    pub(super) fn update(&mut self, figure: &Figure, has_ended: bool) -> String {
        let origin = self.parts.heartbeat.as_deref().and_then(|name| figure.simulation().pod(name));
        if has_ended && let Some(origin) = origin {
            self.hops = figure.trace_hops_between_ingesters(origin);
        }
        join_sentences([&*figure.text_alternative().join(" "), &figure.describe_hops(&self.hops)])
    }

    /// `shown_for` is the real time for which a heartbeat has moved.
    pub(super) fn paint(
        &mut self,
        figure: &mut Figure,
        shown_for: Option<Duration>,
        size: Size,
        scene: &mut Scene,
    ) {
        let Parts { tokens, stream, heartbeat, .. } = &self.parts;
        let origin = heartbeat.as_deref().and_then(|name| figure.simulation().pod(name));
        let parts = RingParts {
            tokens: *tokens,
            explains_tokens: self.explains_tokens,
            stream: *stream,
            heartbeat: origin.map(|pod| Heartbeat { origin: pod.index, hops: &self.hops, shown_for }),
        };

        let layout = &mut self.layout;
        let mut needs_key = false;
        let room = Size { height: size.height - KEY_HEIGHT, ..size };
        figure.diagram.paint_with(&figure.look, room, true, scene, &mut |ring, bounds, scene| {
            needs_key |= ring.needs_unhealthy_key(bounds);
            let painted = ring.paint_parts(parts, bounds, scene);
            *layout = (parts.stream && ring.overlays.walk.is_some()).then(|| painted.layout.clone());
            painted
        });
        if needs_key {
            paint_unhealthy_key(Point::new(size.width / 2.0, size.height - KEY_HEIGHT / 2.0), scene);
        }
    }

    pub(super) fn handle(&self, figure: &Figure) -> Option<Point> {
        Some(self.layout.as_ref()?.stream_handle(figure.ring_view().stream.as_ref()?.key))
    }

    /// The key in the direction of a point. Unless the stream `is_held`, the point has to be near the band.
    pub(super) fn key_at(&self, point: Point, is_held: bool) -> Option<u32> {
        let layout = self.layout.as_ref()?;
        let reach = layout.inner_radius() - HANDLE_RADIUS..=layout.radius + layout.stub + HANDLE_RADIUS;
        (is_held || reach.contains(&point.distance(layout.center))).then(|| layout.key_at(point))
    }
}
