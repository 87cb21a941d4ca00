//! The `add-ingesters` question: what share of new logs goes to the added ingesters. Every run generates a
//! new random ring.

use serde_json::json;

use crate::base::prng::Prng;
use crate::dskit::ring::{RingConfig, token_distance};
use crate::whatif::counting::random_ring;
use crate::whatif::counting::zone_sizes::{ZONES, assign_zones, even_zone_sizes, format_unequal_sizes};
use crate::whatif::parameter::INGEST_RATE_MB;
use crate::whatif::{
    AllowedValues, ChartUnit, DataPoint, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer,
    WhatIfJob, WhatIfQuery, example_runs,
};

const MAX_ADDED_INGESTERS: usize = 10;

pub(crate) static ADD_INGESTERS: Question = Question {
    name: "add-ingesters",
    title: "I add ingesters?",
    knobs: &[
        Parameter::new("ingesters", "ingesters now", AllowedValues::Number(3, 60), "6"),
        Parameter::new("added", "added", AllowedValues::Number(1, MAX_ADDED_INGESTERS), "1"),
        Parameter::new("replication_factor", "replication factor", AllowedValues::Number(1, 7), "3")
            .with_suggestions(&["1", "3", "5"]),
        ZONES,
        INGEST_RATE_MB,
    ],
    runs: 20,
    create_jobs: |query| {
        let (old_count, replication_factor) =
            (query.number_value("ingesters"), query.number_value("replication_factor"));
        let zone_count = query.number_value(ZONES.name);
        let job = |added| WhatIfJob {
            kind: JobKind::Growth(RingGrowth {
                old_count,
                new_count: old_count + added,
                replication_factor,
                zone_count,
            }),
        };
        Ok((1..=MAX_ADDED_INGESTERS).map(job).collect())
    },
    build_answer: |query, samples| build_answer(query, samples),
};

/// A ring that grows from `old_count` to `new_count` ingesters.
#[derive(Debug)]
pub(crate) struct RingGrowth {
    pub(crate) old_count: usize,
    pub(crate) new_count: usize,
    pub(crate) replication_factor: usize,
    /// Ingesters are added to the zones round-robin.
    pub(crate) zone_count: usize,
}

impl RingGrowth {
    /// Compares one random ring before and after it grows. Returns the share of streams with at least one
    /// moved replica, the share of replicas that move, and the busiest ingester's share of streams before and
    /// after.
    pub(crate) fn sample(&self, seed: u64, run_index: u32) -> Vec<f64> {
        // Both rings use the same seed, so the existing ingesters keep their tokens.
        let seed = seed.wrapping_mul(1_000_003).wrapping_add(u64::from(run_index));
        let (before, after) =
            (self.replica_sets(self.old_count, seed), self.replica_sets(self.new_count, seed));
        let (mut streams_moved, mut replicas_moved) = (0.0, 0.0);
        let mut old_index = 0;
        let mut range_start = 0_u64;
        for (token, new_replicas) in &after {
            while before.get(old_index).is_some_and(|(end, _)| u64::from(*end) <= range_start) {
                old_index += 1;
            }
            // The range after the last token belongs to the first token.
            let old_replicas = &before.get(old_index).unwrap_or(&before[0]).1;
            let share = u64::from(*token).saturating_sub(range_start) as f64 / KEY_SPACE_SIZE;
            let moved_count = new_replicas.iter().filter(|ingester| !old_replicas.contains(ingester)).count();
            if moved_count > 0 {
                streams_moved += share;
            }
            replicas_moved += share * moved_count as f64 / new_replicas.len() as f64;
            range_start = u64::from(*token);
        }
        vec![
            streams_moved,
            replicas_moved,
            busiest_share(&before, self.old_count),
            busiest_share(&after, self.new_count),
        ]
    }

    /// Generates a random ring and returns each token with the ingesters that replicate the key range that
    /// ends at the token. The list starts at key 0.
    fn replica_sets(&self, ingester_count: usize, seed: u64) -> Vec<(u32, Vec<u32>)> {
        let random_tokens = |ingester| {
            let mut prng = Prng::stream(seed, "tokens", ingester);
            (0..128).map(|_| prng.next_u64() as u32).collect()
        };
        let config = RingConfig {
            replication_factor: self.replication_factor,
            zone_awareness_enabled: self.zone_count > 1,
            ..RingConfig::default()
        };
        let zone_assignment = assign_zones(&even_zone_sizes(ingester_count, self.zone_count));
        random_ring::replica_sets(&random_ring::build_ring(
            (0..ingester_count as u64).map(random_tokens),
            &zone_assignment,
            config,
        ))
    }
}

const KEY_SPACE_SIZE: f64 = 4_294_967_296.0;

/// The share of streams that the busiest ingester replicates.
fn busiest_share(replica_sets: &[(u32, Vec<u32>)], ingester_count: usize) -> f64 {
    let mut shares = vec![0.0; ingester_count];
    let mut previous_token = replica_sets.last().map_or(0, |(token, _)| *token);
    for (token, replicas) in replica_sets {
        let share = token_distance(previous_token, *token) as f64 / KEY_SPACE_SIZE;
        replicas.iter().for_each(|ingester| shares[*ingester as usize] += share);
        previous_token = *token;
    }
    shares.into_iter().fold(0.0, f64::max)
}

/// The share of replicas that would move without a ring: with hash-mod-N choosing the first replica's
/// ingester, and the following ingesters holding the other replicas.
fn hash_mod_n_moved_share(old_count: usize, new_count: usize, replication_factor: usize) -> f64 {
    let (period, replica_count) = (old_count * new_count, replication_factor.min(old_count));
    let is_moved = |hash: usize, replica: usize| {
        let ingester = (hash + replica) % new_count;
        (0..replica_count).all(|old| (hash + old) % old_count != ingester)
    };
    let all_replicas = (0..period).flat_map(|hash| (0..replica_count).map(move |replica| (hash, replica)));
    all_replicas.filter(|(hash, replica)| is_moved(*hash, *replica)).count() as f64
        / (period * replica_count) as f64
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let (old_count, added) = (query.number_value("ingesters"), query.number_value("added"));
    let (replication_factor, zone_count) =
        (query.number_value("replication_factor"), query.number_value(ZONES.name));
    let bytes_per_second = query.number_value(INGEST_RATE_MB.name) as f64 * 1e6;
    let busiest_load = |runs: &Samples, metric: usize| {
        Estimate::median(runs.iter().map(|run| run[metric] * bytes_per_second))
    };
    let point = |(index, runs): (usize, &Samples)| {
        let median_of = |metric: usize| Estimate::median(runs.iter().map(|run| run[metric]));
        DataPoint {
            at: (index + 1).to_string(),
            metrics: vec![
                ("streams_moved", median_of(0)),
                ("copies_moved", median_of(1)),
                (
                    "hash_mod_n_moved",
                    Estimate::exact(hash_mod_n_moved_share(
                        old_count,
                        old_count + index + 1,
                        replication_factor,
                    )),
                ),
                ("busiest_bytes_per_second", busiest_load(runs, 3)),
            ],
        }
    };
    let points: Vec<_> = samples.iter().enumerate().map(point).collect();
    let selected_point = &points[added - 1];
    let moved_share = selected_point.estimate("copies_moved");
    let noun = if added == 1 { "ingester" } else { "ingesters" };
    let format_load = |estimate: Estimate| ChartUnit::BytesPerSecond.format(estimate.rounded(estimate.value));
    let [load_before, load_after] =
        [2, 3].map(|metric| format_load(busiest_load(&samples[added - 1], metric)));
    let load_clause = if load_before == load_after {
        format!("still takes {load_after}")
    } else {
        format!("then takes {load_after} instead of {load_before}")
    };
    let zone_names: Vec<_> = (0..zone_count).map(|zone| format!("zone-{zone}")).collect();
    let uneven_note = format_unequal_sizes(&even_zone_sizes(old_count + added, zone_count)).map_or_else(String::new, |sizes| {
        format!(
            " The zones then have {sizes} ingesters. Those in the smaller zones have more to do, so add the same number to each zone."
        )
    });
    WhatIfAnswer {
        headline: format!(
            "Add {added} {noun} to {old_count}, and {} {} of all new logs.",
            if added == 1 { "it gets" } else { "they get" },
            ChartUnit::Share.format(moved_share.rounded(moved_share.value))
        ),
        detail: format!(
            "At {} of new logs, the busiest ingester {load_clause}, including replicas.{uneven_note} All other \
             new logs go to the same ingesters as before. With plain hash-mod-N, {:.0}\u{202f}% of streams would move. \
             Existing logs stay where they are until they reach object storage, and queries ask every ingester.",
            ChartUnit::BytesPerSecond.format(bytes_per_second),
            selected_point.value("hash_mod_n_moved") * 100.0
        ),
        method: format!(
            "Median of {} random rings with 128 tokens per ingester; lines show 90\u{202f}% of the runs",
            query.runs
        ),
        axis: "added",
        axis_words: "ingesters added",
        marked: added - 1,
        points,
        charted: &[("copies_moved", "hash ring"), ("hash_mod_n_moved", "hash-mod-N")],
        grid: None,
        unit: ChartUnit::Share,
        link: example_runs::steps_link(
            &format!("From {old_count} to {} ingesters", old_count + added),
            json!({
                "groups": [{ "name": "loki", "count": old_count, "zones": zone_names }],
                "replication_factor": replication_factor,
                "zone_awareness_enabled": zone_count > 1,
            }),
            &[(0, json!({ "scale": { "group": "loki", "count": old_count + added } }))],
            10,
        ),
    }
}
