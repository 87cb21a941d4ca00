//! Checks that My cluster fits every screen in each of its states, and saves screenshots in
//! `target/screenshots/`.

use serde_json::json;

use super::pod::{CorsPolicy, MockPod, RingResponse, captured_body};
use super::ring_json;
use crate::doctor::reader::ClusterPage;
use crate::page::{ColorScheme, Screen};
use crate::server::Site;
use crate::site::screens::{SCREENS, assert_fits};

/// Asserts that the page fits each screen, and saves a screenshot of each.
#[track_caller]
fn check_layout(page: &ClusterPage, name: &str, screens: &[Screen]) {
    for screen in screens {
        page.set_screen(*screen);
        page.eval(
            "if ((document.documentElement.dataset.theme === 'dark') !== arguments[0]) document.querySelector('#theme-switch').click()",
            &[json!(matches!(screen.scheme, ColorScheme::Dark))],
        );
        page.eval("scrollTo(0, 0)", &[]);
        page.wait_for_paint();
        assert_fits(page, &format!("live-{name}"), *screen);
    }
}

fn large_ring(instance_count: usize, unhealthy_indexes: &[usize]) -> String {
    let ids: Vec<_> = (0..instance_count)
        .map(|index| format!("ingester-zone-{}-{index}", ["a", "b", "c"][index % 3]))
        .collect();
    let to_row = |(index, id): (usize, &'static str)| {
        if unhealthy_indexes.contains(&index) {
            (id, "UNHEALTHY", 90)
        } else {
            (id, "ACTIVE", (index % 5) as i64)
        }
    };
    let ids = ids.into_iter().map(|id| &*id.leak());
    ring_json(&ids.enumerate().map(to_row).collect::<Vec<_>>())
}

#[test]
fn a_cluster_with_a_dead_ingester_fits_every_screen() {
    let site = Site::start();
    let pod = MockPod::start(
        &captured_body("06_killed_after_heartbeat_timeout/loki-1.ring.json.http"),
        &site.address,
    );
    let page = ClusterPage::open_empty(&site);
    page.watch(&pod.address);
    page.wait_for_verdict("no-spare");
    check_layout(&page, "one-dead", &SCREENS);
    pod.set_cors(CorsPolicy::Disabled);
    page.click("[data-testid=source-refresh]");
    page.wait_for_source_status("cors");
    check_layout(&page, "failing-cors", &SCREENS);
    page.assert_only_network_errors();
}

#[test]
#[ignore = "`make screenshots` takes them for people to look at"]
fn every_state_fits_every_screen() {
    let site = Site::start();
    let pod = MockPod::start(&captured_body("06_healthy/loki-1.ring.json.http"), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.watch(&pod.address);
    page.wait_for_verdict("cant-tell");
    check_layout(&page, "healthy", &SCREENS);
    pod.set_ring(&captured_body("06_killed_after_heartbeat_timeout/loki-1.ring.json.http"));
    page.wait_for_verdict("no-spare");
    check_layout(&page, "one-dead", &SCREENS);
    pod.set_ring(&large_ring(300, &[7, 8]));
    page.wait_for_verdict("act");
    check_layout(&page, "300", &SCREENS);
    for (response, status) in [
        (RingResponse::Status(401), "login"),
        (RingResponse::Status(404), "not-found"),
        (RingResponse::Status(503), "server-error"),
        (RingResponse::Html, "html"),
        (RingResponse::Json(large_ring(3, &[])[..500].to_owned()), "truncated"),
        (RingResponse::Json("{}".into()), "no-ring"),
        (RingResponse::TooLarge, "too-large"),
        (RingResponse::Never, "slow"),
    ] {
        pod.set_response(response);
        page.click("[data-testid=source-refresh]");
        page.wait_for_source_status(status);
        check_layout(&page, &format!("failing-{status}"), &[Screen::DESKTOP, Screen::PHONE.dark()]);
    }
    pod.set_ring(&large_ring(3, &[]));
    page.retry_source();
    page.wait_for_source_status("fine");
    page.click("[data-testid=source-remove]");

    let first_pod = MockPod::start(&large_ring(30, &[]), &site.address);
    let second_pod = MockPod::start(&large_ring(28, &[4]), &site.address);
    page.watch_pod("ingester-zone-a-0", &first_pod.address, false);
    page.watch_pod("ingester-zone-b-1", &second_pod.address, false);
    page.wait_for_picture("copies of the ring differ");
    check_layout(&page, "two-pods", &SCREENS);
    page.assert_only_network_errors();
}

#[test]
fn a_low_laptop_shows_the_picture_the_headline_and_the_first_step_whole() {
    let site = Site::start();
    let pod = MockPod::start(
        &captured_body("06_killed_after_heartbeat_timeout/loki-1.ring.json.http"),
        &site.address,
    );
    let page = ClusterPage::open_empty(&site);
    page.set_screen(Screen { width: 1366, height: 650, ..Screen::DESKTOP });
    page.watch(&pod.address);
    page.wait_for_verdict("no-spare");
    page.wait_for_picture("UNHEALTHY");

    let script = "const bottom = part => document.querySelector(part).getBoundingClientRect().bottom;
        return ['#verdict-lead', '.step-cards > .leads', '#pods-picture'].filter(it => bottom(it) > bottom('.cluster-answer'))";
    assert_eq!(page.eval(script, &[]), json!([]), "{}", page.text(".cluster-answer"));
}
