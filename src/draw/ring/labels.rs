//! Names of ingesters. A name stands so close to its disc that it can't be taken for another's, or a line leads to it. Where
//! neither is possible it is left out: every picture has its facts as a list beside it.

use std::f64::consts::{PI, TAU};

use super::annotations::{LEADING, Line, lay};
use super::area::Area;
use super::layout::{Layout, Scale, angle_at, polar};
use super::occupancy::{Callout, Space, curve};
use super::view::RingView;
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::text_width::text_width;

/// Between the rim of a disc and its name, in pixels.
const GAP: f64 = 5.0;
/// Farther away, a name needs a line.
pub(super) const NEAR: f64 = 12.0;
/// How much farther all other discs are from a name without a line.
const CLEAR: f64 = 6.0;
/// How far a name with a line may be from its disc, in the order in which it is tried.
const ASIDE: [f64; 6] = [16.0, 24.0, 34.0, 46.0, 60.0, 80.0];
/// Where a name may stand, in sixteenths of a turn from 12 o'clock: below, above, beside, then between them.
const AROUND: [u8; 16] = [8, 0, 4, 12, 6, 10, 2, 14, 7, 9, 5, 11, 1, 15, 3, 13];

/// Writes the whole names of those that are selected or in trouble, with their condition.
pub(super) fn paint(
    view: &RingView,
    layout: &Layout,
    selected: Option<u32>,
    space: &mut Space,
    scene: &mut Scene,
) {
    for place in named(view, layout, selected) {
        let ingester = &view.ingesters[place];
        let (condition, is_bad) = (ingester.condition(), ingester.is_in_trouble());
        let role = if is_bad { Role::Bad } else { Role::InkSoft };
        let lines = [
            Line { text: &ingester.name, size: 13.0, strong: true, mono: false, role: Role::Ink },
            Line { text: &condition, size: 12.0, strong: false, mono: false, role },
        ];
        let near = |lines| Some((lines, beside(lines, layout, space, place)?));
        let far = || Some((&lines[..], aside(&lines, layout, space, place)?));
        // A condition without a name could be that of any ingester.
        let found = near(&lines[..]).or_else(far).or_else(|| near(&lines[..1]));
        let Some((lines, callout)) = found else { continue };
        if let [from, .., to] = callout.line[..] {
            scene.layer(Role::LineStrong, Style::Stroke(1.0)).line(from, to);
        }
        let (area, disc) = (callout.area, layout.discs[callout.place]);
        // Lines of different length begin at the side of the disc.
        let (x, anchor) = if area.from.x >= disc.x {
            (area.from.x, Anchor::Start)
        } else if area.to.x <= disc.x {
            (area.to.x, Anchor::End)
        } else {
            (area.middle().x, Anchor::Middle)
        };
        lay(lines, Point::new(x, area.middle().y), anchor, scene);
        space.texts.push(area);
        space.lines.push(callout.line.clone());
        space.callouts.push(callout);
    }
}

/// Who has a name, by place.
fn named(view: &RingView, layout: &Layout, selected: Option<u32>) -> Vec<usize> {
    /// More of them say nothing that their number would not say better.
    const MOST: usize = 8;
    /// The same for dots.
    const MOST_DOTS: usize = 3;
    /// In a smaller ring there is no room for names of dots.
    const ROOMY: f64 = 200.0;

    // A heartbeat that is followed has the picture to itself.
    if view.followed.is_some() {
        return Vec::from_iter(selected.map(|place| place as usize));
    }
    let is_dots = layout.scale == Scale::Dots;
    let trouble = view.ingesters.iter().enumerate().filter(|(_, one)| one.is_in_trouble());
    let trouble = trouble.map(|(place, _)| place).filter(|place| selected != Some(*place as u32));
    let selected = selected.map(|place| place as usize);
    let mut named = Vec::from_iter(selected.into_iter().chain(trouble).take(MOST + 1));
    if named.len() > if is_dots { MOST_DOTS } else { MOST } {
        named.truncate(usize::from(selected.is_some()));
    }
    if is_dots && layout.radius > ROOMY {
        let copies = view.stream.iter().flat_map(|stream| &stream.copies).map(|(place, _)| *place as usize);
        let copies = Vec::from_iter(copies.filter(|place| !named.contains(place)));
        named.extend(copies);
    }
    named
}

/// A place close to the disc.
fn beside(lines: &[Line<'_>], layout: &Layout, space: &Space, place: usize) -> Option<Callout> {
    let (disc, reach) = (layout.discs[place], layout.disc + layout.rim());
    let areas = AROUND.iter().map(|way| block(lines, disc, f64::from(*way) / 16.0 * TAU, reach + GAP));
    let mut areas = areas.filter(|area| {
        let gap = area.distance(disc) - reach;
        gap <= NEAR && others(layout, place).all(|other| area.distance(other) - reach >= gap + CLEAR)
    });
    let area = areas.find(|area| space.is_free(area))?;
    Some(Callout { place, area, line: Vec::new() })
}

/// A place farther away, with a line to the disc. All other discs are too far from the text to be meant.
fn aside(lines: &[Line<'_>], layout: &Layout, space: &Space, place: usize) -> Option<Callout> {
    let (disc, reach) = (layout.discs[place], layout.disc + layout.rim());
    // Inside the ring there is most room.
    let inwards = angle_at(layout.center, disc) + PI;
    let turns = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].map(|turn| inwards + turn / 16.0 * TAU);
    let areas = ASIDE.iter().flat_map(|away| turns.map(|turn| block(lines, disc, turn, reach + away)));
    areas.into_iter().find_map(|area| {
        let is_apart = others(layout, place).all(|other| area.distance(other) - reach > NEAR);
        if !is_apart || !space.is_free(&area) {
            return None;
        }
        let from = Point::new(disc.x.clamp(area.from.x, area.to.x), disc.y.clamp(area.from.y, area.to.y));
        let length = from.distance(disc);
        let on_the_way = |left: f64| {
            Point::new(disc.x + (from.x - disc.x) * left / length, disc.y + (from.y - disc.y) * left / length)
        };
        let line = curve(on_the_way(length - 3.0), on_the_way(reach + 1.5), 0.0);
        // Dots stand too close for a line between them; it goes straight to the middle.
        let is_clear = layout.scale == Scale::Dots || space.free_points(&line, place) == line.len();
        let is_clear = is_clear && line.iter().all(|point| space.is_empty_at(*point));
        is_clear.then_some(Callout { place, area, line })
    })
}

/// All discs but one.
fn others(layout: &Layout, place: usize) -> impl Iterator<Item = Point> {
    let others = layout.discs.iter().enumerate().filter(move |(other, _)| *other != place);
    others.map(|(_, disc)| *disc)
}

/// How wide a line is. A count of seconds has room for a second digit, so that it stays where it is.
fn room(line: &Line<'_>) -> f64 {
    let is_growing = !line.strong && line.text.chars().filter(char::is_ascii_digit).count() == 1;
    line.width() + if is_growing { text_width("0", line.size, false) } else { 0.0 }
}

/// The room that lines take in a direction from a disc, when they stay `away` from its middle.
fn block(lines: &[Line<'_>], disc: Point, angle: f64, away: f64) -> Area {
    let width = lines.iter().map(room).fold(0.0, f64::max);
    let height = lines.iter().map(|line| line.size * LEADING).sum::<f64>();
    let way = polar(Point::default(), angle, 1.0);
    let far = ((away + width / 2.0) / way.x.abs()).min((away + height / 2.0) / way.y.abs());
    let from = Point::new(disc.x + way.x * far - width / 2.0, disc.y + way.y * far - height / 2.0);
    Area::new(from, width, height)
}
