//! Draws the two rings. A disc's area is its ingester's load, and a dashed one goes away.

use maud::{Markup, html};

use super::model::{Comparison, Metric, Trend};
use super::words::describe_size;
use crate::base::prng::Prng;
use crate::simulator::setup::shape::ClusterShape;
use crate::whatif::ChartUnit;

/// The band shows only about this many tokens, because 128 of each ingester would blur.
const SHOWN_TOKENS: usize = 48;
const COLOUR_COUNT: usize = 8;

pub(super) fn rings(comparison: &Comparison) -> Markup {
    let shapes @ [now, after] = comparison.shapes;
    let shares = shapes.map(|shape| shape.replica_count() as f64 / shape.ingesters as f64);
    let is_busier = comparison.row(Metric::Load).is_some_and(|row| row.trend == Trend::Worse);
    html! {
        @for (side, label) in ["Now", "After"].into_iter().enumerate() {
            // Ingesters keep their places, unless all are replaced.
            @let places = if now.zones == after.zones { now.set_size().max(after.set_size()) } else { shapes[side].set_size() };
            figure {
                (ring(shapes[side], places, (shares[side] / shares[0].max(shares[1])).sqrt(), side == 1))
                figcaption {
                    strong { (label) ": " (describe_size(shapes[side])) }
                    "each has about " b class=[(side == 1 && is_busier).then_some("warn")] { (ChartUnit::Share.format(shares[side])) } " of streams"
                }
            }
        }
    }
}

/// `places` is the number of discs that each zone has room for.
fn ring(shape: ClusterShape, places: usize, scale: f64, shows_removed: bool) -> Markup {
    let total = places * shape.zones;
    let exists = |place: usize| place % places < shape.set_size();
    let hue = |place: usize| 1 + if shape.is_zone_aware { place / places } else { place % COLOUR_COUNT };
    let mut tokens = Vec::new();
    for place in (0..total).filter(|place| exists(*place)) {
        let mut prng = Prng::stream(1, "shown tokens", place as u64);
        tokens.extend((0..SHOWN_TOKENS.div_ceil(total)).map(|_| (prng.next_u64() % 3_600, place)));
    }
    tokens.sort_unstable();
    let previous_tokens = tokens.iter().cycle().skip(tokens.len() - 1);
    let orbit = if total > 8 { 70.0 } else { 56.0 };
    let radius = (2.8 * orbit / total as f64).min(24.0) * scale;
    html! {
        svg viewBox="-110 -110 220 220" aria-hidden="true" {
            g fill="none" stroke-width="14" transform="rotate(-90)" {
                @for ((token, place), (previous, _)) in tokens.iter().zip(previous_tokens) {
                    @let length = ((token + 3_600 - previous) % 3_600).saturating_sub(6);
                    circle r="102" pathLength="3600" stroke={ "var(--owner-" (hue(*place)) ")" }
                        stroke-dasharray={ (length) " " (3_600 - length) } stroke-dashoffset=(3_600 - previous) {}
                }
            }
            @for place in (0..total).filter(|place| shows_removed || exists(*place)) {
                @let angle = (360 * place + 180) as f64 / total as f64;
                g class=[(!exists(place)).then_some("gone")] transform=(format!("rotate({angle:.1}) translate(0 -{orbit}) rotate(-{angle:.1})")) {
                    circle r=(format!("{:.1}", if exists(place) { radius } else { radius * 0.75 })) fill={ "var(--owner-" (hue(place)) ")" } {}
                    @if radius >= 9.0 {
                        text fill={ "var(--on-owner-" (hue(place)) ")" } {
                            @if shape.is_zone_aware && radius >= 13.0 { (char::from(b'a' + (place / places) as u8)) }
                            (place % places)
                        }
                    }
                }
            }
        }
    }
}
