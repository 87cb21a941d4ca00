//! The ring diagram: the hash space as a band, the ingesters inside it with their remaining heartbeat
//! timeout, the gossip between them, and a log stream with the walk to its replicas.
//!
//! A [`RingView`] holds everything that is shown. This module doesn't know whether the view comes from a
//! simulation or from a real cluster's `/ring` responses.

mod annotations;
mod area;
mod band;
mod colours;
mod discs;
mod labels;
mod layout;
mod network;
mod newcomers;
mod occupancy;
mod outlook;
mod plain;
mod round;
mod schematic;
mod stream;
#[cfg(test)]
mod tests;
mod tracks;
mod view;
mod zones;

use std::sync::Arc;

pub use area::Rect;
pub(super) use band::draw_arc;
use colours::Shade;
pub(super) use layout::angle_at;
pub use layout::{DetailLevel, MAX_COLOURED, RingLayout, polar};
pub use network::cut::RingCut;
pub use network::hubs::{Push, Store};
use network::traffic::TrafficPainter;
pub use network::traffic::{FlightTiming, MAX_INGESTERS_FOR_GOSSIP};
use network::{hubs, links};
pub use newcomers::Newcomer;
use occupancy::Occupancy;
pub use outlook::Outlook;
pub use plain::{HANDLE_RADIUS, RingParts, paint_unhealthy_key};
use ringside_engine::sim::lines::IngesterPhase;
pub use round::{ROUND_TIME, Round};
pub use schematic::{MAX_DISCS, SchematicPod, paint_schematic};
pub use stream::StreamInteraction;
use stream::StreamPainter;
pub use stream::cloud::{Assignment, StreamCloud};
use stream::regions::Regions;
pub use stream::walk::{Refusal, Stop, Walk};
pub use tracks::Tracks;
use tracks::{Part, TrackPainter};
use view::Unready;
pub use view::{
    FaultyLink, FollowedHeartbeat, HeartbeatHop, IngesterView, LinkFaultKind, OtherProcess, RingEntry,
    RingView, TracedStream,
};

use super::camera::Camera;
use super::geometry::{Point, Size};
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

const BARE_BAND_FACTOR: f64 = 1.15;
/// The room for a page’s own button in the centre of a large ring that is all there is on its canvas.
const CENTER_BUTTON: Size = Size { width: 210.0, height: 56.0 };
const MIN_RADIUS_FOR_CENTER_BUTTON: f64 = 240.0;

/// What a diagram shows in addition to its [`RingView`].
#[derive(Debug, Clone, Default)]
pub struct Overlays {
    /// The walk of the view’s stream.
    pub walk: Option<Walk>,
    pub store: Option<Store>,
    /// Set for a ring that is about its pods, whose tokens would only distract.
    pub hides_tokens: bool,
    pub push: Option<Push>,
    /// Many streams, shown in place of the view’s one.
    pub cloud: Option<StreamCloud>,
    /// Set for a ring beside others. The stream’s labels and its walk would distract from how they differ.
    pub is_compact: bool,
    /// Set for a ring that explains one idea. Its band and tokens are larger, and it has fewer labels.
    pub is_bare: bool,
    /// Set if the view only has some of the ingesters, whose names are already as short as they can be.
    pub has_short_names: bool,
    /// Set if panels narrow the canvas, so that the walk’s strip doesn’t come and go with them.
    pub keeps_strip: bool,
    /// Set for a ring with a caption that explains it. It has neither the walk’s strip nor a key.
    pub is_presented: bool,
    /// The ingesters on the other side of a cut network.
    pub unreachable: Vec<u32>,
    /// The ingesters that look healthy, but refuse pushes or answer them too late.
    pub impaired: Vec<u32>,
    /// Set if any pushes fail, whatever the reason.
    pub has_failing_pushes: bool,
    pub unready: Unready,
    /// Without them, even a dense band shows the owner of each token.
    pub tracks: Option<Arc<Tracks>>,
    pub outlook: Option<Outlook>,
}

/// Everything that one frame of the diagram is drawn from.
#[derive(Debug, Clone, Copy)]
pub struct RingPainter<'a> {
    pub view: &'a RingView,
    pub overlays: &'a Overlays,
    pub messages: &'a [Message],
    pub timing: FlightTiming,
    pub interaction: RingInteraction,
    pub stream: StreamInteraction,
}

/// Where the parts of a diagram were drawn, for hit testing.
#[derive(Debug, Clone)]
pub struct PaintedRing {
    pub layout: RingLayout,
    /// The box with the stream’s labels.
    pub stream_label: Option<Rect>,
    pub store: Option<Rect>,
    /// The part of the viewport that the stream’s labels and the strip leave free.
    pub free_area: Rect,
}

/// Draws the diagram into `viewport`, leaving the rest of the scene unchanged. If a `camera` is given,
/// `viewport` must be the whole canvas. Returns the layout, for hit testing.
pub fn paint(
    view: &RingView,
    (messages, timing): (&[Message], FlightTiming),
    interaction: RingInteraction,
    viewport: Rect,
    camera: Option<&Camera>,
    scene: &mut Scene,
) -> RingLayout {
    let overlays = Overlays::default();
    let painter = RingPainter { messages, timing, interaction, ..RingPainter::new(view, &overlays) };
    painter.paint(viewport, camera, scene).layout
}

impl<'a> RingPainter<'a> {
    /// A painter without messages and without any selection.
    pub fn new(view: &'a RingView, overlays: &'a Overlays) -> Self {
        let (timing, interaction, stream) = Default::default();
        Self { view, overlays, messages: &[], timing, interaction, stream }
    }

    /// The cloud of streams, unless a followed heartbeat has the stage.
    fn cloud(&self) -> Option<&'a StreamCloud> {
        self.overlays.cloud.as_ref().filter(|_| self.view.followed.is_none())
    }

    /// The traced stream, unless something else has the stage.
    fn traced_stream(&self) -> Option<&'a TracedStream> {
        self.view.stream.as_ref().filter(|_| self.view.followed.is_none() && self.overlays.cloud.is_none())
    }

    fn regions(&self, viewport: Rect) -> Regions {
        match (self.cloud(), self.traced_stream()) {
            (Some(cloud), _) => Regions::for_cloud(cloud, viewport),
            (None, Some(_)) if self.overlays.is_presented && !self.overlays.is_compact => {
                Regions::for_stream(self.view, None, false, viewport)
            }
            (None, Some(_)) if !self.overlays.is_compact => Regions::for_stream(
                self.view,
                self.overlays.walk.as_ref(),
                self.overlays.keeps_strip,
                viewport,
            ),
            (None, _) => Regions::whole(viewport),
        }
    }

    fn stream_painter(&self, regions: &Regions) -> Option<StreamPainter<'a>> {
        let has_lane =
            regions.ring.width().min(regions.ring.height()) / 2.0 >= layout::MIN_HALF_SIZE_FOR_STREAM;
        let walk = self.overlays.walk.as_ref().filter(|_| !self.overlays.is_compact);
        let stream = (self.view, self.traced_stream().filter(|_| has_lane)?, walk);
        Some(StreamPainter::new(stream, self.stream, *regions))
    }

    /// The layout that shows the whole ring in `viewport`.
    pub(crate) fn layout(&self, viewport: Rect) -> RingLayout {
        let mut layout = RingLayout::new(self.view, self.regions(viewport).ring);
        if self.overlays.is_bare {
            layout.band *= BARE_BAND_FACTOR;
        }
        if let Some(tracks) = self.tracks() {
            layout.widen_band(tracks.count());
        }
        layout
    }

    /// A followed heartbeat is the only thing in colour.
    fn has_plain_band(&self) -> bool {
        self.overlays.hides_tokens || self.view.tokens.is_empty() || self.view.followed.is_some()
    }

    fn tracks(&self) -> Option<&'a Tracks> {
        if self.has_plain_band() || !tracks::has_many_tokens(self.view) {
            return None;
        }
        self.overlays.tracks.as_deref()
    }

    fn track_painter(&self, layout: &RingLayout) -> Option<TrackPainter<'a>> {
        // Magnified far enough, any ring shows its tokens.
        if !layout.seen.is_all() && band::shows_tokens(self.view, layout) {
            return None;
        }
        Some(TrackPainter::new(self.tracks()?, self.view, self.parts()))
    }

    fn parts(&self) -> Vec<Part> {
        let Overlays { unreachable, impaired, unready, outlook, .. } = self.overlays;
        let supposed_lost = outlook.as_ref().map_or(&[][..], |outlook| &outlook.lost);
        let selected =
            if supposed_lost.is_empty() { self.interaction.selected.as_slice() } else { supposed_lost };
        let part_of = |(ingester, index): (&IngesterView, u32)| Part {
            is_available: ingester.is_active() && unready.get(&index) != Some(&IngesterPhase::Replaying),
            is_selected: false,
            is_supposed_lost: false,
        };
        let mut parts: Vec<_> = self.view.ingesters.iter().zip(0..).map(part_of).collect();
        for index in unreachable.iter().chain(impaired) {
            parts[*index as usize].is_available = false;
        }
        for index in selected {
            parts[*index as usize].is_selected = true;
            parts[*index as usize].is_supposed_lost = !supposed_lost.is_empty();
        }
        parts
    }

    /// The tracks only know the ingesters, so they keep quiet if something else knows better what pushes do.
    fn shows_caption_of(&self, tracks: &TrackPainter<'_>) -> bool {
        match &self.overlays.outlook {
            Some(outlook) => outlook.caption.is_none() && !tracks.has_failures(),
            None if self.overlays.is_compact || self.cloud().is_some() => false,
            None if self.overlays.has_failing_pushes => tracks.has_failures(),
            None => tracks.has_failures() || self.overlays.push.is_none_or(|push| push.is_acknowledged),
        }
    }

    fn paint_band(
        &self,
        tracks: Option<&TrackPainter<'_>>,
        shades: &[Shade],
        layout: &RingLayout,
        occupancy: &mut Occupancy,
        scene: &mut Scene,
    ) {
        let Self { view, overlays, timing, interaction, .. } = *self;
        if self.has_plain_band() {
            return band::paint_plain(layout, scene);
        }
        match tracks {
            Some(tracks) => tracks.paint(shades, layout, scene),
            None => {
                band::paint((view, shades), layout, &interaction, scene);
                if !overlays.is_bare && !overlays.is_compact {
                    annotations::explain_hatching(view, shades, occupancy, scene);
                }
            }
        }
        // A caption that points at the raised arcs needs them at their full height.
        let pulse = if overlays.is_presented { FlightTiming::default() } else { timing };
        band::paint_marks(view, layout, &interaction, pulse, scene);
        if overlays.is_bare {
            band::paint_tokens(view, layout, shades, scene);
        }
    }

    /// Draws the diagram into `viewport`. If a `camera` is given, `viewport` must be the whole canvas.
    pub fn paint(&self, viewport: Rect, camera: Option<&Camera>, scene: &mut Scene) -> PaintedRing {
        scene.ground = Role::Ground;
        let (mut layout, regions) = match camera.filter(|camera| !camera.is_home()) {
            // A magnified ring covers the whole canvas.
            Some(camera) => (self.layout(viewport).with_camera(camera), Regions::whole(viewport)),
            None => (self.layout(viewport), self.regions(viewport)),
        };
        let occupancy = &mut Occupancy::new(&layout, regions.around_ring);
        let Self { view, overlays, messages, timing, interaction, .. } = *self;
        let RingInteraction { pointed, selected, drag, .. } = interaction;
        let (hovered_ingester, hovered_zone, message) = match pointed {
            Some(RingTarget::Ingester(index)) => (Some(index), None, interaction.message),
            Some(RingTarget::Zone(zone)) => (None, Some(zone), interaction.message),
            Some(RingTarget::Message(id)) => (None, None, Some(id)),
            _ => (None, None, interaction.message),
        };
        let shades = view.shades();
        let mut stream = self.stream_painter(&regions);
        let lost_zone = overlays.outlook.as_ref().and_then(|outlook| outlook.zone);
        zones::paint(view, &layout, hovered_zone.or(lost_zone), scene);
        let tracks = self.track_painter(&layout);
        let caption =
            tracks.as_ref().filter(|tracks| self.shows_caption_of(tracks)).map(TrackPainter::caption);
        self.paint_band(tracks.as_ref(), &shades, &layout, occupancy, scene);
        if let Some((from, to)) = drag {
            scene.add_layer(Role::Ink, Style::Dashed(1.6)).line(layout.discs[from as usize], to);
        }
        if let Some(followed) = &view.followed {
            annotations::label_heartbeat_progress(view, followed, &layout, occupancy, scene);
        }
        let other_processes = links::paint_other_processes(view, &layout, occupancy, scene);
        links::paint(view, &layout, occupancy, scene);
        let is_alone = stream.is_some()
            && regions.strip.is_none()
            && layout.scale == DetailLevel::Few
            && layout.radius >= MIN_RADIUS_FOR_CENTER_BUTTON;
        // Whatever comes first gets the room.
        if let Some(stream) = &mut stream {
            stream.has_side_room = overlays.is_presented;
            stream.explains_itself = is_alone && !overlays.is_bare;
            stream.place_badges(&layout, occupancy);
        }
        layout.zones = zones::label(view, &layout, occupancy, scene);
        let store = if view.followed.is_none() {
            let push = overlays.push.filter(|_| stream.is_some());
            hubs::paint(view, (overlays.store, push), caption.is_some(), &layout, occupancy, scene)
        } else {
            None
        };
        let outlined = selected.or(view.followed.as_ref().map(|followed| followed.of));
        discs::paint((view, &shades), overlays, &layout, outlined, hovered_ingester, scene);
        if let Some(outlook) = &overlays.outlook {
            outlook.paint(&layout, occupancy, scene);
        }
        if let Some(stream) = &stream {
            stream.paint(&layout, &shades, tracks.as_ref(), occupancy, scene);
        }
        if let Some(cloud) = self.cloud() {
            cloud.paint_on_ring(&layout, &shades, scene);
            cloud.paint_beside_ring(view, (regions.header, regions.modulo), &shades, scene);
        }
        annotations::label_other_processes(&other_processes, occupancy, scene);
        if is_alone {
            occupancy.text_bounds.push(Rect::around(layout.center, CENTER_BUTTON));
        }
        if let Some(caption) = &caption {
            annotations::draw_caption(caption, &layout, occupancy, scene);
        }
        let is_compact = overlays.is_compact;
        // The outlook's caption names the selected ingester.
        let named = if overlays.outlook.is_some() {
            hovered_ingester
        } else {
            selected.or(hovered_ingester).or(outlined)
        };
        let stream_label = stream
            .filter(|_| !is_compact)
            .and_then(|stream| stream.label(&layout, overlays.is_bare, occupancy, scene));
        if !overlays.is_bare {
            labels::paint(view, &overlays.unready, &layout, (named, is_compact), occupancy, scene);
        }
        annotations::label_slices(view, &layout, occupancy, scene);
        let traffic = TrafficPainter {
            view,
            layout: &layout,
            occupancy,
            selected_ingester: selected,
            selected_message: message,
            has_gossip: overlays.store.is_none() && !is_compact && !overlays.is_presented,
        };
        layout.heads = traffic.paint(messages, timing, scene);
        PaintedRing { layout, stream_label, store, free_area: regions.around_ring }
    }
}

impl RingLayout {
    /// The centre of the handle of a stream with this key.
    pub fn stream_handle(&self, key: u32) -> Point {
        self.point_at_key(key, self.lane_radius())
    }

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
            && self.stream_handle(stream.key).distance(point) <= self.stop_radius() + 3.0 + tolerance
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
        let zone_label = self.zones.iter().find(|(bounds, _)| bounds.distance(point) <= tolerance);
        if let Some(zone) = zone_label.map(|(_, zone)| *zone).or_else(|| zones::zone_at(self, point)) {
            return Some(RingTarget::Zone(zone));
        }
        let distance = point.distance(self.center);
        let is_on_band =
            (self.inner_radius() - 2.0 - tolerance..=self.radius + 2.0 + tolerance).contains(&distance);
        is_on_band.then(|| RingTarget::Key(self.key_at(point)))
    }
}
