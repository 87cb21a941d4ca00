//! The WASM module of the explainers, which `public/explainer.js` loads. It has the ring but no simulation, so
//! it is a fraction of the figure’s size.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use ringside::draw::geometry::Point;
use ringside::figure::explainer::{self, Explanation, RingTargets};
use serde_json::json;
use wasm_bindgen::prelude::*;

fn main() {
    console_error_panic_hook::set_once();
}

/// Draws the explainer that `query` describes, and returns it as JSON.
#[wasm_bindgen]
pub fn explain(query: &str, width: f64) -> Result<String, JsError> {
    let Explanation { svg, caption, has_failures, answer, ring } = explainer::explain(query, width)?;
    let pair = |Point { x, y }| [x, y];
    let ring = ring.map(|RingTargets { center, discs, disc_radius, stream, is_walking }| {
        json!({
            "center": pair(center),
            "discs": discs.into_iter().map(pair).collect::<Vec<_>>(),
            "discRadius": disc_radius,
            "key": stream.map(|(key, _)| key),
            "handle": stream.map(|(_, handle)| pair(handle)),
            "isWalking": is_walking,
        })
    });
    Ok(json!({ "svg": svg, "caption": caption, "hasFailures": has_failures, "answer": answer, "ring": ring })
        .to_string())
}
