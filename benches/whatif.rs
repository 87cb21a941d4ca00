//! How long the answers of "What if" take: one run of those that need many, and one that is counted. The table stands in
//! docs/benchmarks.md.

#![allow(clippy::unwrap_used, reason = "a measurement whose question makes no sense has failed")]

use criterion::{Criterion, criterion_group, criterion_main};
use ringside::whatif::Asked;

fn asked(name: &str, settings: &[(&str, &str)]) -> Asked {
    let mut asked = Asked::new(name).unwrap();
    settings.iter().for_each(|(name, value)| asked.set(name, value).unwrap());
    asked
}

fn answers(c: &mut Criterion) {
    let mut group = c.benchmark_group("What if");
    group.sample_size(10);
    let mut run = |name: &str, asked: &Asked, point: usize| {
        let job = &asked.jobs().unwrap()[point];
        let mut numbers = 0..;
        group.bench_function(name, |b| {
            b.iter(|| {
                let number = numbers.next().unwrap_or(0);
                job.run(asked.seed, number..number + 1)
            });
        });
    };
    run("a message reaches 100 nodes, and one dies", &asked("size", &[]), 3);
    run("30 ingesters restart, one every 45 s", &asked("restart", &[("ingesters", "30")]), 3);
    let losses = asked("lose-ingesters", &[("ingesters", "100")]);
    group.bench_function("up to ten of 100 ingesters are lost", |b| b.iter(|| losses.answer()));
    group.finish();
}

criterion_group!(benches, answers);
criterion_main!(benches);
