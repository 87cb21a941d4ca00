//! Measures the "What if" questions: one simulation run each for two questions that need many runs, and one
//! whole answer that is calculated without simulation. Also measures a
//! plan from large manifests.

#![allow(clippy::unwrap_used, reason = "a measurement whose question makes no sense has failed")]

use criterion::{Criterion, criterion_group, criterion_main};
use ringside_plan::PlanRequest;
use ringside_whatif::cluster::examples::EXAMPLES;
use ringside_whatif::{WhatIfQuery, respond};
use serde_json::{Value, json};

/// A thread keeps the runs of its tables, so each measurement gets a new one.
fn afresh<T>(work: impl FnOnce() -> T + Send) {
    std::thread::scope(|scope| drop(scope.spawn(|| drop(std::hint::black_box(work())))));
}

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
    let restart_query = build_query("restart", &[("ingesters", "30")]);
    group.bench_function("the whole answer about a restart of 30", |b| b.iter(|| restart_query.answer()));
    for (name, now, after, is_first) in [
        ("from 6 to 4, counted", 6, 4, true),
        ("from 30 to 18, counted", 30, 18, true),
        ("from 30 to 18, simulated", 30, 18, false),
    ] {
        let request = format!(
            r#"{{"name": "compare", "settings": {{"ingesters": {now}, "after_ingesters": {after}}}, "first": {is_first}}}"#
        );
        group.bench_function(name, |b| b.iter(|| afresh(|| respond(&request))));
    }
    for (name, settings) in [
        ("from 30 to 3", "after_ingesters=3"),
        ("30 move into zones", "after_zones=3"),
        ("30 without volumes get the flush", "volumes=off&after_flush_on_shutdown=on"),
        ("30 go from 1 copy to 3", "replication_factor=1&after_replication_factor=3"),
    ] {
        let query = WhatIfQuery::from_link(&format!("compare.html?ingesters=30&{settings}")).unwrap();
        group.bench_function(format!("route: {name}"), |b| b.iter(|| afresh(|| query.answer())));
    }
    group.finish();
}

/// Each table should take at most twice as long as the route.
fn bench_tables(c: &mut Criterion) {
    let mut group = c.benchmark_group("What a cluster survives");
    group.sample_size(10);
    let route = r#"{"name": "compare", "settings": {"ingesters": 6, "after_ingesters": 3}}"#;
    group.bench_function("the route from 6 to 3", |b| b.iter(|| afresh(|| respond(route))));
    let examples = EXAMPLES.map(|example| (example.title, example.settings));
    let largest = [
        ("9 write pods", "ingesters=9&flush_on_shutdown=on&unready_pods=on"),
        ("9 in zones", "ingesters=9&zones=3&volumes=off&flush_on_shutdown=on"),
    ];
    for (name, settings) in examples.into_iter().chain(largest) {
        let settings: Value = settings.split('&').filter_map(|pair| pair.split_once('=')).collect();
        let take_step = |last: Value, _| {
            let request = json!({ "name": "survives", "settings": settings, "rows": last["rows"] });
            serde_json::from_str(&respond(&request.to_string())).unwrap()
        };
        for (part, step_count) in [("table", 8), ("table and best change", 9)] {
            group.bench_function(format!("{name}: {part}"), |b| {
                b.iter(|| afresh(|| (0..step_count).fold(Value::Null, take_step)))
            });
        }
    }
    group.finish();
}

/// Manifests of 5 MB: three ingesters, and as many dashboards and Services as it takes.
fn large_manifests(image_tag: &str) -> String {
    let mut text = format!(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: loki}}\ndata:\n  config.yaml: |\n    \
         common: {{path_prefix: /var/loki}}\n    memberlist: {{join_members: [gossip]}}\n---\n\
         apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: loki}}\nspec:\n  replicas: 3\n  \
         volumeClaimTemplates: [{{metadata: {{name: data}}}}]\n  template:\n    spec:\n      \
         volumes: [{{name: config, configMap: {{name: loki}}}}]\n      containers:\n      \
         - image: grafana/loki:{image_tag}\n        args: [-config.file=/etc/loki/config.yaml]\n        \
         volumeMounts: [{{name: config, mountPath: /etc/loki}}, {{name: data, mountPath: /var/loki}}]\n"
    );
    let panels = "    {\"title\": \"Pushes\", \"type\": \"timeseries\"},\n".repeat(20);
    while text.len() < 5_000_000 {
        let metadata = format!("metadata:\n  name: o{}\n  labels:\n    version: {image_tag}", text.len());
        text += &format!(
            "---\napiVersion: v1\nkind: ConfigMap\n{metadata}\ndata:\n  dashboard.json: |\n{panels}---\n\
             apiVersion: v1\nkind: Service\n{metadata}\nspec:\n  selector:\n    app: other\n  ports:\n  - port: 80\n"
        );
    }
    text
}

/// The plan for two large manifests should take at most twice as long as the other two measurements together.
fn bench_plans(c: &mut Criterion) {
    let mut group = c.benchmark_group("Before you merge");
    group.sample_size(10);
    let request = |[old, new]: [String; 2]| PlanRequest { old, new, ..PlanRequest::default() };
    let manifests = request(["3.5.0", "3.5.1"].map(large_manifests));
    let values = request(["3.5.0", "3.5.1"].map(|tag| {
        format!("deploymentMode: SingleBinary\nsingleBinary: {{replicas: 3}}\nloki: {{image: {{tag: {tag}}}, storage: {{type: s3}}}}")
    }));
    let parse = |text: &String| granit_parser::Parser::new_from_str(text).map(Result::unwrap).count();
    group.bench_function("parse two manifests of 5 MB", |b| {
        b.iter(|| parse(&manifests.old) + parse(&manifests.new))
    });
    group.bench_function("plan from values", |b| b.iter(|| values.plan().unwrap()));
    group.bench_function("plan from two manifests of 5 MB", |b| b.iter(|| manifests.plan().unwrap()));
    group.finish();
}

criterion_group!(benches, bench_answers, bench_tables, bench_plans);
criterion_main!(benches);
