//! What `public/scripts/player.js` calls.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use std::time::Duration;

use ringside_browser::{browser, canvas2d};
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::colour_table;
use ringside_draw::scene::Scene;
use ringside_figure::block::FigureBlock;
use ringside_figure::player::markup::render_markup;
use ringside_figure::player::{self, Fit};
use wasm_bindgen::prelude::*;
use web_sys::HtmlCanvasElement;

/// For how long one animation frame may simulate. A jump matters more than smooth motion.
const PLAY_BUDGET_MILLIS: f64 = 8.0;
const SEEK_BUDGET_MILLIS: f64 = 40.0;

/// The elements of a player in a figure.
#[wasm_bindgen(js_name = playerMarkup)]
pub fn player_markup() -> String {
    render_markup(None)
}

/// It comes with the module, because a host's Content Security Policy may allow no other style sheet.
#[wasm_bindgen(js_name = playerStylesheet)]
pub fn player_stylesheet() -> String {
    include_str!("../../../../../../style/pages/player.css").to_owned()
}

#[wasm_bindgen]
pub struct Player {
    model: player::Player,
    scene: Scene,
    colours: Vec<String>,
    pixel_buffer: Vec<u8>,
    /// From the scene to the canvas, in CSS pixels.
    scale: f64,
}

#[wasm_bindgen]
impl Player {
    #[wasm_bindgen(constructor)]
    pub fn new(text: &str, file: Option<String>) -> Result<Self, JsError> {
        let model = player::Player::new(&FigureBlock::parse(text)?, file.as_deref())?;
        Ok(Self { model, scene: Scene::default(), colours: Vec::new(), pixel_buffer: Vec::new(), scale: 1.0 })
    }

    /// `read` returns the value of a CSS property, as #rrggbb.
    pub fn recolour(&mut self, read: &js_sys::Function) {
        let colour = |name: &str| read.call1(&JsValue::NULL, &name.into()).ok()?.as_string();
        self.colours = colour_table(|name| colour(name).unwrap_or_default());
    }

    /// The title and the steps, as JSON.
    pub fn outline(&self) -> String {
        self.model.outline().to_string()
    }

    pub fn play(&mut self, index: usize) -> Result<(), JsError> {
        Ok(self.model.play(index)?)
    }

    #[wasm_bindgen(js_name = jumpTo)]
    pub fn jump_to(&mut self, index: usize) -> Result<(), JsError> {
        Ok(self.model.jump_to(index)?)
    }

    /// Moves on by one animation frame. Returns the status as JSON, if it was renewed.
    pub fn advance(&mut self, milliseconds: f64, is_motion_reduced: bool) -> Result<Option<String>, JsError> {
        let budget = if self.model.is_seeking() { SEEK_BUDGET_MILLIS } else { PLAY_BUDGET_MILLIS };
        let deadline = browser::performance_now() + budget;
        let elapsed = Duration::try_from_secs_f64(milliseconds / 1_000.0).unwrap_or_default();
        self.model.set_reduced_motion(is_motion_reduced);
        let status = self.model.advance(elapsed, &mut || browser::performance_now() < deadline)?;
        Ok(status.map(|status| status.to_json().to_string()))
    }

    /// Gives the canvas the size at which the picture fits this room, and draws on it.
    pub fn paint(&mut self, canvas: &HtmlCanvasElement, width: f64, height: f64) {
        let screen_ratio = browser::pixel_ratio();
        self.scene.pixel_ratio = screen_ratio;
        let Fit { size, scale } = self.model.paint(Size { width, height }, &mut self.scene);
        self.scale = scale;
        // A fraction too much would bring a scroll bar.
        let [columns, rows] = [size.width, size.height].map(|side| (side * scale * screen_ratio) as u32);
        if [canvas.width(), canvas.height()] != [columns, rows] {
            canvas.set_width(columns);
            canvas.set_height(rows);
        }
        for (name, pixels) in [("width", columns), ("height", rows)] {
            let _ = canvas.style().set_property(name, &format!("{}px", f64::from(pixels) / screen_ratio));
        }
        if let Ok(Some(context)) = canvas.get_context("2d") {
            canvas2d::draw(context.unchecked_ref(), &self.scene, &self.colours, &mut self.pixel_buffer, size);
        }
    }

    /// How much of the step has played, from 0 to 1, while it plays.
    pub fn progress(&self) -> Option<f64> {
        self.model.progress()
    }

    /// The opacity of the previous step's picture above this one's.
    pub fn fade(&self) -> f64 {
        self.model.fade()
    }

    /// The x and y on the canvas of a stream that the reader can move.
    #[wasm_bindgen(js_name = streamHandle)]
    pub fn stream_handle(&self) -> Option<Vec<f64>> {
        self.model.stream_handle().map(|Point { x, y }| vec![x * self.scale, y * self.scale])
    }

    #[wasm_bindgen(js_name = moveStream)]
    pub fn move_stream(&mut self, x: f64, y: f64, is_held: bool) -> bool {
        self.model.move_stream(Point::new(x / self.scale, y / self.scale), is_held)
    }

    #[wasm_bindgen(js_name = stepStream)]
    pub fn step_stream(&mut self, step: isize) {
        self.model.step_stream(step);
    }

    #[wasm_bindgen(js_name = isSeeking)]
    pub fn is_seeking(&self) -> bool {
        self.model.is_seeking()
    }

    /// `None` if the run is too long for a link.
    #[wasm_bindgen(js_name = simulateQuery)]
    pub fn simulate_query(&self) -> Option<String> {
        self.model.simulate_link().to_long_query_string()
    }
}
