//! Renders a scene as SVG, for export and for the static image that a web page shows until the WASM module
//! has started. The shapes are those of the canvas, but no browser is needed.

use std::fmt::Write;

use super::geometry::{Point, Size};
use super::palette::Role;
use super::scene::{Anchor, Image, Layer, Scene, Style};

const TEXT_END: &str = "</text>";

/// The source of the colours in an SVG.
#[derive(Debug, Clone, Copy)]
pub enum SvgColours<'c> {
    /// The CSS custom properties of the web page that embeds the SVG, so that the image follows the page's
    /// theme.
    OfPage,
    /// One colour for each role, in the order of [`Role::index`].
    Table(&'c [String]),
}

impl SvgColours<'_> {
    fn css(self, role: Role) -> String {
        match self {
            Self::OfPage => format!("var({})", role.css_property()),
            Self::Table(table) => table.get(role.index()).cloned().unwrap_or_else(|| "#808080".into()),
        }
    }
}

/// Renders `scene` as an SVG document. Screen readers announce the `title`.
pub fn render_svg(scene: &Scene, size: Size, title: &str, colours: SvgColours<'_>) -> String {
    let Size { width, height } = size;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" role=\"img\" \
         font-family=\"system-ui, sans-serif\" fill=\"none\"><title>{}</title>",
        escape_xml(title)
    );
    // Writing to a String cannot fail.
    if let SvgColours::Table(_) = colours {
        let ground = colours.css(scene.ground);
        let _ = write!(svg, r#"<rect width="{width}" height="{height}" fill="{ground}"/>"#);
    }
    svg + &render_shapes(scene, colours) + "</svg>"
}

/// The elements of `scene`, for use inside an SVG document.
pub fn render_shapes(scene: &Scene, colours: SvgColours<'_>) -> String {
    let mut svg = scene.current_image().map(|image| render_image(image, colours)).unwrap_or_default();
    for layer in scene.layers() {
        let colour = colours.css(layer.role);
        let paint = match layer.style {
            Style::Fill => format!("fill=\"{colour}\""),
            Style::Stroke(width) => stroke_attributes(&colour, width, None),
            Style::Dashed(width) => stroke_attributes(&colour, width, Some((3.0, 3.0))),
            Style::Dotted(width) => stroke_attributes(&colour, width, Some((width, width * 2.0))),
        };
        let opacity = match layer.opacity {
            1.0.. => String::new(),
            opacity => format!(" opacity=\"{}\"", format_number(opacity)),
        };
        if !layer.points.is_empty() {
            let _ = write!(svg, "<path {paint}{opacity} d=\"");
            layer.lines().for_each(|line| append_path(line, &mut svg));
            svg.push_str("\"/>");
        }
        if let Some(diameter) = common_diameter(layer) {
            let stroke = stroke_attributes(&colour, diameter, None);
            let _ = write!(svg, "<path {stroke}{opacity} stroke-linecap=\"round\" d=\"");
            for (center, _) in &layer.discs {
                append_path(&[*center], &mut svg);
                svg.push_str("h.01");
            }
            svg.push_str("\"/>");
            continue;
        }
        for (Point { x, y }, radius) in &layer.discs {
            let (x, y, radius) = (format_number(*x), format_number(*y), format_number(*radius));
            let _ = write!(svg, "<circle {paint}{opacity} cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>");
        }
    }
    for (label, text) in scene.labels() {
        let anchor_attribute = match label.anchor {
            Anchor::Start => "",
            Anchor::Middle => " text-anchor=\"middle\"",
            Anchor::End => " text-anchor=\"end\"",
        };
        let weight_attribute = if label.strong { " font-weight=\"600\"" } else { "" };
        let font_attribute = if label.mono { " font-family=\"ui-monospace, monospace\"" } else { "" };
        if label.continues && svg.ends_with(TEXT_END) {
            svg.truncate(svg.len() - TEXT_END.len());
            // A span would inherit the font of the line's first words.
            let _ = write!(
                svg,
                "<tspan font-size=\"{}\" fill=\"{}\" font-weight=\"{}\" font-family=\"{}\">{}</tspan>{TEXT_END}",
                format_number(label.size),
                colours.css(label.role),
                if label.strong { "600" } else { "400" },
                if label.mono { "ui-monospace, monospace" } else { "system-ui, sans-serif" },
                escape_xml(text)
            );
            continue;
        }
        let halo_attributes = if label.halo {
            format!(
                " stroke=\"{}\" stroke-width=\"4\" stroke-linejoin=\"round\" paint-order=\"stroke\"",
                colours.css(scene.ground)
            )
        } else {
            String::new()
        };
        let rotation = if label.upwards {
            format!(" transform=\"rotate(-90 {} {})\"", format_number(label.at.x), format_number(label.at.y))
        } else {
            String::new()
        };
        // Not all renderers support `dominant-baseline`, so the text is centred vertically with an offset.
        let (x, y) = (format_number(label.at.x), format_number(label.at.y + label.size * 0.35));
        let _ = write!(
            svg,
            "<text x=\"{x}\" y=\"{y}\" font-size=\"{}\" fill=\"{}\"{anchor_attribute}{weight_attribute}{font_attribute}{halo_attributes}{rotation}>{}</text>",
            format_number(label.size),
            colours.css(label.role),
            escape_xml(text)
        );
    }
    svg
}

/// A bitmap as rectangles: equal rows are joined, and so are equal pixels in them.
fn render_image(image: &Image, colours: SvgColours<'_>) -> String {
    let mut paths = vec![String::new(); image.tints.len()];
    let rows: Vec<_> = image.texels.chunks(image.columns).collect();
    let mut y = image.at.y as usize;
    for band in rows.chunk_by(PartialEq::eq) {
        let mut x = image.at.x as usize;
        for run in band[0].chunk_by(PartialEq::eq) {
            let _ = write!(paths[usize::from(run[0])], "M{x} {y}h{}v{}H{x}z", run.len(), band.len());
            x += run.len();
        }
        y += band.len();
    }
    let mut svg = String::new();
    for (tint, path) in image.tints.iter().zip(&paths).filter(|(_, path)| !path.is_empty()) {
        for (role, opacity) in tint.0.into_iter().filter(|(_, opacity)| *opacity > 0.0) {
            let (fill, opacity) = (colours.css(role), format_number(opacity));
            let _ = write!(svg, r#"<path fill="{fill}" opacity="{opacity}" d="{path}"/>"#);
        }
    }
    svg
}

/// The diameter of a layer's discs, if they are many, filled and equal. Those are written as the round ends of
/// one path, because a browser is slow to update a thousand elements for every animation frame.
fn common_diameter(layer: &Layer) -> Option<f64> {
    const MIN_DISCS: usize = 40;

    let (_, radius) = layer.discs.get(MIN_DISCS - 1)?;
    (layer.style == Style::Fill && layer.discs.iter().all(|(_, other)| other == radius))
        .then_some(2.0 * radius)
}

fn stroke_attributes(colour: &str, width: f64, dashes: Option<(f64, f64)>) -> String {
    let dashes = dashes.map_or(String::new(), |(dash_length, gap_length)| {
        format!(" stroke-dasharray=\"{} {}\"", format_number(dash_length), format_number(gap_length))
    });
    format!("stroke=\"{colour}\" stroke-width=\"{}\"{dashes}", format_number(width))
}

/// Appends the SVG path data for `line`, rounded to tenths of a pixel. It uses relative coordinates, which
/// take half the bytes of absolute ones.
fn append_path(line: &[Point], svg: &mut String) {
    let to_tenths = |length: f64| (length * 10.0).round() as i64;
    let mut previous = (0, 0);
    for (index, point) in line.iter().enumerate() {
        let (x, y) = (to_tenths(point.x), to_tenths(point.y));
        let is_first = index == 0;
        if !is_first && (x, y) == previous {
            continue;
        }
        let (dx, dy) = (x - previous.0, y - previous.1);
        let _ =
            write!(svg, "{}{} {}", if is_first { 'M' } else { 'l' }, format_tenths(dx), format_tenths(dy));
        previous = (x, y);
    }
}

fn format_tenths(tenths: i64) -> String {
    format_number(tenths as f64 / 10.0)
}

/// Formats with at most two decimals and no trailing zeros.
fn format_number(value: f64) -> String {
    let text = format!("{value:.2}");
    let text = text.trim_end_matches('0').trim_end_matches('.');
    if text == "-0" { "0".into() } else { text.to_owned() }
}

/// Escapes text for HTML and SVG, including attribute values. Characters that XML forbids are replaced,
/// because an SVG file that contains one doesn't open.
pub fn escape_xml(text: &str) -> String {
    replace_forbidden_chars(&html_escape::encode_double_quoted_attribute(text))
}

/// Replaces the characters that XML forbids even when they are escaped.
pub fn replace_forbidden_chars(text: &str) -> String {
    let is_forbidden = |c: char| match c {
        '\t' | '\n' | '\r' => false,
        _ => c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}'),
    };
    text.replace(is_forbidden, "\u{fffd}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untrusted_names_are_escaped() {
        let mut scene = Scene::default();
        let name = "<script>alert(\"1\")</script>&\u{1b}\u{b}\u{c}\u{0}";
        scene.add_text(Point::default(), Role::Ink, Anchor::Middle, name);
        let svg = render_svg(&scene, Size { width: 10.0, height: 10.0 }, name, SvgColours::OfPage);
        assert!(!svg.contains("<script") && !svg.contains(char::is_control), "{svg}");
        assert_eq!(svg.matches("&lt;script&gt;alert(&quot;1&quot;)").count(), 2);
    }

    #[test]
    fn many_equal_discs_become_one_element() {
        let mut scene = Scene::default();
        let layer = scene.add_layer(Role::Ink, Style::Fill);
        (0..100).for_each(|x| layer.disc(Point::new(f64::from(x), 5.0), 2.0));
        let svg = render_svg(&scene, Size { width: 100.0, height: 10.0 }, "Dots", SvgColours::OfPage);
        assert!(svg.contains("stroke-width=\"4\" stroke-linecap=\"round\" d=\"M0 5h.01M1 5h.01"), "{svg}");
        assert!(!svg.contains("<circle"), "{svg}");
    }

    #[test]
    fn an_embedded_svg_uses_only_css_variables_for_colours() {
        let mut scene = Scene::default();
        scene
            .add_layer(Role::owner(1), Style::Stroke(2.0))
            .line(Point::new(1.0, 1.04), Point::new(3.25, 1.0));
        let svg = render_svg(&scene, Size { width: 10.0, height: 10.0 }, "A line", SvgColours::OfPage);
        assert!(
            svg.contains("<path stroke=\"var(--owner-2)\" stroke-width=\"2\" d=\"M1 1l2.3 0\"/>"),
            "{svg}"
        );
        assert!(!svg.contains('#'), "{svg}");
    }
}
