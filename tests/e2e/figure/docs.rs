//! Tests what figures meet in real docs: printers, dark themes, other markup and iframes.

use serde_json::json;

use super::embedding::serve_host_page;
use crate::page::{Page, Screen};
use crate::server::Site;

fn open_docs(site: &Site, body: &str) -> Page {
    let html =
        format!("<!doctype html><title>x</title><script type=module src=RINGSIDE/blocks.js></script>{body}");
    Page::open(
        &serve_host_page(site, &html, "default-src * 'unsafe-inline' 'wasm-unsafe-eval'"),
        Screen::DESKTOP,
    )
}

#[test]
fn a_quiz_keeps_the_order_of_its_actions_and_a_log_block_names_a_wrong_pod() {
    let site = Site::start();
    let page = open_docs(
        &site,
        "<pre class=ringside>ingesters: 3 # ours\nplay: click</pre>
        <pre class=ringside-predict>And then?\nwait: 70s\ndo: kill ingester-1\nwait: 5s\nask: state ingester-1\n- ACTIVE: Yes\n- UNHEALTHY: No</pre>
        <pre class=ringside-log>ingesters: 3\npod: loki-1</pre>",
    );
    page.click("form label");
    page.click("form button");
    page.wait_for_text("form [role=status]", "You were right.");
    page.wait_for_text("ol [role=alert]", "Line 2, “pod: loki-1”");
    page.assert_console_is_clean();
}

#[test]
fn a_figure_far_down_a_dark_page_is_printed_in_light_colours() {
    let site = Site::start();
    let page = open_docs(
        &site,
        "<body style='color: oklch(0.9 0.01 260); background: oklch(0.2 0.01 260)'><div style='height: 9000px'></div>
        <pre class=ringside>ingesters: 6\ndo: kill ingester-1\nwait: 20s</pre>",
    );
    let on_figure = |script: &str| {
        page.eval(
            &format!("const root = document.querySelector('ringside-figure')?.shadowRoot; {script}"),
            &[],
        )
    };
    let is_dark =
        || on_figure("return Boolean(root?.querySelector('.figure[data-theme=dark]:not([hidden])'))") == true;
    page.wait_until("the figure has started, in dark colours", |_| is_dark());
    on_figure(
        "addEventListener('beforeprint', () => {
            const canvas = root.querySelector('canvas');
            const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
            window.printed = { isLight: data[0] > 200, hasShapes: new Set(data).size > 50, text: root.textContent };
        })",
    );
    page.devtools("Page.printToPDF", json!({}));
    let printed = page.eval("return printed", &[]);
    assert_eq!([&printed["isLight"], &printed["hasShapes"]], [true, true]);
    assert!(printed["text"].as_str().unwrap().contains("ingester-1 was killed"), "{printed}");
    page.wait_until("the figure is dark again", |_| is_dark());
}

#[test]
fn a_block_in_starlights_markup_plays_and_then_rests_until_the_reader_acts() {
    let site = Site::start();
    let lines = ["ingesters: 4", "\n", "do: kill ingester-1", "wait: 70s"]
        .map(|line| format!("<div class=ec-line><div class=code><span>{line}</span></div></div>"));
    let page = open_docs(
        &site,
        &format!(
            "<div class=expressive-code><figure class='frame not-content'><figcaption class=header></figcaption>\
             <pre data-language=ringside><code>{}</code></pre><div class=copy><button></button></div></figure></div>",
            lines.concat()
        ),
    );
    page.wait_for_text("ringside-figure >> .figure-sentence", "UNHEALTHY");
    assert_eq!(page.eval("return document.querySelector('.expressive-code').checkVisibility()", &[]), false);
    let count_frames = "const request = requestAnimationFrame;
        let count = 0;
        window.requestAnimationFrame = (callback) => (count++, request(callback));
        return new Promise((done) => request(() => request(() => (window.requestAnimationFrame = request, done(count)))))";
    page.wait_until("no frame is requested", |page| page.eval(count_frames, &[]) == 0);
    page.click("ringside-figure >> [data-action=kill]");
    page.wait_until("it plays again", |page| page.eval(count_frames, &[]) != 0);
}

#[test]
fn a_figure_of_an_essay_fits_a_low_iframe_and_asks_for_more_room() {
    let site = Site::start();
    let address = format!("{}learn/how-gossip-spreads.html?figure=probe", site.address);
    let listener =
        "<script>addEventListener('message', ({ data }) => (window.wanted = data.height))</script>";
    let page = open_docs(&site, &format!("{listener}<iframe src='{address}' width=720 height=480></iframe>"));
    page.wait_until("it asks for more room", |page| page.eval("return window.wanted > 480", &[]) == true);
    // A script can't look into an iframe from another origin, so a window of its size stands in.
    let page = Page::open(&address, Screen { width: 720, height: 480, ..Screen::DESKTOP });
    let fits = "return document.querySelector('.explainer').getBoundingClientRect().bottom <= 480";
    page.wait_until("the whole figure is in view", |page| page.eval(fits, &[]) == true);
}

#[test]
fn the_manual_shows_its_blocks_as_figures_and_offers_the_package() {
    let site = Site::start();
    let page = Page::open(&format!("{}manual/embedding.html", site.address), Screen::DESKTOP);
    page.wait_for_text("ringside-figure >> #verdicts", "Pushes work");
    let first_bytes = "return fetch(document.querySelector('a[href$=\".tgz\"]').href)
        .then((response) => response.arrayBuffer()).then((bytes) => [...new Uint8Array(bytes, 0, 2)])";
    assert_eq!(page.eval(first_bytes, &[]), json!([0x1f, 0x8b]));
    page.assert_console_is_clean();
}
