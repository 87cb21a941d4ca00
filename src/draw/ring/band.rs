//! Draws the ring's band: the thick circle whose colours show the owner of each part of the hash space.

use std::f64::consts::TAU;
use std::time::Duration;

use super::RingInteraction;
use super::layout::{DetailLevel, RingLayout, polar};
use super::traffic::FlightTiming;
use super::view::RingView;
use crate::draw::geometry::{KEY_COUNT, Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::scene::{Layer, Scene, Style};

/// How far the polyline that approximates an arc may deviate from the circle, in pixels.
const ARC_TOLERANCE: f64 = 0.12;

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

/// Draws the band. If an ingester is selected, only its slices are coloured. In a large cluster, only the
/// slices of the traced stream's replicas are coloured. A hovered or selected token is outlined, and slices
/// that just changed owner are raised above the band.
pub(super) fn paint(
    view: &RingView,
    layout: &RingLayout,
    interaction: &RingInteraction,
    flight_timing: FlightTiming,
    scene: &mut Scene,
) {
    let band_radius = layout.radius - layout.band / 2.0;
    // Paint the whole ring grey first, so that it is visible without tokens and there are no gaps between
    // slices.
    let background = scene.add_layer(Role::Line, Style::Stroke(layout.band));
    draw_key_range(background, layout, band_radius, layout.seen.from, layout.seen.len);
    if layout.scale == DetailLevel::Few && interaction.selected.is_none() && view.followed.is_none() {
        paint_all_coloured(view, layout, band_radius, scene);
    } else {
        paint_grey_with_highlights(view, layout, band_radius, interaction.selected, scene);
    }
    paint_newcomer_slices(view, layout, interaction.selected, flight_timing, scene);
    for (key, role, width) in
        [(interaction.hovered_key(), Role::Ink, 1.6), (interaction.key, Role::Accent, 2.4)]
    {
        if let Some(slice) = key.and_then(|key| slice_containing(view, key)) {
            outline_slice(scene.add_layer(role, Style::Stroke(width)), layout, slice);
        }
    }
}

/// Paints each owner's slices in its colour. Slices of UNHEALTHY owners are pale, with a red edge.
fn paint_all_coloured(view: &RingView, layout: &RingLayout, band_radius: f64, scene: &mut Scene) {
    let is_pale = |owner: u32| view.ingesters[owner as usize].entry.is_none_or(|entry| entry.is_unhealthy());
    let slices = merged_slices(view, layout);
    for owner in 0..view.ingesters.len() as u32 {
        // Overlap the next slice by half a pixel to hide the seam.
        let (opacity, overlap) =
            if is_pale(owner) { (0.28, 0.0) } else { (1.0, 0.5 / layout.pixels_per_key()) };
        let layer = scene.add_layer(view.colour(owner), Style::Stroke(layout.band)).with_opacity(opacity);
        for slice in slices.iter().filter(|slice| slice.owner == owner) {
            draw_key_range(layer, layout, band_radius, slice.from, slice.key_count + overlap);
        }
    }
    let unhealthy_edge = scene.add_layer(Role::Bad, Style::Stroke(1.6));
    for slice in slices.iter().filter(|slice| is_pale(slice.owner)) {
        draw_key_range(unhealthy_edge, layout, layout.radius - 0.8, slice.from, slice.key_count);
    }
}

/// Raises the slices of newly joined ingesters above the band. The slices pulse while the simulation runs,
/// except with reduced motion.
fn paint_newcomer_slices(
    view: &RingView,
    layout: &RingLayout,
    selected: Option<u32>,
    flight_timing: FlightTiming,
    scene: &mut Scene,
) {
    /// The lowest point of the pulse, as a fraction of the full height.
    const MIN_HEIGHT_FRACTION: f64 = 0.4;

    let height_fraction = MIN_HEIGHT_FRACTION + (1.0 - MIN_HEIGHT_FRACTION) * pulse_value(flight_timing);
    let highlighted: Vec<_> = view.highlighted_ingesters(selected).collect();
    let min_key_count = 1.0 / layout.pixels_per_key();
    for newcomer in &view.newcomers {
        let width = layout.rise * height_fraction * newcomer.stands_out;
        let role = match highlighted.iter().find(|(index, _)| *index == newcomer.place) {
            Some((_, role)) => *role,
            None if layout.scale == DetailLevel::Few && selected.is_none() => view.colour(newcomer.place),
            None => Role::InkSoft,
        };
        // Overlap the edge of the band slightly to hide the seam.
        let layer = scene.add_layer(role, Style::Stroke(width + 0.5));
        for slice in visible_slices(view, layout).filter(|slice| slice.owner == newcomer.place) {
            let key_count = slice.key_count.max(min_key_count);
            draw_key_range(
                layer,
                layout,
                layout.radius + width / 2.0 - 0.25,
                slice.from + slice.key_count - key_count,
                key_count,
            );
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

/// Paints a grey band in which only the highlighted owners are coloured. Alternate slices are shaded, so that
/// tokens can be told apart where they are wide enough.
fn paint_grey_with_highlights(
    view: &RingView,
    layout: &RingLayout,
    band_radius: f64,
    selected: Option<u32>,
    scene: &mut Scene,
) {
    let (pixels_per_key, min_key_count) = (layout.pixels_per_key(), 0.8 / layout.pixels_per_key());
    let opacity = if view.highlighted_ingesters(selected).next().is_some() { 0.18 } else { 0.45 };
    let shade_layer = scene.add_layer(Role::Mute, Style::Stroke(layout.band)).with_opacity(opacity);
    let (first_index, visible_count) = visible_token_range(view, layout);
    // With more than 8 tokens per pixel, hardly any slice would be wide enough.
    if (visible_count as f64) < layout.seen.len * pixels_per_key * 8.0 {
        for slice in visible_slices(view, layout)
            .filter(|slice| slice.token_index % 2 == 0 && slice.key_count > min_key_count)
        {
            draw_key_range(shade_layer, layout, band_radius, slice.from, slice.key_count);
        }
    }
    for (owner, role) in view.highlighted_ingesters(selected) {
        let layer = scene.add_layer(role, Style::Stroke(layout.band));
        // There may be half a million tokens, so this loop does as little as it can.
        let (tokens, mut index) = (&*view.tokens, first_index);
        for _ in 0..visible_count {
            let own_slice = if tokens[index].1 == owner { slice_at(view, index) } else { None };
            index = if index + 1 < tokens.len() { index + 1 } else { 0 };
            let Some(slice) = own_slice else { continue };
            let key_count = slice.key_count.max(min_key_count);
            draw_key_range(layer, layout, band_radius, slice.from + slice.key_count - key_count, key_count);
        }
    }
}

/// Outlines a slice, widening it if it would be too thin to see.
fn outline_slice(layer: &mut Layer, layout: &RingLayout, slice: Slice) {
    let key_count = slice.key_count.max(2.0 / layout.pixels_per_key());
    let from = slice.from + slice.key_count - key_count;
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

fn slice_containing(view: &RingView, key: u32) -> Option<Slice> {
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

/// The visible slices, with neighbours of the same owner merged. A slice that is too thin to see is merged
/// into the previous one.
fn merged_slices(view: &RingView, layout: &RingLayout) -> Vec<Slice> {
    let min_key_count = 0.2 / layout.pixels_per_key();
    let mut merged: Vec<Slice> = Vec::new();
    for slice in visible_slices(view, layout) {
        match merged.last_mut() {
            Some(previous) if previous.owner == slice.owner || slice.key_count < min_key_count => {
                previous.key_count += slice.key_count
            }
            _ => merged.push(slice),
        }
    }
    merged
}

/// Draws the visible part of the range of `key_count` keys that starts at `from`.
fn draw_key_range(layer: &mut Layer, layout: &RingLayout, radius: f64, from: f64, key_count: f64) {
    for (from, to) in layout.seen.clip(from, key_count) {
        draw_arc(layer, layout.center, radius, angle_of(from), angle_of(to));
    }
}

/// Draws a part of a circle between two angles.
pub(in crate::draw) fn draw_arc(layer: &mut Layer, center: Point, radius: f64, from: f64, to: f64) {
    let max_step_angle = 2.0 * (2.0 * ARC_TOLERANCE / radius).sqrt();
    let step_count = ((to - from).min(TAU) / max_step_angle).ceil().max(1.0) as usize;
    layer.move_to(polar(center, from, radius));
    for index in 1..=step_count {
        layer.line_to(polar(center, from + (to - from) * index as f64 / step_count as f64, radius));
    }
}
