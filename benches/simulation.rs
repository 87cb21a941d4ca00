//! Measures how fast a cluster runs in virtual time, and the cost of seeking in it. The results are in
//! docs/benchmarks.md.

mod clusters;

use std::time::Duration;

use clusters::{cluster_options, settled, warmed_up};
use criterion::{BatchSize, Criterion, SamplingMode, criterion_group, criterion_main};
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::space_time::{Focus, SpaceTime, Subject};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::trace::Trace;
use ringside_engine::sim::{GoDuration, Options, PodGroup, Scenario, Simulation, Timeline};
use ringside_figure::Figure;
use ringside_figure::spec::FigureSpec;
use ringside_simulator::share::RunLink;

fn bench_simulated_second(c: &mut Criterion) {
    let mut group = c.benchmark_group("simulated second");
    group.sample_size(10);
    group.sampling_mode(SamplingMode::Flat);
    for node_count in [10, 100, 300, 1000, 3000] {
        // The cluster is built lazily, so only if this benchmark is selected. All iterations use the same
        // cluster, because a fresh copy would not be in the CPU cache.
        let mut cluster = None;
        group.bench_function(format!("{node_count} nodes"), |b| {
            let cluster = cluster.get_or_insert_with(|| {
                if node_count > 1000 { settled(node_count) } else { warmed_up(node_count) }
            });
            b.iter(|| cluster.run_until(cluster.now() + Duration::from_secs(1)));
        });
    }
    group.finish();
}

fn bench_join(c: &mut Criterion) {
    let mut group = c.benchmark_group("the first 20 seconds");
    group.sample_size(10);
    for node_count in [100, 300, 1000] {
        let setup = || Simulation::new(cluster_options(node_count), 1).ok();
        let run = |mut cluster: Option<Simulation>| {
            cluster
                .iter_mut()
                .for_each(|simulation| simulation.run_until(Instant::START + Duration::from_secs(20)));
            cluster
        };
        group.bench_function(format!("{node_count} nodes"), |b| {
            b.iter_batched(setup, run, BatchSize::PerIteration)
        });
    }
    group.finish();
}

/// Pods as the built-in scenarios have them: with all of Loki's rings, and starting together.
fn bench_default_start(c: &mut Criterion) {
    let mut group = c.benchmark_group("default pods start together");
    group.sample_size(10);
    for count in [50, 100, 200, 300] {
        let options =
            Options { groups: vec![PodGroup { count, ..PodGroup::default() }], ..Options::default() };
        group.bench_function(format!("{count} nodes"), |b| {
            b.iter(|| {
                let mut simulation = Simulation::new(options.clone(), 1).ok()?;
                simulation.run_until(Instant::START + Duration::from_secs(5));
                Some(simulation)
            });
        });
    }
    group.finish();
}

fn bench_settled_start(c: &mut Criterion) {
    let mut group = c.benchmark_group("open a settled cluster");
    group.sample_size(10);
    for node_count in [100, 1000] {
        let options = Options { settled: true, ..cluster_options(node_count) };
        group.bench_function(format!("{node_count} nodes"), |b| {
            b.iter_batched(
                || options.clone(),
                |options| Simulation::new(options, 1).map_err(|error| error.to_string()),
                BatchSize::PerIteration,
            );
        });
    }
    group.finish();
}

fn bench_checkpoint(c: &mut Criterion) {
    let cluster = warmed_up(100);
    c.bench_function("checkpoint of 100 nodes", |b| b.iter(|| cluster.clone()));
}

fn bench_seek(c: &mut Criterion) {
    let scenario = Scenario {
        name: "seek".into(),
        title: String::new(),
        about: String::new(),
        seed: 1,
        until: GoDuration::secs(600),
        options: cluster_options(100),
        steps: Vec::new(),
        watch: Vec::new(),
        expect: Vec::new(),
        ..Scenario::default()
    };
    let Ok(mut timeline) = Timeline::new(scenario) else { return };
    timeline.seek(Instant::START + Duration::from_secs(600));
    let mut group = c.benchmark_group("seek in 10 minutes of 100 nodes");
    group.sample_size(10);
    // The targets are far apart, and none of them is next to a checkpoint.
    let mut target_seconds = [597, 13, 409, 256, 101, 599, 333].into_iter().cycle();
    group.bench_function("anywhere", |b| {
        b.iter(|| timeline.seek(Instant::START + Duration::from_secs(target_seconds.next().unwrap_or(0))));
    });
    group.finish();
}

/// Compares the space-time diagram of a ten-minute run of 30 pods with one frame of the ring for the same run.
fn bench_diagrams(c: &mut Criterion) {
    const SCENARIO: &str = r#"{"name": "diagrams", "until": "10m",
        "options": {"settled": true, "groups": [{"name": "loki", "count": 30}], "workload": {"pushes_per_second": 5}},
        "steps": [{"at": "1m", "do": {"kill": {"pod": "loki-7"}}}, {"at": "4m", "do": {"pause": {"pod": "loki-3"}}},
                  {"at": "4m20s", "do": {"resume": {"pod": "loki-3"}}}, {"at": "8m", "do": {"kill": {"pod": "loki-12"}}}]}"#;

    let scenario = Scenario::parse(SCENARIO).expect("the scenario is valid");
    let end = Instant::START + scenario.until.0;
    let mut simulation = scenario.start().expect("the scenario is valid");
    let trace = Trace::record(&mut simulation, |simulation| simulation.run_until(end));
    let events = trace.find(|event| event.log_line().is_some() && !event.causes.is_empty()).collect();
    let (subject, start) = (Subject::Member(7), trace.start);
    let focus = Focus { observer: 0, subject, events, chosen: None, start, end, shows_routine: false };
    let diagram = SpaceTime::new(&trace, &focus);
    let options = FigureSpec::from_permalink(RunLink { at: end, ..RunLink::new(scenario) }, |_| None);
    let mut figure = Figure::new(options.expect("there are no attributes")).expect("the scenario is valid");
    figure.finish_pending_work();
    figure.set_playing(true);

    let (size, mut scene) = (Size { width: 1_040.0, height: 640.0 }, Scene::default());
    let mut group = c.benchmark_group("diagrams of 10 minutes of 30 pods");
    group.bench_function("a frame of the ring", |b| {
        b.iter(|| {
            figure.advance_frame(Duration::from_millis(16), || true);
            figure.paint(size, &mut scene);
        });
    });
    group.bench_function("painting the space-time diagram", |b| {
        b.iter(|| diagram.paint(end, size.width, &mut scene))
    });
    group.bench_function("selecting what it shows", |b| b.iter(|| SpaceTime::new(&trace, &focus)));
    group.finish();
}

criterion_group!(
    benches,
    bench_simulated_second,
    bench_join,
    bench_default_start,
    bench_settled_start,
    bench_checkpoint,
    bench_seek,
    bench_diagrams
);
criterion_main!(benches);
