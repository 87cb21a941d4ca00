//! Checks every page with axe-core, in the light and the dark theme.

use super::screens::{ROUTES, open_route, screens_for};
use crate::doctor::reader::WAIT_FOR_PAINT_SCRIPT;
use crate::page::{Page, Screen};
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
                page.eval("return document.querySelector('main h1') !== null", &[]) == true
            });
            assert_no_violation(&page, &format!("{route} {screen:?}"));
        }
    }
}

/// Fails if axe-core finds a violation in the page's current state.
#[track_caller]
pub(crate) fn assert_no_violation(page: &Page, context: &str) {
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    page.eval(AXE_SCRIPT, &[]);
    let violations = page.eval(VIOLATIONS_SCRIPT, &[]);
    let violations = violations.as_array().cloned().unwrap_or_default();
    let lines: Vec<_> = violations.iter().filter_map(|line| line.as_str()).collect();
    assert!(lines.is_empty(), "{context}:\n{}", lines.join("\n"));
}
