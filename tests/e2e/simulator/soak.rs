//! Runs 100 ingesters at 10× speed, and checks that memory doesn't grow and frames don't slow down
//! (`make soak`).

use std::thread;
use std::time::Duration;

use ringside_engine::sim::Scenario;
use ringside_simulator::share::RunLink;
use serde_json::json;

use super::controls::SimulatorPage;
use crate::page::Screen;
use crate::server::Site;

/// The duration of the test in real minutes. `RINGSIDE_MINUTES` overrides it.
const DEFAULT_MINUTES: u32 = 5;

#[test]
#[ignore = "takes five minutes; `make soak` runs it"]
fn a_simulator_left_running_for_five_minutes_does_not_grow_or_slow_down() {
    let minutes = std::env::var("RINGSIDE_MINUTES").map_or(DEFAULT_MINUTES, |text| text.parse().unwrap());
    let site = Site::start();
    let scenario = json!({ "name": "soak", "title": "A hundred ingesters", "until": "10m",
        "options": { "groups": [{ "name": "ingester", "count": 100, "target": "ingester" }] } });
    let link = RunLink::new(Scenario::parse(&scenario.to_string()).unwrap()).to_query_string().unwrap();
    let page = SimulatorPage::open_at(&site.address, &format!("?bench=1#/simulate?{link}"), Screen::DESKTOP);
    page.scrub_to(120.0);
    page.click("[data-testid=speed]");
    page.click("[data-testid=speed-10]");
    page.click("[data-testid=play]");
    // Returns the WASM memory in MB, which is also its peak, and the median frame time in ms.
    let measure_minute = || {
        page.eval("window.__ringside_lab_frames.length = 0", &[]);
        thread::sleep(Duration::from_secs(60));
        let sample = page.eval(
            "const frames = window.__ringside_lab_frames, sorted = [...frames].sort((a, b) => a - b);
             return [frames.memory.buffer.byteLength / 1e6, sorted[sorted.length >> 1]]",
            &[],
        );
        (sample[0].as_f64().unwrap(), sample[1].as_f64().unwrap())
    };
    let (first_memory_mb, first_frame_ms) = measure_minute();
    let (mut last_memory_mb, mut last_frame_ms) = (first_memory_mb, first_frame_ms);
    for minute in 2..=minutes {
        (last_memory_mb, last_frame_ms) = measure_minute();
        println!(
            "minute {minute}: wasm memory {last_memory_mb:.0} MB, frames {last_frame_ms:.1} ms, {:.0} s simulated",
            page.cursor_secs()
        );
    }
    println!(
        "wasm memory {first_memory_mb:.0} MB after one minute, {last_memory_mb:.0} MB at the end; frames {first_frame_ms:.1} and {last_frame_ms:.1} ms"
    );
    assert!(
        last_memory_mb <= first_memory_mb * 1.25 + 16.0,
        "{first_memory_mb:.0} MB after one minute, {last_memory_mb:.0} MB at the end"
    );
    assert!(
        last_frame_ms <= first_frame_ms * 1.5 + 3.0,
        "frames took {first_frame_ms:.1} ms, and {last_frame_ms:.1} ms at the end"
    );
    assert!(page.cursor_secs() > 600.0, "{} s have passed", page.cursor_secs());
    page.assert_console_is_clean();
}
