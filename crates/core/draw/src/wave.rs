//! How one update spreads: the pods on a circle for each hop, and a curve of how many have heard it.

use std::f64::consts::TAU;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::text::format_count;
use ringside_engine::dskit::memberlist::Config;
use ringside_engine::sim::experiment::convergence::spread::Arrival;

use super::geometry::{Point, Size};
use super::palette::Role;
use super::scene::{Anchor, Layer, Scene, Style};

/// The colour of the pods that have heard the update. It turns into `FAR` with every hop.
const NEAR: Role = Role::owner(0);
const FAR: Role = Role::owner(5);
/// Half of the gap that each circle has at its top, for its number.
const LABEL_GAP: f64 = 12.0;
const ROUND_ROW_HEIGHT: f64 = 22.0;

/// The spread of an update through a cluster.
#[derive(Debug, Clone, Copy)]
pub struct Wave<'w> {
    pub name: &'w str,
    /// Earliest first, beginning with the origin.
    pub arrivals: &'w [Arrival],
    /// Includes the pods that the update never reaches.
    pub pod_count: usize,
}

impl Wave<'_> {
    /// The time from the first message until all pods have heard it.
    pub fn duration(self) -> Duration {
        self.arrivals.last().map_or(Duration::ZERO, |arrival| arrival.after)
    }

    pub fn heard_by(self, time: Duration) -> usize {
        self.arrivals.partition_point(|arrival| arrival.after <= time)
    }

    pub fn mean_hops(self) -> f64 {
        self.arrivals.iter().map(|arrival| arrival.hops as f64).sum::<f64>() / self.arrivals.len() as f64
    }

    fn max_hops(self) -> usize {
        self.arrivals.iter().map(|arrival| arrival.hops).max().unwrap_or(0)
    }
}

/// Paints `wave` at the time `now`, with the curve of `other` for comparison. `origin` is the number of the
/// ingester in the middle. Returns the picture's size.
pub fn paint(wave: Wave, other: Wave, origin: u32, now: Duration, width: f64, scene: &mut Scene) -> Size {
    scene.ground = Role::Ground;
    let heard_count = wave.heard_by(now);
    let is_wide = width >= 700.0;
    let side = if is_wide { (width * 0.53).floor() } else { width.min(440.0) };
    let center = Point::new(if is_wide { side } else { width } / 2.0, side / 2.0 + 16.0);
    paint_pods(wave, heard_count, &format!("ingester-{origin}"), center, side / 2.0 - 8.0, scene);
    scene.add_layer(Role::owner(origin), Style::Fill).disc(center, 14.0);
    let text_role = Role::owner(origin).text_role();
    scene.add_label(center, text_role, Anchor::Middle, format_args!("{origin}")).strong = true;

    let (top_left, chart_height) = if is_wide {
        (Point::new(side + 24.0, (side * 0.1).floor()), side * 0.8)
    } else {
        (Point::new(0.0, side + 28.0), 280.0)
    };
    let chart_end = Point::new(width, top_left.y + chart_height);
    let rounds_top = chart_end.y - 3.0 * ROUND_ROW_HEIGHT;
    paint_chart(wave, Some((other, now)), heard_count, top_left, Point::new(width, rounds_top - 8.0), scene);
    paint_rounds([wave, other], now, Point::new(top_left.x, rounds_top), width, scene);
    Size { width, height: if is_wide { side + 20.0 } else { chart_end.y } }
}

/// Paints a table of how many pods have heard the update after each round of gossip.
fn paint_rounds(waves: [Wave; 2], now: Duration, top_left: Point, right: f64, scene: &mut Scene) {
    const NAME_WIDTH: f64 = 84.0;
    const MIN_COLUMN_WIDTH: f64 = 42.0;

    let interval = Config::dskit().gossip_interval;
    let room = right - top_left.x - NAME_WIDTH;
    let round_count = waves[0].duration().max(waves[1].duration()).div_duration_f64(interval).ceil() as u32;
    let step = round_count.div_ceil((room / MIN_COLUMN_WIDTH) as u32).max(1);
    let column_count = round_count.div_ceil(step);
    let rows = [(None, Role::InkSoft), (Some(waves[0]), NEAR), (Some(waves[1]), Role::InkSoft)];
    for (index, (wave, role)) in rows.into_iter().enumerate() {
        let start = top_left.offset(0.0, ROUND_ROW_HEIGHT * (index as f64 + 0.5));
        scene.add_text(start, role, Anchor::Start, wave.map_or("after round", |wave| wave.name));
        for column in 1..=column_count {
            let end = interval * column * step;
            let text = match wave {
                None => (column * step).to_string(),
                Some(wave) if end <= now => format_count(wave.heard_by(end) as u64),
                Some(_) => "·".to_owned(),
            };
            let at = start.offset(NAME_WIDTH + room * f64::from(column) / f64::from(column_count) - 2.0, 0.0);
            scene.add_text(at, role, Anchor::End, &text).strong = wave.is_some();
        }
    }
    let rule = top_left.offset(0.0, ROUND_ROW_HEIGHT);
    scene.add_layer(Role::Line, Style::Stroke(1.0)).line(rule, Point::new(right, rule.y));
}

/// Fills a canvas with `wave`, which is named after its origin, once its first `heard_count` pods have heard it.
pub fn paint_alone(wave: Wave, heard_count: usize, Size { width, height }: Size, scene: &mut Scene) {
    const MIN_HEIGHT_FOR_CHART: f64 = 300.0;

    scene.ground = Role::Ground;
    let margin = (height * 0.06 - 14.0).clamp(6.0, 24.0);
    let (pods, chart_top_left, chart_bottom) = if width >= height * 1.2 {
        let pods = Size { width: width * 0.58, height };
        (pods, Point::new(pods.width + margin, height * 0.2), height * 0.8)
    } else {
        let pods = Size { width, height: height * 0.64 };
        (pods, Point::new(margin, pods.height), height - margin)
    };
    let pods = if height < MIN_HEIGHT_FOR_CHART { Size { width, height } } else { pods };
    let center = Point::new(pods.width / 2.0, pods.height / 2.0 + 8.0);
    let radius = (pods.width.min(pods.height - 16.0) / 2.0 - margin - 6.0).max(20.0);
    paint_pods(wave, heard_count, wave.name, center, radius, scene);
    scene.add_layer(Role::Ink, Style::Fill).disc(center, (radius * 0.03).max(4.0));
    if height >= MIN_HEIGHT_FOR_CHART {
        paint_chart(wave, None, heard_count, chart_top_left, Point::new(width - margin, chart_bottom), scene);
    }
}

/// A position around the origin. The angle is clockwise from the top.
#[derive(Clone, Copy, Default)]
struct Polar {
    radius: f64,
    angle: f64,
}

impl Polar {
    fn around(self, center: Point) -> Point {
        Point::new(center.x + self.radius * self.angle.sin(), center.y - self.radius * self.angle.cos())
    }
}

fn paint_pods(wave: Wave, heard_count: usize, origin: &str, center: Point, radius: f64, scene: &mut Scene) {
    let top = Point::new(center.x, center.y - radius - 16.0);
    scene.add_label(top, Role::InkSoft, Anchor::Middle, format_args!("hops from {origin}"));
    let (max_hops, count) = (wave.max_hops(), wave.arrivals.len() as f64);
    // Half of the radius is shared out by the number of pods, so that crowded circles have more room.
    let radius_of = |hops: usize| {
        let inside = wave.arrivals.iter().filter(|arrival| arrival.hops <= hops).count() as f64;
        14.0 + (radius - 14.0) * ((hops as f64 / max_hops as f64).powf(0.8) + (inside / count).sqrt()) / 2.0
    };
    let dot_radius = (0.38 * radius / count.sqrt()).min(radius / 48.0);
    let places = place_pods(wave, radius_of, 2.3 * dot_radius);
    let mut labelled_radius = 0.0;
    for (hops, radius) in (1..=max_hops).map(|hops| (hops, radius_of(hops))) {
        scene.add_layer(Role::Line, Style::Stroke(1.0)).disc(center, radius);
        if radius >= labelled_radius + 14.0 {
            let at = center.offset(0.0, -radius);
            scene.add_label(at, Role::InkSoft, Anchor::Middle, format_args!("{hops}")).halo = true;
            labelled_radius = radius;
        }
    }

    let links = scene.add_layer(NEAR, Style::Stroke(dot_radius / 4.0)).with_opacity(0.5);
    for (arrival, place) in wave.arrivals[..heard_count].iter().zip(&places).skip(1) {
        paint_link(places[arrival.sender], *place, center, links);
    }
    let waiting = scene.add_layer(Role::Mute, Style::Fill);
    places[heard_count..].iter().for_each(|place| waiting.disc(place.around(center), dot_radius * 0.7));
    let heard = scene.add_layer(NEAR, Style::Fill);
    places[1..heard_count].iter().for_each(|place| heard.disc(place.around(center), dot_radius));
    for hops in 2..=max_hops {
        let tint = scene.add_layer(FAR, Style::Fill).with_opacity((hops - 1) as f64 / max_hops as f64);
        let pods = wave.arrivals[..heard_count].iter().zip(&places).filter(|(pod, _)| pod.hops == hops);
        pods.for_each(|(_, place)| tint.disc(place.around(center), dot_radius));
    }
}

/// Puts each pod on the circle of its hop, near the pod that told it and `spacing` from its neighbours.
fn place_pods(wave: Wave, radius_of: impl Fn(usize) -> f64, spacing: f64) -> Vec<Polar> {
    let count = wave.arrivals.len();
    // Each pod gets a sector that is as wide as the number of pods that heard it through that pod.
    let mut sectors = vec![TAU / count as f64; count];
    for (pod, arrival) in wave.arrivals.iter().enumerate().skip(1).rev() {
        sectors[arrival.sender] += sectors[pod];
    }
    let (mut places, mut free_from) = (vec![Polar::default(); count], vec![0.0; count]);
    for (pod, arrival) in wave.arrivals.iter().enumerate().skip(1) {
        let start = free_from[arrival.sender];
        (free_from[pod], free_from[arrival.sender]) = (start, start + sectors[pod]);
        places[pod].angle = start + sectors[pod] / 2.0;
    }
    for hops in 1..=wave.max_hops() {
        let mut pods: Vec<_> = (0..count).filter(|pod| wave.arrivals[*pod].hops == hops).collect();
        sort::by(&mut pods, |a, b| places[*a].angle.total_cmp(&places[*b].angle));
        let radius = radius_of(hops);
        // On a crowded circle, the pods take turns in several rows.
        let rows = (pods.len() as f64 * spacing / (0.8 * TAU * radius - LABEL_GAP)).ceil();
        let wanted: Vec<_> = pods.iter().map(|pod| places[*pod].angle).collect();
        let angles = spread_out(&wanted, spacing / radius / rows, LABEL_GAP / radius);
        for (index, (pod, angle)) in pods.into_iter().zip(angles).enumerate() {
            let row = index as f64 % rows - (rows - 1.0) / 2.0;
            places[pod] = Polar { radius: radius + row * spacing * 0.87, angle };
        }
    }
    places
}

/// Moves sorted angles until they are `gap` apart, and `margin` away from the top. Pushing them in each direction
/// and taking the mean keeps a group where it was.
fn spread_out(angles: &[f64], gap: f64, margin: f64) -> Vec<f64> {
    let slack = (TAU - 2.0 * margin - gap * angles.len().saturating_sub(1) as f64).max(0.0);
    let packed = |index: usize| margin + gap * index as f64;
    let offset = |index: usize| (angles[index] - packed(index)).clamp(0.0, slack);
    let (mut spread, mut forwards, mut backwards) = (vec![0.0; angles.len()], 0.0_f64, slack);
    for (index, mirrored) in (0..angles.len()).zip((0..angles.len()).rev()) {
        (forwards, backwards) = (forwards.max(offset(index)), backwards.min(offset(mirrored)));
        spread[index] += packed(index) + forwards / 2.0;
        spread[mirrored] += backwards / 2.0;
    }
    spread
}

/// Draws a line that bends around the origin, so that it doesn't cross the inner circles.
fn paint_link(from: Polar, to: Polar, center: Point, layer: &mut Layer) {
    let turn = if from.radius > 0.0 { to.angle - from.angle } else { 0.0 };
    let step_count = (turn.abs() * to.radius / 3.0).clamp(1.0, 12.0) as u32;
    layer.move_to(from.around(center));
    for share in (1..=step_count).map(|step| f64::from(step) / f64::from(step_count)) {
        let radius = from.radius + (to.radius - from.radius) * share;
        let angle = to.angle - turn * (1.0 - share * share * (3.0 - 2.0 * share));
        layer.line_to(Polar { radius, angle }.around(center));
    }
}

fn paint_chart(
    wave: Wave,
    other: Option<(Wave, Duration)>,
    heard_count: usize,
    top_left: Point,
    end: Point,
    scene: &mut Scene,
) {
    let [heard, all] = [heard_count, wave.pod_count].map(|count| format_count(count as u64));
    let title = top_left.offset(2.0, 8.0);
    let title =
        scene.add_label(title, Role::Ink, Anchor::Start, format_args!("{heard} of {all} have heard it"));
    (title.size, title.strong) = (15.0, true);

    // Two curves need room for their names, and the slower one ends early enough for its label.
    let (top, right) = if other.is_some() { (68.0, 76.0) } else { (36.0, 12.0) };
    let (left, top, right, bottom) = (top_left.x + 44.0, top_left.y + top, end.x - right, end.y - 26.0);
    let longest = wave
        .duration()
        .max(other.map_or(Duration::ZERO, |(other, _)| other.duration()))
        .as_secs_f64()
        .max(0.001);
    let at = |seconds: f64, share: f64| {
        Point::new(left + (right - left) * seconds / longest, bottom + (top - bottom) * share)
    };
    for percent in [0, 50, 100] {
        let Point { y, .. } = at(0.0, f64::from(percent) / 100.0);
        let role = if percent == 0 { Role::LineStrong } else { Role::Line };
        scene.add_layer(role, Style::Stroke(1.0)).line(Point::new(left, y), Point::new(end.x - 2.0, y));
        scene.add_label(
            Point::new(left - 6.0, y),
            Role::InkSoft,
            Anchor::End,
            format_args!("{percent}\u{202f}%"),
        );
    }
    let tick_step = if longest < 1.0 && other.is_none() { 2.0 } else { 5.0 * (longest / 2.0).ceil() };
    let ticks = (0..8).map(|tick| f64::from(tick) * tick_step / 10.0);
    for seconds in ticks.take_while(|seconds| at(*seconds, 0.0).x < end.x - 24.0) {
        let label = Point::new(at(seconds, 0.0).x, bottom + 16.0);
        scene.add_label(label, Role::InkSoft, Anchor::Middle, format_args!("{seconds} s"));
    }

    let curve_of = |wave: Wave, count: usize| -> Vec<_> {
        let share = |index: usize| (index + 1) as f64 / wave.pod_count as f64;
        let point = |(index, arrival): (usize, &Arrival)| at(arrival.after.as_secs_f64(), share(index));
        wave.arrivals[..count].iter().enumerate().map(point).collect()
    };
    let Some((other, now)) = other else {
        return paint_curve(&curve_of(wave, heard_count), bottom, NEAR, scene);
    };
    let is_slower = wave.duration() > other.duration();
    for (wave, count, role, is_slower) in
        [(other, other.heard_by(now), Role::InkSoft, !is_slower), (wave, heard_count, NEAR, is_slower)]
    {
        paint_curve(&curve_of(wave, count), bottom, role, scene);
        if count < wave.arrivals.len() {
            continue;
        }
        let (anchor, offset) = if is_slower { (Anchor::Start, -6.0) } else { (Anchor::End, -12.0) };
        let seconds = wave.duration().as_secs_f64();
        let x = at(seconds, 1.0).x + offset;
        scene.add_text(Point::new(x, top - 32.0), role, anchor, wave.name).strong = true;
        scene.add_label(Point::new(x, top - 16.0), role, anchor, format_args!("all in {seconds:.1} s"));
    }
}

/// Paints a curve with a dot at its end, and shades the area down to `bottom`.
fn paint_curve(curve: &[Point], bottom: f64, role: Role, scene: &mut Scene) {
    let (first, last) = (curve[0], curve[curve.len() - 1]);
    let trace = |layer: &mut Layer| {
        layer.move_to(Point::new(first.x, bottom));
        curve.iter().step_by(1 + curve.len() / 250).chain([&last]).for_each(|point| layer.line_to(*point));
    };
    if role == NEAR {
        let area = scene.add_layer(role, Style::Fill).with_opacity(0.1);
        trace(area);
        area.line_to(Point::new(last.x, bottom));
    }
    trace(scene.add_layer(role, Style::Stroke(if role == NEAR { 2.5 } else { 1.25 })));
    scene.add_layer(role, Style::Fill).disc(last, 4.0);
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::convergence::spread::trace_update;

    use super::*;

    #[test]
    fn no_two_pods_overlap() {
        let arrivals = trace_update(&Config::dskit(), 500, 1, 0);
        let places = place_pods(
            Wave { name: "", arrivals: &arrivals, pod_count: 500 },
            |hops| 25.0 * hops as f64,
            6.0,
        );
        let points: Vec<_> = places.iter().map(|place| place.around(Point::default())).collect();
        for (index, point) in points.iter().enumerate() {
            assert!(points[..index].iter().all(|other| other.distance(*point) > 5.0), "pod {index}");
        }
    }
}
