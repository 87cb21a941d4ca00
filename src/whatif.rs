//! What if: questions about a ring that are answered with numbers, either computed exactly or estimated by running
//! the real protocol many times. Start at [`WhatIfQuery`].

#[doc(inline)]
pub use ringside_whatif::*;
use serde_json::Value;

/// Handles a JSON request from the web UI. A request with a `plan` field asks about a change to a Helm values
/// file, and is forwarded to `plan::respond`.
pub fn respond(request: &str) -> String {
    if serde_json::from_str::<Value>(request).is_ok_and(|json| json.get("plan").is_some()) {
        return ringside_plan::respond(request);
    }
    ringside_whatif::respond(request)
}
