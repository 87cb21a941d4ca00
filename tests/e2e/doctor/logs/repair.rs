//! Follows the runbook for dead ingesters from the error to the repaired ring, with rings from a real Loki.

use serde_json::json;

use crate::doctor::reader::{ClusterPage, read_capture};
use crate::server::Site;

const ERROR: &str = r#"level=error ts=2026-11-22T10:17:01.000Z caller=retry.go:73 org_id=fake msg="error processing request" try=0 err="too many unhealthy instances in the ring""#;
const LAST_STEP: &str = ".step-output[data-new-ring]";

fn ring_of(recording: &str) -> String {
    read_capture(&format!("{recording}/loki-1.ring.json.http")).trim_end().lines().last().unwrap().to_owned()
}

fn paste_ring(page: &ClusterPage, field: &str, recording: &str) {
    paste_into(page, field, &ring_of(recording));
}

fn paste_into(page: &ClusterPage, field: &str, text: &str) {
    let paste = "const data = new DataTransfer();
        data.setData('text/plain', arguments[1]);
        const paste = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
        document.querySelector(arguments[0]).dispatchEvent(paste)";
    page.eval(paste, &[json!(field), json!(text)]);
}

#[test]
fn the_last_step_of_the_runbook_for_dead_ingesters_confirms_the_repair() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(ERROR);
    page.wait_for_verdict("act");
    page.wait_for_text(".step-cards", "Read the ring again");

    paste_ring(&page, ".step-output", "06_killed_after_heartbeat_timeout");
    page.wait_for_text("#ring-summary", "UNHEALTHY");
    page.wait_for_text(".step-cards", "loki-3");

    paste_ring(&page, LAST_STEP, "06_killed_after_heartbeat_timeout");
    page.wait_for_text("main", "The ring isn’t repaired yet.");
    assert_eq!(page.count(LAST_STEP), 1);

    paste_ring(&page, LAST_STEP, "06_restarted_same_id");
    page.wait_for_text("main", "The ring is repaired: all 3 ingesters are ACTIVE.");
    page.wait_for_verdict("healthy");
    let text = page.text("main");
    assert!(!text.to_lowercase().contains("pushes work") && !text.contains("and queries work"), "{text}");
    page.assert_console_is_clean();
}

#[test]
fn the_runbook_for_one_replica_with_factor_3_leads_to_a_confirmed_repair() {
    const WORDS: &str = "too many unhealthy instances in the ring";
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(WORDS);
    page.wait_for_text(".step-cards", "Read the ring again");

    paste_ring(&page, ".step-output", "05_single_rf3");
    page.wait_for_text("#verdict-headline", "There is only 1 ingester for replication factor 3.");
    let steps = page.text(".step-cards");
    assert!(steps.contains("replication_factor: 1") && !steps.contains("UNHEALTHY"), "{steps}");

    // The process with factor 1 was recorded an hour before the other.
    paste_ring(&page, LAST_STEP, "01_healthy");
    page.wait_for_text("#given-error", "older than the one before, so it can’t show a repair");
    page.wait_for_verdict("act");

    paste_into(&page, LAST_STEP, &ring_of("01_healthy").replace("T09:", "T11:"));
    page.wait_for_text("#verdict-headline", "The ring is repaired: its ingester is ACTIVE.");
    page.wait_for_verdict("healthy");

    paste_into(&page, "main", WORDS);
    page.wait_for_verdict("act");
    page.assert_console_is_clean();
}

#[test]
fn a_repaired_ring_counts_wherever_it_is_pasted() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(ERROR);
    page.paste(&ring_of("06_killed_after_heartbeat_timeout"));
    page.wait_for_text("#ring-summary", "UNHEALTHY");

    paste_ring(&page, "main", "06_restarted_same_id");
    page.wait_for_text("#verdict-headline", "The ring is repaired: all 3 ingesters are ACTIVE.");
    page.assert_console_is_clean();
}
