//! Draws the timeline's time axis and the milestone flags above it.

use ringside_engine::base::sort;
use ringside_engine::base::text::ellipsize;

use super::{AXIS_HEIGHT, FLAGS_HEIGHT, FONT_SIZE, TimelineDiagram};
use crate::geometry::{Point, Size};
use crate::interaction::{Hover, Interaction};
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::{History, Milestone, MilestoneTopic};
use crate::text_width::CHAR_WIDTH;

/// Flags closer together than this many pixels are merged.
const MIN_FLAG_SPACING: f64 = 3.0;
/// The y coordinates of the rows for flag labels.
const LABEL_ROW_YS: [f64; 2] = [8.0, 22.0];
/// The y coordinate of flags that have no room for a label.
const UNLABELLED_FLAG_Y: f64 = FLAGS_HEIGHT - 5.0;
/// A label's maximum length in characters, and the shorter fallback if that doesn't fit.
const MAX_LABEL_CHARS: [usize; 2] = [60, 30];

impl TimelineDiagram {
    pub(super) fn paint_axis(&self, scene: &mut Scene) {
        let area = &self.area;
        let width = area.right - area.left;
        let grid_layer = scene.reserve_layer(Role::Line, Style::Stroke(1.0));
        // An overview has fewer ticks, below its lanes, and no grid.
        let is_overview = self.overview.is_some();
        let (y, spacing) =
            if is_overview { (area.bottom() + 13.0, 90.0) } else { (area.top - AXIS_HEIGHT + 7.0, 76.0) };
        for (instant, text) in area.window.ticks(width / spacing) {
            let x = area.x_of(instant);
            if !is_overview {
                scene.layer_at(grid_layer).line(Point::new(x, area.top - 3.0), Point::new(x, area.bottom()));
            }
            let half_width = text.chars().count() as f64 * CHAR_WIDTH / 2.0;
            // At both ends of the axis, the text is moved inwards so that it stays on the canvas.
            let label_x =
                x.clamp(area.left.min(x + half_width), (area.right + 4.0 - half_width).max(area.left));
            scene.add_text(Point::new(label_x, y), Role::InkSoft, Anchor::Middle, &text);
        }
    }

    pub(super) fn paint_flags(
        &mut self,
        history: &History,
        interaction: &Interaction,
        size: Size,
        scene: &mut Scene,
    ) {
        let area = self.area;
        let first_pole_layer =
            scene.add_layers([Role::LineStrong, Role::Bad].into_iter(), Style::Stroke(1.0));
        (first_pole_layer..first_pole_layer + 2)
            .for_each(|index| _ = scene.layer_at(index).with_opacity(0.55));
        let first_marker_layer = scene.add_layers([Role::InkSoft, Role::Bad].into_iter(), Style::Fill);
        let circle_layer = scene.reserve_layer(Role::Ink, Style::Stroke(1.5));
        let mut label_rows = LabelRows { occupied: Default::default(), canvas_width: size.width };
        self.paint_divergence(&mut label_rows, scene);
        let mut flags = self.visible_flags(history, interaction);
        // Faults, failing requests and commands get their labels first.
        sort::by_key(&mut flags, |&(_, index)| {
            let Milestone { is_fault, topic, .. } = history.milestones[index];
            let is_hovered = interaction.hover == Some(Hover::Milestone(index));
            (!is_hovered, !is_fault, topic != MilestoneTopic::Requests, topic != MilestoneTopic::Command)
        });
        for &(x, index) in &flags {
            let milestone = &history.milestones[index];
            let is_hovered = interaction.hover == Some(Hover::Milestone(index));
            let layer_offset = usize::from(milestone.is_fault);
            let pole_node = milestone.node.filter(|&node| node < self.node_count);
            let pole_bottom = pole_node.map_or(area.bottom(), |node| self.y_of(node));
            let has_label =
                is_hovered || !matches!(milestone.topic, MilestoneTopic::Ready | MilestoneTopic::Detail);
            let label_slot = if has_label { label_rows.reserve(x, &milestone.text) } else { None };
            let label_slot = label_slot.or_else(|| {
                is_hovered.then(|| (LABEL_ROW_YS[1], ellipsize(&milestone.text, MAX_LABEL_CHARS[0])))
            });
            let (y, half_size) = label_slot.as_ref().map_or((UNLABELLED_FLAG_Y, 2.5), |(y, _)| (*y, 5.0));
            scene
                .layer_at(first_pole_layer + layer_offset)
                .line(Point::new(x, y + half_size), Point::new(x, pole_bottom));
            let layer = scene.layer_at(first_marker_layer + layer_offset);
            if milestone.is_fault {
                layer.outline([
                    Point::new(x, y - half_size - 1.0),
                    Point::new(x + half_size + 0.5, y + half_size),
                    Point::new(x - half_size - 0.5, y + half_size),
                ]);
            } else {
                layer.disc(Point::new(x, y), half_size * 0.7);
            }
            if is_hovered {
                scene.layer_at(circle_layer).disc(Point::new(x, y), 8.0);
            }
            if let Some((_, text)) = label_slot {
                let role = if milestone.is_fault { Role::Bad } else { Role::Ink };
                label_rows.paint(Point::new(x, y), &text, role, is_hovered, scene);
            }
        }
        self.flags = flags;
        for (at, text) in self.coming.iter().filter(|(at, _)| area.window.contains(*at)) {
            let x = area.x_of(*at);
            let Some((y, text)) = label_rows.reserve(x, text) else { continue };
            scene
                .layer_at(first_pole_layer)
                .line(Point::new(x, FLAGS_HEIGHT - 2.0), Point::new(x, area.bottom()));
            scene.layer_at(circle_layer).disc(Point::new(x, y), 3.5);
            let label = scene.add_text(Point::new(x + 9.0, y), Role::InkSoft, Anchor::Start, &text);
            (label.size, label.halo) = (FONT_SIZE, true);
        }
    }

    /// The x coordinate and milestone index of each flag in the window, sorted by time. If flags are close
    /// together, only the first is kept, along with any that are important or hovered.
    fn visible_flags(&self, history: &History, interaction: &Interaction) -> Vec<(f64, usize)> {
        let window = self.area.window;
        let first_index = history.milestones.partition_point(|milestone| milestone.at < window.from);
        let mut last_x = f64::MIN;
        let mut flags = Vec::new();
        for (index, milestone) in history.milestones.iter().enumerate().skip(first_index) {
            if milestone.at > window.to {
                break;
            }
            let x = self.area.x_of(milestone.at);
            let is_hovered = interaction.hover == Some(Hover::Milestone(index));
            let is_important = milestone.is_fault || milestone.topic == MilestoneTopic::Requests;
            if x - last_x >= MIN_FLAG_SPACING || is_hovered || is_important {
                last_x = x;
                flags.push((x, index));
            }
        }
        flags
    }

    /// Marks the time at which this run diverges from the run that it is compared with.
    fn paint_divergence(&self, label_rows: &mut LabelRows, scene: &mut Scene) {
        const LABEL: &str = "the runs differ from here";

        let area = &self.area;
        let Some(at) = self.parts_at.filter(|at| area.window.contains(*at)) else { return };
        let x = area.x_of(at);
        let y = label_rows.reserve(x, LABEL).map_or(LABEL_ROW_YS[0], |(y, _)| y);
        scene
            .add_layer(Role::Ink, Style::Dashed(2.0))
            .line(Point::new(x, y + 6.0), Point::new(x, area.bottom()));
        let fork_layer = scene.add_layer(Role::Ink, Style::Stroke(2.0));
        fork_layer.line(Point::new(x, y + 6.0), Point::new(x - 4.0, y - 4.0));
        fork_layer.line(Point::new(x, y + 6.0), Point::new(x + 4.0, y - 4.0));
        label_rows.paint(Point::new(x, y), LABEL, Role::Ink, true, scene);
    }
}

/// The occupied x ranges in each row of flag labels.
struct LabelRows {
    occupied: [Vec<(f64, f64)>; LABEL_ROW_YS.len()],
    canvas_width: f64,
}

impl LabelRows {
    /// Draws the label of the flag at `flag`: on its right if it fits there.
    fn paint(&self, flag: Point, text: &str, role: Role, is_strong: bool, scene: &mut Scene) {
        let fits_on_right = flag.x + 9.0 + label_width(text) < self.canvas_width;
        let (dx, anchor) = if fits_on_right { (9.0, Anchor::Start) } else { (-9.0, Anchor::End) };
        let label = scene.add_text(flag.offset(dx, 0.0), role, anchor, text);
        (label.size, label.strong, label.halo) = (FONT_SIZE, is_strong, true);
    }

    /// Reserves space for a flag and its label in the first row that has room. Returns the row's y coordinate
    /// and the label, which is shortened only if it doesn't fit otherwise.
    fn reserve(&mut self, x: f64, text: &str) -> Option<(f64, String)> {
        MAX_LABEL_CHARS.into_iter().map(|max_chars| ellipsize(text, max_chars)).find_map(|text| {
            let (from, to) = (x - 7.0, x + 18.0 + label_width(&text));
            let is_free =
                |ranges: &Vec<(f64, f64)>| ranges.iter().all(|(start, end)| to <= *start || from >= *end);
            let row = self.occupied.iter().position(is_free).filter(|_| to - 9.0 < self.canvas_width)?;
            self.occupied[row].push((from, to));
            Some((LABEL_ROW_YS[row], text))
        })
    }
}

fn label_width(text: &str) -> f64 {
    text.chars().count() as f64 * (CHAR_WIDTH - 0.3)
}
