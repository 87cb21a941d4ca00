//! Answers requests for the pages of one process of Loki, as far as the rules allow.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::Response;
use ringside::cluster::access::cors::{ALLOWED_HEADERS, MAX_AGE_SECONDS};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::rules::{Ask, Rules, Step};
use super::upstream::{self, Base, Upstream};

/// The most responses in memory at a time, each up to `MAX_PAGE_BYTES`. Other requests wait.
const AT_ONCE: usize = 4;

struct Shared {
    rules: Arc<Rules>,
    upstream: Upstream,
    places: Arc<Semaphore>,
    /// How long a request waits for its turn.
    patience: Duration,
}

/// The body of a response. Holds its place in the limit until it is sent.
struct Held {
    body: Vec<u8>,
    _place: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Held {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}

/// Serves the pages of the process `to`, which may take `timeout` to respond.
pub(crate) fn router(to: &Base, rules: Arc<Rules>, timeout: Duration) -> Router {
    let (upstream, places) = (Upstream::new(to, timeout), Arc::new(Semaphore::new(AT_ONCE)));
    Router::new().fallback(answer).with_state(Arc::new(Shared { rules, upstream, places, patience: timeout }))
}

async fn answer(State(shared): State<Arc<Shared>>, request: Request) -> Response {
    let ask = Ask { method: request.method(), uri: request.uri(), headers: request.headers() };
    let decision = shared.rules.decide(&ask);
    let mut response = match decision.step {
        Step::Refuse(status, why) => say(status, why),
        Step::Preflight => preflight(&ask),
        Step::Pass => pass(&shared, &ask).await,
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

/// Answers preflight requests, which browsers send before a password, a tenant, or any request to the local network.
fn preflight(ask: &Ask<'_>) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    let headers = response.headers_mut();
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET"));
    headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, HeaderValue::from_static(ALLOWED_HEADERS));
    headers.insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from(MAX_AGE_SECONDS));
    if ask.headers.contains_key("access-control-request-private-network") {
        let name = HeaderName::from_static("access-control-allow-private-network");
        headers.insert(name, HeaderValue::from_static("true"));
    }
    response
}

async fn pass(shared: &Shared, ask: &Ask<'_>) -> Response {
    let place = tokio::time::timeout(shared.patience, Arc::clone(&shared.places).acquire_owned()).await;
    let Ok(Ok(place)) = place else {
        let why = format!("{AT_ONCE} other answers are still being sent; try again");
        return say(StatusCode::SERVICE_UNAVAILABLE, why);
    };
    let target = ask.uri.path_and_query().map_or("/", |target| target.as_str()).to_owned();
    let (upstream, headers) = (shared.upstream.clone(), upstream::passed(ask.headers));
    // Keeps its place even if the client disconnects, as the request to Loki continues.
    let asked = tokio::task::spawn_blocking(move || (upstream.get(&target, &headers), place)).await;
    match asked {
        Ok((Ok(answer), place)) => {
            let body = Bytes::from_owner(Held { body: answer.body, _place: place });
            let mut response = Response::new(Body::from(body));
            *response.status_mut() = answer.status;
            if let Some(content_type) = answer.content_type {
                response.headers_mut().insert(header::CONTENT_TYPE, content_type);
            }
            response
        }
        Ok((Err(failure), _)) => say(failure.status(), failure.to_string()),
        Err(error) => say(StatusCode::INTERNAL_SERVER_ERROR, error.to_string()),
    }
}

/// The relay's own messages have a prefix that distinguishes them from Loki's.
fn say(status: StatusCode, why: String) -> Response {
    let mut response = Response::new(Body::from(format!("ringside relay: {why}\n")));
    *response.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, plain);
    response
}
