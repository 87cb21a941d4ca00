//! Tests that a run survives a reload and a visit to another page, and that it never traps the user.

use serde_json::{Value, json};

use super::controls::SimulatorPage;
use super::crash_recovery::BREAK_CANVAS_SCRIPT;
use super::sharing::field_value;
use crate::page::{Page, Screen};
use crate::server::Site;

const SCENARIO_TITLE: &str = "[data-testid=scenario-title]";
const DEFAULT_TITLE: &str = "Which ingesters keep a stream?";

/// Follows a link to `healthy-3`, and kills `loki-0` at 1:00.
fn open_link_and_kill_a_pod(site: &Site) -> SimulatorPage {
    let page = SimulatorPage::open(site);
    page.scrub_to(60.0);
    page.click("[data-testid=node-row]");
    page.press("k");
    page.wait_for_node_text("loki-0", "down");
    page
}

#[track_caller]
fn load_new_document(page: &Page, script: &str) {
    page.eval(&format!("window.isOld = true; {script}"), &[]);
    page.wait_until("the page is new", |page| page.eval("return !window.isOld", &[]) == true);
}

#[track_caller]
fn wait_for_the_killed_pod(page: &SimulatorPage) {
    page.wait_until("the same moment", |page| (page.cursor_secs() - 60.0).abs() < 0.002);
    page.show_pods();
    page.wait_for_node_text("loki-0", "down");
}

fn stored_run(page: &Page) -> Value {
    page.eval("return sessionStorage.getItem('ringside-run')", &[])
}

#[test]
fn a_reload_keeps_what_was_done_to_a_linked_run() {
    let site = Site::start();
    let page = open_link_and_kill_a_pod(&site);
    for _ in 0..2 {
        load_new_document(&page, "location.reload()");
        wait_for_the_killed_pod(&page);
        page.wait_for_text("[data-testid=nodes] tr[aria-selected=true]", "loki-0");
    }
    page.assert_console_is_clean();
}

#[test]
fn the_run_comes_back_after_other_pages_but_a_followed_link_wins() {
    let site = Site::start();
    let page = open_link_and_kill_a_pod(&site);
    page.eval("location.hash = '#/cluster'", &[]);
    page.wait_until("the run is stored", |page| stored_run(page).is_string());
    page.click("#nav-simulate");
    wait_for_the_killed_pod(&page);
    load_new_document(&page, "location.href = 'learn/index.html'");
    page.click("#nav-simulate");
    wait_for_the_killed_pod(&page);

    load_new_document(&page, "location.href = 'learn/index.html'");
    load_new_document(&page, "location.href = '../#/simulate?scenario=healthy-3&t=0s'");
    page.wait_until("the link's own moment", |page| page.cursor_secs() == 0.0);
    page.assert_console_is_clean();
}

#[test]
fn a_playing_run_plays_on_with_its_observer() {
    let site = Site::start();
    let page = SimulatorPage::open_at(
        &site.address,
        "#/simulate?scenario=healthy-3&observer=loki-2",
        Screen::DESKTOP,
    );
    page.wait_until("time passes", |page| page.cursor_secs() > 61.0);
    let before = page.cursor_secs();
    load_new_document(&page, "location.reload()");
    page.wait_until("it plays on", |page| page.cursor_secs() > before + 1.0);
    page.click("[data-testid=share-button]");
    assert!(field_value(&page, "[data-testid=share-link]").contains("observer=loki-2"));
}

#[test]
fn damaged_or_blocked_storage_opens_the_default_scenario() {
    let site = Site::start();
    for script in [
        "sessionStorage.setItem('ringside-run', 'link=&playing=true\\n{'); sessionStorage.setItem('ringside-cluster', '%')",
        "Object.defineProperty(window, 'sessionStorage', { get() { throw new Error('blocked'); } })",
    ] {
        let page = Page::open(&site.address, Screen::DESKTOP);
        page.eval(script, &[]);
        page.navigate("#/simulate");
        page.wait_for_text(SCENARIO_TITLE, DEFAULT_TITLE);
        load_new_document(&page, "location.reload()");
        page.wait_for_text(SCENARIO_TITLE, DEFAULT_TITLE);
        page.assert_console_is_clean();
    }
}

#[test]
fn an_embedded_simulator_stores_nothing() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=healthy-3&embed=1", Screen::DESKTOP);
    load_new_document(&page, "location.href = 'learn/index.html'");
    assert_eq!(stored_run(&page), Value::Null);
}

#[test]
fn a_run_that_crashed_the_page_is_not_opened_again() {
    let site = Site::start();
    let page = open_link_and_kill_a_pod(&site);
    page.eval(BREAK_CANVAS_SCRIPT, &[]);
    page.press("o");
    page.wait_for_text("#stopped", "Ringside has stopped");
    load_new_document(&page, "location.href = 'learn/index.html'");
    assert_eq!(stored_run(&page), Value::Null);
}

#[test]
fn a_slow_replay_can_be_left_for_another_cluster() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let scenario = ringside_engine::sim::experiment::catalog::find("healthy-1000").unwrap().to_value();
    let run = json!({ "ringside": 1, "at": "10h", "scenario": scenario });
    page.eval(
        "sessionStorage.setItem('ringside-run', arguments[0])",
        &[format!("link=&playing=true\n{run}").into()],
    );
    page.navigate("#/simulate");
    page.wait_for_text(SCENARIO_TITLE, "1,000 ingesters");
    page.click("[data-testid=side-cluster]");
    page.click(".lab-clusters button");
    page.wait_for_text(SCENARIO_TITLE, "One pod");
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
}
