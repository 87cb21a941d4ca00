//! A cluster that changes while it is watched, several pods of it, and what is told of each.

use std::time::Duration;

use super::pod::{Answer, Pod, page};
use super::ring;
use crate::doctor::reader::Reader;
use crate::page::Screen;
use crate::server::Site;

#[test]
fn a_captured_cluster_is_followed_through_a_kill_and_back() {
    let site = Site::start();
    let pod = Pod::start(&page("06_healthy/loki-1.ring.json.http"), &site.address);
    let at = Reader::empty(&site);
    at.watch(pod.address.strip_prefix("http://").unwrap());
    at.says("cant-tell");
    at.finds("unasked");
    at.source_is("fine");
    assert_eq!(at.states(), ["ACTIVE"; 3]);

    pod.shows(&page("06_killed_before_heartbeat_timeout/loki-1.ring.json.http"));
    pod.asked();
    at.wait_until("it is asked again", |_| !pod.asked().is_empty());
    pod.shows(&page("06_killed_after_heartbeat_timeout/loki-1.ring.json.http"));
    at.says("no-spare");
    at.wait_until("one is UNHEALTHY", |at| at.states().contains(&"UNHEALTHY".to_owned()));
    assert!(at.changes()[0].starts_with("loki-3 ACTIVE \u{2192} UNHEALTHY"), "{:?}", at.changes());

    pod.shows(&page("06_restarted_same_id/loki-1.ring.json.http"));
    at.says("cant-tell");
    pod.shows(&page("06_after_forget/loki-1.ring.json.http"));
    at.wait_until("two are left", |at| at.states().len() == 2);
    assert!(at.changes()[0].starts_with("loki-3 "), "{:?}", at.changes());

    let methods = pod.asked();
    assert!(methods.iter().all(|asked| asked == "GET /ring"), "{methods:?}");
    at.assert_console_is_clean();
}

#[test]
fn selection_and_what_is_open_stay_while_pages_come() {
    let site = Site::start();
    let pod =
        Pod::start(&ring(&[("a", "ACTIVE", 1), ("b", "LEAVING", 1), ("c", "ACTIVE", 1)]), &site.address);
    let at = Reader::empty(&site);
    at.watch(&pod.address);
    at.says("wait");
    at.eval("document.querySelector('#closer').open = true", &[]);
    at.click("#ring-table tbody tr:nth-child(1) button");
    at.sees("#ring-table [aria-pressed=true]", "b");
    // Another heartbeat, and a newcomer that shifts places.
    pod.shows(&ring(&[("a", "ACTIVE", 0), ("aa", "ACTIVE", 0), ("b", "LEAVING", 0), ("c", "ACTIVE", 0)]));
    at.sees("#ring-table", "aa");
    at.sees("#ring-table [aria-pressed=true]", "b");
    assert_eq!(at.eval("return document.querySelector('#closer').open", &[]), true);
    at.assert_console_is_clean();
}

#[test]
fn an_address_with_a_password_is_refused_and_goes_nowhere() {
    let site = Site::start();
    let at =
        Reader::visit(&site, "#/cluster?url=http%3A%2F%2Fbob%3As3cret%40host%2Fring&every=2s", Screen::DESK);
    at.wait_until("it leaves the page's address", |at| {
        !at.eval("return location.href", &[]).as_str().is_some_and(|address| address.contains("s3cret"))
    });
    at.watch("http://bob:s3cret@host/ring");
    let error = at.says_something("#given-error");
    assert!(!error.contains("s3cret"), "{error}");
    assert_eq!(at.texts("[data-testid=source]"), [""; 0]);
    at.assert_console_is_clean();
}

#[test]
fn one_request_is_under_way_at_a_time_and_none_while_paused_or_away() {
    let site = Site::start();
    let pod = Pod::start(&ring(&[("a", "ACTIVE", 1)]), &site.address);
    let at = Reader::empty(&site);
    at.watch(&pod.address);
    at.source_is("fine");
    at.click("[data-testid=source-pause]");
    at.source_is("paused");
    std::thread::sleep(Duration::from_millis(400));
    pod.asked();
    std::thread::sleep(Duration::from_millis(2_500));
    assert_eq!(pod.asked(), [""; 0], "paused");
    at.click("[data-testid=source-refresh]");
    at.wait_until("it is asked by hand", |_| pod.asked().len() == 1);

    pod.answers(Answer::Never);
    at.click("[data-testid=source-pause]");
    at.wait_until("it is asked", |_| !pod.asked().is_empty());
    std::thread::sleep(Duration::from_millis(2_500));
    assert_eq!(pod.asked(), [""; 0], "the answer is still to come");
    // Leaving gives the request up, and coming back begins anew.
    at.eval("location.hash = '#/simulate'", &[]);
    at.wait_until("the simulator", |at| !at.texts(".lab-canvas").is_empty());
    pod.shows(&ring(&[("a", "ACTIVE", 1)]));
    std::thread::sleep(Duration::from_millis(1_500));
    assert_eq!(pod.asked(), [""; 0], "the page was left");
    at.assert_console_is_clean();
}

#[test]
fn a_ring_that_stops_updating_is_marked_stale() {
    let site = Site::start();
    let pod = Pod::start(&ring(&[("a", "ACTIVE", 1)]), &site.address);
    let at = Reader::empty(&site);
    at.watch(&pod.address);
    at.source_is("fine");
    at.click("[data-testid=source-pause]");
    at.sees("#stage-notice", "11s");
    at.click("[data-testid=source-pause]");
    at.wait_until("it is fresh again", |at| at.texts("#stage-notice").is_empty());
    at.assert_console_is_clean();
}

#[test]
fn two_pods_that_disagree_are_compared() {
    let site = Site::start();
    let all = ring(&[("loki-0", "ACTIVE", 2), ("loki-1", "ACTIVE", 2), ("loki-2", "ACTIVE", 2)]);
    let one = Pod::start(&all, &site.address);
    let other = Pod::start(&ring(&[("loki-0", "ACTIVE", 40), ("loki-1", "ACTIVE", 2)]), &site.address);
    one.has_pages_beside(
        r#"{"SortedMembers":[{"Name":"loki-0-0259e398","Addr":"10.0.0.0","Port":7946}]}"#,
        "loki_distributor_replication_factor 2\n",
    );
    let at = Reader::empty(&site);
    at.watch_pod("loki-0", &one.address, true);
    at.says("cant-tell");
    at.watch_pod("loki-1", &other.address, false);
    at.wait_until("they disagree", |at| at.texts("[data-testid=disagreement]").len() == 2);
    let told = at.texts("[data-testid=disagreement]");
    assert!(told[0].starts_with("loki-1 on loki-0") && told[0].contains("38s"), "{told:?}");
    assert!(told[1].starts_with("loki-1 on loki-2"), "{told:?}");
    at.wait_until("the picture tells", |at| {
        at.attributes("[data-testid=canvas-beliefs]", "aria-label")[0].contains("1 of 2")
    });
    at.wait_until("its members", |at| at.texts("[data-testid=source]")[0].contains("1 member"));
    at.click("[data-testid=use-rf]");
    at.wait_until("the factor is used", |at| {
        at.eval("return document.querySelector('#setting-rf').value", &[]) == "2"
    });

    other.shows(&all);
    at.wait_until("they agree", |at| at.agree());
    at.assert_console_tells_of_requests_only();
}

#[test]
fn a_link_with_addresses_sends_no_request_by_itself() {
    let site = Site::start();
    let pod = Pod::start(&ring(&[("a", "ACTIVE", 1)]), &site.address);
    let link = format!("#/cluster?url={}&every=2s&rf=1", pod.ring_page().replace('/', "%2F"));
    let at = Reader::visit(&site, &link, Screen::DESK);
    at.source_is("paused");
    std::thread::sleep(Duration::from_millis(1_500));
    assert_eq!(pod.asked(), [""; 0]);
    at.click("#ask-all");
    at.says("cant-tell");
    assert_eq!(at.eval("return document.querySelector('#live-interval').value", &[]), "2");
    at.assert_console_is_clean();
}
