//! Adds the log lines to the painted pods: the piles, the client's queue, the object store, and the ways between.

use ringside_engine::sim::{ObjectStoreFault, StoreKind};

use super::client::{QUEUE_HEIGHT, paint_queue, paint_queue_bar};
use super::lines::{DiskState, FlowPicture, Scale};
use super::motion::{Fall, Leg, Motion, Traveller, Trip, add_square};
use super::pile::{PilePainter, PileRoom, Setting, paint_alert, paint_wal_squares};
use super::words::{format_amount, format_span};
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::PodParts;
use crate::pods::gateway::paint_same_gateway;
use crate::pods::layout::{AreaLayout, Arrangement, Captions, MIN_WIDE_WIDTH, Place};
use crate::pods::legend::LegendEntry;
use crate::pods::paint::{PaintedPods, Painter};
use crate::pods::picture::{Mark, Request, RequestKind, RequestOutcome, Tile};
use crate::pods::shapes::{
    FORK, Font, HAIRLINE, NAME, NOTE, STORE_HEIGHT, paint_box, paint_store_label, paint_strokes,
};
use crate::pods::tile::zone_cells;
use crate::pods::unit::Unit;
use crate::pods::wire::Wire;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

/// From the pods down to the object store.
const STORE_GAP: f64 = 34.0;

/// Something in the picture that can break.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Part {
    Pod(u32),
    Disk(u32),
    ObjectStore,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct PaintedFlow {
    pub pods: PaintedPods,
    /// By pod. Empty where they are too small to tap.
    pub disks: Vec<(u32, Rect)>,
    pub store: Option<Rect>,
    /// The y below the pods and their storage.
    pub bottom: f64,
    pub motion: Motion,
}

struct FlowPainter<'p> {
    base: Painter<'p>,
    flow: &'p FlowPicture,
    scale: Scale,
    painted: PaintedFlow,
}

impl FlowPicture {
    pub fn paint(&self, width: f64, scene: &mut Scene) -> PaintedFlow {
        self.paint_with(width, Captions::Shown, scene)
    }

    pub fn paint_with(&self, width: f64, captions: Captions, scene: &mut Scene) -> PaintedFlow {
        self.paint_flow(Painter::new(&self.pods, width, true, captions, scene))
    }

    /// No failure may hide in a part that a step leaves out.
    pub(super) fn add_failing_parts(&self, mut parts: PodParts) -> PodParts {
        let lines = &self.lines;
        parts.pushes |= lines.waiting + lines.dropped > 0;
        parts.storage |= self.pods.object_store.is_some_and(|fault| fault != ObjectStoreFault::Nothing)
            || lines.piles.iter().any(|pile| pile.disk != DiskState::Works || !pile.gone.is_empty());
        parts
    }

    /// Paints the pods with these parts, and with each other one in which something fails. It is always wide.
    pub fn paint_parts(&self, width: f64, parts: PodParts, scene: &mut Scene) -> PaintedFlow {
        let mut pods = self.pods.clone();
        let workloads = pods.areas.iter_mut().flat_map(|area| &mut area.workloads);
        workloads.flat_map(|it| &mut it.tiles).flat_map(Tile::cards_mut).for_each(|card| card.ring = None);

        let mut base =
            Painter::new(&pods, width.max(MIN_WIDE_WIDTH), true, Captions::HiddenWithLegend, scene);
        base.grid.parts = Some(self.add_failing_parts(parts));
        self.paint_flow(base)
    }

    fn paint_flow<'p>(&'p self, mut base: Painter<'p>) -> PaintedFlow {
        let has_details = base.grid.has_details();
        let areas = base.paint_areas();
        let mut rooms = Vec::new();
        for place in areas.iter().flat_map(|area| &area.layout.places) {
            add_rooms(place, base.grid.has_rows(), &mut rooms);
        }
        let scale = if rooms.iter().all(|room| room.fits_fine_scale()) { Scale::Fine } else { Scale::Coarse };

        let mut painter = FlowPainter { base, flow: self, scale, painted: PaintedFlow::default() };
        painter.paint_store();
        painter.painted.bottom = painter.base.y;
        if self.lines.lost > 0 {
            let loss = self.describe_loss();
            painter.base.write_line(&loss, Font { role: Role::Bad, ..NAME });
        }
        painter.base.paint_below_store();
        rooms.into_iter().for_each(|room| painter.paint_pile(room));
        let (mut clients, mut readers) = (Vec::new(), Vec::new());
        for area in &areas {
            for (request, start) in &area.starts {
                painter.add_trip(&area.layout, request, *start);
                if request.kind == RequestKind::Push {
                    if has_details && request.outcome != RequestOutcome::NoGateway {
                        painter.paint_branches(&area.layout, *start);
                    }
                    clients.push(*start);
                } else {
                    readers.push(*start);
                }
            }
        }
        // No other client is below the last one.
        if let Some(client) = clients.last() {
            painter.paint_queue(*client);
        }

        painter.finish(&clients, &readers)
    }
}

fn add_rooms<'p>(place: &Place<'p>, has_rows: bool, rooms: &mut Vec<PileRoom<'p>>) {
    match place.tile {
        Tile::Pod(card) if card.has_pile => {
            let setting = if has_rows { Setting::BelowEmblem } else { Setting::BesideEmblem };
            rooms.push(PileRoom { card, rect: place.body, setting });
        }
        Tile::Zone { shown, folded, .. } => {
            let cells = zone_cells(shown, folded, place.body);
            for (card, rect) in shown.iter().filter(|card| card.has_pile).zip(&cells[shown.len()..]) {
                rooms.push(PileRoom { card, rect: *rect, setting: Setting::InZone });
            }
        }
        _ => {}
    }
}

/// Paints it on the client's wire, if that is long enough.
fn paint_service(client: Point, margin: f64, scene: &mut Scene) {
    let center = Point::new(margin - 55.0, client.y);
    if center.x - client.x >= 26.0 {
        paint_box(Rect::new(center.offset(-14.0, -14.0), 28.0, 28.0), 8.0, Role::Surface, HAIRLINE, scene);
        paint_strokes(FORK, center, Role::Ink, scene);
        NOTE.centred().write("Service", center.offset(0.0, -34.0), scene);
    }
}

impl FlowPainter<'_> {
    fn lines_per_square(&self) -> i64 {
        self.scale.lines_per_square(self.flow.lines.flush_after)
    }

    /// The x at which flushed lines fall into the store.
    fn chute_x(&self) -> f64 {
        let grid = &self.base.grid;
        if grid.has_rows() { grid.width / 2.0 } else { grid.columns[1][1] - 6.0 }
    }

    fn paint_faint_wire(&mut self, points: Vec<Point>) {
        Wire { points, mark: None }.paint(Role::Mute, Style::Stroke(1.2), self.base.scene);
    }

    fn paint_store(&mut self) {
        let label = self.flow.pods.storage_label();
        let is_shown = self.base.grid.shows_storage();
        let Some(fault) = self.flow.pods.object_store else {
            return self.base.write_line(if is_shown { label } else { "" }, NOTE);
        };
        if !is_shown {
            self.base.y += STORE_GAP + STORE_HEIGHT;
            return;
        }

        let grid = &self.base.grid;
        let width = grid.inner_width().min(480.0);
        let frame = Rect::new(
            Point::new(grid.width - grid.margin - width, self.base.y + STORE_GAP),
            width,
            STORE_HEIGHT,
        );
        let square_count =
            self.flow.lines.flushed.unsigned_abs().div_ceil(self.lines_per_square().unsigned_abs());
        let scene = &mut *self.base.scene;

        let (role, fill, border) = match fault {
            ObjectStoreFault::Nothing => (Role::Ink, Role::Surface, HAIRLINE),
            _ => (Role::Bad, Role::Ground, (Role::Bad, Style::Dashed(1.0))),
        };
        paint_box(frame, 12.0, fill, border, scene);
        let amount = format_amount(self.flow.lines.flushed);
        paint_store_label(frame, [(label, role), (&amount, Role::InkSoft)], scene);

        let columns = ((width - 70.0 - NAME.width(label).max(100.0)) / 12.0) as u64;
        let colour = if fault == ObjectStoreFault::Everything { Role::Mute } else { Role::LineStrong };
        let layer = scene.add_layer(colour, Style::Fill);
        for index in 0..square_count.min(2 * columns) {
            add_square(
                frame.to.offset(-20.0 - (index / 2 * 12) as f64, -20.0 - (index % 2 * 12) as f64),
                10.0,
                layer,
            );
        }
        self.base.y = frame.to.y;
        self.painted.store = Some(frame);
    }

    /// Names the ways into the store and out of it, and crosses out those that fail.
    fn label_store_ways(&mut self, store: Rect, fault: ObjectStoreFault) {
        let flush = Point::new(self.chute_x(), store.from.y - STORE_GAP / 2.0 - 2.0);
        let name = if self.base.grid.has_details() { "flush" } else { "older lines" };
        Font { anchor: Anchor::End, ..NOTE }.write(name, flush.offset(-16.0, 0.0), self.base.scene);
        if fault != ObjectStoreFault::Nothing {
            Mark::Failed.paint(flush, self.base.scene);
        }
        if self.painted.motion.trips.iter().any(|trip| trip.kind == RequestKind::Query) {
            let read = Point::new(store.to.x - 54.0, flush.y);
            // It ends at the frame, because any querier may read, and not just the lowest.
            let start = Point::new(read.x, store.from.y);
            self.paint_faint_wire(vec![start, start.offset(0.0, -STORE_GAP)]);
            NOTE.write("older logs", read.offset(16.0, 0.0), self.base.scene);
            if fault == ObjectStoreFault::Everything {
                Mark::Failed.paint(read, self.base.scene);
            }
        }
    }

    fn paint_pile(&mut self, room: PileRoom<'_>) {
        let lines = &self.flow.lines;
        let Some(pile) = room.card.pod.and_then(|pod| lines.pile(pod)) else { return };
        let painter = PilePainter::new(room, pile, lines, self.scale, self.base.grid.parts);
        if !self.base.grid.shows_storage() {
            return painter.paint(self.base.scene);
        }

        let path = self.flush_path(room, &painter);
        if room.card.status.is_running() {
            self.paint_faint_wire(path.clone());
        }
        painter.paint(self.base.scene);

        let motion = &mut self.painted.motion;
        motion.falls.push(Fall {
            path,
            colour: room.card.colour,
            times: pile.flush_times[self.scale as usize].clone(),
        });
        motion.replays.extend(painter.replay());
        if self.base.grid.has_details() {
            motion.rings.extend(room.emblem().map(|center| (pile.pod, center)));
        }
        if !self.base.grid.has_rows() {
            self.painted.disks.push((pile.pod, painter.disk));
        }
    }

    fn flush_path(&self, room: PileRoom<'_>, pile: &PilePainter<'_>) -> Vec<Point> {
        let oldest = pile.memory.to.offset(0.0, -10.0);
        let Some(store) = self.painted.store else {
            let chunks = pile.disk.to.offset(1.0, -16.0);
            let x = (oldest.x + 26.0).min(room.rect.to.x - 2.0);
            return vec![oldest, Point::new(x, oldest.y), Point::new(x, chunks.y), chunks];
        };
        let end = Point::new(self.chute_x(), store.from.y - 1.0);
        if !self.base.grid.has_rows() {
            // In a zone, other pods may be beside the pile, so the way begins at the zone's edge.
            let start =
                if room.setting == Setting::InZone { Point::new(end.x - 8.0, oldest.y) } else { oldest };
            return vec![start, Point::new(end.x, oldest.y), end];
        }

        let start = Point::new(room.rect.center().x, room.rect.to.y);
        let below = start.offset(0.0, 8.0);
        let last_bend = Point::new(end.x, store.from.y - STORE_GAP - 26.0);
        if last_bend.y - below.y < 20.0 {
            return vec![start, below, Point::new(end.x, below.y), end];
        }
        let edge = self.base.grid.width - 8.0;
        vec![start, below, Point::new(edge, below.y), Point::new(edge, last_bend.y), last_bend, end]
    }

    /// The ways to all pods that the Service could choose.
    fn paint_branches(&mut self, layout: &AreaLayout<'_>, start: Point) {
        for place in &layout.places {
            if place.tile.cards().filter_map(|card| card.pod).any(|pod| self.flow.endpoints.contains(&pod)) {
                self.paint_faint_wire(self.base.grid.wire_into(place, RequestKind::Push, start).points);
            }
        }
    }

    fn add_trip(&mut self, layout: &AreaLayout<'_>, request: &Request, start: Point) {
        let kind = request.kind;
        let grid = &self.base.grid;
        let mut wires = grid.wires(layout, request, start).into_iter();
        let path = match wires.next() {
            Some(wire) => wire.points,
            None => {
                let gateway =
                    self.base.gateway_look().filter(|_| request.outcome == RequestOutcome::NoGateway);
                let end = match grid.arrangement {
                    _ if kind == RequestKind::Push
                        && let Some(look) = gateway =>
                    {
                        look.entrance(start)
                    }
                    Arrangement::Wide if gateway.is_some() => {
                        Point::new(grid.x_on_side(kind, grid.margin - 61.0), start.y)
                    }
                    Arrangement::Wide => Point::new(grid.x_on_side(kind, grid.margin - 22.0), start.y),
                    _ => start.offset(0.0, 34.0),
                };
                self.paint_faint_wire(vec![start, end]);
                Mark::Failed.paint(end, self.base.scene);
                vec![start, end]
            }
        };

        let tiles = layout.places.iter().map(|place| place.tile).filter(|tile| tile.mark(kind).is_some());
        let to_leg = |(tile, wire): (&Tile, Wire)| {
            Leg::to_tile(request, tile, [wire.points.clone(), wire.up_to_mark()])
        };
        let copies = tiles.zip(wires).filter_map(to_leg).collect();
        self.painted.motion.trips.push(Trip::new(request, path, copies));
    }

    fn paint_queue(&mut self, client: Point) {
        let lines = &self.flow.lines;
        let is_idle_in_split = self.flow.pods.areas.len() > 1 && lines.waiting + lines.dropped == 0;
        let Painter { grid, scene, y, .. } = &mut self.base;
        self.painted.motion.resent = lines.resent.clone();
        match grid.arrangement {
            // In a split, the queue would hang below the store. The player needs that room for the pods.
            Arrangement::Wide if grid.captions == Captions::HiddenWithLegend && is_idle_in_split => {}
            Arrangement::Wide => {
                let top = client.offset(-20.0, 106.0);
                self.painted.motion.leak = paint_queue(lines, top, grid.has_details(), scene);
                // Its room stays reserved, so that the picture doesn't move when pushes begin to fail.
                let has_legend = grid.captions != Captions::HiddenWithLegend;
                // The last label reaches into the legend's margin.
                let bottom = top.y + QUEUE_HEIGHT - if has_legend { 12.0 } else { 0.0 };
                *y = y.max(bottom);
                self.painted.bottom = self.painted.bottom.max(bottom);
            }
            Arrangement::Compact => {
                paint_queue_bar(lines, Point::new(grid.width / 2.0, client.y + 17.0), scene)
            }
            Arrangement::Rows => {
                paint_queue_bar(lines, Point::new(grid.width - 74.0, client.y + 17.0), scene)
            }
        }
    }

    /// `clients` and `readers` are the starts of the wires of pushes and of queries.
    fn finish(mut self, clients: &[Point], readers: &[Point]) -> PaintedFlow {
        let lines = &self.flow.lines;
        if let Some((store, fault)) = self.painted.store.zip(self.flow.pods.object_store) {
            self.label_store_ways(store, fault);
        }

        let square = format_amount(self.lines_per_square());
        let mut legend: Vec<LegendEntry<'_>> = vec![
            (|at, scene| Traveller::Push.paint(at, Role::Ink, scene), "a push"),
            (|at, scene| Traveller::Square.paint(at, Role::owner(0), scene), &square),
            (|at, scene| paint_wal_squares(&[at], 9.0, Role::owner(0), scene), "the same on disk (WAL)"),
            (|at, scene| Traveller::Square.paint(at, Role::LineStrong, scene), "flushed"),
        ];
        if self.base.grid.shows(RequestKind::Query) {
            legend.insert(1, (|at, scene| Traveller::Query.paint(at, Role::Ink, scene), "a query"));
        }
        if self.flow.pods.ring_store == StoreKind::Memberlist && self.painted.motion.rings.len() > 1 {
            legend.push((|at, scene| Traveller::Dot.paint(at, Role::Traffic, scene), "gossip"));
        }
        if lines.piles.iter().any(|pile| pile.is_backed_up) {
            legend.push((
                |at, scene| {
                    paint_alert(
                        Rect::new(at.offset(-6.0, -6.0), 12.0, 12.0),
                        Role::Warn,
                        Style::Stroke(1.2),
                        scene,
                    )
                },
                "flush overdue",
            ));
        }
        if lines.piles.iter().any(|pile| !pile.gone.is_empty()) {
            legend.push((
                |at, scene| scene.add_layer(Role::Bad, Style::Stroke(1.5)).cross(at, 3.0),
                "a destroyed copy",
            ));
        }
        let flush = format!("Lines are flushed after {} here", format_span(lines.flush_after));
        let long = format!(
            "A real request takes milliseconds. {flush}, and by default within about 2 hours in Loki."
        );
        let pods = self.base.finish(legend, [&long, &flush]);
        let has_services = self.flow.pods.unit == Unit::Pod && self.base.grid.has_details();
        for client in clients {
            match self.base.gateway_look() {
                Some(look) => look.paint(&self.flow.pods, *client, self.base.grid.margin, self.base.scene),
                None if has_services => paint_service(*client, self.base.grid.margin, self.base.scene),
                None => {}
            }
        }
        if self.base.grid.arrangement == Arrangement::Wide && self.base.gateway_look().is_some() {
            let x = self.base.grid.width - self.base.grid.margin + 38.0;
            readers.iter().for_each(|start| {
                paint_same_gateway(&self.flow.pods, Point::new(x, start.y), self.base.scene)
            });
        }
        PaintedFlow { pods, ..self.painted }
    }
}
