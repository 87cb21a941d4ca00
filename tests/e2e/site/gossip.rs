//! Tests the essays on gossip and on log lines, and the space-time diagram on other pages.

use serde_json::json;

use super::accessibility::assert_no_violation;
use crate::page::{Page, Screen};
use crate::server::{Site, fetch_text};

const ESSAY: &str = "learn/how-gossip-spreads.html";
const PROBE: &str = "#a-pod-without-cpu-time";

fn wait_until_figures_run(page: &Page) {
    page.wait_until("the figures run", |page| page.count("figcaption[aria-live=polite]") == 0);
}

fn press_on(page: &Page, selector: &str, key: &str) {
    page.eval("document.querySelector(arguments[0]).focus()", &[json!(selector)]);
    page.press(key);
}

#[test]
fn every_figure_of_the_essay_works_by_keyboard() {
    let site = Site::start();
    let page = Page::open(&format!("{}{ESSAY}", site.address), Screen::DESKTOP);
    press_on(&page, "#the-first-pod details:not(.explainer *) > summary", "Enter");
    wait_until_figures_run(&page);
    for (step, control, key, caption) in [
        ("#two-lists", "button[value=older]", "Enter", "keeps its own row"),
        ("#forget", "[value=running][name=state]", "ArrowRight", "is dead, and has a row"),
        ("#forget", "button[value=forget]", "Enter", "stays forgotten"),
        ("[id='100-ingesters']", "[name=time]", "End", "All 1,000 pods"),
        (PROBE, "[name=time]", "End", "so it is dead"),
        ("[id='100-ingesters']", "[name=pods]", "Home", "All 100 pods"),
        (PROBE, "[value=killed]", "ArrowRight", "is refuted"),
        (PROBE, "[name=time]", "Home", "no other pod knows yet"),
        ("#two-detectors-two-opinions", "[name=timeout]", "Home", "UNHEALTHY"),
        ("#the-first-pod details", "[name=time]", "End", "was harmless"),
        ("#the-first-pod details", "[value=right]", "ArrowRight", "the error is real"),
        ("#the-first-pod details", "[name=line]", "Space", "got no address"),
    ] {
        press_on(&page, &format!("{step} .explainer {control}"), key);
        page.wait_for_text(&format!("{step} figcaption"), caption);
    }
    for screen in [Screen::DESKTOP.dark(), Screen::PHONE] {
        page.set_screen(screen);
        assert_no_violation(&page, ESSAY);
    }
    page.assert_console_is_clean();
}

#[test]
fn the_reader_causes_each_fault_of_the_essay_on_log_lines_by_keyboard_or_reads_it_without_scripts() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/what-can-i-lose.html", site.address), Screen::DESKTOP);
    wait_until_figures_run(&page);
    for (step, control, key, caption) in [
        ("#memory", "[data-play]", "Enter", "took the 11 lines"),
        ("#the-write-ahead-log", "[name=moment]", "End", "but no line"),
        ("#one-is-gone", "[name=sent]", "End", "never catches up"),
        ("#one-at-a-time", "[name=restarted]", "End", "7 lines have no copy"),
        ("#the-index", "[data-play]", "Enter", "closes by itself"),
        ("#without-an-object-store", "[data-play]", "Enter", "All 17 earlier lines are lost"),
    ] {
        press_on(&page, &format!("{step} .explainer {control}"), key);
        page.wait_for_text(&format!("{step} figcaption"), caption);
    }
    assert_no_violation(&page, "the essay on log lines");
    page.assert_console_is_clean();
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    page.reload();
    page.wait_for_text("#memory noscript svg", "11 lost");
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": false }));
}

#[test]
fn the_first_figure_does_not_wait_for_the_engine() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/about.html", site.address), Screen::PHONE);
    page.devtools("Network.enable", json!({}));
    page.devtools(
        "Network.setBlockedURLs",
        json!({ "urls": ["*ringside-experiments*", "*ringside-figure*"] }),
    );
    page.eval("location.href = 'how-gossip-spreads.html'", &[]);
    page.wait_for_text(&format!("{PROBE} .error"), "didn’t load");
    page.wait_for_explainer("#two-lists");
    page.click("#two-lists button[value=older]");
    page.wait_for_text("#two-lists figcaption", "keeps its own row");
}

#[test]
fn an_error_page_draws_the_cause_of_its_line_also_without_scripts() {
    let site = Site::start();
    let address = format!("{}errors/suspect-has-failed-no-acks-received.html", site.address);
    assert!(fetch_text(&address).contains("ping it for me"));
    let page = Page::open(&address, Screen::PHONE);
    wait_until_figures_run(&page);
    page.wait_for_text(".explainer figcaption", "got no ack");
    page.click(".log-lines label:last-of-type input");
    page.wait_for_text(".explainer figcaption", "no refutation came");
    page.assert_console_is_clean();
}

#[test]
fn a_figure_in_a_runbook_works_once_a_link_has_opened_its_row() {
    const ROW: &str = "#an-entry-that-is-left-behind";

    let site = Site::start();
    let page = Page::open(&format!("{}learn/runbooks.html#and-a-second-one", site.address), Screen::PHONE);
    page.wait_for_explainer(ROW);
    for (control, key, caption) in [
        ("[name=down]", "ArrowLeft", "fails every query"),
        ("[value=wait]", "ArrowRight", "Forget ended the error"),
        ("[value=forget]", "ArrowRight", "Every line is back"),
    ] {
        press_on(&page, &format!("{ROW} .explainer {control}"), key);
        page.wait_for_text(&format!("{ROW} figcaption"), caption);
    }
    assert_no_violation(&page, "a runbook with a figure");
    page.assert_console_is_clean();
}
