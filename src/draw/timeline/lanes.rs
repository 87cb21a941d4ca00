//! Draws the state of each node over time, and the messages between them.

use super::TimelineDiagram;
use crate::base::time::Instant;
use crate::draw::geometry::Point;
use crate::draw::interaction::Interaction;
use crate::draw::palette::{Role, message_role};
use crate::draw::scene::{Scene, Style};
use crate::draw::snapshot::{History, Phase, Snapshot};
use crate::sim::MessageKind;

/// Lanes of at least this height show a phase's pattern, thinner ones only its colour.
const MIN_PATTERN_HEIGHT: f64 = 6.0;
/// Messages are only drawn if a second is at least this many pixels wide.
const MIN_PIXELS_PER_SECOND: f64 = 60.0;
const HATCH_SPACING: f64 = 6.0;

/// The layers of all phases, worst on top.
struct PhaseLayers {
    first: usize,
    is_tall: bool,
}

impl PhaseLayers {
    const UP: usize = 0;
    const ACTIVE: usize = 1;
    const PALE: usize = 2;
    const HATCHED: usize = 3;
    const OUTLINE: usize = 4;
    const BARS: usize = 5;
    const WAITING: usize = 6;
    const DOWN: usize = 7;
    const UNHEALTHY: usize = 8;

    fn new(scene: &mut Scene, height: f64) -> Self {
        let is_tall = height >= MIN_PATTERN_HEIGHT;
        let first =
            scene.add_layers([Role::LineStrong, Role::LineStrong, Role::Warn].into_iter(), Style::Fill);
        scene.add_layers([Role::Warn].into_iter(), Style::Stroke(1.5));
        scene.add_layers([Role::Warn].into_iter(), Style::Stroke(1.5));
        scene.add_layers([Role::Ink].into_iter(), Style::Fill);
        scene.add_layers([Role::LineStrong].into_iter(), Style::Dotted(1.5));
        scene.add_layers([Role::Bad].into_iter(), Style::Stroke(1.5));
        scene.add_layers([Role::Bad].into_iter(), Style::Fill);
        scene.layer_at(first + Self::UNHEALTHY).with_opacity(if is_tall { 0.35 } else { 0.9 });
        scene.layer_at(first + Self::ACTIVE).with_opacity(0.8);
        scene.layer_at(first + Self::PALE).with_opacity(if is_tall { 0.25 } else { 0.9 });
        scene.layer_at(first + Self::UP).with_opacity(0.6);
        Self { first, is_tall }
    }

    /// Draws a phase from `left` to `right`.
    fn draw(
        &self,
        scene: &mut Scene,
        colour: Option<Role>,
        phase: Phase,
        (left, right): (f64, f64),
        (top, height): (f64, f64),
    ) {
        let middle = top + height / 2.0;
        let width = right - left;
        let at = Point::new(left, top);
        let bar = |fraction: f64| (Point::new(left, middle - height * fraction / 2.0), height * fraction);
        match phase {
            Phase::Waiting if self.is_tall => {
                let layer = scene.layer_at(self.first + Self::WAITING);
                layer.line(Point::new(left, middle), Point::new(right, middle));
            }
            Phase::Waiting => {}
            Phase::Up => {
                let (at, height) = bar(if self.is_tall { 0.3 } else { 1.0 });
                scene.layer_at(self.first + Self::UP).rect(at, width, height);
            }
            Phase::Active => {
                let layer = match colour {
                    Some(role) => scene.layer(role, Style::Fill),
                    None => scene.layer_at(self.first + Self::ACTIVE),
                };
                layer.rect(at, width, height);
            }
            Phase::Pending | Phase::Joining | Phase::Leaving if !self.is_tall => {
                scene.layer_at(self.first + Self::PALE).rect(at, width, height);
            }
            Phase::Pending => self.outline(scene, left, right, top, height),
            Phase::Joining | Phase::Leaving => {
                scene.layer_at(self.first + Self::PALE).rect(at, width, height);
                self.outline(scene, left, right, top, height);
                let end = Point::new(right, top + height);
                let is_descending = phase == Phase::Leaving;
                scene.layer_at(self.first + Self::HATCHED).hatch(at, end, HATCH_SPACING, is_descending);
            }
            Phase::Unhealthy => {
                scene.layer_at(self.first + Self::UNHEALTHY).rect(at, width, height);
                if self.is_tall {
                    // Add crosses, so that the phase doesn't depend on colour alone.
                    let (arm, cross_layer) = ((height * 0.22).min(4.0), self.first + Self::DOWN);
                    let count = ((width / (HATCH_SPACING * 2.5)) as u32).min(400);
                    for index in 0..count {
                        let x = left + (f64::from(index) + 0.5) * width / f64::from(count.max(1));
                        scene.layer_at(cross_layer).cross(Point::new(x, middle), arm);
                    }
                }
            }
            Phase::Paused if self.is_tall => {
                for y in [0.22, 0.62] {
                    let at = Point::new(left, top + height * y);
                    scene.layer_at(self.first + Self::BARS).rect(at, width, height * 0.16);
                }
            }
            Phase::Paused => scene.layer_at(self.first + Self::BARS).rect(at, width, height),
            Phase::Down => {
                let layer = scene.layer_at(self.first + Self::DOWN);
                layer.line(Point::new(left, middle), Point::new(right, middle));
                if self.is_tall {
                    let arm = (height * 0.3).min(5.0);
                    let cross_x = left + arm + 2.0;
                    if cross_x + arm <= right {
                        layer.cross(Point::new(cross_x, middle), arm);
                    }
                }
            }
        }
    }

    fn outline(&self, scene: &mut Scene, left: f64, right: f64, top: f64, height: f64) {
        let at = Point::new(left + 0.75, top + 0.75);
        scene.layer_at(self.first + Self::OUTLINE).rect(at, (right - left - 1.5).max(0.5), height - 1.5);
    }
}

impl TimelineDiagram {
    pub(super) fn paint_lanes(&self, history: &History, interaction: &Interaction, scene: &mut Scene) {
        let area = self.area;
        let gap = (area.lane_height * 0.22).min(6.0) * f64::from(u8::from(area.lane_height >= 3.0));
        let (inset, height) = (gap / 2.0, (area.lane_height - gap).max(1.0));
        let highlighted = [interaction.node, interaction.hovered_node()];
        for node in highlighted.into_iter().flatten().filter(|node| self.lane_nodes.contains(node)) {
            let background = scene.layer(Role::Accent, Style::Fill);
            let top = Point::new(0.0, area.y_of(self.lane_of(node)));
            background.with_opacity(0.14).rect(top, area.right, area.lane_height.max(2.0));
        }
        let layers = PhaseLayers::new(scene, height);
        let explored = history.explored.min(area.window.to);
        // The lane that all other nodes share shows the one whose phase changed last.
        let others = (0..self.node_count).filter(|node| self.lane_nodes.binary_search(node).is_err());
        let last = others.max_by_key(|node| history.lanes[*node as usize].phases().last().map(|last| last.0));
        for (node, row) in self.lane_nodes.iter().copied().chain(last).zip(0..) {
            let lane = &history.lanes[node as usize];
            // The shared lane gets no owner colour.
            let node_colour = self.colours.get(node as usize).copied().flatten();
            let colour = node_colour.filter(|_| self.lane_nodes.binary_search(&node).is_ok());
            let top = area.y_of(row) + inset;
            let phases = lane.phases();
            let started_count = phases.partition_point(|(since, _)| *since <= area.window.from);
            let mut since = area.window.from;
            let mut phase = started_count.checked_sub(1).map_or(Phase::Waiting, |index| phases[index].1);
            let end = |at: Instant| area.x_of(at.min(explored));
            for &(at, next) in &phases[started_count..] {
                if at >= explored {
                    break;
                }
                layers.draw(scene, colour, phase, (area.x_of(since), end(at)), (top, height));
                (since, phase) = (at, next);
            }
            if explored > since {
                layers.draw(scene, colour, phase, (area.x_of(since), end(explored)), (top, height));
            }
        }
    }

    pub(super) fn paint_messages(
        &mut self,
        snapshot: &Snapshot,
        interaction: &Interaction,
        scene: &mut Scene,
    ) {
        let area = self.area;
        let pixels_per_second = self.width() / area.window.nanos() * 1e9;
        if pixels_per_second < MIN_PIXELS_PER_SECOND || area.lane_height < 4.0 {
            return;
        }
        let roles = MessageKind::ALL.map(message_role);
        let lines = scene.add_layers(roles.into_iter(), Style::Stroke(1.25));
        let thick = scene.add_layers([message_role(MessageKind::PushPull)].into_iter(), Style::Stroke(2.5));
        let lost = scene.add_layers([Role::Bad].into_iter(), Style::Dashed(1.25));
        let crosses = scene.add_layers([Role::Bad].into_iter(), Style::Stroke(1.75));
        let dots = scene.add_layers(roles.into_iter(), Style::Fill);
        let is_busy = snapshot.messages.len() > 600;
        for message in &snapshot.messages {
            if [message.from, message.to].iter().any(|node| self.lane_nodes.binary_search(node).is_err()) {
                continue;
            }
            let end_time = message.arrives.unwrap_or(message.sent);
            if end_time < area.window.from || message.sent > area.window.to {
                continue;
            }
            let from = Point::new(area.x_of(message.sent), self.y_of(message.from));
            let to = Point::new(area.x_of(end_time), self.y_of(message.to));
            let kind = message.kind as usize;
            let to = if message.arrives.is_some() {
                let layer = if message.kind == MessageKind::PushPull { thick } else { lines + kind };
                scene.layer_at(layer).line(from, to);
                if !is_busy {
                    scene.layer_at(dots + kind).disc(to, 2.25);
                }
                to
            } else {
                // A lost message ends halfway between the lanes, and is drawn just long enough to be visible.
                let to = Point::new(from.x + 10.0, (from.y + to.y) / 2.0);
                scene.layer_at(lost).line(from, to);
                scene.layer_at(crosses).cross(to, 3.0);
                to
            };
            self.message_lines.push((from, to, message.id));
            if interaction.highlights_message(message.id) {
                scene.layer(Role::Ink, Style::Stroke(2.5)).line(from, to);
                scene.layer(Role::Ink, Style::Fill).disc(to, 3.5);
            }
        }
    }
}
