//! Draws the state of each node over time, and the messages between them.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::MessageKind;

use super::{Row, TimelineDiagram};
use crate::geometry::Point;
use crate::interaction::Interaction;
use crate::palette::{Role, message_role};
use crate::scene::{Scene, Style};
use crate::snapshot::{History, Phase, Snapshot};

/// Lanes of at least this height show a phase's pattern, thinner ones only its colour.
const MIN_PATTERN_HEIGHT: f64 = 6.0;
/// Messages are only drawn if a second is at least this many pixels wide.
const MIN_PIXELS_PER_SECOND: f64 = 60.0;
const HATCH_SPACING: f64 = 6.0;

/// The scene layers for all phases, with the worst phase on top. The associated constants are offsets from
/// `first_layer`.
struct PhaseLayers {
    first_layer: usize,
    /// Whether lanes are tall enough to show a phase's pattern as well as its colour.
    shows_patterns: bool,
}

impl PhaseLayers {
    const UP: usize = 0;
    const ACTIVE: usize = 1;
    const TRANSITION_FILL: usize = 2;
    const HATCHED: usize = 3;
    const OUTLINE: usize = 4;
    const PAUSED: usize = 5;
    const WAITING: usize = 6;
    const DOWN: usize = 7;
    const UNHEALTHY: usize = 8;

    fn new(scene: &mut Scene, bar_height: f64) -> Self {
        let shows_patterns = bar_height >= MIN_PATTERN_HEIGHT;
        let first_layer = scene.reserve_layer(Role::LineStrong, Style::Fill);
        scene.layer_at(first_layer).with_opacity(0.6);
        scene.add_layer(Role::LineStrong, Style::Fill).with_opacity(0.8);
        scene.add_layer(Role::Warn, Style::Fill).with_opacity(if shows_patterns { 0.25 } else { 0.9 });
        scene.add_layer(Role::Warn, Style::Stroke(1.5));
        scene.add_layer(Role::Warn, Style::Stroke(1.5));
        scene.add_layer(Role::Ink, Style::Fill);
        scene.add_layer(Role::LineStrong, Style::Dotted(1.5));
        scene.add_layer(Role::Bad, Style::Stroke(1.5));
        scene.add_layer(Role::Bad, Style::Fill).with_opacity(if shows_patterns { 0.35 } else { 0.9 });
        Self { first_layer, shows_patterns }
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
        let top_left = Point::new(left, top);
        match phase {
            Phase::Waiting if self.shows_patterns => {
                let layer = scene.layer_at(self.first_layer + Self::WAITING);
                layer.line(Point::new(left, middle), Point::new(right, middle));
            }
            Phase::Waiting => {}
            Phase::Up => {
                let height = height * if self.shows_patterns { 0.3 } else { 1.0 };
                let top_left = Point::new(left, middle - height / 2.0);
                scene.layer_at(self.first_layer + Self::UP).rect(top_left, width, height);
            }
            Phase::Active => {
                let layer = match colour {
                    Some(role) => scene.add_layer(role, Style::Fill),
                    None => scene.layer_at(self.first_layer + Self::ACTIVE),
                };
                layer.rect(top_left, width, height);
            }
            Phase::Pending | Phase::Joining | Phase::Leaving if !self.shows_patterns => {
                scene.layer_at(self.first_layer + Self::TRANSITION_FILL).rect(top_left, width, height);
            }
            Phase::Pending | Phase::Joining | Phase::Leaving => {
                let outline = scene.layer_at(self.first_layer + Self::OUTLINE);
                outline.rect(top_left.offset(0.75, 0.75), (width - 1.5).max(0.5), height - 1.5);
                if phase != Phase::Pending {
                    scene.layer_at(self.first_layer + Self::TRANSITION_FILL).rect(top_left, width, height);
                    let is_descending = phase == Phase::Leaving;
                    let hatching = scene.layer_at(self.first_layer + Self::HATCHED);
                    hatching.hatch(top_left, Point::new(right, top + height), HATCH_SPACING, is_descending);
                }
            }
            Phase::Unhealthy => {
                scene.layer_at(self.first_layer + Self::UNHEALTHY).rect(top_left, width, height);
                if self.shows_patterns {
                    // Add crosses, so that the phase doesn't depend on colour alone.
                    let (half_size, cross_layer) = ((height * 0.22).min(4.0), self.first_layer + Self::DOWN);
                    let cross_count = ((width / (HATCH_SPACING * 2.5)) as u32).min(400);
                    for index in 0..cross_count {
                        let x = left + (f64::from(index) + 0.5) * width / f64::from(cross_count.max(1));
                        scene.layer_at(cross_layer).cross(Point::new(x, middle), half_size);
                    }
                }
            }
            Phase::Paused if self.shows_patterns => {
                for y_fraction in [0.22, 0.62] {
                    let top_left = Point::new(left, top + height * y_fraction);
                    scene.layer_at(self.first_layer + Self::PAUSED).rect(top_left, width, height * 0.16);
                }
            }
            Phase::Paused => scene.layer_at(self.first_layer + Self::PAUSED).rect(top_left, width, height),
            Phase::Down => {
                let layer = scene.layer_at(self.first_layer + Self::DOWN);
                layer.line(Point::new(left, middle), Point::new(right, middle));
                if self.shows_patterns {
                    let half_size = (height * 0.3).min(5.0);
                    let cross_x = left + half_size + 2.0;
                    if cross_x + half_size <= right {
                        layer.cross(Point::new(cross_x, middle), half_size);
                    }
                }
            }
        }
    }
}

impl TimelineDiagram {
    pub(super) fn paint_lanes(&self, history: &History, interaction: &Interaction, scene: &mut Scene) {
        let area = self.area;
        let gap = (area.lane_height * 0.22).min(6.0) * f64::from(u8::from(area.lane_height >= 3.0));
        let (inset, height) = (gap / 2.0, (area.lane_height - gap).max(1.0));
        let highlighted = [interaction.node, interaction.hovered_node()];
        for node in highlighted.into_iter().flatten().filter(|node| self.own_lane(*node).is_some()) {
            let background = scene.add_layer(Role::Accent, Style::Fill);
            let top_left = Point::new(0.0, area.lane_top(self.lane_of(node)));
            background.with_opacity(0.14).rect(top_left, area.right, area.lane_height.max(2.0));
        }
        let layers = PhaseLayers::new(scene, height);
        let end_time = history.explored.min(area.window.to);
        for (shown, row) in self.rows.iter().zip(0..) {
            let (node, colour) = match *shown {
                Row::Node(node) => (Some(node), self.colours.get(node as usize).copied().flatten()),
                // The shared lane shows the node whose phase changed last.
                Row::Rest => {
                    let changed_at =
                        |node: &u32| history.lanes[*node as usize].phases().last().map(|phase| phase.0);
                    let sharing = (0..self.node_count).filter(|node| self.own_lane(*node).is_none());
                    (sharing.max_by_key(changed_at), None)
                }
                Row::Requests(_) | Row::LogLines => continue,
            };
            let Some(lane) = node.map(|node| &history.lanes[node as usize]) else { continue };
            let top = area.lane_top(row) + inset;
            let phases = lane.phases();
            let started_count = phases.partition_point(|(phase_start, _)| *phase_start <= area.window.from);
            let mut phase_start = area.window.from;
            let mut phase = lane.phase_at(phase_start);
            let mut draw = |phase: Phase, from: Instant, to: Instant| {
                layers.draw(scene, colour, phase, (area.x_of(from), area.x_of(to)), (top, height));
                if phase == Phase::Active
                    && layers.shows_patterns
                    && let Some(ready_at) = lane.unready_until(from)
                {
                    let [from, to] =
                        [from, ready_at.min(to)].map(|at| Point::new(area.x_of(at), top + height / 2.0));
                    scene.add_layer(Role::Surface, Style::Dashed(height + 1.0)).line(from, to);
                }
            };
            for &(at, next_phase) in phases[started_count..].iter().take_while(|(at, _)| *at < end_time) {
                draw(phase, phase_start, at);
                (phase_start, phase) = (at, next_phase);
            }
            if end_time > phase_start {
                draw(phase, phase_start, end_time);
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
        let pixels_per_second = self.width() / area.window.length_nanos() * 1e9;
        if pixels_per_second < MIN_PIXELS_PER_SECOND || area.lane_height < 4.0 {
            return;
        }
        let roles = MessageKind::ALL.map(message_role);
        let first_line_layer = scene.add_layers(roles.into_iter(), Style::Stroke(1.25));
        let push_pull_layer = scene.reserve_layer(message_role(MessageKind::PushPull), Style::Stroke(2.5));
        let lost_layer = scene.reserve_layer(Role::Bad, Style::Dashed(1.25));
        let cross_layer = scene.reserve_layer(Role::Bad, Style::Stroke(1.75));
        let first_dot_layer = scene.add_layers(roles.into_iter(), Style::Fill);
        let has_many_messages = snapshot.messages.len() > 600;
        for message in &snapshot.messages {
            if [message.from, message.to].iter().any(|node| self.own_lane(*node).is_none()) {
                continue;
            }
            let end_time = message.arrives.unwrap_or(message.sent);
            if end_time < area.window.from || message.sent > area.window.to {
                continue;
            }
            let from = Point::new(area.x_of(message.sent), self.y_of(message.from));
            let to = Point::new(area.x_of(end_time), self.y_of(message.to));
            let layer_offset = message.kind as usize;
            let to = if message.arrives.is_some() {
                let layer = if message.kind == MessageKind::PushPull {
                    push_pull_layer
                } else {
                    first_line_layer + layer_offset
                };
                scene.layer_at(layer).line(from, to);
                if !has_many_messages {
                    scene.layer_at(first_dot_layer + layer_offset).disc(to, 2.25);
                }
                to
            } else {
                // A lost message ends halfway between the lanes, and is drawn just long enough to be visible.
                let to = Point::new(from.x + 10.0, (from.y + to.y) / 2.0);
                scene.layer_at(lost_layer).line(from, to);
                scene.layer_at(cross_layer).cross(to, 3.0);
                to
            };
            self.message_lines.push((from, to, message.id));
            if interaction.highlights_message(message.id) {
                scene.add_layer(Role::Ink, Style::Stroke(2.5)).line(from, to);
                scene.add_layer(Role::Ink, Style::Fill).disc(to, 3.5);
            }
        }
    }
}
