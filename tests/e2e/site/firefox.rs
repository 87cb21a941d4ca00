//! Smoke tests of the most common tasks in Firefox. Other files test each of them in detail in Chromium.

use serde_json::json;

use crate::page::Page;
use crate::server::Site;

const FAST_JOIN_LOG: &str = include_str!("../../../public/samples/doctor/fast-join.log");

#[test]
fn figures_accept_faults_and_lessons_and_search_work() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    page.click("ringside-figure >> [data-action=next]");
    page.wait_for_text("ringside-figure >> .figure-verdicts", "2 of 3 copies, no spare");
    page.navigate("learn/what-can-i-lose.html");
    page.wait_for_explainer("#one-at-a-time");
    page.click("#one-at-a-time .predict label");
    page.click("#one-at-a-time .predict button");
    page.wait_for_text("#one-at-a-time .right", "They are lost");
    page.navigate("learn/index.html");
    page.fill("#search", "too many unhealthy instances");
    page.wait_for_text("#search-results", "too many unhealthy instances");
}

#[test]
fn the_simulator_plays_kills_goes_back_and_shares() {
    let site = Site::start();
    let page = Page::open_in_firefox(&format!("{}#/simulate?scenario=healthy-3&t=1m", site.address));
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    page.show_pods();
    page.click("[data-testid=node-row]");
    page.press("k");
    page.wait_for_text("[data-testid=verdict-0]", "no spare");
    page.press("u");
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    page.click("[data-testid=play]");
    let clock_text = |page: &Page| page.text("[data-testid=now]");
    let before = clock_text(&page);
    page.wait_until("time passes", |page| clock_text(page) != before);
}

#[test]
fn rings_logs_and_configurations_are_read() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    page.navigate("#/cluster?sample=three-healthy");
    page.wait_for_text("#verdict-headline", "Looks healthy");
    page.click("#trace-toggle");
    page.fill("#trace-labels", "{app=\"api\"}");
    page.wait_for_text("#trace-write[data-outcome=ok]", "3");
    page.click("#zoom-in");
    page.wait_until("the picture is closer", |page| {
        page.eval("return !document.querySelector('#zoom-reset').disabled", &[]) == true
    });
    page.click("#start-over");
    page.wait_for_text("#application h1", "?");
    page.eval("const field = document.querySelector('#given'); field.value = arguments[0]; field.dispatchEvent(new Event('input', { bubbles: true }))", &[json!(FAST_JOIN_LOG)]);
    page.click("#take");
    page.wait_for_text("#verdict-headline", "join");
    page.click("#theme-switch");
    assert_eq!(page.eval("return document.documentElement.dataset.theme", &[]), "dark");
}
