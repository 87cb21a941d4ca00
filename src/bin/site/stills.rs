//! Puts a still picture into every figure of a page, so that something shows at once, in print, and without
//! JavaScript.

use std::path::Path;

use ringside::draw::geometry::Size;
use ringside::draw::scene::Scene;
use ringside::draw::svg::{self, Colours};
use ringside::figure::{Figure, Opening, OpeningError};
use ringside::simulator::LabError;

use crate::pack::{self, PackError};

/// Why there is no picture.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StillError {
    #[error(transparent)]
    Opening(#[from] OpeningError),
    #[error(transparent)]
    Lab(#[from] LabError),
    #[error(transparent)]
    File(#[from] PackError),
    #[error("nothing in {scenario} says {words:?} by then")]
    Unsaid { scenario: String, words: String },
}

const OPEN: &str = "<ringside-figure";
const CLOSE: &str = "></ringside-figure>";
/// The size of a figure on a desktop screen, in CSS pixels.
const SIZE: Size = Size { width: 640.0, height: 528.0 };

/// Puts stills into the pages of a folder.
pub(crate) fn place(dist: &Path) -> Result<(), StillError> {
    for file in pack::files(dist)?.iter().filter(|file| file.extension().is_some_and(|kind| kind == "html")) {
        pack::write(file, fill(&pack::read(file)?)?)?;
    }
    Ok(())
}

/// The page with a still picture in every empty figure.
pub(crate) fn fill(page: &str) -> Result<String, StillError> {
    let mut filled = String::with_capacity(page.len());
    let mut rest = page;
    while let Some((before, after)) = rest.split_once(CLOSE) {
        filled.push_str(before);
        filled.push('>');
        let tag = before.rfind(OPEN).map(|start| &before[start + OPEN.len()..]);
        // Otherwise it is the end of something inside a figure.
        if let Some(tag) = tag.filter(|tag| !tag.contains('>')) {
            filled.push_str(&still(tag)?);
        }
        filled.push_str(&CLOSE[1..]);
        rest = after;
    }
    filled.push_str(rest);
    Ok(filled)
}

fn still(tag: &str) -> Result<String, StillError> {
    let attribute = |name: &str| {
        let (_, value) = tag.split_once(&format!(" {name}=\""))?;
        let (value, _) = value.split_once('"')?;
        Some(value.replace("&quot;", "\"").replace("&lt;", "<").replace("&amp;", "&"))
    };
    let mut figure = Figure::new(Opening::read(attribute)?)?;
    figure.finish();
    let mut scene = Scene::default();
    figure.paint(SIZE, &mut scene);
    Ok(svg::write(&scene, SIZE, &figure.sentence(), Colours::OfPage))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_empty_figure_gets_its_own_picture_and_nothing_else_changes() {
        let page = "<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"></ringside-figure><ringside-figure><b></b></ringside-figure>";
        let filled = fill(page).unwrap();
        assert!(
            filled.starts_with("<p>a</p><ringside-figure scenario=\"healthy-3\" t=\"1m\"><svg"),
            "{filled}"
        );
        assert!(filled.contains("<title>3 ingesters"), "{filled}");
        assert!(filled.ends_with("</svg></ringside-figure><ringside-figure><b></b></ringside-figure>"));
        assert_eq!(fill(&filled).unwrap(), filled);
    }

    #[test]
    fn a_figure_that_cannot_run_says_why() {
        let error = fill("<ringside-figure scenario=\"nope\"></ringside-figure>").unwrap_err().to_string();
        assert!(error.contains("there is no scenario \"nope\""), "{error}");
    }
}
