//! Tests bad input that is pasted, dropped or linked: the web UI says what is wrong, keeps the last good
//! ring, and never interprets text as HTML.

use serde_json::{Value, json};

use super::reader::{ClusterPage, from_json, read_capture};
use crate::page::Screen;
use crate::server::Site;

const RING_CAPTURE: &str = "02_healthy/loki-1.ring.json.http";

/// A valid ring as JSON, for tests to corrupt.
fn valid_ring() -> Value {
    let capture = read_capture(RING_CAPTURE);
    serde_json::from_str(&capture[capture.find('{').unwrap()..]).unwrap()
}

/// Returns the valid ring's JSON with the value at a JSON pointer replaced.
fn corrupted_ring(pointer: &str, value: Value) -> String {
    let mut ring = valid_ring();
    *ring.pointer_mut(pointer).unwrap() = value;
    ring.to_string()
}

#[test]
fn bad_input_is_explained_and_the_last_good_ring_stays() {
    const CURL_HINT: &str = "curl -s -H 'Accept: application/json'";
    let cases = [
        ("<!DOCTYPE html>\n<html><b>Ring Status</b></html>".to_owned(), "HTML", CURL_HINT),
        (
            corrupted_ring("/shards/1/tokens/5", json!("x")),
            "shards[1].tokens[5]: invalid type: string \"x\"",
            "line 1",
        ),
        ("404 page not found\n".to_owned(), "404 page not found", "/compactor/ring"),
        ("\u{0}\u{1}\u{feff}".to_owned(), "JSON", CURL_HINT),
        // WASM has a smaller stack than the native tests.
        ("[".repeat(20_000), "list", ""),
        ("{\"shards\":".repeat(20_000), "shards", ""),
    ];
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture(RING_CAPTURE));
    let before = page.ring_snapshot();
    page.set_value("#given", " \n\t ");
    page.click("#take");
    page.wait_for_any_text("#given-error");
    assert_eq!(page.attribute("#given-error", "role"), "alert");
    page.set_value("#given", "");
    for (text, message, detail) in cases {
        let text_prefix = text.chars().take(40).collect::<String>();
        page.paste(&text);
        // Text that doesn't look like a ring page is read as a log or a config until the user picks the kind.
        page.select_option("[data-testid=input-kind]", "page");
        page.wait_until("a message", |page| page.count("[data-kind=page] [data-testid=input-problem]") == 1);
        let problem = page.texts("[data-testid=input-problem]").concat();
        let contains = |part: &str| problem.to_lowercase().contains(&part.to_lowercase());
        assert!(contains(message) && contains(detail), "{text_prefix:?}: {problem}");
        assert!(problem.len() < 600, "{text_prefix:?}: {} bytes of message", problem.len());
        assert_eq!(page.ring_snapshot()["rows"], before["rows"], "{text_prefix:?}");
        page.click("[data-testid=input-remove]");
        page.wait_until("the message goes", |page| page.count("[data-testid=input]") == 0);
    }
    // An HTTP error counts as a process that didn't return its ring.
    page.paste("HTTP/1.1 503 Service Unavailable\r\n\r\nno");
    page.wait_for_verdict("cant-tell");
    page.assert_console_is_clean();
}

#[test]
fn fifty_megabytes_are_refused_and_the_ring_stays() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.set_screen(Screen::SMALL_LAPTOP);
    page.paste(&read_capture(RING_CAPTURE));
    let before = page.ring_snapshot();
    let assert_refused = |source: &str| {
        page.wait_for_any_text("[data-testid=input-problem]");
        let shown = page.ring_snapshot();
        assert_eq!((&shown["rows"], &shown["picture"]), (&before["rows"], &before["picture"]), "{source}");
        assert!(shown["verdict"].to_string().contains("couldn’t be read"), "{source}");
        page.click("[data-testid=input-remove]");
        page.wait_until("the message goes", |page| page.count("[data-testid=input]") == 0);
    };
    page.eval(
        "const data = new DataTransfer();
        data.items.add(new File(['{\"shards\": ['.padEnd(50e6, ' ')], 'large.json'));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer: data, bubbles: true }));",
        &[],
    );
    assert_refused("a file");
    page.eval(
        "const data = new DataTransfer();
        data.setData('text/plain', '{\"shards\": ['.padEnd(50e6, ' '));
        const paste = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
        document.querySelector('#given').dispatchEvent(paste);",
        &[],
    );
    assert_refused("the clipboard");
    page.paste(&read_capture("05_single_rf3/loki-1.ring.json.http"));
    page.wait_for_text("#table-count", "1 of 1");
    page.assert_console_is_clean();
}

#[test]
fn hostile_names_are_rendered_as_plain_text() {
    let hostile_names = [
        "<img src=x onerror=window.__pwned=1>".to_owned(),
        "\"><script>window.__pwned=1</script>".to_owned(),
        "javascript:window.__pwned=1".to_owned(),
        "&lt;b&gt;'`${window.__pwned=1}{{__pwned=1}}".to_owned(),
        "\u{202e}evitca\u{0} \u{7}\u{1b}[31m".to_owned(),
        "x".repeat(10_000),
        String::new(),
    ];
    let mut ring = valid_ring();
    let template = ring["shards"][0].clone();
    let shards = hostile_names.iter().enumerate().map(|(index, id)| {
        let mut shard = template.clone();
        for field in ["id", "address", "zone"] {
            shard[field] = json!(id);
        }
        // In a ring of this size, the Pods tab only names an entry that isn't ACTIVE.
        shard["state"] = json!(if id.contains("<script>") { "LEAVING" } else { "ACTIVE" });
        shard["tokens"] = json!([index * 500_000_000, index * 500_000_000 + 77]);
        shard
    });
    ring["shards"] = Value::from_iter(shards);
    let ring = ring.to_string();

    let site = Site::start();
    let page = ClusterPage::open(&site);
    // The page has one script of its own, no images, and two links that aren't routes: the bookmarklet
    // and the way to the manual.
    let injection_probe = "return [document.querySelectorAll('script').length, document.querySelectorAll('main img, main b, \
        main iframe, main script, main [onerror], main a:not([href^=\"#/\"], #bookmarklet, \
        [href=\"manual/install.html\"])').length, \
        window.__pwned === undefined]";
    let before = page.eval(injection_probe, &[]);
    let assert_not_injected = |context: &str| {
        page.expand_and_paint();
        assert_eq!(page.eval(injection_probe, &[]), before, "{context}");
        let size_script =
            "const page = document.documentElement; return [page.scrollWidth, page.scrollHeight]";
        let (width, height): (u32, u32) = from_json(page.eval(size_script, &[]));
        assert!(width <= 1440 && height < 5_000, "{context} needs {width} x {height} pixels");
    };
    assert_eq!(before[1], 0);

    page.paste(&ring);
    assert_eq!(page.texts("[data-testid=input-problem]"), [""; 0]);
    assert_not_injected("a ring");
    let rows = page.rows();
    assert_eq!(rows.len(), hostile_names.len());
    for id in &hostile_names {
        let row = rows.iter().find(|row| row.id == *id).unwrap_or_else(|| panic!("{id} is missing"));
        assert_eq!(row.cells[0], id.trim(), "{id}");
    }
    for (index, row) in rows.iter().enumerate() {
        assert_eq!(page.facts_of_row(index, &["Zone", "Address"]), [&*row.id; 2]);
        page.expand_and_paint();
        let id_prefix = row.id.trim().chars().take(30).collect::<String>();
        assert!(page.texts("#readout")[0].contains(&id_prefix), "{id_prefix}: {:?}", page.texts("#readout"));
        assert_not_injected(&id_prefix);
    }
    page.wait_for_picture("=1</script>");
    assert_eq!(page.eval(injection_probe, &[]), before, "the pods");
    page.click("#setting-zones");
    assert_not_injected("zones");

    page.set_value("#trace-labels", "{app=\"<img src=x onerror=window.__pwned=1>\"}");
    assert_not_injected("labels");
    assert!(page.text("#trace-canonical").contains("<img src=x onerror=window.__pwned=1>"));
    page.set_value("#trace-labels", "<img src=x onerror=window.__pwned=1>");
    assert_not_injected("broken labels");
    assert!(page.text("#trace-error").contains("parse error"), "{}", page.text("#trace-error"));

    page.paste("{\"<img src=x onerror=window.__pwned=1>\": 1}");
    assert_not_injected("text that isn't a ring");
    page.add_input(|| page.drop_file("main", "<img src=x onerror=window.__pwned=1>.json", &ring));
    assert!(page.texts("[data-testid=source] bdi")[1].starts_with("<img src=x onerror="));
    assert_not_injected("a file's name");

    // The page still works afterwards.
    page.click("#start-over");
    page.show_sample("single-replica", 1);
    assert_eq!(page.verdict(), "cant-tell");
    page.assert_console_is_clean();
}

#[test]
fn invalid_link_parameters_are_ignored_or_reported() {
    let site = Site::start();
    let link = "#/ring?rf=%zz&timeout=%3Cimg%20src%3Dx%20onerror%3Dwindow.__pwned%3D1%3E&unknown=1&&=";
    let page = ClusterPage::open(&site);
    page.eval("location.hash = arguments[0]", &[json!(link)]);
    page.wait_for_any_text("#setting-timeout-error");
    assert_eq!((page.value("#setting-rf"), page.verdict()), ("3".to_owned(), "cant-tell".to_owned()));

    page.eval("location.hash = '#/ring?sample=%3Cimg%20src%3Dx%20onerror%3Dwindow.__pwned%3D1%3E'", &[]);
    page.wait_for_text("#given-error", "<img src=x onerror=window.__pwned=1>");
    assert_eq!(page.instance_states(), ["ACTIVE"; 3]);
    page.eval("location.hash = '#/nowhere'", &[]);
    page.wait_for_any_text(".lost h1");
    page.click("#main a");
    page.wait_for_any_text("#home h1");
    assert_eq!(page.eval("return window.__pwned ?? 'untouched'", &[]), "untouched");
    page.assert_console_is_clean();
}
