//! The belief matrix: a table of what each node believes about every other node. Rows are observers, columns
//! are subjects, and the top row is the true state. A cell says what the ring shows and, below
//! it, anything unusual in memberlist. Correct beliefs have muted colours, and wrong ones are highlighted.

mod cells;
mod pixels;
mod sentences;
mod tints;
mod words;

use ringside_engine::base::text::{format_count, plural};
use ringside_engine::dskit::memberlist::MemberState;
pub use sentences::{describe_cell, describe_wrong_beliefs};

use super::cluster::{NodeLabels, summarize_nodes};
use super::geometry::{Point, Size};
use super::interaction::{BeliefCell, Hover, Interaction};
use super::palette::Role;
use super::scene::{Anchor, Scene, Style};
use super::text_width::{CHAR_WIDTH, text_width};
use crate::snapshot::Snapshot;

/// The top row shows the true state.
const TOP_ROW_LABEL: &str = "truth";
/// Rows and columns of at least this size are labelled with node names.
const MIN_LABELLED_SIZE: f64 = 14.0;
/// Cells narrower than this are painted pixel by pixel.
const MIN_SIZE_FOR_SHAPES: f64 = 14.0;
const MAX_CELL_WIDTH: f64 = 140.0;
const MAX_CELL_HEIGHT: f64 = 72.0;
const MARGIN: f64 = 6.0;
/// The room for the headline above the matrix, and the lowest canvas that has one.
const HEADLINE_HEIGHT: f64 = 48.0;
const MIN_HEIGHT_FOR_HEADLINE: f64 = 250.0;
/// More nodes than this have cells without words, which say nothing while they are all alike.
const MAX_NODES_IF_ALL_AGREE: usize = 16;
/// The space for an axis title, above and to the left of the node names.
const TITLE_SPACE: f64 = 18.0;
/// A canvas with a shorter side needs all its space for the cells.
const MIN_SIDE_FOR_TITLES: f64 = 200.0;
/// The top row shows the true state, so it stays visible even when the other rows are tiny.
const MIN_TOP_ROW_HEIGHT: f64 = 9.0;

/// Paints the belief matrix, and keeps its layout for hit testing.
#[derive(Debug, Clone, Default)]
pub struct BeliefMatrix {
    labels: NodeLabels,
    grid: Grid,
    /// For each pixel column: its subject, and the position within that cell, from 0 to 1.
    pixel_columns: Vec<(u32, f32)>,
    /// For each pixel column, the first subject that it covers, followed by one more entry that ends the last
    /// column's range.
    first_subjects: Vec<u32>,
    /// The tint indices of the row that is being painted, as `[ring, memberlist]` for each cell.
    row_tints: Vec<[u8; 2]>,
    /// `[by_observer, by_subject]`: whether each observer has a wrong belief, and whether any observer is
    /// wrong about each subject.
    mismatches: [Vec<bool>; 2],
}

/// The layout of the cells.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Grid {
    /// The number of subjects, one per column.
    node_count: u32,
    /// The number of observers, one per row below the top row.
    row_count: u32,
    /// The upper left corner of the top row.
    origin: Point,
    /// The upper left corner of the node names.
    names_origin: Point,
    cell_width: f64,
    cell_height: f64,
    top_row_height: f64,
    /// Space between the top row and the observers' rows.
    gap: f64,
}

impl BeliefMatrix {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn paint(&mut self, snapshot: &Snapshot, interaction: &Interaction, size: Size, scene: &mut Scene) {
        scene.clear();
        self.labels.refresh(snapshot);
        let node_count = snapshot.beliefs.node_count().min(snapshot.nodes.len());
        let row_count = snapshot.beliefs.observer_count().min(node_count);
        let label_lengths = (self.labels.max_len(), TOP_ROW_LABEL.len());
        let has_titles = size.width.min(size.height) >= MIN_SIDE_FOR_TITLES;
        let inset = if has_titles { TITLE_SPACE } else { 0.0 };
        let has_headline = size.height >= MIN_HEIGHT_FOR_HEADLINE;
        let top = if has_headline { HEADLINE_HEIGHT } else { 0.0 };
        let room = Size { height: size.height - top - top / 4.0, ..size };
        self.grid =
            Grid::fit((row_count as u32, node_count as u32), label_lengths, room, inset, scene.pixel_ratio);
        self.grid.origin.y += top;
        self.grid.names_origin.y += top;
        if node_count == 0 {
            scene.add_text(size.center(), Role::InkSoft, Anchor::Middle, "no nodes");
            return;
        }
        if has_headline && !self.paint_headline(snapshot, size, scene) {
            self.grid = Grid::default();
            return;
        }
        if self.grid.is_drawn_as_shapes() {
            self.paint_cells(snapshot, scene);
        } else {
            self.paint_pixels(snapshot, scene);
            self.paint_outlines(snapshot, scene);
            self.paint_mismatch_markers(scene);
        }
        self.paint_highlights(snapshot, interaction, scene);
        self.paint_names(snapshot, interaction, size, scene);
        if has_titles {
            self.paint_axis_titles(scene);
        }
    }

    /// Says whether the nodes agree. Returns whether the matrix has anything to add.
    fn paint_headline(&self, snapshot: &Snapshot, size: Size, scene: &mut Scene) -> bool {
        scene.ground = Role::Ground;
        let (agreeing_count, running_count) = snapshot.beliefs.agreement_counts();
        let [wrong, running] =
            [running_count - agreeing_count, running_count].map(|count| format_count(count as u64));
        let headline = match (running_count, running_count - agreeing_count) {
            (0, _) => "No pod is running".to_owned(),
            (1, 0) => "Only one pod is running".to_owned(),
            (2, 0) => "Both running pods agree".to_owned(),
            (_, 0) => format!("All {running} running pods agree"),
            _ if let Some((node, count)) = unnoticed_death(snapshot) => {
                format!(
                    "{} of {running} have yet to declare {} dead",
                    format_count(count as u64),
                    snapshot.node_name(node)
                )
            }
            (_, 1) => format!("1 of {running} pods has a wrong view"),
            _ => format!("{wrong} of {running} pods have a wrong view"),
        };
        let is_enough = agreeing_count == running_count && running_count > MAX_NODES_IF_ALL_AGREE;
        let Point { x, y } = size.center();
        let y = if is_enough { y - 40.0 } else { self.grid.names_origin.y - TITLE_SPACE - 22.0 };
        let label = scene.add_label(Point::new(x, y), Role::Ink, Anchor::Middle, format_args!("{headline}"));
        let fitting_size = ((size.width - MARGIN) / text_width(&headline, 1.0, true)).floor();
        (label.size, label.strong) = (fitting_size.min(if is_enough { 24.0 } else { 17.0 }), true);
        if is_enough {
            let summary = summarize_nodes(snapshot);
            let details = [summary.as_str(), "Kill one to see the news spread."];
            for (text, y) in details.into_iter().zip([y + 36.0, y + 60.0]) {
                scene.add_text(Point::new(x, y), Role::InkSoft, Anchor::Middle, text).size = 14.0;
            }
        }
        !is_enough
    }

    fn paint_axis_titles(&self, scene: &mut Scene) {
        let grid = self.grid;
        let above =
            Point::new(grid.origin.x + grid.total_width() / 2.0, grid.names_origin.y - TITLE_SPACE / 2.0);
        scene.add_text(above, Role::InkSoft, Anchor::Middle, "About which pod");
        let beside =
            Point::new(grid.names_origin.x - TITLE_SPACE / 2.0, grid.origin.y.midpoint(grid.bottom()));
        scene.add_text(beside, Role::InkSoft, Anchor::Middle, "Who believes").upwards = true;
    }

    /// The cell at a point, as last painted.
    pub fn hit_test(&self, point: Point) -> Option<BeliefCell> {
        self.grid.cell_at(point)
    }

    /// The upper left corner and size of a cell.
    pub(crate) fn cell_bounds(&self, cell: BeliefCell) -> (Point, Size) {
        let grid = self.grid;
        let height = if cell.observer.is_none() { grid.top_row_height } else { grid.cell_height };
        (grid.cell_origin(cell.observer, cell.subject), Size { width: grid.cell_width, height })
    }

    /// Highlights the selected row and column, and the cell under the pointer.
    fn paint_highlights(&self, snapshot: &Snapshot, interaction: &Interaction, scene: &mut Scene) {
        let grid = self.grid;
        let mut outline = |role: Role, stroke_width: f64, origin: Point, width: f64, height: f64| {
            let layer = scene.add_layer(role, Style::Stroke(stroke_width));
            layer.rect(origin.offset(-1.0, -1.0), width + 2.0, height + 2.0);
        };
        let row_origin = |node: u32| grid.cell_origin(Some(node), 0);
        if let Some(observer) = snapshot.observer.filter(|&node| node < grid.row_count) {
            outline(Role::Ink, 1.25, row_origin(observer), grid.total_width(), grid.cell_height);
        }
        if let Some(node) = interaction.node.filter(|&node| node < grid.node_count) {
            if node < grid.row_count {
                outline(Role::Accent, 2.0, row_origin(node), grid.total_width(), grid.cell_height);
            }
            let column_origin = grid.cell_origin(None, node);
            outline(Role::Accent, 2.0, column_origin, grid.cell_width, grid.bottom() - column_origin.y);
        }
        if let Some(Hover::Cell(cell)) = interaction.hover
            && cell.subject < grid.node_count
        {
            let (origin, size) = self.cell_bounds(cell);
            let min_size = 5.0_f64;
            let (width, height) = (size.width.max(min_size), size.height.max(min_size));
            outline(Role::Surface, 4.0, origin, width, height);
            outline(Role::Ink, 2.0, origin, width, height);
        }
    }

    fn paint_names(&self, snapshot: &Snapshot, interaction: &Interaction, size: Size, scene: &mut Scene) {
        let grid = self.grid;
        let hovered = match interaction.hover {
            Some(Hover::Cell(cell)) => (cell.observer, Some(cell.subject)),
            _ => (interaction.hovered_node(), interaction.hovered_node()),
        };
        let (has_row_labels, has_column_labels) =
            (grid.cell_height >= MIN_LABELLED_SIZE, grid.cell_width >= MIN_LABELLED_SIZE);
        let label_right = grid.origin.x - 7.0;
        let top_row_label_pos = Point::new(label_right, grid.origin.y + grid.top_row_height / 2.0);
        scene.add_text(top_row_label_pos, Role::Ink, Anchor::End, TOP_ROW_LABEL).strong = true;
        for node in 0..grid.node_count {
            let name = self.labels.get(node);
            let text_width = name.chars().count() as f64 * CHAR_WIDTH;
            let is_this_node = |other: Option<u32>| other == Some(node);
            let (row_hovered, column_hovered) = (is_this_node(hovered.0), is_this_node(hovered.1));
            let is_selected = is_this_node(interaction.node);
            if node < grid.row_count && (has_row_labels || row_hovered || is_selected) {
                let cell_origin = grid.cell_origin(Some(node), 0);
                let y = (cell_origin.y + grid.cell_height / 2.0)
                    .clamp(MARGIN, (size.height - MARGIN).max(MARGIN));
                let has_view = snapshot.beliefs.row(node).is_some();
                let role = if has_view || row_hovered { Role::Ink } else { Role::InkSoft };
                // If there is no room to the left, the name is drawn over the cells.
                let name_fits = text_width <= label_right;
                let (x, anchor) =
                    if name_fits { (label_right, Anchor::End) } else { (MARGIN, Anchor::Start) };
                let label = scene.add_text(Point::new(x, y), role, anchor, name);
                (label.strong, label.halo) = (row_hovered || is_selected, !name_fits || !has_row_labels);
            }
            if has_column_labels || column_hovered || is_selected {
                let cell_origin = grid.cell_origin(None, node);
                let x = cell_origin.x + grid.cell_width / 2.0;
                let is_too_wide = text_width + 4.0 > grid.cell_width;
                let is_horizontal = !has_column_labels || !is_too_wide;
                let anchor = if is_horizontal { Anchor::Middle } else { Anchor::Start };
                let half_width = text_width / 2.0 + MARGIN;
                let x = if has_column_labels {
                    x
                } else {
                    x.clamp(half_width, (size.width - half_width).max(half_width))
                };
                let position = Point::new(x, cell_origin.y - if is_horizontal { 11.0 } else { 6.0 });
                let label = scene.add_text(position, Role::Ink, anchor, name);
                (label.strong, label.halo) = (column_hovered || is_selected, !has_column_labels);
                label.upwards = !is_horizontal;
            }
        }
    }
}

/// The first node that is down, with the number of observers whose memberlist still counts on it.
fn unnoticed_death(snapshot: &Snapshot) -> Option<(u32, usize)> {
    let beliefs = &snapshot.beliefs;
    let mut dead =
        (0..).zip(beliefs.true_states()).filter(|(_, state)| state.member == Some(MemberState::Dead));
    dead.find_map(|(node, state)| {
        let rows = (0..beliefs.observer_count() as u32).filter_map(|observer| beliefs.row(observer));
        let count = rows.filter(|row| !row[node as usize].member_agrees_with(*state)).count();
        (count > 0).then_some((node, count))
    })
}

impl Grid {
    /// Lays out a grid with room for the labels. `max_name_len` and `top_label_len` are in characters.
    /// `inset` is kept free at the top and on the left.
    fn fit(
        (row_count, node_count): (u32, u32),
        (max_name_len, top_label_len): (usize, usize),
        size: Size,
        inset: f64,
        pixel_ratio: f64,
    ) -> Self {
        if node_count == 0 {
            return Self::default();
        }
        let size = Size { width: size.width - inset, height: size.height - inset };
        // A grid with far fewer observers than nodes is flat: its rows are as tall as possible, whatever that
        // does to the cells' aspect ratio.
        let is_flat = row_count * 3 < node_count;
        let (name_width, top_label_width) =
            (max_name_len as f64 * CHAR_WIDTH, top_label_len as f64 * CHAR_WIDTH);
        let left_margin = (name_width.max(top_label_width) + 14.0).min(size.width * 0.34);
        let cell_width_for = |left_margin: f64| {
            ((size.width - left_margin - MARGIN) / f64::from(node_count)).min(MAX_CELL_WIDTH)
        };
        let gap = 7.0;
        let cell_height_for = |top_margin: f64| {
            let available = size.height - top_margin - gap - MARGIN;
            let equal_height = available / f64::from(row_count + 1);
            let height = if equal_height < MIN_TOP_ROW_HEIGHT {
                (available - MIN_TOP_ROW_HEIGHT) / f64::from(row_count.max(1))
            } else {
                equal_height
            };
            height.clamp(0.0, MAX_CELL_HEIGHT)
        };
        let has_horizontal_labels = cell_width_for(left_margin) >= name_width + 4.0;
        let top_margin = if has_horizontal_labels {
            26.0
        } else if cell_width_for(left_margin) < MIN_LABELLED_SIZE {
            24.0
        } else {
            (name_width + 12.0).min(size.height * 0.3)
        };
        let (mut width, mut height) = (cell_width_for(left_margin), cell_height_for(top_margin));
        let has_labels = height >= MIN_LABELLED_SIZE && (width >= MIN_LABELLED_SIZE || is_flat);
        if !has_labels {
            // Without node labels, cells are square and only the top row's label needs room.
            let left_margin = top_label_width + 14.0;
            width = cell_width_for(left_margin).min(cell_height_for(24.0));
            height = width;
        }
        if !is_flat {
            (width, height) = (width.min(height * 2.4), height.min(width * 1.4));
        }
        let (left_margin, top_margin) =
            if has_labels { (left_margin, top_margin) } else { (top_label_width + 14.0, 24.0) };
        let top_row_height = height.max(MIN_TOP_ROW_HEIGHT);
        let total_size =
            (width * f64::from(node_count), top_row_height + gap + height * f64::from(row_count));
        let centered_start = |available: f64, used: f64, margin: f64| {
            margin + ((available - margin - MARGIN - used) / 2.0).max(0.0)
        };
        // Aligned to screen pixels, so that images and shapes match.
        let snap_to_pixel = |length: f64| (length * pixel_ratio).round() / pixel_ratio;
        // Centre the grid together with its labels, slightly above the middle of the canvas.
        let x = inset + centered_start(size.width, total_size.0, left_margin);
        let y =
            inset + top_margin + (centered_start(size.height, total_size.1, top_margin) - top_margin) * 0.6;
        Self {
            node_count,
            row_count,
            origin: Point::new(snap_to_pixel(x), snap_to_pixel(y)),
            names_origin: Point::new(x - left_margin, y - top_margin),
            cell_width: width,
            cell_height: height,
            top_row_height: snap_to_pixel(top_row_height),
            gap,
        }
    }

    fn is_drawn_as_shapes(&self) -> bool {
        self.cell_width.min(self.cell_height) >= MIN_SIZE_FOR_SHAPES
    }

    fn total_width(&self) -> f64 {
        self.cell_width * f64::from(self.node_count)
    }

    /// The y coordinate at which the observers' rows start.
    fn body_top(&self) -> f64 {
        self.origin.y + self.top_row_height + self.gap
    }

    fn bottom(&self) -> f64 {
        self.body_top() + self.cell_height * f64::from(self.row_count)
    }

    /// A cell's upper left corner.
    fn cell_origin(&self, observer: Option<u32>, subject: u32) -> Point {
        let y = observer.map_or(self.origin.y, |row| self.body_top() + self.cell_height * f64::from(row));
        Point::new(self.origin.x + self.cell_width * f64::from(subject), y)
    }

    fn cell_at(&self, point: Point) -> Option<BeliefCell> {
        let column = ((point.x - self.origin.x) / self.cell_width).floor();
        if !(0.0..f64::from(self.node_count)).contains(&column) {
            return None;
        }
        let subject = column as u32;
        if (self.origin.y..self.origin.y + self.top_row_height).contains(&point.y) {
            return Some(BeliefCell { observer: None, subject });
        }
        let row = ((point.y - self.body_top()) / self.cell_height).floor();
        let observer = (0.0..f64::from(self.row_count)).contains(&row).then_some(row as u32)?;
        Some(BeliefCell { observer: Some(observer), subject })
    }
}

/// Describes the matrix in a sentence or two, for screen readers.
pub fn describe_matrix(snapshot: &Snapshot) -> String {
    let (agreeing_count, observer_count) = snapshot.beliefs.agreement_counts();
    let nodes_text = plural(snapshot.beliefs.node_count() as u64, "node");
    let running_text = plural(observer_count as u64, "running node");
    match observer_count - agreeing_count {
        _ if observer_count == 0 => format!("{nodes_text}. None is running."),
        0 => format!("{nodes_text}. The view of every running node is correct ({running_text})."),
        1 => format!("{nodes_text}. 1 of {running_text} has a wrong view."),
        wrong_count => format!("{nodes_text}. {wrong_count} of {running_text} have a wrong view."),
    }
}
