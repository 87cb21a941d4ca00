//! Tests what Simulate says about log lines, and the controls that hide, lose and restore them.

use ringside_cluster::shape::ClusterShape;
use ringside_simulator::share::RunLink;

use super::controls::SimulatorPage;
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const STATUS: &str = "[data-testid=verdict-2]";

#[test]
fn after_three_kills_one_click_hides_lines_and_another_brings_them_back() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=six-ingesters&t=1m", Screen::DESKTOP);
    page.wait_for_text(STATUS, "Log lines are safe");
    for headline in ["is gone", "2 of 6", "3 of 6"] {
        page.click("[data-testid=fault-kill]");
        page.wait_for_text("[data-testid=caption]", headline);
    }
    page.wait_for_text(STATUS, "No accepted log lines are lost");
    page.click("[data-testid=offer-forget]");
    page.wait_for_text(STATUS, "hidden");
    page.click("[data-testid=tab-copies]");
    page.wait_for_text("[data-testid=copies-caption]", "of hidden");
    page.wait_for_text("[data-testid=copies] svg", "only on its disk");
    assert_no_violation(&page, "hidden log lines");
    page.eval("document.querySelector('[data-testid=copies-stream]').focus()", &[]);
    page.press("ArrowDown");
    page.wait_for_text("[data-testid=copies-caption]", "of sometimes hidden");
    page.click("[data-testid=offer-start]");
    page.wait_for_text(STATUS, "are safe");
    page.wait_for_text("[data-testid=copies-caption]", "are safe");
    page.assert_console_is_clean();
}

#[test]
fn the_only_copy_is_lost_with_its_disk_or_by_a_shutdown_without_volumes() {
    let site = Site::start();
    let mut spec = ClusterShape { replication_factor: 1, ..ClusterShape::new(6, 1) }.scenario().unwrap();
    spec.settings.volumes = false;
    let route = format!("#/simulate?{}&play=1", RunLink::new(spec).to_query_string().unwrap());
    let page = SimulatorPage::open_at(&site.address, &route, Screen::DESKTOP);
    page.show_pods();
    page.click("[data-testid=node-row]");
    for item in ["l", "t"] {
        page.wait_for_text(STATUS, "Log lines are safe");
        page.click("[data-testid=more-actions]");
        // At the panel's lower edge, an item is behind the menu's explanation.
        let item = format!("[data-testid=menu-item-{item}]");
        page.wait_until("the menu", |page| page.count(&item) == 1);
        page.eval("document.querySelector(arguments[0]).focus()", &[item.into()]);
        page.press("Enter");
        page.wait_for_text(STATUS, "Recent log lines are lost");
        page.click("[data-testid=undo]");
    }
    page.assert_console_is_clean();
}

#[test]
fn after_a_replay_of_every_copy_the_status_leads_to_the_exception() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=six-ingesters&t=1m", Screen::DESKTOP);
    for headline in ["is gone", "2 of 6", "3 of 6"] {
        page.click("[data-testid=fault-kill]");
        page.wait_for_text("[data-testid=caption]", headline);
    }
    page.click("[data-testid=offer-start]");
    page.wait_for_text(STATUS, "with one exception");
    page.click(STATUS);
    assert_no_violation(&page, "the exception of a replay");
    page.click("[data-testid=replay-exception]");
    page.wait_for_text("#what-a-wal-replay-can-miss", "What a WAL replay can miss");
}
