//! The timeline: one lane per node with its state over time, messages between lanes as slanted lines, and
//! events as flags above.

mod axis;
mod lanes;
mod window;

pub use window::TimeWindow;

use super::cluster::NodeLabels;
use super::geometry::{Point, Size};
use super::interaction::{Hover, Interaction};
use super::palette::Role;
use super::ring;
use super::scene::{Anchor, Scene, Style};
use super::text_width::CHAR_WIDTH;
use crate::base::text;
use crate::base::text::plural;
use crate::base::time::Instant;
use crate::draw::snapshot::{History, Lane, Phase, Snapshot};

/// The height of the flag area.
const FLAGS_HEIGHT: f64 = 36.0;
/// The height of the time axis, which is below the flags.
const AXIS_HEIGHT: f64 = 18.0;
const MAX_LANE_HEIGHT: f64 = 30.0;
/// Lanes of at least this height have room for names. If not all lanes fit at this height, the nodes that
/// have had no problems share one lane.
const MIN_LABELLED_HEIGHT: f64 = 14.0;
const MARGIN: f64 = 6.0;

/// Paints the timeline, and keeps its layout for hit testing.
#[derive(Debug, Clone, Default)]
pub struct TimelineDiagram {
    /// Scheduled commands that haven't run yet, sorted by time.
    pub coming: Vec<(Instant, String)>,
    /// The time at which this run diverges from the run that it is compared with.
    pub parts_at: Option<Instant>,
    /// Each node's colour index in the ring diagram. If empty, ingesters are numbered in lane order.
    pub owners: Vec<Option<u32>>,
    node_labels: NodeLabels,
    /// The nodes that have a lane of their own, in order; the others share the last lane.
    lane_nodes: Vec<u32>,
    /// Each node's colour in the ring diagram; empty if there are more ingesters than colours.
    colours: Vec<Option<Role>>,
    node_count: u32,
    /// The latest time that has been simulated. Lanes are blank beyond it.
    simulated_until: Instant,
    area: LaneArea,
    /// The flags of the last `paint` call: x coordinate and index in the history's milestones.
    flags: Vec<(f64, usize)>,
    /// The message lines of the last `paint` call: both ends and the message's ID.
    message_lines: Vec<(Point, Point, u64)>,
}

/// The position of the lanes, and the time range shown.
#[derive(Debug, Clone, Copy, PartialEq)]
struct LaneArea {
    window: TimeWindow,
    left: f64,
    right: f64,
    top: f64,
    lane_height: f64,
    lane_count: u32,
}

impl Default for LaneArea {
    fn default() -> Self {
        let window = TimeWindow::new(Instant::START, std::time::Duration::from_secs(60));
        Self { window, left: 0.0, right: 1.0, top: 0.0, lane_height: 1.0, lane_count: 0 }
    }
}

impl TimelineDiagram {
    pub fn new() -> Self {
        Self::default()
    }

    /// Paints the part of the history inside the window into `scene`.
    pub fn paint(
        &mut self,
        history: &History,
        snapshot: &Snapshot,
        window: TimeWindow,
        interaction: &Interaction,
        size: Size,
        scene: &mut Scene,
    ) {
        scene.clear();
        self.node_labels.refresh(snapshot);
        self.flags.clear();
        self.message_lines.clear();
        self.node_count = snapshot.nodes.len().min(history.lanes.len()) as u32;
        self.simulated_until = history.explored.max(snapshot.now);
        self.assign_lanes(history, interaction.node, size);
        self.assign_colours(history);
        let lane_count = self.lane_nodes.len() as u32 + u32::from(self.shared_lane_node_count() > 0);
        let shared_label_len = if self.shared_lane_node_count() > 0 { "300 others".len() } else { 0 };
        self.area = LaneArea::fit(lane_count, self.node_labels.max_len().max(shared_label_len), window, size);
        self.paint_axis(scene);
        if self.node_count == 0 {
            scene.add_label(size.center(), Role::InkSoft, Anchor::Middle, format_args!("no nodes"));
        }
        self.paint_lanes(history, interaction, scene);
        self.paint_messages(snapshot, interaction, scene);
        self.paint_flags(history, interaction, size, scene);
        self.dim_after_cursor(history, snapshot, scene);
        self.paint_names(interaction, scene);
        self.paint_cursor(snapshot, size, scene);
    }

    /// The element that was painted at `point`. Small elements are also hit within `tolerance`.
    pub fn hit_test(&self, point: Point, tolerance: f64) -> Option<Hover> {
        let area = &self.area;
        if point.y < FLAGS_HEIGHT + tolerance.min(4.0) {
            let nearest =
                self.flags.iter().min_by(|a, b| (a.0 - point.x).abs().total_cmp(&(b.0 - point.x).abs()));
            return nearest
                .filter(|(x, _)| (x - point.x).abs() <= 7.0 + tolerance)
                .map(|&(_, index)| Hover::Milestone(index));
        }
        let node = *self.lane_nodes.get(area.lane_at(point.y)?)?;
        if point.x < area.left {
            return Some(Hover::Node(node));
        }
        let distance = |segment: &(Point, Point, u64)| distance_to_segment(point, segment.0, segment.1);
        let nearest_segment = self.message_lines.iter().min_by(|a, b| distance(a).total_cmp(&distance(b)));
        match nearest_segment.filter(|segment| distance(segment) <= 3.0 + tolerance / 2.0) {
            Some(&(_, _, id)) => Some(Hover::Message(id)),
            None => {
                let at = self.instant_at(point.x);
                (at <= self.simulated_until).then_some(Hover::Lane { node, at })
            }
        }
    }

    /// The time at the x coordinate `x` in the last painted layout, clamped to the window.
    pub fn instant_at(&self, x: f64) -> Instant {
        let LaneArea { window, left, right, .. } = self.area;
        let fraction = ((x - left) / (right - left).max(1.0)).clamp(0.0, 1.0);
        Instant::from_nanos(window.from.nanos() + (fraction * window.length_nanos()).round() as u64)
    }

    /// The x coordinate of the time `at` in the last painted layout. It may be off the canvas.
    pub fn x_of(&self, at: Instant) -> f64 {
        self.area.x_of(at)
    }

    /// The width of the time window in pixels.
    pub fn width(&self) -> f64 {
        self.area.right - self.area.left
    }

    /// The y coordinate of the middle of a node's lane.
    pub fn y_of(&self, node: u32) -> f64 {
        self.area.lane_top(self.lane_of(node)) + self.area.lane_height / 2.0
    }

    /// Decides which nodes get a lane of their own. If there isn't room for all, ingesters and nodes with
    /// problems are preferred.
    fn assign_lanes(&mut self, history: &History, selected: Option<u32>, size: Size) {
        let available_height = size.height - FLAGS_HEIGHT - AXIS_HEIGHT - MARGIN;
        self.lane_nodes.clear();
        self.lane_nodes.extend(0..self.node_count);
        let lane_height_for = |lane_count: usize| available_height / lane_count.max(1) as f64;
        if lane_height_for(self.lane_nodes.len()) >= MIN_LABELLED_HEIGHT {
            return;
        }
        // Readable names matter more than separate lanes for processes that aren't ingesters.
        let is_relevant = |node: &u32| {
            let lane = &history.lanes[*node as usize];
            selected == Some(*node) || lane.has_been_in_ring() || lane.has_had_problem()
        };
        let relevant_count = self.lane_nodes.iter().filter(|node| is_relevant(node)).count();
        if relevant_count > 0 && lane_height_for(relevant_count + 1) >= MIN_LABELLED_HEIGHT {
            self.lane_nodes.retain(is_relevant);
            return;
        }
        let max_lanes = ((available_height / MIN_LABELLED_HEIGHT) as usize).saturating_sub(1);
        self.lane_nodes
            .retain(|&node| selected == Some(node) || history.lanes[node as usize].has_had_problem());
        self.lane_nodes.truncate(max_lanes);
    }

    /// Gives the ingesters the colours that they have in the ring diagram.
    fn assign_colours(&mut self, history: &History) {
        let mut unused_indices = 0..;
        let next_colour = |lane: &Lane| lane.has_been_in_ring().then(|| unused_indices.next()).flatten();
        let colour_indices = if self.owners.is_empty() {
            history.lanes.iter().map(next_colour).collect()
        } else {
            self.owners.clone()
        };
        self.colours.clear();
        if colour_indices.iter().flatten().count() <= ring::MAX_COLOURED {
            self.colours.extend(colour_indices.into_iter().map(|index| index.map(Role::owner)));
        }
    }

    fn shared_lane_node_count(&self) -> u32 {
        self.node_count - self.lane_nodes.len() as u32
    }

    fn lane_of(&self, node: u32) -> u32 {
        self.lane_nodes.binary_search(&node).unwrap_or(self.lane_nodes.len()) as u32
    }

    fn paint_names(&self, interaction: &Interaction, scene: &mut Scene) {
        let area = &self.area;
        let noun = if self.lane_nodes.is_empty() { "node" } else { "other" };
        let shared_lane_label = (self.shared_lane_node_count() > 0)
            .then(|| (None, plural(u64::from(self.shared_lane_node_count()), noun)));
        let own_lane_labels =
            self.lane_nodes.iter().map(|&node| (Some(node), self.node_labels.get(node).to_owned()));
        for ((node, name), lane) in own_lane_labels.chain(shared_lane_label).zip(0..) {
            let is_highlighted = node.is_some_and(|node| interaction.highlights_node(node));
            if area.lane_height < MIN_LABELLED_HEIGHT && !is_highlighted {
                continue;
            }
            let y = area.lane_top(lane) + area.lane_height / 2.0;
            let text_width = name.chars().count() as f64 * CHAR_WIDTH;
            let name_fits = text_width <= area.left - 8.0;
            let (x, anchor) = if name_fits { (area.left - 8.0, Anchor::End) } else { (4.0, Anchor::Start) };
            let label = scene.add_label(Point::new(x, y), Role::Ink, anchor, format_args!("{name}"));
            (label.strong, label.halo) =
                (is_highlighted, !name_fits || area.lane_height < MIN_LABELLED_HEIGHT);
        }
    }

    /// Dims the part of the timeline that is after the cursor but has already been simulated, and marks the
    /// end of that part.
    fn dim_after_cursor(&self, history: &History, snapshot: &Snapshot, scene: &mut Scene) {
        let area = &self.area;
        let clamped_x = |at: Instant| area.x_of(at).clamp(area.left, area.right);
        let (now_x, end_x) = (clamped_x(snapshot.now), clamped_x(history.explored.max(snapshot.now)));
        let bottom = area.bottom();
        if end_x > now_x {
            let overlay = scene.add_layer(Role::Surface, Style::Fill);
            overlay.with_opacity(0.62).rect(
                Point::new(now_x, area.top - 1.0),
                end_x - now_x,
                bottom - area.top + 2.0,
            );
            let edge = scene.add_layer(Role::LineStrong, Style::Dotted(1.0));
            edge.line(Point::new(end_x, area.top), Point::new(end_x, bottom));
        }
    }

    fn paint_cursor(&self, snapshot: &Snapshot, size: Size, scene: &mut Scene) {
        let area = &self.area;
        if !area.window.contains(snapshot.now) {
            return;
        }
        let x = area.x_of(snapshot.now);
        let top = FLAGS_HEIGHT + AXIS_HEIGHT;
        scene
            .add_layer(Role::Surface, Style::Stroke(4.0))
            .line(Point::new(x, top), Point::new(x, area.bottom().min(size.height)));
        let cursor_layer = scene.add_layer(Role::Accent, Style::Stroke(2.0));
        cursor_layer.line(Point::new(x, top - 4.0), Point::new(x, area.bottom().min(size.height)));
        let handle = scene.add_layer(Role::Accent, Style::Fill);
        handle.outline([
            Point::new(x - 6.0, top - 9.0),
            Point::new(x + 6.0, top - 9.0),
            Point::new(x + 6.0, top - 4.0),
            Point::new(x, top + 2.0),
            Point::new(x - 6.0, top - 4.0),
        ]);
    }
}

impl LaneArea {
    fn fit(lane_count: u32, max_name_len: usize, window: TimeWindow, size: Size) -> Self {
        let top = FLAGS_HEIGHT + AXIS_HEIGHT;
        let available_height = (size.height - top - MARGIN).max(1.0);
        let lane_height = (available_height / f64::from(lane_count.max(1))).min(MAX_LANE_HEIGHT);
        let names_width = max_name_len as f64 * CHAR_WIDTH + 16.0;
        let left = if lane_height >= MIN_LABELLED_HEIGHT {
            names_width.min(size.width * 0.3)
        } else {
            names_width.min(size.width * 0.14)
        };
        let right = (size.width - MARGIN).max(left + 1.0);
        Self { window, left, right, top, lane_height, lane_count }
    }

    fn x_of(&self, at: Instant) -> f64 {
        let elapsed = at.nanos() as f64 - self.window.from.nanos() as f64;
        self.left + elapsed / self.window.length_nanos() * (self.right - self.left)
    }

    /// The y coordinate of a lane's upper edge.
    fn lane_top(&self, lane: u32) -> f64 {
        self.top + self.lane_height * f64::from(lane)
    }

    fn bottom(&self) -> f64 {
        self.lane_top(self.lane_count)
    }

    fn lane_at(&self, y: f64) -> Option<usize> {
        let lane = ((y - self.top) / self.lane_height).floor();
        (0.0..f64::from(self.lane_count)).contains(&lane).then_some(lane as usize)
    }
}

/// The distance from `point` to the segment between `from` and `to`.
fn distance_to_segment(point: Point, from: Point, to: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let length_squared = dx * dx + dy * dy;
    let t = if length_squared > 0.0 {
        (((point.x - from.x) * dx + (point.y - from.y) * dy) / length_squared).clamp(0.0, 1.0)
    } else {
        0.0
    };
    point.distance(Point::new(from.x + dx * t, from.y + dy * t))
}

/// Describes the timeline in a sentence or two, for screen readers.
pub fn describe_timeline(history: &History, snapshot: &Snapshot) -> String {
    let mut counts = [0_u64; Phase::ALL.len()];
    for lane in &history.lanes {
        counts[lane.phase_at(snapshot.now) as usize] += 1;
    }
    let parts: Vec<String> = Phase::ALL
        .into_iter()
        .filter(|phase| counts[*phase as usize] > 0)
        .map(|phase| format!("{} {}", text::format_count(counts[phase as usize]), phase.name()))
        .collect();
    let now = snapshot.now.format_stopwatch(3);
    let fault_count = history.milestones.iter().filter(|milestone| milestone.is_fault).count() as u64;
    let nodes_text = plural(history.lanes.len() as u64, "node");
    let breakdown = if parts.is_empty() { String::new() } else { format!(": {}", parts.join(", ")) };
    format!("{nodes_text} at {now}{breakdown}. {} so far.", plural(fault_count, "fault"))
}

#[doc(hidden)]
pub use crate::compat::in_draw_timeline::*;
