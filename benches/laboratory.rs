//! The laboratory in headless Chromium without a graphics card: the work of a frame while a cluster runs, and how soon
//! dragging through time and stepping back answer.
//!
//! `make bench-web` runs it on the built page. `cargo bench --bench laboratory -- travel` runs only that part; the
//! others are `frames` and `speed`. `make soak` tells whether a page that is left running grows.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;

use std::io::Write as _;
use std::thread;
use std::time::Duration;

use browser::page::{Page, Screen};
use browser::server::Site;
use ringside::base::time::Instant;
use ringside::sim::Scenario;
use ringside::simulator::share::Shared;
use serde_json::{Value, json};

/// How long each picture runs, in seconds.
const SECONDS: u64 = 20;

fn main() {
    let wanted = std::env::args().skip(1).find(|part| !part.starts_with('-'));
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    let is_wanted = |part| wanted.as_ref().is_none_or(|wanted| wanted == part);
    if is_wanted("frames") {
        run(&page);
    }
    if is_wanted("travel") {
        travel(&page);
    }
    if is_wanted("speed") {
        speed(&page);
    }
}

/// Clusters of several sizes in each picture.
fn run(page: &Page) {
    for (nodes, picture) in
        [(100, "cluster"), (200, "cluster"), (1000, "cluster"), (200, "beliefs"), (200, "timeline")]
    {
        open(page, nodes, picture, 60);
        page.click("[data-testid=play]");
        thread::sleep(Duration::from_secs(2));
        page.eval("window.__ringside_lab_frames.length = 0", &[]);
        thread::sleep(Duration::from_secs(SECONDS));
        report(&format!("{nodes} nodes, {picture}, at 1x"), &frames(page));
        page.click("[data-testid=play]");
    }
}

/// Dragging through ten minutes, and going back event by event.
fn travel(page: &Page) {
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

/// How fast the page runs ahead to the moment of a link, with its checkpoints and all that it writes down.
fn speed(page: &Page) {
    let now = || page.eval("return Date.now() / 1000", &[]).as_f64().unwrap();
    for (nodes, seconds) in [(100, 590), (300, 300), (1000, 60)] {
        let [near, far] = [1, 1 + seconds].map(|second| {
            let began = now();
            open_target(page, nodes, "ingester", "cluster", second);
            now() - began
        });
        let speed = seconds as f64 / (far - near);
        let _ = writeln!(
            std::io::stdout(),
            "{nodes} ingesters open in {near:.1} s, and run {speed:.0} s a second"
        );
    }
}

/// Opens a cluster that is well, with one picture, at a second.
fn open(page: &Page, nodes: u32, picture: &str, second: u64) {
    open_target(page, nodes, if nodes < 1000 { "all" } else { "ingester" }, picture, second);
}

/// The same with pods that run only one of Loki's targets. Clients need more than ingesters.
fn open_target(page: &Page, nodes: u32, target: &str, picture: &str, second: u64) {
    let scenario = json!({
        "name": format!("bench-{nodes}"), "title": "A cluster to measure", "until": "10m",
        "options": { "settled": true, "groups": [{ "name": "loki", "count": nodes, "target": target }] },
        "steps": [{ "at": "30s", "do": { "workload": { "pushes_per_second": 20, "queries_per_second": 2 } } }],
    });
    let scenario = Scenario::parse(&scenario.to_string()).unwrap();
    let at = Instant::from_nanos(second * 1_000_000_000);
    let shared = Shared { at, picture: picture.to_owned(), ..Shared::new(scenario) };
    page.go("?bench=1#/");
    page.go(&format!("?bench=1#/simulate?{}", shared.to_link().unwrap()));
    let there = at.on_watch(3);
    let is_there =
        || page.eval("return document.querySelector('[data-testid=now]')?.innerText ?? ''", &[]) == there;
    while !is_there() {
        thread::sleep(Duration::from_millis(20));
    }
}

/// Milliseconds of work of each frame, ascending.
fn frames(page: &Page) -> Vec<f64> {
    sorted(&page.eval("return window.__ringside_lab_frames", &[]))
}

fn sorted(times: &Value) -> Vec<f64> {
    let mut times = Vec::from_iter(times.as_array().into_iter().flatten().filter_map(Value::as_f64));
    times.sort_by(f64::total_cmp);
    times
}

/// Puts the cursor here and there, and gives the milliseconds until the page shows it.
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
    let places = (1..=jumps).map(|step| step * 7_919_003 % (seconds * 1000));
    sorted(&page.eval(script, &[places.collect()]))
}

/// Goes one event back again and again, and gives the milliseconds until the page shows each.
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
    let at = |share: f64| {
        frames.get((frames.len() as f64 * share) as usize).or(frames.last()).copied().unwrap_or(0.0)
    };
    let _ = writeln!(
        std::io::stdout(),
        "{name:44} {:4} times: p50 {:.1} ms, p95 {:.1} ms, max {:.1} ms",
        frames.len(),
        at(0.50),
        at(0.95),
        at(1.0)
    );
}
