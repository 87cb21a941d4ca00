//! Texts of the picture, but for the names of ingesters. Each has a few places where it may stand, and takes the first that
//! is free; one without a free place is left out, since every picture has its facts as a list beside it.

use super::area::Area;
use super::band;
use super::layout::{Layout, polar};
use super::occupancy::Space;
use super::view::{Followed, Outsider, RingView, Stream};
use crate::draw::geometry::{Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene};
use crate::draw::text_width::text_width;

/// From one line of a text to the next, in heights of its letters.
pub(super) const LEADING: f64 = 1.3;

/// A line of text, before it has a place.
pub(super) struct Line<'t> {
    pub text: &'t str,
    pub size: f64,
    pub strong: bool,
    pub mono: bool,
    pub role: Role,
}

impl Line<'_> {
    pub(super) fn width(&self) -> f64 {
        // Every letter of the usual monospaced faces has this width, heavy or not.
        const LETTER: f64 = 0.61;
        match self.mono {
            true => self.text.chars().count() as f64 * self.size * LETTER,
            false => text_width(self.text, self.size, self.strong),
        }
    }

    fn put(&self, at: Point, anchor: Anchor, scene: &mut Scene) {
        let label = scene.label(at, self.role, anchor, format_args!("{}", self.text));
        (label.size, label.strong, label.mono, label.halo) = (self.size, self.strong, self.mono, true);
    }
}

/// Writes lines below each other around a point, if there is room for all of them.
fn write(lines: &[Line<'_>], at: Point, anchor: Anchor, space: &mut Space, scene: &mut Scene) -> bool {
    let has_room = take_room(lines, at, anchor, space);
    if has_room {
        lay(lines, at, anchor, scene);
    }
    has_room
}

/// Keeps the room of lines below each other around a point, if all of it is free.
fn take_room(lines: &[Line<'_>], at: Point, anchor: Anchor, space: &mut Space) -> bool {
    let areas = below_each_other(lines, at);
    let areas = areas.map(|(line, middle)| Area::of_text(middle, anchor, line.width(), line.size));
    let areas = Vec::from_iter(areas);
    let is_free = areas.iter().all(|area| space.is_free(area));
    if is_free {
        space.texts.extend(areas);
    }
    is_free
}

/// Writes lines below each other around a point, whatever is there.
pub(super) fn lay(lines: &[Line<'_>], at: Point, anchor: Anchor, scene: &mut Scene) {
    below_each_other(lines, at).for_each(|(line, middle)| line.put(middle, anchor, scene));
}

/// Lines with their middles, around a point.
fn below_each_other<'l, 't>(lines: &'l [Line<'t>], at: Point) -> impl Iterator<Item = (&'l Line<'t>, Point)> {
    let mut top = at.y - lines.iter().map(|line| line.size * LEADING).sum::<f64>() / 2.0;
    lines.iter().map(move |line| {
        let height = line.size * LEADING;
        top += height;
        (line, Point::new(at.x, top - height / 2.0))
    })
}

/// Whose the slices are, and up to which token, where they are wide enough to say it.
pub(super) fn slices(view: &RingView, layout: &Layout, space: &mut Space, scene: &mut Scene) {
    /// In pixels, for each of those on the canvas.
    const WIDE: f64 = 24.0;
    /// Nearer than that the discs are far apart, and the band has room.
    const CLOSE: f64 = 1.8;

    let (_, count) = band::seen(view, layout);
    let pixels = layout.pixels_per_key();
    if layout.zoom < CLOSE || count as f64 * WIDE > layout.seen.len * pixels {
        return;
    }
    for slice in band::slices(view, layout) {
        let mut parts = layout.seen.parts(slice.from, slice.keys);
        let Some((from, to)) = parts.find(|(from, to)| (to - from) * pixels >= WIDE) else {
            continue;
        };
        let token = view.tokens[slice.number].0.to_string();
        let name = &view.ingesters[slice.owner as usize].name;
        let lines = [
            Line { text: name, size: 13.0, strong: true, mono: false, role: Role::Ink },
            Line { text: &token, size: 12.0, strong: false, mono: true, role: Role::InkSoft },
        ];
        let angle = angle_of((from + to) / 2.0);
        // A wide text needs more room where the band is to its side.
        let away = 20.0 + lines[0].width().max(lines[1].width()) / 2.0 * angle.sin().abs();
        let spots = [away, away + 24.0, -layout.band - away, -layout.band - away - 24.0];
        let _ = spots.into_iter().any(|away| {
            write(&lines, polar(layout.center, angle, layout.radius + away), Anchor::Middle, space, scene)
        });
    }
}

/// The stream's labels beside its end, which is outside of the ring around `center`.
pub(super) fn stream(stream: &Stream, end: Point, center: Point, space: &mut Space, scene: &mut Scene) {
    let line = [Line { text: &stream.labels, size: 14.0, strong: true, mono: true, role: Role::Ink }];
    let width = line[0].width();
    let (top, bottom) = (space.frame.from.y + 11.0, space.frame.to.y - 11.0);
    let y = end.y.clamp(top.min(bottom), bottom);
    let beside = [(Point::new(end.x + 11.0, y), Anchor::Start), (Point::new(end.x - 11.0, y), Anchor::End)];
    // Where the ring leaves no room beside it: above or below, as near as it goes.
    let (least, most) = (space.frame.from.x + 4.0 + width / 2.0, space.frame.to.x - 4.0 - width / 2.0);
    let x = end.x.clamp(least.min(most), most);
    let away = [18.0, 26.0, 36.0, 48.0, 62.0, 78.0].into_iter().flat_map(|away| [away, -away]);
    // The ring curves away from the side of the picture.
    let aside = if end.x < center.x { least } else { most };
    let away = away.flat_map(|away| [x, aside].map(|x| (Point::new(x, end.y + away), Anchor::Middle)));
    let spots = Vec::from_iter(beside.into_iter().chain(away));
    let _ = spots.into_iter().any(|(at, anchor)| write(&line, at, anchor, space, scene));
}

/// The names of zones, inside of their ingesters; where they stand, with their numbers.
pub(super) fn zones(
    view: &RingView,
    layout: &Layout,
    space: &mut Space,
    scene: &mut Scene,
) -> Vec<(Area, u16)> {
    /// Nearer to the middle, a name could be that of any zone.
    const APART: f64 = 14.0;

    let mut named = Vec::new();
    for sector in &layout.sectors {
        let name = view.zones.get(sector.zone as usize).map_or("", |name| &**name);
        let text = if name.is_empty() { "no zone" } else { name };
        let line = [Line { text, size: 13.0, strong: false, mono: false, role: Role::InkSoft }];
        let middle = (sector.from + sector.to) / 2.0;
        let part = (sector.to - sector.from) / 8.0;
        let reach = line[0].width() / 2.0;
        let spots = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].into_iter().flat_map(|step| {
            let angle = middle + step * part;
            // A wide text needs more room where the ring is to its side.
            let away = 12.0 + reach * angle.sin().abs();
            let distances = [away, away + 14.0, away + 30.0].map(|away| sector.inner - away).into_iter();
            distances.filter(|far| *far >= APART).map(move |far| polar(layout.center, angle, far))
        });
        let is_written =
            Vec::from_iter(spots).into_iter().any(|at| write(&line, at, Anchor::Middle, space, scene));
        named.extend(space.texts.last().filter(|_| is_written).map(|area| (*area, sector.zone)));
    }
    named
}

/// Other processes, one line a kind, in the middle.
pub(super) fn others(view: &RingView, layout: &Layout, space: &mut Space, scene: &mut Scene) {
    let texts = view.others.iter().map(|(kind, count)| match count {
        1 => format!("1 {kind}"),
        count => format!("{count} {kind}s"),
    });
    let texts = Vec::from_iter(texts);
    let line = |text| Line { text, size: 13.0, strong: false, mono: false, role: Role::InkSoft };
    let lines = Vec::from_iter(texts.iter().map(|text| line(text.as_str())));
    let reach = layout.radius * 0.3;
    let spots =
        [(0.0, 0.0), (0.0, -0.5), (0.0, 0.5), (-0.6, 0.0), (0.6, 0.0), (0.0, -1.0), (0.0, 1.0), (-1.0, 0.4)];
    if !lines.is_empty() {
        let at = |(x, y): (f64, f64)| Point::new(layout.center.x + x * reach, layout.center.y + y * reach);
        let _ = spots.into_iter().any(|spot| write(&lines, at(spot), Anchor::Middle, space, scene));
    }
}

/// How many have heard the heartbeat that is followed.
pub(super) fn count(
    view: &RingView,
    followed: &Followed,
    layout: &Layout,
    space: &mut Space,
    scene: &mut Scene,
) {
    let name = &view.ingesters[followed.of as usize].name;
    let (heard, all) = (followed.count(), followed.heard.len());
    // As one line, as two, and in short: what fits first.
    let below = match followed.took() {
        None => [
            vec![format!("{name} is about to send its heartbeat")],
            vec![format!("{name} is about"), "to send its heartbeat".to_owned()],
            vec!["waiting".to_owned()],
        ],
        Some(_) if heard < 2 => [
            vec![format!("{name} has sent its heartbeat")],
            vec![format!("{name} has"), "sent its heartbeat".to_owned()],
            vec!["sent".to_owned()],
        ],
        Some(took) => [
            vec![format!("have heard it, {took} after {name} sent it")],
            vec!["have heard it,".to_owned(), format!("{took} after {name} sent it")],
            vec![format!("after {took}")],
        ],
    };
    let line = |text, size, strong, role| Line { text, size, strong, mono: false, role };
    let size = (layout.radius * 0.16).clamp(22.0, 44.0);
    // With room for the largest number, so that nothing moves while it grows.
    let whole = format!("{all} of {all}");
    for below in &below {
        let mut lines = vec![line(&whole, size, true, Role::Ink)];
        lines.extend(below.iter().map(|text| line(text, 14.0, false, Role::InkSoft)));
        if !take_room(&lines, layout.center, Anchor::Middle, space) {
            continue;
        }
        let mut lines = below_each_other(&lines, layout.center);
        if let Some((whole, Point { x, y })) = lines.next() {
            let gap = size * 0.8;
            for (text, x, anchor) in [
                (&*heard.to_string(), x - gap, Anchor::End),
                ("of", x, Anchor::Middle),
                (&*all.to_string(), x + gap, Anchor::Start),
            ] {
                Line { text, ..*whole }.put(Point::new(x, y), anchor, scene);
            }
        }
        lines.for_each(|(line, at)| line.put(at, Anchor::Middle, scene));
        return;
    }
}

/// The names of processes that are no ingesters, each beside its mark.
pub(super) fn outsiders(shown: &[(&Outsider, Point)], space: &mut Space, scene: &mut Scene) {
    const AWAY: f64 = 16.0;

    for (outsider, at) in shown {
        let line = [Line { text: &outsider.name, size: 13.0, strong: true, mono: false, role: Role::Ink }];
        let aside = AWAY * 0.7;
        let spots = [
            (0.0, AWAY, Anchor::Middle),
            (0.0, -AWAY, Anchor::Middle),
            (aside, 0.0, Anchor::Start),
            (-aside, 0.0, Anchor::End),
            (aside, AWAY, Anchor::Start),
            (-aside, AWAY, Anchor::End),
            (aside, -AWAY, Anchor::Start),
            (-aside, -AWAY, Anchor::End),
            (0.0, AWAY * 2.0, Anchor::Middle),
            (0.0, -AWAY * 2.0, Anchor::Middle),
        ];
        let _ = spots
            .into_iter()
            .any(|(x, y, anchor)| write(&line, Point::new(at.x + x, at.y + y), anchor, space, scene));
    }
}
