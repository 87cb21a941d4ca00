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

/// Starts and polls three healthy mock pods. Returns the pods, the browser page, and the Unix time at which
/// the pods' clocks started.
fn watch_three_pods(site: &Site) -> ([MockPod; 3], ClusterPage, i64) {
    let page = ClusterPage::open_empty(site);
    let start = now_unix_secs();
    let pods = HEALTHY_RING.map(|_| {
        let pod = MockPod::start(&ring_json_at(start, &HEALTHY_RING), &site.address);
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
fn last_response_of_a_stopped_pod_is_ignored() {
    let site = Site::start();
    let (pods, page, start) = watch_three_pods(&site);
    page.wait_for_verdict("healthy");
    pods[2].set_response(RingResponse::Truncated(String::new()));
    for survivor in &pods[..2] {
        survivor.set_ring(&ring_json_at(start, &HEALTHY_RING[..2]));
    }
    page.wait_for_verdict("wait");
    page.wait_for_finding("rollout");
    page.wait_for_picture("Both copies of the ring agree");
    page.assert_only_network_errors();
}

#[test]
fn watching_alone_confirms_the_repair_of_a_pasted_error() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste("too many unhealthy instances in the ring");
    let start = now_unix_secs();
    let broken = [HEALTHY_RING[0], ("loki-1", "UNHEALTHY", 200), ("loki-2", "UNHEALTHY", 200)];
    let pod = MockPod::start(&ring_json_at(start, &broken), &site.address);
    pod.start_clock();
    page.watch_pod("loki-0", &pod.address, false);
    page.wait_for_text("#ring-summary", "UNHEALTHY");
    page.wait_for_verdict("act");

    pod.set_ring(&ring_json_at(start, &HEALTHY_RING));
    page.wait_for_text("#verdict-headline", "The ring is repaired: all 3 ingesters are ACTIVE.");
    page.wait_for_verdict("healthy");
    page.assert_only_network_errors();
}

#[test]
fn demo_cluster_loses_an_ingester_while_it_is_watched() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.click("#example-one-unhealthy");
    page.wait_until("another example", |page| page.texts("[data-testid=source]").len() == 1);
    page.follow_link_to_example("demo");
    page.wait_for_verdict("healthy");
    assert_eq!(page.texts("[data-testid=source]").len(), 3, "examples are not mixed");
    // The demo follows the wall clock, and kills its first pod after 15 s.
    page.eval("const realNow = Date.now; Date.now = () => realNow() + 12000", &[]);
    page.wait_for_verdict("no-spare");
    page.wait_for_text("#verdict-headline", "loki-2");
    page.assert_console_is_clean();
}

#[test]
fn metrics_that_fail_once_are_read_again_and_show_failing_pushes() {
    let site = Site::start();
    let (pods, page, _) = watch_three_pods(&site);
    page.wait_for_text("#verdict", "by the ring alone");

    pods[0].set_metrics(RingResponse::Status(504));
    page.watch_pod("loki-0", &pods[0].address, true);
    page.wait_for_text("#verdict", "/metrics of loki-0 couldn’t be read: timed out");

    let series = r#"loki_request_duration_seconds_count{route="loki_api_v1_push",status_code="500"}"#;
    page.wait_until("the counter has risen", |page| {
        pods[0].set_metrics(RingResponse::Json(format!("{series} {}\n", now_unix_secs())));
        page.texts("#verdict-headline").concat().starts_with("Pushes fail")
    });
    page.wait_for_verdict("act");
    page.wait_for_text("#status-rows", "Pushes fail");
    page.wait_for_event("Pushes begin to fail");
    page.assert_only_network_errors();
}
