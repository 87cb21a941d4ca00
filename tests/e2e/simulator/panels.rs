//! Tests the panels around the simulator's diagram: verdicts, logs, and the comparison with a second run.

use super::controls::SimulatorPage;
use crate::doctor::reader::from_json;
use crate::page::Screen;
use crate::server::Site;

#[test]
fn verdict_explanation_opens_below_it_and_closes_on_escape_or_outside_click() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=second-ghost&t=2m", Screen::DESKTOP);
    let close_actions: [fn(&SimulatorPage); 3] = [
        |page| page.press("Escape"),
        |page| page.click("[data-testid=explained] .lab-shut"),
        |page| page.click("[data-testid=pane-cluster] canvas"),
    ];
    for close in close_actions {
        page.click("[data-testid=verdict-1]");
        page.wait_until("the explanation", |page| page.count("[data-testid=explained] p") == 1);
        let gap_script = "const [chip, panel] = ['verdict-1', 'explained'].map(
                name => document.querySelector(`[data-testid=${name}]`).getBoundingClientRect());
            return panel.top - chip.bottom";
        let gap: f64 = from_json(page.eval(gap_script, &[]));
        assert!((0.0..=8.0).contains(&gap), "{gap} pixels below");
        close(&page);
        page.wait_until("it is closed", |page| page.count("[data-testid=explained]") == 0);
    }
    page.assert_console_is_clean();
}

#[test]
fn three_clicks_compare_an_outage_with_and_without_a_setting() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=zone-outage&t=30s", Screen::DESKTOP);
    page.wait_until("it is there", |page| page.cursor_secs() >= 30.0);
    page.click("[data-testid=side-settings]");
    page.click("[data-testid=field-zone_awareness_enabled] input");
    page.click("[data-testid=compare-change]");
    page.wait_until("two rings", |page| page.count("[data-testid^=pane-cluster] canvas") == 2);
    page.wait_until("both are there", |page| page.cursor_secs() >= 30.0);
    let titles = ["title", "title-other"].map(|name| page.text(&format!("[data-testid={name}] h2")));
    assert_eq!(titles, ["Zone awareness off", "Zone awareness on"]);
    page.wait_for_text("[data-testid=other-verdict-0]", "pushes work");
    page.assert_console_is_clean();
}

#[test]
fn log_shows_the_current_line_and_fills_its_box_with_whole_lines() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m", Screen::DESKTOP);
    page.wait_until("it is there", |page| page.cursor_secs() >= 60.0);
    page.click("[data-testid=open-log]");
    let layout_script = "const list = document.querySelector('[data-testid=log-lines]');
        const [box, present, last] = [list, list.querySelector('.present'), list.lastElementChild].map(one => one?.getBoundingClientRect());
        return !!present && present.top >= box.top && present.bottom <= box.bottom + 1
            && last.bottom >= box.bottom - 4 && list.scrollWidth <= list.clientWidth";
    for seconds in [60.0, 10.0] {
        page.scrub_to(seconds);
        page.wait_until("the present line is in a full box", |page| page.eval(layout_script, &[]) == true);
    }
    page.assert_console_is_clean();
}
