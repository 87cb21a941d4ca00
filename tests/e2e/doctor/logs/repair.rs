//! Follows the runbook for dead ingesters from the error to the repaired ring, with rings from a real Loki.

use serde_json::json;

use crate::doctor::reader::{ClusterPage, read_capture};
use crate::server::Site;

const ERROR: &str = r#"level=error ts=2026-11-22T10:17:01.000Z caller=retry.go:73 org_id=fake msg="error processing request" try=0 err="too many unhealthy instances in the ring""#;
const LAST_STEP: &str = ".step-output[data-new-ring]";

fn paste_ring(page: &ClusterPage, field: &str, recording: &str) {
    let paste = "const data = new DataTransfer();
        data.setData('text/plain', arguments[1]);
        const paste = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
        document.querySelector(arguments[0]).dispatchEvent(paste)";
    let response = read_capture(&format!("{recording}/loki-1.ring.json.http"));
    page.eval(paste, &[json!(field), json!(response.trim_end().lines().last())]);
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
