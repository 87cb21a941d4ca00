//! Paints cells that are too small for shapes, pixel by pixel. If several cells share a pixel, a wrong belief
//! takes priority.

use super::BeliefMatrix;
use super::tints::{
    BACKGROUND, HATCH, TINT_COUNT, cell_tints, dominant_tint, is_highlighted, tint_for_index,
};
use crate::geometry::Point;
use crate::scene::Scene;
use crate::snapshot::{Belief, Snapshot};

/// Cells of at least this many screen pixels are separated by a gap.
const MIN_SIZE_FOR_GAP: f64 = 5.0;
/// The tolerance for floating-point error when a position is rounded down to a row or column index.
const EPSILON: f64 = 1e-6;

impl BeliefMatrix {
    pub(super) fn paint_pixels(&mut self, snapshot: &Snapshot, scene: &mut Scene) {
        let (grid, pixel_ratio) = (self.grid, scene.pixel_ratio);
        let cell_width_px = grid.cell_width * pixel_ratio;
        let width_px = (grid.total_width() * pixel_ratio).round().max(1.0) as usize;
        let body_top_px = ((grid.body_top() - grid.origin.y) * pixel_ratio).round() as usize;
        let top_row_height_px = ((grid.top_row_height * pixel_ratio).round() as usize).min(body_top_px);
        let body_height_px = ((grid.bottom() - grid.body_top()) * pixel_ratio).round().max(1.0) as usize;
        self.pixel_columns.clear();
        self.pixel_columns.extend((0..width_px).map(|x| {
            let position = (x as f64 + 0.5) * f64::from(grid.node_count) / width_px as f64;
            (position as u32, position.fract() as f32)
        }));
        let nodes_per_pixel = f64::from(grid.node_count) / width_px as f64;
        self.first_subjects.clear();
        self.first_subjects.extend((0..=width_px).map(|x| (x as f64 * nodes_per_pixel + EPSILON) as u32));
        let image =
            scene.new_image(Point::new(grid.origin.x, grid.origin.y), width_px, body_top_px + body_height_px);
        image.tints.extend((0..TINT_COUNT as u8).map(tint_for_index));
        let beliefs = &snapshot.beliefs;
        let true_states = beliefs.true_states();
        for (flags, count) in self.mismatches.iter_mut().zip([grid.row_count.max(1), grid.node_count]) {
            flags.clear();
            flags.resize(count as usize, false);
        }
        self.compute_row_tints(std::iter::once((0, true_states)), true_states);
        for y in 0..top_row_height_px {
            self.draw_pixel_line(
                &mut image.texels[y * width_px..][..width_px],
                cell_width_px,
                y as f64 / top_row_height_px as f64,
                1.0,
            );
        }
        let rows_per_pixel = f64::from(grid.row_count) / body_height_px as f64;
        let mut cached_row_range = None;
        for y in 0..body_height_px {
            let row_at = |y: usize| (y as f64 * rows_per_pixel + EPSILON) as u32;
            let (first_row, next_row) = (row_at(y), row_at(y + 1));
            let end_row = if rows_per_pixel > 1.0 { next_row.max(first_row + 1) } else { first_row + 1 };
            let line = &mut image.texels[(body_top_px + y) * width_px..][..width_px];
            if cached_row_range != Some((first_row, end_row)) {
                cached_row_range = Some((first_row, end_row));
                self.row_tints.clear();
                let rows =
                    (first_row..end_row).filter_map(|observer| Some((observer, beliefs.row(observer)?)));
                self.compute_row_tints(rows, true_states);
            }
            if self.row_tints.is_empty() {
                (0..width_px).filter(|x| (x + y) % 5 == 0).for_each(|x| line[x] = HATCH);
                continue;
            }
            let y_fraction = ((y as f64 + 0.5) * rows_per_pixel).fract();
            self.draw_pixel_line(line, cell_width_px, y_fraction, cell_width_px);
        }
    }

    /// Fills `row_tints` with the tints of a row of cells. If several rows share a line of pixels, the tint
    /// with the highest priority wins in each column. Also records the observers and subjects of wrong
    /// beliefs.
    fn compute_row_tints<'b>(
        &mut self,
        rows: impl Iterator<Item = (u32, &'b [Belief])>,
        true_states: &[Belief],
    ) {
        self.row_tints.clear();
        self.row_tints.resize(true_states.len(), [BACKGROUND; 2]);
        let [is_observer_wrong, is_subject_mismatched] = &mut self.mismatches;
        let mut is_empty = true;
        for (observer, row) in rows {
            is_empty = false;
            let mut has_mismatch = false;
            let cells = row
                .iter()
                .zip(true_states)
                .zip(self.row_tints.iter_mut().zip(is_subject_mismatched.iter_mut()));
            for ((&belief, &true_state), (tints, subject_mismatch)) in cells {
                let [ring_tint, member_tint] = cell_tints(belief, true_state);
                if is_highlighted(ring_tint) || is_highlighted(member_tint) {
                    (has_mismatch, *subject_mismatch) = (true, true);
                }
                *tints = [tints[0].max(ring_tint), tints[1].max(member_tint)];
            }
            is_observer_wrong[observer as usize] |= has_mismatch;
        }
        if is_empty {
            self.row_tints.clear();
        }
    }

    /// Draws one line of pixels. `y_fraction` is its vertical position within the cells, from 0 to 1.
    fn draw_pixel_line(&self, line: &mut [u8], cell_width: f64, y_fraction: f64, cell_height: f64) {
        if cell_width < 1.0 {
            let last_subject = self.row_tints.len() - 1;
            for (pixel, span) in line.iter_mut().zip(self.first_subjects.windows(2)) {
                let first_subject = (span[0] as usize).min(last_subject);
                let covered_tints = &self.row_tints
                    [first_subject..(span[1] as usize).clamp(first_subject + 1, last_subject + 1)];
                *pixel = covered_tints.iter().map(|&tints| dominant_tint(tints)).max().unwrap_or(BACKGROUND);
            }
            return;
        }
        let gap_fraction = if cell_width >= MIN_SIZE_FOR_GAP { 1.0 / cell_width } else { 0.0 } as f32;
        if cell_height >= MIN_SIZE_FOR_GAP && y_fraction as f32 > 1.0 - gap_fraction {
            return;
        }
        for (pixel, &(subject, x_fraction)) in line.iter_mut().zip(&self.pixel_columns) {
            if x_fraction > 1.0 - gap_fraction {
                continue;
            }
            *pixel = dominant_tint(self.row_tints[subject as usize]);
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::memberlist::MemberState;
    use ringside_testing::sweep;

    use super::*;
    use crate::geometry::Size;
    use crate::interaction::Interaction;
    use crate::palette::Role;
    use crate::tests::fixtures::healthy_cluster;

    /// Paints a cluster with one wrong belief. Returns the number of highlighted texels and the number of
    /// markers.
    fn count_highlights(node_count: u32, observer: u32, subject: usize, pixel_ratio: f64) -> (usize, usize) {
        let mut snapshot = healthy_cluster(node_count, 1);
        snapshot.beliefs.row_mut(observer)[subject].member = Some(MemberState::Suspect);
        let mut scene = Scene::default();
        scene.pixel_ratio = pixel_ratio;
        let size = Size { width: 380.0, height: 300.0 };
        BeliefMatrix::new().paint(&snapshot, &Interaction::default(), size, &mut scene);
        let highlighted_count =
            scene.current_image().unwrap().texels.iter().filter(|&&texel| is_highlighted(texel)).count();
        let marker_count = scene
            .layers()
            .filter(|layer| layer.role == Role::LineStrong)
            .map(|layer| layer.starts.len())
            .sum();
        (highlighted_count, marker_count)
    }

    #[test]
    fn a_single_wrong_belief_is_visible_at_every_size_and_position() {
        for nodes in [60, 299, 1_000].into_iter().take(sweep::size(2, 3)) {
            for (observer, subject) in [(0, 0), (7, 1), (nodes - 1, nodes as usize - 1), (nodes / 2, 17)] {
                for ratio in sweep::one_in(3, [1.5, 1.0, 2.0]) {
                    let (highlighted, markers) = count_highlights(nodes, observer, subject, ratio);
                    assert!(highlighted > 0, "{observer} about {subject} of {nodes} at {ratio}");
                    assert_eq!(markers, 2, "beside its row and above its column");
                }
            }
        }
    }
}
