//! From a log to a verdict, and what can be done with it.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::{DEAD_LIST, FAST_JOIN};
use crate::doctor::reader::{Reader, read};
use crate::page::Screen;
use crate::server::Site;

fn captured_log(path: &str) -> Vec<u8> {
    fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/doctor/captures").join(path)).unwrap()
}

#[test]
fn a_fast_join_log_is_judged_within_three_actions() {
    let site = Site::start();
    // The first is to open the page, the second the door, the third to paste.
    let at = Reader::visit(&site, "", Screen::DESK);
    at.click("#open-cluster");
    at.paste(FAST_JOIN);
    at.says("cant-tell");
    at.finds("log");
    at.says_something("#verdict-why");
    at.sees("#doctor-totals", "42");
    assert_eq!(at.texts("#doctor-on-page"), [""; 0], "a worker reads");
    assert_eq!(at.count("[data-testid=moment]"), 4);
    at.assert_console_is_clean();
}

#[test]
fn a_dropped_gzip_of_another_pod_is_read_together_with_the_first() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(FAST_JOIN);
    at.says("cant-tell");
    let dead = captured_log("03_first_pod_alone_dead_join/log-loki-1.run1.txt.gz");
    at.drop_bytes(&[("loki-1.log.gz", &dead)]);
    at.says("act");
    assert_eq!(at.kinds(), ["log", "log"]);
    at.sees("#doctor-totals", "from 2 pods");
    at.click("[data-testid=input]:nth-child(2) [data-testid=input-remove]");
    at.says("cant-tell");
    at.click("#start-over");
    at.wait_until("nothing is given", |at| at.texts("#verdict").is_empty());
    at.assert_console_is_clean();
}

#[test]
fn the_same_log_again_is_no_second_pod() {
    let site = Site::start();
    let at = Reader::empty(&site);
    // Without times, nothing in them shows that they are the same.
    let line = "level=error msg=\"joining memberlist cluster failed\" err=x\n";
    let give = |text: &str| {
        at.put("#given", text);
        at.click("#take");
    };
    give(line);
    at.says("act");
    give(line.trim_end());
    at.says_something("#given-error");
    // The same log a moment later has more lines.
    give(&format!("{line}{line}"));
    at.sees("#doctor-totals", "from 1 pod");
    at.sees("#doctor-totals", "2");
    assert_eq!(at.texts("[data-testid=input] bdi"), ["your paste"]);
    // Another pod may log the same.
    at.drop_bytes(&[("loki-1.log", line.as_bytes()), ("loki-2.log", line.as_bytes())]);
    at.wait_until("all three", |at| at.kinds() == ["log"; 3]);
    at.assert_console_is_clean();
}

#[test]
fn a_long_error_is_quoted_below_a_headline_that_stays_short() {
    let error = "Maximum active stream limit exceeded, reduce the number of active streams (reduce labels or reduce \
                 label values), or contact your Loki administrator to see if the limit can be increased, user: 'team-a'";
    let line = format!(
        "level=error ts=2026-11-22T07:11:30Z caller=manager.go:50 component=distributor path=write \
         msg=\"write operation failed\" details=\"{error}\" org_id=team-a"
    );
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(&line);
    at.says("act");
    let headline = at.text("#verdict-headline");
    assert!(headline.len() < 80 && !headline.contains("team-a"), "{headline}");
    assert!(at.text("#verdict-quote").contains("team-a"), "{}", at.text("#verdict-quote"));
    at.assert_console_is_clean();
}

#[test]
fn an_example_is_labelled_and_replaced_by_the_readers_own_log() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.click("#example-dead-join-list");
    at.says("act");
    assert_eq!(at.count("#source, [data-testid=input] .tag"), 2);
    at.paste(FAST_JOIN);
    at.says("cant-tell");
    assert_eq!(at.count("#source"), 0);
    assert_eq!(at.kinds(), ["log"]);
    at.assert_console_is_clean();
}

#[test]
fn show_me_opens_that_scenario_and_back_returns_to_the_report() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(DEAD_LIST);
    at.says("act");
    at.click("[data-testid=show-me]");
    at.wait_until("the laboratory", |at| at.hash().contains("simulate?scenario=wrong-join-list"));
    at.wait_until("its canvas", |at| !at.texts(".lab-canvas").is_empty());
    at.eval("history.back()", &[]);
    at.says("act");
    at.finds("log");
    at.assert_console_is_clean();
}

#[test]
fn the_report_can_be_copied_for_a_ticket() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(DEAD_LIST);
    at.says("act");
    // The clipboard of a headless browser is not to be read; what is written into it is.
    at.eval(
        "Object.defineProperty(navigator, 'clipboard', { value: { writeText: async text => { window.__copied = text; } } })",
        &[],
    );
    at.click("#copy-report");
    at.wait_until("it says so", |at| at.texts("#said") == ["Copied"]);
    let copied: String = read(at.eval("return window.__copied", &[]));
    assert!(copied.starts_with(&format!("# {}: ", at.text("#verdict-word"))), "{copied}");
    assert!(copied.contains("your paste `:33"), "{copied}");
    at.assert_console_is_clean();
}

#[test]
fn everything_can_be_done_with_the_keyboard() {
    let site = Site::start();
    let at = Reader::empty(&site);
    let focused = |at: &Reader| -> String {
        read(at.eval("return document.activeElement.id || document.activeElement.textContent.trim()", &[]))
    };
    at.wait_until("the field has the keyboard", |at| focused(at) == "given");
    at.type_into("#given", "level=error msg=\"joining memberlist cluster failed\" err=x");
    at.press("Tab");
    assert_eq!(focused(&at), "take");
    at.press("Enter");
    at.says("act");
    let go_to = |key: &str, wanted: &str| {
        let mut stops = Vec::new();
        while !focused(&at).starts_with(wanted) {
            assert!(stops.len() < 40, "{key} never came to {wanted}: {stops:?}");
            at.press(key);
            stops.push(focused(&at));
        }
    };
    go_to("Tab", &at.texts("#part-log > summary")[0]);
    at.press("Enter");
    for wanted in ["Show me", "copy-report", "save-report"] {
        go_to("Tab", wanted);
    }
    go_to("Shift+Tab", "Show me");
    at.press("Enter");
    at.wait_until("the laboratory", |at| at.hash().contains("simulate?scenario="));
    at.assert_console_is_clean();
}

#[test]
fn text_from_a_log_is_shown_as_text_and_the_page_stays_in_shape() {
    let site = Site::start();
    let at = Reader::empty(&site);
    let long = "x".repeat(10_000);
    let lines = [
        "level=error msg=\"<script>window.hacked = 1</script>\" err=\"<img src=x onerror='window.hacked=1'>\"",
        "level=warn msg=\"joining memberlist cluster failed\" err=\"<img src=x onerror='window.hacked=1'> \u{202e}gnp.exe\"",
        &format!("level=error msg=\"{long}\" err=\"joining {long}\""),
        &format!("level=info ts=2026-11-22T10:00:00Z msg=\"Starting Loki\" version=\"{long}\""),
    ];
    at.drop_bytes(&[
        ("<b>bold</b>\u{202e}.log", lines.join("\n").as_bytes()),
        (&long[..180], b"level=error msg=\"\""),
    ]);
    at.wait_until("a verdict", |at| at.texts("#verdict-word").len() == 1);
    at.wait_until("the lines", |at| at.texts("[data-testid=unknown]").len() >= 2);
    let shown = at.texts("[data-testid=unknown]").join("\n");
    assert!(shown.contains("<script>window.hacked = 1</script>"), "{shown}");
    assert_eq!(at.eval("return window.hacked ?? null", &[]), Value::Null);
    for screen in crate::site::screens::SCREENS {
        at.show_on(screen);
        let wide = at.eval("return document.documentElement.scrollWidth - innerWidth", &[]);
        assert!(wide.as_f64().unwrap() <= 0.0, "{screen:?} is {wide} px too narrow");
    }
    at.assert_console_is_clean();
}

#[test]
fn only_the_pages_own_files_are_requested() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.click("#example-mistakes");
    at.says("act");
    at.paste(DEAD_LIST);
    at.wait_until("the log is read", |at| at.texts("#doctor-totals").len() == 1);
    let asked: Vec<String> =
        read(at.eval("return performance.getEntriesByType('resource').map(entry => entry.name)", &[]));
    let foreign = Vec::from_iter(asked.iter().filter(|address| !address.starts_with(&site.address)));
    assert!(foreign.is_empty(), "{foreign:?}");
    // The program is not fetched once more for the worker.
    assert_eq!(asked.iter().filter(|address| address.ends_with(".wasm")).count(), 1, "{asked:?}");
    assert!(asked.iter().any(|address| address.ends_with("worker.js")), "{asked:?}");
    at.assert_console_is_clean();
}

#[test]
fn external_links_of_incidents_send_no_referrer() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(DEAD_LIST);
    at.says("act");
    at.wait_until("links", |at| !at.texts(".doctor-links a").is_empty());
    let script = "return [...document.querySelectorAll('.doctor-links a')]
        .every(link => link.href.startsWith('https://') && link.rel.includes('noopener') && link.target === '_blank')";
    assert_eq!(at.eval(script, &[]), json!(true));
}
