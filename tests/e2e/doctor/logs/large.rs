//! Tests large logs: progress, cancelling, a responsive page, and the fallback when no worker can start.

use serde_json::json;

use super::FAST_JOIN_LOG;
use crate::doctor::reader::ClusterPage;
use crate::page::{Page, Screen};
use crate::server::{Site, serve_as_static_host};

/// Drops a log of 60 MB that repeats `lines`, and cancels once the page has read `share` of it and then drawn
/// `frames` more frames.
///
/// The log is built in the browser, because sending it there would take longer than decoding it. The same
/// script cancels, because the page could finish between two commands of the driver.
#[track_caller]
fn drop_large_log_and_cancel(page: &ClusterPage, lines: &str, share: f64, frames: u32) {
    let script = "let [lines, share, frames] = arguments;
        const block = lines.repeat(Math.ceil(1e6 / lines.length));
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File(Array(60).fill(block), 'large.log'));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
        const onFrame = () => {
            const box = document.querySelector('#doctor-progress'), cancel = box?.querySelector('#doctor-cancel');
            const isReading = box?.innerText.includes('of 60') && box.querySelector('progress').value >= share;
            if (isReading && frames-- < 0 && cancel.checkVisibility()) cancel.click();
            else requestAnimationFrame(onFrame);
        };
        requestAnimationFrame(onFrame)";
    page.eval(script, &[json!(lines), json!(share), json!(frames)]);
    page.wait_for_any_text("#doctor-cancelled");
}

/// Opens My cluster in a document that has run `script` before its own scripts.
#[track_caller]
fn open_after_script(site: &Site, script: &str) -> ClusterPage {
    let page = ClusterPage::open_empty(site);
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
    page.reload();
    page.wait_until("the field", |page| page.count("#take") == 1);
    page
}

#[test]
fn large_log_shows_progress_can_be_cancelled_and_keeps_the_page_responsive() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let lines = format!(
        "{FAST_JOIN_LOG}{}",
        "level=info ts=2026-01-01T00:01:00Z caller=metrics.go:1 msg=\"nothing of interest\"\n".repeat(80)
    );
    drop_large_log_and_cancel(&page, &lines, 0.05, 5);
    assert_eq!(page.texts("#doctor-totals"), [""; 0]);

    page.click("#doctor-cancelled button");
    page.wait_until("a verdict", |page| page.texts("#verdict-word").len() == 1);
    page.wait_for_text("#doctor-totals", "from 1 pod");
    assert_eq!(page.texts("#doctor-on-page"), [""; 0]);
    page.assert_console_is_clean();
}

#[test]
fn the_worker_starts_below_any_path_of_a_plain_static_host() {
    let page = ClusterPage::from(Page::open(
        &format!("{}#/cluster", serve_as_static_host("/tools/ring")),
        Screen::DESKTOP,
    ));
    page.paste(FAST_JOIN_LOG);
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.texts("#doctor-on-page"), [""; 0]);
    page.assert_console_is_clean();
}

#[test]
fn without_a_worker_logs_are_decoded_on_the_main_thread_with_a_notice() {
    let site = Site::start();
    for (script, reason) in [
        ("window.Worker = class { constructor() { throw new Error('not here') } }", "not here"),
        (
            "const Own = window.Worker; window.Worker = class extends Own { constructor(_, options) { super('./gone.js', options) } }",
            "its script could not be loaded",
        ),
    ] {
        let page = open_after_script(&site, script);
        page.paste(FAST_JOIN_LOG);
        page.wait_for_verdict("cant-tell");
        page.wait_for_text("#doctor-on-page", reason);
    }
}

#[test]
fn decoding_without_a_worker_can_be_cancelled() {
    let site = Site::start();
    let script = "window.Worker = class { constructor() { throw new Error('not here') } }";
    drop_large_log_and_cancel(&open_after_script(&site, script), FAST_JOIN_LOG, 0.0, 2);
}
