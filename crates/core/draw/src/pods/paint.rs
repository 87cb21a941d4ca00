//! Paints the Pods view from top to bottom: the ring's store, each area, the object store and the legend.

use ringside_engine::sim::{ObjectStoreFault, Target};

use super::folded;
use super::gateway::GatewayLook;
use super::layout::{AreaLayout, Arrangement, Captions, Grid, has_pill};
use super::legend::{self, LegendEntry, paint_small_ring, symbol_of};
use super::picture::{Area, Mark, PodCard, PodsPicture, Request, RequestKind, RingUse, Workload};
use super::shapes::{
    Font, HAIRLINE, NAME, NOTE, PillLook, SENDER_RADIUS, paint_box, paint_disk, paint_pill,
    paint_sender_icon, paint_tint,
};
use super::wire::{Wire, paint_wires};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

const MIN_WIDTH: f64 = 300.0;
/// The room for the client or Grafana above or below an area.
const SENDER_HEIGHT: f64 = 72.0;

#[derive(Debug, Clone, Default, PartialEq)]
pub struct PaintedPods {
    pub size: Size,
    /// The unfolded cards, in reading order.
    pub cards: Vec<(PodCard, Rect)>,
    /// By [`RequestKind`].
    pub wires: [Vec<Wire>; 2],
}

pub(super) struct Painter<'p> {
    pub(super) picture: &'p PodsPicture,
    pub(super) grid: Grid,
    pub(super) scene: &'p mut Scene,
    painted: PaintedPods,
    /// Where the next part goes.
    pub(super) y: f64,
}

pub(super) struct PaintedArea<'p> {
    pub(super) layout: AreaLayout<'p>,
    /// Each request, with the point at which it leaves its sender.
    pub(super) starts: Vec<(&'p Request, Point)>,
}

impl PodsPicture {
    /// Paints the pods and the requests, without the log lines.
    pub fn paint(&self, width: f64, scene: &mut Scene) -> PaintedPods {
        let mut painter = Painter::new(self, width, false, Captions::Shown, scene);
        painter.paint_areas();
        painter.paint_object_store();
        let own_copy = format!("a {}’s copy of the ring", self.unit);
        let legend: Vec<LegendEntry<'_>> = vec![
            (|at, scene| paint_small_ring(false, at, scene), &own_copy),
            (|at, scene| scene.add_layer(Role::owner(0), Style::Fill).disc(at, 8.0), "its ingester"),
        ];
        let [long, short] = self.quorum_rules();
        painter.finish(legend, [&long, &short])
    }
}

impl<'p> Painter<'p> {
    pub(super) fn new(
        picture: &'p PodsPicture,
        width: f64,
        has_lines: bool,
        captions: Captions,
        scene: &'p mut Scene,
    ) -> Self {
        scene.ground = Role::Ground;
        let grid = Grid::new(picture, width.max(MIN_WIDTH), has_lines, captions);
        Self { picture, grid, scene, painted: PaintedPods::default(), y: 4.0 }
    }

    pub(super) fn paint_areas(&mut self) -> Vec<PaintedArea<'p>> {
        self.paint_ring_store();
        let mut areas = Vec::new();
        for area in &self.picture.areas {
            if !areas.is_empty() {
                self.paint_divider(area);
            }
            areas.push(self.paint_area(area));
        }
        if let Some(text) = self.picture.omission() {
            self.write_line(&text, Font { role: Role::Warn, ..NOTE });
        }
        areas
    }

    /// Paints the wires over everything else, and then the legend and a note in one of two lengths.
    pub(super) fn finish(&mut self, legend: Vec<LegendEntry<'_>>, notes: [&str; 2]) -> PaintedPods {
        self.painted.wires.iter().for_each(|wires| paint_wires(wires, self.scene));
        if self.grid.captions == Captions::HiddenWithLegend {
            self.y += 4.0;
        } else {
            self.paint_legend(legend);
            self.y -= 6.0;
            self.write_line(NOTE.choose(notes, self.grid.width), NOTE);
        }
        PaintedPods {
            size: Size { width: self.grid.width, height: self.y.ceil() },
            ..std::mem::take(&mut self.painted)
        }
    }

    /// Only a picture with log lines has the gateway.
    pub(super) fn gateway_look(&self) -> Option<GatewayLook> {
        self.grid.gateway_look(self.picture).filter(|_| self.grid.has_lines)
    }

    fn middle(&self) -> Point {
        Point::new(self.grid.width / 2.0, self.y)
    }

    pub(super) fn write_line(&mut self, text: &str, font: Font) {
        font.centred().write(text, self.middle().offset(0.0, 16.0), self.scene);
        self.y += 32.0;
    }

    fn paint_ring_store(&mut self) {
        let Some([title, note]) = self.picture.ring_store_labels() else { return };
        let frame = Rect::new(self.middle().offset(-140.0, 0.0), 280.0, 52.0);
        let is_down = self.picture.is_ring_store_down;
        if is_down {
            paint_box(frame, 18.0, Role::Ground, (Role::Bad, Style::Dashed(1.0)), self.scene);
        } else {
            paint_tint(frame, 18.0, self.scene);
        }
        let role = if is_down { Role::Bad } else { Role::Ink };
        Font { role, ..NAME.centred() }.write(&title, frame.center().offset(0.0, -8.0), self.scene);
        NOTE.centred().write(&note, frame.center().offset(0.0, 9.0), self.scene);
        self.y = frame.to.y;
        self.paint_arrows([("changes", is_down), ("heartbeats", is_down)]);
    }

    /// An arrow down and an arrow up, each with its label and whether it fails.
    fn paint_arrows(&mut self, arrows: [(&str, bool); 2]) {
        for ((text, fails), (side, anchor)) in
            arrows.into_iter().zip([(-1.0, Anchor::End), (1.0, Anchor::Start)])
        {
            let center = self.middle().offset(side * 40.0, 16.0);
            if fails {
                Mark::Failed.paint(center, self.scene);
            } else {
                let points = vec![center.offset(0.0, side * 12.0), center.offset(0.0, -side * 12.0)];
                Wire { points, mark: None }.paint(Role::LineStrong, Style::Stroke(1.2), self.scene);
            }
            Font { anchor, ..NOTE }.write(text, center.offset(side * 14.0, 0.0), self.scene);
        }
        self.y += 32.0;
    }

    fn paint_divider(&mut self, area: &Area) {
        let text = area.separation();
        let role = if area.is_cut_off { Role::Bad } else { Role::Warn };
        let center = self.middle().offset(0.0, 16.0);
        let layer = self.scene.add_layer(role, Style::Dashed(1.0));
        for side in [-0.5, 0.5] {
            layer.line(
                center.offset(side * (NAME.width(text) + 24.0), 0.0),
                center.offset(side * self.grid.inner_width(), 0.0),
            );
        }
        self.write_line(text, Font { role, ..NAME });
    }

    fn paint_area(&mut self, area: &'p Area) -> PaintedArea<'p> {
        let is_wide = self.grid.arrangement == Arrangement::Wide;
        let sender_height = if is_wide || area.requests.is_empty() { 0.0 } else { SENDER_HEIGHT };
        let gateway_height = self.gateway_look().map_or(0.0, GatewayLook::room_above);
        let top = self.y + sender_height + gateway_height;
        let workloads: Vec<_> =
            area.workloads.iter().filter(|workload| !self.grid.is_below_store(workload)).collect();
        let layout = self.grid.lay_out(&workloads, top + 6.0);
        let left = if is_wide { self.grid.margin - 18.0 } else { 0.0 };
        let has_captions = self.grid.captions == Captions::Shown;
        let frame = Rect {
            from: Point::new(left, top),
            to: Point::new(self.grid.width - left, layout.bottom + if has_captions { 28.0 } else { 10.0 }),
        };
        self.paint_workloads(&layout, frame);
        if has_captions {
            self.paint_summary(area, frame);
        }
        self.y = frame.to.y;

        let mut starts = Vec::new();
        for request in &area.requests {
            let kind = request.kind;
            let y = match (self.grid.arrangement, kind) {
                _ if !self.grid.shows(kind) => continue,
                (Arrangement::Wide, _) => {
                    // The sender stays in place while the pods take turns.
                    let mut takers = layout.places.iter().filter(|place| kind.is_taken_by(place.target));
                    let middle = takers.clone().count().saturating_sub(1) / 2;
                    takers.nth(middle).map_or(top + 80.0, |place| self.grid.inside(place.frame, kind, 0.0).y)
                }
                (Arrangement::Rows, RequestKind::Query) => {
                    self.y += SENDER_HEIGHT;
                    frame.to.y + SENDER_HEIGHT / 2.0 + 4.0
                }
                _ => top - gateway_height - SENDER_HEIGHT / 2.0 - 4.0,
            };
            if self.grid.has_details() {
                self.paint_pills(&layout, request);
            }
            let start = self.paint_sender(request, y);
            self.painted.wires[kind as usize].extend(self.grid.wires(&layout, request, start));
            starts.push((request, start));
        }
        PaintedArea { layout, starts }
    }

    pub(super) fn paint_below_store(&mut self) {
        let workloads = self.picture.areas.iter().flat_map(|area| &area.workloads);
        let workloads: Vec<_> = workloads.filter(|workload| self.grid.is_below_store(workload)).collect();
        if workloads.is_empty() {
            return;
        }
        let top = self.y + 12.0;
        let layout = self.grid.lay_out(&workloads, top + 6.0);
        self.y = layout.bottom + 10.0;
        self.paint_workloads(
            &layout,
            Rect { from: Point::new(0.0, top), to: Point::new(self.grid.width, self.y) },
        );
    }

    fn paint_workloads(&mut self, layout: &AreaLayout<'_>, frame: Rect) {
        if self.picture.ring_store_labels().is_none() {
            paint_tint(frame, 18.0, self.scene);
        }
        for (workload, room) in &layout.headings {
            self.paint_heading(workload, *room);
        }
        let mut cards = Vec::new();
        for place in &layout.places {
            cards.append(&mut place.tile.paint(place.frame, place.body, self.scene));
        }
        for (workload, room) in &layout.folded {
            cards.append(&mut folded::paint(workload, *room, self.scene));
        }
        self.painted.cards.extend(cards.into_iter().map(|(card, rect)| (card.clone(), rect)));
    }

    fn paint_summary(&mut self, area: &Area, frame: Rect) {
        let [long, short] = area.summaries(self.picture.ring_store, self.picture.unit);
        if self.grid.has_lines {
            // Flushed lines pass on its right.
            let summary = NOTE.choose([&long, &short], self.grid.columns[1][1] - self.grid.margin - 20.0);
            NOTE.write(summary, Point::new(self.grid.margin, frame.to.y - 14.0), self.scene);
        } else {
            let summary = NOTE.choose([&long, &short], self.grid.inner_width());
            NOTE.centred().write(summary, Point::new(frame.center().x, frame.to.y - 17.0), self.scene);
        }
    }

    fn paint_heading(&mut self, workload: &Workload, room: Rect) {
        let at = room.from.offset(0.0, 16.0);
        let is_all_of_loki = !self.grid.has_details()
            && workload.target == Target::All
            && workload.ring_use == RingUse::Member;
        let name = NAME.shorten(if is_all_of_loki { "Loki" } else { &workload.name }, room.width() - 30.0);
        NAME.write(&name, at, self.scene);
        if workload.ring_use != RingUse::EntryOnly && self.grid.has_details() {
            let indent = NAME.width(&name) + 10.0;
            let count = format!("{}/{}", workload.ready_count, workload.pod_count);
            NOTE.write(
                NOTE.choose([&format!("{count} Ready"), &count], room.width() - indent + 12.0),
                at.offset(indent, 0.0),
                self.scene,
            );
        }
        if self.grid.captions == Captions::Shown {
            let role = NOTE.choose(workload.roles(self.picture.ring_store, self.picture.unit), room.width());
            NOTE.write(role, at.offset(0.0, 17.0), self.scene);
        }
    }

    fn paint_pills(&mut self, layout: &AreaLayout<'_>, request: &Request) {
        let receiver = layout.receiver(request).map(|place| place.frame);
        for place in layout.places.iter().filter(|place| has_pill(place.target, request.kind)) {
            let center = self.grid.in_pill(place, request.kind, 0.5);
            let look = if receiver == Some(place.frame) { PillLook::InUse } else { PillLook::Idle };
            paint_pill(request.kind, look, center, self.scene);
        }
    }

    /// Paints the client or Grafana with its response, and returns where its wire starts.
    fn paint_sender(&mut self, request: &Request, y: f64) -> Point {
        let kind = request.kind;
        let is_wide = self.grid.arrangement == Arrangement::Wide;
        let gateway = self.gateway_look().filter(|_| kind == RequestKind::Push);
        let margin = self.grid.margin - gateway.map_or(0.0, GatewayLook::side_room);
        let distance = if is_wide { (margin - 130.0).max(65.0) } else { 40.0 };
        let inwards = |step: f64| Point::new(self.grid.x_on_side(kind, distance + step), y);
        let center = inwards(0.0);
        let (name, anchor) = match kind {
            RequestKind::Push => ("Client", Anchor::Start),
            RequestKind::Query if self.grid.has_details() => ("Grafana", Anchor::End),
            RequestKind::Query => ("Queries", Anchor::End),
        };
        paint_sender_icon(kind, center, SENDER_RADIUS, self.scene);

        let mut lines = if self.grid.has_details() {
            request.lines(self.picture)
        } else {
            request.plain_lines(self.picture)
        };
        let (anchor, first_line) = if is_wide {
            NAME.centred().write(name, center.offset(0.0, -34.0), self.scene);
            (Anchor::Middle, center.offset(0.0, 36.0))
        } else {
            lines[0].0 = format!("{name}’s {}: {}", kind.name(), lines[0].0);
            (anchor, inwards(30.0).offset(0.0, 8.0 - 8.0 * lines.len() as f64))
        };
        for (index, (text, role)) in lines.into_iter().enumerate() {
            let size = if index == 0 { NAME.size } else { NOTE.size };
            let font = Font { size, role, anchor, is_bold: role != Role::InkSoft };
            font.write(&text, first_line.offset(0.0, 16.0 * index as f64), self.scene);
        }
        inwards(if is_wide { SENDER_RADIUS } else { -SENDER_RADIUS })
    }

    fn paint_object_store(&mut self) {
        let label = self.picture.storage_label();
        let Some(fault) = self.picture.object_store else { return self.write_line(label, NOTE) };
        let fails = fault != ObjectStoreFault::Nothing;
        if self.grid.arrangement == Arrangement::Wide && self.picture.areas.len() == 1 {
            self.paint_arrows([
                ("ingesters flush chunks", fails),
                ("queriers read older logs", fault == ObjectStoreFault::Everything),
            ]);
        } else {
            self.y += 12.0;
        }
        let width = NAME.width(label) + 80.0;
        let frame = Rect::new(self.middle().offset(-width / 2.0, 0.0), width, 36.0);
        let (role, border) =
            if fails { (Role::Bad, (Role::Bad, Style::Dashed(1.0))) } else { (Role::Ink, HAIRLINE) };
        paint_box(frame, 14.0, Role::Surface, border, self.scene);
        paint_disk(frame.from.offset(32.0, 18.0), role, self.scene);
        Font { role, ..NAME.centred() }.write(label, frame.center().offset(11.0, 0.0), self.scene);
        self.y = frame.to.y;
    }

    /// Explains only what the picture has.
    fn paint_legend(&mut self, mut symbols: Vec<LegendEntry<'_>>) {
        if self
            .painted
            .cards
            .iter()
            .flat_map(|(card, _)| card.ring.iter().flatten())
            .any(|arc| arc.is_unhealthy)
        {
            symbols.push((|at, scene| paint_small_ring(true, at, scene), "UNHEALTHY entries"));
        }
        for mark in [Mark::Answered, Mark::NotAwaited, Mark::NotAsked, Mark::Failed] {
            if self.painted.wires.iter().flatten().any(|wire| wire.mark == Some(mark)) {
                symbols.push((symbol_of(mark), mark.label()));
            }
        }
        self.y = legend::paint(&symbols, self.grid.width, self.y, self.scene);
    }
}
