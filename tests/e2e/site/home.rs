//! Tests the home page: its paste box and its running cluster.

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const CANVAS_DATA_SCRIPT: &str =
    "return document.querySelector('ringside-figure').shadowRoot.querySelector('canvas')?.toDataURL() ?? ''";

fn open_home(site: &Site) -> Page {
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    page
}

#[test]
fn one_button_kills_two_ingesters_and_starts_them_again() {
    const NEXT: &str = "ringside-figure >> [data-action=next]";
    let site = Site::start();
    let page = open_home(&site);
    page.wait_for_text("ringside-figure >> .figure-sentence", "Six simulated ingesters");
    for (action, status) in [
        ("Kill an ingester", "queries work, no spare"),
        ("Kill a second one", "queries fail"),
        ("Start ingester-2", "queries work, no spare"),
        ("Start ingester-5", "pushes work"),
    ] {
        page.wait_for_text(NEXT, action);
        page.click(NEXT);
        page.wait_for_text("ringside-figure >> .figure-verdicts", status);
    }
    page.wait_for_text(NEXT, "Kill an ingester");
    page.assert_console_is_clean();
}

#[test]
fn a_phone_has_the_ring_and_its_button_on_the_first_screen() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.wait_for_text("ringside-figure >> [data-action=next]", "Kill an ingester");
    let script =
        "const canvas = document.querySelector('ringside-figure').shadowRoot.querySelector('canvas');
        return canvas.getBoundingClientRect().bottom <= innerHeight";
    assert_eq!(page.eval(script, &[]), true);
}

#[test]
fn figure_works_with_the_keyboard() {
    let site = Site::start();
    let page = open_home(&site);
    page.eval("document.querySelector('ringside-figure').shadowRoot.querySelector('canvas').focus()", &[]);
    page.press("ArrowRight");
    page.press("Enter");
    page.wait_for_text("ringside-figure >> .figure-sentence", "ingester-0 was killed");
    page.press("Enter");
    page.wait_for_text("ringside-figure >> .figure-sentence", "Six simulated ingesters");
    page.assert_console_is_clean();
}

#[test]
fn cluster_animates_unless_paused_or_motion_is_reduced() {
    let site = Site::start();
    let page = open_home(&site);
    let first_frame = page.eval(CANVAS_DATA_SCRIPT, &[]);
    page.wait_until("something moves", |page| page.eval(CANVAS_DATA_SCRIPT, &[]) != first_frame);
    page.click("ringside-figure >> [data-action=play]");
    page.wait_for_text("ringside-figure >> [data-action=play]", "Play");
    assert_not_animating(&page);
    let features = json!([{ "name": "prefers-reduced-motion", "value": "reduce" }]);
    page.devtools("Emulation.setEmulatedMedia", json!({ "features": features }));
    page.reload();
    page.wait_until("the page starts again", |page| {
        page.eval(
            "return !!document.querySelector('ringside-figure')?.shadowRoot?.querySelector('.figure-chip')",
            &[],
        ) == true
    });
    page.wait_for_text("ringside-figure >> [data-action=play]", "Next event");
    assert_not_animating(&page);
    page.assert_console_is_clean();
}

#[track_caller]
fn assert_not_animating(page: &Page) {
    let wait_frames_script = "return new Promise(done => {
        let left = 30;
        const next = () => (left -= 1) > 0 ? requestAnimationFrame(next) : done();
        next();
    })";
    page.eval(wait_frames_script, &[]);
    let paused_frame = page.eval(CANVAS_DATA_SCRIPT, &[]);
    assert_ne!(paused_frame, Value::from(""));
    page.eval(wait_frames_script, &[]);
    assert_eq!(page.eval(CANVAS_DATA_SCRIPT, &[]), paused_frame);
}

#[test]
fn pasted_text_is_diagnosed_and_passwords_do_not_leak() {
    let site = Site::start();
    let page = open_home(&site);
    page.fill("#home-paste", "http://bob:s3cret@loki:3100/ring");
    page.click("#home-check");
    page.wait_until("the address is refused", |page| !page.text("#home-refused").is_empty());
    let address = page.eval("return location.href", &[]);
    assert!(!address.as_str().unwrap().contains("s3cret"), "{address}");
    assert!(!page.text("#home-refused").contains("s3cret"));
    page.fill("#home-paste", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.click("#home-check");
    page.wait_for_text("#verdict-headline", "join");
    page.assert_console_is_clean();
}

#[test]
fn the_first_press_of_the_button_checks_a_log_on_a_phone() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.fill("#home-paste", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.click("#home-check");
    page.wait_for_text("#verdict-headline", "join");
}

const FAST_JOIN: &str = "failed to fast-join the memberlist cluster at startup";
const FAST_JOIN_REASON: &str =
    r#"err="fast-join failed to reach minimum required seed nodes: joined 0, required 1""#;

/// Typing a line break would submit the form.
fn check_on_home_page(page: &Page, text: &str) {
    page.navigate("icon.svg");
    page.navigate("");
    page.eval("document.querySelector('#home-paste').value = arguments[0]", &[json!(text)]);
    page.click("#home-check");
}

#[test]
fn one_error_opens_the_same_page_as_one_line_or_as_several() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for text in [
        FAST_JOIN.to_owned(),
        format!("{FAST_JOIN} {FAST_JOIN_REASON}"),
        format!("{FAST_JOIN}\n{FAST_JOIN_REASON}"),
        format!("{FAST_JOIN}\n  {}\n", FAST_JOIN_REASON.replace(" seed", "\nseed")),
        format!("{FAST_JOIN}\n{FAST_JOIN}"),
        FAST_JOIN.replace(" cluster", "\ncluster"),
    ] {
        check_on_home_page(&page, &text);
        page.wait_for_text("main h1", "The error you saw");
    }
}

#[test]
fn different_lines_and_unknown_errors_open_my_cluster() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for text in [
        format!("{FAST_JOIN}\ntoo many unhealthy instances in the ring"),
        format!("{FAST_JOIN}\n{FAST_JOIN_REASON}\njoining memberlist cluster succeeded"),
        "the kettle is empty\nerr=\"no water\"".to_owned(),
    ] {
        check_on_home_page(&page, &text);
        page.wait_until("My cluster has it", |page| page.count("[data-testid=input]") == 1);
    }
}
