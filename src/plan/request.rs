//! What the page asks its worker, as JSON.
//!
//! | request | answer |
//! | --- | --- |
//! | `{"plan": {"old", "new", …}, "address"?}` | the answer, with links to the site at this address |
//! | the same with `"first": true` | what needs no simulation |
//! | `{"plan": {"link": "…"}}` | the answer to what the link asks, which `asked` has |
//! | an unusable input | `{"error"}` |
//!
//! An answer also has the HTML of each part of the page, see [`html::parts`].

use serde::Deserialize;
use serde_json::{Value, json};

use super::report::html;
use super::{Asked, PlanError};

#[derive(Deserialize)]
struct Request {
    plan: Given,
    #[serde(default)]
    first: bool,
    #[serde(default)]
    address: String,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Given {
    Link { link: String },
    Files(Asked),
}

/// Answers a request.
pub fn respond(request: &str) -> String {
    let answer = match serde_json::from_str(request) {
        Ok(request) => reply(request).unwrap_or_else(|error| json!({ "error": error.to_string() })),
        Err(error) => json!({ "error": error.to_string() }),
    };
    answer.to_string()
}

fn reply(request: Request) -> Result<Value, PlanError> {
    let Request { plan, first, address } = request;
    let (asked, is_linked) = match plan {
        Given::Link { link } => (Asked::from_link(&link)?, true),
        Given::Files(asked) => (asked, false),
    };
    let plan = if first { asked.first()? } else { asked.answer()? };
    let mut answer = plan.to_json();
    answer["markdown"] = plan.to_markdown(&address).into();
    if is_linked {
        answer["asked"] = serde_json::to_value(&asked).unwrap_or_default();
    }
    answer["html"] = html::parts(&answer, &address);
    answer["error"] = Value::Null;
    Ok(answer)
}
