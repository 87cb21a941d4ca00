//! The Pods view for a small room. Ingesters are rows, other pods are dots, and the two requests run down its sides.

mod card;
mod requests;
mod rows;

use ringside_engine::sim::{ObjectStoreFault, Target};
use rows::{Row, choose_rows, has_ingesters};

use super::lines::{FlowPicture, Scale};
use super::motion::add_square;
use super::paint::PaintedFlow;
use super::words::format_amount;
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::pods::picture::{Mark, PodCard, RequestKind, Tile, Workload};
use crate::pods::shapes::{Font, HAIRLINE, NAME, NOTE, add_line, note_in, paint_box, paint_tint};
use crate::pods::wire::Wire;
use crate::pods::{PodParts, folded};
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

/// A wider room has the picture with columns.
pub const MAX_SHORT_WIDTH: f64 = 750.0;
const MIN_WIDTH: f64 = 320.0;
/// Below this width, the marks sit on the trunks, and the client has no room for its queue.
const NARROW_WIDTH: f64 = 560.0;
/// From each edge to the wire of a request.
const TRUNK_X: f64 = 17.0;
const SENDERS_HEIGHT: f64 = 42.0;
const GATEWAY_HEIGHT: f64 = 22.0;
const HEADING_HEIGHT: f64 = 26.0;
const MIN_ROW_PITCH: f64 = 42.0;
const MAX_ROW_PITCH: f64 = 64.0;
const ROW_GAP: f64 = 4.0;
const CUT_HEIGHT: f64 = 16.0;
const STORE_GAP: f64 = 18.0;
const STORE_HEIGHT: f64 = 32.0;
const ALERT_HEIGHT: f64 = 18.0;
const MAX_DOTS: usize = 6;

struct ShortPainter<'p> {
    flow: &'p FlowPicture,
    /// `None` for a picture with every detail.
    parts: Option<PodParts>,
    width: f64,
    /// Around the pods.
    frame: Rect,
    store: Rect,
    scene: &'p mut Scene,
    painted: PaintedFlow,
}

impl FlowPicture {
    /// It only takes more than its room where the rows would otherwise be too small for their words.
    pub fn paint_short(&self, room: Size, parts: Option<PodParts>, scene: &mut Scene) -> PaintedFlow {
        let width = room.width.clamp(MIN_WIDTH, MAX_SHORT_WIDTH);
        let rows = choose_rows(&self.pods);
        let alerts = self.list_alerts(width);

        let top = SENDERS_HEIGHT + if self.pods.gateways.is_empty() { 0.0 } else { GATEWAY_HEIGHT + 6.0 };
        let cuts_height = rows.iter().filter(|row| row.begins_area).count() as f64 * CUT_HEIGHT;
        let alerts_height = alerts.len() as f64 * ALERT_HEIGHT;
        let fixed_height =
            top + HEADING_HEIGHT + cuts_height + STORE_GAP + STORE_HEIGHT + alerts_height + 1.0;
        let pitch = ((room.height - fixed_height) / rows.len().max(1) as f64)
            .floor()
            .clamp(MIN_ROW_PITCH, MAX_ROW_PITCH);
        let rows_height = cuts_height + rows.len() as f64 * pitch;

        let frame = Rect::new(Point::new(0.0, top), width, HEADING_HEIGHT + rows_height + 2.0);
        let store_left = (width * 0.42).round();
        let store_corner = Point::new(store_left, frame.to.y + STORE_GAP - 2.0);
        let store = Rect::new(store_corner, width - store_left - 1.0, STORE_HEIGHT);
        let parts = parts.map(|parts| self.add_failing_parts(parts));
        let mut painter =
            ShortPainter { flow: self, parts, width, frame, store, scene, painted: PaintedFlow::default() };
        painter.paint(&rows, pitch, &alerts);

        let mut painted = painter.painted;
        painted.bottom = store.to.y;
        painted.pods.size = Size { width, height: store.to.y + alerts_height + 1.0 };
        painted
    }

    /// What has no place of its own in so small a picture.
    fn list_alerts(&self, width: f64) -> Vec<(String, Role)> {
        let lines = &self.lines;
        let down_store = self.pods.ring_store_labels().filter(|_| self.pods.is_ring_store_down);
        let has_dropped = lines.dropped > 0 && width < NARROW_WIDTH;
        let alerts = [
            down_store.map(|[title, _]| (title, Role::Bad)),
            has_dropped
                .then(|| (format!("{} may be dropped", lines.describe_backlog(lines.dropped)), Role::Bad)),
            (lines.lost > 0).then(|| (self.describe_loss(), Role::Bad)),
            self.pods.omission().map(|text| (text, Role::Warn)),
        ];
        alerts.into_iter().flatten().collect()
    }
}

impl<'p> ShortPainter<'p> {
    fn is_narrow(&self) -> bool {
        self.width < NARROW_WIDTH
    }

    /// From each edge to the rows.
    fn inset(&self) -> f64 {
        if self.is_narrow() { 38.0 } else { 72.0 }
    }

    fn scale(&self) -> Scale {
        if self.width < 640.0 { Scale::Coarse } else { Scale::Fine }
    }

    fn shows_storage(&self) -> bool {
        self.parts.is_none_or(|parts| parts.storage)
    }

    /// The x that is `distance` from the edge on the side of a request.
    fn x_on_side(&self, kind: RequestKind, distance: f64) -> f64 {
        if kind == RequestKind::Push { distance } else { self.width - distance }
    }

    /// Where flushed lines leave the pods.
    fn chute(&self) -> Point {
        Point::new(self.width - self.inset() - 40.0, self.frame.to.y - 2.0 - ROW_GAP)
    }

    fn paint(&mut self, rows: &[Row<'_>], pitch: f64, alerts: &[(String, Role)]) {
        self.scene.ground = Role::Ground;
        paint_tint(self.frame, 12.0, self.scene);
        self.paint_gateway_bar();
        if self.shows_storage() {
            self.paint_store();
        }

        let mut corner = Point::new(self.inset(), self.frame.from.y + HEADING_HEIGHT);
        let mut places = Vec::new();
        for row in rows {
            if row.begins_area {
                self.paint_cut(row, corner.y + (CUT_HEIGHT - ROW_GAP) / 2.0);
                corner.y += CUT_HEIGHT;
            }
            let rect = Rect::new(corner, self.width - 2.0 * self.inset(), pitch - ROW_GAP);
            self.paint_row(&row.tile, rect);
            places.push((row, rect));
            corner.y += pitch;
        }

        for kind in RequestKind::ALL {
            if self.parts.is_none_or(|parts| parts.has(kind)) {
                self.paint_requests(kind, &places);
            }
        }
        self.paint_other_pods();

        let mut at = Point::new(self.width / 2.0, self.store.to.y + ALERT_HEIGHT / 2.0 + 2.0);
        for (text, role) in alerts {
            note_in(*role).centred().write(text, at, self.scene);
            at.y += ALERT_HEIGHT;
        }
    }

    fn paint_gateway_bar(&mut self) {
        let Some((text, role)) = self.flow.pods.summarize_gateways() else { return };
        let bar = Rect::new(Point::new(0.5, SENDERS_HEIGHT), self.width - 1.0, GATEWAY_HEIGHT);
        let (fill, border) = if role == Role::Ink {
            (Role::Surface, HAIRLINE)
        } else {
            (Role::Ground, (role, Style::Dashed(1.0)))
        };
        paint_box(bar, GATEWAY_HEIGHT / 2.0, fill, border, self.scene);
        note_in(role).centred().write(&text, bar.center(), self.scene);
    }

    fn paint_cut(&mut self, row: &Row<'_>, y: f64) {
        const TOOTH: f64 = 6.0;

        let font = note_in(if row.area.is_cut_off { Role::Bad } else { Role::Warn }).centred();
        let (text, center) = (row.area.separation(), Point::new(self.width / 2.0, y));
        let start = font.width(text) / 2.0 + 10.0;
        let count = ((center.x - self.inset() - start) / TOOTH) as u32;
        for side in [-1.0, 1.0] {
            let tooth = |index| {
                center.offset(side * (start + f64::from(index) * TOOTH), f64::from(index % 2) * 6.0 - 3.0)
            };
            add_line((0..=count).map(tooth), self.scene.add_layer(font.role, Style::Stroke(1.4)));
        }
        font.write(text, center, self.scene);
    }

    fn paint_store(&mut self) {
        let (store, pods) = (self.store, &self.flow.pods);
        let fails = pods.object_store.is_some_and(|fault| fault != ObjectStoreFault::Nothing);
        let chute = [self.chute(), Point::new(self.chute().x, store.from.y)];
        Wire { points: chute.into(), mark: None }.paint(Role::LineStrong, Style::Stroke(1.2), self.scene);

        let label = if pods.object_store.is_some() { pods.storage_label() } else { "On disk" };
        let at = Point::new(store.from.x + 10.0, store.center().y);
        self.painted.store = Some(store);
        if fails {
            paint_box(store, 10.0, Role::Ground, (Role::Bad, Style::Dashed(1.0)), self.scene);
            Mark::Failed.paint(chute[0].lerp(chute[1], 0.5), self.scene);
            let (font, short) = (note_in(Role::Bad), label.replace("Object store", "Store"));
            return font.write(font.choose([label, &short], store.width() - 20.0), at, self.scene);
        }

        let flushed = self.flow.lines.flushed;
        paint_box(store, 10.0, Role::Surface, HAIRLINE, self.scene);
        note_in(Role::Ink).write(label, at, self.scene);
        Font { anchor: Anchor::End, ..NOTE }.write(
            &format_amount(flushed),
            Point::new(store.to.x - 10.0, at.y),
            self.scene,
        );

        let lines_per_square = self.scale().lines_per_square(self.flow.lines.flush_after);
        let slots = ((store.width() - 220.0) / 11.0) as u64;
        let layer = self.scene.add_layer(Role::LineStrong, Style::Fill);
        for index in 0..flushed.unsigned_abs().div_ceil(lines_per_square.unsigned_abs()).min(slots) {
            add_square(at.offset(99.0 + index as f64 * 11.0, 0.0), 9.0, layer);
        }
    }

    /// The pods that take requests sit on their wire, and the rest beside the store.
    fn paint_other_pods(&mut self) {
        let areas = self.flow.pods.areas.iter().filter(|area| has_ingesters(area));
        let (ingesters, others): (Vec<_>, Vec<_>) =
            areas.flat_map(|area| &area.workloads).partition(|workload| workload.target.has_ingester());
        let select = |test: &dyn Fn(Target) -> bool| -> Vec<&'p Workload> {
            others.iter().copied().filter(|workload| test(workload.target)).collect()
        };

        let y = self.frame.from.y + HEADING_HEIGHT / 2.0 + 1.0;
        let distributors = select(&Target::has_distributor);
        if let (Some(workload), []) = (ingesters.first(), &distributors[..]) {
            NAME.write(&workload.name, Point::new(self.inset() + 2.0, y), self.scene);
        }
        self.paint_dots(&distributors, Point::new(TRUNK_X, y), Anchor::Start);
        self.paint_dots(&select(&Target::has_querier), Point::new(self.width - TRUNK_X, y), Anchor::End);

        let bystanders = select(&|target| !target.has_distributor() && !target.has_querier());
        self.paint_dots(&bystanders, Point::new(TRUNK_X, self.store.center().y), Anchor::Start);
    }

    fn paint_dots(&mut self, workloads: &[&Workload], first: Point, anchor: Anchor) {
        let Some(workload) = workloads.first() else { return };
        let cards: Vec<_> = workloads.iter().flat_map(|it| &it.tiles).flat_map(Tile::cards).collect();
        let is_one_kind = workloads.iter().all(|other| other.target == workload.target);
        let max_count = if self.is_narrow() { MAX_DOTS - 2 } else { MAX_DOTS };

        let end = self.add_dots(cards, max_count, first, anchor);
        let name = if is_one_kind { workload.target.name() } else { "others" };
        Font { anchor, ..NOTE }.write(name, end, self.scene);
    }

    /// Returns where a word after them begins.
    fn add_dots(&mut self, cards: Vec<&PodCard>, max_count: usize, first: Point, anchor: Anchor) -> Point {
        let (cells, end) = folded::paint_line(cards, max_count, first, anchor, self.scene);
        self.painted.pods.cards.extend(cells.into_iter().map(|(card, cell)| (card.clone(), cell)));
        end
    }
}
