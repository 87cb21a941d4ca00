//! The `hot-stream` question: how much load each ingester gets when streams differ in size. Every run
//! generates a new random ring.

use ringside_change::release::{Mode, to_cluster};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_engine::base::text::{format_count, plural};

use crate::counting::zone_sizes::ZONES;
use crate::load::bars::{BarGroup, Line, LoadBar, draw_bars};
use crate::load::uneven::{Cause, LoadModel, LoadSample, TokenStrategy};
use crate::notes::AnswerNote;
use crate::parameter::{FACTOR, INGEST_RATE_MB, PER_DAY, STREAMS};
use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer, WhatIfJob,
    WhatIfQuery, WhatifError, build_points,
};

/// More shards of one stream spread no better.
const MAX_SHARDS: usize = 1_024;

pub(crate) static HOT_STREAM: Question = Question {
    name: "hot-stream",
    title: "one stream is much hotter?",
    knobs: &[
        Parameter::new("shards", "fewest shards of the hottest stream", AllowedValues::Number(1, 64), "1")
            .with_suggestions(&["1", "2", "4", "8", "16", "32", "64"]),
        Parameter::new(
            "split",
            "streams that are split",
            AllowedValues::OneOf(&[SPLIT_ALL_LARGE, "only_the_hottest"]),
            SPLIT_ALL_LARGE,
        ),
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, 100), "30")
            .with_suggestions(&["9", "30", "60"]),
        Parameter::new(
            "tokens",
            "tokens per ingester",
            AllowedValues::OneOf(&["16", "64", "128", "512", SPREAD_MINIMIZING]),
            "128",
        ),
        INGEST_RATE_MB,
        PER_DAY,
        Parameter { default: "3", ..ZONES },
        FACTOR,
        Parameter { choice: AllowedValues::Number(1, 10_000), default: "1000", ..STREAMS },
        Parameter::new(
            "desired_rate",
            "desired_rate in KB/s (0: off)",
            AllowedValues::Number(0, 1_000_000),
            "1536",
        ),
    ],
    runs: 40,
    supplement: |query| read_model(query).map(|model| supplement(query, &model)).unwrap_or_default(),
    create_jobs: |query| {
        let model = read_model(query)?;
        let job = |shards: &String| WhatIfJob {
            kind: JobKind::Load(Box::new(LoadModel {
                shard_count: shards.parse().unwrap_or(1),
                ..model.clone()
            })),
        };
        Ok(query.axis_through("shards", model.shard_count).0.iter().map(job).collect())
    },
    build_answer,
};

/// The value of the `split` parameter that shards every large stream, as Loki's `shard_streams` does.
const SPLIT_ALL_LARGE: &str = "all_large_ones";
/// The value of the `tokens` parameter that selects spread-minimizing tokens. dskit always gives each
/// ingester 512 of them, so there is no count to choose.
const SPREAD_MINIMIZING: &str = "spread-minimizing";

/// A zone without an ingester isn't in the ring.
fn read_shape(query: &WhatIfQuery) -> ClusterShape {
    let shape = query.shape();
    shape.resized(shape.ingesters, shape.zones.min(shape.ingesters))
}

fn read_model(query: &WhatIfQuery) -> Result<LoadModel, WhatifError> {
    let shape = read_shape(query);
    let tokens = match query.text_value("tokens") {
        SPREAD_MINIMIZING => TokenStrategy::spread_minimizing(shape)?,
        _ => TokenStrategy::Random(query.number_value("tokens")),
    };
    Ok(LoadModel {
        shape,
        tokens,
        stream_count: query.number_value(STREAMS.name),
        shard_count: shard_count(query),
        splits_all_large: query.text_value("split") == SPLIT_ALL_LARGE,
    })
}

/// In bytes per second.
fn hottest_rate(query: &WhatIfQuery) -> f64 {
    query.bytes_per_second()
        / (1..=query.number_value(STREAMS.name)).map(|rank| 1.0 / rank as f64).sum::<f64>()
}

/// Loki makes one shard for each `desired_rate` of a stream's traffic.
fn shard_count(query: &WhatIfQuery) -> usize {
    let by_rate = match query.number_value("desired_rate") {
        0 => 1,
        kilobytes => (hottest_rate(query) / (1_024.0 * kilobytes as f64)).ceil() as usize,
    };
    by_rate.clamp(query.number_value("shards"), MAX_SHARDS)
}

fn supplement(query: &WhatIfQuery, model: &LoadModel) -> Supplement {
    let mut runs: Vec<_> =
        (0..query.runs.clamp(1, HOT_STREAM.runs)).map(|index| model.measure(query.seed, index)).collect();
    let sample = LoadSample::median(&runs.iter().map(|(sample, _)| *sample).collect::<Vec<_>>());
    sort::by(&mut runs, |(a, _), (b, _)| a.load_peak.total_cmp(&b.load_peak));
    let (_, shares) = &runs[runs.len() / 2];

    let zones = model.shape.zones;
    let rate = query.bytes_per_second();
    let mut bars = Vec::new();
    for (zone, set) in to_cluster(model.shape.in_mode(Mode::Distributed)).ingester_sets().enumerate() {
        let pods = set.pod_names().into_iter().zip(shares.iter().skip(zone).step_by(zones));
        bars.extend(pods.map(|(pod, share)| LoadBar { pod, zone, load: share * rate, stale: 0.0 }));
    }
    let mean = rate * shares.iter().sum::<f64>() / shares.len() as f64;
    let mut caption = plural(bars.len() as u64, "ingester");
    if let idle @ 1.. = bars.iter().filter(|bar| bar.load == 0.0).count() {
        caption += &format!(", {idle} of them idle");
    }
    let picture = draw_bars(
        "Load on each ingester",
        "In a typical ring. A stream’s labels decide where it goes, whatever the load there is.",
        &[BarGroup { caption, bars, line: Some(Line::Mean(mean)) }],
        |rate| ChartUnit::BytesPerSecond.format(rate),
    );
    let remedy = sample.cause(model.shape).map(|cause| describe_remedy(cause, query, model));
    Supplement {
        notes: remedy.map(|text| AnswerNote { title: "What helps", text }).into_iter().collect(),
        picture,
        ..Supplement::default()
    }
}

fn describe_remedy(cause: Cause, query: &WhatIfQuery, model: &LoadModel) -> String {
    const MIN_DESIRED_KILOBYTES: f64 = 16.0;

    // With this many, the hottest stream's shards reach most ingesters a few times.
    let shard_count =
        (4 * model.shape.ingesters / model.shape.replica_count()).max(4 * model.shard_count).min(MAX_SHARDS);
    let kilobytes = (hottest_rate(query) / 1_024.0 / shard_count as f64).ceil();
    match cause {
        Cause::UnequalZones => "Give every zone the same number of ingesters: each zone gets the same share of the logs.".into(),
        Cause::Tokens => "Raise `num_tokens`, so that the ingesters’ shares of the ring differ less. More shards won’t help.".into(),
        Cause::FewStreams | Cause::HotStream if kilobytes < MIN_DESIRED_KILOBYTES => {
            "These streams are too small to be worth more shards. A label with more values spreads them.".into()
        }
        Cause::FewStreams | Cause::HotStream => {
            let split = LoadModel { shard_count, splits_all_large: true, ..model.clone() };
            let peak = Estimate::median((0..9).map(|index| split.measure(query.seed, index).0.load_peak)).value;
            format!(
                "With `shard_streams.desired_rate: {kilobytes}KB`, the hottest stream gets about {shard_count} shards, and \
                 the busiest ingester {peak:.1} times the mean. Each shard counts as a stream, and makes smaller chunks. \
                 More ingesters don’t split a stream."
            )
        }
    }
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let shape = read_shape(query);
    let mean_load = query.bytes_per_second() * shape.replica_count() as f64 / shape.ingesters as f64;
    let decode = |runs: &Samples| runs.iter().map(|run| LoadSample::decode(run)).collect::<Vec<_>>();
    let metrics = |runs: &Samples| {
        let runs = decode(runs);
        vec![
            ("ownership_peak", Estimate::median(runs.iter().map(|run| run.ownership_peak))),
            ("load_peak", Estimate::median(runs.iter().map(|run| run.load_peak))),
            ("busiest_bytes_per_second", Estimate::median(runs.iter().map(|run| run.load_peak * mean_load))),
        ]
    };
    let (shard_counts, selected_index) = query.axis_through("shards", shard_count(query));
    let points = build_points(shard_counts.iter().map(String::as_str), samples, metrics);
    let typical = LoadSample::median(&decode(&samples[selected_index]));
    let reason = match typical.cause(shape) {
        None => ", which is about even",
        Some(Cause::UnequalZones) => ", mostly because the zones differ in size",
        Some(Cause::Tokens) => ", mostly because of its tokens",
        Some(Cause::FewStreams) => ", mostly because there are too few streams",
        Some(Cause::HotStream) => ", mostly because of one hot stream",
    };
    let [busiest, mean, hottest] = [typical.load_peak * mean_load, mean_load, hottest_rate(query)]
        .map(|rate| ChartUnit::BytesPerSecond.format(rate));
    let owners = plural(shape.replica_count() as u64, "ingester");
    let placement = match shard_count(query) {
        _ if shape.spare().is_none() => {
            "But every push fails, because this cluster has no room for enough copies.".into()
        }
        _ if query.text_value("tokens") == SPREAD_MINIMIZING => {
            "Loki only has spread-minimizing tokens for partitions, not for ingesters.".into()
        }
        1 => format!("The hottest stream has {hottest} and isn’t sharded, so all of it goes to {owners}."),
        count => format!("The hottest stream has {hottest} in {count} shards, and each goes to {owners}."),
    };
    WhatIfAnswer {
        headline: format!("The busiest ingester gets {:.1} times the mean load{reason}.", typical.load_peak),
        detail: format!("It receives {busiest}, and the mean is {mean}. {placement}"),
        method: format!(
            "Median of {} random rings; of {} streams, the second is half as large as the first, the third a third, and so on",
            query.runs,
            format_count(query.number_value(STREAMS.name) as u64)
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
