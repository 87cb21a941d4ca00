//! Measures how long a visitor waits on the home page until the still image appears, and until the figure
//! starts to move: on localhost, then with a slow connection and a slow CPU. `make bench-web` runs it on the
//! built site.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;

use std::io::Write as _;

use browser::page::{Page, Screen};
use browser::server::Site;
use serde_json::json;

/// A script that records when the figure is ready. The event doesn't bubble, so the listener uses the capture
/// phase.
const RECORD_READY_SCRIPT: &str =
    "addEventListener('ready', () => { window.__ready = performance.now() }, true)";
/// A script that returns the times of the first paint and of the figure's `ready` event, in milliseconds.
const READ_TIMES_SCRIPT: &str =
    "const still = performance.getEntriesByName('first-contentful-paint')[0]?.startTime;
    return [still ?? null, window.__ready ?? null]";

fn main() {
    let site = Site::start();
    measure_and_print(&site, "localhost", |_| ());
    measure_and_print(&site, "1.6 Mbit/s, 150 ms, a processor four times slower", |page| {
        let connection = json!({ "offline": false, "latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 90_000 });
        page.devtools("Network.enable", json!({}));
        page.devtools("Network.emulateNetworkConditions", connection);
        page.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": 4 }));
    });
}

/// Prints the median load times of five first visits, each with an empty cache.
fn measure_and_print(site: &Site, label: &str, throttle: impl Fn(&Page)) {
    let mut visits: Vec<_> = (0..5)
        .map(|_| {
            // Start on another URL, so that the home page isn't in the browser's cache.
            let page = Page::open(&format!("{}nothing", site.address), Screen::DESKTOP);
            page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": RECORD_READY_SCRIPT }));
            throttle(&page);
            page.eval("location.href = arguments[0]", &[site.address.as_str().into()]);
            page.wait_until("a figure that moves", |page| page.eval(READ_TIMES_SCRIPT, &[])[1].is_f64());
            let times = page.eval(READ_TIMES_SCRIPT, &[]);
            [0, 1].map(|index| times[index].as_f64().unwrap_or(f64::NAN))
        })
        .collect();
    let mut median_secs = |index: usize| {
        visits.sort_by(|a, b| a[index].total_cmp(&b[index]));
        visits[2][index] / 1000.0
    };
    let (first_paint_secs, ready_secs) = (median_secs(0), median_secs(1));
    let _ = writeln!(
        std::io::stdout(),
        "{label}: still after {first_paint_secs:.2} s, motion after {ready_secs:.2} s"
    );
}
