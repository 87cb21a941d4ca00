//! Tests the Pods tab.

use super::controls::SimulatorPage;
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const SUMMARY: &str = "[data-testid=pods-summary]";

fn focused_name(page: &SimulatorPage) -> String {
    page.eval("return document.activeElement.ariaLabel ?? ''", &[]).as_str().unwrap().to_owned()
}

#[test]
fn cards_work_by_keyboard_and_are_named_with_their_state() {
    let site = Site::start();
    for screen in [Screen::DESKTOP, Screen::PHONE.dark()] {
        let page =
            SimulatorPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m&view2=pods", screen);
        page.wait_until("the cards", |page| page.count(".pods-card") == 3);
        page.wait_for_text(SUMMARY, "A push through loki-0 succeeds (3 of 3");
        page.eval("document.querySelector('[data-testid=pods-send]').focus()", &[]);
        page.press("Tab");
        page.press("Tab");
        let name = focused_name(&page);
        assert!(name.starts_with("loki-1, Ready, ingester ACTIVE, push: answered"), "{name}");
        page.press("Enter");
        page.wait_for_text(SUMMARY, "A push through loki-1 succeeds");
        assert_eq!(page.count(".pods-card[aria-pressed=true]:focus"), 1);
        page.press("k");
        page.wait_until("the new name", |page| {
            focused_name(page) == "loki-1, Killed, still ACTIVE, push: failed, query: failed"
        });
        page.wait_for_text(SUMMARY, "no spare");
        assert_no_violation(&page, "the Pods tab");
        page.assert_console_is_clean();
    }
}

#[test]
fn simple_scalable_opens_on_its_pods_unless_a_link_has_a_time() {
    let site = Site::start();
    for (time, tab) in [("", "pods"), ("&t=1m", "ring")] {
        let route = format!("#/simulate?scenario=simple-scalable{time}");
        let page = SimulatorPage::open_at(&site.address, &route, Screen::DESKTOP);
        page.wait_until(tab, |page| page.count(&format!("[data-testid=tab-{tab}][aria-pressed=true]")) == 1);
    }
}
