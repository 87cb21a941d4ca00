//! A log stream: where it falls in the hash space, and the lines to its copies.

use std::f64::consts::{PI, TAU};

use super::layout::{Layout, Scale, angle_at, polar};
use super::occupancy::{STEP, Space, curve, curve_by, swing};
use super::view::Stream;
use crate::draw::geometry::{Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::scene::{Scene, Style};

/// How a line may leave the straight way, in the order in which it is tried.
const BENDS: [f64; 17] =
    [0.0, 0.1, -0.1, 0.18, -0.18, 0.25, -0.25, 0.32, -0.32, 0.4, -0.4, 0.5, -0.5, 0.6, -0.6, 0.7, -0.7];

/// How far around the ring a line may start out when an ingester stands before it, in the order in which it is tried.
const STARTS: [f64; 12] = [0.3, -0.3, 0.45, -0.45, 0.6, -0.6, 0.8, -0.8, 1.0, -1.0, 1.25, -1.25];

/// From this zoom on there are no lines to the copies.
const CLOSE: f64 = 1.5;

/// Draws the stream; its end outside the ring, where its labels belong.
pub(super) fn paint(stream: &Stream, layout: &Layout, space: &mut Space, scene: &mut Scene) -> Point {
    let outside = layout.at_key(stream.key, layout.radius + layout.stub);
    let inside = layout.at_key(stream.key, layout.inner() - 2.0);
    // Close up, the ingesters are far outside of the canvas.
    let copies = if layout.zoom < CLOSE { &stream.copies[..] } else { &[] };
    let turn_to = |place: u32| sweep(layout, stream.key, layout.discs[place as usize]).1;
    for &(place, takes) in copies {
        // On the same way around, the line to a farther ingester passes outside.
        let turn = turn_to(place);
        let beyond = |least: f64| {
            copies.iter().filter(|(other, _)| turn_to(*other) * turn.signum() > least).count() as f64
        };
        let lane = 1.0 - (beyond(turn.abs()) + 1.0) / (beyond(0.0) + 1.0);
        let line = route(layout, space, stream.key, place as usize, lane);
        let layer = match takes {
            true => scene.layer(Role::Ink, Style::Stroke(1.6)),
            false => scene.layer(Role::Bad, Style::Dashed(1.6)),
        };
        polyline(layer, &line);
        space.lines.push(line);
        // Where an ingester is a dot, a line alone does not say whom it means.
        if layout.scale != Scale::Few {
            let role = if takes { Role::Ink } else { Role::Bad };
            let disc = layout.discs[place as usize];
            scene.layer(role, Style::Stroke(1.8)).disc(disc, layout.disc + 2.0);
        }
    }
    scene.layer(Role::Ink, Style::Stroke(2.6)).line(outside, inside);
    scene.layer(Role::Ink, Style::Fill).disc(outside, 5.0);
    space.discs.push((outside, 6.0));
    outside
}

/// A line to an ingester that crosses no other one: straight if it can be, bent or around the next one if it must, else
/// between two of them and through the middle, else along the band, in its `lane` between ingesters (0) and band (1). No line
/// ever runs through an ingester, since ingesters don't forward pushes.
fn route(layout: &Layout, space: &Space, key: u32, place: usize, lane: f64) -> Vec<Point> {
    let from = layout.at_key(key, layout.inner() - 2.0);
    let to = layout.discs[place];
    let reach = layout.disc + layout.rim() + 1.0;
    let to_the_rim = |line: Vec<Point>| {
        let end = line.iter().position(|point| point.distance(to) < reach).unwrap_or(line.len());
        line[..end.max(1)].to_vec()
    };
    let bent = BENDS.iter().map(|bend| curve(from, to, *bend));
    let around = STARTS.iter().map(|turn| {
        let start = polar(layout.center, angle_of(f64::from(key)) + turn, layout.inner() - 2.0);
        swing(from, [start, Point::new((start.x + to.x) / 2.0, (start.y + to.y) / 2.0)], to)
    });
    for line in bent.chain(around).map(to_the_rim) {
        let is_inside = line.iter().all(|point| point.distance(layout.center) < layout.inner());
        if is_inside && space.free_points(&line, place) == line.len() {
            return line;
        }
    }
    if let Some(line) = through_the_middle(layout, key, to) {
        return to_the_rim(line);
    }
    let outermost = layout.discs.iter().map(|disc| disc.distance(layout.center)).fold(0.0, f64::max) + reach;
    let room = (layout.inner() - outermost).max(0.0);
    let corridor = outermost + room * lane;
    let (start, turn) = sweep(layout, key, to);
    // Rounded where it leaves the band, and where it turns to its ingester.
    let corner = |depth: f64| turn.signum() * (2.0 * depth / corridor).min(turn.abs() / 2.0);
    let at = |angle: f64| polar(layout.center, start + angle, corridor);
    let leaves = corner(layout.inner() - corridor);
    let turns = turn - corner(corridor - to.distance(layout.center));
    let mut line = curve_by(from, at(0.0), at(leaves));
    let steps = ((turns - leaves).abs() * corridor / STEP).ceil().max(1.0) as usize;
    line.extend((1..=steps).map(|step| at(leaves + (turns - leaves) * step as f64 / steps as f64)));
    line.extend(curve_by(at(turns), at(turn), to).into_iter().skip(1));
    let mut line = to_the_rim(line);
    line.truncate(space.free_points(&line, place).max(1));
    line
}

/// The angle of a key, and the shorter way from there around the ring to a point.
fn sweep(layout: &Layout, key: u32, to: Point) -> (f64, f64) {
    let (start, end) = (angle_of(f64::from(key)), angle_at(layout.center, to));
    (start, (end - start + PI).rem_euclid(TAU) - PI)
}

/// A line that enters the circle of ingesters between the two nearest to its key; `None` if they stand too close for one,
/// or in several rows.
fn through_the_middle(layout: &Layout, key: u32, to: Point) -> Option<Vec<Point>> {
    /// What a line needs between two discs.
    const WIDTH: f64 = 3.6;

    let orbit = to.distance(layout.center);
    let (start, turn) = sweep(layout, key, to);
    let around = layout.discs.iter().map(|disc| {
        let is_beside = (disc.distance(layout.center) - orbit).abs() < 0.5;
        is_beside.then(|| (angle_at(layout.center, *disc) - start).rem_euclid(TAU))
    });
    let around = around.collect::<Option<Vec<_>>>()?;
    let after = around.iter().copied().fold(TAU, f64::min);
    let before = around.iter().copied().fold(0.0, f64::max) - TAU;
    if (after - before) * orbit < 2.0 * layout.disc + WIDTH {
        return None;
    }
    let gate = start + (after + before) / 2.0;
    let at = |angle: f64, distance: f64| polar(layout.center, angle, distance);
    let reach = layout.disc + layout.rim();
    let (band, outside, inside) = (layout.inner() - 2.0, orbit + reach, orbit - reach);
    let half = (band + outside) / 2.0;
    // Nearly straight to the other side, a bow to a neighbour.
    let depth = orbit * (0.7 - 0.55 * turn.abs() / PI);
    let mut line = swing(at(start, band), [at(start, half), at(gate, half)], at(gate, outside));
    line.extend(curve(at(gate, outside), at(gate, inside), 0.0));
    line.extend(swing(at(gate, inside), [at(gate, depth), at(start + turn, depth)], to));
    Some(line)
}

fn polyline(layer: &mut crate::draw::scene::Layer, line: &[Point]) {
    if let [first, rest @ ..] = line {
        layer.start(*first);
        rest.iter().for_each(|point| layer.to(*point));
    }
}
