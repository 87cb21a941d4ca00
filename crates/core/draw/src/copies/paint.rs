//! Lays out and paints the rows of one stream.

use std::ops::Range;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::lines::LineState;

use super::glyph::{paint_bar, paint_cells, paint_icon, state_role, tint};
use super::grid::{Answer, COLUMN_COUNT, Cell, Copies, Mark, Place, Row};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::space_time::band::label_width;

const MAX_WIDTH: f64 = 1_040.0;
const MIN_WIDTH_FOR_NOTES: f64 = 620.0;
const ROWS_TOP: f64 = 36.0;
const MIN_ROW_HEIGHT: f64 = 15.0;
const LEGEND_LINE_HEIGHT: f64 = 20.0;

#[derive(Debug, Clone, Copy)]
pub struct Layout {
    pub width: f64,
    /// The edges of the columns.
    pub left: f64,
    pub right: f64,
    row_height: f64,
}

impl Layout {
    pub fn new(width: f64) -> Self {
        let width = width.clamp(240.0, MAX_WIDTH);
        let margin = (width * 0.16).clamp(136.0, 150.0);
        let (left, right) =
            if width >= MIN_WIDTH_FOR_NOTES { (margin, width - margin - 8.0) } else { (88.0, width - 5.0) };
        Self { width, left, right, row_height: ((right - left) / COLUMN_COUNT as f64 + 5.0).max(20.0) }
    }

    /// Lowers the rows until they have saved `excess`, as far as they stay legible.
    pub(super) fn squeezed(self, excess: f64, row_count: usize) -> Self {
        Self {
            row_height: (self.row_height - excess.max(0.0) / row_count as f64).max(MIN_ROW_HEIGHT),
            ..self
        }
    }

    pub fn is_wide(self) -> bool {
        self.width >= MIN_WIDTH_FOR_NOTES
    }

    /// Includes the room between two answers. In a narrow picture, that has the status.
    pub fn answer_height(self) -> f64 {
        if self.is_wide() { 58.0 } else { 62.0 }
    }

    fn box_height(self) -> f64 {
        if self.is_wide() { 52.0 } else { 40.0 }
    }

    fn pitch(self) -> f64 {
        (self.right - self.left) / COLUMN_COUNT as f64
    }

    fn edge(self, column: usize) -> f64 {
        self.left + self.pitch() * column as f64
    }

    fn centers(self, columns: Range<usize>, y: f64) -> Vec<Point> {
        columns.map(|column| Point::new(self.edge(column) + self.pitch() / 2.0, y)).collect()
    }

    fn font_size(self) -> f64 {
        if self.is_wide() { 13.5 } else { 11.5 }
    }
}

/// Each run of equal values, with its columns.
fn runs<T: PartialEq + Copy>(values: &[T]) -> impl Iterator<Item = (Range<usize>, T)> {
    values.chunk_by(PartialEq::eq).scan(0, |end, run| {
        *end += run.len();
        Some((*end - run.len()..*end, run[0]))
    })
}

impl Copies {
    /// Returns the height that it took.
    pub fn paint(&self, layout: Layout, scene: &mut Scene) -> f64 {
        scene.ground = Role::Ground;
        let rows_bottom = ROWS_TOP + layout.row_height * self.rows.len() as f64;
        let answer_top = |index: usize| rows_bottom + 12.0 + layout.answer_height() * index as f64;
        let states: Vec<_> = self.lines.iter().map(|line| line.state()).collect();
        for (columns, state) in runs(&states) {
            if let Some(state @ (LineState::Hidden | LineState::Lost)) = state {
                let corner = Point::new(layout.edge(columns.start), ROWS_TOP);
                let width = layout.pitch() * columns.len() as f64;
                tint(state, scene, |layer| layer.rect(corner, width, answer_top(0) - ROWS_TOP));
            }
        }
        self.paint_marks(layout, rows_bottom, scene);
        for (index, row) in self.rows.iter().enumerate() {
            self.paint_row(row, layout, ROWS_TOP + layout.row_height * (index as f64 + 0.5), scene);
        }
        for (index, answer) in self.answers.iter().enumerate() {
            paint_answer(answer, layout, answer_top(index), scene);
        }
        self.paint_legend(layout, answer_top(self.answers.len()) + 4.0, scene)
    }

    fn paint_marks(&self, layout: Layout, bottom: f64, scene: &mut Scene) {
        let mut taken: Vec<Range<f64>> = Vec::new();
        let mut place = |x: f64, text: &str| {
            let width = label_width(text) + 8.0;
            // A label may move aside for as long as it stays above its mark.
            let starts =
                [0.5, 0.05, 0.95].map(|share| (x - width * share).min(layout.width - width).max(0.0));
            let start = starts.into_iter().find(|start| {
                taken.iter().all(|other| other.end <= *start || start + width <= other.start)
            })?;
            taken.push(start..start + width);
            Some(Point::new(start + width / 2.0, 14.0))
        };
        for Mark { at, name, full_text } in &self.marks {
            let text = if layout.is_wide() { full_text } else { *name };
            let second = at.since(Instant::START).as_secs() as i64;
            let x = layout.edge(self.lines.partition_point(|line| line.second <= second));
            let Some(center) = place(x, text) else { continue };
            scene.add_text(center, Role::Ink, Anchor::Middle, text).size = layout.font_size().min(12.5);
            scene
                .add_layer(Role::LineStrong, Style::Stroke(1.0))
                .line(Point::new(x, 28.0), Point::new(x, bottom));
            scene.add_layer(Role::Ink, Style::Fill).disc(Point::new(x, 28.0), 2.5);
        }
        for (x, text) in [(layout.left + 30.0, "older lines"), (layout.right - 20.0, "newer")] {
            if let Some(center) = place(x, text) {
                scene.add_text(center, Role::InkSoft, Anchor::Middle, text).size = 11.0;
            }
        }
    }

    fn paint_row(&self, row: &Row, layout: Layout, y: f64, scene: &mut Scene) {
        let radius = if layout.is_wide() { (layout.row_height / 2.0 - 1.5).min(11.0) } else { 4.0 };
        paint_icon(row, Point::new(radius + 1.0, y), radius, scene);
        let name_x = 2.6 * radius + 2.0;
        let ink =
            if matches!(row.place, Place::OtherPods | Place::Total) { Role::InkSoft } else { Role::Ink };
        let name = keep_end(&row.name, ((layout.left - name_x) / (0.53 * layout.font_size())) as usize);
        scene.add_text(Point::new(name_x, y), ink, Anchor::Start, &name).size = layout.font_size();
        if layout.is_wide() {
            scene.add_text(Point::new(layout.right + 20.0, y), Role::InkSoft, Anchor::Start, &row.note);
        }
        let most = row.cells.iter().filter(|cell| **cell != Cell::Blank).max();
        let looks = row.cells.iter().zip(&self.lines).map(|(cell, line)| {
            let role = match cell {
                Cell::Gone if line.state() == Some(LineState::Lost) => Role::Bad,
                Cell::Gone => Role::LineStrong,
                Cell::Count(_) if Some(cell) < most => Role::Ink,
                Cell::Count(_) => Role::InkSoft,
                _ => row.role,
            };
            (*cell, role)
        });
        let side = layout.pitch().min(layout.row_height) * 0.8;
        for (columns, (cell, role)) in runs(&looks.collect::<Vec<_>>()) {
            paint_cells(cell, &layout.centers(columns, y), side, role, scene);
        }
    }

    /// Explains the shapes that are in the picture, and returns its lower edge.
    fn paint_legend(&self, layout: Layout, top: f64, scene: &mut Scene) -> f64 {
        let start = if layout.is_wide() { layout.left } else { 2.0 };
        let mut cursor = Point::new(start, top + LEGEND_LINE_HEIGHT / 2.0);
        let mut add_item = |text: &str, role: Role, scene: &mut Scene| {
            let width = 0.95 * label_width(text) + 38.0;
            if cursor.x + width - 8.0 > layout.width {
                cursor = Point::new(start, cursor.y + LEGEND_LINE_HEIGHT);
            }
            scene.add_text(cursor.offset(20.0, 0.0), role, Anchor::Start, text);
            cursor.x += width;
            cursor.offset(7.0 - width, 0.0)
        };
        let mut answered = self.answers.iter().flat_map(|answer| &answer.result);
        if answered.any(|states| states.contains(&Some(LineState::SometimesHidden))) {
            let text = match self.count(LineState::SometimesHidden) {
                0 => "sometimes hidden".to_owned(),
                count => format!("{count} sometimes hidden"),
            };
            let center = add_item(&text, Role::Warn, scene);
            paint_bar(LineState::SometimesHidden, center, Size { width: 9.0, height: 15.0 }, scene);
        }
        let explained = [
            Cell::Accepted,
            Cell::Waiting,
            Cell::Resent,
            Cell::Dropped,
            Cell::Memory,
            Cell::Unreached,
            Cell::Wal,
            Cell::Unindexed,
            Cell::IndexLost,
            Cell::Gone,
            Cell::Missed,
        ];
        for cell in explained {
            if let Some(row) = self.rows.iter().find(|row| row.cells.contains(&cell)) {
                let center = add_item(cell.label(), Role::InkSoft, scene);
                paint_cells(
                    cell,
                    &[center],
                    13.0,
                    if cell == Cell::Gone { Role::LineStrong } else { row.role },
                    scene,
                );
            }
        }
        cursor.y + LEGEND_LINE_HEIGHT / 2.0
    }
}

fn paint_answer(answer: &Answer, layout: Layout, top: f64, scene: &mut Scene) {
    let height = layout.box_height();
    let padding = if layout.is_wide() { 7.0 } else { 4.0 };
    for (role, style) in [(Role::Surface, Style::Fill), (Role::Line, Style::Stroke(1.0))] {
        let width = layout.right - layout.left + 2.0 * padding;
        scene.add_layer(role, style).rect_with_radius(
            Point::new(layout.left - padding, top),
            width,
            height,
            7.0,
        );
    }
    let y = top + height / 2.0;
    label_answer(answer, layout, y, scene);
    let states = match &answer.result {
        Ok(states) => states,
        Err(error) => {
            let center = Point::new(layout.left.midpoint(layout.right), y);
            scene.add_text(center, Role::Bad, Anchor::Middle, error).size = layout.font_size() - 0.5;
            return;
        }
    };
    let bar = Size { width: layout.pitch() * 0.56, height: height - 16.0 };
    for (columns, state) in runs(states) {
        let Some(state) = state else { continue };
        if state <= LineState::SometimesHidden {
            layout.centers(columns, y).into_iter().for_each(|center| paint_bar(state, center, bar, scene));
            continue;
        }
        let corner = Point::new(layout.edge(columns.start), top);
        let width = layout.pitch() * columns.len() as f64;
        tint(state, scene, |layer| layer.rect(corner, width, height - 8.0));
        scene.add_layer(state_role(state), Style::Fill).rect(corner.offset(0.0, height - 10.0), width, 2.0);
        let center = Point::new(corner.x + width / 2.0, y - 2.0);
        let texts = [format!("{} {}", columns.len(), state.label()), state.label().to_owned()];
        let text = texts.iter().find(|text| label_width(text) * layout.font_size() / 11.0 <= width);
        let label = scene.add_text(center, state_role(state), Anchor::Middle, text.unwrap_or(&texts[1]));
        label.upwards = text.is_none();
        label.strong = text.is_some();
        label.size = if text.is_some() { layout.font_size() } else { 9.0 };
    }
}

fn label_answer(answer: &Answer, layout: Layout, y: f64, scene: &mut Scene) {
    let (status, role) = if answer.result.is_ok() { ("200 OK", Role::Ink) } else { ("Error", Role::Bad) };
    let mut add_heading = |x: f64, y: f64, role: Role, text: &str| {
        let label = scene.add_text(Point::new(x, y), role, Anchor::Start, text);
        label.size = layout.font_size() - 0.5;
        label.strong = true;
    };
    if layout.is_wide() {
        add_heading(1.0, if answer.when.is_empty() { y } else { y - 9.0 }, Role::Ink, "A query returns");
        add_heading(layout.right + 20.0, y - 9.0, role, status);
        scene.add_text(Point::new(1.0, y + 10.0), Role::InkSoft, Anchor::Start, answer.when);
        scene.add_text(
            Point::new(layout.right + 20.0, y + 10.0),
            Role::InkSoft,
            Anchor::Start,
            &answer.describe_count(),
        );
    } else {
        add_heading(1.0, y - 8.0, Role::Ink, "A query");
        add_heading(1.0, y + 7.0, Role::Ink, "returns");
        let below = y + layout.box_height() / 2.0 + 10.0;
        scene.add_text(Point::new(1.0, y + 22.0), Role::InkSoft, Anchor::Start, answer.when).size = 11.0;
        let summary = format!("{status} · {}", answer.describe_count());
        scene.add_text(Point::new(layout.right, below), role, Anchor::End, &summary).size = 11.0;
    }
}

/// Pods' names differ at their ends.
fn keep_end(name: &str, max_chars: usize) -> String {
    let count = name.chars().count();
    if count <= max_chars {
        name.to_owned()
    } else {
        "…".chars().chain(name.chars().skip(count + 1 - max_chars)).collect()
    }
}
