//! Smoke tests: the site starts, logs no errors, stays small, and contacts no other host.

use std::fs;

use serde_json::json;

use super::screens::ROUTES;
use crate::page::{Page, Screen};
use crate::server::{Site, dist_dir, fetch_text, serve_as_static_host};

#[test]
fn site_starts_with_a_clean_console() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    wait_for_start(&page);
    assert!(page.eval("return document.title", &[]).as_str().unwrap().contains("Ringside"));
    page.assert_console_is_clean();
}

#[test]
fn the_page_starts_below_any_path_of_a_plain_static_host() {
    let page = Page::open(&serve_as_static_host("/tools/ring"), Screen::PHONE);
    wait_for_start(&page);
    page.assert_console_is_clean();
}

#[test]
fn site_contacts_no_other_host() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    wait_for_start(&page);
    let requests = page.eval("return performance.getEntriesByType('resource').map(entry => entry.name)", &[]);
    let requests: Vec<_> =
        requests.as_array().unwrap().iter().map(|address| address.as_str().unwrap()).collect();
    assert!(requests.iter().any(|address| address.ends_with("ringside.js")), "{requests:?}");
    // The home page doesn't load the main application.
    assert!(!requests.iter().any(|address| address.contains("ringside-mycluster")), "{requests:?}");
    let external: Vec<_> = requests.iter().filter(|address| !address.starts_with(&site.address)).collect();
    assert!(external.is_empty(), "{external:?}");
}

/// The most that each WASM module may weigh, in kB with Brotli and with gzip. A change that passes a budget has to get
/// smaller, or its commit has to say why the budget rises.
const MODULE_BUDGETS: [(&str, u32, u32); 9] = [
    ("demo", 355, 425),
    ("experiments", 594, 711),
    ("explainer", 231, 267),
    ("figure", 614, 732),
    ("mycluster", 1_624, 1_998),
    ("plan", 1_030, 1_251),
    ("player", 946, 1_141),
    ("simulator", 1_229, 1_512),
    ("whatif", 1_335, 1_625),
];

#[test]
fn every_module_stays_within_its_size_budget() {
    let site = Site::start();
    let files =
        fs::read_dir(dist_dir()).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let modules: Vec<_> = files.filter(|file| file.ends_with("_bg.wasm")).collect();
    assert!(modules.len() >= MODULE_BUDGETS.len(), "{modules:?}");

    let mut excesses = Vec::new();
    for file in modules {
        let name = file.split(['-', '_']).nth(1);
        let budget = MODULE_BUDGETS.into_iter().find(|(module, ..)| name == Some(module));
        let (_, brotli, gzip) = budget.unwrap_or_else(|| panic!("{file} has no budget"));
        for (encoding, kilobytes) in [("br", brotli), ("gzip", gzip)] {
            let size = site.transfer_size(&file, encoding);
            if size > kilobytes * 1000 {
                excesses.push(format!("{file}: {size} bytes with {encoding}, not {kilobytes} kB"));
            }
        }
    }
    assert!(excesses.is_empty(), "{excesses:#?}");
}

#[test]
fn the_figures_loader_and_the_home_page_stay_within_their_size_limits() {
    let site = Site::start();
    // The limits are in bytes. Lower a limit if its file becomes much smaller.
    assert!(
        site.transfer_size("ringside.js", "gzip") < 6_500,
        "{}",
        site.transfer_size("ringside.js", "gzip")
    );
    let html = fetch_text(&site.address);
    let files = html.split('"').filter(|text| text.ends_with(".css") || text.ends_with("start.js"));
    let total_bytes = site.transfer_size("index.html", "gzip")
        + files.map(|file| site.transfer_size(file, "gzip")).sum::<u32>();
    assert!(total_bytes < 40_000, "{total_bytes}");
}

/// A script that records violations of the content security policy. It runs before the page's own scripts.
const CSP_RECORDER_SCRIPT: &str = "window.__refused = []; document.addEventListener('securitypolicyviolation', event =>
    window.__refused.push(`${event.violatedDirective}: ${event.blockedURI} ${event.sourceFile}:${event.lineNumber}`));";

#[test]
fn no_page_violates_the_strict_content_security_policy() {
    let site = Site::start();
    let policy = ureq::get(&site.address).call().unwrap().headers()["content-security-policy"].clone();
    assert!(policy.to_str().unwrap().starts_with("default-src 'none'"), "{policy:?}");
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": CSP_RECORDER_SCRIPT }));
    for (route, _) in ROUTES {
        page.navigate(route);
        page.reload();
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
fn wasm_is_served_compressed_typed_and_cacheable() {
    let site = Site::start();
    let index_html = fetch_text(&site.address);
    let wasm_path = index_html.split(['"', '\'']).find(|part| part.ends_with(".wasm")).unwrap();
    let address = format!("{}{}", site.address, wasm_path.trim_start_matches("./"));
    let response = ureq::get(address).header("accept-encoding", "gzip, br").call().unwrap();
    let header = |name: &str| response.headers()[name].to_str().unwrap();
    assert_eq!(header("content-type"), "application/wasm");
    assert_eq!(header("content-encoding"), "br");
    assert!(header("cache-control").contains("immutable"), "{}", header("cache-control"));
}

/// Waits until the document has its `<main>` element.
fn wait_for_start(page: &Page) {
    page.wait_until("the page starts", |page| {
        page.eval("return document.querySelector('main') !== null", &[]) == true
    });
}

/// Each once, because a page that opens finds what was fetched for it in the cache.
fn fetched_modules(page: &Page) -> serde_json::Value {
    let script = "return [...new Set(performance.getEntriesByType('resource').flatMap(({ name }) => /ringside-(\\w+)-\\w+_bg.wasm$/.exec(name)?.[1] ?? []))]";
    page.eval(script, &[])
}

#[test]
fn a_module_is_fetched_when_the_reader_points_at_its_link_unless_they_save_data() {
    let site = Site::start();
    let page = Page::open(&format!("{}manual/", site.address), Screen::DESKTOP);
    let point = "window.fetches = 0;
        const { fetch } = window;
        window.fetch = (...request) => (fetches += 1, fetch(...request));
        document.querySelector('#nav-cluster').dispatchEvent(new Event('pointerover', { bubbles: true }));
        setTimeout(() => (window.hasPointed = true), 200)";
    page.eval(point, &[]);
    page.wait_until("My cluster's module", |page| fetched_modules(page) == json!(["mycluster"]));

    let source = "Object.defineProperty(navigator, 'connection', { value: { saveData: true } })";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
    page.navigate("hosting.html");
    page.eval(point, &[]);
    page.wait_until("the pointer has rested", |page| page.eval("return window.hasPointed", &[]) == true);
    assert_eq!(page.eval("return fetches", &[]), 0);
}

#[test]
fn simulate_and_my_cluster_each_load_only_their_own_module() {
    let site = Site::start();
    let page = Page::open(&format!("{}#/simulate", site.address), Screen::DESKTOP);
    let modules = || fetched_modules(&page);
    page.wait_for_text("[data-testid=now]", ":");
    assert_eq!(modules(), json!(["simulator"]));
    page.click("#nav-cluster");
    page.wait_for_text("#main h1", "Is my cluster healthy?");
    assert_eq!(
        (modules(), page.count("main"), page.count("#boot:not([hidden])")),
        (json!(["simulator", "mycluster"]), 1, 0)
    );
    page.assert_console_is_clean();
}

#[test]
fn no_wasm_module_names_a_folder_of_the_machine_that_built_it() {
    let home = std::env::var("HOME").unwrap();
    let folders =
        [format!("{home}/.cargo"), format!("{home}/.rustup"), env!("CARGO_MANIFEST_DIR").to_owned()];
    let files = fs::read_dir(dist_dir()).unwrap().map(|entry| entry.unwrap().path());
    let modules: Vec<_> =
        files.filter(|path| path.extension().is_some_and(|extension| extension == "wasm")).collect();
    assert!(!modules.is_empty());
    for module in modules {
        let text = String::from_utf8_lossy(&fs::read(&module).unwrap()).into_owned();
        assert!(folders.iter().all(|folder| !text.contains(folder)), "{}", module.display());
    }
}
