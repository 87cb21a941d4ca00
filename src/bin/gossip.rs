//! The WASM module of the explainers that run a simulation, which `public/explainer.js` loads.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use wasm_bindgen::prelude::*;

fn main() {
    console_error_panic_hook::set_once();
}

/// Draws the explainer that `query` describes, and returns it as JSON.
#[wasm_bindgen]
pub fn explain(query: &str, width: f64) -> Result<String, JsError> {
    Ok(ringside_figure::explainer::ideas::draw_simulated(query, width)?.to_json())
}
