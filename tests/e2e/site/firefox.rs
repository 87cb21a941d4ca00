//! What readers do most, in the other engine. Each is tested closely in Chromium elsewhere.

use serde_json::json;

use crate::page::Page;
use crate::server::Site;

const FAST_JOIN: &str = include_str!("../../../public/samples/doctor/fast-join.log");

#[test]
fn figures_run_can_be_broken_and_follow_a_lesson() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    page.sees("ringside-figure >> .figure-verdicts", "pushes work");
    page.click("ringside-figure >> [data-action=kill]");
    page.sees("ringside-figure >> .figure-verdicts", "2 of 3 copies, no spare");
    page.click("ringside-figure >> [data-action=cut]");
    page.sees("ringside-figure >> .figure-sentence", "The network is cut in two.");
    page.go("learn/what-can-i-lose.html");
    page.sees("ringside-figure >> .figure-sentence", "ingester-3 was killed");
    page.click("#and-a-second-one label");
    page.click("#and-a-second-one button");
    page.sees("#and-a-second-one .right", "All of them fail");
    page.go("learn/index.html");
    page.fill("#search", "too many unhealthy instances");
    page.sees("#found", "too many unhealthy instances");
}

#[test]
fn the_simulator_plays_kills_goes_back_and_shares() {
    let site = Site::start();
    let page = Page::open_in_firefox(&format!("{}#/simulate?scenario=healthy-3&t=1m", site.address));
    page.sees("[data-testid=verdict-0]", "pushes work");
    page.click("[data-testid=open-log]");
    page.click("[data-testid=show-nodes]");
    page.click("[data-testid=node-row]");
    page.press("k");
    page.sees("[data-testid=verdict-0]", "2 of 3 copies, no spare");
    page.press("u");
    page.sees("[data-testid=verdict-0]", "pushes work");
    page.click("[data-testid=play]");
    let now = |page: &Page| page.text("[data-testid=now]");
    let before = now(&page);
    page.wait_until("time passes", |page| now(page) != before);
}

#[test]
fn rings_logs_and_configurations_are_read() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    page.go("#/cluster?sample=three-healthy");
    page.sees("#verdict-headline", "3");
    page.fill("#trace-labels", "{app=\"api\"}");
    page.sees("#trace-write[data-outcome=ok]", "3");
    page.click("#zoom-in");
    page.wait_until("the picture is closer", |page| {
        page.eval("return !document.querySelector('#zoom-reset').disabled", &[]) == true
    });
    page.click("#start-over");
    page.sees("#application h1", "?");
    page.eval("const field = document.querySelector('#given'); field.value = arguments[0]; field.dispatchEvent(new Event('input', { bubbles: true }))", &[json!(FAST_JOIN)]);
    page.click("#take");
    page.sees("#verdict-headline", "join");
    page.click("#theme-switch");
    assert_eq!(page.eval("return document.documentElement.dataset.theme", &[]), "dark");
}
