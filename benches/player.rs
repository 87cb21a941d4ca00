//! Measures the home page's loop and the steps of a cluster's tour in Chromium. `make bench-web` runs it on the built site.
//! An argument such as `loop`, `memory` or `tour` selects a measurement.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]

mod browser;

use std::io::Write as _;

use browser::page::{Page, Screen};
use browser::server::Site;
use ringside_engine::base::query;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::to_query_string;
use ringside_whatif::WhatIfQuery;
use ringside_whatif::survives::report::SurvivalReport;
use serde_json::json;

const PAIR_COUNT: usize = 3;
/// One round of the loop.
const ROUND_SECS: u32 = 9;
const MEMORY_SECS: u32 = 300;
/// The tour of seven steps, as it was released.
const RELEASED_TOUR: &str = include_str!("../tests/stored/688dd13/tour.md");

/// Goes to each step in turn, and returns the milliseconds until its end is painted.
const TIME_STEPS_SCRIPT: &str = "return (async () => {
    const frame = () => new Promise(requestAnimationFrame);
    const times = [];
    // The first step comes last, because its first visit is part of loading the page.
    const [first, ...others] = document.querySelectorAll('#steps .number button');
    for (const button of [...others, first]) {
        const start = performance.now();
        button.click();
        while (!document.querySelector('#outcome').textContent) await frame();
        times.push(performance.now() - start);
    }
    return times;
})()";

type Measurement = fn(&Site) -> String;

fn main() {
    let site = Site::start();
    let filters: Vec<_> = std::env::args().skip(1).filter(|argument| !argument.starts_with('-')).collect();
    let measurements: [(_, Measurement); 3] =
        [("loop", time_loop), ("tour", time_tour), ("memory", watch_memory)];
    for (name, measure) in measurements {
        if filters.is_empty() || filters.iter().any(|filter| filter == name) {
            let _ = writeln!(std::io::stdout(), "{name}: {}", measure(&site));
        }
    }
}

fn median(mut numbers: Vec<f64>) -> f64 {
    numbers.sort_by(f64::total_cmp);
    numbers[numbers.len() / 2]
}

fn wait(page: &Page, secs: u32) {
    for _ in 0..secs {
        page.eval("return new Promise((done) => setTimeout(done, 1000))", &[]);
    }
}

fn read_metric(page: &Page, name: &str) -> f64 {
    let metrics = page.devtools("Performance.getMetrics", json!({}))["metrics"].take();
    metrics.as_array().unwrap().iter().find(|metric| metric["name"] == name).unwrap()["value"]
        .as_f64()
        .unwrap()
}

fn open_home(site: &Site) -> Page {
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.devtools("Performance.enable", json!({}));
    page.wait_for_text("ringside-figure >> [data-action=play]", "Pause");
    page
}

fn time_loop(site: &Site) -> String {
    let page = open_home(site);
    let measure_share = |play: &str| {
        let script = "const figure = document.querySelector('ringside-figure');
            figure.setAttribute('play', arguments[0]);
            return figure.play()";
        page.eval(script, &[json!(play)]);
        wait(&page, 3);
        let read = || ["TaskDuration", "Timestamp"].map(|name| read_metric(&page, name));
        let [busy_before, start] = read();
        wait(&page, ROUND_SECS);
        let [busy, end] = read();
        (busy - busy_before) / (end - start)
    };

    let pairs: Vec<_> = (0..PAIR_COUNT).map(|_| [measure_share("visible"), measure_share("loop")]).collect();
    let [running, looping] = [0, 1].map(|side| median(pairs.iter().map(|pair| pair[side] * 100.0).collect()));
    let ratio = median(pairs.iter().map(|[running, looping]| looping / running).collect());
    format!("{looping:.1} % of the main thread, and {running:.1} % for a running figure; ratio {ratio:.2}")
}

fn watch_memory(site: &Site) -> String {
    const WASM_BYTES_SCRIPT: &str = "return import('./ringside.js').then(({ load }) => load('ring'))
        .then((program) => program.default()).then(({ memory }) => memory.buffer.byteLength)";

    let page = open_home(site);
    let read = || {
        page.devtools("HeapProfiler.collectGarbage", json!({}));
        let wasm = page.eval(WASM_BYTES_SCRIPT, &[]).as_f64().unwrap();
        format!(
            "{:.2} MB of WASM and {:.2} MB of JavaScript",
            wasm / 1e6,
            read_metric(&page, "JSHeapUsedSize") / 1e6
        )
    };
    wait(&page, 2 * ROUND_SECS);
    let before = read();
    wait(&page, MEMORY_SECS);
    format!("{before}; {MEMORY_SECS} s later, {}", read())
}

fn time_tour(site: &Site) -> String {
    let (_, released) = RELEASED_TOUR.split_once("```ringside\n").unwrap();
    let (released, _) = released.split_once("```").unwrap();
    let settings = to_query_string(&FigureBlock::parse(released).unwrap()).unwrap();
    let query = WhatIfQuery::from_link(&format!("survives.html?{settings}")).unwrap();
    let current = SurvivalReport::of(&query).unwrap().write_tour().unwrap();

    let time_slowest_step = |block: &str| {
        let address = format!("{}present/index.html#{}", site.address, query::encode([("block", block)]));
        let page = Page::open(&address, Screen::DESKTOP);
        page.wait_for_text("#outcome", "Pushes");
        let times: Vec<f64> = serde_json::from_value(page.eval(TIME_STEPS_SCRIPT, &[])).unwrap();
        times.into_iter().fold(0.0, f64::max)
    };
    let pairs: Vec<_> = (0..PAIR_COUNT).map(|_| [released, &current].map(time_slowest_step)).collect();
    let [before, now] = [0, 1].map(|side| median(pairs.iter().map(|pair| pair[side]).collect()));
    let ratio = median(pairs.iter().map(|[before, now]| now / before).collect());
    format!(
        "the slowest step takes {now:.0} ms, and {before:.0} ms in the tour of seven steps; ratio {ratio:.2}"
    )
}
