//! Draws a what-if answer that varies two settings as a heat map. Each cell shows its value, and higher
//! values are darker.

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::scene::{Anchor, Scene, Style};

use super::add_text;
use crate::{DataPoint as Cell, SecondAxis, WhatIfAnswer};

/// A heat map of an answer, and its second axis, which gives the rows.
#[derive(Debug)]
pub(crate) struct HeatMap<'a>(pub &'a WhatIfAnswer, pub &'a SecondAxis);

const LEFT_MARGIN: f64 = 92.0;
const TOP_MARGIN: f64 = 56.0;
const BOTTOM_MARGIN: f64 = 46.0;
const CELL_GAP: f64 = 2.0;

impl HeatMap<'_> {
    /// Draws the heat map. If several metrics are charted, each cell shows their mean.
    pub(crate) fn paint(&self, size: Size, scene: &mut Scene) {
        let Self(answer, row_axis) = self;
        scene.clear();
        scene.ground = Role::Ground;
        let column_count = answer.points.len() / row_axis.rows.len().max(1);
        let cell_size = (
            (size.width - LEFT_MARGIN) / column_count.max(1) as f64,
            (size.height - TOP_MARGIN - BOTTOM_MARGIN) / row_axis.rows.len().max(1) as f64,
        );
        let mean = |point: &Cell| -> f64 {
            answer.charted.iter().map(|(name, _)| point.value(name)).sum::<f64>()
                / answer.charted.len() as f64
        };
        let max_value = answer.points.iter().map(mean).fold(f64::MIN_POSITIVE, f64::max);
        for (index, point) in answer.points.iter().enumerate() {
            let (column, row) = (index % column_count, index / column_count);
            let top_left =
                Point::new(LEFT_MARGIN + column as f64 * cell_size.0, TOP_MARGIN + row as f64 * cell_size.1);
            let centre = top_left.offset(cell_size.0 / 2.0, cell_size.1 / 2.0);
            let value = mean(point);
            scene
                .add_layer(super::metric_colour(answer, 0), Style::Fill)
                .with_opacity(0.06 + 0.44 * value / max_value)
                .rect(top_left, cell_size.0 - CELL_GAP, cell_size.1 - CELL_GAP);
            if index == answer.marked {
                let frame = scene.add_layer(Role::Ink, Style::Stroke(2.0));
                frame.rect(top_left, cell_size.0 - CELL_GAP, cell_size.1 - CELL_GAP);
            }
            let label = add_text(scene, centre, Role::Ink, Anchor::Middle, &answer.unit.format(value));
            (label.size, label.strong) = (14.0, index == answer.marked);
            if row == 0 {
                let column_label_position = Point::new(centre.x, size.height - BOTTOM_MARGIN + 16.0);
                add_text(scene, column_label_position, Role::InkSoft, Anchor::Middle, &point.at);
            }
            if column == 0 {
                let row_label_position = Point::new(LEFT_MARGIN - 10.0, centre.y);
                add_text(scene, row_label_position, Role::InkSoft, Anchor::End, &row_axis.rows[row]);
            }
        }
        self.paint_titles(size, scene);
    }

    fn paint_titles(&self, size: Size, scene: &mut Scene) {
        let Self(answer, row_axis) = self;
        let axis_title_position =
            Point::new(LEFT_MARGIN + (size.width - LEFT_MARGIN) / 2.0, size.height - BOTTOM_MARGIN + 36.0);
        add_text(scene, axis_title_position, Role::InkSoft, Anchor::Middle, answer.axis_words);
        let title = answer.charted.iter().map(|(_, title)| *title).collect::<Vec<_>>().join(" and ");
        let mean_suffix = if answer.charted.len() > 1 { ", the mean of both" } else { "" };
        add_text(scene, Point::new(0.0, 10.0), Role::Ink, Anchor::Start, &format!("{title}{mean_suffix}"));
        add_text(scene, Point::new(0.0, 38.0), Role::InkSoft, Anchor::Start, &row_axis.axis_words);
    }
}
