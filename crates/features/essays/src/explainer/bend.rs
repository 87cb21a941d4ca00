//! The explainer in which the range of hashes bends from a line into a circle.

use std::f64::consts::TAU;

use ringside_draw::geometry::{KEY_COUNT, Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::ring::polar;
use ringside_draw::scene::{Anchor, Scene, Style};
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::text::{ellipsize, format_count};
use ringside_simulator::run::ownership::{STREAM_COUNT, stream_keys};

use super::Explanation;
use super::settings::Settings;

const BAND_WIDTH: f64 = 16.0;
/// The room around the line, for the pin.
const MARGIN: f64 = 38.0;
const MAX_FLAT_LENGTH: f64 = 580.0;

pub(super) fn draw(settings: &Settings, width: f64) -> Explanation {
    let size = Size { width, height: width.min(380.0) };
    // It eases in and out. A straight line is an arc with a very large radius.
    let bend = settings.bend_percent as f64 / 100.0;
    let sweep = (bend * bend * (3.0 - 2.0 * bend) * TAU).max(0.001);
    // An arc of length 1 that leaves key 0 to the right, so that keys grow clockwise from the top.
    let on_arc = |key: f64| polar(Point::new(0.0, 1.0 / sweep), sweep * key / KEY_COUNT, 1.0 / sweep);
    let keys = || (0..=128).map(|step| KEY_COUNT * f64::from(step) / 128.0);
    let (left, right, bottom) = keys().map(on_arc).fold((0.0, 0.0, 0.0), |(left, right, bottom), at| {
        (at.x.min(left), at.x.max(right), at.y.max(bottom))
    });
    let scale = ((width - 2.0 * MARGIN).min(MAX_FLAT_LENGTH) / (right - left))
        .min((size.height - 2.0 * MARGIN) / bottom);
    let beside = |key: f64, outwards: f64| {
        let (Point { x, y }, center) = (on_arc(key), size.center());
        let at =
            Point::new(center.x + (x - (left + right) / 2.0) * scale, center.y + (y - bottom / 2.0) * scale);
        polar(at, sweep * key / KEY_COUNT, outwards)
    };

    let mut scene = Scene::default();
    let band = scene.add_layer(Role::Line, Style::Stroke(BAND_WIDTH));
    band.move_to(beside(0.0, 0.0));
    keys().for_each(|key| band.line_to(beside(key, 0.0)));
    let streams = scene.add_layer(Role::InkSoft, Style::Fill);
    stream_keys().for_each(|key| streams.disc(beside(key.into(), 0.0), (scale / 200.0).clamp(2.0, 3.5)));
    let ends = scene.add_layer(Role::Ink, Style::Stroke(2.0));
    [0.0, KEY_COUNT].into_iter().for_each(|key| ends.line(beside(key, 12.0), beside(key, -14.0)));
    for billions in 0..=4 {
        let key = f64::from(billions) * 1e9;
        scene.add_layer(Role::LineStrong, Style::Stroke(1.0)).line(beside(key, -8.0), beside(key, -14.0));
        // A text is wider than it is high, so it needs more room at the sides.
        let at = Point::new(beside(key, -46.0).x, beside(key, -28.0).y);
        let unit = if billions == 0 { "" } else { " billion" };
        scene.add_label(at, Role::InkSoft, Anchor::Middle, format_args!("{billions}{unit}")).size = 13.0;
    }
    let key = f64::from(settings.key());
    let pin = scene.add_layer(Role::Ink, Style::Stroke(2.4));
    pin.line(beside(key, 0.0), beside(key, 19.0));
    pin.disc(beside(key, 27.0), 8.0);

    let shape = match settings.bend_percent {
        100 => "The largest hash is now next to 0.".to_owned(),
        _ => format!("Each of the {STREAM_COUNT} dots is a stream, at its hash."),
    };
    let labels = ellipsize(&settings.labels.to_string(), 32);
    let caption = format!("{shape} The pin is {labels}, at {}.", format_count(settings.key().into()));
    let svg = render_svg(&scene, size, &caption, SvgColours::OfPage);
    Explanation { svg, caption, ..Explanation::default() }
}
