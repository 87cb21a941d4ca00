//! The `add-ingesters` question: what share of new logs goes to the added ingesters. Every run generates a
//! new random ring.

use ringside_change::release::{Mode, Release};
use ringside_change::tolerance::TYPICAL_RING_COUNT;
use ringside_change::upgrade::Upgrade;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::loki::load::LoadChange;

use crate::counting::random_ring::rings_of;
use crate::counting::zone_sizes::{ZONES, even_zone_sizes, format_unequal_sizes};
use crate::notes::AnswerNote;
use crate::parameter::{FACTOR, INGEST_RATE_MB, PER_DAY, STREAM_LIMIT, STREAMS};
use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, DataPoint, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer,
    WhatIfJob, WhatIfQuery, example_runs,
};

const MAX_ADDED_INGESTERS: usize = 10;

pub(crate) static ADD_INGESTERS: Question = Question {
    name: "add-ingesters",
    title: "I add ingesters?",
    knobs: &[
        Parameter::new("ingesters", "ingesters now", AllowedValues::Number(1, 100), "6"),
        Parameter::new("added", "added", AllowedValues::Number(1, MAX_ADDED_INGESTERS), "1"),
        FACTOR,
        ZONES,
        INGEST_RATE_MB,
        PER_DAY,
        STREAMS,
        STREAM_LIMIT,
    ],
    runs: TYPICAL_RING_COUNT,
    supplement,
    create_jobs: |query| {
        let [count, zones, factor] =
            ["ingesters", ZONES.name, "replication_factor"].map(|name| query.number_value(name));
        let job = |added| WhatIfJob {
            kind: JobKind::Growth(Box::new(
                [count, count + added].map(|count| ClusterShape::replicated(count, zones, factor)),
            )),
        };
        Ok((1..=MAX_ADDED_INGESTERS).map(job).collect())
    },
    build_answer: |query, samples| build_answer(query, samples),
};

/// Now and after.
fn shapes(query: &WhatIfQuery) -> [ClusterShape; 2] {
    let now = query.shape();
    [now, now.resized(now.ingesters + query.number_value("added"), now.zones)]
}

fn releases(query: &WhatIfQuery) -> [Release; 2] {
    shapes(query).map(|shape| Release::new(shape.in_mode(Mode::Distributed)))
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    let releases = releases(query);
    let tenant = query.tenant();
    let text = match tenant.advise(tenant.outlook(&releases)) {
        Some(advice) => format!(
            "{advice} With `use_owned_stream_count: true`, moved streams stop counting within a minute. \
             If you reach the limit without new ingesters, drop a label that has many values."
        ),
        None => "It has room for these streams, although each ingester’s share of it falls.".into(),
    };
    Supplement {
        notes: vec![AnswerNote { title: "The stream limit", text }],
        picture: tenant.draw(releases),
        ..Supplement::default()
    }
}

/// Compares one random ring before and after it grows. Returns the share of streams with a moved replica, the
/// share of replicas that move, and the busiest ingester's share of streams before and after.
pub(crate) fn sample(shapes: &[ClusterShape; 2], seed: u64, run_index: u32) -> Vec<f64> {
    let [before, after] = shapes.map(rings_of);
    // The default seed gives the rings of the other pages.
    let draw = seed.wrapping_sub(1).wrapping_mul(1_000_003).wrapping_add(u64::from(run_index));
    let LoadChange { busiest, moved_streams, moved_copies } = after.load_change(&before, draw);
    vec![moved_streams, moved_copies, busiest[0], busiest[1]]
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
    let bytes_per_second = query.bytes_per_second();
    let busiest_load = |runs: &Samples, metric: usize| {
        Estimate::median(runs.iter().map(|run| run[metric] * bytes_per_second))
    };
    let point = |(index, runs): (usize, &Samples)| {
        let median_of = |metric: usize| Estimate::median(runs.iter().map(|run| run[metric]));
        let moved_by_modulo = hash_mod_n_moved_share(old_count, old_count + index + 1, replication_factor);
        DataPoint {
            at: (index + 1).to_string(),
            metrics: vec![
                ("streams_moved", median_of(0)),
                ("copies_moved", median_of(1)),
                ("hash_mod_n_moved", Estimate::exact(moved_by_modulo)),
                ("busiest_bytes_per_second", busiest_load(runs, 3)),
            ],
        }
    };
    let points: Vec<_> = samples.iter().enumerate().map(point).collect();
    let selected_point = &points[added - 1];
    let moved_share = selected_point.estimate("copies_moved");
    let noun = if added == 1 { "ingester" } else { "ingesters" };
    let format_load = |estimate: Estimate| ChartUnit::BytesPerSecond.format(estimate.value);
    let [load_before, load_after] =
        [2, 3].map(|metric| format_load(busiest_load(&samples[added - 1], metric)));
    let load_clause = if load_before == load_after {
        format!("still takes {load_after}")
    } else {
        format!("then takes {load_after} instead of {load_before}")
    };
    let second_sentence = match format_unequal_sizes(&even_zone_sizes(old_count + added, zone_count)) {
        Some(sizes) => format!("The zones then have {sizes} ingesters, so add the same number to each."),
        None => format!(
            "{} of streams get another set of ingesters, but existing logs stay where they are.",
            ChartUnit::Share.format(selected_point.value("streams_moved"))
        ),
    };
    let tenant = query.tenant();
    let warning = match tenant.advise(tenant.outlook(&releases(query))) {
        Some(_) => ", but check the stream limit first",
        None => "",
    };
    let mut headline = format!(
        "Add {added} {noun} to {old_count}, and {} {} of all new logs.",
        if added == 1 { "it gets" } else { "they get" },
        ChartUnit::Share.format(moved_share.rounded(moved_share.value))
    );
    let mut detail =
        format!("The busiest ingester {load_clause}, copies included{warning}. {second_sentence}");
    let [now, after] = shapes(query);
    if after.needs_shared_disk() && !now.needs_shared_disk() {
        detail = format!(
            "The chunks are on this pod’s disk, which another pod can’t read, and Loki’s Helm chart refuses that. \
             With an object store: {headline} {detail}"
        );
        headline = "Before you add a pod, move the chunks to an object store.".to_owned();
    }

    let [from, to] = [now, after].map(example_runs::linked_cluster);
    let title = format!("From {old_count} to {} ingesters", after.ingesters);
    WhatIfAnswer {
        headline,
        detail,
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
        link: example_runs::script_link(Upgrade { from, to }.script(), &title, 10),
    }
}
