//! Tests figures embedded in third-party pages: as an element or in an iframe, and with
//! various documentation tools.

use std::fs;
use std::path::Path;

use axum::Router;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE};
use axum::routing::get;
use serde_json::json;

use super::editor::copy;
use crate::page::{Page, Screen};
use crate::server::{Site, listen};
use crate::simulator::sharing::field_value;

/// A script that posts a request to the figure in the page's first iframe, and returns the reply as
/// `[value, error]`.
const POST_TO_IFRAME_SCRIPT: &str = "const frame = document.querySelector('iframe'), id = Math.random();
    return new Promise(done => {
        const ask = () => frame.contentWindow.postMessage({ ringside: 1, id, ...arguments[0] }, '*');
        ask();
        // It may not listen yet.
        const again = setInterval(ask, 500);
        addEventListener('message', ({ data, source }) => {
            if (source !== frame.contentWindow || data.answer !== id) return;
            clearInterval(again);
            done([data.value ?? null, data.error ?? null]);
        });
    })";

/// Serves `html` from another origin, with `policy` as its content security policy. In both strings,
/// `RINGSIDE/` is replaced by the site's address.
pub(crate) fn serve_host_page(site: &Site, html: &str, policy: &str) -> String {
    let html = html.replace("RINGSIDE/", &site.address);
    let policy = policy.replace("RINGSIDE/", &site.address);
    let headers = [(CONTENT_TYPE, "text/html; charset=utf-8".to_owned()), (CONTENT_SECURITY_POLICY, policy)];
    let favicon_handler = get(|| async { StatusCode::NO_CONTENT });
    listen(Router::new().route("/", get(|| async { (headers, html) })).route("/favicon.ico", favicon_handler))
}

/// Serves the pages that a documentation tool generated. See the README of the fixtures.
fn serve_handbook(site: &Site, tool: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/handbooks").join(tool);
    let mut router = Router::new();
    let mut folders = vec![root.clone()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
                continue;
            }
            let content_type = match path.extension().and_then(|content_type| content_type.to_str()) {
                Some("html") => "text/html; charset=utf-8",
                Some("js") => "text/javascript",
                Some("css") => "text/css",
                _ => "application/xml",
            };
            let content =
                String::from_utf8_lossy(&fs::read(&path).unwrap()).replace("RINGSIDE/", &site.address);
            let url_path = format!("/{}", path.strip_prefix(&root).unwrap().display());
            let handler = move || async move { ([(CONTENT_TYPE, content_type)], content) };
            router =
                router.route(url_path.strip_suffix("index.html").unwrap_or(&url_path), get(handler.clone()));
        }
    }
    listen(router)
}

/// Asserts that the page's figure runs, and that the figure in its iframe accepts commands.
fn assert_figures_work(page: &Page) {
    page.wait_for_text("ringside-figure >> .figure-sentence", "3 ingesters");
    page.eval("document.querySelector('iframe').scrollIntoView()", &[]);
    page.eval(POST_TO_IFRAME_SCRIPT, &[json!({ "do": "apply", "with": { "kill": { "pod": "loki-1" } } })]);
    let reply = page.eval(POST_TO_IFRAME_SCRIPT, &[json!({ "do": "snapshot" })]);
    assert_eq!(reply[0]["verdicts"][1]["service"], "works, no spare", "{reply}");
    let error_reply = page.eval(POST_TO_IFRAME_SCRIPT, &[json!({ "do": "remove" })]);
    assert!(error_reply[1].as_str().unwrap().contains("there is no verb"), "{error_reply}");
}

#[test]
fn mkdocs_handbook_has_figures_after_instant_navigation() {
    let site = Site::start();
    let address = serve_handbook(&site, "mkdocs");
    for page in [Page::open(&address, Screen::DESKTOP), Page::open_in_firefox(&address)] {
        page.click(".md-content a[href*=dies]");
        assert_figures_work(&page);
    }
}

#[test]
fn a_handbook_made_by_docusaurus_has_figures() {
    let site = Site::start();
    let address = serve_handbook(&site, "docusaurus");
    for page in [Page::open(&address, Screen::DESKTOP), Page::open_in_firefox(&address)] {
        assert_figures_work(&page);
    }
}

#[test]
fn iframe_works_in_a_host_page_that_allows_no_scripts() {
    let site = Site::start();
    // Queries work again at 5:00, so the figure must not play while the second browser starts.
    let iframe_html = "<iframe src=\"RINGSIDE/embed.html?scenario=second-ghost&amp;t=4m30s&amp;play=click&amp;theme=dark\" width=360 height=300></iframe>";
    let address = serve_host_page(&site, iframe_html, "default-src 'none'; frame-src RINGSIDE/");
    for page in [Page::open(&address, Screen::DESKTOP), Page::open_in_firefox(&address)] {
        let reply = page.eval(POST_TO_IFRAME_SCRIPT, &[json!({ "do": "ask", "with": "queries" })]);
        assert_eq!(reply[0], "fails", "{reply}");
    }
}

#[test]
fn three_figures_share_a_wasm_module_and_leave_the_host_page_unchanged() {
    let site = Site::start();
    let figure_html = "<ringside-figure scenario=healthy-3 t=1m height=400></ringside-figure>";
    let html = format!(
        "<!doctype html><title>x</title><link rel=icon href=RINGSIDE/preview.png><p id=own>Mine</p>{figure_html}{figure_html}{figure_html}<script type=module src=RINGSIDE/ringside.js></script>"
    );
    let page = Page::open(
        &serve_host_page(&site, &html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    let style_script = "const { color, font, margin } = getComputedStyle(document.querySelector('#own')); return [color, font, margin]";
    let before = page.eval(style_script, &[]);
    page.eval("document.querySelector('ringside-figure:last-of-type').scrollIntoView()", &[]);
    page.wait_for_text("ringside-figure:last-of-type >> .figure-verdicts", "pushes work");
    assert_eq!(page.eval(style_script, &[]), before);
    assert_eq!(page.eval("return document.querySelector('ringside-figure').offsetHeight", &[]), 400);
    let wasm_count_script =
        "return performance.getEntriesByType('resource').filter(one => one.name.endsWith('_bg.wasm')).length";
    assert_eq!(page.eval(wasm_count_script, &[]), 1);
    page.assert_console_is_clean();
}

#[test]
fn fenced_blocks_become_figures_and_report_their_goals() {
    let site = Site::start();
    let html = "<!doctype html><title>x</title><script type=module src=RINGSIDE/blocks.js></script>
        <pre><code class=language-ringside>scenario: healthy-3\nt: 1m\nhint: Kill &lt;b&gt;2&lt;/b&gt;.\ngoal: queries fail</code></pre>
        <pre class=ringside-predict><code>loki-0 dies. What does the ring say of it?\ndo: {\"kill\": {\"pod\": \"loki-0\"}}\nask: state loki-0\n- ACTIVE: ACTIVE\n  It said so.\n- no entry: Nothing</code></pre>
        <div class='language-ringside-log highlight'><pre><code>scenario: healthy-3\nt: 10s\npod: loki-1\nonly: fast-join</code></pre></div>
        <pre><code class=language-ringside>scenari: healthy-3</code></pre>";
    let page = Page::open(
        &serve_host_page(&site, html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    page.wait_for_text("ringside-figure >> .figure-hint", "Kill <b>2</b>.");
    page.wait_for_text("ringside-figure:last-of-type >> [role=alert]", "Line 1, “scenari: healthy-3”");
    page.eval("document.querySelector('ol').scrollIntoView()", &[]);
    page.wait_for_text("ol.ringside-made", "The fast-join reached no other pod");
    page.click("form label");
    page.click("form button");
    page.wait_for_text("form [role=status]", "You were right.");
    page.wait_for_text("ringside-figure >> .figure-goal", "Goal: queries fail");
    let goal_script = "const figure = document.querySelector('ringside-figure');
        const goal = new Promise(done => figure.addEventListener('goal', ({ detail }) => done(detail.text)));
        return figure.apply({ kill: { pod: 'loki-1' } }).then(() => goal)";
    assert_eq!(page.eval(goal_script, &[]), "queries fail");
    page.wait_for_text("ringside-figure >> .figure-goal", "Goal reached in 2 steps: queries fail.");
    page.assert_console_is_clean();
}

#[test]
fn a_block_draws_your_own_cluster_and_loads_other_views_on_demand() {
    let site = Site::start();
    let html = "<!doctype html><title>x</title><script type=module src=RINGSIDE/blocks.js></script>
        <pre class=ringside>ingesters: 6\nzones: a, b, c\nnames: &lt;b>{n}\ndo: lose zone b\nwait: 70s</pre>";
    let page = Page::open(
        &serve_host_page(&site, html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    page.wait_for_text("ringside-figure >> [data-action=kill]", "Start <b>1");
    page.click("ringside-figure >> [data-action=kill-second]");
    page.wait_for_text("ringside-figure >> .figure-verdicts", "queries fail");
    let has_views = "return performance.getEntriesByType('resource').some(it => it.name.includes('-views'))";
    assert_eq!(page.eval(has_views, &[]), false);
    page.eval("document.querySelector('ringside-figure').setAttribute('view', 'wave')", &[]);
    page.wait_for_text("ringside-figure >> .figure-sentence", "A heartbeat of <b>0");
    page.eval("document.querySelector('pre').append('\\ndo: lose zone d')", &[]);
    page.wait_for_text("ringside-figure >> [role=alert]", "Line 6, “lose zone d”");
    page.assert_console_is_clean();
}

#[test]
fn a_second_copy_of_the_script_leaves_a_block_alone() {
    let site = Site::start();
    let html = "<!doctype html><title>x</title><script type=module src=RINGSIDE/blocks.js></script>
        <script type=module src='RINGSIDE/blocks.js?again'></script><pre class=ringside>ingesters: 3</pre>";
    let page = Page::open(
        &serve_host_page(&site, html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    assert_eq!(page.count("ringside-figure"), 1);
}

#[test]
fn a_figure_of_an_essay_can_stand_alone() {
    let site = Site::start();
    let page =
        Page::open(&format!("{}learn/who-keeps-my-logs.html?figure=modulo", site.address), Screen::DESKTOP);
    page.wait_for_text(".figure-alone main > .explainer:only-child", "streams");
    page.eval("location.search = '?figure=modolo'", &[]);
    page.wait_for_text(".figure-alone main", "has no figure “modolo”");
    page.assert_console_is_clean();
}

#[test]
fn a_ring_with_its_verdict_fits_into_an_iframe() {
    let site = Site::start();
    for address in ["?embed=1#/ring?sample=one-unhealthy&rf=3", "#/cluster?embed=1&sample=one-unhealthy"] {
        let small_screen = Screen { width: 600, height: 700, ..Screen::DESKTOP };
        let page = Page::open(&format!("{}{address}", site.address), small_screen);
        page.wait_for_text("#verdict-headline", "loki-3");
        page.wait_for_text("#source", "not your cluster");
        let presence_script = "return ['#ring-canvas', '#given', '#copy-report'].map(it => document.querySelector(it) !== null)";
        assert_eq!(page.eval(presence_script, &[]), json!([true, false, false]));
        let link = page.eval("return document.querySelector('.guest > p a').getAttribute('href')", &[]);
        assert!(link.as_str().is_some_and(|link| link.contains("sample=one-unhealthy")), "{link}");
        page.assert_console_is_clean();
    }
}

#[test]
fn nothing_is_cut_off_in_small_iframes() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (width, height) in [(800, 600), (600, 400), (360, 300)] {
        page.set_screen(Screen { width, height, ..Screen::DESKTOP });
        page.navigate("embed.html?scenario=healthy-3&t=1m");
        page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
        let fits_script = "const figure = document.querySelector('ringside-figure').shadowRoot.querySelector('.figure');
            const all = [...figure.querySelectorAll('canvas, .figure-chip, button')].filter(one => one.offsetParent);
            return all.map(one => one.getBoundingClientRect()).every(({ left, right, top, bottom }) =>
                left >= 0 && top >= 0 && right <= innerWidth && bottom <= innerHeight) && document.documentElement.scrollHeight <= innerHeight";
        assert_eq!(page.eval(fits_script, &[]), true, "{width} by {height}");
    }
}

#[test]
fn share_snippets_work_in_a_host_page() {
    let site = Site::start();
    let page = Page::open(
        &format!("{}#/simulate?scenario=sigkill-one-of-three&t=1m15s", site.address),
        Screen::DESKTOP,
    );
    page.click("[data-testid=share-button]");
    page.click("[data-testid=share-picture]");
    page.click("[data-testid=share-ring]");
    assert!(field_value(&page, "[data-testid=share-snippet]").contains("](sigkill-one-of-three.svg)]("));
    page.click("[data-testid=share-embed]");
    page.click("[data-testid=share-editor]");
    page.wait_for_text("#mirror", "t: 1m15s");
    page.fill("#block", &(field_value(&page, "#block") + "hint: Kill <b>another</b>."));
    page.wait_for_text("ringside-figure >> .figure-hint", "Kill <b>another</b>.");
    let html = format!("<!doctype html><title>x</title>{}{}", copy(&page, "html"), copy(&page, "frame"));
    let host_page = Page::open(
        &serve_host_page(&site, &html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    );
    host_page.wait_for_text("ringside-figure >> .figure-sentence", "loki-2 was killed");
    host_page.wait_for_text("ringside-figure >> .figure-hint", "Kill <b>another</b>.");
    let reply = host_page.eval(POST_TO_IFRAME_SCRIPT, &[json!({ "do": "ask", "with": "state loki-2" })]);
    assert_eq!(reply[0], "ACTIVE", "{reply}");
}
