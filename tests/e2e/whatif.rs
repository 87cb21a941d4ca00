//! Tests the "What if" pages: the answer appears at once, updates when an input ("knob") changes, and matches
//! the CLI's answer.

use ringside_whatif::WhatIfQuery;
use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{CannedResponse, Site, serve_responses};

/// Sets one of the page's inputs: a slider, a list or a group of buttons.
fn set_knob(page: &Page, name: &str, value: &str) {
    let script = "const field = document.querySelector('#knobs').elements[arguments[0]];
        field.value = arguments[1];
        // A group of buttons is no element.
        (field.dispatchEvent ? field : document.querySelector('#knobs')).dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(script, &[json!(name), json!(value)]);
}

fn check_answer_follows_knobs(page: &Page) {
    page.wait_for_text("#headline", "Lose 2 of 10 ingesters, and every query for recent logs fails.");
    set_knob(page, "ingesters", "30");
    page.wait_for_text("#headline", "Lose 2 of 30 ingesters");
    set_knob(page, "lost", "1");
    page.wait_for_text("#headline", "Lose 1 of 30 ingesters, and nothing fails.");
    // The URL holds the whole state, so a reload keeps it.
    page.reload();
    page.wait_for_text("#headline", "Lose 1 of 30 ingesters, and nothing fails.");
    set_knob(page, "lost", "2");
    page.wait_for_text("#headline", "Lose 2 of 30");
    page.click("#watch");
    page.wait_for_text("[data-testid=verdict-1]", "Queries fail");
}

#[test]
fn answer_is_prerendered_and_follows_the_knobs() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESKTOP);
    check_answer_follows_knobs(&page);
    page.assert_console_is_clean();
}

#[test]
fn answer_follows_the_knobs_in_firefox() {
    let site = Site::start();
    check_answer_follows_knobs(&Page::open_in_firefox(&format!(
        "{}whatif/lose-ingesters.html",
        site.address
    )));
}

#[test]
fn an_exact_and_a_simulated_answer_have_the_same_numbers_as_the_command_line() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for name in ["lose-ingesters", "store"] {
        page.navigate(&format!("whatif/{name}.html"));
        page.click("#numbers summary");
        page.eval(
            "URL.createObjectURL = blob => (blob.text().then(text => (window.saved = text)), '#')",
            &[],
        );
        page.click("#files [value=csv]");
        // The runs can take long, so only time out if there is no progress.
        let progress = |page: &Page| {
            page.eval("return !!window.saved || document.querySelector('#progress').textContent", &[])
        };
        let mut last_progress = progress(&page);
        while last_progress != true {
            page.wait_until("another run, or the file", |page| progress(page) != last_progress);
            last_progress = progress(&page);
        }
        let expected = WhatIfQuery::new(name).unwrap().answer().unwrap();
        assert_eq!(page.eval("return window.saved", &[]), expected.to_csv(), "{name}");
        assert_eq!(page.text("#headline"), expected.headline);
    }
}

#[test]
fn chart_can_be_saved_and_its_cluster_compared() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESKTOP);
    set_knob(&page, "ingesters", "30");
    page.wait_for_text("#headline", "Lose 2 of 30 ingesters");
    page.click("#numbers summary");
    page.eval("URL.createObjectURL = blob => (blob.text().then(text => (window.saved = text)), '#')", &[]);
    page.click("#files [value=svg]");
    page.wait_until("the file", |page| page.eval("return !!window.saved", &[]) == true);
    let saved_svg = page.eval("return window.saved", &[]);
    let saved_svg = saved_svg.as_str().unwrap();
    assert!(saved_svg.starts_with("<svg") && !saved_svg.contains("var("), "{saved_svg}");
    page.assert_console_is_clean();
}

#[test]
fn a_comparison_answers_clicks_and_is_copied_as_markdown() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html?after_ingesters=4");
    page.wait_for_text("#headline", "With 4 ingesters, the busiest gets 1.5 times the logs.");
    page.click("#edit");
    page.click("#fact-replication_factor");
    page.click("[name=after_replication_factor][value='2']");
    page.wait_for_text("#headline", "pushes fail 480 times as long");
    page.eval("navigator.clipboard.write = async ([item]) => (window.copied = await (await item.getType('text/plain')).text())", &[]);
    page.click("#copy");
    page.wait_until("the table", |page| page.eval("return !!window.copied", &[]) == true);
    let copied = page.eval("return window.copied", &[]);
    let copied = copied.as_str().unwrap();
    assert!(
        copied.contains("| Failed pushes a month") && copied.contains(&site.address) && !copied.contains('…'),
        "{copied}"
    );

    page.navigate("whatif/compare.html?zones=3&after_ingesters=5");
    page.wait_for_text("#headline", "You still get 6 ingesters, 2 in each zone.");
    page.navigate("whatif/compare.html?ingesters=5&after_ingesters=3");
    page.click("#watch-it summary");
    page.wait_for_text("#runs", "Remove ingester-4");
    page.wait_for_text("#route .assumes", "assume an object store");
    page.click("#at-once");
    page.wait_for_text("#runs .at-once", "Queries can lack recent logs");
    page.click("#watch");
    page.wait_for_text("main", "loki-ingester-4 flushes and leaves the ring");
    page.assert_console_is_clean();
}

#[test]
fn several_files_are_merged_and_what_they_leave_open_is_asked_on_the_next_page_too() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html#load");
    page.click("#open-source");
    page.eval(
        "const picked = new DataTransfer();
        picked.items.add(new File(['ingester: {replicas: 5}'], 'prod.yaml'));
        picked.items.add(new File([arguments[0]], 'values.yaml'));
        const picker = document.querySelector('#paste [type=file]');
        picker.files = picked.files;
        picker.dispatchEvent(new Event('change', { bubbles: true }));",
        &[include_str!("../fixtures/clusters/no-version.yaml").into()],
    );
    page.wait_for_text("#carried", "values.yaml, then prod.yaml");
    page.wait_for_text("#fact-ingesters", "5");

    page.navigate("whatif/restart.html");
    page.wait_for_text("#headline", "All unflushed logs are lost");
    page.wait_for_text("#headline", "Assuming no flush on shutdown");
    page.click("#ask [value=on]");
    page.wait_until("the answer without a condition", |page| page.text("#headline").starts_with("Restart"));
    page.assert_console_is_clean();
}

#[test]
fn the_cluster_goes_along_from_question_to_question() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html?ingesters=4&replication_factor=2&volumes=off&per_day=5TB#size");
    page.wait_for_text("#size", "TB a day and replication factor 2, about 7 to 17");
    page.navigate("whatif/restart.html");
    page.wait_for_text("#headline", "All unflushed logs are lost");
    page.navigate("whatif/lose-ingesters.html");
    page.wait_for_text("#notes", "The unflushed lines of about 17");
    page.navigate("whatif/compare.html#size");
    page.wait_for_text("#size", "TB a day and replication factor 2, about 7 to 17");
    page.assert_console_is_clean();
}

#[test]
fn link_is_applied_exactly_or_refused() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/lose-ingesters.html?ingesters=8&zones=4");
    page.wait_for_text("#headline", "Lose 2 of 8 ingesters in different zones");
    assert_eq!(page.eval("return document.querySelector('#knobs').elements.zones.value", &[]), "4");
    page.navigate("whatif/lose-ingesters.html?lost=15");
    page.wait_for_text("#refused", "from 0 to 10");
    set_knob(&page, "lost", "1");
    page.wait_for_text("#headline", "Lose 1 of 10 ingesters, and nothing fails.");
    page.navigate("whatif/lose-ingesters.html?ingester=8");
    page.wait_for_text("#refused", "ingester");
    page.assert_console_is_clean();
}

#[test]
fn invalid_question_shows_an_error_and_the_page_recovers() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/custom.html", site.address), Screen::PHONE);
    set_knob(&page, "values", "0");
    page.wait_for_text("#refused", "0 is not allowed");
    set_knob(&page, "vary", "lifecycler.heartbeat_timeout");
    page.wait_for_text("#headline", "eartbeat");
}

#[test]
fn worker_that_fails_to_load_is_reported_and_retried() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let offline_worker_script = "window.isOffline = true;
        window.Worker = class extends Worker {
            constructor(address, options) { super(isOffline ? 'nothing.js' : address, options); }
        };";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": offline_worker_script }));
    page.navigate("whatif/lose-ingesters.html");
    set_knob(&page, "ingesters", "30");
    page.wait_for_text("#refused", "The simulator didn’t start");
    page.eval("isOffline = false", &[]);
    set_knob(&page, "ingesters", "31");
    page.wait_for_text("#headline", "Lose 2 of 31 ingesters");
}

#[test]
fn arrow_keys_on_the_chart_announce_the_numbers_of_a_group() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.navigate("whatif/size.html");
    page.eval("document.querySelector('#chart').focus()", &[]);
    page.press("ArrowRight");
    page.wait_for_text("#group", "nodes: 3 ·");
    page.press("ArrowRight");
    page.press("ArrowRight");
    page.wait_for_text("#group", "nodes: 30 ·");
    page.navigate("whatif/lose-ingesters.html");
    // The arrow keys also work on a chart that was rendered in the browser instead of prerendered.
    set_knob(&page, "ingesters", "30");
    page.wait_for_text("#headline", "Lose 2 of 30 ingesters");
    page.eval("document.querySelector('#chart').focus()", &[]);
    page.press("ArrowLeft");
    page.wait_for_text("#group", "ingesters lost: 10");
    page.assert_console_is_clean();
}

#[test]
fn computing_can_be_stopped_and_the_first_estimate_stays() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    // Only the first run of each point reaches a worker, so the answer can't be finished before the click.
    let stalling_worker_script = "window.isStalled = true;
        window.Worker = class extends Worker {
            postMessage(message) {
                const isLaterRun = typeof message === 'string' && JSON.parse(message).from > 0;
                if (!isStalled || !isLaterRun) super.postMessage(message);
            }
        };";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": stalling_worker_script }));
    page.navigate("whatif/restart.html?pace=30&ingesters=4");
    page.wait_for_text("#method", "First estimate");

    let position_beside = |text: &str| {
        let script = "document.querySelector('#progress').textContent = arguments[0];
            return document.querySelector('#stop').getBoundingClientRect().x";
        page.eval(script, &[json!(text)])
    };
    assert_eq!(position_beside(""), position_beside("11 of 35 runs"), "the progress moves the button");

    page.click("#stop");
    page.wait_for_text("#progress", "first estimate from one run of each point");
    // The knobs still work afterwards.
    page.eval("isStalled = false", &[]);
    set_knob(&page, "ingesters", "3");
    page.wait_for_text("#method", "Median of 5 ");
    assert_eq!(page.eval("return document.querySelector('#stop').hidden", &[]), true);
    page.assert_console_is_clean();
}

#[test]
fn embedded_answer_sizes_its_iframe() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESKTOP);
    page.click("#open-share");
    let embed_snippet = page.eval("return document.querySelector('#share-element').value", &[]);
    let body = format!("<!doctype html><title>Handbook</title><body>{}", embed_snippet.as_str().unwrap());
    let page = Page::open(
        &serve_responses(vec![CannedResponse {
            path: "/",
            content_type: "text/html",
            body,
            allows_any_origin: false,
        }]),
        Screen::DESKTOP,
    );
    page.wait_until("the frame has said its height", |page| {
        let height_script = "return document.querySelector('ringside-answer')?.shadowRoot?.querySelector('iframe').style.height";
        !matches!(page.eval(height_script, &[]).as_str(), None | Some("700px"))
    });
}

#[test]
fn the_streams_go_along_with_their_limit_even_through_simulate() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html?ingesters=3&streams=90000&stream_limit=100000&after_ingesters=4");
    page.wait_for_text("#changed", "3 → 4");
    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=arrival]", "from What if");

    page.navigate("whatif/hot-stream.html");
    page.wait_for_text("#carried", "can’t take 90000 streams");
    page.navigate("whatif/add-ingesters.html");
    page.wait_for_text("#notes", "With 90,000 streams");
    page.assert_console_is_clean();
}

#[test]
fn what_a_link_says_about_dead_entries_reaches_the_steps() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html?ingesters=3&not_active=1&after_ingesters=4");
    page.wait_for_text("#route", "Repair the ring");
    page.assert_console_is_clean();
}

#[test]
fn released_links_anchors_and_frames_of_a_comparison_keep_their_answers() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (address, part, text) in [
        ("?embed=1", "#headline", "With 4 ingesters, the busiest gets 1.5 times the logs."),
        ("#size", "#rings", "After: 4 ingesters"),
        ("?after_zones=3#route", "#changed", "6 → 6 in 3 zones"),
        ("?embed=1&ingesters=9", "#rings", "After: 9 ingesters"),
        ("?after_heartbeat_timeout=120", "#headline", "a silent ingester is UNHEALTHY"),
    ] {
        page.navigate(&format!("whatif/compare.html{address}"));
        page.wait_for_text(part, text);
    }
    page.assert_console_is_clean();
}

#[test]
fn a_changed_fact_of_a_comparison_is_answered_and_keeps_the_focus() {
    let site = Site::start();
    let page = Page::open_at(
        &site.address,
        "whatif/compare.html?mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem&after_ingesters=2",
        Screen::DESKTOP,
    );
    page.wait_for_text("#detail", "each pod only reads its own logs");
    page.click("#edit");
    page.click("#fact-ingesters");
    page.click("[aria-label='Ingesters: one more']");

    page.wait_for_text("#changed", "1 → 3");
    assert_eq!(page.count("[aria-label='Ingesters: one more']:focus"), 1);

    page.click("#fact-storage");
    page.click("[name=after_storage][value=object-store]");
    page.wait_for_text("#route", "Copy old logs");
    page.assert_console_is_clean();
}
