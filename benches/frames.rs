//! Measures the ring diagram in headless Chromium without a GPU: the cost of a frame while panning a ring of
//! 1,000 instances with 512 tokens each. `make bench-web` runs it on the built site.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;
mod workloads;

use std::io::Write as _;

use browser::page::{Page, Screen};
use browser::server::Site;
use ringside_engine::dskit::ring::{Desc, InstanceDesc};
use serde_json::{Value, json};

/// The number of pointer moves in one measurement.
const POINTER_MOVES: u32 = 240;

fn main() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("?bench=1#/cluster");
    page.upload("#given-files", "thousand.json", &ring_page(&workloads::desc(1000, 512, 0)));
    page.wait_for_text("#table-count", "of 1\u{202f}000");

    print_percentiles("1,000 x 512, the whole ring", &measure_drag(&page));
    for _ in 0..12 {
        page.click("#zoom-in");
    }
    print_percentiles("1,000 x 512, zoomed in", &measure_drag(&page));
    page.click("#zoom-reset");
    page.click("[data-testid=ring-row] button");
    print_percentiles("1,000 x 512, one instance selected", &measure_drag(&page));
}

/// Drags the diagram around, and returns the milliseconds of work for each frame, in ascending order.
fn measure_drag(page: &Page) -> Vec<f64> {
    page.eval("document.querySelector('#ring-canvas').scrollIntoView({ block: 'center' }); window.__ringside_frames.length = 0", &[]);
    let center = page.eval(
        "const box = document.querySelector('#ring-canvas').getBoundingClientRect(); return [box.x + box.width / 2, box.y + box.height / 2]",
        &[],
    );
    let (x, y) = (center[0].as_f64().unwrap(), center[1].as_f64().unwrap());
    let send_mouse_event = |event_type: &str, x: f64, y: f64| {
        let event =
            json!({ "type": event_type, "x": x, "y": y, "button": "left", "buttons": 1, "clickCount": 1 });
        page.devtools("Input.dispatchMouseEvent", event);
    };
    send_mouse_event("mousePressed", x, y);
    for step in 0..POINTER_MOVES {
        let offset = f64::from(step % 60) - 30.0;
        send_mouse_event("mouseMoved", x + offset * 4.0, y + f64::from(step % 40) * 3.0 - 60.0);
    }
    send_mouse_event("mouseReleased", x, y);
    let frame_times = page.eval("return window.__ringside_frames", &[]);
    let mut frame_times: Vec<f64> =
        frame_times.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
    frame_times.sort_by(f64::total_cmp);
    frame_times
}

/// Prints percentiles of frame times, which must be sorted and in milliseconds.
fn print_percentiles(name: &str, frame_times: &[f64]) {
    let percentile = |fraction: f64| {
        frame_times
            .get((frame_times.len() as f64 * fraction) as usize)
            .or(frame_times.last())
            .copied()
            .unwrap_or(0.0)
    };
    let _ = writeln!(
        std::io::stdout(),
        "{name:36} {:4} frames, work a frame: p50 {:.1} ms, p95 {:.1} ms, max {:.1} ms",
        frame_times.len(),
        percentile(0.50),
        percentile(0.95),
        percentile(1.0)
    );
}

/// The JSON that `/ring` would return for this ring.
fn ring_page(desc: &Desc) -> String {
    let format_time =
        |seconds: i64| ringside_engine::base::time::WallTime::from_unix_secs(seconds).to_rfc3339();
    let to_shard_json = |(id, instance): (&std::sync::Arc<str>, &InstanceDesc)| {
        json!({
            "id": **id, "state": instance.state.name(), "address": *instance.addr, "zone": *instance.zone,
            "timestamp": format_time(instance.timestamp), "registered_timestamp": format_time(instance.registered_timestamp),
            "tokens": instance.tokens.as_slice(),
        })
    };
    let shards: Vec<Value> = desc.ingesters.iter().map(to_shard_json).collect();
    json!({ "shards": shards, "now": workloads::NOW.to_rfc3339() }).to_string()
}
