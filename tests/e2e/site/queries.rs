//! Tests the two pages about the read path, and the field for a query's log line.

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{Site, fetch_text};

const SLOW: &str = "learn/why-is-my-query-slow.html";
const INDEX: &str = "learn/tsdb-or-boltdb-shipper.html";
const ANSWER: &str = ".query-line [role=status]";

#[test]
fn every_figure_works_by_keyboard() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    for (address, step, control, key, caption) in [
        (SLOW, "#reading", "[name=hours]", "End", "reads all 98"),
        (SLOW, "#workers", "[value='15m']", "ArrowLeft", "More pods won’t help"),
        (SLOW, "#ingesters", "[value=slow]", "ArrowRight", "has crashed"),
        (INDEX, "#shards", "[name=logs]", "End", "21,504 with TSDB"),
        (INDEX, "#switch", "[name=from]", "End", "find every line"),
    ] {
        page.navigate(address);
        page.wait_for_explainer(step);
        page.eval("document.querySelector(arguments[0]).focus()", &[json!(format!("{step} {control}"))]);
        page.press(key);
        page.wait_for_text(&format!("{step} figcaption"), caption);
    }
    page.assert_console_is_clean();
}

#[test]
fn a_pasted_line_gets_its_answer_and_stays_out_of_the_address_and_the_storage() {
    let site = Site::start();
    let page = Page::open(&format!("{}{SLOW}", site.address), Screen::DESKTOP);
    page.wait_for_explainer("#reading");
    let change = "const field = document.querySelector('.query-line textarea');
        field.value = field.defaultValue.replace(arguments[0], arguments[1]);
        field.dispatchEvent(new Event('input', { bubbles: true }))";

    for (old, new, verdict) in [
        ("ingester_recv_wait_time=0s", "ingester_recv_wait_time=2m", "It waited for an ingester."),
        ("component=frontend", "component=querier <img src=x>", "one subquery"),
        (" queue_time", "\nqueue_time", "This line is cut off."),
    ] {
        page.eval(change, &[json!(old), json!(new)]);
        page.wait_for_text(ANSWER, verdict);
    }

    let paste_selects_all = "const field = document.querySelector('.query-line textarea');
        field.setSelectionRange(9, 9);
        field.dispatchEvent(new ClipboardEvent('paste', { clipboardData: new DataTransfer() }));
        return field.selectionEnd - field.selectionStart === field.value.length";
    assert_eq!(page.eval(paste_selects_all, &[]), true, "a second paste replaces the first");

    let paste_too_much = "const clipboardData = new DataTransfer();
        clipboardData.setData('text', 'x'.repeat(5e6));
        const event = new ClipboardEvent('paste', { clipboardData, cancelable: true });
        return document.querySelector('.query-line textarea').dispatchEvent(event)";
    assert_eq!(page.eval(paste_too_much, &[]), false);
    page.wait_for_text(ANSWER, "longer than 1 MB");

    let kept = page.eval("return JSON.stringify([location.href, localStorage, sessionStorage])", &[]);
    assert!(!kept.to_string().contains("metrics.go"), "{kept}");
    page.assert_console_is_clean();
}

#[test]
fn both_pages_have_their_figures_and_the_examples_answer_without_webassembly() {
    let site = Site::start();
    let [slow, index] = [SLOW, INDEX].map(|page| fetch_text(&format!("{}{page}", site.address)));

    assert!(slow.contains("9 of 12") && slow.contains("It had to read"));
    assert!(index.contains("12 hours of logs are hidden"));
}
