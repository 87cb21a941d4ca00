//! Tests editing the simulator's settings and commands.

use super::own_cluster::wait_for_cluster;
use crate::page::{Page, Screen};
use crate::server::Site;

fn open_settings(site: &Site) -> Page {
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-3&t=0s");
    page.choose_from_more("side-settings");
    page.wait_for_text("[data-testid=cluster]", "Replication factor");
    page
}

fn field_selector(path: &str) -> String {
    format!("[data-testid='field-{path}']")
}

/// Types a setting's value and confirms it with Enter.
#[track_caller]
pub(super) fn set_field(page: &Page, path: &str, text: &str) {
    let input = format!("{} input", field_selector(path));
    page.fill(&input, text);
    page.press("Enter");
}

#[track_caller]
fn field_value(page: &Page, path: &str) -> String {
    let script = "return document.querySelector(arguments[0]).value";
    page.eval(script, &[format!("{} input", field_selector(path)).into()])
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

#[test]
fn setting_that_needs_a_restart_stays_pending() {
    let site = Site::start();
    let page = open_settings(&site);
    set_field(&page, "replication_factor", "0");
    page.wait_for_text(
        &field_selector("replication_factor"),
        "0 is not allowed; expected a whole number from 1 to 100",
    );
    set_field(&page, "replication_factor", "1");
    page.wait_for_text("[data-testid=waiting]", "Replication factor: 3 → 1");
    page.wait_for_text(&field_selector("replication_factor"), "default 3");
    page.click("[data-testid=restart]");
    page.wait_until("nothing waits", |page| {
        page.eval("return document.querySelector('[data-testid=waiting]') === null", &[]) == true
    });
    assert_eq!(field_value(&page, "replication_factor"), "1");
    page.click(&format!("{} [data-testid=to-default]", field_selector("replication_factor")));
    page.wait_for_text("[data-testid=waiting]", "Replication factor: 1 → 3");
    page.click("[data-testid=drop-changes]");
    page.wait_until("it is as it runs", |page| field_value(page, "replication_factor") == "1");
    page.assert_console_is_clean();
}

#[test]
fn setting_that_applies_live_becomes_a_command() {
    let site = Site::start();
    let page = open_settings(&site);
    page.fill("[data-testid=settings-search]", "count");
    set_field(&page, "groups.0.count", "4");
    page.choose_from_more("side-commands");
    page.wait_for_text("[data-testid=command]", "loki is scaled to 4 pods");
    page.choose_from_more("side-settings");
    assert_eq!(field_value(&page, "groups.0.count"), "4");
    page.fill("[data-testid=settings-search]", "duplication");
    set_field(&page, "network.duplication", "1.50%");
    page.wait_until("the text as it is written", |page| field_value(page, "network.duplication") == "1.5%");
    page.choose_from_more("side-commands");
    page.wait_for_text("[data-testid=commands]", "1.5000 % of packets arrive twice");
    page.assert_console_is_clean();
}

#[test]
fn a_restart_begins_with_the_number_of_ingesters_that_is_shown() {
    let site = Site::start();
    let page = open_settings(&site);
    page.fill("[data-testid=ingester-count]", "12");
    page.press("Enter");
    set_field(&page, "lifecycler.num_tokens", "64");
    page.click("[data-testid=restart]");
    page.choose_from_more("side-commands");
    page.wait_for_text("[data-testid=commands-summary]", "0 done, 1 to come");
    wait_for_cluster(&page, "12 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn settings_are_searchable_and_shown_as_loki_yaml() {
    let site = Site::start();
    let page = open_settings(&site);
    page.fill("[data-testid=settings-search]", "pull_push_interval");
    page.wait_for_text(&field_selector("memberlist.pull_push_interval"), "memberlist.pull_push_interval");
    assert_eq!(page.text(&field_selector("replication_factor")), "");
    page.fill("[data-testid=settings-search]", " ");
    page.wait_for_text(&field_selector("replication_factor"), "Replication factor");
    set_field(&page, "lifecycler.num_tokens", "64");
    // The notice about the change floats over the bottom of the panel.
    page.wait_for_text("[data-testid=waiting]", "64");
    page.eval("document.querySelector('[data-testid=fold-Yaml]').scrollIntoView({ block: 'start' })", &[]);
    page.click("[data-testid=fold-Yaml]");
    page.wait_for_text("[data-testid=yaml]", "num_tokens: 64  # default: 128");
}

#[test]
fn commands_can_be_added_edited_and_deleted() {
    let site = Site::start();
    let page = open_settings(&site);
    page.choose_from_more("side-commands");
    // The scenario has one command of its own, at 30s.
    page.wait_for_text("[data-testid=commands-summary]", "0 done, 1 to come");
    page.click("[data-testid=command-add]");
    page.fill("[data-testid=command-at]", "soon");
    page.click("[data-testid=command-save]");
    page.wait_for_text("[data-testid=command-error]", "\"soon\" is not a duration");
    page.fill("[data-testid=command-at]", "20s");
    page.click("[data-testid=command-save]");
    page.wait_for_text("[data-testid=command]", "loki-2 is killed");
    page.wait_for_text("[data-testid=commands-summary]", "0 done, 2 to come");

    page.click("[data-testid=command-edit]");
    page.click("[data-testid=command-editor] summary");
    page.fill("[data-testid=command-json]", r#"{"pause": {"pod": "loki-7"}}"#);
    page.click("[data-testid=command-save]");
    page.wait_for_text("[data-testid=command-error]", "there is no pod \"loki-7\"");
    page.fill("[data-testid=command-json]", r#"{"pause": {"pod": "loki-1"}}"#);
    page.click("[data-testid=command-save]");
    page.wait_for_text("[data-testid=command]", "loki-1 is paused");

    page.click("[data-testid=command-go]");
    page.wait_for_text("[data-testid=now]", "0:20.000");
    page.wait_for_text("[data-testid=commands-summary]", "1 done, 1 to come");
    page.click("[data-testid=command-edit]");
    page.click("[data-testid=command-delete]");
    page.wait_for_text("[data-testid=commands-summary]", "0 done, 1 to come");
    page.assert_console_is_clean();
}
