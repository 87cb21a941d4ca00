//! Tests the Metrics tab.

use super::controls::SimulatorPage;
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const OUTAGE: &str = "#/simulate?scenario=two-of-three-killed&t=2m&view2=metrics";
const PLOTS: &str = ".metrics-plots";

fn description(page: &SimulatorPage) -> String {
    page.eval("return document.querySelector('.metrics-plots')?.ariaLabel ?? ''", &[])
        .as_str()
        .unwrap()
        .to_owned()
}

#[test]
fn the_panels_are_described_and_the_arrow_keys_move_by_one_scrape() {
    let site = Site::start();
    for screen in [Screen::DESKTOP, Screen::PHONE.dark()] {
        let page = SimulatorPage::open_at(&site.address, OUTAGE, screen);
        page.wait_until("the last scrape", |page| description(page).contains("at 2:00. 1 ACTIVE"));
        page.wait_for_text("[data-testid=blind-spans]", "Requests fail, yet all entries are ACTIVE");
        assert_eq!(page.count(PLOTS), 4);
        assert_no_violation(&page, "the Metrics tab");

        page.focus(PLOTS);
        page.press("ArrowLeft");
        page.wait_until("the scrape before", |page| description(page).contains("at 1:55."));
        page.assert_console_is_clean();
    }
}

#[test]
fn all_four_panels_fit_a_small_laptop_also_after_a_side_panel_was_open() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, OUTAGE, Screen { width: 1366, height: 650, ..Screen::DESKTOP });
    page.wait_until("the panels", |page| page.count(PLOTS) == 4);

    let excess = "const tab = document.querySelector('.metrics'); return tab.scrollHeight - tab.clientHeight";
    assert_eq!(page.eval(excess, &[]), 0);

    let painted_width =
        |page: &SimulatorPage| page.eval("return document.querySelector('.metrics-plots').width", &[]);
    let full_width = painted_width(&page);
    page.click("[data-testid=side-more]");
    page.wait_until("the panels are narrower", |page| painted_width(page) != full_width);
    page.click("[data-testid=side-more]");
    page.wait_until("they are wide again", |page| painted_width(page) == full_width);
    assert_eq!(page.eval(excess, &[]), 0);
}
