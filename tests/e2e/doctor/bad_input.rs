//! Bad input that is pasted, dropped or linked: the page says what is wrong with it, keeps the last good ring, and shows
//! every text as text.

use serde_json::{Value, json};

use super::reader::{Reader, captured, read};
use crate::server::Site;

const RING: &str = "02_healthy/loki-1.ring.json.http";

/// A ring as JSON, to be spoilt.
fn ring() -> Value {
    let saved = captured(RING);
    serde_json::from_str(&saved[saved.find('{').unwrap()..]).unwrap()
}

/// The ring with another value at a place.
fn spoilt(place: &str, value: Value) -> String {
    let mut ring = ring();
    *ring.pointer_mut(place).unwrap() = value;
    ring.to_string()
}

#[test]
fn bad_input_is_explained_and_the_last_good_ring_stays() {
    const CURL: &str = "curl -s -H 'Accept: application/json'";
    let whole = ring().to_string();
    let mut twice = ring();
    let first = twice["shards"][0].clone();
    twice["shards"].as_array_mut().unwrap().push(first);
    let bad = [
        ("<!DOCTYPE html>\n<html><b>Ring Status</b></html>".to_owned(), "HTML", CURL),
        (whole[..whole.len() / 2].to_owned(), "line 1, column", "JSON"),
        (whole.replacen(':', "=", 1), "line 1, column 7", "expected `:`"),
        ("{\"status\": \"success\", \"data\": []}".to_owned(), "\"data\", \"status\"", ""),
        ("[1, 2]".to_owned(), "list", "JSON"),
        (
            spoilt("/shards/1/tokens/5", json!("x")),
            "shards[1].tokens[5]: invalid type: string \"x\"",
            "line 1",
        ),
        (spoilt("/shards/0/tokens/0", json!(4_294_967_296_u64)), "shards[0].tokens[0]: invalid value", "u32"),
        (spoilt("/shards/2/tokens/127", json!(-1)), "shards[2].tokens[127]: invalid value: integer `-1`", ""),
        (spoilt("/shards/0/state", json!("HAPPY")), "shards[0].state: \"HAPPY\"", "UNHEALTHY"),
        (spoilt("/shards/0/timestamp", json!("noon")), "shards[0].timestamp: ", "noon"),
        (spoilt("/shards/1", json!(7)), "shards[1]: invalid type: integer `7`", ""),
        (twice.to_string(), "\"loki-1\"", "twice"),
        ("level=error caller=ring.go msg=\"empty ring\"".to_owned(), "JSON", "level=error caller"),
        ("404 page not found\n".to_owned(), "404 page not found", "/compactor/ring"),
        ("\u{0}\u{1}\u{feff}".to_owned(), "JSON", CURL),
        ("[".repeat(20_000), "list", ""),
        ("{\"shards\":".repeat(20_000), "shards", ""),
    ];
    let site = Site::start();
    let at = Reader::open(&site);
    at.paste(&captured(RING));
    let before = at.ring();
    at.put("#given", " \n\t ");
    at.click("#take");
    at.says_something("#given-error");
    assert_eq!(at.attribute("#given-error", "role"), "alert");
    at.put("#given", "");
    for (text, message, more) in bad {
        let start = text.chars().take(40).collect::<String>();
        at.paste(&text);
        // What doesn't look like a page is read as a log or a configuration until the reader says it is one.
        at.choose("[data-testid=input-kind]", "page");
        at.wait_until("a message", |at| {
            at.count("[data-testid=input][data-kind=page] [data-testid=input-problem]") == 1
        });
        let said = at.texts("[data-testid=input-problem]").concat();
        let contains = |part: &str| said.to_lowercase().contains(&part.to_lowercase());
        assert!(contains(message) && contains(more), "{start:?}: {said}");
        assert!(said.len() < 600, "{start:?}: {} bytes of message", said.len());
        assert_eq!(at.ring(), before, "{start:?}");
        at.click("[data-testid=input-remove]");
        at.wait_until("the message goes", |at| at.count("[data-testid=input]") == 0);
    }
    // An error that a process answered with says that it did not show its ring.
    at.paste("HTTP/1.1 503 Service Unavailable\r\n\r\nno");
    at.says("cant-tell");
    at.assert_console_is_clean();
}

#[test]
fn fifty_megabytes_are_refused_and_the_ring_stays() {
    let site = Site::start();
    let at = Reader::open(&site);
    at.paste(&captured(RING));
    let before = at.ring();
    let refused = |source: &str| {
        at.says_something("[data-testid=input-problem]");
        assert_eq!(at.ring(), before, "{source}");
        at.click("[data-testid=input-remove]");
        at.wait_until("the message goes", |at| at.count("[data-testid=input]") == 0);
    };
    at.eval(
        "const data = new DataTransfer();
        data.items.add(new File(['{\"shards\": ['.padEnd(50e6, ' ')], 'large.json'));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer: data, bubbles: true }));",
        &[],
    );
    refused("a file");
    at.eval(
        "const data = new DataTransfer();
        data.setData('text/plain', '{\"shards\": ['.padEnd(50e6, ' '));
        const paste = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
        document.querySelector('#given').dispatchEvent(paste);",
        &[],
    );
    refused("the clipboard");
    at.paste(&captured("05_single_rf3/loki-1.ring.json.http"));
    at.sees("#table-count", "1 of 1");
    at.assert_console_is_clean();
}

#[test]
fn hostile_names_are_shown_as_text_and_nothing_more() {
    let hostile = [
        "<img src=x onerror=window.__pwned=1>".to_owned(),
        "\"><script>window.__pwned=1</script>".to_owned(),
        "javascript:window.__pwned=1".to_owned(),
        "&lt;b&gt;'`${window.__pwned=1}{{__pwned=1}}".to_owned(),
        "\u{202e}evitca\u{0} \u{7}\u{1b}[31m".to_owned(),
        "x".repeat(10_000),
        String::new(),
    ];
    let mut ring = ring();
    let template = ring["shards"][0].clone();
    let shards = hostile.iter().enumerate().map(|(place, id)| {
        let mut shard = template.clone();
        for field in ["id", "address", "zone"] {
            shard[field] = json!(id);
        }
        shard["tokens"] = json!([place * 500_000_000, place * 500_000_000 + 77]);
        shard
    });
    ring["shards"] = Value::from_iter(shards);
    let ring = ring.to_string();

    let site = Site::start();
    let at = Reader::open(&site);
    // The page has one script of its own, no picture, and one link that isn't an address: the bookmarklet.
    let foreign = "return [document.querySelectorAll('script').length, document.querySelectorAll('main img, main b, \
        main iframe, main script, main [onerror], main a:not([href^=\"#/\"], #bookmarklet)').length, \
        window.__pwned === undefined]";
    let before = at.eval(foreign, &[]);
    let untouched = |what: &str| {
        at.settle();
        assert_eq!(at.eval(foreign, &[]), before, "{what}");
        let size = "const page = document.documentElement; return [page.scrollWidth, page.scrollHeight]";
        let (width, height): (u32, u32) = read(at.eval(size, &[]));
        assert!(width <= 1440 && height < 5_000, "{what} needs {width} x {height} pixels");
    };
    assert_eq!(before[1], 0);

    at.paste(&ring);
    assert_eq!(at.texts("[data-testid=input-problem]"), [""; 0]);
    untouched("a ring");
    let rows = at.rows();
    assert_eq!(rows.len(), hostile.len());
    for id in &hostile {
        let row = rows.iter().find(|row| row.id == *id).unwrap_or_else(|| panic!("{id} is missing"));
        let shown = if id.is_empty() { "\u{2013}" } else { id.trim() };
        assert_eq!((&*row.cells[2], &*row.cells[7]), (shown, shown), "{id}");
        assert_eq!(row.cells[0], id.trim(), "{id}");
    }
    for (line, row) in rows.iter().enumerate() {
        at.eval("document.querySelectorAll('[data-testid=ring-row]')[arguments[0]].click()", &[json!(line)]);
        at.settle();
        let start = row.id.trim().chars().take(30).collect::<String>();
        assert!(at.texts("#readout")[0].contains(&start), "{start}: {:?}", at.texts("#readout"));
        untouched(&start);
    }
    at.click("#setting-zones");
    untouched("zones");

    at.put("#trace-labels", "{app=\"<img src=x onerror=window.__pwned=1>\"}");
    untouched("labels");
    assert!(at.text("#trace-canonical").contains("<img src=x onerror=window.__pwned=1>"));
    at.put("#trace-labels", "<img src=x onerror=window.__pwned=1>");
    untouched("broken labels");
    assert!(at.text("#trace-error").contains("parse error"), "{}", at.text("#trace-error"));

    at.paste("{\"<img src=x onerror=window.__pwned=1>\": 1}");
    untouched("text that isn't a ring");
    at.taken(|| at.drop_file("main", "<img src=x onerror=window.__pwned=1>.json", &ring));
    assert!(at.texts("[data-testid=source] bdi")[1].starts_with("<img src=x onerror="));
    untouched("a file's name");

    // And the page still does its work.
    at.click("#start-over");
    at.show_sample("single-replica", 1);
    assert_eq!(at.verdict(), "cant-tell");
    at.assert_console_is_clean();
}

#[test]
fn a_broken_link_changes_nothing_or_says_what_is_missing() {
    let site = Site::start();
    let link = "#/ring?rf=%zz&timeout=%3Cimg%20src%3Dx%20onerror%3Dwindow.__pwned%3D1%3E&unknown=1&&=";
    let at = Reader::open(&site);
    at.eval("location.hash = arguments[0]", &[json!(link)]);
    at.says_something("#setting-timeout-error");
    assert_eq!((at.value("#setting-rf"), at.verdict()), ("3".to_owned(), "cant-tell".to_owned()));

    at.eval("location.hash = '#/ring?sample=%3Cimg%20src%3Dx%20onerror%3Dwindow.__pwned%3D1%3E'", &[]);
    at.sees("#given-error", "<img src=x onerror=window.__pwned=1>");
    assert_eq!(at.states(), ["ACTIVE"; 3]);
    at.eval("location.hash = '#/nowhere'", &[]);
    at.says_something(".lost h1");
    at.click("#main a");
    at.says_something("#home h1");
    assert_eq!(at.eval("return window.__pwned ?? 'untouched'", &[]), "untouched");
    at.assert_console_is_clean();
}
