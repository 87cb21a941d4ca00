//! Tests polling a cluster that changes, and comparing several of its pods.

use std::time::Duration;

use super::pod::{MockPod, RingResponse, captured_body};
use super::ring_json;
use crate::doctor::reader::ClusterPage;
use crate::page::Screen;
use crate::server::Site;

#[test]
fn polling_follows_a_captured_cluster_through_a_kill_and_a_restart() {
    let site = Site::start();
    let pod = MockPod::start(&captured_body("06_healthy/loki-1.ring.json.http"), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.watch(pod.address.strip_prefix("http://").unwrap());
    page.wait_for_verdict("cant-tell");
    page.wait_for_finding("unasked");
    page.wait_for_source_status("fine");
    assert_eq!(page.instance_states(), ["ACTIVE"; 3]);

    pod.set_ring(&captured_body("06_killed_before_heartbeat_timeout/loki-1.ring.json.http"));
    pod.take_requests();
    page.wait_until("it is asked again", |_| pod.was_asked_for("/ring"));
    pod.set_ring(&captured_body("06_killed_after_heartbeat_timeout/loki-1.ring.json.http"));
    page.wait_for_verdict("no-spare");
    page.wait_until("one is UNHEALTHY", |page| page.instance_states().contains(&"UNHEALTHY".to_owned()));
    page.wait_for_event("loki-3 is UNHEALTHY");

    pod.set_ring(&captured_body("06_restarted_same_id/loki-1.ring.json.http"));
    page.wait_for_verdict("cant-tell");
    pod.set_ring(&captured_body("06_after_forget/loki-1.ring.json.http"));
    page.wait_until("two are left", |page| page.instance_states().len() == 2);
    page.wait_for_event("loki-3 has left the ring");

    pod.assert_only_polled_with(&["GET"]);
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn selection_and_open_sections_survive_updates() {
    let site = Site::start();
    let pod = MockPod::start(
        &ring_json(&[("a", "ACTIVE", 1), ("b", "LEAVING", 1), ("c", "ACTIVE", 1)]),
        &site.address,
    );
    let page = ClusterPage::open_empty(&site);
    page.watch(&pod.address);
    page.wait_for_verdict("wait");
    page.click("#tokens-details summary");
    page.click("#ring-table tbody tr:nth-child(1) button");
    page.wait_for_text("#ring-table [aria-pressed=true]", "b");
    // The update has new heartbeats, and a new instance that shifts the rows.
    pod.set_ring(&ring_json(&[
        ("a", "ACTIVE", 0),
        ("aa", "ACTIVE", 0),
        ("b", "LEAVING", 0),
        ("c", "ACTIVE", 0),
    ]));
    page.wait_for_text("#ring-table", "aa");
    page.wait_for_text("#ring-table [aria-pressed=true]", "b");
    assert_eq!(page.eval("return document.querySelector('#tokens-details').open", &[]), true);
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn address_with_a_password_is_rejected_and_removed_from_the_url() {
    let site = Site::start();
    let page = ClusterPage::visit(
        &site,
        "#/cluster?url=http%3A%2F%2Fbob%3As3cret%40host%2Fring&every=2s",
        Screen::DESKTOP,
    );
    page.wait_until("it leaves the page's address", |page| {
        !page.eval("return location.href", &[]).as_str().is_some_and(|address| address.contains("s3cret"))
    });
    page.watch("http://bob:s3cret@host/ring");
    let error = page.wait_for_any_text("#given-error");
    assert!(!error.contains("s3cret"), "{error}");
    assert_eq!(page.texts("[data-testid=source]"), [""; 0]);
    page.assert_console_is_clean();
}

#[test]
fn one_request_is_in_flight_at_a_time_and_none_while_paused_or_on_another_view() {
    let site = Site::start();
    let pod = MockPod::start(&ring_json(&[("a", "ACTIVE", 1)]), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.stop_clock();
    page.watch(&pod.address);
    page.wait_for_source_status("fine");
    page.wait_until("the last page is asked for", |_| pod.was_asked_for("/partition-ring"));
    page.click("[data-testid=source-pause]");
    page.wait_for_source_status("paused");
    pod.take_requests();
    page.advance_clock(2);
    page.advance_clock(2);
    assert_eq!(pod.take_requests(), [""; 0], "paused");
    page.click("[data-testid=source-refresh]");
    page.wait_until("it is asked by hand", |_| pod.was_asked_for("/memberlist"));
    assert_eq!(pod.take_requests(), ["GET /ring", "GET /metrics", "GET /ready", "GET /memberlist"]);

    pod.set_response(RingResponse::Never);
    page.click("[data-testid=source-pause]");
    page.advance_clock(2);
    page.wait_until("it is asked", |_| !pod.take_requests().is_empty());
    page.advance_clock(2);
    page.advance_clock(2);
    assert_eq!(pod.take_requests(), [""; 0], "the answer is still to come");
    // The simulator needs a running clock.
    page.resume_clock();
    // Leaving My cluster cancels the request, and returning starts a new one.
    page.eval("location.hash = '#/simulate'", &[]);
    page.wait_until("the simulator", |page| !page.texts(".lab-canvas").is_empty());
    pod.set_ring(&ring_json(&[("a", "ACTIVE", 1)]));
    std::thread::sleep(Duration::from_millis(1_500));
    assert_eq!(pod.take_requests(), [""; 0], "the page was left");
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn a_ring_that_stops_updating_is_marked_stale() {
    let site = Site::start();
    let pod = MockPod::start(&ring_json(&[("a", "ACTIVE", 1)]), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.stop_clock();
    page.watch(&pod.address);
    page.wait_for_source_status("fine");
    page.click("[data-testid=source-pause]");
    page.advance_clock(11);
    page.wait_for_text("#stage-notice", "11s");
    page.click("[data-testid=source-pause]");
    page.wait_until("it is fresh again", |page| page.texts("#stage-notice").is_empty());
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn two_pods_that_disagree_are_compared() {
    let site = Site::start();
    let full_ring = ring_json(&[("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 2), ("loki-2", "ACTIVE", 2)]);
    let first_pod = MockPod::start(&full_ring, &site.address);
    let second_pod =
        MockPod::start(&ring_json(&[("loki-0", "ACTIVE", 40), ("loki-1", "ACTIVE", 2)]), &site.address);
    first_pod.set_memberlist_and_metrics(
        r#"{"SortedMembers":[{"Name":"loki-0-0259e398","Addr":"10.0.0.0","Port":7946}]}"#,
        "loki_distributor_replication_factor 2\n",
    );
    let page = ClusterPage::open_empty(&site);
    page.watch_pod("loki-0", &first_pod.address, true);
    page.wait_for_verdict("cant-tell");
    page.watch_pod("loki-1", &second_pod.address, false);
    page.wait_for_picture("The 2 copies of the ring differ");
    page.click("[data-pod=loki-1]");
    page.wait_for_text("[data-fact='Its ring lists']", "2 ingesters");
    page.wait_until("its members", |page| page.texts("[data-testid=source]")[0].contains("1 member"));
    page.click("[data-testid=use-rf]");
    page.wait_until("the factor is used", |page| {
        page.eval("return document.querySelector('#setting-rf').value", &[]) == "2"
    });

    second_pod.set_ring(&full_ring);
    page.wait_for_picture("Both copies of the ring agree");
    page.assert_only_network_errors();
}

#[test]
fn a_link_with_addresses_sends_no_request_by_itself() {
    let site = Site::start();
    let pod = MockPod::start(&ring_json(&[("a", "ACTIVE", 1)]), &site.address);
    let link = format!("#/cluster?url={}&every=2s&rf=1", pod.ring_url().replace('/', "%2F"));
    let page = ClusterPage::visit(&site, &link, Screen::DESKTOP);
    page.wait_for_source_status("paused");
    page.stop_clock();
    page.advance_clock(3);
    page.advance_clock(3);
    assert_eq!(pod.take_requests(), [""; 0]);
    page.resume_clock();
    page.click("#ask-all");
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.eval("return document.querySelector('#live-interval').value", &[]), "2");
    page.assert_only_partition_ring_is_missing();
}
