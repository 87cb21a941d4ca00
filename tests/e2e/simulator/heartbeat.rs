//! One heartbeat, followed through the cluster.

use crate::page::{Page, Screen};
use crate::server::Site;

const BUTTON: &str = "[data-testid=follow]";
const SPEED: &str = "[data-testid=speed-name]";

/// What a reader meets who comes by a link, follows another one, and ends that.
fn reads(page: &Page) {
    let is_slow = |page: &Page| page.text(SPEED).starts_with("1/");
    page.go("#/simulate?scenario=six-ingesters&t=1m&follow=ingester-2");
    page.sees("[data-testid=caption]", "Time is slowed down.");
    page.wait_until("time is slow", is_slow);
    page.sees("[data-testid=caption]", "All 6 have heard it, ");
    page.wait_until("time is no longer slow", |page| !is_slow(page));
    assert_eq!(page.eval("return document.querySelector('[data-testid=play]').ariaLabel", &[]), "Play");
    page.sees(BUTTON, "Stop following");
    page.click(BUTTON);
    page.sees(BUTTON, "Follow one heartbeat");

    page.click("[data-testid=play]");
    page.click(BUTTON);
    page.wait_until("time is slow", is_slow);
    page.press("Escape");
    page.sees(BUTTON, "Follow one heartbeat");
    page.wait_until("time is no longer slow", |page| !is_slow(page));
    assert_eq!(page.eval("return document.querySelector('[data-testid=play]').ariaLabel", &[]), "Pause");

    page.click(BUTTON);
    page.wait_until("time is slow", is_slow);
    page.go("#/simulate?scenario=healthy-3&t=1m");
    page.sees(BUTTON, "Follow one heartbeat");
    page.wait_until("time is no longer slow", |page| !is_slow(page));
}

#[test]
fn a_reader_follows_it_and_time_passes_as_before_afterwards() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    reads(&page);
    page.go("#/simulate?scenario=six-ingesters&t=1m&follow=nobody");
    page.sees("[data-testid=lab-problem]", "There is no nobody whose heartbeat could be followed.");
    page.assert_console_is_clean();
}

#[test]
fn so_does_one_in_firefox() {
    let site = Site::start();
    reads(&Page::open_in_firefox(&site.address));
}

#[test]
fn home_leads_to_one_that_reaches_100_ingesters() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.click("#open-heartbeat");
    page.sees("[data-testid=caption]", "All 100 have heard it, ");
    page.assert_console_is_clean();
}
