//! Tests what a reader does in a figure’s picture: moving and retyping the stream, and acting on a zone.

use serde_json::{Value, json};

use super::{add_figure, eval_on_figure};
use crate::page::{Page, Screen};
use crate::server::Site;

const LABELS_FIELD: &str = "#under-test >> [aria-label='Stream labels']";

/// Opens a page with a paused figure at its top.
fn open_figure(site: &Site, mut attributes: Value) -> Page {
    let page = Page::open(&site.address, Screen::DESKTOP);
    attributes["play"] = json!("click");
    add_figure(&page, attributes);
    page.eval("scrollTo(0, 0)", &[]);
    page
}

fn stream_key(page: &Page) -> Value {
    eval_on_figure(page, "figure.ask('key')")
}

fn facts(page: &Page) -> String {
    eval_on_figure(page, "figure.snapshot().then(({ facts }) => facts.join(' '))").to_string()
}

fn link_query(page: &Page) -> Value {
    eval_on_figure(page, "figure.snapshot()")["state"].clone()
}

/// The points of the window, on a grid, at which the canvas reports this target to the style sheet.
fn points_over(page: &Page, target: &str) -> Vec<[f64; 2]> {
    let script = "const canvas = document.querySelector('#under-test').shadowRoot.querySelector('canvas');
        const area = canvas.getBoundingClientRect(), points = [];
        for (let clientY = Math.ceil(area.top); clientY < area.bottom; clientY += 8)
            for (let clientX = Math.ceil(area.left); clientX < area.right; clientX += 8) {
                canvas.dispatchEvent(new PointerEvent('pointermove', { clientX, clientY }));
                if (canvas.dataset.over === arguments[0]) points.push([clientX, clientY]);
            }
        return points";
    serde_json::from_value(page.eval(script, &[json!(target)])).unwrap()
}

fn stream_handle(page: &Page) -> [f64; 2] {
    let points = points_over(page, "stream");
    assert!(!points.is_empty(), "the stream has no handle");
    [0, 1].map(|axis| points.iter().map(|point| point[axis]).sum::<f64>() / points.len() as f64)
}

/// Presses the mouse button at `from`, and releases it at `to`.
fn drag(page: &Page, from: [f64; 2], to: [f64; 2]) {
    for (event_type, [x, y], buttons) in
        [("mousePressed", from, 1), ("mouseMoved", to, 1), ("mouseReleased", to, 0)]
    {
        let event = json!({ "type": event_type, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
        page.devtools("Input.dispatchMouseEvent", event);
    }
}

#[test]
fn a_dragged_stream_is_a_position_and_dropping_it_on_an_ingester_kills_nothing() {
    let site = Site::start();
    let page = open_figure(&site, json!({ "scenario": "six-ingesters", "t": "1m", "tokens": "4" }));
    let (key, link, handle) = (stream_key(&page), link_query(&page), stream_handle(&page));
    drag(&page, handle, handle);
    assert_eq!(stream_key(&page), key, "a click leaves the stream its labels");
    let ingesters = points_over(&page, "hits");
    drag(&page, handle, ingesters[ingesters.len() / 2]);
    assert_ne!(stream_key(&page), key);
    assert!(facts(&page).contains("a stream at position"), "{}", facts(&page));
    assert_eq!(link_query(&page), link, "the link has the last labels, and no command");
    page.assert_console_is_clean();
}

#[test]
fn a_finger_drags_the_stream_without_scrolling_the_page() {
    let site = Site::start();
    let page = open_figure(&site, json!({ "scenario": "six-ingesters", "t": "1m", "tokens": "4" }));
    page.devtools("Emulation.setTouchEmulationEnabled", json!({ "enabled": true }));
    let (key, [x, y]) = (stream_key(&page), stream_handle(&page));
    for (event_type, rise) in [("touchStart", 0.0), ("touchMove", 25.0), ("touchMove", 50.0)] {
        let finger = json!({ "x": x + rise / 5.0, "y": y - rise });
        page.devtools("Input.dispatchTouchEvent", json!({ "type": event_type, "touchPoints": [finger] }));
    }
    page.devtools("Input.dispatchTouchEvent", json!({ "type": "touchEnd", "touchPoints": [] }));
    page.wait_until("the stream has moved", |page| stream_key(page) != key);
    assert_eq!(page.eval("return scrollY", &[]), 0);
    page.assert_console_is_clean();
}

#[test]
fn typed_labels_are_traced_at_once_and_escape_restores_the_old_ones() {
    let site = Site::start();
    let page = open_figure(&site, json!({ "scenario": "six-ingesters", "t": "1m", "tokens": "4" }));
    let type_text = |text: &str| page.devtools("Input.insertText", json!({ "text": text }));
    let key = stream_key(&page);
    page.click(LABELS_FIELD);
    type_text("app=\"cart\"");
    assert!(facts(&page).contains("cart"), "{}", facts(&page));
    assert_eq!(eval_on_figure(&page, "figure.shadowRoot.activeElement.offsetWidth >= 240"), true);
    type_text(" =");
    page.press("Enter");
    page.wait_for_text("#under-test >> .figure-labels-error", "parse error");
    assert!(facts(&page).contains("cart"), "{}", facts(&page));
    page.press("Escape");
    assert_eq!(stream_key(&page), key);

    page.click(LABELS_FIELD);
    type_text("{app=\"cart\"}");
    page.press("Enter");
    assert!(link_query(&page).as_str().unwrap().contains("cart"));

    page.click(LABELS_FIELD);
    page.press("ArrowDown");
    page.press("Enter");
    assert!(facts(&page).contains("a stream at position"), "{}", facts(&page));
    page.assert_console_is_clean();
}

#[test]
fn a_click_on_a_zone_opens_a_menu_that_loses_it() {
    let site = Site::start();
    let page = open_figure(&site, json!({ "scenario": "healthy-30-3-zones", "t": "1m" }));
    let targets = points_over(&page, "zone");
    let zone = targets[targets.len() / 2];
    let is_open = || eval_on_figure(&page, "!figure.shadowRoot.querySelector('.figure-menu').hidden") == true;
    drag(&page, zone, zone);
    page.wait_for_text("#under-test >> .figure-menu", "Lose the zone");
    page.press("Escape");
    assert!(!is_open());
    drag(&page, zone, zone);
    page.click("#under-test >> .figure-menu-item");
    assert!(!is_open());
    page.wait_for_text("#under-test >> .figure-verdicts", "no spare");
    page.assert_console_is_clean();
}

#[test]
fn show_draws_a_cloud_of_streams_and_is_part_of_the_link() {
    let site = Site::start();
    let page = open_figure(&site, json!({ "scenario": "scale-3-to-6", "t": "3m", "show": "modulo" }));
    assert!(facts(&page).contains("hash mod N: ") && facts(&page).contains("of 60 streams move"));
    assert!(link_query(&page).as_str().unwrap().contains("view=modulo"));
    assert_eq!(points_over(&page, "stream").len(), 0);
    eval_on_figure(&page, "figure.setAttribute('show', 'streams')");
    page.wait_until("only the ring", |page| !facts(page).contains("hash mod N"));
    assert!(facts(&page).contains("A ring: "), "{}", facts(&page));
    page.assert_console_is_clean();
}
