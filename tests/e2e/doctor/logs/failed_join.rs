//! Tests the path of someone who has only seen `failed to fast-join`: the line, the first step and its answer.

use serde_json::json;

use crate::doctor::reader::ClusterPage;
use crate::server::Site;

const LINE: &str = "failed to fast-join the memberlist cluster at startup";
const HEALTHY_RING: &str = include_str!("../../../../public/samples/three-healthy.json");
const LONE_RING: &str = include_str!("../../../../public/samples/single-replica.json");

fn paste_line(site: &Site) -> ClusterPage {
    let page = ClusterPage::open_empty(site);
    page.paste(LINE);
    page.wait_for_verdict("wait");
    page.wait_for_text("#verdict", "usually harmless");
    page.wait_for_text("#verdict-first", "/ring");
    page
}

#[test]
fn a_healthy_ring_shows_that_the_pod_has_joined_and_its_simulation_recovers() {
    let site = Site::start();
    let page = paste_line(&site);
    page.paste(HEALTHY_RING);
    page.wait_for_text("#verdict", "If you run 3 ingesters, the error was harmless");
    page.wait_for_text("#about [data-testid=error-page]", "More about this error");
    page.wait_for_text("#verdict-why", "doesn’t prove");

    page.click("#about [data-testid=show-me]");
    page.wait_until("the scenario", |page| page.location_hash().contains("scenario=all-at-once-late-dns"));
    page.wait_until("the simulator", |page| page.count("[data-testid=scrubber]") == 1);
    let seek = "const bar = document.querySelector('[data-testid=scrubber]');
        bar.value = arguments[0]; bar.dispatchEvent(new Event('input', { bubbles: true }))";
    page.wait_until("the fourth minute", |page| {
        page.eval(seek, &[json!(200_000)]);
        page.text("[data-testid=now]").starts_with("3:")
    });
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    page.assert_console_is_clean();
}

#[test]
fn the_output_of_the_lessons_command_also_shows_that_the_pod_has_joined() {
    let site = Site::start();
    let page = paste_line(&site);
    page.paste("loki-1 ACTIVE\nloki-2 ACTIVE\nloki-3 ACTIVE\n");
    page.wait_for_text("#verdict", "If you run 3 ingesters, the error was harmless");
    assert_eq!(page.count("[data-testid=input-problem]"), 0);
    page.assert_console_is_clean();
}

#[test]
fn a_ring_of_one_is_only_harmless_with_one_ingester() {
    let site = Site::start();
    let page = paste_line(&site);
    page.paste(LONE_RING);
    page.wait_for_text("#verdict", "If you run 1 ingester, the error was harmless");
    page.wait_for_verdict("cant-tell");
    page.assert_console_is_clean();
}

#[test]
fn looking_something_up_in_learn_keeps_the_paste() {
    let site = Site::start();
    let page = paste_line(&site);
    page.click(".top nav a[href^='learn/']");

    assert_eq!(page.count(".top nav a[href^='learn/'][target=_blank]"), 1);
    page.wait_for_text("#verdict", "usually harmless");
}
