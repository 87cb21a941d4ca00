//! An SVG that follows the reader's light or dark theme without a script.

use std::fmt::Write;

use super::geometry::Size;
use super::palette::theme_colours;
use super::scene::Scene;
use super::svg::{SvgColours, render_svg};

/// Holds the picture once in each theme. A converter that knows no CSS then still shows the light one.
pub fn render_adaptive_svg(scene: &Scene, size: Size, title: &str) -> String {
    let [mut svg, dark] = [false, true]
        .map(|is_dark| render_svg(scene, size, title, SvgColours::Table(&theme_colours(is_dark))));
    svg.truncate(svg.len() - "</svg>".len());
    let style = "@media(prefers-color-scheme:dark){.ringside-dark{display:inline}}";
    let _ = write!(svg, r#"<style>{style}</style><g class="ringside-dark" display="none">{dark}</g></svg>"#);
    svg
}
