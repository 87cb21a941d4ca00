//! Prerenders every `<ringside-figure>` of an HTML page as a static SVG, which is visible before the WASM
//! module loads, in print, and without JavaScript.

use std::path::Path;

use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{self, SvgColours};
use ringside_figure::Figure;
use ringside_figure::spec::FigureSpec;

use crate::pack::{self, SiteError};

const OPEN_TAG: &str = "<ringside-figure";
/// The end of an empty figure element: the `>` of its opening tag, followed directly by its closing tag.
const EMPTY_CLOSE_TAG: &str = "></ringside-figure>";
/// The size of a figure on a desktop screen, in CSS pixels.
const FIGURE_SIZE: Size = Size { width: 640.0, height: 528.0 };

/// Prerenders the figures of all HTML files in `dist`, in place.
pub(crate) fn prerender_all(dist: &Path) -> Result<(), SiteError> {
    for file in &pack::files_with_extension(dist, "html")? {
        pack::write(file, prerender_figures(&pack::read(file)?)?)?;
    }
    Ok(())
}

/// Returns `html` with a static SVG inserted into every empty figure element.
pub(crate) fn prerender_figures(html: &str) -> Result<String, SiteError> {
    let mut output = String::with_capacity(html.len());
    let mut rest = html;
    while let Some((before, after)) = rest.split_once(EMPTY_CLOSE_TAG) {
        output.push_str(before);
        output.push('>');
        let tag = before.rfind(OPEN_TAG).map(|start| &before[start + OPEN_TAG.len()..]);
        // A `>` after the start of the opening tag means that the figure has children, so it is left alone.
        if let Some(tag) = tag.filter(|tag| !tag.contains('>')) {
            output.push_str(&render_static_svg(tag)?);
        }
        output.push_str(&EMPTY_CLOSE_TAG[1..]);
        rest = after;
    }
    output.push_str(rest);
    Ok(output)
}

/// Renders the SVG for a figure. `attributes_text` is the inside of its opening tag, after the tag name.
fn render_static_svg(attributes_text: &str) -> Result<String, SiteError> {
    let attribute = |name: &str| {
        let (_, value) = attributes_text.split_once(&format!(" {name}=\""))?;
        let (value, _) = value.split_once('"')?;
        Some(html_escape::decode_html_entities(value).into_owned())
    };
    let mut figure = Figure::new(FigureSpec::from_attributes(attribute)?)?;
    figure.finish_pending_work();
    let mut scene = Scene::default();
    figure.paint(FIGURE_SIZE, &mut scene);
    Ok(svg::render_svg(&scene, FIGURE_SIZE, &figure.narration(), SvgColours::OfPage))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_empty_figures_get_an_svg() {
        let html = "<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"></ringside-figure><ringside-figure><b></b></ringside-figure>";
        let output = prerender_figures(html).unwrap();
        assert!(
            output.starts_with("<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"><svg"),
            "{output}"
        );
        assert!(output.contains("<title>3 ingesters"), "{output}");
        assert!(output.ends_with("</svg></ringside-figure><ringside-figure><b></b></ringside-figure>"));
        assert_eq!(prerender_figures(&output).unwrap(), output);
    }

    #[test]
    fn a_figure_that_cannot_run_is_an_error() {
        let error = prerender_figures("<ringside-figure scenario=\"nope\"></ringside-figure>")
            .unwrap_err()
            .to_string();
        assert!(error.contains("there is no scenario \"nope\""), "{error}");
    }
}
