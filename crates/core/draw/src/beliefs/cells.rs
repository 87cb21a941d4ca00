//! Draws the cells of the belief matrix when they are large enough for shapes and text.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;

use super::BeliefMatrix;
use super::tints::{TINT_COUNT, cell_tints, dominant_tint, is_highlighted, shown_member, tint_for_index};
use super::words::{Spellings, member_spellings, ring_spellings};
use crate::cluster::node_status;
use crate::geometry::{Point, Size};
use crate::interaction::BeliefCell;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::{Belief, Snapshot};
use crate::text_width::{CHAR_WIDTH, text_width};

/// The font sizes for the words in a cell, in the order in which they are tried.
const FONT_SIZES: [f64; 3] = [12.0, 11.0, 10.0];
const LINE_HEIGHT: f64 = 14.0;
/// The space between two cells.
const CELL_GAP: f64 = 1.5;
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
        let diagonal_layer = scene.reserve_layer(Role::LineStrong, Style::Stroke(1.0));
        let hatch_layer = scene.reserve_layer(Role::LineStrong, Style::Stroke(1.0));
        scene.layer_at(hatch_layer).with_opacity(0.5);
        let rows = std::iter::once((None, Some(beliefs.true_states())))
            .chain((0..self.grid.row_count).map(|node| (Some(node), beliefs.row(node))));
        for (observer, row) in rows {
            let Some(row) = row else {
                self.paint_empty_row(snapshot, observer.unwrap_or(0), hatch_layer, scene);
                continue;
            };
            for (subject, (&belief, &true_state)) in
                (0..self.grid.node_count).zip(row.iter().zip(beliefs.true_states()))
            {
                let (origin, size) = self.cell_bounds(BeliefCell { observer, subject });
                let size = Size { width: size.width - CELL_GAP, height: size.height - CELL_GAP };
                let tints = cell_tints(belief, true_state);
                let tint_index = dominant_tint(tints);
                let mut add_cell_to = |layer| scene.layer_at(layer).rect(origin, size.width, size.height);
                add_cell_to(first_base_layer + usize::from(tint_index));
                if tint_for_index(tint_index).0[1].1 > 0.0 {
                    add_cell_to(first_overlay_layer + usize::from(tint_index));
                }
                if observer == Some(subject) {
                    add_cell_to(diagonal_layer);
                }
                let belief = Belief { member: shown_member(belief, true_state), ..belief };
                label_cell(cell_lines(belief, tints), origin, size, scene);
            }
        }
    }

    /// Outlines the cells with wrong beliefs, for a matrix that is painted pixel by pixel.
    pub(super) fn paint_outlines(&self, snapshot: &Snapshot, scene: &mut Scene) {
        if self.grid.cell_width < MIN_OUTLINED_WIDTH {
            return;
        }
        let beliefs = &snapshot.beliefs;
        let layer = scene.add_layer(Role::Ink, Style::Stroke(1.25));
        let mut outlines_left = MAX_OUTLINED_CELLS;
        for observer in 0..self.grid.row_count {
            let Some(row) = beliefs.row(observer) else { continue };
            for (subject, (&belief, &true_state)) in
                (0..self.grid.node_count).zip(row.iter().zip(beliefs.true_states()))
            {
                if outlines_left > 0 && !belief.agrees_with(true_state) {
                    let (origin, size) = self.cell_bounds(BeliefCell { observer: Some(observer), subject });
                    layer.rect(origin.offset(0.5, 0.5), size.width - 2.0, size.height - 2.0);
                    outlines_left -= 1;
                }
            }
        }
    }

    /// Draws markers beside rows with wrong beliefs, and above columns that any observer is wrong about,
    /// because a wrong cell of only a pixel or two is easy to miss.
    pub(super) fn paint_mismatch_markers(&self, scene: &mut Scene) {
        let grid = self.grid;
        let layer = scene.add_layer(Role::LineStrong, Style::Fill);
        let length = MARKER_LENGTH.min(grid.gap - 1.0);
        for (node, _) in (0_u32..).zip(&self.mismatches[0]).filter(|(_, has_mismatch)| **has_mismatch) {
            let origin = grid.cell_origin(Some(node), 0);
            let height = grid.cell_height.max(MIN_MARKER_WIDTH);
            let top = origin.y + (grid.cell_height - height) / 2.0;
            layer.rect(Point::new(origin.x + grid.total_width() + 1.0, top), length, height);
        }
        for (node, _) in (0_u32..).zip(&self.mismatches[1]).filter(|(_, has_mismatch)| **has_mismatch) {
            let origin = grid.cell_origin(None, node);
            let width = grid.cell_width.max(MIN_MARKER_WIDTH);
            let left = origin.x + (grid.cell_width - width) / 2.0;
            layer.rect(Point::new(left, grid.body_top() - length - 0.5), width, length);
        }
    }

    /// Hatches the row of an observer that has no view of the cluster, such as a stopped node.
    fn paint_empty_row(&self, snapshot: &Snapshot, observer: u32, hatch_layer: usize, scene: &mut Scene) {
        let (grid, origin) = (self.grid, self.grid.cell_origin(Some(observer), 0));
        let bottom_right = Point::new(origin.x + grid.total_width() - 1.5, origin.y + grid.cell_height - 1.5);
        scene.layer_at(hatch_layer).hatch(origin, bottom_right, 7.0, false);
        let status = snapshot.nodes.get(observer as usize).map_or("", node_status);
        let text = format!("{status}: no view");
        if grid.cell_height >= super::MIN_LABELLED_SIZE
            && grid.total_width() > text.len() as f64 * CHAR_WIDTH + 16.0
        {
            let middle = Point::new(origin.x + grid.total_width() / 2.0, origin.y + grid.cell_height / 2.0);
            scene.add_text(middle, Role::InkSoft, Anchor::Middle, &text).halo = true;
        }
    }
}

/// A line of text in a cell.
#[derive(Clone, Copy)]
struct CellLine {
    spellings: Spellings,
    is_wrong: bool,
    /// Whether the line says that all is well. Such a line is left out rather than abbreviated.
    is_usual: bool,
}

/// What the ring says, and what memberlist says unless that is a correct "alive".
fn cell_lines(belief: Belief, tints: [u8; 2]) -> [Option<CellLine>; 2] {
    let [is_ring_wrong, is_member_wrong] = tints.map(is_highlighted);
    let member_line =
        CellLine { spellings: member_spellings(belief.member), is_wrong: is_member_wrong, is_usual: false };
    if belief.ring.is_none() && belief.member.is_none() {
        return [Some(CellLine { is_wrong: is_ring_wrong || is_member_wrong, ..member_line }), None];
    }
    let is_usual = !is_ring_wrong && matches!(belief.ring, None | Some(DisplayedState::ACTIVE));
    let ring_line = CellLine { spellings: ring_spellings(belief.ring), is_wrong: is_ring_wrong, is_usual };
    let is_member_notable = is_member_wrong || belief.member != Some(MemberState::Alive);
    [Some(ring_line), is_member_notable.then_some(member_line)]
}

fn label_cell(mut lines: [Option<CellLine>; 2], origin: Point, size: Size, scene: &mut Scene) {
    let role = if lines.iter().flatten().any(|line| line.is_wrong) { Role::Surface } else { Role::Ink };
    if let [Some(ring), Some(member)] = lines
        && size.height < 2.0 * LINE_HEIGHT
    {
        let prefers_member = ring.is_usual || member.is_wrong && !ring.is_wrong;
        lines = [Some(if prefers_member { member } else { ring }), None];
    }
    // Two bare states, such as ACTIVE and dead, would seem to contradict each other.
    if let [Some(ring), Some(member)] = lines {
        let texts = [format!("ring: {}", ring.spellings[0]), format!("gossip: {}", member.spellings[0])];
        if texts.iter().all(|text| text_width(text, FONT_SIZES[0], false) <= size.width) {
            for (text, offset) in texts.iter().zip([-LINE_HEIGHT, LINE_HEIGHT]) {
                scene.add_text(
                    origin.offset(size.width / 2.0, (size.height + offset) / 2.0),
                    role,
                    Anchor::Middle,
                    text,
                );
            }
            return;
        }
    }
    let fitted = lines.map(|line| fit_line(line?, size.width - 2.0));
    let line_count = fitted.iter().flatten().count() as f64;
    let first_y = origin.y + (size.height - (line_count - 1.0) * LINE_HEIGHT) / 2.0;
    for (index, (text, font_size)) in (0_u8..).zip(fitted.into_iter().flatten()) {
        let position = Point::new(origin.x + size.width / 2.0, first_y + f64::from(index) * LINE_HEIGHT);
        scene.add_text(position, role, Anchor::Middle, text).size = font_size;
    }
}

/// The longest spelling that fits into `width`, with its font size.
fn fit_line(line: CellLine, width: f64) -> Option<(&'static str, f64)> {
    let spellings = &line.spellings[..if line.is_usual { 1 } else { line.spellings.len() }];
    let mut candidates = spellings.iter().flat_map(|text| FONT_SIZES.map(|font_size| (*text, font_size)));
    candidates.find(|(text, font_size)| text_width(text, *font_size, false) <= width)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::interaction::Interaction;
    use crate::tests::fixtures::{healthy_cluster, kill};

    fn texts(node_count: u32) -> Vec<String> {
        let mut snapshot = healthy_cluster(node_count, 1);
        kill(&mut snapshot, 1);
        snapshot.beliefs.row_mut(2)[3] = Belief::default();
        let (mut scene, size) = (Scene::default(), Size { width: 580.0, height: 580.0 });
        BeliefMatrix::new().paint(&snapshot, &Interaction::default(), size, &mut scene);
        scene.labels().map(|(_, text)| text.to_owned()).collect()
    }

    #[test]
    fn a_large_cluster_that_agrees_is_a_sentence() {
        let (mut scene, size) = (Scene::default(), Size { width: 1060.0, height: 685.0 });
        let mut matrix = BeliefMatrix::new();
        matrix.paint(&healthy_cluster(100, 1), &Interaction::default(), size, &mut scene);
        assert!(scene.labels().any(|(_, text)| text == "All 100 running pods agree"));
        assert!(scene.current_image().is_none() && matrix.hit_test(size.center()).is_none());
    }

    #[test]
    fn cells_have_whole_words_where_they_fit_and_abbreviations_elsewhere() {
        for (node_count, expected) in
            [(6, &["ACTIVE", "UNHEALTHY", "suspect", "not heard of"][..]), (24, &["U", "–"]), (300, &[])]
        {
            let texts = texts(node_count);
            for word in expected.iter().chain(&["Who believes", "About which pod"]) {
                assert!(texts.iter().any(|text| text == word), "{word} with {node_count} nodes: {texts:?}");
            }
        }
    }
}
