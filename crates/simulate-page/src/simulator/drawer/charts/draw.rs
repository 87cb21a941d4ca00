//! Paints one chart on a canvas with `plotters`, which provides the axes, the mesh and dashed lines.

use plotters::coord::Shift;
use plotters::coord::ranged1d::{KeyPointHint, NoDefaultFormatting, Ranged, ValueFormatter};
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters_canvas::CanvasBackend;
use ringside_browser::canvas2d::FONT_FAMILY;
use ringside_draw::palette::{Rgb, Role};
use ringside_draw::timeline::TimeWindow;
use ringside_engine::base::time::Instant;
use ringside_simulator::view::chart::{ChartLine, Marker, TimeChart};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d as Context, HtmlCanvasElement};

/// Everything that one repaint of a chart needs.
pub(super) struct ChartFrame {
    pub(super) chart: TimeChart,
    /// The current playback time, drawn as a vertical line.
    pub(super) cursor: Instant,
    pub(super) fault_times: Vec<Instant>,
    /// The titles of the current run and of the compared run, for an export's legend. Empty otherwise.
    pub(super) run_names: [String; 2],
}

/// Paints charts in the colours of a theme.
pub(super) struct ChartPainter {
    colours: Vec<RGBColor>,
    /// Screen pixels per CSS pixel of the canvas.
    pixel_ratio: f64,
}

type CanvasArea = DrawingArea<CanvasBackend, Shift>;

/// Margins around the plot area, in CSS pixels.
const MARGIN_LEFT: f64 = 56.0;
const MARGIN_RIGHT: f64 = 14.0;
const MARGIN_TOP: f64 = 8.0;
const MARGIN_BOTTOM: f64 = 24.0;
/// The height reserved for the title and the legend in an exported chart.
const HEADER_HEIGHT: f64 = 64.0;
/// Distance between markers on a line.
const MARKER_SPACING: f64 = 72.0;
const FONT_SIZE: f64 = 11.0;

/// An axis from 0 to `max`, with labelled ticks.
struct TickAxis {
    max: f64,
    ticks: Vec<(f64, String)>,
}

impl Ranged for TickAxis {
    type FormatOption = NoDefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, (from, to): (i32, i32)) -> i32 {
        from + (value / self.max * f64::from(to - from)).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, hint: Hint) -> Vec<f64> {
        let ticks = self.ticks.iter().map(|(value, _)| *value);
        if hint.weight().allow_light_points() { Vec::new() } else { ticks.collect() }
    }

    fn range(&self) -> std::ops::Range<f64> {
        0.0..self.max
    }
}

impl ValueFormatter<f64> for TickAxis {
    fn format_ext(&self, value: &f64) -> String {
        let tick = self.ticks.iter().find(|(tick, _)| tick == value);
        tick.map_or(String::new(), |(_, text)| text.clone())
    }
}

type PaintResult = Result<(), DrawingAreaErrorKind<<CanvasBackend as DrawingBackend>::ErrorType>>;

/// Red means failure, so the line of failures is left out while there are none.
fn is_drawn(line: &ChartLine, (_, value): &(f64, f64)) -> bool {
    line.trace.role != Role::Bad || *value > 0.0
}

impl ChartPainter {
    pub(super) fn new(colours: &[String], pixel_ratio: f64) -> Self {
        let parse = |text: &String| Rgb::parse(text).unwrap_or(Rgb([128; 3]));
        let colours = colours.iter().map(parse).map(|Rgb([red, green, blue])| RGBColor(red, green, blue));
        Self { colours: colours.collect(), pixel_ratio }
    }

    /// The instant at `x` in a chart that is `width` wide and has data up to `until`. Lengths are in CSS
    /// pixels.
    pub(super) fn instant_at(x: f64, width: f64, until: Instant) -> Instant {
        let window = TimeChart::window_until(until);
        let fraction = ((x - MARGIN_LEFT) / (width - MARGIN_LEFT - MARGIN_RIGHT).max(1.0)).clamp(0.0, 1.0);
        Instant::from_nanos((window.to.nanos() as f64 * fraction) as u64).min(until)
    }

    /// The x position of an instant in CSS pixels; `None` if it is outside the chart.
    pub(super) fn x_of(at: Instant, width: f64, until: Instant) -> Option<f64> {
        let window: TimeWindow = TimeChart::window_until(until);
        let fraction = at.nanos() as f64 / window.to.nanos().max(1) as f64;
        window.contains(at).then_some(MARGIN_LEFT + fraction * (width - MARGIN_LEFT - MARGIN_RIGHT))
    }

    /// Paints the chart. An exported chart also gets a title and a legend.
    pub(super) fn paint(&self, canvas: HtmlCanvasElement, frame: &ChartFrame, width: f64, is_export: bool) {
        let context = canvas.get_context("2d").ok().flatten();
        let Some(context) = context.and_then(|context| context.dyn_into::<Context>().ok()) else { return };
        // Round the joins, because a sharp, mitred corner would reach far below the axis.
        context.set_line_join("round");
        let Some(backend) = CanvasBackend::with_canvas_object(canvas) else { return };
        let root = backend.into_drawing_area();
        if self.draw_chart(&root, frame, width, is_export).is_ok() && is_export {
            let _ = self.draw_header(&root, &context, frame);
        }
    }

    fn colour(&self, role: Role) -> RGBColor {
        self.colours.get(role.index()).copied().unwrap_or(RGBColor(128, 128, 128))
    }

    fn draw_chart(&self, root: &CanvasArea, frame: &ChartFrame, width: f64, is_export: bool) -> PaintResult {
        let ChartFrame { chart, cursor, fault_times, .. } = frame;
        let colour = |role| self.colour(role);
        root.fill(&colour(Role::Ground))?;
        let text_style = |role: Role| (FONT_FAMILY, self.px(FONT_SIZE)).into_font().color(&colour(role));
        let (end_secs, max_value) = (chart.window.to.nanos() as f64 / 1e9, chart.axis_max());
        let time_axis =
            TickAxis { max: end_secs, ticks: chart.time_ticks((width - MARGIN_LEFT - MARGIN_RIGHT) / 76.0) };
        let labelled_tick = |value: &f64| (*value, chart.subject.format_tick(*value));
        let value_axis = TickAxis { max: max_value, ticks: chart.scale.iter().map(labelled_tick).collect() };
        let top_margin = if is_export { MARGIN_TOP + HEADER_HEIGHT } else { MARGIN_TOP };
        let mut plot = ChartBuilder::on(root)
            .margin_top(self.px(top_margin))
            .margin_right(self.px(MARGIN_RIGHT))
            .x_label_area_size(self.px(MARGIN_BOTTOM))
            .y_label_area_size(self.px(MARGIN_LEFT))
            .build_cartesian_2d(time_axis, value_axis)?;
        plot.configure_mesh()
            .max_light_lines(0)
            .bold_line_style(colour(Role::Line).stroke_width(self.stroke_px(1.0)))
            .axis_style(colour(Role::LineStrong).stroke_width(self.stroke_px(1.0)))
            .set_all_tick_mark_size(self.px(3.0))
            .label_style(text_style(Role::InkSoft))
            .draw()?;
        let outline = chart.disagreement_outline();
        if outline.len() > 2 {
            plot.draw_series([Polygon::new(outline, colour(Role::Warn).mix(0.25))])?;
        }
        // Drawn in reverse, so that the first line is on top.
        for line in chart.lines.iter().rev() {
            let style = colour(line.trace.role).stroke_width(self.stroke_px(1.5));
            for part in line
                .points
                .chunk_by(|a, b| is_drawn(line, a) || is_drawn(line, b))
                .filter(|part| part.len() > 1)
            {
                let points = part.iter().copied();
                if line.is_other {
                    plot.draw_series(DashedLineSeries::new(points, self.px(6.0), self.px(4.0), style))?;
                } else {
                    plot.draw_series(LineSeries::new(points, style))?;
                }
            }
        }
        for (index, line) in chart.lines.iter().enumerate().rev() {
            let offset = self.px(MARKER_SPACING * index as f64 / chart.lines.len() as f64);
            for position in self.marker_positions(line, offset, |point| plot.backend_coord(&point)) {
                self.draw_marker(root, line, position)?;
            }
        }
        let axis_point = |at: Instant| plot.backend_coord(&(at.nanos() as f64 / 1e9, 0.0));
        let top_point = |at: Instant| plot.backend_coord(&(at.nanos() as f64 / 1e9, max_value));
        let mut last_x = i32::MIN;
        for &at in fault_times.iter().filter(|at| chart.window.contains(**at)) {
            let (x, y) = axis_point(at);
            // Draw only one mark for faults that fall on the same pixel.
            if x != last_x {
                self.draw_fault(root, (x, y), top_point(at))?;
            }
            last_x = x;
        }
        if chart.window.contains(*cursor) {
            let style = colour(Role::Ink).stroke_width(self.stroke_px(1.5));
            root.draw(&PathElement::new([axis_point(*cursor), top_point(*cursor)], style))?;
        }
        Ok(())
    }

    /// Converts a length from CSS pixels to screen pixels. The result is at least 1.
    fn px(&self, length: f64) -> i32 {
        (length * self.pixel_ratio).round().max(1.0) as i32
    }

    /// Converts a stroke width from CSS pixels to screen pixels.
    fn stroke_px(&self, width: f64) -> u32 {
        self.px(width).unsigned_abs()
    }

    /// The positions of a line's markers, evenly spaced. `offset` staggers them against those of other lines.
    fn marker_positions(
        &self,
        line: &ChartLine,
        offset: i32,
        to_pixels: impl Fn((f64, f64)) -> (i32, i32),
    ) -> Vec<(i32, i32)> {
        let mut positions = Vec::new();
        let spacing = self.px(MARKER_SPACING);
        let Some(mut next_x) = line.points.last().map(|point| to_pixels(*point).0 - offset) else {
            return positions;
        };
        for point in line.points.iter().rev().filter(|point| is_drawn(line, point)) {
            let position = to_pixels(*point);
            if position.0 <= next_x {
                positions.push(position);
                next_x = position.0 - spacing;
            }
        }
        positions
    }

    fn draw_marker(&self, root: &CanvasArea, line: &ChartLine, (x, y): (i32, i32)) -> PaintResult {
        let colour = self.colour(line.trace.role);
        let radius = self.px(3.5);
        let vertex = |dx: i32, dy: i32| (x + dx * radius / 2, y + dy * radius / 2);
        let stroke = colour.stroke_width(self.stroke_px(1.5));
        let background = self.colour(Role::Surface).filled();
        let draw_segment = |points: [(i32, i32); 2]| root.draw(&PathElement::new(points, stroke));
        match line.trace.sign {
            Marker::Disc => root.draw(&Circle::new((x, y), radius, colour.filled())),
            Marker::Ring => {
                root.draw(&Circle::new((x, y), radius, background))?;
                root.draw(&Circle::new((x, y), radius, stroke))
            }
            Marker::Triangle => {
                root.draw(&Polygon::new([vertex(0, -3), vertex(3, 2), vertex(-3, 2)], colour))
            }
            Marker::Diamond => {
                root.draw(&Polygon::new([vertex(0, -3), vertex(3, 0), vertex(0, 3), vertex(-3, 0)], colour))
            }
            Marker::Plus => draw_segment([vertex(-3, 0), vertex(3, 0)])
                .and_then(|()| draw_segment([vertex(0, -3), vertex(0, 3)])),
            Marker::Cross => draw_segment([vertex(-2, -2), vertex(2, 2)])
                .and_then(|()| draw_segment([vertex(-2, 2), vertex(2, -2)])),
            Marker::Bars => {
                root.draw(&Rectangle::new([vertex(-3, -2), vertex(3, 2)], background))?;
                draw_segment([vertex(-3, -1), vertex(3, -1)])?;
                draw_segment([vertex(-3, 1), vertex(3, 1)])
            }
            Marker::Square => {
                root.draw(&Rectangle::new([vertex(-2, -2), vertex(2, 2)], background))?;
                root.draw(&Rectangle::new([vertex(-2, -2), vertex(2, 2)], stroke))
            }
        }
    }

    /// Marks a fault with a triangle on the time axis and a faint vertical line above it.
    fn draw_fault(&self, root: &CanvasArea, (x, y): (i32, i32), top: (i32, i32)) -> PaintResult {
        let colour = self.colour(Role::InkSoft);
        let line_style = colour.mix(0.5).stroke_width(self.stroke_px(1.0));
        root.draw(&PathElement::new([(x, y), top], line_style))?;
        let (half_width, height) = (self.px(4.5), self.px(8.0));
        root.draw(&Polygon::new([(x, y - height), (x + half_width, y), (x - half_width, y)], colour))
    }

    /// Draws the title, and a legend with each line's marker and name.
    fn draw_header(&self, root: &CanvasArea, context: &Context, frame: &ChartFrame) -> PaintResult {
        let text_colour = self.colour(Role::Ink);
        let left = self.px(MARGIN_LEFT);
        let title_font = (FONT_FAMILY, self.px(16.0)).into_font().color(&text_colour);
        root.draw_text(frame.chart.subject.title(), &title_font, (left, self.px(12.0)))?;
        let legend_font = (FONT_FAMILY, self.px(12.0)).into_font().color(&text_colour);
        let legend_style = legend_font.pos(Pos::new(HPos::Left, VPos::Center));
        let (mut x, y) = (left + self.px(6.0), self.px(50.0));
        for line in frame.chart.lines.iter().filter(|line| !line.is_other) {
            self.draw_marker(root, line, (x, y))?;
            root.draw_text(line.trace.name, &legend_style, (x + self.px(9.0), y))?;
            // plotters measures text in an element with a `style` attribute, which the Content-Security-Policy forbids.
            // The context still has the font of the text that was just drawn.
            let text_width = context.measure_text(line.trace.name).map_or(0.0, |metrics| metrics.width());
            x += text_width as i32 + self.px(32.0);
        }
        let [current, compared] = &frame.run_names;
        if !compared.is_empty() {
            root.draw_text(&format!("solid: {current}; dashed: {compared}"), &legend_style, (x, y))?;
        }
        Ok(())
    }
}
