//! Checks every page with axe-core, in the light and the dark theme.

use serde_json::json;

use super::screens::{ROUTES, open_route, screens_for};
use crate::doctor::reader::{WAIT_FOR_PAINT_SCRIPT, from_json};
use crate::page::{FINISH_COLOUR_FADES_SCRIPT, Page, Screen};
use crate::server::Site;

const AXE_SCRIPT: &str = include_str!("../../fixtures/axe/axe.min.js");

/// A script that returns one line for each element that violates a rule.
const VIOLATIONS_SCRIPT: &str = "
    return axe.run(document, { resultTypes: ['violations'] }).then(found => found.violations.flatMap(
        rule => rule.nodes.map(node => `${rule.id}: ${node.target.join(' ')}: ${node.failureSummary}`)))";

#[test]
fn axe_finds_no_violation_on_any_page_in_light_and_dark() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (index, (route, _)) in ROUTES.into_iter().enumerate() {
        for screen in screens_for(index) {
            page.set_screen(screen);
            open_route(&page, route);
            page.wait_until("there is a page", |page| {
                page.eval("return [...document.querySelectorAll('main h1')].some(it => it.checkVisibility({ visibilityProperty: true }))", &[]) == true
            });
            assert_no_violation(&page, &format!("{route} {screen:?}"));
        }
    }
}

#[test]
fn a_theme_that_is_still_fading_in_is_judged_by_its_final_colours() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/index.html", site.address), Screen::DESKTOP);
    // Holds every fade at its start, where links still have the light theme's colour on the dark background.
    page.devtools("Animation.setPlaybackRate", json!({ "playbackRate": 0 }));

    page.set_screen(Screen::DESKTOP.dark());
    assert_no_violation(&page, "the dark theme");

    let fade_to_grey = "const { style } = document.querySelector('main h1');
        Object.assign(style, { transition: 'color 1s', color: '#333' })";
    page.eval(fade_to_grey, &[]);
    let violations = find_violations(&page);
    assert!(violations.iter().any(|line| line.starts_with("color-contrast: h1")), "{violations:#?}");
}

/// Fails if axe-core finds a violation in the page's current state.
#[track_caller]
pub(crate) fn assert_no_violation(page: &Page, context: &str) {
    let violations = find_violations(page);
    assert!(violations.is_empty(), "{context}:\n{}", violations.join("\n"));
}

#[track_caller]
fn find_violations(page: &Page) -> Vec<String> {
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    page.eval(AXE_SCRIPT, &[]);
    from_json(page.eval(&format!("{FINISH_COLOUR_FADES_SCRIPT}{VIOLATIONS_SCRIPT}"), &[]))
}
