//! Checks the layout of each kind of report, and saves screenshots in `target/screenshots/`.

use serde_json::json;

use super::{DEAD_JOIN_LIST_LOG, FAST_JOIN_LOG, FAULTY_CONFIG};
use crate::doctor::reader::{ClusterPage, read_capture};
use crate::page::Screen;
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;
use crate::site::screens::{SCREENS, assert_fits};

/// Asserts that the page fits every screen, and saves a screenshot of each.
#[track_caller]
fn check_layout(page: &ClusterPage, name: &str) {
    for screen in SCREENS {
        page.set_screen(screen);
        // An open page keeps its theme until the user switches it.
        page.eval("document.documentElement.dataset.theme = arguments[0]", &[json!(screen.scheme.name())]);
        page.wait_for_paint();
        assert_fits(page, &format!("doctor-{name}"), screen);
    }
    page.set_screen(Screen::DESKTOP);
}

#[test]
fn axe_finds_no_violation_in_a_report_of_all_parts() {
    let site = Site::start();
    for screen in [Screen::DESKTOP, Screen::PHONE.dark()] {
        let page = ClusterPage::visit(&site, "#/cluster", screen);
        let ring = read_capture("06_killed_after_heartbeat_timeout/loki-1.ring.json.http");
        page.drop_bytes(&[
            ("loki-0.log", DEAD_JOIN_LIST_LOG.as_bytes()),
            ("loki.yaml", FAULTY_CONFIG.as_bytes()),
            ("ring.json", ring.as_bytes()),
            ("other.log", b"level=error msg=\"nobody knows this\""),
        ]);
        page.wait_until("all parts", |page| page.texts("#unknown, #ring-table, #values-survive").len() == 3);
        assert_no_violation(&page, &format!("{screen:?}"));
    }
}

#[test]
#[ignore = "`make screenshots` takes them for people to look at"]
fn every_sort_of_report_fits_every_screen() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(FAST_JOIN_LOG);
    page.wait_for_verdict("cant-tell");
    check_layout(&page, "look");
    page.click("#start-over");
    page.paste(DEAD_JOIN_LIST_LOG);
    page.wait_for_verdict("act");
    check_layout(&page, "act");
    page.paste(FAULTY_CONFIG);
    page.wait_for_verdict("act");
    check_layout(&page, "config");
    page.drop_bytes(&[(
        "ring.json",
        read_capture("06_killed_after_heartbeat_timeout/loki-1.ring.json.http").as_bytes(),
    )]);
    page.wait_until("the ring", |page| page.texts("#ring-table").len() == 1);
    page.eval("scrollTo(0, 0)", &[]);
    check_layout(&page, "together");
    page.click("#start-over");
    // Drop a log of 500,000 lines.
    let script = "const [log, lines] = arguments;
        const filler = 'level=info ts=2026-01-01T00:00:30Z caller=metrics.go:1 msg=\"nothing of interest\"\\n'.repeat(1000);
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([log, ...Array(lines / 1000).fill(filler), log], 'loki-0.log'));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))";
    page.eval(script, &[json!(DEAD_JOIN_LIST_LOG), json!(500_000)]);
    page.wait_for_verdict("act");
    page.wait_for_text("#doctor-totals", "500\u{202f}066 lines");
    check_layout(&page, "500000-lines");
    page.assert_console_is_clean();
}
