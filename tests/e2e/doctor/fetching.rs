//! A ring from an address: whom it asks, with which header, and what happens meanwhile. `live/failures.rs` has every way to fail.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::http::header::{ACCEPT, ACCESS_CONTROL_ALLOW_ORIGIN, CONTENT_TYPE};
use axum::http::{HeaderName, Request, StatusCode};
use tokio::sync::Notify;

use super::reader::{Reader, captured, read};
use crate::server::{Site, listen};

const RING: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";

/// A host that answers each path in its own way, and keeps a list of what it was asked.
struct Host {
    /// Without a slash at the end.
    address: String,
    /// `GET /ring application/json`
    asked: Arc<Mutex<Vec<String>>>,
    /// Lets `/slow/ring` answer.
    go: Arc<Notify>,
}

impl Host {
    fn start() -> Self {
        let saved = captured(RING);
        let ring = saved[saved.find('{').unwrap()..].to_owned();
        let (asked, go) = (Arc::new(Mutex::new(Vec::new())), Arc::new(Notify::new()));
        let (list, wait) = (Arc::clone(&asked), Arc::clone(&go));
        let router = Router::new().fallback(move |request: Request<axum::body::Body>| {
            let accept =
                request.headers().get(ACCEPT).map(|accept| accept.to_str().unwrap()).unwrap_or_default();
            let path = request.uri().path().to_owned();
            list.lock().unwrap().push(format!("{} {path} {accept}", request.method()));
            let (ring, wait) = (ring.clone(), Arc::clone(&wait));
            async move {
                if path == "/slow/ring" {
                    wait.notified().await;
                }
                answer(&path, ring)
            }
        });
        Self { address: listen(router), asked, go }
    }

    /// What it was asked since the last look.
    fn asked(&self) -> Vec<String> {
        std::mem::take(&mut *self.asked.lock().unwrap())
    }
}

type Answer = (StatusCode, [(HeaderName, &'static str); 2], String);

fn answer(path: &str, ring: String) -> Answer {
    const JSON: &str = "application/json";
    const OPEN: &str = "*";
    let (status, kind, origins, body) = match path {
        "/ring" | "/slow/ring" => (StatusCode::OK, JSON, OPEN, ring),
        _ => (StatusCode::NOT_FOUND, "text/plain", OPEN, "404 page not found".to_owned()),
    };
    (status, [(CONTENT_TYPE, kind), (ACCESS_CONTROL_ALLOW_ORIGIN, origins)], body)
}

#[test]
fn an_address_is_asked_for_its_ring_as_json_and_no_other_host_is_contacted() {
    let (site, host) = (Site::start(), Host::start());
    let at = Reader::open(&site);
    // Scheme and path are filled in; Enter is as good as the button.
    at.fill("#given", host.address.strip_prefix("http://").unwrap());
    at.press("Enter");
    at.says("no-spare");
    assert_eq!(at.states(), ["ACTIVE", "ACTIVE", "UNHEALTHY"]);
    assert_eq!(at.texts("#source"), [""; 0], "the example is gone");
    assert_eq!(host.asked()[0], "GET /ring application/json");

    let asked = "return performance.getEntriesByType('resource').map(entry => entry.name)";
    let mut foreign = read::<Vec<String>>(at.eval(asked, &[]));
    foreign.retain(|it| !it.starts_with(&site.address));
    assert!(foreign.iter().all(|it| *it == format!("{}/ring", host.address)), "{foreign:?}");
    at.assert_console_is_clean();
}

#[test]
fn a_slow_answer_is_announced_and_the_page_stays_usable() {
    let (site, host) = (Site::start(), Host::start());
    let at = Reader::open(&site);
    at.paste(&captured("02_healthy/loki-1.ring.json.http"));
    at.fill("#given", &format!("{}/slow/ring", host.address));
    at.press("Enter");
    let is = |status: &str| format!("[data-testid=source][data-status={status}]");
    at.wait_until("it is being asked", |at| at.count(&is("asking")) == 1);
    at.wait_until("the host is asked", |_| !host.asked().is_empty());
    at.fill("#setting-rf", "4");
    at.sees("#trace-write", "replication factor is 4");
    at.fill("#setting-rf", "3");
    assert_eq!(at.states(), ["ACTIVE"; 3]);
    host.go.notify_one();
    at.wait_until("it has answered", |at| at.count(&is("fine")) == 1);
    at.assert_console_is_clean();
}

#[test]
fn a_bad_address_is_refused_and_nothing_is_requested() {
    let (site, host) = (Site::start(), Host::start());
    let at = Reader::open(&site);
    let before = at.ring();
    let host_alone = host.address.strip_prefix("http://").unwrap();
    let mut errors = Vec::new();
    for typed in [format!("http://bob:secret@{host_alone}/ring"), format!("http://{host_alone}/'ring")] {
        at.put("#given", &typed);
        at.click("#take");
        at.wait_until("another error", |at| !errors.contains(&at.says_something("#given-error")));
        errors.push(at.text("#given-error"));
    }
    assert!(!errors[0].contains("secret"), "{errors:?}");
    assert_eq!(host.asked(), [""; 0]);
    assert_eq!(at.ring(), before);
    at.assert_console_is_clean();
}
