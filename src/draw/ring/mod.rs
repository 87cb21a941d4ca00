//! The ring diagram: the hash space as a band, the ingesters inside it with their remaining heartbeat
//! timeout, the gossip between them, and a log stream with its replicas.
//!
//! A [`RingView`] holds everything that is shown. This module doesn't know whether the view comes from a
//! simulation or from a real cluster's `/ring` responses.

mod annotations;
mod area;
mod band;
mod button_placement;
mod cut;
mod discs;
mod labels;
mod layout;
mod links;
mod newcomers;
mod occupancy;
mod stream;
#[cfg(test)]
mod tests;
mod traffic;
mod view;

pub use area::Rect;
pub(super) use band::draw_arc;
pub use button_placement::ButtonPlacer;
pub use cut::RingCut;
pub(super) use layout::polar;
pub use layout::{DetailLevel, MAX_COLOURED, RingLayout};
pub use newcomers::Newcomer;
use occupancy::Occupancy;
pub use traffic::FlightTiming;
pub use view::{
    FaultyLink, FollowedHeartbeat, HeartbeatHop, IngesterView, LinkFaultKind, OtherProcess, RingEntry,
    RingView, TracedStream,
};

use super::camera::Camera;
use super::geometry::{Point, key_at_angle};
use super::palette::Role;
use super::scene::{Scene, Style};
use super::snapshot::Message;

/// An element of the diagram that can be hovered or selected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingTarget {
    /// An ingester, by its index in the view.
    Ingester(u32),
    /// The marker of the traced stream.
    Stream,
    /// A message in flight, by its ID.
    Message(u64),
    /// A zone, by its index.
    Zone(u16),
    /// A key of the hash space.
    Key(u32),
}

/// The user's hover, selection and drag state in the ring diagram.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct RingInteraction {
    /// The element that is hovered or has the keyboard focus.
    pub pointed: Option<RingTarget>,
    /// The selected ingester. Only its slices keep their colour.
    pub selected: Option<u32>,
    /// A key whose slice is selected.
    pub key: Option<u32>,
    /// The ID of the selected message.
    pub message: Option<u64>,
    /// A line that is dragged from an ingester to the pointer.
    pub drag: Option<(u32, Point)>,
}

impl RingInteraction {
    fn hovered_key(&self) -> Option<u32> {
        match self.pointed? {
            RingTarget::Key(key) => Some(key),
            _ => None,
        }
    }
}

/// On a narrower canvas, pings aren't drawn.
const MIN_WIDTH_FOR_PINGS: f64 = 560.0;
/// On a narrower canvas, the stream's labels go into the caption instead.
const MIN_STREAM_LABEL_WIDTH: f64 = 420.0;

/// Draws the diagram into `viewport`, leaving the rest of the scene unchanged. If a `camera` is given,
/// `viewport` must be the whole canvas. Returns the layout, for hit testing.
pub fn paint(
    view: &RingView,
    messages: (&[Message], FlightTiming),
    interaction: RingInteraction,
    viewport: Rect,
    camera: Option<&Camera>,
    scene: &mut Scene,
) -> RingLayout {
    scene.ground = Role::Ground;
    let mut layout = RingLayout::new(view, viewport);
    if let Some(camera) = camera.filter(|camera| !camera.is_home()) {
        layout = layout.with_camera(camera);
    }
    let mut occupancy = Occupancy::new(&layout, viewport);
    paint_layers(view, messages, interaction, &mut layout, &mut occupancy, scene);
    layout
}

fn paint_layers(
    view: &RingView,
    (messages, timing): (&[Message], FlightTiming),
    interaction: RingInteraction,
    layout: &mut RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let RingInteraction { pointed: hover_target, selected, message: selected_message, drag, .. } =
        interaction;
    let (hovered_ingester, highlighted_message) = match hover_target {
        Some(RingTarget::Ingester(index)) => (Some(index), selected_message),
        Some(RingTarget::Message(id)) => (None, Some(id)),
        _ => (None, selected_message),
    };
    band::paint(view, layout, &interaction, timing, scene);
    let traffic_focus = traffic::TrafficFocus {
        ingester: selected,
        message: highlighted_message,
        has_room_for_pings: occupancy.viewport.width() >= MIN_WIDTH_FOR_PINGS,
    };
    layout.heads = traffic::paint(view, layout, messages, timing, traffic_focus, scene);
    if let Some((from, to)) = drag {
        scene.add_layer(Role::Ink, Style::Dashed(1.6)).line(layout.discs[from as usize], to);
    }
    let stream = view.stream.as_ref().filter(|_| view.followed.is_none());
    let marker_end = stream.map(|stream| stream::paint(stream, layout, occupancy, scene));
    links::paint(view, layout, occupancy, scene);
    let other_processes = links::paint_other_processes(view, layout, occupancy, scene);
    discs::paint(view, layout, selected, hovered_ingester, scene);
    if let Some(followed) = &view.followed {
        annotations::label_heartbeat_progress(view, followed, layout, occupancy, scene);
    }
    if let Some((stream, marker_end)) =
        stream.zip(marker_end).filter(|_| occupancy.viewport.width() >= MIN_STREAM_LABEL_WIDTH)
    {
        annotations::label_stream(stream, marker_end, layout.center, occupancy, scene);
    }
    annotations::label_other_processes(&other_processes, occupancy, scene);
    labels::paint(view, layout, selected.or(hovered_ingester), occupancy, scene);
    annotations::label_slices(view, layout, occupancy, scene);
    layout.zones = annotations::label_zones(view, layout, occupancy, scene);
    if view.followed.is_none() {
        annotations::label_process_counts(view, layout, occupancy, scene);
    }
}

impl RingLayout {
    /// The element under `point`. A target also counts as hit within `tolerance` of its edge.
    pub fn hit_test(&self, view: &RingView, point: Point, tolerance: f64) -> Option<RingTarget> {
        let distances = self.discs.iter().map(|disc| disc.distance(point)).enumerate();
        let nearest = distances.min_by(|a, b| a.1.total_cmp(&b.1));
        if let Some((index, distance)) = nearest
            && distance <= self.disc + tolerance
        {
            return Some(RingTarget::Ingester(index as u32));
        }
        if let Some(stream) = &view.stream
            && self.point_at_key(stream.key, self.radius + self.stub).distance(point) <= 6.0 + tolerance
        {
            return Some(RingTarget::Stream);
        }
        let message_distances = self.heads.iter().map(|(position, id)| (position.distance(point), *id));
        if let Some((_, id)) = message_distances
            .filter(|(distance, _)| *distance <= 5.0 + tolerance)
            .min_by(|a, b| a.0.total_cmp(&b.0))
        {
            return Some(RingTarget::Message(id));
        }
        if let Some((_, zone)) = self.zones.iter().find(|(bounds, _)| bounds.distance(point) <= tolerance) {
            return Some(RingTarget::Zone(*zone));
        }
        let distance = point.distance(self.center);
        let is_on_band =
            (self.inner_radius() - 2.0 - tolerance..=self.radius + 2.0 + tolerance).contains(&distance);
        is_on_band.then(|| RingTarget::Key(key_at_angle(layout::angle_at(self.center, point)) as u32))
    }
}

#[doc(hidden)]
pub use crate::compat::in_draw_ring::*;
