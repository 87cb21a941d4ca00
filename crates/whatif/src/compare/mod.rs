//! "From this cluster to that one": two clusters side by side, and the steps from one to the other.
//!
//! `model` decides with types, `words`, `conditions`, `steps`, `storage`, `requests`, `keys` and `verdict` phrase the result, and `views` lays it out.

mod conditions;
mod keys;
mod links;
mod model;
mod obstacle;
mod requests;
pub(super) mod ring_state;
mod size;
mod steps;
mod storage;
#[cfg(test)]
mod storage_tests;
#[cfg(test)]
mod tests;
mod verdict;
mod views;
mod words;

use std::time::Duration;

pub use keys::ValueEdit;
use model::{Assumptions, Comparison, Metric};
use ring_state::NOT_ACTIVE;
use ringside_change::release::{Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_cluster::facts::{Chart, Fact};
use ringside_simulator::health::lines::REPLAY_PAGE;
use ringside_simulator::setup::shape::ClusterShape;
use serde_json::{Value, json};
pub use steps::StepData;

use super::counting::multi_stream_pushes::STREAMS_PER_PUSH;
use super::counting::zone_sizes::ZONES;
use super::notes::{REPLAY_FILE, text};
use super::parameter::{
    CHART, DOWN_MINUTES, FACTOR, FLUSH_ON_SHUTDOWN, HEARTBEAT_TIMEOUT, HOW, INGEST_RATE_MB, MODE, PER_DAY,
    STORAGE, STREAM_LIMIT, STREAMS, UNREADY_PODS, VOLUMES, ZONE_PERCENT,
};
use super::{AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery};
use crate::SITE_PLACEHOLDER;
use crate::supplement::Supplement;

const INGESTERS: Parameter = Parameter::new("ingesters", "Ingesters", AllowedValues::Number(1, 100), "6");

/// The same parameter for the second cluster. If it is empty, that has the value of the first.
const fn after(name: &'static str, now: Parameter) -> Parameter {
    Parameter { name, default: "", ..now }
}

pub(super) static COMPARE: Question = Question {
    name: "compare",
    title: "I go from this cluster to that one?",
    knobs: &[
        INGESTERS,
        ZONES,
        FACTOR,
        HEARTBEAT_TIMEOUT,
        HOW,
        after("after_ingesters", INGESTERS),
        after("after_zones", ZONES),
        after("after_replication_factor", FACTOR),
        after("after_heartbeat_timeout", HEARTBEAT_TIMEOUT),
        after("after_how", HOW),
        INGEST_RATE_MB,
        STREAMS_PER_PUSH,
        DOWN_MINUTES,
        VOLUMES,
        FLUSH_ON_SHUTDOWN,
        after("after_volumes", VOLUMES),
        after("after_flush_on_shutdown", FLUSH_ON_SHUTDOWN),
        MODE,
        PER_DAY,
        STREAMS,
        STREAM_LIMIT,
        CHART,
        STORAGE,
        NOT_ACTIVE,
        ZONE_PERCENT,
        UNREADY_PODS,
        after("after_unready_pods", UNREADY_PODS),
        after("after_storage", STORAGE),
    ],
    runs: 0,
    supplement: |_| Supplement::default(),
    create_jobs: |_| Ok(Vec::new()),
    build_answer: |query, _| to_answer(&compare(query).simulated(&mut |_| {})),
};

/// The comparison without the parts that need a simulation.
fn compare(query: &WhatIfQuery) -> Comparison {
    let later = query.read_cluster("after_").unwrap_or_else(|_| query.cluster.clone());
    let sides = [&query.cluster, &later];
    let assumptions = Assumptions {
        bytes_per_second: query.bytes_per_second(),
        tenant: query.tenant(),
        streams_per_push: query.number_value(STREAMS_PER_PUSH.name),
        down_minutes: query.number_value(DOWN_MINUTES.name),
        is_storage_assumed: sides.map(|side| side.durability.storage == Fact::ABSENT),
        are_services_assumed: sides.iter().all(|side| side.lists_unready_pods == Fact::ABSENT),
    };

    // What After leaves unknown stays as it is.
    let [mut now, mut after] = sides.map(ClusterShape::settle);
    if !assumptions.are_services_assumed {
        let by_default = now.assumed_chart() == Chart::Community;
        now.lists_unready_pods = query.cluster.lists_unready_pods.assumed().unwrap_or(by_default);
        after.lists_unready_pods = later.lists_unready_pods.assumed().unwrap_or(now.lists_unready_pods);
    }
    // The name of the same storage depends on whether the WAL has a volume.
    let unmoved = ClusterShape { storage: now.storage, ..after };
    if assumptions.is_storage_assumed.contains(&true) || unmoved.chunks() == after.chunks() {
        after = unmoved;
    }

    let comparison = Comparison::new([now, after], assumptions);
    Comparison { inactive: ring_state::describe_inactive(query), condition: query.condition(), ..comparison }
}

/// The name in JSON and CSV.
const fn metric_key(metric: Metric) -> &'static str {
    match metric {
        Metric::StoredLines => "disk_lines_lost",
        Metric::UnreadyPods => "unready_pods_get_requests",
        Metric::LostLines => "restart_lines_lost",
        Metric::HiddenLines => "restart_hidden_minutes",
        Metric::SpareIngesters => "ingesters_may_lose",
        Metric::SpareZones => "zones_may_lose",
        Metric::RestartFailures => "restart_failure_minutes",
        Metric::HeartbeatTimeout => "heartbeat_timeout_minutes",
        Metric::Load => "busiest_bytes_per_second",
        Metric::MovedStreams => "streams_moved",
        Metric::FailedPushes => "push_minutes",
        Metric::FailedQueries => "query_minutes",
        Metric::RestartTime => "restart_minutes",
    }
}

fn to_answer(comparison: &Comparison) -> WhatIfAnswer {
    let point = |(side, at): (usize, &str)| {
        let rows = comparison.rows.iter();
        let metrics =
            rows.filter_map(|row| Some((metric_key(row.metric), Estimate::exact(row.values[side]?))));
        DataPoint { at: at.into(), metrics: metrics.collect() }
    };
    WhatIfAnswer {
        headline: comparison.headline(),
        detail: comparison.detail(),
        method: "Counted on rings with random tokens; restarts and the steps are simulated".into(),
        axis: "cluster",
        axis_words: "cluster",
        points: ["now", "after"].into_iter().enumerate().map(point).collect(),
        grid: None,
        marked: 1,
        charted: &[("busiest_bytes_per_second", "busiest ingester")],
        unit: ChartUnit::BytesPerSecond,
        link: comparison
            .runs
            .as_ref()
            .and_then(|runs| views::watch_link(comparison, runs.in_steps.as_ref()?)),
    }
}

/// How much of a comparison is wanted. Each takes longer than the one before.
#[derive(Debug, Clone, Copy)]
pub(super) enum Depth {
    Counts,
    Table,
    Route,
}

/// What the page shows. `html` has the content of each of its elements that changes, by ID.
pub(super) fn to_web_json(
    query: &WhatIfQuery,
    depth: Depth,
    report_progress: &mut dyn FnMut(Duration),
) -> Value {
    let comparison = match depth {
        Depth::Counts => compare(query),
        Depth::Table => compare(query).with_restart_costs(),
        Depth::Route => compare(query).simulated(report_progress),
    };
    let answer = to_answer(&comparison);
    let releases = comparison.shapes.map(|shape| Release::new(shape.in_mode(Mode::Distributed)));
    let share = answer.share_snippets(query);
    let markdown = views::markdown(&comparison, &format!("{SITE_PLACEHOLDER}{REPLAY_PAGE}"));
    json!({
        "html": {
            "headline": text(&answer.headline).0,
            "detail": text(&answer.detail).0,
            "rings": comparison.assumptions.tenant.draw(releases).0,
            "size": size::to_html(&comparison).0,
            "rows": views::rows(&comparison, query).0,
            "route": views::route(&comparison).0,
        },
        "headline": answer.headline,
        "markdown": format!("{markdown}\n[Open this comparison in Ringside]({})\n", share.link),
        "link": answer.link,
        "share": share,
    })
}

/// `None` unless the query is a comparison.
pub fn comparison_as_markdown(query: &WhatIfQuery) -> Option<String> {
    query.is_comparison().then(|| views::markdown(&compare(query).simulated(&mut |_| {}), REPLAY_FILE))
}

/// `None` unless the query is a comparison.
pub fn comparison_route(query: &WhatIfQuery) -> Option<ChangeRoute> {
    query.is_comparison().then(|| compare(query).route)
}

/// `None` unless the query is a comparison.
pub fn comparison_steps(query: &WhatIfQuery) -> Option<Vec<StepData>> {
    query.is_comparison().then(|| compare(query).step_data())
}
