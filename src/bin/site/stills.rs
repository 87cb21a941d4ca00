//! Inserts a still image into every figure of a page, so that something is visible at once, in print, and
//! without JavaScript.

use std::path::Path;

use ringside::draw::geometry::Size;
use ringside::draw::scene::Scene;
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::{Figure, FigureOptions, FigureOptionsError};
use ringside::simulator::SimulatorError;

use crate::pack::{self, PackError};

/// Why a still image could not be drawn.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StillError {
    #[error(transparent)]
    Opening(#[from] FigureOptionsError),
    #[error(transparent)]
    Simulator(#[from] SimulatorError),
    #[error(transparent)]
    File(#[from] PackError),
    #[error("nothing in {scenario} says {words:?} by then")]
    QuoteNotFound { scenario: String, words: String },
}

const OPEN_TAG: &str = "<ringside-figure";
const EMPTY_CLOSE_TAG: &str = "></ringside-figure>";
/// The size of a figure on a desktop screen, in CSS pixels.
const SIZE: Size = Size { width: 640.0, height: 528.0 };

/// Inserts still images into all HTML files in `dist`.
pub(crate) fn insert_all(dist: &Path) -> Result<(), StillError> {
    for file in
        pack::list_files(dist)?.iter().filter(|file| file.extension().is_some_and(|kind| kind == "html"))
    {
        pack::write(file, insert_stills(&pack::read(file)?)?)?;
    }
    Ok(())
}

/// Returns the page with a still image in every empty figure.
pub(crate) fn insert_stills(page: &str) -> Result<String, StillError> {
    let mut filled = String::with_capacity(page.len());
    let mut rest = page;
    while let Some((before, after)) = rest.split_once(EMPTY_CLOSE_TAG) {
        filled.push_str(before);
        filled.push('>');
        let tag = before.rfind(OPEN_TAG).map(|start| &before[start + OPEN_TAG.len()..]);
        // If the tag contains `>`, the match is the end of a child element, so the figure isn't empty.
        if let Some(tag) = tag.filter(|tag| !tag.contains('>')) {
            filled.push_str(&render_still(tag)?);
        }
        filled.push_str(&EMPTY_CLOSE_TAG[1..]);
        rest = after;
    }
    filled.push_str(rest);
    Ok(filled)
}

fn render_still(tag: &str) -> Result<String, StillError> {
    let attribute = |name: &str| {
        let (_, value) = tag.split_once(&format!(" {name}=\""))?;
        let (value, _) = value.split_once('"')?;
        Some(value.replace("&quot;", "\"").replace("&lt;", "<").replace("&amp;", "&"))
    };
    let mut figure = Figure::new(FigureOptions::from_attributes(attribute)?)?;
    figure.finish();
    let mut scene = Scene::default();
    figure.paint(SIZE, &mut scene);
    Ok(svg::render_svg(&scene, SIZE, &figure.narration(), SvgColours::OfPage))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_empty_figure_gets_its_own_picture_and_nothing_else_changes() {
        let page = "<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"></ringside-figure><ringside-figure><b></b></ringside-figure>";
        let filled = insert_stills(page).unwrap();
        assert!(
            filled.starts_with("<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"><svg"),
            "{filled}"
        );
        assert!(filled.contains("<title>3 ingesters"), "{filled}");
        assert!(filled.ends_with("</svg></ringside-figure><ringside-figure><b></b></ringside-figure>"));
        assert_eq!(insert_stills(&filled).unwrap(), filled);
    }

    #[test]
    fn a_figure_that_cannot_run_is_an_error() {
        let error =
            insert_stills("<ringside-figure scenario=\"nope\"></ringside-figure>").unwrap_err().to_string();
        assert!(error.contains("there is no scenario \"nope\""), "{error}");
    }
}
