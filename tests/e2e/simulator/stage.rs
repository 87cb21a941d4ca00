//! Tests the stage: its room on the screen, the stream that can be handled, zones, and the panels around it.

use serde_json::json;

use super::controls::SimulatorPage;
use super::own_cluster::wait_for_cluster;
use crate::doctor::reader::from_json;
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const PAUSED_SIX: &str = "#/simulate?scenario=six-ingesters&t=1m";
const CANVAS: &str = "[data-testid=pane-cluster] canvas";
const PANEL_BUTTONS: [&str; 3] = ["side-scenario", "side-cluster", "side-more"];
const TABS: [&str; 7] =
    ["tab-pods", "tab-copies", "tab-messages", "more-beliefs", "tab-log", "tab-metrics", "tab-ring"];

/// The stream's walk as screen readers get it.
fn walk(page: &SimulatorPage) -> String {
    from_json(page.eval("return document.querySelector('[data-testid=walk]')?.textContent ?? ''", &[]))
}

#[track_caller]
fn wait_for_walk(page: &SimulatorPage, text: &str) {
    page.wait_until(text, |page| walk(page).contains(text));
}

fn open_six(site: &Site, screen: Screen) -> SimulatorPage {
    let page = SimulatorPage::open_at(&site.address, PAUSED_SIX, screen);
    wait_for_walk(&page, "{app=\"blog\"}");
    page
}

/// The points of the window, on a grid, at which the canvas reports this target to the style sheet.
fn points_over(page: &SimulatorPage, target: &str) -> Vec<[f64; 2]> {
    let script = "const canvas = document.querySelector('[data-testid=pane-cluster] canvas');
        const area = canvas.getBoundingClientRect(), points = [];
        for (let clientY = Math.ceil(area.top); clientY < area.bottom; clientY += 8)
            for (let clientX = Math.ceil(area.left); clientX < area.right; clientX += 8) {
                canvas.dispatchEvent(new PointerEvent('pointermove', { clientX, clientY, bubbles: true }));
                if (canvas.dataset.over === arguments[0]) points.push([clientX, clientY]);
            }
        return points";
    from_json(page.eval(script, &[target.into()]))
}

fn send_mouse(page: &SimulatorPage, event_type: &str, [x, y]: [f64; 2]) {
    let buttons = u32::from(event_type != "mouseReleased");
    let event =
        json!({ "type": event_type, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
    page.devtools("Input.dispatchMouseEvent", event);
}

/// The left, top, right and bottom of an element, in the window.
fn bounds(page: &SimulatorPage, selector: &str) -> [f64; 4] {
    let script =
        "const { left, top, right, bottom } = document.querySelector(arguments[0]).getBoundingClientRect();
        return [left, top, right, bottom]";
    from_json(page.eval(script, &[selector.into()]))
}

#[test]
fn the_first_screen_has_at_most_23_controls() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    wait_for_walk(&page, "ingester-");
    let script =
        "return [...document.querySelectorAll('main :is(a[href], button, input, select, summary, canvas)')]
        .filter(one => one.checkVisibility() && one.getBoundingClientRect().width > 1)
        .map(one => one.dataset.testid ?? one.textContent)";
    let controls: Vec<String> = from_json(page.eval(script, &[]));
    assert!(controls.len() <= 23, "{controls:?}");
}

#[test]
fn the_story_stays_beside_every_tab_and_panel_and_escape_closes_a_panel() {
    let site = Site::start();
    let page = open_six(&site, Screen { width: 1280, height: 720, ..Screen::DESKTOP });
    page.click("[data-testid=fault-kill]");
    page.click("[data-testid=play]");
    let story = bounds(&page, ".lab-column");
    for tab in TABS {
        if tab.starts_with("more-") {
            page.click("[data-testid=side-more]");
        }
        page.click(&format!("[data-testid={tab}]"));
        page.wait_for_text("[data-testid=verdict-1]", "no spare");
        assert_eq!(bounds(&page, ".lab-column"), story, "{tab}");
        assert_no_violation(&page, tab);
    }
    for button in PANEL_BUTTONS {
        page.click(&format!("[data-testid={button}]"));
        page.wait_until("the panel has the focus", |page| page.is_focus_in(".lab-panel"));
        let ([panel_left, ..], [left, _, right, _]) = (bounds(&page, ".lab-panel"), bounds(&page, CANVAS));
        assert!(panel_left >= story[2] && right - left >= 600.0, "{button}");
        page.press("Escape");
        page.wait_until("the focus is back", |page| page.focused_test_id() == button);
        assert_eq!(page.count(".lab-panel:not([hidden])"), 0);
    }
    page.assert_console_is_clean();
}

#[test]
fn on_a_phone_the_story_and_the_ring_stay_visible_while_the_cluster_is_broken() {
    let site = Site::start();
    let page = open_six(&site, Screen::PHONE);
    let assert_ring_is_above = |selector: &str| {
        let ([_, ring_top, _, ring_bottom], [_, top, ..]) = (bounds(&page, CANVAS), bounds(&page, selector));
        assert!(ring_top >= 0.0 && ring_bottom <= top + 30.0, "{selector}: {ring_top}, {ring_bottom}, {top}");
    };
    for fault in ["kill", "kill", "kill", "cut", "heal"] {
        page.click(&format!("[data-testid=fault-{fault}]"));
        assert_ring_is_above(".lab-quick");
        let [_, top, _, bottom] = bounds(&page, "[data-testid=caption] h2");
        assert!(top >= 0.0 && bottom <= bounds(&page, CANVAS)[1], "{fault}: {top}, {bottom}");
    }
    page.choose_from_more("side-commands");
    assert_ring_is_above(".lab-panel");
    page.click("[data-testid=side-close]");
    page.wait_until("it is closed", |page| page.count(".lab-panel:not([hidden])") == 0);
    page.assert_console_is_clean();
}

#[test]
fn typing_labels_shows_who_keeps_that_stream_and_escape_takes_them_back() {
    let site = Site::start();
    let page = open_six(&site, Screen::DESKTOP);
    let (field, blog_walk) = ("[data-testid=stream]", walk(&page));
    page.click(field);
    page.type_into(field, "{app=\"api\"}");
    wait_for_walk(&page, "{app=\"api\"}");
    let owners = ["ingester-4", "ingester-3", "ingester-1"].map(|name| walk(&page).find(name).unwrap());
    assert!(owners.is_sorted(), "{}", walk(&page));
    page.type_into(field, "=");
    page.press("Enter");
    page.wait_for_text("#lab-stream-help", "Labels look like");
    page.press("Escape");
    page.wait_until("the first stream", |page| walk(page) == blog_walk);
    page.assert_console_is_clean();
}

#[test]
fn a_stream_that_is_dragged_or_moved_by_keyboard_is_a_position_without_labels() {
    let site = Site::start();
    let page = open_six(&site, Screen::DESKTOP);
    let handle = points_over(&page, "stream");
    let [left, top, right, bottom] = bounds(&page, "[data-testid=pane-cluster] canvas");
    let just_past_six_oclock = [(left + right) / 2.0 - 8.0, (top + bottom) / 2.0 + 250.0];
    send_mouse(&page, "mousePressed", handle[handle.len() / 2]);
    send_mouse(&page, "mouseMoved", just_past_six_oclock);
    wait_for_walk(&page, "clockwise from 2,1");
    send_mouse(&page, "mouseReleased", just_past_six_oclock);
    let dragged_walk = walk(&page);
    assert!(!dragged_walk.contains("app="), "{dragged_walk}");
    assert_eq!(page.count("[data-testid=undo]"), 0, "the drag has cut nothing");
    page.focus("[data-testid=stream]");
    page.press("ArrowDown");
    page.wait_until("the next slice", |page| walk(page) != dragged_walk);
    page.assert_console_is_clean();
}

#[test]
fn only_a_cluster_with_zones_offers_to_lose_one_and_a_zone_has_its_own_menu() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    wait_for_walk(&page, "ingester-");
    assert_eq!(page.count("[data-testid=fault-zone].gone"), 1);
    page.navigate("#/simulate?scenario=zone-outage&t=50s");
    page.wait_for_text("[data-testid=now]", "0:50");
    page.click("[data-testid=fault-zone]");
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    wait_for_walk(&page, "no answer");
    page.wait_for_text("[data-testid=caption]", "zone-c");
    page.click("[data-testid=play]");
    // The topmost target is the edge of a zone’s area.
    let zone = points_over(&page, "target")[0];
    send_mouse(&page, "mousePressed", zone);
    send_mouse(&page, "mouseReleased", zone);
    page.wait_for_text("[data-testid=menu]", "Cut it off");
    page.assert_console_is_clean();
}

#[test]
fn a_scenario_is_chosen_from_its_group_and_shows_which_streams_moved() {
    let site = Site::start();
    let page = open_six(&site, Screen::DESKTOP);
    page.choose_scenario("scale-3-to-6");
    wait_for_cluster(&page, "3 ingesters");
    assert_eq!(page.count("[data-testid=moved-streams]"), 0);
    page.press("End");
    page.click("[data-testid=moved-streams]");
    page.wait_until("the cloud in place of the stream", |page| page.count(".lab-stream.gone") == 1);
    page.assert_console_is_clean();
}
