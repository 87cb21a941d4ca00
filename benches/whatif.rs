//! Measures the "What if" questions: one simulation run each for two questions that need many runs, and one
//! whole answer that is calculated without simulation. The results are in docs/benchmarks.md.

#![allow(clippy::unwrap_used, reason = "a measurement whose question makes no sense has failed")]

use criterion::{Criterion, criterion_group, criterion_main};
use ringside::whatif::WhatIfQuery;

fn build_query(name: &str, settings: &[(&str, &str)]) -> WhatIfQuery {
    let mut query = WhatIfQuery::new(name).unwrap();
    settings.iter().for_each(|(name, value)| query.set(name, value).unwrap());
    query
}

fn bench_answers(c: &mut Criterion) {
    let mut group = c.benchmark_group("What if");
    group.sample_size(10);
    let mut bench_one_run = |name: &str, query: &WhatIfQuery, job_index: usize| {
        let job = &query.jobs().unwrap()[job_index];
        let mut run_indices = 0..;
        group.bench_function(name, |b| {
            b.iter(|| {
                let index = run_indices.next().unwrap_or(0);
                job.run(query.seed, index..index + 1)
            });
        });
    };
    bench_one_run("a message reaches 100 nodes, and one dies", &build_query("size", &[]), 3);
    bench_one_run("30 ingesters restart, one every 45 s", &build_query("restart", &[("ingesters", "30")]), 3);
    let losses_query = build_query("lose-ingesters", &[("ingesters", "100")]);
    group.bench_function("up to ten of 100 ingesters are lost", |b| b.iter(|| losses_query.answer()));
    group.finish();
}

criterion_group!(benches, bench_answers);
criterion_main!(benches);
