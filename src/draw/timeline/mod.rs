//! The run as one lane per node: its state over time, messages between lanes as slanted lines, and events as flags
//! above.

mod axis;
mod lanes;
mod window;

pub use window::TimeWindow;

use super::cluster::Names;
use super::geometry::{Point, Size};
use super::interaction::{Hover, Interaction};
use super::palette::Role;
use super::ring;
use super::scene::{Anchor, Scene, Style};
use super::text_width::LETTER_WIDTH;
use crate::base::text;
use crate::base::text::plural;
use crate::base::time::Instant;
use crate::draw::snapshot::{History, Lane, Phase, Snapshot};

/// The height of the flags, and that of the scale below them.
const FLAGS: f64 = 36.0;
const SCALE: f64 = 18.0;
/// Maximum height of a lane.
const TALLEST: f64 = 30.0;
/// Lanes of at least this height have names with some air between them. If not all fit, nodes to which nothing has happened
/// share a lane.
const NAMED: f64 = 14.0;
const EDGE: f64 = 6.0;

/// What can be under the pointer.
#[deprecated = "use `draw::Hover`"]
pub type TimelineTarget = Hover;

/// The timeline, with the data to find what is under the pointer.
#[derive(Debug, Clone, Default)]
pub struct TimelinePicture {
    /// What will be done to the cluster, by time.
    pub coming: Vec<(Instant, String)>,
    /// From when on the run differs from the one beside it.
    pub parts_at: Option<Instant>,
    /// The number of each node's colour in the ring's picture. Without it, ingesters are counted by their lanes.
    pub owners: Vec<Option<u32>>,
    names: Names,
    /// The nodes that have a lane of their own, in order; the others share the last lane.
    shown: Vec<u32>,
    /// The colour that each node has in the ring's picture; empty if there are too many for one each.
    colours: Vec<Option<Role>>,
    nodes: u32,
    /// How far the run has been seen. Beyond that, lanes say nothing.
    explored: Instant,
    area: Area,
    /// The flags that were painted last, by their places in the history.
    flags: Vec<(f64, usize)>,
    /// The messages that were painted last.
    strokes: Vec<(Point, Point, u64)>,
}

/// The position of the lanes, and the time range shown.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Area {
    window: TimeWindow,
    left: f64,
    right: f64,
    top: f64,
    /// Height of a lane.
    height: f64,
    lanes: u32,
}

impl Default for Area {
    fn default() -> Self {
        let window = TimeWindow::new(Instant::START, std::time::Duration::from_secs(60));
        Self { window, left: 0.0, right: 1.0, top: 0.0, height: 1.0, lanes: 0 }
    }
}

impl TimelinePicture {
    /// An empty picture.
    pub fn new() -> Self {
        Self::default()
    }

    /// Paints the part of the history inside the window into `scene`.
    pub fn paint(
        &mut self,
        history: &History,
        snapshot: &Snapshot,
        window: TimeWindow,
        look: &Interaction,
        size: Size,
        scene: &mut Scene,
    ) {
        scene.clear();
        self.names.refresh(snapshot);
        self.flags.clear();
        self.strokes.clear();
        self.nodes = snapshot.nodes.len().min(history.lanes.len()) as u32;
        self.explored = history.explored.max(snapshot.now);
        self.fold(history, look.node, size);
        self.colour(history);
        let lanes = self.shown.len() as u32 + u32::from(self.others() > 0);
        let longest = if self.others() > 0 { "300 others".len() } else { 0 };
        self.area = Area::fit(lanes, self.names.longest().max(longest), window, size);
        self.paint_scale(scene);
        if self.nodes == 0 {
            scene.label(size.middle(), Role::InkSoft, Anchor::Middle, format_args!("no nodes"));
        }
        self.paint_lanes(history, look, scene);
        self.paint_messages(snapshot, look, scene);
        self.paint_flags(history, look, size, scene);
        self.paint_future(history, snapshot, scene);
        self.paint_names(look, scene);
        self.paint_cursor(snapshot, size, scene);
    }

    /// What was painted at a point. Small things are also found within `slack`.
    pub fn hit(&self, at: Point, slack: f64) -> Option<Hover> {
        let area = &self.area;
        if at.y < FLAGS + slack.min(4.0) {
            let nearest = self.flags.iter().min_by(|a, b| (a.0 - at.x).abs().total_cmp(&(b.0 - at.x).abs()));
            return nearest
                .filter(|(x, _)| (x - at.x).abs() <= 7.0 + slack)
                .map(|&(_, place)| Hover::Milestone(place));
        }
        let node = *self.shown.get(area.lane_at(at.y)?)?;
        if at.x < area.left {
            return Some(Hover::Node(node));
        }
        let far = |stroke: &(Point, Point, u64)| distance_to(at, stroke.0, stroke.1);
        let stroke = self.strokes.iter().min_by(|a, b| far(a).total_cmp(&far(b)));
        match stroke.filter(|stroke| far(stroke) <= 3.0 + slack / 2.0) {
            Some(&(_, _, id)) => Some(Hover::Message(id)),
            None => {
                let at = self.instant_at(at.x);
                (at <= self.explored).then_some(Hover::Lane { node, at })
            }
        }
    }

    /// The instant at a distance from the left edge, as last painted; always inside the window.
    pub fn instant_at(&self, x: f64) -> Instant {
        let Area { window, left, right, .. } = self.area;
        let share = ((x - left) / (right - left).max(1.0)).clamp(0.0, 1.0);
        Instant::from_nanos(window.from.nanos() + (share * window.nanos()).round() as u64)
    }

    /// The distance of an instant from the left edge, as last painted; may be off the canvas.
    pub fn x_of(&self, at: Instant) -> f64 {
        self.area.x_of(at)
    }

    /// How many pixels the window's length is.
    pub fn width(&self) -> f64 {
        self.area.right - self.area.left
    }

    /// The middle of a node's lane, from the upper edge.
    pub fn y_of(&self, node: u32) -> f64 {
        self.area.y_of(self.lane_of(node)) + self.area.height / 2.0
    }

    /// Decides which nodes have a lane: all, or if there is no room, those to which something has happened.
    fn fold(&mut self, history: &History, selected: Option<u32>, size: Size) {
        let room = size.height - FLAGS - SCALE - EDGE;
        self.shown.clear();
        self.shown.extend(0..self.nodes);
        let height = |lanes: usize| room / lanes.max(1) as f64;
        if height(self.shown.len()) >= NAMED {
            return;
        }
        // Names are worth more than lanes of those that are no ingesters.
        let is_told = |node: &u32| {
            let lane = &history.lanes[*node as usize];
            selected == Some(*node) || lane.has_been_in_ring() || lane.has_trouble()
        };
        let told = self.shown.iter().filter(|node| is_told(node)).count();
        if told > 0 && height(told + 1) >= NAMED {
            self.shown.retain(is_told);
            return;
        }
        let most = ((room / NAMED) as usize).saturating_sub(1);
        self.shown.retain(|&node| selected == Some(node) || history.lanes[node as usize].has_trouble());
        self.shown.truncate(most);
    }

    /// Gives the ingesters the colours that they have in the ring's picture.
    fn colour(&mut self, history: &History) {
        let mut numbers = 0..;
        let counted = |lane: &Lane| lane.has_been_in_ring().then(|| numbers.next()).flatten();
        let counted = match self.owners.is_empty() {
            true => history.lanes.iter().map(counted).collect(),
            false => self.owners.clone(),
        };
        self.colours.clear();
        if counted.iter().flatten().count() <= ring::COLOURED {
            self.colours.extend(counted.into_iter().map(|number| number.map(Role::owner)));
        }
    }

    /// How many nodes share the last lane.
    fn others(&self) -> u32 {
        self.nodes - self.shown.len() as u32
    }

    fn lane_of(&self, node: u32) -> u32 {
        self.shown.binary_search(&node).unwrap_or(self.shown.len()) as u32
    }

    fn paint_names(&self, look: &Interaction, scene: &mut Scene) {
        let area = &self.area;
        let word = if self.shown.is_empty() { "node" } else { "other" };
        let others = (self.others() > 0).then(|| (None, plural(u64::from(self.others()), word)));
        let named = self.shown.iter().map(|&node| (Some(node), self.names.of(node).to_owned()));
        for ((node, name), lane) in named.chain(others).zip(0..) {
            let pointed = node.is_some_and(|node| look.points_at(node));
            if area.height < NAMED && !pointed {
                continue;
            }
            let y = area.y_of(lane) + area.height / 2.0;
            let letters = name.chars().count() as f64 * LETTER_WIDTH;
            let fits = letters <= area.left - 8.0;
            let (x, anchor) = if fits { (area.left - 8.0, Anchor::End) } else { (4.0, Anchor::Start) };
            let label = scene.label(Point::new(x, y), Role::Ink, anchor, format_args!("{name}"));
            (label.strong, label.halo) = (pointed, !fits || area.height < NAMED);
        }
    }

    /// Dims the part after the cursor that was already seen, and hides what wasn't seen yet.
    fn paint_future(&self, history: &History, snapshot: &Snapshot, scene: &mut Scene) {
        let area = &self.area;
        let clamp = |at: Instant| area.x_of(at).clamp(area.left, area.right);
        let (now, end) = (clamp(snapshot.now), clamp(history.explored.max(snapshot.now)));
        let bottom = area.bottom();
        if end > now {
            let veil = scene.layer(Role::Surface, Style::Fill);
            veil.faint(0.62).rect(Point::new(now, area.top - 1.0), end - now, bottom - area.top + 2.0);
            let edge = scene.layer(Role::LineStrong, Style::Dotted(1.0));
            edge.line(Point::new(end, area.top), Point::new(end, bottom));
        }
    }

    fn paint_cursor(&self, snapshot: &Snapshot, size: Size, scene: &mut Scene) {
        let area = &self.area;
        if !area.window.holds(snapshot.now) {
            return;
        }
        let x = area.x_of(snapshot.now);
        let top = FLAGS + SCALE;
        scene
            .layer(Role::Surface, Style::Stroke(4.0))
            .line(Point::new(x, top), Point::new(x, area.bottom().min(size.height)));
        let line = scene.layer(Role::Accent, Style::Stroke(2.0));
        line.line(Point::new(x, top - 4.0), Point::new(x, area.bottom().min(size.height)));
        let head = scene.layer(Role::Accent, Style::Fill);
        head.outline([
            Point::new(x - 6.0, top - 9.0),
            Point::new(x + 6.0, top - 9.0),
            Point::new(x + 6.0, top - 4.0),
            Point::new(x, top + 2.0),
            Point::new(x - 6.0, top - 4.0),
        ]);
    }
}

impl Area {
    fn fit(lanes: u32, longest: usize, window: TimeWindow, size: Size) -> Self {
        let top = FLAGS + SCALE;
        let room = (size.height - top - EDGE).max(1.0);
        let height = (room / f64::from(lanes.max(1))).min(TALLEST);
        let names = longest as f64 * LETTER_WIDTH + 16.0;
        let left = if height >= NAMED { names.min(size.width * 0.3) } else { names.min(size.width * 0.14) };
        let right = (size.width - EDGE).max(left + 1.0);
        Self { window, left, right, top, height, lanes }
    }

    fn x_of(&self, at: Instant) -> f64 {
        let since = at.nanos() as f64 - self.window.from.nanos() as f64;
        self.left + since / self.window.nanos() * (self.right - self.left)
    }

    /// A lane's upper edge.
    fn y_of(&self, lane: u32) -> f64 {
        self.top + self.height * f64::from(lane)
    }

    fn bottom(&self) -> f64 {
        self.y_of(self.lanes)
    }

    fn lane_at(&self, y: f64) -> Option<usize> {
        let lane = ((y - self.top) / self.height).floor();
        (0.0..f64::from(self.lanes)).contains(&lane).then_some(lane as usize)
    }
}

/// How far a point is from a line's nearest point.
fn distance_to(at: Point, from: Point, to: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let squares = dx * dx + dy * dy;
    let along = if squares > 0.0 {
        (((at.x - from.x) * dx + (at.y - from.y) * dy) / squares).clamp(0.0, 1.0)
    } else {
        0.0
    };
    at.distance(Point::new(from.x + dx * along, from.y + dy * along))
}

/// The picture in a sentence or two, for screen readers.
pub fn summary(history: &History, snapshot: &Snapshot) -> String {
    let mut counts = [0_u64; Phase::ALL.len()];
    for lane in &history.lanes {
        counts[lane.at(snapshot.now) as usize] += 1;
    }
    let parts: Vec<String> = Phase::ALL
        .into_iter()
        .filter(|phase| counts[*phase as usize] > 0)
        .map(|phase| format!("{} {}", text::count(counts[phase as usize]), phase.name()))
        .collect();
    let now = snapshot.now.on_watch(3);
    let faults = history.milestones.iter().filter(|milestone| milestone.is_fault).count() as u64;
    let lanes = plural(history.lanes.len() as u64, "node");
    let of_them = if parts.is_empty() { String::new() } else { format!(": {}", parts.join(", ")) };
    format!("{lanes} at {now}{of_them}. {} so far.", plural(faults, "fault"))
}
