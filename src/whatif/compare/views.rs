//! Lays a comparison out as parts of its page, and as Markdown.

use maud::{Markup, html};

use super::model::{Comparison, Metric, Row, Trend};
use super::words::{describe_size, describe_strategy};
use crate::base::markdown::{TextSpan, parse_spans};
use crate::base::text::plural_without_separators as plural;
use crate::whatif::WhatIfQuery;

pub(super) fn text(text: &str) -> Markup {
    html! {
        @for span in parse_spans(text) {
            @match span {
                TextSpan::Words(words) => (words),
                TextSpan::Code(code) => code { (code) },
            }
        }
    }
}

pub(super) fn rows(comparison: &Comparison) -> Markup {
    html! {
        @for row in &comparison.rows {
            @let (label, note) = row.metric.label();
            tr class=(trend_class(row)) data-far-worse[row.is_far_worse()] {
                th scope="row" { a href=(question_link(comparison, row.metric)) { (label) } small { (note) } }
                @for cell in row.cells(comparison.runs.is_some()) { td { (cell) } }
            }
        }
    }
}

fn trend_class(row: &Row) -> &'static str {
    match row.trend {
        Trend::Worse => "worse",
        Trend::Better => "better",
        Trend::Different => "different",
        Trend::Same => "same",
    }
}

/// Asks the question that explains `metric` about the second cluster, with the numbers that it can take.
fn question_link(comparison: &Comparison, metric: Metric) -> String {
    let question = match metric {
        Metric::SpareIngesters => "lose-ingesters",
        Metric::SpareZones => "lose-a-zone",
        Metric::RestartFailures | Metric::RestartTime => "restart",
        Metric::HeartbeatTimeout => "heartbeats",
        Metric::Load | Metric::MovedStreams => "add-ingesters",
        Metric::FailedPushes | Metric::FailedQueries => "replication-factor",
    };
    let ([now, after], assumed) = (comparison.designs, comparison.assumptions);
    let Ok(mut query) = WhatIfQuery::new(question) else { return "index.html".into() };
    // That question only grows a cluster.
    let is_growth = matches!(metric, Metric::Load | Metric::MovedStreams);
    for (name, value) in [
        ("ingesters", if is_growth { now.ingesters.min(after.ingesters) } else { after.ingesters }),
        ("added", now.ingesters.abs_diff(after.ingesters)),
        ("lost", after.spare().map_or(0, |spare| spare + 1)),
        ("zones", after.zones),
        ("replication_factor", after.replication_factor),
        ("heartbeat_timeout", after.heartbeat_timeout_secs as usize),
        ("megabytes", assumed.megabytes),
        ("streams_per_push", assumed.streams_per_push),
        ("down_minutes", assumed.down_minutes),
    ] {
        _ = query.set(name, &value.to_string());
    }
    _ = query.set("zone_awareness", if after.zones > 0 { "on" } else { "off" });
    _ = query.set("how", after.strategy.name());
    format!("{question}.html?{}", query.to_query_string())
}

pub(super) fn route(comparison: &Comparison) -> Markup {
    html! {
        @if !comparison.steps.is_empty() {
            div { h2 { "Get there safely" } p class="bad" { (comparison.warning()) } }
            ol {
                @for step in comparison.step_texts() {
                    li {
                        h3 { (step.title) }
                        p { (text(&step.text)) }
                        @if let Some(guide) = step.guide { p class="note" { "Not simulated. See " a href=(guide) { "Loki’s guide" } "." } }
                    }
                }
            }
        }
    }
}

/// The columns are padded, so that it also reads well in a terminal.
pub(super) fn markdown(comparison: &Comparison) -> String {
    let setting = |label: &str, [now, after]: [String; 2]| [label.to_owned(), now, after, String::new()];
    let designs = comparison.designs;
    let mut table = vec![
        ["", "Now", "After", "Change"].map(String::from),
        ["---", "---:", "---:", "---:"].map(String::from),
        setting("Cluster", designs.map(describe_size)),
        setting("Replication factor", designs.map(|design| design.replication_factor.to_string())),
    ];
    if designs.iter().any(|design| design.zones > 0) {
        let pace = designs.map(|design| {
            if design.zones > 0 { describe_strategy(design.strategy) } else { "one pod at a time" }
        });
        table.push(setting("Restarts", pace.map(String::from)));
    }
    table.extend(comparison.rows.iter().map(|row| {
        let [now, after, change] = row.cells(true);
        [row.metric.label().0.to_owned(), now, after, change]
    }));
    let widths =
        [0, 1, 2, 3].map(|column| table.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
    let mut text = format!("**{}** {}\n\n", comparison.headline(), comparison.detail());
    for row in &table {
        text.extend(row.iter().zip(widths).map(|(cell, width)| format!("| {cell:width$} ")));
        text += "|\n";
    }
    let assumed = comparison.assumptions;
    text += &format!(
        "\nAssumes {} MB/s of logs, {} in a push, each ingester down {} a month, and 30 s to flush or to replay the WAL. Ingesters keep their disks.\n",
        assumed.megabytes,
        plural(assumed.streams_per_push, "stream"),
        plural(assumed.down_minutes, "minute"),
    );
    if !comparison.steps.is_empty() {
        text += format!("\n**Get there safely.** {}", comparison.warning()).trim_end();
        text += "\n\n";
    }
    for (number, step) in (1..).zip(comparison.step_texts()) {
        let guide = step.guide.map(|guide| format!(" Not simulated; see [Loki’s guide]({guide})."));
        text += &format!("{number}. {}. {}{}\n", step.title, step.text, guide.unwrap_or_default());
    }
    text
}
