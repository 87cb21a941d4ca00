//! What is said when a cluster that is watched at every pod gets into trouble.

#![expect(clippy::disallowed_types, reason = "what the page shows is compared with the real time")]

use std::time::{SystemTime, UNIX_EPOCH};

use super::pod::{Answer, Pod};
use super::ring_at;
use crate::doctor::reader::Reader;
use crate::server::Site;

/// An instance as a page has it: ID, state, seconds since its heartbeat.
type Seen<'s> = (&'s str, &'s str, i64);

const ALL: [Seen<'_>; 3] = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 1)];

fn now() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs() as i64)
}

/// Watches a pod for each page, all of one second but for how far its clock is off; that second comes with them.
fn watch(site: &Site, pages: [(&[Seen<'_>], i64); 3]) -> ([Pod; 3], Reader, i64) {
    let at = Reader::empty(site);
    let start = now();
    let pods = pages.map(|(seen, offset)| {
        let pod = Pod::start(&ring_at(start + offset, seen), &site.address);
        pod.goes_on();
        pod
    });
    for (number, pod) in pods.iter().enumerate() {
        at.watch_pod(&format!("loki-{number}"), &pod.address, false);
    }
    at.wait_until("all answer", |at| at.attributes("[data-testid=source]", "data-status") == ["fine"; 3]);
    (pods, at, start)
}

#[test]
fn two_silent_pods_of_three_are_never_healthy_though_the_ring_calls_them_active() {
    let site = Site::start();
    let (pods, at, _) = watch(&site, [(&ALL, 0); 3]);
    at.says("healthy");
    for gone in &pods[1..] {
        gone.answers(Answer::BreaksOff(String::new()));
    }
    at.sees("#verdict-headline", "loki-1 and loki-2");
    at.assert_console_tells_of_requests_only();
}

#[test]
fn two_rings_are_reported_whichever_source_is_selected() {
    let site = Site::start();
    let (_pods, at, _) = watch(&site, [(&ALL[..2], 0), (&ALL[..2], 0), (&ALL[2..], 0)]);
    at.says("act");
    at.finds("split");
    at.sees("#verdict-headline", "loki-0 and loki-1");
    at.sees("#verdict-headline", "loki-2");
    at.assert_console_is_clean();
}

#[test]
fn the_last_page_of_a_stopped_pod_does_not_count() {
    let site = Site::start();
    let (pods, at, start) = watch(&site, [(&ALL, 0); 3]);
    pods[2].answers(Answer::BreaksOff(String::new()));
    for left in &pods[..2] {
        left.shows(&ring_at(start, &ALL[..2]));
    }
    at.says("no-spare");
    at.finds("service");
    at.wait_until("the copies agree", |at| at.agree());
    at.assert_console_tells_of_requests_only();
}

#[test]
fn a_clock_that_is_ahead_is_named() {
    let site = Site::start();
    let by_others = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", -89)];
    let by_itself = [("loki-0", "UNHEALTHY", 92), ("loki-1", "UNHEALTHY", 93), ("loki-2", "ACTIVE", 1)];
    let (_pods, at, _) = watch(&site, [(&by_others, 0), (&by_others, 0), (&by_itself, 90)]);
    at.says("act");
    at.finds("clock");
    at.sees("#verdict-headline", "loki-2");
    at.sees("#verdict-headline", "1m30s");
    at.assert_console_is_clean();
}

#[test]
fn a_live_pod_without_heartbeats_keeps_its_entry() {
    let site = Site::start();
    let stale = [("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 3), ("loki-2", "UNHEALTHY", 70)];
    let (pods, at, _) = watch(&site, [(&stale, 0); 3]);
    at.finds("unheard");
    at.sees("#verdict-headline", "loki-2");
    at.sees("#verdict-why", "heartbeat_period");
    at.says_something("#verdict-avoid");
    pods[2].answers(Answer::BreaksOff(String::new()));
    at.finds("service");
    at.sees("#verdict-headline", "loki-2");
    at.assert_console_tells_of_requests_only();
}

#[test]
fn the_example_cluster_gets_into_trouble_while_it_is_watched() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.click("#example-three-healthy");
    at.wait_until("another example", |at| at.texts("[data-testid=source]").len() == 1);
    at.click("#example-demo");
    at.says("healthy");
    assert_eq!(at.texts("[data-testid=source]").len(), 3, "examples are not mixed");
    at.says("no-spare");
    at.sees("#verdict-headline", "loki-2");
    at.assert_console_is_clean();
}
