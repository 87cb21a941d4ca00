//! Tests large logs: progress, cancelling, a responsive page, and the fallback when no worker can start.

use serde_json::json;

use super::FAST_JOIN_LOG;
use crate::doctor::reader::{ClusterPage, from_json};
use crate::page::{Page, Screen};
use crate::server::{Site, serve_as_static_host};

/// A script that drops a log of the given size in megabytes, and starts counting animation frames. It builds
/// the log in the browser, because sending the log there would take longer than decoding it.
const DROP_LARGE_LOG_SCRIPT: &str = "
    const [lines, megabytes] = arguments;
    const block = lines.repeat(Math.ceil(1e6 / lines.length));
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(Array(megabytes).fill(block), 'large.log'));
    window.__frames = 0;
    const count = () => { window.__frames += 1; requestAnimationFrame(count); };
    requestAnimationFrame(count);
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));";

fn frame_count(page: &ClusterPage) -> u64 {
    from_json(page.eval("return window.__frames", &[]))
}

#[test]
fn large_log_shows_progress_can_be_cancelled_and_keeps_the_page_responsive() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.wait_until("the field", |page| page.texts("#take").len() == 1);
    let lines = format!(
        "{FAST_JOIN_LOG}{}",
        "level=info ts=2026-01-01T00:01:00Z caller=metrics.go:1 msg=\"nothing of interest\"\n".repeat(80)
    );
    page.eval(DROP_LARGE_LOG_SCRIPT, &[json!(lines), json!(60)]);
    page.wait_for_text("#doctor-progress", "of 60");
    page.wait_until("it gets on", |page| {
        let progress =
            page.eval("return document.querySelector('#doctor-progress progress')?.value ?? 0", &[]);
        progress.as_f64().unwrap() > 0.05
    });
    let frames_before = frame_count(&page);
    page.wait_until("frames pass", |page| frame_count(page) > frames_before + 5);
    page.click("#doctor-cancel");
    page.wait_for_any_text("#doctor-cancelled");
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
        let page = ClusterPage::visit(&site, "#/", Screen::DESKTOP);
        page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
        page.eval("location.hash = '#/cluster'; location.reload()", &[]);
        page.wait_until("the page is new", |page| !page.texts("#take").is_empty());
        page.paste(FAST_JOIN_LOG);
        page.wait_for_verdict("cant-tell");
        page.wait_for_text("#doctor-on-page", reason);
    }
}

#[test]
fn decoding_without_a_worker_can_be_cancelled() {
    let site = Site::start();
    let page = ClusterPage::visit(&site, "#/", Screen::DESKTOP);
    let script = "window.Worker = class { constructor() { throw new Error('not here') } }";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
    page.eval("location.hash = '#/cluster'; location.reload()", &[]);
    page.wait_until("the page is new", |page| !page.texts("#take").is_empty());
    page.eval(DROP_LARGE_LOG_SCRIPT, &[json!(FAST_JOIN_LOG), json!(60)]);
    page.wait_for_text("#doctor-progress", "of 60");
    let frames_before = frame_count(&page);
    page.wait_until("frames pass", |page| frame_count(page) > frames_before + 2);
    page.click("#doctor-cancel");
    page.wait_for_any_text("#doctor-cancelled");
}
