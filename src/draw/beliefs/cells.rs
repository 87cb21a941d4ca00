//! Draws the cells of the belief matrix when they are large enough for shapes, symbols and sometimes text.

use super::BeliefMatrix;
use super::tints::{TINT_COUNT, cell_tints, is_highlighted, tint_for_index};
use crate::draw::cluster::node_status;
use crate::draw::geometry::Point;
use crate::draw::interaction::BeliefCell;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{Belief, Snapshot};
use crate::draw::state_style;
use crate::draw::text_width::CHAR_WIDTH;
use crate::dskit::memberlist::MemberState;
use crate::dskit::ring::DisplayedState;
use crate::sim::member_state_label;

/// Minimum width and height of a cell that shows state names instead of symbols.
const MIN_SIZE_FOR_TEXT: (f64, f64) = (88.0, 34.0);
/// The maximum number of wrong cells that get an outline when the matrix is painted pixel by pixel.
const MAX_OUTLINED_CELLS: usize = 2_500;
/// Cells narrower than this get no outline.
const MIN_OUTLINED_WIDTH: f64 = 6.0;
/// Length of the marker beside a row or column that contains a wrong belief.
const MARKER_LENGTH: f64 = 5.0;
const MIN_MARKER_WIDTH: f64 = 1.5;

impl BeliefMatrix {
    pub(super) fn paint_cells(&self, snapshot: &Snapshot, scene: &mut Scene) {
        let beliefs = &snapshot.beliefs;
        let first_base_layer =
            scene.add_layers((0..TINT_COUNT as u8).map(|index| tint_for_index(index).0[0].0), Style::Fill);
        let first_overlay_layer =
            scene.add_layers((0..TINT_COUNT as u8).map(|index| tint_for_index(index).0[1].0), Style::Fill);
        for index in 0..TINT_COUNT {
            let [(_, base_opacity), (_, overlay_opacity)] = tint_for_index(index as u8).0;
            scene.layer_at(first_base_layer + index).with_opacity(base_opacity);
            scene.layer_at(first_overlay_layer + index).with_opacity(overlay_opacity);
        }
        let diagonal_layer = scene.add_layers([Role::LineStrong].into_iter(), Style::Stroke(1.0));
        let halo_layer = scene.add_layers([Role::Surface].into_iter(), Style::Stroke(4.0));
        let outline_layer = scene.add_layers([Role::Ink].into_iter(), Style::Stroke(2.0));
        let hatch_layer = scene.add_layers([Role::LineStrong].into_iter(), Style::Stroke(1.0));
        scene.layer_at(hatch_layer).with_opacity(0.5);
        let node_count = self.grid.node_count;
        let rows = std::iter::once((None, Some(beliefs.true_states())))
            .chain((0..self.grid.row_count).map(|node| (Some(node), beliefs.row(node))));
        for (observer, row) in rows {
            let Some(row) = row else {
                self.paint_empty_row(snapshot, observer.unwrap_or(0), hatch_layer, scene);
                continue;
            };
            for (subject, (&belief, &true_state)) in
                (0..node_count).zip(row.iter().zip(beliefs.true_states()))
            {
                let (origin, size) = self.cell_bounds(BeliefCell { observer, subject });
                let (width, height) = (size.width - 1.5, size.height - 1.5);
                let rect = CellRect { origin, width, height };
                let tints = cell_tints(belief, true_state);
                for (tint_index, half) in
                    tints.into_iter().zip([rect.upper_triangle(0.0), rect.lower_triangle(0.0)])
                {
                    scene.layer_at(first_base_layer + usize::from(tint_index)).outline(half);
                    if tint_for_index(tint_index).0[1].1 > 0.0 {
                        scene.layer_at(first_overlay_layer + usize::from(tint_index)).outline(half);
                    }
                }
                if observer == Some(subject) {
                    scene.layer_at(diagonal_layer).rect(origin, width, height);
                }
                for (tint_index, half) in
                    tints.into_iter().zip([rect.upper_triangle(2.0), rect.lower_triangle(2.0)])
                {
                    if is_highlighted(tint_index) {
                        scene.layer_at(halo_layer).outline(half);
                        scene.layer_at(outline_layer).outline(half);
                    }
                }
                self.label_cell(belief, tints, &rect, scene);
            }
        }
    }

    /// Outlines the cells with wrong beliefs, for a matrix that is painted pixel by pixel.
    pub(super) fn paint_outlines(&self, snapshot: &Snapshot, scene: &mut Scene) {
        if self.grid.cell_width < MIN_OUTLINED_WIDTH {
            return;
        }
        let beliefs = &snapshot.beliefs;
        let layer = scene.add_layers([Role::Ink].into_iter(), Style::Stroke(1.25));
        let mut outlines_left = MAX_OUTLINED_CELLS;
        for observer in 0..self.grid.row_count {
            let Some(row) = beliefs.row(observer) else { continue };
            for (subject, (&belief, &true_state)) in
                (0..self.grid.node_count).zip(row.iter().zip(beliefs.true_states()))
            {
                if outlines_left > 0 && !belief.agrees_with(true_state) {
                    let (origin, size) = self.cell_bounds(BeliefCell { observer: Some(observer), subject });
                    scene.layer_at(layer).rect(
                        Point::new(origin.x + 0.5, origin.y + 0.5),
                        size.width - 2.0,
                        size.height - 2.0,
                    );
                    outlines_left -= 1;
                }
            }
        }
    }

    /// Draws markers beside rows with wrong beliefs, and above columns that any observer is wrong about,
    /// because a wrong cell of only a pixel or two is easy to miss.
    pub(super) fn paint_mismatch_markers(&self, scene: &mut Scene) {
        let grid = self.grid;
        let layer = scene.add_layers([Role::Bad].into_iter(), Style::Fill);
        let length = MARKER_LENGTH.min(grid.gap - 1.0);
        for (node, _) in (0_u32..).zip(&self.mismatches[0]).filter(|(_, has_mismatch)| **has_mismatch) {
            let origin = grid.cell_origin(Some(node), 0);
            let height = grid.cell_height.max(MIN_MARKER_WIDTH);
            let top = origin.y + (grid.cell_height - height) / 2.0;
            scene.layer_at(layer).rect(Point::new(origin.x + grid.total_width() + 1.0, top), length, height);
        }
        for (node, _) in (0_u32..).zip(&self.mismatches[1]).filter(|(_, has_mismatch)| **has_mismatch) {
            let origin = grid.cell_origin(None, node);
            let width = grid.cell_width.max(MIN_MARKER_WIDTH);
            let left = origin.x + (grid.cell_width - width) / 2.0;
            scene.layer_at(layer).rect(Point::new(left, grid.body_top() - length - 0.5), width, length);
        }
    }

    /// Hatches the row of an observer that has no view of the cluster, such as a stopped node.
    fn paint_empty_row(&self, snapshot: &Snapshot, observer: u32, hatch_layer: usize, scene: &mut Scene) {
        let (grid, origin) = (self.grid, self.grid.cell_origin(Some(observer), 0));
        let bottom_right = Point::new(origin.x + grid.total_width() - 1.5, origin.y + grid.cell_height - 1.5);
        scene.layer_at(hatch_layer).hatch(origin, bottom_right, 7.0, false);
        let status = snapshot.nodes.get(observer as usize).map_or("", node_status);
        let text = if snapshot.beliefs.only_newest {
            "no page yet".to_owned()
        } else {
            format!("{status}: no view")
        };
        if grid.cell_height >= super::MIN_LABELLED_SIZE
            && grid.total_width() > text.len() as f64 * CHAR_WIDTH + 16.0
        {
            let middle = Point::new(origin.x + grid.total_width() / 2.0, origin.y + grid.cell_height / 2.0);
            scene.add_label(middle, Role::InkSoft, Anchor::Middle, format_args!("{text}")).halo = true;
        }
    }

    fn label_cell(&self, belief: Belief, tints: [u8; 2], rect: &CellRect, scene: &mut Scene) {
        let CellRect { origin, width, height } = *rect;
        let has_room_for_text = width >= MIN_SIZE_FOR_TEXT.0 && height >= MIN_SIZE_FOR_TEXT.1;
        let text_role = |tint_index: u8| if is_highlighted(tint_index) { Role::Surface } else { Role::Ink };
        if has_room_for_text {
            let ring_text = belief.ring.map_or("not there", DisplayedState::name);
            let member_text = belief.member.map_or("unknown", member_state_label);
            let ring_text_pos = Point::new(origin.x + 6.0, origin.y + 11.0);
            let member_text_pos = Point::new(origin.x + width - 6.0, origin.y + height - 11.0);
            let label = scene.add_label(
                ring_text_pos,
                text_role(tints[0]),
                Anchor::Start,
                format_args!("{ring_text}"),
            );
            (label.size, label.strong) = (11.0, is_highlighted(tints[0]));
            let label = scene.add_label(
                member_text_pos,
                text_role(tints[1]),
                Anchor::End,
                format_args!("{member_text}"),
            );
            (label.size, label.strong) = (11.0, is_highlighted(tints[1]));
            return;
        }
        let font_size = (width.min(height) * 0.36).clamp(6.0, 12.0);
        let mut draw_symbol = |position: Point, tint_index: u8, text: &str| {
            let label =
                scene.add_label(position, text_role(tint_index), Anchor::Middle, format_args!("{text}"));
            (label.size, label.strong) = (font_size, is_highlighted(tint_index));
        };
        if let Some(state) = belief.ring
            && (state != DisplayedState::ACTIVE || is_highlighted(tints[0]))
        {
            draw_symbol(
                Point::new(origin.x + width * 0.28, origin.y + height * 0.3),
                tints[0],
                state_style::state_symbol(state),
            );
        }
        let member_symbol = match belief.member {
            Some(MemberState::Suspect) => "?",
            Some(MemberState::Dead) => "✕",
            Some(MemberState::Left) => "‒",
            Some(MemberState::Alive) if is_highlighted(tints[1]) => "●",
            Some(MemberState::Alive) | None => return,
        };
        draw_symbol(Point::new(origin.x + width * 0.73, origin.y + height * 0.72), tints[1], member_symbol);
    }
}

/// The position and size of a cell on the canvas.
#[derive(Clone, Copy)]
struct CellRect {
    origin: Point,
    width: f64,
    height: f64,
}

impl CellRect {
    /// The upper left triangle, inset by `inset` on all sides.
    fn upper_triangle(&self, inset: f64) -> [Point; 3] {
        let (x, y) = (self.origin.x + inset, self.origin.y + inset);
        let diagonal_inset = inset * 2.4;
        [
            Point::new(x, y),
            Point::new(self.origin.x + self.width - diagonal_inset, y),
            Point::new(x, self.origin.y + self.height - diagonal_inset),
        ]
    }

    /// The lower right triangle, inset by `inset` on all sides.
    fn lower_triangle(&self, inset: f64) -> [Point; 3] {
        let (right, bottom) = (self.origin.x + self.width - inset, self.origin.y + self.height - inset);
        let diagonal_inset = inset * 2.4;
        [
            Point::new(right, bottom),
            Point::new(self.origin.x + diagonal_inset, bottom),
            Point::new(right, self.origin.y + diagonal_inset),
        ]
    }
}
