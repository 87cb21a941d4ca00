//! The relay's HTTP handler: proxies the requests that the rules allow to one Loki process.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::Response;
use ringside::cluster::access::cors::{ALLOWED_HEADERS, MAX_AGE_SECONDS};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::rules::{RelayAction, RelayRules, RequestHead};
use super::upstream::{self, BaseUrl, UpstreamClient};

/// The maximum number of responses in memory at a time, each up to `MAX_PAGE_BYTES`. Further requests wait.
const MAX_CONCURRENT: usize = 4;

struct RelayState {
    rules: Arc<RelayRules>,
    upstream: UpstreamClient,
    /// Limits the number of responses in memory to `MAX_CONCURRENT`.
    permits: Arc<Semaphore>,
    /// How long a request waits for a permit.
    queue_timeout: Duration,
}

/// A response body that holds its concurrency permit until it has been sent.
struct BodyWithPermit {
    body: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for BodyWithPermit {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}

/// Builds a router that proxies requests to the Loki process at `base_url`. `timeout` limits both the wait in
/// the queue and Loki's response time.
pub(crate) fn router(base_url: &BaseUrl, rules: Arc<RelayRules>, timeout: Duration) -> Router {
    let (upstream, permits) =
        (UpstreamClient::new(base_url, timeout), Arc::new(Semaphore::new(MAX_CONCURRENT)));
    Router::new().fallback(handle).with_state(Arc::new(RelayState {
        rules,
        upstream,
        permits,
        queue_timeout: timeout,
    }))
}

async fn handle(State(state): State<Arc<RelayState>>, request: Request) -> Response {
    let request_head =
        RequestHead { method: request.method(), uri: request.uri(), headers: request.headers() };
    let decision = state.rules.decide(&request_head);
    let mut response = match decision.action {
        RelayAction::Reject(status, reason) => error_response(status, reason),
        RelayAction::Preflight => preflight_response(&request_head),
        RelayAction::Forward => proxy(&state, &request_head).await,
    };
    let status = response.status();
    let headers = response.headers_mut();
    if status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(header::ALLOW, HeaderValue::from_static("GET, OPTIONS"));
    }
    headers.insert(header::VARY, HeaderValue::from_static("Origin"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    if let Some(origin) = decision.allow_origin {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
    response
}

/// Answers a CORS preflight request. Browsers send one before a request with credentials or a tenant header,
/// and before any request to the local network.
fn preflight_response(request: &RequestHead<'_>) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    let headers = response.headers_mut();
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET"));
    headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, HeaderValue::from_static(ALLOWED_HEADERS));
    headers.insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from(MAX_AGE_SECONDS));
    if request.headers.contains_key("access-control-request-private-network") {
        let name = HeaderName::from_static("access-control-allow-private-network");
        headers.insert(name, HeaderValue::from_static("true"));
    }
    response
}

async fn proxy(state: &RelayState, request: &RequestHead<'_>) -> Response {
    let permit = tokio::time::timeout(state.queue_timeout, Arc::clone(&state.permits).acquire_owned()).await;
    let Ok(Ok(permit)) = permit else {
        let reason = format!("{MAX_CONCURRENT} other answers are still being sent; try again");
        return error_response(StatusCode::SERVICE_UNAVAILABLE, reason);
    };
    let target = request.uri.path_and_query().map_or("/", |target| target.as_str()).to_owned();
    let (upstream, headers) = (state.upstream.clone(), upstream::forwarded_headers(request.headers));
    // The task keeps the permit even if the client disconnects, because the request to Loki continues.
    let result = tokio::task::spawn_blocking(move || (upstream.get(&target, &headers), permit)).await;
    match result {
        Ok((Ok(upstream_response), permit)) => {
            let body = Bytes::from_owner(BodyWithPermit { body: upstream_response.body, _permit: permit });
            let mut response = Response::new(Body::from(body));
            *response.status_mut() = upstream_response.status;
            if let Some(content_type) = upstream_response.content_type {
                response.headers_mut().insert(header::CONTENT_TYPE, content_type);
            }
            response
        }
        Ok((Err(failure), _)) => error_response(failure.status(), failure.to_string()),
        Err(error) => error_response(StatusCode::INTERNAL_SERVER_ERROR, error.to_string()),
    }
}

/// Builds a plain-text error response, with a prefix that distinguishes the relay's errors from Loki's.
fn error_response(status: StatusCode, reason: String) -> Response {
    let mut response = Response::new(Body::from(format!("ringside relay: {reason}\n")));
    *response.status_mut() = status;
    let content_type = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, content_type);
    response
}
