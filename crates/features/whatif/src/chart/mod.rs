//! Draws a what-if answer as a bar chart. Each data point is a group of bars, and the group that the headline
//! describes is highlighted.

pub(super) mod heat_map;
mod scale;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::scene::{Anchor, Label, Scene, Style};
use ringside_engine::base::sort;
use scale::AxisScale;

use super::{DataPoint as Group, Estimate, WhatIfAnswer};

/// A bar chart of a single answer.
#[derive(Debug)]
pub struct BarChart<'a>(pub &'a WhatIfAnswer);

/// Space below the bars for the tick labels and the axis title.
const BOTTOM_MARGIN: f64 = 46.0;
/// A chart that is narrower than this has its legend above the bars.
const MIN_WIDTH_FOR_SIDE_LEGEND: f64 = 600.0;
/// The largest share of the width that a side legend may take, since the bars need the rest.
const MAX_SIDE_LEGEND_SHARE: f64 = 0.2;
/// The font size to pass to `text_width` for bold 13 px text, which is as wide as regular text of this size.
const BOLD_EQUIVALENT_SIZE: f64 = 15.0;
const LINE_HEIGHT: f64 = 18.0;
/// The metrics that are drawn in red if they come first in a chart.
const FAILURE_METRICS: [&str; 6] = [
    "queries_failed",
    "queries_failed_apart",
    "pushes_failed",
    "queries_fail_for",
    "pushes_fail_for",
    "query_minutes",
];

/// The rectangle that holds the bars, and its vertical scale.
struct PlotArea {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
    scale: AxisScale,
}

impl PlotArea {
    fn y_for_value(&self, value: f64) -> f64 {
        self.bottom - self.scale.relative_height(value) * (self.bottom - self.top)
    }
}

/// A data point's estimate for each charted metric.
fn charted_estimates<'a>(
    answer: &WhatIfAnswer,
    group: &'a Group,
) -> impl Iterator<Item = Estimate> + use<'a> {
    answer.charted.iter().map(|(name, _)| group.estimate(name))
}

fn metric_colour(answer: &WhatIfAnswer, metric_index: usize) -> Role {
    match metric_index {
        0 if answer.charted.first().is_some_and(|(name, _)| FAILURE_METRICS.contains(name)) => Role::Bad,
        0 => Role::Ink,
        _ => Role::Owner { hue: 0 },
    }
}

/// Estimates the width of `text`, since no font is available for measuring it.
pub(super) fn text_width(text: &str, font_size: f64) -> f64 {
    text.chars().count() as f64 * font_size * 0.58
}

/// Adds a label in the charts' usual font size, and returns it for further styling.
fn add_text<'s>(scene: &'s mut Scene, at: Point, role: Role, anchor: Anchor, text: &str) -> &'s mut Label {
    let label = scene.add_text(at, role, anchor, text);
    label.size = 13.0;
    label
}

impl BarChart<'_> {
    /// The text that is shown while the pointer is over `group`.
    pub(super) fn tooltip(&self, group: &Group) -> String {
        let unit = self.0.unit;
        let mut tooltip = format!("{}: {}", self.0.axis_words, group.at);
        for ((_, label), estimate) in self.0.charted.iter().zip(charted_estimates(self.0, group)) {
            let format_value = |value: f64| unit.format(estimate.rounded(value.max(0.0)));
            let range = if estimate.high > estimate.low {
                format!(" ({} to {})", format_value(estimate.low), format_value(estimate.high))
            } else {
                String::new()
            };
            tooltip += &format!(" · {label}: {}{range}", format_value(estimate.value));
        }
        tooltip
    }

    pub fn paint(&self, size: Size, scene: &mut Scene) {
        let answer = self.0;
        scene.clear();
        scene.ground = Role::Ground;
        let plot = self.plot_area(size);
        self.paint_axis(&plot, scene);
        let slot_width = (plot.right - plot.left) / answer.points.len().max(1) as f64;
        let group_centre = |index: usize| plot.left + (index as f64 + 0.5) * slot_width;
        for (index, group) in answer.points.iter().enumerate() {
            self.paint_bar_group(
                group,
                group_centre(index),
                slot_width,
                index == answer.marked,
                &plot,
                scene,
            );
        }
        // Skip labels that would overlap, but never the label of the marked group.
        let max_label_width =
            answer.points.iter().map(|group| text_width(&group.at, 13.0)).fold(0.0, f64::max);
        let label_step = ((max_label_width + 8.0) / slot_width).ceil().max(1.0) as usize;
        for (index, group) in answer.points.iter().enumerate() {
            if index % label_step == answer.marked % label_step {
                let is_marked = index == answer.marked;
                let role = if is_marked { Role::Ink } else { Role::InkSoft };
                let position = Point::new(group_centre(index), plot.bottom + 16.0);
                add_text(scene, position, role, Anchor::Middle, &group.at).strong = is_marked;
            }
        }
        let half_width = text_width(answer.axis_words, 13.0) / 2.0;
        let position =
            Point::new(f64::midpoint(plot.left, plot.right).min(size.width - half_width), plot.bottom + 36.0);
        add_text(scene, position, Role::InkSoft, Anchor::Middle, answer.axis_words);
        self.paint_legend(size, &plot, scene);
        // The web UI uses these invisible rectangles to find and tint the group under the pointer.
        for index in 0..answer.points.len() {
            let position = Point::new(group_centre(index) - slot_width / 2.0, plot.top);
            scene.add_layer(Role::Ink, Style::Fill).with_opacity(0.0).rect(
                position,
                slot_width,
                plot.bottom - plot.top,
            );
        }
    }

    /// The width of the legend next to the last bars, or `None` if the legend goes above the chart.
    fn side_legend_width(&self, size: Size) -> Option<f64> {
        let legend_width = self
            .0
            .charted
            .iter()
            .map(|(_, label)| text_width(label, BOLD_EQUIVALENT_SIZE))
            .fold(0.0, f64::max)
            + 12.0;
        Some(legend_width).filter(|legend_width| {
            size.width >= MIN_WIDTH_FOR_SIDE_LEGEND && *legend_width <= size.width * MAX_SIDE_LEGEND_SHARE
        })
    }

    fn plot_area(&self, size: Size) -> PlotArea {
        let answer = self.0;
        let estimates = answer.points.iter().flat_map(|group| charted_estimates(answer, group));
        let values: Vec<_> = estimates.flat_map(|estimate| [estimate.value, estimate.high]).collect();
        let scale = AxisScale::for_values(answer.unit, &values);
        let tick_widths = scale.ticks.iter().map(|tick| text_width(&answer.unit.format(*tick), 12.0));
        let legend_width = self.side_legend_width(size);
        let header_line_count =
            u8::from(legend_width.is_none()) + u8::from(!answer.unit.axis_caption().is_empty());
        PlotArea {
            left: tick_widths.fold(0.0, f64::max) + 16.0,
            right: size.width - legend_width.unwrap_or(2.0),
            // Leave space for the value label above the highest bar.
            top: 24.0 + LINE_HEIGHT * f64::from(header_line_count),
            bottom: size.height - BOTTOM_MARGIN,
            scale,
        }
    }

    fn paint_axis(&self, plot: &PlotArea, scene: &mut Scene) {
        let unit = self.0.unit;
        for (index, tick) in plot.scale.ticks.iter().enumerate() {
            let y = plot.y_for_value(*tick);
            scene
                .add_layer(Role::Line, Style::Stroke(1.0))
                .line(Point::new(plot.left, y), Point::new(plot.right, y));
            // On a log scale, the lowest tick also stands for all smaller values.
            let prefix = if plot.scale.is_log && index == 0 { "≤" } else { "" };
            let position = Point::new(plot.left - 8.0, y);
            let text = format!("{prefix}{}", unit.format(*tick));
            add_text(scene, position, Role::InkSoft, Anchor::End, &text).size = 12.0;
        }
        let log_suffix = if plot.scale.is_log { ", log scale" } else { "" };
        let position = Point::new(0.0, plot.top - 24.0 - LINE_HEIGHT / 2.0);
        if !unit.axis_caption().is_empty() {
            let text = format!("{}{log_suffix}", unit.axis_caption());
            add_text(scene, position, Role::InkSoft, Anchor::Start, &text).size = 12.0;
        }
    }

    fn paint_bar_group(
        &self,
        group: &Group,
        centre_x: f64,
        slot_width: f64,
        is_marked: bool,
        plot: &PlotArea,
        scene: &mut Scene,
    ) {
        let metric_count = self.0.charted.len();
        let bar_width = (slot_width * 0.8 / metric_count.max(1) as f64).min(44.0);
        let mut value_labels = Vec::new();
        for (metric_index, estimate) in charted_estimates(self.0, group).enumerate() {
            let left = centre_x + (metric_index as f64 - metric_count as f64 / 2.0) * bar_width;
            // Give each bar a height of at least 2 px, so that a measured zero is still visible.
            let top = plot.y_for_value(estimate.value).min(plot.bottom - 2.0);
            let layer = scene
                .add_layer(metric_colour(self.0, metric_index), Style::Fill)
                .with_opacity(if is_marked { 1.0 } else { 0.5 });
            layer.rect(Point::new(left + 1.0, top), bar_width - 2.0, plot.bottom - top);
            if estimate.high > estimate.low {
                let ends = [estimate.low, estimate.high]
                    .map(|value| Point::new(left + bar_width / 2.0, plot.y_for_value(value)));
                scene.add_layer(Role::Ink, Style::Stroke(1.5)).line(ends[0], ends[1]);
            }
            let text = self.0.unit.format(estimate.rounded(estimate.value));
            // Put the value labels on either side of the group's centre, because two at the same height would
            // overlap.
            let half_width = text_width(&text, 13.0) / 2.0;
            let x = match (metric_count, metric_index) {
                (1, _) => centre_x,
                (_, 0) => centre_x - half_width - 3.0,
                _ => centre_x + half_width + 3.0,
            };
            value_labels.push((
                x,
                half_width,
                plot.y_for_value(estimate.value.max(estimate.high)) - 12.0,
                text,
            ));
        }
        // Only the marked group gets value labels. They are omitted if one would overlap a neighbouring
        // group, to which it would seem to belong. The text below the chart also shows the values.
        let max_label_extent = slot_width - metric_count as f64 / 2.0 * bar_width + 4.0;
        if !is_marked
            || value_labels
                .iter()
                .any(|(x, half_width, ..)| (x - centre_x).abs() + half_width > max_label_extent)
        {
            return;
        }
        // At the edges of the plot, all labels shift inwards together.
        let left_overhang =
            value_labels.iter().map(|(x, half_width, ..)| plot.left - (x - half_width)).fold(0.0, f64::max);
        let right_overhang =
            value_labels.iter().map(|(x, half_width, ..)| x + half_width - plot.right).fold(0.0, f64::max);
        for (metric_index, (x, _, y, text)) in value_labels.iter().enumerate() {
            let position = Point::new(x + left_overhang - right_overhang, *y);
            let label = add_text(scene, position, metric_colour(self.0, metric_index), Anchor::Middle, text);
            (label.strong, label.halo) = (true, true);
        }
    }

    /// Draws the names of the metrics next to the last bars if there is space, and otherwise above the chart.
    fn paint_legend(&self, size: Size, plot: &PlotArea, scene: &mut Scene) {
        let answer = self.0;
        let last_estimates: Vec<_> =
            answer.points.last().into_iter().flat_map(|group| charted_estimates(self.0, group)).collect();
        let mut entries: Vec<_> =
            last_estimates.iter().map(|estimate| plot.y_for_value(estimate.value)).enumerate().collect();
        let is_side_legend = self.side_legend_width(size).is_some();
        if is_side_legend {
            sort::by(&mut entries, |a, b| a.1.total_cmp(&b.1));
        }
        let mut x = 0.0;
        // Each label leaves space for the labels below it.
        let mut next_free_y = plot.top;
        for (index, (metric_index, y)) in entries.iter().copied().enumerate() {
            let name = answer.charted[metric_index].1;
            let space_below = (entries.len() - 1 - index) as f64 * LINE_HEIGHT;
            let position = if is_side_legend {
                Point::new(plot.right + 8.0, y.max(next_free_y).min(plot.bottom - 6.0 - space_below))
            } else {
                Point::new(x, 8.0)
            };
            next_free_y = position.y + LINE_HEIGHT;
            x += text_width(name, BOLD_EQUIVALENT_SIZE) + 12.0;
            add_text(scene, position, metric_colour(self.0, metric_index), Anchor::Start, name).strong = true;
        }
    }
}
