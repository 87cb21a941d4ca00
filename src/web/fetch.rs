//! Fetches an endpoint once, and diagnoses why a request failed. Only sends GET requests.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use gloo_net::http::{Request, RequestBuilder, Response};
use js_sys::{Reflect, Uint8Array};
use leptos::prelude::*;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, ReadableStreamDefaultReader, RequestMode};

use super::browser;
use crate::cluster::access::failure::{BrowserPermission, FailedRequest, FetchFailure, ProbeResults};
use crate::cluster::endpoints::ring::MAX_PAGE_BYTES;
use crate::cluster::follow::answer;

/// The timeout for the complete response, including its body.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// Headers entered by the user. They are only kept in memory and never stored.
#[derive(Clone, PartialEq, Eq, Default)]
pub(super) struct UserHeaders {
    /// `X-Scope-OrgID`; empty for none.
    pub(super) tenant: String,
    /// `Authorization`; empty for none.
    pub(super) authorization: String,
}

impl UserHeaders {
    /// Whether sending the headers needs the server's permission in a CORS preflight.
    pub(super) fn needs_preflight(&self) -> bool {
        !self.tenant.is_empty() || !self.authorization.is_empty()
    }
}

/// An endpoint's response body, and how long the request took.
pub(super) struct FetchedResponse {
    pub(super) text: String,
    pub(super) latency: Duration,
}

pub(super) enum FetchError {
    /// The user left the page or cancelled.
    Aborted,
    Failed(FailedRequest, FetchFailure),
}

/// Sends one request, which `controller` can cancel.
pub(super) async fn fetch_endpoint(
    url: &str,
    headers: &UserHeaders,
    controller: &AbortController,
) -> Result<FetchedResponse, FetchError> {
    let started_at = browser::performance_now();
    let request_info = FailedRequest {
        address: url.to_owned(),
        page_origin: browser::origin(),
        needs_consent: headers.needs_preflight(),
    };
    let deadline = Deadline::new(controller, RESPONSE_TIMEOUT);
    let result = send_and_read(with_headers(Request::get(url), headers), controller).await;
    let timed_out = deadline.has_passed();
    drop(deadline);
    let elapsed_millis = browser::performance_now() - started_at;
    match result {
        Ok(text) => Ok(FetchedResponse { text, latency: Duration::from_millis(elapsed_millis as u64) }),
        Err(_) if timed_out => Err(FetchError::Failed(request_info, FetchFailure::Slow(RESPONSE_TIMEOUT))),
        Err(_) if controller.signal().aborted() => Err(FetchError::Aborted),
        Err(Some(failure)) => Err(FetchError::Failed(request_info, failure)),
        Err(None) => {
            let probes = run_probes(&request_info).await;
            let failure = FetchFailure::from_network_error(&request_info, probes);
            Err(FetchError::Failed(request_info, failure))
        }
    }
}

/// Fetches a path of the site's own server, which explains its errors in the body. `None` if nothing came back
/// in time.
pub(super) async fn fetch_from_server(path: &str) -> Option<answer::Response> {
    let controller = AbortController::new().ok()?;
    let _deadline = Deadline::new(&controller, RESPONSE_TIMEOUT);
    let request = with_headers(Request::get(path), &UserHeaders::default());
    let request = request.cache(web_sys::RequestCache::NoStore).abort_signal(Some(&controller.signal()));
    let response = request.send().await.ok()?;
    Some(answer::Response { status: response.status(), body: read_body(&response).await.ok()? })
}

fn with_headers(request: RequestBuilder, headers: &UserHeaders) -> RequestBuilder {
    let mut request = request.header("Accept", "application/json");
    for (name, value) in [("X-Scope-OrgID", &headers.tenant), ("Authorization", &headers.authorization)] {
        if !value.is_empty() {
            request = request.header(name, value);
        }
    }
    request
}

/// Sends a request and reads its body. `Err(None)` is a network error, which the browser doesn't explain.
async fn send_and_read(
    request: RequestBuilder,
    controller: &AbortController,
) -> Result<String, Option<FetchFailure>> {
    let request = request.cache(web_sys::RequestCache::NoStore).abort_signal(Some(&controller.signal()));
    let response = request.send().await.map_err(|_| None)?;
    if let Some(failure) = FetchFailure::from_status(response.status()) {
        return Err(Some(failure));
    }
    read_body(&response).await.map_err(Some)
}

/// Reads the response body, and fails if it is longer than `MAX_PAGE_BYTES`.
async fn read_body(response: &Response) -> Result<String, FetchFailure> {
    let Some(stream) = response.body() else { return Ok(String::new()) };
    let reader: ReadableStreamDefaultReader =
        stream.get_reader().dyn_into().map_err(|_| FetchFailure::BrokeOff)?;
    let mut bytes = Vec::new();
    loop {
        let chunk = JsFuture::from(reader.read()).await.map_err(|_| FetchFailure::BrokeOff)?;
        let chunk_field = |name: &str| Reflect::get(&chunk, &name.into()).unwrap_or(JsValue::UNDEFINED);
        if chunk_field("done").is_truthy() {
            break;
        }
        let chunk_bytes: Uint8Array = chunk_field("value").dyn_into().map_err(|_| FetchFailure::BrokeOff)?;
        if bytes.len() + chunk_bytes.length() as usize > MAX_PAGE_BYTES {
            // The rest isn't needed, so don't wait for the cancellation.
            let _ = reader.cancel();
            return Err(FetchFailure::TooLarge);
        }
        let start = bytes.len();
        bytes.resize(start + chunk_bytes.length() as usize, 0);
        chunk_bytes.copy_to(&mut bytes[start..]);
    }
    Ok(String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()))
}

/// Sends further requests to distinguish failures that the browser reports identically.
async fn run_probes(request_info: &FailedRequest) -> ProbeResults {
    let responds_opaque = responds(Request::get(&request_info.address).mode(RequestMode::NoCors)).await;
    let responds_without_headers = if request_info.needs_consent {
        Some(responds(with_headers(Request::get(&request_info.address), &UserHeaders::default())).await)
    } else {
        None
    };
    ProbeResults {
        answers_unread: Some(responds_opaque),
        answers_without_headers: responds_without_headers,
        local_network: query_permission("local-network-access").await,
    }
}

/// Whether the request gets any response within `PROBE_TIMEOUT`, regardless of its status.
async fn responds(request: RequestBuilder) -> bool {
    let Ok(controller) = AbortController::new() else { return false };
    let _deadline = Deadline::new(&controller, PROBE_TIMEOUT);
    let request = request.cache(web_sys::RequestCache::NoStore).abort_signal(Some(&controller.signal()));
    request.send().await.is_ok()
}

/// Queries the state of a browser permission; `Unknown` if the browser doesn't support the permission.
async fn query_permission(name: &str) -> BrowserPermission {
    let start_query = || {
        let permissions = Reflect::get(&browser::window()?.navigator(), &"permissions".into()).ok()?;
        let query_method =
            Reflect::get(&permissions, &"query".into()).ok()?.dyn_into::<js_sys::Function>().ok()?;
        let descriptor = js_sys::Object::new();
        Reflect::set(&descriptor, &"name".into(), &name.into()).ok()?;
        query_method.call1(&permissions, &descriptor).ok()?.dyn_into::<js_sys::Promise>().ok()
    };
    let Some(promise) = start_query() else { return BrowserPermission::Unknown };
    let Ok(status) = JsFuture::from(promise).await else { return BrowserPermission::Unknown };
    match Reflect::get(&status, &"state".into()).ok().and_then(|state| state.as_string()).as_deref() {
        Some("granted") => BrowserPermission::Granted,
        Some("denied") => BrowserPermission::Denied,
        Some("prompt") => BrowserPermission::Prompt,
        _ => BrowserPermission::Unknown,
    }
}

/// Aborts a request after a timeout, and records that it did, so that a timeout can be distinguished from a
/// cancellation.
struct Deadline {
    passed: Rc<Cell<bool>>,
    timer: Option<TimeoutHandle>,
}

impl Deadline {
    fn new(controller: &AbortController, timeout: Duration) -> Self {
        let passed = Rc::new(Cell::new(false));
        let (passed_flag, controller) = (Rc::clone(&passed), controller.clone());
        let on_timeout = move || {
            passed_flag.set(true);
            controller.abort();
        };
        Self { passed, timer: set_timeout_with_handle(on_timeout, timeout).ok() }
    }

    fn has_passed(&self) -> bool {
        self.passed.get()
    }
}

impl Drop for Deadline {
    fn drop(&mut self) {
        if let Some(timer) = self.timer {
            timer.clear();
        }
    }
}
