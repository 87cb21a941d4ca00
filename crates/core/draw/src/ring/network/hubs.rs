//! Draws what stands in the middle of the ring: the ring store with its links, and one box for each kind of
//! process that isn’t an ingester.

use std::f64::consts::TAU;

use ringside_engine::base::text::plural_without_separators;

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines, text_size};
use crate::ring::area::Rect;
use crate::ring::layout::{DetailLevel, RingLayout, polar};
use crate::ring::occupancy::{Occupancy, sample_line};
use crate::ring::view::RingView;
use crate::scene::{Anchor, Scene, Style};

/// The server that keeps the ring for all processes: Consul or etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Store {
    pub name: &'static str,
    pub is_down: bool,
}

/// A push of the traced stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Push {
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
            HubKind::Processes => vec![TextLine::plain(&self.title, font_size, role)],
            HubKind::Sender(push) if font_size >= LARGE_FONT_SIZE => vec![
                TextLine::bold(&self.title, font_size, role),
                if push.is_acknowledged {
                    TextLine::plain("push acknowledged", 12.0, Role::InkSoft)
                } else {
                    TextLine::plain("push fails", 12.0, Role::Bad)
                },
            ],
            HubKind::Store | HubKind::Sender(_) => vec![TextLine::bold(&self.title, font_size, role)],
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

    let padding =
        if hub.kind == HubKind::Store && font_size >= LARGE_FONT_SIZE { font_size } else { font_size / 2.0 };
    let text = text_size(&hub.lines(font_size));
    let size = Size { width: text.width + padding, height: text.height + padding };
    let around = (3..8).flat_map(|step| {
        DIRECTIONS.map(|direction| (f64::from(direction) / 12.0 * TAU, f64::from(step) * 14.0))
    });
    let centers =
        [(0.0, 0.0)].into_iter().chain(around).map(|(angle, distance)| polar(layout.center, angle, distance));
    let mut boxes = centers.map(|center| Rect::around(center, size));
    // A store that is left out would look like memberlist, so it is drawn even where it is cramped.
    if hub.kind == HubKind::Store && occupancy.lines.is_empty() {
        return boxes.next();
    }
    boxes.find(|bounds| {
        bounds.center().distance(layout.center) < layout.radius * 0.45 && occupancy.is_free(bounds)
    })
}

/// Draws as many hubs as fit between the ingesters. Returns the store’s box.
pub(in crate::ring) fn paint(
    view: &RingView,
    (store, push): (Option<Store>, Option<Push>),
    has_caption: bool,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Option<Rect> {
    /// A smaller ring has room for the store only.
    const MIN_RADIUS_FOR_PROCESSES: f64 = 125.0;

    let font_size = if layout.radius > 200.0 { LARGE_FONT_SIZE } else { 12.0 };
    let mut placed = Vec::new();
    let has_room = |hub: &Hub| hub.kind == HubKind::Store || layout.radius >= MIN_RADIUS_FOR_PROCESSES;
    for hub in hubs(view, store, push).into_iter().filter(has_room) {
        // The caption needs the centre more than processes that are fine.
        if has_caption && hub.kind != HubKind::Store && !hub.is_down {
            continue;
        }
        let Some(bounds) = find_room(&hub, font_size, layout, occupancy) else { continue };
        if hub.kind == HubKind::Store {
            paint_store_links(bounds, hub.is_down, layout, occupancy, scene);
        }
        occupancy.text_bounds.push(bounds);
        placed.push((hub, bounds));
    }
    for (hub, bounds) in &placed {
        let (role, width) = match hub.kind {
            _ if hub.is_down => (Role::Bad, 2.0),
            HubKind::Store => (Role::Ink, 1.5),
            HubKind::Sender(_) | HubKind::Processes => (Role::LineStrong, 1.0),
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
        let mut line = sample_line(store.center(), *disc);
        line.retain(|point| {
            store.distance(*point) > 1.0 && point.distance(*disc) > layout.rim_radius() + 1.0
        });
        if let [from, .., to] = line[..] {
            layer.line(from, to);
        }
        // Between more lines than these, no name would find room.
        if layout.scale == DetailLevel::Few {
            occupancy.lines.push(line);
        }
    }
}
