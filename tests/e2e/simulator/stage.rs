//! Tests the stage: its room on the screen, the stream that can be handled, zones, and the panels around it.

use serde_json::json;

use super::controls::SimulatorPage;
use crate::doctor::reader::from_json;
use crate::page::Screen;
use crate::server::Site;

const PAUSED_SIX: &str = "#/simulate?scenario=six-ingesters&t=1m";
const WALK: &str = "[data-testid=walk]";
const PANEL_BUTTONS: [&str; 7] = [
    "side-scenario",
    "side-settings",
    "side-commands",
    "side-more",
    "open-beliefs",
    "open-log",
    "open-charts",
];

fn open_six(site: &Site, screen: Screen) -> SimulatorPage {
    let page = SimulatorPage::open_at(&site.address, PAUSED_SIX, screen);
    page.wait_for_text(WALK, "{app=\"blog\"}");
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

/// The band’s diameter: how far its colours reach along the canvas’s middle column.
fn ring_diameter(page: &SimulatorPage) -> f64 {
    let script = "const canvas = document.querySelector('[data-testid=pane-cluster] canvas');
        const copy = new OffscreenCanvas(1, canvas.height).getContext('2d');
        copy.drawImage(canvas, -Math.round(canvas.width / 2), 0);
        const { data } = copy.getImageData(0, 0, 1, canvas.height);
        const rows = [...Array(canvas.height).keys()].filter(row => {
            const colour = data.slice(row * 4, row * 4 + 3);
            return Math.max(...colour) - Math.min(...colour) > 36;
        });
        return rows.length ? (rows.at(-1) - rows[0] + 1) / devicePixelRatio : 0";
    from_json(page.eval(script, &[]))
}

/// The header's search and its link to the drills come on top of these.
#[test]
fn the_first_screen_has_at_most_22_controls_and_a_ring_of_560_pixels() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    page.wait_for_text(WALK, "ingester-");
    let script = "return [...document.querySelectorAll('a[href], button, input, select, summary, canvas')]
        .filter(one => !one.matches('#nav-drill, #search'))
        .filter(one => { const { width, bottom } = one.getBoundingClientRect(); return width > 1 && bottom > 0; })
        .map(one => one.dataset.testid ?? one.textContent)";
    let controls: Vec<String> = from_json(page.eval(script, &[]));
    assert!(controls.len() <= 22, "{controls:?}");
    page.wait_until("a large ring", |page| ring_diameter(page) >= 560.0);
}

#[test]
fn no_panel_shrinks_the_ring_below_320_pixels_and_escape_closes_each() {
    let site = Site::start();
    let page = open_six(&site, Screen { width: 1280, height: 720, ..Screen::DESKTOP });
    for button in PANEL_BUTTONS {
        page.click(&format!("[data-testid={button}]"));
        page.wait_until("the panel has the focus", |page| page.is_focus_in(".lab-panel"));
        page.wait_until(&format!("a ring beside {button}"), |page| ring_diameter(page) >= 320.0);
        page.press("Escape");
        page.wait_until("the focus is back", |page| page.focused_test_id() == button);
        assert_eq!(page.count(".lab-panel:not([hidden])"), 0);
    }
    page.assert_console_is_clean();
}

#[test]
fn on_a_phone_every_panel_is_a_sheet_at_the_bottom_with_a_button_that_closes_it() {
    let site = Site::start();
    let page = open_six(&site, Screen::PHONE);
    for button in PANEL_BUTTONS.into_iter().chain(["until"]) {
        let sheet = if button == "until" { ".lab-popover" } else { ".lab-panel:not([hidden])" };
        page.click(&format!("[data-testid={button}]"));
        page.wait_until("a sheet", |page| page.count(sheet) == 1);
        let [left, top, right, bottom] = bounds(&page, sheet);
        assert_eq!([left, right, bottom], [0.0, 390.0, 844.0], "{button}");
        assert!((150.0..700.0).contains(&top), "{button} begins at {top}");
        page.click(&format!("{sheet} .lab-shut"));
        page.wait_until("it is closed", |page| page.count(sheet) == 0);
    }
    page.assert_console_is_clean();
}

#[test]
fn typing_labels_shows_who_keeps_that_stream_and_escape_takes_them_back() {
    let site = Site::start();
    let page = open_six(&site, Screen::DESKTOP);
    let (field, blog_walk) = ("[data-testid=stream]", page.text(WALK));
    page.click(field);
    page.type_into(field, "{app=\"api\"}");
    page.wait_for_text(WALK, "{app=\"api\"}");
    let replicas = "return [...document.querySelectorAll('[data-testid=walk] li:not(.skipped) b')].map(one => one.innerText)";
    assert_eq!(page.eval(replicas, &[]), json!(["ingester-4", "ingester-3", "ingester-1"]));
    page.type_into(field, "=");
    page.press("Enter");
    page.wait_for_text("#lab-stream-help", "Labels look like");
    page.press("Escape");
    page.wait_until("the first stream", |page| page.text(WALK) == blog_walk);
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
    page.wait_for_text(WALK, "clockwise from 2,1");
    send_mouse(&page, "mouseReleased", just_past_six_oclock);
    let dragged_walk = page.text(WALK);
    assert!(!dragged_walk.contains("app="), "{dragged_walk}");
    assert_eq!(page.count("[data-testid=undo]"), 0, "the drag has cut nothing");
    page.focus("[data-testid=stream]");
    page.press("ArrowDown");
    page.wait_until("the next slice", |page| page.text(WALK) != dragged_walk);
    page.assert_console_is_clean();
}

#[test]
fn five_clicks_build_twelve_ingesters_in_three_zones_and_lose_one() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    for button in ["side-settings", "own-preset-12", "own-start"] {
        page.click(&format!("[data-testid={button}]"));
    }
    page.wait_for_text(WALK, "zone-c");
    page.click("[data-testid=play]");
    // The topmost target is the edge of a zone’s area.
    let zone = points_over(&page, "target")[0];
    send_mouse(&page, "mousePressed", zone);
    send_mouse(&page, "mouseReleased", zone);
    for action in ["Lose the zone", "Cut it off", "Restart it"] {
        page.wait_for_text("[data-testid=menu]", action);
    }
    page.click("[data-testid=menu] [data-testid=menu-item-g]");
    page.wait_for_text("[data-testid=verdict-1]", "queries work, no spare");
    page.wait_for_text(WALK, "no answer");
    page.wait_for_text("[data-testid=caption]", "All 4 ingesters in zone-");
    page.assert_console_is_clean();
}

#[test]
fn a_scenario_is_chosen_from_its_group_and_shows_which_streams_moved() {
    let site = Site::start();
    let page = open_six(&site, Screen::DESKTOP);
    page.choose_scenario("scale-3-to-6");
    page.wait_for_text("[data-testid=side-settings]", "3 ingesters");
    assert_eq!(page.count("[data-testid=moved-streams]"), 0);
    page.press("End");
    page.click("[data-testid=moved-streams]");
    page.wait_until("the cloud in place of the stream", |page| page.count(".lab-stream.gone") == 1);
    page.assert_console_is_clean();
}
