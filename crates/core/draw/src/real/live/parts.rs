//! What the arrangements share: a pod's emblem and gauges, the senders, the store and the legend.

use std::time::Duration;

use ringside_cluster::traffic::RequestCounts;

use super::Canvas;
use super::picture::{Flushes, MeasuredCluster, MeasuredPod, Member, PodCondition};
use super::words::{clipped, summarize};
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::legend::{self, LegendEntry, paint_small_ring, symbol_of};
use crate::pods::picture::{Mark, PodCard, PodStatus, RequestKind, RingArc, RingUse};
use crate::pods::shapes::{
    Font, HAIRLINE, NAME, NOTE, SENDER_RADIUS, STORE_HEIGHT, note_in, paint_box, paint_sender_icon,
    paint_store_label,
};
use crate::pods::wire::Wire;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

pub(super) const UNKNOWN_BORDER: (Role, Style) = (Role::LineStrong, Style::Dashed(1.0));
pub(super) const STORE_WIDTH: f64 = 250.0;
const MAX_SQUARES: u64 = 12;
const MAX_DOTS: u64 = 50;

pub(super) const fn bold(role: Role) -> Font {
    Font { role, is_bold: true, ..NOTE }
}

pub(super) fn fit(font: Font, name: &str, width: f64) -> String {
    font.shorten(&clipped(name), width)
}

impl Member {
    /// Simulate's emblem. `ring` is `None` for the disc alone, and empty for a ring that wasn't read.
    pub(super) fn paint(
        &self,
        status: PodStatus,
        ring: Option<Vec<RingArc>>,
        (center, radius): (Point, f64),
        scene: &mut Scene,
    ) {
        let card = PodCard {
            pod: None,
            name: self.name.clone(),
            status,
            ring_use: RingUse::Member,
            colour: self.colour,
            ring,
            entry: None,
            has_own_storage: false,
            has_pile: false,
            is_selected: false,
            marks: [None; 2],
        };
        card.paint_emblem(center, radius, scene);
    }
}

impl MeasuredPod {
    pub(super) fn status(&self) -> PodStatus {
        match self.condition {
            _ if self.is_responding => PodStatus::Ready,
            PodCondition::Unread => PodStatus::Ready,
            _ if self.condition.is_fault() => PodStatus::Killed { ago: Duration::ZERO },
            _ => PodStatus::Stopped,
        }
    }

    pub(super) fn font(&self) -> Font {
        match self.condition {
            _ if self.condition.is_fault() => bold(Role::Bad),
            _ if self.stands_out() => bold(Role::Ink),
            _ => NOTE,
        }
    }

    pub(super) fn is_separate(&self) -> bool {
        matches!(self.condition, PodCondition::Separate { .. })
    }

    pub(super) fn paint_frame(&self, frame: Rect, scene: &mut Scene) {
        if self.condition == PodCondition::Unread {
            return paint_box(frame, 12.0, Role::Surface, UNKNOWN_BORDER, scene);
        }
        self.status().paint_frame(frame, scene);
        if self.is_separate() {
            paint_alarm(frame, 12.0, scene);
        }
    }

    pub(super) fn paint_emblem(&self, center: Point, radius: f64, scene: &mut Scene) {
        self.member.paint(
            self.status(),
            Some(self.ring.clone().unwrap_or_default()),
            (center, radius),
            scene,
        );
    }

    /// The mark on the wire to its ingester.
    pub(super) fn arrival(&self) -> Option<Mark> {
        match self.condition {
            PodCondition::Unreached | PodCondition::FullDisk => Some(Mark::Failed),
            _ => self.gets_writes.then_some(Mark::Answered),
        }
    }

    pub(super) fn paint_memory(&self, chunks_per_square: u64, room: Rect, scene: &mut Scene) {
        let Some(chunks) = self.chunks else { return paint_unknown(room, scene) };
        paint_track(room, scene);
        let pitch = (room.width() - 8.0) / MAX_SQUARES as f64;
        let side = (pitch - 2.0).min(10.0);
        let layer = scene.add_layer(self.member.colour, Style::Fill);
        for index in 0..chunks.div_ceil(chunks_per_square) {
            let corner = Point::new(room.from.x + 5.0 + index as f64 * pitch, room.center().y - side / 2.0);
            layer.rect_with_radius(corner, side, side, 2.5);
        }
    }

    /// Memory above disk, each with its name and its value. `left` is the middle of the first row's left edge.
    pub(super) fn paint_gauges(&self, chunks_per_square: u64, left: Point, width: f64, scene: &mut Scene) {
        let track = (width - 134.0).min(152.0);
        self.paint_memory(chunks_per_square, Rect::new(left.offset(56.0, -9.0), track, 18.0), scene);
        self.paint_disk(Rect::new(left.offset(56.0, 20.0), track, 8.0), scene);
        for (label, value, y) in
            [("memory", self.describe_memory(), 0.0), ("disk", self.describe_disk(), 24.0)]
        {
            NOTE.write(label, left.offset(0.0, y), scene);
            NOTE.write(&value, left.offset(66.0 + track, y), scene);
        }
    }

    fn paint_disk(&self, room: Rect, scene: &mut Scene) {
        let Some(share) = self.disk else { return paint_unknown(room, scene) };
        paint_track(room, scene);
        let (role, opacity) = if self.condition == PodCondition::FullDisk {
            (Role::Bad, 1.0)
        } else {
            (self.member.colour, 0.55)
        };
        let width = (room.width() * share.min(1.0)).max(4.0);
        let layer = scene.add_layer(role, Style::Fill).with_opacity(opacity);
        layer.rect_with_radius(room.from, width, room.height(), 2.0);
    }
}

impl MeasuredCluster {
    /// All pods have one scale.
    pub(super) fn chunks_per_square(&self) -> u64 {
        self.pods.iter().filter_map(|pod| pod.chunks).max().unwrap_or_default().div_ceil(MAX_SQUARES).max(1)
    }

    pub(super) fn counts(&self, kind: RequestKind) -> Option<RequestCounts> {
        self.requests.map(|requests| requests[kind as usize])
    }

    fn has_failing_pushes(&self) -> bool {
        self.levels[RequestKind::Push as usize].is_fault()
    }
}

/// Whether any request was counted.
pub(super) fn is_used(counts: Option<RequestCounts>) -> bool {
    counts.is_some_and(|counts| counts != RequestCounts::default())
}

pub(super) fn paint_alarm(frame: Rect, radius: f64, scene: &mut Scene) {
    frame.add_rounded_outline(radius, scene.add_layer(Role::Bad, Style::Fill).with_opacity(0.1));
    frame.add_rounded_outline(radius, scene.add_layer(Role::Bad, Style::Stroke(1.2)));
}

fn paint_track(room: Rect, scene: &mut Scene) {
    let layer = scene.add_layer(Role::Line, Style::Fill).with_opacity(0.7);
    room.add_rounded_outline((room.height() / 2.0).min(5.0), layer);
}

pub(super) fn paint_unknown(room: Rect, scene: &mut Scene) {
    room.add_rounded_outline((room.height() / 2.0).min(5.0), scene.add_layer(Role::Mute, Style::Dashed(1.0)));
}

/// A wire is dashed unless something was counted on it.
pub(super) fn paint_wire(points: &[Point], is_used: bool, scene: &mut Scene) {
    let (role, style) =
        if is_used { (Role::LineStrong, Style::Stroke(1.5)) } else { (Role::Mute, Style::Dashed(1.2)) };
    Wire { points: points.to_vec(), mark: None }.paint(role, style, scene);
}

/// The way of a pod's chunks to the store, with a cross at `mark_at` if they don't get there.
pub(super) fn paint_flush(points: &[Point], flushes: Option<Flushes>, mark_at: Point, scene: &mut Scene) {
    let wire = Wire { points: points.to_vec(), mark: None };
    match flushes {
        Some(flushes) if flushes.is_fault() => {
            wire.paint(Role::Bad, Style::Dashed(1.5), scene);
            Mark::Failed.paint(mark_at, scene);
        }
        Some(Flushes::Worked { .. }) => wire.paint(Role::Mute, Style::Stroke(1.5), scene),
        _ => wire.paint(Role::Mute, Style::Dashed(1.2), scene),
    }
}

/// A dot for each accepted push and a cross for each other, in rows of ten.
fn paint_dots(counts: RequestCounts, top_middle: Point, scene: &mut Scene) {
    let lost = counts.rejected.saturating_add(counts.failed);
    let per_dot = lost.saturating_add(counts.succeeded).div_ceil(MAX_DOTS).max(1);
    let crosses = lost.div_ceil(per_dot);
    let place = |index: u64| top_middle.offset((index % 10) as f64 * 11.0 - 49.5, (index / 10) as f64 * 11.0);
    let layer = scene.add_layer(Role::Bad, Style::Stroke(2.0));
    (0..crosses).for_each(|index| layer.cross(place(index), 3.0));
    let layer = scene.add_layer(Role::InkSoft, Style::Fill);
    (crosses..crosses + counts.succeeded / per_dot).for_each(|index| layer.disc(place(index), 3.6));
}

fn paint_chunk_symbol(at: Point, scene: &mut Scene) {
    scene.add_layer(Role::owner(0), Style::Fill).rect_with_radius(at.offset(-2.0, -5.0), 10.0, 10.0, 2.5);
}

const fn sender_name(kind: RequestKind) -> &'static str {
    match kind {
        RequestKind::Push => "Pushes",
        RequestKind::Query => "Queries",
    }
}

impl Canvas<'_> {
    pub(super) fn paint_heading(&mut self, cluster: &MeasuredCluster, at: Point, width: f64) {
        let name = fit(NAME, &cluster.name(), width / 3.0);
        NAME.write(&name, at, self.scene);
        let indent = NAME.width(&name) + 12.0;
        let summary = summarize(&cluster.pods);
        let start = summary.split(" · ").next().unwrap_or_default();
        NOTE.write(NOTE.choose([&summary, start], width - indent), at.offset(indent, 0.0), self.scene);
    }

    pub(super) fn paint_copies(&mut self, cluster: &MeasuredCluster, at: Point) {
        let (text, role) = cluster.describe_copies();
        note_in(role).write(&text, at, self.scene);
    }

    /// A sender beside the pods, with its name above it and its numbers below. Returns the y below them.
    pub(super) fn paint_side_sender(
        &mut self,
        cluster: &MeasuredCluster,
        kind: RequestKind,
        center: Point,
    ) -> f64 {
        paint_sender_icon(kind, center, SENDER_RADIUS, self.scene);
        NAME.centred().write(sender_name(kind), center.offset(0.0, -34.0), self.scene);
        let ([first, second], role) = cluster.describe_requests(kind);
        bold(role).centred().write(&first, center.offset(0.0, 37.0), self.scene);
        NOTE.centred().write(&second, center.offset(0.0, 54.0), self.scene);
        match cluster.counts(kind) {
            Some(counts) if kind == RequestKind::Push && cluster.has_failing_pushes() => {
                paint_dots(counts, center.offset(0.0, 76.0), self.scene);
                center.y + 130.0
            }
            _ => center.y + 64.0,
        }
    }

    /// The sender of pushes above the pods. Returns where its wires start.
    pub(super) fn paint_top_sender(&mut self, cluster: &MeasuredCluster) -> Point {
        let kind = RequestKind::Push;
        let center = Point::new(self.width / 2.0, self.y + SENDER_RADIUS);
        paint_sender_icon(kind, center, SENDER_RADIUS, self.scene);
        Font { anchor: Anchor::End, ..NAME }.write(sender_name(kind), center.offset(-30.0, 0.0), self.scene);
        let ([first, second], role) = cluster.describe_requests(kind);
        bold(role).write(&first, center.offset(30.0, if second.is_empty() { 0.0 } else { -8.0 }), self.scene);
        NOTE.write(&second, center.offset(30.0, 8.0), self.scene);
        self.y = center.y + SENDER_RADIUS + 26.0;
        center.offset(0.0, SENDER_RADIUS)
    }

    /// The metrics don't say what kind of store it is.
    pub(super) fn paint_store(&mut self, cluster: &MeasuredCluster, left: f64) {
        let frame = Rect::new(Point::new(left, self.y), STORE_WIDTH, STORE_HEIGHT);
        let (title, note) = match cluster.flushes() {
            Some(flushes) if flushes.is_fault() => {
                paint_alarm(frame, 12.0, self.scene);
                (Role::Bad, Role::Bad)
            }
            Some(Flushes::Worked { .. }) => {
                paint_box(frame, 12.0, Role::Surface, HAIRLINE, self.scene);
                (Role::Ink, Role::InkSoft)
            }
            _ => {
                paint_box(frame, 12.0, Role::Ground, UNKNOWN_BORDER, self.scene);
                (Role::InkSoft, Role::InkSoft)
            }
        };
        paint_store_label(frame, [("Storage", title), (&cluster.describe_flushes(), note)], self.scene);
        self.y = frame.to.y;
    }

    /// Explains only what the picture has. `has_gauges` says whether it shows the pods' memory.
    pub(super) fn paint_legend(&mut self, cluster: &MeasuredCluster, has_gauges: bool, width: f64) {
        let chunks = match cluster.chunks_per_square() {
            1 => "a chunk".to_owned(),
            count => format!("up to {count} chunks"),
        };
        let mut entries = Vec::<LegendEntry<'_>>::new();
        let pods = || cluster.pods.iter();
        if has_gauges && pods().any(|pod| pod.ring.is_some()) {
            entries.push((|at, scene| paint_small_ring(false, at, scene), "the pod’s copy of the ring"));
        }
        if self.is_wide() && pods().any(|pod| pod.arrival() == Some(Mark::Answered)) {
            entries.push((symbol_of(Mark::Answered), "pushes arrive"));
        }
        if has_gauges && pods().any(|pod| pod.chunks.is_some()) {
            entries.push((paint_chunk_symbol, &chunks));
        }
        if self.is_wide() && cluster.has_failing_pushes() {
            let cross = |at, scene: &mut Scene| scene.add_layer(Role::Bad, Style::Stroke(2.0)).cross(at, 3.0);
            entries.push((cross, "a push that wasn’t accepted"));
        }
        if has_gauges && pods().any(|pod| pod.chunks.is_none()) {
            entries.push((
                |at, scene| paint_unknown(Rect::new(at.offset(-9.0, -6.0), 18.0, 13.0), scene),
                "unknown",
            ));
        }

        self.y = legend::paint(&entries, width, self.y + 4.0, self.scene);
        let [long, short] = cluster.describe_counting();
        NOTE.centred().write(
            NOTE.choose([&long, &short], width),
            Point::new(width / 2.0, self.y + 11.0),
            self.scene,
        );
        self.y += 20.0;
    }

    pub(super) fn write_line(&mut self, text: &str) {
        NOTE.centred().write(text, Point::new(self.width / 2.0, self.y + 11.0), self.scene);
        self.y += 20.0;
    }
}
