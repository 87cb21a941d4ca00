//! Tests fetching a ring from an address: which host is contacted, with which header, and how the web UI
//! behaves meanwhile. `live/failures.rs` covers the failures.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::http::header::{ACCEPT, ACCESS_CONTROL_ALLOW_ORIGIN, CONTENT_TYPE};
use axum::http::{HeaderName, Request, StatusCode};
use tokio::sync::Notify;

use super::reader::{ClusterPage, NO_MEMBERLIST, POLLED_PATHS, QUIET_METRICS, from_json, read_capture};
use crate::server::{Site, listen};

const RING_CAPTURE: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";

/// A mock server that serves a ring and records the requests it gets.
struct MockHost {
    /// The server's base URL, without a trailing slash.
    address: String,
    /// Each request has the form `GET /ring application/json`.
    requests: Arc<Mutex<Vec<String>>>,
    /// `/slow/ring` only responds once this is notified.
    slow_response_gate: Arc<Notify>,
}

impl MockHost {
    fn start() -> Self {
        let capture = read_capture(RING_CAPTURE);
        let ring = capture[capture.find('{').unwrap()..].to_owned();
        let (requests, slow_response_gate) = (Arc::new(Mutex::new(Vec::new())), Arc::new(Notify::new()));
        let (request_log, gate) = (Arc::clone(&requests), Arc::clone(&slow_response_gate));
        let router = Router::new().fallback(move |request: Request<axum::body::Body>| {
            let accept =
                request.headers().get(ACCEPT).map(|accept| accept.to_str().unwrap()).unwrap_or_default();
            let path = request.uri().path().to_owned();
            request_log.lock().unwrap().push(format!("{} {path} {accept}", request.method()));
            let (ring, gate) = (ring.clone(), Arc::clone(&gate));
            async move {
                if path == "/slow/ring" {
                    gate.notified().await;
                }
                respond(&path, ring)
            }
        });
        Self { address: listen(router), requests, slow_response_gate }
    }

    /// Returns the requests since the last call.
    fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut *self.requests.lock().unwrap())
    }
}

type MockResponse = (StatusCode, [(HeaderName, &'static str); 2], String);

fn respond(path: &str, ring: String) -> MockResponse {
    const JSON: &str = "application/json";
    const ANY_ORIGIN: &str = "*";
    let (status, content_type, allowed_origin, body) = match path.trim_start_matches("/slow") {
        "/ring" => (StatusCode::OK, JSON, ANY_ORIGIN, ring),
        "/metrics" => (StatusCode::OK, "text/plain", ANY_ORIGIN, QUIET_METRICS.to_owned()),
        "/ready" => (StatusCode::OK, "text/plain", ANY_ORIGIN, "ready\n".to_owned()),
        "/memberlist" => (StatusCode::OK, "text/plain", ANY_ORIGIN, NO_MEMBERLIST.to_owned()),
        _ => (StatusCode::NOT_FOUND, "text/plain", ANY_ORIGIN, "404 page not found".to_owned()),
    };
    (status, [(CONTENT_TYPE, content_type), (ACCESS_CONTROL_ALLOW_ORIGIN, allowed_origin)], body)
}

#[test]
fn ring_is_requested_as_json_and_no_other_host_is_contacted() {
    let (site, host) = (Site::start(), MockHost::start());
    let page = ClusterPage::open(&site);
    // The scheme and the path are filled in, and Enter works like the button.
    page.fill("#given", host.address.strip_prefix("http://").unwrap());
    page.press("Enter");
    page.wait_for_verdict("no-spare");
    assert_eq!(page.instance_states(), ["ACTIVE", "ACTIVE", "UNHEALTHY"]);
    assert_eq!(page.texts("#source"), [""; 0], "the example is gone");
    assert_eq!(host.take_requests()[0], "GET /ring application/json");

    let requests_script = "return performance.getEntriesByType('resource').map(entry => entry.name)";
    let mut external_urls = from_json::<Vec<String>>(page.eval(requests_script, &[]));
    external_urls.retain(|url| !url.starts_with(&site.address));
    let polled_urls = POLLED_PATHS.map(|path| format!("{}{path}", host.address));
    assert!(external_urls.iter().all(|url| polled_urls.contains(url)), "{external_urls:?}");
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn slow_response_shows_a_pending_status_and_the_ui_stays_usable() {
    let (site, host) = (Site::start(), MockHost::start());
    let page = ClusterPage::open(&site);
    page.paste(&read_capture("02_healthy/loki-1.ring.json.http"));
    page.fill("#given", &format!("{}/slow/ring", host.address));
    page.press("Enter");
    let source_selector = |status: &str| format!("[data-testid=source][data-status={status}]");
    page.wait_until("it is being asked", |page| page.count(&source_selector("asking")) == 1);
    page.wait_until("the host is asked", |_| !host.take_requests().is_empty());
    page.fill("#setting-rf", "4");
    page.wait_for_text("#trace-write", "no spare");
    page.fill("#setting-rf", "3");
    assert_eq!(page.instance_states(), ["ACTIVE"; 3]);
    host.slow_response_gate.notify_one();
    page.wait_until("it has answered", |page| page.count(&source_selector("fine")) == 1);
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn a_bad_address_is_refused_and_nothing_is_requested() {
    let (site, host) = (Site::start(), MockHost::start());
    let page = ClusterPage::open(&site);
    let before = page.ring_snapshot();
    let bare_host = host.address.strip_prefix("http://").unwrap();
    let mut errors = Vec::new();
    for address in [format!("http://bob:secret@{bare_host}/ring"), format!("http://{bare_host}/'ring")] {
        page.set_value("#given", &address);
        page.click("#take");
        page.wait_until("another error", |page| !errors.contains(&page.wait_for_any_text("#given-error")));
        errors.push(page.text("#given-error"));
    }
    assert!(!errors[0].contains("secret"), "{errors:?}");
    assert_eq!(host.take_requests(), [""; 0]);
    assert_eq!(page.ring_snapshot(), before);
    page.assert_console_is_clean();
}
