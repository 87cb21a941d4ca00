//! Tests a drill from the alert to the result of the first step.

use crate::page::{Page, Screen};
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

#[test]
fn user_investigates_acts_and_sees_the_result() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.navigate("#/drill?v=1&level=1&seed=3,2");
    page.wait_for_text("#drill-title", "fail");
    page.wait_for_text(".drill-graph", "Failed queries");
    // WebDriver would only scroll the button to the edge of the window, where the drill's question covers it.
    page.eval("document.querySelector('.drill-seen .chip').scrollIntoView({ block: 'center' })", &[]);
    page.click(".drill-seen .chip");
    page.wait_for_text("#drill-ring", "UNHEALTHY");
    page.click("[data-call=Act]");
    page.click(".drill-deeds label:nth-of-type(2)");
    let entry = page.text(".drill-deeds option:nth-child(2)");
    page.select_option(".drill-deeds select", &entry);
    page.click(".drill-deeds .primary");
    page.wait_for_text("#drill-title.drill-right", "Right");
    page.wait_for_text(".drill-strips", "Restart all pods");
    page.wait_for_text("#drill-lines", "log lines");
    assert_eq!((page.count(".drill-ring svg"), page.count("#drill-lesson[href$='#scaling-down']")), (1, 1));
    assert_no_violation(&page, "the result of a drill");
    // After a visit to the simulator, the drill keeps its state.
    page.click(".drill-onward a[href^='#/simulate']");
    page.wait_for_text("[data-testid=now]", ":");
    page.eval("history.back()", &[]);
    page.wait_for_text("#drill-title.drill-right", "Right");
    // The next drill opens at once, and this one is still marked as done when the user returns.
    page.click("#drill-next");
    page.wait_until("the second drill", |page| page.text(".drill-top [aria-current=step]") == "2");
    page.click("[data-call]:not([data-call=Act])");
    page.wait_for_text("#drill-score", " of 2 well");
    page.navigate("");
    page.navigate("#/drill?v=1&level=1&seed=3,2");
    page.wait_until("the first one is done", |page| page.text(".drill-top .well") == "1");
    page.navigate("#/drill?level=9");
    page.wait_for_text("#drill-problem", "use 1, 2 or 3");
    page.assert_console_is_clean();
}

#[test]
fn an_answer_keeps_the_progress_that_another_tab_has_saved() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let open = |seed| {
        page.navigate(&format!("#/drill?v=1&level=1&seed={seed}"));
        page.reload();
        page.wait_until("the drill", |page| page.count("[data-call]") > 0);
    };
    let finish = || {
        page.click("[data-call]:not([data-call=Act])");
        page.wait_until("the result", |page| page.count(".drill-right, .drill-wrong") > 0);
    };
    open(2);
    finish();
    let other = page.eval(
        "const saved = localStorage.getItem('ringside-drills'); localStorage.clear(); return saved",
        &[],
    );

    open(3);
    page.eval("localStorage.setItem('ringside-drills', arguments[0])", &[other]);
    finish();

    page.navigate("#/drill?v=1&level=1&seed=3,2");
    page.reload();
    page.wait_until("both drills are done", |page| page.count(".drill-top :is(.well, .wrong)") == 2);
}

#[test]
fn an_answer_counts_even_if_the_reader_leaves_at_once() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "#/drill?v=1&level=1&seed=2", Screen::DESKTOP);
    page.wait_until("the drill", |page| page.count("[data-call]") > 0);

    page.eval(
        "document.querySelector('[data-call]:not([data-call=Act])').click(); location.hash = '#/'",
        &[],
    );
    page.wait_until("the home page", |page| page.count(".drill-top") == 0);

    page.navigate("#/drill?v=1&level=1&seed=3,2");
    page.wait_until("that drill is done", |page| page.count(".drill-top :is(.well, .wrong)") == 1);
}
