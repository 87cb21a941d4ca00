//! The `hot-stream` question: how much load each ingester gets when streams differ in size. Every run
//! generates a new random ring.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::prng::Prng;
use crate::dskit::ring::{
    LookupBuffer, Operation, Ring, RingConfig, SpreadMinimizingError, SpreadMinimizingTokenGenerator,
};
use crate::whatif::counting::random_ring;
use crate::whatif::parameter::INGEST_RATE_MB;
use crate::whatif::{
    AllowedValues, ChartUnit, DEFAULT_REPLICATION_FACTOR, Estimate, JobKind, Parameter, Question, Samples,
    WhatIfAnswer, WhatIfJob, WhatIfQuery, build_points,
};

pub(crate) static HOT_STREAM: Question = Question {
    name: "hot-stream",
    title: "one stream is much hotter?",
    knobs: &[
        Parameter::new("shards", "the hottest stream is split into", AllowedValues::Number(1, 64), "1")
            .with_suggestions(&["1", "2", "4", "8", "16", "32", "64"]),
        Parameter::new(
            "split",
            "streams that are split",
            AllowedValues::OneOf(&[SPLIT_ALL_LARGE, "only_the_hottest"]),
            SPLIT_ALL_LARGE,
        ),
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(3, 60), "30")
            .with_suggestions(&["9", "30", "60"]),
        Parameter::new(
            "tokens",
            "tokens per ingester",
            AllowedValues::OneOf(&["16", "64", "128", "512", SPREAD_MINIMIZING]),
            "128",
        ),
        INGEST_RATE_MB,
    ],
    runs: 40,
    create_jobs: |query| {
        let ingester_count = query.number_value("ingesters");
        let tokens = match query.text_value("tokens") {
            SPREAD_MINIMIZING => {
                TokenStrategy::SpreadMinimizing(Arc::new(spread_minimizing_ring(ingester_count)?))
            }
            _ => TokenStrategy::Random(query.number_value("tokens")),
        };
        let job = |shards: &String| WhatIfJob {
            kind: JobKind::Load(LoadModel {
                ingester_count,
                tokens: tokens.clone(),
                shard_count: shards.parse().unwrap_or(1),
                splits_all_large: query.text_value("split") == SPLIT_ALL_LARGE,
            }),
        };
        Ok(query.axis_values("shards").0.iter().map(job).collect())
    },
    build_answer: |query, samples| build_answer(query, samples),
};

/// The value of the `split` parameter that shards every large stream, as Loki's `shard_streams` does.
const SPLIT_ALL_LARGE: &str = "all_large_ones";
/// The value of the `tokens` parameter that selects spread-minimizing tokens. dskit always gives each
/// ingester 512 of them, so there is no count to choose.
const SPREAD_MINIMIZING: &str = "spread-minimizing";

/// A ring with one zone per replica, loaded with streams whose sizes follow Zipf's law.
#[derive(Debug)]
pub(crate) struct LoadModel {
    ingester_count: usize,
    tokens: TokenStrategy,
    /// The number of shards of the largest stream.
    shard_count: usize,
    /// Whether the other large streams are also split.
    splits_all_large: bool,
}

#[derive(Debug, Clone)]
enum TokenStrategy {
    /// The number of random tokens per ingester. Every run generates new tokens.
    Random(usize),
    /// Spread-minimizing tokens are deterministic, so all runs share one ring.
    SpreadMinimizing(Arc<Ring>),
}

fn zone_aware_ring(tokens: impl IntoIterator<Item = Vec<u32>>) -> Ring {
    let config = RingConfig {
        replication_factor: DEFAULT_REPLICATION_FACTOR,
        zone_awareness_enabled: true,
        ..RingConfig::default()
    };
    let tokens: Vec<_> = tokens.into_iter().collect();
    let zones: Vec<_> = (0..tokens.len()).map(|index| index % DEFAULT_REPLICATION_FACTOR).collect();
    random_ring::build_ring(tokens, &zones, config)
}

fn spread_minimizing_ring(ingester_count: usize) -> Result<Ring, SpreadMinimizingError> {
    const ZONES: [&str; DEFAULT_REPLICATION_FACTOR] = ["zone-0", "zone-1", "zone-2"];

    let tokens_for = |index: usize| {
        let name = format!("ingester-{}", index / DEFAULT_REPLICATION_FACTOR);
        let zone = ZONES[index % DEFAULT_REPLICATION_FACTOR];
        let generator = SpreadMinimizingTokenGenerator::new(&name, zone, &ZONES, false)?;
        Ok(generator.generate_tokens(usize::MAX, &BTreeSet::new())?.to_vec())
    };
    Ok(zone_aware_ring((0..ingester_count).map(tokens_for).collect::<Result<Vec<_>, _>>()?))
}

impl LoadModel {
    /// Returns two ratios for one run: the largest share of the ring to the mean share, and the highest load
    /// to the mean load.
    pub(crate) fn sample(&self, seed: u64, run_index: u32) -> Vec<f64> {
        const STREAM_COUNT: usize = 1000;

        let ring = match &self.tokens {
            TokenStrategy::SpreadMinimizing(ring) => ring.clone(),
            TokenStrategy::Random(count) => {
                let mut prng = Prng::stream(seed, "tokens", u64::from(run_index));
                let tokens =
                    (0..self.ingester_count).map(|_| (0..*count).map(|_| prng.next_u64() as u32).collect());
                Arc::new(zone_aware_ring(tokens))
            }
        };
        let owned_keys = ring.topology().owned_key_counts().into_iter().map(|keys| keys as f64);
        let mut load = vec![0.0; self.ingester_count];
        let mut buffer = LookupBuffer::default();
        for stream in 0..STREAM_COUNT {
            // Each stream has its own random generator, so its first shards keep their keys when the shard
            // count changes.
            let mut key_prng = Prng::stream(seed, "stream", u64::from(run_index) << 16 | stream as u64);
            // Loki creates one shard for each `desired_rate` of a stream's traffic. The second stream has
            // half the traffic of the first, so it gets half as many shards, and so on.
            let shard_count = match stream {
                0 => self.shard_count,
                _ if self.splits_all_large => self.shard_count.div_ceil(stream + 1),
                _ => 1,
            };
            let weight = 1.0 / ((stream + 1) * shard_count) as f64;
            for _ in 0..shard_count {
                let replicas =
                    ring.trace(key_prng.next_u64() as u32, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
                replicas.iter().for_each(|owner| load[*owner as usize] += weight);
            }
        }
        let peak_to_mean = |values: &[f64]| {
            let sum: f64 = values.iter().sum();
            values.iter().copied().fold(0.0, f64::max) * self.ingester_count as f64 / sum.max(1e-12)
        };
        vec![peak_to_mean(&owned_keys.into_iter().collect::<Vec<_>>()), peak_to_mean(&load)]
    }
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let bytes_per_second = query.number_value(INGEST_RATE_MB.name) as f64 * 1e6;
    // The load of each ingester if the load were spread evenly.
    let mean_load =
        bytes_per_second * DEFAULT_REPLICATION_FACTOR as f64 / query.number_value("ingesters") as f64;
    let metrics = |runs: &Samples| {
        let median_of = |metric: usize| Estimate::median(runs.iter().map(|run| run[metric]));
        let Estimate { value, low, high, runs } = median_of(1);
        let busiest =
            Estimate { value: value * mean_load, low: low * mean_load, high: high * mean_load, runs };
        vec![
            ("ownership_peak", median_of(0)),
            ("load_peak", median_of(1)),
            ("busiest_bytes_per_second", busiest),
        ]
    };
    let (shard_counts, selected_index) = query.axis_values("shards");
    let points = build_points(shard_counts.iter().map(String::as_str), samples, metrics);
    let load_peak = |index: usize| points[index].value("load_peak");
    let last_index = points.len() - 1;
    // Without shards, the text shows what the most shards would do.
    let split_index = if selected_index == 0 { last_index } else { selected_index };
    let (whole_peak, split_peak, shard_count) =
        (load_peak(0), load_peak(split_index), &shard_counts[split_index]);
    let headline = match selected_index {
        0 => format!(
            "With one hot stream, the busiest ingester gets {whole_peak:.1} times the mean load. With {shard_count} shards, it gets {split_peak:.1} times."
        ),
        _ => format!(
            "Split the hot stream into {shard_count} shards, and the busiest ingester gets {split_peak:.1} times the mean load instead of {whole_peak:.1} times."
        ),
    };
    let tokens_note = match query.text_value("tokens") {
        SPREAD_MINIMIZING => "Loki only has spread-minimizing tokens for partitions, not for ingesters.",
        _ => "A stream always goes to the same 3 ingesters, unless shard_streams splits it.",
    };
    let [busiest, mean] = [points[selected_index].value("busiest_bytes_per_second"), mean_load]
        .map(|rate| ChartUnit::BytesPerSecond.format(rate));
    WhatIfAnswer {
        headline,
        detail: format!("The busiest ingester receives {busiest}, and the mean is {mean}. {tokens_note}"),
        method: format!(
            "Median of {} runs on rings in 3 zones; 1,000 streams, the second half as large as the first, the third a third, and so on",
            query.runs
        ),
        axis: "shards",
        axis_words: "shards of the hottest stream",
        points,
        marked: selected_index,
        charted: &[("load_peak", "most load"), ("ownership_peak", "most tokens")],
        grid: None,
        unit: ChartUnit::Times,
        link: None,
    }
}
