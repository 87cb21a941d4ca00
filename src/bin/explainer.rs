//! The WASM module of the explainers without a simulation, which `public/scripts/explainer.js` loads. It is a fraction
//! of the engine’s size.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use wasm_bindgen::prelude::*;

fn main() {
    console_error_panic_hook::set_once();
}

/// Draws the explainer that `query` describes, and returns it as JSON.
#[wasm_bindgen]
pub fn explain(query: &str, width: f64) -> Result<String, JsError> {
    Ok(ringside_essays::explainer::ideas::draw_static(query, width)?.to_json())
}

/// Says where the time of the slowest query in `pasted` went, as HTML.
#[wasm_bindgen(js_name = explainQueryLine)]
pub fn explain_query_line(pasted: &str, worker_count: u32) -> String {
    ringside_essays::query_line::explain(pasted, worker_count).into_string()
}

/// Whether an explainer's answer makes a choice of its quiz right.
#[wasm_bindgen]
pub fn holds(claim: &str, answer: &str) -> bool {
    ringside_figure::claim::holds(claim, answer)
}
