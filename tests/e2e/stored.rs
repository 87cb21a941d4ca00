//! Opens the links and pages that earlier releases wrote. `tests/stored/README.md` describes them.

#[path = "../stored/files.rs"]
mod files;

use std::collections::BTreeSet;

use ringside_testing::sweep;
use serde_json::json;

use crate::figure::embedding::serve_host_page;
use crate::page::{Page, Screen};
use crate::server::Site;

/// All text of the page, also that in fields and in figures.
const READ_TEXT: &str = "const read = (root) => [root.textContent, ...[...root.querySelectorAll('*')].map(
    (element) => element.shadowRoot ? read(element.shadowRoot) : element.value ?? '')].join(' ');
    return read(document.body).replace(/\\s+/g, ' ')";

#[test]
fn a_link_of_each_kind_shows_what_it_did() {
    let site = Site::start();
    let mut kinds = BTreeSet::new();
    // The newest links have the most parameters.
    for link in files::list_links().iter().rev().filter(|link| !link.shows.is_empty()) {
        let kind = link.address.split(['?', '=']).next().unwrap();
        let kind = if kind.starts_with('#') { kind } else { kind.split('#').next().unwrap() };
        if !kinds.insert(if kind.starts_with("learn/") { "learn" } else { kind }.to_owned())
            && !sweep::is_full()
        {
            continue;
        }
        let page = Page::open(&format!("{}{}", site.address, link.address), Screen::DESKTOP);
        for text in &link.shows {
            let is_shown = |page: &Page| page.eval(READ_TEXT, &[]).as_str().unwrap().contains(text);
            page.wait_until(&format!("{}: {text}", link.place), is_shown);
        }
        page.assert_console_is_clean();
    }
}

#[test]
fn a_page_written_for_the_first_release_still_works() {
    let site = Site::start();
    let html = &files::read("b809e9c/page.html");
    let page = Page::open(
        &serve_host_page(&site, html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    let results = page.eval("return told", &[]);
    let expected = json!({
        "begun": 60, "state": "UNHEALTHY", "service": "works, no spare", "knows": [true, true, true], "height": 500,
        "heard": ["milestone", "ready", "verdict"], "loaded": true, "shared": "works, no spare",
        "frames": [["fails", true, 2], ["works, no spare", true, 2]], "found": results["found"],
    });
    assert_eq!(results, expected);
    assert!(
        results["found"].as_str().is_some_and(|reason| reason.contains("sees loki-1 as UNHEALTHY")),
        "{results}"
    );
}
