//! Before you merge: two values files in, one sentence out.

use ringside::plan::respond;
use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const VALUES: &str = include_str!("../../content/values.yaml");

fn open(site: &Site) -> Page {
    Page::open(&format!("{}whatif/plan.html", site.address), Screen::DESK)
}

/// Pastes a text where the keyboard is.
fn paste(page: &Page, text: &str) {
    let script = "document.activeElement.dispatchEvent(new ClipboardEvent('paste', { bubbles: true }));
        document.execCommand('insertText', false, arguments[0])";
    page.eval(script, &[json!(text)]);
}

fn paste_into(page: &Page, field: &str, text: &str) {
    page.eval("document.querySelector(arguments[0]).focus()", &[json!(field)]);
    paste(page, text);
}

fn value(page: &Page, field: &str) -> Value {
    page.eval("return document.querySelector(arguments[0]).value", &[json!(field)])
}

/// What the library says about a change.
fn headline(old: &str, new: &str) -> String {
    let answer = respond(&json!({ "plan": { "old": old, "new": new } }).to_string());
    let answer: Value = serde_json::from_str(&answer).unwrap();
    answer["headline"].as_str().unwrap_or_else(|| panic!("{answer}")).to_owned()
}

/// The headline, once nothing is computed any more.
fn decision(page: &Page) -> String {
    let is_done =
        "return !document.querySelector('main.old') && !document.querySelector('#progress').textContent";
    page.wait_until("the whole answer", |page| page.eval(is_done, &[]) == true);
    page.text("#headline")
}

fn two_files_and_a_sentence(page: &Page) {
    let fewer = VALUES.replace("replicas: 6", "replicas: 3");
    paste_into(page, "#old", VALUES);
    assert_eq!(value(page, "#new"), "", "nothing is compared with the example");
    paste_into(page, "#new", &fewer);
    page.sees("#changes", "ingester.replicas: 3 (was 6)");
    assert_eq!(decision(page), headline(VALUES, &fewer));
}

#[test]
fn two_pasted_files_get_the_answer_of_the_library() {
    let site = Site::start();
    let page = open(&site);
    two_files_and_a_sentence(&page);
    page.click("#changes .line");
    let selected =
        "const at = document.activeElement; return at.value.slice(at.selectionStart, at.selectionEnd)";
    assert_eq!(page.eval(selected, &[]), "  replicas: 3");
    page.assert_console_is_clean();
}

#[test]
fn the_same_in_firefox_for_a_change() {
    let site = Site::start();
    two_files_and_a_sentence(&Page::open_in_firefox(&format!("{}whatif/plan.html", site.address)));
}

#[test]
fn an_assumption_is_changed_in_place_and_a_copied_link_brings_all_back() {
    let site = Site::start();
    let page = open(&site);
    // The clipboard of a headless browser is not to be read; what is written into it is.
    let clipboard = "Object.defineProperty(navigator, 'clipboard', { value: { writeText: async text => { window.copied = text; } } })";
    page.eval(clipboard, &[]);
    let before = page.text("#headline");
    page.fill("#assume-wal_replay", "300");
    page.press("Enter");
    let headline = decision(&page);
    assert_ne!(headline, before, "a longer replay makes a longer outage");
    page.click("#copy-markdown");
    page.sees("#progress", "Copied");
    let markdown = page.eval("return window.copied", &[]);
    let markdown = markdown.as_str().unwrap();
    let link = format!("{}whatif/plan.html#", site.address);
    assert!(markdown.contains(&headline) && markdown.contains(&link), "{markdown}");
    page.click("#copy-link");
    page.wait_until("the link", |page| {
        page.eval("return window.copied", &[]).as_str().unwrap().starts_with(&link)
    });
    let link = page.eval("return window.copied", &[]);
    let colleague = Page::open(link.as_str().unwrap(), Screen::PHONE);
    assert_eq!(decision(&colleague), headline);
    assert_eq!(value(&colleague, "#assume-wal_replay"), "300");
    assert!(value(&colleague, "#new").as_str().unwrap().contains("3.7.6"));
    colleague.assert_console_is_clean();
}

#[test]
fn a_file_that_can_t_be_read_says_where_and_the_answer_stays() {
    let site = Site::start();
    let page = open(&site);
    page.drop_all(".file", &[("now.yaml", VALUES), ("after.yaml", "ingester:\n  replicas: [3\nloki: {}")]);
    page.sees(".file:has(#new) .error", "Line ");
    assert_eq!(page.eval("return document.querySelector('#new').ariaInvalid", &[]), "true");
    page.upload("#new-file", "after.yaml", VALUES);
    page.sees("#new-what", "no change");
    assert_eq!(page.text(".file:has(#new) .error"), "");
    page.assert_console_is_clean();
}

#[test]
fn a_decision_needs_no_mouse() {
    let site = Site::start();
    let page = open(&site);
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
    page.sees("#headline", "Will anything fail");
    assert_eq!(page.eval("return document.activeElement.id", &[]), "old");
    paste(&page, VALUES);
    tab_to("new");
    paste(&page, &VALUES.replace("3.7.2", "3.7.6"));
    page.sees("#headline", &headline(VALUES, &VALUES.replace("3.7.2", "3.7.6")));
    tab_to("copy-markdown");
    page.assert_console_is_clean();
}
