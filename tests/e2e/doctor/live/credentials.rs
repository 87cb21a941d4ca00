//! Tests that a login only reaches the server that it was entered for, and that a token in an address is only sent.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Body;
use axum::http::{Method, Request, Response, header};
use ringside_engine::base::query;

use super::pod::{CorsPolicy, MockPod, RingResponse};
use super::ring_json;
use crate::doctor::reader::{ClusterPage, from_json};
use crate::page::Screen;
use crate::server::{Site, listen};

/// What a request has of the login that `enter_login` enters. The password is "bob:hunter" in Base64.
const LOGIN_PARTS: [&str; 3] = ["Basic Ym9iOmh1bnRlcg==", "team-a", "session=hunter"];

const SECRET_TAIL: &str = "?token=hunter1&sid=hunter2&hunter3#hunter4";

fn ring() -> String {
    ring_json(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "UNHEALTHY", 100)])
}

/// A server that takes any login from any page, and records each request with its headers. It redirects `?to=URL`.
struct Gateway {
    address: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Gateway {
    fn start() -> Self {
        let requests = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&requests);
        let router = Router::new().fallback(move |request: Request<Body>| {
            // The page's HTTP client ends every query with `&`.
            let target = request.uri().to_string();
            let target = target.trim_end_matches('&');
            log.lock().unwrap().push(format!("{} {target} {:?}", request.method(), request.headers()));
            let is_served = request.method() == Method::OPTIONS || request.uri().path().ends_with("/ring");
            let redirect = target.split_once("?to=");
            let response = match redirect.filter(|_| request.method() == Method::GET) {
                Some((_, location)) => Response::builder().status(307).header(header::LOCATION, location),
                None => Response::builder().status(if is_served { 200 } else { 404 }),
            };
            // A probe has no origin.
            let origin = request.headers().get(header::ORIGIN).map_or("*", |it| it.to_str().unwrap());
            let response = response
                .header(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                .header(header::ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, X-Scope-OrgID")
                .header(header::ACCESS_CONTROL_ALLOW_CREDENTIALS, "true")
                .body(Body::from(ring()));
            async move { response.unwrap() }
        });
        Self { address: listen(router), requests }
    }

    /// Adds an address of this server, and returns the first request for it.
    #[track_caller]
    fn watch(&self, page: &ClusterPage, path: &str) -> String {
        let start = format!("GET {} ", path.split('#').next().unwrap());
        let find = || self.requests.lock().unwrap().iter().find(|it| it.starts_with(&start)).cloned();
        page.watch(&format!("{}{path}", self.address));
        page.wait_until("it is asked", |_| find().is_some());
        find().unwrap()
    }
}

fn enter_login(page: &ClusterPage) {
    // Cookies ignore ports, so the browser has this one for both servers.
    page.eval("document.cookie = 'session=hunter'", &[]);
    page.fill("#live-tenant", "team-a");
    page.fill("#live-user", "bob");
    page.fill("#live-secret", "hunter");
    page.click("#live-cookies");
}

fn login_parts(request: &str) -> Vec<&str> {
    LOGIN_PARTS.into_iter().filter(|part| request.contains(part)).collect()
}

/// Checks the page's markup, its URL and its storage.
#[track_caller]
fn assert_page_has_no_secret(page: &ClusterPage) {
    let script = "return [location.href, document.documentElement.outerHTML, history.state,
        JSON.stringify([localStorage, sessionStorage])].join('\\n')";
    let text: String = from_json(page.eval(script, &[]));
    let leak =
        text.find("hunter").map(|offset| &text[text.floor_char_boundary(offset.saturating_sub(200))..offset]);
    assert_eq!(leak, None);
}

#[test]
fn a_login_only_goes_to_the_origin_that_it_was_entered_for() {
    let site = Site::start();
    let (first, second) = (Gateway::start(), Gateway::start());
    let page = ClusterPage::open_empty(&site);

    enter_login(&page);
    assert_eq!(login_parts(&first.watch(&page, "/ring")), LOGIN_PARTS);
    second.watch(&page, "/ring");
    assert_eq!(login_parts(&first.watch(&page, "/compactor/ring")), LOGIN_PARTS);

    // A login that was entered and never used is also forgotten.
    enter_login(&page);
    page.click("#start-over");
    second.watch(&page, "/later/ring");
    assert_eq!(login_parts(&first.watch(&page, "/later/ring")), [""; 0]);

    assert_eq!(login_parts(&second.requests.lock().unwrap().concat()), [""; 0]);
}

#[test]
fn a_redirect_takes_no_login_to_another_origin() {
    let site = Site::start();
    let (first, second) = (Gateway::start(), Gateway::start());
    let page = ClusterPage::open_empty(&site);
    let path = format!("/ring?to={}/ring", second.address);

    enter_login(&page);
    first.watch(&page, &path);
    page.wait_for_source_status("redirected");
    page.fill("#live-user", "bob");
    page.fill("#live-secret", "hunter");
    page.watch(&format!("{}{path}", first.address));
    page.wait_for_source_status("fine");

    assert_eq!(login_parts(&second.requests.lock().unwrap().concat()), [""; 0]);
}

#[test]
fn a_token_in_an_address_is_in_no_text_report_link_or_recording() {
    let site = Site::start();
    let (first, second) = (Gateway::start(), Gateway::start());
    let page = ClusterPage::open_empty(&site);
    first.watch(&page, &format!("/ring{SECRET_TAIL}"));
    second.watch(&page, "/ring");
    page.wait_until("a verdict", |page| page.count("#verdict-word") == 1);
    assert_page_has_no_secret(&page);

    page.eval(
        "window.__shared = [];
         Object.defineProperty(navigator, 'clipboard', { value: { writeText: async text => __shared.push(text) } });
         const make = URL.createObjectURL;
         URL.createObjectURL = blob => { blob.text().then(text => __shared.push(text)); return make(blob); };",
        &[],
    );
    for (count, button) in (1..).zip(["#copy-report", "#save-report", "#save-recording"]) {
        page.click(button);
        page.wait_until(button, |page| page.eval("return __shared.length", &[]) == count);
    }

    let host = first.address.trim_start_matches("http://");
    for text in from_json::<Vec<String>>(page.eval("return __shared", &[])) {
        assert!(text.contains(host) && !text.contains("hunter"), "{text}");
    }
    assert!(!second.requests.lock().unwrap().concat().contains("hunter"));
}

#[test]
fn a_token_is_in_no_error_or_command_and_can_be_replaced() {
    let site = Site::start();
    let pod = MockPod::start(&ring(), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.watch(&format!("{}?sid='hunter", pod.ring_url()));
    page.wait_for_text("#given-error", "not an address");
    assert_page_has_no_secret(&page);

    pod.set_cors(CorsPolicy::Disabled);
    page.watch(&format!("{}{SECRET_TAIL}", pod.ring_url().trim_start_matches("http://")));
    page.wait_for_text("#blocked", "query yourself");
    assert_page_has_no_secret(&page);

    pod.set_response(RingResponse::Status(401));
    pod.set_cors(CorsPolicy::Origin(site.address.trim_end_matches('/').to_owned()));
    page.retry_source();
    page.wait_for_source_status("login");
    assert_page_has_no_secret(&page);

    pod.set_ring(&ring());
    page.watch(&format!("{}?sid=hunter5", pod.ring_url()));
    page.wait_until("the new token is sent", |_| pod.was_asked_for("/ring?sid=hunter5&"));
    assert_eq!(page.count("[data-testid=source]"), 1);
}

#[test]
fn an_older_link_with_a_token_still_opens_and_loses_the_token() {
    let site = Site::start();
    let pod = MockPod::start(&ring(), &site.address);
    let link = query::encode([("url", &*format!("{}?sid=hunter", pod.ring_url()))]);
    let page = ClusterPage::visit(&site, &format!("#/cluster?{link}"), Screen::DESKTOP);

    page.click("#ask-all");
    page.wait_for_source_status("fine");

    assert!(pod.was_asked_for("/ring?sid=hunter&"));
    assert_page_has_no_secret(&page);

    let embedded = ClusterPage::visit(&site, &format!("#/cluster?{link}&embed=1"), Screen::DESKTOP);
    embedded.wait_until("its link", |page| page.count(".guest a[href*='url=']") == 1);
    assert!(!embedded.attribute(".guest a[href*='url=']", "href").contains("hunter"));
}
