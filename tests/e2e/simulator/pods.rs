//! Tests the Pods tab.

use super::controls::SimulatorPage;
use super::own_cluster::wait_for_cluster;
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const THREE_PODS: &str = "#/simulate?scenario=follow-a-log-line&t=5s&view2=pods";
const POPOVER: &str = ".pods-popover";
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
        page.wait_until("the cards", |page| page.count("[id^=pod-card]") == 3);
        page.wait_for_text(SUMMARY, "A push through loki-0 succeeds (3 of 3");
        page.focus("#pod-card-1");
        let name = focused_name(&page);
        assert!(name.starts_with("loki-1, Ready, ingester ACTIVE, push: answered"), "{name}");
        page.press("Enter");
        page.wait_for_text(SUMMARY, "A push through loki-1 succeeds");
        page.wait_until("the focus is in the popover", |page| page.is_focus_in(POPOVER));
        assert_eq!(page.text(POPOVER).contains("Lose its disk"), screen.width < 600);
        assert_no_violation(&page, "a pod's popover");
        page.press("Enter");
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

#[test]
fn escape_closes_a_popover_or_the_details_and_returns_the_focus_to_the_pod() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, THREE_PODS, Screen::DESKTOP);
    for panel in [POPOVER, "[data-testid=inspector]"] {
        page.click("#pod-card-2");
        if panel != POPOVER {
            page.click("[data-testid=pod-details]");
        }
        page.wait_for_text(panel, "loki-2");
        page.press("Escape");
        page.wait_until("it is closed", |page| page.count(panel) == 0 && page.is_focus_in("#pod-card-2"));
    }
    page.assert_console_is_clean();
}

#[test]
fn a_disk_and_the_store_offer_their_faults_and_then_their_repairs() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, THREE_PODS, Screen::DESKTOP);
    for (part, fault, repair) in
        [("#pod-disk-0", "Disk full", "Free the disk"), ("#object-store", "store is down", "Bring it back")]
    {
        page.click(part);
        page.click(".pods-popover button");
        page.wait_for_text(".pods-images", fault);
        page.click(part);
        page.wait_for_text(POPOVER, repair);
        page.click(".pods-popover button");
        page.wait_until("the repair", |page| !page.text(".pods-images").contains(fault));
    }
    page.assert_console_is_clean();
}

#[test]
fn the_store_is_in_sight_on_any_screen_with_its_button_on_it() {
    /// Returns the store's width if a click on its label would open its popover.
    const STORE_WIDTH: &str = "const label = [...document.querySelectorAll('.pods-images text')].find(text => text.textContent === 'Object store');
        const box = label?.getBoundingClientRect();
        const hit = box && document.elementFromPoint(box.left, box.bottom);
        return hit?.id === 'object-store' ? hit.offsetWidth : 0";

    let site = Site::start();
    for (width, height, min_store_width) in [(1366, 650, 1), (390, 844, 1), (1920, 1080, 600)] {
        let page =
            SimulatorPage::open_at(&site.address, THREE_PODS, Screen { width, height, ..Screen::DESKTOP });
        page.wait_until("the store", |page| page.eval(STORE_WIDTH, &[]).as_u64() >= Some(min_store_width));
    }
}

#[test]
fn following_a_log_line_draws_while_it_plays_but_not_while_paused_or_hidden() {
    const COUNT_CHANGES: &str = "window.images = document.querySelector('.pods-images') ?? window.images;
        let changes = 0;
        new MutationObserver(() => changes++).observe(images, { childList: true, subtree: true });
        const frames = async count => { while (count--) await new Promise(requestAnimationFrame) };
        return frames(3).then(() => changes = 0).then(() => frames(20)).then(() => changes)";

    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=follow-a-log-line", Screen::DESKTOP);
    page.wait_for_text(SUMMARY, "loki-2 has 30 min of lines in memory");
    page.wait_until("motion", |page| page.eval(COUNT_CHANGES, &[]).as_u64() > Some(10));

    page.click("[data-testid=play]");
    assert_eq!(page.eval(COUNT_CHANGES, &[]), 0);
    page.click("[data-testid=tab-ring]");
    page.click("[data-testid=play]");
    assert_eq!(page.eval(COUNT_CHANGES, &[]), 0);
    page.assert_console_is_clean();
}

#[test]
fn the_one_pod_of_what_if_has_no_store_and_loses_every_line_with_its_disk() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate?panel=cluster", Screen::DESKTOP);
    page.click(".lab-clusters button");
    wait_for_cluster(&page, "One pod");
    page.wait_for_text("[data-testid=suggestion-0]", "Lose its disk");
    page.click("[data-testid=suggestion-0]");
    page.wait_for_text(SUMMARY, "All stored logs are lost");
    assert!(!page.text(SUMMARY).contains("are flushed"));
    assert_eq!(page.count("#object-store"), 0);
    assert_eq!(
        page.eval("return document.querySelector('[data-testid=fault-cut]').checkVisibility()", &[]),
        false
    );
    page.assert_console_is_clean();
}
