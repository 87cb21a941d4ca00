//! The belief matrix: a table of what each node believes about every other node. Rows are observers, columns
//! are subjects, and the top row is the true state. The upper left half of a cell shows the ring, the lower
//! right half memberlist. Correct beliefs have muted colours, and wrong ones are highlighted.

mod cells;
mod pixels;
mod sentences;
mod tints;

pub use sentences::{describe, disagreements};

use super::cluster::NodeLabels;
use super::geometry::{Point, Size};
use super::interaction::{BeliefCell, Hover, Interaction};
use super::palette::Role;
use super::scene::{Anchor, Scene, Style};
use super::text_width::CHAR_WIDTH;
use crate::base::text::plural;
use crate::draw::snapshot::Snapshot;

/// Rows and columns of at least this size are labelled with node names.
const MIN_LABELLED_SIZE: f64 = 14.0;
/// Cells narrower than this are painted pixel by pixel.
const MIN_SIZE_FOR_SHAPES: f64 = 14.0;
const MAX_CELL_WIDTH: f64 = 118.0;
const MAX_CELL_HEIGHT: f64 = 54.0;
const MARGIN: f64 = 6.0;
/// Minimum height of the top row, which shows the true state.
const MIN_TRUTH_HEIGHT: f64 = 9.0;

/// Paints the belief matrix, and keeps its layout for hit testing.
#[derive(Debug, Clone, Default)]
pub struct BeliefMatrix {
    names: NodeLabels,
    grid: Grid,
    /// For each pixel column: its subject, and the position within that cell, from 0 to 1.
    pixel_columns: Vec<(u32, f32)>,
    /// For each pixel column, the first subject that it covers.
    first_subjects: Vec<u32>,
    /// The current row of cells as tint indices: ring, memberlist.
    codes: Vec<[u8; 2]>,
    /// For each observer, whether it has wrong beliefs. For each subject, whether any observer is wrong about it.
    mismatches: [Vec<bool>; 2],
}

/// The layout of the cells.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Grid {
    nodes: u32,
    /// Number of observers.
    rows: u32,
    /// The upper left corner of the top row.
    origin: Point,
    cell_width: f64,
    cell_height: f64,
    /// Height of the top row, which shows the true state.
    truth_height: f64,
    /// Space between the top row and the observers' rows.
    gap: f64,
}

impl BeliefMatrix {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn paint(&mut self, snapshot: &Snapshot, interaction: &Interaction, size: Size, scene: &mut Scene) {
        scene.clear();
        self.names.refresh(snapshot);
        let nodes = snapshot.beliefs.node_count().min(snapshot.nodes.len());
        let rows = snapshot.beliefs.observer_count().min(nodes);
        let label_lengths = (self.names.max_len(), snapshot.beliefs.truth_name().len());
        self.grid = Grid::fit((rows as u32, nodes as u32), label_lengths, size, scene.pixel_ratio);
        if nodes == 0 {
            scene.label(size.center(), Role::InkSoft, Anchor::Middle, format_args!("no nodes"));
            return;
        }
        if self.grid.has_shapes() {
            self.paint_cells(snapshot, scene);
        } else {
            self.paint_pixels(snapshot, scene);
            self.paint_outlines(snapshot, scene);
            self.paint_mismatch_markers(scene);
        }
        self.paint_highlights(snapshot, interaction, scene);
        self.paint_names(snapshot, interaction, size, scene);
    }

    /// The cell at a point, as last painted.
    pub fn hit_test(&self, point: Point) -> Option<BeliefCell> {
        self.grid.cell_at(point)
    }

    /// The upper left corner and size of a cell.
    pub fn cell_bounds(&self, cell: BeliefCell) -> (Point, Size) {
        let grid = self.grid;
        let height = if cell.observer.is_none() { grid.truth_height } else { grid.cell_height };
        (grid.cell_origin(cell.observer, cell.subject), Size { width: grid.cell_width, height })
    }

    /// Highlights the selected row and column, and the cell under the pointer.
    fn paint_highlights(&self, snapshot: &Snapshot, interaction: &Interaction, scene: &mut Scene) {
        let grid = self.grid;
        let outline = |scene: &mut Scene,
                       role: Role,
                       stroke_width: f64,
                       origin: Point,
                       rect_width: f64,
                       rect_height: f64| {
            let layer = scene.layer(role, Style::Stroke(stroke_width));
            layer.rect(Point::new(origin.x - 1.0, origin.y - 1.0), rect_width + 2.0, rect_height + 2.0);
        };
        let outline_row = |scene: &mut Scene, role: Role, stroke_width: f64, node: u32| {
            outline(
                scene,
                role,
                stroke_width,
                grid.cell_origin(Some(node), 0),
                grid.total_width(),
                grid.cell_height,
            );
        };
        if let Some(observer) = snapshot.observer.filter(|&node| node < grid.rows) {
            outline_row(scene, Role::Ink, 1.25, observer);
        }
        if let Some(node) = interaction.node.filter(|&node| node < grid.nodes) {
            if node < grid.rows {
                outline_row(scene, Role::Accent, 2.0, node);
            }
            let top = grid.cell_origin(None, node);
            outline(scene, Role::Accent, 2.0, top, grid.cell_width, grid.bottom() - top.y);
        }
        if let Some(Hover::Cell(cell)) = interaction.hover
            && cell.subject < grid.nodes
        {
            let (origin, size) = self.cell_bounds(cell);
            let min_size = 5.0_f64;
            let (width, height) = (size.width.max(min_size), size.height.max(min_size));
            outline(scene, Role::Surface, 4.0, origin, width, height);
            outline(scene, Role::Ink, 2.0, origin, width, height);
        }
    }

    fn paint_names(&self, snapshot: &Snapshot, interaction: &Interaction, size: Size, scene: &mut Scene) {
        let grid = self.grid;
        let hovered = match interaction.hover {
            Some(Hover::Cell(cell)) => (cell.observer, Some(cell.subject)),
            _ => (interaction.hovered_node(), interaction.hovered_node()),
        };
        let (label_rows, label_columns) =
            (grid.cell_height >= MIN_LABELLED_SIZE, grid.cell_width >= MIN_LABELLED_SIZE);
        let label_right = grid.origin.x - 7.0;
        let truth_label_pos = Point::new(label_right, grid.origin.y + grid.truth_height / 2.0);
        scene
            .label(truth_label_pos, Role::Ink, Anchor::End, format_args!("{}", snapshot.beliefs.truth_name()))
            .strong = true;
        for node in 0..grid.nodes {
            let name = self.names.get(node);
            let text_width = name.chars().count() as f64 * CHAR_WIDTH;
            let is_this_node = |other: Option<u32>| other == Some(node);
            let (row_hovered, column_hovered) = (is_this_node(hovered.0), is_this_node(hovered.1));
            let selected = is_this_node(interaction.node);
            if node < grid.rows && (label_rows || row_hovered || selected) {
                let at = grid.cell_origin(Some(node), 0);
                let y = (at.y + grid.cell_height / 2.0).clamp(MARGIN, (size.height - MARGIN).max(MARGIN));
                let at = Point::new(label_right, y);
                let has_view = snapshot.beliefs.row(node).is_some();
                let role = if has_view || row_hovered { Role::Ink } else { Role::InkSoft };
                // If there is no room to the left, the name is drawn over the cells.
                let fits = text_width <= label_right;
                let (at, anchor) =
                    if fits { (at, Anchor::End) } else { (Point::new(MARGIN, at.y), Anchor::Start) };
                let label = scene.label(at, role, anchor, format_args!("{name}"));
                (label.strong, label.halo) = (row_hovered || selected, !fits || !label_rows);
            }
            if label_columns || column_hovered || selected {
                let at = grid.cell_origin(None, node);
                let x = at.x + grid.cell_width / 2.0;
                let is_too_wide = text_width + 4.0 > grid.cell_width;
                let is_horizontal = !label_columns || !is_too_wide;
                let anchor = if is_horizontal { Anchor::Middle } else { Anchor::Start };
                let half_width = text_width / 2.0 + MARGIN;
                let x = if label_columns {
                    x
                } else {
                    x.clamp(half_width, (size.width - half_width).max(half_width))
                };
                let at = Point::new(x, at.y - if is_horizontal { 11.0 } else { 6.0 });
                let label = scene.label(at, Role::Ink, anchor, format_args!("{name}"));
                (label.strong, label.halo) = (column_hovered || selected, !label_columns);
                label.upwards = !is_horizontal;
            }
        }
    }
}

impl Grid {
    /// Lays out a grid with room for the labels. `max_name_len` and `truth_name_len` are in characters.
    fn fit(
        (rows, nodes): (u32, u32),
        (max_name_len, truth_name_len): (usize, usize),
        size: Size,
        pixel_ratio: f64,
    ) -> Self {
        if nodes == 0 {
            return Self::default();
        }
        // With few observers of many nodes, rows are as tall as possible, whatever the shape of the cells.
        let is_flat = rows * 3 < nodes;
        let (name_width, truth_name_width) =
            (max_name_len as f64 * CHAR_WIDTH, truth_name_len as f64 * CHAR_WIDTH);
        let left = (name_width.max(truth_name_width) + 14.0).min(size.width * 0.34);
        let cell_width_for =
            |left: f64| ((size.width - left - MARGIN) / f64::from(nodes)).min(MAX_CELL_WIDTH);
        let gap = 7.0;
        let cell_height_for = |top: f64| {
            let available = size.height - top - gap - MARGIN;
            let equal_height = available / f64::from(rows + 1);
            let height = if equal_height < MIN_TRUTH_HEIGHT {
                (available - MIN_TRUTH_HEIGHT) / f64::from(rows.max(1))
            } else {
                equal_height
            };
            height.clamp(0.0, MAX_CELL_HEIGHT)
        };
        let has_horizontal_labels = cell_width_for(left) >= name_width + 4.0;
        let top = if has_horizontal_labels {
            26.0
        } else if cell_width_for(left) < MIN_LABELLED_SIZE {
            24.0
        } else {
            (name_width + 12.0).min(size.height * 0.3)
        };
        let (mut width, mut height) = (cell_width_for(left), cell_height_for(top));
        let has_labels = height >= MIN_LABELLED_SIZE && (width >= MIN_LABELLED_SIZE || is_flat);
        if !has_labels {
            // Square cells, with just enough room for the names.
            let left = truth_name_width + 14.0;
            width = cell_width_for(left).min(cell_height_for(24.0));
            height = width;
        }
        if !is_flat {
            (width, height) = (width.min(height * 2.4), height.min(width * 1.4));
        }
        let (left, top) = if has_labels { (left, top) } else { (truth_name_width + 14.0, 24.0) };
        let truth_height = height.max(MIN_TRUTH_HEIGHT);
        let total = (width * f64::from(nodes), truth_height + gap + height * f64::from(rows));
        let centered_start = |available: f64, used: f64, margin: f64| {
            margin + ((available - margin - MARGIN - used) / 2.0).max(0.0)
        };
        // Aligned to screen pixels, so that images and shapes match.
        let snap_to_pixel = |length: f64| (length * pixel_ratio).round() / pixel_ratio;
        // Centred with its names, slightly above the middle.
        let x = left + (centered_start(size.width, total.0, left) - left).min(size.width);
        let y = top + ((centered_start(size.height, total.1, top) - top) * 0.6).max(0.0);
        Self {
            nodes,
            rows,
            origin: Point::new(snap_to_pixel(x), snap_to_pixel(y)),
            cell_width: width,
            cell_height: height,
            truth_height: snap_to_pixel(truth_height),
            gap,
        }
    }

    fn has_shapes(&self) -> bool {
        self.cell_width.min(self.cell_height) >= MIN_SIZE_FOR_SHAPES
    }

    fn total_width(&self) -> f64 {
        self.cell_width * f64::from(self.nodes)
    }

    /// Where the observers' rows start.
    fn top(&self) -> f64 {
        self.origin.y + self.truth_height + self.gap
    }

    fn bottom(&self) -> f64 {
        self.top() + self.cell_height * f64::from(self.rows)
    }

    /// A cell's upper left corner.
    fn cell_origin(&self, observer: Option<u32>, subject: u32) -> Point {
        let y = observer.map_or(self.origin.y, |row| self.top() + self.cell_height * f64::from(row));
        Point::new(self.origin.x + self.cell_width * f64::from(subject), y)
    }

    fn cell_at(&self, point: Point) -> Option<BeliefCell> {
        let column = ((point.x - self.origin.x) / self.cell_width).floor();
        if !(0.0..f64::from(self.nodes)).contains(&column) {
            return None;
        }
        let subject = column as u32;
        if (self.origin.y..self.origin.y + self.truth_height).contains(&point.y) {
            return Some(BeliefCell { observer: None, subject });
        }
        let row = ((point.y - self.top()) / self.cell_height).floor();
        let observer = (0.0..f64::from(self.rows)).contains(&row).then_some(row as u32)?;
        Some(BeliefCell { observer: Some(observer), subject })
    }
}

/// Describes the matrix in a sentence or two, for screen readers.
pub fn summary(snapshot: &Snapshot) -> String {
    let (agreeing, total) = snapshot.beliefs.agreement();
    let nodes = plural(snapshot.beliefs.node_count() as u64, "node");
    let running = plural(total as u64, "running node");
    if snapshot.beliefs.only_newest {
        let nodes = plural(snapshot.beliefs.node_count() as u64, "instance");
        let copies = if total == 1 { "1 copy".to_owned() } else { format!("{total} copies") };
        return match total - agreeing {
            _ if total == 0 => format!("{nodes}. No copy of the ring yet."),
            0 => format!("{nodes} in {copies}, which agree."),
            wrong => format!("{nodes}. {wrong} of {copies} differ from the newest."),
        };
    }
    match total - agreeing {
        _ if total == 0 => format!("{nodes}. None is running."),
        0 => format!("{nodes}. The view of every running node is correct ({running})."),
        1 => format!("{nodes}. 1 of {running} has a wrong view."),
        wrong => format!("{nodes}. {wrong} of {running} have a wrong view."),
    }
}

#[doc(hidden)]
pub use crate::compat::in_draw_beliefs::*;
