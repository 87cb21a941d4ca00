//! Tests the figures of the essays on joining and on restarts.

use super::accessibility::assert_no_violation;
use crate::page::{Page, Screen};
use crate::server::serve_as_static_host;

fn open_essay(name: &str, screen: Screen) -> Page {
    Page::open(&format!("{}learn/{name}.html", serve_as_static_host("/a")), screen)
}

#[test]
fn a_reader_names_their_pod_breaks_a_link_and_predicts_a_repair() {
    let page = open_essay("failed-to-fast-join", Screen::DESKTOP);
    page.wait_for_explainer("#fixed-and-still-apart");
    let paste_name = "const field = document.querySelector('[aria-label=\"Your pod\"]');
        field.textContent = 'logs-0 '; field.dispatchEvent(new Event('input'))";
    page.eval(paste_name, &[]);
    page.wait_for_text("#link-5 pre", "pods/logs-0:3100");

    page.click(".story-chain [value='4']");
    page.wait_for_text("#when-it-is-real .story-log", "i/o timeout");

    page.click(".predict label");
    page.click(".predict button");
    page.wait_for_text(".predict [role=status]", "You were right.");
    assert_no_violation(&page, "the essay on joining");
    page.assert_console_is_clean();
}

#[test]
fn a_restart_goes_step_by_step_and_keeps_the_focus() {
    let page = open_essay("what-can-i-lose", Screen::PHONE);
    page.wait_for_explainer("#one-of-three");
    page.click("#one-of-three .primary");
    page.wait_for_text("#one-of-three .story-pods", "as LEAVING");
    page.press("Enter");
    page.wait_for_text("#one-of-three .story-pods", "Stopped");

    page.click("#one-of-three .quiet");
    page.wait_for_text("#one-of-three :focus", "Stop loki-write-2");
    assert_no_violation(&page, "the essay on restarts");
    page.assert_console_is_clean();
}
