//! The JSON protocol that the web UI uses to request plans from its web worker.
//!
//! | request | response |
//! | --- | --- |
//! | `{"plan": {"old", "new", …}, "address"?, "today"?}` | the plan, with links to the site at `address` |
//! | that request plus `"first": true` | the preliminary plan, which needs no simulation |
//! | `{"plan": {"link": "…"}}` | the plan for the link's request, and that request in `asked` |
//! | a request plus `"fix": true` | the plan with the fix applied, and its request in `asked` |
//! | a request plus `"masked": true` | the plan for both sides as a tab keeps them |
//! | an invalid input | `{"error"}` |
//!
//! A response with a plan also contains the HTML fragments of the page.

use serde::Deserialize;
use serde_json::{Value, json};

use super::audience::Audience;
use super::context::PlanContext;
use super::masking::Masking;
use super::{Gate, PlanError, PlanRequest};

#[derive(Deserialize)]
struct PlanWorkerRequest {
    plan: PlanInput,
    /// Whether only the preliminary plan is requested.
    #[serde(default)]
    first: bool,
    /// The site's base URL, for links in the response.
    #[serde(default)]
    address: String,
    /// Whether to apply the plan's fix to the new file first.
    #[serde(default)]
    fix: bool,
    /// Whether a side comes from the tab's files.
    #[serde(default)]
    masked: bool,
    /// The date in UTC, such as `2024-04-01`.
    today: Option<String>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum PlanInput {
    Link { link: String },
    Files(PlanRequest),
}

/// Handles a JSON request from the web UI, and returns the response as JSON.
pub fn respond(request: &str) -> String {
    let response = match serde_json::from_str(request) {
        Ok(request) => handle_request(request).unwrap_or_else(|error| json!({ "error": error.to_string() })),
        Err(error) => json!({ "error": error.to_string() }),
    };
    response.to_string()
}

fn handle_request(request: PlanWorkerRequest) -> Result<Value, PlanError> {
    let PlanWorkerRequest { plan, first: is_preliminary, address: site_url, fix: applies_fix, masked, today } =
        request;
    let (mut plan_request, is_from_link) = match plan {
        PlanInput::Link { link } => (PlanRequest::from_link(&link)?, true),
        PlanInput::Files(plan_request) => (plan_request, false),
    };
    plan_request.completes_excerpts = true;
    let masking = if masked { Masking::AsInTab } else { Masking::None };
    if applies_fix {
        plan_request = plan_request.with_fix(masking)?;
    }
    let compared = plan_request.masked(masking)?;
    let context = PlanContext { today, audience: Audience::Site, ..PlanContext::default() };
    let review = if is_preliminary {
        compared.preliminary_review(context)?
    } else {
        context.review(&compared, &Gate::default())?
    };
    let plan = &review.plan;
    let mut response = plan.to_json();
    response["markdown"] = plan.to_markdown(&site_url).into();
    if is_from_link || applies_fix {
        response["asked"] = serde_json::to_value(&plan_request).unwrap_or_default();
    }
    response["html"] = review.render_page(&site_url);
    response["error"] = Value::Null;
    Ok(response)
}
