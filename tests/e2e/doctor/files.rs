//! Tests loading rings from files: several at once, chosen or dropped, and switching between them.

use super::reader::{ClusterPage, read_capture};
use crate::server::Site;

const ONE_KILLED_CAPTURE: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";
const SINGLE_INGESTER_CAPTURE: &str = "05_single_rf3/loki-1.ring.json.http";

/// A captured page without the HTTP headers that identify its process.
fn read_capture_body(name: &str) -> String {
    let capture = read_capture(name);
    capture[capture.find('{').unwrap()..].to_owned()
}

#[test]
fn valid_dropped_files_load_and_the_invalid_one_is_named() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let (killed_ring, single_ingester_ring) =
        (read_capture_body(ONE_KILLED_CAPTURE), read_capture_body(SINGLE_INGESTER_CAPTURE));
    page.drop_files(
        "#ring-canvas",
        &[
            ("killed.json", &killed_ring),
            ("broken.json", &killed_ring[..killed_ring.len() / 2]),
            ("alone.json", &single_ingester_ring),
        ],
    );
    page.wait_for_any_text("[data-testid=input-problem]");
    page.wait_until("both rings", |page| page.count("[data-testid=source]") == 2);
    assert_eq!(page.texts("[data-testid=input] bdi"), ["broken.json"]);
    assert_eq!(selected_sources(&page), ["alone"]);

    for (position, name, instance_count) in [(1, "killed", 3), (2, "alone", 1), (1, "killed", 3)] {
        page.click(&format!("[data-testid=source]:nth-child({position}) [data-testid=source-name]"));
        page.wait_for_text("#table-count", &format!("of {instance_count}"));
        assert_eq!(selected_sources(&page), [name]);
    }
    // Different rings have different diagrams.
    page.expand_and_paint();
    let killed_ring_image = page.canvas_image("#ring-canvas");
    page.click("[data-testid=source]:nth-child(2) [data-testid=source-name]");
    page.wait_for_text("#table-count", "of 1");
    page.expand_and_paint();
    assert_ne!(page.canvas_image("#ring-canvas"), killed_ring_image);
    page.assert_console_is_clean();
}

#[test]
fn chosen_files_load_and_a_later_copy_extends_the_history() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let earlier_ring = read_capture_body("06_killed_before_heartbeat_timeout/loki-1.ring.json.http");
    let html_file = ("chosen-page.html", "<!DOCTYPE html><html>");
    page.add_input(|| page.upload_files("#given-files", &[html_file, ("loki-1.json", &earlier_ring)]));
    page.wait_for_text("[data-testid=input-problem]", "HTML");
    page.wait_until("the ring", |page| page.instance_states() == ["ACTIVE"; 3]);

    page.upload("#given-files", "loki-1.json", &read_capture_body(ONE_KILLED_CAPTURE));
    page.wait_for_verdict("no-spare");
    assert_eq!(page.count("[data-testid=source]"), 1, "it is the same process");
    page.wait_for_event("loki-3 is UNHEALTHY");
    page.assert_console_is_clean();
}

#[test]
fn unrelated_pages_count_as_two_processes() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture_body("02_healthy/loki-1.ring.json.http"));
    page.paste(&read_capture_body("02_healthy/loki-2.ring.json.http"));
    assert_eq!(page.texts("[data-testid=source] bdi"), ["your paste", "your paste 2"]);
    page.wait_for_text("#verdict-basis", "your paste and your paste 2");
    assert_eq!(page.count("[data-testid=finding-row]"), 0, "they agree");
    page.assert_console_is_clean();
}

#[test]
fn single_page_suggests_a_command_whose_output_gives_a_verdict() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let pods = ["loki-1", "loki-2", "loki-3"];
    let ring_of = |pod: &str| read_capture_body(&format!("02_healthy/{pod}.ring.json.http"));
    page.paste(&ring_of("loki-1"));
    page.wait_for_verdict("cant-tell");
    page.wait_for_text("#verdict-first pre", "for pod in");

    let pod_outputs = pods.map(|pod| format!("==> {pod} <==\n{}\n\n", ring_of(pod)));
    page.paste(&format!("me@host:~$ for pod in ...\n{}me@host:~$ ", pod_outputs.concat()));
    page.wait_for_verdict("healthy");
    assert_eq!(page.texts("[data-testid=source] bdi")[1..], pods);
    page.wait_for_picture("copies of the ring agree");
    page.assert_console_is_clean();
}

/// The names of the sources whose ring is displayed.
fn selected_sources(page: &ClusterPage) -> Vec<String> {
    page.texts("[data-testid=source]:has([data-testid=source-name][aria-pressed=true]) bdi")
}
