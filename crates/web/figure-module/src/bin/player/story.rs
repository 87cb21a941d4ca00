//! What `public/scripts/story.js` prints and frames, and what the Embed page exports.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use ringside_browser::{browser, canvas2d};
use ringside_draw::adaptive_svg::render_adaptive_svg;
use ringside_draw::palette::theme_colours;
use ringside_draw::sheet::Picture;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::markdown::escape;
use ringside_figure::block::{FigureBlock, described};
use ringside_figure::storyboard::Storyboard;
use wasm_bindgen::prelude::*;
use web_sys::HtmlCanvasElement;

/// The settings of the table that a block with `view: survives` stands for, as a query string.
#[wasm_bindgen(js_name = tableSettings)]
pub fn table_settings(text: &str) -> Result<String, JsError> {
    Ok(described::to_query_string(&FigureBlock::parse(text)?)?)
}

/// What such a table assumes for a line that its block lacks. It may be empty.
#[wasm_bindgen(js_name = tableNote)]
pub fn table_note(text: &str) -> Result<String, JsError> {
    Ok(described::describe_missing_lines(&FigureBlock::parse(text)?).unwrap_or_default().to_owned())
}

#[wasm_bindgen]
pub struct Story(Storyboard);

#[wasm_bindgen]
impl Story {
    #[wasm_bindgen(constructor)]
    pub fn new(text: &str, file: Option<String>) -> Result<Self, JsError> {
        Ok(Self(Storyboard::new(&FigureBlock::parse(text)?, file.as_deref())?))
    }

    /// Simulates for about this long. Returns whether all steps are done.
    pub fn advance(&mut self, milliseconds: f64) -> Result<bool, JsError> {
        let deadline = browser::performance_now() + milliseconds;
        Ok(self.0.advance(&mut || browser::performance_now() < deadline)?)
    }

    /// A light SVG for each step.
    #[wasm_bindgen(js_name = stepImages)]
    pub fn step_images(&self) -> Vec<String> {
        self.0.paint_each_step().into_iter().map(|picture| Image(picture).svg(false)).collect()
    }

    pub fn image(&mut self) -> Result<Image, JsError> {
        Ok(Image(self.0.paint(None)?))
    }
}

#[wasm_bindgen]
pub struct Image(Picture);

#[wasm_bindgen]
impl Image {
    /// An SVG that follows the reader's theme.
    pub fn adaptive(&self) -> String {
        render_adaptive_svg(&self.0.scene, self.0.size, &self.0.title)
    }

    pub fn svg(&self, is_dark: bool) -> String {
        render_svg(&self.0.scene, self.0.size, &self.0.title, SvgColours::Table(&theme_colours(is_dark)))
    }

    /// A light one at twice the size.
    pub fn canvas(&mut self) -> Option<HtmlCanvasElement> {
        const PIXEL_RATIO: f64 = 2.0;

        let Picture { scene, size, .. } = &mut self.0;
        scene.pixel_ratio = PIXEL_RATIO;
        let canvas = browser::new_canvas(size.width, size.height, PIXEL_RATIO)?;
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        canvas2d::draw(&context, scene, &theme_colours(false), &mut Vec::new(), *size);
        Some(canvas)
    }

    /// The image `file` with its text alternative, as a link.
    pub fn markdown(&self, file: &str, link: &str) -> String {
        format!("[![{}]({file})]({link})", escape(&self.0.title))
    }
}
