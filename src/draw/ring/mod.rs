//! A cluster as one picture: hash space as a band, ingesters inside it with what is left of their heartbeats, gossip
//! between them, and a log stream on its way to its copies.
//!
//! A [`RingView`] says all that is shown; where it comes from (a simulation, a real cluster's pages) is not known here.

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

pub use area::Area;
pub(super) use band::arc_around;
pub use button_placement::Room;
pub use cut::Cut;
pub(super) use layout::polar;
pub use layout::{COLOURED, Layout, Scale};
pub use newcomers::Newcomer;
use occupancy::Space;
pub use traffic::Flight;
pub use view::{Followed, Ingester, Link, Outsider, RingEntry, RingView, Stream, Trouble, Way};

use super::camera::Camera;
use super::geometry::{Point, key_at};
use super::palette::Role;
use super::scene::{Scene, Style};
use super::snapshot::{Message, ProcessState};

/// What the process of an ingester does.
#[deprecated = "use `draw::snapshot::ProcessState`"]
pub type Process = ProcessState;

/// What a reader points at or has selected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    /// An ingester, by its place.
    Ingester(u32),
    /// The end of the stream.
    Stream,
    /// A message on its way, by its number.
    Message(u64),
    /// A zone, by its number.
    Zone(u16),
    /// A key of the hash space.
    Key(u32),
}

/// What a reader does to the picture.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Attention {
    /// Under the pointer or the keyboard's focus.
    pub pointed: Option<Target>,
    /// Chosen; its own slices alone keep their colour.
    pub selected: Option<u32>,
    /// A key whose slice is chosen.
    pub key: Option<u32>,
    /// The message that is selected.
    pub message: Option<u64>,
    /// A line that is dragged from an ingester to the pointer.
    pub drag: Option<(u32, Point)>,
}

impl Attention {
    fn pointed_key(&self) -> Option<u32> {
        match self.pointed? {
            Target::Key(key) => Some(key),
            _ => None,
        }
    }
}

/// Below this width there are no pings.
const WIDE: f64 = 560.0;
/// Below this width the stream's labels belong into the caption.
const NARROW: f64 = 420.0;

/// Draws the picture into a part of the canvas; the rest of the scene stays. A camera sees the whole canvas. What is
/// returned answers what lies where.
pub fn paint(
    view: &RingView,
    messages: (&[Message], Flight),
    attention: Attention,
    frame: Area,
    camera: Option<&Camera>,
    scene: &mut Scene,
) -> Layout {
    scene.ground = Role::Ground;
    let mut layout = Layout::new(view, frame);
    if let Some(camera) = camera.filter(|camera| !camera.is_home()) {
        layout = layout.through(camera);
    }
    let mut space = Space::new(&layout, frame);
    fill(view, messages, attention, &mut layout, &mut space, scene);
    layout
}

fn fill(
    view: &RingView,
    (messages, flight): (&[Message], Flight),
    attention: Attention,
    layout: &mut Layout,
    space: &mut Space,
    scene: &mut Scene,
) {
    let Attention { pointed, selected, message, drag, .. } = attention;
    let (pointed, message) = match pointed {
        Some(Target::Ingester(place)) => (Some(place), message),
        Some(Target::Message(pointed)) => (None, Some(pointed)),
        _ => (None, message),
    };
    band::paint(view, layout, &attention, flight, scene);
    let looked_at = traffic::Looked { ingester: selected, message, wide: space.frame.width() >= WIDE };
    layout.heads = traffic::paint(view, layout, messages, flight, looked_at, scene);
    if let Some((from, to)) = drag {
        scene.layer(Role::Ink, Style::Dashed(1.6)).line(layout.discs[from as usize], to);
    }
    let stream = view.stream.as_ref().filter(|_| view.followed.is_none());
    let end = stream.map(|stream| stream::paint(stream, layout, space, scene));
    links::paint(view, layout, space, scene);
    let outsiders = links::paint_outsiders(view, layout, space, scene);
    discs::paint(view, layout, selected, pointed, scene);
    if let Some(followed) = &view.followed {
        annotations::count(view, followed, layout, space, scene);
    }
    if let Some((stream, end)) = stream.zip(end).filter(|_| space.frame.width() >= NARROW) {
        annotations::stream(stream, end, layout.center, space, scene);
    }
    annotations::outsiders(&outsiders, space, scene);
    labels::paint(view, layout, selected.or(pointed), space, scene);
    annotations::slices(view, layout, space, scene);
    layout.zones = annotations::zones(view, layout, space, scene);
    if view.followed.is_none() {
        annotations::others(view, layout, space, scene);
    }
}

impl Layout {
    /// What lies under a point; an ingester is met within `reach` of its edge.
    pub fn hit(&self, view: &RingView, point: Point, reach: f64) -> Option<Target> {
        let distances = self.discs.iter().map(|disc| disc.distance(point)).enumerate();
        let nearest = distances.min_by(|a, b| a.1.total_cmp(&b.1));
        if let Some((place, distance)) = nearest
            && distance <= self.disc + reach
        {
            return Some(Target::Ingester(place as u32));
        }
        if let Some(stream) = &view.stream
            && self.at_key(stream.key, self.radius + self.stub).distance(point) <= 6.0 + reach
        {
            return Some(Target::Stream);
        }
        let near = self.heads.iter().map(|(head, id)| (head.distance(point), *id));
        if let Some((_, id)) =
            near.filter(|(distance, _)| *distance <= 5.0 + reach).min_by(|a, b| a.0.total_cmp(&b.0))
        {
            return Some(Target::Message(id));
        }
        if let Some((_, zone)) = self.zones.iter().find(|(area, _)| area.distance(point) <= reach) {
            return Some(Target::Zone(*zone));
        }
        let distance = point.distance(self.center);
        let is_band = (self.inner() - 2.0 - reach..=self.radius + 2.0 + reach).contains(&distance);
        is_band.then(|| Target::Key(key_at(layout::angle_at(self.center, point)) as u32))
    }
}
