//! The few shapes of which these diagrams are made. They are SVG and not a `Scene`, because they need opacity.

use std::fmt::Display;

use maud::{Markup, PreEscaped, Render, html};
use ringside_draw::geometry::Size;
use ringside_draw::palette::Role;

use crate::explainer::Explanation;
use crate::explainer::drawing::Drawing;
use crate::explainer::marks::{NARROW_WIDTH, round};
use crate::explainer::piles::{colour, explain};

/// The colour of what a query reads.
pub(super) const READ: Role = Role::owner(0);
pub(super) const BOLTDB_SHIPPER: Role = Role::owner(3);
pub(super) const TSDB: Role = Role::owner(2);
/// The opacity of what is downloaded, but not read.
pub(super) const PALE: f64 = 0.3;

pub(super) struct Picture {
    pub width: f64,
    pub is_narrow: bool,
    shapes: String,
}

impl Picture {
    pub(super) fn new(width: f64) -> Self {
        Self { width, is_narrow: width < NARROW_WIDTH, shapes: String::new() }
    }

    /// Chooses a measure by the width of the picture.
    pub(super) const fn pick(&self, narrow: f64, wide: f64) -> f64 {
        if self.is_narrow { narrow } else { wide }
    }

    pub(super) fn add(&mut self, shape: impl Render) {
        shape.render_to(&mut self.shapes);
    }

    pub(super) fn add_dot(&mut self, x: f64, y: f64, radius: f64, role: Role) {
        self.add(html! { circle cx=(round(x)) cy=(round(y)) r=(radius) fill=(colour(role)) {} });
    }

    /// Joins the points with straight lines.
    pub(super) fn add_line(&mut self, points: &[(f64, f64)], role: Role, thickness: f64) {
        self.add(html! {
            path d={ "M" @for (x, y) in points { (round(*x)) " " (round(*y)) " " } } fill="none" stroke=(colour(role))
                stroke-width=(thickness) stroke-linecap="round" stroke-linejoin="round" {}
        });
    }

    pub(super) fn add_arrow_down(&mut self, x: f64, top: f64, tip: f64) {
        self.add_line(
            &[(x, top), (x, tip), (x - 4.0, tip - 5.0), (x, tip), (x + 4.0, tip - 5.0)],
            Role::Ink,
            1.5,
        );
    }

    pub(super) fn finish(self, height: f64, caption: String, answer: impl Display) -> Drawing {
        let size = Size { width: self.width, height: height.ceil() };
        Explanation { answer: answer.to_string(), ..explain(size, caption, &PreEscaped(self.shapes)) }.into()
    }
}

pub(super) struct Label {
    x: f64,
    y: f64,
    text: String,
    anchor: Option<&'static str>,
    size: f64,
    role: Role,
    is_bold: bool,
    is_code: bool,
}

impl Label {
    /// Secondary text, centred on `x`.
    pub(super) fn new(x: f64, y: f64, text: impl Display) -> Self {
        let text = text.to_string();
        Self { x, y, text, anchor: None, size: 13.0, role: Role::InkSoft, is_bold: false, is_code: false }
    }

    pub(super) fn strong(x: f64, y: f64, text: impl Display) -> Self {
        Self::new(x, y, text).role(Role::Ink).size(14.0).bold(true)
    }

    pub(super) fn left_aligned(self) -> Self {
        Self { anchor: Some("start"), ..self }
    }

    pub(super) fn right_aligned(self) -> Self {
        Self { anchor: Some("end"), ..self }
    }

    pub(super) fn size(self, size: f64) -> Self {
        Self { size, ..self }
    }

    pub(super) fn role(self, role: Role) -> Self {
        Self { role, ..self }
    }

    pub(super) fn bold(self, is_bold: bool) -> Self {
        Self { is_bold, ..self }
    }

    pub(super) fn code(self) -> Self {
        Self { is_code: true, ..self }
    }
}

impl Render for Label {
    fn render(&self) -> Markup {
        html! {
            text x=(round(self.x)) y=(round(self.y)) text-anchor=[self.anchor] font-size=(self.size) fill=(colour(self.role))
                font-weight=[self.is_bold.then_some(600)] font-family=[self.is_code.then_some("var(--mono)")] { (self.text) }
        }
    }
}

/// A rectangle. It isn't drawn if it has no width.
#[derive(Clone, Copy)]
pub(super) struct Block {
    x: f64,
    y: f64,
    width: f64,
    height: f64,
    role: Role,
    radius: f64,
    opacity: Option<f64>,
    /// The thickness of the outline of a hollow block.
    outline: Option<f64>,
}

impl Block {
    pub(super) const fn new(x: f64, y: f64, width: f64, height: f64, role: Role) -> Self {
        Self { x, y, width, height, role, radius: 1.5, opacity: None, outline: None }
    }

    pub(super) const fn faded(self, opacity: f64) -> Self {
        Self { opacity: Some(opacity), ..self }
    }

    pub(super) const fn rounded(self, radius: f64) -> Self {
        Self { radius, ..self }
    }

    pub(super) const fn hollow(self, thickness: f64) -> Self {
        Self { outline: Some(thickness), ..self }
    }
}

impl Render for Block {
    fn render(&self) -> Markup {
        let Self { x, y, width, height, role, radius, opacity, outline } = *self;
        let fill = if outline.is_some() { "none".to_owned() } else { colour(role) };
        html! {
            @if width > 0.0 {
                rect x=(round(x)) y=(round(y)) width=(round(width)) height=(round(height)) rx=(radius) fill=(fill)
                    opacity=[opacity] stroke=[outline.map(|_| colour(role))] stroke-width=[outline] {}
            }
        }
    }
}
