//! The first page: a question, its answer, and a cluster that runs.

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const PICTURE: &str =
    "return document.querySelector('ringside-figure').shadowRoot.querySelector('canvas')?.toDataURL() ?? ''";

fn open(site: &Site) -> Page {
    let page = Page::open(&site.address, Screen::DESK);
    page.sees("ringside-figure >> .figure-verdicts", "pushes work");
    page
}

#[test]
fn a_reader_kills_an_ingester_and_sees_what_it_means() {
    let site = Site::start();
    let page = open(&site);
    page.sees("ringside-figure >> .figure-sentence", "6 ingesters, simulated on this page.");
    page.click("ringside-figure >> [data-action=kill]");
    page.sees("ringside-figure >> .figure-verdicts", "2 of 3 copies, no spare");
    page.sees("ringside-figure >> .figure-verdicts", "queries work, no spare");
    page.sees("ringside-figure >> .figure-sentence", "The ring still shows it as ACTIVE for another");
    page.sees("ringside-figure >> [data-action=kill]", "Start ingester-");
    page.click("ringside-figure >> [data-action=kill]");
    page.sees("ringside-figure >> .figure-verdicts", "pushes work");
    page.assert_console_is_clean();
}

#[test]
fn a_cut_network_and_a_followed_heartbeat_say_what_goes_on() {
    let site = Site::start();
    let page = open(&site);
    page.click("ringside-figure >> [data-action=cut]");
    page.sees("ringside-figure >> .figure-sentence", "The network is cut in two.");
    page.click("ringside-figure >> [data-action=cut]");
    page.sees("ringside-figure >> .figure-sentence", "6 ingesters");
    page.click("ringside-figure >> [data-action=follow]");
    page.sees("ringside-figure >> .figure-sentence", "All 6 have heard it, ");
    page.click("ringside-figure >> [data-action=follow]");
    page.sees("ringside-figure >> [data-action=follow]", "Follow one heartbeat");
    page.assert_console_is_clean();
}

#[test]
fn the_figure_is_worked_by_keyboard() {
    let site = Site::start();
    let page = open(&site);
    page.eval("document.querySelector('ringside-figure').shadowRoot.querySelector('canvas').focus()", &[]);
    page.press("ArrowRight");
    page.press("Enter");
    page.sees("ringside-figure >> .figure-sentence", "ingester-0 was killed");
    page.press("Enter");
    page.sees("ringside-figure >> .figure-sentence", "6 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn the_cluster_moves_unless_the_reader_pauses_it_or_wants_less_motion() {
    let site = Site::start();
    let page = open(&site);
    let moving = page.eval(PICTURE, &[]);
    page.wait_until("something moves", |page| page.eval(PICTURE, &[]) != moving);
    page.click("ringside-figure >> [data-action=play]");
    page.sees("ringside-figure >> [data-action=play]", "Play");
    stands_still(&page);
    let features = json!([{ "name": "prefers-reduced-motion", "value": "reduce" }]);
    page.devtools("Emulation.setEmulatedMedia", json!({ "features": features }));
    page.eval("window.__before = true; location.reload()", &[]);
    page.wait_until("the page starts again", |page| {
        page.eval("return !window.__before && !!document.querySelector('ringside-figure')?.shadowRoot?.querySelector('.figure-chip')", &[]) == true
    });
    page.sees("ringside-figure >> [data-action=play]", "Next event");
    stands_still(&page);
    page.assert_console_is_clean();
}

#[track_caller]
fn stands_still(page: &Page) {
    let frames = "return new Promise(done => {
        let left = 30;
        const next = () => (left -= 1) > 0 ? requestAnimationFrame(next) : done();
        next();
    })";
    page.eval(frames, &[]);
    let still = page.eval(PICTURE, &[]);
    assert_ne!(still, Value::from(""));
    page.eval(frames, &[]);
    assert_eq!(page.eval(PICTURE, &[]), still);
}

#[test]
fn what_is_pasted_at_home_is_judged_and_a_password_goes_nowhere() {
    let site = Site::start();
    let page = open(&site);
    page.fill("#home-paste", "http://bob:s3cret@loki:3100/ring");
    page.click("#home-check");
    page.wait_until("the address is refused", |page| !page.text("#home-refused").is_empty());
    let address = page.eval("return location.href", &[]);
    assert!(!address.as_str().unwrap().contains("s3cret"), "{address}");
    assert!(!page.text("#home-refused").contains("s3cret"));
    page.fill("#home-paste", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.click("#home-check");
    page.sees("#verdict-headline", "join");
    page.assert_console_is_clean();
}

#[test]
fn the_first_press_of_the_button_checks_a_log_on_a_phone() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.fill("#home-paste", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.click("#home-check");
    page.sees("#verdict-headline", "join");
}
