//! Tests the "Before you merge" page, which compares two Helm values files and gives a verdict.

use ringside_plan::respond;
use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const VALUES: &str = include_str!("../../content/values.yaml");

fn open_plan_page(site: &Site) -> Page {
    Page::open(&format!("{}whatif/plan.html", site.address), Screen::DESKTOP)
}

/// Pastes a text into the focused field.
fn paste(page: &Page, text: &str) {
    let script = "document.activeElement.dispatchEvent(new ClipboardEvent('paste', { bubbles: true }));
        document.execCommand('insertText', false, arguments[0])";
    page.eval(script, &[json!(text)]);
}

fn paste_into(page: &Page, selector: &str, text: &str) {
    page.eval("document.querySelector(arguments[0]).focus()", &[json!(selector)]);
    paste(page, text);
}

fn field_value(page: &Page, selector: &str) -> Value {
    page.eval("return document.querySelector(arguments[0]).value", &[json!(selector)])
}

/// The headline that the library gives for a change.
fn expected_headline(old: &str, new: &str) -> String {
    let response = respond(&json!({ "plan": { "old": old, "new": new } }).to_string());
    let response: Value = serde_json::from_str(&response).unwrap();
    response["headline"].as_str().unwrap_or_else(|| panic!("{response}")).to_owned()
}

/// Waits until the computation has finished, and returns the headline.
fn wait_for_final_headline(page: &Page) -> String {
    let is_done_script =
        "return !document.querySelector('main.old') && !document.querySelector('#progress').textContent";
    page.wait_until("the whole answer", |page| page.eval(is_done_script, &[]) == true);
    page.text("#headline")
}

fn check_two_pasted_files(page: &Page) {
    let scaled_down = VALUES.replace("replicas: 6", "replicas: 3");
    page.click("#edit");
    paste_into(page, "#old", VALUES);
    assert_eq!(field_value(page, "#new"), "", "nothing is compared with the example");
    paste_into(page, "#new", &scaled_down);
    page.wait_for_text("#changes", "ingester.replicas");
    assert_eq!(wait_for_final_headline(page), expected_headline(VALUES, &scaled_down));
}

#[test]
fn two_pasted_files_get_the_answer_of_the_library() {
    let site = Site::start();
    let page = open_plan_page(&site);
    check_two_pasted_files(&page);
    page.click("#changes .line");
    let selection_script =
        "const at = document.activeElement; return at.value.slice(at.selectionStart, at.selectionEnd)";
    assert_eq!(page.eval(selection_script, &[]), "  replicas: 3");
    page.assert_console_is_clean();
}

#[test]
fn two_pasted_files_get_the_same_answer_in_firefox() {
    let site = Site::start();
    check_two_pasted_files(&Page::open_in_firefox(&format!("{}whatif/plan.html", site.address)));
}

#[test]
fn assumption_can_be_edited_and_a_copied_link_restores_everything() {
    let site = Site::start();
    let page = open_plan_page(&site);
    // A headless browser's clipboard can't be read, so intercept what is written to it.
    let mock_clipboard_script = "Object.defineProperty(navigator, 'clipboard', { value: { writeText: async text => { window.copied = text; } } })";
    page.eval(mock_clipboard_script, &[]);
    let initial_headline = page.text("#headline");
    page.click("#its-ring summary");
    page.fill("#assume-wal_replay", "300");
    page.press("Enter");
    let headline = wait_for_final_headline(&page);
    assert_ne!(headline, initial_headline, "a longer replay makes a longer outage");
    page.click("#copy");
    page.wait_for_text("#copy", "Copied");
    let markdown = page.eval("return window.copied", &[]);
    let markdown = markdown.as_str().unwrap();
    let link_prefix = format!("{}whatif/plan.html#", site.address);
    assert!(markdown.contains(&headline) && markdown.contains(&link_prefix), "{markdown}");
    page.click("#open-share");
    page.click("#share [value=copy]");
    page.wait_until("the link", |page| {
        page.eval("return window.copied", &[]).as_str().unwrap().starts_with(&link_prefix)
    });
    let link = page.eval("return window.copied", &[]);
    let linked_page = Page::open(link.as_str().unwrap(), Screen::PHONE);
    assert_eq!(wait_for_final_headline(&linked_page), headline);
    assert_eq!(field_value(&linked_page, "#assume-wal_replay"), "300");
    assert!(field_value(&linked_page, "#new").as_str().unwrap().contains("3.7.6"));
    linked_page.assert_console_is_clean();
}

#[test]
fn applying_the_fix_changes_the_new_file_and_the_answer() {
    let site = Site::start();
    let page = open_plan_page(&site);
    page.click("#apply-fix");
    page.wait_for_text("#headline", "CRDs are installed");
    assert!(wait_for_final_headline(&page).starts_with("Safe once"));
    assert!(field_value(&page, "#new").as_str().unwrap().contains("OnDelete"));
    assert_eq!(field_value(&page, "#old"), VALUES);
    page.assert_console_is_clean();
}

fn open_with_tab(site: &Site, files: &[(&str, &str)]) -> Page {
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/index.html");
    page.drop_files("main", files);
    page.wait_for_text("main", "Your cluster");
    page.navigate("whatif/plan.html");
    page
}

#[test]
fn a_new_layer_is_compared_with_the_masked_files_of_the_tab() {
    let overlay = "loki:\n  storage:\n    bucketNames: {chunks: first}\n    s3: {secretAccessKey: planted}\n";
    let site = Site::start();
    let page = open_with_tab(&site, &[("values.yaml", VALUES), ("values-prod.yaml", overlay)]);
    page.wait_for_text("#old-what", "6 ingesters in 3 zones");
    assert_eq!(page.text("#headline"), "Paste the new values.");
    assert_eq!(page.eval("return document.activeElement.id", &[]), "new");
    assert!(!field_value(&page, "#old").as_str().unwrap().contains("planted"));

    page.upload("#new-file", "values-prod.yaml", &overlay.replace("first", "second"));
    page.wait_for_text("#changes", "bucketNames.chunks");
    assert_eq!(page.text("#new-what"), "1 change");

    page.click("#edit");
    page.upload("#new-file", "values-prod.yaml", &overlay.replace("planted", "rotated"));
    page.wait_for_text("#headline", "may restart if a secret changes");
    page.assert_console_is_clean();
}

#[test]
fn a_tab_with_a_compose_file_is_told_what_to_run() {
    let site = Site::start();
    let page =
        open_with_tab(&site, &[("compose.yaml", "services:\n  loki:\n    image: grafana/loki:3.5.0\n")]);
    page.wait_for_text(".file:has(#old) .error", "doesn’t take Compose files");
}

#[test]
fn invalid_file_shows_the_line_of_its_error() {
    let site = Site::start();
    let page = open_plan_page(&site);
    page.drop_files(".file", &[("now.yaml", VALUES), ("after.yaml", "ingester:\n  replicas: [3\nloki: {}")]);
    page.wait_for_text(".file:has(#new) .error", "Line ");
    assert_eq!(page.eval("return document.querySelector('#new').ariaInvalid", &[]), "true");
    page.click(".file:has(#new) .error button");
    assert_eq!(page.eval("return document.activeElement.id", &[]), "new");
    page.upload("#new-file", "after.yaml", VALUES);
    page.wait_for_text("#new-what", "no change");
    assert_eq!(page.text(".file:has(#new) .error"), "");
    page.assert_console_is_clean();
}

#[test]
fn two_dropped_files_are_ordered_by_their_names_and_can_be_swapped() {
    let fewer = VALUES.replace("replicas: 6", "replicas: 3");
    let site = Site::start();
    let page = open_plan_page(&site);

    page.drop_files("main", &[("new.yaml", &fewer), ("old.yaml", VALUES)]);
    page.wait_for_text("#changes", "ingester.replicas");
    assert_eq!(wait_for_final_headline(&page), expected_headline(VALUES, &fewer));
    assert_eq!(page.text("#order-words"), "The new file is new.yaml, and the current one is old.yaml.");

    page.click("#swap");
    page.wait_for_text("#order", "The new file is old.yaml, and the current one is new.yaml.");
    assert_eq!(wait_for_final_headline(&page), expected_headline(&fewer, VALUES));
    page.assert_console_is_clean();
}

#[test]
fn the_usual_names_of_two_files_decide_their_order_on_either_field() {
    let site = Site::start();
    let page = open_plan_page(&site);

    for (old, new) in [
        ("before.yaml", "after.yaml"),
        ("values.yaml", "values-new.yaml"),
        ("values.yaml.orig", "values.yaml"),
        ("oldValues.yml", "currentValues.yml"),
        ("current.yaml", "proposed.yaml"),
        ("values-v9.yaml", "values-v10.yaml"),
        ("loki-2025-12-31.yaml", "loki-2026-01-02.yaml"),
        ("values.yaml", "values (1).yaml"),
    ] {
        for (field, files) in [("#old", [new, old]), ("#new", [old, new])] {
            page.eval("document.querySelector('#clear').click()", &[]);
            page.drop_files(field, &files.map(|name| (name, VALUES)));
            page.wait_for_text("#order", &format!("The new file is {new}, and the current one is {old}."));
        }
    }
    page.drop_files("main", &[("newton.yaml", VALUES), ("golden.yaml", VALUES)]);
    page.wait_for_text("#order", "Their names don’t say which is newer");
}

#[test]
fn a_reload_keeps_the_pasted_values_out_of_the_address_until_the_reader_starts_over() {
    let new = VALUES
        .replace("replicas: 6", "replicas: 3")
        .replace("    type: s3\n", "    type: s3\n    s3: {secretAccessKey: planted}\n");
    let site = Site::start();
    let page = open_with_tab(&site, &[("values.yaml", VALUES)]);
    page.wait_for_text("#old-what", "6 ingesters");
    paste_into(&page, "#new", &new);
    page.wait_for_text("#changes", "ingester.replicas");
    let headline = wait_for_final_headline(&page);

    page.reload();
    page.wait_for_text("#changes", "ingester.replicas");
    assert_eq!(wait_for_final_headline(&page), headline);
    assert_eq!(field_value(&page, "#new"), new);
    let elsewhere = page.eval("return location.href + JSON.stringify([localStorage, sessionStorage])", &[]);
    assert!(!elsewhere.to_string().contains("planted"), "{elsewhere}");

    page.click("#edit");
    page.click("#clear");
    page.reload();
    page.wait_for_text("#headline", "Paste the new values.");
    assert_eq!(field_value(&page, "#new"), "");
    page.assert_console_is_clean();
}

#[test]
fn plan_works_without_a_mouse() {
    let site = Site::start();
    let page = open_plan_page(&site);
    let tab_to = |id: &str| {
        for _ in 0..40 {
            page.press("Tab");
            if page.eval("return document.activeElement.id", &[]) == id {
                return;
            }
        }
        panic!("Tab never came to {id}");
    };
    tab_to("clear");
    page.press("Enter");
    page.wait_for_text("#headline", "Paste your current");
    assert_eq!(page.eval("return document.activeElement.id", &[]), "old");
    paste(&page, VALUES);
    tab_to("new");
    paste(&page, &VALUES.replace("3.7.2", "3.7.6"));
    page.wait_for_text("#headline", &expected_headline(VALUES, &VALUES.replace("3.7.2", "3.7.6")));
    tab_to("copy");
    page.assert_console_is_clean();
}
