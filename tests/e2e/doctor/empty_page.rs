//! Tests My cluster before it has any input: its examples, and its commands with boxes for names.

use serde_json::json;

use super::reader::ClusterPage;
use crate::page::Screen;
use crate::server::Site;

const NAMESPACE_BOX: &str = "#from-gateway [aria-label='Your namespace']";

fn replace_namespace(page: &ClusterPage, name: &str) {
    page.click(NAMESPACE_BOX);
    page.press("Control+a");
    page.press("Backspace");
    name.chars().for_each(|key| page.press(&key.to_string()));
}

#[track_caller]
fn wait_for_serve_command(page: &ClusterPage, command: &str) {
    page.wait_until(command, |page| page.texts("#every-pod pre") == [command]);
}

#[test]
fn the_empty_page_has_three_examples_three_commands_and_a_warning_about_forwarding() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);

    assert_eq!(
        page.texts("#examples button"),
        ["A rolling restart", "1 of 3 ingesters killed", "Log: failed to fast-join"]
    );
    assert_eq!(
        page.texts(".cluster pre"),
        [
            "kubectl -n loki port-forward svc/loki-gateway 3100:80",
            "curl -sS -H 'Accept: application/json' http://localhost:3100/ring",
            "ringside serve -n loki",
        ]
    );
    page.wait_for_text("#from-gateway", "/flush and /ingester/");
    page.assert_console_is_clean();
}

#[test]
fn a_link_opens_an_example_that_has_no_button() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);

    for key in ["three-healthy", "single-replica", "thirty-in-three-zones", "dead-join-list"] {
        page.follow_link_to_example(key);
        page.wait_for_text("#source", "This is an example");
        page.wait_for_any_text("#verdict-word");
    }
    page.assert_console_is_clean();
}

#[test]
fn a_link_to_connect_focuses_the_field_even_beside_a_ring() {
    let site = Site::start();
    let page = ClusterPage::visit(&site, "#/cluster?connect=1", Screen::DESKTOP);
    page.wait_for_text("h1", "Is my cluster healthy?");
    page.wait_until("the field has the focus", |page| page.focused_element() == "given");

    page.show_sample("three-healthy", 3);
    page.eval("document.activeElement.blur(); location.hash = '#/cluster?connect=1'", &[]);
    page.wait_until("the field has the focus again", |page| page.focused_element() == "given");
    page.assert_console_is_clean();
}

#[test]
fn a_typed_name_fills_every_command_and_is_copied() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);

    replace_namespace(&page, "logs-2");
    wait_for_serve_command(&page, "ringside serve -n logs-2");

    page.devtools("Browser.grantPermissions", json!({ "permissions": ["clipboardSanitizedWrite"] }));
    page.click("#from-gateway [data-testid=copy-command]");
    page.wait_for_text("#said", "Copied");
    page.click("#live-name");
    page.press("Control+v");
    page.wait_until("the edited command", |page| {
        page.value("#live-name") == "kubectl -n logs-2 port-forward svc/loki-gateway 3100:80"
    });
    page.assert_console_is_clean();
}

#[test]
fn shell_syntax_that_is_typed_or_pasted_into_a_box_is_left_out() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);

    replace_namespace(&page, "a; $(b)'c");
    page.press("Enter");
    wait_for_serve_command(&page, "ringside serve -n abc");

    page.fill("#live-name", "x | `y`");
    page.press("Control+a");
    page.press("Control+c");
    page.click(NAMESPACE_BOX);
    page.press("Control+a");
    page.press("Control+v");
    wait_for_serve_command(&page, "ringside serve -n xy");
    assert_eq!(page.texts(NAMESPACE_BOX), ["xy"]);
    assert_eq!(page.count("#sources > li"), 0, "a name is no input");
    page.assert_console_is_clean();
}

#[test]
fn a_box_that_is_left_empty_gets_its_guess_back() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);

    replace_namespace(&page, "");
    assert_eq!(page.texts(NAMESPACE_BOX), [""]);
    page.press("Tab");

    page.wait_until("the guess", |page| page.texts(NAMESPACE_BOX) == ["loki"]);
    wait_for_serve_command(&page, "ringside serve -n loki");
}
