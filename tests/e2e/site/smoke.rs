//! Whatever else the page does, it starts, keeps quiet, and keeps to itself.

use serde_json::json;

use super::screens::ROUTES;
use crate::page::{Page, Screen};
use crate::server::{Site, static_host, text};

#[test]
fn the_page_starts_without_a_word_on_the_console() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    wait_for_start(&page);
    assert!(page.eval("return document.title", &[]).as_str().unwrap().contains("Ringside"));
    page.assert_console_is_clean();
}

#[test]
fn the_page_starts_below_any_path_of_a_plain_static_host() {
    let page = Page::open(&static_host("/tools/ring"), Screen::PHONE);
    wait_for_start(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_page_asks_nothing_of_another_host() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    wait_for_start(&page);
    let asked = page.eval("return performance.getEntriesByType('resource').map(entry => entry.name)", &[]);
    let asked = Vec::from_iter(asked.as_array().unwrap().iter().map(|address| address.as_str().unwrap()));
    assert!(asked.iter().any(|address| address.ends_with("ringside.js")), "{asked:?}");
    // Nobody waits for the application on the first page.
    assert!(!asked.iter().any(|address| address.contains("ringside-web")), "{asked:?}");
    let foreign = Vec::from_iter(asked.iter().filter(|address| !address.starts_with(&site.address)));
    assert!(foreign.is_empty(), "{foreign:?}");
}

#[test]
fn a_figure_and_the_first_page_stay_light() {
    let site = Site::start();
    // In bytes. What is lighter by far may lower its limit.
    let element = text(&format!("{}ringside.js", site.address));
    let name = element.split('"').find(|text| text.ends_with("_bg.wasm")).unwrap();
    let program = |encoding| site.weight(name, encoding);
    assert!(site.weight("ringside.js", "gzip") < 4_000, "{}", site.weight("ringside.js", "gzip"));
    assert!(program("br") < 420_000 && program("gzip") < 520_000, "{} {}", program("br"), program("gzip"));
    let page = text(&site.address);
    let files = page.split('"').filter(|text| text.ends_with(".css") || text.ends_with("start.js"));
    let total = site.weight("index.html", "gzip") + files.map(|file| site.weight(file, "gzip")).sum::<u32>();
    assert!(total < 40_000, "{total}");
}

/// Takes down what the browser refuses, before the page does anything.
const REFUSED: &str = "window.__refused = []; document.addEventListener('securitypolicyviolation', event =>
    window.__refused.push(`${event.violatedDirective}: ${event.blockedURI} ${event.sourceFile}:${event.lineNumber}`));";

#[test]
fn the_browser_refuses_nothing_of_any_page_under_a_strict_policy() {
    let site = Site::start();
    let policy = ureq::get(&site.address).call().unwrap().headers()["content-security-policy"].clone();
    assert!(policy.to_str().unwrap().starts_with("default-src 'none'"), "{policy:?}");
    let page = Page::open(&site.address, Screen::DESK);
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": REFUSED }));
    for (route, _) in ROUTES {
        page.go(route);
        page.eval("location.reload()", &[]);
        page.wait_until("the page is new", |page| {
            page.eval("return !!window.__refused && document.querySelector('main h1') !== null", &[]) == true
        });
        assert_eq!(page.eval("return window.__refused", &[]), json!([]), "{route}");
    }
    page.eval("document.body.setAttribute('style', 'color: red')", &[]);
    page.wait_until("a style that is refused is noticed", |page| {
        page.eval("return window.__refused.length", &[]) == 1
    });
}

#[test]
fn the_server_sends_webassembly_compressed_typed_and_to_be_kept() {
    let site = Site::start();
    let index = text(&site.address);
    let wasm = index.split(['"', '\'']).find(|word| word.ends_with(".wasm")).unwrap();
    let address = format!("{}{}", site.address, wasm.trim_start_matches("./"));
    let response = ureq::get(address).header("accept-encoding", "gzip, br").call().unwrap();
    let header = |name: &str| response.headers()[name].to_str().unwrap();
    assert_eq!(header("content-type"), "application/wasm");
    assert_eq!(header("content-encoding"), "br");
    assert!(header("cache-control").contains("immutable"), "{}", header("cache-control"));
}

/// The program runs, and something stands in the document.
fn wait_for_start(page: &Page) {
    page.wait_until("the page starts", |page| {
        page.eval("return document.querySelector('main') !== null", &[]) == true
    });
}
