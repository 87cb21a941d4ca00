//! The relay's HTTP handler: proxies the requests that the rules allow to a Loki process.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::Response;
use ringside_cluster::access::cors::{ALLOWED_HEADERS, MAX_AGE_SECONDS};
use ringside_cluster::history::metrics_for_web_ui;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::rules::{RelayAction, RelayRules};
use crate::remote::{self, Address, Endpoint, Failure, HttpClient};

/// The maximum number of responses of one address that are in memory at a time, each up to `MAX_PAGE_BYTES`.
const MAX_CONCURRENT: usize = 4;

/// Applies the rules to requests, and limits how many are forwarded at once and for how long.
pub(crate) struct Relay {
    pub(crate) rules: Arc<RelayRules>,
    permits: Arc<Semaphore>,
    /// Limits both the wait for a permit and Loki's response time.
    timeout: Duration,
    /// The reasons that were printed.
    refusals: Mutex<BTreeSet<String>>,
}

/// The parts of a request that reach Loki.
pub(crate) struct Forwarded {
    pub(crate) endpoint: Endpoint,
    pub(crate) query: String,
    headers: HeaderMap,
}

/// A response body that holds its concurrency permit until it has been sent.
struct BodyWithPermit {
    body: Bytes,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for BodyWithPermit {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}

/// Builds a router that proxies requests to the Loki process at `address`.
pub(crate) fn router(
    address: Address,
    client: Arc<HttpClient>,
    rules: Arc<RelayRules>,
    timeout: Duration,
) -> Router {
    let state = Arc::new((Relay::new(rules, MAX_CONCURRENT, timeout), address, client));
    Router::new().fallback(async move |head: Parts| {
        let (relay, address, client) = &*state;
        let get = |Forwarded { endpoint, query, headers }| async move {
            client.get(address, endpoint, &query, headers).await
        };
        relay.handle(&head, &address.to_string(), get).await
    })
}

impl Relay {
    pub(crate) fn new(rules: Arc<RelayRules>, max_concurrent: usize, timeout: Duration) -> Self {
        Self { rules, permits: Arc::new(Semaphore::new(max_concurrent)), timeout, refusals: Mutex::default() }
    }

    /// Answers a request, with `get` if the rules allow it. `name` is what errors call the process.
    pub(crate) async fn handle<F: Future<Output = Result<remote::Response, Failure>>>(
        &self,
        request: &Parts,
        name: &str,
        get: impl FnOnce(Forwarded) -> F,
    ) -> Response {
        let decision = self.rules.decide(request);
        if let RelayAction::Reject(StatusCode::FORBIDDEN, reason) = &decision.action
            && request.headers.contains_key(header::ORIGIN)
            && decision.allow_origin.is_none()
        {
            self.report_refusal(reason);
        }
        let mut response = match decision.action {
            RelayAction::Reject(status, reason) => error_response(status, &reason),
            RelayAction::Preflight => preflight_response(request),
            RelayAction::Forward(endpoint) => {
                let query = request.uri.query().unwrap_or_default().to_owned();
                let headers = forwarded_headers(&request.headers);
                let response = get(Forwarded { endpoint, query, headers });
                self.proxy(name, async { response.await.map(|it| without_unread_metrics(endpoint, it)) })
                    .await
            }
        };
        let status = response.status();
        let headers = response.headers_mut();
        if status == StatusCode::METHOD_NOT_ALLOWED {
            headers.insert(header::ALLOW, HeaderValue::from_static("GET, OPTIONS"));
        }
        headers.insert(header::VARY, HeaderValue::from_static("Origin"));
        if let Some(origin) = decision.allow_origin {
            headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        }
        response
    }

    /// The browser hides the reason from the page, so only the terminal can show it.
    fn report_refusal(&self, reason: &str) {
        /// Any website can cause a refusal, and mustn't fill the terminal.
        const MAX_REFUSALS: usize = 10;

        let mut refusals = self.refusals.lock().unwrap_or_else(PoisonError::into_inner);
        if refusals.len() < MAX_REFUSALS && refusals.insert(reason.to_owned()) {
            // A closed terminal is no reason to stop relaying.
            let _ = writeln!(io::stderr(), "Refused a request, because {reason}.");
        }
    }

    async fn proxy(
        &self,
        name: &str,
        request: impl Future<Output = Result<remote::Response, Failure>>,
    ) -> Response {
        let permit = tokio::time::timeout(self.timeout, Arc::clone(&self.permits).acquire_owned()).await;
        let Ok(Ok(permit)) = permit else {
            return error_response(
                StatusCode::SERVICE_UNAVAILABLE,
                "other answers are still being sent; try again",
            );
        };
        match tokio::time::timeout(self.timeout, request).await.unwrap_or(Err(Failure::Timeout(self.timeout)))
        {
            Ok(remote::Response { status, content_type, body }) => uncached_response(
                status,
                content_type,
                Bytes::from_owner(BodyWithPermit { body, _permit: permit }),
            ),
            Err(failure) => failure_response(name, &failure),
        }
    }
}

/// Other metrics have the names of tenants. So may an error, which quotes the series that couldn't be collected.
fn without_unread_metrics(endpoint: Endpoint, response: remote::Response) -> remote::Response {
    if endpoint != Endpoint::METRICS {
        return response;
    }
    remote::Response {
        status: response.status,
        content_type: Some(HeaderValue::from_static("text/plain; charset=utf-8")),
        body: metrics_for_web_ui(&response.text()).into(),
    }
}

/// The request headers that are forwarded to Loki: format, tenant and credentials.
fn forwarded_headers(headers: &HeaderMap) -> HeaderMap {
    let names = [header::ACCEPT, HeaderName::from_static("x-scope-orgid"), header::AUTHORIZATION];
    names.into_iter().filter_map(|name| headers.get(&name).cloned().map(|value| (name, value))).collect()
}

/// Answers a CORS preflight request. Browsers send one before a request with credentials or a tenant header,
/// and before any request to the local network.
fn preflight_response(request: &Parts) -> Response {
    let mut response = uncached_response(StatusCode::NO_CONTENT, None, Bytes::new());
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

/// The web UI takes 5xx for a process that may be down, so a failure that says nothing about it gets 4xx.
fn failure_response(name: &str, failure: &Failure) -> Response {
    let status = match failure {
        Failure::Timeout(timeout) => {
            let reason =
                format!("{name} did not respond within {timeout:?}: is it hung, and is the tunnel still up?");
            return error_response(StatusCode::GATEWAY_TIMEOUT, &reason);
        }
        Failure::Unreachable(_) | Failure::UnknownHost => {
            let reason =
                format!("cannot reach {name}: {failure}; is it running, and is the tunnel still up?");
            return error_response(StatusCode::BAD_GATEWAY, &reason);
        }
        Failure::TooLarge | Failure::Redirect { .. } => StatusCode::BAD_GATEWAY,
        Failure::Forbidden { .. } => StatusCode::FORBIDDEN,
        Failure::Api { status: StatusCode::NOT_FOUND, .. } => StatusCode::NOT_FOUND,
        _ => StatusCode::FAILED_DEPENDENCY,
    };
    error_response(status, &format!("{name}: {failure}"))
}

/// Builds a plain-text error response, with a prefix that distinguishes the relay's errors from Loki's.
pub(crate) fn error_response(status: StatusCode, reason: &str) -> Response {
    let content_type = HeaderValue::from_static("text/plain; charset=utf-8");
    uncached_response(status, Some(content_type), format!("ringside relay: {reason}\n").into())
}

pub(crate) fn uncached_response(
    status: StatusCode,
    content_type: Option<HeaderValue>,
    body: Bytes,
) -> Response {
    let mut response = Response::new(Body::from(body));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.extend(content_type.map(|content_type| (header::CONTENT_TYPE, content_type)));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}
