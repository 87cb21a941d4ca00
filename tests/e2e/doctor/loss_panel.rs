//! Tests that the panel "What if one goes?" leads from a pasted ring to the simulator and to What if.

use ringside_simulator::share::RunLink;
use serde_json::json;

use super::reader::ClusterPage;
use crate::page::{Page, Screen};
use crate::server::Site;

#[test]
fn a_pasted_ring_loses_a_zone_in_the_simulator_and_is_shared_without_names() {
    let site = Site::start();
    let page = ClusterPage::visit(&site, "#/cluster", Screen::DESKTOP);
    let shard = |index: u32| {
        json!({
            "id": format!("acme-{index}"), "zone": format!("acme-zone-{}", index % 3), "state": "ACTIVE",
            "timestamp": 1_800_000_000, "tokens": [index * 300_000_000 + 1, index * 350_000_000 + 2_000_000_000],
        })
    };
    page.paste(&json!({ "shards": (0..6).map(shard).collect::<Vec<_>>(), "now": 1_800_000_001 }).to_string());
    page.click("#losses-toggle");
    page.click("#settle-doubt");
    page.select_option("#pod-choice", "6");
    page.wait_for_text("#pod-card", "If this zone goes");

    page.click("#share-copy");
    page.wait_until("the link is packed", |page| page.count("#run-link") == 1);
    page.click("#shared-loss");
    page.wait_until("the link loses a zone", |page| {
        let link = page.attribute("#run-link", "href");
        let shared = RunLink::from_query_string(link.split_once('?').unwrap().1).unwrap().unwrap().to_file();
        assert!(!shared.contains("acme"), "{shared}");
        shared.contains("zone:zone-a")
    });

    page.eval("document.querySelector('#pod-watch').click()", &[]);
    page.wait_for_text("[data-testid=story]", "acme-zone-0");
    page.assert_console_is_clean();
}

#[test]
fn what_if_answers_for_the_pasted_ring_until_the_cluster_is_changed() {
    let site = Site::start();
    let page = ClusterPage::visit(&site, "#/cluster", Screen::DESKTOP);
    page.paste(include_str!("../../../public/samples/one-unhealthy.json"));
    page.click("#losses-toggle");
    let link = page.attribute("#ask-losses", "href");
    page.click("#ask-losses");
    page.wait_for_text("#headline", "is UNHEALTHY");
    page.reload();
    page.wait_for_text("#headline", "is UNHEALTHY");
    assert_eq!(page.text("#refused"), "");

    let script = "const form = document.querySelector('#knobs');
        form.elements.ingesters.value = 20;
        form.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(script, &[]);
    page.wait_for_text("#headline", "1 of 20 ingesters");
    page.click("#undo-facts");
    page.wait_for_text("#headline", "is UNHEALTHY");
    page.assert_console_is_clean();

    // A colleague's tab has no ring.
    let other = Page::open_at(&site.address, &link, Screen::DESKTOP);
    other.wait_for_text("#headline", "Lose 1 of ");
}

#[test]
fn the_chosen_pod_gets_a_card_and_is_the_one_that_the_simulator_loses() {
    let site = Site::start();
    let page = ClusterPage::visit(&site, "#/cluster", Screen::DESKTOP);
    let shard = |index: u32| {
        let (state, heartbeat) =
            if index == 5 { ("UNHEALTHY", 1_799_999_000) } else { ("ACTIVE", 1_800_000_000) };
        json!({
            "id": format!("acme-{index}"), "zone": format!("zone-{}", index % 3), "state": state,
            "timestamp": heartbeat, "tokens": [index * 300_000_000 + 1, index * 350_000_000 + 2_000_000_000],
        })
    };
    let ring = json!({ "shards": (0..6).map(shard).collect::<Vec<_>>(), "now": 1_800_000_001 }).to_string();
    let paste_and_confirm = || {
        page.paste(&ring);
        page.click("#losses-toggle");
        page.wait_for_text("#restarts", "That depends on zone awareness");
        page.wait_for_text("#guesses", "they are guesses");
        page.click("#confirm-settings");
        page.wait_for_text("#restarts", "If you have to, acme-2 can restart");
    };
    paste_and_confirm();
    // The next ring may be another cluster's, so it is asked about again.
    page.eval("document.querySelector('#start-over').click()", &[]);
    page.wait_until("the ring is gone", |page| page.count("#restarts") == 0);
    paste_and_confirm();

    page.select_option("#pod-choice", "2");
    page.wait_for_text("#pod-card", "Queries would work");
    page.select_option("#pod-choice", "4");
    page.wait_for_text("#pod-card", "Queries would fail");
    page.click("#pod-watch");
    page.wait_for_text("[data-testid=story]", "acme-4");
    page.assert_console_is_clean();
}
