//! Tests that each way in which a request can fail is distinguished and explained, and that the web UI
//! recovers from each.

use std::net::{Ipv4Addr, TcpListener};

use super::pod::{CorsPolicy, MockPod, RingResponse};
use super::ring_json;
use crate::doctor::reader::ClusterPage;
use crate::server::Site;

fn healthy_ring() -> String {
    ring_json(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "ACTIVE", 1)])
}

#[test]
fn every_failure_has_its_own_reason_and_the_page_recovers() {
    let site = Site::start();
    let pod = MockPod::start(&healthy_ring(), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.watch(&pod.address);
    page.wait_for_verdict("cant-tell");
    let truncated = healthy_ring()[..900].to_owned();
    for (response, failure_key) in [
        (RingResponse::Status(404), "not-found"),
        (RingResponse::Html, "html"),
        (RingResponse::Json(truncated), "truncated"),
        (RingResponse::Json("{\"shards\":[{\"id\":3}]}".into()), "no-ring"),
        (RingResponse::Json("hello".into()), "no-ring"),
        (RingResponse::Truncated(healthy_ring()), "broke-off"),
        (RingResponse::TooLarge, "too-large"),
    ] {
        pod.set_response(response);
        page.click("[data-testid=source-refresh]");
        page.wait_for_source_status(failure_key);
        page.wait_for_any_text("[data-testid=failure] p");
        assert_eq!(page.attributes("[data-testid=failure]", "data-failure"), [failure_key]);
        // The last good ring stays.
        assert_eq!(page.instance_states().len(), 3, "{failure_key}");
        pod.set_ring(&healthy_ring());
        page.retry_source();
        page.wait_for_source_status("fine");
        page.wait_until("the panel goes", |page| page.texts("[data-testid=failure]").is_empty());
    }
    page.assert_only_network_errors();
}

#[test]
fn missing_cors_header_and_unreachable_server_have_different_reasons() {
    let site = Site::start();
    let pod = MockPod::start(&healthy_ring(), &site.address);
    let page = ClusterPage::open_empty(&site);
    for cors_policy in [CorsPolicy::Disabled, CorsPolicy::Origin("https://elsewhere.example".into())] {
        pod.set_cors(cors_policy);
        page.watch(&pod.address);
        page.wait_for_source_status("cors");
        let snippets = page.attributes("[data-testid=snippet]", "data-snippet");
        assert_eq!(snippets.len(), 7, "{snippets:?}");
        pod.set_cors(CorsPolicy::Origin(site.address.trim_end_matches('/').into()));
        page.retry_source();
        page.wait_for_source_status("fine");
        page.click("[data-testid=source-remove]");
    }
    let closed_address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap();
    page.watch(&closed_address.to_string());
    page.wait_for_source_status("unreachable");
    assert!(page.texts("[data-testid=snippet]").is_empty(), "no header helps there");
    page.assert_only_network_errors();
}

#[test]
fn a_refused_preflight_has_its_own_reason_and_a_password_is_sent_where_allowed() {
    let site = Site::start();
    let origin = site.address.trim_end_matches('/');
    let pod = MockPod::start(&healthy_ring(), origin);
    let page = ClusterPage::open_empty(&site);
    page.fill("#live-tenant", "team-a");
    page.fill("#live-user", "loki");
    page.fill("#live-secret", "secret");
    page.watch(&pod.address);
    page.wait_for_source_status("preflight");
    pod.set_cors(CorsPolicy::Disabled);
    page.click("[data-testid=failure-again]");
    page.wait_for_source_status("cors");
    // "loki:secret" in Base64.
    pod.require_authorization("Basic bG9raTpzZWNyZXQ=");
    pod.set_cors(CorsPolicy::OriginWithHeaders(origin.into()));
    pod.take_requests();
    page.retry_source();
    page.wait_for_source_status("fine");
    page.wait_for_verdict("cant-tell");
    pod.assert_only_polled_with(&["GET", "OPTIONS"]);
    let stored = page
        .eval("return location.href + JSON.stringify(localStorage) + JSON.stringify(sessionStorage)", &[]);
    let stored = stored.as_str().unwrap();
    assert!(
        !stored.contains("secret") && !stored.contains("bG9raTpzZWNyZXQ") && !stored.contains("team-a"),
        "{stored}"
    );
    page.assert_only_network_errors();
}

#[test]
fn missing_response_times_out_and_repeated_failures_back_off() {
    let site = Site::start();
    let pod = MockPod::start(&healthy_ring(), &site.address);
    let page = ClusterPage::open_empty(&site);
    pod.set_response(RingResponse::Never);
    page.stop_clock();
    // The first request's timeout of 15 s passes early.
    let shorten_timeout_script = "const original = window.setTimeout;
        window.setTimeout = (callback, delay, ...rest) => {
            if (delay === 15000) window.setTimeout = original;
            return original.call(window, callback, delay === 15000 ? 500 : delay, ...rest);
        }";
    page.eval(shorten_timeout_script, &[]);
    page.watch(&pod.address);
    page.wait_for_source_status("slow");
    pod.set_response(RingResponse::Status(500));
    page.click("[data-testid=failure-again]");
    page.wait_for_source_status("server-error");
    pod.take_requests();
    for _ in 0..8 {
        page.advance_clock(1);
    }
    let request_count = pod.take_requests().len();
    assert!((1..=4).contains(&request_count), "{request_count} requests in 8 s, at an interval of 1 s");
    page.resume_clock();
    pod.set_ring(&healthy_ring());
    page.retry_source();
    page.wait_for_source_status("fine");
    page.assert_only_network_errors();
}
