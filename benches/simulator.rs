//! Measures the simulator in headless Chromium without a GPU: the work for a frame while a cluster runs, and
//! the latency of scrubbing through time and of stepping back.
//!
//! `make bench-web` runs it on the built site. To run one part, name it:
//! `cargo bench --bench simulator -- travel`. The parts are `frames`, `pods`, `metrics`, `travel` and `speed`. `make soak`
//! checks whether the web UI's memory grows when it is left running.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;

use std::io::Write as _;
use std::thread;
use std::time::Duration;

use browser::page::{Page, Screen};
use browser::server::Site;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

/// How long each diagram runs.
const RUN_SECONDS: u64 = 20;

fn main() {
    let arguments = std::env::args().skip(1).filter(|argument| !argument.starts_with('-'));
    // An address measures another build, such as an earlier release.
    let (addresses, parts): (Vec<_>, Vec<_>) = arguments.partition(|argument| argument.starts_with("http"));
    let (selected_part, site) = (parts.into_iter().next(), Site::start());
    let page = Page::open(addresses.first().unwrap_or(&site.address), Screen::DESKTOP);
    let is_selected = |part| selected_part.as_ref().is_none_or(|selected| selected == part);
    if is_selected("frames") {
        bench_frames(&page);
    }
    if is_selected("pods") {
        bench_pods(&page);
    }
    if is_selected("metrics") {
        bench_metrics(&page);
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
    for (node_count, diagram) in
        [(100, "cluster"), (200, "cluster"), (1000, "cluster"), (200, "beliefs"), (200, "timeline")]
    {
        open_cluster(page, node_count, diagram, 60);
        page.click("[data-testid=play]");
        thread::sleep(Duration::from_secs(2));
        page.eval("window.__ringside_lab_frames.length = 0", &[]);
        thread::sleep(Duration::from_secs(RUN_SECONDS));
        print_percentiles(&format!("{node_count} nodes, {diagram}, at 1x"), &frame_times(page));
        page.click("[data-testid=play]");
    }
}

/// Measures scrubbing through ten minutes, and going back event by event.
fn bench_time_travel(page: &Page) {
    for (node_count, target, name) in [
        (100, "ingester", "100 ingesters"),
        (100, "all", "100 whole Lokis with clients"),
        (1000, "ingester", "1000 ingesters"),
    ] {
        open_cluster_with_target(page, node_count, target, "cluster", 600);
        print_percentiles(
            &format!("{name}, anywhere in 10 minutes"),
            &measure_scrubbing(page, 600, if node_count < 1000 { 39 } else { 9 }),
        );
        print_percentiles(&format!("{name}, one event back"), &measure_step_back(page));
    }
}

/// Measures how fast the web UI fast-forwards to the time in a link, including the cost of taking checkpoints
/// and of recording the run's history.
fn bench_fast_forward(page: &Page) {
    let now_secs = || page.eval("return Date.now() / 1000", &[]).as_f64().unwrap();
    for (node_count, seconds) in [(100, 3590), (300, 590), (1000, 180)] {
        let [short_run_secs, long_run_secs] = [1, 1 + seconds].map(|second| {
            let start = now_secs();
            open_cluster_with_target(page, node_count, "ingester", "cluster", second);
            now_secs() - start
        });
        let speed = seconds as f64 / (long_run_secs - short_run_secs);
        let _ = writeln!(
            std::io::stdout(),
            "{node_count} ingesters open in {short_run_secs:.1} s, and run {speed:.0} s a second"
        );
    }
}

/// Opens a healthy cluster with one diagram, at the given second.
fn open_cluster(page: &Page, node_count: u32, diagram: &str, second: u64) {
    open_cluster_with_target(
        page,
        node_count,
        if node_count < 1000 { "all" } else { "ingester" },
        diagram,
        second,
    );
}

/// Opens a healthy cluster whose pods all run this Loki `target`. With the target `ingester`, there is no
/// client workload, because that needs distributors and queriers.
fn open_cluster_with_target(page: &Page, node_count: u32, target: &str, diagram: &str, second: u64) {
    let scenario = json!({
        "name": format!("bench-{node_count}"), "title": "A cluster to measure", "until": format!("{}s", (second + 1).max(600)),
        "options": { "settled": true, "groups": [{ "name": "loki", "count": node_count, "target": target }] },
        "steps": [{ "at": "30s", "do": { "workload": { "pushes_per_second": 20, "queries_per_second": 2 } } }],
    });
    open_scenario(page, Scenario::parse(&scenario.to_string()).unwrap(), diagram, second);
}

fn open_scenario(page: &Page, scenario: Scenario, diagram: &str, second: u64) {
    let at = Instant::from_nanos(second * 1_000_000_000);
    let permalink = RunLink { at, picture: diagram.to_owned(), ..RunLink::new(scenario) };
    page.navigate("?bench=1#/");
    page.navigate(&format!("?bench=1#/simulate?{}", permalink.to_query_string().unwrap()));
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
    to_sorted_times(&page.eval("return window.__ringside_lab_frames", &[]))
}

fn to_sorted_times(times: &Value) -> Vec<f64> {
    let mut times: Vec<_> = times.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
    times.sort_by(f64::total_cmp);
    times
}

/// Jumps to `jump_count` scattered times within `range_secs`, and returns the milliseconds until the web UI
/// shows each, in ascending order.
fn measure_scrubbing(page: &Page, range_secs: u64, jump_count: u64) -> Vec<f64> {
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
    let targets = (1..=jump_count).map(|step| step * 7_919_003 % (range_secs * 1000));
    to_sorted_times(&page.eval(script, &[targets.collect()]))
}

/// Steps back one event repeatedly, and returns the milliseconds until the web UI shows each step.
fn measure_step_back(page: &Page) -> Vec<f64> {
    let script = "
        const frames = window.__ringside_lab_frames;
        const frame = () => new Promise(requestAnimationFrame);
        // The page paints until it is there, then it rests.
        const back = async () => {
            const start = performance.now();
            let seen = frames.length, last = start;
            document.body.dispatchEvent(new KeyboardEvent('keydown', { key: ',', bubbles: true }));
            while (await frame(), frames.length > seen) [seen, last] = [frames.length, performance.now()];
            return last - start;
        };
        const run = async () => {
            const times = [];
            for (let step = 0; step < 40; step += 1) times.push(await back());
            return times;
        };
        return run();";
    to_sorted_times(&page.eval(script, &[]))
}

/// Prints percentiles of times, which must be sorted and in milliseconds.
fn print_percentiles(name: &str, times: &[f64]) {
    let percentile = |fraction: f64| {
        times.get((times.len() as f64 * fraction) as usize).or(times.last()).copied().unwrap_or(0.0)
    };
    let _ = writeln!(
        std::io::stdout(),
        "{name:44} {:4} times: p50 {:.1} ms, p95 {:.1} ms, max {:.1} ms",
        times.len(),
        percentile(0.50),
        percentile(0.95),
        percentile(1.0)
    );
}

/// Compares the Pods view with the Ring view. Pods does most of its work in one frame a second, which a median
/// would hide, and leaves layout to the browser. So this gives means, also of all work on the main thread.
fn bench_pods(page: &Page) {
    page.devtools("Performance.enable", json!({}));
    for ingesters in [3, 100, 1000] {
        let [ring, pods] = ["cluster", "pods"].map(|diagram| {
            open_scenario(page, ClusterShape::new(ingesters, 1).scenario().unwrap(), diagram, 60);
            page.click("[data-testid=play]");
            thread::sleep(Duration::from_secs(2));
            page.eval("window.__ringside_lab_frames.length = 0", &[]);
            let before = task_millis(page);
            thread::sleep(Duration::from_secs(RUN_SECONDS));
            let on_main_thread = task_millis(page) - before;
            let times = frame_times(page);
            page.click("[data-testid=play]");

            print_percentiles(&format!("{ingesters} ingesters, {diagram}, at 1x"), &times);
            [times.iter().sum(), on_main_thread].map(|total| total / times.len() as f64)
        });
        for ((name, ring), pods) in ["a frame", "the main thread"].into_iter().zip(ring).zip(pods) {
            let ratio = pods / ring;
            let _ = writeln!(
                std::io::stdout(),
                "  mean of {name}: Pods {pods:.2} ms, Ring {ring:.2} ms, ratio {ratio:.2}"
            );
        }
    }
}

/// Measures the main thread's work with the Metrics tab open: while a run plays, and for two jumps ahead.
fn bench_metrics(page: &Page) {
    // A release before 0.6 has Charts instead, under More.
    const OPEN: &str = "const find = id => document.querySelector(`[data-testid=${id}]`);
        (find('tab-metrics') ?? find('side-more')).click();
        return new Promise(done => setTimeout(done, 500)).then(() => find('more-charts')?.click())";

    page.devtools("Performance.enable", json!({}));
    open_cluster(page, 100, "cluster", 60);
    page.eval(OPEN, &[]);
    thread::sleep(Duration::from_secs(1));
    let work_for = |action: &dyn Fn()| {
        let before = task_millis(page);
        action();
        task_millis(page) - before
    };

    let jump = work_for(&|| _ = measure_scrubbing(page, 600, 2));
    page.click("[data-testid=play]");
    let playing = work_for(&|| thread::sleep(Duration::from_secs(RUN_SECONDS))) / RUN_SECONDS as f64;
    let _ = writeln!(
        std::io::stdout(),
        "100 ingesters: {jump:.0} ms for the jumps, {playing:.0} ms a second at 1x"
    );
}

/// All work on the main thread so far, including layout.
fn task_millis(page: &Page) -> f64 {
    let reply = page.devtools("Performance.getMetrics", json!({}));
    let mut metrics = reply["metrics"].as_array().unwrap().iter();
    metrics.find(|metric| metric["name"] == "TaskDuration").unwrap()["value"].as_f64().unwrap() * 1e3
}
