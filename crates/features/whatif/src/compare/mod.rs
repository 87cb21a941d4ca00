//! "From this cluster to that one": two clusters side by side, and the steps from one to the other.
//!
//! `model` compares the clusters, `steps` words the steps that `ringside_survival` chooses, and `trade` and `views` lay
//! it out.

mod brief;
pub(crate) mod changes;
#[cfg(test)]
mod command_tests;
#[cfg(test)]
mod compose_tests;
mod conditions;
mod deploy;
mod links;
mod model;
#[cfg(test)]
mod own_files_tests;
#[cfg(test)]
mod result_tests;
mod size;
mod step_html;
mod steps;
#[cfg(test)]
mod storage_tests;
#[cfg(test)]
mod tests;
mod trade;
mod verdict;
mod views;
mod words;

use std::time::Duration;

pub use links::comparison_query;
use model::{Assumptions, Comparison, Metric};
use ringside_change::release::{Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_cluster::facts::{Chart, Fact};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::document::{Document, Markdown};
use ringside_survival::remedy::list_completions;
use ringside_survival::steps::offer::{UNKNOWN_DAY, first_day};
use serde_json::{Value, json};

use super::counting::multi_stream_pushes::STREAMS_PER_PUSH;
use super::counting::zone_sizes::ZONES;
use super::notes::{RUNBOOKS_PAGE, SERVED_RUNBOOKS_PAGE, text};
use super::parameter::{
    CHART, DOWN_MINUTES, FACTOR, FLUSH_ON_SHUTDOWN, HEARTBEAT_TIMEOUT, HOW, INGEST_RATE_MB, MODE, PER_DAY,
    PLATFORM, STORAGE, STREAM_LIMIT, STREAMS, UNREADY_PODS, VOLUMES, ZONE_PERCENT,
};
use super::{AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery};
use crate::SITE_PLACEHOLDER;
use crate::cluster::ring_state::{self, NOT_ACTIVE};
use crate::supplement::Supplement;

pub(crate) const MAX_INGESTERS: usize = 100;
const INGESTERS: Parameter =
    Parameter::new("ingesters", "Ingesters", AllowedValues::Number(1, MAX_INGESTERS), "6");

/// Settings of After for which the page has no field.
pub(crate) const SPARES: [&str; 8] = [
    "after_gateway",
    "after_disruption_budget",
    "after_gateway_budget",
    "after_read",
    "after_distributor",
    "after_querier",
    "after_query_frontend",
    "after_gateway_recreate",
];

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
        after("after_unready_pods", UNREADY_PODS).with_suggestions(&["on", "off"]),
        after("after_storage", STORAGE).with_suggestions(&["object-store", "filesystem"]),
        PLATFORM,
        Parameter::new(SPARES[0], "Gateway pods", AllowedValues::Number(0, 100), ""),
        Parameter::new(SPARES[1], "Disruption budget", AllowedValues::OneOf(&["none", "one", "zero"]), ""),
        Parameter::new(SPARES[2], "Budget for the gateways", AllowedValues::OneOf(&["on", "off"]), ""),
        Parameter::new(SPARES[3], "Read pods", AllowedValues::Number(1, 100), ""),
        Parameter::new(SPARES[4], "Distributors", AllowedValues::Number(1, 100), ""),
        Parameter::new(SPARES[5], "Queriers", AllowedValues::Number(1, 100), ""),
        Parameter::new(SPARES[6], "Query frontends", AllowedValues::Number(1, 100), ""),
        Parameter::new(SPARES[7], "Gateways stop together", AllowedValues::OneOf(&["on", "off"]), ""),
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
        is_storage_assumed: sides.map(|side| side.durability.storage() == Fact::ABSENT),
        are_services_assumed: sides.iter().all(|side| side.lists_unready_pods == Fact::ABSENT),
        are_streams_assumed: query.text_value(STREAMS.name) == STREAMS.default,
        is_downtime_assumed: query.text_value(DOWN_MINUTES.name) == DOWN_MINUTES.default,
    };

    // What After leaves unknown stays as it is.
    let [mut now, mut after] = sides.map(ClusterShape::settle);
    if !assumptions.are_services_assumed {
        let by_default = now.assumed_chart() == Chart::Community;
        now.lists_unready_pods = query.cluster.lists_unready_pods.assumed().unwrap_or(by_default);
        after.lists_unready_pods = later.lists_unready_pods.assumed().unwrap_or(now.lists_unready_pods);
    }
    if assumptions.is_storage_assumed.contains(&true) {
        after.folders.chunks = now.with_volumes(after.has_volumes()).folders.chunks;
    }
    after = after.completed_from(now);

    let day = query.now.map_or(UNKNOWN_DAY.to_owned(), first_day);
    let comparison = Comparison::new([now, after], assumptions).with_offer(query.outline.as_deref(), &day);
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
        Depth::Route => compare(query).simulated(report_progress).with_changes(),
    };
    let answer = to_answer(&comparison);
    let releases = comparison.shapes.map(|shape| Release::new(shape.in_mode(Mode::Distributed)));
    let share = answer.share_snippets(query);
    let markdown = views::write::<Markdown>(&comparison, &format!("{SITE_PLACEHOLDER}{RUNBOOKS_PAGE}")).text;
    let [now, after] = ["", "after_"].map(|prefix| query.to_survival(prefix));
    json!({
        "html": {
            "changed": views::change(&now, &after, &comparison).0,
            "headline": text(&answer.headline).0,
            "detail": text(&answer.detail).0,
            "rings": comparison.assumptions.tenant.draw(releases).0,
            "size": size::to_html(&comparison).0,
            "rows": views::rows(&comparison, query).0,
            "trade": comparison.render_trade(&link_to_table([&now, &after], comparison.shapes)).0,
            "route": views::steps(&comparison).0,
            "runs": views::runs(&comparison).0,
            "conditions": views::assumptions(&comparison).0,
        },
        "opensSize": comparison.is_about_size(),
        "offersCompose": views::has_choice_of_platform(&comparison),
        "headline": answer.headline,
        "markdown": format!("{markdown}\n{}\n", query.link_report("comparison", &share.link)),
        "link": answer.link,
        "share": share,
    })
}

/// The table for After, with what the steps change besides. It is a trial, because the files don't have the change.
fn link_to_table([earlier, query]: [&WhatIfQuery; 2], [now, after]: [ClusterShape; 2]) -> String {
    let settings = list_completions(now, after);
    let settings: Vec<_> = settings.iter().map(|(name, value)| (*name, &**value)).collect();
    format!("survives.html?{}", query.with(&settings).into_trial_of(earlier).to_query_string())
}

/// `None` unless the query is a comparison.
pub fn comparison_document(query: &WhatIfQuery) -> Option<Document> {
    query
        .is_comparison()
        .then(|| views::write(&compare(query).simulated(&mut |_| {}).with_changes(), SERVED_RUNBOOKS_PAGE))
}

/// Shorter and shorter forms for one screen of a terminal. `None` unless the query is a comparison.
pub fn brief_comparison_documents(query: &WhatIfQuery) -> Option<Vec<Document>> {
    query.is_comparison().then(|| {
        let comparison = compare(query);
        let runs = Some(comparison.run_steps(&mut |_| {}));
        brief::write_forms(&Comparison { runs, ..comparison }.with_changes())
    })
}

/// `None` unless the query is a comparison.
pub fn comparison_route(query: &WhatIfQuery) -> Option<ChangeRoute> {
    query.is_comparison().then(|| compare(query).proposal.route)
}

/// Why a comparison has no steps, if something keeps them from being offered.
pub(crate) fn describe_obstacle(query: &WhatIfQuery) -> Option<String> {
    compare(query).describe_obstacle()
}

/// That part of the Markdown, which needs no simulation. It is empty if there are no steps.
pub fn comparison_steps(query: &WhatIfQuery) -> String {
    let mut markdown = Markdown::default();
    views::add_steps(&mut markdown, &compare(query));
    markdown.text
}

impl WhatIfQuery {
    /// The table of Now, or with the prefix `after_` that of After.
    pub(crate) fn to_survival(&self, prefix: &str) -> Self {
        let mut table = Self::blank_survival();
        let own_settings = self.all_settings().filter(|(name, _)| !name.starts_with("after_"));
        let changes =
            self.all_settings().filter_map(|(name, value)| Some((name.strip_prefix(prefix)?, value)));
        for (name, value) in
            own_settings.chain(changes.filter(|(_, value)| !prefix.is_empty() && !value.is_empty()))
        {
            let is_changed = table.text_value(name) != value && self.text_value(name) != value;
            let result = if is_changed { table.change(name, value) } else { table.set(name, value) };
            if result.is_ok() && is_changed {
                table.settle(name);
            }
        }
        table
    }
}
