//! The WASM module of the explainers that run a simulation, which `public/scripts/explainer.js` loads.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use wasm_bindgen::prelude::*;

fn main() {
    console_error_panic_hook::set_once();
}

/// Draws the explainer that `query` describes, and returns it as JSON.
#[wasm_bindgen]
pub fn explain(query: &str, width: f64) -> Result<String, JsError> {
    Ok(ringside_essays::explainer::ideas::draw_simulated(query, width)?.to_json())
}

/// Whether an explainer's answer makes a choice of its quiz right.
#[wasm_bindgen]
pub fn holds(claim: &str, answer: &str) -> bool {
    ringside_figure::claim::holds(claim, answer)
}
