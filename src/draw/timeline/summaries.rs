//! Draws the lanes that sum up many things: requests, and groups of pods. They are quiet while all is well.

use super::overview::PodGroup;
use super::{FONT_SIZE, Row, TimelineDiagram};
use crate::base::text::format_count;
use crate::base::time::{DurationStyle, Instant};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{History, Phase};
use crate::draw::text_width::text_width;
use crate::loki::service::ServiceLevel;

const QUIET_THICKNESS: f64 = 2.0;
const NO_SPARE_THICKNESS: f64 = 4.0;
const MAX_BAR_THICKNESS: f64 = 13.0;
/// Even the shortest failure can be seen.
const MIN_BAR_WIDTH: f64 = 2.0;
const LABEL_GAP: f64 = 6.0;

/// A time during which a lane's value doesn't change.
struct Stretch<T> {
    from: Instant,
    to: Instant,
    value: T,
}

/// How many pods of a group are in each condition that is worth showing.
#[derive(Clone, Copy, Default, PartialEq)]
struct GroupCounts {
    started: i32,
    down: i32,
    paused: i32,
    unhealthy: i32,
}

impl TimelineDiagram {
    pub(super) fn paint_summaries(&self, history: &History, scene: &mut Scene) {
        let Some(overview) = &self.overview else { return };
        for (row, lane) in self.rows.iter().zip(0..) {
            let y = self.area.lane_middle(lane);
            match row {
                Row::Requests(index) => self.paint_requests(&overview.levels[*index], y, scene),
                Row::Group(index) => self.paint_group(&self.groups[*index], history, y, scene),
                Row::Faults | Row::Node(_) | Row::Rest => {}
            }
        }
    }

    fn paint_requests(&self, levels: &[(Instant, ServiceLevel)], y: f64, scene: &mut Scene) {
        let stretches = stretches(levels, self.simulated_until);
        let first_layer =
            scene.add_layers([Role::Bad, Role::Bad, Role::Warn, Role::LineStrong].into_iter(), Style::Fill);
        scene.layer_at(first_layer + ServiceLevel::SomeFail as usize).with_opacity(0.45);
        scene.layer_at(first_layer + ServiceLevel::NoSpare as usize).with_opacity(0.75);
        scene.layer_at(first_layer + ServiceLevel::Works as usize).with_opacity(0.6);
        for stretch in &stretches {
            let Some((left, right)) = self.visible_range(stretch.from, stretch.to) else { continue };
            let (width, thickness) = match stretch.value {
                ServiceLevel::Works => (right - left, QUIET_THICKNESS),
                ServiceLevel::NoSpare => (right - left, NO_SPARE_THICKNESS),
                _ => ((right - left).max(MIN_BAR_WIDTH), self.bar_thickness()),
            };
            let layer = scene.layer_at(first_layer + stretch.value as usize);
            layer.rect(Point::new(left, y - thickness / 2.0), width, thickness);
        }
        let runs = stretches.chunk_by(|a, b| a.value.has_failures() == b.value.has_failures());
        let outages = runs.filter(|run| run[0].value.has_failures()).filter_map(|run| {
            let (from, to) = (run[0].from, run[run.len() - 1].to);
            let partial = run.iter().filter(|stretch| stretch.value == ServiceLevel::SomeFail);
            // The first and last moments of a full outage often spare a few requests.
            let is_partial =
                partial.map(|stretch| stretch.to.since(stretch.from)).sum::<std::time::Duration>() * 5
                    > to.since(from);
            let duration = match to.since(from).as_secs() {
                // Rounded minutes would disagree with the axis above the bar.
                seconds @ 120..600 if seconds % 60 > 0 => format!("{} min {} s", seconds / 60, seconds % 60),
                _ => DurationStyle::Short.format(to.since(from)).replace('\u{202f}', " "),
            };
            let text = format!("{}fail for {duration}", if is_partial { "some " } else { "" });
            let inside_role = match run {
                [only] if only.value == ServiceLevel::Fails => Role::Surface,
                _ => Role::Ink,
            };
            Some((self.visible_range(from, to).filter(|_| to > from)?, text, inside_role))
        });
        self.label_bars(&outages.collect::<Vec<_>>(), y, true, scene);
    }

    fn paint_group(&self, group: &PodGroup, history: &History, y: f64, scene: &mut Scene) {
        let stretches = stretches(&count_changes(group, history), self.simulated_until);
        let quiet_layer = scene.add_layers([Role::LineStrong, Role::Bad].into_iter(), Style::Fill);
        scene.layer_at(quiet_layer).with_opacity(0.6);
        scene.layer_at(quiet_layer + 1).with_opacity(0.18);
        let mut bars = Vec::new();
        for run in stretches.chunk_by(|a, b| a.value.trouble() == b.value.trouble()) {
            let from = run.iter().find(|stretch| stretch.value.started > 0).map(|stretch| stretch.from);
            let Some((left, right)) = from.and_then(|from| self.visible_range(from, run[run.len() - 1].to))
            else {
                continue;
            };
            match run[0].value.trouble() {
                None => {
                    let top_left = Point::new(left, y - QUIET_THICKNESS / 2.0);
                    scene.layer_at(quiet_layer).rect(top_left, right - left, QUIET_THICKNESS);
                }
                Some((count, condition)) => {
                    // The gap tells one count from the next.
                    let (width, thickness) = ((right - left - 1.0).max(MIN_BAR_WIDTH), self.bar_thickness());
                    scene.layer_at(quiet_layer + 1).rect(
                        Point::new(left, y - thickness / 2.0),
                        width,
                        thickness,
                    );
                    bars.push((
                        (left, right),
                        format!("{} {condition}", format_count(count as u64)),
                        Role::Ink,
                    ));
                }
            }
        }
        self.label_bars(&bars, y, false, scene);
    }

    /// Writes each bar's text beside it or inside it, where it fits. A bar is given as its x range, its text,
    /// and the colour of text inside it. `is_loud` texts are bold and red, and prefer to stand beside the bar.
    fn label_bars(&self, bars: &[((f64, f64), String, Role)], y: f64, is_loud: bool, scene: &mut Scene) {
        let mut free_from = self.area.left;
        for (index, ((left, right), text, inside_role)) in bars.iter().enumerate() {
            let width = text_width(text, FONT_SIZE, false) + LABEL_GAP;
            let free_to = bars.get(index + 1).map_or(self.area.right, |((next_left, _), ..)| *next_left);
            let outside_role = if is_loud { Role::Bad } else { Role::InkSoft };
            let after =
                (right + LABEL_GAP + width <= free_to).then_some((right + LABEL_GAP, outside_role, true));
            let inside = (width <= right - left).then_some((left + LABEL_GAP, *inside_role, false));
            let before = (is_loud && left - width >= free_from).then_some((left - width, outside_role, true));
            let place = if is_loud { after.or(inside).or(before) } else { inside.or(after) };
            free_from = place.map_or(*right, |(x, ..)| right.max(x + width));
            let Some((x, role, is_outside)) = place else { continue };
            if is_outside {
                // The lane's line would strike the text through.
                let gap = scene.add_layer(Role::Surface, Style::Fill);
                gap.rect(Point::new(x - 3.0, y - NO_SPARE_THICKNESS), width - 3.0, NO_SPARE_THICKNESS * 2.0);
            }
            let label = scene.add_label(Point::new(x, y), role, Anchor::Start, format_args!("{text}"));
            // The playhead passes behind a text that stands beside its bar.
            (label.strong, label.halo) = (is_loud, role == Role::Bad);
        }
    }

    pub(super) fn bar_thickness(&self) -> f64 {
        (self.area.lane_height - 1.5).clamp(1.0, MAX_BAR_THICKNESS)
    }

    /// The x range of the part of a time range that is inside the window.
    pub(super) fn visible_range(&self, from: Instant, to: Instant) -> Option<(f64, f64)> {
        let window = self.area.window;
        (from <= window.to && to >= window.from)
            .then(|| (self.area.x_of(from.max(window.from)), self.area.x_of(to.min(window.to))))
    }
}

impl GroupCounts {
    fn add(&mut self, phase: Phase, amount: i32) {
        self.started += amount * i32::from(phase != Phase::Waiting);
        self.down += amount * i32::from(phase == Phase::Down);
        self.paused += amount * i32::from(phase == Phase::Paused);
        self.unhealthy += amount * i32::from(phase == Phase::Unhealthy);
    }

    /// How many pods are in trouble, and what the trouble is.
    fn trouble(self) -> Option<(i32, &'static str)> {
        match (self.down, self.paused, self.unhealthy) {
            (0, 0, 0) => None,
            (count, 0, 0) => Some((count, Phase::Down.name())),
            (0, count, 0) => Some((count, Phase::Paused.name())),
            (0, 0, count) => Some((count, Phase::Unhealthy.name())),
            (down, paused, unhealthy) => Some((down + paused + unhealthy, "unavailable")),
        }
    }
}

/// The times at which a group's counts change, with the new counts.
fn count_changes(group: &PodGroup, history: &History) -> Vec<(Instant, GroupCounts)> {
    let mut moves = Vec::new();
    for node in &group.nodes {
        let mut before = Phase::Waiting;
        for &(at, phase) in history.lanes[*node as usize].phases() {
            if before == Phase::Waiting || before.max(phase) >= Phase::Unhealthy {
                moves.push((at, before, phase));
            }
            before = phase;
        }
    }
    moves.sort_unstable_by_key(|(at, ..)| *at);
    let mut counts = GroupCounts::default();
    let to_change = |moves: &[(Instant, Phase, Phase)]| {
        for (_, before, after) in moves {
            counts.add(*before, -1);
            counts.add(*after, 1);
        }
        (moves[0].0, counts)
    };
    moves.chunk_by(|a, b| a.0 == b.0).map(to_change).collect()
}

/// Turns changes into the stretches between them. The last one ends at `end`.
fn stretches<T: Copy>(changes: &[(Instant, T)], end: Instant) -> Vec<Stretch<T>> {
    let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([end]);
    changes.iter().zip(ends).map(|(&(from, value), to)| Stretch { from, to: to.max(from), value }).collect()
}
