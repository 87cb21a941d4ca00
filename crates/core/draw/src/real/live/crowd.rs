//! Paints many pods: a disc for each, zone by zone, and a card for those that differ.

use ringside_engine::base::text::plural;

use super::Canvas;
use super::parts::{STORE_WIDTH, fit, is_used, paint_flush, paint_wire};
use super::picture::{MeasuredCluster, MeasuredPod, Member};
use super::words::summarize;
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::picture::PodStatus;
use crate::pods::picture::RequestKind::{Push, Query};
use crate::pods::shapes::{Font, HAIRLINE, NAME, NOTE, SENDER_RADIUS, paint_box, paint_tint};
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

const PADDING: f64 = 16.0;
const DISC_PITCH: f64 = 32.0;
const DOT_PITCH: f64 = 8.0;
/// More pods than this in one tile are dots.
const MAX_DISCS: usize = 48;
const MAX_ZONES: usize = 6;
const MAX_CARDS_IN_ZONE: usize = 3;
const CARD_HEIGHT: f64 = 64.0;

/// The rows of discs or dots for a number of pods.
#[derive(Clone, Copy)]
pub(super) struct Discs {
    pitch: f64,
    per_row: usize,
    count: usize,
}

impl Discs {
    pub(super) fn new(count: usize, width: f64) -> Self {
        let pitch = if count > MAX_DISCS { DOT_PITCH } else { DISC_PITCH };
        Self { pitch, per_row: ((width / pitch) as usize).max(1), count }
    }

    pub(super) fn height(self) -> f64 {
        self.count.div_ceil(self.per_row) as f64 * self.pitch
    }
}

impl Canvas<'_> {
    pub(super) fn paint_discs<'m>(
        &mut self,
        discs: Discs,
        corner: Point,
        members: impl Iterator<Item = (&'m Member, PodStatus)>,
    ) {
        let Discs { pitch, per_row, .. } = discs;
        let mut dots = Vec::new();
        for (index, (member, status)) in members.enumerate() {
            let at = corner.offset((index % per_row) as f64 * pitch, (index / per_row) as f64 * pitch);
            let cell = Rect::new(at, pitch, pitch);
            if discs.count <= MAX_DISCS {
                member.paint(status, None, (cell.center(), 24.0), self.scene);
                self.pods.push((member.name.clone(), cell));
            } else if status.is_crash() {
                dots.push((Role::Bad, cell.center()));
            } else {
                dots.push((if status.is_running() { member.colour } else { Role::Mute }, cell.center()));
            }
        }
        for alike in dots.chunk_by(|a, b| a.0 == b.0) {
            let layer = self.scene.add_layer(alike[0].0, Style::Fill);
            alike.iter().for_each(|(_, center)| layer.disc(*center, 2.8));
        }
    }

    pub(super) fn paint_crowd(&mut self, cluster: &MeasuredCluster) {
        let top_start = (!self.is_wide()).then(|| self.paint_top_sender(cluster));
        let width = if self.is_wide() { 500.0 } else { self.width };
        let padding = if self.is_wide() { PADDING } else { 8.0 };
        let corner = Point::new((self.width - width) / 2.0, self.y);
        let tile_width = width - 2.0 * padding;

        let mut zones: Vec<_> = cluster.pods.chunk_by(|a, b| a.member.zone == b.member.zone).collect();
        if zones.len() > MAX_ZONES {
            zones = vec![&cluster.pods];
        }
        let mut next = corner.offset(padding, 44.0);
        let mut frames = Vec::new();
        for pods in &zones {
            let frame = Rect::new(next, tile_width, zone_height(pods, tile_width));
            next.y = frame.to.y + 8.0;
            frames.push(frame);
        }
        let island = Rect::new(corner, width, next.y + 28.0 - corner.y);
        paint_tint(island, 18.0, self.scene);
        self.paint_heading(cluster, corner.offset(padding + 2.0, 23.0), tile_width);
        self.paint_copies(cluster, Point::new(corner.x + padding + 2.0, island.to.y - 18.0));
        for (pods, frame) in zones.iter().zip(&frames) {
            self.paint_zone(pods, zones.len() > 1, *frame);
        }

        let mut bottom = island.to.y;
        match top_start {
            Some(start) => {
                paint_wire(
                    &[start, Point::new(start.x, corner.y - 1.0)],
                    is_used(cluster.counts(Push)),
                    self.scene,
                );
            }
            None => bottom = self.paint_side_requests(cluster, &zones, &frames, island),
        }
        let exit = Point::new(island.center().x, island.to.y);
        paint_flush(&[exit, exit.offset(0.0, 35.0)], cluster.flushes(), exit.offset(0.0, 14.0), self.scene);
        self.y = exit.y + 36.0;
        self.paint_store(cluster, exit.x - STORE_WIDTH / 2.0);
        self.y = self.y.max(bottom - 20.0);
        self.paint_legend(cluster, false, self.width);
    }

    /// Returns the y below the senders.
    fn paint_side_requests(
        &mut self,
        cluster: &MeasuredCluster,
        zones: &[&[MeasuredPod]],
        frames: &[Rect],
        island: Rect,
    ) -> f64 {
        let middle = frames.get(frames.len() / 2).map_or(island.center().y, |frame| frame.center().y);
        let sender = Point::new((island.from.x - 170.0).max(64.0), middle);
        let fork = Point::new(island.from.x - 46.0, middle);
        for (pods, frame) in zones.iter().zip(frames) {
            let end = Point::new(frame.from.x - 1.0, frame.center().y);
            // One failure shows, however many pods share the wire.
            let mark = pods.iter().filter_map(MeasuredPod::arrival).max();
            let points = [sender.offset(SENDER_RADIUS, 0.0), fork, Point::new(fork.x, end.y), end];
            paint_wire(&points, mark.is_some(), self.scene);
            if let Some(mark) = mark {
                mark.paint_on_wire(Point::new(fork.x + 26.0, end.y), self.scene);
            }
        }
        let grafana = Point::new(self.width - sender.x, middle);
        let points = [grafana.offset(-SENDER_RADIUS, 0.0), Point::new(island.to.x + 1.0, middle)];
        paint_wire(&points, is_used(cluster.counts(Query)), self.scene);
        if let count @ 1.. = cluster.other_receivers[Query as usize] {
            let text = format!("through {}", plural(count as u64, "pod"));
            NOTE.centred().write(&text, points[0].lerp(points[1], 0.5).offset(0.0, -12.0), self.scene);
        }
        self.paint_side_sender(cluster, Query, grafana);
        self.paint_side_sender(cluster, Push, sender)
    }

    fn paint_zone(&mut self, pods: &[MeasuredPod], has_zones: bool, frame: Rect) {
        paint_box(frame, 12.0, Role::Surface, HAIRLINE, self.scene);
        let width = frame.width() - 2.0 * PADDING;
        let title = match &*pods[0].member.zone {
            "" if has_zones => "No zone".to_owned(),
            zone if has_zones => fit(NAME, zone, width / 3.0),
            _ => plural(pods.len() as u64, "ingester"),
        };
        NAME.write(&title, frame.from.offset(PADDING, 20.0), self.scene);
        if has_zones {
            let summary = summarize(pods);
            let text = NOTE.choose([&summary, ""], width - NAME.width(&title) - 10.0);
            Font { anchor: Anchor::End, ..NOTE }.write(
                text,
                frame.from.offset(PADDING + width, 20.0),
                self.scene,
            );
        }

        let discs = Discs::new(pods.len(), width + 8.0);
        let corner = frame.from.offset(PADDING - 4.0, 34.0);
        self.paint_discs(discs, corner, pods.iter().map(|pod| (&pod.member, pod.status())));
        let mut top = Point::new(frame.from.x + PADDING, corner.y + discs.height() + 8.0);
        let (cards, left_out) = with_cards(pods);
        for pod in cards {
            paint_row(pod, top, width, self.scene);
            if discs.count > MAX_DISCS {
                self.pods.push((pod.member.name.clone(), Rect::new(top, width, CARD_HEIGHT)));
            }
            top.y += CARD_HEIGHT;
        }
        if left_out > 0 {
            NOTE.write(&format!("and {left_out} more"), top.offset(0.0, 8.0), self.scene);
        }
    }
}

/// The pods that get a card, faults first, and how many more stand out.
fn with_cards(pods: &[MeasuredPod]) -> (Vec<&MeasuredPod>, usize) {
    let (mut cards, calm): (Vec<_>, Vec<_>) =
        pods.iter().filter(|pod| pod.stands_out()).partition(|pod| pod.condition.is_fault());
    cards.extend(calm);
    let left_out = cards.len().saturating_sub(MAX_CARDS_IN_ZONE);
    cards.truncate(MAX_CARDS_IN_ZONE);
    (cards, left_out)
}

fn zone_height(pods: &[MeasuredPod], width: f64) -> f64 {
    let (cards, left_out) = with_cards(pods);
    let discs = Discs::new(pods.len(), width - 2.0 * PADDING + 8.0);
    42.0 + discs.height() + cards.len() as f64 * CARD_HEIGHT + if left_out > 0 { 24.0 } else { 0.0 }
}

fn paint_row(pod: &MeasuredPod, top: Point, width: f64, scene: &mut Scene) {
    scene.add_layer(Role::Line, Style::Stroke(1.0)).line(top, top.offset(width, 0.0));
    pod.paint_emblem(top.offset(24.0, CARD_HEIGHT / 2.0), 24.0, scene);
    NAME.write(&fit(NAME, &pod.member.name, width - 62.0), top.offset(62.0, 23.0), scene);
    let [long, short] = pod.describe();
    pod.font().write(pod.font().choose([&long, &short], width - 62.0), top.offset(62.0, 41.0), scene);
}
