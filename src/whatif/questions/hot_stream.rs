//! How much each ingester gets when streams are unequal. Every run draws a new ring.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::prng::Prng;
use crate::dskit::ring::{
    LookupBuffer, Operation, Ring, RingConfig, SpreadMinimizingError, SpreadMinimizingTokenGenerator,
};
use crate::whatif::counting::random_ring;
use crate::whatif::parameter::MEGABYTES;
use crate::whatif::{
    Answer, Asked, COPIES, Choice, Estimate, Job, Knob, Question, Samples, Unit, Work, points,
};

pub(crate) static HOT_STREAM: Question = Question {
    name: "hot-stream",
    title: "one stream is much hotter?",
    knobs: &[
        Knob::new("shards", "the hottest stream is split into", Choice::Number(1, 64), "1")
            .offering(&["1", "2", "4", "8", "16", "32", "64"]),
        Knob::new(
            "split",
            "streams that are split",
            Choice::OneOf(&[ALL_LARGE, "only_the_hottest"]),
            ALL_LARGE,
        ),
        Knob::new("ingesters", "ingesters", Choice::Number(3, 60), "30").offering(&["9", "30", "60"]),
        Knob::new(
            "tokens",
            "tokens per ingester",
            Choice::OneOf(&["16", "64", "128", "512", SPREAD_MINIMIZING]),
            "128",
        ),
        MEGABYTES,
    ],
    runs: 40,
    jobs: |asked| {
        let ingesters = asked.number("ingesters");
        let tokens = match asked.text("tokens") {
            SPREAD_MINIMIZING => Tokens::SpreadMinimizing(Arc::new(spread_minimizing(ingesters)?)),
            _ => Tokens::Random(asked.number("tokens")),
        };
        let job = |shards: &String| Job {
            run: Work::Loaded(Load {
                ingesters,
                tokens: tokens.clone(),
                shards: shards.parse().unwrap_or(1),
                splits_all: asked.text("split") == ALL_LARGE,
            }),
        };
        Ok(asked.axis("shards").0.iter().map(job).collect())
    },
    conclude: |asked, samples| hot_stream(asked, samples),
};

/// What `shard_streams` does.
const ALL_LARGE: &str = "all_large_ones";
/// dskit gives each ingester 512 of these, so there is no number to choose.
const SPREAD_MINIMIZING: &str = "spread-minimizing";

/// A ring with a zone for each copy, under streams whose sizes follow Zipf's law.
#[derive(Debug)]
pub(crate) struct Load {
    ingesters: usize,
    tokens: Tokens,
    /// Into how many the largest stream is split.
    shards: usize,
    /// Whether others are split as well.
    splits_all: bool,
}

#[derive(Debug, Clone)]
enum Tokens {
    /// So many for each ingester, drawn anew for every run.
    Random(usize),
    /// The same for every run.
    SpreadMinimizing(Arc<Ring>),
}

fn in_zones(tokens: impl IntoIterator<Item = Vec<u32>>) -> Ring {
    let config =
        RingConfig { replication_factor: COPIES, zone_awareness_enabled: true, ..RingConfig::default() };
    let tokens = Vec::from_iter(tokens);
    let zones = Vec::from_iter((0..tokens.len()).map(|place| place % COPIES));
    random_ring::ring(tokens, &zones, config)
}

fn spread_minimizing(ingesters: usize) -> Result<Ring, SpreadMinimizingError> {
    const ZONES: [&str; COPIES] = ["zone-0", "zone-1", "zone-2"];

    let tokens = |place: usize| {
        let name = format!("ingester-{}", place / COPIES);
        let generator = SpreadMinimizingTokenGenerator::new(&name, ZONES[place % COPIES], &ZONES, false)?;
        Ok(generator.generate_tokens(usize::MAX, &BTreeSet::new())?.to_vec())
    };
    Ok(in_zones((0..ingesters).map(tokens).collect::<Result<Vec<_>, _>>()?))
}

impl Load {
    /// How much more than the mean the largest owner has, and how much more load the busiest one gets.
    pub(crate) fn draw(&self, seed: u64, run: u32) -> Vec<f64> {
        const STREAMS: usize = 1000;

        let ring = match &self.tokens {
            Tokens::SpreadMinimizing(ring) => ring.clone(),
            Tokens::Random(count) => {
                let mut prng = Prng::stream(seed, "tokens", u64::from(run));
                let tokens =
                    (0..self.ingesters).map(|_| (0..*count).map(|_| prng.next_u64() as u32).collect());
                Arc::new(in_zones(tokens))
            }
        };
        let owned = ring.topology().owned_keys().into_iter().map(|keys| keys as f64);
        let mut load = vec![0.0; self.ingesters];
        let mut buffer = LookupBuffer::default();
        for stream in 0..STREAMS {
            // Its first shards stay where they are, however many there are.
            let mut keys = Prng::stream(seed, "stream", u64::from(run) << 16 | stream as u64);
            // Loki makes one for each desired_rate that a stream brings, so the second stream gets half as many.
            let shards = match stream {
                0 => self.shards,
                _ if self.splits_all => self.shards.div_ceil(stream + 1),
                _ => 1,
            };
            let weight = 1.0 / ((stream + 1) * shards) as f64;
            for _ in 0..shards {
                let taken = ring.trace(keys.next_u64() as u32, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
                taken.iter().for_each(|owner| load[*owner as usize] += weight);
            }
        }
        let peak = |all: &[f64]| {
            let sum: f64 = all.iter().sum();
            all.iter().copied().fold(0.0, f64::max) * self.ingesters as f64 / sum.max(1e-12)
        };
        vec![peak(&Vec::from_iter(owned)), peak(&load)]
    }
}

fn hot_stream(asked: &Asked, samples: &[Samples]) -> Answer {
    let all = asked.number(MEGABYTES.name) as f64 * 1e6;
    // What each ingester would have if all had the same.
    let fair = all * COPIES as f64 / asked.number("ingesters") as f64;
    let metrics = |runs: &Samples| {
        let of = |metric: usize| Estimate::spread(runs.iter().map(|run| run[metric]));
        let Estimate { value, low, high, runs } = of(1);
        let busiest = Estimate { value: value * fair, low: low * fair, high: high * fair, runs };
        vec![("ownership_peak", of(0)), ("load_peak", of(1)), ("busiest_bytes_per_second", busiest)]
    };
    let (shards, marked) = asked.axis("shards");
    let points = points(shards.iter().map(String::as_str), samples, metrics);
    let load = |place: usize| points[place].get("load_peak");
    let most = points.len() - 1;
    let headline = match marked {
        0 => format!(
            "With one hot stream, the busiest ingester gets {:.1} times the mean load. Split that stream into {} shards, and the busiest gets {:.1} times the mean load.",
            load(0),
            shards[most],
            load(most)
        ),
        _ => format!(
            "Split the hot stream into {} shards, and the busiest ingester gets {:.1} times the mean load instead of {:.1} times.",
            shards[marked],
            load(marked),
            load(0)
        ),
    };
    let owner = points[marked].get("ownership_peak");
    let tokens = match asked.text("tokens") {
        SPREAD_MINIMIZING => format!(
            "With spread-minimizing tokens, 512 per ingester, the ingester with the largest share of the ring has \
             {owner:.2} times the mean share. Loki only has them for partitions, not for ingesters."
        ),
        count => format!(
            "No split can even out the ring itself: with {count} random tokens, the ingester with the largest share of \
             the ring has {owner:.2} times the mean share."
        ),
    };
    let rate = |value| Unit::BytesPerSecond.text(value);
    let others = match asked.text("split") {
        ALL_LARGE => {
            "This assumes that other large streams are also split, as shard_streams does. If they aren\u{2019}t, the busiest ingester gets \
             more."
        }
        _ => "Only the hottest stream is split here; shard_streams splits all that are above desired_rate.",
    };
    Answer {
        headline,
        detail: format!(
            "At {} of new logs, the busiest ingester takes {}, and the mean is {}. A stream always goes to the same 3 ingesters, however many \
             tokens there are. shard_streams splits it into one shard for each desired_rate, and each shard has its own 3 \
             ingesters. {others} {tokens}",
            rate(all),
            rate(points[marked].get("busiest_bytes_per_second")),
            rate(fair)
        ),
        method: format!(
            "Median of {} runs on rings in 3 zones; 1,000 streams, the second half as large as the first, the third a third, and so on",
            asked.runs
        ),
        axis: "shards",
        axis_words: "shards of the hottest stream",
        points,
        marked,
        charted: &[("load_peak", "most load"), ("ownership_peak", "most tokens")],
        grid: None,
        unit: Unit::Times,
        link: None,
    }
}
