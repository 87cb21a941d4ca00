//! Paints one canvas of the Metrics tab with plotters. Lengths are in CSS pixels until they reach it.

use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters_canvas::CanvasBackend;
use ringside_browser::canvas2d::FONT_FAMILY;
use ringside_draw::palette::{Rgb, Role};
use ringside_engine::base::time::Instant;
use ringside_simulator::metrics::dashboard::{Dashboard, Line, Plot};
use ringside_simulator::metrics::panel::Panel;
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d as Context, HtmlCanvasElement};

const SMALL_TEXT: f64 = 12.0;
const LINE_HEIGHT: f64 = 15.0;
const TICK_DISTANCE: f64 = 64.0;
const MIN_WIDE_WIDTH: f64 = 420.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Strip {
    /// The names of the faults, and of the shading.
    Flags,
    Panel(Panel),
    Axis,
}

impl Strip {
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Flags => "metrics-flags",
            Self::Panel(_) => "metrics-plots",
            Self::Axis => "metrics-axis",
        }
    }
}

/// The time axis, between the values on the left and the labels on the right.
pub(super) struct TimeScale<'d> {
    dashboard: &'d Dashboard,
    left: f64,
    right: f64,
}

impl<'d> TimeScale<'d> {
    pub(super) fn new(dashboard: &'d Dashboard, width: f64) -> Self {
        let (left, labels) = if width < MIN_WIDE_WIDTH { (30.0, 120.0) } else { (44.0, 140.0) };
        Self { dashboard, left, right: width - labels }
    }

    fn x(&self, at: Instant) -> f64 {
        self.left + (self.right - self.left) * at.nanos() as f64 / self.dashboard.window.to.nanos() as f64
    }

    pub(super) fn instant_at(&self, x: f64) -> Instant {
        let share = ((x - self.left) / (self.right - self.left)).clamp(0.0, 1.0);
        Instant::from_nanos((self.dashboard.window.to.nanos() as f64 * share) as u64).min(self.dashboard.end)
    }
}

/// The text at the end of a line.
struct Label {
    y: f64,
    role: Role,
    number: String,
    word: &'static str,
    pods_disagree: bool,
}

impl Label {
    const fn height(&self) -> f64 {
        if self.pods_disagree { 2.0 * LINE_HEIGHT - 2.0 } else { LINE_HEIGHT }
    }
}

pub(super) struct Painter<'d> {
    area: DrawingArea<CanvasBackend, Shift>,
    context: Context,
    dashboard: &'d Dashboard,
    time: TimeScale<'d>,
    colours: &'d [String],
    pixel_ratio: f64,
    width: f64,
    height: f64,
}

type Point = (f64, f64);

impl<'d> Painter<'d> {
    /// `None` if the canvas is hidden.
    pub(super) fn new(
        canvas: HtmlCanvasElement,
        dashboard: &'d Dashboard,
        colours: &'d [String],
        pixel_ratio: f64,
    ) -> Option<Self> {
        let (width, height) = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
        if width < 160.0 {
            return None;
        }

        // This also clears it.
        canvas.set_width((width * pixel_ratio).round() as u32);
        canvas.set_height((height * pixel_ratio).round() as u32);
        let context = canvas.get_context("2d").ok()??.dyn_into::<Context>().ok()?;
        context.set_line_join("round");

        let area = CanvasBackend::with_canvas_object(canvas)?.into_drawing_area();
        Some(Self {
            area,
            context,
            dashboard,
            time: TimeScale::new(dashboard, width),
            colours,
            pixel_ratio,
            width,
            height,
        })
    }

    pub(super) fn paint(&self, strip: Strip, cursor: Instant) {
        match strip {
            Strip::Axis => self.paint_axis(cursor),
            Strip::Flags => {
                self.paint_times(cursor);
                self.paint_flags();
            }
            Strip::Panel(panel) => {
                self.paint_times(cursor);
                let plots = self.dashboard.plots(panel);
                let height = self.height / plots.len() as f64;
                for (index, plot) in plots.iter().enumerate() {
                    self.paint_plot(plot, [index, index + 1].map(|edge| edge as f64 * height), cursor);
                }
            }
        }
    }

    /// A cursor before the end gets its time, because the labels then don't show the latest values.
    fn paint_axis(&self, cursor: Instant) {
        let y = self.height / 2.0;
        let cursor_x = (cursor < self.dashboard.end).then(|| self.time.x(cursor));
        if let Some(x) = cursor_x {
            self.write_with(
                &cursor.format_stopwatch(0),
                (x, y),
                self.font(SMALL_TEXT, true, Role::Ink),
                HPos::Center,
            );
        }

        for (at, text) in self.dashboard.window.ticks((self.time.right - self.time.left) / TICK_DISTANCE) {
            let x = self.time.x(at);
            if cursor_x.is_none_or(|cursor_x| (x - cursor_x).abs() > TICK_DISTANCE * 0.7) {
                self.write(&text, (x, y), Role::InkSoft, HPos::Center);
            }
        }
    }

    /// What runs through all panels: the shading, the faults, and the cursor unless it is at the end.
    fn paint_times(&self, cursor: Instant) {
        for [from, to] in &self.dashboard.blind_spans {
            let corners =
                [(self.time.x(*from), 0.0), (self.time.x(*to), self.height)].map(|it| self.pixel(it));
            self.draw(&Rectangle::new(corners, self.colour(Role::Line).mix(0.65).filled()));
        }

        let vertical =
            |at, role| self.stroke(&[(self.time.x(at), 0.0), (self.time.x(at), self.height)], role, 1.0);
        self.dashboard.actions.iter().for_each(|action| vertical(action.at, Role::LineStrong));
        if cursor < self.dashboard.end {
            vertical(cursor, Role::Ink);
        }
    }

    /// A name is left out where it would cover another.
    fn paint_flags(&self) {
        let mut taken = Vec::<[f64; 2]>::new();
        let widest = self.dashboard.blind_spans.iter().max_by_key(|[from, to]| to.since(*from));
        if let Some([from, to]) = widest.map(|span| span.map(|at| self.time.x(at))) {
            let lines = ["Requests fail,", "yet all ACTIVE"];
            let width = self.measure(lines[1], SMALL_TEXT, true);
            let middle = from.midpoint(to).max(from + width / 2.0 + 3.0);
            for (line, y) in lines.into_iter().zip([11.0, 26.0]) {
                self.write_with(line, (middle, y), self.font(SMALL_TEXT, true, Role::Ink), HPos::Center);
            }
            taken.push([middle - width / 2.0, middle + width / 2.0]);
        }

        for action in &self.dashboard.actions {
            let role = if action.role == Role::Bad { Role::Bad } else { Role::InkSoft };
            let (x, width) = (self.time.x(action.at), self.measure(action.label, SMALL_TEXT, false));
            let is_free = |[from, to]: &[f64; 2]| {
                *from > 0.0 && taken.iter().all(|other| other[1] + 2.0 < *from || to + 2.0 < other[0])
            };
            let before = [x - 6.0 - width, x - 6.0];
            let room = if before[0] > 0.0 { before } else { [x + 6.0, x + 6.0 + width] };
            if is_free(&room) {
                self.write(action.label, (room[0], 11.0), role, HPos::Left);
                taken.push(room);
            }
        }
    }

    fn paint_plot(&self, plot: &Plot, [top, bottom]: [f64; 2], cursor: Instant) {
        let padding = ((bottom - top) * 0.2).min(22.0);
        let y = |value: f64| bottom - padding - value.max(0.0) / plot.top * (bottom - top - 2.0 * padding);
        let across = |value| [(self.time.left, y(value)), (self.time.right, y(value))];
        let tick = |value: f64| {
            self.write(&format!("{value:.0}"), (self.time.left - 8.0, y(value)), Role::InkSoft, HPos::Right)
        };
        let label_x = self.time.x(self.dashboard.end) + 12.0;

        self.stroke(&across(0.0), Role::Mute, 1.0);
        tick(0.0);
        if plot.timeout.is_none_or(|timeout| y(timeout) - y(plot.top) > LINE_HEIGHT) {
            self.stroke(&across(plot.top), Role::Line, 1.0);
            tick(plot.top);
        }

        let mut labels = Vec::new();
        if let Some(timeout) = plot.timeout {
            self.dash(&across(timeout), Role::LineStrong, 1.0);
            if y(0.0) - y(timeout) >= SMALL_TEXT {
                tick(timeout);
            }
        }

        plot.lines.iter().rev().for_each(|line| self.paint_line(line, &y));
        for line in plot.lines.iter().filter(|line| !line.is_compared) {
            let Some((at, [low, high])) = line.point_at(cursor) else { continue };
            let role = role_at(line, high);
            for value in [low, high] {
                let radius = self.length(3.0);
                self.draw(&Circle::new(
                    self.pixel((self.time.x(at), y(value))),
                    radius,
                    self.colour(role).filled(),
                ));
            }
            let (number, word) = line.quantity.label([low, high]);
            let role = if role == Role::LineStrong { Role::InkSoft } else { role };
            labels.push(Label { y: y(low.midpoint(high)), role, number, word, pods_disagree: low < high });
        }

        let plain =
            |y, word| Label { y, role: Role::InkSoft, number: String::new(), word, pods_disagree: false };
        if labels.is_empty() {
            labels.push(plain(y(0.0), "no data"));
        }
        // A passing state is only named while it lasts, because a low plot has no room for all.
        let first_word = labels[0].word;
        if labels.len() as f64 * LINE_HEIGHT > bottom - top {
            labels.retain(|label| label.word == first_word || label.role != Role::InkSoft);
        }
        match plot.timeout {
            Some(timeout) if label_x < self.time.right => {
                self.write("timeout", (self.time.right + 12.0, y(timeout)), Role::InkSoft, HPos::Left);
            }
            Some(timeout) => labels.push(plain(y(timeout), "timeout")),
            None => {}
        }
        self.paint_labels(labels, label_x, [top, bottom]);
    }

    fn paint_line(&self, line: &Line, y: &dyn Fn(f64) -> f64) {
        let mut edges: [Vec<(Point, Role)>; 2] = Default::default();
        for (at, value) in line.points.iter().copied().chain([(Instant::NEVER, None)]) {
            let Some(values) = value else {
                self.paint_edges(&std::mem::take(&mut edges), line.is_compared);
                continue;
            };

            for (edge, value) in edges.iter_mut().zip(values) {
                if let Some(((_, earlier_y), role)) =
                    edge.last().copied().filter(|_| line.quantity.is_count())
                {
                    edge.push(((self.time.x(at), earlier_y), role));
                }
                edge.push(((self.time.x(at), y(value)), role_at(line, value)));
            }
        }
    }

    /// The lowest and the highest pod, for as long as there is no gap.
    fn paint_edges(&self, [low, high]: &[Vec<(Point, Role)>; 2], is_compared: bool) {
        let pods_disagree = low != high;
        if pods_disagree && !is_compared {
            let outline: Vec<_> =
                low.iter().chain(high.iter().rev()).map(|(point, _)| self.pixel(*point)).collect();
            self.draw(&Polygon::new(outline, self.colour(Role::owner(4)).mix(0.38)));
        }

        for edge in [high, low].into_iter().take(1 + usize::from(pods_disagree)) {
            let role_between = |[a, b]: &[(Point, Role); 2]| if a.1 == Role::LineStrong { b.1 } else { a.1 };
            let segments: Vec<_> = edge.array_windows().collect();
            for alike in segments.chunk_by(|a, b| role_between(a) == role_between(b)) {
                let points: Vec<_> =
                    [alike[0][0].0].into_iter().chain(alike.iter().map(|[_, to]| to.0)).collect();
                if is_compared {
                    self.dash(&points, role_between(alike[0]), 1.5);
                } else {
                    self.stroke(&points, role_between(alike[0]), 2.0);
                }
            }
        }
    }

    /// Moves them apart, and keeps them inside their plot. Early in a run, they stand on the grid.
    fn paint_labels(&self, mut labels: Vec<Label>, x: f64, [top, bottom]: [f64; 2]) {
        labels.sort_by(|a, b| a.y.total_cmp(&b.y));
        let mut free_from = top;
        let mut needed: f64 = labels.iter().map(Label::height).sum();
        let size = if self.width < MIN_WIDE_WIDTH { SMALL_TEXT } else { 14.0 };

        for label in labels {
            let from = (label.y - label.height() / 2.0).min(bottom - needed).max(free_from);
            let y = from + LINE_HEIGHT / 2.0;
            let (word_size, indent) = if label.number.is_empty() {
                (SMALL_TEXT, 0.0)
            } else {
                (size, self.measure(&label.number, size, true) + 4.0)
            };
            let width = indent + self.measure(label.word, word_size, false);
            self.erase((x - 3.0, from), (width + 6.0, LINE_HEIGHT));
            self.write_with(&label.number, (x, y), self.font(size, true, label.role), HPos::Left);
            self.write_with(label.word, (x + indent, y), self.font(word_size, false, label.role), HPos::Left);
            if label.pods_disagree {
                self.write_with(
                    "pods disagree",
                    (x, y + LINE_HEIGHT - 1.0),
                    self.font(SMALL_TEXT, true, Role::Warn),
                    HPos::Left,
                );
            }

            free_from = from + label.height();
            needed -= label.height();
        }
    }

    fn colour(&self, role: Role) -> RGBColor {
        let Rgb([red, green, blue]) = Rgb::parse(&self.colours[role.index()]).unwrap_or(Rgb([128; 3]));
        RGBColor(red, green, blue)
    }

    fn length(&self, length: f64) -> u32 {
        (length * self.pixel_ratio).round().max(1.0) as u32
    }

    fn pixel(&self, (x, y): Point) -> (i32, i32) {
        ((x * self.pixel_ratio).round() as i32, (y * self.pixel_ratio).round() as i32)
    }

    /// A canvas that is gone needs no picture, so errors are dropped.
    fn draw<E>(&self, element: &E)
    where
        for<'e> &'e E: plotters::element::PointCollection<'e, (i32, i32)>,
        E: plotters::element::Drawable<CanvasBackend>,
    {
        let _ = self.area.draw(element);
    }

    fn erase(&self, (x, y): Point, (width, height): (f64, f64)) {
        let [x, y, width, height] = [x, y, width, height].map(|length| length * self.pixel_ratio);
        self.context.clear_rect(x, y, width, height);
    }

    fn stroke(&self, points: &[Point], role: Role, width: f64) {
        let points: Vec<_> = points.iter().map(|point| self.pixel(*point)).collect();
        self.draw(&PathElement::new(points, self.colour(role).stroke_width(self.length(width))));
    }

    /// The canvas does it, because plotters would make a call for each dash.
    fn dash(&self, points: &[Point], role: Role, width: f64) {
        let pattern = [5.0, 4.0].map(|length| wasm_bindgen::JsValue::from(self.length(length)));
        let _ = self.context.set_line_dash(&js_sys::Array::from_iter(pattern));
        self.stroke(points, role, width);
        let _ = self.context.set_line_dash(&js_sys::Array::new());
    }

    fn font(&self, size: f64, is_bold: bool, role: Role) -> TextStyle<'static> {
        let style = if is_bold { FontStyle::Bold } else { FontStyle::Normal };
        (FONT_FAMILY, size * self.pixel_ratio, style).into_font().color(&self.colour(role))
    }

    fn write(&self, text: &str, at: Point, role: Role, anchor: HPos) {
        self.write_with(text, at, self.font(SMALL_TEXT, false, role), anchor);
    }

    fn write_with(&self, text: &str, at: Point, style: TextStyle<'_>, anchor: HPos) {
        let _ = self.area.draw_text(text, &style.pos(Pos::new(anchor, VPos::Center)), self.pixel(at));
    }

    /// plotters would use an element with a `style` attribute, which the Content-Security-Policy forbids.
    fn measure(&self, text: &str, size: f64, is_bold: bool) -> f64 {
        self.context.set_font(&format!("{} {size}px {FONT_FAMILY}", if is_bold { "bold" } else { "normal" }));
        self.context.measure_text(text).map_or(0.0, |metrics| metrics.width())
    }
}

/// Zero is grey, so that a colour always means that something happens.
fn role_at(line: &Line, value: f64) -> Role {
    if value > 0.0 || line.quantity.role() == Role::Ink { line.quantity.role() } else { Role::LineStrong }
}
