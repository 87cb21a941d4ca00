//! What if: the answer is there at once, follows the knobs, and is the same as on the command line.

use ringside::whatif::{Asked, QUESTIONS};
use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{Reply, Site, host};

/// Moves a slider or chooses a value.
fn turn(page: &Page, name: &str, value: &str) {
    let script = "const field = document.querySelector('#knobs').elements[arguments[0]];
        field.value = arguments[1];
        // A group of buttons is no element.
        (field.dispatchEvent ? field : document.querySelector('#knobs')).dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(script, &[json!(name), json!(value)]);
}

fn asks_and_answers(page: &Page) {
    page.sees("#headline", "Lose 2 of 10 ingesters, and every query for recent logs fails.");
    turn(page, "ingesters", "30");
    page.sees("#headline", "Lose 2 of 30 ingesters");
    turn(page, "lost", "1");
    page.sees("#headline", "Lose 1 of 30 ingesters, and nothing fails.");
    // The address has it all.
    page.eval("window.isOld = true; location.reload()", &[]);
    page.wait_until("the page is new", |page| page.eval("return !window.isOld", &[]) == true);
    page.sees("#headline", "Lose 1 of 30 ingesters, and nothing fails.");
    turn(page, "lost", "2");
    page.sees("#headline", "Lose 2 of 30");
    page.click("#watch");
    page.sees("[data-testid=verdict-1]", "queries fail");
}

#[test]
fn the_answer_is_there_before_any_program_and_follows_the_knobs() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESK);
    asks_and_answers(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_same_in_firefox() {
    let site = Site::start();
    asks_and_answers(&Page::open_in_firefox(&format!("{}whatif/lose-ingesters.html", site.address)));
}

#[test]
fn every_question_gives_the_same_numbers_as_the_command_line() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    for question in QUESTIONS {
        page.go(&format!("whatif/{}.html", question.name));
        page.click("#numbers summary");
        page.eval(
            "URL.createObjectURL = blob => (blob.text().then(text => (window.saved = text)), '#')",
            &[],
        );
        page.click("#files [value=csv]");
        // Hundreds of runs may take long, as long as they go on.
        let progress = |page: &Page| {
            page.eval("return !!window.saved || document.querySelector('#progress').textContent", &[])
        };
        let mut before = progress(&page);
        while before != true {
            page.wait_until("another run, or the file", |page| progress(page) != before);
            before = progress(&page);
        }
        let here = Asked::new(question.name).unwrap().answer().unwrap();
        assert_eq!(page.eval("return window.saved", &[]), here.to_csv(), "{}", question.name);
        assert_eq!(page.text("#headline"), here.headline);
    }
}

#[test]
fn an_answer_stays_to_be_compared_and_its_chart_is_a_file() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESK);
    page.click("#keep");
    turn(&page, "ingesters", "30");
    page.sees("#headline", "Lose 2 of 30 ingesters");
    page.sees("#kept figcaption", "Before: ingesters 10");
    page.sees("#kept figcaption", "Lose 2 of 10 ingesters");
    page.click("#numbers summary");
    page.eval("URL.createObjectURL = blob => (blob.text().then(text => (window.saved = text)), '#')", &[]);
    page.click("#files [value=svg]");
    page.wait_until("the file", |page| page.eval("return !!window.saved", &[]) == true);
    let saved = page.eval("return window.saved", &[]);
    let saved = saved.as_str().unwrap();
    assert!(saved.starts_with("<svg") && !saved.contains("var("), "{saved}");
    page.assert_console_is_clean();
}

#[test]
fn compared_charts_have_the_same_scale() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/replication-factor.html", site.address), Screen::DESK);
    page.click("#keep");
    turn(&page, "down_minutes", "600");
    page.sees("#kept figcaption", "Before:");
    page.wait_until("both have one scale", |page| {
        let ticks = "const ticks = id => [...document.querySelectorAll(`${id} svg:last-child [text-anchor=end]`)].map(one => one.textContent).join();
            return ticks('#chart') === ticks('#kept')";
        page.eval(ticks, &[]) == true
    });
    page.assert_console_is_clean();
}

#[test]
fn a_link_is_taken_as_it_is_or_refused() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go("whatif/lose-ingesters.html?ingesters=8&zones=4");
    page.sees("#headline", "Lose 2 of 8 ingesters in the same zone");
    assert_eq!(page.eval("return document.querySelector('#knobs').elements.zones.value", &[]), "4");
    page.go("whatif/lose-ingesters.html?lost=15");
    page.sees("#refused", "from 0 to 10");
    turn(&page, "lost", "1");
    page.sees("#headline", "Lose 1 of 10 ingesters, and nothing fails.");
    page.go("whatif/lose-ingesters.html?ingester=8");
    page.sees("#refused", "ingester");
    page.assert_console_is_clean();
}

#[test]
fn what_can_t_be_answered_says_why_and_the_page_goes_on() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/custom.html", site.address), Screen::PHONE);
    turn(&page, "values", "0");
    page.sees("#refused", "0 is not allowed");
    turn(&page, "vary", "lifecycler.heartbeat_timeout");
    page.sees("#headline", "eartbeat");
}

#[test]
fn a_worker_that_can_t_be_loaded_is_named_and_tried_again() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    let source = "window.isOffline = true;
        window.Worker = class extends Worker {
            constructor(address, options) { super(isOffline ? 'nothing.js' : address, options); }
        };";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
    page.go("whatif/lose-ingesters.html");
    turn(&page, "ingesters", "30");
    page.sees("#refused", "The simulator didn\u{2019}t start");
    page.eval("isOffline = false", &[]);
    turn(&page, "ingesters", "31");
    page.sees("#headline", "Lose 2 of 31 ingesters");
}

#[test]
fn arrow_keys_on_the_chart_say_the_numbers_of_a_group() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::PHONE);
    page.eval("document.querySelector('#chart').focus()", &[]);
    page.press("ArrowRight");
    page.sees("#group", "ingesters lost: 0 \u{b7} failed queries: 0\u{202f}%");
    page.press("ArrowRight");
    page.press("ArrowRight");
    page.sees("#group", "ingesters lost: 2 \u{b7} failed queries: 100\u{202f}%");
    // Also on a chart that was drawn here.
    turn(&page, "ingesters", "30");
    page.sees("#headline", "Lose 2 of 30 ingesters");
    page.press("ArrowLeft");
    page.sees("#group", "ingesters lost: 10");
    page.assert_console_is_clean();
}

#[test]
fn computing_can_be_stopped_and_the_first_estimate_stays() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/restart.html", site.address), Screen::DESK);
    // Thirty clusters with many ingesters: long enough to be stopped.
    turn(&page, "ingesters", "12");
    page.sees("#method", "First estimate");
    page.click("#stop");
    page.sees("#progress", "first estimate from one run of each point");
    // The knobs go on.
    turn(&page, "ingesters", "3");
    page.sees("#method", "Median of 5 ");
    assert_eq!(page.eval("return document.querySelector('#stop').hidden", &[]), true);
    page.assert_console_is_clean();
}

#[test]
fn the_index_leads_to_every_question_with_its_answer() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.click("#nav-whatif");
    page.sees("h1", "What if");
    page.sees(".questions li:has([href='lose-ingesters.html'])", "Lose 2 of 10 ingesters, and every query");
    page.click(".questions [href='lose-ingesters.html']");
    page.sees(".whatif nav [aria-current]", "I lose ingesters?");
    page.assert_console_is_clean();
}

#[test]
fn a_shared_answer_stands_in_a_page_of_others_with_the_height_it_needs() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESK);
    page.click("#open-share");
    let element = page.eval("return document.querySelector('#share-element').value", &[]);
    let body = format!("<!doctype html><title>Handbook</title><body>{}", element.as_str().unwrap());
    let page = Page::open(
        &host(vec![Reply { path: "/", content_type: "text/html", body, cors: false }]),
        Screen::DESK,
    );
    page.wait_until("the frame has said its height", |page| {
        let height = "return document.querySelector('ringside-answer')?.shadowRoot?.querySelector('iframe').style.height";
        !matches!(page.eval(height, &[]).as_str(), None | Some("700px"))
    });
}
