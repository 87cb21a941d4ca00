//! The `replication-factor` question: how many losses each replication factor tolerates, and what it costs.

use ringside_change::event::Event;
use ringside_cluster::facts::Storage;
use ringside_engine::base::text::{is_or_are, plural_without_separators};

use crate::counting::independent_failures::DowntimeModel;
use crate::counting::multi_stream_pushes::{STREAMS_PER_PUSH, TYPICAL_STREAM_COUNT};
use crate::counting::zone_sizes::{ZONES, even_zone_sizes};
use crate::example_runs::{Victim, loss_link};
use crate::notes::{AnswerNote, DISKS_KEPT, DISKS_LOST, NO_WAL, REFUSED_LINES, SKIPPED_LINES};
use crate::parameter::{DOWN_MINUTES, FACTOR};
use crate::supplement::Supplement;
use crate::unit::MINUTES_PER_MONTH;
use crate::{AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery};

pub(crate) static REPLICATION_FACTOR: Question = Question {
    name: "replication-factor",
    title: "I change the replication factor?",
    knobs: &[
        FACTOR,
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, 100), "10"),
        ZONES,
        DOWN_MINUTES,
        STREAMS_PER_PUSH,
    ],
    runs: 0,
    supplement,
    create_jobs: |_| Ok(Vec::new()),
    build_answer: |query, _| build_answer(query),
};

fn build_answer(query: &WhatIfQuery) -> WhatIfAnswer {
    let (ingester_count, zone_count) = (query.number_value("ingesters"), query.number_value(ZONES.name));
    let (replication_factor, stream_count) =
        (query.number_value("replication_factor"), query.number_value(STREAMS_PER_PUSH.name));
    let zone_sizes = if zone_count > 1 { even_zone_sizes(ingester_count, zone_count) } else { Vec::new() };
    let model_for = |replication_factor: usize| DowntimeModel {
        ingester_count,
        zone_sizes: &zone_sizes,
        replication_factor,
        down_probability: query.number_value("down_minutes") as f64 / MINUTES_PER_MONTH,
    };
    let points: Vec<_> = (1..=7).map(|factor| data_point(&model_for(factor), stream_count)).collect();
    let (selected_point, model) = (&points[replication_factor - 1], model_for(replication_factor));
    let is_too_small = model.push_tolerance().is_none();
    let tolerated = model.query_tolerance().min(model.push_tolerance()).unwrap_or(0);
    let too_few = |count: usize, noun: &'static str| {
        format!("{} {} too few", plural_without_separators(count, noun), is_or_are(count))
    };
    let tolerance_clause = match (tolerated, zone_sizes.len()) {
        (_, 0) if is_too_small => too_few(ingester_count, "ingester"),
        (_, zone_count) if is_too_small => too_few(zone_count, "zone"),
        (0, _) => "you can’t lose any ingester".to_owned(),
        (tolerated, 0) => {
            format!("you can lose {}", plural_without_separators(tolerated, "ingester"))
        }
        (1, _) => "you can lose a whole zone".to_owned(),
        (tolerated, _) => format!("you can lose {tolerated} whole zones"),
    };
    let [push_time, query_time] =
        ["push_minutes", "query_minutes"].map(|metric| describe_failure_time(selected_point.value(metric)));
    let typical_time =
        describe_failure_time(model.push_failure_rate(TYPICAL_STREAM_COUNT) * MINUTES_PER_MONTH);
    let typical_note = if stream_count == 1 && typical_time != push_time {
        format!(" Pushes with {TYPICAL_STREAM_COUNT} streams {typical_time}.")
    } else {
        String::new()
    };
    // Lose as many ingesters or zones as the cluster tolerates, or one if it tolerates none.
    let lost_targets = (0..if is_too_small { 0 } else { tolerated.max(1) }).map(|index| {
        match (tolerated, zone_sizes.len()) {
            (0, _) | (_, 0) => Victim::Ingester(index),
            _ => Victim::Zone(index),
        }
    });
    let lost_targets: Vec<_> = lost_targets.collect();
    WhatIfAnswer {
        headline: format!(
            "With replication factor {replication_factor}, {tolerance_clause}. Pushes {push_time}."
        ),
        detail: format!("Queries for recent logs {query_time}.{typical_note}"),
        method:
            "Exact, for ingesters that are down independently; a rollout or a lost zone stops several at once"
                .into(),
        axis: "replication_factor",
        axis_words: "replication factor",
        points,
        marked: replication_factor - 1,
        charted: &[("query_minutes", "queries fail"), ("push_minutes", "pushes fail")],
        grid: None,
        unit: ChartUnit::Minutes,
        link: loss_link(
            query,
            &format!("{} lost with replication factor {replication_factor}", lost_targets.len()),
            &lost_targets,
        ),
    }
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    let shape = query.shape();
    let Some(spare) = shape.spare() else { return Supplement::default() };
    let kept = if !shape.replays_after_crash() {
        NO_WAL
    } else if shape.replica_count() == 1 && shape.ingesters > 1 {
        &format!(
            "{SKIPPED_LINES} Those are lost. While one ingester is out of the ring, queries can also fail or lack its recent lines."
        )
    } else if spare == 0 {
        "No accepted line is lost. But while one ingester is out of the ring, even for a restart, queries can fail or lack its recent lines."
    } else {
        "No accepted line is lost: each pod replays its WAL when it returns."
    };
    let lost = match shape.replica_count() {
        1 if shape.storage() != Storage::ObjectStore => {
            "Each lost disk takes all its lines with it, even the flushed ones, because the chunks are also there.".into()
        }
        copies if shape.storage() != Storage::ObjectStore => {
            format!("A line is lost if all its {copies} disks go, even after its flush, because the chunks are also there.")
        }
        1 => "Each lost disk takes its unflushed lines with it.".into(),
        copies => format!(
            "A line is lost if all its {copies} disks go before its flush, even one after the other. One that arrived \
             while an ingester was down has fewer copies."
        ),
    };
    let notes = vec![
        AnswerNote { title: DISKS_KEPT, text: format!("{kept} {REFUSED_LINES}") },
        AnswerNote { title: DISKS_LOST, text: lost },
    ];
    let event = Event::Death { zones: 0, pods: 1 };
    let picture = query.render_run(event, "One ingester is down", &|view| view.render_pods());
    Supplement { notes, picture, rests_on_replay: shape.replays_after_crash() }
}

fn data_point(model: &DowntimeModel<'_>, stream_count: usize) -> DataPoint {
    let exact_or_zero = |number: Option<usize>| Estimate::exact(number.unwrap_or(0) as f64);
    DataPoint {
        at: model.replication_factor.to_string(),
        metrics: vec![
            ("pushes_may_lose", exact_or_zero(model.push_tolerance())),
            ("queries_may_lose", exact_or_zero(model.query_tolerance())),
            ("push_minutes", Estimate::exact(model.push_failure_rate(stream_count) * MINUTES_PER_MONTH)),
            ("query_minutes", Estimate::exact(model.query_failure_rate() * MINUTES_PER_MONTH)),
            ("bytes_stored", exact_or_zero(Some(model.replicas_per_stream()))),
        ],
    }
}

fn describe_failure_time(minutes: f64) -> String {
    match minutes {
        MINUTES_PER_MONTH.. => "always fail".to_owned(),
        0.02.. => format!("fail for {} a month", ChartUnit::Minutes.format(minutes)),
        _ => "practically never fail".to_owned(),
    }
}
