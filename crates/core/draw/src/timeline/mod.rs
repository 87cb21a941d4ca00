//! The timeline of a simulated run: how requests fared, with events as markers above. Messages between the lanes of
//! two pods are slanted lines.

mod axis;
mod lanes;
mod log_lines;
mod markers;
pub mod measured;
mod overview;
pub(super) mod requests;
#[cfg(test)]
mod tests;
mod window;

pub use log_lines::{LineBar, LineLevel, format_share};
use markers::MARKER_OFFSET;
pub use markers::Marker;
use overview::{FOOTER_HEIGHT, MARKERS_HEIGHT, ROW_HEIGHT};
pub use overview::{FaultSpan, INGESTER, RequestState, RunOverview};
pub use requests::format_length;
use ringside_engine::base::text;
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
pub use window::TimeWindow;

use super::cluster::NodeLabels;
use super::geometry::{Point, Size};
use super::interaction::{Hover, Interaction};
use super::palette::Role;
use super::ring;
use super::scene::{Anchor, Scene, Style};
use super::text_width::{CHAR_WIDTH, text_width};
use crate::snapshot::{History, Lane, Phase, Snapshot};

/// How far down a pointer can hit a marker.
const FLAGS_HEIGHT: f64 = 36.0;
/// Lanes of at least this height have room for names. If not all lanes fit at this height, the nodes that
/// have had no problems share one lane.
const MIN_LABELLED_HEIGHT: f64 = 14.0;
const MARGIN: f64 = 6.0;
/// The room for the names of the lanes of requests.
const REQUEST_NAMES_WIDTH: f64 = 76.0;
const FONT_SIZE: f64 = 12.0;

/// What a row of the timeline shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Row {
    /// Pushes (0) or queries (1).
    Requests(usize),
    LogLines,
    Node(u32),
    /// All nodes without a lane of their own.
    Rest,
}

/// Paints the timeline, and keeps its layout for hit testing.
#[derive(Debug, Clone, Default)]
pub struct TimelineDiagram {
    /// Scheduled commands that haven't run yet, sorted by time.
    pub coming: Vec<(Instant, String)>,
    /// The time at which this run diverges from the run that it is compared with.
    pub parts_at: Option<Instant>,
    /// Each node's colour index in the ring diagram. If empty, ingesters are numbered in lane order.
    pub owners: Vec<Option<u32>>,
    /// The events, oldest first. Without them, it marks the commands.
    pub markers: Option<Vec<Marker<'static>>>,
    /// Adds a lane for log lines.
    pub log_lines: Option<Vec<LineBar>>,
    /// Whether it also has lanes for pods.
    pub shows_pods: bool,
    node_labels: NodeLabels,
    overview: RunOverview,
    /// The rows, from the top.
    rows: Vec<Row>,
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
        self.assign_colours(history);
        self.rows = self.overview_rows(history, interaction.node, size.height);
        self.area = self.fit_area(window, size);
        self.paint_axis(scene);
        self.paint_lanes(history, interaction, scene);
        self.paint_messages(snapshot, interaction, scene);
        for (levels, lane) in self.overview.levels.iter().zip(0..) {
            self.paint_requests(levels, lane, scene);
        }
        if let Some(bars) = &self.log_lines {
            self.paint_log_lines(bars, self.overview.levels.len() as u32, scene);
        }
        self.flags = self.paint_markers(&self.overview, history, snapshot.now, scene);
        self.dim_after_cursor(history, snapshot, scene);
        self.paint_names(interaction, scene);
        self.paint_cursor(snapshot, size, scene);
    }

    /// The element that was painted at `point`. Small elements are also hit within `tolerance`.
    pub fn hit_test(&self, point: Point, tolerance: f64) -> Option<Hover> {
        let area = &self.area;
        let row = area.lane_at(point.y).and_then(|lane| self.rows.get(lane));
        if point.y < area.top.min(FLAGS_HEIGHT + tolerance.min(4.0)) {
            let nearest =
                self.flags.iter().min_by(|a, b| (a.0 - point.x).abs().total_cmp(&(b.0 - point.x).abs()));
            return nearest
                .filter(|(x, _)| (x - point.x).abs() <= 7.0 + tolerance)
                .map(|&(_, index)| Hover::Milestone(index));
        }
        let Row::Node(node) = *row? else { return None };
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
    #[cfg(test)]
    pub(crate) fn x_of(&self, at: Instant) -> f64 {
        self.area.x_of(at)
    }

    /// The width of the time window in pixels.
    pub fn width(&self) -> f64 {
        self.area.right - self.area.left
    }

    /// The y coordinate of the middle of a node's lane.
    pub(crate) fn y_of(&self, node: u32) -> f64 {
        self.area.lane_middle(self.lane_of(node))
    }

    fn fit_area(&self, window: TimeWindow, size: Size) -> LaneArea {
        let lane_count = self.rows.len() as u32;
        let longest_label =
            self.rows.iter().map(|row| self.row_label(*row).chars().count()).max().unwrap_or(0);
        // Room is kept for every node's name, so that the axis stays put when one gets a lane.
        let names_width = longest_label.max(self.node_labels.max_len()) as f64 * CHAR_WIDTH;
        let left =
            if self.shows_pods { names_width + 16.0 } else { REQUEST_NAMES_WIDTH }.min(size.width * 0.3);
        let top = MARKERS_HEIGHT;
        let lane_height =
            ((size.height - top - FOOTER_HEIGHT).max(1.0) / f64::from(lane_count.max(1))).min(ROW_HEIGHT);
        LaneArea { window, left, right: (size.width - MARGIN).max(left + 1.0), top, lane_height, lane_count }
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

    fn own_lane(&self, node: u32) -> Option<u32> {
        self.rows.iter().position(|row| *row == Row::Node(node)).map(|lane| lane as u32)
    }

    /// The lane that shows a node, alone or with others.
    fn lane_of(&self, node: u32) -> u32 {
        let rest = || self.rows.iter().position(|row| *row == Row::Rest).unwrap_or(0) as u32;
        self.own_lane(node).unwrap_or_else(rest)
    }

    fn row_label(&self, row: Row) -> String {
        match row {
            Row::Requests(index) => ["Pushes", "Queries"][index].to_owned(),
            Row::LogLines => "Log lines".to_owned(),
            Row::Node(node) => self.node_labels.get(node).to_owned(),
            Row::Rest => match self.rows.len() as u64 - 1 {
                0 => plural(u64::from(self.node_count), "node"),
                own_count => plural(u64::from(self.node_count) - own_count, "other"),
            },
        }
    }

    fn paint_names(&self, interaction: &Interaction, scene: &mut Scene) {
        let area = &self.area;
        for (row, lane) in self.rows.iter().zip(0..) {
            let name = self.row_label(*row);
            let is_highlighted = matches!(row, Row::Node(node) if interaction.highlights_node(*node));
            if area.lane_height < MIN_LABELLED_HEIGHT && !is_highlighted {
                continue;
            }
            let y = area.lane_middle(lane);
            let text_width = name.chars().count() as f64 * CHAR_WIDTH;
            let name_fits = text_width <= area.left - 8.0;
            let (x, anchor) = if name_fits { (area.left - 8.0, Anchor::End) } else { (4.0, Anchor::Start) };
            let label = scene.add_text(Point::new(x, y), Role::InkSoft, anchor, &name);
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
            overlay.opacity = 0.3;
            overlay.rect(Point::new(now_x, area.top - 1.0), end_x - now_x, bottom - area.top + 2.0);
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
        let top = area.top;
        let handle_y = top - MARKER_OFFSET - 8.0;
        let bottom = Point::new(x, area.bottom().min(size.height));
        scene.add_layer(Role::Surface, Style::Stroke(4.0)).line(Point::new(x, top), bottom);
        scene.add_layer(Role::Accent, Style::Stroke(1.5)).line(Point::new(x, handle_y), bottom);
        let corners = [(x - 5.0, handle_y), (x + 5.0, handle_y), (x, handle_y + 7.0)];
        scene.add_layer(Role::Accent, Style::Fill).outline(corners.map(|(x, y)| Point::new(x, y)));
    }
}

impl LaneArea {
    fn x_of(&self, at: Instant) -> f64 {
        let elapsed = at.nanos() as f64 - self.window.from.nanos() as f64;
        self.left + elapsed / self.window.length_nanos() * (self.right - self.left)
    }

    /// The y coordinate of a lane's upper edge.
    fn lane_top(&self, lane: u32) -> f64 {
        self.top + self.lane_height * f64::from(lane)
    }

    fn lane_middle(&self, lane: u32) -> f64 {
        self.lane_top(lane) + self.lane_height / 2.0
    }

    fn bottom(&self) -> f64 {
        self.lane_top(self.lane_count)
    }

    fn lane_at(&self, y: f64) -> Option<usize> {
        let lane = ((y - self.top) / self.lane_height).floor();
        (0.0..f64::from(self.lane_count)).contains(&lane).then_some(lane as usize)
    }
}

/// `text_width` is an upper bound, too generous for rows that are this crowded.
fn label_width(text: &str) -> f64 {
    text_width(text, FONT_SIZE, false) * 0.9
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
    point.distance(from.offset(dx * t, dy * t))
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
    let nodes_text = plural(history.lanes.len() as u64, "member");
    let breakdown = if parts.is_empty() { String::new() } else { format!(": {}", parts.join(", ")) };
    format!("{nodes_text} at {now}{breakdown}. {} so far.", plural(fault_count, "fault"))
}
