//! The explainers about limits, which Loki divides among the members of a ring.

mod admission;
pub(super) mod rate;
pub(super) mod streams;
#[cfg(test)]
mod tests;

use maud::{Markup, html};
use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;
use ringside_draw::text_width::text_width;

use super::piles::colour;

/// Below this width, the parts of a diagram are stacked.
const NARROW_WIDTH: f64 = 560.0;
const SUM_HEIGHT: f64 = 58.0;

/// A number of a sum, with the sign before it and the word below it.
struct Term {
    sign: &'static str,
    value: String,
    unit: &'static str,
}

impl Term {
    fn new(sign: &'static str, value: &dyn ToString, unit: &'static str) -> Self {
        Self { sign, value: value.to_string(), unit }
    }

    fn width(&self) -> f64 {
        text_width(self.unit, 13.0, false).max(text_width(&self.value, 24.0, true))
    }
}

/// Draws the sum at the top of a diagram.
fn draw_sum(terms: &[Term], width: f64) -> Markup {
    const SIGN_WIDTH: f64 = 26.0;

    let total: f64 = terms.iter().map(|term| term.width() + SIGN_WIDTH).sum();
    let mut left = (width - total + SIGN_WIDTH) / 2.0;
    let mut markup = html! {};

    for term in terms {
        let x = (left + term.width() / 2.0).round();
        markup.0 += &html! {
            text x=((left - SIGN_WIDTH / 2.0).round()) y="24" font-size="24" fill=(colour(Role::LineStrong)) { (term.sign) }
            text x=(x) y="24" font-size="24" font-weight="600" fill=(colour(Role::Ink)) { (term.value) }
            text x=(x) y="43" font-size="13" fill=(colour(Role::InkSoft)) { (term.unit) }
        }
        .0;
        left += term.width() + SIGN_WIDTH;
    }
    markup
}

/// The mark of what Loki refuses.
fn draw_cross(Point { x, y }: Point, radius: f64) -> Markup {
    let side = 2.0 * radius;
    html! {
        path d={ "M" (round(x - radius)) " " (round(y - radius)) "l" (side) " " (side) "m0-" (side) "l-" (side) " " (side) }
            stroke=(colour(Role::Bad)) stroke-width="2.2" stroke-linecap="round" {}
    }
}

fn round(coordinate: f64) -> f64 {
    (coordinate * 10.0).round() / 10.0
}
