//! The band: who owns which part of the hash space.

use std::f64::consts::TAU;
use std::time::Duration;

use super::Attention;
use super::layout::{Layout, Scale, polar};
use super::traffic::Flight;
use super::view::RingView;
use crate::draw::geometry::{KEYS, Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::scene::{Layer, Scene, Style};

/// How far the corners of an arc may lie from the circle.
const FINENESS: f64 = 0.12;

/// What lies before a token belongs to the token's owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Slice {
    /// Its first key.
    pub from: f64,
    /// How many keys it has.
    pub keys: f64,
    /// Its owner's place.
    pub owner: u32,
    /// Its token's place among all.
    pub number: usize,
}

/// Draws the band. Only the slices of a selected ingester keep their colour, and among many only those of the stream's
/// copies; a token under the pointer or selected is outlined. What has just changed hands stands out.
pub(super) fn paint(
    view: &RingView,
    layout: &Layout,
    attention: &Attention,
    flight: Flight,
    scene: &mut Scene,
) {
    let middle = layout.radius - layout.band / 2.0;
    // The whole ring in grey first: it also shows without tokens, and there is no gap between two slices.
    let ground = scene.layer(Role::Line, Style::Stroke(layout.band));
    arc(ground, layout, middle, layout.seen.from, layout.seen.len);
    if layout.scale == Scale::Few && attention.selected.is_none() && view.followed.is_none() {
        colourful(view, layout, middle, scene);
    } else {
        plain(view, layout, middle, attention.selected, scene);
    }
    taken(view, layout, attention.selected, flight, scene);
    for (key, role, width) in [(attention.pointed_key(), Role::Ink, 1.6), (attention.key, Role::Accent, 2.4)]
    {
        if let Some(slice) = key.and_then(|key| slice_of(view, key)) {
            outline(scene.layer(role, Style::Stroke(width)), layout, slice);
        }
    }
}

/// Every owner in its colour; slices of those who are UNHEALTHY are pale, with a red edge.
fn colourful(view: &RingView, layout: &Layout, middle: f64, scene: &mut Scene) {
    let is_pale = |owner: u32| view.ingesters[owner as usize].entry.is_none_or(|entry| entry.is_unhealthy());
    let slices = joined(view, layout);
    for owner in 0..view.ingesters.len() as u32 {
        // Half a pixel over the next one, so that no seam shows.
        let (opacity, overlap) =
            if is_pale(owner) { (0.28, 0.0) } else { (1.0, 0.5 / layout.pixels_per_key()) };
        let layer = scene.layer(view.colour(owner), Style::Stroke(layout.band)).faint(opacity);
        for slice in slices.iter().filter(|slice| slice.owner == owner) {
            arc(layer, layout, middle, slice.from, slice.keys + overlap);
        }
    }
    let lost = scene.layer(Role::Bad, Style::Stroke(1.6));
    for slice in slices.iter().filter(|slice| is_pale(slice.owner)) {
        arc(lost, layout, layout.radius - 0.8, slice.from, slice.keys);
    }
}

/// The slices of newcomers stand out of the band. They pulse while time passes, and without motion they stand still.
fn taken(view: &RingView, layout: &Layout, selected: Option<u32>, flight: Flight, scene: &mut Scene) {
    /// Of how far they can stand out.
    const LEAST: f64 = 0.4;

    let strength = LEAST + (1.0 - LEAST) * beat(flight);
    let coloured = Vec::from_iter(view.coloured(selected));
    let least = 1.0 / layout.pixels_per_key();
    for newcomer in &view.newcomers {
        let width = layout.rise * strength * newcomer.stands_out;
        let role = match coloured.iter().find(|(place, _)| *place == newcomer.place) {
            Some((_, role)) => *role,
            None if layout.scale == Scale::Few && selected.is_none() => view.colour(newcomer.place),
            None => Role::InkSoft,
        };
        // A little of it lies below the edge of the band, so that no seam shows.
        let layer = scene.layer(role, Style::Stroke(width + 0.5));
        for slice in slices(view, layout).filter(|slice| slice.owner == newcomer.place) {
            let keys = slice.keys.max(least);
            arc(layer, layout, layout.radius + width / 2.0 - 0.25, slice.from + slice.keys - keys, keys);
        }
    }
}

/// From 0 to 1 and back within about a second of the reader's time, whatever the speed; 1 where nothing moves.
fn beat(Flight { now, least }: Flight) -> f64 {
    /// In flights of a message.
    const LENGTH: u32 = 4;

    match least * LENGTH {
        Duration::ZERO => 1.0,
        length => {
            let share = (now.nanos() as u128 % length.as_nanos()) as f64 / length.as_nanos() as f64;
            0.5 - 0.5 * (share * TAU).cos()
        }
    }
}

/// Neighbours differ a little, so that tokens can be seen where they are wide enough.
fn plain(view: &RingView, layout: &Layout, middle: f64, selected: Option<u32>, scene: &mut Scene) {
    let (pixels, least) = (layout.pixels_per_key(), 0.8 / layout.pixels_per_key());
    let opacity = if view.coloured(selected).next().is_some() { 0.18 } else { 0.45 };
    let shade = scene.layer(Role::Mute, Style::Stroke(layout.band)).faint(opacity);
    let (start, count) = seen(view, layout);
    // Of more tokens than that hardly one would be wide enough.
    if (count as f64) < layout.seen.len * pixels * 8.0 {
        for slice in slices(view, layout).filter(|slice| slice.number % 2 == 0 && slice.keys > least) {
            arc(shade, layout, middle, slice.from, slice.keys);
        }
    }
    for (owner, role) in view.coloured(selected) {
        let layer = scene.layer(role, Style::Stroke(layout.band));
        // There may be half a million tokens, so this loop does as little as it can.
        let (tokens, mut number) = (&*view.tokens, start);
        for _ in 0..count {
            let own = if tokens[number].1 == owner { slice(view, number) } else { None };
            number = if number + 1 < tokens.len() { number + 1 } else { 0 };
            let Some(slice) = own else { continue };
            let keys = slice.keys.max(least);
            arc(layer, layout, middle, slice.from + slice.keys - keys, keys);
        }
    }
}

/// A line around a slice, which is there even if the slice is thinner than a line.
fn outline(layer: &mut Layer, layout: &Layout, slice: Slice) {
    let keys = slice.keys.max(2.0 / layout.pixels_per_key());
    let from = slice.from + slice.keys - keys;
    for radius in [layout.inner() - 1.5, layout.radius + 1.5] {
        arc(layer, layout, radius, from, keys);
    }
    for end in [from, from + keys] {
        let at = |radius| polar(layout.center, angle_of(end), radius);
        layer.line(at(layout.inner() - 2.5), at(layout.radius + 2.5));
    }
}

/// The slice of a token by its place; places go on after the last one.
fn slice(view: &RingView, number: usize) -> Option<Slice> {
    let total = view.tokens.len();
    let number = number.checked_rem(total)?;
    let (before, _) = view.tokens[(number + total - 1) % total];
    let (token, owner) = view.tokens[number];
    let keys = if total == 1 { KEYS } else { f64::from(token.wrapping_sub(before)) };
    Some(Slice { from: f64::from(before), keys, owner, number })
}

/// The slice that a key lies in.
fn slice_of(view: &RingView, key: u32) -> Option<Slice> {
    slice(view, view.tokens.partition_point(|(token, _)| *token <= key))
}

/// The tokens whose slices can be seen: the place of the first, and how many.
pub(super) fn seen(view: &RingView, layout: &Layout) -> (usize, usize) {
    let total = view.tokens.len();
    if total == 0 || layout.seen.is_all() {
        return (0, total);
    }
    let place = |key: f64| slice_of(view, key.rem_euclid(KEYS) as u32).map_or(0, |slice| slice.number);
    let (first, last) = (place(layout.seen.from), place(layout.seen.to()));
    match (last + total - first) % total + 1 {
        // Begins just after a token, and ends just before it.
        1 if layout.seen.len > KEYS / 2.0 => (first, total),
        count => (first, count),
    }
}

/// The slices that can be seen, one for each token.
pub(super) fn slices<'v>(view: &'v RingView, layout: &Layout) -> impl Iterator<Item = Slice> + use<'v> {
    let (start, count) = seen(view, layout);
    (start..start + count).filter_map(move |number| slice(view, number))
}

/// The same, neighbours of one owner joined, and what is too thin to be seen by itself added to the one before.
fn joined(view: &RingView, layout: &Layout) -> Vec<Slice> {
    let least = 0.2 / layout.pixels_per_key();
    let mut joined: Vec<Slice> = Vec::new();
    for slice in slices(view, layout) {
        match joined.last_mut() {
            Some(before) if before.owner == slice.owner || slice.keys < least => before.keys += slice.keys,
            _ => joined.push(slice),
        }
    }
    joined
}

/// Draws `keys` keys from `from`, as far as they can be seen.
fn arc(layer: &mut Layer, layout: &Layout, radius: f64, from: f64, keys: f64) {
    for (from, to) in layout.seen.parts(from, keys) {
        arc_around(layer, layout.center, radius, angle_of(from), angle_of(to));
    }
}

/// Draws a part of a circle between two angles.
pub(in crate::draw) fn arc_around(layer: &mut Layer, center: Point, radius: f64, from: f64, to: f64) {
    let step = 2.0 * (2.0 * FINENESS / radius).sqrt();
    let steps = ((to - from).min(TAU) / step).ceil().max(1.0) as usize;
    layer.start(polar(center, from, radius));
    for number in 1..=steps {
        layer.to(polar(center, from + (to - from) * number as f64 / steps as f64, radius));
    }
}
