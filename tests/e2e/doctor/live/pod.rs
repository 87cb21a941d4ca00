//! A mock Loki process on loopback, as a browser sees it: its ring, its CORS policy, and every way in which a
//! request can fail. It records the requests it gets.

#![expect(clippy::disallowed_types, reason = "its clock is the real one")]

use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_ORIGIN, AUTHORIZATION, CONTENT_TYPE,
};
use axum::http::{Method, Request, Response, StatusCode};
use http_body::Frame;
use serde_json::Value;

use crate::doctor::reader::{NO_MEMBERLIST, POLLED_PATHS, QUIET_METRICS, read_capture};
use crate::server::listen;

/// How `/ring` responds.
#[derive(Clone, Debug)]
pub(crate) enum RingResponse {
    Json(String),
    /// This status code, with a short text body.
    Status(u16),
    /// The HTML version of the page.
    Html,
    /// This text, followed by a connection reset.
    Truncated(String),
    /// A body that exceeds the size limit.
    TooLarge,
    /// The response never arrives.
    Never,
}

#[derive(Clone, Debug)]
pub(crate) enum CorsPolicy {
    /// Loki's behaviour: no CORS headers, and 405 for OPTIONS.
    Disabled,
    /// Allows this origin, but no custom request headers.
    Origin(String),
    /// Allows this origin, including the headers for a password and a tenant.
    OriginWithHeaders(String),
}

struct PodBehaviour {
    ring_response: RingResponse,
    /// When the pod's clock started to advance from the `now` in its ring. `None` if the clock stands still.
    clock_started_at: Option<Instant>,
    memberlist: Option<String>,
    metrics: RingResponse,
    config: Option<String>,
    cors: CorsPolicy,
    /// The `Authorization` header that requests must have.
    required_authorization: Option<String>,
}

pub(crate) struct MockPod {
    /// The pod's base URL, without a trailing slash.
    pub(crate) address: String,
    behaviour: Arc<Mutex<PodBehaviour>>,
    requests: Arc<Mutex<Vec<String>>>,
}

impl MockPod {
    /// Starts a pod that serves `ring` and allows requests from `origin`.
    pub(crate) fn start(ring: &str, origin: &str) -> Self {
        let behaviour = Arc::new(Mutex::new(PodBehaviour {
            ring_response: RingResponse::Json(ring.to_owned()),
            clock_started_at: None,
            memberlist: Some(NO_MEMBERLIST.to_owned()),
            metrics: RingResponse::Json(QUIET_METRICS.to_owned()),
            config: None,
            cors: CorsPolicy::Origin(origin.trim_end_matches('/').to_owned()),
            required_authorization: None,
        }));
        let requests = Arc::new(Mutex::new(Vec::new()));
        let (shared_behaviour, request_log) = (Arc::clone(&behaviour), Arc::clone(&requests));
        let router = Router::new().fallback(move |request: Request<Body>| {
            let (response, never_responds) = respond(&shared_behaviour.lock().unwrap(), &request);
            // Logged last, so that a test that has seen a request can no longer change its response.
            request_log.lock().unwrap().push(format!("{} {}", request.method(), request.uri()));
            async move {
                if never_responds {
                    tokio::time::sleep(Duration::from_secs(3600)).await;
                }
                response
            }
        });
        Self { address: listen(router), behaviour, requests }
    }

    pub(crate) fn ring_url(&self) -> String {
        format!("{}/ring", self.address)
    }

    pub(crate) fn set_response(&self, response: RingResponse) {
        self.behaviour.lock().unwrap().ring_response = response;
    }

    pub(crate) fn set_ring(&self, ring: &str) {
        self.set_response(RingResponse::Json(ring.to_owned()));
    }

    /// Starts the pod's clock. Rings that are set later must have the same `now` as the first one.
    pub(crate) fn start_clock(&self) {
        self.behaviour.lock().unwrap().clock_started_at = Some(Instant::now());
    }

    pub(crate) fn set_cors(&self, cors: CorsPolicy) {
        self.behaviour.lock().unwrap().cors = cors;
    }

    pub(crate) fn require_authorization(&self, authorization: &str) {
        self.behaviour.lock().unwrap().required_authorization = Some(authorization.to_owned());
    }

    pub(crate) fn set_memberlist_and_metrics(&self, memberlist: &str, metrics: &str) {
        let mut behaviour = self.behaviour.lock().unwrap();
        (behaviour.memberlist, behaviour.metrics) =
            (Some(memberlist.to_owned()), RingResponse::Json(metrics.to_owned()));
    }

    pub(crate) fn set_metrics(&self, response: RingResponse) {
        self.behaviour.lock().unwrap().metrics = response;
    }

    pub(crate) fn set_config(&self, config: &str) {
        self.behaviour.lock().unwrap().config = Some(config.to_owned());
    }

    /// Fails if a request since the last call had another method, or was for a page that isn't polled.
    #[track_caller]
    pub(crate) fn assert_only_polled_with(&self, methods: &[&str]) {
        for request in self.take_requests() {
            let (method, path) = request.split_once(' ').unwrap();
            assert!(methods.contains(&method) && POLLED_PATHS.contains(&path), "{request}");
        }
    }

    /// Whether the page has asked for this path, since the requests were last taken.
    pub(crate) fn was_asked_for(&self, path: &str) -> bool {
        self.requests.lock().unwrap().contains(&format!("GET {path}"))
    }

    /// Returns the requests since the last call.
    pub(crate) fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut *self.requests.lock().unwrap())
    }
}

/// Builds the response. The flag is true if it must never be sent.
fn respond(behaviour: &PodBehaviour, request: &Request<Body>) -> (Response<Body>, bool) {
    let mut builder = Response::builder();
    let allowed_origin = match &behaviour.cors {
        CorsPolicy::Disabled => None,
        CorsPolicy::Origin(origin) | CorsPolicy::OriginWithHeaders(origin) => Some(origin),
    };
    if let Some(origin) = allowed_origin {
        builder = builder.header(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
    if request.method() == Method::OPTIONS {
        let allows_headers = matches!(behaviour.cors, CorsPolicy::OriginWithHeaders(_));
        let builder = if allows_headers {
            builder.status(204).header(ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, X-Scope-OrgID")
        } else {
            builder.status(405)
        };
        return (builder.body(Body::empty()).unwrap(), false);
    }
    let authorization = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    if behaviour.required_authorization.is_some()
        && behaviour.required_authorization.as_deref() != authorization
    {
        return (builder.status(401).body(Body::from("who are you?")).unwrap(), false);
    }
    let other_page = match request.uri().path() {
        "/memberlist" => Some(&behaviour.memberlist),
        "/config" => Some(&behaviour.config),
        path if path.ends_with("/ring") => None,
        _ => Some(&None),
    };
    let response_kind = match other_page {
        _ if request.uri().path() == "/metrics" => behaviour.metrics.clone(),
        _ if request.uri().path() == "/ready" => RingResponse::Json("ready\n".to_owned()),
        Some(Some(page)) => RingResponse::Json(page.clone()),
        Some(None) => RingResponse::Status(404),
        None => match (&behaviour.ring_response, behaviour.clock_started_at) {
            (RingResponse::Json(ring), Some(started_at)) => {
                RingResponse::Json(advance_clock(ring, started_at.elapsed().as_secs() as i64))
            }
            (other, _) => other.clone(),
        },
    };
    let never_responds = matches!(response_kind, RingResponse::Never);
    let response = match response_kind {
        RingResponse::Json(text) => builder.header(CONTENT_TYPE, "application/json").body(Body::from(text)),
        RingResponse::Status(status) => {
            builder.status(StatusCode::from_u16(status).unwrap()).body(Body::from("404 page not found"))
        }
        RingResponse::Html => {
            builder.header(CONTENT_TYPE, "text/html").body(Body::from("<!DOCTYPE html><html></html>"))
        }
        RingResponse::Truncated(text) => {
            builder.header(CONTENT_TYPE, "application/json").body(Body::new(BrokenBody::new(text)))
        }
        RingResponse::TooLarge => builder.body(Body::from(vec![b' '; 33 << 20])),
        RingResponse::Never => builder.body(Body::empty()),
    };
    (response.unwrap(), never_responds)
}

/// Advances a ring's time and its fresh heartbeats by `seconds`, because a page whose time stands still looks
/// like a cached copy. Captured pages, whose `now` isn't a number, are returned unchanged.
fn advance_clock(ring: &str, seconds: i64) -> String {
    let mut page = serde_json::from_str(ring).unwrap_or(Value::Null);
    let Some(now) = page["now"].as_i64() else { return ring.to_owned() };
    page["now"] = (now + seconds).into();
    for shard in page["shards"].as_array_mut().into_iter().flatten() {
        if let Some(heartbeat) = shard["timestamp"].as_i64().filter(|heartbeat| now - heartbeat < 60) {
            shard["timestamp"] = (heartbeat + seconds).into();
        }
    }
    page.to_string()
}

/// A response body that sends one chunk and then, after a short delay, fails with a connection reset.
struct BrokenBody(Option<Bytes>, Pin<Box<tokio::time::Sleep>>);

impl BrokenBody {
    fn new(chunk: String) -> Self {
        Self(Some(chunk.into()), Box::pin(tokio::time::sleep(Duration::from_millis(300))))
    }
}

impl http_body::Body for BrokenBody {
    type Data = Bytes;
    type Error = std::io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Self::Error>>> {
        if let Some(chunk) = self.0.take() {
            return Poll::Ready(Some(Ok(Frame::data(chunk))));
        }
        self.1.as_mut().poll(context).map(|()| Some(Err(std::io::ErrorKind::ConnectionReset.into())))
    }
}

/// The JSON body of a captured response, without its HTTP headers.
pub(crate) fn captured_body(name: &str) -> String {
    let capture = read_capture(name);
    capture[capture.find('{').unwrap()..].to_owned()
}
