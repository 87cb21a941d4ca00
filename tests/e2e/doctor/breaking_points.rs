//! Tests that the card "How much can it lose?" leads from a pasted ring to the simulator.

use ringside_simulator::share::RunLink;
use serde_json::json;

use super::reader::ClusterPage;
use crate::page::Screen;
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
    page.wait_for_text("#breaking-0", "It can lose 1 of 6 ingesters");
    page.wait_for_text("#breaking-1", "Depends on zone awareness");
    page.click("#breaking-settle");
    page.wait_for_text("#breaking-1", "It can lose any 1 of its 3 zones");

    page.click("#breaking-share");
    page.wait_until("the link is packed", |page| page.count("#breaking-link") == 1);
    page.select_option("#breaking-shared", "1");
    page.wait_until("the link loses a zone", |page| {
        let link = page.attribute("#breaking-link", "href");
        let shared = RunLink::from_query_string(link.split_once('?').unwrap().1).unwrap().unwrap().to_file();
        assert!(!shared.contains("acme"), "{shared}");
        shared.contains("zone:zone-a")
    });

    page.click("#breaking-1");
    page.wait_for_text("[data-testid=story]", "acme-zone-0");
    page.assert_console_is_clean();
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
