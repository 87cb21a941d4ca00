//! Measures how long the steps of an experiment take, as multiples of the time for the same cluster's table: natively on
//! one thread, and in Chromium. `make bench-web` runs it on the built site. An argument such as `native` or `30` selects
//! the measurements that have it in their name.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot read its page has failed")]
#![allow(clippy::disallowed_types, reason = "a measurement needs the wall clock")]

mod browser;

use std::io::Write as _;
use std::process::Command;
use std::time::Instant;

use browser::page::{Page, Screen, artefact_dir};
use browser::server::Site;
use ringside_engine::base::query;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::write_lines;
use ringside_whatif::cluster::reading::ClusterReading;
use ringside_whatif::experiment::{Depth, Study};
use serde_json::json;

/// For the table, the first lanes and five seeds. The longer steps are measured once.
const PAIR_COUNT: usize = 5;
const VALUES: &str = include_str!("../examples/simple-scalable/values.yaml");
const AUTO_FORGET: &str = "event: down\nevent: crash, after=2m\ncompare: autoforget-unhealthy=on\n";
const CUT: &str = "event: cut\ncompare: rejoin-interval=1m\n";

struct Cluster {
    name: &'static str,
    values: String,
    /// Lines that each of its experiments also has.
    changes: &'static str,
}

/// How far an experiment gets.
#[derive(Clone, Copy)]
enum Goal {
    Lanes,
    /// If they disagree, the headline takes more.
    FiveSeeds,
    Headline,
    Cost,
}

/// Each method returns milliseconds.
trait Stopwatch {
    fn time_table(&self, values: &str) -> f64;
    fn time_experiment(&self, block: &str, goal: Goal) -> f64;
}

struct Terminal;
struct Chromium(Site);

fn main() {
    let in_zones = VALUES.replace("SimpleScalable", "Distributed").replace(
        "write:\n  replicas: 3\nread:\n  replicas: 2\nbackend:\n  replicas: 2",
        "write: {replicas: 0}\nread: {replicas: 0}\nbackend: {replicas: 0}\ncompactor: {replicas: 1}\n\
         ingester: {replicas: 6, persistence: {enabled: true}}\ndistributor: &two {replicas: 2, maxUnavailable: 1}\n\
         querier: *two\nqueryFrontend: *two\nqueryScheduler: *two\nindexGateway: *two",
    );
    let clusters = [
        Cluster { name: "3 write pods", values: VALUES.to_owned(), changes: "" },
        Cluster { name: "6 in zones", values: in_zones, changes: "" },
        // Only an experiment that changes the number of ingesters simulates them all.
        Cluster {
            name: "30 write pods",
            values: VALUES.replace("replicas: 3", "replicas: 30"),
            changes: "compare: ingesters=29\n",
        },
    ];
    let chromium = Chromium(Site::start());
    let stopwatches: [(_, &dyn Stopwatch); 2] = [("native", &Terminal), ("Chromium", &chromium)];
    let filters: Vec<_> = std::env::args().skip(1).filter(|argument| !argument.starts_with('-')).collect();
    let report = |name: String, measure: &dyn Fn() -> String| {
        if filters.iter().all(|filter| name.contains(filter)) {
            let _ = writeln!(std::io::stdout(), "{name}: {}", measure());
        }
    };
    for cluster in &clusters {
        for (place, stopwatch) in stopwatches {
            report(format!("{}, {place}", cluster.name), &|| cluster.describe_ratios(stopwatch));
            report(format!("{}, five seeds, {place}", cluster.name), &|| {
                format!("{:.1}", cluster.time_pairs(stopwatch, Goal::FiveSeeds).1)
            });
        }
        report(format!("{}, an edit in Chromium", cluster.name), &|| chromium.describe_edit(cluster));
    }
}

fn median(mut numbers: Vec<f64>) -> f64 {
    numbers.sort_by(f64::total_cmp);
    numbers[numbers.len() / 2]
}

impl Cluster {
    fn write_block(&self, lines: &str) -> String {
        let reading = ClusterReading::of_files(&[("values.yaml", &self.values)]).unwrap();
        write_lines(&reading.to_query_string(), None).unwrap() + lines + self.changes
    }

    /// The medians of the table's time, and of the goal's ratio to it.
    fn time_pairs(&self, stopwatch: &dyn Stopwatch, goal: Goal) -> (f64, f64) {
        let block = self.write_block(AUTO_FORGET);
        let (mut tables, mut ratios) = (Vec::new(), Vec::new());
        for _ in 0..PAIR_COUNT {
            let table = stopwatch.time_table(&self.values);
            tables.push(table);
            ratios.push(stopwatch.time_experiment(&block, goal) / table);
        }
        (median(tables), median(ratios))
    }

    fn describe_ratios(&self, stopwatch: &dyn Stopwatch) -> String {
        let (table, lanes) = self.time_pairs(stopwatch, Goal::Lanes);
        let time_once = |lines, goal| stopwatch.time_experiment(&self.write_block(lines), goal) / table;
        format!(
            "table {table:.0} ms; first lanes {lanes:.2}, 20 seeds of a cut {:.1}, cost {:.1}",
            time_once(CUT, Goal::Headline),
            time_once(AUTO_FORGET, Goal::Cost),
        )
    }
}

impl Stopwatch for Terminal {
    /// A process keeps the runs of its tables, so each measurement needs a new one.
    fn time_table(&self, values: &str) -> f64 {
        let path = artefact_dir("experiments").join("values.yaml");
        std::fs::write(&path, values).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
        command.args(["whatif", "--threads", "1"]).arg(path);

        let start = Instant::now();
        let output = command.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        start.elapsed().as_secs_f64() * 1000.0
    }

    fn time_experiment(&self, block: &str, goal: Goal) -> f64 {
        let (depth, max_rounds) = match goal {
            Goal::Lanes => (Depth::Headline, 1),
            Goal::FiveSeeds => (Depth::Headline, 2),
            Goal::Headline => (Depth::Headline, usize::MAX),
            Goal::Cost => (Depth::Cost, usize::MAX),
        };
        let start = Instant::now();
        let mut study = Study::new(&FigureBlock::parse(block).unwrap()).unwrap();
        assert!(!study.jobs(depth).is_empty(), "a cluster that doesn't work needs no runs");
        for _ in 0..max_rounds {
            let jobs = study.jobs(depth);
            if jobs.is_empty() {
                break;
            }
            for job in jobs {
                let run = study.run(&job).unwrap();
                study.hand_in(job, run);
            }
        }
        start.elapsed().as_secs_f64() * 1000.0
    }
}

impl Goal {
    /// A JavaScript expression that is true once the page has got this far.
    const fn condition(self) -> &'static str {
        match self {
            Self::Lanes => "document.querySelector('#result:not([hidden]) .lane')",
            Self::FiveSeeds => {
                "jobCount > 10 || document.querySelector('#headline').textContent.startsWith('With')"
            }
            Self::Headline => "document.querySelector('#headline').textContent.startsWith('With')",
            Self::Cost => {
                "document.querySelector('#headline').textContent.startsWith('With') && !main.ariaBusy"
            }
        }
    }
}

/// Runs `action` in the page, and waits for `condition`. Also returns the longest time for which the page was blocked.
fn time_in_page(page: &Page, action: &str, condition: &str) -> (f64, f64) {
    let script = format!(
        "const main = document.querySelector('main');
        const start = performance.now();
        let [tick, longest] = [start, 0];
        let jobCount = 0;
        const post = Worker.prototype.postMessage;
        Worker.prototype.postMessage = function (message) {{
          if (JSON.stringify(message).includes('probe')) jobCount++;
          post.call(this, message);
        }};
        window.__times = null;
        const timer = setInterval(() => {{
          longest = Math.max(longest, performance.now() - tick);
          tick = performance.now();
          if (!({condition})) return;
          window.__times = [tick - start, longest];
          clearInterval(timer);
        }}, 5);
        {action}"
    );
    page.eval(&script, &[]);
    loop {
        std::thread::sleep(std::time::Duration::from_millis(250));
        if let Ok(times) = serde_json::from_value(page.eval("return window.__times", &[])) {
            return times;
        }
    }
}

fn write_edit(block: &str) -> String {
    format!("location.hash = {}", json!(query::encode([("block", block)])))
}

impl Chromium {
    /// The pause lets the page start its workers, as it would while a reader makes a choice.
    fn open(&self, route: &str) -> Page {
        let page = Page::open_at(&self.0.address, route, Screen::DESKTOP);
        std::thread::sleep(std::time::Duration::from_secs(1));
        page
    }

    /// The edit comes while the page works on 20 seeds of another event.
    fn describe_edit(&self, cluster: &Cluster) -> String {
        let page = self.open("whatif/try.html");
        time_in_page(&page, &write_edit(&cluster.write_block(CUT)), Goal::Lanes.condition());
        let edit = write_edit(&cluster.write_block(AUTO_FORGET));
        let (answer, _) = time_in_page(&page, &edit, "document.querySelector('#event-0').value === 'down'");
        let (lanes, _) = time_in_page(&page, "", Goal::Lanes.condition());
        let (_, block) = time_in_page(&page, "", Goal::Headline.condition());
        format!(
            "menus after {answer:.0} ms, lanes {lanes:.0} ms later, never blocked for more than {block:.0} ms"
        )
    }
}

impl Stopwatch for Chromium {
    fn time_table(&self, values: &str) -> f64 {
        let page = self.open("whatif/index.html");
        page.click("#open-source");
        page.eval("document.querySelector('#paste textarea').value = arguments[0]", &[json!(values)]);
        let is_complete =
            "document.querySelector('#table-title').textContent.includes('your') && !main.ariaBusy";
        time_in_page(&page, "document.querySelector('#paste [value=read]').click()", is_complete).0
    }

    fn time_experiment(&self, block: &str, goal: Goal) -> f64 {
        time_in_page(&self.open("whatif/try.html"), &write_edit(block), goal.condition()).0
    }
}
