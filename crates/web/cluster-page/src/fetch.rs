//! Fetches an endpoint once, and diagnoses why a request failed. Only sends GET requests.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use gloo_net::http::{Request, RequestBuilder, Response};
use js_sys::{Reflect, Uint8Array};
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::failure::{
    BrowserPermission, FailedRequest, FetchFailure, ProbeResults, is_loopback,
};
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside_cluster::follow::answer;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AbortController, ReadableStreamDefaultReader, RequestCache, RequestCredentials, RequestMode,
    RequestRedirect,
};

/// The timeout for the complete response, including its body.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// The login that the user entered for one origin. It is only kept in memory and never stored.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct UserHeaders {
    /// `X-Scope-OrgID`; empty for none.
    pub(super) tenant: String,
    /// `Authorization`; empty for none.
    pub(super) authorization: String,
    /// Whether the browser sends its cookies, also to another origin.
    pub(super) sends_cookies: bool,
}

impl UserHeaders {
    /// Describes a request with these headers, for explaining its failure.
    pub(super) fn request_to(&self, url: &str) -> FailedRequest {
        // Either header needs the server's permission in a CORS preflight.
        let needs_consent = !self.tenant.is_empty() || !self.authorization.is_empty();
        FailedRequest { address: MaskedAddress::new(url), page_origin: browser::origin(), needs_consent }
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
    let request_info = headers.request_to(url);
    let request = with_headers(Request::get(url), headers);
    let (result, timed_out) =
        with_timeout(controller, RESPONSE_TIMEOUT, send_and_read(request, controller)).await;
    let elapsed_millis = browser::performance_now() - started_at;
    match result {
        Ok(text) => Ok(FetchedResponse { text, latency: Duration::from_millis(elapsed_millis as u64) }),
        Err(_) if timed_out => Err(FetchError::Failed(request_info, FetchFailure::Slow(RESPONSE_TIMEOUT))),
        Err(_) if controller.signal().aborted() => Err(FetchError::Aborted),
        Err(Some(failure)) => Err(FetchError::Failed(request_info, failure)),
        Err(None) => {
            let probes = run_probes(url, &request_info).await;
            let failure = FetchFailure::from_network_error(&request_info, probes);
            Err(FetchError::Failed(request_info, failure))
        }
    }
}

/// Fetches a path of the site's own server, which explains its errors in the body. `None` if nothing came back
/// in time.
pub(super) async fn fetch_from_server(path: &str) -> Option<answer::Response> {
    let controller = AbortController::new().ok()?;
    let fetch = async {
        let response = send(with_headers(Request::get(path), &UserHeaders::default()), &controller).await?;
        Some(answer::Response { status: response.status(), body: read_body(&response).await.ok()? })
    };
    with_timeout(&controller, RESPONSE_TIMEOUT, fetch).await.0
}

async fn send(request: RequestBuilder, controller: &AbortController) -> Option<Response> {
    request.cache(RequestCache::NoStore).abort_signal(Some(&controller.signal())).send().await.ok()
}

fn with_headers(request: RequestBuilder, headers: &UserHeaders) -> RequestBuilder {
    let mut request = request.header("Accept", "application/json");
    for (name, value) in [("X-Scope-OrgID", &headers.tenant), ("Authorization", &headers.authorization)] {
        if !value.is_empty() {
            request = request.header(name, value);
        }
    }
    // On a redirect to another origin, browsers drop `Authorization` but no other header.
    if !headers.tenant.is_empty() {
        request = request.redirect(RequestRedirect::Manual);
    }
    if headers.sends_cookies { request.credentials(RequestCredentials::Include) } else { request }
}

/// Sends a request and reads its body. `Err(None)` is a network error, which the browser doesn't explain.
async fn send_and_read(
    request: RequestBuilder,
    controller: &AbortController,
) -> Result<String, Option<FetchFailure>> {
    let response = send(request, controller).await.ok_or(None)?;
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
        bytes.extend(chunk_bytes.to_vec());
    }
    Ok(String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()))
}

/// Sends further requests to distinguish failures that the browser reports identically.
async fn run_probes(url: &str, request_info: &FailedRequest) -> ProbeResults {
    let responds_opaque = responds(Request::get(url).mode(RequestMode::NoCors)).await;
    let responds_without_headers = if request_info.needs_consent {
        Some(responds(with_headers(Request::get(url), &UserHeaders::default())).await)
    } else {
        None
    };
    ProbeResults {
        answers_unread: Some(responds_opaque),
        answers_without_headers: responds_without_headers,
        local_network: local_network_permission(&request_info.address).await,
    }
}

/// Whether the request gets any response within `PROBE_TIMEOUT`, regardless of its status.
async fn responds(request: RequestBuilder) -> bool {
    let Ok(controller) = AbortController::new() else { return false };
    with_timeout(&controller, PROBE_TIMEOUT, send(request, &controller)).await.0.is_some()
}

/// Whether this site may reach the local network; `Unknown` if the browser has no such permission.
async fn local_network_permission(address: &str) -> BrowserPermission {
    match query_permission(if is_loopback(address) { "loopback-network" } else { "local-network" }).await {
        // Older versions of Chrome have one permission for both.
        BrowserPermission::Unknown => query_permission("local-network-access").await,
        permission => permission,
    }
}

async fn query_permission(name: &str) -> BrowserPermission {
    let descriptor = js_sys::JSON::parse(&format!(r#"{{"name": "{name}"}}"#)).ok();
    let status = browser::call_navigator("permissions", "query", descriptor).await;
    match status.and_then(|status| Reflect::get(&status, &"state".into()).ok()?.as_string()).as_deref() {
        Some("granted") => BrowserPermission::Granted,
        Some("denied") => BrowserPermission::Denied,
        Some("prompt") => BrowserPermission::Prompt,
        _ => BrowserPermission::Unknown,
    }
}

/// Whether the browser has Safari's engine.
pub(super) fn is_safari() -> bool {
    let navigator = Reflect::get(&js_sys::global(), &"navigator".into());
    let vendor = navigator.and_then(|navigator| Reflect::get(&navigator, &"vendor".into()));
    vendor.is_ok_and(|vendor| vendor == "Apple Computer, Inc.")
}

/// Aborts a request that takes too long. Also returns whether it did, to tell that from a cancellation.
async fn with_timeout<T>(
    controller: &AbortController,
    timeout: Duration,
    request: impl Future<Output = T>,
) -> (T, bool) {
    let timed_out = Rc::new(Cell::new(false));
    let (flag, controller) = (Rc::clone(&timed_out), controller.clone());
    let on_timeout = move || {
        flag.set(true);
        controller.abort();
    };
    let timer = set_timeout_with_handle(on_timeout, timeout);
    let result = request.await;
    timer.iter().for_each(TimeoutHandle::clear);
    (result, timed_out.get())
}
