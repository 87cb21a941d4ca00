//! A fault stops the program. The page says so, and the reader can go on from the moment that was shown last.

use serde_json::json;

use super::controls::LabPage;
use crate::page::{Page, Screen};
use crate::server::Site;

/// Breaks the canvas. Its exception stops the program half-way, and a figure panics at the next call.
const BREAK: &str = "window.drawn = CanvasRenderingContext2D.prototype.stroke;
    CanvasRenderingContext2D.prototype.stroke = CanvasRenderingContext2D.prototype.drawImage";

#[test]
fn the_simulator_says_that_it_has_stopped_and_goes_on_from_the_last_moment() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.scrub(60.0);
    at.click("[data-testid=node-row]");
    at.press("k");
    at.sees_of("loki-0", "down");
    at.eval(BREAK, &[]);
    at.press("o");
    at.sees("#stopped", "Your run isn\u{2019}t lost");
    let link = at.eval("return document.querySelector('#stopped a').href", &[]);
    assert!(link.as_str().unwrap().contains("#/simulate?s="), "{link}");
    at.click("#stopped a");
    at.wait_until("the page is new", |at| at.count("#stopped") == 0 && at.count("[data-testid=now]") == 1);
    at.wait_until("the same moment", |at| (at.now() - 60.0).abs() < 0.002);
    at.eval("document.querySelector('[data-testid=show-nodes]')?.click()", &[]);
    at.sees_of("loki-0", "down");
}

#[test]
fn a_figure_says_that_it_has_stopped_and_goes_on_in_the_same_page() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    let script = "const figure = document.querySelector('ringside-figure');
        for (const [name, value] of Object.entries(arguments[0])) figure.setAttribute(name, value);
        return figure.apply({ kill: { pod: 'loki-1' } })";
    page.eval(script, &[json!({ "scenario": "healthy-3", "t": "1m", "play": "click" })]);
    page.sees("ringside-figure >> .figure-sentence", "loki-1 was killed");
    page.eval(BREAK, &[]);
    page.eval("document.querySelector('ringside-figure').play()", &[]);
    page.eval("return new Promise(done => setTimeout(done, 200))", &[]);
    page.eval("return document.querySelector('ringside-figure').pause().catch(() => {})", &[]);
    page.sees("ringside-figure >> [role=alert]", "a fault");
    page.eval("CanvasRenderingContext2D.prototype.stroke = drawn", &[]);
    page.click("ringside-figure >> [role=alert] button");
    page.sees("ringside-figure >> .figure-sentence", "loki-1 was killed");
}
