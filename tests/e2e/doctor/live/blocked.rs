//! Tests the page about an address that the browser won't let My cluster read.

use std::net::{Ipv4Addr, TcpListener};

use serde_json::json;

use super::pod::{CorsPolicy, MockPod, RingResponse};
use super::ring_json;
use crate::doctor::reader::ClusterPage;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;
use crate::site::screens::{SCREENS, assert_fits};

const ANYTHING_RED: &str = ".cluster :is(.problem, .bad:not([hidden]))";

fn ring() -> String {
    ring_json(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "ACTIVE", 1)])
}

fn watch_pod_without_cors(page: &ClusterPage) -> MockPod {
    let pod = MockPod::start(&ring(), "");
    pod.set_cors(CorsPolicy::Disabled);
    page.watch(&pod.address);
    page.wait_for_text("#blocked", "Loki sends no CORS headers");
    pod
}

fn host_of(pod: &MockPod) -> &str {
    pod.address.trim_start_matches("http://")
}

#[test]
fn after_a_cors_failure_nothing_is_red_and_each_command_appears_once() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let pod = watch_pod_without_cors(&page);
    let host = host_of(&pod);

    assert_eq!(page.text("h1"), format!("{host} answers, but the browser won’t let this page read it."));
    assert_eq!(
        page.texts(".cluster-answer pre:not([data-snippet] *)"),
        [
            format!("curl -sS -m 10 -H 'Accept: application/json' 'http://{host}/ring'"),
            format!("ringside serve {host}")
        ]
    );
    assert_eq!(page.attribute("#blocked .way-work a", "href"), pod.ring_url());
    assert_eq!(page.count(ANYTHING_RED), 0);
    assert_no_violation(&page, "the page after a CORS failure");
    for screen in SCREENS {
        page.set_screen(screen);
        assert_fits(&page, "blocked", screen);
    }
    page.assert_only_network_errors();
}

#[test]
fn the_paste_field_has_the_focus_and_a_paste_replaces_the_address() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let _pod = watch_pod_without_cors(&page);
    page.wait_until("the field has the focus", |page| page.focused_element() == "ring-output");

    let paste = "const clipboardData = new DataTransfer();
        clipboardData.setData('text/plain', arguments[0]);
        document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }))";
    page.eval(paste, &[json!(ring())]);

    page.wait_for_source_status("given");
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.count("#blocked, #unread"), 0);
    page.wait_until("the link has no address", |page| !page.location_hash().contains("url="));
    page.assert_only_network_errors();
}

#[test]
fn under_make_serve_the_way_to_watch_it_live_is_make_live() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.eval("document.querySelector('#application').dataset.makeServe = ''", &[]);
    let pod = watch_pod_without_cors(&page);

    assert_eq!(page.texts("#watch-live pre"), [format!("make live ARGS=\"{}\"", host_of(&pod))]);
    assert!(!page.text("#watch-live").contains("Install"));
}

#[test]
fn shell_syntax_in_an_address_stays_out_of_the_command_that_serves_it() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let pod = MockPod::start(&ring(), "");
    pod.set_cors(CorsPolicy::Disabled);
    page.watch(&format!("{}/a;b/ring", pod.address));

    page.wait_for_source_status("cors");
    page.wait_until("the command", |page| page.texts("#watch-live pre") == ["ringside serve -n loki"]);
}

#[test]
fn beside_a_verdict_a_blocked_address_gets_the_same_help() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste("failed to fast-join the memberlist cluster at startup");
    page.wait_for_verdict("wait");
    let _pod = watch_pod_without_cors(&page);

    assert_eq!((page.count("#unread #blocked"), page.count("[data-testid=failure]")), (1, 0));
    page.assert_only_network_errors();
}

#[test]
fn a_refused_connection_a_login_and_a_refused_header_are_not_called_usual() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let closed_address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap();
    let pod = MockPod::start(&ring(), &site.address);
    pod.set_response(RingResponse::Status(401));

    for (address, tenant, headline, reason) in [
        (&closed_address.to_string(), "", "isn’t responding", "Nothing answers at this address."),
        (&pod.address, "", "Can’t read", "The server requires a login (401)."),
        (&pod.address, "team-a", "Can’t read", "not with the headers you entered"),
    ] {
        page.fill("#live-tenant", tenant);
        page.watch(address);
        page.wait_for_text("#verdict", reason);
        page.wait_for_text("h1", headline);
        assert!(!page.text(".cluster-answer").contains("That is usual"), "{reason}");
        page.click("[data-testid=source-remove]");
    }
    page.assert_only_network_errors();
}

#[test]
fn an_address_that_loses_its_cors_headers_may_be_down_and_outlasts_a_paste() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let pod = MockPod::start(&ring(), &site.address);
    page.watch(&pod.address);
    page.wait_for_source_status("fine");

    pod.set_cors(CorsPolicy::Disabled);
    page.wait_for_source_status("cors");
    page.paste("failed to fast-join the memberlist cluster at startup");

    assert!(page.texts("[data-testid=failure]").concat().contains("Loki may be down"));
    assert_eq!(page.count("#blocked"), 0);
    page.assert_only_network_errors();
}
