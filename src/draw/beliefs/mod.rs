//! A table of what each node believes about every other. Rows are observers, columns subjects, and the top row is the
//! true state. In a cell the upper left half is the ring, the lower right half memberlist. Correct beliefs are calm,
//! wrong ones stand out.

mod cells;
mod pixels;
mod sentences;
mod tints;

pub use sentences::{describe, disagreements};

use super::cluster::Names;
use super::geometry::{Point, Size};
use super::interaction::{BeliefCell, Hover, Interaction};
use super::palette::Role;
use super::scene::{Anchor, Scene, Style};
use super::text_width::LETTER_WIDTH;
use crate::base::text::plural;
use crate::draw::snapshot::Snapshot;

/// Rows and columns of at least this size have names.
const NAMED: f64 = 14.0;
/// Cells narrower than this are painted pixel by pixel.
const PIXELS: f64 = 14.0;
const WIDEST: f64 = 118.0;
const TALLEST: f64 = 54.0;
const EDGE: f64 = 6.0;
/// Minimum height of the top row.
const TRUTH: f64 = 9.0;

/// The table, with the data to find what is under the pointer.
#[derive(Debug, Clone, Default)]
pub struct BeliefPicture {
    names: Names,
    grid: Grid,
    /// For each column of pixels its subject, and the position within that cell.
    columns: Vec<(u32, f32)>,
    /// For each column of pixels, where it starts, in subjects.
    spans: Vec<u32>,
    /// A row of cells as indices of their tints: ring, memberlist.
    codes: Vec<[u8; 2]>,
    /// For each observer, whether it has wrong beliefs. For each subject, whether any observer is wrong about it.
    mistaken: [Vec<bool>; 2],
}

/// Where the cells are.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Grid {
    nodes: u32,
    /// Number of observers.
    rows: u32,
    /// The upper left corner of the top row.
    corner: Point,
    /// Width of a cell.
    width: f64,
    height: f64,
    /// Height of the top row.
    truth: f64,
    /// Space kept free below the table.
    gap: f64,
}

impl BeliefPicture {
    /// An empty picture.
    pub fn new() -> Self {
        Self::default()
    }

    /// Paints the table into `scene`.
    pub fn paint(&mut self, snapshot: &Snapshot, look: &Interaction, size: Size, scene: &mut Scene) {
        scene.clear();
        self.names.refresh(snapshot);
        let nodes = snapshot.beliefs.nodes().min(snapshot.nodes.len());
        let rows = snapshot.beliefs.observers().min(nodes);
        let names = (self.names.longest(), snapshot.beliefs.truth_name().len());
        self.grid = Grid::fit((rows as u32, nodes as u32), names, size, scene.pixel_ratio);
        if nodes == 0 {
            scene.label(size.middle(), Role::InkSoft, Anchor::Middle, format_args!("no nodes"));
            return;
        }
        if self.grid.has_shapes() {
            self.paint_cells(snapshot, scene);
        } else {
            self.paint_pixels(snapshot, scene);
            self.paint_outlines(snapshot, scene);
            self.paint_mistaken(scene);
        }
        self.paint_pointed(snapshot, look, scene);
        self.paint_names(snapshot, look, size, scene);
    }

    /// The cell at a point, as last painted.
    pub fn hit(&self, at: Point) -> Option<BeliefCell> {
        self.grid.cell_at(at)
    }

    /// The upper left corner and size of a cell.
    pub fn place_of(&self, cell: BeliefCell) -> (Point, Size) {
        let grid = self.grid;
        let height = if cell.observer.is_none() { grid.truth } else { grid.height };
        (grid.at(cell.observer, cell.subject), Size { width: grid.width, height })
    }

    /// Highlights the rows and columns of what is selected or under the pointer.
    fn paint_pointed(&self, snapshot: &Snapshot, look: &Interaction, scene: &mut Scene) {
        let grid = self.grid;
        let outline = |scene: &mut Scene, role: Role, width: f64, at: Point, across: f64, down: f64| {
            let layer = scene.layer(role, Style::Stroke(width));
            layer.rect(Point::new(at.x - 1.0, at.y - 1.0), across + 2.0, down + 2.0);
        };
        let row = |scene: &mut Scene, role: Role, width: f64, node: u32| {
            outline(scene, role, width, grid.at(Some(node), 0), grid.across(), grid.height);
        };
        if let Some(observer) = snapshot.observer.filter(|&node| node < grid.rows) {
            row(scene, Role::Ink, 1.25, observer);
        }
        if let Some(node) = look.node.filter(|&node| node < grid.nodes) {
            if node < grid.rows {
                row(scene, Role::Accent, 2.0, node);
            }
            let top = grid.at(None, node);
            outline(scene, Role::Accent, 2.0, top, grid.width, grid.bottom() - top.y);
        }
        if let Some(Hover::Cell(cell)) = look.hover
            && cell.subject < grid.nodes
        {
            let (at, size) = self.place_of(cell);
            let least = 5.0_f64;
            let (width, height) = (size.width.max(least), size.height.max(least));
            outline(scene, Role::Surface, 4.0, at, width, height);
            outline(scene, Role::Ink, 2.0, at, width, height);
        }
    }

    fn paint_names(&self, snapshot: &Snapshot, look: &Interaction, size: Size, scene: &mut Scene) {
        let grid = self.grid;
        let pointed = match look.hover {
            Some(Hover::Cell(cell)) => (cell.observer, Some(cell.subject)),
            _ => (look.hovered_node(), look.hovered_node()),
        };
        let (rows, columns) = (grid.height >= NAMED, grid.width >= NAMED);
        let beside = grid.corner.x - 7.0;
        let truth = Point::new(beside, grid.corner.y + grid.truth / 2.0);
        scene
            .label(truth, Role::Ink, Anchor::End, format_args!("{}", snapshot.beliefs.truth_name()))
            .strong = true;
        for node in 0..grid.nodes {
            let name = self.names.of(node);
            let letters = name.chars().count() as f64 * LETTER_WIDTH;
            let is = |other: Option<u32>| other == Some(node);
            let (over_row, over_column) = (is(pointed.0), is(pointed.1));
            let selected = is(look.node);
            if node < grid.rows && (rows || over_row || selected) {
                let at = grid.at(Some(node), 0);
                let y = (at.y + grid.height / 2.0).clamp(EDGE, (size.height - EDGE).max(EDGE));
                let at = Point::new(beside, y);
                let knows = snapshot.beliefs.row(node).is_some();
                let role = if knows || over_row { Role::Ink } else { Role::InkSoft };
                // If there is no room to the left, it is drawn over the cells.
                let fits = letters <= beside;
                let (at, anchor) =
                    if fits { (at, Anchor::End) } else { (Point::new(EDGE, at.y), Anchor::Start) };
                let label = scene.label(at, role, anchor, format_args!("{name}"));
                (label.strong, label.halo) = (over_row || selected, !fits || !rows);
            }
            if columns || over_column || selected {
                let at = grid.at(None, node);
                let x = at.x + grid.width / 2.0;
                let upright = letters + 4.0 > grid.width;
                let level = !columns || !upright;
                let anchor = if level { Anchor::Middle } else { Anchor::Start };
                let half = letters / 2.0 + EDGE;
                let x = if columns { x } else { x.clamp(half, (size.width - half).max(half)) };
                let at = Point::new(x, at.y - if level { 11.0 } else { 6.0 });
                let label = scene.label(at, Role::Ink, anchor, format_args!("{name}"));
                (label.strong, label.halo) = (over_column || selected, !columns);
                label.upwards = !level;
            }
        }
    }
}

impl Grid {
    /// A grid with room for names of this many letters, and for the name of the top row.
    fn fit(
        (rows, nodes): (u32, u32),
        (longest, truth_name): (usize, usize),
        size: Size,
        pixel_ratio: f64,
    ) -> Self {
        if nodes == 0 {
            return Self::default();
        }
        // With few observers of many nodes, rows are as tall as possible, whatever the shape of the cells.
        let is_flat = rows * 3 < nodes;
        let (text, least) = (longest as f64 * LETTER_WIDTH, truth_name as f64 * LETTER_WIDTH);
        let left = (text.max(least) + 14.0).min(size.width * 0.34);
        let across = |left: f64| ((size.width - left - EDGE) / f64::from(nodes)).min(WIDEST);
        let gap = 7.0;
        let down = |top: f64| {
            let room = size.height - top - gap - EDGE;
            let alike = room / f64::from(rows + 1);
            let height = if alike < TRUTH { (room - TRUTH) / f64::from(rows.max(1)) } else { alike };
            height.clamp(0.0, TALLEST)
        };
        let level = across(left) >= text + 4.0;
        let top = match level {
            true => 26.0,
            false if across(left) < NAMED => 24.0,
            false => (text + 12.0).min(size.height * 0.3),
        };
        let (mut width, mut height) = (across(left), down(top));
        let named = height >= NAMED && (width >= NAMED || is_flat);
        if !named {
            // Square cells, with just enough room for the names.
            let left = least + 14.0;
            width = across(left).min(down(24.0));
            height = width;
        }
        if !is_flat {
            (width, height) = (width.min(height * 2.4), height.min(width * 1.4));
        }
        let (left, top) = if named { (left, top) } else { (least + 14.0, 24.0) };
        let truth = height.max(TRUTH);
        let total = (width * f64::from(nodes), truth + gap + height * f64::from(rows));
        let free = |all: f64, used: f64, before: f64| before + ((all - before - EDGE - used) / 2.0).max(0.0);
        // Aligned to screen pixels, so that images and shapes match.
        let whole = |length: f64| (length * pixel_ratio).round() / pixel_ratio;
        // Centred with its names, slightly above the middle.
        let x = left + (free(size.width, total.0, left) - left).min(size.width);
        let y = top + ((free(size.height, total.1, top) - top) * 0.6).max(0.0);
        Self { nodes, rows, corner: Point::new(whole(x), whole(y)), width, height, truth: whole(truth), gap }
    }

    fn has_shapes(&self) -> bool {
        self.width.min(self.height) >= PIXELS
    }

    fn across(&self) -> f64 {
        self.width * f64::from(self.nodes)
    }

    /// Where the observers' rows start.
    fn top(&self) -> f64 {
        self.corner.y + self.truth + self.gap
    }

    fn bottom(&self) -> f64 {
        self.top() + self.height * f64::from(self.rows)
    }

    /// A cell's upper left corner.
    fn at(&self, observer: Option<u32>, subject: u32) -> Point {
        let y = observer.map_or(self.corner.y, |row| self.top() + self.height * f64::from(row));
        Point::new(self.corner.x + self.width * f64::from(subject), y)
    }

    fn cell_at(&self, at: Point) -> Option<BeliefCell> {
        let column = ((at.x - self.corner.x) / self.width).floor();
        if !(0.0..f64::from(self.nodes)).contains(&column) {
            return None;
        }
        let subject = column as u32;
        if (self.corner.y..self.corner.y + self.truth).contains(&at.y) {
            return Some(BeliefCell { observer: None, subject });
        }
        let row = ((at.y - self.top()) / self.height).floor();
        let observer = (0.0..f64::from(self.rows)).contains(&row).then_some(row as u32)?;
        Some(BeliefCell { observer: Some(observer), subject })
    }
}

/// The picture in a sentence or two, for screen readers.
pub fn summary(snapshot: &Snapshot) -> String {
    let (agreeing, all) = snapshot.beliefs.agreement();
    let nodes = plural(snapshot.beliefs.nodes() as u64, "node");
    let running = plural(all as u64, "running node");
    if snapshot.beliefs.only_newest {
        let nodes = plural(snapshot.beliefs.nodes() as u64, "instance");
        let copies = if all == 1 { "1 copy".to_owned() } else { format!("{all} copies") };
        return match all - agreeing {
            _ if all == 0 => format!("{nodes}. No copy of the ring yet."),
            0 => format!("{nodes} in {copies}, which agree."),
            wrong => format!("{nodes}. {wrong} of {copies} differ from the newest."),
        };
    }
    match all - agreeing {
        _ if all == 0 => format!("{nodes}. None is running."),
        0 => format!("{nodes}. The view of every running node is correct ({running})."),
        1 => format!("{nodes}. 1 of {running} has a wrong view."),
        wrong => format!("{nodes}. {wrong} of {running} have a wrong view."),
    }
}
