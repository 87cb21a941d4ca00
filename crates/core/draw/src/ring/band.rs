//! Draws the ring's band: the thick circle whose colours show the owner of each part of the hash space.

use std::f64::consts::TAU;
use std::time::Duration;

use super::RingInteraction;
use super::colours::{LayerCache, Shade};
use super::layout::{DetailLevel, RingLayout, polar};
use super::network::traffic::FlightTiming;
use super::view::RingView;
use crate::geometry::{KEY_COUNT, Point, angle_of};
use crate::palette::Role;
use crate::scene::{Layer, Scene, Style};

/// How far the polyline that approximates an arc may deviate from the circle, in pixels.
const ARC_TOLERANCE: f64 = 0.12;
/// Tokens are shown one by one if they are at least this many pixels apart on average.
pub(super) const MIN_TOKEN_SPACING: f64 = 12.0;
/// Where slices are narrower than this on average, the band shows the owner of one key in each stretch of
/// this many pixels.
const SAMPLE_WIDTH: f64 = 2.2;
/// The opacity of the slices that are not emphasized while others are.
const FADED: f64 = 0.26;
/// The width of the gap at each token, in pixels.
const GAP: f64 = 1.6;
/// The slices of an owner that is gone are this pale, and hatched.
pub(super) const GONE_OPACITY: f64 = 0.2;
pub(super) const HATCH_SPACING: f64 = 8.0;
pub(super) const HATCH_WIDTH: f64 = 2.0;

/// The range of keys that ends at a token and belongs to the token's owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Slice {
    /// The first key.
    pub from: f64,
    pub key_count: f64,
    /// The owner's index in the view's ingesters.
    pub owner: u32,
    /// The token's index in the view's tokens.
    pub token_index: usize,
}

impl Slice {
    /// The slice, extended backwards if it is narrower than this many pixels.
    fn widened(self, min_width: f64, layout: &RingLayout) -> Self {
        let key_count = self.key_count.max(min_width / layout.pixels_per_key());
        Self { from: self.from + self.key_count - key_count, key_count, ..self }
    }
}

/// Draws the band. If an ingester is selected, all other slices fade.
pub(super) fn paint(
    (view, shades): (&RingView, &[Shade]),
    layout: &RingLayout,
    interaction: &RingInteraction,
    scene: &mut Scene,
) {
    let opacity = if interaction.selected.is_some() { FADED } else { 1.0 };
    paint_slices(&drawn_slices(view, layout), (view, shades), opacity, layout, scene);
    if let Some(owner) = interaction.selected {
        let slices: Vec<_> = slices_of(view, layout, owner).map(|slice| slice.widened(1.0, layout)).collect();
        paint_slices(&slices, (view, shades), 1.0, layout, scene);
    }
}

/// Outlines a hovered or selected token, and raises slices that just changed owner above the band.
pub(super) fn paint_marks(
    view: &RingView,
    layout: &RingLayout,
    interaction: &RingInteraction,
    flight_timing: FlightTiming,
    scene: &mut Scene,
) {
    paint_newcomer_slices(view, layout, flight_timing, scene);
    for (key, role, width) in
        [(interaction.hovered_key(), Role::Ink, 1.6), (interaction.key, Role::Accent, 2.4)]
    {
        if let Some(slice) = key.and_then(|key| slice_containing(view, key)) {
            outline_slice(scene.add_layer(role, Style::Stroke(width)), layout, slice);
        }
    }
}

/// Draws the band in grey, without its tokens and their owners.
pub(super) fn paint_plain(layout: &RingLayout, scene: &mut Scene) {
    let layer = scene.add_layer(Role::Line, Style::Stroke(layout.band));
    draw_key_range(layer, layout, layout.radius - layout.band / 2.0, layout.seen.from, layout.seen.len);
}

/// The average distance between two tokens along the band, in pixels.
fn token_spacing(view: &RingView, layout: &RingLayout) -> f64 {
    layout.radius * TAU / view.tokens.len().max(1) as f64
}

/// Whether the tokens are far enough apart to be marked one by one.
pub(super) fn shows_tokens(view: &RingView, layout: &RingLayout) -> bool {
    token_spacing(view, layout) >= MIN_TOKEN_SPACING
}

/// The pixels that stay free at a slice's token.
fn gap_after(slice: Slice, view: &RingView, layout: &RingLayout) -> f64 {
    if shows_tokens(view, layout) { GAP.min(slice.key_count * layout.pixels_per_key() * 0.4) } else { 0.0 }
}

/// Paints slices in their owners’ shades. Slices of owners that are gone are pale and hatched.
pub(super) fn paint_slices(
    slices: &[Slice],
    (view, shades): (&RingView, &[Shade]),
    opacity: f64,
    layout: &RingLayout,
    scene: &mut Scene,
) {
    let radius = layout.radius - layout.band / 2.0;
    let mut layers = LayerCache::default();
    for slice in slices {
        let (shade, is_gone) = (shades[slice.owner as usize], view.ingesters[slice.owner as usize].is_gone());
        let shade = Shade { opacity: opacity * if is_gone { GONE_OPACITY } else { shade.opacity }, ..shade };
        let change_in_pixels = if shows_tokens(view, layout) {
            -gap_after(*slice, view, layout)
        } else if shade.opacity < 1.0 {
            0.0
        } else {
            // An opaque slice overlaps the next to hide the seam.
            0.5
        };
        let key_count = slice.key_count + change_in_pixels / layout.pixels_per_key();
        let layer = layers.get(shade, Style::Stroke(layout.band), scene);
        draw_key_range(layer, layout, radius, slice.from, key_count);
        if is_gone {
            let layer = layers.get(Shade { opacity, ..shade }, Style::Stroke(HATCH_WIDTH), scene);
            layout.seen.clip(slice.from, key_count).for_each(|keys| hatch(layer, layout, keys));
        }
    }
}

/// Hatches the band between two keys, by hatching a straight piece and bending that.
fn hatch(layer: &mut Layer, layout: &RingLayout, (from, to): (f64, f64)) {
    let first_point = layer.points.len();
    let size = Point::new((to - from) * layout.pixels_per_key(), layout.band - 1.0);
    layer.hatch(Point::default(), size, HATCH_SPACING, false);
    for point in &mut layer.points[first_point..] {
        *point =
            polar(layout.center, angle_of(from) + point.x / layout.radius, layout.radius - 0.5 - point.y);
    }
}

/// Marks each token with a dot in its owner’s colour, at the end of the slice that it owns. A dot that the
/// next would hide pushes that one on by a few pixels.
pub(super) fn paint_tokens(view: &RingView, layout: &RingLayout, shades: &[Shade], scene: &mut Scene) {
    if !shows_tokens(view, layout) {
        return;
    }
    let radius = (layout.band * 0.25).min(token_spacing(view, layout) * 0.14).max(2.4);
    let band_radius = layout.radius - layout.band / 2.0;
    let mut previous = (0, f64::MIN);
    for slice in visible_slices(view, layout) {
        let token = view.tokens[slice.token_index].0;
        let min_angle = if token < previous.0 { 0.0 } else { previous.1 + radius * 1.7 / band_radius };
        previous = (token, angle_of(f64::from(token)).max(min_angle));
        let center = polar(layout.center, previous.1, band_radius);
        scene.add_layer(Role::Ground, Style::Fill).disc(center, radius * 1.4);
        scene.add_layer(shades[slice.owner as usize].role, Style::Fill).disc(center, radius);
    }
}

/// Raises the slices of newly joined ingesters above the band. The slices pulse while the simulation runs,
/// except with reduced motion.
fn paint_newcomer_slices(
    view: &RingView,
    layout: &RingLayout,
    flight_timing: FlightTiming,
    scene: &mut Scene,
) {
    /// The lowest point of the pulse, as a fraction of the full height.
    const MIN_HEIGHT_FRACTION: f64 = 0.4;

    let height_fraction = MIN_HEIGHT_FRACTION + (1.0 - MIN_HEIGHT_FRACTION) * pulse_value(flight_timing);
    for newcomer in &view.newcomers {
        let width = layout.rise * height_fraction * newcomer.stands_out;
        // Overlap the edge of the band slightly to hide the seam.
        let layer = scene.add_layer(view.colour(newcomer.place), Style::Stroke(width + 0.5));
        for slice in slices_of(view, layout, newcomer.place).map(|slice| slice.widened(1.0, layout)) {
            let key_count = slice.key_count - gap_after(slice, view, layout) / layout.pixels_per_key();
            draw_key_range(layer, layout, layout.radius + width / 2.0 - 0.25, slice.from, key_count);
        }
    }
}

/// The current value of the pulse animation, which goes from 0 to 1 and back in about a second of real time,
/// at any simulation speed. Always 1 with reduced motion.
fn pulse_value(FlightTiming { now, least: min_flight_time }: FlightTiming) -> f64 {
    /// The period of the pulse, in message flight times.
    const PERIOD_IN_FLIGHTS: u32 = 4;

    match min_flight_time * PERIOD_IN_FLIGHTS {
        Duration::ZERO => 1.0,
        period => {
            let phase = (now.nanos() as u128 % period.as_nanos()) as f64 / period.as_nanos() as f64;
            0.5 - 0.5 * (phase * TAU).cos()
        }
    }
}

/// Outlines a slice, widening it if it would be too thin to see.
fn outline_slice(layer: &mut Layer, layout: &RingLayout, slice: Slice) {
    let Slice { from, key_count, .. } = slice.widened(2.0, layout);
    for radius in [layout.inner_radius() - 1.5, layout.radius + 1.5] {
        draw_key_range(layer, layout, radius, from, key_count);
    }
    for edge_key in [from, from + key_count] {
        let point_at = |radius| polar(layout.center, angle_of(edge_key), radius);
        layer.line(point_at(layout.inner_radius() - 2.5), point_at(layout.radius + 2.5));
    }
}

/// The slice of the token at `index`, which wraps around after the last token.
fn slice_at(view: &RingView, index: usize) -> Option<Slice> {
    let token_count = view.tokens.len();
    let index = index.checked_rem(token_count)?;
    let (previous_token, _) = view.tokens[(index + token_count - 1) % token_count];
    let (token, owner) = view.tokens[index];
    let key_count = if token_count == 1 { KEY_COUNT } else { f64::from(token.wrapping_sub(previous_token)) };
    Some(Slice { from: f64::from(previous_token), key_count, owner, token_index: index })
}

pub(super) fn slice_containing(view: &RingView, key: u32) -> Option<Slice> {
    slice_at(view, view.tokens.partition_point(|(token, _)| *token <= key))
}

/// Returns the index of the first token whose slice is visible, and the number of such tokens.
pub(super) fn visible_token_range(view: &RingView, layout: &RingLayout) -> (usize, usize) {
    let token_count = view.tokens.len();
    if token_count == 0 || layout.seen.is_all() {
        return (0, token_count);
    }
    let index_at = |key: f64| {
        slice_containing(view, key.rem_euclid(KEY_COUNT) as u32).map_or(0, |slice| slice.token_index)
    };
    let (first, last) = (index_at(layout.seen.from), index_at(layout.seen.end()));
    match (last + token_count - first) % token_count + 1 {
        // The visible span starts and ends in the same slice, and covers the rest of the ring.
        1 if layout.seen.len > KEY_COUNT / 2.0 => (first, token_count),
        count => (first, count),
    }
}

/// The visible slices, one for each token.
pub(super) fn visible_slices<'v>(
    view: &'v RingView,
    layout: &RingLayout,
) -> impl Iterator<Item = Slice> + use<'v> {
    let (first_index, visible_count) = visible_token_range(view, layout);
    (first_index..first_index + visible_count).filter_map(move |index| slice_at(view, index))
}

/// The visible slices of one owner.
fn slices_of<'v>(
    view: &'v RingView,
    layout: &RingLayout,
    owner: u32,
) -> impl Iterator<Item = Slice> + use<'v> {
    let (first_index, visible_count) = visible_token_range(view, layout);
    // There may be half a million tokens, so the loop over them does as little as it can.
    let (before, after) = view.tokens.split_at(first_index);
    let visible = after.iter().chain(before).take(visible_count).zip(first_index..);
    visible.filter(move |((_, other), _)| *other == owner).filter_map(move |(_, index)| slice_at(view, index))
}

/// The visible slices, or samples of them if they are too thin to see.
pub(super) fn drawn_slices(view: &RingView, layout: &RingLayout) -> Vec<Slice> {
    if token_spacing(view, layout) < SAMPLE_WIDTH {
        sampled_slices(view, layout)
    } else {
        visible_slices(view, layout).collect()
    }
}

/// Slices of equal width that stand for many thinner ones, each with the owner of its first key.
fn sampled_slices(view: &RingView, layout: &RingLayout) -> Vec<Slice> {
    // Among dots, the band is only a texture, so fewer samples do.
    let width = if layout.scale == DetailLevel::Dots { 2.0 * SAMPLE_WIDTH } else { SAMPLE_WIDTH };
    let count = (layout.seen.len * layout.pixels_per_key() / width).ceil();
    let key_count = layout.seen.len / count;
    let sample = |index: u32| {
        let from = (layout.seen.from + f64::from(index) * key_count).rem_euclid(KEY_COUNT);
        Some(Slice { from, key_count, ..slice_containing(view, from as u32)? })
    };
    (0..count as u32).filter_map(sample).collect()
}

/// Draws the visible part of the range of `key_count` keys that starts at `from`.
pub(super) fn draw_key_range(layer: &mut Layer, layout: &RingLayout, radius: f64, from: f64, key_count: f64) {
    for (from, to) in layout.seen.clip(from, key_count) {
        draw_arc(layer, layout.center, radius, angle_of(from), angle_of(to));
    }
}

/// Draws a part of a circle between two angles.
pub(crate) fn draw_arc(layer: &mut Layer, center: Point, radius: f64, from: f64, to: f64) {
    let max_step_angle = 2.0 * (2.0 * ARC_TOLERANCE / radius).sqrt();
    let step_count = ((to - from).min(TAU) / max_step_angle).ceil().max(1.0) as usize;
    layer.move_to(polar(center, from, radius));
    for index in 1..=step_count {
        layer.line_to(polar(center, from + (to - from) * index as f64 / step_count as f64, radius));
    }
}
