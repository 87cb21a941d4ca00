//! Measures the simulator in headless Chromium without a GPU: the work for a frame while a cluster runs, and
//! the latency of scrubbing through time and of stepping back.
//!
//! `make bench-web` runs it on the built site. `cargo bench --bench simulator -- travel` runs only that
//! part; the others are `frames` and `speed`. `make soak` checks whether the web UI's memory grows when it is
//! left running.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;

use std::io::Write as _;
use std::thread;
use std::time::Duration;

use browser::page::{Page, Screen};
use browser::server::Site;
use ringside::base::time::Instant;
use ringside::sim::Scenario;
use ringside::simulator::share::Permalink;
use serde_json::{Value, json};

/// How long each diagram runs.
const RUN_SECONDS: u64 = 20;

fn main() {
    let selected = std::env::args().skip(1).find(|part| !part.starts_with('-'));
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let is_selected = |part| selected.as_ref().is_none_or(|selected| selected == part);
    if is_selected("frames") {
        bench_frames(&page);
    }
    if is_selected("travel") {
        bench_time_travel(&page);
    }
    if is_selected("speed") {
        bench_fast_forward(&page);
    }
}

/// Measures frames for clusters of several sizes, in each diagram.
fn bench_frames(page: &Page) {
    for (nodes, picture) in
        [(100, "cluster"), (200, "cluster"), (1000, "cluster"), (200, "beliefs"), (200, "timeline")]
    {
        open(page, nodes, picture, 60);
        page.click("[data-testid=play]");
        thread::sleep(Duration::from_secs(2));
        page.eval("window.__ringside_lab_frames.length = 0", &[]);
        thread::sleep(Duration::from_secs(RUN_SECONDS));
        report(&format!("{nodes} nodes, {picture}, at 1x"), &frame_times(page));
        page.click("[data-testid=play]");
    }
}

/// Measures scrubbing through ten minutes, and going back event by event.
fn bench_time_travel(page: &Page) {
    for (nodes, target, name) in [
        (100, "ingester", "100 ingesters"),
        (100, "all", "100 whole Lokis with clients"),
        (1000, "ingester", "1000 ingesters"),
    ] {
        open_target(page, nodes, target, "cluster", 600);
        report(
            &format!("{name}, anywhere in 10 minutes"),
            &scrub(page, 600, if nodes < 1000 { 39 } else { 9 }),
        );
        report(&format!("{name}, one event back"), &step_back(page));
    }
}

/// Measures how fast the web UI fast-forwards to the time in a link, including its checkpoints and recording.
fn bench_fast_forward(page: &Page) {
    let now = || page.eval("return Date.now() / 1000", &[]).as_f64().unwrap();
    for (nodes, seconds) in [(100, 590), (300, 300), (1000, 60)] {
        let [short_run, long_run] = [1, 1 + seconds].map(|second| {
            let start = now();
            open_target(page, nodes, "ingester", "cluster", second);
            now() - start
        });
        let speed = seconds as f64 / (long_run - short_run);
        let _ = writeln!(
            std::io::stdout(),
            "{nodes} ingesters open in {short_run:.1} s, and run {speed:.0} s a second"
        );
    }
}

/// Opens a healthy cluster with one diagram, at the given second.
fn open(page: &Page, nodes: u32, picture: &str, second: u64) {
    open_target(page, nodes, if nodes < 1000 { "all" } else { "ingester" }, picture, second);
}

/// Opens a healthy cluster whose pods all run this Loki `target`. The client workload needs more than
/// ingesters.
fn open_target(page: &Page, nodes: u32, target: &str, picture: &str, second: u64) {
    let scenario = json!({
        "name": format!("bench-{nodes}"), "title": "A cluster to measure", "until": "10m",
        "options": { "settled": true, "groups": [{ "name": "loki", "count": nodes, "target": target }] },
        "steps": [{ "at": "30s", "do": { "workload": { "pushes_per_second": 20, "queries_per_second": 2 } } }],
    });
    let scenario = Scenario::parse(&scenario.to_string()).unwrap();
    let at = Instant::from_nanos(second * 1_000_000_000);
    let permalink = Permalink { at, picture: picture.to_owned(), ..Permalink::new(scenario) };
    page.navigate("?bench=1#/");
    page.navigate(&format!("?bench=1#/simulate?{}", permalink.to_link().unwrap()));
    let expected_time = at.format_stopwatch(3);
    let has_arrived = || {
        page.eval("return document.querySelector('[data-testid=now]')?.innerText ?? ''", &[]) == expected_time
    };
    while !has_arrived() {
        thread::sleep(Duration::from_millis(20));
    }
}

/// The milliseconds of work for each frame, in ascending order.
fn frame_times(page: &Page) -> Vec<f64> {
    sorted(&page.eval("return window.__ringside_lab_frames", &[]))
}

fn sorted(times: &Value) -> Vec<f64> {
    let mut times: Vec<_> = times.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
    times.sort_by(f64::total_cmp);
    times
}

/// Jumps to scattered times, and returns the milliseconds until the web UI shows each.
fn scrub(page: &Page, seconds: u64, jumps: u64) -> Vec<f64> {
    let script = "
        const bar = document.querySelector('[data-testid=scrubber]'), now = document.querySelector('[data-testid=now]');
        const shown = () => now.textContent.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) * 1000;
        const frame = () => new Promise(requestAnimationFrame);
        const jump = async to => {
            const start = performance.now();
            bar.value = to;
            bar.dispatchEvent(new Event('input', { bubbles: true }));
            while (Math.abs(shown() - to) > 1 && performance.now() - start < 20000) await frame();
            return performance.now() - start;
        };
        const run = async () => {
            const times = [];
            for (const to of arguments[0]) times.push(await jump(to));
            return times;
        };
        return run();";
    let targets = (1..=jumps).map(|step| step * 7_919_003 % (seconds * 1000));
    sorted(&page.eval(script, &[targets.collect()]))
}

/// Steps back one event repeatedly, and returns the milliseconds until the web UI shows each step.
fn step_back(page: &Page) -> Vec<f64> {
    let script = "
        const button = document.querySelector(`[data-testid='do-,']`), frames = window.__ringside_lab_frames;
        const frame = () => new Promise(requestAnimationFrame);
        // The page paints until it is there, then it rests.
        const back = async () => {
            const start = performance.now();
            let seen = frames.length, last = start;
            button.click();
            while (await frame(), frames.length > seen) [seen, last] = [frames.length, performance.now()];
            return last - start;
        };
        const run = async () => {
            const times = [];
            for (let step = 0; step < 40; step += 1) times.push(await back());
            return times;
        };
        return run();";
    sorted(&page.eval(script, &[]))
}

fn report(name: &str, frames: &[f64]) {
    let percentile = |fraction: f64| {
        frames.get((frames.len() as f64 * fraction) as usize).or(frames.last()).copied().unwrap_or(0.0)
    };
    let _ = writeln!(
        std::io::stdout(),
        "{name:44} {:4} times: p50 {:.1} ms, p95 {:.1} ms, max {:.1} ms",
        frames.len(),
        percentile(0.50),
        percentile(0.95),
        percentile(1.0)
    );
}
