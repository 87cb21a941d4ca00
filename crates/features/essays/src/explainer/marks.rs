//! The parts that the explainers about limits and about queries share.

use maud::{Markup, html};
use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;
use ringside_draw::text_width::text_width;

use super::piles::colour;

/// Below this width, the parts of a diagram are stacked.
pub(super) const NARROW_WIDTH: f64 = 560.0;
pub(super) const SUM_HEIGHT: f64 = 58.0;

/// A number of a sum, with the sign before it and the word below it.
pub(super) struct Term {
    sign: &'static str,
    value: String,
    unit: &'static str,
    role: Role,
}

impl Term {
    pub(super) fn new(sign: &'static str, value: &dyn ToString, unit: &'static str) -> Self {
        Self { sign, value: value.to_string(), unit, role: Role::Ink }
    }

    pub(super) fn with_role(self, role: Role) -> Self {
        Self { role, ..self }
    }

    fn width(&self, size: f64) -> f64 {
        text_width(self.unit, 13.0, false).max(text_width(&self.value, size, true))
    }
}

/// Draws the sum at the top of a diagram, in the largest type that fits.
pub(super) fn draw_sum(terms: &[Term], width: f64) -> Markup {
    let sign_width = |size: f64| size + 2.0;
    let measure = |size: f64| {
        terms.iter().map(|term| term.width(size) + sign_width(size)).sum::<f64>() - sign_width(size)
    };
    let size = [24.0, 20.0].into_iter().find(|size| measure(*size) <= width).unwrap_or(16.0);

    let mut left = (width - measure(size)) / 2.0;
    let mut markup = html! {};
    for term in terms {
        let x = (left + term.width(size) / 2.0).round();
        markup.0 += &html! {
            text x=((left - sign_width(size) / 2.0).round()) y="24" font-size=(size) fill=(colour(Role::LineStrong)) { (term.sign) }
            text x=(x) y="24" font-size=(size) font-weight="600" fill=(colour(term.role)) { (term.value) }
            text x=(x) y="43" font-size="13" fill=(colour(Role::InkSoft)) { (term.unit) }
        }
        .0;
        left += term.width(size) + sign_width(size);
    }
    markup
}

/// The mark of something that is refused or dead.
pub(super) fn draw_cross(Point { x, y }: Point, radius: f64) -> Markup {
    let side = 2.0 * radius;
    html! {
        path d={ "M" (round(x - radius)) " " (round(y - radius)) "l" (side) " " (side) "m0-" (side) "l-" (side) " " (side) }
            stroke=(colour(Role::Bad)) stroke-width="2.2" stroke-linecap="round" {}
    }
}

pub(super) fn round(coordinate: f64) -> f64 {
    (coordinate * 10.0).round() / 10.0
}
