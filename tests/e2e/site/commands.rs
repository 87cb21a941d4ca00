//! The Copy button and the editable names, which runbooks, lessons and What if's steps share.

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::Site;

const ERROR_PAGE: &str = "errors/empty-ring.html";
const ESSAY: &str = "learn/failed-to-fast-join.html";
const COMMAND: &str = ".platform-steps:not([hidden]) pre:has([data-name=NAMESPACE])";

#[test]
fn an_edited_namespace_is_remembered_on_the_next_page_but_a_pod_is_not() {
    let site = Site::start();
    let page = Page::open_at(&site.address, ERROR_PAGE, Screen::DESKTOP);
    rename(&page, "NAMESPACE", "logs-2");
    rename(&page, "POD", "my-pod");

    page.navigate(ESSAY);
    page.wait_for_text("#link-5 pre", "namespaces/logs-2/pods/loki-write-0");
    assert_eq!(names(&page, "NAMESPACE"), json!(["logs-2"]));

    rename(&page, "NAMESPACE", "ops");
    page.navigate(ERROR_PAGE);
    assert_eq!(names(&page, "NAMESPACE"), json!(["ops"]));
    page.assert_console_is_clean();
}

#[test]
fn a_namespace_that_kubernetes_would_refuse_is_neither_stored_nor_restored() {
    let site = Site::start();
    let page = Page::open_at(&site.address, ERROR_PAGE, Screen::DESKTOP);
    for name in ["", "Logs", "logs-", "a.b", &"a".repeat(64)] {
        rename(&page, "NAMESPACE", "logs");
        rename(&page, "NAMESPACE", name);
        assert_eq!(page.eval("return 'ringside-namespace' in sessionStorage", &[]), false, "{name}");
    }

    page.eval("sessionStorage.setItem('ringside-namespace', 'a; b')", &[]);
    page.reload();
    assert_eq!(names(&page, "NAMESPACE"), json!(["loki"]));
}

#[test]
fn a_name_loses_its_shell_syntax_and_an_empty_one_returns_to_the_guess_even_without_storage() {
    let site = Site::start();
    let page = Page::open_at(&site.address, ESSAY, Screen::DESKTOP);
    page.eval(
        "Object.defineProperty(window, 'sessionStorage', { get() { throw new Error('blocked'); } })",
        &[],
    );

    rename(&page, "NAMESPACE", "a; $(b)'c\n");
    assert_eq!(names(&page, "NAMESPACE"), json!(["abc"]));
    rename(&page, "NAMESPACE", "");
    assert_eq!(names(&page, "NAMESPACE"), json!(["loki"]));
    page.assert_console_is_clean();
}

#[test]
fn a_copy_button_copies_the_edited_command_even_without_https_and_else_selects_it() {
    let site = Site::start();
    let page = Page::open_at(&site.address, ERROR_PAGE, Screen::DESKTOP);
    let button = format!("{COMMAND} + button");
    rename(&page, "NAMESPACE", "logs");
    let command = page.eval("return document.querySelector(arguments[0]).textContent", &[json!(COMMAND)]);
    assert!(command.as_str().unwrap().contains("logs"), "{command}");

    let with_clipboard = "navigator.clipboard.writeText = async text => { window.copied = text; }";
    let without_https = "Object.defineProperty(navigator, 'clipboard', { value: undefined });
        document.execCommand = () => Boolean(window.copied = document.activeElement.value)";
    for browser in [with_clipboard, without_https] {
        page.eval(&format!("window.copied = ''; {browser}"), &[]);
        page.click(&button);
        page.wait_until("the command is copied", |page| page.eval("return window.copied", &[]) == command);
        assert_eq!(page.eval("return document.activeElement.matches(arguments[0])", &[json!(button)]), true);
    }

    page.eval("document.execCommand = () => false", &[]);
    page.record_texts(&button);
    page.click(&button);
    page.wait_for_recorded_text("Selected");
    assert_eq!(page.eval("return getSelection().getRangeAt(0).toString()", &[]), command);
    page.wait_until("the label returns", |page| page.text(&button) == "Copy");
    page.assert_console_is_clean();
}

/// Edits the first field for a placeholder, and leaves it.
fn rename(page: &Page, placeholder: &str, name: &str) {
    let script = "const field = document.querySelector(`.own-name[data-name=${arguments[0]}]`);
        field.textContent = arguments[1];
        for (const type of ['input', 'blur']) field.dispatchEvent(new Event(type))";
    page.eval(script, &[json!(placeholder), json!(name)]);
}

/// The different texts that the fields for a placeholder show.
fn names(page: &Page, placeholder: &str) -> serde_json::Value {
    let script = "const fields = document.querySelectorAll(`.own-name[data-name=${arguments[0]}]`);
        return [...new Set([...fields].map(field => field.textContent))]";
    page.eval(script, &[json!(placeholder)])
}
