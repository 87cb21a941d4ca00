//! Draws what stands in the middle of the ring: the ring store with its links, and one box for each kind of
//! process that isn’t an ingester, with a push on its way from the distributors to the stream’s copies.

use std::f64::consts::TAU;

use crate::base::text::plural_without_separators;
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::ring::annotations::{LINE_HEIGHT, TextLine, draw_lines};
use crate::draw::ring::area::Rect;
use crate::draw::ring::layout::{DetailLevel, RingLayout, polar};
use crate::draw::ring::network::traffic::FlightTiming;
use crate::draw::ring::occupancy::{Occupancy, bent_curve};
use crate::draw::ring::view::RingView;
use crate::draw::scene::{Anchor, Scene, Style};

/// The server that keeps the ring for all processes: Consul or etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Store {
    pub name: &'static str,
    pub is_down: bool,
}

/// A push of the traced stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Push {
    /// The index in [`RingView::others`] of the processes that send it.
    pub sender: usize,
    /// Whether enough ingesters answer.
    pub is_acknowledged: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HubKind {
    Sender(Push),
    Store,
    Processes,
}

struct Hub {
    kind: HubKind,
    title: String,
    is_down: bool,
}

/// The font size in a ring that has room for a second line in a box.
const LARGE_FONT_SIZE: f64 = 13.0;
/// Kinds of processes beyond this many share one box.
const MAX_PROCESS_HUBS: usize = 3;

impl Hub {
    fn lines(&self, font_size: f64) -> Vec<TextLine<'_>> {
        let role = if self.is_down { Role::Bad } else { Role::Ink };
        match self.kind {
            HubKind::Store if font_size >= LARGE_FONT_SIZE => {
                vec![TextLine::bold(&self.title, font_size + 2.0, role)]
            }
            HubKind::Store => vec![TextLine::bold(&self.title, font_size, role)],
            HubKind::Processes => vec![TextLine::plain(&self.title, font_size, role)],
            HubKind::Sender(_) if font_size < LARGE_FONT_SIZE => {
                vec![TextLine::bold(&self.title, font_size, role)]
            }
            HubKind::Sender(push) => vec![
                TextLine::bold(&self.title, font_size, role),
                if push.is_acknowledged {
                    TextLine::plain("push acknowledged", 12.0, Role::InkSoft)
                } else {
                    TextLine::plain("push fails", 12.0, Role::Bad)
                },
            ],
        }
    }
}

/// The hubs, most important first.
fn hubs(view: &RingView, store: Option<Store>, push: Option<Push>) -> Vec<Hub> {
    let mut hubs: Vec<_> = store
        .map(|store| Hub { kind: HubKind::Store, title: store.name.to_owned(), is_down: store.is_down })
        .into_iter()
        .collect();
    let mut kinds: Vec<_> = view.others.iter().enumerate().collect();
    if let Some(push) = push {
        kinds[..=push.sender].rotate_right(1);
    }
    let own_box_count = if kinds.len() > MAX_PROCESS_HUBS { MAX_PROCESS_HUBS - 1 } else { kinds.len() };
    let (with_own_box, rest) = kinds.split_at(own_box_count);
    hubs.extend(with_own_box.iter().map(|(index, (name, count))| Hub {
        kind: push.filter(|push| push.sender == *index).map_or(HubKind::Processes, HubKind::Sender),
        title: plural_without_separators(*count, name),
        is_down: *count == 0,
    }));
    if !rest.is_empty() {
        let count = rest.iter().map(|(_, (_, count))| count).sum();
        let title = plural_without_separators(count, "other pod");
        hubs.push(Hub { kind: HubKind::Processes, title, is_down: count == 0 });
    }
    hubs
}

/// A free place for a hub’s box, as near to the centre as possible.
fn find_room(hub: &Hub, font_size: f64, layout: &RingLayout, occupancy: &Occupancy) -> Option<Rect> {
    /// Twelfths of a turn from 12 o’clock, in order: below, above, then farther round.
    const DIRECTIONS: [u8; 12] = [6, 0, 5, 7, 1, 11, 4, 8, 2, 10, 3, 9];

    let lines = hub.lines(font_size);
    let padding =
        if hub.kind == HubKind::Store && font_size >= LARGE_FONT_SIZE { font_size } else { font_size / 2.0 };
    let width = lines.iter().map(TextLine::width).fold(0.0, f64::max) + padding * 1.5;
    let height = lines.iter().map(|line| line.font_size * LINE_HEIGHT).sum::<f64>() + padding;
    let around = (3..8).flat_map(|step| {
        DIRECTIONS.map(|direction| (f64::from(direction) / 12.0 * TAU, f64::from(step) * 14.0))
    });
    let centers =
        [(0.0, 0.0)].into_iter().chain(around).map(|(angle, distance)| polar(layout.center, angle, distance));
    let mut boxes =
        centers.map(|Point { x, y }| Rect::new(Point::new(x - width / 2.0, y - height / 2.0), width, height));
    // A store that is left out would look like memberlist, so it is drawn even where it is cramped.
    if hub.kind == HubKind::Store && occupancy.lines.is_empty() && occupancy.text_bounds.is_empty() {
        return boxes.next();
    }
    boxes.find(|bounds| {
        bounds.center().distance(layout.center) < layout.radius * 0.45 && occupancy.is_free(bounds)
    })
}

/// Draws as many hubs as fit between the ingesters. Returns the store’s box.
pub(in crate::draw::ring) fn paint(
    view: &RingView,
    (store, push): (Option<Store>, Option<Push>),
    layout: &RingLayout,
    timing: FlightTiming,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Option<Rect> {
    /// A smaller ring has room for the store only.
    const MIN_RADIUS_FOR_PROCESSES: f64 = 125.0;

    let font_size = if layout.radius > 200.0 { LARGE_FONT_SIZE } else { 12.0 };
    let mut placed = Vec::new();
    let has_room = |hub: &Hub| hub.kind == HubKind::Store || layout.radius >= MIN_RADIUS_FOR_PROCESSES;
    for hub in hubs(view, store, push).into_iter().filter(has_room) {
        let Some(bounds) = find_room(&hub, font_size, layout, occupancy) else { continue };
        match hub.kind {
            HubKind::Store => paint_store_links(bounds, hub.is_down, layout, occupancy, scene),
            HubKind::Sender(_) if !hub.is_down => paint_push(view, bounds, layout, timing, occupancy, scene),
            HubKind::Sender(_) | HubKind::Processes => {}
        }
        occupancy.text_bounds.push(bounds);
        placed.push((hub, bounds));
    }
    for (hub, bounds) in &placed {
        let (role, width) = match hub.kind {
            _ if hub.is_down => (Role::Bad, 2.0),
            HubKind::Store | HubKind::Sender(_) => (Role::Ink, 1.5),
            HubKind::Processes => (Role::LineStrong, 1.0),
        };
        bounds.paint_box(role, width, scene);
        draw_lines(&hub.lines(font_size), bounds.center(), Anchor::Middle, scene);
        if hub.is_down {
            let corner = Point::new(bounds.to.x, bounds.from.y);
            scene.add_layer(Role::Bad, Style::Fill).disc(corner, 8.0);
            scene.add_layer(Role::Ground, Style::Stroke(1.8)).cross(corner, 3.2);
        }
    }
    placed.iter().find(|(hub, _)| hub.kind == HubKind::Store).map(|(_, bounds)| *bounds)
}

/// The straight line from a hub’s edge to an ingester’s rim.
fn spoke(hub: Rect, disc: Point, layout: &RingLayout) -> Vec<Point> {
    let mut line = bent_curve(hub.center(), disc, 0.0);
    line.retain(|point| {
        hub.distance(*point) > 1.0 && point.distance(disc) > layout.disc + layout.rim_margin() + 1.0
    });
    line
}

fn paint_store_links(
    store: Rect,
    is_down: bool,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    /// More lines than this would fill the middle of the ring.
    const MAX_LINKS: usize = 36;

    let layer = if is_down {
        scene.add_layer(Role::Bad, Style::Dashed(1.4))
    } else {
        scene.add_layer(Role::LineStrong, Style::Stroke(1.2))
    };
    layer.with_opacity(if layout.scale == DetailLevel::Few { 1.0 } else { 0.5 });
    for disc in layout.discs.iter().step_by(layout.discs.len().div_ceil(MAX_LINKS).max(1)) {
        let line = spoke(store, *disc, layout);
        if let [from, .., to] = line[..] {
            layer.line(from, to);
        }
        // Between more lines than these, no name would find room.
        if layout.scale == DetailLevel::Few {
            occupancy.lines.push(line);
        }
    }
}

/// Draws a line to each copy. While time runs, the push travels along all of them at once, and each ingester
/// that takes it answers.
fn paint_push(
    view: &RingView,
    sender: Rect,
    layout: &RingLayout,
    timing: FlightTiming,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    /// The way there, the way back and a rest, each this many message flight times long.
    const LEG_FLIGHTS: f64 = 2.5;

    let leg_seconds = timing.least.as_secs_f64() * LEG_FLIGHTS;
    let phase = (leg_seconds > 0.0).then(|| timing.now.nanos() as f64 / 1e9 / leg_seconds % 3.0);
    for &(index, is_available) in view.stream.iter().flat_map(|stream| &stream.copies) {
        let line = spoke(sender, layout.discs[index as usize], layout);
        let [from, .., to] = line[..] else { continue };
        let (role, style) =
            if is_available { (Role::Ink, Style::Stroke(1.4)) } else { (Role::Bad, Style::Dashed(1.4)) };
        // The line passes behind a zone’s name.
        let layer = scene.add_layer(role, style);
        for part in line.split(|point| occupancy.text_bounds.iter().any(|text| text.distance(*point) < 2.0)) {
            if let [start, .., end] = part {
                layer.line(*start, *end);
            }
        }
        let point_at = |t: f64| Point::new(from.x + (to.x - from.x) * t, from.y + (to.y - from.y) * t);
        match phase {
            Some(phase @ ..1.0) => scene.add_layer(Role::Ink, Style::Fill).disc(point_at(phase), 4.5),
            Some(phase @ ..2.0) if is_available => paint_tick(point_at(2.0 - phase), scene),
            Some(..2.0) => scene.add_layer(Role::Bad, Style::Stroke(2.2)).cross(point_at(0.9), 4.5),
            _ => {}
        }
        occupancy.lines.push(line);
    }
}

fn paint_tick(center: Point, scene: &mut Scene) {
    scene.add_layer(Role::Good, Style::Fill).disc(center, 7.0);
    let layer = scene.add_layer(Role::Ground, Style::Stroke(1.8));
    layer.move_to(Point::new(center.x - 3.4, center.y));
    layer.line_to(Point::new(center.x - 1.0, center.y + 2.6));
    layer.line_to(Point::new(center.x + 3.4, center.y - 2.6));
}
