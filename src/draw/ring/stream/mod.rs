//! Draws a log stream: its labels and hash, its position on the ring, and the walk from there to its replicas.

mod arc;
mod card;
pub(super) mod cloud;
mod marks;
pub(super) mod regions;
mod routing;
mod strip;
#[cfg(test)]
mod tests;
pub(super) mod walk;

use std::f64::consts::PI;
use std::time::Duration;

use arc::WalkArc;
use regions::Regions;
use strip::WalkStrip;
use walk::{Stop, Walk};

use super::area::Rect;
use super::band;
use super::colours::Shade;
use super::layout::{DetailLevel, RingLayout, angle_at, polar};
use super::occupancy::Occupancy;
use super::view::{RingView, TracedStream};
use crate::draw::palette::Role;
use crate::draw::scene::{Scene, Style};

/// From this zoom on, the lines to the replicas are omitted, because the ingesters are far outside the canvas.
const MAX_ZOOM_FOR_LINES: f64 = 1.5;

/// What the user is doing with the stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct StreamInteraction {
    /// Whether the stream is hovered or dragged.
    pub is_held: bool,
    /// How long ago the walk’s arrow set off; `None` once it has arrived.
    pub elapsed: Option<Duration>,
}

/// A stream, laid out for one frame.
pub(super) struct StreamPainter<'a> {
    view: &'a RingView,
    stream: &'a TracedStream,
    interaction: StreamInteraction,
    header: Option<Rect>,
    arc: Option<WalkArc>,
    strip: Option<WalkStrip>,
    /// Whether lines lead to the replicas, which then need no numbers.
    has_lines: bool,
}

impl<'a> StreamPainter<'a> {
    pub(super) fn new(
        (view, stream, walk): (&'a RingView, &'a TracedStream, Option<&Walk>),
        interaction: StreamInteraction,
        regions: &Regions,
        layout: &RingLayout,
    ) -> Self {
        let is_explained = walk.is_some() && regions.around_ring.width() >= regions::MIN_WIDTH;
        let has_room_for_arc = is_explained && band::shows_tokens(view, layout);
        let arc = walk
            .filter(|_| has_room_for_arc)
            .map(|walk| WalkArc::new(walk, stream.key, interaction.elapsed, layout));
        let strip =
            walk.zip(regions.strip).map(|(walk, region)| WalkStrip::new(walk, interaction.elapsed, region));
        Self { view, stream, interaction, header: regions.header, arc, strip, has_lines: false }
    }

    /// The stops that are drawn; `None` if there is no room for a walk.
    fn stops(&self) -> Option<&[Stop]> {
        self.arc.as_ref().map(WalkArc::reached).or(self.strip.as_ref().map(WalkStrip::reached))
    }

    /// The replicas that the arrow has reached.
    fn replicas(&self) -> &[(u32, bool)] {
        let count =
            self.stops().map_or(usize::MAX, |stops| stops.iter().filter(|stop| stop.is_replica()).count());
        &self.stream.copies[..count.min(self.stream.copies.len())]
    }

    /// The tokens of a walk on the ring, so that the rest of the band can fade.
    pub(super) fn emphasized_tokens(&self) -> Option<Vec<u32>> {
        Some(self.arc.as_ref()?.reached().iter().map(|stop| stop.token).collect())
    }

    /// Whether the strip names the replicas, so that their discs need no names.
    pub(super) fn names_replicas(&self) -> bool {
        self.strip.is_some()
    }

    /// Draws a line to each replica: from its token, or from the stream if the walk isn’t on the ring. Among
    /// many discs, lines would be a tangle, and the numbers on the discs are enough.
    pub(super) fn paint_lines(&mut self, layout: &RingLayout, occupancy: &mut Occupancy, scene: &mut Scene) {
        if layout.scale != DetailLevel::Few || layout.zoom >= MAX_ZOOM_FOR_LINES {
            return;
        }
        let starts: Vec<_> = match (&self.arc, &self.strip) {
            (Some(arc), _) => {
                arc.reached().iter().filter(|stop| stop.is_replica()).map(|stop| stop.token).collect()
            }
            (None, Some(_)) => return,
            (None, None) => vec![self.stream.key; self.stream.copies.len()],
        };
        self.has_lines = true;
        for (rank, (key, &(index, is_available))) in starts.into_iter().zip(self.replicas()).enumerate() {
            let lane = (rank + 1) as f64 / (self.stream.copies.len() + 1) as f64;
            let line = routing::route_to_replica(layout, occupancy, key, index as usize, lane);
            let (role, style) =
                if is_available { (Role::Ink, Style::Stroke(1.3)) } else { (Role::Bad, Style::Dashed(1.5)) };
            let layer = scene.add_layer(role, style);
            layer.move_to(line[0]);
            line[1..].iter().for_each(|point| layer.line_to(*point));
            occupancy.lines.push(line);
        }
    }

    /// Draws the stream, its walk and the numbers on its replicas, on top of the band and the discs.
    pub(super) fn paint(
        &self,
        layout: &RingLayout,
        shades: &[Shade],
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) {
        if let Some(arc) = &self.arc {
            arc.paint(layout, scene);
        }
        if let Some(strip) = &self.strip {
            strip.paint(self.view, shades, scene);
        }
        let handle = layout.stream_handle(self.stream.key);
        let radius = layout.stop_radius() * 0.8;
        if self.interaction.is_held {
            scene.add_layer(Role::Ink, Style::Fill).with_opacity(0.14).disc(handle, radius + 7.0);
        }
        marks::paint_handle(
            handle,
            layout.point_at_key(self.stream.key, layout.inner_radius() - 2.0),
            radius,
            scene,
        );
        occupancy.reserve_outside_band(layout.lane_radius() + layout.stop_radius());
        if !self.has_lines {
            self.number_replicas(layout, occupancy, scene);
        }
    }

    fn number_replicas(&self, layout: &RingLayout, occupancy: &mut Occupancy, scene: &mut Scene) {
        let radius = (layout.radius * 0.045).clamp(7.5, 10.0);
        for (&(index, is_available), number) in self.replicas().iter().zip(1..) {
            let disc = layout.discs[index as usize];
            let outwards = angle_at(layout.center, disc);
            let center = match layout.scale {
                // The upper right corner is taken by the badge of a process that is down.
                DetailLevel::Few => polar(disc, -PI / 4.0, layout.disc + radius * 0.8),
                // To the sides, the number could belong to a neighbour.
                DetailLevel::Numbered => {
                    let meets_badge = !is_available && (-0.2..1.8).contains(&outwards);
                    polar(
                        disc,
                        if meets_badge { outwards + PI } else { outwards },
                        layout.disc + radius * 0.8,
                    )
                }
                DetailLevel::Dots => {
                    let role = if is_available { Role::Ink } else { Role::Bad };
                    scene.add_layer(role, Style::Stroke(2.0)).disc(disc, layout.disc + 2.0);
                    polar(disc, outwards, layout.disc + radius + 3.0)
                }
            };
            marks::paint_number(center, radius, number, !is_available, scene);
            occupancy.discs.push((center, radius));
        }
    }

    /// Draws the stream’s labels and the names of its stops. Returns the box of the labels.
    pub(super) fn label(
        &self,
        layout: &RingLayout,
        is_bare: bool,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) -> Option<Rect> {
        let label_box = match self.header {
            // An empty box is only there to be typed into.
            _ if is_bare && self.stream.labels.is_empty() => None,
            None if occupancy.viewport.width() < regions::MIN_WIDTH => None,
            Some(row) => Some(card::paint_in_row(self.stream, row, scene)),
            None => card::paint_beside(self.stream, layout, occupancy, scene),
        };
        if let Some(arc) = self.arc.as_ref().filter(|_| self.strip.is_none()) {
            arc.label(self.view, layout, occupancy, scene);
        }
        label_box
    }
}
