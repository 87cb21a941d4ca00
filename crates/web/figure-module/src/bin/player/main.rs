//! The larger WASM module of `<ringside-figure>`, which also has the other views and stories, and reads ring pages.

#[path = "../figure/api.rs"]
mod api;
mod editing;
mod player;
mod story;

use api::main;
use wasm_bindgen::prelude::*;

const HAS_VIEWS: bool = true;

/// Turns a ring page into a scenario file.
#[wasm_bindgen(js_name = readRing)]
pub fn read_ring(text: &str) -> Result<String, JsError> {
    ringside_figure::block::scenario_from_ring_page(text)
        .map_err(|error| JsError::new(&format!("ring: {error}")))
}
