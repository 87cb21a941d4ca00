//! Tests the panels around the simulator's diagram: logs, and the comparison with a second run.

use super::controls::SimulatorPage;
use crate::page::Screen;
use crate::server::Site;

#[test]
fn an_outage_is_compared_with_and_without_a_setting() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=zone-outage&t=30s", Screen::DESKTOP);
    page.wait_until("it is there", |page| page.cursor_secs() >= 30.0);
    page.choose_from_more("side-settings");
    page.click("[data-testid=field-zone_awareness_enabled] input");
    page.click("[data-testid=compare-change]");
    page.wait_until("two rings", |page| page.count("[data-testid^=pane-cluster] canvas") == 2);
    page.wait_until("both are there", |page| page.cursor_secs() >= 30.0);
    let titles = ["title", "title-other"].map(|name| page.text(&format!("[data-testid={name}] h2")));
    assert_eq!(titles, ["Zone awareness off", "Zone awareness on"]);
    page.wait_for_text("[data-testid=other-verdict-0]", "Pushes work");
    page.wait_for_text("[data-testid=difference]", "rests on one run");
    assert_eq!(page.count("[data-testid=difference] .lane"), 6);
    page.assert_console_is_clean();
}

#[test]
fn log_shows_the_current_line_and_fills_its_box_with_whole_lines() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m", Screen::DESKTOP);
    page.wait_until("it is there", |page| page.cursor_secs() >= 60.0);
    page.click("[data-testid=tab-log]");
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
