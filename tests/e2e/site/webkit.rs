//! The main pages in WebKit. Where it differs from Chromium it raises no error, so these tests measure the layout.

use serde_json::json;

use super::player::{CUT_OFF_SCRIPT, wait_for_step};
use crate::page::{Page, artefact_dir};
use crate::server::{CannedResponse, Site, serve_responses};

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn the_thumbnails_on_the_home_page_stay_beside_their_titles() {
    let site = Site::start();
    let page = Page::open_in_webkit(&site.address);
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    for card in [".home-essays a:first-child", ".home-essays a:last-child"] {
        let thumbnail_end = edge(&page, &format!("{card} svg"), "right");
        let title_start = edge(&page, &format!("{card} strong"), "left");
        assert!(thumbnail_end <= title_start, "{card}: {thumbnail_end} > {title_start}");
    }
    assert_fits_the_window(&page);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn an_embedded_figure_does_not_cover_the_text_after_it() {
    let site = Site::start();
    let body = format!(
        r#"<!doctype html><script type="module" src="{}ringside.js"></script>
        <ringside-figure></ringside-figure><p>The runbook goes on.</p>"#,
        site.address
    );
    let response = CannedResponse { path: "/", content_type: "text/html", body, allows_any_origin: false };
    let page = Page::open_in_webkit(&serve_responses(vec![response]));
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    let figure_end = edge(&page, "ringside-figure >> .figure", "bottom");
    let text_start = edge(&page, "p", "top");
    assert!(figure_end <= text_start, "{figure_end} > {text_start}");
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn dragging_in_the_picture_of_an_essay_selects_nothing() {
    let site = Site::start();
    let page = Page::open_in_webkit(&format!("{}learn/who-keeps-my-logs.html", site.address));
    let scroll = "document.querySelector('.explainer-picture').scrollIntoView({ block: 'center', behavior: 'instant' })";
    page.eval(scroll, &[]);
    page.drag_across(".explainer-picture", 400);
    assert_eq!(page.eval("return getSelection().toString()", &[]), "");
    assert_fits_the_window(&page);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn simulate_and_what_if_answer_and_fit_the_window() {
    let site = Site::start();
    let page = Page::open_in_webkit(&site.address);
    page.navigate("#/simulate?scenario=sigkill-one-of-three&t=2m");
    page.wait_for_text("[data-testid=verdict-0]", "no spare");
    let window_height = page.eval("return innerHeight", &[]).as_f64().unwrap();
    assert!(edge(&page, "#application canvas", "height") > window_height / 3.0);
    assert!(edge(&page, "[data-testid=play]", "bottom") <= window_height);
    assert_fits_the_window(&page);

    page.navigate("whatif/compare.html?ingesters=5&after_ingesters=3");
    page.wait_for_text("#headline", "3 ingesters");
    assert!(edge(&page, "#headline", "bottom") <= edge(&page, "#route", "top"));
    assert_fits_the_window(&page);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn a_push_is_drawn_over_the_pods_that_it_passes() {
    let site = Site::start();
    let page = Page::open_in_webkit(&site.address);
    page.navigate("#/simulate?scenario=follow-a-log-line&t=2m1.5s&view2=pods");
    page.wait_until("the push", |page| page.count(".pods-images > svg circle") > 0);
    for side in ["left", "top", "bottom"] {
        assert_eq!(
            edge(&page, ".pods-images > svg", side),
            edge(&page, ".pods-images div svg", side),
            "{side}"
        );
    }
    assert_fits_the_window(&page);
    page.save_screenshot(&artefact_dir("screenshots").join("pods-webkit.png"));
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn the_tour_fills_the_window_and_nothing_is_cut_off() {
    let site = Site::start();
    let page = Page::open_in_webkit(&format!("{}tour/", site.address));
    for step in [4, 6, 7, 8] {
        page.navigate(&format!("#step={step}"));
        wait_for_step(&page, step);
        assert!(edge(&page, "canvas", "height") > edge(&page, "main", "height") / 2.0);
        assert_eq!(page.eval(CUT_OFF_SCRIPT, &[]), json!([]), "step {step}");
        page.save_screenshot(&artefact_dir("screenshots").join(format!("tour-{step}-webkit.png")));
    }
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn learn_and_a_runbook_fit_the_window_and_a_name_can_be_typed_into_a_command() {
    let site = Site::start();
    let page = Page::open_in_webkit(&site.address);
    for (route, name) in [
        ("learn/", "learn"),
        ("learn/why-do-i-get-429.html", "limits"),
        ("errors/empty-ring.html", "runbook"),
    ] {
        page.navigate(route);
        assert_fits_the_window(&page);
        page.save_screenshot(&artefact_dir("screenshots").join(format!("{name}-webkit.png")));
    }

    page.type_into("[data-name=POD]", "-2");
    page.wait_for_text(".step-cards > li:last-child [data-name=POD]", "-2");
}

/// One field of an element's bounding box. `HOST >> SELECTOR` searches the shadow root of `HOST`.
fn edge(page: &Page, selector: &str, name: &str) -> f64 {
    let script = "const [outer, inner] = arguments[0].split(' >> ');
        const host = document.querySelector(outer);
        return (inner ? host.shadowRoot.querySelector(inner) : host).getBoundingClientRect()[arguments[1]]";
    page.eval(script, &[json!(selector), json!(name)]).as_f64().unwrap()
}

#[track_caller]
fn assert_fits_the_window(page: &Page) {
    let overflow = "const root = document.documentElement; return root.scrollWidth - root.clientWidth";
    assert_eq!(page.eval(overflow, &[]), 0);
}
