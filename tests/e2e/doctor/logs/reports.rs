//! Tests how a pasted or dropped log leads to a verdict, and what the user can do with the report.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::{DEAD_JOIN_LIST_LOG, FAST_JOIN_LOG};
use crate::doctor::reader::{ClusterPage, from_json};
use crate::page::Screen;
use crate::server::Site;

fn captured_log(path: &str) -> Vec<u8> {
    fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/doctor/captures").join(path)).unwrap()
}

#[test]
fn fast_join_log_is_diagnosed_within_three_actions() {
    let site = Site::start();
    // The three actions: open the site, open My cluster, and paste.
    let page = ClusterPage::visit(&site, "", Screen::DESKTOP);
    page.click("#nav-cluster");
    page.paste(FAST_JOIN_LOG);
    page.wait_for_verdict("cant-tell");
    page.wait_for_finding("log");
    page.wait_for_any_text("#verdict-why");
    page.wait_for_text("#doctor-totals", "42");
    assert_eq!(page.texts("#doctor-on-page"), [""; 0], "a worker reads");
    assert_eq!(page.count("[data-testid=moment]"), 4);
    page.assert_console_is_clean();
}

#[test]
fn a_line_gets_step_cards_for_the_chosen_platform_and_a_step_takes_the_output() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste("too many unhealthy instances in the ring");
    page.wait_for_text("#verdict-first pre", "kubectl");
    assert_eq!((page.count(".step-cards > li"), page.count(".step-folds > details")), (5, 6));
    page.click("[data-platform=Docker]");
    page.wait_for_text("#verdict-first pre", "docker");

    let paste = "const data = new DataTransfer();
        data.setData('text/plain', arguments[0]);
        const paste = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
        document.querySelector('.step-output').dispatchEvent(paste)";
    let ring = include_str!("../../../../public/samples/one-unhealthy.json");
    page.eval(paste, &[json!(ring)]);
    page.wait_for_text("#ring-summary", "UNHEALTHY");
    page.wait_for_text("#verdict-basis", "ring page");
    page.assert_console_is_clean();
}

#[test]
fn a_dropped_gzip_of_another_pod_is_read_together_with_the_first() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(FAST_JOIN_LOG);
    page.wait_for_verdict("cant-tell");
    let gzipped_log = captured_log("03_first_pod_alone_dead_join/log-loki-1.run1.txt.gz");
    page.drop_bytes(&[("loki-1.log.gz", &gzipped_log)]);
    page.wait_for_verdict("act");
    assert_eq!(page.input_kinds(), ["log", "log"]);
    page.wait_for_text("#doctor-totals", "from 2 pods");
    page.click("[data-testid=input]:nth-child(2) [data-testid=input-remove]");
    page.wait_for_verdict("cant-tell");
    page.click("#start-over");
    page.wait_until("nothing is given", |page| page.texts("#verdict").is_empty());
    page.paste(FAST_JOIN_LOG);
    assert_eq!(page.texts("[data-testid=input] bdi"), ["your paste"], "numbering starts again");
    page.assert_console_is_clean();
}

#[test]
fn same_log_pasted_twice_is_not_a_second_pod() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    // Without timestamps, nothing in the lines shows that the logs are the same.
    let line = "level=error msg=\"joining memberlist cluster failed\" err=x\n";
    let submit = |text: &str| {
        page.set_value("#given", text);
        page.click("#take");
    };
    submit(line);
    page.wait_for_verdict("act");
    submit(line.trim_end());
    page.wait_for_any_text("#given-error");
    // The same log a moment later has more lines.
    submit(&format!("{line}{line}"));
    page.wait_for_text("#doctor-totals", "from 1 pod");
    page.wait_for_text("#doctor-totals", "2");
    assert_eq!(page.texts("[data-testid=input] bdi"), ["your paste"]);
    // Another pod may log the same line.
    page.drop_bytes(&[("loki-1.log", line.as_bytes()), ("loki-2.log", line.as_bytes())]);
    page.wait_until("all three", |page| page.input_kinds() == ["log"; 3]);
    page.assert_console_is_clean();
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
    let page = ClusterPage::open_empty(&site);
    page.paste(&line);
    page.wait_for_verdict("act");
    let headline = page.text("#verdict-headline");
    assert!(headline.len() < 80 && !headline.contains("team-a"), "{headline}");
    assert!(page.text("#verdict-quote").contains("team-a"), "{}", page.text("#verdict-quote"));
    page.assert_console_is_clean();
}

#[test]
fn an_example_is_labelled_and_replaced_by_the_users_own_log() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.follow_link_to_example("dead-join-list");
    page.wait_for_verdict("act");
    assert_eq!(page.count("#source"), 1);
    page.paste(FAST_JOIN_LOG);
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.count("#source"), 0);
    assert_eq!(page.input_kinds(), ["log"]);
    page.assert_console_is_clean();
}

#[test]
fn show_me_opens_the_linked_scenario_and_back_returns_to_the_report() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(DEAD_JOIN_LIST_LOG);
    page.wait_for_verdict("act");
    page.click("#about [data-testid=show-me]");
    page.wait_until("the laboratory", |page| {
        page.location_hash().contains("simulate?scenario=wrong-join-list")
    });
    page.wait_until("its canvas", |page| !page.texts(".lab-canvas").is_empty());
    page.eval("history.back()", &[]);
    page.wait_for_verdict("act");
    page.wait_for_finding("log");
    page.assert_console_is_clean();
}

#[test]
fn the_report_can_be_copied_for_a_ticket() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(DEAD_JOIN_LIST_LOG);
    page.wait_for_verdict("act");
    // A headless browser's clipboard can't be read, so intercept what is written to it.
    page.eval(
        "Object.defineProperty(navigator, 'clipboard', { value: { writeText: async text => { window.__copied = text; } } })",
        &[],
    );
    page.click("#copy-report");
    page.wait_until("it says so", |page| page.texts("#said") == ["Copied"]);
    let copied: String = from_json(page.eval("return window.__copied", &[]));
    assert!(copied.starts_with(&format!("# {}: ", page.text("#verdict-word"))), "{copied}");
    assert!(copied.contains("your paste `:33"), "{copied}");
    page.assert_console_is_clean();
}

#[test]
fn everything_can_be_done_with_the_keyboard() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let focused_label = |page: &ClusterPage| -> String {
        from_json(
            page.eval("return document.activeElement.id || document.activeElement.textContent.trim()", &[]),
        )
    };
    page.wait_until("the field has the keyboard", |page| focused_label(page) == "given");
    page.type_into("#given", "level=error msg=\"joining memberlist cluster failed\" err=x");
    page.press("Tab");
    assert_eq!(focused_label(&page), "take");
    page.press("Enter");
    page.wait_for_verdict("act");
    let press_until_focused = |key: &str, target: &str| {
        let mut visited = Vec::new();
        while !focused_label(&page).starts_with(target) {
            assert!(visited.len() < 40, "{key} never came to {target}: {visited:?}");
            page.press(key);
            visited.push(focused_label(&page));
        }
    };
    for (target, opens) in
        [("copy-steps", false), ("About this", true), ("Share", true), ("save-report", false)]
    {
        press_until_focused("Tab", target);
        if opens {
            page.press("Enter");
        }
    }
    page.press("Escape");
    press_until_focused("Shift+Tab", "Show me");
    page.press("Enter");
    page.wait_until("the laboratory", |page| page.location_hash().contains("simulate?scenario="));
    page.assert_console_is_clean();
}

#[test]
fn log_text_is_escaped_and_does_not_break_the_layout() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let long_text = "x".repeat(10_000);
    let lines = [
        "level=error msg=\"<script>window.hacked = 1</script>\" err=\"<img src=x onerror='window.hacked=1'>\"",
        "level=warn msg=\"joining memberlist cluster failed\" err=\"<img src=x onerror='window.hacked=1'> \u{202e}gnp.exe\"",
        &format!("level=error msg=\"{long_text}\" err=\"joining {long_text}\""),
        &format!("level=info ts=2026-11-22T10:00:00Z msg=\"Starting Loki\" version=\"{long_text}\""),
    ];
    page.drop_bytes(&[
        ("<b>bold</b>\u{202e}.log", lines.join("\n").as_bytes()),
        (&long_text[..180], b"level=error msg=\"\""),
    ]);
    page.wait_until("a verdict", |page| page.texts("#verdict-word").len() == 1);
    page.wait_until("the lines", |page| page.texts("[data-testid=unknown]").len() >= 2);
    let displayed = page.texts("[data-testid=unknown]").join("\n");
    assert!(displayed.contains("<script>window.hacked = 1</script>"), "{displayed}");
    assert_eq!(page.eval("return window.hacked ?? null", &[]), Value::Null);
    for screen in crate::site::screens::SCREENS {
        page.set_screen(screen);
        let overflow = page.eval("return document.documentElement.scrollWidth - innerWidth", &[]);
        assert!(overflow.as_f64().unwrap() <= 0.0, "{screen:?} is {overflow} px too narrow");
    }
    page.assert_console_is_clean();
}

#[test]
fn only_the_pages_own_files_are_requested() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.click("#example-fast-join");
    page.wait_for_text("#verdict-headline", "join");
    page.paste(DEAD_JOIN_LIST_LOG);
    page.wait_until("the log is read", |page| page.texts("#doctor-totals").len() == 1);
    let requests: Vec<String> =
        from_json(page.eval("return performance.getEntriesByType('resource').map(entry => entry.name)", &[]));
    let external: Vec<_> = requests.iter().filter(|address| !address.starts_with(&site.address)).collect();
    assert!(external.is_empty(), "{external:?}");
    // The worker doesn't fetch the WASM module again.
    assert_eq!(requests.iter().filter(|address| address.ends_with(".wasm")).count(), 1, "{requests:?}");
    assert!(requests.iter().any(|address| address.ends_with("worker.js")), "{requests:?}");
    page.assert_console_is_clean();
}

#[test]
fn external_links_of_incidents_send_no_referrer() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(DEAD_JOIN_LIST_LOG);
    page.wait_for_verdict("act");
    page.wait_until("links", |page| !page.texts(".doctor-links a").is_empty());
    let script = "return [...document.querySelectorAll('.doctor-links a')]
        .every(link => link.href.startsWith('https://') && link.relList.contains('noreferrer') && link.target === '_blank')";
    assert_eq!(page.eval(script, &[]), json!(true));
}

#[test]
fn a_batch_that_a_limit_refused_leads_to_the_page_about_429() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(
        r#"level=error msg="final error sending batch" status=429 error="server returned HTTP status 429 Too Many Requests (429): ingestion rate limit exceeded""#,
    );

    page.wait_until("the link", |page| page.count("#about a[href$='why-do-i-get-429.html']") == 1);
}
