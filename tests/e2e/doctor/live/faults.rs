//! Tests the diagnosis when a cluster whose pods are all being polled runs into trouble.

#![expect(clippy::disallowed_types, reason = "what the page shows is compared with the real time")]

use std::time::{SystemTime, UNIX_EPOCH};

use super::pod::{MockPod, RingResponse};
use super::ring_json_at;
use crate::doctor::reader::ClusterPage;
use crate::server::Site;

/// A row of a ring page: ID, state, and heartbeat age in seconds.
type RingRow<'s> = (&'s str, &'s str, i64);

const HEALTHY_RING: [RingRow<'_>; 3] =
    [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 1)];

fn now_unix_secs() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |elapsed| elapsed.as_secs() as i64)
}

/// Starts and polls one mock pod for each pair of ring rows and clock offset in seconds. Returns the pods,
/// the browser page, and the Unix time at which the pods' clocks started (before their offsets).
fn watch_three_pods(site: &Site, rings: [(&[RingRow<'_>], i64); 3]) -> ([MockPod; 3], ClusterPage, i64) {
    let page = ClusterPage::open_empty(site);
    let start = now_unix_secs();
    let pods = rings.map(|(rows, offset_secs)| {
        let pod = MockPod::start(&ring_json_at(start + offset_secs, rows), &site.address);
        pod.start_clock();
        pod
    });
    for (number, pod) in pods.iter().enumerate() {
        page.watch_pod(&format!("loki-{number}"), &pod.address, false);
    }
    page.wait_until("all answer", |page| {
        page.attributes("[data-testid=source]", "data-status") == ["fine"; 3]
    });
    (pods, page, start)
}

#[test]
fn two_unresponsive_pods_are_reported_although_the_ring_shows_them_as_active() {
    let site = Site::start();
    let (pods, page, _) = watch_three_pods(&site, [(&HEALTHY_RING, 0); 3]);
    page.wait_for_verdict("healthy");
    for pod in &pods[1..] {
        pod.set_response(RingResponse::Truncated(String::new()));
    }
    page.wait_for_text("#verdict-headline", "loki-1 and loki-2");
    page.assert_only_network_errors();
}

#[test]
fn two_rings_are_reported_whichever_source_is_selected() {
    let site = Site::start();
    let (_pods, page, _) =
        watch_three_pods(&site, [(&HEALTHY_RING[..2], 0), (&HEALTHY_RING[..2], 0), (&HEALTHY_RING[2..], 0)]);
    page.wait_for_verdict("act");
    page.wait_for_finding("split");
    page.wait_for_text("#verdict-headline", "loki-0 and loki-1");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.assert_console_is_clean();
}

#[test]
fn last_response_of_a_stopped_pod_is_ignored() {
    let site = Site::start();
    let (pods, page, start) = watch_three_pods(&site, [(&HEALTHY_RING, 0); 3]);
    pods[2].set_response(RingResponse::Truncated(String::new()));
    for survivor in &pods[..2] {
        survivor.set_ring(&ring_json_at(start, &HEALTHY_RING[..2]));
    }
    page.wait_for_verdict("no-spare");
    page.wait_for_finding("service");
    page.wait_until("the copies agree", |page| page.do_rings_agree());
    page.assert_only_network_errors();
}

#[test]
fn a_clock_that_is_ahead_is_named() {
    let site = Site::start();
    let other_pods_rows = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", -89)];
    let skewed_pod_rows = [("loki-0", "UNHEALTHY", 92), ("loki-1", "UNHEALTHY", 93), ("loki-2", "ACTIVE", 1)];
    let (_pods, page, _) =
        watch_three_pods(&site, [(&other_pods_rows, 0), (&other_pods_rows, 0), (&skewed_pod_rows, 90)]);
    page.wait_for_verdict("act");
    page.wait_for_finding("clock");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.wait_for_text("#verdict-headline", "1m30s");
    page.assert_console_is_clean();
}

#[test]
fn responding_pod_without_heartbeats_is_distinguished_from_a_dead_one() {
    let site = Site::start();
    let stale_rows = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "UNHEALTHY", 70)];
    let (pods, page, _) = watch_three_pods(&site, [(&stale_rows, 0); 3]);
    page.wait_for_finding("unheard");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.wait_for_text("#verdict-why", "heartbeat_period");
    page.wait_for_any_text("#verdict-avoid");
    pods[2].set_response(RingResponse::Truncated(String::new()));
    page.wait_for_finding("service");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.assert_only_network_errors();
}

#[test]
fn demo_cluster_loses_an_ingester_while_it_is_watched() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.click("#example-three-healthy");
    page.wait_until("another example", |page| page.texts("[data-testid=source]").len() == 1);
    page.click("#example-demo");
    page.wait_for_verdict("healthy");
    assert_eq!(page.texts("[data-testid=source]").len(), 3, "examples are not mixed");
    page.wait_for_verdict("no-spare");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.assert_console_is_clean();
}
