//! Paints a few pods, each on a card: one below the other in a wide picture, and side by side in a narrow one.

use ringside_cluster::traffic::RequestCounts;

use super::Canvas;
use super::levels::RequestLevel;
use super::parts::{STORE_WIDTH, fit, is_used, paint_flush, paint_wire};
use super::picture::{MeasuredCluster, MeasuredPod};
use super::words::describe_pushes;
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::picture::Mark;
use crate::pods::picture::RequestKind::{self, Push, Query};
use crate::pods::shapes::{
    Font, NAME, NOTE, PILL_HEIGHT, PILL_WIDTH, PillLook, SENDER_RADIUS, note_in, paint_pill, paint_tint,
};
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

const GAP: f64 = 10.0;
/// An upright card that is this wide has room for the disk, and for the names of its gauges.
const MIN_GAUGES_WIDTH: f64 = 270.0;
/// What a wide picture needs in addition to its cards.
const FIXED_HEIGHT: f64 = 236.0;
/// From the left edge of a wide card to the line that joins the distributors, and to the middle of the ring.
const TRUNK_X: f64 = 130.0;
const EMBLEM_X: f64 = 212.0;

impl MeasuredPod {
    fn counts(&self, kind: RequestKind) -> Option<RequestCounts> {
        self.requests.map(|requests| requests[kind as usize])
    }

    /// The distributor or querier of its process, which is dark once it has counted a request.
    fn paint_pill(&self, kind: RequestKind, level: RequestLevel, center: Point, scene: &mut Scene) {
        let look = if is_used(self.counts(kind)) { PillLook::InUse } else { PillLook::Unknown };
        paint_pill(kind, look, center, scene);

        let Some(counts) = self.counts(kind) else { return };
        if level.lost_of(counts) > 0 {
            let badge = center.offset(PILL_WIDTH / 2.0 + 1.0, -PILL_HEIGHT / 2.0 - 1.0);
            scene.add_layer(Role::Surface, Style::Fill).disc(badge, 10.5);
            Mark::Failed.paint(badge, scene);
        }
    }

    fn has_pill(&self, kind: RequestKind) -> bool {
        self.parts[kind as usize] || is_used(self.counts(kind))
    }

    fn is_wire_used(&self, kind: RequestKind) -> bool {
        if self.has_pill(kind) { is_used(self.counts(kind)) } else { kind == Push && self.gets_writes }
    }
}

impl Canvas<'_> {
    pub(super) fn paint_wide_cards(&mut self, cluster: &MeasuredCluster, max_height: f64) {
        let count = cluster.pods.len().max(1) as f64;
        // In a low window, the legend goes beside the store.
        let is_low = max_height < FIXED_HEIGHT + count * (88.0 + GAP);
        let fixed_height = if is_low { FIXED_HEIGHT - 72.0 } else { FIXED_HEIGHT };
        let height = ((max_height - fixed_height) / count - GAP).clamp(78.0, 112.0).floor();
        let margin = ((self.width - 724.0) / 2.0).max(136.0).round();
        let foot = if cluster.describe_copies().0.is_empty() { 6.0 } else { 26.0 };
        let island = Rect::new(
            Point::new(margin, self.y),
            self.width - 2.0 * margin,
            44.0 + count * (height + GAP) + foot,
        );
        paint_tint(island, 18.0, self.scene);
        self.paint_heading(cluster, island.from.offset(18.0, 23.0), island.width());
        self.paint_copies(cluster, Point::new(margin + 18.0, island.to.y - 18.0));

        let frames: Vec<_> = (0..cluster.pods.len())
            .map(|index| island.from.offset(16.0, 44.0 + index as f64 * (height + GAP)))
            .map(|corner| Rect::new(corner, island.width() - 32.0, height))
            .collect();
        for (pod, frame) in cluster.pods.iter().zip(&frames) {
            pod.paint_frame(*frame, self.scene);
            self.pods.push((pod.member.name.clone(), *frame));
        }
        self.paint_trunk(cluster, &frames);

        let middle = island.from.y + 44.0 + (count * (height + GAP) - GAP) / 2.0;
        let store_top = island.to.y + 32.0;
        let flush_x = island.to.x - 136.0;
        for (pod, frame) in cluster.pods.iter().zip(&frames) {
            self.paint_requests(cluster, pod, *frame, middle);
            self.paint_ingester(cluster, pod, *frame, flush_x - 28.0);
            if pod.flushes.is_some() {
                let start = Point::new(flush_x - 22.0, frame.center().y + 2.0);
                let bend = Point::new(flush_x, start.y);
                paint_flush(
                    &[start, bend, Point::new(flush_x, store_top - 1.0)],
                    pod.flushes,
                    bend,
                    self.scene,
                );
            }
        }
        if cluster.flushes().is_none() {
            paint_wire(
                &[Point::new(flush_x, island.to.y), Point::new(flush_x, store_top - 1.0)],
                false,
                self.scene,
            );
        }
        Font { anchor: Anchor::End, ..NOTE }.write(
            "flush",
            Point::new(flush_x - 10.0, store_top - 16.0),
            self.scene,
        );

        let sender_x = (margin - 96.0).max(60.0);
        let bottom = self.paint_side_sender(cluster, Push, Point::new(sender_x, middle));
        self.paint_side_sender(cluster, Query, Point::new(self.width - sender_x, middle));
        self.y = store_top;
        self.paint_store(cluster, island.to.x - 16.0 - STORE_WIDTH);
        if is_low {
            let store_bottom = std::mem::replace(&mut self.y, (island.to.y + 16.0).max(bottom - 20.0));
            self.paint_legend(cluster, true, island.to.x - 32.0 - STORE_WIDTH);
            self.y = self.y.max(store_bottom);
        } else {
            self.y = self.y.max(bottom - 20.0);
            self.paint_legend(cluster, true, self.width);
        }
    }

    /// Each distributor sends to all ingesters of its ring.
    fn paint_trunk(&mut self, cluster: &MeasuredCluster, frames: &[Rect]) {
        let joints: Vec<_> = (cluster.pods.iter().zip(frames))
            .filter(|(pod, _)| pod.has_pill(Push) && pod.gets_writes && !pod.is_separate())
            .map(|(_, frame)| Point::new(frame.from.x + TRUNK_X, frame.center().y))
            .collect();
        if let [first, .., last] = joints[..] {
            self.scene.add_layer(Role::LineStrong, Style::Stroke(1.5)).line(first, last);
            let layer = self.scene.add_layer(Role::LineStrong, Style::Fill);
            joints.iter().for_each(|joint| layer.disc(*joint, 3.0));
        }
    }

    /// The wires from the senders at the height `middle` to a card, and on to its ingester.
    fn paint_requests(&mut self, cluster: &MeasuredCluster, pod: &MeasuredPod, frame: Rect, middle: f64) {
        let y = frame.center().y;
        let sender_x = (frame.from.x - 16.0 - 96.0).max(60.0) + SENDER_RADIUS;
        for kind in RequestKind::ALL {
            let on_side = |x: f64, y: f64| Point::new(if kind == Push { x } else { self.width - x }, y);
            let has_pill = pod.has_pill(kind);
            let end = frame.from.x + if has_pill { 15.0 } else { -1.0 };
            let fork = frame.from.x - 30.0;
            let points =
                [on_side(sender_x, middle), on_side(fork, middle), on_side(fork, y), on_side(end, y)];
            let pill = on_side(end + 1.0 + PILL_WIDTH / 2.0, y);
            paint_wire(&points, pod.is_wire_used(kind), self.scene);
            if has_pill {
                pod.paint_pill(kind, cluster.levels[kind as usize], pill, self.scene);
            }
        }
        let start = Point::new(frame.from.x + if pod.has_pill(Push) { 16.0 + PILL_WIDTH } else { 0.0 }, y);
        if let Some(mark) = pod.arrival() {
            paint_wire(&[start, Point::new(frame.from.x + EMBLEM_X - 33.0, y)], true, self.scene);
            mark.paint_on_wire(Point::new(frame.from.x + TRUNK_X + 23.0, y), self.scene);
        }
        if let Some(counts) = pod.counts(Push)
            && pod.has_pill(Push)
        {
            let (text, role) = describe_pushes(cluster.levels[Push as usize], counts);
            note_in(role).centred().write(&text, start.offset(-PILL_WIDTH / 2.0 + 2.0, 26.0), self.scene);
        }
    }

    /// The ring, the name and the gauges, which end at `right`.
    fn paint_ingester(&mut self, cluster: &MeasuredCluster, pod: &MeasuredPod, frame: Rect, right: f64) {
        let center = Point::new(frame.from.x + EMBLEM_X, frame.center().y);
        pod.paint_emblem(center, 30.0, self.scene);

        let left = center.offset(44.0, 0.0);
        let [long, short] = pod.describe();
        let room = frame.to.x - 12.0 - left.x;
        let name = fit(NAME, &pod.member.name, room - pod.font().width(&short) - 14.0);
        NAME.write(&name, left.offset(0.0, -25.0), self.scene);
        let indent = (NAME.width(&name) + 14.0).max(56.0);
        pod.font().write(
            pod.font().choose([&long, &short], room - indent),
            left.offset(indent, -25.0),
            self.scene,
        );

        pod.paint_gauges(cluster.chunks_per_square(), left.offset(0.0, 2.0), right - left.x, self.scene);
    }

    pub(super) fn paint_upright_cards(&mut self, cluster: &MeasuredCluster) {
        const PADDING: f64 = 8.0;

        let start = self.paint_top_sender(cluster);
        let count = cluster.pods.len().max(1) as f64;
        let pitch =
            ((self.width - PADDING - 3.0) / count).min(if cluster.pods.len() == 1 { 330.0 } else { 190.0 });
        let has_pills = cluster.pods.iter().any(|pod| pod.has_pill(Push)) && pitch > PILL_WIDTH + 12.0;
        let head = if has_pills { 58.0 } else { 0.0 };
        let left = (self.width - count * pitch + 5.0) / 2.0;
        let island_width = (count * pitch - 5.0 + 2.0 * PADDING).max(STORE_WIDTH);
        let island =
            Rect::new(Point::new((self.width - island_width) / 2.0, self.y), island_width, head + 178.0);
        paint_tint(island, 18.0, self.scene);

        let store = Point::new(self.width / 2.0, island.to.y + 30.0);
        for (index, pod) in cluster.pods.iter().enumerate() {
            let corner = Point::new(left + index as f64 * pitch, island.from.y + PADDING);
            let frame = Rect::new(corner, pitch - 5.0, island.height() - 2.0 * PADDING);
            let top = Point::new(frame.center().x, corner.y);
            pod.paint_frame(frame, self.scene);
            self.pods.push((pod.member.name.clone(), frame));

            let has_pill = has_pills && pod.has_pill(Push);
            let end = top.offset(0.0, if has_pill { 11.0 } else { -1.0 });
            let fork = start.offset(0.0, 13.0);
            paint_wire(&[start, fork, Point::new(top.x, fork.y), end], pod.is_wire_used(Push), self.scene);
            if has_pill {
                let level = cluster.levels[Push as usize];
                pod.paint_pill(Push, level, top.offset(0.0, 24.0), self.scene);
                if let Some((text, role)) = pod.counts(Push).map(|counts| describe_pushes(level, counts)) {
                    let font = note_in(role).centred();
                    font.write(font.choose([&text, ""], frame.width()), top.offset(0.0, 48.0), self.scene);
                }
            }
            self.paint_upright_ingester(cluster, pod, top.offset(0.0, head), frame.width());

            let exit = Point::new(top.x, frame.to.y);
            let bend = Point::new(top.x, island.to.y + 11.0);
            let points = [exit, bend, Point::new(store.x, bend.y), store.offset(0.0, -1.0)];
            paint_flush(&points, pod.flushes, exit.offset(0.0, 4.0), self.scene);
        }
        self.y = store.y;
        self.paint_store(cluster, store.x - STORE_WIDTH / 2.0);
        let (copies, role) = cluster.describe_copies();
        if !copies.is_empty() {
            note_in(role).centred().write(&copies, Point::new(store.x, self.y + 20.0), self.scene);
            self.y += 20.0;
        }
        self.paint_legend(cluster, true, self.width);
    }

    fn paint_upright_ingester(
        &mut self,
        cluster: &MeasuredCluster,
        pod: &MeasuredPod,
        top: Point,
        width: f64,
    ) {
        pod.paint_emblem(top.offset(0.0, 38.0), 28.0, self.scene);
        NAME.centred().write(&fit(NAME, &pod.member.name, width - 8.0), top.offset(0.0, 82.0), self.scene);
        let [long, short] = pod.describe();
        let font = pod.font().centred();
        font.write(font.choose([&long, &short], width - 12.0), top.offset(0.0, 100.0), self.scene);

        if width >= MIN_GAUGES_WIDTH {
            let left = top.offset(16.0 - width / 2.0, 122.0);
            return pod.paint_gauges(cluster.chunks_per_square(), left, width - 24.0, self.scene);
        }
        let room = Rect::new(top.offset(8.0 - width / 2.0, 116.0), width - 16.0, 16.0);
        pod.paint_memory(cluster.chunks_per_square(), room, self.scene);
        NOTE.centred().write(&pod.describe_memory(), top.offset(0.0, 146.0), self.scene);
    }
}
