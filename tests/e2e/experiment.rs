//! Tests "Try a change", and the ways to it and from it.

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::Site;

const VALUES: &str = include_str!("../../examples/simple-scalable/values.yaml");

fn choose(page: &Page, selector: &str, value: &str) {
    let script = "const field = document.querySelector(arguments[0]);
        field.focus();
        field.value = arguments[1];
        field.dispatchEvent(new Event('change', { bubbles: true }));";
    page.wait_until(selector, |page| page.count(selector) == 1);
    page.eval(script, &[json!(selector), json!(value)]);
}

fn read_address(page: &Page) -> String {
    page.eval("return location.href", &[]).as_str().unwrap().to_owned()
}

fn paste_values(page: &Page) {
    page.navigate("whatif/index.html");
    page.click("#open-source");
    choose(page, "#paste textarea", &format!("fullnameOverride: payroll\n{VALUES}"));
    page.click("#paste [value=read]");
    page.wait_for_text("#table-title", "What your cluster survives");
}

#[test]
fn a_question_about_the_readers_files_has_a_link_that_shows_a_colleague_the_same() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    paste_values(&page);
    let read_cluster = || page.eval("return sessionStorage['ringside-cluster']", &[]);
    let cluster = read_cluster();

    page.click("#try");
    page.wait_for_text("#whose", "Your cluster");
    page.click("#presets a[href*='replication-factor%3D2']");
    page.wait_for_text("#headline", "some pushes fail");
    page.wait_for_text("#cost", "If you run helm upgrade, some pushes fail");
    assert_eq!(page.count("#pictures .lane"), 6);
    assert_eq!(read_cluster(), cluster);

    let address = read_address(&page);
    assert!(!address.contains("payroll") && !address.contains("my-loki"), "{address}");
    let colleague = Page::open(&address, Screen::PHONE);
    colleague.wait_for_text("#headline", &page.text("#headline"));
    assert_eq!(colleague.text("#detail"), page.text("#detail"));
    page.assert_console_is_clean();
    colleague.assert_console_is_clean();
}

#[test]
fn a_bad_value_stays_in_its_field_and_back_returns_to_the_last_answer() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "whatif/try.html?preset=gateway", Screen::DESKTOP);
    page.wait_for_text("#headline", "requests keep working");

    choose(&page, "#change-0-value", "many");
    page.wait_for_text("#refused", "It takes a whole number");
    assert_eq!(page.count("#change-0-value[value=many]:focus, #result[hidden]"), 2);

    page.eval("history.back()", &[]);
    page.wait_for_text("#headline", "requests keep working");
    page.click("#see-steps");
    page.wait_for_text("#route", "gateway");
    page.assert_console_is_clean();
}

#[test]
fn two_new_values_are_compared_and_a_trial_on_the_table_comes_along() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    paste_values(&page);
    page.click("#try");
    page.click("#presets a[href*='reclaim']");
    choose(&page, "#change-0-value", "6");
    page.wait_for_text("#headline", "With write.replicas: 6, requests keep working");

    choose(&page, "#change-0-today", "four");
    page.wait_for_text("#refused", "whole number");
    assert_eq!(page.count("#change-0-today[value=four]"), 1);
    choose(&page, "#change-0-today", "4");
    page.wait_for_text("#whose", "4 write pods");
    page.wait_for_text("#headline", "With write.replicas: 6, lines are hidden");

    page.navigate("whatif/index.html");
    page.wait_for_text("#table-title", "What your cluster survives");
    page.click("#fact-ingesters");
    page.click("[aria-label='Ingesters: one more']");
    page.click("#try[href*='ingesters%3D4']");
    page.wait_for_text("#whose", "4 write pods");
    page.assert_console_is_clean();
}

#[test]
fn two_events_fit_into_one_row_until_the_reader_asks_for_all_fields() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "whatif/try.html?preset=auto-forget", Screen::DESKTOP);
    page.wait_for_text("#headline", "With autoforget_unhealthy");
    let count_rows = "return new Set([...menus.querySelectorAll('select')].map(it => it.offsetTop)).size";
    assert_eq!(page.eval(count_rows, &[]), json!(1));

    page.click("#more-fields");
    assert_eq!(page.count("#event-0-pods:focus"), 1);
    page.assert_console_is_clean();
}

#[test]
fn a_row_of_the_table_leads_to_its_event_and_the_playhead_moves_both_pictures() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "whatif/survives-three.html", Screen::DESKTOP);
    page.click(".try-row[href*='crash,']");
    page.wait_for_text("#headline", "If two write pods crash at once");

    choose(&page, "#change-0", "ingesters");
    page.wait_for_text("#headline", "With write.replicas: 4");
    page.wait_for_text(".cluster", "Pushes fail");
    page.eval(
        "playhead.value = playhead.max; playhead.dispatchEvent(new Event('input', { bubbles: true }))",
        &[],
    );
    let shown = page.eval(
        "return [...document.querySelectorAll('.cluster')].map(it => it.innerText.includes('Pushes work'))",
        &[],
    );

    assert_eq!(shown, json!([true, true]));
    page.assert_console_is_clean();
}

#[test]
fn a_comparison_without_a_change_forwards_with_its_cluster() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html?mode=simple-scalable&ingesters=5&storage=object-store&chart=community&unready_pods=on");

    page.wait_for_text("#whose", "5 write pods");
    page.wait_for_text("#recommended", "Ready");
    page.assert_console_is_clean();
}

#[test]
fn simulate_brings_the_users_actions_along() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    paste_values(&page);
    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=arrival]", "What if");
    page.click("[data-testid=suggestion-0]");
    page.choose_from_more("side-settings");
    choose(&page, "[data-testid=field-replication_factor] input", "2");
    page.click("[data-testid=compare-change]");

    page.wait_for_text("#headline", "With replication_factor: 2");
    assert!(read_address(&page).contains("do%3A+kill"), "{}", read_address(&page));
    page.assert_console_is_clean();
}
