//! A hundred ingesters at ten times their speed: the page neither grows nor slows down (`make soak`).

use std::thread;
use std::time::Duration;

use ringside::sim::Scenario;
use ringside::simulator::share::Shared;
use serde_json::json;

use super::controls::LabPage;
use crate::page::Screen;
use crate::server::Site;

/// The place of 10× on the scale of speeds.
const TEN_TIMES: u32 = 3;
/// Minutes of real time, unless `RINGSIDE_MINUTES` says otherwise.
const MINUTES: u32 = 5;

#[test]
#[ignore = "takes five minutes; `make soak` runs it"]
fn a_simulator_left_running_for_five_minutes_does_not_grow_or_slow_down() {
    let minutes = std::env::var("RINGSIDE_MINUTES").map_or(MINUTES, |text| text.parse().unwrap());
    let site = Site::start();
    let scenario = json!({ "name": "soak", "title": "A hundred ingesters", "until": "10m",
        "options": { "groups": [{ "name": "ingester", "count": 100, "target": "ingester" }] } });
    let link = Shared::new(Scenario::parse(&scenario.to_string()).unwrap()).to_link().unwrap();
    let at = LabPage::open_at(&site.address, &format!("?bench=1#/simulate?{link}"), Screen::DESK);
    at.scrub(120.0);
    at.eval(
        "const speed = document.querySelector('[data-testid=speed]');
         speed.value = arguments[0]; speed.dispatchEvent(new Event('input', { bubbles: true }))",
        &[TEN_TIMES.into()],
    );
    at.click("[data-testid=play]");
    // What the module has is what it needed at the most, and the median of the work that a frame took.
    let minute = || {
        at.eval("window.__ringside_lab_frames.length = 0", &[]);
        thread::sleep(Duration::from_secs(60));
        let seen = at.eval(
            "const frames = window.__ringside_lab_frames, sorted = [...frames].sort((a, b) => a - b);
             return [frames.memory.buffer.byteLength / 1e6, sorted[sorted.length >> 1]]",
            &[],
        );
        (seen[0].as_f64().unwrap(), seen[1].as_f64().unwrap())
    };
    let (early, quick) = minute();
    let (mut late, mut slow) = (early, quick);
    for passed in 2..=minutes {
        (late, slow) = minute();
        println!(
            "minute {passed}: wasm memory {late:.0} MB, frames {slow:.1} ms, {:.0} s simulated",
            at.now()
        );
    }
    println!(
        "wasm memory {early:.0} MB after one minute, {late:.0} MB at the end; frames {quick:.1} and {slow:.1} ms"
    );
    assert!(late <= early * 1.25 + 16.0, "{early:.0} MB after one minute, {late:.0} MB at the end");
    assert!(slow <= quick * 1.5 + 3.0, "frames took {quick:.1} ms, and {slow:.1} ms at the end");
    assert!(at.now() > 600.0, "{} s have passed", at.now());
    at.assert_console_is_clean();
}
